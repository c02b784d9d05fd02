// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AttributeKey;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.http.config.ProtocolVersion;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.dial.Connector;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.netty.SocketMeter;
import io.raftwire.http.internal.server.Callers.KnownCaller;
import io.raftwire.http.internal.server.ReceiveBudget.Share;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.internal.LogLimiter;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.http.server.HttpServerRequest;

/**
 * Checks requests before they reach an endpoint: first that the client is authorized as a peer,
 * then the method, the versions and the cluster id (rafthttp's {@code
 * checkClusterCompatibilityFromHeader}).
 */
public final class RequestGuard {

  private static final Logger log = LoggerFactory.getLogger(RequestGuard.class);

  private static final AttributeKey<Mono<Boolean>> ADDRESS_ACCEPTED =
      AttributeKey.valueOf(RequestGuard.class, "addressAccepted");

  private final RaftHttpConfig config;
  private final Exposure exposure;
  private final SanVerifier sans;
  private final Callers callers;
  private final PeerChannel initial;
  private final LogLimiter untrusted = new LogLimiter();
  private final LogLimiter wrongAddress = new LogLimiter();
  private final LogLimiter otherVersion = new LogLimiter();
  private final LogLimiter otherCluster = new LogLimiter();

  /** Creates the guard of a port, given the channel for the bytes that precede any request. */
  public RequestGuard(
      RaftHttpConfig config, Callers callers, Connector connector, PeerChannel initial) {
    this.initial = initial;
    this.config = config;
    this.exposure = new Exposure(config, initial != PeerChannel.CLIENT);
    this.sans = new SanVerifier(connector.resolver(), config.linkTimeout());
    this.callers = callers;
  }

  /**
   * The sender of a POST.
   *
   * @param id null if the sender did not identify itself
   * @param member null if the sender is unknown
   * @param recorder records the sender's metrics
   */
  public record Caller(@Nullable MemberId id, @Nullable KnownCaller member, PeerRecorder recorder) {
    @Override
    public String toString() {
      return id == null ? "unknown peer" : id.toString();
    }
  }

  /**
   * Checks that the client is not a web page, and that it is authenticated where it must be,
   * whichever server accepted the request.
   *
   * @throws Refusal if the client is not trusted
   */
  public void checkTrust(HttpServerRequest request) {
    // After DNS rebinding a browser sends no preflight request, but its posts still have an Origin.
    if (request.requestHeaders().contains(HttpHeaderNames.ORIGIN)) {
      throw new Refusal(HttpResponseStatus.BAD_REQUEST, "Origin: present (expected: none)");
    }
    Channel channel = AcceptedConnection.channel(request);
    String refused = exposure.refuseConnection(channel).orElse(null);
    if (refused != null) {
      untrusted.warn(
          log, "{}: refused a request from {}: {}", config.id(), channel.remoteAddress(), refused);
      // Not 403, which a member interprets as its removal from the cluster.
      throw new Refusal(HttpResponseStatus.UNAUTHORIZED, refused);
    }
    // A client port repeats this check instead, so that its client learns of the denial.
    PeerTls tls = config.tls();
    if (tls != null && servesPeers()) {
      tls.closeOnceDistrusted(channel);
    }
  }

  /**
   * Verifies the client's address against its certificate, once per connection, and closes the
   * connection if they do not match. Call it on the connection's event loop, after the handshake.
   *
   * @return whether the connection is accepted; emits on its event loop and never fails
   */
  public Mono<Boolean> checkAddress(Channel channel) {
    Mono<Boolean> accepted = channel.attr(ADDRESS_ACCEPTED).get();
    if (accepted == null) {
      Sinks.One<Boolean> result = Sinks.one();
      accepted = result.asMono();
      channel.attr(ADDRESS_ACCEPTED).set(accepted);
      verifyAddress(channel)
          .subscribe(
              nothing -> {},
              cause -> {
                wrongAddress.warn(
                    log,
                    "{}: closed the connection from {}: {}",
                    config.id(),
                    channel.remoteAddress(),
                    Failures.text(cause));
                LingeringClose.closeAtOnce(channel);
                onEventLoop(channel, () -> result.tryEmitValue(false));
              },
              () -> onEventLoop(channel, () -> result.tryEmitValue(true)));
    }
    return accepted;
  }

  private Mono<Void> verifyAddress(Channel channel) {
    PeerTls tls = config.tls();
    X509Certificate certificate = AcceptedConnection.clientCertificate(channel);
    // The client of a Unix domain socket has no address.
    return tls != null
            && tls.verifiesClientAddress()
            && certificate != null
            && channel.remoteAddress() instanceof InetSocketAddress client
        ? sans.verify(certificate, client.getAddress(), channel.eventLoop())
        : Mono.empty();
  }

