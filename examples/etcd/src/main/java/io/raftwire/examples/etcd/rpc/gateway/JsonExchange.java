// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.Certificates;
import io.raftwire.examples.etcd.rpc.ClientMemory;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.Interruption;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.PlainResponse;
import io.raftwire.examples.etcd.rpc.Routes;
import io.raftwire.examples.etcd.rpc.RpcError;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * One call in grpc-gateway's JSON mapping: bytes in base64, 64-bit integers as strings, default
 * values omitted. Streamed responses are one object per line; streamed requests are read while
 * responses are written.
 */
public final class JsonExchange {

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().omittingInsignificantWhitespace().preservingProtoFieldNames();

  private static final String PREFIX = "/v3/";
  private static final String LEGACY_PREFIX = "/v3beta/";

  private static final RpcError NOT_FOUND = new RpcError(Status.NOT_FOUND, "Not Found");

  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final HttpExchange http;
  private final int maxMessageBytes;
  private final ClientMemory.Account received;

  /** Whether the call failed because of its request body rather than in the method. */
  private volatile boolean unreadable;

  /**
   * Creates an exchange.
   *
   * @param maxMessageBytes the maximum protobuf size of a request; its JSON form may be larger
   */
  public JsonExchange(
      HttpServerRequest request,
      HttpServerResponse response,
      int maxMessageBytes,
      ClientMemory.Account received) {
    this.received = received;
    this.request = request;
    this.response = response;
    this.http = new HttpExchange(request, response, received);
    this.maxMessageBytes = maxMessageBytes;
  }

  /**
   * Serves the method at a path, over HTTP or a WebSocket.
   *
   * @param origins the origins that may open a WebSocket
   */
  public Mono<Void> reply(Routes routes, String path, Set<String> origins, Mono<Void> stopped) {
    String current =
        path.startsWith(LEGACY_PREFIX) ? PREFIX + path.substring(LEGACY_PREFIX.length()) : path;
    boolean gateway = current.startsWith(PREFIX) && routes.hasJsonPaths();
    Method<?, ?> method = routes.byPath(current);
    HttpHeaders headers = request.requestHeaders();
    if (gateway && routes.authenticatesCertificates() && hasCommonName()) {
      // The client would expect the name to authenticate it (etcd's embed/serve.go).
      return http.send(
          PlainResponse.text(
              400,
              "CommonName of client sending a request against gateway will be ignored and not used"
                  + " as expected\n"));
    }
    if (gateway && WebSocketExchange.isUpgrade(headers)) {
      return upgrade(method, origins, stopped);
    }
    if (method == null) {
      return gateway
          ? http.refuse(NOT_FOUND)
          : http.send(PlainResponse.text(404, "404 page not found\n"));
    }
    if (!request.method().equals(HttpMethod.POST)) {
      return http.refuse(new RpcError(Status.UNIMPLEMENTED, "Method Not Allowed"));
    }
    Mono<Void> deadline;
    try {
      deadline = GatewayHeaders.deadline(headers);
    } catch (GrpcException e) {
      return http.refuse(RpcError.of(e));
    }
    // The status page's methods see all headers, because they check the origin.
    HttpHeaders metadata = gateway ? GatewayHeaders.metadata(headers) : headers;
    Flux<String> produced = replies(method, metadata, request.receive().asByteArray(), stopped);
    return Interruption.on(deadline, produced)
        .switchOnFirst((first, replies) -> send(method, first, replies))
        .then();
  }

  private boolean hasCommonName() {
    String name = Certificates.commonName(request);
    return name != null && !name.isEmpty();
  }

  private Mono<Void> upgrade(
      @Nullable Method<?, ?> method, Set<String> origins, Mono<Void> stopped) {
    WebSocketExchange socket = new WebSocketExchange(request, response, origins, received);
    RpcError refusal = socket.refusal();
    if (refusal != null) {
      return http.refuse(refusal);
    }
    return socket.reply(
        JsonReader.maxJsonBytes(maxMessageBytes),
        (metadata, body) ->
            method == null
                ? Flux.just(NOT_FOUND.json())
                : lines(method, replies(method, metadata, body, stopped)));
  }

  private <I extends Message, O extends Message> Flux<String> replies(
      Method<I, O> method, HttpHeaders metadata, Flux<byte[]> body, Mono<Void> stopped) {
    JsonReader<I> reader = new JsonReader<>(method.request(), maxMessageBytes, received);
    Flux<I> requests =
        (method.streamsRequests() ? reader.all(body) : reader.first(body).flux())
            .doOnError(error -> unreadable = !method.streamsRequests());
    return Interruption.on(
        stopped,
        Flux.defer(() -> method.handler().handle(http.call(metadata), requests))
            .map(JsonExchange::print));
  }

  private static String print(Message message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("A message cannot be encoded as JSON", e);
    }
  }

  /** Wraps the responses of a stream in "result", and turns an error into the last line. */
  private Flux<String> lines(Method<?, ?> method, Flux<String> replies) {
    return replies
        .map(reply -> method.streams() ? "{\"result\":" + reply + "}" : reply)
        .onErrorResume(error -> Flux.just(errorLine(method, RpcError.of(error))));
  }

  private String errorLine(Method<?, ?> method, RpcError failure) {
    return method.streams() && !unreadable ? "{\"error\":" + failure.json() + "}" : failure.json();
  }

  private Mono<Void> send(
      Method<?, ?> method, Signal<? extends String> first, Flux<String> replies) {
    Throwable error = first.getThrowable();
    if (error != null) {
      RpcError failure = RpcError.of(error);
      return method.streams()
          ? http.send(PlainResponse.json(failure.http(), errorLine(method, failure) + "\n"))
          : http.refuse(failure);
    }
    if (!method.streams()) {
      return http.send(PlainResponse.json(200, Objects.requireNonNullElse(first.get(), "{}")));
    }
    Flux<byte[]> lines =
        lines(method, replies).map(line -> (line + "\n").getBytes(StandardCharsets.UTF_8));
    return http.send(new PlainResponse(200, Map.of("content-type", "application/json"), lines));
  }
}
