// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import static com.google.protobuf.CodedOutputStream.computeMessageSizeNoTag;
import static com.google.protobuf.CodedOutputStream.computeUInt64SizeNoTag;

import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.raftwire.http.internal.codec.ChunkWriter;
import io.raftwire.http.internal.codec.Frame;
import io.raftwire.http.internal.codec.FrameBatch;
import io.raftwire.http.internal.codec.PieceStream;
import io.raftwire.multiplex.GroupMessage;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Encodes the frames of a multiplexed stream. A frame is a big-endian 64-bit length, then records;
 * an empty one is a link heartbeat. A record is:
 *
 * <pre>
 * group    varint
 * cluster  8 bytes, big-endian
 * length   varint
 * message  a raftpb Message of that length
 * </pre>
 *
 * <p>A later version can add fields to the message. Any other change needs a new version in the
 * stream's path.
 */
public final class GroupFrames {

  /** Every record begins within this many bytes of its frame, which bounds the work per frame. */
  public static final int BATCH_BYTES = 64 * 1024;

  private GroupFrames() {}

  /** Returns the encoded size of a record in bytes. */
  public static long size(GroupMessage record) {
    return (long) computeUInt64SizeNoTag(record.group())
        + Long.BYTES
        + computeMessageSizeNoTag(record.message());
  }

  /**
   * Emits a frame as one HTTP chunk: in one pooled buffer, or in pieces that reference a large
   * message instead of copying it.
   *
   * @param records all but the last are together smaller than {@link #BATCH_BYTES}
   * @param out receives the buffers in order and releases them
   */
  public static void writeChunk(
      List<GroupMessage> records, ByteBufAllocator allocator, Consumer<ByteBuf> out) {
    long length = 0;
    for (GroupMessage record : records) {
      length += size(record);
    }
    int frameBytes = Math.toIntExact(Long.BYTES + length);
    Frame frame =
        coded -> {
          Frame.writeLong((long) frameBytes - Long.BYTES, coded);
          for (GroupMessage record : records) {
            write(record, coded);
          }
        };
    boolean large = frameBytes > 2 * BATCH_BYTES;
    ByteBuf buffer =
        allocator.directBuffer(
            ChunkWriter.HEAD_BYTES + (large ? 0 : frameBytes + ChunkWriter.TAIL_BYTES));
    ChunkWriter.setHead(buffer, 0, frameBytes);
    buffer.writerIndex(ChunkWriter.HEAD_BYTES);
    if (large) {
      out.accept(buffer);
      PieceStream.write(frame, BATCH_BYTES, out);
      buffer = allocator.directBuffer(ChunkWriter.TAIL_BYTES);
    } else {
      FrameBatch batch = new FrameBatch(buffer, frameBytes);
      batch.write(frameBytes, frame);
      batch.finish();
    }
    ChunkWriter.writeTail(buffer);
    out.accept(buffer);
  }

  private static void write(GroupMessage record, CodedOutputStream out) throws IOException {
    out.writeUInt64NoTag(record.group());
    Frame.writeLong(record.cluster(), out);
    out.writeMessageNoTag(record.message());
  }
}
