// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import io.raftwire.CheckReturnValue;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientPort;
import io.raftwire.group.ClientRecorder;
import io.raftwire.http.client.internal.FeedShare;
import io.raftwire.http.client.internal.FloodLimiter;
import io.raftwire.http.client.internal.Gate;
import io.raftwire.http.client.internal.GroupHandler;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.server.Endpoint;
import io.raftwire.http.internal.server.Listeners;
import io.raftwire.http.internal.server.Quota;
import io.raftwire.http.internal.server.ReceiveBudget;
import io.raftwire.http.internal.server.Refusal;
import io.raftwire.http.internal.server.RequestGuard;
import io.raftwire.http.internal.server.Router;
import io.raftwire.http.internal.server.TransportResources;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.RecorderGuard;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.linkage.Linkage;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.util.context.ContextView;

/**
 * Serves commands, queries, watches and, if allowed, feeds over HTTP, to a {@link
 * RaftHttpConnector} or to {@code curl}, and nothing else. Its event loops and its limits are
 * separate from those of the peer port. If other machines can reach it, it needs {@linkplain
 * Builder#tls a secret or client certificates}, or TLS and an {@link Authenticator}. Without an
 * {@link ClientPort.Authorizer}, every client that passes those may read and write all groups.
 *
 * <h2>Credentials that change</h2>
 *
 * <p>A required certificate that has expired, or that reloaded files no longer trust, loses its
 * exchanges and watches within about a second. Credentials that the authenticator no longer accepts
 * lose their watches within about 5 s. Both are denied at the next HTTP request. The watches of an
 * exchange must belong to the principal of its latest token. A {@code RaftClient} with renewed
 * credentials continues on a new connection. Its exchange survives the rotation of a secret.
 *
 * <p>All other changes take effect at the max age, which is 9 to 11 minutes. They include the
 * authorizer's rules for a running watch or feed, the contexts of {@link PeerTls#update}, and the
 * expiry of an optional certificate. At that age, a {@code RaftClient} moves to a new exchange
 * without failing a request or a watch, and any other connection is closed after its next request.
 * A single watch terminates with {@code NOT_RUNNING}, unless it has neither a certificate nor an
 * {@code Authorization} header. Such an anonymous watch is never checked again.
 *
 * <h2>What a client can learn and do</h2>
 *
 * <p>Every client that passes TLS learns the members' client URLs. Every authenticated client also
 * learns which groups exist, with their leaders and indexes. It can wake an idle group, because
 * closing a session needs no permission. Raftwire's errors show no paths and no peer URLs.
 *
 * <p>All anonymous clients share their request ids with each other and with the hosts' handles, and
 * count as one principal for sessions. An authorized client can displace other principals' request
 * ids once those are 30 s old, or fill the group's memory for ids so that new ones are refused. One
 * pair of principals in 255 shares its capacity for sessions.
 *
 * <p>To keep web pages out, the port refuses a request with an {@code Origin} header or with the
 * content type of a form.
 *
 * <h2>Limits</h2>
 *
 * <p>One principal gets at most three quarters of each limit, and several leave a part to the next
 * one. An anonymous connection counts as a principal of its own. At a limit, a request gets {@code
 * HOST_OVERLOADED}, and a {@code RaftClient} tries another host.
 *
 * <p>The pages of all feeds take at most half of {@link Builder#memoryBytes}, whatever their
 * principals, and feeds wait for that memory in turn. Meanwhile, the port closes each connection
 * that has left a page unread for 2 s. Its subscriber can resume.
 *
 * <p>A forwarded request is charged to the host that forwards it. So a principal that may watch a
 * group can fill the limits for forwarded requests on that group's hosts, through several others.
 *
 * <p>The port closes an exchange that leaves more than 256 refusals unread. All connections
 * together may leave one refusal unread for each KiB of {@link Builder#memoryBytes}, and at least
 * 512. Once they do, each connection may leave only 8. An exchange may use 64 sessions within 500
 * ms. Until it has carried an authorized request, the port reads a flood of its frames slowly.
 *
 * <p>A load balancer may reuse a connection. So the connection counts as a new one after a request
 * of another principal, a health check or an invalid request.
 *
 * <p>TLS handshakes are admitted one after the other. Each has 5 s from its admission, and a caller
 * has 5 s for its first byte.
 *
 * <p>A host lets 4,096 single requests wait for a replica, for example during an election. Further
 * ones fail at once with 503 if no replica is ready. Immutable.
 */
