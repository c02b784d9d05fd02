// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.node.RaftNode;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node stops while more subscribers block than there are results threads. */
@Tag("long")
class BlockedStopTest extends ClusterFixture {

  private static final int SUBSCRIBERS = 260;

  private final CompletableFuture<Void> lock = new CompletableFuture<>();

  @AfterEach
  void unlock() {
    lock.complete(null);
  }

  @Test
  void aStopOvertakesBlockedWatchesAndItsOwnBlockedSubscribers() {
    cluster.start(1);
    RaftNode<Long, Long, Sum> node = node(1);
    for (int i = 0; i < SUBSCRIBERS; i++) {
      node.watch(Sum::value).doFinally(signal -> lock.join()).onErrorComplete().subscribe();
    }
    for (int i = 0; i < SUBSCRIBERS; i++) {
      node.stop().subscribe(null, null, lock::join);
    }

    assertThat(node.stop().toFuture()).succeedsWithin(WAIT);
    assertThat(node.kill().toFuture()).succeedsWithin(WAIT);
  }
}
