// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.RaftTransport;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ApiSchedulers;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.routes.AccessControl;
import io.raftwire.examples.etcd.api.routes.ApiRoutes;
import io.raftwire.examples.etcd.api.routes.PeerRoute;
import io.raftwire.examples.etcd.client.EtcdClient;
import io.raftwire.examples.etcd.console.MemberPage;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.metrics.MemberMeters;
import io.raftwire.examples.etcd.replication.Assembly;
import io.raftwire.examples.etcd.replication.EtcdMemberFormat;
import io.raftwire.examples.etcd.replication.EtcdStateMachine;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.replication.Requests;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Routes;
import io.raftwire.examples.etcd.server.bootstrap.Bootstrap;
import io.raftwire.examples.etcd.server.peer.LeaseRequests;
import io.raftwire.examples.etcd.server.peer.PeerClient;
import io.raftwire.examples.etcd.server.peer.PeerHandlers;
import io.raftwire.examples.etcd.server.peer.Reconfiguration;
import io.raftwire.examples.etcd.server.tasks.AutoCompaction;
import io.raftwire.examples.etcd.server.tasks.ClusterVersion;
import io.raftwire.examples.etcd.server.tasks.CorruptionCheck;
import io.raftwire.examples.etcd.server.tasks.LeaseExpiry;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.v2.V2Api;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.ForeignNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * An embedded etcd member. It can form a cluster with other embedded members and with Go etcd
 * members.
 *
 * <pre>{@code
 * EtcdServer server = EtcdServer.create(config);
 * server.start().block();
 * server.ready().block();
 * server.client().put("colour", "blue").block();
 * }</pre>
 */
public final class EtcdServer {

  private static final Logger log = LoggerFactory.getLogger(EtcdServer.class);
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PUBLISH_PAUSE = Duration.ofMillis(100);

  private final ServerConfig config;
  private final DirectoryLock lock;
  private final PeerClient client;
  private final MemberMeters meters;
  private final Assembly assembly;
  private final ForeignNode<ByteString, Outcome, EtcdStateMachine> node;
  private final Replica replica;
  private final LocalMember host;
  private final Requests requests;
  private final MemberOperations operations;
  private final @Nullable Faults faults;
  private final CorruptionCheck corruption;
  private final ClientPort clients;
  private final Disposable.Composite tasks = Disposables.composite();
  // These outlast the calls in flight. A stopping leader would otherwise renew no lease for that
  // long.
  private final Disposable.Swap leaderTasks = Disposables.swap();
  private final Sinks.Empty<Void> caughtUp = Sinks.empty();
  private final Sinks.Empty<Void> ready = Sinks.empty();
  private final Sinks.Empty<Void> terminated = Sinks.empty();
  private final Mono<Void> start = Mono.defer(this::startOnce).cache();
  private final Mono<Void> stop = Mono.defer(this::stopOnce).cache();
  private final AtomicBoolean begun = new AtomicBoolean();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile @Nullable RaftTransport transport;
  private volatile boolean killed;

  private EtcdServer(
      ServerConfig config,
      DirectoryLock lock,
      PeerClient client,
      MemberMeters meters,
      Assembly assembly) {
    this.config = config;
    this.lock = lock;
    this.client = client;
    this.meters = meters;
    this.assembly = assembly;
    this.node = assembly.node();
    this.replica = assembly.replica();
    Duration timeout = config.requestTimeout();
    long quota = config.quotaBackendBytes;
    this.host =
        new ReplicaHost(
            replica,
            quota,
            config.election,
            timeout,
            Mono.defer(replica::barrier),
            caughtUp.asMono(),
            () -> {});
    this.clients = new ClientPort(config, MemberId.of(replica.memberId()));
    this.faults = config.allowFaults ? new Faults(clients) : null;
    this.requests = new Requests(node, replica, quota, ApiSchedulers.CALLS);
    this.corruption =
        new CorruptionCheck(config.corruptionCheck, replica, requests, client, timeout);
    LeaseRequests leases = new LeaseRequests(replica, requests, client, timeout, config.election);
    Reconfiguration members =
        new Reconfiguration(
            replica, node, this::transport, client, config.strictReconfigCheck, timeout);
    EtcdStateMachine stateMachine = assembly.stateMachine();
    this.operations =
        new MemberOperations(stateMachine, node, requests, leases, members, config.dataDir);
    stateMachine.afterCommand(requests::applied);
    stateMachine.recordCommits(meters::committed);
    meters.measure(host, config.slowApplyThreshold);
    meters.measure(config.clientTls);
    assembly.onTransport(http -> servePeers(http, leases, members));
  }

