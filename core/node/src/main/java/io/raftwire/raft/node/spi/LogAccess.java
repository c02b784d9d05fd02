// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.spi;

import io.raftwire.CheckReturnValue;
import io.raftwire.MemberId;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raftpb.Entry;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Mono;

/** Low-level access to a node's log. Threads and errors are those of {@link RaftNode}. */
public interface LogAccess {

  /**
   * Reads committed entries, and waits without a timeout if there are none from that index on yet.
   *
   * @param from an index, or 1 for the first entry that the cluster has had
   * @param maxBytes the maximum total size; at least one entry is returned regardless
   * @return consecutive entries. Empty if the node terminates first; fails with a {@link
   *     CompactedException} if the first entry is no longer in the log.
   */
  @CheckReturnValue
  Mono<List<Entry>> read(long from, long maxBytes);

  /**
   * Returns a snapshot that replaces a compacted entry: the latest one if it has data, so that a
   * reader skips as few entries as possible, and otherwise a new one as {@link RaftNode#snapshot}
   * does.
   */
  @CheckReturnValue
  Mono<SnapshotInfo> snapshotCovering(long index);

  /** Returns each member's replication progress; an empty map unless this member is the leader. */
  @CheckReturnValue
  Mono<Map<MemberId, PeerProgress>> progress();
}
