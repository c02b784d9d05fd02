// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.ByteBuf;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Encodes the {@code message} stream; see {@link MessageStreamDecoder} for the layout. The encoder
 * is stateless.
 */
public final class MessageStreamEncoder implements StreamEncoder {

  // from and to are left out, as etcd 3.7 does.
  private static final Message LINK_HEARTBEAT =
      Message.newBuilder().setType(MessageType.MsgHeartbeat).build();

  /** Creates an encoder for one stream. */
  public MessageStreamEncoder() {}

  @Override
  public long frameSize(Message message) {
    return (long) Long.BYTES + message.getSerializedSize();
  }

  @Override
  public void encode(Message message, FrameBatch batch) {
    batch.write(frameSize(message), out -> writeFrame(message, out));
  }

  @Override
  public void encodeLinkHeartbeat(FrameBatch batch) {
    encode(LINK_HEARTBEAT, batch);
  }

  @Override
  public void encodeLarge(Message message, int pieceBytes, Consumer<ByteBuf> out) {
    PieceStream.write(coded -> writeFrame(message, coded), pieceBytes, out);
  }

  private static void writeFrame(Message message, CodedOutputStream out) throws IOException {
    Frame.writeLong(message.getSerializedSize(), out);
    message.writeTo(out);
  }
}
