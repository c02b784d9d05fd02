// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import io.raftwire.MemberId;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.admin.GroupStatus.MemberDetail;
import io.raftwire.raft.admin.GroupStatus.OwnState;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.StateComparison;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Names all that needs an operator, as pure functions. The check passes if there is nothing. */
final class Verdict {

  static final String REFUSING = "cannot authenticate";

  private static final int MAX_DESCRIBED_GROUPS = 3;

  private Verdict() {}

  /** Returns the problems of a cluster of nodes or of one group, given its name. */
  static List<String> ofMembers(GroupStatus status, Set<MemberId> refusing, String name) {
    List<String> problems = new ArrayList<>(ofQuorum(status, name));
    status
        .members()
        .forEach(member -> problems.addAll(ofProcess("member " + member.id(), member, refusing)));
    return problems;
  }

  /** Returns the problems of a cluster of hosts, given the catalog's hosts, groups and moves. */
  static List<String> ofHosts(
      GroupStatus status,
      Set<MemberId> refusing,
      Set<MemberId> hosts,
      Map<MemberId, String> zones,
      Map<Long, Placement> groups,
      List<Move> moves) {
    List<String> problems = new ArrayList<>(ofQuorum(status, "the catalog"));
    problems.addAll(ofZones(status, zones));
    int newest =
        status.members().stream().mapToInt(MemberDetail::applicationVersion).max().orElse(0);
    Set<MemberId> lost = new TreeSet<>(hosts);
    for (MemberDetail member : status.members()) {
      MemberId id = RaftHost.hostOf(member.id());
      boolean listed = lost.remove(id);
      problems.addAll(ofProcess("host " + id, member, refusing));
      if (member.own().isPresent() && member.applicationVersion() < newest) {
        problems.add(
            "host %s has the application version %s (expected: %s); update it"
                .formatted(id, member.applicationVersion(), newest));
      }
      if (member.own().isPresent() && listed && !zones.isEmpty() && !zones.containsKey(id)) {
        problems.add("host " + id + " has no zone, although others have one");
      }
      if (member.own().isEmpty()) {
        if (groups.values().stream().noneMatch(group -> isOn(group, id))) {
          problems.add(
              "host %s has no replicas; start it, or run \"host remove %s\"".formatted(id, id));
        }
      } else if (!listed && member.own().get().ready()) {
        // The responder plans no moves to this host yet, so the placement only seems at rest.
        problems.add("host " + id + " has yet to enter the catalog");
      }
      member.own().ifPresent(own -> problems.addAll(ofReplicas(id, own, groups)));
    }
    // A host that does not run the catalog knows no members.
    if (!status.members().isEmpty()) {
      lost.forEach(
          id -> problems.add("host " + id + " is lost, and groups still have places on it"));
    }
    problems.addAll(ofGroups("have stopped", groups, group -> is(GroupHealth.STOPPED, group)));
    problems.addAll(ofRisks(status, groups));
    problems.addAll(ofGroups("lack a replica", groups, Verdict::lacksReplica));
    problems.addAll(ofGroups("have yet to complete a move", groups, group -> !group.isSettled()));
    // The other groups are named above.
    Map<Long, Placement> planned = new HashMap<>(groups);
    planned.keySet().retainAll(moves.stream().map(Move::group).collect(Collectors.toSet()));
    problems.addAll(
        ofGroups(
            "wait for a move",
            planned,
            group -> group.isSettled() && !lacksReplica(group) && !is(GroupHealth.STOPPED, group)));
    return problems;
  }

  /**
   * Returns the problem of the groups that have yet to be restored, if there are any. They include
   * those that an unfinished restore has not reached, which the operator must not delete.
   */
  static List<String> ofOmitted(List<Long> groups) {
    return groups.isEmpty()
        ? List.of()
        : List.of(
            "groups that have yet to be restored: %s; if a restore is running, wait, and enlarge the volume if it lacks space; otherwise run \"group restore\" with a backup that has them; use \"group delete\" only for groups that no backup has"
                .formatted(Terminal.shorten(groups)));
  }

