// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.SharedOutcome;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.internal.placement.Catalog;
import io.raftwire.raft.host.internal.placement.GroupRecords;
import io.raftwire.raft.host.internal.placement.HostReadiness;
import io.raftwire.raft.host.internal.placement.HostReadiness.Phase;
import io.raftwire.raft.host.internal.placement.HostReadiness.Place;
import io.raftwire.raft.host.internal.placement.ReplicaStep;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.lifecycle.DefaultRaftNode;
import io.raftwire.raft.node.internal.lifecycle.Lifecycle;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.proto.CatalogCommand;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.Ticker;
import io.raftwire.raft.node.internal.startup.LocalIdentity;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.identity.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * Makes a host follow the {@link Catalog}. It creates and deletes this host's replicas, and changes
 * the members of the groups that this host leads. Each {@link ReplicaStep} is derived from the
 * current state, so a crash or a newer change loses nothing. No running group waits for it.
 *
 * <p>Methods may be called from any thread. The first Raft worker runs the ticks.
 */
final class Reconciler implements Ticker.Target {

  private static final Logger log = LoggerFactory.getLogger(RaftHost.class);

  private static final int MAX_CHANGES = 128;

  // A change that times out this often in a row, without progress, is reported to the planner.
  private static final int MAX_TIMEOUTS = 3;

  // In election timeouts.
  private static final int COPY_PAUSE = 10;

  /** A copy of a replica has failed, usually for lack of space. The replica itself is intact. */
  private static final class SetAsideException extends RaftwireException {
    private static final long serialVersionUID = 1;

    SetAsideException(long group, IOException cause) {
      super(
          "cannot set the replica of group " + group + " aside: " + Termination.describe(cause),
          cause);
    }
  }

  /** A leader's work on one version of a group. */
  private record Change(long version, Disposable work) {}

  final Catalog catalog;

  private final ReplicaRuntime host;
  private final HostConfig config;
  private final GroupStore store;
  private final GroupRegistry groups;
  private final int replicas;
  private final Scheduler worker;
  private final LogLimiter warnings;
  private final SharedOutcome<Void> opened = new SharedOutcome<>();
  private final Disposable.Swap catchingUp = Disposables.swap();
  private final Disposable.Composite subscriptions = Disposables.composite(catchingUp);
  private volatile @Nullable DefaultRaftNode<CatalogCommand, ByteString, Catalog> node;
  // A restart replays old states of the catalog, on which this host must not act.
  private volatile boolean caughtUp;
  private volatile boolean isOpen;
  // The groups whose places this host has yet to take after its start. Only a tick removes any.
  private final Set<Long> awaited = new ConcurrentSkipListSet<>();
  private volatile boolean knowsPlaces;
  private final Set<Long> notSetAside = new ConcurrentSkipListSet<>();
  // The groups that lacked their replica here when this host had caught up after a restart.
  private final Set<Long> missed = new ConcurrentSkipListSet<>();
  private volatile long copyFailedAt;
  private volatile Mono<Void> restore = Mono.empty();

  // Accessed on the worker.
  private final Map<Long, Change> changes = new TreeMap<>();
  private long lastGroup = -1;

  /** Creates a reconciler, given the number of replicas of a new group. */
  Reconciler(ReplicaRuntime host, GroupStore store, GroupRegistry groups, int replicas) {
    this.host = host;
    this.config = host.config;
    this.catalog = new Catalog(this::changed, config.environment()::probe);
    this.store = store;
    this.groups = groups;
    this.replicas = replicas;
    this.worker = config.environment().scheduler(Environment.Pool.RAFT);
    this.warnings = new LogLimiter(5, LogLimiter.INTERVAL, config.environment()::nanoTime);
  }

  // ---- the catalog

  /**
   * Starts to follow the catalog, once its started node has caught up as a voter.
   *
   * @param restore restores the backup with which this host was founded, if there is one
   */
  void start(DefaultRaftNode<CatalogCommand, ByteString, Catalog> started, Mono<Void> restore) {
    this.restore = restore;
    attach(started);
    subscriptions.add(host.tick(this));
  }