  /**
   * Creates a member without starting it. Blocks on the file system, and while it asks the other
   * initial members whether this member has already been bootstrapped.
   *
   * @throws IllegalArgumentException if the configuration does not match the data directory or the
   *     cluster
   */
  public static EtcdServer create(ServerConfig config) {
    DirectoryLock lock = Assembly.lock(config.dataDir);
    PeerClient client = new PeerClient(config.peerTls);
    @Nullable MemberMeters meters = null;
    @Nullable Assembly assembly = null;
    try {
      MemberOperations.deleteSnapshots(config.dataDir);
      Bootstrap bootstrap = Bootstrap.of(lock, config.walDir, config.initialCluster, client);
      meters = new MemberMeters(config.meters, config.extensiveMetrics);
      assembly = assemble(config, lock, bootstrap, meters);
      return new EtcdServer(config, lock, client, meters, assembly);
    } catch (IOException | RuntimeException e) {
      if (assembly != null) {
        assembly.close();
      }
      if (meters != null) {
        meters.close();
      }
      client.close().subscribe();
      unlock(lock);
      throw e instanceof IOException io
          ? new UncheckedIOException("data directory: " + config.dataDir + ": " + io, io)
          : (RuntimeException) e;
    }
  }

  private static Assembly assemble(
      ServerConfig config, DirectoryLock lock, Bootstrap bootstrap, MemberMeters meters)
      throws IOException {
    RaftHttpConfig.Builder http =
        RaftHttpConfig.builder(bootstrap.member(), bootstrap.cluster())
            .advertisedUrls(config.advertisePeerUrls)
            .recorder(meters.transport());
    // The default is kept if it is larger, because other members may accept larger requests.
    http.maxMessageBytes(
        Math.max(
            RaftHttpConfig.builder(bootstrap.member(), bootstrap.cluster())
                .build()
                .maxMessageBytes(),
            2L * config.maxEntryBytes()));
    PeerPort.configure(http, config.listenPeerUrls, config.peerTls);
    return new Assembly(
        lock,
        http,
        config.rules(),
        store ->
            new EtcdMemberFormat(
                UnaryOperator.identity(),
                config.initialCluster.names(),
                config.maxLearners,
                () -> Optional.of(store.get().members())),
        bootstrap.known(),
        0,
        () -> Long.MAX_VALUE,
        node ->
            node.urls(config.advertisePeerUrls)
                .initialMembers(bootstrap.initialMembers())
                .forceNewCluster(config.forceNewCluster)
                .heartbeatInterval(config.heartbeat)
                .electionTimeout(config.election)
                .requestTimeout(config.requestTimeout())
                .maxCommandBytes(config.maxEntryBytes())
                .snapshotCount(config.snapshotCount)
                .snapshotCatchUpEntries(config.snapshotCatchUpEntries)
                .recorder(meters.node()));
  }

  /**
   * Binds the peer and client URLs and starts the Raft node; stops the member if that fails. Runs
   * at most once, and not after {@link #stop}.
   */
  public Mono<Void> start() {
    return start;
  }

  /**
   * Completes when the cluster has a leader and this member has published its name and client URLs;
   * fails if the member terminates or is stopped first. Until then, all client calls wait, except
   * for health checks and metrics.
   */
  public Mono<Void> ready() {
    return ready.asMono();
  }

