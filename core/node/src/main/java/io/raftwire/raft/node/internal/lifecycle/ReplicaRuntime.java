// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.lifecycle;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrls;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientPort;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupSpan;
import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.SharedOutcome;
import io.raftwire.internal.linkage.Linkage;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.concurrent.Blocking;
import io.raftwire.raft.node.internal.concurrent.Permits;
import io.raftwire.raft.node.internal.concurrent.StopSignals;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.control.ManagedReplica;
import io.raftwire.raft.node.internal.control.MembershipService;
import io.raftwire.raft.node.internal.loop.SharedParts;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.proposal.LinkWindows;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.LogReader;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.RaftWorker;
import io.raftwire.raft.node.internal.runtime.RunningClock;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.internal.runtime.StallDetector;
import io.raftwire.raft.node.internal.runtime.Ticker;
import io.raftwire.raft.node.internal.startup.DirectoryCheck;
import io.raftwire.raft.node.internal.time.ClockWatch;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.identity.Identity;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Creates what the groups of a process share, gives each replica its parts of that, and closes it
 * all after the last replica. A {@code RaftHost} has one with any number of groups, and a single
 * {@link RaftNode} has one with one group. Methods may be called from any thread.
 */
public final class ReplicaRuntime implements Service {

  private static final Logger logger = LoggerFactory.getLogger(ReplicaRuntime.class);

  /**
   * How many groups start or stop at a time, so that the others keep their turns on the threads.
   */
  public static final int PACE = 128;

  // The cap on the apply threads, and on the snapshot threads.
  private static final int MAX_THREADS = 1024;

  /** The steps that depend on the groups and the transport. */
  public interface Groups {

    /** Opens the directory and the transport. The shutdown waits for this step. */
    Mono<Void> open();

    /** Starts the stored groups. */
    Mono<Void> startGroups();

    /** Closes the transport, after the last replica. */
    Mono<Void> close();
  }

  public final HostConfig config;
  public final LogWriter log;
  public final ElasticPool applyPool;
  public final StopSignals stops;
  public final RunningGroups running = new RunningGroups();

  private final Groups groups;
  private final String remedy;
  private final List<RaftWorker> workers;
  private final StallDetector stalls;
  private final HostMemory memory;
  private final ElasticPool snapshotPool;
  private final SharedParts shared;

  private final Scheduler results;

  // A replica stays until it has released everything. Entries are added under the lock.
  private final Map<Long, Lifecycle<?, ?>> replicas = new ConcurrentHashMap<>();
  private final Disposable.Swap logTicks = Disposables.swap();
  private volatile Mono<Void> closeClientPort = Mono.empty();
  private final AtomicBoolean begun = new AtomicBoolean();
  private final AtomicReference<@Nullable Termination> termination = new AtomicReference<>();
  private final AtomicReference<@Nullable Termination> aborted = new AtomicReference<>();
  private final Sinks.Empty<Void> opened = Sinks.empty();
  private final SharedOutcome<Void> started = new SharedOutcome<>();
  private final SharedOutcome<Void> terminating = new SharedOutcome<>();
  private final SharedOutcome<Void> terminated = new SharedOutcome<>();

  /** Creates a host that has opened nothing, given the remedy for a damaged directory. */
  public ReplicaRuntime(HostConfig config, Groups groups, int maxGroups, String remedy) {
    this.config = config;
    this.groups = groups;
    this.remedy = remedy;
    int threads = config.threads();
    int snapshots = config.maxConcurrentSnapshots();
    RunningClock clock = new RunningClock(config);
    workers =
        IntStream.range(0, threads).mapToObj(each -> new RaftWorker(config, clock, each)).toList();
    stalls = new StallDetector(config, workers, running);
    log = new LogWriter(config, clock, this::fail, running::shrinkLog);
    memory = new HostMemory(config, running::size);
    applyPool = newPool(Environment.Pool.APPLY, threads, maxGroups, 2);
    snapshotPool = newPool(Environment.Pool.SNAPSHOT, snapshots, maxGroups, 60);
    HostMonitor monitor = new HostMonitor(config, workers, running, log);
    shared =
        new SharedParts(
            log,
            new LogReader(
                group -> config.scheduler(Environment.Pool.IO, group),
                2 * threads,
                (long) threads * config.batchBytes()),
            memory,
            new LinkWindows(memory.transportBytes() / 2),
            new Permits(snapshots),
            new Permits(snapshots),
            monitor,
            new ClockWatch(config, monitor, running),
            new LogLimiter(5, LogLimiter.INTERVAL, config.environment()::nanoTime));
    results = config.environment().scheduler(Environment.Pool.RESULTS);
    stops = new StopSignals(config.environment());
    config.environment().supervise(this::fail);
  }

