// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static io.raftwire.simulation.internal.scenario.PlacementChecker.countIn;
import static io.raftwire.simulation.internal.scenario.PlacementChecker.hostsOf;
import static io.raftwire.simulation.internal.scenario.PlacementChecker.raft;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.Members;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * One seed in the life of up to nine hosts in three zones. Hosts join, restart, die and are
 * removed, and zones are lost, often under further faults. After each step, the placement must be
 * right and at rest, and a pinned group must have left only the hosts that were dead or removed.
 */
final class ZoneRun {
  /** What happens to the hosts. The report counts each step. */
  enum Step {
    HOSTS_ADDED,
    HOSTS_RESTARTED,
    HOST_DIED,
    ZONE_LOST,
    ZONE_LOST_DURING_MOVES,
    HOST_REMOVED_AND_RESTARTED,
    REMOVAL_CANCELLED,
    HEALTHY_GROUP_FORCED,
    ALL_GROUPS_BACKED_UP,
    GROUP_UNPINNED
  }

  /** The rare states that only these runs reach. */
  enum State {
    MOVES_AT_LIMIT,
    HEALED_BESIDE_DEAD_HOSTS,
    CANCELLED_TOO_LATE,
    CATALOG_VOTERS_CHANGED
  }

  private static final int MAX_HOSTS = 9;
  // How many replicas may join a host at a time, unless their groups need a repair.
  private static final int MAX_JOINING = 4;
  // The zone of each host at the start.
  private static final List<String> LAYOUTS =
      List.of(
          "abc", "abc", "aab", "abca", "abcaa", "abcaa", "abcab", "abcabc", "abcaaab", "abcabcabc");

  private final SimulationLoop loop;
  private final HostDriver hosts;
  private final Cluster cluster;
  private final PlacementChecker placement;
  private final Map<Group, List<Machine>> pinned = new LinkedHashMap<>();
  // The hosts that replicas of pinned groups may leave during this step.
  private final Set<Machine> mayBeLeft = new HashSet<>();
  private @Nullable Nemesis nemesis;
  // Whether no fault can have caused a repair since the placement was at rest.
  private boolean calm;
  private List<Machine> catalogVoters = List.of();

  ZoneRun(SimulationLoop loop) {
    this.loop = loop;
    String layout = loop.pick(LAYOUTS);
    RunSettings settings = RunSettings.forDeployments(loop, true);
    settings.generatedIds = false;
    settings.size = layout.length();
    settings.balanceReplicas = loop.chance(0.9);
    if (loop.chance(0.7)) {
      settings.deadHostTimeout = settings.electionTimeout * loop.pick(List.of(2, 5, 10));
    }
    loop.note("zones: " + layout);
    this.hosts = new HostDriver(loop, settings);
    this.cluster = hosts.cluster;
    this.placement = hosts.operator.placement;
    cluster.hosts.forEach(host -> host.zone = "" + layout.charAt((int) host.id.value() - 1));
  }

  void execute() throws IOException {
    try {
      cluster.heal();
      // Otherwise the first groups are created on the hosts that are first.
      if (loop.chance(0.7)) {
        cluster.await(() -> "the hosts are not founded", cluster::isReady);
      }
      boolean many = cluster.hosts.size() < 5 && loop.chance(0.3);
      for (long id = many ? 12 : loop.between(2, 5); id > 0; id--) {
        create(id);
      }
      loop.repeat(cluster.timeouts(1) / 4, () -> true, this::meddle);
      settle();
      for (long steps = loop.between(1, 3); steps > 0 && !loop.failed(); steps--) {
        take(loop.pick(List.of(Step.values())));
        settle();
      }
      hosts.awaitService();
    } finally {
      cluster.close();
    }
  }

