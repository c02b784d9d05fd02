// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.control;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raft.node.internal.loop.Mailbox;
import io.raftwire.raft.node.internal.membership.InitialMembers;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.GroupReport;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The parts of a node that backups and admin requests use. From any thread. */
public record ManagedReplica(
    NodeContext node,
    InitialMembers initialMembers,
    Mailbox raft,
    MembershipService control,
    Supplier<SnapshotDirectory> snapshots,
    Supplier<Mono<Void>> found) {

  /** Emits the archive of a snapshot that covers everything committed before the subscription. */
  public Flux<AdminEvent> archive() {
    return raft.readIndex().flatMapMany(this::archive);
  }

  private Flux<AdminEvent> archive(long index) {
    node.probe("BACKUP_WHILE_JOINT", raft.status().members().isJoint());
    CRC32C crc = new CRC32C();
    Scheduler io = node.scheduler(Environment.Pool.IO);
    return raft.snapshotCovering(index)
        .flatMapMany(
            snapshot ->
                snapshots
                    .get()
                    .readVerified(snapshot.index(), io)
                    .doFinally(signal -> raft.releaseSnapshot(snapshot.index()))
                    .map(chunk -> copyAndRelease(chunk, crc))
                    .concatWith(Mono.fromSupplier(() -> taken(snapshot, (int) crc.getValue())))
                    .switchOnFirst(
                        // A later snapshot may replace this one before the read has pinned it.
                        // A damaged one is replaced too.
                        (first, all) ->
                            first.getThrowable() instanceof CorruptedDataException
                                ? archive(index)
                                : all));
  }

  private static AdminEvent copyAndRelease(ByteBuf chunk, CRC32C crc) {
    try {
      crc.update(chunk.nioBuffer());
      return AdminEvent.newBuilder().setChunk(ByteString.copyFrom(chunk.nioBuffer())).build();
    } finally {
      chunk.release();
    }
  }

  /** Returns the event that reports a snapshot, given the checksum of the chunks that were sent. */
  public AdminEvent taken(SnapshotInfo snapshot, int checksum) {
    return AdminEvent.newBuilder()
        .setGroup(node.group())
        .setSnapshot(
            AdminEvent.Taken.newBuilder()
                .setIndex(snapshot.index())
                .setTerm(snapshot.term())
                .setChecksum(checksum))
        .build();
  }

  /** Adds the replica's state to a report, without waking the group. */
  public Mono<GroupReport> describe(GroupReport stored, boolean local) {
    return (local ? raft.view() : control.clusterView())
        .map(
            view -> {
              NodeStatus status = raft.status();
              return stored.toBuilder()
                  .setRunning(true)
                  .setReady(status.ready())
                  .setReason(status.ready() ? "" : status.condition().label())
                  .setCommitIndex(status.commitIndex())
                  .setAppliedIndex(status.appliedIndex())
                  .setMembers(NativeMemberFormat.toRecord(status.members()))
                  .setComparison(ComparisonRecords.toRecord(status.comparison()))
                  .setView(view)
                  .addAllEndedPeers(control.endedPeers())
                  .setInitialMembersRemoved(initialMembers.areRemovedFrom(status.members()))
                  .build();
            })
        .onErrorReturn(RequestException.class, stored);
  }
}
