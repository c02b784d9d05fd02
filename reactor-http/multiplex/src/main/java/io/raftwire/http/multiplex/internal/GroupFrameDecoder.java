// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import com.google.protobuf.CodedInputStream;
import io.netty.buffer.ByteBuf;
import io.raftwire.http.internal.codec.MessageParser;
import io.raftwire.http.internal.codec.PartReader;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.internal.Varints;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the {@linkplain GroupFrames frames} of one multiplexed stream, which may be split
 * anywhere. Used by one thread at a time.
 */
public final class GroupFrameDecoder {

  // An upper bound of the bytes that a record has besides its message.
  private static final int MAX_HEAD_BYTES = 64;

  /** Receives the output in stream order. Nothing references the input buffer. */
  public interface Sink {

    /** Called for each record, with the protobuf size of its message. */
    void onRecord(GroupMessage record, int messageBytes);

    /** Called for an intact record whose message is invalid, which concerns its group only. */
    void onInvalidMessage(long group, String reason);

    /** Called after the records of a frame. */
    void onFrameEnd();
  }

  private final long maxMessageBytes;
  private final long maxFrameBytes;
  private final PartReader part = new PartReader();
  private final Message.Builder builder = Message.newBuilder();

  /** Creates a decoder positioned at the start of a stream. */
  public GroupFrameDecoder(long maxMessageBytes) {
    this.maxMessageBytes = maxMessageBytes;
    this.maxFrameBytes = GroupFrames.BATCH_BYTES + MAX_HEAD_BYTES + maxMessageBytes;
  }

  /**
   * Consumes all readable bytes. The caller keeps ownership of the buffer.
   *
   * @throws CorruptStreamException if a frame is malformed; the decoder must not be used again
   */
  public void decode(ByteBuf in, Sink sink) {
    for (byte[] frame = next(in); frame != null; frame = next(in)) {
      CodedInputStream records = CodedInputStream.newInstance(frame);
      try {
        while (!records.isAtEnd()) {
          if (records.getTotalBytesRead() >= GroupFrames.BATCH_BYTES) {
            throw CorruptStreamException.overLimit(
                "record offset", records.getTotalBytesRead(), GroupFrames.BATCH_BYTES - 1);
          }
          record(records, sink);
        }
      } catch (IOException e) {
        throw new CorruptStreamException(
            "frame of "
                + frame.length
                + " bytes: truncated or malformed (expected: whole records)");
      }
      sink.onFrameEnd();
    }
  }

  private byte @Nullable [] next(ByteBuf in) {
    return part.bytes(in, "frame length", maxFrameBytes);
  }

  private void record(CodedInputStream in, Sink sink) throws IOException {
    long group = in.readUInt64();
    long cluster = Long.reverseBytes(in.readFixed64());
    // The bytes are copied, so that an entry that one group retains does not pin the other groups'
    // bytes.
    byte[] bytes = Varints.readBytes(in);
    Message message;
    try {
      if (bytes.length > maxMessageBytes) {
        throw CorruptStreamException.overLimit("message length", bytes.length, maxMessageBytes);
      }
      message = MessageParser.message(bytes, parsedBytes -> {}, builder);
    } catch (CorruptStreamException e) {
      sink.onInvalidMessage(group, String.valueOf(e.getMessage()));
      return;
    }
    sink.onRecord(new GroupMessage(group, cluster, message), bytes.length);
  }

  /** Returns the bytes of memory that an incomplete frame occupies. */
  public long heldBytes() {
    return part.heldBytes();
  }
}
