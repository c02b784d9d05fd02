// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpStatusClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.ChannelOwner;
import io.raftwire.http.internal.netty.PeerPipeline;
import io.raftwire.http.internal.netty.SocketMeter;
import io.raftwire.internal.linkage.Linkage;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;
import reactor.netty.resources.LoopResources;

/**
 * The HTTP clients for one member, and the owner of all their connections. Each stream and snapshot
 * has a dedicated connection, so that bulk data never delays a heartbeat; POSTs and probes share a
 * pool.
 */
public final class HttpClients {

  private static final Duration MAX_LIFETIME = Duration.ofSeconds(30);
  // Reactor Netty keeps a cancelled request in the queue for a connection. Without a limit, callers
  // that time out and retry would fill the heap.
  private static final int MAX_WAITING = 8192;

  // A caller may advertise other URLs with each request.
  private static final int MAX_CACHED_URLS = 256;

  private final PeerHeaders headers;
  private final PeerRecorder recorder;
  private final Mono<Void> loopsStarted;
  private final ConnectionProvider pool;
  private final PeerResolver resolver;
  private final HttpClient pooled;
  private final HttpClient dedicated;
  private final PeerDialer dialer;
  private final DialGuard guard;
  // Each setting copies a client's configuration, which is too much work for every POST.
  private final Map<PeerUrl, HttpClient> pooledByUrl = new ConcurrentHashMap<>();
  private final ChannelOwner channels = new ChannelOwner();
  private final Consumer<HttpClients> onClosed;
  private final DialBudget budget;
  private final String clusterId;
  private volatile Predicate<PeerUrl> configured = url -> true;

  HttpClients(
      RaftHttpConfig config,
      PeerHeaders headers,
      PeerRecorder recorder,
      LoopResources loops,
      Mono<Void> loopsStarted,
      PeerResolver resolver,
      DialBudget budget,
      int maxPooled,
      Consumer<HttpClients> onClosed) {
    Duration dialTimeout = dialTimeout(config);
    this.headers = headers;
    this.recorder = recorder;
    this.loopsStarted = loopsStarted;
    this.resolver = resolver;
    this.onClosed = onClosed;
    this.budget = budget;
    this.clusterId = config.clusterId().toString();
    this.guard = new DialGuard(config, recorder);
    this.pool =
        ConnectionProvider.builder("raftwire-" + config.id())
            .maxConnections(maxPooled)
            .pendingAcquireMaxCount(MAX_WAITING)
            .pendingAcquireTimeout(Duration.ZERO)
            .maxIdleTime(PeerPipeline.idleTimeout(config.linkTimeout()).dividedBy(2))
            // A busy connection would keep the address of a stale DNS record for good.
            .maxLifeTime(MAX_LIFETIME)
            .lifo()
            .build();
    this.pooled = client(pool, loops, dialTimeout);
    this.dedicated = client(ConnectionProvider.newConnection(), loops, dialTimeout);
    this.dialer = new PeerDialer(config.tls(), config.linkTimeout());
  }

  static Duration dialTimeout(RaftHttpConfig config) {
    return config.linkTimeout().multipliedBy(2).dividedBy(5);
  }

  private HttpClient client(ConnectionProvider provider, LoopResources loops, Duration timeout) {
    return HttpClient.create(new QuietConnectionProvider(provider))
        .disableRetry(true)
        // Must precede runOn, which would create a resolver and cache it with the loops forever.
        .resolver(resolver)
        .runOn(loops)
        // Not next(), which would cancel the connection's later error.
        .mapConnect(connect -> loopsStarted.then(Mono.fromDirect(Linkage.guard(() -> connect))))
        .doOnChannelInit(
            (observer, channel, address) -> {
              SocketMeter.of(channel, recorder);
              channels.add(channel);
              guard.track(channel);
              channel.pipeline().addLast(new AddressTrial());
            })
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, true);
  }

  /**
   * Sets which URLs the application has given; by default, all. Any other URL is a caller's claim,
   * and the requests to it are limited until a member of the cluster accepts one.
   */
  public void configuredUrls(Predicate<PeerUrl> configured) {
    this.configured = configured;
  }

  /** Returns whether the application has given the URL; see {@link #configuredUrls}. */
  public boolean isConfigured(PeerUrl url) {
    return configured.test(url);
  }

  /** Returns a client for short requests to the URL, over pooled connections. */
  public HttpClient pooled(PeerUrl url, PeerChannel channel) {
    return to(url, counted(bare(url), channel));
  }

  /** Returns a client for one long-lived request to the URL, over a dedicated connection. */
  public HttpClient dedicated(PeerUrl url, PeerChannel channel) {
    return to(url, counted(dial(url, dedicated), channel));
  }

  /**
   * Like {@link #dedicated} or {@link #pooled}, but without the headers that identify the local
   * member.
   */
  public HttpClient anonymous(PeerUrl url, boolean longLived) {
    return counted(longLived ? dial(url, dedicated) : bare(url), PeerChannel.CONTROL);
  }

  /** Like {@link #pooled}, but the caller identifies itself and assigns the bytes of a request. */
  public HttpClient bare(PeerUrl url) {
    if (pooledByUrl.size() > MAX_CACHED_URLS) {
      pooledByUrl.clear();
    }
    return pooledByUrl.computeIfAbsent(url, key -> dial(key, pooled));
  }

  /** Returns whether {@link #close} has begun. */
  public boolean isClosed() {
    return channels.isClosed();
  }

  private HttpClient counted(HttpClient client, PeerChannel channel) {
    return client.doOnRequest(
        (request, connection) -> SocketMeter.assign(connection.channel(), recorder, channel));
  }

  private HttpClient dial(PeerUrl url, HttpClient client) {
    return guard.apply(url, dialer.to(url, client));
  }

  private HttpClient to(PeerUrl url, HttpClient client) {
    HttpClient directed = client.headers(headers::identify);
    return configured.test(url) ? directed : limited(url, directed);
  }

  private HttpClient limited(PeerUrl url, HttpClient client) {
    String address = url.socketPath().map(Object::toString).orElseGet(url::authority);
    return client
        .mapConnect(
            connect ->
                Mono.defer(
                    () ->
                        budget.tryAcquire(address)
                            ? connect
                            : Mono.error(
                                new ConnectException(
                                    "not dialled: too many requests to advertised URLs have failed"))))
        .doOnResponse(
            (response, connection) -> {
              if (response.status().codeClass() == HttpStatusClass.SUCCESS
                  && PeerHeaders.clusterId(response.responseHeaders()).equals(clusterId)) {
                budget.refund(address);
              }
            });
  }

  /** Closes every connection and connection attempt; later attempts fail. Idempotent. */
  public Mono<Void> close() {
    return channels.close().then(pool.disposeLater()).doOnTerminate(() -> onClosed.accept(this));
  }
}
