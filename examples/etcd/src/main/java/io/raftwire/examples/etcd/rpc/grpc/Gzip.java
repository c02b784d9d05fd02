// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.GrpcException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.function.IntConsumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The {@code gzip} message encoding, the only one that etcd supports. */
public final class Gzip {

  private static final int BUFFER_BYTES = 8 << 10;

  private Gzip() {}

  /**
   * Decompresses a message.
   *
   * @param size is given the size so far, and may throw to stop
   * @throws GrpcException if the data is invalid or expands to more than {@code maxBytes}
   */
  static ByteString decompress(ByteString message, int maxBytes, IntConsumer size) {
    ByteString.Output all = ByteString.newOutput();
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream in = new BoundedInputStream(message.newInput())) {
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        if (length > maxBytes - all.size()) {
          throw new GrpcException(
              Status.RESOURCE_EXHAUSTED,
              "grpc: received message after decompression larger than max " + maxBytes);
        }
        size.accept(all.size() + length);
        all.write(buffer, 0, length);
      }
    } catch (IOException e) {
      throw new GrpcException(Status.INTERNAL, "grpc: failed to decompress the message: " + e);
    }
    return all.toByteString();
  }

  /** Frames a compressed message on the heap. */
  public static ByteBuf frame(Message message) {
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    frame.writeBytes(new byte[MessageReader.HEAD]);
    try (OutputStream out = new FastOutputStream(frame)) {
      message.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Unpooled.wrappedBuffer(frame.toByteArray())
        .setByte(0, 1)
        .setInt(1, frame.size() - MessageReader.HEAD);
  }

  /** The JDK's class calls {@code read} recursively for each empty member of a gzip file. */
  private static final class BoundedInputStream extends GZIPInputStream {

    private static final int MAX_EMPTY_MEMBERS = 100;

    private int depth;

    BoundedInputStream(InputStream in) throws IOException {
      super(in);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      if (depth > MAX_EMPTY_MEMBERS) {
        throw new IOException("empty members (expected: at most " + MAX_EMPTY_MEMBERS + ")");
      }
      depth++;
      try {
        return super.read(buffer, offset, length);
      } finally {
        depth--;
      }
    }
  }

  /** Prefers speed to size, because it may run on an event loop. */
  private static final class FastOutputStream extends GZIPOutputStream {

    FastOutputStream(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