  /** Stops to wait for the catalog's node, which a force is about to replace. */
  void detach() {
    catchingUp.update(Disposables.disposed());
  }

  /** Follows the catalog's first node, or the one that a force has started. */
  void attach(DefaultRaftNode<CatalogCommand, ByteString, Catalog> started) {
    node = started;
    catchingUp.update(
        started
            .statuses()
            // A host whose removal was interrupted must still move its replicas away.
            .filter(status -> status.ready() || status.condition() == NodeStatus.Condition.LEAVING)
            .next()
            .flatMap(ready -> started.read(now -> now.host(config.id())))
            .filter(self -> self.id().equals(started.id()))
            .onErrorComplete(RequestException.class)
            .repeatWhenEmpty(attempts -> attempts.delayElements(config.heartbeatInterval(), worker))
            .doOnNext(self -> followAll())
            .then(restore)
            .doOnSuccess(done -> awaitPlaces())
            .subscribe(null, this::failed, this::open));
  }

  /** Lets operations and new hosts in, since the catalog knows all groups of a restored backup. */
  void open() {
    isOpen = true;
    opened.close(Mono.empty());
  }

  boolean isOpen() {
    return isOpen;
  }

  private void failed(Throwable cause) {
    if (!host.running.isStopping()) {
      config.environment().escalate(cause);
    }
  }

  void stop() {
    subscriptions.dispose();
    worker.schedule(() -> changes.values().forEach(change -> change.work().dispose()));
  }

  /**
   * Returns the catalog's node, or throws a {@link RequestException} until the host has started.
   */
  DefaultRaftNode<CatalogCommand, ByteString, Catalog> node() {
    DefaultRaftNode<CatalogCommand, ByteString, Catalog> started = node;
    // The transport serves requests before the groups have started.
    if (started == null) {
      throw host.notRunning();
    }
    return started;
  }

  /** Completes once this host has applied all that the catalog had committed before. */
  Mono<Void> read() {
    return afterRestore().then(node().readIndex()).then();
  }

  /** Applies a command to the catalog. */
  Mono<Void> propose(CatalogCommand.Builder command) {
    return afterRestore()
        // A caller that creates thousands of groups at once is slowed instead of refused.
        .then(node().propose(command.build()).retryWhen(node().whileOverloaded()))
        .onErrorMap(
            CommandRejectedException.class, e -> new IllegalArgumentException(e.getMessage()))
        .then();
  }

  // An application that creates its groups at each start must not preempt their restore.
  Mono<Void> afterRestore() {
    String problem =
        config + " does not vote in a cluster of hosts with a leader; its log says why";
    return Mono.firstWithSignal(
            opened.mono(),
            host.onTermination().onErrorComplete().then(Mono.error(host::notRunning)))
        .timeout(
            config.requestTimeout(),
            Mono.error(
                () ->
                    new RequestException(RequestException.Reason.NO_LEADER, false, problem, null)),
            worker);
  }

  // ---- readiness and health

  /** Returns the facts that decide whether this host is ready. */
  HostReadiness readiness() {
    Phase phase = phase();
    DefaultRaftNode<?, ?, ?> started = node;
    NodeStatus.Condition own =
        started == null ? NodeStatus.Condition.NO_LEADER : started.status().condition();
    return new HostReadiness(
        phase,
        host.isStalled(),
        phase != Phase.STARTING && host.log.volume().isShort(),
        host.isLogHung(),
        HostReadiness.firstAwaited(awaited, this::place),
        own,
        own == NodeStatus.Condition.READY || groups.isAnyReady());
  }

  private Phase phase() {
    if (host.running.isDraining()) {
      return host.running.isStopping() ? Phase.STOPPING : Phase.STARTING;
    } else if (knowsPlaces) {
      return Phase.RUNNING;
    }
    return caughtUp && store.hasPlaced() ? Phase.RESTORING : Phase.CATCHING_UP;
  }

