// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.http.server.HttpServerRoutes;

/**
 * An HTTP route of the peer URLs, besides those of the transport.
 *
 * @param isPost whether the method is POST rather than GET
 * @param path a path template of Reactor Netty, such as {@code /members/promote/{id}}
 */
public record PeerRoute(
    boolean isPost,
    String path,
    BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> handler) {

  /** Creates a GET route. */
  public static PeerRoute get(
      String path, BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> handler) {
    return new PeerRoute(false, path, handler);
  }

  /** Creates a GET route that responds with JSON. */
  public static PeerRoute json(String path, Supplier<String> body) {
    return get(path, (request, response) -> sendJson(response, body.get()));
  }

  /** Creates a POST route. */
  public static PeerRoute post(
      String path, BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> handler) {
    return new PeerRoute(true, path, handler);
  }

  /**
   * Installs a route that is open to anyone at any time. Others need {@link AccessControl#install}.
   *
   * @throws IllegalArgumentException if {@link AccessTable} does not declare it so
   */
  public void installPublic(HttpServerRoutes routes) {
    if (rule() != AccessTable.Rule.ALWAYS) {
      throw new IllegalArgumentException(
          "route: " + path + " is " + rule() + " (expected: ALWAYS)");
    }
    install(routes, handler);
  }

  /** Sends a JSON body. */
  public static Mono<Void> sendJson(HttpServerResponse response, String json) {
    return send(response, "application/json", json);
  }

  /** Sends a plain text body. */
  public static Mono<Void> sendText(HttpServerResponse response, String text) {
    return send(response, "text/plain", text);
  }

  private static Mono<Void> send(HttpServerResponse response, String type, String body) {
    return response.header(HttpHeaderNames.CONTENT_TYPE, type).sendString(Mono.just(body)).then();
  }

  AccessTable.Rule rule() {
    return AccessTable.of(AccessTable.PEER + path);
  }

  void install(
      HttpServerRoutes routes,
      BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> guarded) {
    if (!isPost) {
      routes.get(path, guarded);
    } else {
      routes.post(path, guarded);
    }
  }
}
