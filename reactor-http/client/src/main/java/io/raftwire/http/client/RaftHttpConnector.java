// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client;

import io.raftwire.CheckReturnValue;
import io.raftwire.ClusterId;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrl;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupSpan;
import io.raftwire.http.client.internal.GroupClient;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.dial.Connector;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.OwnLoops;
import io.raftwire.http.internal.server.Endpoint;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.internal.RecorderGuard;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/**
 * Connects a client to {@linkplain RaftHttpClientPort client ports}. It has one long-lived exchange
 * with each URL, which carries all commands, queries and watches. An exchange fails after 2.5 s
 * without a keepalive, and is closed after a minute without a request, or at the max age that the
 * port sets. That terminates its watches with {@code NOT_RUNNING}, so that the caller resumes them.
 * If a host name has several addresses, it starts at a random one, and uses the next one after a
 * failure. It observes {@link GroupConnector#MAX_WAIT}. Beyond 8,192 pending commands and queries
 * for one group, it refuses them as {@code OVERLOADED}; a client's burst of commands counts as one.
 * Thread-safe; signals on event loops.
 */
public final class RaftHttpConnector implements GroupConnector {

  // A client is not a member, so it has no id.
  private static final MemberId NO_ID = MemberId.of(0);

  private final Connector connector;
  private final GroupClient client;
  private final ClientRecorder tracer;
  private final boolean duplex;
  private final Disposable certificates;
  private final Mono<Void> closeLoops;

  private RaftHttpConnector(Builder builder) {
    PeerTls tls = builder.tls;
    if (tls != null && tls.sharesSecret() && builder.authorization != null) {
      throw new IllegalArgumentException(
          "authorization: set for a connector with a secret, or with its PEM files (expected: one that trusts the CA of the ports); each holder of the secret could pose as a port, and read the token");
    }
    // The requests carry no ids, so these are placeholders.
    RaftHttpConfig.Builder settings = RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(0));
    LoopResources given = builder.loops;
    LoopResources loops =
        given != null ? given : new OwnLoops("raftwire-client", OwnLoops.defaultThreads());
    this.closeLoops = given != null ? Mono.empty() : loops.disposeLater();
    if (given != null) {
      settings.loopResources(given);
    }
    // The application names the URLs, and needs both schemes while the client ports move to TLS.
    settings.allowUnauthenticated(true);
    RaftHttpConfig config = (tls == null ? settings : settings.tls(tls)).build();
    PeerRecorder recorder = builder.recorder.unknownPeers(NO_ID);
    this.connector = new Connector(config, new PeerHeaders(config, ""), loops);
    this.client =
        new GroupClient(
            Endpoint.CLIENT_EXCHANGE,
            connector,
            new GroupClient.Sender(
                recorder,
                url -> recorder,
                headers -> {},
                builder.authorization == null ? () -> null : builder.authorization,
                tls == null ? channel -> 0 : tls::proveSecret),
            builder.duplex,
            config.linkTimeout());
    this.tracer = builder.tracer;
    this.duplex = builder.duplex;
    this.certificates = tls == null ? () -> {} : tls.watch(NO_ID, builder.recorder);
  }

  /** Returns a connector with the defaults. It verifies an https URL with the platform's trust. */
  public static RaftHttpConnector create() {
    return builder().build();
  }

  /** Returns a builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  @CheckReturnValue
  @Override
  public Flux<GroupResponse> exchange(PeerUrl url, GroupRequest request) {
    return GroupSpan.around(
            tracer, PeerChannel.CLIENT, Direction.SEND, one -> client.exchange(url, one))
        .exchange(request);
  }

  /**
   * With a tracer, each command needs a span and headers of its own.
   *
   * @hidden
   */
  @InternalApi
  @Override
  public boolean sendsBursts() {
    return duplex && ClientRecorder.NONE.equals(tracer);
  }

  @CheckReturnValue
  @Override
  public Mono<Void> close() {
    return Flux.concatDelayError(
            Mono.fromRunnable(certificates::dispose), connector.close(), closeLoops)
        .then();
  }

  /** The settings of a connector. Not thread-safe. */
  public static final class Builder {
    private @Nullable PeerTls tls;
    private @Nullable LoopResources loops;
    private @Nullable Supplier<String> authorization;
    private boolean duplex = true;
    private ClientRecorder tracer = ClientRecorder.NONE;
    private TransportRecorder recorder = TransportRecorder.noop();

    private Builder() {}

    /** Sets the secret, or the trust and the certificate, for https URLs. Files are reloaded. */
    public Builder tls(PeerTls tls) {
      this.tls = Objects.requireNonNull(tls, "tls");
      return this;
    }

    /**
     * Sets the source of each request's {@code Authorization} header. It is called on an event
     * loop, and must not block. If it throws, the request is not sent.
     */
    public Builder authorization(Supplier<String> authorization) {
      this.authorization = Objects.requireNonNull(authorization, "authorization");
      return this;
    }

    /**
     * Sets whether all requests to a URL share one exchange; by default they do. Turn it off behind
     * a proxy that buffers the body of a request. Each request is then a POST of its own, which is
     * several times slower, and each watch occupies a connection. The commands and queries of all
     * groups then share 512 connections per URL, so a stalled group can delay the others. Up to
     * 8,192 requests wait for those connections. A cancelled request keeps its place and costs a
     * connection, so an overloaded client recovers only once its callers back off.
     */
    public Builder duplex(boolean enabled) {
      this.duplex = enabled;
      return this;
    }

    /** Sets the event loops, which the caller disposes; by default, the connector has its own. */
    public Builder loopResources(LoopResources loops) {
      this.loops = Objects.requireNonNull(loops, "loops");
      return this;
    }

    /** Sets the recorder, which gets the bytes as those of the unknown peers of member 0. */
    public Builder recorder(TransportRecorder recorder) {
      this.recorder = TransportRecorder.safe(Objects.requireNonNull(recorder, "recorder"));
      return this;
    }

    /**
     * Sets the recorder that starts the {@link GroupSpan} of each request; by default, none. With
     * one, a client sends each command as a request of its own, which lowers its max rate.
     */
    public Builder tracer(ClientRecorder tracer) {
      Objects.requireNonNull(tracer, "tracer");
      this.tracer = RecorderGuard.of(ClientRecorder.class, tracer, ClientRecorder.NONE, "client");
      return this;
    }

    /**
     * Returns a connector, which the caller closes. Reads the system's DNS configuration.
     *
     * @throws IllegalArgumentException if there are both a secret and an {@link #authorization}
     */
    public RaftHttpConnector build() {
      return new RaftHttpConnector(this);
    }
  }
}
