// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Serializes a message into a composite buffer that wraps large values instead of copying them, so
 * that a large response is not held in memory twice.
 */
public final class LargeFrame extends OutputStream {

  /** The size of protobuf's write buffer. Longer arrays belong to a value and are immutable. */
  private static final int BUFFER_SIZE = 4096;

  private final List<ByteBuf> parts = new ArrayList<>();

  private LargeFrame() {}

  public static ByteBuf of(byte[] head, Message message) throws IOException {
    LargeFrame frame = new LargeFrame();
    frame.parts.add(Unpooled.wrappedBuffer(head));
    CodedOutputStream out = CodedOutputStream.newInstance(frame, BUFFER_SIZE);
    message.writeTo(out);
    out.flush();
    return Unpooled.wrappedBuffer(
        Math.max(2, frame.parts.size()), frame.parts.toArray(ByteBuf[]::new));
  }

  @Override
  public void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    parts.add(
        length > BUFFER_SIZE
            ? Unpooled.wrappedBuffer(bytes, offset, length)
            : Unpooled.wrappedBuffer(Arrays.copyOfRange(bytes, offset, offset + length)));
  }
}
