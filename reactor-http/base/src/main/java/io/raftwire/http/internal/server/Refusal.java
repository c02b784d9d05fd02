// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * Signals that a request is rejected. Handlers throw or emit it, and the router converts it to an
 * error response. The messages are those of rafthttp, whose clients match on them.
 */
public final class Refusal extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private static final String CONTENT_TYPE = "text/plain; charset=utf-8";

  private final transient HttpResponseStatus status;
  private final @Nullable String allow;

  /** Creates a refusal with a status and a response body, to which a newline is appended. */
  public Refusal(HttpResponseStatus status, String text) {
    this(status, text, null);
  }

  private Refusal(HttpResponseStatus status, String text, @Nullable String allow) {
    super(text, null, false, false);
    this.status = status;
    this.allow = allow;
  }

  /** Returns a 405 refusal that names the allowed method. */
  public static Refusal methodNotAllowed(String allowed) {
    return new Refusal(HttpResponseStatus.METHOD_NOT_ALLOWED, "Method Not Allowed", allowed);
  }

  /** Returns the response status. */
  public HttpResponseStatus status() {
    return status;
  }

  /**
   * Sends the error response, and closes the connection if a request body may still be in flight.
   */
  public Mono<Void> respond(HttpServerRequest request, HttpServerResponse response) {
    if (allow != null) {
      response.header(HttpHeaderNames.ALLOW, allow);
    }
    if (hasBody(request.requestHeaders())) {
      LingeringClose.install(request);
      response.keepAlive(false);
    }
    return response
        .status(status)
        .header(HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE)
        .header("X-Content-Type-Options", "nosniff")
        .send(Mono.fromSupplier(this::body))
        .then();
  }

  /** Returns a {@code Connection: close} response for a request that must not reach the server. */
  FullHttpResponse lastResponse() {
    ByteBuf text = body();
    FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, text);
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE)
        .set(HttpHeaderNames.CONTENT_LENGTH, text.readableBytes())
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    return response;
  }

  private static boolean hasBody(HttpHeaders headers) {
    return headers.contains(HttpHeaderNames.TRANSFER_ENCODING)
        || !headers.get(HttpHeaderNames.CONTENT_LENGTH, "0").equals("0");
  }

  // Unpooled: Reactor Netty does not release a buffer that it cannot send on a closed connection.
  private ByteBuf body() {
    return Unpooled.wrappedBuffer((getMessage() + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