  private void awaitPlaces() {
    // After a force of the catalog, the stopped groups must not make a ready host unready.
    if (!knowsPlaces) {
      unready().forEach(awaited::add);
    }
    knowsPlaces = true;
  }

  /** Returns the groups that have a place for this host, but no ready voter in it. */
  Stream<Long> unready() {
    return catalog.groups().stream()
        .filter(
            group -> !HostReadiness.isTaken(group, config.id(), groups.isReady(group.getGroup())))
        .map(GroupRecord::getGroup);
  }

  private Place place(long id) {
    GroupRecord group = requireNonNull(catalog.group(id));
    Place place = HostReadiness.place(group, health(group), config.id(), groups.isReady(id));
    // A forced group seems stopped until the catalog has accepted this host's replica.
    return place == Place.EXCUSED && groups.isBusy(id) ? Place.AWAITED : place;
  }

  private void updateAwaited() {
    HostReadiness.release(awaited, this::place, this::reachesMostHosts);
  }

  private boolean reachesMostHosts() {
    List<MemberId> all = node().status().members().voters();
    return all.stream().filter(id -> host.runs(RaftHost.hostOf(id), Catalog.GROUP)).count()
        > all.size() / 2;
  }

  /** Returns whether a new group may skip indexes, given the hosts that a caller has chosen. */
  boolean maySkipIndexes(List<Long> chosen) {
    // A host that is silent may run an earlier release, unless the whole cluster is younger.
    HostMonitor monitor = host.monitor();
    return monitor.liveHosts().values().stream().allMatch(MemberReport::getSkipsIndexes)
        && (store.skipsIndexes()
            || chosen.stream().allMatch(id -> monitor.report(MemberId.of(id)) != null));
  }

  /**
   * Returns whether all hosts report a release that knows the command that creates several groups.
   */
  boolean mayCreateMany() {
    return node().status().members().all().keySet().stream()
        .map(host.monitor()::report)
        .allMatch(report -> report != null && report.getSkipsIndexes());
  }

  GroupHealth health(GroupRecord group) {
    return GroupRecords.health(
        group, id -> catalog.host(id) != null && host.runs(id, group.getGroup()));
  }

  // ---- this host's replicas

  private void followAll() {
    // A directory from an earlier time has forgotten that it has led a group's first term.
    if (!store.isNew()) {
      catalog.groups().stream()
          .filter(group -> GroupRecords.isOn(group, config.id()))
          .map(GroupRecord::getGroup)
          .filter(group -> store.identity(group) == null)
          .forEach(missed::add);
    }
    caughtUp = true;
    Set<Long> all = new TreeSet<>(store.groups());
    catalog.groups().forEach(group -> all.add(group.getGroup()));
    all.forEach(this::changed);
  }

  private void changed(long group) {
    if (caughtUp) {
      groups
          .serially(group, () -> follow(group))
          .retryWhen(untilStopped())
          .subscribe(null, cause -> notFollowed(group, cause));
    }
  }

  private void notFollowed(long group, Throwable cause) {
    if (cause instanceof SetAsideException) {
      warnings.warn(log, "{}: {}; this will be retried", config, cause.getMessage());
      copyFailedAt = config.environment().nanoTime();
      notSetAside.add(group);
    } else {
      groups.notStarted(group, cause);
    }
  }

  // Each attempt may write until only the volume's reserve is left, which the other groups need.
  private void retrySetAside() {
    long pause = COPY_PAUSE * config.electionTimeout().toNanos();
    if (!notSetAside.isEmpty()
        && !host.log.volume().isShort()
        && config.environment().nanoTime() - copyFailedAt >= pause) {
      List<Long> due = List.copyOf(notSetAside);
      due.forEach(notSetAside::remove);
      due.forEach(this::changed);
    }
  }

