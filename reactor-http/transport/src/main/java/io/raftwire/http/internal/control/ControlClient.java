// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.control;

import static io.raftwire.TransportFactory.MAX_CONTROL_BYTES;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.http.internal.dial.Connector;
import io.raftwire.http.internal.dial.HttpClients;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.netty.LateSignals;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.client.HttpClientResponse;

/** Sends control requests over the connections of a connector. Thread-safe. */
public final class ControlClient {

  // Further requests wait. Each URL has its own pool, so one that does not respond delays no other.
  private static final int MAX_CONNECTIONS_PER_URL = 16;
  private static final int MAX_ERROR_BYTES = 1024;

  private final HttpClients clients;

  /** Creates a client whose connections are closed with the connector. */
  public ControlClient(Connector connector, PeerRecorder recorder) {
    this.clients = connector.newClients(recorder, MAX_CONNECTIONS_PER_URL);
  }

  /** Implements {@link TransportFactory#request}. Signals on an event loop. */
  public Flux<ByteString> request(PeerUrl url, ByteString request) {
    if (request.size() > MAX_CONTROL_BYTES) {
      return Flux.error(new IllegalArgumentException(ControlProtocol.tooLarge("control request")));
    }
    return Flux.deferContextual(
            context ->
                post(
                    clients.anonymous(url, context.hasKey(TransportFactory.LONG_RUNNING)), request))
        .onErrorMap(
            cause ->
                new RaftwireException(
                    "control request to " + url + " failed: " + Failures.text(cause), cause))
        .onErrorStop()
        .contextWrite(LateSignals.context());
  }

  private static Flux<ByteString> post(HttpClient client, ByteString request) {
    return client
        .headers(headers -> headers.set(HttpHeaderNames.CONTENT_TYPE, ControlProtocol.CONTENT_TYPE))
        .doOnResponse(
            (response, connection) -> {
              // A new connection presents the current certificate instead of the refused one.
              if (response.status().equals(HttpResponseStatus.UNAUTHORIZED)) {
                connection.markPersistent(false);
              }
            })
        .post()
        .uri(ControlProtocol.PATH)
        // Unpooled: Reactor Netty does not release a buffer that it cannot send on a closed
        // connection.
        .send(Mono.fromSupplier(() -> Unpooled.wrappedBuffer(request.toByteArray())))
        .response(
            (response, body) ->
                read(response, body.map(part -> ByteString.copyFrom(part.nioBuffer()))));
  }

  private static Flux<ByteString> read(HttpClientResponse response, Flux<ByteString> body) {
    String problem = problem(response);
    if (problem == null) {
      return ControlProtocol.decode(body);
    }
    return body.scan(ByteString.EMPTY, ByteString::concat)
        .takeUntil(text -> text.size() >= MAX_ERROR_BYTES)
        .last()
        .map(text -> text.substring(0, Math.min(text.size(), MAX_ERROR_BYTES)).toStringUtf8())
        .flatMapMany(
            text ->
                Flux.error(
                    new RaftwireException(
                        problem + ": " + text.strip().replaceAll("\\p{Cc}", " "))));
  }

  private static @Nullable String problem(HttpClientResponse response) {
    HttpHeaders headers = response.responseHeaders();
    if (!response.status().equals(HttpResponseStatus.OK)) {
      return "status " + response.status().code();
    }
    if (!ControlProtocol.hasContentType(headers)) {
      return "Content-Type: %s (expected: %s)"
          .formatted(headers.get(HttpHeaderNames.CONTENT_TYPE), ControlProtocol.CONTENT_TYPE);
    }
    // A body that ends with its connection would look complete after a truncation.
    return headers.contains(HttpHeaderNames.CONTENT_LENGTH)
            || headers.containsValue(
                HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED, true)
        ? null
        : "Transfer-Encoding: none (expected: chunked)";
  }
}
