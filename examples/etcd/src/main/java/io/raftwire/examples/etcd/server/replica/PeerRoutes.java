// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.replica;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.PeerUrl;
import io.raftwire.examples.etcd.api.routes.PeerRoute;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.http.server.HttpServerRoutes;

/** The endpoints besides the transport's that etcd members call at each other's peer URLs. */
record PeerRoutes(Versions versions, Supplier<String> members, Supplier<List<PeerUrl>> peers) {

  void install(HttpServerRoutes routes) {
    List.of(
            PeerRoute.get("/version", (request, response) -> json(response, version())),
            PeerRoute.get("/members", (request, response) -> json(response, members.get())),
            PeerRoute.get("/downgrade/enabled", (request, response) -> downgradeEnabled(response)))
        .forEach(route -> route.installPublic(routes));
  }

  private String version() {
    Versions.VersionInfo version = versions.lowest();
    return String.format(
        Locale.ROOT,
        "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}",
        version.server(),
        version.cluster());
  }

  /**
   * Relays the request to a voter, which has the authoritative value. A starting member may send it
   * to any peer.
   */
  private Publisher<Void> downgradeEnabled(HttpServerResponse response) {
    return versions
        .relay(peers.get(), "/downgrade/enabled")
        .map(Optional::of)
        .defaultIfEmpty(Optional.empty())
        .flatMap(
            body ->
                Mono.from(
                    body.isPresent()
                        ? text(response, body.get())
                        : response.status(HttpResponseStatus.SERVICE_UNAVAILABLE).send()));
  }

  private Publisher<Void> text(HttpServerResponse response, String text) {
    return response.header(HttpHeaderNames.CONTENT_TYPE, "text/plain").sendString(Mono.just(text));
  }

  private Publisher<Void> json(HttpServerResponse response, String text) {
    return response
        .header(HttpHeaderNames.CONTENT_TYPE, "application/json")
        .sendString(Mono.just(text));
  }
}