  Retry untilStopped() {
    return Retry.fixedDelay(Long.MAX_VALUE, config.electionTimeout())
        .scheduler(worker)
        .filter(
            e ->
                e instanceof RequestException failure
                    && failure.reason() != RequestException.Reason.NOT_RUNNING);
  }

  /** Creates or deletes a group's replica, as the catalog says. Only within {@code serially}. */
  Mono<Void> follow(long group) {
    return follow(group, false);
  }

  private Mono<Void> follow(long group, boolean asked) {
    GroupRecord wanted = catalog.group(group);
    // The log would keep a record for each unknown group whose tombstone is looked up.
    MemberId tombstone = wanted == null ? null : store.tombstone(group);
    ReplicaStep step = ReplicaStep.of(config.id(), wanted, store.replica(group), tombstone, asked);
    Mono<Void> again = Mono.defer(() -> follow(group));
    Mono<Void> remove = Mono.defer(() -> groups.remove(group));
    config.environment().probe("REPLICA_SET_ASIDE", step == ReplicaStep.SET_ASIDE);
    return switch (step) {
      case NONE -> Mono.empty();
      case CREATE ->
          store
              .create(requireNonNull(wanted), ReplicaStep.memberOn(wanted, config.id()))
              .then(Mono.defer(() -> groups.start(group, !missed.remove(group))))
              .then();
      case ADOPT -> adopt(group, wanted).then(Mono.defer(() -> follow(group, true)));
      case REGISTER ->
          store.markRegistered(group).then(Mono.defer(() -> groups.start(group, false))).then();
      case FORCE ->
          groups
              .stop(group)
              .then(store.force(group, ClusterId.of(requireNonNull(wanted).getClusterId())))
              .then(again);
      case REMOVE -> keepIfLast(group).then(remove).then(again);
      case SET_ASIDE ->
          setAside(group, "a force has ended it, or the catalog has refused it")
              .then(remove)
              .then(again);
    };
  }

  // The replicas that have replaced this one may have been lost while this host was down. Only a
  // majority has all of its commands.
  private Mono<Path> keepIfLast(long group) {
    if (!mayBeLast(group)) {
      return Mono.empty();
    }
    // A host that has just started has yet to receive the reports of some others.
    return requireMostHosts()
        .then(Mono.delay(Duration.ofNanos(config.patienceNanos()), worker))
        .filter(waited -> mayBeLast(group))
        .delayUntil(last -> requireMostHosts())
        .flatMap(last -> setAside(group, "its successors have lost their majority"));
  }

  // To a host that is cut off, all successors seem lost. It keeps the replica, and retries later.
  private Mono<Void> requireMostHosts() {
    String problem = config + " has no contact with most of the other hosts";
    return reachesMostHosts()
        ? Mono.empty()
        : Mono.error(new RequestException(RequestException.Reason.NO_LEADER, false, problem, null));
  }

  private boolean mayBeLast(long group) {
    GroupRecord wanted = catalog.group(group);
    // A host that has yet to report counts as running elsewhere, but proves nothing here.
    Predicate<MemberId> runs =
        id -> catalog.host(id) != null && host.monitor().report(id) != null && host.runs(id, group);
    if (wanted == null || wanted.getClusterId() != requireNonNull(store.replica(group)).cluster()) {
      // A force during the wait may have continued from an older replica.
      return wanted != null && wanted.getReplaces() != 0;
    }
    return GroupRecords.health(wanted, runs) == GroupHealth.STOPPED;
  }

  private Mono<Path> setAside(long group, String reason) {
    return groups
        .stop(group)
        .then(Mono.defer(() -> store.setAside(group)))
        .onErrorMap(IOException.class, cause -> new SetAsideException(group, cause))
        .doOnNext(
            aside ->
                log.warn(
                    "{}: the replica of group {} is set aside in {}, because {} (see core/docs/runbooks-hosts.md#recover-a-group-from-an-old-directory)",
                    config,
                    group,
                    aside,
                    reason));
  }

