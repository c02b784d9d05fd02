// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Subscribers that count their items together, and that cancel in random order. */
final class Audience {

  private final List<Disposable> subscribers = new ArrayList<>();
  private final AtomicLong items = new AtomicLong();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  void subscribe(int count, Supplier<? extends Publisher<?>> source) {
    for (int i = 0; i < count; i++) {
      subscribers.add(
          Flux.from(source.get()).subscribe(item -> items.incrementAndGet(), failure::set));
    }
  }

  /** Waits for a total number of items, and throws if there are more or a subscriber has failed. */
  void expect(long total) throws InterruptedException {
    Deployment.await(total + " items", () -> items.get() >= total || failure.get() != null);
    if (items.get() != total || failure.get() != null) {
      throw new IllegalStateException(
          "items: " + items + " (expected: " + total + ", and no error)", failure.get());
    }
  }

  void cancel() {
    Collections.shuffle(subscribers, new Random(1));
    subscribers.forEach(Disposable::dispose);
    subscribers.clear();
  }
}
