// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.CheckReturnValue;
import io.raftwire.ClusterId;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent;
import io.raftwire.TransportStoppedException;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.internal.GroupClient;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.control.ControlClient;
import io.raftwire.http.internal.control.ControlHandler;
import io.raftwire.http.internal.netty.EventLoops;
import io.raftwire.http.internal.probe.Prober;
import io.raftwire.http.internal.server.Endpoint;
import io.raftwire.http.internal.server.Listeners;
import io.raftwire.http.internal.server.RequestGuard;
import io.raftwire.http.internal.server.Router;
import io.raftwire.http.internal.server.TransportLifecycle;
import io.raftwire.http.internal.server.TransportResources;
import io.raftwire.http.internal.stream.StreamLoops;
import io.raftwire.http.multiplex.internal.HostEndpoints;
import io.raftwire.http.multiplex.internal.HostLinks;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.util.context.Context;

/**
 * A {@link MultiplexTransport} over HTTP/1.1, which connects the hosts of many Raft groups.
 *
 * <pre>{@code
 * RaftHost.builder(...).transport(HttpMultiplexTransport::create)
 * }</pre>
 *
 * <p>Each pair of hosts has four connections. The transport does not serve etcd's endpoints, so a
 * group with Go members needs a {@link RaftHttpTransport} of its own. Each host has its own id, and
 * a second process with the id of a connected host gets status 409. A host that passes the TLS
 * checks is trusted for all groups.
 *
 * <p>The groups take turns by bytes. A small append can wait for one large message of another
 * group, but heartbeats and votes have their own stream. There is no pipeline, so a link counts as
 * down while a firewall blocks either host's port. A malformed frame closes its connection. An
 * invalid message is dropped and counted, and its stream continues. In the meters, a peer is a
 * host.
 */
public final class HttpMultiplexTransport implements MultiplexTransport {

  private final RaftHttpConfig config;
  private final ControlClient client;
  private final GroupClient forwarder;
  private final HostLinks hosts;
  private final Router router;
  private final TransportLifecycle lifecycle;
  private volatile GroupService service =
      request ->
          Flux.just(
              GroupResponse.failure(
                  GroupResponse.Status.NOT_RUNNING, false, "this host serves no requests"));

  /**
   * Creates a transport for many Raft groups with the default settings and cluster id 1; as a
   * method reference, a {@link MultiplexTransport.Factory}. It opens no socket until it is started,
   * and serves {@code /raftwire/groups/v2/} instead of etcd's endpoints. Control requests are
   * served as {@link RaftHttpTransport#factory(Consumer)} describes.
   */
  public static MultiplexTransport create(MultiplexTransport.Context context) {
    return factory(builder -> {}).create(context);
  }

  /** Like {@link #factory(ClusterId, Consumer)}, with the cluster id of {@link #create}. */
  public static MultiplexTransport.Factory factory(Consumer<RaftHttpConfig.Builder> customizer) {
    return factory(ClusterId.of(1), customizer);
  }

  /**
   * Returns a factory of transports for many Raft groups. The host supplies the id, URLs, recorder
   * and limits.
   *
   * @param clusterId the same on all hosts that may connect to each other; unrelated to the cluster
   *     ids of the groups. The transport logs it, but it is not the id that the admin tool's {@code
   *     status} shows and that a force needs.
   * @param customizer changes other settings, such as TLS or the listen URLs; called once for each
   *     transport. The snapshot store and {@code laneBytes} are not used. {@link
   *     MultiplexTransport.Factory#create} fails if it sets {@code maxMessageBytes} below what the
   *     host needs.
   */
  public static MultiplexTransport.Factory factory(
      ClusterId clusterId, Consumer<RaftHttpConfig.Builder> customizer) {
    Objects.requireNonNull(clusterId, "clusterId");
    Objects.requireNonNull(customizer, "customizer");
    return context -> configure(context, clusterId, customizer);
  }

