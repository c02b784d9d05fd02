// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.admin.Inspection;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Application;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * One seed in the life of up to three clusters on one network, with generated ids. A careless
 * operator takes one step after the other, each under faults. Every founding is a {@link Cluster}
 * of its own, whose checks fail if a second cluster or instance of a group appears in it. Once the
 * faults are healed, every program must be a ready voter, and serve all acknowledged writes.
 */
final class DeploymentRun {
  /** What the operator does. The report counts each step. */
  enum Step {
    TWIN_FOUNDED,
    SERVER_ADDED,
    SERVER_REMOVED,
    ADDRESSES_CHANGED,
    VOLUMES_REPLACED,
    LOST_VOLUME_RETURNED,
    MANY_VOLUMES_LOST,
    FOUNDED_AGAIN,
    BACKUP_RESTORED,
    RESTORE_REHEARSED,
    CLUSTER_FORCED,
    GROUP_FORCED,
    GROUP_RESTORED
  }

  /** What the report counts besides the steps. */
  enum State {
    EARLIER_POSITION_REFUSED,
    WIPED_POSITION_REFUSED
  }

  /** A command of the admin tool on a data directory. */
  private interface Tool {
    void run(Path directory) throws IOException;
  }

  private static final String BACKUP = "backup";

  private final SimulationLoop loop;
  private final RunSettings settings;
  private final boolean hosted;
  private final boolean named;
  // Whether hosts have zones, so that some are learners of the catalog.
  private final boolean zoned;
  // It has no hosts, and owns the network.
  private final Cluster root;
  private final List<Cluster> all = new ArrayList<>();
  private final Map<Cluster, HostOperator> live = new LinkedHashMap<>();
  private final Map<Group, Workload> workloads = new HashMap<>();
  private final Map<Cluster, OperatorCommand> foundings = new HashMap<>();
  // They run once the next faults are healed.
  private final List<Runnable> laterChecks = new ArrayList<>();
  private final List<Nemesis> nemeses = new ArrayList<>();
  private final List<MemberId> freeAddresses = new ArrayList<>();
  private int addresses;
  private Step step = Step.FOUNDED_AGAIN;
  // Whether a further found() must do nothing, because an initial member has data.
  private boolean mayFound = true;

  DeploymentRun(SimulationLoop loop) {
    this.loop = loop;
    this.hosted = loop.chance(0.35);
    this.settings = RunSettings.forDeployments(loop, hosted);
    this.named = loop.chance(0.6);
    this.zoned = hosted && loop.chance(0.5);
    if (zoned && loop.chance(0.5)) {
      settings.deadHostTimeout = settings.electionTimeout * loop.between(2, 8);
    }
    if (hosted && loop.chance(0.5)) {
      // The restore then takes several rounds, as on a small volume, and hosts join in between.
      settings.lower("restored groups", 1);
    }
    this.root = new Cluster(loop, settings, hosted, null);
  }

  void execute() throws IOException {
    loop.note("hosts: " + hosted + ", names: " + named + ", zones: " + zoned + ", " + settings);
    loop.repeat(root.timeouts(1), () -> true, this::meddle);
    try {
      Cluster first = found(newName(), newAddresses());
      // Mostly the faults are saved for the later steps.
      if (loop.chance(0.3)) {
        injectFaults(first);
      } else {
        heal();
      }
      settle();
      for (int steps = loop.chance(0.25) ? 2 : 1; steps > 0 && !loop.failed(); steps--) {
        take(loop.pick(List.of(Step.values())), loop.pick(clusters()));
        settle();
      }
      if (hosted && !zoned && !loop.failed() && loop.chance(0.3)) {
        Cluster drilled = loop.pick(clusters());
        new SignalDrills(drilled, operator(drilled)).run(false);
        settle();
      } else if (hosted && !loop.failed() && loop.chance(0.4)) {
        loseMostHosts(loop.pick(clusters()));
      } else if (hosted && !loop.failed() && loop.chance(0.4)) {
        forceDuringMove(loop.pick(clusters()));
      }
    } finally {
      for (Cluster each : all) {
        each.close();
      }
    }
  }

