// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.http.internal.codec.ChunkReader;
import io.raftwire.http.internal.codec.ChunkWriter;
import io.raftwire.http.internal.codec.Compressor;

/** Compresses the content of the chunks that an {@link OutgoingStream} writes. */
final class ChunkCompressor extends ChannelOutboundHandlerAdapter {

  private final PeerRecorder recorder;
  private final ChunkReader chunks = new ChunkReader();
  private final Compressor compressor = new Compressor();

  ChunkCompressor(PeerRecorder recorder) {
    this.recorder = recorder;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    ByteBuf in = (ByteBuf) message;
    ByteBuf out = ctx.alloc().directBuffer();
    try {
      for (int content = chunks.next(in); content > 0; content = chunks.next(in)) {
        int head = out.writerIndex();
        compressor.compress(in.readSlice(content), out.writeZero(ChunkWriter.HEAD_BYTES));
        int compressed = out.writerIndex() - head - ChunkWriter.HEAD_BYTES;
        ChunkWriter.setHead(out, head, compressed);
        ChunkWriter.writeTail(out);
        recorder.compressed(PeerChannel.MSGAPP, content, compressed);
      }
      ctx.write(chunks.ended() ? ChunkWriter.lastChunk() : out.retain(), promise);
    } finally {
      in.release();
      out.release();
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    compressor.close();
  }
}
