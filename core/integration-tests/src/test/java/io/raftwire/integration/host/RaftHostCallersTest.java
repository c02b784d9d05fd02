// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.WAIT;
import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.raft.client.RequestException.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers that block or give up harm neither a host's stop nor its memory. */
class RaftHostCallersTest extends HostFixture {

  private static final int RESULTS_THREADS = 256;

  private final CompletableFuture<Void> lock = new CompletableFuture<>();

  @AfterEach
  void unlock() {
    lock.complete(null);
  }

  @Test
  @Tag("long")
  void aGroupAndItsHostStopWhileAllResultsThreadsAreBlocked() {
    settings = builder -> builder.threads(1);
    start(1);
    create(2, 1);
    AtomicInteger blocked = new AtomicInteger();
    for (int i = 0; i < RESULTS_THREADS; i++) {
      node(1, 0)
          .statuses()
          .next()
          .doOnNext(status -> blocked.incrementAndGet())
          .subscribe(status -> lock.join());
    }
    await(() -> blocked.get() == RESULTS_THREADS);

    assertThat(host(1).stopGroup(1).toFuture()).succeedsWithin(WAIT);
    // The host's stop waits for a group that is starting.
    host(1).startGroup(1).onErrorComplete().subscribe();
    await(() -> host(1).replica(1).isPresent());
    assertThat(host(1).stop().toFuture()).succeedsWithin(WAIT);
  }

  @Test
  void theCancelledCommandsOfAStuckGroupAreBoundedAndLeaveCapacityToOthers() {
    settings = builder -> builder.memoryBytes(16 << 20);
    padding = 128 << 10;
    start(1);
    create(2, 1);
    get(host(1).stopGroup(0));

    for (int i = 0; i < 128; i++) {
      host(1).group(0).propose(1L).onErrorComplete().subscribe().dispose();
    }

    assertThat(assertFails(host(1).group(0).propose(1L), Reason.OVERLOADED).isIndeterminate())
        .isFalse();
    // These exceed the budget unless each one releases its bytes.
    for (long sum = 1; sum <= 40; sum++) {
      assertThat(get(host(1).group(1).propose(1L))).isEqualTo(sum);
    }
  }
}
