// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.compare.Comparisons;
import io.raftwire.raft.node.internal.compare.RuleChanges;
import io.raftwire.raft.node.internal.leadership.Quiescence;
import io.raftwire.raft.node.internal.leadership.Vouching;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raft.node.internal.snapshot.SnapshotManager;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;

/** Routes each received message to the part of the replica that it is meant for. */
final class Inbound {

  private final RaftInput raft;
  private final ProposalGate proposals;
  private final Quiescence quiescence;
  private final Vouching vouching;
  private final SnapshotManager snapshots;
  private final HostMonitor monitor;
  private final RuleChanges rules;
  private final Comparisons comparisons;

  Inbound(
      RaftInput raft,
      ProposalGate proposals,
      Quiescence quiescence,
      Vouching vouching,
      SnapshotManager snapshots,
      HostMonitor monitor,
      RuleChanges rules,
      Comparisons comparisons) {
    this.raft = raft;
    this.proposals = proposals;
    this.quiescence = quiescence;
    this.vouching = vouching;
    this.snapshots = snapshots;
    this.monitor = monitor;
    this.rules = rules;
    this.comparisons = comparisons;
  }

  /** Processes a message from a peer, or drops it, which Raft tolerates. */
  void step(Message message) {
    if (PeerMessages.isNotice(message)) {
      receive(message, PeerMessages.notice(message));
      return;
    }
    HeartbeatExtension extension = PeerMessages.extension(message);
    if (message.getType() == MessageType.MsgHeartbeatResp) {
      // An upgraded follower may agree to sleep with its first response.
      rules.stated(message.getFrom(), extension.getRulesVersion());
      wakeIf(rules.isDue());
    }
    if (!quiescence.admit(message, extension)) {
      return;
    }
    if (message.getType() == MessageType.MsgProp) {
      proposals.receive(message);
    } else {
      raft.step(message, extension);
    }
  }

  private void wakeIf(boolean hasWork) {
    if (hasWork) {
      quiescence.wake();
    }
  }

  private void receive(Message message, Notice notice) {
    switch (notice.getKindCase()) {
      case QUIESCENCE -> {
        vouching.called(message.getFrom());
        quiescence.signalled(message.getFrom(), message.getTerm(), notice.getQuiescence());
      }
      case PROPOSAL_CHECK -> proposals.receiveCheck(message);
      case PROPOSAL_CHECK_RESPONSE -> proposals.checked(notice.getProposalCheckResponse());
      case DIGEST -> wakeIf(comparisons.receive(message.getFrom(), notice.getDigest()));
      case INVENTORY_REQUEST -> snapshots.sendInventory(message, notice.getInventoryRequest());
      case INVENTORY -> snapshots.inventoryReceived(message.getFrom(), notice.getInventory());
      default -> monitor.receive(MemberId.of(message.getFrom()), notice);
    }
  }
}