  private void create(long id) {
    int size = loop.chance(0.2) ? loop.pick(List.of(1, 3, 3, 3, 4)) : 0;
    List<Machine> chosen = loop.shuffled(cluster.hosts).stream().limit(size).toList();
    Group group = hosts.create(id, chosen).group();
    if (size > 0) {
      pinned.put(group, chosen);
    }
    Map<NodeInstance, Integer> led = new HashMap<>();
    group.onStatus =
        (node, status) -> {
          int voters = status.members().voters().size();
          Integer before = status.isLeader() ? led.put(node, voters) : led.remove(node);
          if (status.isLeader()
              && before != null
              && voters < Math.min(before, hosts.operator.replicas(group))) {
            node.violation("has lowered the number of voters: " + status);
          }
        };
  }

  /** Sometimes sends a request, and checks that few moves run at a time. */
  private void meddle() {
    Machine host = loop.pick(cluster.hosts);
    if (loop.chance(0.3)) {
      loop.pick(hosts.live()).workload().probe(host, new HashSet<>());
    }
    if (calm && LivenessChecker.healthy(host)) {
      long joining =
          raft(host).catalog().placements().values().stream()
              .filter(each -> each.joining().contains(host.id))
              .count();
      if (joining > MAX_JOINING) {
        loop.violation(joining + " replicas join host " + host.id + " at a time");
      } else if (joining == MAX_JOINING) {
        loop.count(State.MOVES_AT_LIMIT);
      }
    }
  }

  // ---- the steps

  private void take(Step step) {
    List<Machine> live = placement.liveHosts();
    Machine host = loop.pick(live);
    boolean spare = cluster.live().stream().allMatch(group -> group.up().size() < live.size());
    boolean possible =
        switch (step) {
          case HOSTS_ADDED -> live.size() < MAX_HOSTS;
          case HOST_DIED, HOST_REMOVED_AND_RESTARTED, REMOVAL_CANCELLED -> spare;
          case ZONE_LOST, ZONE_LOST_DURING_MOVES -> zones(live) == 3;
          case GROUP_UNPINNED -> !pinned.isEmpty();
          default -> true;
        };
    if (!possible) {
      take(live.size() < MAX_HOSTS ? Step.HOSTS_ADDED : Step.HOSTS_RESTARTED);
      return;
    }
    loop.note(step + " at " + host.id);
    loop.count(step);
    switch (step) {
      case HOSTS_ADDED -> {
        injectFaultsSometimes();
        grow();
      }
      case HOSTS_RESTARTED -> restart();
      case HOST_DIED -> {
        injectFaultsSometimes();
        lose(List.of(host), List.of());
      }
      case ZONE_LOST -> lose(zoneOf(host), spreadGroups());
      case ZONE_LOST_DURING_MOVES -> loseZoneDuringMoves(host);
      case HOST_REMOVED_AND_RESTARTED -> {
        interruptRemoval(host);
        finishRemoval(host, removal(host));
      }
      case REMOVAL_CANCELLED -> cancelRemoval(host);
      case HEALTHY_GROUP_FORCED -> force(loop.pick(cluster.live()));
      case ALL_GROUPS_BACKED_UP -> backUp();
      case GROUP_UNPINNED -> {
        Group group = loop.pick(List.copyOf(pinned.keySet()));
        pinned.remove(group);
        injectFaultsSometimes();
        await(command("unpinGroup(" + group.id + ")", raft -> raft.admin().unpinGroup(group.id)));
      }
    }
  }

  private void grow() {
    cluster.initialCount = cluster.hosts.size();
    for (long i = Math.min(loop.between(1, 3), MAX_HOSTS - placement.liveHosts().size());
        i > 0;
        i--) {
      cluster.newHost().zone = loop.pick(List.of("a", "b", "c", "c"));
    }
  }

