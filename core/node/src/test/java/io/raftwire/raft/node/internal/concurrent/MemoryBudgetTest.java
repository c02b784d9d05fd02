// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {

  private static final int GROUPS = 100;
  private static final int MAX = 64 << 20;
  private static final int PART = MAX / 2 / GROUPS;

  private final MemoryBudget budget = new MemoryBudget(MAX, MAX / 4, () -> GROUPS);

  @ParameterizedTest
  @ValueSource(ints = {4 << 20, 16 << 20, 32 << 20})
  void largeItemsInSomeGroupsLeaveTheOtherGroupsTheirParts(int large) {
    // Ever smaller items fill the gaps that the large ones leave.
    for (int bytes = large; bytes > PART; bytes /= 2) {
      for (int group = 0; group < 16; group++) {
        budget.share().tryAdd(bytes);
      }
    }

    for (int group = 0; group < GROUPS / 2; group++) {
      assertThat(budget.share().tryAdd(PART)).isTrue();
    }
  }

  @Test
  void aGroupsOnlyItemMayExceedItsPartWhileOthersHoldHalfOfTheBudget() {
    budget.share().add(MAX / 2);
    MemoryBudget.Share share = budget.share();

    assertThat(share.tryAdd(10 * PART)).isTrue();
    assertThat(share.tryAdd(1)).isFalse();
  }

  @Test
  void anUnusedBudgetAcceptsAnItemOfAnySize() {
    assertThat(budget.share().tryAdd(2 * MAX)).isTrue();
  }

  @Test
  void aShareThatMayTakeTheWholeBudgetIgnoresTheOthers() {
    MemoryBudget single = new MemoryBudget(MAX, MAX, () -> 1);
    single.share().add(MAX);

    assertThat(single.share().tryAdd(2 * MAX)).isTrue();
  }

  @Test
  void aSmallRequestOfAStuckGroupDoesNotGetTheOthersRefusedInTheSmallestBudget() {
    MemoryBudget smallest = new MemoryBudget(1024, 256, () -> 2);
    assertThat(smallest.share().tryAdd(450)).isTrue();

    assertThat(smallest.share().tryAdd(450)).isTrue();
  }
}
