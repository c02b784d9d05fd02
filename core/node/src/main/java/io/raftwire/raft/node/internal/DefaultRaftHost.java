// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.GroupRequest;
import io.raftwire.GroupResponse;
import io.raftwire.MemberId;
import io.raftwire.MultiplexTransport;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.GroupHealth;
import io.raftwire.raft.node.GroupType;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Move;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.Placement;
import io.raftwire.raft.node.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.admin.AdminCalls;
import io.raftwire.raft.node.internal.admin.BackupTask;
import io.raftwire.raft.node.internal.admin.Forcing;
import io.raftwire.raft.node.internal.admin.ManagedHost;
import io.raftwire.raft.node.internal.cluster.BarredMembers;
import io.raftwire.raft.node.internal.cluster.ClusterMode;
import io.raftwire.raft.node.internal.cluster.InitialMembers;
import io.raftwire.raft.node.internal.cluster.Origin;
import io.raftwire.raft.node.internal.control.MembershipService;
import io.raftwire.raft.node.internal.host.LeaderBalancer;
import io.raftwire.raft.node.internal.placement.Catalog;
import io.raftwire.raft.node.internal.placement.GroupRecords;
import io.raftwire.raft.node.internal.placement.HostFacts;
import io.raftwire.raft.node.internal.placement.SingleFailures;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.CatalogCommand;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.GroupReport;
import io.raftwire.raft.node.internal.proto.HostRemoval;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.startup.GroupStore;
import io.raftwire.raft.node.internal.startup.Restore;
import io.raftwire.raft.node.internal.support.Arguments;
import io.raftwire.raft.node.internal.support.HostConfig;
import io.raftwire.raft.node.internal.support.IsolatedSubscriber;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.internal.support.OwnId;
import io.raftwire.raft.node.internal.support.Termination;
import io.raftwire.raft.node.internal.transport.HostRouter;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * A host of many groups: starts the catalog's replica and the stored groups, and offers the
 * operations on groups. Applications use it through one {@link RaftHost} per type of group.
 */
public final class DefaultRaftHost implements Host.Groups {

  private static final Logger log = LoggerFactory.getLogger(RaftHost.class);

  private static final String REMEDY =
      "start this host with an empty directory; it then gets its replicas back (if the other hosts are no majority, see \"Lost hosts\" in the operations guide)";

  // This keeps a status within one control response.
  private static final int MAX_REPORTED_GROUPS = 1000;

  private final HostConfig config;
  private final MultiplexTransport.Factory transports;
  private final InitialMembers initialHosts;
  private final Host host;
  private final HostRouter router;
  private final GroupStore store;
  private final GroupRegistry groups;
  private final Reconciler reconciler;
  private final Catalog catalog;
  private final PlacementDriver driver;
  private final LeaderBalancer balancer;
  private final GroupAccess access;
  private final HostBackup backups;
  private final HostRestore restores;
  private final Function<ByteString, Flux<ByteString>> controlHandler;
  private final Scheduler timers;
  private final Forcing forcing;

  /** Creates a host that is not started. */
  public DefaultRaftHost(
      HostConfig config,
      MultiplexTransport.Factory transports,
      GroupType<?, ?, ?> defaultType,
      List<GroupType<?, ?, ?>> furtherTypes,
      InitialMembers initialHosts,
      PlacementDriver.Settings placement) {
    this.config = config;
    this.transports = transports;
    this.initialHosts = initialHosts;
    List<GroupType<?, ?, ?>> types = new ArrayList<>(furtherTypes);
    types.add(defaultType);
    host = new Host(config, this, Integer.MAX_VALUE, REMEDY);
    router = host.newRouter();
    store = new GroupStore(config, host.log, host.applyPool);
    access = new GroupAccess(host, new AllGroups());
    groups = new GroupRegistry(host, router, store, types, access);
    reconciler = new Reconciler(host, store, groups, placement.replicas());
    catalog = reconciler.catalog;
    driver = new PlacementDriver(host, reconciler, placement);
    restores = new HostRestore(host, store, groups, reconciler, driver);
    balancer = host.newBalancer();
    timers = config.environment().scheduler(Environment.Pool.RAFT);
    backups =
        new HostBackup(
            host,
            reconciler,
            groups,
            new AdminCalls(router::request, config.requestTimeout(), timers));
    controlHandler =
        host.newAdminService(
                new ManagedHost(
                    new View<Object, Object, StateMachine<Object, Object>>(null),
                    this::describe,
                    backups::archives,
                    this::force),
                backups::events)
            .around(this::control);
    forcing = new Forcing(config, host.monitor(), catalog, this::callsTo);
  }

