// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Binds handlers to the methods of a protobuf service. Full names, request types and streaming
 * kinds come from the descriptor. Binding a method that it does not declare, declares with another
 * kind, or that is already bound throws an {@link IllegalArgumentException}.
 */
public final class Service {

  private final ServiceDescriptor descriptor;
  private final String pathPrefix;
  private final Map<String, Method<?, ?>> methods = new LinkedHashMap<>();

  /**
   * Creates a service without handlers.
   *
   * @param name the name of the service in the file, such as {@code KV}
   * @param pathPrefix precedes each method's JSON gateway paths, such as {@code /v3/kv/}
   */
  public Service(FileDescriptor file, String name, String pathPrefix) {
    this.descriptor = Objects.requireNonNull(file.findServiceByName(name), name);
    this.pathPrefix = pathPrefix;
  }

  /** Binds a method with one request and one response. */
  public <I extends Message, O extends Message> Service unary(
      String name, Method.UnaryHandler<I, O> handler, String... paths) {
    return bind(name, false, false, handler, paths);
  }

  /** Binds a method with one request and a stream of responses. */
  public <I extends Message, O extends Message> Service serverStreaming(
      String name, BiFunction<Call, I, Flux<O>> handler, String... paths) {
    Method.Handler<I, O> ofFirst =
        (call, requests) -> requests.next().flatMapMany(request -> handler.apply(call, request));
    return bind(name, false, true, ofFirst, paths);
  }

  /** Binds a method with streams of requests and responses. */
  public <I extends Message, O extends Message> Service bidiStreaming(
      String name, Method.Handler<I, O> handler, String... paths) {
    return bind(name, true, true, handler, paths);
  }

  private <I extends Message, O extends Message> Service bind(
      String name,
      boolean streamsRequests,
      boolean streamsResponses,
      Method.Handler<I, O> handler,
      String[] paths) {
    String fullName = descriptor.getFullName() + "/" + name;
    MethodDescriptor declared = descriptor.findMethodByName(name);
    if (declared == null
        || declared.isClientStreaming() != streamsRequests
        || declared.isServerStreaming() != streamsResponses
        || methods.containsKey(name)) {
      throw new IllegalArgumentException(
          "method: " + fullName + " (expected: declared with this kind of streaming, bound once)");
    }
    List<String> fullPaths = Stream.of(paths).map(pathPrefix::concat).toList();
    Prototype<I> request = new Prototype<>(declared.getInputType());
    methods.put(name, new Method<>(fullName, fullPaths, request, streamsRequests, handler));
    return this;
  }

  /**
   * Returns all methods of the service.
   *
   * @throws IllegalStateException if one has no handler
   */
  public List<Method<?, ?>> methods() {
    for (MethodDescriptor declared : descriptor.getMethods()) {
      if (!methods.containsKey(declared.getName())) {
        throw new IllegalStateException(
            "method: " + declared.getFullName() + " (expected: one with a handler)");
      }
    }
    return List.copyOf(methods.values());
  }

  /** Initializes the class of a request at the first call, since most methods are never called. */
  private static final class Prototype<I extends Message> implements Supplier<I> {

    private final Descriptor type;
    private volatile @Nullable I instance;

    Prototype(Descriptor type) {
      this.type = type;
    }

    @Override
    public I get() {
      I loaded = instance;
      if (loaded == null) {
        loaded = load();
        instance = loaded;
      }
      return loaded;
    }

    @SuppressWarnings("unchecked") // A handler of another type fails at every call.
    private I load() {
      String name = type.getFile().getOptions().getJavaPackage() + "." + type.getName();
      try {
        return (I) Class.forName(name).getMethod("getDefaultInstance").invoke(null);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("class: " + name + " (expected: a generated message)", e);
      }
    }
  }
}
