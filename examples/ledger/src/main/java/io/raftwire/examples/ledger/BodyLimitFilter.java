// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import java.util.concurrent.atomic.AtomicLong;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferLimitException;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.stereotype.Component;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Discards the excess of a large body before it responds with 413. Spring's own limit stops
 * reading, so a client that still sends may get a reset instead of the response.
 */
@Component
final class BodyLimitFilter implements WebFilter {

  private static final int MAX_BYTES = 256 << 10;

  @Override
  public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
    ServerHttpRequest request =
        new ServerHttpRequestDecorator(exchange.getRequest()) {
          @Override
          public Flux<DataBuffer> getBody() {
            return limit(super.getBody());
          }
        };
    return chain.filter(exchange.mutate().request(request).build());
  }

  private static Flux<DataBuffer> limit(Flux<DataBuffer> body) {
    AtomicLong bytes = new AtomicLong();
    Mono<DataBuffer> tooLarge = Mono.error(() -> new DataBufferLimitException("body: too large"));
    return body.<DataBuffer>handle(
            (part, sink) -> {
              if (bytes.addAndGet(part.readableByteCount()) <= MAX_BYTES) {
                sink.next(part);
              } else {
                DataBufferUtils.release(part);
              }
            })
        .concatWith(Mono.defer(() -> bytes.get() > MAX_BYTES ? tooLarge : Mono.empty()));
  }
}
