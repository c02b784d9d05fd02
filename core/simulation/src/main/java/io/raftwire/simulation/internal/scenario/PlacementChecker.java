// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * Judges where the replicas really run, without the planner's code, and counts the rare states of
 * moves. The live hosts are the machines that are not retired.
 */
final class PlacementChecker {

  private final Cluster cluster;
  private final SimulationLoop loop;
  private final ToIntFunction<Group> replicas;
  private final Set<Move> counted = new HashSet<>();

  /** Starts to count, given the number of replicas that each group should have. */
  PlacementChecker(Cluster cluster, ToIntFunction<Group> replicas) {
    this.cluster = cluster;
    this.loop = cluster.loop;
    this.replicas = replicas;
    if (cluster.hosted) {
      sample();
    }
  }

  static RaftHost<?, ?, ?> raft(Machine host) {
    return ((HostIncarnation) Objects.requireNonNull(host.current)).raft;
  }

  static List<Machine> hostsOf(Group group) {
    return group.up().stream().map(node -> node.host).toList();
  }

  static long countIn(String zone, List<Machine> hosts) {
    return hosts.stream().filter(host -> host.zone.equals(zone)).count();
  }

  List<Machine> liveHosts() {
    return cluster.hosts.stream().filter(host -> !host.retired).toList();
  }

  /** Returns the running members of each group. A replica that moves away and back has a new id. */
  Map<Long, List<MemberId>> members() {
    Map<Long, List<MemberId>> members = new LinkedHashMap<>();
    for (Group group : cluster.live()) {
      members.put(group.id, group.up().stream().map(node -> node.id).toList());
    }
    return members;
  }

  /** Runs without faults until the placement is right, and checks that it then stays as it is. */
  void awaitRest() {
    if (!cluster.hosted) {
      return;
    }
    Map<Long, List<MemberId>> before = restFor(2);
    // A full catalog delays the start of a move, which may then arrive when others have made it
    // needless. A planner that keeps moving replicas also fails the second time.
    if (!isAtRest(before)) {
      before = restFor(10);
    }
    if (!isAtRest(before)) {
      loop.violation(
          "the placement %s was not at rest: %s, %s%s"
              .formatted(before, members(), problems(), cluster.describe()));
    }
  }

  /** Waits for a right placement, and returns it after some further election timeouts. */
  private Map<Long, List<MemberId>> restFor(int timeouts) {
    cluster.await(() -> "the placement is wrong: " + problems(), () -> problems().isEmpty());
    Map<Long, List<MemberId>> reached = members();
    loop.run(cluster.timeouts(timeouts));
    return reached;
  }

  private boolean isAtRest(Map<Long, List<MemberId>> before) {
    return members().equals(before) && problems().isEmpty();
  }

  private List<String> problems() {
    List<Machine> live = liveHosts();
    if (!cluster.isReady()) {
      return List.of("a host is not ready");
    }
    List<String> found = new ArrayList<>();
    live.forEach(host -> checkView(host, found));
    if (!found.isEmpty()) {
      return found;
    }
    Map<Long, Placement> placements = raft(live.get(0)).catalog().placements();
    List<Group> movable = new ArrayList<>();
    for (Group group : cluster.live()) {
      List<Machine> hosts = hostsOf(group);
      if (!group.isSettled() || hosts.size() != Math.min(replicas.applyAsInt(group), live.size())) {
        found.add(group + " has the members " + group.up());
      } else if (!Objects.requireNonNull(placements.get(group.id)).pinned()) {
        movable.add(group);
        if (hosts.stream()
            .anyMatch(from -> live.stream().anyMatch(to -> gain(hosts, from, to) > 0))) {
          found.add(group + " is not spread over the zones: " + group.up());
        }
      }
    }
    if (cluster.settings.balanceReplicas) {
      live.forEach(host -> checkBalance(host, movable, found));
    }
    return found;
  }

  /** Compares a host's copy of the catalog, and its moves, with the replicas that run. */
  private void checkView(Machine host, List<String> found) {
    Map<Long, Placement> placements = raft(host).catalog().placements();
    for (Group group : cluster.live()) {
      Placement placement = placements.get(group.id);
      Set<MemberId> actual =
          group.up().stream().map(node -> RaftHost.hostOf(node.id)).collect(Collectors.toSet());
      if (placement == null || !placement.isSettled() || !placement.voters().equals(actual)) {
        found.add(group + " runs on " + actual + ", but host " + host.id + " has " + placement);
      }
    }
    for (Move move : raft(host).catalog().moves()) {
      // A group that has more replicas than there are hosts waits for a further one.
      Group group = cluster.groups.get(move.group());
      if (group == null
          || move.obstacle().isEmpty()
          || replicas.applyAsInt(group) <= liveHosts().size()) {
        found.add("host " + host.id + " lists " + move);
      }
    }
  }

  /** Returns how much a move would improve a group's spread; negative if worse, or impossible. */
  private static long gain(List<Machine> hosts, Machine from, Machine to) {
    if (!hosts.contains(from) || hosts.contains(to)) {
      return -1;
    }
    // A host without a zone is a zone by itself.
    return from.zone.equals(to.zone) ? 0 : countIn(from.zone, hosts) - 1 - countIn(to.zone, hosts);
  }

  /** Requires that no chain of moves leads from a host to one that has two fewer replicas. */
  private void checkBalance(Machine source, List<Group> movable, List<String> found) {
    List<Machine> reached = new ArrayList<>(List.of(source));
    for (int i = 0; i < reached.size(); i++) {
      Machine from = reached.get(i);
      for (Machine to : liveHosts()) {
        if (!reached.contains(to)
            && movable.stream().anyMatch(group -> gain(hostsOf(group), from, to) >= 0)) {
          reached.add(to);
          if (load(to) < load(source) - 1) {
            found.add("host " + source.id + " could pass a replica on to host " + to.id);
          }
        }
      }
    }
  }

  private long load(Machine host) {
    return cluster.live().stream().filter(group -> group.node(host) != null).count();
  }

  // ---- statistics

  private void sample() {
    cluster.up().stream()
        .filter(Incarnation::responds)
        .map(each -> raft(each.host))
        .filter(RaftHost::isReady)
        .findFirst()
        .ifPresent(this::count);
    loop.after(cluster.timeouts(1) / 4, this::sample);
  }

  private void count(RaftHost<?, ?, ?> raft) {
    for (Move move : raft.catalog().moves()) {
      if (move.running() && counted.add(move)) {
        loop.count(
            move.obstacle().isPresent()
                ? HostStatistic.MOVE_OBSTRUCTED
                : switch (move.cause()) {
                  case REPAIR -> HostStatistic.REPLICA_REPAIRED;
                  case REMOVAL -> HostStatistic.REPLICA_DRAINED;
                  case REQUEST -> HostStatistic.REPLICA_REQUESTED;
                  case BALANCE -> HostStatistic.REPLICA_BALANCED;
                });
      }
    }
  }
}