  /**
   * Lets the calls in flight finish, for at most the request timeout, then transfers leadership and
   * stops the member. Runs at most once.
   */
  public Mono<Void> stop() {
    return stop;
  }

  /**
   * Stops the member as if its process had crashed: peers and clients are not notified, and the
   * store is not committed. Otherwise behaves like {@link #stop}.
   *
   * @throws IllegalStateException unless the configuration allows faults
   */
  public Mono<Void> kill() {
    return Mono.fromRunnable(
            () -> {
              faults().pause();
              killed = true;
            })
        .then(stop);
  }

  /**
   * Returns the fault injection controls.
   *
   * @throws IllegalStateException unless the configuration allows faults
   */
  public Faults faults() {
    if (faults == null) {
      throw new IllegalStateException("faults are not allowed here (expected: allowFaults(true))");
    }
    return faults;
  }

  /**
   * Completes when the member has stopped, or fails with the cause of its termination, such as a
   * full disk or its removal from the cluster. The member has stopped in either case.
   */
  public Mono<Void> onTermination() {
    return terminated.asMono();
  }

  /**
   * Returns an in-process client, usable while this member runs. It needs no client URL and need
   * not be closed. Authentication, permissions and request limits apply as they do over the
   * network. Responses are delivered on threads that all in-process clients share and that must not
   * be blocked.
   */
  public EtcdClient client() {
    return new EtcdClient(clients.channel());
  }

  /**
   * Removes all keys, leases, users, roles and alarms from the cluster, regardless of
   * authentication. For tests. The revision is not reset.
   */
  public Mono<Void> clear() {
    return Mono.<Void>fromRunnable(new ClusterReset(replica, requests)::run)
        .subscribeOn(Schedulers.boundedElastic());
  }

  LocalMember host() {
    return host;
  }

  Operations operations() {
    return operations;
  }

  /** Returns the status of the Raft node. */
  public NodeStatus status() {
    return node.status();
  }

  /** Returns the bound client addresses, in the order of the listen URLs. */
  public List<InetSocketAddress> clientAddresses() {
    return clients.addresses();
  }

  private Mono<Void> startOnce() {
    if (begun.getAndSet(true)) {
      return Mono.error(new IllegalStateException("the member was stopped before it was started"));
    }
    assembly.stateMachine().onDamage().subscribe(nothing -> {}, this::failed);
    return corruption
        .initial()
        .then(node.start())
        .doOnSuccess(started -> node.onTermination().subscribe(nothing -> {}, this::failed))
        .publishOn(Schedulers.boundedElastic())
        .then(Mono.defer(this::listen))
        .doOnSuccess(listening -> startBackgroundTasks())
        .onErrorMap(this::terminate);
  }

  private RaftTransport servePeers(
      RaftHttpTransport http, LeaseRequests leases, Reconfiguration members) {
    RaftTransport links = faults == null ? http : faults.inject(http);
    AccessControl access = new AccessControl(new ApiContext(host, config.api));
    List<PeerRoute> handlers = new PeerHandlers(replica, leases, members).routes();
    http.addRoutes(routes -> handlers.forEach(route -> access.install(route, routes)));
    transport = links;
    return links;
  }

  private RaftTransport transport() {
    return Objects.requireNonNull(transport, "the node has not started");
  }

  private Mono<Void> listen() {
    RaftTransport links = transport();
    Routes api =
        ApiRoutes.forMember(host, operations, config.api)
            .intercept(meters::counted)
            .and(List.of(), meters.pages(host));
    MemberPage page = new MemberPage(new ApiContext(host, config.api), links, meters);
    tasks.add(page);
    Routes all = page.addTo(api);
    if (!config.grpcGateway) {
      all = all.intercept(Method::withoutPaths);
    }
    return clients.bind(
        config.v2 ? all.with("/v2/", new V2Api(host, operations)) : all, api.withoutMethods());
  }