public final class RaftHttpClientPort implements ClientPort {

  private static final Logger log = LoggerFactory.getLogger(RaftHttpClientPort.class);

  // A DNS name, a URI and an IP address. A directory name could equal another client's subject.
  private static final Set<?> PRINCIPAL_NAME_TYPES = Set.of(2, 6, 7);

  /**
   * Names the principal of a request. Request ids, sessions and the shares of the limits belong to
   * that name, so it must stay the same when the client renews its token or its certificate.
   */
  @FunctionalInterface
  public interface Authenticator {

    /**
     * Returns the principal's name, an empty one for an anonymous client, or null to deny the
     * request. It is called on an event loop for each request, and every 5 s for each connection
     * with a watch. It must not block. An exception is logged, and denies the request.
     *
     * @param certificate the client's certificate, which TLS has verified; null without one
     * @param authorization the {@code Authorization} header, which has not been verified, or null
     */
    @Nullable String authenticate(
        @Nullable X509Certificate certificate, @Nullable String authorization);
  }

  private final PeerUrl url;
  private final PeerUrls listenUrls;
  private final @Nullable PeerTls tls;
  private final Authenticator authenticator;
  private final @Nullable Authorizer authorizer;
  private final boolean hasAuthenticator;
  private final boolean trustsNetwork;
  private final boolean allowFeeds;
  private final int maxConnections;
  private final int maxWatches;
  private final long memoryBytes;
  private final Duration timeout;
  private final Duration maxAge;
  private final LogLimiter authenticatorWarning = new LogLimiter();

  private RaftHttpClientPort(Builder builder) {
    this.url = builder.url;
    this.listenUrls =
        builder.listenUrl == null
            ? Listeners.defaultUrls(PeerUrls.of(url))
            : PeerUrls.of(builder.listenUrl);
    this.tls = builder.tls;
    this.authorizer = builder.authorizer;
    this.maxConnections = builder.maxConnections;
    this.authenticator = Objects.requireNonNullElse(builder.authenticator, byCertificate(tls));
    this.hasAuthenticator = builder.authenticator != null;
    this.trustsNetwork = builder.allowUnauthenticated;
    this.allowFeeds = builder.allowFeeds;
    this.maxWatches = builder.maxWatches;
    this.memoryBytes = builder.memoryBytes;
    this.timeout = builder.timeout;
    this.maxAge = builder.maxAge;
    // The port would otherwise serve in plain text, although its owner has asked for TLS.
    if (tls != null && !listenUrls.urls().get(0).secure()) {
      throw new IllegalArgumentException(
          "client URL: " + listenUrls + " (expected: https, because tls is set)");
    }
    if (tls != null && tls.sharesSecret() && hasAuthenticator) {
      throw new IllegalArgumentException(
          "authenticator: set for a port with a secret, or with its PEM files (expected: a port with a certificate of its own); each holder of the secret could pose as the port, and read the tokens of the others");
    }
    config(MemberId.of(1)).build(); // Validates the other settings.
  }

  // Each holder of a secret can issue a certificate with any name.
  private static Authenticator byCertificate(@Nullable PeerTls tls) {
    boolean named = tls != null && !tls.sharesSecret();
    return (certificate, authorization) ->
        named && certificate != null ? principalOf(certificate) : "";
  }

  /**
   * Returns a port without TLS and without an authorizer, like {@code builder(url).build()}. Its
   * URL must be on a loopback address, or a socket file.
   */
  public static RaftHttpClientPort at(String url) {
    return builder(url).build();
  }