  // A single node gets no spare thread, because its state machine may be confined to the first.
  private ElasticPool newPool(
      Environment.Pool pool, int size, int maxGroups, int timeoutsToWarning) {
    Duration timeout = config.electionTimeout();
    return config
        .environment()
        .newPool(
            pool,
            new ElasticPool.Limits(
                size,
                Math.max(size, Math.min(maxGroups, MAX_THREADS)),
                timeout.dividedBy(2),
                timeout.multipliedBy(timeoutsToWarning)));
  }

  // ---- parts

  public List<RaftWorker> workers() {
    return workers;
  }

  public SharedParts shared() {
    return shared;
  }

  public LogLimiter remoteLines() {
    return shared.remoteLines();
  }

  public HostMonitor monitor() {
    return shared.monitor();
  }

  /** Signals as soon as the host begins to terminate. */
  public Mono<?> terminating() {
    return terminating.mono();
  }

  /** Returns the parts of a group's replica that backups and admin requests use, if it runs. */
  public @Nullable ManagedReplica managed(long group) {
    Lifecycle<?, ?> replica = replicas.get(group);
    return replica != null && replica.isRunning() ? replica.managed() : null;
  }

  /**
   * Creates the replica of a group that has none, unless the host is stopping.
   *
   * @param onReleased the last step of the replica's shutdown, when it no longer uses the host
   */
  public synchronized <C, R extends @Nullable Object> Lifecycle<C, R> newReplica(
      NodeSpec<C, R, ?> spec,
      HostTransport transport,
      Function<Termination, Mono<Void>> onReleased) {
    if (running.isStopping()) {
      throw notRunning();
    }
    long group = spec.node().group();
    Lifecycle<C, R> replica =
        new Lifecycle<>(
            spec,
            transport,
            shared,
            workers.get(config.worker(group)),
            running,
            applyPool,
            snapshotPool,
            stops,
            // The group may have its next replica as soon as onReleased has completed.
            (self, why) -> onReleased.apply(why).doOnTerminate(() -> replicas.remove(group, self)));
    replicas.put(group, replica);
    return replica;
  }

  /** Passes a control request to the replica that it names. */
  public Mono<ByteString> control(ByteString bytes) {
    return Mono.fromCallable(() -> MembershipService.parse(bytes))
        .flatMap(
            request -> {
              boolean hosted = config.addressing() == Addressing.BY_HOST;
              Arguments.check(
                  request.hasGroup() == hosted,
                  "control request",
                  hosted ? "for a single node" : "for a host of many groups",
                  "one for " + config);
              Lifecycle<?, ?> replica = replicas.get(request.getGroup());
              Arguments.check(
                  replica != null && replica.control.isOpen(),
                  "group",
                  request.getGroup(),
                  "one that runs on " + config);
              return Objects.requireNonNull(replica).control.handle(request);
            })
        .map(ControlResponse::toByteString);
  }

  /**
   * Opens the client port, if there is one. It is closed after the last replica.
   *
   * @param peerTrust is called once the transport has started; see {@link ClientPort#PEER_TRUST}
   */
  public Mono<Void> openClientPort(
      ClientPort.Services services,
      TransportRecorder recorder,
      ClientRecorder requests,
      Supplier<Optional<Object>> peerTrust) {
    ClientPort port = config.clientPort();
    if (port == null) {
      return Mono.empty();
    }
    ClientPort.Services traced =
        (principal, authorizer) ->
            GroupSpan.around(
                requests,
                PeerChannel.CLIENT,
                Direction.RECEIVE,
                services.of(principal, authorizer));
    return Mono.defer(
        () -> {
          var context =
              new ClientPort.Context(
                  config.id(), traced, recorder, requests, config.maxCommandBytes());
          Mono<ClientPort.Listener> bound =
              Mono.defer(
                      () ->
                          running.isStopping()
                              ? Mono.<ClientPort.Listener>empty()
                              : port.bind(context))
                  .contextWrite(
                      subscriber ->
                          subscriber.putNonNull(
                              ClientPort.PEER_TRUST, peerTrust.get().orElse(null)))
                  .cache();
          // A shutdown during the bind waits for it, or the port would stay open.
          closeClientPort = bound.onErrorComplete().flatMap(ClientPort.Listener::close);
          return bound.doOnNext(listener -> shared.monitor().setClientUrl(listener.url())).then();
        });
  }

