// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A Jazzer target: the frames of an exchange do not depend on how the input is split, a payload's
 * decoder throws only {@link IllegalArgumentException}, and what it returns survives a round trip.
 * The first byte selects the splits. Run it with a small heap, so that an allocation for an
 * announced length is a finding.
 */
public final class ExchangeFuzzer {

  // Both sides of an exchange skip a frame that is too long.
  private static final long MAX_PAYLOAD_BYTES = 1L << 30;

  /** A frame, without a payload if it was skipped. */
  record Frame(int type, long id, @Nullable ByteString payload) {}

  /** What a reader has found in a body. */
  record Body(List<Frame> frames, boolean complete) {}

  private ExchangeFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length == 0) {
      return;
    }
    byte[] bytes = Arrays.copyOfRange(input, 1, input.length);
    Random splits = new Random(input[0]);
    Body whole = read(bytes, () -> bytes.length);
    requireEqual(whole, read(bytes, () -> splits.nextInt(2 + (input[0] & 31))));
    long consumed = 0;
    for (Frame frame : whole.frames()) {
      if (frame.payload() != null) {
        consumed += Frames.HEADER_BYTES + frame.payload().size();
        roundTrip(frame);
      }
    }
    if (consumed > bytes.length) {
      throw new AssertionError("frames of " + consumed + " bytes in " + bytes.length);
    }
  }

  private static void roundTrip(Frame frame) {
    Object decoded;
    try {
      decoded = decode(frame);
    } catch (IllegalArgumentException e) {
      return;
    }
    byte[] encoded;
    if (decoded instanceof GroupRequest request) {
      encoded = encode(out -> Frames.write(out, frame.id(), request));
    } else if (decoded instanceof GroupResponse response) {
      encoded = encode(out -> Frames.write(out, frame.id(), response));
    } else {
      encoded = encode(out -> Frames.write(out, frame.type(), frame.id(), frame.payload()));
    }
    Body again = read(encoded, () -> encoded.length);
    Frame copy = again.frames().get(0);
    requireEqual(
        new Body(List.of(new Frame(frame.type(), frame.id(), copy.payload())), true), again);
    requireEqual(decoded, decode(copy));
  }

  /** Returns the request or the response in a frame, or else its payload. */
  static Object decode(Frame frame) {
    Kind kind = Frames.kind(frame.type());
    if (kind != null) {
      return Frames.readRequest(kind, frame.payload().toByteArray());
    }
    return frame.type() == Frames.RESPONSE
        ? Frames.readResponse(frame.payload().toByteArray())
        : frame.payload();
  }

  /** Returns a whole frame, given a {@code write} method of {@link Frames}. */
  static byte[] encode(Function<ByteBuf, ByteString> write) {
    ByteBuf out = Unpooled.buffer();
    try {
      ByteString body = write.apply(out);
      return ByteBufUtil.getBytes(out.writeBytes(body.toByteArray()));
    } finally {
      out.release();
    }
  }

  /** Passes a body to a reader, in parts of the given sizes. */
  static Body read(byte[] body, IntSupplier partBytes) {
    List<Frame> frames = new ArrayList<>();
    FrameReader reader =
        new FrameReader(
            new FrameReader.Listener() {
              @Override
              public boolean accept(int type, long id, long length) {
                // One type stands for the requests that a server refuses because of their header.
                boolean accepted = length <= MAX_PAYLOAD_BYTES && type != 0xff;
                if (!accepted) {
                  frames.add(new Frame(type, id, null));
                }
                return accepted;
              }

              @Override
              public void receive(int type, long id, byte[] payload) {
                frames.add(new Frame(type, id, ByteString.copyFrom(payload)));
              }
            });
    for (int at = 0; at < body.length; ) {
      int length = Math.min(partBytes.getAsInt(), body.length - at);
      reader.read(Unpooled.wrappedBuffer(body, at, length));
      at += length;
    }
    return new Body(frames, reader.isBetweenFrames());
  }

  private static void requireEqual(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected: " + expected + ", actual: " + actual);
    }
  }
}
