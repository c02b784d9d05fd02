// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Calls a method so that the JIT compiles it once, on its own. HotSpot's C2 would copy a large step
 * of the Raft loop into each of its callers. On a busy machine, those copies take minutes to
 * compile, and all other code stays slow meanwhile.
 *
 * <p>Use it for steps that take microseconds, and check the gain with {@code bench cold}. Pass a
 * method reference that captures nothing, so that a call allocates nothing.
 */
public final class Outlined {

  /** A method with one argument and without a result. */
  public interface Action<T, U, E extends Exception> {
    void call(T receiver, U argument) throws E;
  }

  // Not final, because the JIT inlines through a constant method handle.
  @SuppressWarnings("FieldCanBeFinal")
  private static MethodHandle call = find(Action.class, "call", void.class);

  @SuppressWarnings("FieldCanBeFinal")
  private static MethodHandle apply = find(BiFunction.class, "apply", Object.class);

  private Outlined() {}

  private static MethodHandle find(Class<?> owner, String name, Class<?> result) {
    MethodType type = MethodType.methodType(result, Object.class, Object.class);
    try {
      return MethodHandles.lookup().findVirtual(owner, name, type);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  /** Calls a method without an argument, on this thread. */
  public static <T> void call(Consumer<T> method, T receiver) {
    call(Consumer::accept, method, receiver);
  }

  /** Calls a method with one argument, on this thread. */
  public static <T, U, E extends Exception> void call(
      Action<T, U, E> method, T receiver, U argument) throws E {
    try {
      call.invokeExact(method, receiver, argument);
    } catch (Throwable e) {
      throw Outlined.<RuntimeException>rethrow(e);
    }
  }

  /** Returns the result of a method without an argument, which runs on this thread. */
  @SuppressWarnings("unchecked") // The handle returns what the method has returned.
  public static <T, R> R apply(Function<T, R> method, T receiver) {
    BiFunction<Function<T, R>, T, R> caller = Function::apply;
    try {
      return (R) apply.invokeExact(caller, (Object) method, receiver);
    } catch (Throwable e) {
      throw Outlined.<RuntimeException>rethrow(e);
    }
  }

  @SuppressWarnings("unchecked") // A handle throws only what its method does.
  private static <E extends Throwable> RuntimeException rethrow(Throwable e) throws E {
    throw (E) e;
  }
}