  /** With three zones, the hosts choose voters that keep a quorum without any one of them. */
  private static List<String> ofZones(GroupStatus status, Map<MemberId, String> zones) {
    Function<MemberDetail, Object> zoneOf =
        member -> Objects.requireNonNullElse(zones.get(RaftHost.hostOf(member.id())), member.id());
    List<Object> voters = status.members().stream().filter(Verdict::votes).map(zoneOf).toList();
    long available =
        status.members().stream()
            .filter(
                member -> member.own().filter(own -> own.ready() && !own.draining()).isPresent())
            .map(zoneOf)
            .distinct()
            .count();
    return voters.stream()
        .distinct()
        .filter(zone -> available >= 3 && zone instanceof String)
        .filter(zone -> 2 * Collections.frequency(voters, zone) >= voters.size())
        .map(
            zone ->
                "the catalog would stop with zone "
                    + zone
                    + ", until the hosts have changed its voters")
        .toList();
  }

  static boolean votes(MemberDetail member) {
    return member.status().role() != ClusterStatus.MemberRole.LEARNER;
  }

  static boolean isOn(Placement group, MemberId host) {
    return group.voters().contains(host)
        || group.joining().contains(host)
        || group.leaving().contains(host);
  }

  private static List<String> ofQuorum(GroupStatus status, String name) {
    if (status.cluster().value() == 0) {
      return List.of("the responder waits for a cluster");
    } else if (!status.running()) {
      return List.of(name + " does not run on the responder");
    } else if (status.members().isEmpty()) {
      // "Has stopped" would suggest a force to the operator.
      return List.of("the responder is joining, and has yet to receive the members of " + name);
    }
    List<MemberDetail> voters = status.members().stream().filter(Verdict::votes).toList();
    int running = (int) voters.stream().filter(member -> member.own().isPresent()).count();
    String count = "%s of %s voters respond".formatted(running, voters.size());
    GroupHealth health = GroupHealth.of(voters.size(), voters.size(), running);
    if (status.leader().isEmpty()) {
      return List.of(
          name + (health == GroupHealth.STOPPED ? " has stopped: " : " has no leader: ") + count);
    }
    return switch (health) {
      case HEALTHY -> List.of();
      case LACKS_REPLICA -> List.of(name + " lacks a replica: " + count);
      case AT_RISK ->
          List.of(name + " is at risk: " + count + ", and one more failure would stop it");
      // The leader has a quorum, which this tool does not reach.
      case STOPPED -> List.of(name + " has a leader, but only " + count);
    };
  }

  private static List<String> ofProcess(String name, MemberDetail member, Set<MemberId> refusing) {
    OwnState own = member.own().orElse(null);
    if (refusing.contains(member.id())) {
      return List.of(
          "%s cannot authenticate with this tool at %s: a secret or certificate is wrong or missing"
              .formatted(name, member.urls()));
    } else if (own == null) {
      return List.of(name + " is down, or does not respond at " + member.urls());
    }
    List<String> problems = new ArrayList<>();
    if (own.comparison().needsOperator()) {
      problems.add(ofState(name, own.comparison()));
    }
    problems.addAll(ofDivergedGroups(name, own.divergedGroups()));
    if (!own.ready() && own.comparison().outcome() != StateComparison.Outcome.DIFFERS) {
      problems.add(
          name + " is not ready: " + (own.reason().isEmpty() ? "not running" : own.reason()));
    }
    if (own.draining()) {
      problems.add(
          "the removal of "
              + name
              + " is unfinished; complete it with \"host remove\", or run \"host cancel-removal\"");
    }
    if (!own.endedPeers().isEmpty()) {
      problems.add(
          "the cluster that a force has ended, or another successor of it, still responds to %s at %s; stop the members of the cluster that you give up"
              .formatted(name, own.endedPeers()));
    }
    if (own.initialMembersRemoved()) {
      problems.add(
          "all initial members of %s were removed, so it could not join with an empty directory; restart it with current ones"
              .formatted(name));
    }
    if (own.wrongClockMillis().isPresent()) {
      problems.add(
          "the clock of %s differs from its peers' by %s ms"
              .formatted(name, own.wrongClockMillis().getAsLong()));
    }
    if (own.timeAheadMillis().isPresent()) {
      problems.add(
          "the replicated time on %s is %s ms ahead; once the clocks are right, run reset-time"
              .formatted(name, own.timeAheadMillis().getAsLong()));
    }
    return problems;
  }

