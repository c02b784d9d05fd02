// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http;

import io.netty.buffer.ByteBuf;
import io.raftwire.CheckReturnValue;
import io.raftwire.ClusterId;
import io.raftwire.Delivery;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.control.ControlHandler;
import io.raftwire.http.internal.dial.PeerDialer;
import io.raftwire.http.internal.netty.EventLoops;
import io.raftwire.http.internal.peer.PeerRegistry;
import io.raftwire.http.internal.peer.Remote;
import io.raftwire.http.internal.pipeline.PipelineHandler;
import io.raftwire.http.internal.probe.Prober;
import io.raftwire.http.internal.queue.StallReporter;
import io.raftwire.http.internal.remote.EventBus;
import io.raftwire.http.internal.server.Endpoint;
import io.raftwire.http.internal.server.RequestGuard;
import io.raftwire.http.internal.server.Router;
import io.raftwire.http.internal.server.TransportLifecycle;
import io.raftwire.http.internal.server.TransportLifecycle.Dropped;
import io.raftwire.http.internal.server.TransportLifecycle.State;
import io.raftwire.http.internal.server.TransportResources;
import io.raftwire.http.internal.snapshot.SnapshotHandler;
import io.raftwire.http.internal.stream.StreamHandler;
import io.raftwire.http.internal.stream.StreamLoops;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.Turns;
import io.raftwire.internal.flow.Inbox;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.http.server.HttpServerRoutes;

/**
 * A {@link RaftTransport} that speaks etcd's peer protocol (rafthttp) over HTTP/1.1.
 *
 * <pre>{@code
 * RaftHttpTransport transport =
 *     RaftHttpTransport.create(
 *         RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(0x1000))
 *             .listenUrls(PeerUrls.of("http://127.0.0.1:2380"))
 *             .build());
 * }</pre>
 *
 * <p>{@link RaftHttpConfig} describes the limits of the peer port.
 *
 * <h2>Threads</h2>
 *
 * <p>The names of the threads begin with {@code raftwire-} and the member's id. The event loops
 * {@code stream} run the streams, and the event loops {@code http} run requests. Each kind has half
 * as many threads as there are processors. One thread, {@code link}, runs the timers for
 * reconnecting and keeps the state of the links, also with {@code loopResources}.
 *
 * <h2>Callers that claim a member's id</h2>
 *
 * <p>Only a connected member's own process can replace its streams, and any other caller gets
 * status 409. A restarted member is accepted once its former streams have closed or timed out. An
 * etcd member is recognized only if it calls from the IP address at which it is dialled.
 *
 * <p>A caller that is not yet a peer announces its URL in {@code X-PeerURLs}, and could name a
 * third party's URL instead. So requests to that URL are rate-limited until a member there accepts
 * one, and the transport keeps at most 128 such callers. With mutual TLS, it dials that URL only if
 * it is {@code https} or {@code unixs}, unless {@code allowUnauthenticated} is set.
 *
 * <h2>A blocked port</h2>
 *
 * <p>A stateless firewall may drop the packets to this member's port, while the connections that
 * this member opens still work. The peers then give up their streams, but this member never sees
 * them close. It learns of that from its probes within a few link timeouts, warns once, and sends
 * over the pipeline until the port opens. A peer that merely reads slowly keeps its stream.
 *
 * <p>etcd does not report whether it reads its streams. So this member closes the streams to etcd
 * once no probe from etcd has arrived for 10 s. The probes of another etcd member can hide the
 * block. If a proxy drops etcd's probes, the streams to etcd are reopened once. A Raftwire peer of
 * version 0.1.0 does not report it either, and the streams to it stay open.
 *
 * <h2>Tracing agents</h2>
 *
 * <p>The transport creates no span for a probe. An agent that instruments Reactor Netty creates a
 * client span and a server span for each. To drop those, add this processor to the {@code traces}
 * pipeline of the OpenTelemetry Collector:
 *
 * <pre>
 * processors:
 *   filter/raft-probes:
 *     error_mode: ignore
 *     traces:
 *       span:
 *         - IsMatch(attributes["url.full"], "/raft/probing$")
 *         - attributes["url.path"] == "/raft/probing"
 * </pre>
 */
public final class RaftHttpTransport implements RaftTransport {

  /** The path at which the peer port serves this member's JSON report for dashboards. */
  public static final String REPORT_PATH = Endpoint.REPORT.path().pattern();

  // This is Reactor Netty's default.
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

  private final RaftHttpConfig config;
  private final EventLoops loops;
  private final EventBus events = new EventBus();
  private final Inbox inbox;
  private final PeerRegistry members;
  private final TransportLifecycle lifecycle;
  private final Router router;
  private final List<Consumer<? super HttpServerRoutes>> additionalRoutes =
      new CopyOnWriteArrayList<>();
  private volatile Mono<Void> afterStop = Mono.empty();

