// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import io.netty.buffer.ByteBuf;
import io.raftwire.SnapshotStore;
import io.raftwire.raftpb.Message;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A snapshot store that consumes only as many buffers as the test requests. */
final class SlowStore implements SnapshotStore {

  final List<Subscription> subscribed = new CopyOnWriteArrayList<>();
  final AtomicLong consumed = new AtomicLong();

  @Override
  public Mono<Long> save(Message snapshot, Flux<ByteBuf> body) {
    return Mono.create(
        sink -> {
          BaseSubscriber<ByteBuf> subscriber =
              new BaseSubscriber<>() {
                @Override
                protected void hookOnSubscribe(Subscription subscription) {
                  subscribed.add(subscription);
                }

                @Override
                protected void hookOnNext(ByteBuf bytes) {
                  consumed.addAndGet(bytes.readableBytes());
                  bytes.release();
                }

                @Override
                protected void hookOnComplete() {
                  sink.success(consumed.get());
                }

                @Override
                protected void hookOnError(Throwable cause) {
                  sink.error(cause);
                }
              };
          sink.onDispose(subscriber);
          body.subscribe(subscriber);
        });
  }
}
