// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.peers;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.Raft;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportRecorder;
import io.raftwire.raftpb.Message;

/**
 * A replica, as the transport of its host sees it.
 *
 * @param cluster 0 while the replica belongs to no cluster, and so receives no Raft messages
 * @param snapshots stores the bodies of received snapshots
 */
public record ReplicaEndpoint(
    long group,
    MemberId id,
    ClusterId cluster,
    SnapshotStore snapshots,
    TransportRecorder recorder,
    ReplicaEndpoint.Receiver raft) {

  /** The callbacks of a replica. */
  public interface Receiver extends Raft {

    /** Processes a message at once. Only in a task of the group's Raft worker. */
    void receive(Message message);
  }

  /**
   * Returns whether a follower may have forwarded a message, whose sender is then not its author.
   */
  public static boolean mayBeForwarded(Message message) {
    return switch (message.getType()) {
      case MsgProp, MsgReadIndex, MsgTransferLeader -> true;
      default -> false;
    };
  }
}