  // ---- the directory

  /** Opens and locks the directory; blocks. */
  public void openDirectory() throws IOException {
    log.open(memory.cacheBytes());
  }

  /**
   * Refuses a member of an ended cluster, and a copy of a running member's directory. Refuses a
   * removed member that is barred, and sets the data of any other removed member aside, so that it
   * joins as a new one.
   *
   * @param peers where to ask about a removal; none if the member's id cannot change
   * @return whether the directory is empty now
   */
  public Mono<Boolean> checkDirectory(long group, HostTransport transport, List<PeerUrls> peers) {
    Identity identity = log.directory().log().identity(group);
    if (identity == null || !identity.isAdmitted()) {
      return Mono.just(false);
    }
    DirectoryCheck check = new DirectoryCheck(config, group, identity, transport, log);
    return check
        .refuseEnded()
        .then(check.refuseForceBesideMajority())
        .then(check.refuseCopy())
        .then(check.mayJoinAgain(peers))
        .flatMap(removed -> removed ? onIoThread(() -> setAside(identity)) : Mono.just(false));
  }

  private boolean setAside(Identity removed) throws IOException {
    logger.warn(
        "{} {}: cluster {} has removed this member; moving its data into a directory removed-N in {}, and joining as a new member",
        config.noun(),
        removed.member(),
        removed.cluster(),
        config.directory());
    log.directory().setAside();
    log.directory().close(true);
    openDirectory();
    return true;
  }

  /** Ticks a target on the first Raft worker, until the result is disposed of. */
  public Disposable tick(Ticker.Target target) {
    return workers.get(0).ticker.register(target);
  }

  /**
   * Returns whether a host is live, and has not reported that its replica of a group is stopped.
   */
  public boolean runs(MemberId other, long group) {
    return shared.monitor().runs(other, group);
  }

  /** Returns whether any Raft thread stands still. */
  public boolean isStalled() {
    return workers.stream().anyMatch(RaftWorker::isStalled);
  }

  public boolean isLogHung() {
    return shared.monitor().own().getHung();
  }

  public <T> Mono<T> onIoThread(Callable<T> work) {
    return Blocking.call(config.environment().scheduler(Environment.Pool.IO)::schedule, work);
  }

  // ---- starting

  @Override
  public Mono<Void> start() {
    return Mono.defer(
        () -> {
          if (running.isStarted() && running.isStopping()) {
            return Mono.error(notRunning());
          }
          if (begun.compareAndSet(false, true)) {
            Linkage.guard(groups::open)
                .doOnError(this::fail)
                .doOnTerminate(opened::tryEmitEmpty)
                .thenMany(Linkage.guard(groups::startGroups))
                .subscribe(null, this::fail, this::onStarted);
          }
          return IsolatedSubscriber.protect(
              started.mono().publishOn(results), config.environment());
        });
  }

  // A shorter promise replaces the stored one once that has expired. If this write fails, the next
  // start only waits longer than necessary.
  private void shortenPromise() {
    long earlier = log.directory().promiseNanos();
    if (config.promiseNanos() < earlier) {
      Mono.delay(Duration.ofNanos(earlier), config.environment().scheduler(Environment.Pool.RAFT))
          .takeUntilOther(terminating.mono())
          .flatMap(expired -> onIoThread(() -> log.directory().storePromise(config.promiseNanos())))
          .onErrorComplete()
          .subscribe();
    }
  }

  private void onStarted() {
    if (!running.isStopping()) {
      running.markStarted();
      stalls.start();
      shortenPromise();
      logTicks.update(Disposables.composite(tick(log::tick), tick(shared.clocks()::tick)));
      log.keepBallast()
          .filter(written -> !running.isStopping())
          .subscribe(written -> started.close(Mono.empty()));
    }
  }

  /** Returns the error of an operation on a host that is not running. */
  public RequestException notRunning() {
    Throwable cause = cause(null);
    if (cause instanceof MemberRemovedException) {
      return new Termination(cause, false).toException(false);
    }
    String state =
        cause != null
            ? "has failed: " + Termination.describe(cause)
            : running.isStopping()
                ? "was stopped"
                : begun.get() ? "is still starting" : "is not started";
    return new RequestException(
        RequestException.Reason.NOT_RUNNING, false, config + " " + state, cause);
  }

  // ---- stopping

