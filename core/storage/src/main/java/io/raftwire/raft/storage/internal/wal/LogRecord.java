// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.raftwire.raft.storage.internal.identity.ReplicaRecord;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of a record. Messages in it are protobuf, each after its length as a varint. */
public sealed interface LogRecord {

  int APPEND = 1;
  int APPEND_PART = 2;
  int STATE = 3;
  int COPY = 4;

  int type();

  List<Entry> entries();

  int bodyBytes();

  void writeTo(CodedOutputStream out) throws IOException;

  /**
   * Entries and a hard state: the number of entries as a varint, the entries, and the hard state if
   * there is one.
   *
   * @param last false for a part of a large write, which takes effect only with its last part
   */
  record Append(List<Entry> entries, @Nullable HardState hardState, boolean last)
      implements LogRecord {

    @Override
    public int type() {
      return last ? APPEND : APPEND_PART;
    }

    @Override
    public int bodyBytes() {
      int bytes = CodedOutputStream.computeUInt32SizeNoTag(entries.size());
      for (int i = 0; i < entries.size(); i++) {
        bytes += CodedOutputStream.computeMessageSizeNoTag(entries.get(i));
      }
      return hardState == null
          ? bytes
          : bytes + CodedOutputStream.computeMessageSizeNoTag(hardState);
    }

    @Override
    public void writeTo(CodedOutputStream out) throws IOException {
      out.writeUInt32NoTag(entries.size());
      for (int i = 0; i < entries.size(); i++) {
        out.writeMessageNoTag(entries.get(i));
      }
      if (hardState != null) {
        out.writeMessageNoTag(hardState);
      }
    }
  }

  /**
   * Entries that the group has already, rewritten so that an old segment can be deleted. The body
   * is that of an {@link Append}. It changes only where they are read from, so a crash may keep any
   * number of copies. A {@link State} of the group precedes it in the same segment.
   */
  record Copy(List<Entry> entries) implements LogRecord {

    @Override
    public int type() {
      return COPY;
    }

    @Override
    public int bodyBytes() {
      return new Append(entries, null, true).bodyBytes();
    }

    @Override
    public void writeTo(CodedOutputStream out) throws IOException {
      new Append(entries, null, true).writeTo(out);
    }
  }

  /**
   * All of a group's state but its entries, of which only those after {@code compactedIndex} and up
   * to {@code lastIndex} remain. It is a group's first record, and the latest one is never deleted;
   * the records before it are needed only for their entries. The fields are written in this order,
   * numbers as varints.
   */
  record State(
      long compactedIndex,
      long compactedTerm,
      long lastIndex,
      HardState hardState,
      Snapshot snapshot,
      ReplicaRecord replica)
      implements LogRecord {

    static final State EMPTY =
        new State(
            0,
            0,
            0,
            HardState.getDefaultInstance(),
            Snapshot.getDefaultInstance(),
            ReplicaRecord.NONE);

    State with(ReplicaRecord next) {
      return new State(compactedIndex, compactedTerm, lastIndex, hardState, snapshot, next);
    }

    @Override
    public List<Entry> entries() {
      return List.of();
    }

    @Override
    public int type() {
      return STATE;
    }

    @Override
    public int bodyBytes() {
      return CodedOutputStream.computeUInt64SizeNoTag(compactedIndex)
          + CodedOutputStream.computeUInt64SizeNoTag(compactedTerm)
          + CodedOutputStream.computeUInt64SizeNoTag(lastIndex)
          + CodedOutputStream.computeMessageSizeNoTag(hardState)
          + CodedOutputStream.computeMessageSizeNoTag(snapshot)
          + replica.bytes();
    }

    @Override
    public void writeTo(CodedOutputStream out) throws IOException {
      out.writeUInt64NoTag(compactedIndex);
      out.writeUInt64NoTag(compactedTerm);
      out.writeUInt64NoTag(lastIndex);
      out.writeMessageNoTag(hardState);
      out.writeMessageNoTag(snapshot);
      replica.writeTo(out);
    }
  }

  static LogRecord parse(int type, CodedInputStream in) throws IOException {
    if (type == STATE) {
      return new State(
          in.readUInt64(),
          in.readUInt64(),
          in.readUInt64(),
          message(in, HardState.parser()),
          message(in, Snapshot.parser()),
          ReplicaRecord.parse(in));
    }
    if (type != APPEND && type != APPEND_PART && type != COPY) {
      throw new IOException("record type: " + type + " (expected: 1 to 4)");
    }
    List<Entry> entries = new ArrayList<>();
    for (int left = in.readUInt32(); left > 0; left--) {
      entries.add(message(in, Entry.parser()));
    }
    HardState hardState = in.isAtEnd() ? null : message(in, HardState.parser());
    return type == COPY ? new Copy(entries) : new Append(entries, hardState, type == APPEND);
  }

  private static <T extends MessageLite> T message(CodedInputStream in, Parser<T> parser)
      throws IOException {
    return in.readMessage(parser, ExtensionRegistryLite.getEmptyRegistry());
  }
}
