// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.raftwire.ClusterId;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.ReadMemory;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.Routes;
import io.raftwire.examples.etcd.v2.V2Exception.Code;
import java.nio.charset.StandardCharsets;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serves all paths under {@code /v2} (etcd's api/v2http). */
public final class V2Api implements Routes.Handler {

  private static final String KEYS = "/v2/keys";
  private static final List<String> METHODS = List.of("HEAD", "GET", "PUT", "POST", "DELETE");
  private static final String FORM = "application/x-www-form-urlencoded";

  // Each of a listing's 256 directories takes two levels.
  private static final JsonMapper JSON =
      new JsonMapper(
          JsonFactory.builder()
              .streamWriteConstraints(
                  StreamWriteConstraints.builder().maxNestingDepth(1000).build())
              .build());

  private final LocalMember member;
  private final V2Keys keys;
  private final V2ClusterHandlers cluster;

  /** Creates the v2 API of a member. */
  public V2Api(LocalMember member, Operations operations) {
    this.member = member;
    this.keys =
        new V2Keys(member, operations, new ReadMemory(Runtime.getRuntime().maxMemory() / 8));
    this.cluster = new V2ClusterHandlers(member);
  }

  /** Handles a request, reading its body only if it is a form. */
  @Override
  public Mono<Void> handle(
      HttpServerRequest request, HttpServerResponse response, Mono<String> body) {
    QueryStringDecoder uri = new QueryStringDecoder(request.uri());
    String path = uri.path();
    response.header("X-Etcd-Cluster-Id", ClusterId.of(member.clusterId()).toString());
    if (!path.equals(KEYS) && !path.startsWith(KEYS + "/")) {
      return cluster.handle(path, request, response);
    }
    String method = request.method().name();
    if (!METHODS.contains(method)) {
      return V2ClusterHandlers.notAllowed(response, String.join(",", METHODS));
    }
    return form(request, body)
        .map(form -> KeyRequest.of(method, path.substring(KEYS.length()), uri.rawQuery(), form))
        .flatMap(keyRequest -> reply(keyRequest, response))
        .onErrorResume(V2Exception.class, refusal -> refuse(refusal, response))
        .onErrorResume(
            error -> !response.hasSentHeaders(),
            error ->
                refuse(
                    new V2Exception(Code.RAFT_INTERNAL, String.valueOf(error.getMessage())),
                    response));
  }

  @Override
  public Mono<Void> unauthorized(HttpServerResponse response) {
    return send(V2Response.of(V2Keys.unauthorized(), 0), false, response);
  }

  private static Mono<String> form(HttpServerRequest request, Mono<String> body) {
    HttpMethod method = request.method();
    boolean hasForm = method.equals(HttpMethod.PUT) || method.equals(HttpMethod.POST);
    return hasForm
            && request.requestHeaders().get(HttpHeaderNames.CONTENT_TYPE, "").startsWith(FORM)
        ? body.onErrorMap(
            GrpcException.class,
            refusal -> new V2Exception(Code.INVALID_FORM, String.valueOf(refusal.getMessage())))
        : Mono.just("");
  }

  private Mono<Void> reply(KeyRequest keyRequest, HttpServerResponse response) {
    keys.requireAuthDisabled();
    if (keyRequest.waits()) {
      // Enabling auth also ends the waits that are already open.
      return stream(
          keys.wait(keyRequest).takeWhile(event -> !member.store().auth().enabled()), response);
    }
    boolean head = keyRequest.method().equals("HEAD");
    return (head || keyRequest.method().equals("GET")
            ? keys.get(keyRequest)
            : keys.change(keyRequest))
        .flatMap(reply -> send(reply, head, raft(response)));
  }

  private Mono<Void> refuse(V2Exception refusal, HttpServerResponse response) {
    // Request validation errors (2xx codes) have no index.
    long index = refusal.code().number() / 100 == 2 ? 0 : member.store().keys().revision();
    return send(V2Response.of(refusal, index), false, response);
  }

  private HttpServerResponse raft(HttpServerResponse response) {
    return response
        .header("X-Raft-Index", Long.toUnsignedString(member.committedIndex()))
        .header("X-Raft-Term", Long.toUnsignedString(member.term()));
  }

  private static Mono<Void> send(V2Response reply, boolean head, HttpServerResponse response) {
    ByteBuf body = line(reply.json());
    response
        .status(reply.status())
        .header("X-Etcd-Index", Long.toString(reply.index()))
        .header(HttpHeaderNames.CONTENT_TYPE, "application/json")
        .header(HttpHeaderNames.CONTENT_LENGTH, Integer.toString(body.readableBytes()));
    return head ? response.send() : response.sendObject(body).then();
  }

  /** Flushes the headers immediately, so that the client knows the index its watch starts from. */
  private Mono<Void> stream(Flux<Event> events, HttpServerResponse response) {
    raft(response)
        .header("X-Etcd-Index", Long.toString(member.store().keys().revision()))
        .header(HttpHeaderNames.CONTENT_TYPE, "application/json");
    Flux<ByteBuf> lines = events.map(event -> line(event.json()));
    return response.send(lines.startWith(Unpooled.EMPTY_BUFFER), line -> true).then();
  }

  /** Encodes a line on the heap, so that the buffer needs no release after a disconnect. */
  private static ByteBuf line(ObjectNode json) {
    return Unpooled.wrappedBuffer(
        (JSON.writeValueAsString(json) + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
