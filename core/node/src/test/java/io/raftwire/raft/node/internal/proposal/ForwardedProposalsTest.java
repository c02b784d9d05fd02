// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raftpb.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwardedProposalsTest {
  private static final int BYTES = message(1).getSerializedSize();

  private final MemoryBudget budget = new MemoryBudget(3L * BYTES, 3L * BYTES, () -> 1);
  // The senders of what the log has taken; 0 is the leader, which always has a further command.
  private final List<Long> log = new ArrayList<>();
  private int capacity;
  private final ForwardedProposals forwarded =
      new ForwardedProposals(budget.share(), message -> append(message.getFrom()), () -> append(0));

  @Test
  void aBusyLeaderTakesTurnsWithTheOthers() {
    for (int round = 0; round < 6; round++) {
      forwarded.offer(message(round + 1));
      capacity = 1;
      forwarded.send();
    }
    assertThat(log).containsExactly(0L, 1L, 0L, 2L, 3L, 0L);
  }

  @Test
  void aMessagePassesAtOnceUnlessItWouldOvertake() {
    capacity = 1;
    forwarded.offer(message(1));
    assertThat(log).containsExactly(1L);
    forwarded.offer(message(2));
    capacity = 1;
    forwarded.offer(message(3));
    assertThat(log).containsExactly(1L);
  }

  @Test
  void aMessageIsDroppedOnlyBeyondTheBudget() {
    assertThat(List.of(1, 2, 3, 4).stream().map(id -> forwarded.offer(message(id))))
        .containsExactly(true, true, true, false);
    capacity = 3;
    forwarded.send();
    assertThat(budget.usedBytes()).isEqualTo(BYTES);

    forwarded.clear();
    capacity = 9;
    forwarded.send();
    assertThat(budget.usedBytes()).isZero();
    assertThat(log).containsExactly(0L, 1L, 2L, 0L);
  }

  private boolean append(long sender) {
    if (capacity == 0) {
      return false;
    }
    capacity--;
    return log.add(sender);
  }

  private static Message message(int from) {
    return Message.newBuilder().setFrom(from).build();
  }
}
