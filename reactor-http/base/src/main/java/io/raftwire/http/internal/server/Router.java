// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.http.internal.netty.LateSignals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.http.server.HttpServerRoutes;

/**
 * Routes requests to the {@linkplain Endpoint endpoints} that a transport serves, within their
 * limits (rafthttp's {@code Transport.Handler}). Every request passes through here, whichever
 * server accepted it.
 */
public final class Router {

  private static final String RAFT = "/raft";
  private static final String REPORT = Endpoint.REPORT.path().pattern();

  private final TransportResources resources;
  private final BooleanSupplier refusing;
  private final RequestGuard guard;
  private final Map<Endpoint, Endpoint.Handler> handlers;

  public Router(
      TransportResources resources,
      BooleanSupplier refusing,
      RequestGuard guard,
      Map<Endpoint, Endpoint.Handler> handlers) {
    this.resources = resources;
    this.refusing = refusing;
    this.guard = guard;
    this.handlers = Map.copyOf(handlers);
  }

  public static boolean isPeerPath(String path) {
    return path.equals(RAFT) || path.startsWith(RAFT + "/") || path.equals(REPORT);
  }

  /**
   * Returns the path, unless the target is malformed, for which Reactor Netty would log an error.
   */
  public static Optional<String> path(HttpServerRequest request) {
    try {
      return Optional.of(request.fullPath());
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Serves the endpoints only. */
  public Publisher<Void> handle(HttpServerRequest request, HttpServerResponse response) {
    return admit(
        request, response, connection -> route(request, response, Mono.error(Router::notFound)));
  }

  /** Returns a handler that serves the endpoints, and the given routes at all other paths. */
  public BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> with(
      List<Consumer<? super HttpServerRoutes>> additionalRoutes) {
    HttpServerRoutes routes = HttpServerRoutes.newRoutes();
    additionalRoutes.forEach(builder -> builder.accept(routes));
    routes.route(request -> true, (request, response) -> Mono.error(notFound()));
    return (request, response) ->
        admit(
            request,
            response,
            connection ->
                route(
                    request,
                    response,
                    Mono.defer(() -> additional(routes, connection, request, response))));
  }

  /** Applies the TLS checks and the shutdown, and converts every {@link Refusal} to a response. */
  private Mono<Void> admit(
      HttpServerRequest request,
      HttpServerResponse response,
      Function<AcceptedConnection, Mono<Void>> endpoint) {
    return Mono.defer(
            () -> {
              if (refusing.getAsBoolean()) {
                response.keepAlive(false);
                throw new Refusal(HttpResponseStatus.SERVICE_UNAVAILABLE, "member is stopping");
              }
              if (path(request).isEmpty()) {
                throw new Refusal(HttpResponseStatus.BAD_REQUEST, "invalid request target");
              }
              AcceptedConnection connection =
                  AcceptedConnection.of(
                      request, resources.config().linkTimeout(), resources.budget());
              guard.checkTrust(request);
              resources.headers().identifyResponse(response.responseHeaders());
              // Completing would send a 200. Closing the rejected connection cancels the request.
              return guard
                  .checkAddress(connection.channel())
                  .flatMap(accepted -> accepted ? endpoint.apply(connection) : Mono.never());
            })
        .onErrorResume(
            Refusal.class,
            refusal -> {
              Endpoint at = path(request).map(Endpoint::at).orElse(null);
              Endpoint.Handler handler = at == null ? null : handlers.get(at);
              if (handler != null) {
                handler.label(refusal, refusing.getAsBoolean(), request, response);
              }
              return refusal.respond(request, response);
            })
        .contextWrite(LateSignals.context());
  }

  private Mono<Void> additional(
      HttpServerRoutes routes,
      AcceptedConnection connection,
      HttpServerRequest request,
      HttpServerResponse response) {
    if (isPeerPath(request.fullPath())) {
      throw notFound();
    }
    Mono<Void> application =
        Mono.defer(() -> Mono.fromDirect(routes.apply(request, response)))
            // The client is at fault, but Reactor Netty would log an error and send a 500.
            .onErrorMap(
                cause -> connection.isAbandoned() && !response.hasSentHeaders(),
                cause -> new Refusal(HttpResponseStatus.BAD_REQUEST, "error reading body"));
    return serve(
            Endpoint.ADDITIONAL,
            request,
            body -> Mono.firstWithSignal(body.supervise(), application))
        .onErrorResume(
            cause -> cause instanceof Refusal && response.hasSentHeaders(),
            cause ->
                Mono.fromRunnable(() -> LingeringClose.closeAtOnce(connection.channel()))
                    .then(Mono.never()));
  }

  private static Refusal notFound() {
    return new Refusal(HttpResponseStatus.NOT_FOUND, "404 page not found");
  }

  private Mono<Void> route(
      HttpServerRequest request, HttpServerResponse response, Mono<Void> otherwise) {
    Endpoint endpoint = Endpoint.at(request.fullPath());
    Endpoint.Handler handler = endpoint == null ? null : handlers.get(endpoint);
    if (endpoint == null || handler == null) {
      return otherwise;
    }
    return serve(endpoint, request, body -> handler.handle(request, response, body));
  }

  private Mono<Void> serve(
      Endpoint endpoint, HttpServerRequest request, Function<RequestBody, Mono<Void>> handler) {
    guard.count(request, endpoint);
    guard.check(request, endpoint);
    return Mono.using(
        () ->
            new RequestBody(
                request,
                endpoint,
                resources.config(),
                resources.budget(),
                guard.share(request, endpoint)),
        handler,
        RequestBody::close);
  }
}
