// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.internal.placement.Catalog;
import io.raftwire.raft.host.internal.placement.CatalogVoters;
import io.raftwire.raft.host.internal.placement.HostFacts;
import io.raftwire.raft.host.internal.placement.HostFacts.State;
import io.raftwire.raft.host.internal.placement.HostHistory;
import io.raftwire.raft.host.internal.placement.Planner;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.proto.CatalogCommand;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.Ticker;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.snapshot.BackupFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Collects the facts about the hosts, and passes them to the {@link Planner}. While this host leads
 * the catalog, it proposes the moves that should start, and changes the catalog's own voters. Every
 * other host computes the same plan when it is asked for the moves.
 *
 * <p>Methods may be called from any thread. The first Raft worker runs the ticks.
 */
public final class PlacementDriver implements Ticker.Target {

  private static final Logger log = LoggerFactory.getLogger(RaftHost.class);

  // In election timeouts, like CockroachDB's time_after_store_suspect.
  private static final int STEADY_TIME = 30;

  /** The settings of the same names in {@link io.raftwire.raft.host.RaftHostBuilder}. */
  public record Settings(
      int replicas, String zone, int priority, boolean balanceReplicas, Duration deadHostTimeout) {}

  private final ReplicaRuntime host;
  private final HostConfig config;
  private final HostMonitor monitor;
  private final Reconciler reconciler;
  private final Catalog catalog;
  private final Settings settings;
  private final Duration minSteady;
  private final LogLimiter lines;
  private final Disposable.Swap ticks = Disposables.swap();
  private final Disposable.Swap planning = Disposables.swap();
  private final Disposable.Swap electing = Disposables.swap();
  // The times are counted in ticks, so a pause does not add to them.
  private final Map<MemberId, HostHistory> histories = new ConcurrentHashMap<>();
  // Guarded by this. The hosts of the groups that this host is creating, and their counts.
  private final Map<Long, List<MemberId>> creating = new LinkedHashMap<>();
  private final Map<MemberId, Integer> promised = new HashMap<>();

  private volatile @Nullable Move blockedRestore;

  // Accessed on the worker.
  private long plannedIndex;
  private long plannedNanos;

  PlacementDriver(ReplicaRuntime host, Reconciler reconciler, Settings settings) {
    this.host = host;
    this.config = host.config;
    this.monitor = host.monitor();
    this.reconciler = reconciler;
    this.catalog = reconciler.catalog;
    this.settings = settings;
    this.minSteady = config.electionTimeout().multipliedBy(STEADY_TIME);
    this.lines = new LogLimiter(20, LogLimiter.INTERVAL, config.environment()::nanoTime);
    monitor.setPlace(settings.zone(), settings.priority());
  }

  void start() {
    ticks.update(host.tick(this));
  }

  void stop() {
    Disposables.composite(ticks, planning, electing).dispose();
  }

  // ---- facts

  List<HostFacts> facts() {
    return catalog.hosts().keySet().stream().map(this::facts).toList();
  }

  private HostFacts facts(MemberId id) {
    MemberReport report = catalog.host(id) == null ? null : monitor.report(id);
    Set<Long> unreachable = new HashSet<>();
    if (report != null) {
      unreachable.addAll(report.getBrokenList());
      // A host that only others miss may have died just now, and is then about to count as down.
      for (long other : report.getSilentList()) {
        MemberReport back = monitor.report(MemberId.of(other));
        if (back != null && back.getSilentList().contains(id.value())) {
          unreachable.add(other);
        }
      }
    }
    return new HostFacts(
        id,
        monitor.zone(id),
        state(report, histories.getOrDefault(id, HostHistory.STEADY)),
        monitor.stoppedGroups(id),
        report == null ? Set.of() : Set.copyOf(report.getStalledGroupsList()),
        catalog.removal(id),
        catalog.version(id),
        report == null ? 0 : report.getSpareBytes(),
        unreachable);
  }

  Map<MemberId, String> zones() {
    Map<MemberId, String> zones = new TreeMap<>();
    catalog.hosts().keySet().forEach(id -> zones.put(id, monitor.zone(id)));
    zones.values().removeIf(String::isEmpty);
    return Collections.unmodifiableMap(zones);
  }

