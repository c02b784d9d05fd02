// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.EntryId;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The work for one call of the apply stage: either a snapshot that replaces the state, or the next
 * commands. Immutable.
 *
 * <p>After each start, the driver replays the stored snapshot and the entries after it. A state
 * that is durable itself stores its applied index, and skips a snapshot or a command whose index is
 * not higher.
 */
public final class Committed {

  private final EntryId last;
  private final List<Entry> commands;
  private final int commandCount;
  private final @Nullable Snapshot snapshot;
  private final ClusterMembers members;
  private final Source source;

  /** The driver, for what a {@code Committed} computes on demand. */
  interface Source {
    Optional<Path> snapshotFile(Snapshot snapshot);

    Mono<Long> compactable(long index, long maxSparedBytes);

    long foundingId();
  }

  Committed(
      EntryId last,
      List<Entry> commands,
      int commandCount,
      @Nullable Snapshot snapshot,
      ClusterMembers members,
      Source source) {
    this.last = last;
    this.commands = commands;
    this.commandCount = commandCount;
    this.snapshot = snapshot;
    this.members = members;
    this.source = source;
  }

  /** Returns the unsigned index that is applied after this work. It rises with each call. */
  public long index() {
    return last.index();
  }

  long term() {
    return last.term();
  }

  boolean isSnapshot() {
    return snapshot != null;
  }

  /** Returns the number of commands, of which an entry of {@link Commands} has several. */
  int commandCount() {
    return commandCount;
  }

  /**
   * Returns up to 256 entries with the data of {@link RaftDriver#propose}, in the order of the log.
   * There are fewer if the previous ones were slow to apply. The list omits Raft's own entries, so
   * it may be empty, and its indexes may have gaps. With {@link Commands}, call its {@code in}
   * instead.
   */
  public List<Entry> commands() {
    return commands;
  }

  /** Returns the state that replaces the application's, if this work is a snapshot. */
  public Optional<SnapshotData> snapshot() {
    return Optional.ofNullable(snapshot)
        .map(found -> new SnapshotData(found.getData(), source.snapshotFile(found).orElse(null)));
  }

  /** Returns the members as of {@link #index}. */
  public ClusterMembers members() {
    return members;
  }

  /** Returns the argument for a storage's {@code createSnapshot}, once this work is applied. */
  public Checkpoint checkpoint() {
    SnapshotMetadata metadata =
        members.toSnapshot(index(), last.term()).toBuilder()
            .setFoundingId(source.foundingId())
            .build();
    return new Checkpoint(metadata, bytes -> source.compactable(index(), bytes));
  }
}
