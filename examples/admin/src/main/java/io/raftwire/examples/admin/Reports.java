// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.admin.Inspection;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.StateComparison;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The fields of each result, which are the same in tables and in JSON. */
final class Reports {

  private Reports() {}

  static ObjectNode status(GroupStatus status, boolean host, boolean health) {
    ObjectNode result = Terminal.object();
    if (host) {
      result.put("group", status.group());
    }
    result
        .put("cluster", id(status.cluster().value()))
        .put("responder", status.responder().toString())
        .put("state", state(status))
        .put("leader", status.leader().map(MemberId::toString).orElse(null))
        .put("term", status.term())
        .put("commitIndex", status.commitIndex())
        .put("minVersion", status.minApplicationVersion());
    ArrayNode members = result.putArray("members");
    for (GroupStatus.MemberDetail member : status.members()) {
      ObjectNode row =
          members
              .addObject()
              .put("id", member.id().toString())
              .put("url", member.urls().toString())
              .put("role", member.status().role().name().toLowerCase(Locale.ROOT))
              .put("version", member.applicationVersion());
      if (health) {
        row.put("ready", member.own().map(GroupStatus.OwnState::ready).orElse(null))
            .put("lag", boxed(member.status().lag()))
            .put(
                "lastContactMs", member.status().lastContact().map(Duration::toMillis).orElse(null))
            .put("commitIndex", member.own().map(GroupStatus.OwnState::commitIndex).orElse(null))
            .put("appliedIndex", member.own().map(GroupStatus.OwnState::appliedIndex).orElse(null))
            .put("compared", member.own().map(own -> compared(own.comparison())).orElse(null))
            .put(
                "reason",
                member
                    .own()
                    .map(GroupStatus.OwnState::reason)
                    .filter(why -> !why.isEmpty())
                    .orElse(null));
      }
    }
    return result;
  }

  private static String compared(StateComparison comparison) {
    return comparison.outcome() == StateComparison.Outcome.NO_DIGEST
        ? "no digest"
        : comparison
            .comparedAt()
            .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
            .orElse("not yet");
  }

  private static String state(GroupStatus status) {
    if (status.cluster().value() == 0) {
      return "waiting for a cluster";
    }
    return !status.running() ? "not running" : status.leader().isEmpty() ? "no leader" : "running";
  }

  /** Describes the cluster of hosts, given its status, and the catalog's hosts and groups. */
  static ObjectNode hosts(
      GroupStatus status,
      Set<MemberId> refusing,
      Map<MemberId, PeerUrls> listed,
      Map<MemberId, String> zones,
      List<GroupStatus> groups,
      List<Move> moves) {
    List<Placement> places = groups.stream().map(Reports::placement).toList();
    ObjectNode result =
        Terminal.object()
            .put("cluster", id(status.cluster().value()))
            .put("responder", RaftHost.hostOf(status.responder()).toString())
            .put("state", state(status))
            .put("groups", groups.size())
            .put("changing", places.stream().filter(place -> !place.isSettled()).count())
            .put("runningMoves", moves.stream().filter(Move::running).count())
            // The hosts plan only the next moves, so the number of all is unknown.
            .put("nextMoves", moves.stream().filter(move -> !move.running()).count());
    list(result.putArray("stopped"), groups, place -> place.health() == GroupHealth.STOPPED);
    list(result.putArray("atRisk"), groups, Placement::isAtRisk);
    list(result.putArray("lackingAReplica"), groups, Verdict::lacksReplica);
    // The catalog lacks a host that has yet to vote, and keeps a lost one while it has replicas.
    Map<MemberId, PeerUrls> urls = new TreeMap<>(listed);
    Map<MemberId, String> states = new TreeMap<>();
    Map<MemberId, String> roles = new TreeMap<>();
    for (GroupStatus.MemberDetail member : status.members()) {
      urls.put(RaftHost.hostOf(member.id()), member.urls());
      roles.put(RaftHost.hostOf(member.id()), Verdict.votes(member) ? "voter" : "learner");
      states.put(
          RaftHost.hostOf(member.id()),
          member
              .own()
              .map(own -> own.ready() ? "ready" : "not ready")
              .orElse(refusing.contains(member.id()) ? Verdict.REFUSING : "down"));
    }
    ArrayNode hosts = result.putArray("hosts");
    urls.forEach(
        (id, url) ->
            hosts
                .addObject()
                .put("id", id.toString())
                .put("url", url.toString())
                .put("state", states.getOrDefault(id, "lost"))
                .put("zone", zones.get(id))
                .put("catalog", roles.get(id))
                .put("replicas", places.stream().filter(place -> Verdict.isOn(place, id)).count())
                .put(
                    "joining",
                    places.stream().filter(place -> place.joining().contains(id)).count())
                .put(
                    "leaving",
                    places.stream().filter(place -> place.leaving().contains(id)).count()));
    result
        .putArray("moves")
        .addAll(
            moves.stream()
                .sorted(Comparator.comparing(move -> move.obstacle().isEmpty()))
                .map(Reports::move)
                .toList());
    return result;
  }

