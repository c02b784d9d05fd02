// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.lifecycle;

import io.raftwire.MemberRemovedException;
import io.raftwire.RaftwireException;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportRecorder;
import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.internal.SharedOutcome;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.FeedPages;
import io.raftwire.raft.node.internal.apply.UserCode;
import io.raftwire.raft.node.internal.concurrent.Blocking;
import io.raftwire.raft.node.internal.concurrent.StopSignals;
import io.raftwire.raft.node.internal.concurrent.SupervisedEnvironment;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.control.Discovery;
import io.raftwire.raft.node.internal.control.ManagedReplica;
import io.raftwire.raft.node.internal.control.MembershipService;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.loop.Mailbox;
import io.raftwire.raft.node.internal.loop.ReplicaParts;
import io.raftwire.raft.node.internal.loop.SharedParts;
import io.raftwire.raft.node.internal.membership.BarredMembers;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.peers.ReplicaEndpoint;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.RaftWorker;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.internal.startup.Bootstrap;
import io.raftwire.raft.node.internal.startup.IndexJump;
import io.raftwire.raft.node.internal.startup.LocalIdentity;
import io.raftwire.raft.node.internal.startup.LogStart;
import io.raftwire.raft.node.internal.startup.Recovery;
import io.raftwire.raft.node.internal.startup.Restore;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Opens a node's parts in order, and closes them in reverse: after a stop, a failed start or a
 * fatal error alike. Methods may be called from any thread.
 */
public final class Lifecycle<C, R extends @Nullable Object> implements Service {

  private static final Logger log = LoggerFactory.getLogger(RaftNode.class);

  public final Applier<C, R> applier;
  public final Mailbox raft;
  public final MembershipService control;

  private final NodeContext node;
  private final StopSignals stops;
  private final NodeSpec<C, R, ?> spec;
  private final HostTransport transport;
  private final SharedParts shared;
  private final LogWriter writer;
  private final RunningGroups groups;
  private final Executor applyPool;
  private final BiFunction<Lifecycle<?, ?>, Termination, Mono<Void>> onReleased;
  private final SupervisedEnvironment environment;
  private final AtomicBoolean begun = new AtomicBoolean();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final AtomicReference<@Nullable Termination> termination = new AtomicReference<>();
  // The first fatal error during a clean shutdown.
  private final AtomicReference<@Nullable Throwable> lateFailure = new AtomicReference<>();
  private final SharedOutcome<Termination> terminating = new SharedOutcome<>();
  private final SharedOutcome<Void> opened = new SharedOutcome<>();
  private final SharedOutcome<Void> started = new SharedOutcome<>();
  private final SharedOutcome<Void> terminated = new SharedOutcome<>();

  private volatile @Nullable SnapshotDirectory snapshots;

  private volatile @Nullable LocalIdentity identity;
  private volatile @Nullable Bootstrap bootstrap;
  private volatile boolean running;

  Lifecycle(
      NodeSpec<C, R, ?> spec,
      HostTransport transport,
      SharedParts shared,
      RaftWorker worker,
      RunningGroups groups,
      ElasticPool applyPool,
      Executor snapshotPool,
      StopSignals stops,
      BiFunction<Lifecycle<?, ?>, Termination, Mono<Void>> onReleased) {
    this.spec = spec;
    this.node = spec.node();
    this.transport = transport;
    this.shared = shared;
    this.writer = shared.log();
    this.groups = groups;
    this.applyPool = applyPool;
    this.stops = stops;
    this.onReleased = onReleased;

    this.environment = node.settings().environment();
    Executor results = node.scheduler(Environment.Pool.RESULTS)::schedule;
    applier =
        new Applier<>(
            node,
            new Applier.Threads(
                applyPool, snapshotPool, node.settings().subscriptions(node.group())::schedule),
            new SessionBudget(node, shared.memory(), shared.remoteLines()),
            groups.pace(),
            spec.clusterMode().hasSessions(),
            new UserCode<>(spec.machine(), spec.codecs().commands(), spec.codecs().results()),
            onTermination(),
            this::fail);
    raft =
        new Mailbox(
            node,
            worker,
            groups,
            shared.memory().requests(),
            results,
            applier::appliedPosition,
            this::fail);
    control = new MembershipService(node, raft, transport, terminating.mono());
  }

