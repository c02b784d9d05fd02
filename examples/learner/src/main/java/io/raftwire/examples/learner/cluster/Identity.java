// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.cluster;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The identity of a data directory's learner, stored in {@code member.json} and replaced
 * atomically. The {@code JOINING} state is written before the MemberAdd request, so that a learner
 * that crashed in between finds itself in the member list instead of joining twice.
 *
 * @param memberId 0 while joining
 * @param clusterId 0 while joining
 */
public record Identity(State state, MemberId memberId, ClusterId clusterId, PeerUrls urls) {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String FILE = "member.json";

  /** Membership state. */
  public enum State {
    /** About to request membership. */
    JOINING,
    /** In the cluster. */
    MEMBER,
    /** Removed; the directory cannot be used again. */
    LEFT
  }

  /** Returns the identity of a learner that is about to join. */
  public static Identity joining(PeerUrls urls) {
    return new Identity(State.JOINING, MemberId.of(0), ClusterId.of(0), urls);
  }

  /** Returns a copy with the given state. */
  public Identity with(State newState) {
    return new Identity(newState, memberId, clusterId, urls);
  }

  /** Returns a copy with the given URLs. */
  public Identity with(PeerUrls newUrls) {
    return new Identity(state, memberId, clusterId, newUrls);
  }

  /** Reads the identity from a data directory; empty if it has none. */
  public static Optional<Identity> read(Path dataDir) {
    Path file = dataDir.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      JsonNode json = JSON.readTree(file.toFile());
      return Optional.of(
          new Identity(
              State.valueOf(json.path("state").asString()),
              MemberId.parse(json.path("memberId").asString()),
              ClusterId.parse(json.path("clusterId").asString()),
              PeerUrls.parse(json.path("peerURLs").asString())));
    } catch (JacksonException | IllegalArgumentException e) {
      throw new ClusterException(file + ": cannot be read: " + e.getMessage(), e);
    }
  }

  /** Writes this identity durably and returns it. */
  public Identity write(Path dataDir) {
    ObjectNode json =
        JSON.createObjectNode()
            .put("state", state.name())
            .put("memberId", memberId.toString())
            .put("clusterId", clusterId.toString())
            .put("peerURLs", urls.toString());
    try {
      DurableFiles.createDirectories(dataDir);
      DurableFiles.replace(
          dataDir.resolve(FILE), StandardCharsets.UTF_8.encode(json.toPrettyString() + "\n"));
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
