// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.membership;

import com.google.protobuf.ByteString;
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
    return of(JsonObject.parse(stored));
  }

  private static Member of(JsonObject json) {
    return new Member(
        json.number("id"),
        json.strings("peerURLs"),
        json.isTrue("isLearner"),
        json.string("name"),
        json.strings("clientURLs"));
  }

  /**
   * Parses members in the format of {@link #text}.
   *
   * @throws IllegalArgumentException if the text is not JSON
   */
  public static List<Member> parseAll(String text) {
    return JsonObject.parseArray(text).stream().map(Member::of).toList();
  }

  /** Formats members as the peer endpoint {@code /members} returns them. */
  public static String text(List<Member> members) {
    return members.stream()
        .map(member -> member.json().toString())
        .collect(Collectors.joining(",", "[", "]\n"));
  }

  JsonObject json() {
    return new JsonObject()
        .put("id", id)
        .put("peerURLs", peerUrls.isEmpty() ? null : peerUrls)
        .putUnlessEmpty("isLearner", learner)
        .putUnlessEmpty("name", name)
        .putUnlessEmpty("clientURLs", clientUrls);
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