  // ---- starting

  @Override
  public Mono<Void> start() {
    return start(false);
  }

  /** Starts the replica, given whether it was stored just now and so has never run. */
  public Mono<Void> start(boolean created) {
    return Mono.defer(
        () -> {
          Termination why = termination.get();
          if (why != null && (running || why.cause() == null)) {
            return Mono.error(why.toException(false));
          }
          if (begun.compareAndSet(false, true)) {
            Blocking.call(applyPool, () -> new Startup(created))
                .flatMap(Startup::run)
                .doFinally(signal -> opened.close(Mono.empty()))
                .subscribe(null, this::fail, this::onStarted);
          }
          // The stop of a host waits for the starts of its groups.
          return toStopper(started.mono());
        });
  }

  /** Founds the cluster unless it exists. A founder completes once it listens as a member. */
  Mono<Void> found() {
    Mono<Void> connected =
        Mono.defer(
            () -> Objects.requireNonNull(identity).isAdmitted() ? opened.mono() : Mono.empty());
    return toCaller(foundCluster().then(connected));
  }

  // An admin request cannot wait for the new transport, because it has arrived on the old one.
  private Mono<Void> foundCluster() {
    return Mono.defer(
        () -> {
          Bootstrap founder = bootstrap;
          if (!isRunning()) {
            return Mono.error(raft.notRunning());
          }
          return founder == null
              ? Mono.empty()
              : Mono.firstWithSignal(
                  founder.found(),
                  terminating.mono().flatMap(why -> Mono.<Void>error(why.toException(true))));
        });
  }

  /** Signals each subscriber in a task of its own, so that it cannot block the others. */
  private Mono<Void> toCaller(Mono<Void> signal) {
    return IsolatedSubscriber.protect(
        signal.publishOn(node.scheduler(Environment.Pool.RESULTS)), environment);
  }

  private Mono<Void> toStopper(Mono<Void> signal) {
    return stops.publish(signal, node.scheduler(Environment.Pool.RESULTS));
  }

  /** Returns the snapshots of a node that has started. */
  SnapshotDirectory snapshots() {
    return Objects.requireNonNull(snapshots);
  }

  public ManagedReplica managed() {
    return new ManagedReplica(
        node,
        spec.origin().initialMembers(),
        raft,
        control,
        this::snapshots,
        () -> toCaller(foundCluster()));
  }

  /** Returns the id of the replica's cluster, or 0 before it belongs to one. */
  public long cluster() {
    LocalIdentity own = identity;
    return own == null ? 0 : own.cluster().value();
  }

  public boolean isRunning() {
    return running && !stopping.get() && termination.get() == null;
  }

  private void onStarted() {
    if (termination.get() == null && !running) {
      running = true;
      started.close(Mono.empty());
    }
  }

  /**
   * The steps of a start: open the directory, enter a cluster unless the directory belongs to one,
   * recover, and connect. If the replica has to wait for its cluster, the start completes early,
   * and the remaining steps follow in the background.
   */
  private final class Startup {
    private final LocalIdentity own;
    private final Restore restore = new Restore(node, spec.origin(), writer, applyPool);
    private final @Nullable Discovery discovery;
    private final Recovery recovery;
    private final boolean restarted;

    /** Reads the identity; blocks. */
    Startup(boolean created) throws IOException {
      // First, so that a start with an unusable backup changes no file.
      restore.verify();
      own = new LocalIdentity(node, spec.origin(), spec.clusterMode().fixedCluster(), writer);
      identity = own;
      restarted = own.isAdmitted() && !created;
      Bootstrap entry =
          spec.discovers() ? new Bootstrap(node, spec.origin(), transport, own, restore) : null;
      bootstrap = entry;
      discovery =
          entry == null ? null : new Discovery(node, spec.origin(), transport, raft, own, entry);
      recovery = new Recovery(node, own, spec.clusterMode());
      control.open(own, discovery);
    }

