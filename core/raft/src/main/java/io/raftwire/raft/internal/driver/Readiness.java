// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/** Decides whether this member is in contact with a leader, and keeps up with it. */
final class Readiness {

  private final RaftConfig config;
  private final PendingReads reads;
  private final Set<MemberId> senders = new HashSet<>();
  // The highest commit index that was known at each tick of the last two election timeouts.
  private final Deque<Long> commits = new ArrayDeque<>();
  private long leaderCommit;
  private long silentTicks;
  // Heartbeats do not carry the leader's commit index, so each new contact starts with a read.
  private boolean hasRead;
  private boolean reading;

  Readiness(RaftConfig config, PendingReads reads) {
    this.config = config;
    this.reads = reads;
  }

  void received(Message message) {
    senders.add(MemberId.of(message.getFrom()));
    if (message.getType() == MessageType.MsgApp) {
      leaderCommit = Math.max(leaderCommit, message.getCommit());
    }
  }

  /** Returns the members that have sent a message since the last tick. */
  Set<MemberId> tick(long leader, long commit) {
    boolean contact = leader == config.id() || senders.contains(MemberId.of(leader));
    silentTicks = contact ? 0 : silentTicks + 1;
    commits.add(Math.max(commit, leaderCommit));
    if (commits.size() > 2L * config.electionTicks()) {
      commits.remove();
    }
    if (!hasContact(leader)) {
      hasRead = false;
    } else if (!hasRead && !reading) {
      reading = true;
      reads.add(index -> endRead(), cause -> {});
    }
    Set<MemberId> period = Set.copyOf(senders);
    senders.clear();
    return period;
  }

  private void endRead() {
    reading = false;
    hasRead = true;
  }

  // A learner never campaigns, so it would remember a dead leader for ever.
  private boolean hasContact(long leader) {
    return leader != 0 && silentTicks <= 2L * config.electionTicks();
  }

  /**
   * Returns the condition of a member whose stages proceed, after a tick.
   *
   * @param current whether the application has applied an entry of the current term, and has no
   *     snapshot to restore
   */
  Condition condition(long leader, boolean current, long applied) {
    if (!hasContact(leader)) {
      return Condition.NO_LEADER;
    }
    return current && hasRead && applied >= commits.getFirst()
        ? Condition.READY
        : Condition.CATCHING_UP;
  }
}