  private void startBackgroundTasks() {
    LeaseExpiry leases =
        new LeaseExpiry(replica, requests, config.election, config.leaseCheckpointInterval);
    ClusterVersion version = new ClusterVersion(replica, requests, client);
    leaderTasks.update(
        node.whileLeader(Flux.merge(leases.run(), version.run(), corruption.run())).subscribe());
    tasks.add(new AutoCompaction(config.autoCompaction, replica, requests).run().subscribe());
    // Once its own entry is applied, the member has applied all that preceded its start.
    tasks.add(
        publish()
            .publishOn(Schedulers.boundedElastic()) // Resumes all the calls that have waited.
            .doOnSuccess(outcome -> caughtUp.tryEmitEmpty())
            .subscribe(outcome -> {}, e -> {}, ready::tryEmitEmpty));
    log.info(
        "member {} \"{}\" of cluster {} at {}, log applied to {}",
        MemberId.of(replica.memberId()),
        config.name,
        replica.cluster(),
        config.advertisePeerUrls,
        Long.toUnsignedString(replica.store().appliedIndex()));
  }

  /** Publishes this member's name and client URLs to the cluster, retrying until it succeeds. */
  private Mono<Outcome> publish() {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    request
        .getClusterMemberAttrSetBuilder()
        .setMemberID(replica.memberId())
        .getMemberAttributesBuilder()
        .setName(config.name)
        .addAllClientUrls(clients.advertised());
    return requests
        .proposeAsRoot(request)
        .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, PUBLISH_PAUSE));
  }

  private void failed(Throwable cause) {
    if (terminate(cause) == cause) {
      log.error("fatal error, stopping: {}", cause.getMessage());
    }
  }

  /**
   * Stops the member and returns the first failure, since later ones may only be its consequences.
   */
  private Throwable terminate(Throwable cause) {
    failure.compareAndSet(null, cause);
    Throwable first = Objects.requireNonNull(failure.get());
    ready.tryEmitError(first);
    stop.subscribe();
    return first;
  }

  /**
   * Shuts down. Closing connections is subject to a timeout; closing the log and the store is not,
   * because the directory lock must be held until they are closed. Waits for a start in progress,
   * which would otherwise leak ports and files.
   */
  private Mono<Void> stopOnce() {
    boolean started = begun.getAndSet(true);
    tasks.dispose();
    Duration grace = failure.get() == null ? config.requestTimeout() : Duration.ZERO;
    return (started ? start.onErrorComplete() : Mono.<Void>empty())
        .then(step("calls in flight", clients.drain(grace)))
        .then(Mono.fromRunnable(leaderTasks::dispose))
        .then(step("client ports", Mono.defer(clients::close).timeout(STEP_TIMEOUT)))
        .then(Mono.defer(() -> assembly.stop(killed)))
        .then(step("connections to members", client.close().timeout(STEP_TIMEOUT)))
        .then(Mono.<Void>fromRunnable(this::close).subscribeOn(Schedulers.boundedElastic()))
        .doOnTerminate(this::signalTermination);
  }

  /** Logs and suppresses a failure, so that the next shutdown step still runs. */
  private static Mono<Void> step(String what, Mono<Void> action) {
    return action
        .doOnError(e -> log.warn("{}: unclean shutdown: {}", what, e.toString()))
        .onErrorComplete();
  }

  private void signalTermination() {
    Throwable cause = failure.get();
    log.info("member {} \"{}\" has stopped", MemberId.of(replica.memberId()), config.name);
    if (cause == null) {
      ready.tryEmitError(new IllegalStateException("the member was stopped before it was ready"));
      terminated.tryEmitEmpty();
    } else {
      terminated.tryEmitError(cause);
    }
  }

  private void close() {
    assembly.close();
    unlock(lock);
    meters.close();
  }

  private static void unlock(DirectoryLock lock) {
    try {
      lock.close();
    } catch (IOException e) {
      log.warn("lock: unclean shutdown: {}", e.toString());
    }
  }
}
