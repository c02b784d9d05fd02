// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLPeerUnverifiedException;

/** The outcome of an in-memory TLS handshake between a client and a server at 127.0.0.1. */
final class Handshake {

  private final Endpoint dialler;
  private final Endpoint listener;

  private Handshake(Endpoint dialler, Endpoint listener) {
    this.dialler = dialler;
    this.listener = listener;
  }

  static Handshake between(PeerTls dialler, PeerTls listener) {
    Handshake done = open(dialler, listener);
    done.close();
    return done;
  }

  /** Like {@link #between}, but leaves both channels open. */
  static Handshake open(PeerTls dialler, PeerTls listener) {
    UnpooledByteBufAllocator allocator = UnpooledByteBufAllocator.DEFAULT;
    Endpoint one = new Endpoint(dialler.clientContext().newHandler(allocator, "127.0.0.1", 2380));
    Endpoint two = new Endpoint(listener.serverContext().newHandler(allocator));
    return new Handshake(one, two).exchange();
  }

  private Handshake exchange() {
    while (dialler.sendTo(listener) || listener.sendTo(dialler)) {
      // Until neither side has pending output.
    }
    return this;
  }

  /** Lets the server write, before which BoringSSL sends no ticket to resume the session. */
  Handshake withTicket() {
    listener.channel.writeOutbound(Unpooled.wrappedBuffer(new byte[1]));
    return exchange();
  }

  void close() {
    dialler.channel.finishAndReleaseAll();
    listener.channel.finishAndReleaseAll();
  }

  EmbeddedChannel client() {
    return dialler.channel;
  }

  EmbeddedChannel server() {
    return listener.channel;
  }

  /** Asserts that the handshake succeeds in both directions. */
  static void assertMutuallyAccepted(PeerTls first, PeerTls second) {
    between(first, second).succeeds();
    between(second, first).succeeds();
  }

  Handshake succeeds() {
    assertThat(dialler.tls.handshakeFuture().cause()).isNull();
    assertThat(listener.tls.handshakeFuture().cause()).isNull();
    assertThat(dialler.failures).isEmpty();
    return this;
  }

  /** Returns the reason why the server rejected the client. */
  String refusal() {
    return reason(listener);
  }

  /** Returns the reason why the client rejected the server. */
  String clientRefusal() {
    return reason(dialler);
  }

  /** Returns the error that the client saw when the server rejected it. */
  String clientError() {
    assertThat(dialler.failures).isNotEmpty();
    return String.valueOf(dialler.failures.get(0).getMessage());
  }

  /** Returns the certificate that the server presented. */
  Certificate serverCertificate() throws SSLPeerUnverifiedException {
    return dialler.tls.engine().getSession().getPeerCertificates()[0];
  }

  /** Returns the negotiated TLS version. */
  String version() {
    return dialler.tls.engine().getSession().getProtocol();
  }

  private static String reason(Endpoint end) {
    Throwable cause = end.tls.handshakeFuture().cause();
    assertThat(cause).as("expected handshake failure").isNotNull();
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return Objects.requireNonNull(cause.getMessage());
  }

  private static final class Endpoint extends ChannelInboundHandlerAdapter {

    final SslHandler tls;
    final List<Throwable> failures = new ArrayList<>();
    final EmbeddedChannel channel;

    Endpoint(SslHandler tls) {
      this.tls = tls;
      this.channel = new EmbeddedChannel(tls, this);
    }

    boolean sendTo(Endpoint other) {
      channel.runPendingTasks();
      Object bytes = channel.readOutbound();
      if (bytes == null) {
        return false;
      }
      if (other.channel.isOpen()) {
        other.channel.writeInbound(bytes);
      } else {
        ReferenceCountUtil.release(bytes);
      }
      return true;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      failures.add(cause);
    }
  }
}
