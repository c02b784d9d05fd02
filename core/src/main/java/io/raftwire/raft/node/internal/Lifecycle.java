// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.MemberRemovedException;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.raft.node.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.CorruptedDataException;
import io.raftwire.raft.storage.SnapshotDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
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

  final Applier<C, R> applier;
  final RaftThread raft;
  final Control control;

  private final NodeConfig config;
  private final SerialExecutor results;
  private final AtomicBoolean begun = new AtomicBoolean();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final AtomicReference<@Nullable Termination> termination = new AtomicReference<>();
  private final Sinks.One<Termination> terminating = Sinks.one();
  private final Sinks.Empty<Void> opened = Sinks.empty();
  private final Sinks.Empty<Void> started = Sinks.empty();
  private final Sinks.Empty<Void> terminated = Sinks.empty();
  private final Disposable.Composite subscriptions = Disposables.composite();
  private volatile @Nullable SnapshotDirectory snapshots;
  private volatile @Nullable RaftTransport transport;
  private volatile boolean running;

  Lifecycle(
      NodeConfig config, StateMachine<C, R> machine, Codec<C> commands, Codec<R> resultCodec) {
    this.config = config;
    results =
        new SerialExecutor(
            config.scheduler(Environment.Pool.RESULTS)::schedule,
            () -> {},
            e -> log.error("{}: a subscriber has thrown an exception", config, e));
    applier =
        new Applier<>(
            config, machine, commands, resultCodec, results, terminated.asMono(), this::fail);
    raft = new RaftThread(config, results, applier::appliedIndex, this::fail);
    control = new Control(config, raft, applier, terminating.asMono());
  }

  // ---- starting

  Mono<Void> start(boolean force) {
    return Mono.defer(
        () -> {
          Termination why = termination.get();
          if (why != null && (running || why.cause() == null)) {
            return Mono.error(why.toException(false));
          }
          if (begun.compareAndSet(false, true)) {
            open(force)
                .doFinally(signal -> opened.tryEmitEmpty())
                .subscribe(null, this::fail, this::onOpened);
          } else if (force) {
            return Mono.error(
                new IllegalStateException("the node was started before forceNewCluster()"));
          }
          return started.asMono();
        });
  }

  private Mono<Void> open(boolean force) {
    return Host.call(config.host().applyPool, () -> recover(force))
        .flatMap(
            recovered -> {
              Bootstrap bootstrap =
                  new Bootstrap(
                      config, config.host().log().directory(), () -> raft.status().members());
              return bootstrap
                  .join()
                  .takeUntilOther(terminating.asMono())
                  .filter(known -> termination.get() == null)
                  .flatMap(
                      known ->
                          config.call(
                              Environment.Pool.IO, () -> connect(recovered, bootstrap, known)))
                  .flatMap(starting -> starting);
            });
  }

  private Recovery.Recovered recover(boolean force) throws Exception {
    if (!config.shared()) {
      config.host().open(this::fail);
    }
    Recovery.Recovered recovered =
        Recovery.recover(config, config.host().log().directory(), applier, force);
    snapshots = recovered.snapshots();
    log.atLevel(config.routine())
        .log(
            "{}: opened {}: the log ends at index {} and is committed up to {}",
            config,
            config.directory(),
            recovered.log().lastIndex(),
            recovered.log().hardState().getCommit());
    if (force) {
      log.warn("{}: forced a new cluster; the other members must never run again", config);
    }
    return recovered;
  }

  private Mono<Void> connect(
      Recovery.Recovered recovered, Bootstrap bootstrap, NodeConfig.Known known) {
    control.setBootstrap(bootstrap);
    RaftTransport created =
        config
            .transport()
            .create(
                new TransportFactory.Context(
                    config.id(),
                    bootstrap.cluster(),
                    config.urls(),
                    recovered
                        .snapshots()
                        .receiver(config.snapshotEncoding(), config.scheduler(Environment.Pool.IO)),
                    config.recorder().transport(),
                    config.maxMessageBytes(),
                    config.foreign() == null ? control::handle : null));
    transport = created;
    RaftBinding binding = RaftBinding.bind(raft, created, INBOUND_MESSAGES);
    subscriptions.add(binding);
    ReadyLoop.Parts parts =
        new ReadyLoop.Parts(
            config,
            config.host().log(),
            recovered,
            applier,
            new Peers(config, created, known),
            binding,
            this::fail);
    return created.start().then(raft.start(parts)).then(Mono.defer(() -> admit(bootstrap)));
  }

  /** Waits for the first round with the initial members only, since the others may start later. */
  private Mono<Void> admit(Bootstrap bootstrap) {
    boolean admitted = bootstrap.isAdmitted();
    if (admitted) {
      raft.execute(ReadyLoop::activate);
    }
    Sinks.Empty<Void> firstRound = Sinks.empty();
    subscriptions.add(
        bootstrap
            .greet()
            .doOnNext(
                finished -> {
                  if (bootstrap.isAdmitted()) {
                    raft.execute(ReadyLoop::activate);
                  }
                  firstRound.tryEmitEmpty();
                })
            .filter(finished -> finished)
            .repeatWhenEmpty(
                rounds ->
                    rounds.concatMap(
                        round ->
                            raft.delayWhileAsleep(
                                    bootstrap.isAdmitted()
                                        ? config.electionTimeout()
                                        : config.heartbeatInterval())
                                .thenReturn(round)))
            .takeUntilOther(terminating.asMono())
            .subscribe(null, this::fail));
    return admitted ? Mono.empty() : firstRound.asMono().takeUntilOther(terminating.asMono());
  }

  private void onOpened() {
    if (termination.get() == null) {
      running = true;
      subscriptions.add(control.publishPriority());
      subscriptions.add(control.notifyMissingFounders());
      results.execute(started::tryEmitEmpty);
    }
  }

  // ---- stopping

  Mono<Void> stop() {
    return Mono.defer(
        () -> {
          if (stopping.compareAndSet(false, true)) {
            prepare(
                    config.electionTimeout().multipliedBy(3).dividedBy(2),
                    (loop, done) -> loop.leadership.resign(done))
                .then(prepare(config.requestTimeout().dividedBy(2), ReadyLoop::drain))
                .subscribe(null, null, () -> terminate(Termination.STOPPED));
          }
          return awaitTermination();
        });
  }

  /** Runs an optional step of a clean shutdown. */
  private Mono<Void> prepare(Duration timeout, BiConsumer<ReadyLoop, Runnable> step) {
    // Not through a request, which a subscriber on the results thread could hold up.
    return Mono.<Void>create(
            sink -> {
              if (running && termination.get() == null) {
                raft.execute(loop -> step.accept(loop, sink::success));
              } else {
                sink.success();
              }
            })
        .takeUntilOther(terminating.asMono())
        .timeout(timeout, Mono.empty(), config.scheduler(Environment.Pool.RAFT));
  }

  Mono<Void> kill() {
    return Mono.fromRunnable(() -> terminate(Termination.KILLED)).then(awaitTermination());
  }

  private Mono<Void> awaitTermination() {
    Duration timeout = config.requestTimeout().plusSeconds(30);
    return terminated
        .asMono()
        .onErrorComplete()
        .timeout(
            timeout,
            Mono.error(
                () ->
                    new RequestException(
                        RequestException.Reason.TIMEOUT,
                        true,
                        "the state machine or the disk has not returned within "
                            + timeout.toSeconds()
                            + " s",
                        null)),
            config.scheduler(Environment.Pool.RESULTS));
  }

  Mono<Void> onTermination() {
    return terminated.asMono();
  }

  private void fail(Throwable failure) {
    Throwable cause = explain(failure);
    if (!terminate(new Termination(cause, false))) {
      if (Termination.STOPPED.equals(termination.get())) {
        log.warn("{}: error while stopping: {}", config, cause.getMessage());
      }
    } else if (running) {
      if (cause instanceof MemberRemovedException) {
        log.warn("{}: this member was removed from the cluster, stopping", config);
      } else {
        log.error("{}: fatal error, stopping: {}", config, cause.getMessage(), cause.getCause());
      }
    }
  }

  private Throwable explain(Throwable failure) {
    Throwable cause =
        failure instanceof UncheckedIOException wrapper
            ? Objects.requireNonNull(wrapper.getCause())
            : failure;
    if (cause instanceof RaftwireException) {
      return cause;
    }
    if (cause instanceof CorruptedDataException) {
      return new RaftwireException(cause.getMessage() + "; " + Recovery.REPLACE_MEMBER, cause);
    }
    String problem =
        cause.getClass() == IOException.class ? cause.getMessage() : String.valueOf(cause);
    return new RaftwireException(
        "member %s in %s failed: %s".formatted(config.id(), config.directory(), problem), cause);
  }

  /** Starts the shutdown, and returns whether this was the first reason for it. */
  private boolean terminate(Termination why) {
    if (!termination.compareAndSet(null, why)) {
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
            applier.close(why.clean()),
            Mono.<Void>fromRunnable(this::closeSnapshots)
                .subscribeOn(config.scheduler(Environment.Pool.IO)),
            config.shared() ? Mono.empty() : config.host().close(why.clean()))
        .subscribe(null, e -> closed(why, e), () -> closed(why, null));
    return true;
  }

  private Mono<Void> closeTransport() {
    subscriptions.dispose();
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
      log.warn("{}: unclean shutdown: {}", config, closeFailure.toString());
    }
    Throwable cause = why.cause();
    results.execute(
        () -> {
          config.environment().release();
          started.tryEmitError(cause != null ? cause : why.toException(false));
          if (cause == null) {
            terminated.tryEmitEmpty();
          } else {
            terminated.tryEmitError(cause);
          }
        });
  }
}
