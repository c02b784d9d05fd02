// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection on which TLS writes more records than the application's data explains.
 *
 * <p>For example, the JDK responds to each KeyUpdate (RFC 8446, 4.6.3), and {@link SslHandler}
 * writes that response even if the channel is not writable. A client that never reads could fill
 * the heap in this way, below all handlers that charge responses. Runs on the event loop.
 */
public final class TlsControlLimit extends ChannelDuplexHandler {

  private static final Logger log = LoggerFactory.getLogger(TlsControlLimit.class);

  // This covers session tickets, rare key updates and the close_notify.
  private static final int SPARE_RECORDS = 16;
  // A client may negotiate records of 512 bytes (RFC 6066, 4), and padding takes a part of those.
  private static final int MIN_RECORD_BYTES = 256;

  private long allowedRecords = SPARE_RECORDS;
  private boolean unflushed;

  private TlsControlLimit() {}

  /** Adds a handler on each side of a channel's TLS handler, once the handshake has succeeded. */
  public static void install(Channel channel, SslHandler tls) {
    tls.handshakeFuture()
        .addListener(
            handshake -> {
              ChannelHandlerContext at = channel.pipeline().context(tls);
              if (handshake.isSuccess() && at != null) {
                TlsControlLimit limit = new TlsControlLimit();
                channel.pipeline().addBefore(at.name(), null, limit);
                channel.pipeline().addAfter(at.name(), null, limit.new Plaintext());
              }
            });
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    // Otherwise a client could save up an allowance by reading its responses for a while.
    if (!unflushed) {
      allowedRecords = Math.min(allowedRecords, SPARE_RECORDS);
    }
    ctx.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    boolean isRecord = message instanceof ByteBuf buffer && buffer.isReadable();
    ctx.write(message, promise);
    if (isRecord && --allowedRecords == -1) {
      log.debug(
          "closing the connection from {}: too many TLS control records",
          ctx.channel().remoteAddress());
      ctx.close();
    }
  }

  /** Raises the allowance for the data that the application writes. */
  private final class Plaintext extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      allowedRecords +=
          2 + (message instanceof ByteBuf data ? data.readableBytes() / MIN_RECORD_BYTES : 0);
      unflushed = true;
      ctx.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
      unflushed = false;
      ctx.flush();
    }
  }
}