  RaftHttpTransport(RaftHttpConfig config, @Nullable ControlHandler control) {

    TransportResources resources = TransportResources.create(config, "");
    this.config = config;
    this.loops = resources.loops();
    StreamLoops streams =
        new StreamLoops(loops::nextForStream, loops.linkScheduler(), resources.budget());
    this.inbox = new Inbox(Turns.TIMED, config.laneBytes(), new StallReporter(config));
    this.members = new PeerRegistry(config, resources.connector(), streams, inbox, events);
    RequestGuard guard =
        new RequestGuard(config, members, resources.connector(), PeerChannel.CONTROL);
    this.lifecycle = new TransportLifecycle(resources, guard, new PeerService());
    StreamHandler stream = new StreamHandler(config, members, members::writer, streams);

    Map<Endpoint, Endpoint.Handler> handlers = new EnumMap<>(Endpoint.class);
    handlers.put(Endpoint.PIPELINE, new PipelineHandler(config, guard, members, inbox)::handle);
    handlers.put(Endpoint.SNAPSHOT, new SnapshotHandler(config, guard, members, inbox)::handle);
    handlers.put(Endpoint.STREAM, (request, response, body) -> stream.handle(request, response));
    handlers.put(Endpoint.PROBE, Prober.handler(members::member, members::probedByEtcd));
    handlers.put(Endpoint.REPORT, (request, response, body) -> Prober.report(config, response));
    if (control != null) {
      if (config.clusterId().value() == 0) {
        // The peers see a member that has not started, instead of one from another cluster.
        handlers.keySet().retainAll(Set.of(Endpoint.PROBE));
      }
      handlers.put(Endpoint.CONTROL, control::handle);
    }
    this.router = new Router(resources, lifecycle::refusesRequests, guard, handlers);
  }

  /**
   * Creates a transport, which opens no socket until it is started. It resolves a peer's name for
   * each connection, also from a changed hosts file. If the name servers are slow or do not know
   * the name, {@code InetAddress} resolves it, and the JVM's cache applies. A connection that
   * carries single requests is renewed after 30 s, so those requests need DNS. A stream keeps its
   * connection.
   *
   * <p>On macOS, add {@code io.netty:netty-resolver-dns-native-macos} with the classifier of your
   * processor, so that Netty uses the system's name servers.
   */
  public static RaftHttpTransport create(RaftHttpConfig config) {
    return new RaftHttpTransport(config, null);
  }

  /** Returns a factory of transports with the default settings, for a Raft node. */
  public static TransportFactory factory() {
    return factory(builder -> {});
  }

  /**
   * Returns a factory of transports for a Raft node, which supplies the ids, URLs, snapshot store
   * and recorder. Control requests are served at {@code POST /raftwire/control}, with the
   * protection of {@linkplain #addRoutes additional routes}.
   *
   * <p>The node sets {@code maxMessageBytes} to about the default, or to its {@code
   * maxCommandBytes} + 2 MiB if that is more. It also sets the {@code electionTimeout}.
   *
   * <p>Unless the customizer sets {@code listenUrls}, the node listens at its own URL. If that URL
   * has a host name other than {@code localhost} and a port other than 0, the node listens on all
   * addresses, because the name may resolve late or to another address. It then needs mutual TLS.
   *
   * @param customizer changes other settings, such as TLS or the listen URLs. It is called once by
   *     this method, for the settings of outgoing control requests, and once for each transport.
   *     {@link TransportFactory#create} fails if it replaces the snapshot store or sets {@code
   *     maxMessageBytes} below what the node needs.
   */
  public static TransportFactory factory(Consumer<RaftHttpConfig.Builder> customizer) {
    return new HttpTransportFactory(Objects.requireNonNull(customizer, "customizer"));
  }

  /**
   * Returns a function that directs an HTTP client at a peer URL as a transport does: over TCP or a
   * Unix domain socket, with TLS if the scheme requires it. Use it to call the {@linkplain
   * #addRoutes additional routes} of other members, with URIs that consist of a path. Keep the
   * function, which is thread-safe: pooled TLS connections are reused only through the same one.
   * Unlike a transport, it dials a URL without TLS even if {@code tls} is mutual, and a reload
   * closes none of its connections.
   *
   * @param client supplies all other settings, such as connection pool and timeouts
   * @param tls for {@code https} and {@code unixs} URLs; null for the platform's trust store
   */
  public static Function<PeerUrl, HttpClient> peerClients(
      HttpClient client, @Nullable PeerTls tls) {
    PeerDialer dialer = new PeerDialer(tls, HANDSHAKE_TIMEOUT);
    return url -> dialer.to(url, client);
  }

  /** Returns the configuration of this transport. */
  public RaftHttpConfig config() {
    return config;
  }