  private State state(@Nullable MemberReport report, HostHistory history) {
    if (report == null || report.getStalled() || report.getStopping()) {
      return history.isDead(settings.deadHostTimeout()) ? State.DEAD : State.DOWN;
    } else if (report.getShortOfSpace()) {
      return State.SHORT_OF_SPACE;
    } else if (report.getAwaitsSpace()) {
      return State.RESTORING;
    }
    return history.isSuspect(minSteady, settings.deadHostTimeout()) ? State.SUSPECT : State.LIVE;
  }

  private void updateHistories(NodeStatus status) {
    Duration timeout = settings.deadHostTimeout();
    Set<MemberId> listed = catalog.hosts().keySet();
    histories.keySet().retainAll(listed);
    for (MemberId id : listed) {
      HostHistory before = histories.getOrDefault(id, HostHistory.STEADY);
      // A failing disk stalls again and again, without ever hanging for long enough to be down.
      MemberReport report = monitor.report(id);
      boolean stalled = report != null && report.getStalled();
      if (catalog.host(id) != null && !monitor.isDown(id) && !stalled) {
        histories.put(id, before.up(config.heartbeatInterval(), minSteady, timeout));
      } else if (status.ready()) {
        // To a host that is cut off, and so is not ready, all others seem to be down.
        HostHistory now = before.down(config.heartbeatInterval());
        histories.put(id, now);
        if (now.isDead(timeout) && !before.isDead(timeout)) {
          log.warn(
              "{}: host {} has been down for {} s, so its replicas are rebuilt on other hosts",
              config,
              id,
              now.downTime().toSeconds());
        }
      }
    }
  }

  // ---- decisions

  List<Move> moves() {
    return Stream.concat(Stream.ofNullable(blockedRestore), plan().moves().stream()).toList();
  }

  /** Returns which of a backup's groups this host may restore now. */
  Planner.Admission admit(List<BackupFile.Section> sections) {
    Map<Long, Long> sizes = new TreeMap<>();
    sections.forEach(section -> sizes.put(section.group(), section.length()));
    return Planner.admit(catalog.groups(), monitor::groupSize, facts(), config.id(), sizes);
  }

  /** Lists the restore that waits among the moves, and asks the planner for space; null ends it. */
  void setRestoreObstacle(@Nullable Move blocked) {
    blockedRestore = blocked;
    monitor.setAwaitsSpace(blocked != null);
    if (blocked != null) {
      lines.info(
          log,
          "{}: waiting to restore group {} until replicas have moved to other hosts, or the volume has grown",
          config,
          blocked.group());
    }
  }

  private Planner.Plan plan() {
    return Planner.plan(catalog.groups(), monitor::groupSize, facts(), settings.balanceReplicas());
  }

  /** Creates a group on the given hosts, or else on those that the planner chooses. */
  Mono<Void> create(long group, List<Long> chosen) {
    CatalogCommand.Builder command =
        CatalogCommand.newBuilder()
            .setKind(CatalogCommand.Kind.CREATE)
            .setGroup(group)
            .setClusterId(config.environment().random().nextLong(1, Long.MAX_VALUE))
            .setReplicas(chosen.isEmpty() ? settings.replicas() : chosen.size())
            .addAllHosts(chosen);
    Mono<List<MemberId>> live = Mono.fromSupplier(() -> choose(group, chosen));
    Duration pause = config.heartbeatInterval();
    // The group may exist already, or the reports of hosts that have just started may be in flight.
    Mono<List<MemberId>> again =
        reconciler
            .read()
            .then(
                live.retryWhen(
                    Retry.fixedDelay(2 * config.electionTimeout().dividedBy(pause), pause)
                        .scheduler(config.environment().scheduler(Environment.Pool.RAFT))
                        .onRetryExhaustedThrow((spec, last) -> last.failure())));
    return reconciler
        .afterRestore()
        .then(live.onErrorResume(tooFew -> again))
        .flatMap(
            hosts -> {
              command.clearLive().setSkipsIndexes(reconciler.maySkipIndexes(chosen));
              hosts.forEach(id -> command.putLive(id.value(), ""));
              return reconciler.propose(command);
            })
        .doFinally(signal -> forget(group));
  }

