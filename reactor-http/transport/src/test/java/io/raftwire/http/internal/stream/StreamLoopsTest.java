// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.server.ReceiveBudget;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.scheduler.Schedulers;
import reactor.netty.resources.LoopResources;

@Timeout(120)
class StreamLoopsTest {

  private static final int BYTES = 30_000;

  private final LoopResources http = LoopResources.create("test-http", 1, true);
  private final LoopResources streams = LoopResources.create("test-streams", 1, true);
  private final EventLoop target = streams.onClient(true).next();
  private final StreamLoops loops =
      new StreamLoops(
          () -> target,
          Schedulers.immediate(),
          new ReceiveBudget(RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1)).build()));
  private final CompletableFuture<Integer> bytesUntilClose = new CompletableFuture<>();

  @AfterEach
  void dispose() {
    http.dispose();
    streams.dispose();
  }

  @Test
  void aConnectionThatItsPeerHasClosedIsReadToItsEndByOneThreadAtATime() throws Exception {
    EventLoopGroup group = http.onClient(true);
    SocketChannel channel = http.onChannel(SocketChannel.class, group);
    channel.config().setAutoRead(false);
    channel.pipeline().addLast(new MovesAtFirstRead());
    group.register(channel).sync();
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      channel.connect(server.getLocalSocketAddress()).sync();
      CompletableFuture<Void> closed = new CompletableFuture<>();
      // The event loop then learns of the first bytes and of the close at once.
      channel.eventLoop().execute(() -> awaitAndRead(closed, channel));
      try (Socket peer = server.accept()) {
        peer.getOutputStream().write(new byte[BYTES]);
      }
      closed.complete(null);

      assertThat(bytesUntilClose.get()).isEqualTo(BYTES);
    }
  }

  // It spins, because BlockHound forbids an event loop to wait.
  private static void awaitAndRead(CompletableFuture<Void> closed, SocketChannel channel) {
    while (!closed.isDone()) {
      Thread.onSpinWait();
    }
    channel.read();
  }

  private final class MovesAtFirstRead extends SimpleChannelInboundHandler<ByteBuf> {
    private int bytes;

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
      if (bytes == 0) {
        loops.move(context.channel(), () -> context.channel().config().setAutoRead(true));
      }
      bytes += in.readableBytes();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      bytesUntilClose.complete(bytes);
    }

    // Netty asserts that only the channel's present event loop reads.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      bytesUntilClose.completeExceptionally(cause);
    }
  }
}
