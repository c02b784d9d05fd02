// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.replica;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.store.mvcc.Watch;
import io.raftwire.examples.etcd.store.mvcc.Watches;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.scheduler.Schedulers;

/** Polls a watch according to subscriber demand, on threads that may block. */
public final class WatchFlux {

  private final FluxSink<Watch.Batch> sink;
  private final Watch watch;
  private final AtomicInteger wip = new AtomicInteger();

  private WatchFlux(
      FluxSink<Watch.Batch> sink,
      Watches watches,
      ByteString key,
      ByteString end,
      Watch.Options options) {
    this.sink = sink;
    this.watch = watches.watch(key, end, options, this::wake);
    sink.onDispose(watch::close);
    sink.onRequest(requested -> wake());
  }

  /** Returns a flux that registers a watch for each subscriber. */
  public static Flux<Watch.Batch> of(
      Supplier<Watches> watches, ByteString key, ByteString end, Watch.Options options) {
    return Flux.create(sink -> new WatchFlux(sink, watches.get(), key, end, options));
  }

  private void wake() {
    if (wip.getAndIncrement() == 0) {
      Schedulers.boundedElastic().schedule(this::read);
    }
  }

  private void read() {
    int done;
    do {
      done = wip.get();
      try {
        Watch.Batch next;
        while (sink.requestedFromDownstream() > 0
            && !sink.isCancelled()
            && (next = watch.poll()) != null) {
          sink.next(next);
        }
      } catch (RuntimeException e) {
        sink.error(e);
        return; // The counter stays above zero, so no further read is scheduled.
      }
    } while (wip.addAndGet(-done) != 0);
  }
}