  /**
   * Returns a builder.
   *
   * @param url where clients reach this process, such as {@code https://a:2379}. Port 0 is replaced
   *     by the one that is bound.
   * @throws IllegalArgumentException if the URL is invalid
   */
  public static Builder builder(String url) {
    return new Builder(PeerUrl.parse(url));
  }

  private RaftHttpConfig.Builder config(MemberId id) {
    RaftHttpConfig.Builder config =
        RaftHttpConfig.builder(id, ClusterId.of(0))
            .listenUrls(listenUrls)
            .allowUnauthenticated(trustsNetwork || (hasAuthenticator && tls != null))
            .linkTimeout(timeout)
            .maxConnections(maxConnections);
    // Clients are behind NAT and proxies, so their certificates do not name their addresses.
    return tls == null ? config : config.tls(tls.withClientAddressVerification(false));
  }

  @Override
  public boolean allowsFeeds() {
    return allowFeeds;
  }

  @CheckReturnValue
  @Override
  public Mono<Listener> bind(Context context) {
    // The resources read files when they are created.
    return Flux.deferContextual(owner -> Linkage.<Listener>guard(() -> open(context, owner)))
        .singleOrEmpty()
        .subscribeOn(TransportThreads.WORKERS);
  }

  private Disposable keepApartFromPeers(ContextView owner) {
    try {
      return tls != null && owner.getOrDefault(PEER_TRUST, null) instanceof PeerTls peers
          ? peers.keepApartFrom(tls)
          : () -> {};
    } catch (IllegalArgumentException e) {
      throw new RaftwireException("cannot listen on " + listenUrls + ": " + e.getMessage(), e);
    }
  }

  private Mono<Listener> open(Context context, ContextView owner) {
    MemberId id = context.id();
    RaftHttpConfig config =
        config(id).recorder(context.recorder()).maxMessageBytes(context.maxBodyBytes()).build();
    long bytes = memoryBytes > 0 ? memoryBytes : Gate.defaultBytes(context.maxBodyBytes());
    ClientRecorder requests =
        RecorderGuard.of(
            ClientRecorder.class, context.requests(), ClientRecorder.NONE, url.toString());
    Quota memory = new Quota(bytes);
    Gate gate =
        new Gate(
            principal -> context.services().of(principal, authorizer),
            this::authenticate,
            tls == null ? channel -> 0 : tls::proveSecret,
            new Quota(maxConnections),
            new Quota(maxWatches),
            memory,
            new FeedShare(memory),
            Gate.refusalsFor(bytes),
            new FloodLimiter(System::nanoTime),
            context.maxBodyBytes(),
            requests,
            timeout,
            maxAge);
    Map.of(
            Resource.CONNECTIONS,
            gate.connections(),
            Resource.WATCHES,
            gate.watches(),
            Resource.BYTES,
            gate.bytes())
        .forEach((resource, quota) -> requests.limit(resource, quota::used, quota.limit()));
    TransportResources resources =
        TransportResources.create(config, "", new ReceiveBudget(gate.bytes()));
    PeerRecorder recorder = config.recorder().unknownPeers(id);
    RequestGuard guard =
        new RequestGuard(config, () -> recorder, resources.connector(), PeerChannel.CLIENT);
    Consumer<HttpServerRequest> check =
        request -> {
          guard.checkTrust(request);
          refuseRebinding(request);
        };
    Map<Endpoint, Endpoint.Handler> handlers =
        Stream.of(Endpoint.CLIENT, Endpoint.CLIENT_EXCHANGE)
            .collect(Collectors.toMap(at -> at, at -> new GroupHandler(at, gate, check)));
    AtomicBoolean closing = new AtomicBoolean();
    Router router = new Router(resources, closing::get, guard, handlers);
    Listeners listeners = new Listeners(resources, guard);
    Disposable separation = keepApartFromPeers(owner);
    // The owner's recorder has one figure for the expiry, which is that of the peer certificate.
    Disposable certificates = tls == null ? () -> {} : tls.watch(id, TransportRecorder.noop());
    Mono<Void> close =
        Flux.concatDelayError(
                Mono.fromRunnable(() -> closing.set(true)),
                Mono.fromRunnable(certificates::dispose),
                Mono.fromRunnable(separation::dispose),
                listeners.unbind(),
                listeners.close(),
                resources.connector().close(),
                resources.loops().close())
            .then()
            .cache();
    return resources
        .connector()
        .loopsStarted()
        .then(listeners.bind(router::handle))
        .map(
            bound -> {
              boolean ephemeral = url.socketPath().isEmpty() && url.port() == 0;
              PeerUrl reached = ephemeral ? url.withPort(bound.urls().get(0).port()) : url;
              log.info(
                  "{}: serving clients at {}, listening on {}", id, reached, listeners.addresses());
              return new Listener(reached, close);
            })
        .onErrorResume(cause -> close.onErrorComplete().then(Mono.error(cause)));
  }