  private List<Cluster> clusters() {
    return List.copyOf(live.keySet());
  }

  private HostOperator operator(Cluster cluster) {
    return Objects.requireNonNull(live.get(cluster));
  }

  private Workload workload(Group group) {
    return workloads.computeIfAbsent(group, Workload::new);
  }

  // ---- the operator

  private void take(Step step, Cluster target) throws IOException {
    int size = target.hosts.size();
    boolean possible =
        switch (step) {
          case TWIN_FOUNDED -> live.size() < 3;
          case SERVER_ADDED -> size < 5;
          case VOLUMES_REPLACED, LOST_VOLUME_RETURNED, SERVER_REMOVED -> size >= 3;
          case GROUP_FORCED, GROUP_RESTORED -> hosted && !target.live().isEmpty();
          case BACKUP_RESTORED, RESTORE_REHEARSED -> !target.live().isEmpty();
          default -> true;
        };
    if (!possible) {
      take(size < 3 ? Step.SERVER_ADDED : Step.VOLUMES_REPLACED, target);
      return;
    }
    loop.note(step + " at " + target.hosts.get(0).id);
    loop.count(step);
    this.step = step;
    if (step != Step.GROUP_FORCED && step != Step.GROUP_RESTORED) {
      injectFaults(target);
    }
    switch (step) {
      case TWIN_FOUNDED -> injectFaults(found(newName(), newAddresses()));
      case SERVER_ADDED -> addHost(target, newAddress());
      case SERVER_REMOVED -> remove(target);
      case ADDRESSES_CHANGED -> move();
      case VOLUMES_REPLACED -> replaceVolumes(target);
      case LOST_VOLUME_RETURNED -> returnVolume(target);
      case MANY_VOLUMES_LOST -> loseVolumes(target);
      case FOUNDED_AGAIN -> foundAgain(target);
      case BACKUP_RESTORED -> restore(target, false);
      case RESTORE_REHEARSED -> restore(target, true);
      case CLUSTER_FORCED -> force(target, loop.pick(target.hosts), isBeside());
      case GROUP_FORCED, GROUP_RESTORED ->
          refound(loop.pick(target.live()), step == Step.GROUP_FORCED);
    }
  }

  /** Sends a request, and during faults also moves a replica or repeats an old command. */
  private void meddle() {
    Cluster target = loop.pick(clusters());
    if (!root.network.faulty || target.live().isEmpty()) {
      return;
    }
    Group group = loop.pick(target.live());
    workload(group).probe(loop.pick(target.hosts), new HashSet<>());
    if (!group.up().isEmpty() && loop.chance(0.2)) {
      // Some deadlines are still pending in a backup, or in the directory that is forced.
      long millis = 1 + loop.skewed(root.timeouts(30) / 1_000_000);
      workload(group).write(loop.pick(group.up()), Application.timer(loop.random, millis));
    }
    if (hosted && loop.chance(0.3)) {
      operator(target).move(group, false);
    } else if (hosted && loop.chance(0.2)) {
      operator(target).createAgain(group);
    } else if (mayFound && target.founded && loop.chance(0.3)) {
      new OperatorCommand(target, "found()", Incarnation::found).issue();
    }
  }

  private String newName() {
    return named ? "name-" + all.size() : "";
  }

  private boolean isBeside() {
    return live.size() < 3 && loop.chance(0.6);
  }

  /** Returns an unused address, which other programs may still have stored for a peer. */
  private MemberId newAddress() {
    return freeAddresses.isEmpty() || loop.chance(0.3)
        ? MemberId.of(++addresses)
        : freeAddresses.remove(loop.random.nextInt(freeAddresses.size()));
  }

  private List<MemberId> newAddresses() {
    return Stream.generate(this::newAddress)
        .limit(loop.pick(List.of(1, 2, 3, 3, 3, 3, 4, 4, 5)))
        .toList();
  }

  /** Adds a cluster whose programs start once the loop runs. Not all are initial members. */
  private Cluster deploy(String name, List<MemberId> at) {
    Cluster created = new Cluster(loop, settings, hosted, root);
    created.name = name;
    created.initialCount = Math.min(at.size(), loop.pick(List.of(1, 2, 3, 3, 3, 5)));
    at.forEach(address -> addHost(created, address));
    created.supervise();
    all.add(created);
    live.put(created, new HostOperator(created));
    return created;
  }

