// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static io.raftwire.simulation.internal.scenario.PlacementChecker.countIn;
import static io.raftwire.simulation.internal.scenario.PlacementChecker.hostsOf;
import static io.raftwire.simulation.internal.scenario.PlacementChecker.raft;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Application;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One seed in the life of hosts in poor condition, whose volumes and groups differ in size. The
 * guarantee is that no automatic move leaves a group or a host worse off than no move would:
 *
 * <ul>
 *   <li>No replica starts on a host that flaps, has an older version, or is full.
 *   <li>No host becomes short of space unless another program fills its volume.
 *   <li>No group loses a voter, or crowds a zone while its replicas are on good hosts.
 *   <li>No group gets voters at both ends of a cut link.
 *   <li>The plan comes to rest while the condition lasts, and each waiting move has an obstacle.
 *   <li>A group is repaired if a good host has ample space.
 * </ul>
 */
final class ConditionRun {
  /** What happens to the hosts. The report counts each step. */
  enum Step {
    ZONE_DIED,
    HOST_FLAPS,
    HOST_APPLIES_SLOWLY,
    OLD_HOST_ADDED,
    SMALL_HOST_ADDED,
    VOLUME_FILLED,
    SNAPSHOTS_REFUSED,
    LINK_CUT
  }

  /** The rare states that only these runs reach. */
  enum State {
    MOVE_DID_NOT_FIT,
    FULL_HOST_RELIEVED
  }

  private static final int KIB = 1024;
  private static final int DEAD_TIME = 6;
  private static final List<Integer> SIZES = List.of(0, 0, 4 * KIB, 15 * KIB, 45 * KIB);

  private final SimulationLoop loop;
  private final HostDriver hosts;
  private final Cluster cluster;
  private final PlacementChecker placement;
  private final Map<Group, Integer> sizes = new HashMap<>();
  // The hosts that must get no replica, those that may lose theirs to any zone, and the full ones.
  private final Set<Machine> unfit = new HashSet<>();
  private final Set<Machine> failing = new HashSet<>();
  private final Set<Machine> filled = new HashSet<>();
  // The two ends of the link that is cut, if there is one.
  private final Set<Machine> cut = new HashSet<>();
  private final Set<List<Long>> known = new HashSet<>();

  ConditionRun(SimulationLoop loop) {
    this.loop = loop;
    String layout = loop.pick(List.of("abcabc", "abcabc", "abcab", "abcaabc"));
    RunSettings settings = RunSettings.forDeployments(loop, true);
    settings.generatedIds = false;
    settings.size = layout.length();
    settings.deadHostTimeout = DEAD_TIME * settings.electionTimeout;
    settings.maxLogBytes = 8 * KIB;
    settings.memoryBytes = 64 << 20;
    settings.snapshotCount = 60;
    settings.snapshotCatchUpEntries = 0;
    settings.snapshotLatency = Math.min(settings.snapshotLatency, settings.electionTimeout / 10);
    settings.maxConcurrentSnapshots = (int) loop.between(1, 4);
    loop.note("zones: " + layout);
    this.hosts = new HostDriver(loop, settings);
    this.cluster = hosts.cluster;
    this.placement = hosts.operator.placement;
    boolean prefers = loop.chance(0.4);
    for (Machine host : cluster.hosts) {
      host.zone = "" + layout.charAt((int) host.id.value() - 1);
      host.hostPriority = prefers ? host.zone.charAt(0) - 'a' : 1;
      host.version = 1;
    }
  }

