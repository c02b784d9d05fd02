// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.raft.RawNode;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.leadership.LeaderContact;
import io.raftwire.raft.node.internal.leadership.Quiescence;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.read.Lease;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;

/**
 * Sends the heartbeats and their responses, with what Raftwire members report to each other in
 * them.
 */
final class Heartbeats {

  private final RaftState state;
  private final Peers peers;
  private final Quiescence quiescence;
  private final LeaderContact contact;
  private final Lease lease;
  private final ClusterMode clusterMode;
  private final Applier<?, ?> applier;

  Heartbeats(
      ReplicaParts parts,
      RaftState state,
      Peers peers,
      Quiescence quiescence,
      LeaderContact contact,
      Lease lease) {
    this.state = state;
    this.peers = peers;
    this.quiescence = quiescence;
    this.contact = contact;
    this.lease = lease;
    this.clusterMode = parts.clusterMode();
    this.applier = parts.applier();
  }

  /** Sends a heartbeat or its response, with the extension if the recipient understands that. */
  void send(Message message) {
    if (!clusterMode.isNative() || RawNode.isCommitNotice(message)) {
      peers.send(message);
      return;
    }
    HeartbeatExtension.Builder extension =
        HeartbeatExtension.newBuilder()
            .setQuiescent(quiescence.marks(message))
            .setAppliedIndex(applier.appliedIndex());
    Message heartbeat = message;
    if (message.getType() == MessageType.MsgHeartbeat) {
      contact.describe(message.getTo(), extension);
    } else {
      heartbeat = describeResponse(message, extension);
    }
    peers.send(PeerMessages.extend(heartbeat, extension.build()));
  }

  private Message describeResponse(Message response, HeartbeatExtension.Builder extension) {
    extension.setRulesVersion(applier.knownRules());
    // The leader must not replace a voter with a member whose state is not known to be right.
    boolean trusted = applier.check().condition() == NodeStatus.Condition.READY;
    if (!trusted) {
      extension.clearAppliedIndex().setLagging(true);
    }
    if (extension.getQuiescent()) {
      return response.toBuilder().setCommit(state.commitIndex).build();
    }
    lease.describe(response, extension.setLagging(!trusted || !contact.isCaughtUp()));
    return response;
  }
}
