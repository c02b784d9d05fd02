// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Machine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Changes the groups and hosts of a catalog, at any time and on any host. */
final class HostOperator {

  final PlacementChecker placement;
  private final Cluster cluster;
  private final SimulationLoop loop;
  private final List<OperatorCommand> commands = new ArrayList<>();
  // The groups whose number of replicas the operator has changed.
  private final Set<Long> resized = new HashSet<>();

  HostOperator(Cluster cluster) {
    this.cluster = cluster;
    this.loop = cluster.loop;
    this.placement = new PlacementChecker(cluster, this::replicas);
  }

  OperatorCommand command(String name, Function<RaftHost<?, ?, ?>, Mono<?>> call) {
    // The catalog rejects a change that an earlier one has made impossible.
    return new OperatorCommand(cluster, name, via -> call.apply(((HostIncarnation) via).raft))
        .expecting(
            error ->
                error instanceof IllegalArgumentException
                    || error instanceof MemberRemovedException);
  }

  private OperatorCommand complete(String name, Function<RaftHost<?, ?, ?>, Mono<?>> call) {
    OperatorCommand command = command(name, call).start();
    commands.add(command);
    return command;
  }

  /** Returns whether all commands that must succeed have done so. */
  boolean isIdle() {
    return commands.stream().allMatch(OperatorCommand::isDone);
  }

  /** Creates a group on its initial members, or where the catalog likes if it has none. */
  void create(Group group) {
    Set<MemberId> hosts = group.initialMembers.keySet();
    complete(
        "createGroup(" + group.id + ", " + hosts + ")",
        raft -> hosts.isEmpty() ? raft.createGroup(group.id) : raft.createGroup(group.id, hosts));
  }

  /** Deletes a group that exists. */
  void delete(Group group) {
    loop.count(HostStatistic.GROUP_DELETED);
    group.deleted = true;
    complete("deleteGroup(" + group.id + ")", raft -> raft.admin().deleteGroup(group.id));
  }

  /** Repeats the creation of a group that exists or was deleted, which must change nothing. */
  void createAgain(Group group) {
    command("createGroup(" + group.id + ")", raft -> raft.createGroup(group.id)).issue();
  }

  /**
   * Moves a replica, according to the view of some host and without waiting for earlier changes.
   *
   * @param resize whether to add or remove one instead
   */
  void move(Group group, boolean resize) {
    command(
            "a change of " + group,
            raft -> {
              Placement placement = raft.catalog().placements().get(group.id);
              if (placement == null || placement.voters().isEmpty()) {
                return Mono.empty();
              }
              MemberId from =
                  loop.pick(
                      Stream.concat(placement.voters().stream(), placement.joining().stream())
                          .toList());
              List<MemberId> others = new ArrayList<>(raft.catalog().hosts().keySet());
              others.removeAll(placement.voters());
              MemberId to = others.isEmpty() ? from : loop.pick(others);
              loop.note(group + ": from " + from + " to " + to);
              loop.count(resize ? HostStatistic.REPLICAS_CHANGED : HostStatistic.REPLICA_MOVED);
              if (!resize) {
                if (loop.chance(0.7)) {
                  moveBack(group, from, to, loop.now() + cluster.timeouts(8));
                }
                return raft.admin().moveReplica(group.id, from, to);
              }
              resized.add(group.id);
              return loop.chance(0.5)
                  ? raft.admin().addReplica(group.id, to)
                  : raft.admin().removeReplica(group.id, from);
            })
        .issue();
  }

  /** Reverses a move once the former member no longer votes, so it may be wanted back too late. */
  private void moveBack(Group group, MemberId from, MemberId to, long deadline) {
    if (!cluster.network.faulty || loop.now() > deadline) {
      return;
    }
    if (group.voters().stream().map(RaftHost::hostOf).anyMatch(from::equals)) {
      loop.after(cluster.settings.heartbeat / 4, () -> moveBack(group, from, to, deadline));
    } else {
      command("the reverse move of " + group, raft -> raft.admin().moveReplica(group.id, to, from))
          .issue();
    }
  }

  /** Lets the hosts balance a group. */
  void unpin(Group group) {
    command("unpinGroup(" + group.id + ")", raft -> raft.admin().unpinGroup(group.id)).issue();
  }

  /** Removes or replaces a host. Its supervisor restarts it, and the operator admits it again. */
  OperatorCommand remove(Machine host, MemberId id) {
    loop.count(HostStatistic.HOST_REMOVED);
    host.replaced = true;
    host.onRefused =
        removed -> loop.after(loop.skewed(cluster.timeouts(1)), admission(removed)::issue);
    return complete(
        "the removal of host " + id,
        raft -> {
          List<MemberId> known = List.copyOf(raft.catalog().hosts().keySet());
          if (raft.isReady() && !known.contains(id)) {
            return Mono.empty();
          }
          return known.isEmpty() || loop.chance(0.5)
              ? raft.admin().removeHost(id, loop.chance(0.7))
              : raft.admin().replaceHost(id, loop.pick(known));
        });
  }

  /**
   * Returns the command that admits a removed host, given the id that its error names. It is also
   * done if it is rejected, since an earlier call may have taken effect without a result. A host
   * that is not admitted after all keeps the cluster from settling.
   */
  OperatorCommand admission(MemberId id) {
    return command(
        "the admission of host " + id,
        raft -> raft.admin().admitHost(id).onErrorComplete(IllegalArgumentException.class));
  }

  /** Returns whether the cluster has settled, and no move has changed a number of replicas. */
  boolean isSettled() {
    return isIdle()
        && cluster.isSettled()
        && cluster.live().stream().allMatch(this::hasItsReplicas);
  }

  /** Returns how many replicas a group should have. Only the catalog knows which resizes won. */
  int replicas(Group group) {
    if (resized.contains(group.id)) {
      return placements().stream()
          .flatMap(all -> Stream.ofNullable(all.get(group.id)))
          .mapToInt(Placement::replicas)
          .max()
          .orElse(0);
    }
    return group.initialMembers.isEmpty() ? 3 : group.initialMembers.size();
  }

  /**
   * Returns whether the next disk may be replaced: all are ready, and no group has stopped.
   * Readiness does not await the replicas that other hosts have taken over from a dead one.
   */
  boolean mayReplace() {
    return cluster.isReady()
        && (!cluster.hosted
            || placements().stream()
                .flatMap(all -> all.values().stream())
                .noneMatch(one -> one.health() == GroupHealth.STOPPED || mayBeHealing(one)));
  }

  private boolean mayBeHealing(Placement placement) {
    return cluster.settings.deadHostTimeout < loop.now() && !placement.joining().isEmpty();
  }

  private List<Map<Long, Placement>> placements() {
    return cluster.up().stream()
        .map(each -> ((HostIncarnation) each).raft.catalog().placements())
        .toList();
  }

  private boolean hasItsReplicas(Group group) {
    return !cluster.hosted
        || resized.contains(group.id)
        || group.up().size() == Math.min(replicas(group), placement.liveHosts().size());
  }
}
