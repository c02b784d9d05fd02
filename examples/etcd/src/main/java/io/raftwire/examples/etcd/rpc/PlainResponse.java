// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The response to a plain HTTP GET request.
 *
 * @param status the HTTP status code
 * @param headers such as {@code content-type}
 * @param parts the body. Each chunk is flushed before the next is requested, so the body may stream
 *     for as long as the client reads
 */
public record PlainResponse(int status, Map<String, String> headers, Flux<byte[]> parts) {

  /** Copies the headers. */
  public PlainResponse {
    headers = Map.copyOf(headers);
  }

  /** Produces a response for each request. */
  @FunctionalInterface
  public interface Handler {

    /**
     * Handles a request.
     *
     * @param call the request's headers and query parameters
     */
    Mono<PlainResponse> handle(Call call);
  }

  /** Creates a JSON response. */
  public static PlainResponse json(int status, String json) {
    return text(status, "application/json", json);
  }

  /** Creates a plain text response. */
  public static PlainResponse text(int status, String text) {
    return text(status, "text/plain; charset=utf-8", text);
  }

  /** Creates a text response with the given content type. */
  public static PlainResponse text(int status, String type, String text) {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    return new PlainResponse(
        status,
        Map.of("content-type", type, "content-length", Integer.toString(body.length)),
        Flux.just(body));
  }
}
