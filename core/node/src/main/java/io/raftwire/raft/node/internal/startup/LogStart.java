// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import io.raftwire.ClusterId;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import reactor.core.publisher.Mono;

/**
 * Lets a new cluster's log begin at a large, random index, so that it shares no position with an
 * earlier cluster of the same application. Each member derives that index from the cluster's id,
 * and marks it in its empty log by a snapshot without members or files. No such mark is ever sent.
 *
 * <p>Release 0.2.0 begins each log at index 1, so a cluster with such a founder does too.
 */
public final class LogStart {

  // More entries than the former cluster can be expected to have added.
  private static final long MIN_JUMP = 1L << 32;

  // Two clusters from the same data are this far apart at most. Positions stay below 2^53, and so
  // are exact in JavaScript, for at least 60 jumps.
  private static final long SPREAD = 1L << 37;

  private LogStart() {}

  /** Returns the index of a new cluster's first snapshot. Its id is the source of randomness. */
  static long after(long lastIndex, ClusterId cluster) {
    return lastIndex + MIN_JUMP + Math.floorMod(cluster.value(), SPREAD);
  }

  /** Returns whether a log's snapshot only marks its start, at index 0 or a later one. */
  public static boolean isMark(Snapshot snapshot) {
    return snapshot.getMetadata().getConfState().getVotersCount() == 0;
  }

  /** Returns whether a log has neither an entry nor a state. */
  public static boolean isEmpty(GroupLog log) {
    Snapshot snapshot = log.snapshot().orElseThrow();
    return isMark(snapshot) && log.lastIndex() == snapshot.getMetadata().getIndex();
  }

  /**
   * Marks the start in an empty log, if its cluster skips indexes. The mark becomes durable with
   * the first vote or entry, and is repeated after a crash before that.
   */
  public static Mono<Void> install(NodeContext node, LocalIdentity identity, LogWriter writer) {
    return Mono.defer(
        () -> {
          GroupLog log = writer.directory().log().group(node.group());
          // The hosts' catalog has no feeds.
          if (log.lastIndex() != 0 || node.group() < 0 || !identity.stored().getSkipsIndexes()) {
            return Mono.empty();
          }
          long index = after(0, identity.cluster());
          return writer.call(() -> install(writer.directory(), log, index)).then();
        });
  }

  private static boolean install(DataDirectory directory, GroupLog log, long index)
      throws IOException {
    directory.allowMarks();
    log.install(
        Snapshot.newBuilder()
            .setMetadata(SnapshotMetadata.newBuilder().setIndex(index).setTerm(1))
            .build(),
        HardState.newBuilder().setTerm(1).setCommit(index).build());
    return true;
  }
}
