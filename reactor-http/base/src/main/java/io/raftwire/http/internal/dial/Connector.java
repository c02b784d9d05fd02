// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.LoopStarter;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/** Owns the outbound sockets of a transport: each member's clients, and the DNS resolver. */
public final class Connector {

  private final RaftHttpConfig config;
  private final PeerHeaders headers;
  private final LoopResources loops;
  private final LoopStarter starter;
  private final PeerResolver resolver;
  private final DialBudget budget = new DialBudget(System::nanoTime);

  // Includes the clients of removed members until their connections are closed.
  private final Set<HttpClients> open = ConcurrentHashMap.newKeySet();

  /** Creates a connector that connects on the given event loops. Opens no socket. */
  public Connector(RaftHttpConfig config, PeerHeaders headers, LoopResources loops) {
    this.config = config;
    this.headers = headers;
    this.loops = loops;
    this.starter = new LoopStarter(loops);
    this.resolver = new PeerResolver(loops, HttpClients.dialTimeout(config));
  }

  /** Returns clients for one member, which the caller closes when it removes the member. */
  public HttpClients newClients(PeerRecorder recorder) {
    // The senders limit their own concurrency.
    return newClients(recorder, Integer.MAX_VALUE);
  }

  /** Returns clients that have at most the given number of pooled connections to each URL. */
  public HttpClients newClients(PeerRecorder recorder, int maxPooled) {
    HttpClients clients =
        new HttpClients(
            config,
            headers,
            recorder,
            loops,
            loopsStarted(),
            resolver,
            budget,
            maxPooled,
            open::remove);
    open.add(clients);
    return clients;
  }

  /**
   * Returns those of a caller's URLs that may be dialled, or null if there are none. A caller
   * cannot make a transport with TLS dial in plain text, except while its cluster moves to mutual
   * TLS.
   */
  public @Nullable PeerUrls dialable(PeerUrls advertised) {
    boolean plain =
        config.tls() == null || (config.hasMutualTls() && config.allowsUnauthenticated());
    PeerUrl[] urls =
        advertised.urls().stream().filter(url -> url.secure() || plain).toArray(PeerUrl[]::new);
    return urls.length == 0 ? null : PeerUrls.of(urls);
  }

  /** Completes when the event loops may be used. Loops of the application are left alone. */
  public Mono<Void> loopsStarted() {
    return config.loopResources() == null ? starter.started() : Mono.empty();
  }

  public PeerResolver resolver() {
    return resolver;
  }

  /** Closes all outbound sockets. The caller creates no clients afterwards. */
  public Mono<Void> close() {
    return Flux.concatDelayError(
            Mono.fromRunnable(starter::close),
            Flux.defer(() -> Flux.fromStream(open.stream()))
                .flatMapDelayError(HttpClients::close, Integer.MAX_VALUE, 1),
            resolver.closeSockets())
        .then();
  }
}
