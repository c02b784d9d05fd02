// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** Runs blocking work on one of the node's threads. */
public final class Blocking {

  private Blocking() {}

  /**
   * Returns the result of some work. Unlike {@code fromCallable} with {@code subscribeOn}, it also
   * signals an {@link Error}, and cancelling does not interrupt the work, which would close its
   * file channels.
   */
  public static <T> Mono<T> call(Executor executor, Callable<T> work) {
    return Mono.create(sink -> executor.execute(() -> run(work, sink)));
  }

  static <T> void run(Callable<T> work, MonoSink<T> sink) {
    T result;
    try {
      result = work.call();
    } catch (Throwable e) {
      sink.error(e);
      return;
    }
    sink.success(result);
  }
}
