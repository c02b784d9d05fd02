// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.internal.ParsedSize;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the {@code msgapp} stream (msgappv2). Numbers are big-endian and unsigned.
 *
 * <pre>
 * link heartbeat        compact MsgApp              any message
 * offset  bytes  field  offset  bytes  field        offset  bytes  field
 * 0       1      0      0       1      1            0       1      2
 *                       1       8      count        1       8      n
 *                       9       8      n            9       n      Message
 *                       17      n      Entry
 *                       ...     count times 8 + n
 *                       x       8      commit
 * </pre>
 *
 * <p>Both sides track a term and an index, initially 0. A compact frame is a MsgApp with that term
 * (also as logTerm) and that index; its entries follow the index consecutively and advance it. Any
 * other message sets the term to its own, and the index to that of its last entry, or to its own if
 * it has no entries.
 */
public final class MsgAppV2Decoder extends FrameDecoder {

  static final int LINK_HEARTBEAT = 0;
  static final int COMPACT = 1;
  static final int MESSAGE = 2;

  private final MemberId local;
  private final MemberId remote;
  private final long maxMessageBytes;
  private final int maxEntriesPerFrame;

  private final PartReader part = new PartReader();
  private Expect expect = Expect.FRAME_TYPE;
  private long term;
  private long index;

  // State of the compact frame being read.
  private Message.Builder compact = Message.newBuilder();
  private int entryCount;
  private long entryBytes;
  private int unknownFields;

  private enum Expect {
    FRAME_TYPE,
    COUNT,
    ENTRY,
    COMMIT,
    MESSAGE
  }

  /**
   * Creates a decoder positioned at the start of a stream.
   *
   * @param local the recipient of compact frames
   * @param remote the sender of compact frames
   * @param maxMessageBytes the maximum size of a message, and of all entries of a compact frame
   * @param maxEntriesPerFrame the maximum number of entries in a compact frame
   */
  public MsgAppV2Decoder(
      MemberId local, MemberId remote, long maxMessageBytes, int maxEntriesPerFrame) {
    this.local = local;
    this.remote = remote;
    this.maxMessageBytes = maxMessageBytes;
    this.maxEntriesPerFrame = maxEntriesPerFrame;
  }

  /** Returns the index from which the entries of the next compact frame continue. */
  static long lastIndex(Message message) {
    int count = message.getEntriesCount();
    return count == 0 ? message.getIndex() : message.getEntries(count - 1).getIndex();
  }

  @Override
  public boolean atFrameBoundary() {
    return expect == Expect.FRAME_TYPE;
  }

  @Override
  boolean step(ByteBuf in, MessageSink sink) {
    return switch (expect) {
      case FRAME_TYPE -> in.isReadable() && frameType(in.readUnsignedByte(), sink);
      case COUNT -> part.hasNumber(in) && count(part.takeNumber());
      case ENTRY -> entry(part.bytes(in, "entry length", maxMessageBytes - entryBytes));
      case COMMIT -> part.hasNumber(in) && commit(part.takeNumber(), sink);
      case MESSAGE -> message(part.bytes(in, "frame length", maxMessageBytes), sink);
    };
  }

  private boolean frameType(int type, MessageSink sink) {
    switch (type) {
      case LINK_HEARTBEAT -> sink.linkHeartbeat();
      case COMPACT -> expect = Expect.COUNT;
      case MESSAGE -> expect = Expect.MESSAGE;
      default -> throw new CorruptStreamException("frame type " + type + " (expected: 0, 1 or 2)");
    }
    return true;
  }

  private boolean count(long count) {
    if (Long.compareUnsigned(count, maxEntriesPerFrame) > 0) {
      throw CorruptStreamException.overLimit("entry count", count, maxEntriesPerFrame);
    }
    entryCount = (int) count;
    expect = count == 0 ? Expect.COMMIT : Expect.ENTRY;
    return true;
  }

  private boolean entry(byte @Nullable [] bytes) {
    if (bytes == null) {
      return false;
    }
    unknownFields = WireValidator.entry(bytes, unknownFields);
    Entry entry = MessageParser.entry(bytes);
    if (entry.getIndex() != index + 1) {
      throw new CorruptStreamException(
          "index %s of entry %d in a compact frame (expected: %s)"
              .formatted(
                  Long.toUnsignedString(entry.getIndex()),
                  compact.getEntriesCount(),
                  Long.toUnsignedString(index + 1)));
    }
    index++;
    entryBytes += bytes.length;
    compact.addEntries(entry);
    if (compact.getEntriesCount() == entryCount) {
      expect = Expect.COMMIT;
    }
    return true;
  }

  private boolean commit(long commit, MessageSink sink) {
    Message message =
        compact
            .setType(MessageType.MsgApp)
            .setTo(local.value())
            .setFrom(remote.value())
            .setTerm(term)
            .setLogTerm(term)
            .setIndex(index - entryCount)
            .setCommit(commit)
            .build();

    compact = Message.newBuilder();
    entryBytes = 0;
    unknownFields = 0;
    expect = Expect.FRAME_TYPE;
    sink.message(message, message.getSerializedSize());
    return true;
  }

  private boolean message(byte @Nullable [] bytes, MessageSink sink) {
    if (bytes == null) {
      return false;
    }
    Message message = MessageParser.message(bytes);
    term = message.getTerm();
    index = lastIndex(message);
    expect = Expect.FRAME_TYPE;
    deliver(message, bytes.length, sink);
    return true;
  }

  @Override
  public long heldBytes() {
    return part.heldBytes() + ParsedSize.of(entryBytes, compact.getEntriesCount(), unknownFields);
  }
}
