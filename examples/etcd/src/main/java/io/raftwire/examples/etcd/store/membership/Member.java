// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.membership;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A member of the cluster (etcd's membership/member.go).
 *
 * @param id unsigned
 * @param name empty until the member has started
 */
public record Member(
    long id, List<String> peerUrls, boolean learner, String name, List<String> clientUrls) {

  /** Copies the lists. */
  public Member {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /** Parses a member in etcd's storage format. */
  public static Member of(ByteString stored) {
    return of(Json.read(stored));
  }

  /** Reads a member from etcd's JSON. */
  public static Member of(JsonNode json) {
    return new Member(
        json.path("id").bigIntegerValue().longValue(),
        strings(json.path("peerURLs")),
        json.path("isLearner").asBoolean(),
        json.path("name").asText(),
        strings(json.path("clientURLs")));
  }

  /** Returns the strings of a JSON array; an empty list if the array is missing. */
  public static List<String> strings(JsonNode array) {
    List<String> strings = new ArrayList<>();
    array.forEach(text -> strings.add(text.asText()));
    return strings;
  }

  /** Formats members as the peer endpoint {@code /members} returns them. */
  public static String text(List<Member> members) {
    return members.stream()
        .map(member -> Json.write(member.json()).toStringUtf8())
        .collect(Collectors.joining(",", "[", "]\n"));
  }

  ObjectNode json() {
    ObjectNode json = Json.object();
    json.put("id", Json.unsigned(id));
    json.set("peerURLs", peerUrls.isEmpty() ? null : Json.array(peerUrls));
    if (learner) {
      json.put("isLearner", true);
    }
    if (!name.isEmpty()) {
      json.put("name", name);
    }
    if (!clientUrls.isEmpty()) {
      json.set("clientURLs", Json.array(clientUrls));
    }
    return json;
  }

  Member withPeerUrls(List<String> urls) {
    return new Member(id, urls, learner, name, clientUrls);
  }

  Member withAttributes(String newName, List<String> urls) {
    return new Member(id, peerUrls, learner, newName, urls);
  }

  Member promoted() {
    return new Member(id, peerUrls, false, name, clientUrls);
  }
}
