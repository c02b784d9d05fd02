// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.raftwire.internal.LogLimiter;
import java.nio.channels.ClosedChannelException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the cause of failed TLS handshakes, such as an untrusted client certificate. */
final class RefusedHandshakes extends ChannelInboundHandlerAdapter {

  private static final Logger log = LoggerFactory.getLogger(RefusedHandshakes.class);
  private static final LogLimiter logLimiter = new LogLimiter();

  private boolean refused;

  /** Does nothing for a connection without TLS. */
  static void install(Channel channel) {
    ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
    if (tls != null) {
      channel.pipeline().addAfter(tls.name(), null, new RefusedHandshakes());
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!(event instanceof SslHandshakeCompletionEvent handshake) || handshake.isSuccess()) {
      context.fireUserEventTriggered(event);
      return;
    }
    refused = true;
    if (!(handshake.cause() instanceof ClosedChannelException)) { // Probes disconnect immediately.
      logLimiter.warn(
          log, "refused {}: {}", context.channel().remoteAddress(), reason(handshake.cause()));
    }
  }

  /** Drops the handshake error: later handlers would log it again, with the client's raw data. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!refused) {
      context.fireExceptionCaught(cause);
    }
  }

  private static String reason(Throwable cause) {
    if (cause instanceof NotSslRecordException) {
      return "it does not speak TLS"; // The original message dumps the data, including passwords.
    }
    Throwable first = cause;
    while (first.getCause() != null) {
      first = first.getCause();
    }
    return String.valueOf(first.getMessage());
  }
}
