// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/**
 * Wraps a recorder, and those that it returns, so that a faulty one can only make metrics
 * inaccurate. A call that throws, or returns null, has the result of the recorder that does
 * nothing. The first failure is logged at WARN and later ones at DEBUG, since there may be one per
 * message. Thread-safe.
 */
public final class RecorderGuard implements InvocationHandler {

  private static final Logger log = LoggerFactory.getLogger(RecorderGuard.class);

  private final Object recorder;
  private final Object none;
  private final String owner;
  private final LogLimiter failures;
  private final Map<String, Object> shared = new HashMap<>(0);

  private RecorderGuard(Object recorder, Object none, String owner, LogLimiter failures) {
    this.recorder = recorder;
    this.none = none;
    this.owner = owner;
    this.failures = failures;
  }

  /**
   * Returns a recorder that does not throw.
   *
   * @param type the recorder's interface
   * @param none the implementation that does nothing
   * @param owner the name with which log lines start
   */
  public static <T> T of(Class<T> type, T recorder, T none, String owner) {
    return type.cast(wrap(type, recorder, none, owner, LogLimiter.once()));
  }

  private static Object wrap(
      Class<?> type, Object recorder, Object none, String owner, LogLimiter failures) {
    // Callers compare a recorder with the one that does nothing, to skip their measurements.
    if (none.equals(recorder)
        || (Proxy.isProxyClass(recorder.getClass())
            && Proxy.getInvocationHandler(recorder) instanceof RecorderGuard)) {
      return recorder;
    }
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        new RecorderGuard(recorder, none, owner, failures));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
      throws ReflectiveOperationException {
    if (method.getReturnType() == void.class) {
      return call(method, arguments);
    }
    return switch (method.getName()) {
      case "equals" -> proxy == arguments[0];
      case "hashCode" -> System.identityHashCode(proxy);
      case "toString" -> "a recorder of " + owner;
      case "transport", "clients" -> sharedResult(method, arguments);
      default -> guardedResult(method, arguments);
    };
  }

  // It is requested once, since a second recorder could replace the meters of the first.
  private synchronized Object sharedResult(Method method, Object[] arguments)
      throws ReflectiveOperationException {
    Object result = shared.get(method.getName());
    if (result == null) {
      result = guardedResult(method, arguments);
      shared.put(method.getName(), result);
    }
    return result;
  }

  private Object guardedResult(Method method, Object[] arguments)
      throws ReflectiveOperationException {
    Object result = call(method, arguments);
    Object fallback = method.invoke(none, arguments);
    if (result == null) {
      return fallback;
    } else if (result instanceof Mono<?> report) {
      return report.doOnError(this::logFailure).onErrorComplete();
    }
    Class<?> type = method.getReturnType();
    // A span's headers and context are plain values.
    boolean isRecorder =
        type.isInterface() && !(result instanceof Map || result instanceof ContextView);
    return isRecorder ? wrap(type, result, fallback, owner, failures) : result;
  }

  /** Returns null if the method has no result, or has failed. */
  private @Nullable Object call(Method method, Object[] arguments) {
    boolean wasInterrupted = Thread.currentThread().isInterrupted();
    try {
      Object result = method.invoke(recorder, arguments);
      return method.getReturnType() == void.class
          ? null
          : Objects.requireNonNull(result, "the recorder returned null");
    } catch (Throwable e) {
      logFailure(e instanceof InvocationTargetException thrown ? thrown.getTargetException() : e);
      return null;
    } finally {
      // An interrupt that the recorder has left would close the next file channel of this thread.
      if (!wasInterrupted && Thread.currentThread().isInterrupted() && !isApplicationThread()) {
        Thread.interrupted();
      }
    }
  }

  // Such a thread keeps its interrupt, or a loop around send() could miss a shutdownNow().
  private static boolean isApplicationThread() {
    return !Thread.currentThread().getName().startsWith("raftwire")
        && !Schedulers.isInNonBlockingThread();
  }

  private void logFailure(Throwable cause) {
    try {
      failures.warn(
          log, "{}: a recorder has failed; further errors of it are logged at DEBUG", owner, cause);
    } catch (Throwable unloggable) {
      // The heap is full, or the error's own getMessage() throws.
    }
  }
}