  private void addHost(Cluster target, MemberId address) {
    int index = target.hosts.size();
    Machine host = target.newHost(address, 1);
    if (zoned) {
      host.zone = List.of("a", "b", "c").get(index < 3 ? index : loop.random.nextInt(3));
    }
  }

  private Cluster found(String name, List<MemberId> at) {
    Cluster created = deploy(name, at);
    for (long id = hosted ? loop.between(0, 1) : 0; id >= 0; id--) {
      Group group = new Group(created, id, Application.builtIn(loop.random), List.of());
      if (hosted) {
        operator(created).create(group);
      }
    }
    // Until the command, the programs must only wait.
    loop.after(
        loop.skewed(root.timeouts(3)),
        () -> foundings.put(created, OperatorCommand.found(created, () -> false)));
    return created;
  }

  /** Founds a cluster in the place of a wiped one, whose subscribers keep their positions. */
  private void foundAgain(Cluster wiped) {
    Cluster next = found(wiped.name, destroy(wiped));
    injectFaults(next);
    for (Group group : next.live()) {
      Group former = wiped.groups.get(group.id);
      if (former != null && former.history.effectFrom(1) != null) {
        laterChecks.add(
            new FeedDrills(group)
                .resumeFromWiped(
                    former.history, () -> !laterChecks.isEmpty() && root.network.faulty));
      }
    }
  }

  /** Shuts a cluster down for good, and returns its addresses. */
  private List<MemberId> destroy(Cluster target) {
    heal();
    for (Machine host : target.hosts) {
      host.retired = true;
      host.crash(false);
    }
    live.remove(target);
    return target.hosts.stream().map(host -> host.id).toList();
  }

  /** Restarts all or some programs of all clusters, at new addresses or at each other's. */
  private void move() {
    Set<Machine> moved = new LinkedHashSet<>();
    clusters().forEach(each -> each.initialCount = Math.max(each.initialCount, 3));
    // A blocked link belongs to its addresses, where nothing would heal it.
    heal();
    root.network.faulty = true;
    do {
      double share = loop.pick(List.of(0.5, 1.0));
      List<Machine> moving =
          clusters().stream()
              .flatMap(each -> each.hosts.stream())
              .filter(any -> loop.chance(share))
              .toList();
      // One that has moved before may know no current address, unless it gets the new list.
      moved.addAll(moving);
      moved.forEach(host -> host.crash(loop.chance(0.5)));
      moving.forEach(host -> freeAddresses.add(host.id));
      moving.forEach(host -> host.moveTo(newAddress()));
      loop.run(loop.skewed(root.timeouts(10)));
    } while (loop.chance(0.3));
    clusters().forEach(this::injectFaults);
  }

  /** Removes a member whose supervisor goes on restarting it, and later admits it again. */
  private void remove(Cluster target) {
    target.initialCount = Math.max(target.initialCount, 2);
    Machine host = loop.pick(target.hosts);
    OperatorCommand removal;
    if (host.current instanceof HostIncarnation former) {
      removal = operator(target).remove(host, former.raft.id());
    } else {
      MemberId id = Objects.requireNonNull(host.current).started.get(0).id;
      removal =
          new OperatorCommand(
                  target,
                  "the removal of " + id,
                  via -> via.started.get(0).raft().membership().remove(id))
              .start();
    }
    host.onRefused = removed -> {};
    // The restart gives the program the current initial members.
    host.crash(false);
    await("the removal", removal::isDone);
    awaitRefusal(host);
    if (loop.chance(0.4)) {
      host.loseDisk();
    } else if (loop.chance(0.5)) {
      // A blocked link belongs to its addresses. The former one stays barred, so it is not reused.
      heal();
      host.crash(false);
      host.moveTo(newAddress());
      injectFaults(target);
    }
    MemberId removed = awaitRefusal(host);
    MemberId successor = MemberId.of(loop.random.nextLong(1, RaftHost.MAX_ID));
    OperatorCommand admission =
        hosted
            ? operator(target).admission(removed)
            : new OperatorCommand(
                target,
                "the addition of " + successor,
                via -> via.started.get(0).raft().membership().add(successor, host.urls));
    await("the admission", admission.start()::isDone);
  }

