// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.raft.node.internal.leadership.Leadership;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.read.Lease;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.internal.snapshot.SnapshotManager;
import io.raftwire.raftpb.Message;

/** Drops the received messages that this member must not act on now. Raft tolerates their loss. */
final class MessageFilter {

  private final Lease lease;
  private final ReplicaLog log;
  private final SnapshotManager snapshots;
  private final Leadership leadership;
  private final RunningGroups groups;

  MessageFilter(
      Lease lease,
      ReplicaLog log,
      SnapshotManager snapshots,
      Leadership leadership,
      RunningGroups groups) {
    this.lease = lease;
    this.log = log;
    this.snapshots = snapshots;
    this.leadership = leadership;
    this.groups = groups;
  }

  boolean accepts(Message message, HeartbeatExtension extension, long now) {
    return lease.admit(message, extension, now)
        && switch (message.getType()) {
          case MsgApp -> log.admitEntries(message);
          case MsgSnap -> snapshots.isUsable(message);
          case MsgTimeoutNow -> !groups.isStopping();
          case MsgPreVoteResp ->
              message.getReject()
                  ? message.getEntriesCount() == 0
                      || (!log.appender().isFull() && log.space().admit(message))
                  : !leadership.hasYielded();
          default -> true;
        };
  }
}