  /**
   * Creates groups with one command for each set of hosts that the planner chooses. It leaves out
   * those for which too few hosts are fit.
   */
  Mono<Void> createMany(List<Long> groups) {
    return Flux.defer(() -> Flux.fromIterable(chooseMany(groups).entrySet()))
        .flatMap(part -> reconciler.propose(creation(part.getValue(), part.getKey())))
        .then()
        .doFinally(signal -> groups.forEach(this::forget));
  }

  private CatalogCommand.Builder creation(List<Long> groups, List<MemberId> hosts) {
    CatalogCommand.Builder command =
        CatalogCommand.newBuilder()
            .setKind(CatalogCommand.Kind.CREATE_MANY)
            .addAllGroups(groups)
            .setClusterId(config.environment().random().nextLong(1, Long.MAX_VALUE - groups.size()))
            .setReplicas(settings.replicas())
            .setSkipsIndexes(true);
    hosts.forEach(id -> command.putLive(id.value(), ""));
    return command;
  }

  private synchronized Map<List<MemberId>, List<Long>> chooseMany(List<Long> groups) {
    List<HostFacts> listed = available(List.of());
    int needed = Math.min(listed.size(), settings.replicas());
    Map<List<MemberId>, List<Long>> parts = new LinkedHashMap<>();
    for (long group : groups) {
      List<MemberId> hosts = place(group, needed, listed).hosts().stream().sorted().toList();
      if (hosts.size() == needed) {
        promise(group, hosts);
        parts.computeIfAbsent(hosts, any -> new ArrayList<>()).add(group);
      }
    }
    return parts;
  }

  /** Returns the hosts that the planner adds to a creation, and fails if too few are fit. */
  private synchronized List<MemberId> choose(long group, List<Long> chosen) {
    List<HostFacts> listed = available(chosen);
    int needed =
        Math.min(listed.size(), chosen.isEmpty() ? settings.replicas() : chosen.size() / 2 + 1);
    Planner.Choice choice = place(group, needed, listed);
    if (catalog.group(group) != null) {
      return List.of();
    } else if (choice.hosts().size() < needed) {
      String problem =
          "live hosts with disk space for group %d: %d (expected: %d; %s)"
              .formatted(
                  group, choice.hosts().size(), needed, String.join(", ", choice.refusals()));
      throw new RequestException(RequestException.Reason.REJECTED, false, problem, null);
    } else if (!chosen.isEmpty()) {
      return List.of();
    }
    promise(group, choice.hosts());
    return choice.hosts();
  }

  private List<HostFacts> available(List<Long> chosen) {
    return facts().stream()
        .filter(one -> catalog.isAvailable(one.id()))
        .filter(one -> chosen.isEmpty() || chosen.contains(one.id().value()))
        .toList();
  }

  private Planner.Choice place(long group, int needed, List<HostFacts> listed) {
    // The catalog counts the groups that it has got meanwhile, mostly in the order of these calls.
    while (!creating.isEmpty() && catalog.group(creating.keySet().iterator().next()) != null) {
      forget(creating.keySet().iterator().next());
    }
    forget(group);
    return Planner.place(
        needed, listed, id -> catalog.replicasOn(id) + promised.getOrDefault(id, 0));
  }

  private void promise(long group, List<MemberId> hosts) {
    creating.put(group, hosts);
    hosts.forEach(id -> promised.merge(id, 1, Integer::sum));
  }

  private synchronized void forget(long group) {
    for (MemberId id : Objects.requireNonNullElse(creating.remove(group), List.<MemberId>of())) {
      promised.merge(id, -1, Integer::sum);
    }
  }

  @Override
  public void tick() {
    NodeStatus status = reconciler.node().status();
    updateHistories(status);
    long now = config.environment().nanoTime();
    // A move that completes makes way for the next at once. Other facts change rarely.
    boolean due =
        status.appliedIndex() != plannedIndex
            || now - plannedNanos >= config.electionTimeout().toNanos();
    if (!due || !status.readyToLead() || !status.ready() || host.running.isDraining()) {
      return;
    }
    plannedNanos = now;
    if (isOver(planning)) {
      plannedIndex = status.appliedIndex();
      planning.update(run(startMoves(), "start a move"));
    }
    if (isOver(electing)) {
      electing.update(run(changeVoters(status), "change the catalog's voters"));
    }
  }

