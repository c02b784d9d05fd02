// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.proto.LeaderEntry;
import io.raftwire.raft.node.internal.session.LocalCommand;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raftpb.Entry;
import org.jspecify.annotations.Nullable;

/** A committed entry, or one of its commands, on its way to the {@link Applier}. */
public sealed interface Item {
  Entry entry();

  default long position() {
    return Positions.of(entry().getIndex());
  }

  /**
   * A command. Its local proposal is null if another member has proposed it. The timestamp is 0
   * unless the entry is the first of a batch.
   */
  record Command(
      Entry entry,
      long position,
      long timestamp,
      SessionCommand envelope,
      @Nullable LocalCommand local)
      implements Item {}

  /** An entry that the leader has appended because a deadline was due, or to reset the time. */
  record Deadline(Entry entry) implements Item {}

  /** The start or the verdict of a comparison, or a change of the rules. */
  record OfLeader(Entry entry, LeaderEntry content) implements Item {}

  /** Any other entry, with the members after it and an action for when it is applied. */
  record RaftEntry(Entry entry, Members members, Runnable onApplied) implements Item {}
}
