// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
  void whatGroupsHoldWithinTheirPartsDoesNotLimitTheOthers() {
    for (int group = 1; group < GROUPS; group++) {
      budget.share().add(PART);
    }
    MemoryBudget.Share share = budget.share();
    share.add(PART);

    assertThat(share.tryAdd(10 * PART)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, GROUPS / 2, GROUPS - 1})
  void stuckGroupsLeaveTheOtherGroupsTheirPartsAndReturnWhatTheyBorrowed(int stuckGroups) {
    long unused = budget.share().limit();
    List<MemoryBudget.Share> stuck = Stream.generate(budget::share).limit(stuckGroups).toList();
    for (MemoryBudget.Share share : stuck) {
      while (share.tryAdd(1000)) {
        assertThat(share.held()).isLessThanOrEqualTo(MAX / 4);
      }
    }

    assertThat(budget.usedBytes()).isLessThanOrEqualTo(MAX - (GROUPS - stuckGroups) * PART);
    assertThat(budget.share().limit()).isGreaterThanOrEqualTo(PART);
    stuck.forEach(MemoryBudget.Share::close);
    assertThat(budget.share().limit()).isEqualTo(unused);
  }

  // A budget that is used up would make each group forget most of its request ids.
  @Test
  void idleGroupsLeaveRoomForTwiceAsManyThatStartLater() {
    List<MemoryBudget.Share> shares = new ArrayList<>();
    MemoryBudget growing = new MemoryBudget(MAX, MAX / 2, shares::size);
    for (int started : List.of(2, 4)) {
      List<MemoryBudget.Share> busy = Stream.generate(growing::share).limit(started).toList();
      shares.addAll(busy);
      for (int round = 0; round < MAX / 1000; round++) {
        busy.forEach(share -> share.add(share.held() + 1000 <= share.lastingLimit() ? 1000 : 0));
      }
    }

    assertThat(growing.usedBytes()).isLessThan(MAX - MAX / 8);
    assertThat(shares).allMatch(share -> share.lastingLimit() == MAX / 2 / shares.size());
  }

  @ParameterizedTest
  @ValueSource(ints = {3, GROUPS})
  void busyGroupsLeaveRoomForThoseThatStartLater(int first) {
    List<MemoryBudget.Share> shares = new ArrayList<>();
    MemoryBudget growing = new MemoryBudget(MAX, MAX / 4, shares::size);
    Stream.generate(growing::share).limit(first).forEach(shares::add);

    for (int later = 0; later < 2; later++) {
      while (shares.stream().filter(share -> share.tryAdd(1000)).count() > 0) {
        assertThat(growing.usedBytes()).isLessThan(MAX);
      }
      shares.add(growing.share());
    }

    assertThat(shares).allMatch(share -> share.limit() >= MAX / 2 / shares.size());
    assertThat(growing.usedBytes()).isLessThan(MAX - MAX / 2 / shares.size());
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

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a small one while any byte is free     | 65535 | 4096  | true
          not once the budget is used up         | 65536 | 1     | false
          a large one up to three quarters of it | 45055 | 4097  | true
          and not beyond them                    | 45056 | 4097  | false
          a huge one counts for half of it       | 16384 | 99999 | true
          but not for less                       | 16385 | 99999 | false
          """)
  void aGroupsOnlyItemMayExceedItsLimit(String name, long others, long bytes, boolean fits) {
    MemoryBudget small = new MemoryBudget(65_536, 16_384, () -> GROUPS);
    small.share().add(others);

    assertThat(small.share().tryAdd(bytes)).isEqualTo(fits);
    assertThat(small.usedBytes()).isEqualTo(fits ? others + bytes : others);
  }

  @Test
  void aShareIsFullOnceItHoldsMoreThanItsLimit() {
    MemoryBudget single = new MemoryBudget(MAX, MAX, () -> 1);
    MemoryBudget.Share share = single.share();

    share.add(single.maxBytes());
    assertThat(share.held()).isEqualTo(MAX);
    assertThat(share.isFull()).isFalse();

    share.add(1);
    assertThat(share.isFull()).isTrue();
  }
}