  private boolean isMember(long group) {
    ReplicaStep.Stored replica = store.replica(group);
    return replica != null && replica.isIn(catalog.group(group));
  }

  private Mono<GroupRecord> adopt(long group, @Nullable GroupRecord before) {
    Identity replica = requireNonNull(store.identity(group));
    long replaces = LocalIdentity.stored(replica).getReplaces();
    // The whole host was forced before this replica had followed an earlier force of its group.
    long ended =
        before != null && replaces != 0 && before.getReplaces() == replaces
            ? before.getClusterId()
            : replaces;
    return adopt(group, replica.member(), replica.cluster().value(), ended);
  }

  /** Asks the catalog to make a member the only one of a new cluster, and emits the group. */
  private Mono<GroupRecord> adopt(long group, MemberId member, long cluster, long replaces) {
    return node()
        .propose(
            CatalogCommand.newBuilder()
                .setKind(CatalogCommand.Kind.ADOPT)
                .setGroup(group)
                .setClusterId(cluster)
                .setMember(member.value())
                .setReplaces(replaces)
                .setRevision(store.restoredRevision(group))
                .setExisting(store.isRegistered(group))
                .setReplicas(store.backupReplicas(group, replicas))
                .build())
        // The groups that one command forces or restores would otherwise crowd each other out.
        .retryWhen(node().whileOverloaded())
        .transform(node().lifecycle::untilReleased)
        .then(Mono.fromSupplier(() -> catalog.group(group)));
  }

  static RaftwireException preceded(long group) {
    return new RaftwireException(
        "group %d was created, forced or restored on another host first".formatted(group));
  }

  /**
   * Makes this host's replica the only member of its group. Only within {@code serially}.
   *
   * <p>The catalog records that before the replica does. Otherwise a call that has failed would
   * take effect at a later start, and delete all that the other replicas have committed since.
   */
  Mono<Void> force(long group, ClusterId ended, Forcing forcing) {
    long next = config.environment().random().nextLong(1, Long.MAX_VALUE);
    return follow(group)
        .then(
            Mono.defer(
                () -> {
                  Identity stored = store.identity(group);
                  Arguments.check(
                      stored != null, "group", group, "one that has a replica on " + config);
                  ClusterId current = requireNonNull(stored).cluster();
                  Arguments.check(
                      current.equals(ended),
                      "cluster id",
                      ended,
                      current + ", that of group " + group);
                  Mono<?> restart = Mono.defer(() -> groups.start(group, false)).onErrorComplete();
                  return forcing
                      .refuseBesideMajority(requireNonNull(catalog.group(group)))
                      .then(
                          groups
                              .stop(group)
                              .then(store.checkForce(group))
                              .then(adopt(group, stored.member(), next, ended.value()))
                              .onErrorResume(refusal -> restart.then(Mono.error(refusal))));
                }))
        .flatMap(
            wanted ->
                wanted.getClusterId() == next
                    ? follow(group).onErrorMap(RequestException.class, Reconciler::indeterminate)
                    : follow(group).then(Mono.error(preceded(group))));
  }

  // The catalog has recorded the force, so the caller must not conclude that nothing has happened.
  private static RequestException indeterminate(RequestException e) {
    return new RequestException(e.reason(), true, String.valueOf(e.getMessage()), e);
  }

  // ---- the groups that this host leads

  @Override
  public void tick() {
    updateAwaited();
    retrySetAside();
    changes.entrySet().removeIf(change -> isOver(change.getKey(), change.getValue()));
    // Groups take turns, so that those that cannot change do not hold up the others.
    NavigableSet<Long> unsettled = catalog.unsettled();
    for (Set<Long> part :
        List.of(unsettled.tailSet(lastGroup, false), unsettled.headSet(lastGroup, true))) {
      for (Iterator<Long> next = part.iterator();
          next.hasNext() && changes.size() < MAX_CHANGES; ) {
        begin(next.next());
      }
    }
  }

