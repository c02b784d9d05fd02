// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Makes the {@link RaftNode} or {@link RaftHost} bean a proxy that follows the application's
 * lifecycle.
 *
 * <p>A node or host starts only once. So each further start builds a new one, to which the injected
 * proxy then delegates.
 *
 * <p>Its watches and feeds fail at the {@link StopSignal}.
 */
final class MemberProxy {

  private final StopSignal stop;
  private final AtomicInteger rebuilds = new AtomicInteger();
  private volatile Runnable rebuild = () -> {};
  private volatile boolean used;

  MemberProxy(StopSignal stop) {
    this.stop = stop;
  }

  /** Builds the first node or host, and returns the proxy. */
  @SuppressWarnings("unchecked") // The proxy implements the raw type of T.
  <T> T create(Class<? super T> type, Supplier<T> builder) {
    AtomicReference<T> current = new AtomicReference<>(builder.get());
    rebuild = () -> current.set(builder.get());
    return (T) proxy(type, () -> Objects.requireNonNull(current.get()));
  }

  /** Replaces the node or host, unless it has never been started. */
  void prepareStart() {
    if (used) {
      rebuild.run();
      rebuilds.incrementAndGet();
      stop.reset();
    }
    used = true;
  }

  private Object proxy(Class<?> type, Supplier<Object> target) {
    InvocationHandler handler = (proxy, method, arguments) -> invoke(target, method, arguments);
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }

  private @Nullable Object invoke(Supplier<Object> target, Method method, Object[] arguments) {
    Supplier<Object> call =
        () -> Objects.requireNonNull(ReflectionUtils.invokeMethod(method, target.get(), arguments));
    return switch (method.getName()) {
      // If the argument is a proxy too, it compares the two targets in turn.
      case "equals" -> Objects.equals(arguments[0], target.get());
      case "watch" -> untilStopping(call.get());
      // Without a position, a subscriber expects every command that this member applies.
      case "applied" -> method.getParameterCount() == 0 ? call.get() : untilStopping(call.get());
      // An application keeps these across restarts of the host.
      case "admin", "catalog" -> proxy(method.getReturnType(), call);
      case "group" -> {
        // The call checks the arguments. RaftAdmin has a method of the same name.
        Object result = call.get();
        yield result instanceof RaftGroup ? proxy(RaftGroup.class, new Handle(call)) : result;
      }
      default ->
          method.getDeclaringClass() == RaftHost.class
              ? proxyParts(call.get(), target)
              : call.get();
    };
  }

  private Flux<?> untilStopping(Object flux) {
    return stop.guard((Flux<?>) flux);
  }

  /** Replaces the nodes and handles in what a host returns, so that their fluxes fail too. */
  private Object proxyParts(Object result, Supplier<Object> host) {
    if (result instanceof RaftNode) {
      return proxy(RaftNode.class, () -> result);
    } else if (result instanceof RaftGroup<?, ?, ?, ?> group) {
      return proxy(
          RaftGroup.class, new Handle(() -> ((RaftHost<?, ?, ?>) host.get()).group(group.id())));
    } else if (result instanceof Optional<?> optional) {
      return optional.map(value -> proxyParts(value, host));
    } else if (result instanceof Mono<?> mono) {
      return mono.map(value -> proxyParts(value, host));
    } else if (result instanceof Map<?, ?> map) {
      Map<Object, Object> copy = new LinkedHashMap<>(map);
      copy.replaceAll((key, value) -> proxyParts(value, host));
      return Collections.unmodifiableMap(copy);
    }
    return result;
  }

  /** A group's handle on the present host, since an application keeps it across restarts. */
  private final class Handle implements Supplier<Object> {
    private final Supplier<Object> lookup;
    private @Nullable Object handle;
    private int builtAt;

    Handle(Supplier<Object> lookup) {
      this.lookup = lookup;
    }

    @Override
    public synchronized Object get() {
      int present = rebuilds.get();
      if (handle == null || builtAt != present) {
        handle = lookup.get();
        builtAt = present;
      }
      return handle;
    }
  }
}