  /**
   * Returns the URLs that peers should dial: the configured advertised URLs, or else the listen
   * URLs once {@link #start} has bound them. Empty if neither is available.
   */
  public Optional<PeerUrls> advertisedUrls() {
    return lifecycle.advertisedUrls();
  }

  /**
   * Serves additional routes at the {@linkplain RaftHttpConfig#listenUrls listen URLs}, such as
   * etcd's {@code /version} and {@code /members}. Call it before {@link #start}, which invokes the
   * builders in the order they were added. {@code /raft} and the paths below it are reserved.
   *
   * <p>These routes have the same protection as the peer endpoints: validation of the request head,
   * timeouts for head and body, the connection limit, and verification of the client's certificate
   * and address. Responses carry {@code X-Etcd-Cluster-ID} and {@code X-Server-Version}; the
   * request's cluster id is not checked. A request body has at most 1 MiB, and is charged to the
   * transport's memory budget until the response is complete. Beyond either limit, the handler is
   * cancelled and the client gets 413 or 503. If the body stalls or is malformed, it terminates
   * with an error, which results in a 400 unless the handler recovers from it. Handlers run on the
   * transport's event loops and must not block.
   *
   * @throws IllegalStateException if there are no listen URLs, or the transport has been started
   */
  public void addRoutes(Consumer<? super HttpServerRoutes> builder) {
    Objects.requireNonNull(builder, "builder");
    if (config.listenUrls() == null) {
      throw new IllegalStateException("listen URLs: none (expected: at least one, to add routes)");
    }
    if (lifecycle.state() != State.NEW) {
      throw new IllegalStateException(
          "transport: " + lifecycle.state() + " (expected: NEW, to add routes)");
    }
    additionalRoutes.add(builder);
  }

  /**
   * Returns the peer endpoints, {@code /raft} and the paths below it, for mounting on an
   * application's own server. Prefer the transport's listener with {@link #addRoutes}.
   *
   * <p>The server must offer HTTP/1.1. It may also offer HTTP/2, compress responses and write an
   * access log. A stream bypasses the server's compression; see {@link
   * RaftHttpConfig.Builder#compression}. {@linkplain #stop Stop} the transport before a graceful
   * shutdown of the server, which would otherwise wait for the peers' streams until its timeout.
   * Before that, wait for the application's requests that need Raft. A Reactor Netty server shuts
   * down gracefully only if it has a {@code channelGroup}. In Spring WebFlux, mount the routes with
   * a {@code NettyRouteProvider} bean. A {@code @PreDestroy} method runs too late to stop the
   * transport.
   *
   * <p>On such a server the transport still enforces timeouts on bodies and streams, and verifies
   * the client's certificate and socket address as {@link RaftHttpConfig#tls} requires, so the
   * server must request client certificates, as {@link PeerTls#serverContext} does. Without mutual
   * TLS, a request gets 401 unless it has arrived at a loopback address or a socket file, or {@link
   * RaftHttpConfig.Builder#allowUnauthenticated} is set. A reverse proxy on the same machine also
   * arrives at a loopback address, so it must not pass {@code /raft} and {@code /raftwire}.
   *
   * <p>The transport's limits and meters begin when a request is routed to it, and end with the
   * response. So the following is left to the server:
   *
   * <ul>
   *   <li>Validating the head of that request. Reactor Netty serves an unknown version such as
   *       {@code HTTP/9.9} and a request without {@code Host}, and logs an error and responds 500
   *       to a malformed target such as {@code /raft/%zz}.
   *   <li>Timeouts for the TLS handshake, an incomplete head and an idle connection; see {@code
   *       HttpServer.idleTimeout}.
   *   <li>Limiting connections and pipelining. {@link RaftHttpConfig#maxConnections} does not
   *       apply, and no capacity is reserved for peers.
   *   <li>Authenticating the clients of the application's other routes.
   * </ul>
   */
  public Consumer<HttpServerRoutes> routes() {
    return routes ->
        routes.route(request -> Router.isPeerPath(Router.path(request).orElse("")), router::handle);
  }

  @Override
  public MemberId id() {
    return config.id();
  }

  @Override
  public ClusterId clusterId() {
    return config.clusterId();
  }

  @Override
  public long maxMessageBytes() {
    return config.maxMessageBytes();
  }

  // ---- lifecycle --------------------------------------------------------------------------------

  @Override
  public TransportRecorder recorder() {
    return config.recorder();
  }

  @CheckReturnValue
  @Override
  public Mono<Void> start() {
    return lifecycle.start();
  }

  @CheckReturnValue
  @Override
  public Mono<Void> stop() {
    return Flux.concatDelayError(lifecycle.stop(), afterStop).then();
  }

  PeerRecorder unknownPeers() {
    return members.unknownPeers();
  }

