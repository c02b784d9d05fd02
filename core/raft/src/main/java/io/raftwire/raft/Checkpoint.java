// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import static java.util.Objects.requireNonNull;

import io.raftwire.CheckReturnValue;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.function.LongFunction;
import reactor.core.publisher.Mono;

/**
 * An applied position of the log, at which a storage can take a snapshot. A {@code RaftDriver}
 * supplies one with each {@code Committed}.
 */
public final class Checkpoint {

  private final SnapshotMetadata metadata;
  private final LongFunction<Mono<Long>> compactable;

  /**
   * Creates a checkpoint, for an application that drives a {@link RawNode} itself.
   *
   * @param metadata the index and the term of an applied entry, and the members as of that entry
   * @param compactable see {@link #compactable}
   * @throws IllegalArgumentException if the metadata has no voter
   */
  public Checkpoint(SnapshotMetadata metadata, LongFunction<Mono<Long>> compactable) {
    // The snapshot replaces the entries that added the voters, so no restart would find any.
    if (metadata.getConfState().getVotersCount() == 0) {
      throw new IllegalArgumentException(
          "members: no voters (expected: the result of the last applyConfChange)");
    }
    this.metadata = metadata;
    this.compactable = requireNonNull(compactable, "compactable");
  }

  /** Returns the unsigned index of the last entry that the snapshot covers. */
  public long index() {
    return metadata.getIndex();
  }

  /** Returns the snapshot's metadata, which a storage must keep with all its fields. */
  public SnapshotMetadata metadata() {
    return metadata;
  }

  /**
   * Returns the unsigned index up to which the log may be compacted. It is before {@link #index},
   * by the entries for a member that is briefly away, or that receives a snapshot. A storage
   * subscribes after it has recorded the new snapshot, and discards nothing if this is empty.
   *
   * @param maxSparedBytes the max size of those earlier entries. Without a limit, a member that
   *     never catches up would fill the leader's storage.
   */
  @CheckReturnValue
  public Mono<Long> compactable(long maxSparedBytes) {
    return compactable.apply(maxSparedBytes);
  }
}