  // A host may be unable to dial its own URL.
  private AdminCalls callsTo(MemberId other) {
    return new AdminCalls(
        other.equals(config.id()) ? (url, bytes) -> controlHandler.apply(bytes) : router::request,
        config.requestTimeout(),
        timers);
  }

  // A host that joined during a restore could create an empty group in the place of a restored one.
  private Mono<ByteString> control(ByteString request) {
    return Mono.fromCallable(
            () -> {
              Arguments.check(
                  !store.hasPlaced()
                      || reconciler.isOpen()
                      || MembershipService.parse(request).getOperation().getKind()
                          != Operation.Kind.JOIN,
                  "control request",
                  "a join",
                  "none until " + config + " has restored its backup");
              return request;
            })
        .flatMap(host::control);
  }

  // ---- starting and stopping

  @Override
  public Mono<Void> open() {
    return host.onIoThread(
            () -> {
              host.openDirectory();
              return claim();
            })
        .flatMap(claimed -> host.checkDirectory(Catalog.GROUP, router, initialHosts.urls()))
        .filter(emptied -> emptied)
        .flatMap(emptied -> router.discard().then(host.onIoThread(this::claim)))
        .then(Mono.defer(this::startTransport));
  }

  // The transport serves reports at once, and one without a condition would look healthy.
  private Mono<Void> startTransport() {
    config.recorder().readiness(reconciler::condition);
    config
        .recorder()
        .cluster(() -> Objects.requireNonNull(store.identity(Catalog.GROUP)).cluster());
    return router
        .start(access::serveHost)
        .then(
            host.openClientPort(PrincipalService.all(host, access), config.recorder().transport()));
  }

  private boolean claim() throws IOException {
    store.recover();
    router.open(transports, controlHandler);
    return true;
  }

  @Override
  public Mono<Void> startGroups() {
    DefaultRaftNode<CatalogCommand, ByteString, Catalog> node = newCatalogNode();
    return node.start()
        // The node's termination fails the start, once the directory is closed.
        .onErrorResume(e -> Mono.never())
        .thenMany(Flux.defer(() -> Flux.fromIterable(store.groups())))
        .takeWhile(group -> !host.running.isStopping())
        .flatMap(this::resume, Host.PACE)
        .then(Mono.fromRunnable(() -> onResumed(node)));
  }

  private DefaultRaftNode<CatalogCommand, ByteString, Catalog> newCatalogNode() {
    MemberId member = Objects.requireNonNull(store.identity(Catalog.GROUP)).member();
    NodeContext context =
        new NodeContext(
            config,
            Catalog.GROUP,
            OwnId.proposed(member),
            router.urls(),
            Member.DEFAULT_PRIORITY,
            NodeRecorder.NONE,
            id -> store.stateDirectory(Catalog.GROUP, id),
            REMEDY);
    Origin origin =
        new Origin(
            initialHosts.bind(config.urls(), router.urls()),
            List.of(),
            true,
            Origin.Known.NONE,
            new Origin.Backup(store.placedBackup(), Catalog.GROUP, true));
    NodeSpec<CatalogCommand, ByteString, Catalog> spec =
        new NodeSpec<>(
            context,
            origin,
            ClusterMode.NATIVE,
            catalog,
            Codecs.withoutQueries(Codec.protobuf(CatalogCommand.parser()), Codec.BYTES),
            /* discovers= */ true);
    Lifecycle<CatalogCommand, ByteString> replica =
        host.newReplica(spec, router, why -> Mono.empty());
    replica.onTermination().subscribe(null, cause -> host.terminate(new Termination(cause, false)));
    return new DefaultRaftNode<>(
        spec, replica, replica, () -> access.handle(Catalog.GROUP, spec.codecs()));
  }