  /** Waits until a removed program terminates again, and returns the id that its error names. */
  private MemberId awaitRefusal(Machine host) {
    List<MemberId> named = new ArrayList<>();
    host.onRefused = named::add;
    await("the refusal of the removed program at " + host.id, () -> !named.isEmpty());
    return named.isEmpty() ? host.id : named.get(0);
  }

  /** Gives one machine after the other an empty volume, each as soon as all are ready. */
  private void replaceVolumes(Cluster target) {
    target.initialCount = Math.max(target.initialCount, 2);
    for (Machine host : loop.shuffled(target.hosts).subList(0, (int) loop.between(1, 3))) {
      await("readiness", operator(target)::mayReplace);
      host.loseDisk();
    }
  }

  private void returnVolume(Cluster target) {
    target.initialCount = Math.max(target.initialCount, 2);
    Machine host = loop.pick(target.hosts);
    Disk lost = host.disk;
    host.loseDisk();
    await("the replacement", operator(target)::isSettled);
    host.regain(lost);
  }

  /** Wipes any volumes, in which no cluster may appear, and then founds one explicitly. */
  private void loseVolumes(Cluster target) throws IOException {
    List<Machine> initial = target.hosts.stream().limit(target.initialCount).toList();
    boolean allInitial = loop.chance(0.5);
    List<Machine> lost =
        target.hosts.stream()
            .filter(host -> (allInitial && initial.contains(host)) || loop.chance(0.4))
            .toList();
    List<Machine> rest = target.hosts.stream().filter(host -> !lost.contains(host)).toList();
    mayFound = !lost.containsAll(initial);
    lost.forEach(Machine::loseDisk);
    loop.run(root.timeouts(loop.between(2, 6)));
    heal();
    if (rest.isEmpty()) {
      foundAgain(target);
    } else {
      // By now the survivors have contacted the initial members, which must refuse to found.
      await("the restarts", () -> target.hosts.stream().allMatch(LivenessChecker::healthy));
      loop.run(root.timeouts(mayFound ? 0 : 6));
      new OperatorCommand(target, "found()", Incarnation::found).issue();
      loop.run(root.timeouts(2));
      force(target, loop.pick(rest), false);
    }
    mayFound = true;
  }

  /** Restores a backup on one machine. A rehearsal has the settings of the live cluster. */
  private void restore(Cluster source, boolean rehearsal) throws IOException {
    Map<Long, Long> certain = new HashMap<>();
    source.live().forEach(group -> certain.put(group.id, group.history.horizon()));
    Disk backup = new Disk(loop);
    String file = BACKUP + "-" + all.size();
    OperatorCommand command =
        new OperatorCommand(
                source,
                "backup()",
                via ->
                    via.backup(via.fileSystem.getPath("/", file))
                        .doOnSuccess(
                            done -> {
                              if (via.process.alive()) {
                                backup.copy(via.host.disk, file, BACKUP);
                              }
                            }))
            .expecting(
                error ->
                    error instanceof RaftwireException || error instanceof IllegalArgumentException)
            .start();
    await("a backup", command::isDone);
    if (loop.failed()) {
      return;
    }
    Cluster restored =
        deploy(
            rehearsal ? source.name : newName(),
            rehearsal ? List.of(newAddress()) : isBeside() ? newAddresses() : destroy(source));
    restored.seeds = rehearsal ? source : restored;
    Machine founder = restored.hosts.get(0);
    founder.disk.copy(backup, BACKUP, BACKUP);
    Tool restore = directory -> RaftFiles.restore(directory.resolveSibling(BACKUP), directory);
    interrupt(founder, restore);
    Set<Long> groups =
        RaftFiles.restore(
                root.directory(founder.disk).resolveSibling(BACKUP), root.directory(founder.disk))
            .indexes()
            .keySet();
    certain.keySet().retainAll(groups);
    inherit(restored, source, certain);
    if (hosted) {
      // An application may create its groups at each start, also while a slow founder restores
      // them.
      loop.repeat(
          root.timeouts(1) / 4,
          () -> founder.disk.find(List.of(Incarnation.DIRECTORY, "raft.backup")) != null,
          () -> restored.live().forEach(operator(restored)::createAgain));
      restored.onStart =
          started -> {
            if (started.host.equals(founder) && root.network.faulty && loop.chance(0.5)) {
              started.process.scheduler(Pool.APPLY).slowDown(root.timeouts(1) / 4);
            }
          };
    }
    settle();
    refuse(founder, "a second restore", restore);
    if (rehearsal) {
      freeAddresses.addAll(destroy(restored));
    }
  }

