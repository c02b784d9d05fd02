// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import java.time.Duration;

/** Calls a recorder the way a transport does. */
public final class Traffic {

  private Traffic() {}

  /** Returns a lane that holds three messages of 100 bytes in total. */
  static PeerRecorder.Lane lane() {
    return new PeerRecorder.Lane() {
      @Override
      public long messages() {
        return 3;
      }

      @Override
      public long bytes() {
        return 100;
      }
    };
  }

  /** Reports the lanes of a newly added peer. */
  public static void reportLanes(PeerRecorder peer) {
    peer.lane(PeerChannel.PIPELINE, lane());
    peer.lane(PeerChannel.MSGAPP, lane());
    peer.lane(PeerChannel.MESSAGE, lane());
  }

  /** Reports every kind of peer event once. */
  public static void reportAllEvents(PeerRecorder peer) {
    for (PeerChannel channel : PeerChannel.values()) {
      peer.sent(channel, MessageClass.APPEND, 2, 300);
      peer.received(channel, MessageClass.APPEND, 4, 500);
      peer.transferred(channel, Direction.SEND, 310);
      peer.transferred(channel, Direction.RECEIVE, 520);
      peer.compressed(channel, 300, 200);
      peer.sendFailed(channel);
      peer.receiveFailed(channel);
      peer.dropped(channel, MessageClass.APPEND, DropReason.FULL, 5, 600);
      peer.queued(channel, 2_000_000);
    }
    peer.active();
    for (Direction direction : Direction.values()) {
      peer.streamOpened(PeerChannel.MSGAPP, direction);
      peer.streamClosed(PeerChannel.MSGAPP, direction, Reason.READ_IDLE, Duration.ofSeconds(7));
      peer.snapshotStarted(direction, -1);
      peer.snapshotProgress(direction, 1000);
      peer.snapshotEnded(direction, 1000, Duration.ofMillis(300), null);
      peer.snapshotStarted(direction, -1);
      peer.snapshotEnded(direction, 0, Duration.ofMillis(300), Reason.BROKEN);
    }
    peer.probeFailed(PeerChannel.PIPELINE);
    peer.inactive(LinkFailure.of(PeerChannel.MESSAGE, "read", Reason.CLOSED_BY_PEER, "test"));
    // These come last, because the failures above remove their gauges.
    peer.streamOpened(PeerChannel.MESSAGE, Direction.RECEIVE);
    peer.active();
    peer.probed(PeerChannel.PIPELINE, Duration.ofMillis(3), Duration.ofMillis(-1500));
  }
}