  private static void onEventLoop(Channel channel, Runnable task) {
    if (channel.eventLoop().inEventLoop()) {
      task.run();
      return;
    }
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException e) {
      // The event loop has shut down, which closed the connection and cancelled its request.
    }
  }

  /**
   * Checks the method and, if the endpoint requires them, the versions and the cluster id.
   *
   * @throws Refusal if a check fails
   */
  public void check(HttpServerRequest request, Endpoint endpoint) {
    HttpMethod method = endpoint.method();
    if (method != null && !request.method().equals(method)) {
      throw Refusal.methodNotAllowed(method.name());
    }
    if (endpoint.access() == Endpoint.Access.CLUSTER) {
      HttpHeaders headers = request.requestHeaders();
      MemberId from = PeerHeaders.from(headers);
      checkVersion(headers, from);
      checkCluster(headers, from);
    }
  }

  /** Returns whether a trusted certificate shows that a connection is a peer's. */
  public boolean servesPeers() {
    return exposure.peerPort();
  }

  Exposure exposure() {
    return exposure;
  }

  /** Starts to count the bytes of an accepted connection. */
  public void count(Channel channel) {
    SocketMeter.of(channel, callers.unknownPeers()).initially(initial);
  }

  /** Counts the bytes of a request for its sender, or for the unknown peers. */
  public void count(HttpServerRequest request, Endpoint endpoint) {
    HttpHeaders headers = request.requestHeaders();
    MemberId from = PeerHeaders.from(headers);
    boolean inCluster = PeerHeaders.isOfCluster(headers, config);
    KnownCaller member = from != null && inCluster ? callers.member(from) : null;
    SocketMeter.assign(
        AcceptedConnection.channel(request),
        member == null ? callers.unknownPeers() : member.recorder(),
        endpoint.channel());
  }

  /** Returns the share of the budget for the body of a request that has passed {@link #check}. */
  public Share share(HttpServerRequest request, Endpoint endpoint) {
    MemberId from = PeerHeaders.from(request.requestHeaders());
    return endpoint.access() == Endpoint.Access.CLUSTER && from != null && callers.isMember(from)
        ? Share.MEMBER_REQUEST
        : Share.UNKNOWN;
  }

  /** Returns the sender of a POST. Adds an unknown one as a remote if it sent its id and URLs. */
  public Caller caller(HttpServerRequest request) {
    HttpHeaders headers = request.requestHeaders();
    MemberId from = PeerHeaders.from(headers);
    if (from == null) {
      return new Caller(null, null, callers.unknownPeers());
    }
    callers.learnRemote(from, PeerHeaders.peerUrls(headers));
    KnownCaller member = callers.member(from);
    PeerRecorder recorder = member == null ? callers.unknownPeers() : member.recorder();
    // This request may be the one that has made its sender known.
    SocketMeter.reassign(AcceptedConnection.channel(request), recorder);
    return new Caller(from, member, recorder);
  }

  private void checkVersion(HttpHeaders headers, @Nullable MemberId from) {
    ProtocolVersion remote = PeerHeaders.serverVersion(headers);
    ProtocolVersion remoteMin = PeerHeaders.minClusterVersion(headers);
    ProtocolVersion min = ProtocolVersion.MIN_CLUSTER;
    if (remote.compareMajorMinor(min) < 0
        || remoteMin.compareMajorMinor(config.serverVersion()) > 0) {
      otherVersion.warn(
          log,
          "{}: refused {}: incompatible version {} with minimum {} (expected: at least {}, and a"
              + " minimum of at most {})",
          config.id(),
          from,
          remote,
          remoteMin,
          min,
          config.serverVersion());
      throw new Refusal(HttpResponseStatus.PRECONDITION_FAILED, PeerHeaders.INCOMPATIBLE_VERSION);
    }
  }

  private void checkCluster(HttpHeaders headers, @Nullable MemberId from) {
    String clusterId = PeerHeaders.clusterId(headers);
    if (!clusterId.equals(config.clusterId().toString())) {
      otherCluster.warn(
          log,
          "{}: refused {}: cluster id \"{}\" (expected: {})",
          config.id(),
          from,
          clusterId,
          config.clusterId());
      throw new Refusal(HttpResponseStatus.PRECONDITION_FAILED, PeerHeaders.CLUSTER_ID_MISMATCH);
    }
  }
}
