// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import java.util.function.BiFunction;
import org.reactivestreams.Publisher;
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
