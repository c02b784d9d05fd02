// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.InjectedFault;
import io.raftwire.simulation.internal.network.SimulatedMultiplex;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** One start of a {@link RaftHost}, and the checks of how its groups start and stop. */
public final class HostIncarnation extends Incarnation implements HostRecorder {

  public final RaftHost<ByteString, @Nullable ByteString, CheckedStateMachine<?, ?, ?>> raft;

  /** The groups that the supervisor leaves alone. */
  public final Set<Long> busy = new HashSet<>();

  private final Map<Long, NodeInstance> open = new HashMap<>();
  private final Set<Long> stopped = new TreeSet<>();
  // The groups whose job of whileLeader is running.
  private final Set<Long> jobs = new HashSet<>();
  private Supplier<String> condition = () -> "starting";
  // The reasons for which this host may cease to be ready although it serves; none until it is.
  private final Set<String> excuses = new HashSet<>();

  HostIncarnation(Machine host, String name) {
    super(host, name);
    LongFunction<CheckedStateMachine<?, ?, ?>> replicas = id -> open(id).replica;
    RaftHostBuilder<ByteString, @Nullable ByteString, CheckedStateMachine<?, ?, ?>> builder =
        cluster.settings.generatedIds
            ? RaftHost.builder(replicas, cluster.codecs)
            : RaftHost.builder(host.id, replicas, cluster.codecs);
    settings.configureHost(builder);
    builder.priority(host.hostPriority);
    if (!host.zone.isEmpty()) {
      builder.zone(host.zone);
    }
    this.raft =
        configure(builder)
            .urls(host.urls)
            .initialMembers(cluster.initialMembers())
            .transport(context -> new SimulatedMultiplex(cluster.network, process, context))
            .recorder(this)
            .build();
  }

  private Group model(long group) {
    return Objects.requireNonNull(instance(group), "a group that was never created");
  }

  @Override
  public Mono<Void> found() {
    return raft.found();
  }

  @Override
  public Mono<Void> backup(Path file) {
    return raft.admin().backup(file, Set.of(), bytes -> {}).then();
  }

  @Override
  public boolean isReady() {
    return raft.isReady();
  }

  @Override
  boolean isSettled() {
    Map<MemberId, PeerUrls> hosts = new TreeMap<>();
    cluster.up().forEach(each -> hosts.put(((HostIncarnation) each).raft.id(), each.host.urls));
    Map<Long, Placement> placements = raft.catalog().placements();
    for (Group group : cluster.live()) {
      Placement placement = placements.get(group.id);
      Set<MemberId> actual =
          group.up().stream().map(node -> RaftHost.hostOf(node.id)).collect(Collectors.toSet());
      if (placement == null || !placement.isSettled() || !placement.voters().equals(actual)) {
        return false;
      }
    }
    return placements.size() == cluster.live().size()
        && runsItsJobs()
        && raft.catalog().hosts().equals(hosts)
        && raft.catalog().storedGroups().equals(nodes.keySet())
        && raft.replicas().values().stream().allMatch(node -> node.status().ready())
        && nodes.values().stream().allMatch(node -> cluster.groups.containsValue(node.group));
  }

  @Override
  String describe() {
    return super.describe()
        + (running
            ? ", %s, %s, %s"
                .formatted(condition.get(), raft.catalog().hosts(), raft.catalog().placements())
            : "");
  }

  private NodeInstance open(long group) {
    return Objects.requireNonNull(open.get(group), "a group that is not open is used");
  }

  @Override
  Mono<Void> doStart() {
    return raft.start();
  }

  @Override
  Mono<Void> doStop() {
    return raft.stop();
  }

  @Override
  Mono<Void> doKill() {
    return raft.kill();
  }

  @Override
  Mono<Void> onTermination() {
    return raft.onTermination().doOnError(error -> checkIsolation(null, error));
  }

  private void checkIsolation(@Nullable NodeInstance stopped, Throwable error) {
    // A host that cannot restore all groups of its backup stops, and continues at its next start.
    boolean restoring = host.disk.find(List.of(DIRECTORY, "raft.backup")) != null;
    if (InjectedFault.owner(error) instanceof NodeInstance owner
        && !owner.equals(stopped)
        && !restoring) {
      owner.violation(
          "its state machine has stopped " + (stopped == null ? "the host" : stopped), error);
    }
  }

  @Override
  void onStarted() {
    // A host may have failed after it has stored a tombstone, and before it has reported that.
    cluster.groups.values().stream()
        .filter(group -> group.ended != null && !raft.catalog().storedGroups().contains(group.id))
        .forEach(group -> Objects.requireNonNull(group.ended).bury(host));
    raft.whileLeader(this::job)
        .subscribe(null, error -> process.violation("whileLeader failed", error));
    loop.repeat(cluster.timeouts(1), () -> running && process.alive(), this::restartGroups);
    loop.repeat(cluster.timeouts(1) / 4, () -> running && process.alive(), this::checkStaysReady);
  }

  private Mono<Void> job(long group) {
    if (!jobs.add(group)) {
      process.violation("runs two jobs for group " + group);
    }
    return Mono.<Void>never().doOnCancel(() -> jobs.remove(group));
  }

  private boolean runsItsJobs() {
    Map<Long, ? extends RaftNode<?, ?, ?>> replicas = raft.replicas();
    return replicas.keySet().containsAll(jobs)
        && replicas.entrySet().stream()
            .allMatch(one -> one.getValue().status().readyToLead() == jobs.contains(one.getKey()));
  }