  private static MultiplexTransport configure(
      Context context, ClusterId clusterId, Consumer<RaftHttpConfig.Builder> customizer) {
    RaftHttpConfig.Builder builder = RaftHttpConfig.builder(context.hostId(), clusterId);
    builder.listenUrls(Listeners.defaultUrls(context.urls())).recorder(context.recorder());
    // An ephemeral port is advertised once it is bound.
    if (context.urls().urls().stream().noneMatch(url -> url.port() == 0)) {
      builder.advertisedUrls(context.urls());
    }
    return new HttpMultiplexTransport(
        TransportResources.customize(
            builder, customizer, context.maxMessageBytes(), context.electionTimeout()),
        context);
  }

  private HttpMultiplexTransport(RaftHttpConfig config, Context context) {
    TransportResources resources = TransportResources.create(config, context.clusterName());
    this.config = config;
    EventLoops loops = resources.loops();
    StreamLoops streams =
        new StreamLoops(loops::nextForStream, loops.linkScheduler(), resources.budget());
    this.hosts = new HostLinks(config, resources.connector(), streams, context.memoryBytes());
    this.client = new ControlClient(resources.connector(), hosts.unknownPeers());
    this.forwarder =
        new GroupClient(
            Endpoint.FORWARD,
            resources.connector(),
            new GroupClient.Sender(
                hosts.unknownPeers(),
                hosts::recorder,
                resources.headers()::identify,
                () -> null,
                channel -> 0),
            /* duplex= */ true,
            config.linkTimeout());
    RequestGuard guard =
        new RequestGuard(config, hosts, resources.connector(), PeerChannel.CONTROL);
    this.lifecycle = new TransportLifecycle(resources, guard, new HostService());
    HostEndpoints endpoints = new HostEndpoints(config, context, guard, hosts);
    Map<Endpoint, Endpoint.Handler> handlers =
        new HashMap<>(endpoints.handlers(request -> service.exchange(request)));
    handlers.put(Endpoint.PROBE, Prober.handler(hosts::member, () -> {}));
    handlers.put(Endpoint.REPORT, (request, response, body) -> Prober.report(config, response));
    Function<ByteString, Flux<ByteString>> control = context.controlHandler();
    if (control != null) {
      handlers.put(Endpoint.CONTROL, new ControlHandler(control)::handle);
    }
    this.router = new Router(resources, lifecycle::refusesRequests, guard, handlers);
  }

  @CheckReturnValue
  @Override
  public Mono<Void> start() {
    return lifecycle.start();
  }

  @CheckReturnValue
  @Override
  public Mono<Void> stop() {
    return lifecycle.stop();
  }

  @Override
  public Optional<PeerUrls> advertisedUrls() {
    return lifecycle.advertisedUrls();
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public void markFailed() {
    hosts.markFailed();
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
  public HostPeer addPeer(MemberId host, PeerUrls urls) {
    return hosts.addPeer(host, urls);
  }

  @Override
  public void removePeer(MemberId host) {
    hosts.removePeer(host);
  }

  @Override
  public Optional<HostPeer> findPeer(MemberId host) {
    return hosts.findPeer(host);
  }

  @CheckReturnValue
  @Override
  public Flux<Frame> inbound() {
    return hosts.inbound();
  }

  @CheckReturnValue
  @Override
  public Flux<TransportEvent> events() {
    return hosts.events();
  }

  @CheckReturnValue
  @Override
  public Mono<Void> sendSnapshot(MemberId host, GroupMessage snapshot, Publisher<ByteBuf> body) {
    return hosts.sendSnapshot(host, snapshot, body);
  }

  @CheckReturnValue
  @Override
  public Flux<ByteString> request(PeerUrl url, ByteString request) {
    return Flux.defer(
        () ->
            lifecycle.state() == TransportLifecycle.State.STOPPED
                ? Flux.error(new TransportStoppedException("control request"))
                : client.request(url, request));
  }

  @Override
  public void serve(GroupService service) {
    this.service = service;
  }

  @CheckReturnValue
  @Override
  public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
    return forwarder.exchange(url, request);
  }

  private final class HostService implements TransportLifecycle.Service {

    @Override
    public BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> handler() {
      return router::handle;
    }

    @Override
    public void start() {

      hosts.start();
    }

    @Override
    public Mono<Void> stop(Duration drain) {
      return hosts.stop(drain);
    }

    @Override
    public TransportLifecycle.Dropped onClosed() {
      return hosts.complete();
    }
  }
}