  private static String ofState(String name, StateComparison comparison) {
    String problem =
        comparison.outcome() == StateComparison.Outcome.DIFFERS
            ? " serves nothing, because its state differs from the majority's"
            : " serves, but the members' states differ and no majority agrees";
    long agreed = comparison.agreedPosition();
    return "%s%s; %s; see core/docs/runbooks-node.md#members-differ"
        .formatted(
            name,
            problem,
            agreed == 0 ? "it has never agreed" : "it last agreed at position " + agreed);
  }

  private static List<String> ofDivergedGroups(String host, Map<Long, StateComparison> groups) {
    List<String> problems = new ArrayList<>();
    groups.entrySet().stream()
        .limit(MAX_DESCRIBED_GROUPS)
        .forEach(
            one -> problems.add(ofState("group " + one.getKey() + " on " + host, one.getValue())));
    List<Long> further = groups.keySet().stream().skip(MAX_DESCRIBED_GROUPS).toList();
    if (!further.isEmpty()) {
      problems.add(
          "further groups whose states differ on " + host + ": " + Terminal.shorten(further));
    }
    return problems;
  }

  /** Names a group's fatal failure, unless a lack of ready voters explains the risk. */
  private static List<String> ofRisks(GroupStatus status, Map<Long, Placement> groups) {
    Map<String, Map<Long, Placement>> risks = new TreeMap<>();
    groups.forEach(
        (id, group) -> {
          long ready =
              status.members().stream()
                  .filter(host -> group.voters().contains(RaftHost.hostOf(host.id())))
                  .flatMap(host -> host.own().stream())
                  .filter(own -> !own.unreadyGroups().contains(id))
                  .count();
          String risk =
              group
                  .fatalFailure()
                  .filter(failure -> ready > group.voters().size() / 2 + 1)
                  .map(failure -> "would stop with " + failure)
                  .orElse("are at risk");
          risks.computeIfAbsent(risk, any -> new HashMap<>()).put(id, group);
        });
    return risks.entrySet().stream()
        .map(one -> ofGroups(one.getKey(), one.getValue(), Placement::isAtRisk))
        .flatMap(List::stream)
        .toList();
  }

  // A host stays ready beside a replica that has failed or lags.
  private static List<String> ofReplicas(MemberId host, OwnState own, Map<Long, Placement> groups) {
    List<String> unready =
        own.unreadyGroups().stream()
            .filter(id -> !is(GroupHealth.STOPPED, groups.get(id)))
            .map(id -> id < 0 ? "the catalog" : "group " + id)
            .toList();
    return unready.isEmpty() || !own.ready()
        ? List.of()
        : List.of("host " + host + " has no ready voter of " + Terminal.shorten(unready));
  }

  private static List<String> ofGroups(
      String problem, Map<Long, Placement> groups, Predicate<Placement> has) {
    List<Long> ids =
        groups.entrySet().stream()
            .filter(group -> has.test(group.getValue()))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    return ids.isEmpty()
        ? List.of()
        : List.of("groups that " + problem + ": " + Terminal.shorten(ids));
  }

  // A group that has too few places needs another host, even if its health is worse.
  static boolean lacksReplica(Placement group) {
    return is(GroupHealth.LACKS_REPLICA, group)
        || group.voters().size() + group.joining().size() < group.replicas();
  }

  private static boolean is(GroupHealth health, @Nullable Placement group) {
    return group != null && group.health() == health;
  }
}
