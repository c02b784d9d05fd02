// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.netty.ChannelOwner;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.netty.PeerPipeline;
import io.raftwire.http.internal.netty.TlsFailures;
import io.raftwire.http.internal.netty.UnixSockets;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.linkage.Linkage;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.FutureMono;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.SslProvider;

/** The servers bound to the listen URLs, and the connections that they accepted. */
public final class Listeners {

  private static final Logger log = LoggerFactory.getLogger(Listeners.class);

  // Peers fall back to POSTs as soon as their streams close. Responding 503 for a moment gives them
  // a clearer log message than a connection that is closed during a request.
  private static final Duration CLOSE_GRACE_PERIOD = Duration.ofMillis(300);

  // With Netty's 16, a crowd would wait in the kernel's backlog, and give up there unnoticed.
  private static final int ACCEPTS_PER_TURN = 128;

  // An IP address in any notation, or a name that is reserved for the loopback interface.
  private static final Pattern FIXED_HOST =
      Pattern.compile(
          ".*:.*|[\\d.]+|(.*\\.|ip6-)?localhost[46]?(\\.localdomain[46]?)?\\.?|ip6-loopback");

  private final RaftHttpConfig config;
  private final LoopResources loops;
  private final RequestGuard guard;
  private final ReceiveBudget budget;
  private final List<DisposableServer> servers = new CopyOnWriteArrayList<>();
  private final Map<Channel, AcceptedConnection> connections = new ConcurrentHashMap<>();
  private final Map<EventLoop, HandshakeQueue> handshakes = new ConcurrentHashMap<>();
  private final ChannelOwner accepted = new ChannelOwner();
  private final LogLimiter connectionLimitWarning = new LogLimiter();
  private final LogLimiter handshakeWarning = new LogLimiter();

  public Listeners(TransportResources resources, RequestGuard guard) {
    this.config = resources.config();
    this.loops = resources.loops().requests();
    this.budget = resources.budget();
    this.guard = guard;
  }

  // ---- servers ----------------------------------------------------------------------------------

  /**
   * Returns where a member with the given URLs listens unless {@code listenUrls} is set. A host
   * name is replaced by all addresses, because it may resolve late, or to an address that is not
   * local, or to one that only this machine can reach.
   */
  public static PeerUrls defaultUrls(PeerUrls own) {
    return PeerUrls.of(
        own.urls().stream().map(url -> defaultUrl(url, own)).distinct().toArray(PeerUrl[]::new));
  }

  private static PeerUrl defaultUrl(PeerUrl url, PeerUrls own) {
    // A listener on all addresses takes its port from the other URLs, so it must serve them too.
    // An ephemeral port is left alone, since its listen URL is also the advertised one.
    List<PeerUrl> samePort =
        own.urls().stream()
            .filter(other -> other.socketPath().isEmpty() && other.port() == url.port())
            .toList();
    boolean allAddresses =
        url.socketPath().isEmpty()
            && url.port() != 0
            && samePort.stream().anyMatch(other -> !FIXED_HOST.matcher(other.host()).matches())
            && samePort.stream().allMatch(other -> other.secure() == url.secure());
    return allAddresses ? new PeerUrl(url.secure(), "0.0.0.0", url.port()) : url;
  }

  /** Returns the bound socket addresses, for the log. */
  public String addresses() {
    return servers.stream().map(server -> text(server.address())).collect(Collectors.joining(", "));
  }

  static String text(SocketAddress address) {
    return address instanceof InetSocketAddress tcp
        ? NetUtil.toSocketAddressString(tcp.getAddress().getHostAddress(), tcp.getPort())
        : address.toString();
  }

  /**
   * Binds every listen URL. If one fails, {@link #unbind} still closes those already bound.
   *
   * @return the bound URLs, with ephemeral ports resolved; empty if there are no listen URLs
   */
  public Mono<PeerUrls> bind(
      BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> handler) {
    PeerUrls urls = config.listenUrls();
    if (urls == null) {
      return Mono.empty();
    }
    return Flux.fromIterable(urls.urls())
        .concatMap(url -> Linkage.guard(() -> bind(url, server(url).handle(handler))))
        // The caller's onErrorContinue would otherwise skip a URL that has failed.
        .onErrorStop()
        .collectList()
        .map(bound -> PeerUrls.of(bound.toArray(PeerUrl[]::new)));
  }

  private Mono<PeerUrl> bind(PeerUrl url, HttpServer server) {
    return Mono.justOrEmpty(url.socketPath())
        .flatMap(UnixSockets::deleteIfStale)
        .then(server.bind())
        .doOnNext(servers::add)
        .onErrorMap(cause -> cannotListen(url, cause))
        .flatMap(bound -> checkExposure(url, bound.address()));
  }

  // Until a refused listener is closed, the guard refuses its requests by the same rule.
  private Mono<PeerUrl> checkExposure(PeerUrl url, SocketAddress bound) {
    String refusal = guard.exposure().refuseListener(url, bound).orElse(null);
    if (refusal != null) {
      return Mono.error(new RaftwireException("cannot listen on " + url + ": " + refusal));
    }
    return Mono.just(bound instanceof InetSocketAddress tcp ? url.withPort(tcp.getPort()) : url);
  }

