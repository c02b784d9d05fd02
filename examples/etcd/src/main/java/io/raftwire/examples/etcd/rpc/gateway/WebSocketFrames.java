// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.raftwire.examples.etcd.rpc.ClientMemory;
import io.raftwire.examples.etcd.rpc.QueuedChunk;
import reactor.netty.Connection;

/**
 * Bounds the memory of a WebSocket's inbound frames: those that Netty is still assembling and those
 * that the call has not read count against its account. Confined to the event loop.
 */
final class WebSocketFrames extends SimpleChannelInboundHandler<WebSocketFrame> {

  private final ClientMemory.Account account;
  private long undecodedBytes;

  private WebSocketFrames(ClientMemory.Account account) {
    this.account = account;
  }

  /** Adds handlers around the frame decoder of an upgraded connection. */
  static void install(Connection connection, ClientMemory.Account account) {
    ChannelPipeline pipeline = connection.channel().pipeline();
    String decoder = pipeline.context(WebSocketFrameDecoder.class).name();
    WebSocketFrames frames = new WebSocketFrames(account);
    pipeline.addBefore(decoder, null, frames.new Undecoded()).addAfter(decoder, null, frames);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, WebSocketFrame frame) {
    account.addBuffered(-undecodedBytes);
    undecodedBytes = 0;
    if (frame instanceof PingWebSocketFrame) {
      // Reactor Netty would queue pongs without limit for a client that does not read.
      if (context.channel().isWritable()) {
        context.writeAndFlush(
            new PongWebSocketFrame(frame.content().retain()), context.voidPromise());
      }
    } else if (frame instanceof CloseWebSocketFrame) {
      context.fireChannelRead(frame.retain());
    } else if (!(frame instanceof PongWebSocketFrame) && frame.content().isReadable()) {
      ByteBuf chunk = QueuedChunk.of(frame.content().retain(), account);
      if (chunk != null) {
        context.fireChannelRead(frame.replace(chunk));
      }
    }
  }

  private final class Undecoded extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof ByteBuf bytes) {
        undecodedBytes += bytes.readableBytes();
        if (!account.addReceived(bytes.readableBytes())) {
          bytes.release(); // The call was evicted, and its connection is closing.
          return;
        }
      }
      context.fireChannelRead(message);
    }
  }
}