  void execute() throws IOException {
    try {
      cluster.heal();
      cluster.await(() -> "the hosts are not founded", cluster::isReady);
      for (long id = loop.between(4, 8); id > 0; id--) {
        int bytes = loop.pick(SIZES);
        sizes.put(
            hosts.create(id, List.of(), Application.builtIn(loop.random, bytes)).group(), bytes);
      }
      hosts.awaitConvergence();
      placement.awaitRest();
      hosts.awaitService();
      takeSnapshots();
      cluster.hosts.stream().filter(host -> loop.chance(0.75)).forEach(this::limitVolume);
      loop.run(cluster.timeouts(2));
      watch();
      for (long steps = loop.between(1, 2); steps > 0 && !loop.failed(); steps--) {
        take(loop.pick(List.of(Step.values())));
        recover();
      }
    } finally {
      cluster.close();
    }
  }

  // A replica without a snapshot takes no space, and a new one would get the log instead.
  private void takeSnapshots() {
    List<NodeInstance> all = cluster.live().stream().flatMap(group -> group.up().stream()).toList();
    Set<NodeInstance> pending = new HashSet<>(all);
    cluster.await(
        () -> "the snapshots are not taken",
        () -> {
          all.stream()
              .filter(pending::contains)
              .forEach(
                  node ->
                      node.incarnation.call(
                          "snapshot()",
                          node.raft().snapshot(),
                          error -> false,
                          () -> pending.remove(node)));
          return pending.isEmpty();
        });
    loop.run(cluster.timeouts(2));
  }

  /** Leaves a host the space for its next snapshots and its log, and little for more replicas. */
  private void limitVolume(Machine host) {
    long snapshots =
        cluster.live().stream()
            .filter(group -> group.node(host) != null)
            .mapToLong(group -> 2L * sizes.getOrDefault(group, 0))
            .sum();
    long needed = host.disk.used() + snapshots + 8 * cluster.settings.maxLogBytes;
    host.disk.capacity = (needed + loop.skewed(200 * KIB)) * 10 / 9;
    loop.note(host.id + " has a volume of " + host.disk.capacity + " bytes");
  }

  // ---- the steps

  private void take(Step step) {
    Machine host = loop.pick(cluster.hosts);
    loop.note(step + " at " + host.id);
    loop.count(step);
    switch (step) {
      case ZONE_DIED ->
          cluster.hosts.stream().filter(other -> other.zone.equals(host.zone)).forEach(this::kill);
      case HOST_FLAPS -> flap(host);
      case HOST_APPLIES_SLOWLY -> slowDown(host);
      case OLD_HOST_ADDED -> unfit.add(add(0));
      case SMALL_HOST_ADDED -> add(1).disk.capacity = loop.between(80, 200) * KIB;
      case VOLUME_FILLED -> fill(host);
      case SNAPSHOTS_REFUSED -> refuseSnapshots(host);
      case LINK_CUT -> cutLink(host);
    }
    if ((step == Step.OLD_HOST_ADDED || step == Step.SMALL_HOST_ADDED) && loop.chance(0.6)) {
      cluster.await(() -> "the new host does not join", cluster::isReady);
      kill(host);
    }
    loop.run(cluster.timeouts(DEAD_TIME + 2));
    awaitRest();
  }

  private Machine add(int version) {
    cluster.initialCount = cluster.hosts.size();
    Machine host = cluster.newHost();
    host.zone = loop.pick(List.of("a", "b", "c"));
    host.version = version;
    return host;
  }

  private void kill(Machine host) {
    failing.add(host);
    host.retired = true;
    host.crash(loop.chance(0.5));
  }

  /** Lets a host run and crash in turn. It may have been dead before, and then has no replicas. */
  private void flap(Machine host) {
    kill(host);
    loop.run(cluster.timeouts(loop.chance(0.5) ? 3 : 2 * DEAD_TIME));
    for (long lives = loop.between(4, 6); lives > 0; lives--) {
      host.retired = false;
      host.restartNow();
      loop.run(loop.between(cluster.timeouts(1) / 2, cluster.timeouts(3)));
      kill(host);
      // One restart does not make a host suspect.
      unfit.add(host);
      loop.run(cluster.timeouts(4));
    }
    // The last outage is no longer than the others, so only their sum can have made the host dead.
    if (!isRepairing(host)) {
      loop.violation("host " + host.id + " crashes in a loop, but no repair is planned");
    }
  }

