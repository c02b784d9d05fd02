// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.raftwire.http.internal.codec.ChunkWriter;
import io.raftwire.http.internal.codec.FrameBatch;
import io.raftwire.http.internal.codec.StreamEncoder;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Encodes batches of messages as the HTTP chunks of an etcd stream. A batch becomes one chunk in
 * one pooled buffer. A message larger than a batch becomes one chunk in several pieces, so that its
 * payload is not copied. Not thread-safe.
 */
final class MessageChunks implements OutgoingStream.Protocol<Message> {

  /** The maximum protobuf size of a batch of several messages. */
  static final int BATCH_BYTES = 64 * 1024;

  /** The maximum number of messages in a batch. */
  static final int BATCH_MESSAGES = 1024;

  // The maximum framing overhead of a message, excluding the length prefixes of its entries.
  private static final int FRAME_BYTES = 17;
  private static final int MAX_LINK_HEARTBEAT_BYTES = 64;
  private static final int FLUSHES_PER_TURN = 16;

  private final StreamEncoder encoder;
  private final RemoteMember member;

  MessageChunks(StreamType type, RemoteMember member) {
    this.encoder = type.encoder(member.local(), member.id());
    this.member = member;
  }

  @Override
  public void encode(List<Message> messages, ByteBufAllocator allocator, Consumer<ByteBuf> out) {
    if (!messages.isEmpty() && messages.get(0).getSerializedSize() > BATCH_BYTES) {
      encodeLarge(messages.get(0), allocator, out);
      return;
    }
    int maxBytes = messages.isEmpty() ? MAX_LINK_HEARTBEAT_BYTES : 0;
    for (Message message : messages) {
      maxBytes +=
          message.getSerializedSize() + FRAME_BYTES + Long.BYTES * message.getEntriesCount();
    }
    ByteBuf buffer =
        allocator.directBuffer(ChunkWriter.HEAD_BYTES + maxBytes + ChunkWriter.TAIL_BYTES);
    try {
      FrameBatch batch = new FrameBatch(buffer.writerIndex(ChunkWriter.HEAD_BYTES), maxBytes);
      if (messages.isEmpty()) {
        encoder.encodeLinkHeartbeat(batch);
      }
      for (Message message : messages) {
        encoder.encode(message, batch);
      }
      batch.finish();
    } catch (RuntimeException | Error e) {
      buffer.release();
      throw e;
    }
    ChunkWriter.setHead(buffer, 0, buffer.readableBytes() - ChunkWriter.HEAD_BYTES);
    ChunkWriter.writeTail(buffer);
    out.accept(buffer);
  }

  private void encodeLarge(Message message, ByteBufAllocator allocator, Consumer<ByteBuf> out) {

    ByteBuf head = allocator.buffer(ChunkWriter.HEAD_BYTES);
    ChunkWriter.setHead(head, 0, (int) encoder.frameSize(message));
    out.accept(head.writerIndex(ChunkWriter.HEAD_BYTES));
    encoder.encodeLarge(message, BATCH_BYTES, out);
    ByteBuf tail = allocator.buffer(ChunkWriter.TAIL_BYTES);
    ChunkWriter.writeTail(tail);
    out.accept(tail);
  }

  @Override
  public Message message(Message item) {
    return item;
  }

  @Override
  public int flushesPerTurn() {
    return FLUSHES_PER_TURN;
  }

  // A peer that shows activity but does not read is only applying back-pressure.
  @Override
  public boolean hasFailed(Duration stalled) {
    Duration limit = member.config().linkTimeout();
    return stalled.compareTo(limit) > 0 && member.isSilentFor(limit);
  }
}