  /** Restarts some hosts in turn, which moves nothing unless one is down for too long. */
  private void restart() {
    // Earlier down times count until a host has run steadily.
    loop.run(cluster.timeouts(cluster.settings.deadHostTimeout < cluster.timeouts(20) ? 21 : 0));
    Map<Long, List<MemberId>> before = placement.members();
    for (Machine host : loop.shuffled(placement.liveHosts()).subList(0, (int) loop.between(1, 3))) {
      long since = loop.now();
      host.downUntil =
          since + loop.between(0, Math.min(cluster.settings.deadHostTimeout, cluster.timeouts(6)));
      if (loop.chance(0.5)) {
        host.crash(loop.chance(0.5));
      } else {
        Objects.requireNonNull(host.current).stop(() -> {});
      }
      cluster.await(
          () -> "host " + host.id + " does not start", () -> LivenessChecker.healthy(host));
      if (loop.now() - since >= cluster.settings.deadHostTimeout) {
        mayBeLeft.add(host);
        calm = false;
        return;
      }
      cluster.await(() -> "the hosts do not become ready", cluster::isReady);
    }
    placement.awaitRest();
    if (!placement.members().equals(before)) {
      loop.violation("restarts have changed " + before + " to " + placement.members());
    }
  }

  private void loseZoneDuringMoves(Machine host) {
    List<Group> spread = spreadGroups();
    boolean removes =
        zoneOf(host).size() > 1 && placement.liveHosts().size() > 4 && loop.chance(0.5);
    OperatorCommand removal = removes ? removal(host) : null;
    if (!removes) {
      grow();
    }
    // The catalog's configurations are too short to meet one by chance.
    long changes = cluster.catalogChanges.size() + loop.between(1, 5);
    for (long i = loop.between(0, 256); i > 0 && cluster.catalogChanges.size() < changes; i--) {
      loop.run(cluster.timeouts(1) / 32);
    }
    loop.run(loop.skewed(cluster.timeouts(1)));
    lose(zoneOf(loop.pick(cluster.hosts)), spread);
    if (removal != null) {
      finishRemoval(host, removal);
    }
  }

  /** Kills or isolates hosts, beside which the catalog and some groups must serve. */
  private void lose(List<Machine> lost, List<Group> serving) {
    loop.note("losing " + lost.stream().map(host -> host.id).toList());
    boolean atRest =
        calm && cluster.isSettled() && !cluster.hosts.stream().anyMatch(mayBeLeft::contains);
    boolean isolated = nemesis == null && loop.chance(0.25);
    boolean heals = cluster.settings.deadHostTimeout < cluster.timeouts(20);
    List<Machine> rest =
        placement.liveHosts().stream().filter(host -> !lost.contains(host)).toList();
    boolean repairable =
        cluster.live().stream()
            .allMatch(
                group ->
                    group.up().size() <= rest.size()
                        && 2 * hostsOf(group).stream().filter(lost::contains).count()
                            < group.up().size());
    calm = false;
    mayBeLeft.addAll(heals ? lost : List.of());
    for (Machine host : lost) {
      if (isolated) {
        rest.forEach(
            other -> cluster.forEachLink(List.of(host, other), link -> link.blocked = true));
      } else {
        host.retired = true;
        host.crash(loop.chance(0.5));
      }
    }
    if (nemesis != null) {
      loop.run(loop.between(0, cluster.timeouts(12)));
    } else {
      requireService(serving, rest);
      if (heals && atRest && repairable && !isolated && loop.chance(0.7)) {
        placement.awaitRest();
        loop.count(State.HEALED_BESIDE_DEAD_HOSTS);
      } else {
        loop.run(loop.skewed(cluster.timeouts(12)));
      }
    }
    lost.forEach(host -> host.retired = false);
    heal();
  }

  private void requireService(List<Group> serving, List<Machine> rest) {
    AtomicBoolean applied = new AtomicBoolean();
    cluster.await(
        () -> "the catalog has stopped with a zone",
        () -> {
          Incarnation via = loop.pick(rest).current;
          if (via != null && via.responds()) {
            // The group exists, so this is a command of the catalog that changes nothing.
            via.call(
                "createGroup(1)",
                raft(via.host).createGroup(1),
                error -> true,
                () -> applied.set(true));
          }
          return applied.get();
        });
    for (Group group : serving) {
      Set<MemberId> served = new HashSet<>();
      cluster.await(
          () -> group + " has stopped with a zone",
          () -> {
            rest.forEach(host -> hosts.group(group.id).workload().probe(host, served));
            loop.run(cluster.timeouts(1) / 2);
            return !served.isEmpty();
          });
    }
  }