    Mono<Void> run() {
      return unlessTerminating(
              () ->
                  own.isAdmitted() && (discovery == null || !own.stored().getCopy())
                      ? storeUrls().thenReturn(spec.origin().known())
                      : enterCluster())
          .flatMap(
              known ->
                  unlessTerminating(this::recover).flatMap(recovered -> connect(recovered, known)));
    }

    // The next start recognizes a copy of this directory by them.
    private Mono<Void> storeUrls() {
      return discovery == null || own.stored().getUrls().equals(node.urls().toString())
          ? Mono.empty()
          : own.admit(own.cluster(), own.stored().toBuilder());
    }

    // Only steps that wait for peers or for the applier are cancelled. The others have opened what
    // the shutdown closes.
    private <T> Mono<T> untilTerminating(Mono<T> step) {
      return step.takeUntilOther(
          terminating.mono().publishOn(node.scheduler(Environment.Pool.RAFT)));
    }

    private <T> Mono<T> unlessTerminating(Supplier<Mono<T>> step) {
      return Mono.defer(() -> termination.get() == null ? step.get() : Mono.empty());
    }

    private Mono<KnownUrls> enterCluster() {
      raft.holdRequests();
      // A member that can only join completes its start when it has joined.
      Runnable onWaiting =
          spec.origin().initialMembers().isEmpty() ? () -> {} : Lifecycle.this::onStarted;
      // Until the cluster id is known, a transport without one serves the control requests.
      return transport
          .attach(endpoint(SnapshotStore.refusing(), node.recorder().transport()))
          .then(untilTerminating(Objects.requireNonNull(bootstrap).run(onWaiting)));
    }

    private Mono<Recovery.Recovered> recover() {
      return restore
          .install(own)
          .then(LogStart.install(node, own, writer))
          .then(Blocking.call(applyPool, () -> recovery.recover(writer.directory(), applier)))
          .doOnNext(this::onRecovered)
          .delayUntil(recovered -> Recovery.commitStored(writer, recovered))
          .delayUntil(recovered -> storePromise())
          .flatMap(
              recovered ->
                  own.stored().getForcing() ? forceNewCluster(recovered) : Mono.just(recovered));
    }

    // A member that restarts with a shorter election timeout must still keep its last promise to
    // the leader. So a longer promise is stored before it is made.
    private Mono<Long> storePromise() {
      long promise = spec.clusterMode().promiseNanos(node.settings());
      return promise > writer.directory().promiseNanos()
          ? writer.call(() -> writer.directory().storePromise(promise))
          : Mono.empty();
    }

    private void onRecovered(Recovery.Recovered recovered) {
      snapshots = recovered.snapshots();
      ClusterMode mode = spec.clusterMode();
      var source = new FeedPages.Source(recovered.log(), mode.hasTime(), mode::commands);
      applier.pages().open(source, shared.memory().feeds().share());
      log.atLevel(node.routine())
          .log(
              "{}: opened {}: the log ends at index {} and is committed up to {}",
              node,
              node.settings().directory(),
              recovered.log().lastIndex(),
              Math.max(recovered.log().hardState().getCommit(), recovered.storedIndex()));
    }

    private Mono<Recovery.Recovered> forceNewCluster(Recovery.Recovered recovered) {
      // Another implementation has its own rules, and the catalog's survivors keep their logs.
      boolean jumps = spec.clusterMode().isNative() && node.group() >= 0;
      return recovery
          .removeOthers(writer, recovered.log())
          .then(jumps ? jump(recovered) : Mono.just(recovered))
          .delayUntil(forced -> recovery.completeForce())
          .doOnNext(
              done ->
                  log.atLevel(node.notable())
                      .log(
                          "{}: forced the new cluster {}; the members that it has removed need empty"
                              + " directories to join it",
                          node,
                          own.cluster()));
    }

