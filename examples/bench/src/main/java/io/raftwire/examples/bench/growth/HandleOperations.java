// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import static io.raftwire.examples.bench.growth.Checks.expect;

import io.raftwire.examples.bench.growth.SingleHost.Handles;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The operations of a group's handle, in a client and on a host. */
final class HandleOperations {

  // A client may have 8,192 requests pending for each group, and 49,152 watches at a port. The
  // sizes
  // stay within those limits up to 17 times.
  private static final int GROUPS = 8;

  static final List<Operation> ALL =
      List.of(
          row(
              "client-commands",
              "in flight",
              3_700,
              SingleHost::client,
              HandleOperations::commands),
          row("client-queries", "in flight", 3_700, SingleHost::client, HandleOperations::queries),
          row("client-streams", "streams", 3_700, SingleHost::client, HandleOperations::streams),
          row("client-watchers", "watchers", 2_700, SingleHost::client, HandleOperations::watchers),
          row(
              "handle-commands",
              "in flight",
              3_700,
              SingleHost::handles,
              HandleOperations::commands),
          row(
              "handle-watchers",
              "watchers",
              5_300,
              SingleHost::handles,
              HandleOperations::watchers));

  private interface Work {
    /** Runs on groups whose sums are 1. */
    void run(Handles handles, int size, Trial trial) throws Exception;
  }

  private HandleOperations() {}

  private static Operation row(
      String name, String unit, int usualSize, Function<SingleHost, Handles> access, Work work) {
    return new Operation(
        name,
        unit,
        usualSize,
        (size, trial) -> {
          try (SingleHost host = SingleHost.withGroups(GROUPS, trial)) {
            work.run(access.apply(host), size, trial);
          }
        });
  }

  private static void commands(Handles handles, int size, Trial trial) throws Exception {
    trial.time(() -> sumOfAll(size, i -> handles.group(i % GROUPS).propose(1L)));
    trial.measureHeap();
    expect("total", handles.total(GROUPS), GROUPS + size);
  }

  private static void queries(Handles handles, int size, Trial trial) throws Exception {
    trial.time(
        () -> expect("total", sumOfAll(size, i -> handles.group(i % GROUPS).read(0L)), size));
    trial.measureHeap();
  }

  /** Subscribes to all requests at once. With flatMap, its own growth would be measured. */
  private static long sumOfAll(int size, IntFunction<Mono<Long>> request) {
    List<CompletableFuture<Long>> results =
        IntStream.range(0, size).mapToObj(request).map(Mono::toFuture).toList();
    return results.stream().mapToLong(CompletableFuture::join).sum();
  }

  /** Each stream sends one command, and stays open until it is cancelled. */
  private static void streams(Handles handles, int size, Trial trial) throws Exception {
    Arrivals results = new Arrivals(size);
    List<Disposable> streams = new ArrayList<>();
    trial.time(
        () -> {
          for (int i = 0; i < size; i++) {
            streams.add(
                handles
                    .group(i % GROUPS)
                    .proposeAll(Flux.<Long>never().startWith(1L))
                    .subscribe(sum -> results.arrive(), results::fail));
          }
          results.await();
        });
    trial.measureHeap();
    leave(streams, handles, trial);
    expect("total", handles.total(GROUPS), GROUPS + size);
  }

  private static void watchers(Handles handles, int size, Trial trial) throws Exception {
    Arrivals first = new Arrivals(size);
    Arrivals changed = new Arrivals(size);
    List<Disposable> watches = new ArrayList<>();
    trial.time(
        () -> {
          for (int i = 0; i < size; i++) {
            watches.add(
                handles
                    .group(0)
                    .watch(0L)
                    .doOnError(changed::fail)
                    .subscribe(sum -> (sum == 1 ? first : changed).arrive(), first::fail));
          }
          first.await();
          handles.group(0).propose(1L).block();
          changed.await();
        });
    trial.measureHeap();
    leave(watches, handles, trial);
  }

  private static void leave(List<Disposable> subscriptions, Handles handles, Trial trial)
      throws Exception {
    Collections.shuffle(subscriptions, new Random(1));
    trial.time(
        () -> {
          subscriptions.forEach(Disposable::dispose);
          // The host handles this after the cancellations.
          handles.group(0).propose(0L).block();
        });
  }

  /** Waits for a number of signals, or the first failure. */
  private static final class Arrivals {

    private final CompletableFuture<Boolean> all = new CompletableFuture<>();
    private final AtomicInteger missing;

    Arrivals(int count) {
      missing = new AtomicInteger(count);
    }

    void arrive() {
      if (missing.decrementAndGet() == 0) {
        all.complete(true);
      }
    }

    void fail(Throwable cause) {
      all.completeExceptionally(cause);
    }

    void await() {
      all.join();
    }
  }
}