  private boolean isRepairing(Machine host) {
    return good().stream()
        .map(PlacementChecker::raft)
        .anyMatch(
            raft ->
                raft.catalog().placements().values().stream()
                        .noneMatch(one -> one.voters().contains(host.id))
                    || raft.catalog().moves().stream()
                        .anyMatch(move -> move.cause() == Move.Cause.REPAIR));
  }

  private void slowDown(Machine host) {
    host.commandNanos = cluster.timeouts(1) / 4;
    cluster.await(
        () -> "slow host " + host.id + " still leads",
        () -> {
          hosts.live().forEach(this::write);
          return cluster.live().stream()
              .flatMap(group -> group.leaders().stream())
              .noneMatch(leader -> leader.host.equals(host));
        });
    host.commandNanos = 0;
  }

  private void write(HostDriver.Hosted hosted) {
    hosted.workload().probe(loop.pick(hostsOf(hosted.group())), new HashSet<>());
  }

  private void fill(Machine host) {
    Disk disk = host.disk;
    // Less than the reserve remains. That must hold a few stores, because each sync of the built-in
    // state machine writes its store anew, and a failed sync rightly stops the replica.
    disk.capacity = 4 * disk.used() + 2000 * KIB;
    disk.foreignBytes = disk.free() - disk.capacity / 11;
    filled.add(host);
    long replicas = replicasOn(host);
    loop.run(cluster.timeouts(8));
    if (replicasOn(host) < replicas) {
      loop.count(State.FULL_HOST_RELIEVED);
    }
  }

  private long replicasOn(Machine host) {
    return cluster.live().stream().filter(group -> group.node(host) != null).count();
  }

  /** Kills a host, while the first choice for its replicas can receive no snapshot. */
  private void refuseSnapshots(Machine host) {
    Machine refusing =
        cluster.hosts.stream()
            .filter(other -> !other.equals(host) && other.zone.equals(host.zone))
            .findFirst()
            .orElse(host);
    cluster.hosts.forEach(
        from -> cluster.network.link(from.id, refusing.id).refusesSnapshots = true);
    failing.add(refusing);
    kill(host);
  }

  /** Cuts one link of a host, and then makes another host give its replicas away. */
  private void cutLink(Machine host) {
    Machine other = loop.pick(cluster.hosts.stream().filter(any -> !any.equals(host)).toList());
    cluster.network.link(host.id, other.id).blocked = true;
    cluster.network.link(other.id, host.id).blocked = true;
    loop.run(cluster.timeouts(4));
    cut.addAll(List.of(host, other));
    fill(loop.pick(cluster.hosts.stream().filter(any -> !cut.contains(any)).toList()));
  }

  /** Ends all conditions but for the sizes of the volumes and the versions. */
  private void recover() {
    // The planner may move replicas as soon as a host has run steadily.
    cut.clear();
    unfit.removeIf(host -> host.version > 0);
    for (Machine host : cluster.hosts) {
      host.retired = false;
      host.disk.foreignBytes = 0;
    }
    cluster.heal();
    cluster.await(() -> "the hosts do not become ready", cluster::isReady);
    loop.run(cluster.timeouts(2 * DEAD_TIME + 2));
    awaitRest();
    failing.clear();
    filled.clear();
    hosts.awaitService();
    hosts.await("a host with a lower priority leads", hosted -> hasBestLeader(hosted.group()));
  }

  private static boolean hasBestLeader(Group group) {
    int best = hostsOf(group).stream().mapToInt(host -> host.hostPriority).max().orElse(0);
    return group.leaders().stream().anyMatch(leader -> leader.host.hostPriority == best);
  }

  // ---- the checks