    private Mono<Recovery.Recovered> jump(Recovery.Recovered recovered) {
      IndexJump jump = new IndexJump(applier, writer, recovered);
      return untilTerminating(jump.saveSnapshot(own.cluster()))
          .delayUntil(jump::install)
          .flatMap(
              index ->
                  Blocking.call(applyPool, () -> recovery.resumeAfterJump(recovered, applier)));
    }

    private ReplicaEndpoint endpoint(SnapshotStore store, TransportRecorder recorder) {
      return new ReplicaEndpoint(node.group(), node.id(), own.cluster(), store, recorder, raft);
    }

    private Mono<Void> connect(Recovery.Recovered recovered, KnownUrls known) {
      SnapshotStore files =
          recovered
              .snapshots()
              .receiver(spec.clusterMode().snapshotEncoding(), node.scheduler(Environment.Pool.IO));
      SnapshotStore store =
          (message, body) ->
              raft.refusesSnapshots()
                  ? Mono.error(
                      new RaftwireException(
                          "the state machine of "
                              + node
                              + " hangs, or is still restoring a snapshot"))
                  : files.save(message, body);
      ReplicaEndpoint endpoint = endpoint(store, node.recorder().transport());
      ReplicaParts parts =
          new ReplicaParts(
              shared,
              spec.clusterMode(),
              spec.clusterMode().fixedCluster() == null
                  ? own.founders()
                  : spec.origin().initialMembers().voters(),
              restarted,
              this::dial,
              known,
              recovered,
              applier,
              transport,
              endpoint,
              Lifecycle.this::fail);
      return unlessTerminating(
          () -> transport.attach(endpoint).then(raft.start(parts)).doOnSuccess(done -> discover()));
    }

    // A link between hosts is up only once each has dialled the other.
    private Mono<Void> dial(Member member) {
      if (discovery != null) {
        return discovery.dial(member);
      }
      return transport.isConnected(member.id())
          ? Mono.empty()
          : Mono.error(new RaftwireException("its host is not connected"));
    }

    private void discover() {
      if (discovery != null) {
        untilTerminating(discovery.run(control::run)).subscribe(null, Lifecycle.this::fail);
      }
    }
  }

  // ---- stopping

  Mono<Void> resign() {
    return prepare(node.settings().electionTimeout().multipliedBy(3).dividedBy(2), raft::resign);
  }

  @Override
  public Mono<Void> stop() {
    return stop(resign());
  }

  /** Stops cleanly after a first step, unless the node is stopping already. */
  Mono<Void> stop(Mono<Void> first) {
    return Mono.defer(
        () -> {
          if (stopping.compareAndSet(false, true)) {
            first
                .then(prepare(node.settings().requestTimeout().dividedBy(2), raft::drain))
                .subscribe(null, null, () -> terminate(Termination.STOPPED));
          }
          return awaitTermination();
        });
  }

  /** Runs an optional step of a clean shutdown. */
  private Mono<Void> prepare(Duration timeout, Consumer<Runnable> step) {
    // The step is not a request, because a subscriber on the results thread could hold that up.
    return Mono.<Void>create(
            sink -> {
              if (running && raft.isRunning() && termination.get() == null) {
                step.accept(sink::success);
              } else {
                sink.success();
              }
            })
        .takeUntilOther(terminating.mono())
        .timeout(timeout, Mono.empty(), node.scheduler(Environment.Pool.RAFT));
  }

  @Override
  public Mono<Void> kill() {
    return Mono.fromRunnable(() -> terminate(Termination.KILLED)).then(awaitTermination());
  }

  private Mono<Void> awaitTermination() {
    return toStopper(
        Termination.await(
            terminated.mono(),
            node.settings().requestTimeout(),
            environment.scheduler(Environment.Pool.TIMER)));
  }

