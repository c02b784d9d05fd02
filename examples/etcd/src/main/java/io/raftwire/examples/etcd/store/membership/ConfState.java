// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.membership;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/** The Raft configuration after a membership change, mirroring raft's {@code ConfState}. */
public record ConfState(
    List<Long> voters,
    List<Long> learners,
    List<Long> votersOutgoing,
    List<Long> learnersNext,
    boolean autoLeave) {

  /** Copies the lists. */
  public ConfState {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
    votersOutgoing = List.copyOf(votersOutgoing);
    learnersNext = List.copyOf(learnersNext);
  }

  /** Returns a configuration that is not joint. */
  public static ConfState of(List<Long> voters, List<Long> learners) {
    return new ConfState(voters, learners, List.of(), List.of(), false);
  }

  public static ConfState parse(ByteString stored) {
    JsonNode json = Json.read(stored);
    return new ConfState(
        ids(json.path("voters")),
        ids(json.path("learners")),
        ids(json.path("voters_outgoing")),
        ids(json.path("learners_next")),
        json.path("auto_leave").asBoolean());
  }

  private static List<Long> ids(JsonNode array) {
    List<Long> ids = new ArrayList<>();
    array.forEach(id -> ids.add(id.bigIntegerValue().longValue()));
    return ids;
  }

  public ByteString stored() {
    ObjectNode json = Json.object();
    put(json, "voters", voters);
    put(json, "learners", learners);
    put(json, "voters_outgoing", votersOutgoing);
    put(json, "learners_next", learnersNext);
    json.put("auto_leave", autoLeave);
    return Json.write(json);
  }

  private static void put(ObjectNode json, String name, List<Long> ids) {
    if (!ids.isEmpty()) {
      ArrayNode array = json.putArray(name);
      ids.forEach(id -> array.add(Json.unsigned(id)));
    }
  }
}
