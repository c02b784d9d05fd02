// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.raftwire.http.internal.codec.ChunkReader;
import io.raftwire.http.internal.codec.ChunkWriter;
import io.raftwire.http.internal.codec.Decompressor;
import java.util.function.Consumer;

/**
 * Reverses a {@link ChunkCompressor} for an {@link IncomingStream}. It pauses with the stream's
 * reading, so that one read from the socket cannot expand to more messages than Raft has asked for.
 */
final class ChunkDecompressor extends ChannelDuplexHandler {

  // A few times what the buffers of a socket hold.
  private static final int MAX_FINAL_BYTES = 16 << 20;

  private final ChunkReader chunks = new ChunkReader();
  private final Decompressor decompressor = new Decompressor();
  private boolean emitting;
  private boolean draining;

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      for (int content = chunks.next(in); content > 0; content = chunks.next(in)) {
        decompressor.add(in.readSlice(content));
      }
    } catch (RuntimeException e) {
      ctx.fireExceptionCaught(e);
    } finally {
      in.release();
    }
    emit(ctx);
  }

  /** Called when the stream resumes reading. The socket is read only once the backlog is gone. */
  @Override
  public void read(ChannelHandlerContext ctx) {
    emit(ctx);
    if (ctx.channel().config().isAutoRead()) {
      ctx.read();
    }
  }

  /**
   * Passes on the backlog without demand, like the last bytes of an uncompressed stream. A longer
   * backlog lacks its end, so the stream counts as broken.
   */
  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    emitting = true;
    draining = true;
    drain(ctx, ctx.pipeline().get(IncomingStream.class), MAX_FINAL_BYTES);
  }

  /**
   * Passes on one piece per task, so that the other connections of the event loop do not starve. It
   * calls the stream directly, because Netty takes the pipeline of a closed channel apart.
   */
  private void drain(ChannelHandlerContext ctx, IncomingStream stream, int left) {
    try {
      int bytes = emitPiece(ctx, piece -> stream.channelRead(ctx, piece));
      if (bytes > 0 && bytes < left) {
        StreamLoops.runAfterIo(ctx.channel().eventLoop(), () -> drain(ctx, stream, left - bytes));
        return;
      }
    } catch (RuntimeException e) {
      stream.exceptionCaught(ctx, e);
    }
    decompressor.close();
    stream.channelInactive(ctx);
  }

  private void emit(ChannelHandlerContext ctx) {
    // The stream may suspend and resume its reading while it gets a piece.
    if (emitting) {
      return;
    }
    emitting = true;
    try {
      boolean more = true;
      while (more && ctx.channel().config().isAutoRead()) {
        more = emitPiece(ctx, ctx::fireChannelRead) > 0 && ctx.channel().isActive();
      }
    } catch (RuntimeException e) {
      ctx.fireExceptionCaught(e);
    } finally {
      emitting = false;
    }
  }

  /** Returns the size of the piece, or 0 if there is none. */
  private int emitPiece(ChannelHandlerContext ctx, Consumer<ByteBuf> stream) {
    ByteBuf piece = decompressor.next();
    if (piece == null) {
      if (chunks.ended()) {
        stream.accept(ChunkWriter.lastChunk());
      }
      return 0;
    }
    int bytes = piece.readableBytes();
    ByteBuf chunk = ctx.alloc().buffer(ChunkWriter.HEAD_BYTES + bytes + ChunkWriter.TAIL_BYTES);
    ChunkWriter.setHead(chunk, 0, bytes);
    ChunkWriter.writeTail(chunk.writerIndex(ChunkWriter.HEAD_BYTES).writeBytes(piece));
    piece.release();
    stream.accept(chunk);
    return bytes;
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (!draining) {
      decompressor.close();
    }
  }
}