  private Mono<Void> resume(long group) {
    return groups
        .serially(
            group,
            () ->
                store.isRegistered(group)
                    ? groups.start(group, false).doOnError(e -> groups.notStarted(group, e))
                    : Mono.empty())
        .onErrorComplete()
        .then()
        .timeout(
            config.requestTimeout(),
            Mono.fromRunnable(() -> log.warn("{}: group {} is still starting", config, group)),
            timers);
  }

  private void onResumed(DefaultRaftNode<CatalogCommand, ByteString, Catalog> node) {
    if (host.running.isStopping()) {
      return;
    }
    log.info("{}: opened {} with {} groups", config, config.directory(), store.groups().size());
    reconciler.start(node, restores.placed());
    driver.start();
    config.recorder().zones(driver::zones);
    config.recorder().moves(driver::moves);
    config.recorder().groupsAtRisk(this::groupsAtRisk);
    config.recorder().groupsStopped(() -> groupsThatAre(GroupHealth.STOPPED));
    balancer.start();
  }

  @Override
  public Mono<Void> close() {
    access.close();
    balancer.stop();
    driver.stop();
    reconciler.stop();
    return groups.idle().doOnTerminate(config.recorder()::stopped).then(Mono.defer(router::stop));
  }

  // ---- operations

  /** Returns the public API for the groups of a type. */
  public <A, B extends @Nullable Object, X extends StateMachine<A, B>> RaftHost<A, B, X> ofType(
      GroupType<A, B, X> type) {
    if (!groups.has(Objects.requireNonNull(type, "type"))) {
      throw new IllegalArgumentException(
          "type: " + type + " (expected: one that was passed to the builder's groupType)");
    }
    return new View<>(type);
  }

  /** Runs an operation on a running host, and signals on a results thread. */
  private <T> Mono<T> operate(long group, Supplier<Mono<T>> operation) {
    return IsolatedSubscriber.protect(
        Mono.defer(
            () -> {
              Arguments.atLeast(0, "group", group);
              return host.running.isDraining()
                  ? Mono.error(host.notRunning())
                  : operation.get().publishOn(config.scheduler(Environment.Pool.RESULTS, group));
            }),
        config.environment());
  }

  private static CatalogCommand.Builder command(CatalogCommand.Kind kind, long group) {
    return CatalogCommand.newBuilder().setKind(kind).setGroup(group);
  }

  /** Follows the catalog in one group, and then starts the replica if this host has one. */
  private Mono<RaftNode<?, ?, ?>> follow(long group) {
    return groups.serially(group, () -> reconciler.follow(group).then(startIfStored(group)));
  }

  private Mono<RaftNode<?, ?, ?>> startIfStored(long group) {
    return Mono.defer(
        () -> store.identity(group) == null ? Mono.empty() : groups.start(group, false));
  }

  private Mono<Void> move(long group, long from, long to) {
    return operate(
        group,
        () ->
            reconciler
                .propose(command(CatalogCommand.Kind.MOVE, group).setFrom(from).setTo(to))
                .then(await(() -> !catalog.unsettled().contains(group)))
                .then(Mono.fromRunnable(() -> requireMoved(group, from, to))));
  }