  private static ObjectNode move(Move move) {
    return Terminal.object()
        .put("group", move.group())
        .put("from", move.from().map(MemberId::toString).orElse(null))
        .put("to", move.to().map(MemberId::toString).orElse(null))
        .put("cause", move.cause().name().toLowerCase(Locale.ROOT))
        .put("move", move.running() ? "running" : "waiting")
        .put("obstacle", move.obstacle().orElse(null));
  }

  private static void list(ArrayNode ids, List<GroupStatus> groups, Predicate<Placement> has) {
    groups.stream()
        .filter(group -> has.test(placement(group)))
        .map(GroupStatus::group)
        .forEach(ids::add);
  }

  static Placement placement(GroupStatus group) {
    return group.placement().orElseThrow();
  }

  /** Describes a group's placement, and its state if it runs on the host that was asked. */
  static ObjectNode group(GroupStatus status) {
    Placement place = placement(status);
    ObjectNode row =
        Terminal.object().put("group", status.group()).put("cluster", id(place.cluster().value()));
    place.voters().stream().map(MemberId::toString).forEach(row.putArray("voters")::add);
    place.joining().stream().map(MemberId::toString).forEach(row.putArray("joining")::add);
    place.leaving().stream().map(MemberId::toString).forEach(row.putArray("leaving")::add);
    return row.put("replicas", place.replicas())
        .put("pinned", place.pinned())
        .put("health", place.health().name().toLowerCase(Locale.ROOT).replace('_', ' '))
        .put("here", status.cluster().value() == 0 ? null : state(status))
        .put("leader", status.leader().map(id -> RaftHost.hostOf(id).toString()).orElse(null))
        .put(
            "minVersion", status.running() ? Integer.valueOf(status.minApplicationVersion()) : null)
        .put(
            "maxLag",
            boxed(
                status.members().stream()
                    .flatMapToLong(member -> member.status().lag().stream())
                    .max()));
  }

  static ObjectNode backup(Path file, BackupInfo info) {
    ObjectNode result = Terminal.object().put("file", file.toString());
    ArrayNode groups = result.putArray("groups");
    info.indexes()
        .forEach((group, index) -> groups.addObject().put("group", group).put("index", index));
    return result;
  }

  static ObjectNode inspection(Inspection found) {
    boolean directory = found.kind() != Inspection.Kind.BACKUP;
    ObjectNode result = Terminal.object().put("kind", found.kind().name().toLowerCase(Locale.ROOT));
    if (directory) {
      result
          .put("id", found.owner().map(MemberId::toString).orElse(null))
          .put("cluster", found.membership().map(own -> own.cluster().toString()).orElse(null))
          .put("restorePending", found.restorePending())
          .put("forcePending", found.forcePending());
    }
    found
        .catalog()
        .ifPresent(
            catalog ->
                result
                    .put("catalogLastIndex", catalog.lastIndex())
                    .put("catalogLastTerm", catalog.lastTerm()));
    ArrayNode groups = result.putArray("groups");
    for (Inspection.StoredReplica stored : found.groups()) {
      ObjectNode row = groups.addObject().put("group", stored.group());
      row.put("commitIndex", stored.commitIndex())
          .put("lastIndex", stored.lastIndex())
          .put("lastTerm", stored.lastTerm());
      if (directory) {
        row.put("firstIndex", stored.firstIndex()).put("term", stored.term());
        stored.snapshots().forEach(row.putArray("snapshots")::add);
        row.put("cluster", id(stored.cluster().value())).put("member", stored.member().toString());
        ArrayNode members = row.putArray("members");
        for (Member member : stored.members().all().values()) {
          members
              .addObject()
              .put("id", member.id().toString())
              .put("url", member.urls().toString())
              .put("role", member.voter() ? "voter" : "learner");
        }
        for (MemberId id : stored.membersWithoutUrls()) {
          members.addObject().put("id", id.toString()).putNull("url").putNull("role");
        }
      }
    }
    return result;
  }

  static ObjectNode item(Inspection.Item item) {
    return Terminal.object()
        .put("group", item.group())
        .put("index", item.index())
        .put("term", item.term())
        .put("committed", item.committed())
        .put("type", item.type())
        .put("detail", item.detail())
        .put("data", item.data().toByteArray());
  }

  private static @Nullable String id(long cluster) {
    return cluster == 0 ? null : ClusterId.of(cluster).toString();
  }

  private static @Nullable Long boxed(OptionalLong value) {
    return value.isPresent() ? value.getAsLong() : null;
  }
}
