// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.raftwire.http.tls.internal.AllowedNames;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import reactor.netty.ChannelPipelineConfigurer;
import reactor.netty.ConnectionObserver;
import reactor.netty.NettyPipeline;

/**
 * Verifies that a server's certificate is for a host whose name the JDK refuses to match. On a
 * mismatch, Reactor Netty sees a failed handshake, and sends no request. It is a record, because it
 * is part of the connection pool's key.
 */
record HostNameCheck(String host) implements ChannelPipelineConfigurer {

  /** Returns whether the host has an underscore, as the names of Docker's services do. */
  static boolean isNeededFor(String host) {
    return host.contains("_");
  }

  @Override
  public void onChannelInit(
      ConnectionObserver observer, Channel channel, @Nullable SocketAddress address) {
    channel.pipeline().addAfter(NettyPipeline.SslHandler, null, new Handler());
  }

  private final class Handler extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      try {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
          SSLSession session = ctx.pipeline().get(SslHandler.class).engine().getSession();
          new AllowedNames(true, List.of(host.replaceFirst("\\.$", "")))
              .check((X509Certificate) session.getPeerCertificates()[0]);
        }
        ctx.fireUserEventTriggered(event);
      } catch (CertificateException | SSLException e) {
        ctx.fireUserEventTriggered(new SslHandshakeCompletionEvent(new SSLException(e)));
        ctx.close();
      }
    }
  }
}
