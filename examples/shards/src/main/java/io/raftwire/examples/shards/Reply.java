// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftwire.raft.client.RequestException;
import java.util.function.BiFunction;
import java.util.function.Function;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** An HTTP status and a line of text, which for a redirect is the location. */
record Reply(int status, Object text) {

  /** Adapts a handler to Reactor Netty; no reply is a 404. */
  static BiFunction<HttpServerRequest, HttpServerResponse, Mono<Void>> of(
      Function<HttpServerRequest, Mono<Reply>> handler) {
    return (request, response) ->
        Mono.defer(() -> handler.apply(request))
            .defaultIfEmpty(new Reply(404, "not found"))
            .onErrorResume(e -> Mono.just(new Reply(statusOf(e), String.valueOf(e.getMessage()))))
            .flatMap(reply -> reply.send(response));
  }

  private static int statusOf(Throwable failure) {
    if (failure instanceof IllegalArgumentException) {
      return 400;
    }
    return failure instanceof RequestException e && e.isIndeterminate() ? 504 : 503;
  }

  private Mono<Void> send(HttpServerResponse response) {
    if (status == 307) {
      response.header("Location", text.toString());
    }
    response.status(status).header("Content-Type", "text/plain; charset=utf-8");
    return response.sendString(Mono.just(text + "\n"), UTF_8).then();
  }
}
