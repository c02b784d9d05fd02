// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.HashSet;
import java.util.Set;

/** Decides whether this member is in contact with a leader, and has caught up with it. */
final class Readiness {

  private final RaftConfig config;
  private final Set<MemberId> senders = new HashSet<>();
  private long silentTicks;
  // The index that this member must have applied to be ready, and whether the next append sets it.
  private long readyIndex;
  private boolean awaitsAppend = true;

  Readiness(RaftConfig config, long commit) {
    this.config = config;
    this.readyIndex = commit;
  }

  void received(Message message) {
    senders.add(MemberId.of(message.getFrom()));
    if (message.getType() == MessageType.MsgApp && awaitsAppend) {
      readyIndex = message.getCommit();
      awaitsAppend = false;
    }
  }

  /** Returns the members that have sent a message since the last tick. */
  Set<MemberId> tick(long leader) {
    boolean contact = leader == config.id() || senders.contains(MemberId.of(leader));
    silentTicks = contact ? 0 : silentTicks + 1;
    awaitsAppend |= !hasContact(leader);
    Set<MemberId> period = Set.copyOf(senders);
    senders.clear();
    return period;
  }

  // A learner never campaigns, so it would remember a dead leader for ever.
  private boolean hasContact(long leader) {
    return leader != 0 && silentTicks <= 2L * config.electionTicks();
  }

  /**
   * Returns the condition of a member whose stages proceed.
   *
   * @param current whether the application has applied an entry of the current term, and has no
   *     snapshot to restore
   */
  Condition condition(long leader, boolean current, long applied) {
    if (!hasContact(leader)) {
      return Condition.NO_LEADER;
    }
    return current && applied >= readyIndex ? Condition.READY : Condition.CATCHING_UP;
  }
}
