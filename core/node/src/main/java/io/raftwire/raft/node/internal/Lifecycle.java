// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.MemberRemovedException;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.host.HostResources;
import io.raftwire.raft.node.internal.replica.Mailbox;
import io.raftwire.raft.node.internal.replica.ReplicaParts;
import io.raftwire.raft.node.internal.startup.Bootstrap;
import io.raftwire.raft.node.internal.startup.LocalIdentity;
import io.raftwire.raft.node.internal.startup.Origin;
import io.raftwire.raft.node.internal.startup.Recovery;
import io.raftwire.raft.node.internal.startup.Restore;
import io.raftwire.raft.node.internal.support.HostMode;
import io.raftwire.raft.node.internal.support.IsolatedSubscriber;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.internal.support.SerialExecutor;
import io.raftwire.raft.node.internal.support.SupervisedEnvironment;
import io.raftwire.raft.node.internal.support.Termination;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Opens a node's parts in order, and closes them in reverse: after a stop, a failed start or a
 * fatal error alike. Methods may be called from any thread.
 */
final class Lifecycle<C, R extends @Nullable Object> {

  private static final Logger log = LoggerFactory.getLogger(RaftNode.class);

  // The maximum number of received messages that are queued for the Raft thread.
  private static final int INBOUND_MESSAGES = 256;

  /** How a node starts. */
  enum Mode {
    NORMAL,

    /** Without waiting for the initial members' responses, as one of many groups. */
    RESUME,

    /** As the only member of a new cluster, with the log that it has. */
    FORCE
  }

  final Applier<C, R> applier;
  final Mailbox raft;
  final MembershipService control;

  private final NodeContext node;
  private final SerialExecutor results;
  private final NodeSpec<C, R, ?> spec;
  private final Tenancy tenancy;
  private final HostResources host;
  private final SupervisedEnvironment environment;
  private final AtomicBoolean begun = new AtomicBoolean();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final AtomicReference<@Nullable Termination> termination = new AtomicReference<>();
  // The first fatal error during a clean shutdown.
  private final AtomicReference<@Nullable Throwable> lateFailure = new AtomicReference<>();
  private final Sinks.One<Termination> terminating = Sinks.one();
  private final Sinks.Empty<Void> opened = Sinks.empty();
  private final Sinks.Empty<Void> started = Sinks.empty();
  private final Sinks.Empty<Void> terminated = Sinks.empty();
  private final Disposable.Composite subscriptions = Disposables.composite();
  private volatile @Nullable SnapshotDirectory snapshots;
  private volatile @Nullable RaftTransport transport;
  private volatile @Nullable LocalIdentity identity;
  private volatile boolean running;

  Lifecycle(NodeSpec<C, R, ?> spec, Tenancy tenancy) {
    this.spec = spec;
    this.tenancy = tenancy;
    this.node = spec.node();
    this.host = tenancy.host();
    this.environment = node.settings().environment();
    results =
        new SerialExecutor(
            node.scheduler(Environment.Pool.RESULTS)::schedule,
            () -> {},
            environment::subscriberFailed);
    applier =
        new Applier<>(
            node,
            host.applyPool,
            host.snapshotPool,
            host::resultBytes,
            spec.machine(),
            spec.commands(),
            spec.results(),
            results,
            onTermination(),
            this::fail);
    raft = new Mailbox(node, host, results, applier::appliedIndex, this::fail);
    control = new MembershipService(node, raft, spec.transport(), terminating.asMono());
    tenancy.supervise(this::fail, this::abandon);
  }

  // ---- starting

  Mono<Void> start(Mode mode) {
    return Mono.defer(
        () -> {
          Termination why = termination.get();
          if (why != null && (running || why.cause() == null)) {
            return Mono.error(why.toException(false));
          }
          if (begun.compareAndSet(false, true)) {
            open(mode)
                .doFinally(signal -> opened.tryEmitEmpty())
                .subscribe(null, this::fail, this::onStarted);
          }
          return IsolatedSubscriber.protect(started.asMono(), environment);
        });
  }

