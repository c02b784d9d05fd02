// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.internal.LogLimiter;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.admin.internal.AdminCalls;
import io.raftwire.raft.admin.internal.DefaultRaftAdmin;
import io.raftwire.raft.catalog.CatalogView;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.host.GroupType;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.internal.placement.Catalog;
import io.raftwire.raft.host.internal.placement.GroupRecords;
import io.raftwire.raft.host.internal.transport.HostRouter;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.control.MembershipService;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.lifecycle.DefaultRaftNode;
import io.raftwire.raft.node.internal.lifecycle.Lifecycle;
import io.raftwire.raft.node.internal.lifecycle.NodeSpec;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.membership.InitialMembers;
import io.raftwire.raft.node.internal.membership.Origin;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.CatalogCommand;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.GroupReport;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.OwnId;
import io.raftwire.raft.node.internal.serve.AdminService;
import io.raftwire.raft.node.internal.serve.GroupAccess;
import io.raftwire.raft.node.internal.serve.ManagedHost;
import io.raftwire.raft.node.internal.serve.PrincipalService;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.storage.internal.identity.Identity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/** A host of many groups: assembles its parts, and starts the catalog and the stored groups. */
public final class DefaultRaftHost<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    implements RaftHost<C, R, S>, ReplicaRuntime.Groups {

  private static final Logger log = LoggerFactory.getLogger(RaftHost.class);

  private static final String REMEDY =
      "start this host with an empty directory; it then gets its replicas back (if the other hosts are no majority, see core/docs/runbooks-hosts.md#lost-majority)";

  // This keeps a status within one control response.
  private static final int MAX_REPORTED_GROUPS = 1000;

  private final HostConfig config;
  private final MultiplexTransport.Factory transports;
  private final InitialMembers initialHosts;
  private final GroupType<C, R, S> defaultType;
  private final ReplicaRuntime host;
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
  private final HostOperations operations;
  private final DefaultCatalogView view;
  private final AdminService adminService;

  /** Creates a host that is not started. */
  public DefaultRaftHost(
      HostConfig config,
      MultiplexTransport.Factory transports,
      GroupType<C, R, S> defaultType,
      List<GroupType<?, ?, ?>> furtherTypes,
      InitialMembers initialHosts,
      PlacementDriver.Settings placement) {
    this.config = config;
    this.transports = transports;
    this.initialHosts = initialHosts;
    this.defaultType = defaultType;
    List<GroupType<?, ?, ?>> types = new ArrayList<>(furtherTypes);
    types.add(defaultType);
    host = new ReplicaRuntime(config, this, Integer.MAX_VALUE, REMEDY);
    store = new GroupStore(config, host.log, host.applyPool);
    router =
        new HostRouter(
            config,
            host.workers(),
            host.monitor(),
            store::firstCluster,
            host.shared().memory().transportBytes(),
            host.remoteLines());
    access = new GroupAccess(host, new AllGroups());
    groups = new GroupRegistry(host, router, store, types, access);
    reconciler = new Reconciler(host, store, groups, placement.replicas());
    catalog = reconciler.catalog;
    driver = new PlacementDriver(host, reconciler, placement);
    restores = new HostRestore(host, store, groups, reconciler, driver);
    balancer = new LeaderBalancer(config, host.running, host.monitor());
    timers = config.environment().scheduler(Environment.Pool.RAFT);
    AdminCalls remote = new AdminCalls(router::request, config.requestTimeout(), timers);
    AdminCalls local = new AdminCalls(this::callSelf, config.requestTimeout(), timers);
    backups = new HostBackup(host, reconciler, groups, remote);
    forcing = new Forcing(config, host.monitor(), catalog, local, remote, router::dialledUrls);
    operations = new HostOperations(restores, forcing);
    view = new DefaultCatalogView(host, store, catalog, reconciler, driver);
    adminService =
        new AdminService(host, new ManagedHost(view, this::describe, this::task), backups::events);
    controlHandler = adminService.around(this::control);
  }