  /** Forces a new cluster from a machine's directory, at new addresses or at the former ones. */
  private void force(Cluster source, Machine survivor, boolean beside) throws IOException {
    loop.run(loop.skewed(root.timeouts(4)));
    await("the survivor", () -> LivenessChecker.healthy(survivor));
    survivor.crash(false);
    forceDirectory(source, survivor, beside);
  }

  private void forceDirectory(Cluster source, Machine survivor, boolean beside) throws IOException {
    Map<Long, Long> certain = new HashMap<>();
    List<MemberId> former = destroy(source);
    Cluster forced = deploy(source.name, beside ? newAddresses() : former);
    Machine founder = forced.hosts.get(0);
    founder.disk.copy(survivor.disk, Incarnation.DIRECTORY, Incarnation.DIRECTORY);
    List<Inspection.StoredReplica> stored =
        RaftFiles.inspect(root.directory(founder.disk)).groups();
    for (Inspection.StoredReplica replica : stored) {
      Group group = source.groups.get(replica.group());
      if (group != null && replica.members().all().containsKey(replica.member())) {
        certain.put(group.id, group.history.horizon(Positions.of(replica.commitIndex())));
      }
    }
    ClusterId ended = clusterOf(founder);
    Tool force = directory -> RaftFiles.forceNewCluster(directory, ended, loop.random);
    interrupt(founder, force);
    if (clusterOf(founder).equals(ended)) {
      force.run(root.directory(founder.disk));
    }
    inherit(forced, source, certain);
    // The catalog still has the groups of which the survivor had no data.
    for (Group group : forced.live()) {
      if (!certain.containsKey(group.id)) {
        operator(forced).delete(group);
      }
    }
    settle();
    refuse(founder, "a second force", force);
    if (beside) {
      // These programs know no address of the forced cluster, which must contact them.
      returnAfterForce(source, forced);
    } else {
      returnAfterForce(source.hosts.stream().map(host -> host.disk).toList(), ended, forced);
    }
  }

  /** Starts the directories of an ended cluster at new addresses, with the current settings. */
  private void returnAfterForce(List<Disk> disks, ClusterId ended, Cluster forced)
      throws IOException {
    Cluster former = new Cluster(loop, settings, hosted, root);
    former.name = forced.name;
    former.seeds = forced;
    forced
        .groups
        .values()
        .forEach(group -> new Group(former, group.id, group.application, List.of()));
    for (Disk disk : disks) {
      if (disk.find(List.of(Incarnation.DIRECTORY, "log")) != null
          && RaftFiles.inspect(root.directory(disk))
              .membership()
              .filter(one -> one.cluster().equals(ended))
              .isPresent()) {
        former.newHost(MemberId.of(++addresses), 1).disk = disk;
      }
    }
    all.add(former);
    former.supervise();
    returnAfterForce(former, forced);
  }

  /** Checks that the programs of an ended cluster terminate, and later do so behind a partition. */
  private void returnAfterForce(Cluster former, Cluster forced) {
    loop.note("the hosts of the ended cluster return");
    former.ended = true;
    former.hosts.forEach(host -> host.retired = false);
    former.heal();
    former.await(
        () -> "an ended cluster goes on",
        () -> former.hosts.stream().allMatch(host -> host.fencings > 0));
    List<Machine> both = Stream.concat(former.hosts.stream(), forced.hosts.stream()).toList();
    for (Machine host : former.hosts) {
      forced.hosts.forEach(other -> root.network.link(host.id, other.id).blocked = true);
      host.crash(true);
      host.fencings = 1;
    }
    former.await(
        () -> "a program has forgotten the force",
        () -> former.hosts.stream().allMatch(host -> host.fencings > 1));
    root.forEachLink(both, link -> link.blocked = false);
    destroy(former);
  }

