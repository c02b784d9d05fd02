// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.report;

import io.raftwire.MemberId;
import io.raftwire.PeerRecorder.Direction;

/**
 * An event for the dashboard's timeline. The page's timeline.js has the sentence for each name.
 *
 * @param peer the id of the member that it concerns, or empty
 * @param amount the term of an election, or the bytes of a snapshot
 */
public record TimelineEvent(Kind kind, String name, String peer, long amount) {

  /** Each kind has its own bound, so that a flood of one does not displace the others. */
  public enum Kind {
    LINK(false),
    MEMBERSHIP(false),
    ELECTION(false),
    STAGE(false),
    GROUP_ELECTION(true),
    SATURATION(true),
    SNAPSHOT(true);

    /** Whether equal events in quick succession are one, with their count and total amount. */
    final boolean merges;

    Kind(boolean merges) {
      this.merges = merges;
    }
  }

  /** This member has found a leader that may have been elected long ago. */
  public static TimelineEvent leaderFound(MemberId leader, long term) {
    return new TimelineEvent(Kind.ELECTION, "leader-found", leader.toString(), term);
  }

  /** A member has won the election of a term. */
  public static TimelineEvent elected(MemberId leader, long term) {
    return new TimelineEvent(Kind.ELECTION, "elected", leader.toString(), term);
  }

  /** This member no longer knows a leader. */
  public static TimelineEvent leaderLost(MemberId leader) {
    return new TimelineEvent(Kind.ELECTION, "leader-lost", leader.toString(), 0);
  }

  /** A driver's stage, {@code save} or {@code apply}, has begun to hang. */
  public static TimelineEvent stageHangs(String stage) {
    return new TimelineEvent(Kind.STAGE, stage + "-hangs", "", 0);
  }

  /** This host has become the leader of a group. */
  public static TimelineEvent groupElected() {
    return new TimelineEvent(Kind.GROUP_ELECTION, "group-elected", "", 0);
  }

  /** The transfer of a snapshot to or from a peer has completed or failed. */
  static TimelineEvent snapshot(String peer, Direction direction, long bytes, boolean failed) {
    String name = "snapshot-" + direction.label() + (failed ? "-failed" : "");
    return new TimelineEvent(Kind.SNAPSHOT, name, peer, bytes);
  }
}