  private Flux<ByteString> callSelf(PeerUrl own, ByteString request) {
    return controlHandler.apply(request);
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
    config.recorder().readiness(() -> reconciler.readiness().condition());
    config.recorder().readinessName(() -> reconciler.readiness().reason().cause().name());
    config
        .recorder()
        .cluster(() -> Objects.requireNonNull(store.identity(Catalog.GROUP)).cluster());
    return router
        .start(access::serveHost)
        .then(
            host.openClientPort(
                PrincipalService.all(host, access),
                config.recorder().transport(),
                config.recorder().clients(),
                router::peerTrust));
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
        .flatMap(this::resume, ReplicaRuntime.PACE)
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
            KnownUrls.NONE,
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
    replica.released().subscribe(null, cause -> host.terminate(new Termination(cause, false)));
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
    config.recorder().groupsAtRisk(view::groupsAtRisk);
    config.recorder().groupsStopped(view::groupsStopped);
    balancer.start();
  }

  @Override
  public Mono<Void> close() {
    access.close();
    balancer.stop();
    driver.stop();
    reconciler.stop();
    return groups
        .idle()
        .doOnTerminate(config.recorder()::stopped)
        .then(Mono.defer(() -> router.stop(host.hasCrashed())));
  }

  // ---- admin requests

  private Flux<AdminEvent> task(AdminRequest request) {
    return switch (request.getKind()) {
      case ARCHIVES -> backups.archives(request.getClustersMap());
      case FORCE_GROUPS, FORCE_HOSTS, FORCE_CATALOG -> force(request);
      default -> operations.run(request);
    };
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
              .forceHosts(
                  ended, request.getSurvivorUrlsList().stream().map(PeerUrl::parse).toList())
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
    Mono<?> snapshot = former.lifecycle.raft.awaitApplied(committed).then(former.snapshot());
    return committed == 0 ? restart : former.lifecycle.untilReleased(snapshot).then(restart);
  }

  private void describe(GroupReport.Builder report) {
    if (!report.getReady()) {
      report.addUnreadyGroups(Catalog.GROUP);
    }
    String condition = reconciler.readiness().condition();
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

  // ---- the API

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
    return operations.operate(0, () -> reconciler.node().found());
  }

  @Override
  public boolean isReady() {
    return reconciler.readiness().reason().cause() == Condition.READY;
  }

  @Override
  public CatalogView catalog() {
    return view;
  }

  @Override
  public RaftAdmin admin() {
    PeerUrl own = config.urls().urls().get(0);
    AdminCalls calls =
        new AdminCalls(
            (url, bytes) ->
                toCaller(
                    () ->
                        url.equals(own) ? controlHandler.apply(bytes) : router.request(url, bytes)),
            config.requestTimeout(),
            config.scheduler(Environment.Pool.RESULTS, 0));
    return new DefaultRaftAdmin(
        calls,
        own,
        true,
        this::target,
        new DefaultRaftAdmin.Local(
            config, request -> toCaller(() -> adminService.localTask(request))));
  }

  // An application may get the instance before the start, and keep it across a force.
  private AdminRequest target() {
    Identity identity = host.log.isOpen() ? store.identity(Catalog.GROUP) : null;
    return AdminRequest.newBuilder()
        .setResponder(config.id().value())
        .setClusterId(identity == null ? 0 : identity.cluster().value())
        .build();
  }

  // The responses come from Raft threads and event loops, which must not run application code.
  private <T> Flux<T> toCaller(Supplier<Flux<T>> responses) {
    return IsolatedSubscriber.protect(
        Flux.defer(
            () ->
                host.running.isDraining()
                    ? Flux.error(host.notRunning())
                    : responses.get().publishOn(config.scheduler(Environment.Pool.RESULTS, 0), 1)),
        config.environment());
  }

  @Override
  public <Q, V extends @Nullable Object> Mono<RaftGroup<C, R, Q, V>> createGroup(long group) {
    return create(group, List.of());
  }

  @Override
  public <Q, V extends @Nullable Object> Mono<RaftGroup<C, R, Q, V>> createGroup(
      long group, Set<MemberId> hosts) {
    List<Long> ids =
        Arguments.noNulls("hosts", hosts).stream()
            .map(id -> HostOperations.hostId("hosts", id.value()))
            .toList();
    Arguments.check(!ids.isEmpty(), "hosts", hosts, "at least one");
    return create(group, ids);
  }