  // Reactor Netty's exception only reports a failed bind; its cause has the reason.
  private static RaftwireException cannotListen(PeerUrl url, Throwable cause) {
    Throwable root = cause.getCause() == null ? cause : cause.getCause();
    return new RaftwireException(
        "cannot listen on %s: %s; the transport's listenUrls set where to listen"
            .formatted(url, Failures.text(root)),
        cause);
  }

  private HttpServer server(PeerUrl url) {
    HttpServer server =
        serverAt(url)
            .runOn(loops)
            .idleTimeout(PeerPipeline.idleTimeout(config.linkTimeout()))
            .doOnChannelInit((observer, channel, remote) -> accept(channel));
    return url.secure()
        ? server.secure(
            SslProvider.builder()
                .sslContext(Objects.requireNonNull(config.tls()).serverContext())
                .handshakeTimeout(Duration.ZERO) // The HandshakeQueue has the timeout.
                .build())
        : server;
  }

  private HttpServer serverAt(PeerUrl url) {
    String path = url.socketPath().orElse(null);
    return path != null
        ? HttpServer.create().bindAddress(() -> UnixSockets.address(path, loops))
        : HttpServer.create()
            .host(url.host())
            .port(url.port())
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(
                ChannelOption.RECVBUF_ALLOCATOR,
                new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(ACCEPTS_PER_TURN))
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true);
  }

  /** Stops accepting connections. */
  public Mono<Void> unbind() {
    return Flux.defer(() -> Flux.fromIterable(servers))
        .flatMap(server -> Mono.fromRunnable(server::dispose).then(server.onDispose()))
        .then();
  }

  /** Closes the accepted connections after a short grace period. */
  public Mono<Void> close() {
    return Mono.defer(() -> closed(CLOSE_GRACE_PERIOD)).then(accepted.close());
  }

  private Mono<Void> closed(Duration bound) {
    List<Mono<Void>> closing = new ArrayList<>();
    connections.keySet().forEach(channel -> closing.add(FutureMono.from(channel.closeFuture())));
    return Mono.whenDelayError(closing)
        .timeout(bound, Mono.empty(), TransportThreads.TIMER)
        .onErrorComplete();
  }

  // ---- connections ------------------------------------------------------------------------------

  private void accept(Channel channel) {
    AcceptedConnection connection =
        AcceptedConnection.accept(channel, config.linkTimeout(), budget);
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls != null) {
      handshakes
          .computeIfAbsent(
              channel.eventLoop(), loop -> new HandshakeQueue(loop, config.linkTimeout()))
          .add(
              channel,
              tls.handshakeFuture(),
              connection::markActive,
              () -> onHandshakeTimeout(channel));
    }
    // Each handler goes to the front, so the meter also counts what the check refuses.
    channel.pipeline().addFirst(new SchemeCheck(tls != null, why -> warnOfHandshake(channel, why)));
    guard.count(channel);
    connections.put(channel, connection);
    connection.onTransfer(
        () -> connections.remove(channel),
        () -> {
          connections.put(channel, connection);
          enforceLimit();
        });
    channel.closeFuture().addListener(closed -> connections.remove(channel));
    if (tls != null) {
      tls.handshakeFuture().addListener(done -> onHandshakeComplete(connection, done.cause()));
      TlsControlLimit.install(channel, tls);
    }
    accepted.add(channel);
    enforceLimit();
  }

  /**
   * Closes the longest-idle connections that are not a peer's, so that peers can always connect.
   */
  private void enforceLimit() {
    // Two event loops may choose the same connection. One eviction each would let the number grow.
    while (connections.size() > config.maxConnections()) {
      AcceptedConnection idlest =
          connections.values().stream()
              .filter(connection -> !connection.isPeer())
              .min(Comparator.comparingLong(AcceptedConnection::lastActivityNanos))
              .orElse(null);
      if (idlest == null) {
        return;
      }
      Channel channel = idlest.channel();
      connections.remove(channel);
      connectionLimitWarning.warn(
          log,
          "{}: closed the connection from {}: connection limit of {} exceeded",
          config.id(),
          channel.remoteAddress(),
          config.maxConnections());
      LingeringClose.closeAtOnce(channel);
    }
  }

  private void onHandshakeComplete(AcceptedConnection connection, @Nullable Throwable failure) {
    if (failure == null) {
      // A client with a certificate may be denied everything, and must not occupy the port.
      if (guard.servesPeers()
          && AcceptedConnection.clientCertificate(connection.channel()) != null) {
        guard
            .checkAddress(connection.channel())
            .filter(accepted -> accepted)
            .subscribe(accepted -> connection.markAsPeer());
      }
    } else if (!(failure instanceof ClosedChannelException)) {
      // A client that connects and closes, such as a TCP health check, is not worth a warning.
      warnOfHandshake(
          connection.channel(), TlsFailures.explain(failure).orElse(Failures.text(failure)));
    }
  }

  private void onHandshakeTimeout(Channel channel) {
    warnOfHandshake(channel, "it timed out after " + config.linkTimeout().toMillis() + " ms");
    LingeringClose.closeAtOnce(channel);
  }

  private void warnOfHandshake(Channel channel, String cause) {
    handshakeWarning.warn(
        log,
        "{}: the TLS handshake with {} failed: {}",
        config.id(),
        channel.remoteAddress(),
        cause);
  }
}
