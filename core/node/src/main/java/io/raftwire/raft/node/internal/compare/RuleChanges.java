// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.compare;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.LeaderEntry;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The leader's part of a change of the rules: it appends the new version once every member has
 * stated that it has those rules. Accessed on the Raft thread.
 */
public final class RuleChanges {

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final Predicate<MemberId> isInContact;
  private final Applier<?, ?> applier;
  private final LeaderEntries entries;
  // What the followers have stated since the last change of the leader.
  private final Map<Long, Integer> versions = new HashMap<>();
  private long leaderChangedAt;
  private int appended;

  public RuleChanges(
      NodeContext node,
      RaftState state,
      Peers peers,
      Predicate<MemberId> isInContact,
      Applier<?, ?> applier,
      LeaderEntries entries) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.isInContact = isInContact;
    this.applier = applier;
    this.entries = entries;
  }

  public void leaderChanged() {
    versions.clear();
    leaderChangedAt = node.now();
    appended = 0;
  }

  /** Notes the version in a follower's response to a heartbeat. */
  public void stated(long follower, int version) {
    if (leadsWithNewRules()) {
      versions.put(follower, version);
    }
  }

  private int inLog() {
    return Math.max(applier.rulesInForce(), appended);
  }

  private boolean leadsWithNewRules() {
    return applier.knownRules() > inLog() && state.isLeader();
  }

  /** Returns whether this member leads, and all members run rules that are not in the log. */
  public boolean isDue() {
    return leadsWithNewRules() && common() > inLog();
  }

  // A stopped member may come back with any release.
  private int common() {
    int version = applier.knownRules();
    for (MemberId member : peers.members().all().keySet()) {
      if (!member.equals(node.id())) {
        int stated = isInContact.test(member) ? versions.getOrDefault(member.value(), 0) : 0;
        version = Math.min(version, stated);
      }
    }
    return version;
  }

  /** Appends the new version if that is due, and returns false if commands must wait for it. */
  public boolean propose() {
    if (isDue()
        && entries.mayAppend()
        && entries.append(LeaderEntry.newBuilder().setRulesVersion(common()))) {
      appended = common();
    }
    // A new group would otherwise apply its first commands by rules that it has never run.
    return !leadsWithNewRules()
        || !applier.check().isInitial()
        || node.now() - leaderChangedAt >= node.settings().holdNanos();
  }
}
