// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.DropReason;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LinkTest {

  private long nanos;
  private boolean partitioned;
  private final List<TimelineEvent> events = new ArrayList<>();
  private final Link link = new Link("2", events::add, () -> nanos, direction -> partitioned);

  @Test
  void theRefusalsOfAProxyAreNoConnectionFromThePeer() {
    link.transferred(PeerChannel.MESSAGE, Direction.RECEIVE, 100);
    assertThat(stateAfter(0)).isEqualTo("cut");
    link.streamOpened(Direction.SEND);
    assertThat(stateAfter(0)).isEqualTo("one-way");
    assertThat(stateAfter(11)).isEqualTo("cut");
  }

  @Test
  void aReportDoesNotCountTheBytesOfReports() {
    for (Direction direction : Direction.values()) {
      link.transferred(PeerChannel.CONTROL, direction, 7);
      link.transferred(PeerChannel.REPORT, direction, 1000);
    }
    assertThat(link.describe()).containsEntry("sent", 7L).containsEntry("received", 7L);
  }

  @Test
  void aLaneThatDoesNotMoveIsSaturated() {
    connect();
    link.lane(
        PeerChannel.MSGAPP,
        new PeerRecorder.Lane() {
          @Override
          public long messages() {
            return 1;
          }

          @Override
          public long bytes() {
            return 10_000;
          }
        });
    assertThat(stateAfter(1)).isEqualTo("connected");
    link.queued(PeerChannel.MSGAPP, 1000);
    assertThat(stateAfter(1)).isEqualTo("connected");
    assertThat(stateAfter(3)).isEqualTo("saturated");
    assertThat(stateAfter(60)).isEqualTo("saturated");
    link.queued(PeerChannel.MESSAGE, 1000);
    assertThat(stateAfter(4)).as("while heartbeats leave another lane").isEqualTo("saturated");
    for (int second = 0; second < 3; second++) {
      link.queued(PeerChannel.MSGAPP, 1000);
      stateAfter(1);
    }
    assertThat(stateAfter(0)).isEqualTo("connected");
  }

  @Test
  void aLongerRouteIsNotSaturatedForEver() {
    connect();
    link.probed(Duration.ofMillis(1));
    for (int probe = 0; probe < 100; probe++) {
      link.transferred(PeerChannel.MESSAGE, Direction.SEND, 100_000);
      link.probed(Duration.ofMillis(150));
      assertThat(stateAfter(1)).isEqualTo(probe >= 2 && probe < 49 ? "saturated" : "connected");
    }
  }

  @Test
  void theSlowProbesOfABusyMachineDoNotSaturateALightLoad() {
    connect();
    link.probed(Duration.ofMillis(1));
    for (int probe = 0; probe < 12; probe++) {
      link.transferred(PeerChannel.MSGAPP, Direction.SEND, 10_000);
      link.probed(Duration.ofMillis(400));
      assertThat(stateAfter(1)).isEqualTo("connected");
    }
    assertThat(events).isEmpty();
  }

  @Test
  void theBurstAfterAPauseSaturatesNothing() {
    connect();
    link.queued(PeerChannel.MESSAGE, Duration.ofSeconds(4).toNanos());
    link.transferred(PeerChannel.MESSAGE, Direction.SEND, 40_000);
    for (int second = 0; second < 6; second++) {
      assertThat(stateAfter(1)).isEqualTo("connected");
    }
  }

  @Test
  void whatHasWaitedForTheStreamsIsNeitherLoadNorLoss() {
    link.dropped(DropReason.FULL, 5);
    Stream.of(Direction.values()).forEach(link::streamOpened);
    link.queued(PeerChannel.MESSAGE, Duration.ofSeconds(4).toNanos());
    for (int second = 0; second < 6; second++) {
      link.transferred(PeerChannel.MSGAPP, Direction.SEND, 40_000);
      assertThat(stateAfter(1)).isEqualTo("connected");
    }
    link.dropped(DropReason.FULL, 2);

    assertThat(events).isEmpty();
    assertThat(link.describe()).containsEntry("dropped", 2L);
  }

  @Test
  void aLinkIsThinWhileItsMessagesNeedSeconds() {
    connect();
    LinkTraffic received = link.traffic(Direction.RECEIVE);
    for (int second = 0; second < 20; second++) {
      link.transferred(PeerChannel.MSGAPP, Direction.RECEIVE, 100_000);
      // With TLS, small messages are mostly framing.
      received.messages(MessageClass.APPEND, second < 10 ? 0 : 12_000);
      stateAfter(1);
      assertThat(link.describe()).containsEntry("thin", second >= 1 && second < 13);
    }
  }

  @Test
  void aNewPeerHasAGracePeriodThatItsFirstSnapshotExtends() {
    assertThat(phaseAfter(29)).isEqualTo("CONNECTING");
    assertThat(phaseAfter(1)).isEqualTo("null");

    link.traffic(Direction.SEND).snapshotStarted(500);
    assertThat(phaseAfter(100)).isEqualTo("JOINING");
    link.snapshotEnded(Direction.SEND, 500, false);
    assertThat(phaseAfter(29)).isEqualTo("JOINING");
    assertThat(phaseAfter(1)).isEqualTo("null");
    assertThat(stateAfter(0)).as("the state that older pages read").isEqualTo("cut");
  }

  @Test
  void anOrderlyStopIsNoCutUnlessThePeerStaysAway() {
    connect();
    disconnect(Reason.CLOSED_BY_PEER);
    assertThat(phaseAfter(29)).isEqualTo("STOPPED");
    connect();
    disconnect(Reason.CLOSED_BY_PEER);
    assertThat(phaseAfter(30)).isEqualTo("null");

    assertThat(events)
        .map(TimelineEvent::name)
        .containsExactly("stopped", "restarted", "stopped", "cut");
  }

  @Test
  void theAgeStartsOverWithAPhaseOrAStream() {
    connect();
    disconnect(Reason.CLOSED_BY_PEER);
    stateAfter(12);
    assertThat(link.describe()).containsEntry("age", 12_000L);
    link.streamOpened(Direction.RECEIVE);
    stateAfter(1);
    assertThat(link.describe()).containsEntry("age", 1000L);
  }

  @Test
  void aRemovalIsNoCut() {
    connect();
    disconnect(Reason.LOCAL);
    stateAfter(1);
    link.removed();

    assertThat(events).map(TimelineEvent::name).containsExactly("removed");
  }

  @Test
  void aCrashHasNoGracePeriodEvenRightAfterAStart() {
    Stream.of(Direction.values()).forEach(link::streamOpened);
    disconnect(Reason.BROKEN);

    assertThat(phaseAfter(1)).isEqualTo("null");
    assertThat(events).map(TimelineEvent::name).containsExactly("cut");
  }

  @Test
  void aCutAndItsEndAreEventsButTheFirstConnectionIsNone() {
    link.check();
    link.streamOpened(Direction.RECEIVE);
    link.check();
    assertThat(events).isEmpty();

    link.streamClosed(Direction.RECEIVE, Reason.BROKEN);
    link.check();
    link.check();
    link.streamOpened(Direction.RECEIVE);
    link.check();
    partitioned = true;
    link.check();

    assertThat(events).map(TimelineEvent::name).containsExactly("cut", "restored", "cut");
  }

  @Test
  void aSnapshotShowsItsProgressAndCountsOnce() {
    LinkTraffic sent = link.traffic(Direction.SEND);
    for (int transfer = 1; transfer <= 2; transfer++) {
      sent.snapshotStarted(500);
      sent.snapshotProgress(200);
      assertThat(link.snapshots()).containsExactly(inTransit(200, 500));
      sent.snapshotProgress(300);
      sent.messages(MessageClass.SNAPSHOT, 520);
      link.snapshotEnded(Direction.SEND, 500, false);
    }

    assertThat(link.describe())
        .containsEntry("send.snapshot", 1000L)
        .doesNotContainKey("receive.snapshot");
    assertThat(link.snapshots()).isEmpty();
    assertThat(events).map(TimelineEvent::amount).containsExactly(500L, 500L);
  }

  @Test
  void overlappingSnapshotsShowOnlyThoseInTransit() {
    LinkTraffic sent = link.traffic(Direction.SEND);
    List.of(100, 200, 400).forEach(sent::snapshotStarted);
    sent.snapshotProgress(100 + 20 + 40);

    link.snapshotEnded(Direction.SEND, 100, false);
    assertThat(link.snapshots()).containsExactly(inTransit(60, 600));
    link.snapshotEnded(Direction.SEND, 20, true);
    assertThat(link.snapshots()).containsExactly(inTransit(40, -1));
  }

  @Test
  void aDelayIsAnEventOnlyUnderLoad() {
    connect();
    link.queued(PeerChannel.MESSAGE, Duration.ofSeconds(2).toNanos());
    link.transferred(PeerChannel.MESSAGE, Direction.SEND, 400);
    link.check();
    assertThat(events).isEmpty();

    link.transferred(PeerChannel.MSGAPP, Direction.SEND, 40_000);
    link.check();
    link.check();
    assertThat(events).map(TimelineEvent::name).containsExactly("saturated");
  }

  private static Map<String, Object> inTransit(long progress, long size) {
    return Map.of("peer", "2", "direction", "send", "progress", progress, "size", size);
  }

  private void connect() {
    Stream.of(Direction.values()).forEach(link::streamOpened);
    assertThat(phaseAfter(2)).isEqualTo("CONNECTING");
    assertThat(phaseAfter(1)).isEqualTo("null");
  }

  // The writer of a stream cannot distinguish a crash from an orderly stop.
  private void disconnect(Reason reason) {
    link.streamClosed(Direction.RECEIVE, reason);
    link.streamClosed(Direction.SEND, Reason.CLOSED_BY_PEER);
  }

  private String phaseAfter(int seconds) {
    stateAfter(seconds);
    return String.valueOf(link.describe().get("phase"));
  }

  private Object stateAfter(int seconds) {
    for (int second = 0; second < seconds; second++) {
      nanos += 1_000_000_000;
      link.check();
    }
    return link.describe().get("state");
  }
}
