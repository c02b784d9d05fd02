// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

import io.raftwire.MemberId;
import java.util.List;

/**
 * Detects a leader that cannot commit, while its heartbeats prevent the election of one that can.
 * For example, a path with a wrong MTU loses its large messages, or its followers' disks hang.
 *
 * <p>Replication has stalled if an entry has awaited its commit for six election timeouts, and no
 * bytes have reached a voter that lacks it. Only a leader can observe that, so the finding lasts
 * for a fixed time, in which the member must not lead. A tick allocates nothing.
 */
public final class ReplicationMonitor {

  /** The election timeouts for which a leader at first waits for replication to a quorum. */
  private static final int MAX_STALL = 6;

  // In election timeouts. The pause covers a leadership transfer, and an election if that fails.
  private static final int PAUSE = 6;
  private static final int MAX_BACKOFF_SHIFT = 10;

  /** What the leader knows about the voters, including itself. */
  public interface Voters {

    List<MemberId> voters();

    /** Returns the last index that the leader knows to be durable on a member. */
    long match(MemberId member);

    /** Returns a count that grows while a snapshot or an append is on its way to a member, or 0. */
    long bytesSent(MemberId member);
  }

  private final MemberId self;
  private final int electionTicks;
  private final Voters progress;
  private long commit;

  // The leader's last index when the commit index stopped, and how far the voters have got to it.
  private long target;
  private long matched;
  private long maxBytesSent;
  private int stuckTicks;
  private int pauseTicks;
  // Each stall doubles the limit, so that a slow step whose progress is not visible can complete.
  private int stalls;

  public ReplicationMonitor(MemberId self, int electionTicks, Voters progress) {
    this.self = self;
    this.electionTicks = electionTicks;
    this.progress = progress;
  }

  /** Returns the finding of the last tick. */
  public boolean isStalled() {
    return pauseTicks > 0;
  }

  public void tick(boolean leads, long commitIndex) {
    if (commitIndex != commit) {
      commit = commitIndex;
      stalls = 0;
      pauseTicks = 0;
      forgetTarget();
    } else if (pauseTicks > 0) {
      pauseTicks--;
    } else if (!leads) {
      forgetTarget();
    } else if (!isStuck()) {
      stuckTicks = 0;
    } else if (++stuckTicks > (long) (MAX_STALL << stalls) * electionTicks) {
      stalls = Math.min(stalls + 1, MAX_BACKOFF_SHIFT);
      // The member that could take over may have a longer election timeout than this one.
      pauseTicks = PAUSE * electionTicks * (stalls > 2 ? 4 : 1);
      forgetTarget();
    }
  }

  private void forgetTarget() {
    target = 0;
    matched = 0;
    maxBytesSent = 0;
    stuckTicks = 0;
  }

  /** Returns whether an entry awaits its commit, and no voter has come closer to it. */
  private boolean isStuck() {
    if (target <= commit) {
      target = progress.match(self);
    }
    long entries = 0;
    long bytes = 0;
    List<MemberId> voters = progress.voters();
    for (int i = 0; i < voters.size(); i++) {
      long match = progress.match(voters.get(i));
      entries += Math.min(target, match);
      bytes += match < target ? progress.bytesSent(voters.get(i)) : 0;
    }
    // The maximum is kept, so that a transfer that keeps failing and starting over is no progress.
    boolean advanced = entries > matched || bytes > maxBytesSent;
    maxBytesSent = advanced ? bytes : maxBytesSent;
    matched = entries;
    return target > commit && !advanced;
  }
}