  private <Q, V extends @Nullable Object> Mono<RaftGroup<C, R, Q, V>> create(
      long group, List<Long> hosts) {
    return operations.operate(
        group,
        () -> {
          RaftGroup<C, R, Q, V> handle = group(group);
          return operations.create(group, hosts).thenReturn(handle);
        });
  }

  @Override
  public Mono<RaftNode<C, R, S>> startGroup(long group) {
    return operations
        .operate(group, () -> operations.start(group))
        .mapNotNull(node -> typed(group, node));
  }

  @Override
  public Mono<Void> stopGroup(long group) {
    return operations.stop(group);
  }

  @SuppressWarnings("unchecked") // The node was created from this type.
  private @Nullable RaftNode<C, R, S> typed(long group, @Nullable RaftNode<?, ?, ?> node) {
    return node != null && groups.typeOf(group).equals(defaultType)
        ? (RaftNode<C, R, S>) node
        : null;
  }

  @Override
  @SuppressWarnings("unchecked") // The caller names the query types, as the method documents.
  public <Q, V extends @Nullable Object> RaftGroup<C, R, Q, V> group(long group) {
    Arguments.check(
        group < 0 || groups.typeOf(group).equals(defaultType),
        "group",
        group,
        "one of the builder's type; use admin().createGroup and group(id, codecs) for the others");
    return group(group, (Codecs<C, R, Q, V>) defaultType.codecs());
  }

  @Override
  public <D, T extends @Nullable Object, Q, V extends @Nullable Object> RaftGroup<D, T, Q, V> group(
      long group, Codecs<D, T, Q, V> codecs) {
    Arguments.atLeast(0, "group", group);
    return access.handle(group, Objects.requireNonNull(codecs, "codecs"));
  }

  @Override
  public <T> Flux<T> whileLeader(LongFunction<? extends Publisher<T>> job) {
    Objects.requireNonNull(job, "job");
    LogLimiter failures = new LogLimiter(5, LogLimiter.INTERVAL, config.environment()::nanoTime);
    return groups
        .nodes()
        .filter(node -> typed(node.spec.node().group(), node) != null)
        .takeUntilOther(host.onTermination().onErrorComplete())
        .flatMap(
            node -> node.whileLeader(retried(node.spec.node().group(), job, failures)),
            Integer.MAX_VALUE,
            1);
  }

  // One group's failure must not cancel the jobs of the others.
  private <T> Flux<T> retried(
      long group, LongFunction<? extends Publisher<T>> job, LogLimiter failures) {
    String line = "{}: the job of group {} failed; it restarts after an election timeout";
    Mono<Long> delay =
        Mono.delay(config.electionTimeout(), config.scheduler(Environment.Pool.RESULTS, group));
    return Flux.<T>defer(() -> job.apply(group))
        .doOnError(e -> failures.warn(log, line, config, group, e))
        .retryWhen(Retry.from(signals -> signals.concatMap(signal -> delay)));
  }

  @Override
  public Optional<RaftNode<C, R, S>> replica(long group) {
    return Optional.ofNullable(typed(group, groups.running(group)));
  }

  @Override
  public Map<Long, RaftNode<C, R, S>> replicas() {
    Map<Long, RaftNode<C, R, S>> nodes = new TreeMap<>();
    groups.running().forEach((group, node) -> nodes.compute(group, (id, none) -> typed(id, node)));
    return Collections.unmodifiableMap(nodes);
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
    public List<Codecs<?, ?, ?, ?>> allCodecs() {
      return groups.types().stream().<Codecs<?, ?, ?, ?>>map(GroupType::codecs).toList();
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
    public List<PeerUrl> remoteUrls(GroupRequest request, long leader) {
      GroupRecord known = catalog.group(request.group());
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
    public boolean hasDownReplica(long group) {
      return Stream.ofNullable(catalog.group(group))
          .flatMap(GroupRecords::members)
          .map(GroupRecords::hostOf)
          .anyMatch(
              id ->
                  id.equals(config.id())
                      ? replica(group) == null
                      : host.monitor().report(id) == null);
    }

    @Override
    public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
      return router.forward(url, request);
    }
  }
}
