// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin;

import com.google.protobuf.ByteString;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.internal.driver.CommandEntry;
import io.raftwire.raft.internal.driver.FoundingId;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes an entry in the log of a {@code DiskStorage}. */
record ComposedEntry(Entry entry, boolean committed) {

  /** Returns an item for each command of the entry, or else one for the entry. */
  List<Inspection.Item> items() {
    if (entry.getType() != EntryType.EntryNormal) {
      String detail = RaftFiles.orElse(this::describeChange, "malformed");
      return List.of(item("configuration", detail, ByteString.EMPTY));
    }
    List<ByteString> commands = commands();
    if (commands == null) {
      return List.of(item(entry.getData().isEmpty() ? "empty" : "plain", "", entry.getData()));
    }
    CommandEntry.Header header = CommandEntry.header(entry);
    String detail =
        "proposer %x, sequence %d, for term %d"
            .formatted(header.proposer(), header.sequence(), header.term());
    String type = header.term() == entry.getTerm() ? "command" : "ignored command";
    return commands.isEmpty()
        ? List.of(item("tombstone", detail, ByteString.EMPTY))
        : commands.stream().map(command -> item(type, detail, command)).toList();
  }

  /** Returns the commands, also those for another term, or null for a plain entry. */
  private @Nullable List<ByteString> commands() {
    // A plain entry has the application's bytes, which may start like a header.
    try {
      CommandEntry.Header header = CommandEntry.header(entry);
      List<ByteString> commands =
          CommandEntry.commands(entry.toBuilder().setTerm(header.term()).build());
      return CommandEntry.encode(header, commands).equals(entry.getData()) ? commands : null;
    } catch (IllegalStateException | IndexOutOfBoundsException e) {
      return null;
    }
  }

  private String describeChange() {
    ConfChangeV2 change = ConfChanges.decode(entry);
    long foundingId = FoundingId.idIn(entry);
    if (entry.getType() == EntryType.EntryConfChange && foundingId < 0) {
      return "founding id " + Long.toHexString(foundingId);
    }
    String urls = change.getContext().toStringUtf8().replace('\n', ' ');
    return (RaftFiles.describe(change) + " " + urls).strip();
  }

  private Inspection.Item item(String type, String detail, ByteString data) {
    return new Inspection.Item(0, entry.getIndex(), entry.getTerm(), committed, type, detail, data);
  }
}