  /**
   * Keeps web pages from the feeds of a port whose only protection is its loopback address. A page
   * can point its own name there, and its GET then has no {@code Origin} that would be refused.
   */
  private void refuseRebinding(HttpServerRequest request) {
    if (tls != null || hasAuthenticator || trustsNetwork || !request.uri().contains("/applied")) {
      return;
    }
    String host = request.requestHeaders().get("Host", "localhost").replaceFirst(":\\d*$", "");
    if (!host.equalsIgnoreCase("localhost")
        && !host.equalsIgnoreCase(url.host())
        && NetUtil.createByteArrayFromIpAddressString(host) == null) {
      throw new Refusal(
          HttpResponseStatus.FORBIDDEN,
          "Host: another name (expected: localhost or an IP address, since the port has no authentication); behind a proxy, replace that header, or set an authenticator");
    }
  }

  private @Nullable String authenticate(
      @Nullable X509Certificate certificate, @Nullable String authorization) {
    try {
      return authenticator.authenticate(certificate, authorization);
    } catch (Throwable e) {
      // The message may quote the client's credentials.
      authenticatorWarning.warn(
          log, "{}: denied a request: the authenticator threw {}", url, e.getClass().getName());
      log.debug("{}: the authenticator failed", url, e);
      return null;
    }
  }

  private static @Nullable String principalOf(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    if (!subject.isEmpty()) {
      return subject;
    }
    // An empty name would make all such clients anonymous, so they would share their request ids.
    try {
      String names =
          Stream.ofNullable(certificate.getSubjectAlternativeNames())
              .flatMap(Collection::stream)
              .filter(typeAndName -> PRINCIPAL_NAME_TYPES.contains(typeAndName.get(0)))
              .map(typeAndName -> String.valueOf(typeAndName.get(1)))
              .sorted()
              .collect(Collectors.joining(" "));
      return names.isEmpty() ? null : names;
    } catch (CertificateParsingException unreadable) {
      return null;
    }
  }

  /** The settings of a client port. Not thread-safe. */
  public static final class Builder {
    private final PeerUrl url;
    private @Nullable PeerUrl listenUrl;
    private @Nullable PeerTls tls;
    private @Nullable Authorizer authorizer;
    private @Nullable Authenticator authenticator;
    private boolean allowUnauthenticated;
    private boolean allowFeeds;
    private int maxConnections = Gate.defaultMaxConnections();
    private int maxWatches = Gate.defaultMaxWatches();
    private long memoryBytes;
    private Duration timeout = Duration.ofSeconds(5);
    private Duration maxAge = Duration.ofMinutes(10);

    private Builder(PeerUrl url) {
      this.url = url;
    }

    /**
     * Sets where to listen. By default that is the port's URL, with all addresses in the place of a
     * host name.
     *
     * @throws IllegalArgumentException if the URL is invalid
     */
    public Builder listenUrl(String url) {
      this.listenUrl = PeerUrl.parse(url);
      return this;
    }