  private void watch() {
    cluster.live().forEach(group -> group.up().forEach(node -> known.add(key(node))));
    cluster.onRunning =
        node -> {
          if (known.add(key(node)) && unfit.contains(node.host)) {
            node.violation("is a new replica on a host that is unfit");
          }
        };
    for (Group group : cluster.live()) {
      Map<NodeInstance, List<Machine>> led = new HashMap<>();
      group.onStatus =
          (node, status) -> {
            if (status.condition() == NodeStatus.Condition.NO_DISK_SPACE && filled.isEmpty()) {
              node.violation("refuses commands, although only the hosts use their volumes");
            }
            List<Machine> voters = status.members().voters().stream().map(cluster::host).toList();
            List<Machine> before = status.isLeader() ? led.put(node, voters) : led.remove(node);
            if (status.isLeader() && before != null && isWorse(before, voters)) {
              node.violation("has made its voters worse: " + status);
            }
          };
    }
  }

  private static List<Long> key(NodeInstance node) {
    return List.of(node.group.id, node.id.value());
  }

  private boolean isWorse(List<Machine> before, List<Machine> after) {
    boolean repairs = before.stream().anyMatch(failing::contains);
    boolean splits = after.containsAll(cut) && !before.containsAll(cut);
    return splits || after.size() < before.size() || (!repairs && crowd(after) > crowd(before));
  }

  private static long crowd(List<Machine> voters) {
    return voters.stream().mapToLong(host -> countIn(host.zone, voters)).max().orElse(0);
  }

  private List<Machine> good() {
    return placement.liveHosts().stream()
        .filter(host -> !unfit.contains(host) && !failing.contains(host) && !filled.contains(host))
        .filter(host -> !cut.contains(host))
        .toList();
  }

  /** Runs until no move can proceed, and checks that none starts afterwards. */
  private void awaitRest() {
    List<Object> last = new ArrayList<>();
    cluster.await(
        () -> "the plan does not come to rest: " + problems() + ", " + last,
        () -> {
          Map<Long, List<MemberId>> members = placement.members();
          // A blocked repair may be given up, and a full volume relieved, only some time later.
          last.add(members);
          boolean calm = problems().isEmpty() && members.equals(last.get(0));
          if (!calm) {
            last.clear();
          }
          return last.size() > 4;
        });
  }

  private List<String> problems() {
    List<String> found = new ArrayList<>();
    for (Machine host : good()) {
      if (!LivenessChecker.healthy(host)) {
        return List.of("host " + host.id + " does not run");
      }
      for (Move move : raft(host).catalog().moves()) {
        if (move.obstacle().isEmpty() && move.to().isPresent() && !isLeaderBehind(move.group())) {
          found.add("host " + host.id + " lists " + move);
        } else if (move.obstacle().orElse("").contains("too little disk space")) {
          loop.count(State.MOVE_DID_NOT_FIT);
        }
      }
    }
    for (Group group : cluster.live()) {
      List<Machine> voters = group.voters().stream().map(cluster::host).toList();
      long dead = voters.stream().filter(host -> host.retired).count();
      boolean ample =
          good().stream()
              .anyMatch(host -> host.disk.capacity == Disk.UNLIMITED && !voters.contains(host));
      if (dead == 1 && ample && !isLeaderBehind(group.id)) {
        found.add(group + " is not repaired: " + group.voters());
      }
    }
    return found;
  }

  /** Returns whether a group's leader cannot receive the catalog's snapshot that has its move. */
  private boolean isLeaderBehind(long group) {
    Function<Machine, @Nullable Placement> seen =
        host -> raft(host).catalog().placements().get(group);
    return Objects.requireNonNull(cluster.groups.get(group)).leaders().stream()
        .map(leader -> leader.host)
        .filter(host -> cluster.network.link(host.id, host.id).refusesSnapshots)
        .anyMatch(
            host ->
                good().stream()
                    .noneMatch(other -> Objects.equals(seen.apply(other), seen.apply(host))));
  }
}