  private OperatorCommand removal(Machine host) {
    host.replaced = true;
    mayBeLeft.add(host);
    return command("removeHost(" + host.id + ")", raft -> raft.admin().removeHost(host.id));
  }

  private void interruptRemoval(Machine host) {
    Incarnation via = Objects.requireNonNull(loop.pick(placement.liveHosts()).current);
    host.replaced = true;
    mayBeLeft.add(host);
    Disposable call =
        via.call(
            "removeHost(" + host.id + ")",
            raft(via.host).admin().removeHost(host.id),
            IllegalArgumentException.class::isInstance,
            () -> {});
    injectFaultsSometimes();
    loop.run(loop.skewed(cluster.timeouts(4)));
    via.process.run(call::dispose);
  }

  /** Checks that a removed host stays out while its supervisor restarts it. */
  private void finishRemoval(Machine host, OperatorCommand removal) {
    await(removal);
    if (loop.chance(0.3)) {
      host.loseDisk();
    }
    heal();
    loop.run(cluster.timeouts(6));
    host.retired = true;
    host.crash(false);
    cluster.await(() -> "removed host " + host.id + " is listed", cluster::isSettled);
  }

  private void cancelRemoval(Machine host) {
    interruptRemoval(host);
    Function<RaftHost<?, ?, ?>, Mono<?>> cancel = raft -> raft.admin().cancelRemoval(host.id);
    AtomicBoolean late = new AtomicBoolean();
    // The interrupted call may still take effect, so only a later cancellation is certain.
    await(
        command(
            "cancelRemoval()",
            cancel.andThen(call -> call.onErrorComplete(IllegalArgumentException.class))));
    heal();
    cluster.await(() -> "commands do not terminate", () -> cluster.busy().isEmpty());
    loop.run(cluster.timeouts(2));
    await(
        command(
            "cancelRemoval()",
            cancel.andThen(
                call ->
                    call.onErrorResume(
                        IllegalArgumentException.class,
                        e -> Mono.fromRunnable(() -> late.set(true))))));
    if (late.get()) {
      loop.count(State.CANCELLED_TOO_LATE);
      finishRemoval(host, removal(host));
    }
  }

  /** Forces a healthy group, whose checks would notice a second cluster or a lost write. */
  private void force(Group group) {
    Machine via = loop.pick(hostsOf(group));
    Map<Long, List<MemberId>> before = placement.members();
    ClusterId ended =
        Objects.requireNonNull(raft(via).catalog().placements().get(group.id)).cluster();
    Objects.requireNonNull(via.current)
        .call(
            "forceGroup(" + group.id + ")",
            raft(via).admin().forceGroup(group.id, ended),
            RaftwireException.class::isInstance,
            () -> loop.violation("healthy " + group + " was forced"));
    cluster.await(() -> "the force does not terminate", () -> cluster.busy().isEmpty());
    placement.awaitRest();
    if (!placement.members().equals(before)) {
      loop.violation("a refused force has changed " + before + " to " + placement.members());
    }
  }

  private void backUp() {
    injectFaultsSometimes();
    if (loop.chance(0.5)) {
      grow();
    }
    if (nemesis != null) {
      // The others still report its replicas, so the backup asks it for them.
      loop.pick(placement.liveHosts()).crash(false);
    }
    await(
        new OperatorCommand(
                cluster,
                "backup()",
                via ->
                    via.backup(via.fileSystem.getPath("/", "backup"))
                        .doOnSuccess(done -> checkBackup(via)))
            .expecting(RaftwireException.class::isInstance)
            .start());
  }

  private void checkBackup(Incarnation via) {
    try {
      Path file = copy(via.host, "backup");
      Set<Long> groups = BackupInfo.verify(file).indexes().keySet();
      if (!groups.equals(cluster.groups.keySet())) {
        via.process.violation("has backed up only the groups " + groups);
      }
    } catch (IOException e) {
      via.process.violation("has written a damaged backup", e);
    }
  }