  // The planner or another caller may have undone the move, either before or after it was complete.
  private void requireMoved(long group, long from, long to) {
    List<Long> voters = Objects.requireNonNull(catalog.group(group)).getVotersList();
    Set<MemberId> hosts = new TreeSet<>(hostsOf(voters));
    if (hosts.contains(MemberId.of(from)) || (to != 0 && !hosts.contains(MemberId.of(to)))) {
      String problem =
          "a later change has put group %d on the hosts %s (expected: that the new host runs and stays, and that the group is not changed meanwhile)"
              .formatted(group, hosts);
      throw new RequestException(RequestException.Reason.REJECTED, true, problem, null);
    }
  }

  private Mono<Void> remove(long former, HostRemoval.Builder removal) {
    MemberId id = MemberId.of(former);
    return operate(
        0,
        () ->
            reconciler
                .read()
                .then(Mono.defer(() -> drain(id, catalog.incarnation(id), removal.build())))
                .onErrorResume(
                    e -> e instanceof IllegalArgumentException && catalog.incarnation(id) == 0,
                    unknown -> removeUnlisted(id, unknown)));
  }

  // The host leaves the catalog last, because it stops then, and its groups may need its votes.
  private Mono<Void> drain(MemberId id, long member, HostRemoval removal) {
    CatalogCommand.Builder drain =
        command(CatalogCommand.Kind.DRAIN, 0)
            .setFrom(id.value())
            .setMember(member)
            .setRemoval(removal);
    driver.facts().stream()
        .filter(HostFacts::stays)
        .forEach(other -> drain.putLive(other.id().value(), other.zone()));
    Mono<Void> keepsQuorum = Mono.fromRunnable(() -> driver.requireQuorumWithout(id));
    return keepsQuorum
        .then(reconciler.propose(drain))
        // Without its vote, the catalog's other voters might not survive the loss of a zone.
        .then(await(() -> !driver.awaitsDemotion(id)))
        .then(await(() -> catalog.replicasOn(id) == 0 || catalog.removal(id) == null))
        // Past the next step, the removal could be neither completed nor cancelled.
        .then(keepsQuorum)
        .then(
            reconciler.propose(
                command(CatalogCommand.Kind.END_DRAIN, 0).setFrom(id.value()).setMember(member)))
        .then(reconciler.node().membership().remove(MemberId.of(member)));
  }

  // The catalog lists neither a host that has yet to catch up nor one that was removed.
  private Mono<Void> removeUnlisted(MemberId id, Throwable unknown) {
    Members members = reconciler.node().status().members();
    Set<MemberId> known =
        Stream.concat(members.all().keySet().stream(), members.removed().stream())
            .filter(member -> RaftHost.hostOf(member).equals(id))
            .collect(Collectors.toSet());
    return known.isEmpty()
        ? Mono.error(unknown)
        : reconciler.node().membership().replace(known, Map.of());
  }

  /**
   * Waits for a state of the catalog, without a timeout, since a replica may take any time to catch
   * up.
   */
  private Mono<Void> await(BooleanSupplier reached) {
    return Mono.defer(
            () ->
                reached.getAsBoolean()
                    ? Mono.just(true)
                    : host.running.isStopping() ? Mono.error(stoppedMeanwhile()) : Mono.empty())
        .repeatWhenEmpty(attempts -> attempts.delayElements(config.heartbeatInterval(), timers))
        .then();
  }

  private RequestException stoppedMeanwhile() {
    return new RequestException(
        RequestException.Reason.NOT_RUNNING,
        true,
        config + " has stopped; the other hosts complete the change",
        null);
  }

  private Mono<Void> admit(MemberRecord.Builder former) {
    Operation admission =
        Operation.newBuilder().setKind(Operation.Kind.ADMIT).addMembers(former).build();
    return operate(
        0,
        () ->
            reconciler
                .read()
                .then(Mono.fromRunnable(() -> requireRemoved(former.build())))
                .then(reconciler.node().lifecycle.control.run(admission)));
  }

