// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.routes.AccessControl;
import io.raftwire.examples.etcd.api.routes.ApiRoutes;
import io.raftwire.examples.etcd.api.routes.PeerRoute;
import io.raftwire.examples.etcd.client.EtcdClient;
import io.raftwire.examples.etcd.console.MemberPage;
import io.raftwire.examples.etcd.console.PeerLinks;
import io.raftwire.examples.etcd.metrics.MemberMeters;
import io.raftwire.examples.etcd.replication.DataDirLock;
import io.raftwire.examples.etcd.replication.DeferredSnapshotStore;
import io.raftwire.examples.etcd.replication.EtcdMemberFormat;
import io.raftwire.examples.etcd.replication.EtcdStateMachine;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Routes;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.apply.Rules;
import io.raftwire.examples.etcd.v2.V2Api;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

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
  private static final Duration NEIGHBOUR_TIMEOUT = Duration.ofSeconds(2);

  private final ServerConfig config;
  private final DataDirLock lock;
  private final PeerClient client;
  private final EtcdStateMachine stateMachine;
  private final @Nullable Faults faults;
  private final RaftTransport links;
  private final MemberMeters meters;
  private final RaftNode<ByteString, Outcome, EtcdStateMachine> node;
  private final Replica replica;
  private final Requests requests;
  private final MemberOperations operations;
  private final CorruptionCheck corruption;
  private final ClientPort clients;
  private final Disposable.Composite tasks = Disposables.composite();
  private final Sinks.Empty<Void> caughtUp = Sinks.empty();
  private final Sinks.Empty<Void> ready = Sinks.empty();
  private final Sinks.Empty<Void> terminated = Sinks.empty();
  private final Mono<Void> start = Mono.defer(this::startOnce).cache();
  private final Mono<Void> stop = Mono.defer(this::stopOnce).cache();
  private final AtomicBoolean begun = new AtomicBoolean();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile boolean killed;

  private EtcdServer(
      ServerConfig config,
      DataDirLock lock,
      PeerClient client,
      Bootstrap bootstrap,
      EtcdStateMachine stateMachine) {
    this.config = config;
    this.lock = lock;
    this.client = client;
    this.stateMachine = stateMachine;
    this.meters = new MemberMeters(config.meters, config.extensiveMetrics);
    stateMachine.recordCommits(meters::committed);
    DeferredSnapshotStore snapshots = new DeferredSnapshotStore();
    RaftHttpConfig.Builder http =
        RaftHttpConfig.builder(bootstrap.identity().member(), bootstrap.identity().cluster())
            .listenUrls(config.listenPeerUrls)
            .advertisedUrls(config.advertisePeerUrls)
            .recorder(meters.transport())
            // Other members may accept larger requests than this one.
            .maxMessageBytes(Math.max(512L << 20, 2L * config.maxEntryBytes()))
            .snapshotStore(snapshots);
    if (config.peerTls != null) {
      http.tls(config.peerTls);
    }
    RaftHttpTransport transport = RaftHttpTransport.create(http.build());
    this.clients = new ClientPort(config, bootstrap.identity().member());
    this.faults = config.allowFaults ? new Faults(transport, clients) : null;
    this.links = faults == null ? transport : faults.network();
    this.node = node(bootstrap, snapshots.factoryOf(links));
    this.replica = new Replica(bootstrap.identity(), node, stateMachine, config, caughtUp.asMono());
    meters.measure(replica, config.slowApplyThreshold);
    meters.measure("peer", config.peerTls);
    meters.measure("client", config.clientTls);
    this.requests = new Requests(replica);
    stateMachine.afterCommand(requests::applied);
    Duration timeout = config.requestTimeout();
    LeaseRequests leases = new LeaseRequests(replica, requests, client, timeout, config.election);
    Reconfiguration members =
        new Reconfiguration(replica, links, client, config.strictReconfigCheck, timeout);
    this.operations = new MemberOperations(replica, requests, leases, members, config.dataDir);
    this.corruption =
        new CorruptionCheck(config.corruptionCheck, replica, requests, client, timeout);
    AccessControl access = new AccessControl(new ApiContext(replica, config.api));
    List<PeerRoute> forPeers = new PeerHandlers(links, replica, leases, members).routes();
    transport.addRoutes(routes -> forPeers.forEach(route -> access.install(route, routes)));
  }

  private RaftNode<ByteString, Outcome, EtcdStateMachine> node(
      Bootstrap bootstrap, TransportFactory transport) {
    EtcdMemberFormat members =
        new EtcdMemberFormat(
            UnaryOperator.identity(),
            names(config),
            config.maxLearners,
            () -> Optional.of(stateMachine.store().members()));
    return stateMachine
        .node(bootstrap.identity().member(), bootstrap.identity().cluster(), members)
        .directory(config.dataDir)
        .transport(transport)
        .urls(config.advertisePeerUrls)
        .initialMembers(bootstrap.initialMembers())
        .knownMembers(bootstrap.known(), 0)
        .heartbeatInterval(config.heartbeat)
        .electionTimeout(config.election)
        .requestTimeout(config.requestTimeout())
        .maxCommandBytes(config.maxEntryBytes())
        .snapshotCount(config.snapshotCount)
        .snapshotCatchUpEntries(config.snapshotCatchUpEntries)
        .recorder(meters.node())
        .build();
  }

  /**
   * Derives the rules. As in etcd, the minimum lease TTL is 1.5 election timeouts, rounded up to
   * seconds.
   */
  private static Rules rules(ServerConfig config) {
    long ticks = config.election.dividedBy(config.heartbeat) * 3 / 2;
    long millis = config.heartbeat.multipliedBy(ticks).toMillis();
    return new Rules((millis + 999) / 1000, config.maxLearners, config.auth, Set.of());
  }

  private static Map<MemberId, String> names(ServerConfig config) {
    Map<MemberId, String> names = new TreeMap<>();
    config.initialCluster.forEach(
        (name, urls) -> names.put(Ids.member(urls, config.initialClusterToken), name));
    return names;
  }

  /**
   * Creates a member without starting it. Blocks on the file system, and while it asks the other
   * initial members whether this member has already been bootstrapped.
   *
   * @throws IllegalArgumentException if the configuration does not match the data directory or the
   *     cluster
   */
  public static EtcdServer create(ServerConfig config) {
    DataDirLock lock = DataDirLock.acquire(config.dataDir);
    PeerClient client = new PeerClient(config.peerTls);
    @Nullable EtcdStateMachine stateMachine = null;
    try {
      MemberOperations.deleteSnapshots(config.dataDir);
      Bootstrap bootstrap = Bootstrap.of(config, client);
      stateMachine = new EtcdStateMachine(config.dataDir, rules(config));
      return new EtcdServer(config, lock, client, bootstrap, stateMachine);
    } catch (IOException | RuntimeException e) {
      if (stateMachine != null) {
        stateMachine.close();
      }
      client.close().subscribe();
      lock.close();
      throw e instanceof RuntimeException known
          ? known
          : new UncheckedIOException(
              "data directory: " + config.dataDir + ": " + e, (IOException) e);
    }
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

  /** Returns the member state that the client API reads. */
  public LocalMember host() {
    return replica;
  }

  /** Returns the operations that the client API invokes. */
  public Operations operations() {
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
    stateMachine.onDamage().subscribe(nothing -> {}, this::failed);
    return corruption
        .initial()
        .then(config.forceNewCluster ? node.forceNewCluster() : node.start())
        .doOnSuccess(started -> node.onTermination().subscribe(nothing -> {}, this::failed))
        .publishOn(Schedulers.boundedElastic())
        .then(Mono.defer(this::listen))
        .doOnSuccess(listening -> startBackgroundTasks())
        .onErrorMap(this::terminate);
  }

  private Mono<Void> listen() {
    Routes api =
        ApiRoutes.forMember(replica, operations, config.api)
            .intercept(meters::counted)
            .and(List.of(), meters.pages(replica));
    PeerLinks neighbours =
        new PeerLinks(links, urls -> client.get(urls, PeerLinks.PATH, NEIGHBOUR_TIMEOUT));
    MemberPage page =
        new MemberPage(new ApiContext(replica, config.api), links, meters, neighbours);
    tasks.add(page);
    Routes all = page.addTo(api);
    if (!config.grpcGateway) {
      all = all.intercept(Method::withoutPaths);
    }
    return clients.bind(
        config.v2 ? all.with("/v2/", new V2Api(replica, operations)) : all, api.withoutMethods());
  }

  private void startBackgroundTasks() {
    BackgroundTasks own = new BackgroundTasks(config, replica, requests, client, corruption);
    tasks.add(own.start());
    // Once its own entry is applied, the member has applied all that preceded its start.
    tasks.add(
        own.publish(clients.advertised())
            .publishOn(Schedulers.boundedElastic()) // Resumes all the calls that have waited.
            .doOnSuccess(outcome -> caughtUp.tryEmitEmpty())
            .subscribe(outcome -> {}, e -> {}, ready::tryEmitEmpty));
    log.info(
        "member {} \"{}\" of cluster {} at {}, log applied to {}",
        replica.identity().member(),
        config.name,
        replica.cluster(),
        config.advertisePeerUrls,
        Long.toUnsignedString(stateMachine.store().appliedIndex()));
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
        .then(step("client ports", Mono.defer(clients::close).timeout(STEP_TIMEOUT)))
        .then(step("raft", Mono.defer(() -> killed ? node.kill() : node.stop())))
        .then(node.onTermination().onErrorComplete())
        .then(step("peer ports", links.stop())) // In case the node has not started.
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
    log.info("member {} \"{}\" has stopped", replica.identity().member(), config.name);
    if (cause == null) {
      ready.tryEmitError(new IllegalStateException("the member was stopped before it was ready"));
      terminated.tryEmitEmpty();
    } else {
      terminated.tryEmitError(cause);
    }
  }

  private void close() {
    try (lock) {
      stateMachine.close();
    } catch (RuntimeException e) {
      // Changes that the store has lost are replayed from the log.
      log.warn("store: unclean shutdown: {}", e.toString());
    } finally {
      meters.close();
    }
  }
}
