// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** Tests the order in which clients' tasks run. */
class FairQueueTest {

  private final Queue<Runnable> scheduled = new ArrayDeque<>();
  private final FairQueue queue = new FairQueue(scheduled::add, 2, 3);
  private final List<String> results = new ArrayList<>();

  @Test
  void hostsAndTheirConnectionsTakeTurns() {
    submit(1, 1, "a1");
    submit(1, 1, "a2");
    submit(1, 1, "a3");
    submit(1, 2, "b");
    submit(1, 3, "c");
    submit(2, 1, "other host");

    assertThat(scheduled).hasSize(2);
    assertThat(runAll()).containsExactly("a1", "other host", "b", "c", "a2", "a3");
  }

  @Test
  void aFullQueueRefusesOnlyItsOwnConnection() {
    List.of("a1", "a2", "a3", "a4").forEach(name -> submit(1, 1, name));
    submit(1, 2, "b");

    assertThat(runAll()).containsExactly("etcdserver: too many requests", "a1", "b", "a2", "a3");
  }

  @Test
  void cancelledTasksFreeTheirPlaces() {
    for (int i = 0; i < 10; i++) {
      submit(1, 1, "cancelled").dispose();
    }
    assertThat(runAll()).isEmpty();

    submit(1, 1, "a");
    assertThat(runAll()).containsExactly("a");
  }

  @Test
  void failedTasksDoNotStopTheWorkers() {
    for (int i = 0; i < 2; i++) {
      queue
          .run(
              null,
              () -> {
                throw new IllegalStateException("failed");
              })
          .subscribe(value -> {}, error -> results.add(error.getMessage()));
    }
    queue.run(null, () -> "next").subscribe(results::add);

    assertThat(runAll()).containsExactly("failed", "failed", "next");
  }

  private Disposable submit(int host, int port, String name) {
    return queue
        .run(new InetSocketAddress("192.0.2." + host, port), () -> results.add(name))
        .subscribe(added -> {}, error -> results.add(error.getMessage()));
  }

  private List<String> runAll() {
    while (!scheduled.isEmpty()) {
      scheduled.remove().run();
    }
    return results;
  }
}