  // A typing error would otherwise look like an admission.
  private void requireRemoved(MemberRecord former) {
    Members members = reconciler.node().status().members();
    Arguments.check(
        !BarredMembers.named(members, former).isEmpty(),
        "host",
        former.getUrls().isEmpty() ? MemberId.of(former.getId()) : former.getUrls(),
        "one that is removed and not yet admitted: "
            + members.barred().stream()
                .map(one -> RaftHost.hostOf(one.id()) + " at " + one.urls())
                .toList());
  }

  private Flux<AdminEvent> force(AdminRequest request) {
    if (host.running.isDraining()) {
      return Flux.error(host.notRunning());
    }
    ClusterId ended = ClusterId.of(request.getEnded());
    return switch (request.getKind()) {
      case FORCE_GROUPS -> reconciler.read().thenMany(forcing.forceGroups(request.getClusterId()));
      case FORCE_HOSTS ->
          forcing
              .forceHosts(ended, reconciler.node().id())
              .then(Mono.defer(reconciler::read))
              .thenMany(Flux.empty());
      default -> groups.serially(Catalog.GROUP, () -> forceCatalog(request)).thenMany(Flux.empty());
    };
  }

  /** Restarts the catalog's replica in a new cluster, while the groups keep running. */
  private Mono<Void> forceCatalog(AdminRequest request) {
    config.environment().probe("CATALOG_FORCED", request.getSurvivorsCount() > 0);
    config.environment().probe("CATALOG_FOLLOWS_FORCE", request.getSurvivorsCount() == 0);
    DefaultRaftNode<?, ?, ?> former = reconciler.node();
    Mono<Void> restart =
        Mono.fromRunnable(reconciler::detach)
            .then(former.stop())
            .then(
                store.forceCatalog(
                    request.getNextClusterId(), request.getSurvivorsList(), request.getFence()))
            .then(Mono.fromSupplier(this::newCatalogNode))
            .delayUntil(RaftNode::start)
            .doOnNext(reconciler::attach)
            .doOnError(config.environment()::escalate)
            .then();
    // Without the snapshot, the next node would apply old commands to the current catalog.
    long committed = former.status().commitIndex();
    return committed == 0
        ? restart
        : former.lifecycle.raft.awaitApplied(committed).then(former.snapshot()).then(restart);
  }

  private static long hostId(String name, MemberId id) {
    long value = Objects.requireNonNull(id, name).value();
    Arguments.check(
        value > 0 && value <= RaftHost.MAX_ID, name, id, "a host id, 1 to ffffffffffff");
    return value;
  }

  private void describe(GroupReport.Builder report) {
    if (!report.getReady()) {
      report.addUnreadyGroups(Catalog.GROUP);
    }
    String condition = reconciler.condition();
    boolean ready = condition.equals(Condition.READY.label());
    report
        .setReady(ready)
        .setReason(ready ? "" : condition)
        .setDraining(catalog.removal(config.id()) != null)
        .addAllUnreadyGroups(reconciler.unready().limit(MAX_REPORTED_GROUPS).toList());
    driver.zones().forEach((id, zone) -> report.putZones(id.value(), zone));
    catalog
        .hosts()
        .keySet()
        .forEach(id -> report.putReplicaCounts(id.value(), catalog.replicasOn(id)));
  }

  private Map<Long, Placement> allPlacements() {
    SingleFailures failures = new SingleFailures(driver.facts());
    Map<Long, Placement> all = new TreeMap<>();
    catalog.groups().stream()
        .filter(group -> group.getClusterId() != 0)
        .forEach(group -> all.put(group.getGroup(), placement(group, failures)));
    return Collections.unmodifiableMap(all);
  }