  private boolean isOver(long group, Change change) {
    if (change.version() != version(group) || leader(group) == null) {
      change.work().dispose();
    }
    return change.work().isDisposed();
  }

  private long version(long group) {
    return requireNonNull(catalog.group(group)).getVersion();
  }

  private @Nullable Lifecycle<?, ?> leader(long group) {
    DefaultRaftNode<?, ?, ?> replica = groups.running(group);
    return replica != null && replica.status().readyToLead() ? replica.lifecycle : null;
  }

  private void begin(long group) {
    Lifecycle<?, ?> leader = leader(group);
    if (!caughtUp || leader == null || changes.containsKey(group)) {
      return;
    }
    lastGroup = group;
    long version = version(group);
    // The catalog is read after the election. An older target would undo a former leader's change.
    long term = leader.raft.status().term();
    Disposable work =
        node()
            .read(now -> version(group) == version ? operation(group) : null)
            .filter(current -> isMember(group))
            .flatMap(operation -> place(leader, operation, term))
            .doOnNext(result -> notChanged(group, result.getObstacle()))
            .flatMap(result -> node().propose(result.setGroup(group).setVersion(version).build()))
            .subscribe(null, cause -> notChanged(group, String.valueOf(cause.getMessage())));
    changes.put(group, new Change(version, work));
  }

  /** Changes a group's members, and emits the command that reports the result to the catalog. */
  private static Mono<CatalogCommand.Builder> place(
      Lifecycle<?, ?> leader, Operation operation, long term) {
    Set<MemberId> removed = leader.raft.status().members().removed();
    CatalogCommand.Builder result = CatalogCommand.newBuilder();
    for (MemberRecord wanted : operation.getMembersList()) {
      if (removed.contains(MemberId.of(wanted.getId()))) {
        return Mono.just(result.setKind(CatalogCommand.Kind.RENEW).setMember(wanted.getId()));
      }
    }
    return Mono.defer(() -> leader.control.runAsLeader(operation, term))
        .retryWhen(
            Retry.max(MAX_TIMEOUTS - 1)
                .filter(Reconciler::isTimeout)
                .onRetryExhaustedThrow((spec, last) -> last.failure()))
        .thenReturn(result.setKind(CatalogCommand.Kind.SETTLE))
        .onErrorResume(Reconciler::isTimeout, timeout -> stall(leader, operation, timeout));
  }

  private static boolean isTimeout(Throwable cause) {
    return cause instanceof RequestException failure
        && failure.reason() == RequestException.Reason.TIMEOUT;
  }

  /** Emits the command that names the learner for which a change waits, or else fails. */
  private static Mono<CatalogCommand.Builder> stall(
      Lifecycle<?, ?> leader, Operation operation, Throwable timeout) {
    List<MemberId> learners = leader.raft.status().members().learners();
    return Flux.fromIterable(operation.getMembersList())
        .filter(member -> learners.contains(MemberId.of(member.getId())))
        .next()
        .map(
            member ->
                CatalogCommand.newBuilder()
                    .setKind(CatalogCommand.Kind.STALL)
                    .setMember(member.getId())
                    .setObstacle(String.valueOf(timeout.getMessage())))
        .switchIfEmpty(Mono.error(timeout));
  }

  private Operation operation(long group) {
    GroupRecord wanted = requireNonNull(catalog.group(group));
    return Operation.newBuilder()
        .setKind(Operation.Kind.PLACE)
        .addAllMembers(catalog.target(wanted))
        .addAllRemove(wanted.getLeavingList())
        .build();
  }

  private void notChanged(long group, String obstacle) {
    if (!obstacle.isEmpty() && leader(group) != null && !host.running.isStopping()) {
      warnings.warn(log, "{}: group {} has yet to reach its hosts: {}", config, group, obstacle);
    }
  }
}
