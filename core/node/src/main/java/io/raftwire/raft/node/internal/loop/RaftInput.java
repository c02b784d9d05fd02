// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.internal.Outlined;
import io.raftwire.raft.internal.rules.DeferredMessages;
import io.raftwire.raft.internal.rules.ElectionPacer;
import io.raftwire.raft.node.internal.leadership.LeaderContact;
import io.raftwire.raft.node.internal.log.Divergence;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.peers.ReplicaEndpoint;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;

/**
 * Passes a peer's message to the Raft algorithm, after it has recorded what the message shows about
 * its sender.
 */
final class RaftInput {

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final LeaderContact contact;
  private final ElectionPacer elections;
  private final DeferredMessages deferred;
  private final MessageFilter filter;
  private final Divergence divergence;

  RaftInput(
      NodeContext node,
      RaftState state,
      Peers peers,
      LeaderContact contact,
      ElectionPacer elections,
      DeferredMessages deferred,
      MessageFilter filter,
      Divergence divergence) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.contact = contact;
    this.elections = elections;
    this.deferred = deferred;
    this.filter = filter;
    this.divergence = divergence;
  }

  void step(Message message, HeartbeatExtension extension) {
    MessageType type = message.getType();
    long now = node.now();
    // A forwarded message does not show that its sender can reach this member.
    if (!ReplicaEndpoint.mayBeForwarded(message)) {
      peers.received(message, now);
    }
    contact.received(message, extension, now);
    if (type == MessageType.MsgVoteResp) {
      elections.voteReceived(message);
    } else if (type == MessageType.MsgAppResp) {
      deferred.progressed();
    }
    if (filter.accepts(message, extension, now)) {
      Outlined.call(RaftInput::stepRaft, this, message);
    }
  }

  private void stepRaft(Message message) {
    divergence.check(message, state.raft.step(message));
  }
}
