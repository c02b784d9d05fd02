// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static java.util.Objects.requireNonNull;

import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.DriverRecorder.StageName;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.driver.UpgradeRequiredException;
import io.raftwire.raftpb.Message;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The application's stages, for which the algorithm's thread may have to wait. */
public final class Stages {

  final MessageStage messages;
  final Stage<LogWrite> save;
  final Stage<Committed> apply;

  private final SnapshotStage snapshots;
  private final DriverThreads threads;
  private final Runnable cancelled;
  private final Set<Sinks.Empty<Void>> subscriptions = ConcurrentHashMap.newKeySet();
  private volatile @Nullable UpgradeRequiredException halted;

  /**
   * Creates the stages without subscribers.
   *
   * @param terminate gets a stage's error, or null after a cancellation, as a task
   */
  Stages(
      DriverSettings settings,
      RaftConfig config,
      DriverThreads threads,
      Consumer<@Nullable Throwable> terminate) {
    this.threads = threads;
    cancelled = () -> terminate.accept(null);
    messages = new MessageStage(config, threads.tasks, threads.terminalSignals, cancelled);
    save = new Stage<>(StageName.SAVE, settings.recorder(), config, threads, terminate);
    apply = new Stage<>(StageName.APPLY, settings.recorder(), config, threads, terminate);
    snapshots = new SnapshotStage(settings.id());
  }

  /** See {@link RaftDriver#messages}. From any thread, like the next three. */
  public Flux<Message> messages() {
    return messages.flux();
  }

  /** See {@link RaftDriver#saveWith}. */
  public Mono<Void> saveWith(Function<LogWrite, Mono<Void>> function) {
    return save.run(write -> requireResult(function.apply(write))).as(this::tracked);
  }

  /** See {@link RaftDriver#applyWith}. */
  public Mono<Void> applyWith(Function<Committed, Mono<Void>> function) {
    // After a halt, the work still passes through the stage, so that no backlog stops the log.
    return apply
        .run(
            work ->
                halted != null
                    ? Mono.empty()
                    : Mono.defer(() -> requireResult(function.apply(work)))
                        .doOnSuccess(done -> snapshots.applied(work))
                        .doOnError(UpgradeRequiredException.class, cause -> halted = cause)
                        .onErrorComplete(UpgradeRequiredException.class))
        .as(this::tracked);
  }

  /** See {@link RaftDriver#snapshotWith}. */
  public Mono<Void> snapshotWith(LongPredicate isDue, Function<Checkpoint, Mono<Void>> take) {
    return snapshots
        .run(isDue, at -> requireResult(take.apply(at)))
        .doOnCancel(() -> threads.tasks.execute(cancelled))
        .as(this::tracked);
  }

  private Mono<Void> tracked(Mono<Void> stage) {
    return Mono.defer(
        () -> {
          Sinks.Empty<Void> done = Sinks.empty();
          subscriptions.add(done);
          return stage.doFinally(
              _ -> {
                subscriptions.remove(done);
                done.tryEmitEmpty();
              });
        });
  }

  /**
   * Completes when the present subscribers of the stages that call a function have returned from
   * their last signal. From any thread.
   */
  Mono<Void> terminated() {
    return Flux.defer(() -> Flux.fromIterable(List.copyOf(subscriptions)))
        .concatMap(Sinks.Empty::asMono)
        .then();
  }

  private static Mono<Void> requireResult(Mono<Void> result) {
    return requireNonNull(result, "a stage's function returned null");
  }

  /** Returns why the application has stopped applying, or null if it has not. */
  @Nullable UpgradeRequiredException halted() {
    return halted;
  }

  void tick() {
    messages.tick();
    save.tick();
    apply.tick();
  }

  /** Returns why this member cannot serve a request, or null if nothing hangs. */
  @Nullable Condition findHang(StorageReads reads) {
    if (save.hangs()) {
      return Condition.SAVE_STAGE_HANGS;
    }
    if (apply.hangs() || reads.hangs()) {
      return Condition.APPLY_STAGE_HANGS;
    }
    return messages.hangs() ? Condition.NO_LEADER : null;
  }

  /** Returns whether a call is in progress that does not hang. */
  boolean isWorking() {
    return save.isWorking() || apply.isWorking();
  }

  /** Terminates the subscribers of the stages that call a function. */
  void close(@Nullable Throwable cause) {
    save.close(cause);
    apply.close(cause);
    threads.terminalSignals.execute(() -> snapshots.close(cause));
  }
}
