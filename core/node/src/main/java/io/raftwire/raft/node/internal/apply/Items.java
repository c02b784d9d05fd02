// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.session.LocalCommand;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts committed entries to the items of the {@link Applier}.
 *
 * @param hasTime whether the log has {@link Timestamps}
 * @param split returns the commands of an entry that has at least one
 */
public record Items(
    boolean hasTime, Function<Entry, List<SessionCommand>> split, Items.LocalCommands local) {

  /** The proposals of this member. */
  @FunctionalInterface
  public interface LocalCommands {

    /** Returns the proposal that waits for a command with a size in the log, or null. */
    @Nullable LocalCommand committed(SessionCommand command, int bytes);
  }

  /** Adds an entry's items, given the members after it, and returns the number of its commands. */
  public int add(Entry entry, Members members, List<Item> items) {
    if (entry.getType() != EntryType.EntryNormal || entry.getData().isEmpty()) {
      items.add(new Item.RaftEntry(entry, members, () -> {}));
      return 0;
    } else if (hasTime && Timestamps.isAlone(entry.getData())) {
      items.add(new Item.Deadline(entry));
      return 0;
    }
    List<SessionCommand> commands = split.apply(entry);
    if (commands.getFirst().isOfLeader()) {
      items.add(new Item.OfLeader(entry, commands.getFirst().leaderEntry()));
      return 0;
    }
    long timestamp = hasTime ? Timestamps.read(entry.getData()) : 0;
    long position = Positions.of(entry.getIndex()) - commands.size();
    int bytes = entry.getData().size() / commands.size();
    for (SessionCommand command : commands) {
      LocalCommand proposal = local.committed(command, bytes);
      items.add(new Item.Command(entry, ++position, timestamp, command, proposal));
    }
    return commands.size();
  }
}