  /** Forces a group, or deletes and restores it. Its other replicas may be away meanwhile. */
  private void refound(Group group, boolean force) {
    Cluster cluster = group.cluster;
    NodeInstance survivor = loop.pick(group.up());
    HostIncarnation via = (HostIncarnation) survivor.incarnation;
    ClusterId ended =
        Objects.requireNonNull(via.raft.catalog().placements().get(group.id)).cluster();
    Path file = via.fileSystem.getPath("/", BACKUP + "-" + ended);
    long certain = group.history.horizon(survivor.replica.position());
    // With zones, the catalog may have only three voters, and the force needs their majority.
    int minority = ((zoned ? Math.min(3, cluster.hosts.size()) : cluster.hosts.size()) - 1) / 2;
    for (Machine away : loop.shuffled(cluster.hosts).subList(0, minority)) {
      if (!away.equals(via.host)) {
        away.downUntil = Long.MAX_VALUE;
        away.crash(false);
      }
    }
    if (!force) {
      complete(via, "backup()", via.backup(file));
      group.deleted = true;
      complete(via, "deleteGroup()", via.raft.admin().deleteGroup(group.id));
    } else {
      // A force is refused beside a running majority.
      cluster.restarting = false;
      for (NodeInstance node : List.copyOf(group.up())) {
        HostIncarnation at = (HostIncarnation) node.incarnation;
        complete(at, "stopGroup()", at.raft.stopGroup(group.id));
      }
    }
    group.succeed(via.host, certain);
    complete(
        via,
        "the founding of " + group,
        force
            ? via.raft.admin().forceGroup(group.id, ended)
            : via.raft.admin().restoreGroup(group.id, file));
    cluster.restarting = true;
    injectFaults(cluster);
    settle();
    new OperatorCommand(
            cluster,
            "a second founding of " + group,
            any -> {
              RaftHost<?, ?, ?> raft = ((HostIncarnation) any).raft;
              return (force
                      ? raft.admin().forceGroup(group.id, ended)
                      : raft.admin()
                          .restoreGroup(group.id, any.fileSystem.getPath(file.toString())))
                  .doOnSuccess(node -> any.process.violation(group + " was founded a second time"));
            })
        .expecting(IllegalArgumentException.class::isInstance)
        .issue();
    loop.run(root.timeouts(1));
  }

  private void grow(Cluster cluster, int size) {
    while (cluster.hosts.size() < size) {
      addHost(cluster, newAddress());
    }
    settle();
  }

  /** Forces the directory of a host whose replica is a learner, or in a joint configuration. */
  private void forceDuringMove(Cluster cluster) throws IOException {
    grow(cluster, 4);
    if (loop.failed() || cluster.live().isEmpty()) {
      return;
    }
    boolean joint = loop.chance(0.5);
    List<Machine> killed = new ArrayList<>();
    Group group = loop.pick(cluster.live());
    group.onStatus =
        (node, status) -> {
          Members members = status.members();
          if (killed.isEmpty()
              && (joint ? members.isJoint() : members.learners().contains(node.id))) {
            killed.add(node.host);
            node.host.downUntil = Long.MAX_VALUE;
            loop.after(0, () -> node.host.crash(false));
          }
        };
    for (int i = 0; i < 4 && killed.isEmpty(); i++) {
      operator(cluster).move(group, false);
      loop.run(root.timeouts(4));
    }
    group.onStatus = (node, status) -> {};
    if (!killed.isEmpty()) {
      forceDirectory(cluster, killed.get(0), isBeside());
    }
  }

