// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.bootstrap;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The cluster that a member founds or joins, as configured. IDs are derived as in etcd, from eight
 * bytes of a SHA-1, so that all initial members compute the same ones.
 *
 * @param name this member's name
 * @param members the peer URLs of all members, by name
 * @param token distinguishes clusters with the same URLs
 * @param existing whether the cluster is already running
 */
public record InitialCluster(
    String name, Map<String, PeerUrls> members, String token, boolean existing) {

  /** Returns the names of the initial members. */
  public Map<MemberId, String> names() {
    Map<MemberId, String> names = new TreeMap<>();
    members.forEach((member, urls) -> names.put(id(urls), member));
    return names;
  }

  Map<MemberId, PeerUrls> urlsById() {
    Map<MemberId, PeerUrls> byId = new TreeMap<>();
    for (PeerUrls urls : members.values()) {
      if (byId.put(id(urls), urls) != null) {
        throw new IllegalArgumentException(
            "initial cluster: " + urls + " twice (expected: URLs of its own for each member)");
      }
    }
    return byId;
  }

  PeerUrls ownUrls() {
    PeerUrls urls = members.get(name);
    if (urls == null) {
      throw new IllegalArgumentException(
          "initial cluster: %s (expected: this member among them, %s)"
              .formatted(members.keySet(), name));
    }
    return urls;
  }

  List<PeerUrls> otherUrls() {
    List<PeerUrls> others = new ArrayList<>(members.values());
    others.remove(ownUrls());
    return others;
  }

  /** Returns this member's ID in a new cluster. */
  public MemberId ownId() {
    return id(ownUrls());
  }

  /** Derives a member ID from its sorted peer URLs and the cluster token. */
  private MemberId id(PeerUrls urls) {
    StringBuilder text = new StringBuilder();
    urls.urls().stream().map(PeerUrl::toString).sorted().forEach(text::append);
    return MemberId.of(hash(text.append(token).toString().getBytes(StandardCharsets.UTF_8)));
  }

  /** Derives the cluster ID from the sorted IDs of the initial members. */
  ClusterId clusterId() {
    Set<MemberId> members = urlsById().keySet();
    ByteBuffer bytes = ByteBuffer.allocate(members.size() * Long.BYTES);
    members.stream().sorted().forEach(id -> bytes.putLong(id.value()));
    return ClusterId.of(hash(bytes.array()));
  }

  private static long hash(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-1 is not available", e);
    }
  }
}
