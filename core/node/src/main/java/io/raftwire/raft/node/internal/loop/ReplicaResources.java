// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberId;
import io.raftwire.raft.internal.rules.NonBlockingLog;
import io.raftwire.raft.internal.rules.Pace;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.leadership.Health;
import io.raftwire.raft.node.internal.log.LogAppender;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.snapshot.SnapshotReplicator;
import java.util.List;

/** Reports the progress of a replica's disk, state machine and followers to its {@link Health}. */
final class ReplicaResources implements Health.Resources {

  private final RaftState state;
  private final Peers peers;
  private final LogAppender appender;
  private final NonBlockingLog raftLog;
  private final SnapshotReplicator sender;
  private final LogWriter writer;
  private final HostMonitor monitor;
  private final Applier<?, ?> applier;

  ReplicaResources(
      ReplicaParts parts,
      RaftState state,
      Peers peers,
      LogAppender appender,
      NonBlockingLog raftLog,
      SnapshotReplicator sender) {
    this.state = state;
    this.peers = peers;
    this.appender = appender;
    this.raftLog = raftLog;
    this.sender = sender;
    this.writer = parts.shared().log();
    this.monitor = parts.shared().monitor();
    this.applier = parts.applier();
  }

  @Override
  public Pace disk() {
    return writer.pace();
  }

  @Override
  public boolean isWriting() {
    return appender.isWriting();
  }

  @Override
  public long readProgress() {
    return raftLog.readProgress();
  }

  @Override
  public long applyProgress() {
    return applier.progress();
  }

  @Override
  public List<MemberId> voters() {
    return peers.allVoters();
  }

  @Override
  public long match(MemberId member) {
    return state.raft.match(member.value());
  }

  @Override
  public long bytesSent(MemberId member) {
    MemberReport report = monitor.report(member);
    return sender.bytesSent(member) + (report == null ? 0 : report.getReceiveProgress());
  }
}
