// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.raftwire.PeerUrl;
import io.raftwire.http.internal.netty.UnixSockets;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.internal.CurrentSslContext;
import io.raftwire.internal.TransportThreads;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.tcp.SslProvider;

/** Directs an HTTP client at a peer URL: socket address, {@code Host} header and TLS. */
public final class PeerDialer {

  // Netty enables endpoint identification by default, and a JDK engine ignores a null algorithm.
  private static final String NO_IDENTIFICATION = "";

  // A caller may advertise other URLs with each request.
  private static final int MAX_PROVIDERS = 256;

  private final @Nullable PeerTls tls;
  private final Duration handshakeTimeout;

  // The provider is cached, because it is part of the connection pool's key.
  private final Map<PeerUrl, SslProvider> providers = new ConcurrentHashMap<>();

  /** Creates a dialer. Without a client context in {@code tls}, the platform's trust applies. */
  public PeerDialer(@Nullable PeerTls tls, Duration handshakeTimeout) {
    this.tls = tls;
    this.handshakeTimeout = handshakeTimeout;
  }

  /** Returns a client that sends requests with a relative URI to the URL. */
  public HttpClient to(PeerUrl url, HttpClient client) {
    SocketAddress address = address(url, client);
    HttpClient directed =
        client
            .remoteAddress(() -> address)
            .headers(request -> request.set(HttpHeaderNames.HOST, url.authority()));
    if (url.socketPath().isPresent()) {
      directed =
          directed
              // Reactor Netty ignores the other TCP options here, but warns about this one.
              .option(ChannelOption.SO_KEEPALIVE, null)
              .doOnRequest(
                  (request, connection) -> connection.addHandlerLast(new Http11Requests()));
    }
    if (!url.secure()) {
      return directed.noSSL();
    }
    if (providers.size() > MAX_PROVIDERS) {
      providers.clear();
    }
    PeerTls given = tls;
    boolean verify = given == null || !given.hasClient() || given.verifiesHostName();
    boolean byEngine = verify && !HostNameCheck.isNeededFor(url.host());
    if (verify && !byEngine) {
      directed = directed.doOnChannelInit(new HostNameCheck(url.host()));
    }
    if (given != null && given.hasClient()) {
      return directed.secure(providers.computeIfAbsent(url, key -> provider(given, key, byEngine)));
    }
    return directed
        .secure(
            providers.computeIfAbsent(
                url, key -> provider(new NamedPeerContext(PlatformTrust::context, key), byEngine)))
        .mapConnect(connect -> PlatformTrust.LOADED.then(connect));
  }

  private static SocketAddress address(PeerUrl url, HttpClient client) {
    return url.socketPath()
        .map(path -> UnixSockets.address(path, client.configuration().loopResources()))
        .orElseGet(() -> PeerResolver.address(url));
  }

  private SslProvider provider(PeerTls tls, PeerUrl url, boolean verifyHostName) {
    SslContext context = tls.clientContext();
    return provider(
        url.socketPath().isPresent() ? new NamedPeerContext(() -> context, url) : context,
        verifyHostName);
  }

  private SslProvider provider(SslContext context, boolean verifyHostName) {
    String algorithm = verifyHostName ? "HTTPS" : NO_IDENTIFICATION;
    HandshakeBackoff timeout = new HandshakeBackoff(handshakeTimeout);
    return SslProvider.builder()
        .sslContext(context)
        .handlerConfigurator(
            handler -> {
              timeout.apply(handler);
              identify(handler.engine(), algorithm);
            })
        .build();
  }

  private static void identify(SSLEngine engine, String algorithm) {
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm(algorithm);
    engine.setSSLParameters(parameters);
  }

  /**
   * Reads the platform's trust store on first use. Reactor Netty's default context would read it on
   * the calling thread, which may be an event loop.
   */
  private static final class PlatformTrust {

    private static volatile @Nullable SslContext context;

    // Caches only a success.
    static final Mono<SslContext> LOADED =
        Mono.fromCallable(() -> context = SslContextBuilder.forClient().build())
            .subscribeOn(TransportThreads.WORKERS)
            .cacheInvalidateIf(loaded -> false);

    static SslContext context() {
      return Objects.requireNonNull(context);
    }
  }

  /** Reactor Netty takes an NIO domain socket for QUIC, and labels its requests HTTP/3.0. */
  private static final class Http11Requests extends ChannelOutboundHandlerAdapter {

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      if (message instanceof HttpRequest request) {
        request.setProtocolVersion(HttpVersion.HTTP_1_1);
      }
      ctx.write(message, promise);
    }
  }

  /** Supplies the host name to verify, which the address of a Unix domain socket lacks. */
  private static final class NamedPeerContext extends CurrentSslContext {
    private final PeerUrl url;

    NamedPeerContext(Supplier<SslContext> delegate, PeerUrl url) {
      super(delegate);
      this.url = url;
    }

    @Override
    protected SslHandler newHandler(ByteBufAllocator allocator, boolean startTls) {
      // Port -1 disables session resumption: all socket files may share one host and port.
      return newHandler(allocator, url.host(), -1, startTls);
    }

    // Reactor Netty calls this before the platform's trust store has been read.
    @Override
    public boolean isClient() {
      return true;
    }
  }
}