  // ---- faults and checks

  private Path copy(Machine host, String name) {
    Disk copy = new Disk(loop);
    copy.copy(host.disk, name, name);
    return cluster.directory(copy).resolveSibling(name);
  }

  private static long zones(List<Machine> hosts) {
    return hosts.stream().map(host -> host.zone).distinct().count();
  }

  private List<Machine> zoneOf(Machine host) {
    return placement.liveHosts().stream().filter(other -> other.zone.equals(host.zone)).toList();
  }

  private static boolean survivesAnyZone(List<Machine> voters) {
    return voters.stream().allMatch(host -> 2 * countIn(host.zone, voters) < voters.size());
  }

  private List<Group> spreadGroups() {
    return cluster.live().stream().filter(group -> survivesAnyZone(hostsOf(group))).toList();
  }

  private OperatorCommand command(String name, Function<RaftHost<?, ?, ?>, Mono<?>> call) {
    return hosts.operator.command(name, call).start();
  }

  /** Runs until a command has succeeded. Faults are healed if it takes long. */
  private void await(OperatorCommand command) {
    for (int i = 0; i < 24 && !command.isDone(); i++) {
      loop.run(cluster.timeouts(1) / 4);
    }
    if (!command.isDone()) {
      heal();
      cluster.await(() -> command + " does not complete", command::isDone);
    }
  }

  private void injectFaultsSometimes() {
    if (loop.chance(0.6)) {
      calm = false;
      mayBeLeft.addAll(
          cluster.settings.deadHostTimeout < cluster.timeouts(20) ? cluster.hosts : List.of());
      Nemesis started = new Nemesis(cluster);
      started.enable(List.of());
      cluster.onStart = started::rareState;
      started.start();
      nemesis = started;
      cluster.network.faulty = true;
    }
  }

  private void heal() {
    if (nemesis != null) {
      nemesis.finish();
      nemesis = null;
    }
    cluster.heal();
  }

  /** Lets the faults go on for a while, heals them, and checks the placement. */
  private void settle() {
    loop.run(nemesis == null ? 0 : loop.between(0, cluster.timeouts(10)));
    heal();
    cluster.await(() -> "the placements do not settle", hosts.operator::isSettled);
    cluster.await(() -> "commands do not terminate", () -> cluster.busy().isEmpty());
    placement.awaitRest();
    cluster.await(() -> "the catalog's voters are not spread", this::isCatalogSpread);
    if (loop.failed()) {
      return;
    }
    Map<Long, Placement> placements = raft(placement.liveHosts().get(0)).catalog().placements();
    for (Group group : cluster.live()) {
      List<Machine> staying = new ArrayList<>(pinned.getOrDefault(group, List.of()));
      // A repair unpins the group.
      if (staying.removeAll(mayBeLeft)
          && !Objects.requireNonNull(placements.get(group.id)).pinned()) {
        pinned.remove(group);
        continue;
      }
      if (!hostsOf(group).containsAll(staying)
          || Objects.requireNonNull(placements.get(group.id)).pinned()
              != pinned.containsKey(group)) {
        loop.violation(group + " has not kept its pin: " + placements.get(group.id));
      }
    }
    pinned.replaceAll((group, former) -> hostsOf(group));
    mayBeLeft.clear();
    calm = true;
  }

  private boolean isCatalogSpread() {
    List<Machine> live = placement.liveHosts();
    Members members = cluster.catalogMembers(loop.pick(live));
    List<Machine> voters = members.voters().stream().map(cluster::host).toList();
    if (!catalogVoters.isEmpty() && !voters.equals(catalogVoters)) {
      loop.count(State.CATALOG_VOTERS_CHANGED);
    }
    catalogVoters = voters;
    return !members.isJoint()
        && live.containsAll(voters)
        && voters.size() <= 7
        && (zones(live) < 3 || survivesAnyZone(voters));
  }
}