  /** Checks, under all faults, that a host that was ready stays so while it can serve. */
  private void checkStaysReady() {
    String now = condition.get();
    if (excuses.isEmpty() && raft.isReady()) {
      excuses.addAll(
          List.of(
              now,
              "stopping",
              "the write-ahead log hangs",
              NodeStatus.Condition.NO_DISK_SPACE.label()));
      // A replica that could not join a stopped group is awaited once that runs again.
      raft.catalog()
          .placements()
          .forEach(
              (group, placement) -> {
                if (placement.health() == GroupHealth.STOPPED
                    && !placement.voters().contains(raft.id())) {
                  excuses.add("the replica of group " + group + " is missing or not ready");
                }
              });
    } else if (!excuses.isEmpty()
        && !excuses.contains(now)
        && !(now.equals(NodeStatus.Condition.STALLED.label())
            && process.hasStalledWithin(cluster.timeouts(5)))
        && (!now.startsWith("catalog: ")
            || raft.replicas().values().stream().anyMatch(node -> node.status().ready()))) {
      process.violation("was ready and can serve, but reports: " + now);
    }
  }

  @Override
  public void readiness(Supplier<String> reported) {
    condition = reported;
  }

  /** Starts the replicas that have failed or were stopped, as an application would. */
  private void restartGroups() {
    for (long group : List.copyOf(stopped)) {
      if (cluster.restarting && responds() && busy.add(group)) {
        // The catalog may have no place for the replica by now.
        call(
            "startGroup(" + group + ")",
            raft.startGroup(group).doOnTerminate(() -> busy.remove(group)),
            error ->
                error instanceof MemberRemovedException
                    || error instanceof IllegalArgumentException
                    || started.stream().anyMatch(node -> node.lacksRules(error))
                    // A forced host may have had a replica that was not a member of its group.
                    || String.valueOf(error.getMessage()).contains("(expected: itself among them)"),
            () -> {});
      }
    }
  }

  @Override
  boolean excuses(Throwable error) {
    return (!running && stopping) || (error instanceof MemberRemovedException && host.replaced);
  }

  @Override
  void onSnapshot() {
    // A group that stops interrupts its writer, and returns the permit without waiting for it.
    long writers =
        open.values().stream()
            .filter(node -> raft.replica(node.group.id).isPresent())
            .mapToLong(node -> node.replica.openWriters())
            .sum();
    if (writers > settings.maxConcurrentSnapshots) {
      process.violation("takes " + writers + " snapshots at a time, which exceeds its limit");
    } else if (writers > 1) {
      loop.count(HostStatistic.SNAPSHOTS_AT_LIMIT);
    }
  }

  /** Makes a group's node visible to clients and checks, once it has started. */
  private void discover(NodeInstance node) {
    if (!process.alive() || !node.equals(open.get(node.group.id))) {
      return;
    }
    raft.replica(node.group.id)
        .ifPresentOrElse(
            running -> {
              node.bind(running);
              node.identify(running.id());

              node.running = true;
              running.onTermination().subscribe(null, error -> failed(node, error));
              cluster.onRunning.accept(node);
            },
            () -> loop.after(cluster.settings.heartbeat / 8, () -> discover(node)));
  }

  private void failed(NodeInstance node, Throwable error) {
    loop.print("  " + node + ": " + error);
    checkIsolation(node, error);
    if (!InjectedFault.explains(error)
        && !isFenced(error)
        && !node.lacksRules(error)
        && !(error instanceof MemberRemovedException
            && node.group.consensus.mayBeRemoved(node.id))) {
      node.violation("stopped without an injected cause", error);
    }
  }

  @Override
  public NodeRecorder group(long group) {
    NodeInstance node = new NodeInstance(model(group), this, process + "/g" + group);
    if (process.alive()) {
      cluster.network.starting(host.id, group);
      stopped.remove(group);
      loop.after(0, () -> discover(node));
    }
    if (open.put(group, node) != null) {
      node.violation("starts before its predecessor has stopped");
    }
    return node;
  }

  @Override
  public void groupFailed(long group) {
    if (process.alive()) {
      loop.count(HostStatistic.GROUP_FAILED);
    }
  }

  @Override
  public void groupStopped(long group) {
    if (process.alive()) {
      loop.note(open(group) + " has stopped");
      open(group).terminated();
      open.remove(group);
      nodes.remove(group);
      stopped.add(group);
    }
  }

  @Override
  public void groupRemoved(long group) {
    if (process.alive()) {
      loop.count(HostStatistic.REPLICA_REMOVED);
      loop.note(process + " has removed group " + group);
      stopped.remove(group);
      model(group).bury(host);
      cluster.onRemoval.accept(this);
    }
  }

  @Override
  public void quiescent(long group, boolean quiescent) {
    NodeInstance node = open.get(group);
    if (node != null && process.alive()) {
      loop.count(quiescent ? HostStatistic.FELL_ASLEEP : HostStatistic.WOKE_UP);
      loop.note(node + (quiescent ? " sleeps" : " wakes"));
      node.asleepSince = quiescent ? loop.now() : Long.MAX_VALUE;
      node.wokeAt = quiescent ? node.wokeAt : loop.now();
    }
  }
}