  /** Like {@link #onTermination}, for the steps of a host's shutdown, which no subscriber stops. */
  public Mono<Void> released() {
    return toStopper(terminated.mono());
  }

  /** Fails a request for which a host's shutdown waits, if subscribers hold up its own failure. */
  public <T> Mono<T> untilReleased(Mono<T> request) {
    return request.or(
        released().onErrorComplete().then(Mono.error(() -> Termination.STOPPED.toException(true))));
  }

  @Override
  public Mono<Void> onTermination() {
    return toCaller(terminated.mono());
  }

  private Throwable explain(Throwable failure) {
    if (failure instanceof MemberRemovedException removal && spec.discovers()) {
      return BarredMembers.refusal(node.settings(), removal.member(), node.urls());
    }
    return Termination.explain(
        failure, node.toString(), node.settings().directory(), node.remedy());
  }

  private void fail(Throwable failure) {
    Throwable cause = explain(failure);
    if (!terminate(new Termination(cause, false))) {

      if (Termination.STOPPED.equals(termination.get())) {
        log.warn("{}: error while stopping: {}", node, cause.getMessage());
      }
    } else if (running) {
      if (cause instanceof MemberRemovedException) {
        log.atLevel(node.notable()).log("{}: stopping: {}", node, cause.getMessage());
      } else {
        log.error("{}: fatal error, stopping: {}", node, cause.getMessage(), cause.getCause());
      }
    }
  }

  private void reportStop() {
    if (node.settings().addressing() == Addressing.BY_HOST && node.group() >= 0) {
      groups.setStopped(node.group(), true);
    }
  }

  /** Starts the shutdown, and returns whether this was the first reason for it. */
  boolean terminate(Termination why) {
    if (!termination.compareAndSet(null, why)) {
      if (Termination.STOPPED.equals(termination.get()) && !why.isRemoval()) {
        lateFailure.compareAndSet(null, why.cause());
      }
      return false;
    }
    applier.halt();
    applier.pages().close(why.toException(false));
    applier.watches().close(why.toException(false));
    terminating.close(Mono.just(why));
    if (begun.compareAndSet(false, true)) {
      opened.close(Mono.empty());
    }
    Flux.concatDelayError(
            opened.mono(),
            raft.close(why),
            // A state machine that hangs delays the release, while the group lacks this voter.
            Mono.<Void>fromRunnable(this::reportStop),
            Mono.defer(() -> closeTransport(why)),
            applier.close(why.clean(), () -> writer.directory().retain(node.group())),
            // A host that stops starts no further node, and opening the log again makes it durable.
            Mono.defer(
                () -> writer.isOpen() ? writer.awaitWrites(!groups.isStopping()) : Mono.empty()),
            // This also leaves the log's thread, which must not run the application's recorder.
            Mono.<Void>fromRunnable(this::closeSnapshots)
                .subscribeOn(node.scheduler(Environment.Pool.IO)),
            Mono.defer(() -> onReleased.apply(this, why)))
        .subscribe(null, e -> closed(why, e), () -> closed(why, null));
    return true;
  }

  private Mono<Void> closeTransport(Termination why) {
    if (why.isCrash()) {
      transport.replicaCrashed();
    }

    if (identity != null) {
      identity.close();
    }
    return transport.detach(node.group());
  }

  private void closeSnapshots() {
    SnapshotDirectory directory = snapshots;
    if (directory != null) {
      directory.close();
    }
  }

  private void closed(Termination why, @Nullable Throwable closeFailure) {
    if (closeFailure != null) {
      log.warn("{}: unclean shutdown: {}", node, closeFailure.toString());
    }
    Throwable first = why.cause() != null ? why.cause() : lateFailure.get();
    Throwable cause = first == null && closeFailure != null ? explain(closeFailure) : first;
    started.close(Mono.error(cause != null ? cause : Termination.STOPPED.toException(false)));
    terminated.close(cause == null ? Mono.empty() : Mono.error(cause));
  }
}
