// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Combines what the members report of themselves and of their ends of the links, as the dashboard's
 * cluster.js does. The cases in cluster-states.json test both.
 *
 * @param reports the current reports by their members' ids
 */
record ClusterState(Map<String, JsonNode> reports) {

  static final Set<String> FLOWING = Set.of("connected", "saturated");

  // Two running members connect within this time, even after a backoff on a busy machine.
  private static final long CONNECT_MILLIS = 10_000;

  JsonNode report(String id) {
    return reports.getOrDefault(id, MissingNode.getInstance());
  }

  /** Returns a member's own description of its link to a peer. */
  JsonNode end(String id, String peer) {
    return report(id).path("links").path(peer);
  }

  /** A member cannot see that an unreachable peer runs, so the other reports correct its phase. */
  private String phase(String id, String peer) {
    JsonNode end = end(id, peer);
    String phase = end.path("phase").asString("");
    if (phase.isEmpty() || phase.equals("JOINING")) {
      return phase;
    } else if (age(end) >= CONNECT_MILLIS && hasRun(peer)) {
      return "";
    }
    boolean isBack = streamsTo(peer).anyMatch(other -> other.has("age") && age(other) < age(end));
    return isBack ? "CONNECTING" : phase;
  }

  /** Returns whether a member has run for long enough to connect to all its peers. */
  private boolean hasRun(String id) {
    return Stream.concat(report(id).path("links").valueStream(), streamsTo(id))
        .anyMatch(end -> age(end) >= CONNECT_MILLIS);
  }

  private Stream<JsonNode> streamsTo(String id) {
    return reports.keySet().stream()
        .map(other -> end(other, id))
        .filter(
            end ->
                FLOWING.contains(end.path("state").asString("")) && !is(end, "phase", "STOPPED"));
  }

  private static long age(JsonNode end) {
    return end.path("age").asLong(0);
  }

  /** Nodes keep a removed member as a peer for some seconds, so that it learns of its removal. */
  boolean wasRemoved(String id) {
    return !reports.containsKey(id)
        && gauge("member.voter", id).isEmpty()
        && reports.keySet().stream().anyMatch(other -> !gauge("member.voter", other).isEmpty());
  }

  /** Returns a member's condition, or what the others know of one that does not report. */
  String member(String id) {
    String state =
        reports.containsKey(id) ? report(id).path("condition").asString("running") : absence(id);
    return state + (receivesSnapshot(id) ? ", receives a snapshot" : "");
  }

  private boolean receivesSnapshot(String id) {
    return report(id).path("snapshots").findValuesAsString("direction").contains("receive")
        || reports.values().stream()
            .flatMap(report -> report.path("snapshots").valueStream())
            .anyMatch(one -> is(one, "direction", "send") && is(one, "peer", id));
  }

  private String absence(String id) {
    if (reports.containsKey(id)) {
      return "none";
    }
    List<String> peers =
        reports.keySet().stream().filter(other -> end(other, id).isObject()).toList();
    List<String> phases =
        peers.stream().filter(peer -> isCut(end(peer, id))).map(peer -> phase(peer, id)).toList();
    if (phases.contains("STOPPED")) {
      return "stopped";
    } else if (phases.size() < peers.size()) {
      return returns(id) && !phases.isEmpty() ? "connecting" : "unknown";
    } else if (phases.contains("JOINING") || !(phases.isEmpty() || phases.contains(""))) {
      return "connecting";
    }
    // A single report cannot show whether a peer is down or its reporter is cut off.
    return reports.size() > 1 ? "down" : "unknown";
  }

  /** Returns the state of what one member sends to another. */
  String link(String from, String to) {
    JsonNode own = end(from, to);
    JsonNode other = end(to, from);
    Optional<String> absence =
        Stream.of("down", "connecting", "stopped")
            .filter(List.of(absence(from), absence(to))::contains)
            .findFirst();
    if (absence.isPresent()) {
      return absence.get();
    } else if (drops(own, other)) {
      return drops(other, own) ? "cut" : "one-way";
    }
    String state = combine(own, other);
    if (state.equals("unknown") || FLOWING.contains(state)) {
      return state;
    } else if (expects(from, to) || expects(to, from)) {
      return "connecting";
    } else if (state.equals("blocked") && (isStopping(from) || isStopping(to))) {
      // A host that stops closes its streams one by one.
      return "stopped";
    }
    // While a member returns, the reports of two ends may be from different moments.
    return !state.equals("cut") && (returns(from) || returns(to)) ? "connecting" : state;
  }

  private boolean isStopping(String id) {
    return is(report(id), "conditionName", "STOPPING");
  }

  private boolean returns(String id) {
    return reports.keySet().stream()
        .anyMatch(other -> !phase(other, id).isEmpty() && !isCut(end(other, id)));
  }

  // A joining member learns of its peers as it catches up.
  private boolean expects(String id, String peer) {
    return end(id, peer).isObject()
        ? !phase(id, peer).isEmpty()
        : !report(id).path("condition").asString("ready").equals("ready");
  }

  private static String combine(JsonNode own, JsonNode other) {
    JsonNode known = own.isObject() ? own : other;
    String state = known.path("state").asString("unknown");
    if (known.has("blocked") && (own.isObject() ? FLOWING.contains(state) : !isCut(other))) {
      return "blocked";
    } else if (state.equals("connected") && other.path("thin").asBoolean(false)) {
      return "saturated";
    } else if (own.isObject()) {
      return isCut(own) && FLOWING.contains(other.path("state").asString("")) ? "one-way" : state;
    }
    return other.isObject() && !isCut(other) ? "connected" : state;
  }

  private static boolean drops(JsonNode sender, JsonNode receiver) {
    return sender.path("dropsSent").asBoolean(false)
        || receiver.path("dropsReceived").asBoolean(false);
  }

  private static boolean isCut(JsonNode end) {
    return is(end, "state", "cut");
  }

  private static boolean is(JsonNode object, String field, String value) {
    return object.path(field).asString("").equals(value);
  }

  /** Returns the role of a member, but not of a host. Its own report decides whether it votes. */
  @Nullable String role(String id) {
    if (leader().map(id::equals).orElseGet(() -> gauge("member.leader", id).contains(1))) {
      return "leader";
    }
    List<Integer> votes = gauge("member.voter", id);
    return votes.isEmpty() ? null : votes.getFirst() == 1 ? "follower" : "learner";
  }

  private List<Integer> gauge(String name, String id) {
    String key = name + "/" + id;
    return (report(id).path("gauges").has(key) ? List.of(report(id)) : reports.values())
        .stream()
            .flatMap(report -> report.path("gauges").optional(key).stream())
            .map(JsonNode::asInt)
            .toList();
  }

  // A deposed leader may not know of its successor yet.
  private Optional<String> leader() {
    return reports.keySet().stream()
        .filter(id -> report(id).path("gauges").path("member.leader/" + id).asInt(0) == 1)
        .max(Comparator.comparing(id -> report(id).path("gauges").path("node.term").asLong(0)));
  }

  /** Returns the lag that the leader reports for a member, or the largest of a host's replicas. */
  @Nullable Long lag(String id) {
    List<Long> all =
        Stream.concat(
                reports.values().stream().map(report -> report.path("lags").path(id)),
                leader().stream().map(one -> report(one).path("gauges").path("member.lag/" + id)))
            .filter(JsonNode::isNumber)
            .map(JsonNode::asLong)
            .toList();
    return all.isEmpty() || all.contains(-1L) ? null : Collections.max(all);
  }
}
