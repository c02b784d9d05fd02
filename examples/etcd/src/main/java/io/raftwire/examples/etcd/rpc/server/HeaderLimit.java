// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpServerCodec;
import reactor.netty.NettyPipeline;

/**
 * Closes an HTTP/1.1 connection whose request has too many header or trailer fields. Netty limits
 * only their bytes, and a tiny field takes forty times its size. Confined to the event loop.
 *
 * <p>The decoder gets its input in slices of {@link #LINES} lines, and must emit something for
 * each. So fewer lines are always accepted, and twice as many never.
 */
final class HeaderLimit extends ChannelInboundHandlerAdapter {

  private static final int LINES = 100;

  private int lines;
  private boolean observing;
  private boolean decoded;

  static void install(Channel channel) {
    ChannelPipeline pipeline = channel.pipeline();
    if (pipeline.get(NettyPipeline.H2OrHttp11Codec) == null) {
      pipeline.addFirst(new HeaderLimit());
    } else {
      pipeline.addBefore(NettyPipeline.H2OrHttp11Codec, null, new HeaderLimit()); // Behind TLS.
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ChannelPipeline pipeline = context.pipeline();
    ChannelHandlerContext codec = pipeline.context(HttpServerCodec.class);
    if (codec == null || !(message instanceof ByteBuf input)) {
      context.fireChannelRead(message); // HTTP/2 or a WebSocket.
      return;
    }
    if (!observing) {
      observing = true;
      pipeline.addAfter(codec.name(), null, new Observer());
    }
    try {
      while (input.isReadable() && context.channel().isOpen()) {
        context.fireChannelRead(input.readRetainedSlice(sliceLength(input)));
        if (lines == LINES) {
          if (!decoded && pipeline.get(HttpServerCodec.class) != null) {
            context.close();
            return;
          }
          lines = 0;
          decoded = false;
        }
      }
    } finally {
      input.release();
    }
  }

  private int sliceLength(ByteBuf input) {
    int last = input.forEachByte(next -> next != '\n' || ++lines < LINES);
    return last < 0 ? input.readableBytes() : last + 1 - input.readerIndex();
  }

  private final class Observer extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      decoded = true;
      context.fireChannelRead(message);
    }
  }
}
