// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.internal.Outlined;
import io.raftwire.raft.node.internal.leadership.Health;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.read.Lease;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.snapshot.SnapshotManager;
import io.raftwire.raftpb.Message;

/**
 * Sends the messages of the Raft algorithm, and withholds those that a lease or a hung disk
 * forbids.
 */
final class Outbound {

  private final NodeContext node;
  private final Peers peers;
  private final Heartbeats heartbeats;
  private final SnapshotManager snapshots;
  private final Health health;
  private final Lease lease;

  Outbound(
      NodeContext node,
      Peers peers,
      Heartbeats heartbeats,
      SnapshotManager snapshots,
      Health health,
      Lease lease) {
    this.node = node;
    this.peers = peers;
    this.heartbeats = heartbeats;
    this.snapshots = snapshots;
    this.health = health;
    this.lease = lease;
  }

  void send(Message message) {
    switch (message.getType()) {
      case MsgSnap -> snapshots.send(message);
      case MsgHeartbeat -> Outlined.call(Heartbeats::send, heartbeats, message);
      case MsgHeartbeatResp -> {
        // A leader whose quorum depends on a disk that hangs cannot commit, and must step down.
        if (!health.isDiskHung()) {
          Outlined.call(Heartbeats::send, heartbeats, message);
        }
      }
      case MsgPreVote -> {
        node.probe("PRE_VOTE_WITHHELD", lease.isPromised());
        // The election timer can expire during a promise that an earlier start has made.
        if (!lease.isPromised()) {
          peers.send(message);
        }
      }
      case MsgTimeoutNow -> {
        lease.revoke();
        peers.send(message);
      }
      default -> peers.send(message);
    }
  }

  /** Returns whether a message is for this member, such as its own vote. */
  boolean isLocal(Message message) {
    return message.getTo() == node.id().value();
  }
}
