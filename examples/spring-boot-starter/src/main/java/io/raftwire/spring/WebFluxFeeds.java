// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.springframework.core.Ordered;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponseDecorator;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.reactive.HandlerResultHandler;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerResponse;

/** Writes a {@link FeedResponse} on WebFlux. */
final class WebFluxFeeds implements HandlerResultHandler, Ordered {

  // For the last bytes of a response that must terminate.
  private static final Duration LINGER = Duration.ofSeconds(1);

  // The server requests about a hundred parts ahead of the socket, however large they are.
  private static final int PART_BYTES = 2048;

  private final WebFeeds subscribers;

  WebFluxFeeds(WebFeeds subscribers) {
    this.subscribers = subscribers;
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public boolean supports(HandlerResult result) {
    return result.getReturnValue() instanceof FeedResponse
        || (result.getReturnValue() instanceof Mono
            && FeedResponse.class.equals(result.getReturnType().resolveGeneric(0)));
  }

  @Override
  public Mono<Void> handleResult(ServerWebExchange exchange, HandlerResult result) {
    Mono<?> value =
        result.getReturnValue() instanceof Mono<?> later
            ? later
            : Mono.justOrEmpty(result.getReturnValue());
    return value.flatMap(
        feed -> write((FeedResponse) feed, exchange.getRequest(), exchange.getResponse()));
  }

  private Mono<Void> write(
      FeedResponse feed, ServerHttpRequest request, ServerHttpResponse response) {
    WebFeeds.Subscriber subscriber =
        subscribers.open(feed, request.getHeaders()::getFirst, request.getQueryParams()::getFirst);
    return response
        .writeAndFlushWith(subscriber.text().concatMap(event -> inParts(event, response), 0))
        .takeUntilOther(
            subscriber.onDrop().then(Mono.delay(LINGER)).doOnNext(_ -> close(response)));
  }

  private static Flux<Mono<DataBuffer>> inParts(byte[] event, ServerHttpResponse response) {
    if (!response.isCommitted()) {
      WebFeeds.HEADERS.forEach(response.getHeaders()::set);
    }
    return Flux.range(0, Math.ceilDiv(event.length, PART_BYTES))
        .map(part -> part * PART_BYTES)
        .map(at -> ByteBuffer.wrap(event, at, Math.min(PART_BYTES, event.length - at)))
        .map(part -> Mono.just(response.bufferFactory().wrap(part)));
  }

  private static void close(ServerHttpResponse response) {
    if (ServerHttpResponseDecorator.getNativeResponse(response) instanceof HttpServerResponse own) {
      own.withConnection(connection -> connection.channel().close());
    }
  }
}
