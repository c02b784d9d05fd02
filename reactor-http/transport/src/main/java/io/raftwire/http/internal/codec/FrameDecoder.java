// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.raftpb.Message;
import org.jspecify.annotations.Nullable;

/** Base class of the stream decoders: steps through the input and makes a failure permanent. */
abstract class FrameDecoder implements StreamDecoder {

  private @Nullable CorruptStreamException failure;

  @Override
  public final void decode(ByteBuf in, MessageSink sink) {
    if (failure != null) {
      throw failure;
    }
    try {
      boolean more;
      do {
        more = step(in, sink);
      } while (more);
    } catch (CorruptStreamException e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Reads the next part of a frame.
   *
   * @return false if the input ran out before that part was complete
   */
  abstract boolean step(ByteBuf in, MessageSink sink);

  /** Passes a fully serialized message to the sink, as a link heartbeat if it is one. */
  static void deliver(Message message, long messageBytes, MessageSink sink) {
    if (Messages.isLinkHeartbeat(message)) {
      sink.linkHeartbeat();
    } else {
      sink.message(message, messageBytes);
    }
  }
}
