// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import io.raftwire.ClusterId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.Item;
import io.raftwire.raft.node.internal.apply.Items;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Starts a restored or forced cluster from a snapshot far beyond the former cluster's log. That
 * cluster may have gone on after the data that has survived, and a caller may still hold one of
 * those positions. The new cluster must not give it to another command.
 *
 * <p>A backup is such a snapshot already. An instance makes one from a forced replica's log, one
 * step at a time.
 */
public final class IndexJump {

  private static final int PAGE_BYTES = 256 << 10;

  private static final Items ITEMS =
      new Items(/* hasTime= */ true, ClusterMode.NATIVE::commands, (command, bytes) -> null);

  private final Applier<?, ?> applier;
  private final LogWriter writer;
  private final GroupLog log;
  private final SnapshotDirectory snapshots;
  private long nextIndex;
  private Members members;

  public IndexJump(Applier<?, ?> applier, LogWriter writer, Recovery.Recovered recovered) {
    this.applier = applier;
    this.writer = writer;
    this.log = recovered.log();
    this.snapshots = recovered.snapshots();
    this.nextIndex = log.snapshot().orElseThrow().getMetadata().getIndex() + 1;
    this.members = recovered.members();
  }

  /** Replaces a log with a snapshot whose files are durable; blocks. */
  static void install(GroupLog log, long index, long term, Members members) throws IOException {
    log.install(
        Snapshot.newBuilder()
            .setData(NativeMemberFormat.INSTANCE.write(members))
            .setMetadata(
                SnapshotMetadata.newBuilder()
                    .setIndex(index)
                    .setTerm(term)
                    .setConfState(members.toConfState()))
            .build(),
        HardState.newBuilder().setTerm(term).setCommit(index).build());
  }

  /**
   * Applies the whole log, which must be committed, saves the state, and emits its new index. Never
   * terminates if the applier fails or halts.
   */
  public Mono<Long> saveSnapshot(ClusterId cluster) {
    return Mono.defer(() -> nextIndex <= log.lastIndex() ? applyPage() : Mono.empty())
        .repeat(() -> nextIndex <= log.lastIndex())
        .then(Mono.create(sink -> capture(LogStart.after(log.lastIndex(), cluster), sink)));
  }

  /** Replaces the log with the saved snapshot. A start after a crash before that deletes it. */
  public Mono<Void> install(long index) {
    return writer.writeAndSync(() -> install(log, index, log.hardState().getTerm(), members));
  }

  // The log is not read on the apply thread, where an interrupt would close the file of all groups.
  private Mono<Void> applyPage() {
    return writer
        .call(this::nextPage)
        .flatMap(items -> Mono.create(sink -> applier.apply(items, all -> completeIf(all, sink))));
  }

  private static void completeIf(boolean done, MonoSink<Void> sink) {
    if (done) {
      sink.success();
    }
  }

  private List<Item> nextPage() {
    List<Item> items = new ArrayList<>();
    for (Entry entry : log.entries(nextIndex, log.lastIndex() + 1, PAGE_BYTES)) {
      if (entry.getType() != EntryType.EntryNormal) {
        members = Recovery.after(NativeMemberFormat.INSTANCE, entry, members);
      }
      ITEMS.add(entry, members, items);
      nextIndex++;
    }
    return items;
  }

  private void capture(long index, MonoSink<Long> sink) {
    applier.capture(
        /* withData= */ !applier.isDurable(),
        state -> () -> save(index, state, sink),
        cause -> sink.error(failure(cause)));
  }

  // On a snapshot thread.
  private void save(long index, Applier.Capture state, MonoSink<Long> sink) {
    StateMachine.SnapshotWriter data = state.writer();
    AutoCloseable closing = data == null ? () -> {} : data::close;
    try (closing) {
      snapshots.save(index, state.header().get(), data == null ? null : to -> write(data, to));
    } catch (Throwable e) {
      sink.error(failure(e));
      return;
    }
    sink.success(index);
  }

  private static void write(StateMachine.SnapshotWriter data, Path target) throws Exception {
    try {
      data.write(target);
    } finally {
      Isolation.clearInterrupt();
    }
  }

  private static RaftwireException failure(Throwable cause) {
    return new RaftwireException(
        "the first snapshot of the forced cluster failed, and the next start tries again: " + cause,
        cause);
  }
}
