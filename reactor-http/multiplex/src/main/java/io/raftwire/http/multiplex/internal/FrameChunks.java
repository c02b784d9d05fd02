// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.raftwire.http.internal.stream.OutgoingStream;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Encodes batches of records as the HTTP chunks of a multiplexed stream, one frame each.
 *
 * @param mayPause whether the reader is known to be alive, and may apply back-pressure
 */
record FrameChunks(Duration linkTimeout, BooleanSupplier mayPause)
    implements OutgoingStream.Protocol<GroupMessage> {

  @Override
  public void encode(List<GroupMessage> batch, ByteBufAllocator allocator, Consumer<ByteBuf> out) {
    GroupFrames.writeChunk(batch, allocator, out);
  }

  @Override
  public Message message(GroupMessage item) {
    return item.message();
  }

  // A busy data stream must not delay a control stream on the same event loop.
  @Override
  public int flushesPerTurn() {
    return 1;
  }

  // A reader that is alive detects a dead connection by itself, and replaces the stream.
  @Override
  public boolean hasFailed(Duration stalled) {
    return stalled.compareTo(linkTimeout.multipliedBy(2)) > 0 && !mayPause.getAsBoolean();
  }
}
