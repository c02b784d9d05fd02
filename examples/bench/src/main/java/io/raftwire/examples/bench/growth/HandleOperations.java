// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import static io.raftwire.examples.bench.growth.Checks.expect;

import io.raftwire.examples.bench.growth.SingleHost.Handles;
import io.raftwire.raft.client.RaftGroup;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** The operations of a group's handle, in a client and on a host. */
final class HandleOperations {

  // A client may have 8,192 requests pending for each group, and 49,152 watches at a port. The
  // sizes
  // stay within those limits up to 17 times.
  private static final int GROUPS = 8;

  private static final int WATCHERS_AT_ONCE = 1_000;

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
          row("client-feeds", "feeds", 2_700, SingleHost::client, HandleOperations::feeds),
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
    start(size, handles, group -> group.propose(1L), trial);
    expect("total", handles.total(GROUPS), GROUPS + size);
  }

  private static void queries(Handles handles, int size, Trial trial) throws Exception {
    start(size, handles, group -> group.read(0L).filter(sum -> sum == 1).single(), trial);
  }

  /** Each stream sends one command, and stays open until it is cancelled. */
  private static void streams(Handles handles, int size, Trial trial) throws Exception {
    Flux<Long> commands = Flux.<Long>never().startWith(1L);
    cancel(start(size, handles, group -> group.proposeAll(commands), trial), handles, trial);
    expect("total", handles.total(GROUPS), GROUPS + size);
  }

  private static void watchers(Handles handles, int size, Trial trial) throws Exception {
    follow(() -> handles.group(0).watch(0L), handles, size, trial);
  }

  private static void feeds(Handles handles, int size, Trial trial) throws Exception {
    follow(() -> handles.group(0).applied(1), handles, size, trial);
  }

  /** Each subscriber gets one item at once, and one after a command. */
  private static void follow(Supplier<Publisher<?>> source, Handles handles, int size, Trial trial)
      throws Exception {
    Audience watchers = new Audience();
    trial.time(
        () -> {
          // If all came at once, the last ones could time out before their first value.
          for (int present = 0; present < size; present += WATCHERS_AT_ONCE) {
            int more = Math.min(WATCHERS_AT_ONCE, size - present);
            watchers.subscribe(more, source);
            watchers.expect(present + more);
          }
        });
    trial.measureHeap();
    trial.time(
        () -> {
          handles.group(0).propose(1L).block();
          watchers.expect(2L * size);
        });
    cancel(watchers, handles, trial);
  }

  /** Starts all requests at once, to the groups in turn, and waits for one result of each. */
  private static Audience start(
      int size,
      Handles handles,
      Function<RaftGroup<Long, Long, Long, Long>, Publisher<Long>> request,
      Trial trial)
      throws Exception {
    Audience callers = new Audience();
    AtomicInteger next = new AtomicInteger();
    trial.time(
        () ->
            callers.subscribe(
                size, () -> request.apply(handles.group(next.getAndIncrement() % GROUPS))));
    trial.measureHeap();
    trial.time(() -> callers.expect(size));
    trial.measureHeap();
    return callers;
  }

  private static void cancel(Audience callers, Handles handles, Trial trial) throws Exception {
    trial.time(
        () -> {
          callers.cancel();
          // The host handles this after the cancellations.
          handles.group(0).propose(0L).block();
        });
  }
}
