// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkWindowsTest {

  private static final long PERIOD = 3200;
  private static final MemberId LINK = MemberId.of(2);
  // The reserve for quiet groups is a 64th of this.
  private static final int MIN_BYTES = 640;

  private final LinkWindows shared = new LinkWindows(1 << 20);
  private final List<String> woken = new ArrayList<>();

  private LinkWindows.Share share(String name) {
    LinkWindows.Share share = shared.share(() -> woken.add(name));
    share.use(LINK, 0, PERIOD, MIN_BYTES);
    return share;
  }

  /** Fills the window with two groups, and returns one of them. */
  private LinkWindows.Share fill() {
    share("").hold(MIN_BYTES / 2);
    LinkWindows.Share half = share("");
    half.hold(MIN_BYTES / 2);
    return half;
  }

  @Test
  void oneGroupHoldsAtMostHalfOfTheWindow() {
    LinkWindows.Share stuck = share("stuck");
    assertThat(stuck.isEmpty()).isTrue();
    stuck.hold(100 * MIN_BYTES);

    assertThat(stuck.isEmpty()).isFalse();
    assertThat(share("other").tryAcquire(1000)).isTrue();
  }

  @Test
  void aGroupThatMovesToAnotherLinkFreesItsBytes() {
    LinkWindows.Share moving = fill();
    assertThat(share("waiting").tryAcquire(100)).isFalse();

    moving.use(MemberId.of(3), 0, PERIOD, MIN_BYTES);

    assertThat(woken).containsExactly("waiting");
  }

  @Test
  void smallBatchesOvertakeALargeOneAndKeepTheirOrder() {
    LinkWindows.Share half = fill();
    Map<String, LinkWindows.Share> waiting = new HashMap<>();
    for (String name : List.of("large", "first", "second", "third")) {
      waiting.put(name, share(name));
      assertThat(waiting.get(name).tryAcquire(name.equals("large") ? 900 : 400)).isFalse();
    }

    half.hold(0);
    assertThat(woken).containsExactly("first");
    assertThat(waiting.get("first").allowance()).isEqualTo(400);
    // A group that still waits keeps its place.
    waiting.get("second").pass();
    assertThat(waiting.get("second").allowance()).isZero();
    for (String name : List.of("first", "second", "third")) {
      waiting.get(name).pass();
    }

    assertThat(woken).containsExactly("first", "second", "third", "large");
  }

  @Test
  void aGroupThatLeavesTheQueueGetsNoTurn() {
    LinkWindows.Share half = fill();
    LinkWindows.Share leaving = share("leaving");
    leaving.tryAcquire(400);
    share("staying").tryAcquire(500);

    leaving.leave();
    assertThat(woken).isEmpty();
    half.hold(0);

    assertThat(woken).containsExactly("staying");
  }

  @Test
  void quietGroupsShareAReserveThatEachSampleRenews() {
    fill();
    assertThat(share("").tryAcquire(6)).isTrue();
    assertThat(share("").tryAcquire(4)).isTrue();
    assertThat(share("").tryAcquire(1)).isFalse();

    LinkWindows.Share early = share("");
    early.use(LINK, PERIOD / 32, PERIOD, MIN_BYTES);
    assertThat(early.tryAcquire(1)).isFalse();
    LinkWindows.Share later = share("");
    later.use(LINK, PERIOD / 32 + 1, PERIOD, MIN_BYTES);
    assertThat(later.tryAcquire(10)).isTrue();
  }

  /** The groups have committed 4,000 bytes at the time 0. */
  @ParameterizedTest
  @CsvSource({"3200, 1998, true", "3200, 2000, false", "3201, 640, false"})
  void theWindowIsHalfOfWhatWasCommittedWithinThePeriod(long now, int held, boolean open) {
    LinkWindows.Share first = share("");
    LinkWindows.Share second = share("");
    first.committed(4000);
    first.hold(0);
    first.use(LINK, now, PERIOD, MIN_BYTES);

    first.hold(held / 2);
    second.hold(held / 2);

    assertThat(second.tryAcquire(1)).isEqualTo(open);
  }

  /** The links share queues of 1,000 bytes, and two groups have 400 bytes each on one link. */
  @ParameterizedTest
  @CsvSource({"0, false", "3200, true"})
  void aLinkThatIsNoLongerUsedLeavesItsPartOfTheQueuesToTheOthers(long idle, boolean open) {
    LinkWindows windows = new LinkWindows(3000);
    windows.share(() -> {}).use(MemberId.of(9), 0, PERIOD, 1);
    LinkWindows.Share first = windows.share(() -> {});
    LinkWindows.Share second = windows.share(() -> {});
    first.use(MemberId.of(2), idle + 1, PERIOD, 1);
    first.committed(4000);
    first.hold(0);
    second.use(MemberId.of(2), idle + 200, PERIOD, 1);

    first.hold(400);
    second.hold(400);

    assertThat(second.tryAcquire(1)).isEqualTo(open);
  }
}