  private Mono<Void> open(Mode mode) {
    return HostResources.call(host.applyPool, () -> new Startup(mode)).flatMap(Startup::run);
  }

  /** Returns the snapshots of a node that has started. */
  SnapshotDirectory snapshots() {
    return Objects.requireNonNull(snapshots);
  }

  ManagedReplica managed() {
    return new ManagedReplica(node, raft, control, this::snapshots);
  }

  boolean isRunning() {
    return running && !stopping.get() && termination.get() == null;
  }

  private void onStarted() {
    if (termination.get() == null && !running) {
      running = true;
      results.execute(started::tryEmitEmpty);
    }
  }

  /**
   * The steps of a start: open the directory, enter a cluster unless the directory belongs to one,
   * recover, and connect. If the replica has to wait for its initial members, the start completes
   * early, and the remaining steps follow in the background.
   */
  private final class Startup {
    private final Mode mode;
    private final boolean force;
    private final Restore restore = new Restore(node, spec.origin(), host);
    private final LocalIdentity own;
    private final Bootstrap bootstrap;
    private final Discovery discovery;
    private final Recovery recovery;
    private final long deadline = node.now() + node.settings().requestTimeout().toNanos();
    private boolean restarted = true;

    /** Opens the directory; blocks. */
    Startup(Mode mode) throws IOException {
      this.mode = mode;
      restore.verifyIfNew();
      tenancy.open(Lifecycle.this::fail);
      force = mode == Mode.FORCE || spec.forceNewCluster() || tenancy.isForced();
      if (force && !LocalIdentity.isAdmitted(host.log(), node.group())) {
        throw new RaftwireException(
            "cannot force a new cluster: %s belongs to no cluster (expected: the directory of a member)"
                .formatted(node.settings().directory()));
      }
      own = new LocalIdentity(node, spec.origin(), spec.clusterMode().fixedCluster(), host.log());
      identity = own;
      restore.verify(own);
      bootstrap = new Bootstrap(node, spec.origin(), spec.transport(), own, restore, host);
      discovery = new Discovery(spec, raft, own, bootstrap, host.waitingLines);
      recovery = new Recovery(node, own, spec.clusterMode());
      control.open(own, discovery);
    }

    Mono<Void> run() {
      boolean check =
          own.isAdmitted()
              && !force
              && spec.clusterMode().hasExtensions()
              && node.hostMode() == HostMode.DEDICATED;
      return (check ? untilTerminating(bootstrap.checkDirectory()) : Mono.<Void>empty())
          .then(unlessTerminating(() -> restore.discardRemoved(own)))
          .then(
              unlessTerminating(
                  () -> own.isAdmitted() ? Mono.just(spec.origin().known()) : enterCluster()))
          .flatMap(
              known ->
                  unlessTerminating(this::recover).flatMap(recovered -> connect(recovered, known)));
    }

    // Only steps that wait for peers are cancelled. The others have opened what the shutdown
    // closes.
    private <T> Mono<T> untilTerminating(Mono<T> step) {
      return step.takeUntilOther(
          terminating.asMono().publishOn(node.scheduler(Environment.Pool.RAFT)));
    }

    private <T> Mono<T> unlessTerminating(Supplier<Mono<T>> step) {
      return Mono.defer(() -> termination.get() == null ? step.get() : Mono.empty());
    }

    private Mono<Origin.Known> enterCluster() {
      restarted = false;
      raft.holdRequests();
      // Until the cluster id is known, a transport without one serves the control requests.
      Mono<Void> listening =
          bootstrap.foundsAlone()
              ? Mono.empty()
              : createTransport(SnapshotStore.refusing(), TransportRecorder.noop())
                  .flatMap(RaftTransport::start);
      if (mode == Mode.RESUME) {
        listening = listening.doOnSuccess(done -> onStarted());
      }
      return listening.then(untilTerminating(bootstrap.run(this::onWaiting)));
    }

