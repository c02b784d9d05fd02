// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.gateway;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Certificates;
import io.raftwire.examples.etcd.rpc.ClientMemory;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.Interruption;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.PlainResponse;
import io.raftwire.examples.etcd.rpc.Routes;
import io.raftwire.examples.etcd.rpc.RpcError;
import io.raftwire.examples.etcd.rpc.grpc.GrpcExchange;
import io.raftwire.examples.etcd.rpc.grpc.MessageReader;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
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
    this.maxMessageBytes = maxMessageBytes;
  }

  /** Serves a plain GET request. */
  public Mono<Void> reply(PlainResponse.Handler plain) {
    if (!request.method().equals(HttpMethod.GET)) {
      response.header(HttpHeaderNames.ALLOW, "GET");
      return send(PlainResponse.text(405, "Method Not Allowed\n"));
    }
    return plain
        .handle(call(request.requestHeaders()))
        .onErrorResume(error -> Mono.just(refusal(RpcError.of(error))))
        .flatMap(this::send);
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
      return send(
          PlainResponse.text(
              400,
              "CommonName of client sending a request against gateway will be ignored and not used"
                  + " as expected\n"));
    }
    if (gateway && WebSocketExchange.isUpgrade(headers)) {
      return upgrade(method, origins, stopped);
    }
    if (method == null) {
      return gateway ? refuse(NOT_FOUND) : send(PlainResponse.text(404, "404 page not found\n"));
    }
    if (!request.method().equals(HttpMethod.POST)) {
      return refuse(new RpcError(Status.UNIMPLEMENTED, "Method Not Allowed"));
    }
    Mono<Void> deadline;
    try {
      deadline = GatewayHeaders.deadline(headers);
    } catch (GrpcException e) {
      return refuse(RpcError.of(e));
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
      return refuse(refusal);
    }
    return socket.reply(
        JsonReader.maxJsonBytes(maxMessageBytes),
        (metadata, body) ->
            method == null
                ? Flux.just(error(NOT_FOUND).toString())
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
        Flux.defer(() -> method.handler().handle(call(metadata), requests))
            .map(JsonExchange::print));
  }

  /** As in etcd's gateway, a client certificate does not authenticate the caller. */
  private Call call(HttpHeaders metadata) {
    return new Call(
        request.uri(), metadata, () -> null, received::reserve, request.connectionRemoteAddress());
  }

  /** Reads the entire request body as a string. */
  public Mono<String> body() {
    return request
        .receive()
        .asByteArray()
        .reduceWith(ByteArrayOutputStream::new, this::add)
        .map(all -> all.toString(StandardCharsets.UTF_8));
  }

  private ByteArrayOutputStream add(ByteArrayOutputStream all, byte[] part) {
    // Base64 encodes three bytes as four.
    long bytes = (all.size() + part.length) / 4L * 3;
    if (bytes > maxMessageBytes) {
      throw MessageReader.tooLarge(bytes, maxMessageBytes);
    }
    all.writeBytes(part);
    received.hold(2L * all.size()); // Allows for buffer growth and the copy into a string.
    return all;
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
    return method.streams() && !unreadable
        ? "{\"error\":" + error(failure) + "}"
        : error(failure).toString();
  }

  private Flux<Void> send(
      Method<?, ?> method, Signal<? extends String> first, Flux<String> replies) {
    Throwable error = first.getThrowable();
    String reply = first.get();
    if (error != null) {
      RpcError failure = RpcError.of(error);
      return (method.streams()
              ? send(failure.http(), errorLine(method, failure) + "\n")
              : refuse(failure))
          .flux();
    }
    if (!method.streams()) {
      String all = reply == null ? "{}" : reply;
      return send(200, all).flux();
    }
    response.header(HttpHeaderNames.CONTENT_TYPE, "application/json");
    return lines(method, replies)
        .concatMap(
            line -> {
              byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
              return GrpcExchange.send(true, response, Unpooled.wrappedBuffer(bytes));
            },
            1);
  }

  public Mono<Void> refuse(RpcError failure) {
    if (failure.status() == Status.UNAUTHENTICATED) {
      response.header(HttpHeaderNames.WWW_AUTHENTICATE, failure.text());
    }
    return send(refusal(failure));
  }

  private static PlainResponse refusal(RpcError failure) {
    return PlainResponse.json(failure.http(), error(failure).toString());
  }

  private static ObjectNode error(RpcError failure) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("code", failure.status().number())
        .put("message", failure.text());
  }

  private Mono<Void> send(int status, String json) {
    return send(PlainResponse.json(status, json));
  }

  private Mono<Void> send(PlainResponse plain) {
    response.status(plain.status());
    plain.headers().forEach(response::header);
    return plain
        .parts()
        .concatMap(part -> GrpcExchange.send(true, response, Unpooled.wrappedBuffer(part)), 1)
        .then();
  }
}
