// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkWindowsTest {

  private static final long PERIOD = 3200;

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
