// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.control;

import com.google.protobuf.ByteString;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.dial.Connector;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.OwnLoops;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/**
 * A {@link ControlClient} that needs no transport, as for the admin tool or a member that joins.
 * Its connections and its thread exist only while it has requests or is retained. Thread-safe.
 */
public final class StandaloneClient {

  private record Lease(ControlClient client, Mono<Void> release) {}

  private final RaftHttpConfig config;
  private final PeerRecorder recorder;

  // Guarded by this.
  private int references;
  private @Nullable ControlClient client;
  private Mono<Void> close = Mono.empty();

  /** Creates a client with the TLS settings, event loops and dial timeout of a configuration. */
  public StandaloneClient(RaftHttpConfig config, PeerRecorder recorder) {
    this.config = config;
    this.recorder = recorder;
  }

  /**
   * Keeps the connections and the thread between requests.
   *
   * @return releases the reference on the first subscription. If it is the last one, completes when
   *     the connections are closed and the thread has terminated.
   */
  public Mono<Void> retain() {
    return acquire().release();
  }

  /** Sends a request, and releases its reference before it completes or fails. */
  public Flux<ByteString> request(PeerUrl url, ByteString request) {
    return Flux.usingWhen(
            Mono.fromSupplier(this::acquire),
            lease -> lease.client().request(url, request),
            Lease::release)
        .doOnDiscard(Lease.class, lease -> lease.release().subscribe());
  }

  private synchronized Lease acquire() {
    if (client == null) {
      LoopResources given = config.loopResources();
      LoopResources loops = given != null ? given : new OwnLoops("raftwire-control", 1);
      Connector connector = new Connector(config, new PeerHeaders(config, ""), loops);
      client = new ControlClient(connector, recorder);
      close =
          connector
              .close()
              .onErrorComplete()
              .then(given != null ? Mono.empty() : loops.disposeLater());
    }
    references++;
    return new Lease(client, Mono.defer(this::release).cache());
  }

  private synchronized Mono<Void> release() {
    if (--references > 0) {
      return Mono.empty();
    }
    client = null;
    return close;
  }
}
