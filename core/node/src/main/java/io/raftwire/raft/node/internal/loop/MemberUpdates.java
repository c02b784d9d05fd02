// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberRemovedException;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.apply.Item;
import io.raftwire.raft.node.internal.log.LogAppender;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proposal.Proposal;
import io.raftwire.raft.node.internal.proposal.Proposals;
import io.raftwire.raft.node.internal.read.Lease;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.MemberFormat;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Snapshot;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the members of a committed configuration change or of a snapshot into effect, and stops this
 * member once it is removed.
 */
final class MemberUpdates {

  private static final Logger log = LoggerFactory.getLogger(MemberUpdates.class);

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final Proposals proposals;
  private final Lease lease;
  private final LogAppender appender;
  private final EarlyCampaign campaign;
  private final Runnable onChanged;
  private final MemberFormat format;
  private final LogLimiter remoteLines;
  private final Consumer<Throwable> onFailure;
  private int ticksSinceRemoval;

  MemberUpdates(
      NodeContext node,
      ReplicaParts parts,
      RaftState state,
      Peers peers,
      Proposals proposals,
      Lease lease,
      LogAppender appender,
      EarlyCampaign campaign,
      Runnable onChanged) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.proposals = proposals;
    this.lease = lease;
    this.appender = appender;
    this.campaign = campaign;
    this.onChanged = onChanged;
    this.format = parts.clusterMode().memberFormat();
    this.remoteLines = parts.shared().remoteLines();
    this.onFailure = parts.onFailure();
  }

  /**
   * Takes a committed change, and returns it for the applier. {@link #publish} follows its batch.
   */
  Item change(Entry entry) {
    Proposal proposal = proposals.committedChange(entry);
    Members next;
    try {
      next = MemberChanges.apply(format, entry, peers.members());
    } catch (RuntimeException refusal) {
      remoteLines.info(
          log,
          "{}: refused the configuration change at index {}: {}",
          node,
          entry.getIndex(),
          refusal.getMessage());
      return new Item.RaftEntry(
          entry,
          peers.members(),
          proposal == null ? () -> {} : () -> proposal.resolve(null, refusal));
    }
    state.raft.applyConfChange(ConfChanges.decode(entry));
    peers.update(next, entry.getIndex());
    // The first entries add the initial members, one by one.
    if (entry.getTerm() > 1 || entry.getIndex() > state.startIndex + next.all().size()) {
      log.atLevel(node.routine())
          .log(
              "{}: as of index {}, the voters are {} and the learners {}{}",
              node,
              entry.getIndex(),
              next.voters(),
              next.learners(),
              next.isJoint() ? ", jointly with the voters " + next.outgoing() : "");
    }
    lease.reset();
    node.recorder().event(NodeRecorder.Event.MEMBERS_CHANGED);
    // If a crash lost the commit index, this member would wait for the vote of one it made stop.
    appender.syncCommit(entry.getIndex(), () -> peers.ban(next.removed()));
    return new Item.RaftEntry(
        entry, next, proposal == null ? () -> {} : () -> proposal.resolve(entry.getIndex(), null));
  }

  /** Takes the members of the leader's snapshot. */
  void install(Snapshot snapshot) {
    peers.update(format.read(snapshot), snapshot.getMetadata().getIndex());
    node.probe("JOINT_SNAPSHOT_INSTALLED", peers.members().isJoint());
    peers.ban(peers.members().removed());
    publish();
  }

  /** Publishes the new members, before a request can complete that implies them. */
  void publish() {
    onChanged.run();
  }

  /** Notes that a change is applied, before which Raft would refuse a campaign. */
  void applied() {
    campaign.campaignIfDue();
  }

  // The others may still need this member's responses to learn of the removal.
  void tick() {
    if (peers.isBanned(node.id()) && ++ticksSinceRemoval > node.electionTicks()) {
      onFailure.accept(new MemberRemovedException(node.id()));
    }
  }

  boolean isIdle() {
    return !peers.members().removed().contains(node.id());
  }
}