  /** Follows the runbook for lost hosts: it forces the catalog, and then all stopped groups. */
  private void loseMostHosts(Cluster cluster) throws IOException {
    grow(cluster, loop.pick(List.of(2, 3, 4, 5, 5)));
    if (loop.failed()) {
      return;
    }
    List<Machine> hosts = loop.shuffled(cluster.hosts);
    List<Machine> rest = hosts.subList(0, hosts.size() / 2);
    List<Machine> lost = hosts.subList(rest.size(), hosts.size());
    loop.note("losing " + lost.stream().map(host -> host.id).toList());
    // A new host must know a survivor.
    cluster.initialCount = hosts.size();
    List<Group> stopped = new ArrayList<>();
    for (Group group : cluster.live()) {
      if (2 * group.up().stream().filter(node -> rest.contains(node.host)).count()
          <= group.up().size()) {
        stopped.add(group);
      }
    }
    ClusterId ended = clusterOf(rest.get(0));
    List<Disk> disks = lost.stream().map(host -> host.disk).toList();
    for (Machine host : lost) {
      host.downUntil = Long.MAX_VALUE;
      host.loseDisk();
    }
    loop.run(loop.skewed(root.timeouts(6)));
    HostIncarnation via = (HostIncarnation) Objects.requireNonNull(rest.get(0).current);
    // The tool's timeout is in real time, so it must never expire.
    Mono<RaftAdmin> admin =
        RaftAdmin.connect(
            root.network.factory(via.host.id, via.process), via.host.urls, Duration.ofHours(1));
    cluster.catalogFoundings++;
    complete(
        via,
        "forceHosts()",
        admin
            .flatMap(
                tool ->
                    tool.forceHosts(
                        tool.cluster(),
                        rest.stream().map(host -> host.urls.urls().get(0)).toList()))
            // The lost hosts may have been learners of the catalog.
            .onErrorComplete(
                e -> String.valueOf(e.getMessage()).contains("majority of the catalog")));
    List<Group> gone = new ArrayList<>();
    for (Group group : stopped) {
      // A group has at most three replicas, so at most one is left.
      if (group.up().isEmpty()) {
        gone.add(group);
      } else {
        NodeInstance survivor = group.up().get(0);
        group.succeed(survivor.host, group.history.horizon(survivor.replica.position()));
      }
    }
    complete(
        via, "forceGroups()", admin.flatMap(RaftAdmin::forceGroups).doOnNext(this::requireForced));
    gone.forEach(operator(cluster)::delete);
    injectFaults(cluster);
    settle();
    if (!loop.failed() && !clusterOf(rest.get(0)).equals(ended)) {
      returnAfterForce(disks, ended, cluster);
    }
  }

  /** Checks that the operator need not repeat the command. */
  private void requireForced(Map<Long, String> problems) {
    loop.print("  the problems of the force: " + problems);
    if (problems.values().stream()
        .anyMatch(text -> !text.isEmpty() && !text.contains("survived"))) {
      loop.violation("not all groups were forced: " + problems);
    }
  }

  private void complete(Incarnation via, String name, Mono<?> command) {
    AtomicBoolean done = new AtomicBoolean();
    // The catalog's leader may have just gone away, or the host may be overloaded.
    Retry later =
        Retry.fixedDelay(8, Duration.ofNanos(root.timeouts(1)))
            .scheduler(via.process.scheduler(Pool.RAFT));
    via.call(name, command.retryWhen(later), error -> false, () -> done.set(true));
    await(name, done::get);
  }

  /** Gives a new cluster the groups of another, those with data at least up to given positions. */
  private void inherit(Cluster heir, Cluster source, Map<Long, Long> certain) {
    heir.founded = true;
    for (Group group : source.groups.values()) {
      Group copy = new Group(heir, group.id, group.application, List.of());
      copy.deleted =
          group.deleted
              || (heir.hosts.get(0).disk.find(List.of(BACKUP)) != null
                  && !certain.containsKey(group.id));
      copy.history.inherit(group.history, certain.getOrDefault(group.id, 0L));
    }
    injectFaults(heir);
  }

  // ---- the admin tool

  private ClusterId clusterOf(Machine host) throws IOException {
    return RaftFiles.inspect(root.directory(host.disk)).membership().orElseThrow().cluster();
  }