  private static boolean isOver(Disposable.Swap task) {
    Disposable last = task.get();
    return last == null || last.isDisposed();
  }

  // A failure needs no repetition, since the next plan starts from the state at that time.
  private Disposable run(Mono<Void> task, String action) {
    return task.subscribe(
        null,
        cause -> {
          if (!host.running.isStopping() && reconciler.node().status().readyToLead()) {
            lines.warn(log, "{}: could not {}: {}", config, action, cause.getMessage());
          }
        });
  }

  // A plan for many groups takes too long for a Raft thread.
  private Mono<Void> startMoves() {
    return host.onIoThread(this::plan)
        .flatMapMany(plan -> Flux.fromIterable(plan.starts()))
        .flatMap(this::start, ReplicaRuntime.PACE)
        .then();
  }

  private Mono<Void> start(Planner.Start start) {
    Move move = start.move();
    lines.info(
        log,
        "{}: moving a replica of group {} from host {} to host {} ({})",
        config,
        move.group(),
        move.from().map(MemberId::toString).orElse("none"),
        move.to().map(MemberId::toString).orElse("none"),
        move.cause());
    return reconciler.propose(
        CatalogCommand.newBuilder()
            .setKind(CatalogCommand.Kind.START_MOVE)
            .setGroup(move.group())
            .setFrom(move.from().map(MemberId::value).orElse(0L))
            .setTo(move.to().map(MemberId::value).orElse(0L))
            // The caller's choice is broken, and the group might stay in too few zones for good.
            .setUnpins(move.cause() == Move.Cause.REPAIR)
            .setVersion(start.revision()));
  }

  private static Set<MemberId> voters(NodeStatus status) {
    return status.members().voters().stream().map(RaftHost::hostOf).collect(Collectors.toSet());
  }

  // A lost host is no member of the catalog's group, so its return is no reason to wait.
  private Set<MemberId> chooseVoters(Set<MemberId> current) {
    return CatalogVoters.choose(
        facts().stream().filter(one -> catalog.host(one.id()) != null).toList(), current);
  }

  /** Returns whether a host votes in the catalog, but is not among the chosen voters. */
  boolean awaitsDemotion(MemberId id) {
    Set<MemberId> current = voters(reconciler.node().status());
    return current.contains(id) && !chooseVoters(current).contains(id);
  }

  /** Throws if the catalog needs a host's vote, because too many of its other voters are down. */
  void requireQuorumWithout(MemberId id) {
    List<MemberId> others = new ArrayList<>(voters(reconciler.node().status()));
    boolean votes = others.remove(id);
    List<MemberId> down = others.stream().filter(monitor::isDown).sorted().toList();
    if (votes && !down.isEmpty() && 2 * down.size() >= others.size()) {
      String problem =
          "without host %s, the catalog would lose the quorum (expected: that the hosts %s, which are down, are started or removed first)"
              .formatted(id, down);
      throw new RequestException(RequestException.Reason.REJECTED, false, problem, null);
    }
  }

  private Mono<Void> changeVoters(NodeStatus status) {
    Set<MemberId> current = voters(status);
    Set<MemberId> wanted = chooseVoters(current);
    // A host that has just become a voter must first be known to the catalog.
    if (wanted.equals(current) || current.stream().anyMatch(id -> catalog.host(id) == null)) {
      return Mono.empty();
    }
    Operation.Builder operation = Operation.newBuilder().setKind(Operation.Kind.SET_VOTERS);
    for (MemberId id : wanted) {
      Member member = catalog.host(id);
      if (member != null) {
        operation.addMembers(MemberRecord.newBuilder().setId(member.id().value()));
      }
    }
    lines.info(log, "{}: changing the catalog's voters to the hosts {}", config, wanted);
    return reconciler.node().lifecycle.control.runAsLeader(operation.build(), status.term());
  }
}
