// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.InternalApi;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.EntryId;
import io.raftwire.raftpb.Entry;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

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
  private final @Nullable SnapshotData snapshot;
  private final ClusterMembers members;
  private final BiFunction<EntryId, ClusterMembers, Checkpoint> checkpoints;

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public Committed(
      EntryId last,
      List<Entry> commands,
      int commandCount,
      @Nullable SnapshotData snapshot,
      ClusterMembers members,
      BiFunction<EntryId, ClusterMembers, Checkpoint> checkpoints) {
    this.last = last;
    this.commands = commands;
    this.commandCount = commandCount;
    this.snapshot = snapshot;
    this.members = members;
    this.checkpoints = checkpoints;
  }

  /** Returns the unsigned index that is applied after this work. It rises with each call. */
  public long index() {
    return last.index();
  }

  /**
   * Returns the term at that index.
   *
   * @hidden
   */
  @InternalApi
  public long term() {
    return last.term();
  }

  /**
   * Returns the number of commands, of which an entry of {@link Commands} has several.
   *
   * @hidden
   */
  @InternalApi
  public int commandCount() {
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
    return Optional.ofNullable(snapshot);
  }

  /** Returns the members as of {@link #index}. */
  public ClusterMembers members() {
    return members;
  }

  /** Returns the argument for a storage's {@code createSnapshot}, once this work is applied. */
  public Checkpoint checkpoint() {
    return checkpoints.apply(last, members);
  }
}