  /** Sometimes runs a command during which the machine may lose power. */
  private void interrupt(Machine host, Tool tool) throws IOException {
    if (loop.chance(0.5)) {
      return;
    }
    SimulatedProcess process = new SimulatedProcess(loop, "tool", settings);
    SimulatedFileSystem files = new SimulatedFileSystem(host.disk, process);
    files.crashAt((int) loop.between(1, 12), process::kill);
    try {
      tool.run(files.getPath("/", Incarnation.DIRECTORY));
    } catch (IOException | UncheckedIOException e) {
      if (process.alive()) {
        throw e;
      }
    }
    host.disk.losePower();
  }

  /** Repeats a command that has taken effect, on a copy of the machine's disk. */
  private void refuse(Machine host, String name, Tool tool) {
    Disk copy = new Disk(loop);
    host.disk.root.children.keySet().forEach(each -> copy.copy(host.disk, each, each));
    try {
      tool.run(root.directory(copy));
      loop.violation(name + " has succeeded");
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).contains("belongs to cluster")) {
        loop.violation(name + " has failed for another reason", e);
      }
    }
  }

  // ---- faults and checks

  /** Starts faults. An empty member that reaches only a twin of the same name may join that. */
  private void injectFaults(Cluster target) {
    Nemesis nemesis = new Nemesis(target);
    Consumer<Incarnation> misdirect =
        victim -> {
          Cluster other = loop.pick(clusters());
          MemberId address = victim.host.id;
          if (!other.equals(target)
              && (step == Step.ADDRESSES_CHANGED || !other.name.equals(target.name))) {
            loop.note(victim.host.urls + " leads to another cluster");
            root.network.misdirected.put(address, loop.pick(other.hosts).id);
            nemesis.later(() -> root.network.misdirected.remove(address));
          }
        };
    nemesis.enable(List.of(misdirect, misdirect, misdirect));
    target.onStart = nemesis::rareState;
    nemesis.start();
    nemeses.add(nemesis);
    root.network.faulty = true;
  }

  private void heal() {
    nemeses.forEach(Nemesis::finish);
    nemeses.clear();
    root.network.misdirected.clear();
    clusters().forEach(Cluster::heal);
  }

  /** Runs until a condition holds, and looks often. Faults are healed if it takes long. */
  private void await(String name, BooleanSupplier condition) {
    for (int i = 0; i < 48 && !loop.failed() && !condition.getAsBoolean(); i++) {
      loop.run(root.timeouts(1) / 8);
    }
    if (!condition.getAsBoolean()) {
      heal();
      root.await(
          () -> name + " does not complete" + clusters().stream().map(Cluster::describe).toList(),
          condition);
    }
  }

  // An operator who repeated found() after all volumes were lost would found a second cluster.
  private boolean isFounded(Cluster cluster) {
    OperatorCommand founding = foundings.get(cluster);
    return founding == null || founding.isDone();
  }

  /** Lets the faults go on for a while, heals them, and checks all clusters. */
  private void settle() {
    loop.run(root.network.faulty ? loop.skewed(root.timeouts(10)) : 0);
    heal();
    BooleanSupplier settled =
        () ->
            clusters().stream()
                .allMatch(
                    each -> isFounded(each) && operator(each).isSettled() && each.busy().isEmpty());
    await("settling", settled);
    clusters().forEach(each -> operator(each).placement.awaitRest());
    for (Group group : clusters().stream().flatMap(each -> each.live().stream()).toList()) {
      Set<MemberId> served = new HashSet<>();
      group.cluster.await(
          () -> group + " does not serve",
          () -> {
            if (!group.up().isEmpty()) {
              workload(group).probe(loop.pick(group.up()).host, served);
            }
            for (int i = 0; i < 16 && served.isEmpty(); i++) {
              loop.run(root.timeouts(1) / 8);
            }
            return !served.isEmpty();
          });
      group.cluster.await(
          () -> group + ": a deadline does not fire", () -> group.nextDeadline.isEmpty());
      new FeedDrills(group).resumeFromAncestor();
    }
    laterChecks.forEach(Runnable::run);
    laterChecks.clear();
    await("settling", settled);
  }
}
