// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import io.raftwire.examples.etcd.store.mvcc.Watch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.scheduler.Scheduler;

/** Polls a watch according to subscriber demand, on threads that may block. */
public final class WatchFlux<T> {

  /** Turns the batches of a watch into elements. */
  public interface Reader<T> {

    /** Polls one batch and emits its elements; returns false if there is none. */
    boolean read(Watch watch, Consumer<T> elements);
  }

  private final FluxSink<T> sink;
  private final Reader<T> reader;
  private final Scheduler threads;
  private final Watch watch;

  /** The work-in-progress counter; the thread that increments it from 0 schedules the drain. */
  private final AtomicInteger wip = new AtomicInteger();

  private WatchFlux(
      FluxSink<T> sink, Function<Runnable, Watch> open, Reader<T> reader, Scheduler threads) {
    this.sink = sink;
    this.reader = reader;
    this.threads = threads;
    this.watch = open.apply(this::wake);
    sink.onDispose(watch::close);
    sink.onRequest(requested -> wake());
  }

  /**
   * Returns a flux that registers a watch for each subscriber, and never completes.
   *
   * @param open registers a watch, given the callback for new events
   */
  public static <T> Flux<T> of(
      Function<Runnable, Watch> open, Reader<T> reader, Scheduler threads) {
    return Flux.create(sink -> new WatchFlux<>(sink, open, reader, threads));
  }

  private void wake() {
    if (wip.getAndIncrement() == 0) {
      threads.schedule(this::drain);
    }
  }

  private void drain() {
    int done;
    do {
      done = wip.get();
      try {
        boolean more = true;
        while (more && sink.requestedFromDownstream() > 0 && !sink.isCancelled()) {
          more = reader.read(watch, sink::next);
        }
      } catch (RuntimeException e) {
        sink.error(e);
        return; // The counter stays above zero, so no further drain is scheduled.
      }
    } while (wip.addAndGet(-done) != 0);
  }
}