  private Placement placement(GroupRecord group, SingleFailures failures) {
    GroupHealth health = reconciler.health(group);
    Optional<String> fatal =
        health == GroupHealth.STOPPED ? Optional.empty() : failures.fatalFor(group);
    return new Placement(
        ClusterId.of(group.getClusterId()),
        hostsOf(group.getVotersList()),
        hostsOf(group.getJoiningList()),
        hostsOf(group.getLeavingList()),
        group.getReplicas(),
        group.getPinned(),
        health,
        fatal);
  }

  private static Set<MemberId> hostsOf(List<Long> members) {
    return members.stream().map(GroupRecords::hostOf).collect(Collectors.toSet());
  }

  private List<HostRecorder.Risk> groupsAtRisk() {
    return allPlacements().entrySet().stream()
        .filter(group -> group.getValue().isAtRisk())
        .map(group -> new HostRecorder.Risk(group.getKey(), group.getValue().fatalFailure()))
        .toList();
  }

  private List<Long> groupsThatAre(GroupHealth health) {
    return catalog.groups().stream()
        .filter(group -> group.getClusterId() != 0 && reconciler.health(group) == health)
        .map(GroupRecord::getGroup)
        .toList();
  }

  /** The groups of the catalog. */
  private final class AllGroups implements GroupAccess.Directory {

    @Override
    public long cluster() {
      return Objects.requireNonNull(store.identity(Catalog.GROUP)).cluster().value();
    }

    @Override
    public @Nullable DefaultRaftNode<?, ?, ?> replica(long group) {
      return groups.running(group);
    }

    @Override
    public boolean knows(long group) {
      GroupRecord known = catalog.group(group);
      return known != null
          ? known.getClusterId() != 0 || known.getRestoring()
          : groups.running(group) != null;
    }

    @Override
    public boolean isDeleted(long group) {
      return catalog.group(group) != null && !knows(group);
    }

    @Override
    public Codecs<?, ?, ?, ?> codecs(long group) {
      return groups.typeOf(group).codecs();
    }

    @Override
    public boolean isCutOff() {
      return reconciler.node().status().leader().isEmpty() && !groups.isAnyReady();
    }

    @Override
    public Mono<Void> refresh() {
      return reconciler.read();
    }

    @Override
    public List<PeerUrl> remoteUrls(long group, long leader) {
      GroupRecord known = catalog.group(group);
      // A request to a host that is silent would wait for the connection's timeout.
      return Stream.ofNullable(known)
          .flatMap(GroupRecords::members)
          .map(GroupRecords::hostOf)
          .filter(id -> !id.equals(config.id()) && host.monitor().report(id) != null)
          .sorted(Comparator.comparing(id -> id.value() != leader))
          .flatMap(id -> Stream.ofNullable(catalog.host(id)))
          .flatMap(other -> other.urls().urls().stream())
          .toList();
    }

