// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.raftwire.MemberId;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.store.membership.Member;
import java.util.List;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The read-only cluster endpoints of the v2 API. Membership changes require the v3 API. */
final class V2ClusterHandlers {

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final LocalMember local;

  V2ClusterHandlers(LocalMember local) {
    this.local = local;
  }

  Mono<Void> handle(String path, HttpServerRequest request, HttpServerResponse response) {
    if (!request.method().equals(HttpMethod.GET)) {
      return notAllowed(response, "GET");
    }
    List<Member> members = local.store().members().all();
    return switch (path) {
      case "/v2/members" -> {
        ObjectNode all = JSON.objectNode();
        ArrayNode list = all.putArray("members");
        members.forEach(member -> list.add(json(member)));
        yield json(response, all);
      }
      case "/v2/members/leader" -> {
        Member leader = local.store().members().get(local.leader());
        yield leader == null
            ? json(response.status(503), JSON.objectNode().put("message", "During election"))
            : json(response, json(leader));
      }
      case "/v2/machines" ->
          text(
              response,
              members.stream()
                  .flatMap(member -> member.clientUrls().stream())
                  .sorted()
                  .collect(Collectors.joining(", ")));
      case "/v2/stats/self" -> json(response, self());
      default -> text(response.status(404), "404 page not found\n");
    };
  }

  private ObjectNode self() {
    Member self = local.store().members().get(local.memberId());
    boolean leads = local.leader() == local.memberId();
    ObjectNode json = JSON.objectNode();
    json.put("name", self == null ? "" : self.name());
    json.put("id", MemberId.of(local.memberId()).toString());
    json.put("state", leads ? "StateLeader" : "StateFollower");
    json.putObject("leaderInfo").put("leader", MemberId.of(local.leader()).toString());
    return json;
  }

  private static ObjectNode json(Member member) {
    ObjectNode json = JSON.objectNode();
    json.put("id", MemberId.of(member.id()).toString()).put("name", member.name());
    member.peerUrls().forEach(json.putArray("peerURLs")::add);
    member.clientUrls().forEach(json.putArray("clientURLs")::add);
    return json;
  }

  static Mono<Void> notAllowed(HttpServerResponse response, String methods) {
    response.status(405).header(HttpHeaderNames.ALLOW, methods);
    return text(response, "Method Not Allowed\n");
  }

  private static Mono<Void> json(HttpServerResponse response, ObjectNode json) {
    return send(response, "application/json", json + "\n");
  }

  private static Mono<Void> text(HttpServerResponse response, String text) {
    return send(response, "text/plain; charset=utf-8", text);
  }

  private static Mono<Void> send(HttpServerResponse response, String type, String body) {
    return response.header(HttpHeaderNames.CONTENT_TYPE, type).sendString(Mono.just(body)).then();
  }
}