    private void onWaiting(String what) {
      if (!spec.origin().initialMembers().isEmpty()) {
        onStarted();
      } else if (!running && node.hostMode() == HostMode.SHARED && node.now() - deadline >= 0) {
        // The group's other operations are queued after this one.
        throw new RequestException(
            RequestException.Reason.NO_LEADER,
            true,
            "group " + node.group() + " timed out waiting " + what,
            null);
      }
    }

    private Mono<Recovery.Recovered> recover() {
      return restore
          .install(own)
          .then(
              HostResources.call(
                  host.applyPool, () -> recovery.recover(host.log().directory(), applier)))
          .doOnNext(this::onRecovered)
          .delayUntil(recovered -> Recovery.commitStored(host.log(), recovered))
          .delayUntil(recovered -> force ? forceNewCluster(recovered) : Mono.empty());
    }

    private void onRecovered(Recovery.Recovered recovered) {
      snapshots = recovered.snapshots();
      log.atLevel(node.routine())
          .log(
              "{}: opened {}: the log ends at index {} and is committed up to {}",
              node,
              node.settings().directory(),
              recovered.log().lastIndex(),
              Math.max(recovered.log().hardState().getCommit(), recovered.storedIndex()));
    }

    private Mono<Void> forceNewCluster(Recovery.Recovered recovered) {
      return recovery
          .forceNewCluster(host.log(), recovered)
          .then(Mono.defer(tenancy::onForced))
          .doOnSuccess(
              done ->
                  log.atLevel(node.hostMode().levels().removal())
                      .log(
                          "{}: forced the new cluster {}; the other members need empty directories"
                              + " to join it",
                          node,
                          own.cluster()));
    }

    private Mono<RaftTransport> createTransport(SnapshotStore store, TransportRecorder recorder) {
      return HostResources.call(
          node.scheduler(Environment.Pool.IO)::schedule,
          () -> {
            RaftTransport created =
                spec.transport()
                    .create(
                        new TransportFactory.Context(
                            node.id(),
                            own.cluster(),
                            node.urls(),
                            store,
                            recorder,
                            node.settings().maxMessageBytes(),
                            spec.clusterMode().hasExtensions()
                                ? AdminService.around(
                                    control::handle, host, managed(), terminating.asMono())
                                : null,
                            node.settings().electionTimeout()));
            transport = created;
            return created;
          });
    }

    private Mono<Void> connect(Recovery.Recovered recovered, Origin.Known known) {
      SnapshotStore store =
          recovered
              .snapshots()
              .receiver(spec.clusterMode().snapshotEncoding(), node.scheduler(Environment.Pool.IO));
      return stopTransport()
          .then(unlessTerminating(() -> createTransport(store, node.recorder().transport())))
          .flatMap(
              created -> {
                RaftBinding binding = RaftBinding.bind(raft, created, INBOUND_MESSAGES);
                subscriptions.add(binding);
                ReplicaParts parts =
                    new ReplicaParts(
                        spec.clusterMode(),
                        spec.clusterMode().founders(spec.origin(), own),
                        restarted,
                        discovery::dial,
                        known,
                        recovered,
                        applier,
                        created,
                        binding,
                        Lifecycle.this::fail);
                return created.start().then(raft.start(parts)).doOnSuccess(done -> discover());
              });
    }

    private void discover() {
      if (spec.clusterMode().hasExtensions()) {
        untilTerminating(discovery.run(bootstrap.hasDecidedFounding(), control::run))
            .subscribe(null, Lifecycle.this::fail);
      }
    }
  }

  // ---- stopping