  /** Sets a last step of {@link #stop}, which must tolerate several subscriptions. */
  void afterStop(Mono<Void> step) {
    afterStop = step;
  }

  private final class PeerService implements TransportLifecycle.Service {

    private volatile int neverEmitted;

    @Override
    public BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> handler() {
      return router.with(additionalRoutes);
    }

    @Override
    public void start() {
      members.start();
    }

    @Override
    public Mono<Void> stop(Duration drain) {
      return members.stop(drain);
    }

    @Override
    public void onRequestsRefused() {
      neverEmitted = inbox.complete();
    }

    @Override
    public Dropped onClosed() {
      long unsent = events.complete();
      afterStop.onErrorComplete().subscribe(); // Even if the subscriber of stop() has cancelled.
      return new Dropped(unsent, neverEmitted);
    }
  }

  // ---- messages ---------------------------------------------------------------------------------

  @CheckReturnValue
  @Override
  public Flux<Message> inbound() {
    return inbox.inbound();
  }

  @CheckReturnValue
  @Override
  public Flux<Delivery> deliveries(Selection selection) {
    return inbox.deliveries(selection);
  }

  @CheckReturnValue
  @Override
  public Flux<TransportEvent> events() {
    return events.events();
  }

  @Override
  public SendOutcome offer(Message message) {
    Objects.requireNonNull(message, "message");
    if (lifecycle.state() != State.RUNNING) {
      return SendOutcome.STOPPED;
    }
    Remote receiver = members.find(MemberId.of(message.getTo()));
    return receiver == null ? SendOutcome.UNKNOWN_PEER : receiver.offer(message);
  }

  @CheckReturnValue
  @Override
  public Mono<Void> sendSnapshot(Message snapshot) {
    Objects.requireNonNull(snapshot, "snapshot");
    return toReceiver(snapshot, receiver -> receiver.sendSnapshot(snapshot));
  }

  @CheckReturnValue
  @Override
  public Mono<Void> sendSnapshot(Message snapshot, Publisher<ByteBuf> body) {
    Objects.requireNonNull(snapshot, "snapshot");
    Objects.requireNonNull(body, "body");
    return toReceiver(snapshot, receiver -> receiver.sendSnapshot(snapshot, body));
  }

  @CheckReturnValue
  @Override
  public Mono<Void> sendSnapshot(Message snapshot, Path body) {
    Objects.requireNonNull(snapshot, "snapshot");
    Objects.requireNonNull(body, "body");
    return toReceiver(snapshot, receiver -> receiver.sendSnapshot(snapshot, body));
  }

  private Mono<Void> toReceiver(Message snapshot, Function<Remote, Mono<Void>> transfer) {
    return Mono.defer(
            () -> {
              if (snapshot.getType() != MessageType.MsgSnap) {
                return Mono.error(
                    new IllegalArgumentException(
                        "message type: " + snapshot.getType() + " (expected: MsgSnap)"));
              }
              if (lifecycle.state() != State.RUNNING) {
                return Mono.error(new TransportStoppedException("send a snapshot"));
              }
              MemberId id = MemberId.of(snapshot.getTo());
              Remote receiver = members.find(id);
              return receiver == null
                  ? Mono.error(new UnknownPeerException(id))
                  : transfer.apply(receiver);
            })
        // The result arises on an event loop, or within a call of removePeer or stop.
        .publishOn(TransportThreads.WORKERS);
  }

  // ---- membership -------------------------------------------------------------------------------

  @Override
  public boolean addPeer(MemberId id, PeerUrls urls) {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(urls, "urls");
    return members.addPeer(id, urls);
  }

  @Override
  public boolean addRemote(MemberId id, PeerUrls urls) {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(urls, "urls");
    return members.addRemote(id, urls);
  }

  @Override
  public boolean updatePeer(MemberId id, PeerUrls urls) {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(urls, "urls");
    return members.update(id, urls);
  }

  @Override
  public boolean removePeer(MemberId id) {
    Objects.requireNonNull(id, "id");
    return members.remove(id);
  }

  @Override
  public Optional<Peer> findPeer(MemberId id) {
    Objects.requireNonNull(id, "id");
    return Optional.ofNullable(members.peer(id));
  }

  @Override
  public Collection<Peer> peers() {
    return List.copyOf(members.peers());
  }

  /**
   * {@inheritDoc} It is empty if the configuration has {@code loopResources}.
   *
   * @hidden
   */
  @InternalApi
  @Override
  public Optional<Executor> shareEventLoop() {
    return loops.share();
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public void markFailed() {
    events.markFailed();
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public Optional<Object> peerTrust() {
    return Optional.ofNullable(config.tls());
  }

  @Override
  public void removedMembers(Predicate<MemberId> removed) {
    Objects.requireNonNull(removed, "removed");
    members.removedMembers(removed);
  }
}
