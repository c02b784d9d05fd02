// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.raftwire.http.internal.netty.TlsFailures;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Responds to a client that speaks plain HTTP to a TLS port, or TLS to a plain one, so that both
 * sides can log the cause. It runs below TLS, on the connection's event loop.
 */
final class SchemeCheck extends ChannelInboundHandlerAdapter {

  // The first byte of a ClientHello (RFC 8446, 5.1). A request begins with its method instead.
  private static final byte HANDSHAKE = 22;

  // Not 401, which a client would take for a denial instead of trying its next URL.
  private static final String RESPONSE =
      """
      HTTP/1.1 426 Upgrade Required\r
      Content-Type: text/plain\r
      Content-Length: %d\r
      Connection: close\r
      \r
      %s
      """;

  private final boolean secure;
  private final Consumer<String> onMismatch;
  private boolean refused;

  SchemeCheck(boolean secure, Consumer<String> onMismatch) {
    this.secure = secure;
    this.onMismatch = onMismatch;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (refused || !bytes.isReadable()) {
      bytes.release();
      return;
    }
    byte first = bytes.getByte(bytes.readerIndex());
    if (secure ? first >= 'A' && first <= 'Z' : first == HANDSHAKE) {
      bytes.release();
      refuse(ctx);
    } else {
      ctx.pipeline().remove(this);
      ctx.fireChannelRead(bytes);
    }
  }

  // A close with unread input could discard the response. So the client closes the connection, or
  // else the timeout for its handshake or its request does.
  private void refuse(ChannelHandlerContext ctx) {
    refused = true;
    String problem =
        (secure ? "this port has TLS, but the client has none " : "this port has no TLS ")
            + TlsFailures.EXPECTED;
    onMismatch.accept(problem);
    String response = RESPONSE.formatted(problem.length() + 1, problem);
    ctx.channel().config().setAutoRead(true);
    ctx.writeAndFlush(Unpooled.copiedBuffer(response, StandardCharsets.US_ASCII))
        .addListener(written -> ((DuplexChannel) ctx.channel()).shutdownOutput());
  }
}