    @Override
    public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
      return router.forward(url, request);
    }
  }

  /**
   * The host with the nodes of one type. The admin service's view has no type, and includes all.
   */
  private final class View<D, T extends @Nullable Object, M extends StateMachine<D, T>>
      implements RaftHost<D, T, M> {
    private final @Nullable GroupType<D, T, M> type;

    View(@Nullable GroupType<D, T, M> type) {
      this.type = type;
    }

    private boolean includes(long group) {
      return type == null || groups.typeOf(group).equals(type);
    }

    private void requireIncluded(long group) {
      Arguments.check(
          includes(group), "group", group, "one of this type; use ofType for the others");
    }

    @SuppressWarnings("unchecked") // Callers check that the node was created from this type.
    private RaftNode<D, T, M> cast(RaftNode<?, ?, ?> node) {
      return (RaftNode<D, T, M>) node;
    }

    private Mono<RaftNode<D, T, M>> operateOnNode(
        long group, Supplier<Mono<RaftNode<?, ?, ?>>> operation) {
      // The predicate is application code, so it runs before the change to the Raft thread.
      return operate(
          group,
          () -> {
            requireIncluded(group);
            return operation.get().map(this::cast);
          });
    }

    @Override
    public MemberId id() {
      return config.ownId().require();
    }

    @Override
    public Mono<Void> start() {
      return host.start();
    }

    @Override
    public Mono<Void> found() {
      return operate(0, () -> reconciler.node().found());
    }

    @Override
    public boolean isReady() {
      return reconciler.condition().equals(Condition.READY.label());
    }

    @Override
    public Map<MemberId, PeerUrls> hosts() {
      return catalog.hosts();
    }

    @Override
    public Map<MemberId, String> zones() {
      return driver.zones();
    }

    @Override
    public List<Move> moves() {
      return driver.moves();
    }

    @Override
    public Map<Long, Placement> placements() {
      return allPlacements();
    }

    @Override
    public <Q, V extends @Nullable Object> Mono<RaftGroup<D, T, Q, V>> createGroup(long group) {
      return create(group, List.of());
    }

    @Override
    public <Q, V extends @Nullable Object> Mono<RaftGroup<D, T, Q, V>> createGroup(
        long group, Set<MemberId> hosts) {
      List<Long> ids =
          Arguments.noNulls("hosts", hosts).stream().map(id -> hostId("hosts", id)).toList();
      Arguments.check(!ids.isEmpty(), "hosts", hosts, "at least one");
      return create(group, ids);
    }

    private <Q, V extends @Nullable Object> Mono<RaftGroup<D, T, Q, V>> create(
        long group, List<Long> hosts) {
      return operateOnNode(group, () -> driver.create(group, hosts).then(follow(group)))
          .then(Mono.fromSupplier(() -> group(group)));
    }

    @Override
    public Mono<RaftNode<D, T, M>> restoreGroup(long group, Path backup) {
      Objects.requireNonNull(backup, "backup");
      return refound(group, () -> restores.one(group, backup));
    }

    @Override
    public Mono<Set<Long>> restoreGroups(Path backup) {
      Objects.requireNonNull(backup, "backup");
      return operate(
          0, () -> host.onIoThread(() -> Restore.open(backup)).flatMap(restores::lacking));
    }

    @Override
    public Set<Long> omittedGroups() {
      return catalog.omitted();
    }

    @Override
    public Mono<RaftNode<D, T, M>> forceGroup(long group, ClusterId ended) {
      Objects.requireNonNull(ended, "ended");
      return refound(group, () -> reconciler.force(group, ended, forcing));
    }

    /** Gives a group a new cluster id, once this host has the current catalog. */
    private Mono<RaftNode<D, T, M>> refound(long group, Supplier<Mono<Void>> step) {
      Mono<RaftNode<?, ?, ?>> change =
          groups.serially(group, () -> step.get().then(startIfStored(group)));
      return operateOnNode(
          group,
          () -> reconciler.read().retryWhen(reconciler.node().whileOverloaded()).then(change));
    }

    @Override
    public Mono<Void> deleteGroup(long group) {
      return operate(
          group,
          () ->
              reconciler
                  .propose(command(CatalogCommand.Kind.DELETE, group))
                  .then(follow(group))
                  .then());
    }

    @Override
    public Mono<Void> addReplica(long group, MemberId to) {
      return move(group, 0, hostId("to", to));
    }

    @Override
    public Mono<Void> removeReplica(long group, MemberId from) {
      return move(group, hostId("from", from), 0);
    }

    @Override
    public Mono<Void> moveReplica(long group, MemberId from, MemberId to) {
      return move(group, hostId("from", from), hostId("to", to));
    }

    @Override
    public Mono<Void> unpinGroup(long group) {
      return operate(group, () -> reconciler.propose(command(CatalogCommand.Kind.UNPIN, group)));
    }

    @Override
    public Mono<Void> removeHost(MemberId former, boolean allowFewerReplicas) {
      return remove(
          hostId("former", former), HostRemoval.newBuilder().setAllowsFewer(allowFewerReplicas));
    }

    @Override
    public Mono<Void> replaceHost(MemberId former, MemberId successor) {
      return remove(
          hostId("former", former),
          HostRemoval.newBuilder().setSuccessor(hostId("successor", successor)));
    }

    @Override
    public Mono<Void> cancelRemoval(MemberId id) {
      CatalogCommand.Builder cancel =
          command(CatalogCommand.Kind.CANCEL_DRAIN, 0).setFrom(hostId("host", id));
      return operate(0, () -> reconciler.propose(cancel));
    }

    @Override
    public Mono<Void> admitHost(MemberId former) {
      return admit(MemberRecord.newBuilder().setId(hostId("former", former)));
    }

    @Override
    public Mono<Void> admitHost(PeerUrls urls) {
      return admit(
          MemberRecord.newBuilder().setUrls(Objects.requireNonNull(urls, "urls").toString()));
    }

    @Override
    public Mono<RaftNode<D, T, M>> startGroup(long group) {
      return operateOnNode(
          group,
          () -> {
            Mono<RaftNode<?, ?, ?>> start =
                groups.serially(group, () -> groups.start(group, false));
            // A stored group starts even while the catalog has no quorum.
            return store.identity(group) != null
                ? start
                : reconciler.read().then(follow(group)).switchIfEmpty(start);
          });
    }

    @Override
    public Mono<Void> stopGroup(long group) {
      return operate(group, () -> groups.serially(group, () -> groups.stop(group)));
    }

    @Override
    public Mono<Void> backup(Path file) {
      Objects.requireNonNull(file, "file");
      return operate(0, () -> BackupTask.run(config, file, backups.events(Set.of())));
    }

    @Override
    public Mono<Void> backup(Path file, Set<Long> selected) {
      Objects.requireNonNull(file, "file");
      Set<Long> ids = new TreeSet<>(Arguments.noNulls("groups", selected));
      return operate(
          0,
          () -> {
            Arguments.check(!ids.isEmpty(), "groups", "none", "at least one");
            return BackupTask.run(config, file, backups.events(ids));
          });
    }

    @Override
    @SuppressWarnings("unchecked") // The caller names the query types, as the method documents.
    public <Q, V extends @Nullable Object> RaftGroup<D, T, Q, V> group(long group) {
      Arguments.atLeast(0, "group", group);
      requireIncluded(group);
      return access.handle(group, (Codecs<D, T, Q, V>) groups.typeOf(group).codecs());
    }

    @Override
    public Optional<RaftNode<D, T, M>> replica(long group) {
      RaftNode<?, ?, ?> node = groups.running(group);
      return node != null && includes(group) ? Optional.of(cast(node)) : Optional.empty();
    }

    @Override
    public Map<Long, RaftNode<D, T, M>> replicas() {
      Map<Long, RaftNode<D, T, M>> nodes = new TreeMap<>();
      groups
          .running()
          .forEach(
              (group, node) -> {
                if (includes(group)) {
                  nodes.put(group, cast(node));
                }
              });
      return Collections.unmodifiableMap(nodes);
    }

    @Override
    public Set<Long> storedGroups() {
      return host.log.isOpen()
          ? Collections.unmodifiableSet(new TreeSet<>(store.groups()))
          : Set.of();
    }

    @Override
    public <A, B extends @Nullable Object, X extends StateMachine<A, B>> RaftHost<A, B, X> ofType(
        GroupType<A, B, X> other) {
      return DefaultRaftHost.this.ofType(other);
    }

    @Override
    public Mono<Void> stop() {
      return host.stop();
    }

    @Override
    public Mono<Void> kill() {
      return host.kill();
    }

    @Override
    public Mono<Void> onTermination() {
      return host.onTermination();
    }

    @Override
    public String toString() {
      return "%s: %d groups, %d leaders"
          .formatted(config, groups.running().size(), host.running.leaders());
    }
  }
}
