// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.replica;

import io.raftwire.PeerUrl;
import io.raftwire.examples.etcd.protocol.Quirk;
import io.raftwire.examples.etcd.store.membership.JsonObject;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.ProtocolVersion;
import io.raftwire.http.tls.PeerTls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;

/**
 * Determines the version that the learner reports to members. The leader sets the cluster version
 * to the lowest one that its members report, so a fixed version would hold back an upgrade, or make
 * the leader warn about a newer member. The learner therefore reports the lowest version of the
 * other members.
 */
public final class Versions {

  private static final Logger log = LoggerFactory.getLogger(Versions.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** The body of a {@code /version} response. */
  record VersionInfo(ProtocolVersion server, String cluster) {

    String json() {
      return new JsonObject()
          .put("etcdserver", server.toString())
          .put("etcdcluster", cluster)
          .toString();
    }
  }

  private final Function<PeerUrl, HttpClient> clients;
  private final Set<Quirk> quirks = ConcurrentHashMap.newKeySet();
  private volatile VersionInfo lowest = new VersionInfo(ProtocolVersion.CURRENT, "not_decided");

  /** Creates an instance; {@code tls} is for https URLs. */
  public Versions(@Nullable PeerTls tls) {
    this.clients = RaftHttpTransport.peerClients(HttpClient.newConnection(), tls);
  }

  /** Returns the lowest reported server version and the cluster version reported with it. */
  VersionInfo lowest() {
    return lowest;
  }

  /** Returns a live view of the quirks of the lowest server version. */
  public Set<Quirk> quirks() {
    return quirks;
  }

  private void set(VersionInfo info) {
    Set<Quirk> now = Quirk.of(info.server().minor(), info.server().patch());
    quirks.addAll(now);
    quirks.retainAll(now);
    lowest = info;
  }

  /** Queries the members at these URLs; keeps the previous version if none responds. */
  Mono<Void> fetch(List<PeerUrl> peers) {
    return Flux.fromIterable(peers)
        .flatMap(this::fetch)
        .reduce((a, b) -> a.server().compareTo(b.server()) <= 0 ? a : b)
        .doOnNext(this::set)
        .then();
  }

  /** Forwards a GET request to the peers in order and returns the first successful response. */
  Mono<String> relay(List<PeerUrl> peers, String path) {
    return Flux.fromIterable(peers).concatMap(peer -> get(peer, path)).next();
  }

  private Mono<VersionInfo> fetch(PeerUrl peer) {
    return get(peer, "/version").flatMap(text -> Mono.justOrEmpty(parse(peer, text)));
  }

  private static Optional<VersionInfo> parse(PeerUrl peer, String text) {
    try {
      JsonObject json = JsonObject.parse(text);
      return Optional.of(
          new VersionInfo(
              ProtocolVersion.parse(json.string("etcdserver")), json.string("etcdcluster")));
    } catch (IllegalArgumentException e) {
      log.debug("{} returned an invalid version: {}", peer, text);
      return Optional.empty();
    }
  }

  private Mono<String> get(PeerUrl peer, String path) {
    return clients
        .apply(peer)
        .get()
        .uri(path)
        .responseSingle(
            (response, body) ->
                response.status().code() == 200
                    ? body.asString()
                    : Mono.error(new IOException("HTTP " + response.status())))
        .timeout(TIMEOUT)
        .doOnError(e -> log.debug("{}{}: {}", peer, path, e.toString()))
        .onErrorComplete();
  }
}
