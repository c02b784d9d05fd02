// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raft.internal.event.RaftEvent.AppendRefused;
import io.raftwire.raft.internal.event.RaftEvent.LeaderForgotten;
import io.raftwire.raft.internal.event.RaftEvent.LeaderKept;
import io.raftwire.raft.internal.event.RaftEvent.LeaderTransfer;
import io.raftwire.raft.internal.event.RaftEvent.ProposalDropped;
import io.raftwire.raft.internal.event.RaftEvent.ReadDropped;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotIgnored;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotRefusal;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotRestored;
import io.raftwire.raft.internal.event.RaftEvent.TimeoutNowReceived;
import io.raftwire.raft.internal.event.RaftEvent.TransferStep;
import io.raftwire.raft.internal.quorum.Configuration;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import org.jspecify.annotations.Nullable;

/** The follower role, which replicates the leader's log and forwards requests to the leader. */
final class Follower implements Role {

  private final RaftCore core;
  private final RaftLog log;

  Follower(RaftCore core) {
    this.core = core;
    this.log = core.log();
  }

  @Override
  public RaftRole name() {
    return RaftRole.FOLLOWER;
  }

  @Override
  public void tick() {
    core.elections().tick();
  }

  @Override
  public StepResult step(Message message) {
    switch (message.getType()) {
      case MsgProp -> {
        return forwardProposal(message);
      }
      case MsgApp -> {
        onLeaderContact(message);
        append(message);
      }
      case MsgHeartbeat -> {
        onLeaderContact(message);
        log.commitTo(message.getCommit());
        if (core.config().piggyback() && RawNode.isCommitNotice(message)) {
          return StepResult.OK;
        }
        Message.Builder response = core.newResponse(message, MessageType.MsgHeartbeatResp);
        if (message.hasContext()) {
          response.setContext(message.getContext());
        }
        core.send(response);
      }
      case MsgSnap -> {
        onLeaderContact(message);
        receiveSnapshot(message);
      }
      case MsgTransferLeader -> {
        if (core.leader() == 0) {
          core.emit(new LeaderTransfer(TransferStep.NO_LEADER, message.getFrom(), core.term()));
        } else {
          core.send(message.toBuilder().setTo(core.leader()));
        }
      }
      case MsgForgetLeader -> forgetLeader();
      case MsgTimeoutNow -> {
        core.emit(new TimeoutNowReceived(message.getFrom(), core.term(), name()));
        // A leadership transfer skips the pre-vote: this member is known not to be partitioned.
        core.elections().startElection(CampaignType.TRANSFER);
      }
      case MsgReadIndex -> {
        if (core.leader() == 0) {
          core.emit(new ReadDropped(core.term()));
        } else {
          core.send(message.toBuilder().setTo(core.leader()));
        }
      }
      case MsgReadIndexResp ->
          core.readStates().add(new ReadState(message.getIndex(), message.getEntries(0).getData()));
      default -> {}
    }
    return StepResult.OK;
  }

  private void onLeaderContact(Message message) {
    core.timer().restart();
    core.follow(message.getFrom());
  }

  private StepResult forwardProposal(Message message) {
    if (core.leader() == 0) {
      core.emit(new ProposalDropped(StepResult.NO_LEADER, 0, core.term()));
      return StepResult.NO_LEADER;
    }
    core.send(message.toBuilder().setTo(core.leader()));
    return StepResult.OK;
  }

  // Section 5.3.
  private void append(Message message) {
    EntryId previous = new EntryId(message.getLogTerm(), message.getIndex());
    Message.Builder response = core.newResponse(message, MessageType.MsgAppResp);
    if (Unsigned.less(previous.index(), log.committed())) {
      core.send(response.setIndex(log.committed()));
    } else if (log.append(previous, message.getEntriesList(), message.getCommit())) {
      core.send(response.setIndex(previous.index() + message.getEntriesCount()));
    } else {
      core.emit(
          new AppendRefused(message.getFrom(), previous, log.term(previous.index()).orElse(0)));
      // The hint lets the leader skip conflicting entries instead of probing index by index.
      EntryId hint =
          log.findConflict(Unsigned.min(previous.index(), log.lastIndex()), previous.term());
      core.send(
          response
              .setIndex(previous.index())
              .setReject(true)
              .setRejectHint(hint.index())
              .setLogTerm(hint.term()));
    }
  }

  // Section 7.
  private void receiveSnapshot(Message message) {
    Snapshot snapshot = message.getSnapshot();
    EntryId id = EntryId.of(snapshot.getMetadata());
    Configuration members = Configuration.of(snapshot.getMetadata().getConfState());
    SnapshotRefusal refusal = refusal(id, members);
    Message.Builder response = core.newResponse(message, MessageType.MsgAppResp);
    if (refusal == null) {
      core.restore(snapshot, members);
      core.emit(new SnapshotRestored(id, log.last(), log.committed()));
      core.send(response.setIndex(log.lastIndex()));
    } else {
      long commitBefore = log.committed();
      if (refusal == SnapshotRefusal.IN_LOG) {
        log.commitTo(id.index());
      }
      core.emit(
          new SnapshotIgnored(
              refusal, id, log.last(), commitBefore, log.committed(), members.toConfState()));
      core.send(response.setIndex(log.committed()));
    }
  }

  private @Nullable SnapshotRefusal refusal(EntryId snapshot, Configuration members) {
    if (!Unsigned.less(log.committed(), snapshot.index())) {
      return SnapshotRefusal.OBSOLETE;
    }
    if (!members.contains(core.id()) && !core.config().earlierSnapshots()) {
      return SnapshotRefusal.NOT_A_MEMBER;
    }
    return log.contains(snapshot) ? SnapshotRefusal.IN_LOG : null;
  }

  private void forgetLeader() {
    if (core.config().readOnlyOption() == ReadOnlyOption.LEASE_BASED) {
      core.emit(new LeaderKept());
    } else if (core.leader() != 0) {
      core.emit(new LeaderForgotten(core.leader(), core.term()));
      core.follow(0);
    }
  }
}
