// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.MemberId;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.http.multiplex.internal.GroupFrameDecoder;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raftpb.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * A Jazzer target: a decoder throws only {@link CorruptStreamException}, and its output does not
 * depend on how the input is split. The first byte selects the decoder and the chunked encoding,
 * and the second one the splits.
 */
public final class FrameFuzzer {

  private static final int MAX_BYTES = 1 << 16;

  private FrameFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length < 2) {
      return;
    }
    Random splits = new Random(input[1]);
    List<Object> whole = decode(input, () -> input.length);
    List<Object> split = decode(input, () -> splits.nextInt(2 + (input[1] & 31)));
    if (!whole.equals(split)) {
      throw new AssertionError("whole: " + whole + ", split: " + split);
    }
  }

  private static List<Object> decode(byte[] input, IntSupplier pieceBytes) {
    List<Object> out = new ArrayList<>();
    Consumer<ByteBuf> decoder = decoder(input[0] & 3, out);
    ChunkReader chunks = new ChunkReader();
    try {
      for (int at = 2; at < input.length; ) {
        int length = Math.min(pieceBytes.getAsInt(), input.length - at);
        ByteBuf piece = Unpooled.wrappedBuffer(input, at, length);
        at += length;
        if ((input[0] & 4) == 0) {
          decoder.accept(piece);
        } else {
          for (int bytes = chunks.next(piece); bytes > 0; bytes = chunks.next(piece)) {
            decoder.accept(piece.readSlice(bytes));
          }
        }
      }
      out.add(chunks.ended());
    } catch (CorruptStreamException e) {
      out.add("corrupt");
    }
    return out;
  }

  private static Consumer<ByteBuf> decoder(int kind, List<Object> out) {
    Output sink = new Output(out);
    if (kind == 0) {
      GroupFrameDecoder groups = new GroupFrameDecoder(MAX_BYTES);
      return in -> groups.decode(in, sink);
    }
    if (kind == 1) {
      SnapshotHeadDecoder head = new SnapshotHeadDecoder(MAX_BYTES);
      return in -> {
        Message message = out.isEmpty() ? head.decode(in, size -> {}) : null;
        if (message != null) {
          out.add(message);
        }
      };
    }
    StreamDecoder stream =
        kind == 2
            ? new MessageStreamDecoder(MAX_BYTES)
            : new MsgAppV2Decoder(MemberId.of(1), MemberId.of(2), MAX_BYTES, 64);
    return in -> stream.decode(in, sink);
  }

  private record Output(List<Object> out) implements MessageSink, GroupFrameDecoder.Sink {

    @Override
    public void message(Message message, long messageBytes) {
      out.add(List.of(message, messageBytes));
    }

    @Override
    public void linkHeartbeat() {
      out.add("heartbeat");
    }

    @Override
    public void onRecord(GroupMessage record, int messageBytes) {
      out.add(List.of(record, messageBytes));
    }

    @Override
    public void onInvalidMessage(long group, String reason) {
      out.add(List.of(group));
    }

    @Override
    public void onFrameEnd() {
      out.add("end of frame");
    }
  }
}
