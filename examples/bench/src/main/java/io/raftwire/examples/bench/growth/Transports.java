// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportRecorder;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.multiplex.MultiplexTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Mono;

/** The transports of one trial, on loopback. Their ids count from 1. */
final class Transports implements AutoCloseable {

  private final List<RaftTransport> all = new ArrayList<>();

  /** Starts a transport with the default settings. */
  RaftHttpTransport start() {
    return start(config -> config);
  }

  RaftHttpTransport start(UnaryOperator<RaftHttpConfig.Builder> settings) {
    RaftHttpTransport transport = create(settings);
    transport.start().block();
    return transport;
  }

  /** Creates a transport, and does not start it. */
  RaftHttpTransport create(UnaryOperator<RaftHttpConfig.Builder> settings) {
    RaftHttpConfig.Builder config =
        RaftHttpConfig.builder(MemberId.of(all.size() + 1), ClusterId.of(1))
            .listenUrls(PeerUrls.of("http://127.0.0.1:0"));
    RaftHttpTransport transport = RaftHttpTransport.create(settings.apply(config).build());
    all.add(transport);
    return transport;
  }

  /** Starts the transport of a host, which may queue 32 MiB. The caller stops it. */
  static MultiplexTransport startHost(long id) {
    MultiplexTransport host =
        HttpMultiplexTransport.create(
            new MultiplexTransport.Context(
                MemberId.of(id),
                PeerUrls.of("http://127.0.0.1:0"),
                TransportRecorder.noop(),
                1 << 20,
                32 << 20,
                4,
                null,
                null,
                (from, snapshot, body) -> Mono.empty(),
                ""));
    host.start().block();
    return host;
  }

  /** Adds a peer in one direction. It stays inactive until the other transport does the same. */
  static Peer addPeer(RaftHttpTransport local, RaftHttpTransport remote) {
    local.addPeer(remote.id(), remote.advertisedUrls().orElseThrow());
    return local.peer(remote.id());
  }

  @Override
  public void close() {
    Mono.when(all.stream().map(RaftTransport::stop).toList()).block();
  }
}