  @Override
  public Mono<Void> stop() {
    return Mono.fromRunnable(() -> terminate(Termination.STOPPED))
        .then(stops.publish(awaitTermination(), results));
  }

  @Override
  public Mono<Void> kill() {
    return Mono.fromRunnable(() -> terminate(Termination.KILLED))
        .then(stops.publish(awaitTermination(), results));
  }

  // The timeout is one of progress, since the time depends on the number of groups.
  private Mono<Void> awaitTermination() {
    return Mono.defer(
        () -> {
          int before = running.size() + running.leaders();
          Scheduler timer = config.environment().scheduler(Environment.Pool.TIMER);
          return Termination.await(terminated.mono(), config.requestTimeout(), timer)
              .onErrorResume(
                  timeout -> running.size() + running.leaders() < before,
                  timeout -> awaitTermination());
        });
  }

  @Override
  public Mono<Void> onTermination() {
    return IsolatedSubscriber.protect(terminated.mono().publishOn(results), config.environment());
  }

  private Throwable explain(Throwable failure) {
    return Termination.explain(failure, config.toString(), config.directory(), remedy);
  }

  private void fail(Throwable failure) {
    Throwable cause = explain(failure);
    if (running.isStarted() && aborted.get() == null) {
      logger.error("{}: fatal error, stopping: {}", config, cause.getMessage(), cause.getCause());
    }
    terminate(new Termination(cause, false));
  }

  /** Starts the shutdown. An unclean reason also cuts a clean shutdown short. */
  public void terminate(Termination why) {
    boolean aborts = !why.clean() && aborted.compareAndSet(null, why);
    List<Lifecycle<?, ?>> nodes = refuseReplicas();
    boolean first = termination.compareAndSet(null, why);
    terminating.close(Mono.empty());
    logTicks.dispose();
    if (aborts) {
      shared.monitor().stop();
      nodes.forEach(node -> node.terminate(why));
    }
    if (!first) {
      return;
    }
    if (begun.compareAndSet(false, true)) {
      opened.tryEmitEmpty();
    }
    Flux.concatDelayError(
            opened.asMono(),
            why.clean() ? drain(nodes) : Mono.empty(),
            Flux.fromIterable(nodes).flatMap(node -> node.released().onErrorComplete()).then(),
            Mono.defer(() -> closeClientPort),
            Mono.defer(groups::close),
            Mono.defer(() -> log.isOpen() ? log.close(aborted.get() == null) : Mono.empty()))
        .subscribe(null, this::closed, () -> closed(null));
  }

  /** Returns whether this host has failed or was killed. */
  public boolean hasCrashed() {
    Termination why = aborted.get();
    return why != null && why.isCrash();
  }

  /** Refuses further replicas, and returns those that have not terminated, by group. */
  private synchronized List<Lifecycle<?, ?>> refuseReplicas() {
    running.markStopping();
    return List.copyOf(new TreeMap<>(replicas).values());
  }

  // Transfers go on while some succeed. Followers stop last: an election may need their votes.
  private Mono<Void> drain(List<Lifecycle<?, ?>> nodes) {
    return Flux.fromIterable(nodes)
        .filter(ReplicaRuntime::isLeader)
        .flatMap(node -> node.resign().thenReturn(node), PACE)
        .filter(node -> !isLeader(node))
        .timeout(
            config.requestTimeout(),
            Mono.empty(),
            config.environment().scheduler(Environment.Pool.RAFT))
        .thenMany(Flux.fromIterable(nodes))
        .flatMap(node -> node.stop(Mono.empty()).onErrorComplete(), PACE)
        .then();
  }

  private static boolean isLeader(Lifecycle<?, ?> node) {
    return node.raft.status().role() == RaftRole.LEADER;
  }

  private void closed(@Nullable Throwable closeFailure) {
    stalls.stop();
    if (closeFailure != null) {
      logger.warn("{}: unclean shutdown: {}", config, closeFailure.toString());
    }
    Throwable cause = cause(closeFailure);
    started.close(Mono.error(cause != null ? cause : notRunning()));
    config.environment().release();
    terminated.close(cause == null ? Mono.empty() : Mono.error(cause));
  }

  /** Returns the first fatal error, even one during a clean shutdown, or else the given one. */
  private @Nullable Throwable cause(@Nullable Throwable last) {
    Termination why = aborted.get();
    if (why != null && why.cause() != null) {
      return why.cause();
    }
    return last == null ? null : explain(last);
  }
}
