// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.PeerRecorder.Direction;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EventLogTest {

  private final EventLog log = new EventLog();

  @Test
  void aFloodOfOneKindIsBoundedAndDisplacesNoOtherKind() {
    log.add(TimelineEvent.elected(MemberId.of(2), 7), 0);
    for (int peer = 0; peer < 1000; peer++) {
      log.add(TimelineEvent.snapshot("" + peer, Direction.SEND, 1, false), peer);
    }

    assertThat(log.describe(1000))
        .hasSize(1 + EventLog.MAX_PER_KIND)
        .map(event -> event.get("peer"))
        .startsWith("2")
        .endsWith("999");
  }

  @Test
  void aLinkThatFlapsDisplacesOnlyItsOwnEvents() {
    log.add(new TimelineEvent(TimelineEvent.Kind.LINK, "cut", "2", 0), 0);
    for (int time = 1; time <= 100; time++) {
      log.add(new TimelineEvent(TimelineEvent.Kind.LINK, "cut", "3", 0), time);
    }

    assertThat(log.describe(100)).map(event -> event.get("time")).startsWith(0L, 62L);
  }

  @Test
  void snapshotsInQuickSuccessionAreOneEvent() {
    for (long time : new long[] {0, 4000, 8000, 60_000}) {
      log.add(TimelineEvent.snapshot("2", Direction.SEND, 100, false), time);
    }

    assertThat(log.describe(60_000))
        .hasSize(2)
        .first()
        .isEqualTo(
            Map.of(
                "name",
                "snapshot-send",
                "peer",
                "2",
                "time",
                0L,
                "until",
                8000L,
                "count",
                3L,
                "amount",
                300L));
  }

  @Test
  void electionsStayApartAndExpireAfterAnHour() {
    log.add(TimelineEvent.elected(MemberId.of(2), 7), 0);
    log.add(TimelineEvent.elected(MemberId.of(2), 8), 1);

    assertThat(log.describe(3_600_000)).map(event -> event.get("amount")).containsExactly(7L, 8L);
    assertThat(log.describe(3_600_001)).hasSize(1);
  }
}