    /**
     * Sets the secret of an https port, or its certificate and which client certificates it
     * requires. A client's address is not compared with its certificate. Files are reloaded.
     *
     * <p>Use another secret or CA than for the peers. The node or host does not start if a client's
     * certificate would also pass at its peer port. With {@link PeerTls#of}, that check needs the
     * list of trusted CAs.
     */
    public Builder tls(PeerTls tls) {
      this.tls = Objects.requireNonNull(tls, "tls");
      return this;
    }

    /**
     * Sets who sends a request. By default the principal is the subject of the client's
     * certificate, such as {@code CN=alice}, and a client without one, or with a secret, is
     * anonymous. A certificate with an empty subject (RFC 5280, section 4.1.2.6) is named by its
     * DNS names, URIs and addresses, sorted and separated by spaces. A certificate without any of
     * them is denied.
     *
     * <p>For other machines, the port also needs {@link #tls} with a certificate of its own, or
     * {@link #allowUnauthenticated}. A secret is refused, because each holder can pose as the port.
     */
    public Builder authenticator(Authenticator authenticator) {
      this.authenticator = Objects.requireNonNull(authenticator, "authenticator");
      return this;
    }

    /**
     * States that the network admits only trusted clients, as a firewall or a service mesh can.
     * Default: false, so that a port which other machines can reach is not bound without a secret,
     * required client certificates, or an authenticator with TLS.
     */
    public Builder allowUnauthenticated(boolean allow) {
      this.allowUnauthenticated = allow;
      return this;
    }

    /**
     * Sets whether clients may subscribe to feeds. Default: false, because a feed shows the
     * commands of all callers. The authorizer sees each feed as a request of the kind {@code FEED}.
     */
    public Builder allowFeeds(boolean allow) {
      this.allowFeeds = allow;
      return this;
    }

    /** Sets which requests are served; by default, all. Feeds also need {@link #allowFeeds}. */
    public Builder authorizer(Authorizer authorizer) {
      this.authorizer = Objects.requireNonNull(authorizer, "authorizer");
      return this;
    }

    /**
     * Sets the limit of connections that have carried an authorized request, above 0. As many other
     * connections may be open, of which the longest idle one is closed for a new one. The default
     * is one per 128 KiB of heap, from 1,024 to 16,384.
     */
    public Builder maxConnections(int connections) {
      this.maxConnections = connections;
      return this;
    }

    /**
     * Sets the limit of watches and feeds together, above 0. The default is one per 32 KiB of heap,
     * from 1,024 to 65,536.
     */
    public Builder maxWatches(int watches) {
      this.maxWatches = (int) positive("maxWatches", watches);
      return this;
    }

    /**
     * Sets the bytes for pending requests, and for results and values that are not written yet. A
     * larger command is refused. A command with a larger result gets {@code RESULT_UNAVAILABLE}.
     * The default is an eighth of the heap, and at least twice the largest command. Sessions and
     * stored results count towards the memory of the node or the host instead.
     */
    public Builder memoryBytes(long bytes) {
      this.memoryBytes = positive("memoryBytes", bytes);
      return this;
    }

    private static long positive(String name, long value) {
      if (value <= 0) {
        throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
      }
      return value;
    }

    // For tests. The connectors retire their idle connections after the default.
    Builder timeout(Duration timeout) {
      this.timeout = timeout;
      return this;
    }

    // For tests.
    Builder maxAge(Duration maxAge) {
      this.maxAge = maxAge;
      return this;
    }

    /**
     * Returns the port, which its node or host binds.
     *
     * @throws IllegalArgumentException if a setting is out of range, if the scheme and {@link #tls}
     *     disagree, or if there are both a secret and an authenticator
     */
    public RaftHttpClientPort build() {
      return new RaftHttpClientPort(this);
    }
  }
}
