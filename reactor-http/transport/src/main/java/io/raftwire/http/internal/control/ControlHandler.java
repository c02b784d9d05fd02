// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.control;

import static io.raftwire.TransportFactory.MAX_CONTROL_BYTES;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.server.AcceptedConnection;
import io.raftwire.http.internal.server.LingeringClose;
import io.raftwire.http.internal.server.Refusal;
import io.raftwire.http.internal.server.RequestBody;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** Passes control requests to the transport's owner. */
public final class ControlHandler {

  private final Function<ByteString, Flux<ByteString>> owner;

  /** Creates a handler that calls the function on an event loop. */
  public ControlHandler(Function<ByteString, Flux<ByteString>> owner) {
    this.owner = owner;
  }

  /** Handles one request; fails with a {@link Refusal} if it is rejected. */
  public Mono<Void> handle(
      HttpServerRequest request, HttpServerResponse response, RequestBody content) {
    check(request);
    return content
        .readAll()
        .map(UnsafeByteOperations::unsafeWrap)
        .onErrorMap(
            cause -> !(cause instanceof Refusal),
            cause -> new Refusal(HttpResponseStatus.BAD_REQUEST, "error reading body"))
        .flatMapMany(this::process)
        // One write at a time, because Reactor Netty would request 128 elements ahead of the
        // client.
        .concatMap(element -> send(content.channel(), response, element), 0)
        .then()
        // The status is sent already, so only the missing last chunk can report the failure.
        .onErrorResume(
            cause -> response.hasSentHeaders(),
            cause ->
                Mono.fromRunnable(() -> LingeringClose.closeAtOnce(content.channel()))
                    .then(Mono.never()));
  }

  private static Mono<Void> send(Channel channel, HttpServerResponse response, ByteString element) {
    if (!response.hasSentHeaders()) {
      AcceptedConnection.reserve(channel, element.size());
      response.header(HttpHeaderNames.CONTENT_TYPE, ControlProtocol.CONTENT_TYPE);
    }
    // Not a Mono, which Reactor Netty would send as the whole body.
    return response.send(Flux.just(element).map(ControlProtocol::encode)).then();
  }

  private static void check(HttpServerRequest request) {
    if (!ControlProtocol.hasContentType(request.requestHeaders())) {
      throw new Refusal(
          HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
          "Content-Type: unsupported (expected: " + ControlProtocol.CONTENT_TYPE + ")");
    }
  }

  private Flux<ByteString> process(ByteString request) {
    return Flux.defer(() -> owner.apply(request))
        .defaultIfEmpty(ByteString.EMPTY)
        .doOnNext(
            response -> {
              if (response.size() > MAX_CONTROL_BYTES) {
                throw new IllegalStateException(ControlProtocol.tooLarge("control response"));
              }
            })
        .onErrorMap(
            cause ->
                new Refusal(
                    cause instanceof IllegalArgumentException
                            || cause instanceof InvalidProtocolBufferException
                        ? HttpResponseStatus.BAD_REQUEST
                        : HttpResponseStatus.INTERNAL_SERVER_ERROR,
                    Failures.publicText(cause)));
  }
}
