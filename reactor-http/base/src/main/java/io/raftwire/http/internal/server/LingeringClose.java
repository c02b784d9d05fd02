// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.raftwire.http.internal.netty.PeerPipeline;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import reactor.netty.http.server.HttpServerRequest;

/**
 * Closes a connection whose response was sent before the request body was read: shuts down the
 * output, then discards input for a limited time. Closing a socket with unread bytes resets the
 * connection, and the client might never see the response.
 */
public final class LingeringClose extends ChannelDuplexHandler {

  // The linger time outlasts a pause that the client's other connections survive by default. A
  // client that is in a burst of writes reads only afterwards; once it has the response, it closes
  // the connection.
  private static final Duration LINGER = Duration.ofSeconds(10);

  private boolean lingering;

  private LingeringClose() {}

  /** Discards the rest of the request, and lingers when its connection is closed. */
  static void install(HttpServerRequest request) {
    request.withConnection(connection -> install(connection.channel()));
    // Subscribing releases the content already decoded; this handler discards the rest.
    request.receive().subscribe(discarded -> {}, readBefore -> {});
  }

  /** Closes a connection immediately, even if it is already lingering. */
  public static void closeAtOnce(Channel channel) {
    try {
      channel
          .eventLoop()
          .execute(
              () -> {
                PeerPipeline.endLingering(channel);
                channel.close();
              });
    } catch (RejectedExecutionException e) {
      channel.close(); // The event loop has shut down, which closed the channel.
    }
  }

  /** Installs the handler on a connection whose request has no subscriber. */
  static void install(Channel channel) {
    PeerPipeline.lingering(channel, new LingeringClose());
    channel.config().setAutoRead(true);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ReferenceCountUtil.release(message);
  }

  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    Channel channel = ctx.channel();
    if (!channel.isActive()) {
      ctx.close(promise);
      return;
    }
    channel.closeFuture().addListener(closed -> promise.trySuccess());
    // Reactor Netty closes twice; the second call must not shorten the linger time.
    if (lingering) {
      return;
    }
    lingering = true;
    if (channel instanceof DuplexChannel duplex && ctx.pipeline().get(SslHandler.class) == null) {
      duplex.shutdownOutput();
    }
    ScheduledFuture<?> deadline =
        ctx.executor().schedule(() -> closeNow(ctx), LINGER.toNanos(), TimeUnit.NANOSECONDS);
    channel.closeFuture().addListener(closed -> deadline.cancel(false));
  }

  private static void closeNow(ChannelHandlerContext ctx) {
    ctx.close();
  }
}
