// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raftpb.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The data of an entry of {@link Commands}. All numbers are big-endian.
 *
 * <pre>
 * version (1 byte), term (8), proposer (8), sequence (8), oldest (8), count (4),
 * and for each command: size (4), bytes
 * </pre>
 */
public final class CommandEntry {

  /**
   * What identifies an entry.
   *
   * @param term the only term in which the entry takes effect
   * @param proposer a random number for each start of a member
   * @param sequence counts the proposer's entries
   * @param oldest the lowest sequence number for which the proposer still waits
   */
  public record Header(long term, long proposer, long sequence, long oldest) {}

  static final int HEADER_BYTES = 37;
  static final int BYTES_PER_COMMAND = 4;

  // No UTF-8 text starts with this byte.
  private static final byte VERSION = (byte) 0xc1;

  // A larger command has its entry and its message to itself.
  private static final int MAX_COPY_BYTES = 1 << 20;

  // As in the node's Positions. Applications store positions, so this must never change.
  private static final long POSITIONS_PER_ENTRY = 1000;

  private CommandEntry() {}

  public static ByteString encode(Header header, List<ByteString> commands) {
    int size = HEADER_BYTES;
    for (ByteString command : commands) {
      size += BYTES_PER_COMMAND + command.size();
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    out.put(VERSION).putLong(header.term()).putLong(header.proposer());
    out.putLong(header.sequence()).putLong(header.oldest()).putInt(commands.size());
    commands.forEach(command -> command.copyTo(out.putInt(command.size())));
    return UnsafeByteOperations.unsafeWrap(out.array());
  }

  public static Header header(Entry entry) {
    ByteBuffer in = headerBytes(entry);
    return new Header(in.getLong(1), in.getLong(9), in.getLong(17), in.getLong(25));
  }

  /** Returns the number of commands that take effect, which is 0 in another term. */
  public static int count(Entry entry) {
    ByteBuffer header = headerBytes(entry);
    return header.getLong(1) == entry.getTerm() ? header.getInt(33) : 0;
  }

  /** Returns the position of the first command. The others have the next ones. */
  static long firstPosition(Entry entry) {
    return entry.getIndex() * POSITIONS_PER_ENTRY - count(entry) + 1;
  }

  /**
   * Returns copies of the commands that take effect. A view would keep the whole entry on the heap.
   */
  public static List<ByteString> commands(Entry entry) {
    ByteBuffer in = entry.getData().asReadOnlyByteBuffer().slice();
    List<ByteString> commands = new ArrayList<>();
    for (int left = count(entry), at = HEADER_BYTES; left > 0; left--) {
      int start = at + BYTES_PER_COMMAND;
      at = start + in.getInt(at);
      commands.add(
          at - start > MAX_COPY_BYTES
              ? entry.getData().substring(start, at)
              : ByteString.copyFrom(in.slice(start, at - start)));
    }
    return commands;
  }

  private static ByteBuffer headerBytes(Entry entry) {
    ByteString data = entry.getData();
    if (data.size() < HEADER_BYTES || data.byteAt(0) != VERSION) {
      throw new IllegalStateException(
          "the entry at index %s was not proposed by Commands (expected: a log that no member writes with RaftDriver.propose)"
              .formatted(entry.getIndex()));
    }
    return data.substring(0, HEADER_BYTES).asReadOnlyByteBuffer().slice();
  }
}