  Mono<Void> resign() {
    return prepare(node.settings().electionTimeout().multipliedBy(3).dividedBy(2), raft::resign);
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
        .takeUntilOther(terminating.asMono())
        .timeout(timeout, Mono.empty(), node.scheduler(Environment.Pool.RAFT));
  }

  Mono<Void> kill() {
    return Mono.fromRunnable(() -> terminate(Termination.KILLED)).then(awaitTermination());
  }

  private Mono<Void> awaitTermination() {
    return Termination.await(
        onTermination(),
        node.settings().requestTimeout(),
        node.scheduler(Environment.Pool.RESULTS));
  }

  Mono<Void> onTermination() {
    return IsolatedSubscriber.protect(terminated.asMono(), environment);
  }

  private Throwable explain(Throwable failure) {
    return Termination.explain(
        failure,
        node.hostMode().fullName(node.group(), node.id()),
        node.settings().directory(),
        node.remedy());
  }

  private void fail(Throwable failure) {
    try {
      failOrThrow(failure);
    } catch (Throwable again) {
      // The caller may be the transport, whose threads the environment does not supervise.
      environment.escalate(failure);
    }
  }

  private void failOrThrow(Throwable failure) {
    Throwable cause = explain(failure);
    if (!terminate(new Termination(cause, false))) {
      if (SupervisedEnvironment.isOutOfMemory(failure)) {
        // The error may have aborted a step of the shutdown, which then never completes.
        environment.escalate(failure);
      }
      if (Termination.STOPPED.equals(termination.get())) {
        log.warn("{}: error while stopping: {}", node, cause.getMessage());
      }
    } else if (running) {
      if (cause instanceof MemberRemovedException) {
        log.atLevel(node.hostMode().levels().removal())
            .log("{}: this member was removed from the cluster, stopping", node);
      } else {
        log.error("{}: fatal error, stopping: {}", node, cause.getMessage(), cause.getCause());
      }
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
    terminating.tryEmitValue(why);
    if (begun.compareAndSet(false, true)) {
      opened.tryEmitEmpty();
    }
    Flux.concatDelayError(
            opened.asMono(),
            raft.close(why),
            Mono.defer(this::closeTransport),
            applier.close(why.clean(), () -> host.log().directory().retain(node.group())),
            Mono.defer(tenancy::awaitWrites),
            // This also leaves the log's thread, which must not run the application's recorder.
            Mono.<Void>fromRunnable(this::closeSnapshots)
                .subscribeOn(node.scheduler(Environment.Pool.IO)),
            Mono.defer(() -> tenancy.release(why)))
        .subscribe(null, e -> closed(why, e), () -> closed(why, null));
    return true;
  }

  private Mono<Void> closeTransport() {
    subscriptions.dispose();
    if (identity != null) {
      identity.close();
    }
    return stopTransport();
  }

  private Mono<Void> stopTransport() {
    RaftTransport created = transport;
    return created == null ? Mono.empty() : created.stop();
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
    results.execute(() -> signalTermination(cause));
  }

  /** Signals the termination although the shutdown has not finished, since a step may be lost. */
  void abandon(Throwable failure) {
    Termination why = termination.get();
    Throwable cause = why != null && why.cause() != null ? why.cause() : explain(failure);
    try {
      opened.tryEmitEmpty();
      Mono.whenDelayError(
              raft.close(new Termination(cause, false)),
              Mono.defer(this::closeTransport).subscribeOn(node.scheduler(Environment.Pool.IO)))
          .onErrorComplete()
          .subscribe();
    } catch (Throwable e) {
      log.warn("{}: unclean shutdown: {}", node, e.toString());
    }
    signalTermination(cause);
  }

  private void signalTermination(@Nullable Throwable cause) {
    started.tryEmitError(cause != null ? cause : Termination.STOPPED.toException(false));
    tenancy.terminated();
    if (cause == null) {
      terminated.tryEmitEmpty();
    } else {
      terminated.tryEmitError(cause);
    }
  }
}
