// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.Raft;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.internal.SharedOutcome;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.DriverStoppedException;
import io.raftwire.raft.driver.ManagedStorage;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.internal.rules.BackgroundReader;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Takes a driver from its creation to its termination. It creates the algorithm as soon as the
 * storage is open, and starts the ticks with the stages. The public methods are thread-safe.
 */
public final class DriverLifecycle {

  private enum Phase {
    NEW,
    HAS_COMMANDS,
    STARTED
  }

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  final DriverSettings settings;
  final DriverThreads threads;
  final BoundTransport transport;
  final LatestValue<ClusterMembers> members;
  final PlainEntries plainEntries;

  private final RaftConfig.Builder algorithmSettings;
  private final Stages stages;
  private final StatusFeed statuses;
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.NEW);
  private final SharedOutcome<Void> idle = new SharedOutcome<>();
  // The signal of a stop or a failure. A stage's cancellation gives none, because the pipeline may
  // be about to signal the error that has caused it.
  private final SharedOutcome<Void> shutdown = new SharedOutcome<>();
  // Once run has a subscriber, this completes when that has closed all parts.
  private final AtomicReference<@Nullable Mono<Void>> running = new AtomicReference<>();

  // Only the tasks access these fields.
  private final Queue<Runnable> awaitingStorage = new ArrayDeque<>();
  private EntryQueue entries;
  private @Nullable DriverLoop loop;
  private @Nullable DriverStoppedException stopped;

  /** See {@link RaftDriver.Builder#build}. */
  public DriverLifecycle(DriverSettings settings) {
    this.settings = settings;
    algorithmSettings = settings.config(this::read);
    RaftConfig config = algorithmSettings.build();
    threads = new DriverThreads(settings, this::flush, this::terminate);
    transport = new BoundTransport(settings, config);
    members = new LatestValue<>(threads.results, Function.identity());
    plainEntries = new PlainEntries(config, threads, transport);
    entries = plainEntries;
    stages = new Stages(settings, config, threads, this::terminate);
    statuses = new StatusFeed(settings, config, threads);
    if (!(settings.storage() instanceof ManagedStorage managed) || managed.isOpen()) {
      load();
    }
  }

  public Stages stages() {
    return stages;
  }

  public StatusFeed statuses() {
    return statuses;
  }

  /** Chooses {@link Commands} instead of plain entries. */
  public <R> CommandQueue<R> useCommands(Duration timeout) {
    if (!phase.compareAndSet(Phase.NEW, Phase.HAS_COMMANDS)) {
      throw new IllegalStateException(
          "the driver runs or has Commands already (expected: one call, before the stages start)");
    }
    long ticks = timeout.dividedBy(settings.tickInterval()) + 1;
    CommandQueue<R> queue =
        new CommandQueue<>(algorithmSettings.build(), ticks, threads, transport);
    threads.tasks.execute(
        () -> {
          plainEntries.fail(
              new IllegalStateException("this driver has Commands (expected: Commands.propose)"));
          entries = queue;
          if (stopped != null) {
            queue.fail(stopped);
          }
        });
    return queue;
  }

  /** See {@link RaftDriver#bind}. */
  public RaftBinding bind(Raft callbacks, RaftTransport next) {
    RaftBinding binding = transport.bind(callbacks, next);
    threads.tasks.execute(
        () -> {
          if (stopped == null) {
            // Not on the caller's thread, whose context the event loop would keep.
            if (settings.scheduler() == null && settings.storage().suitsEventLoop()) {
              next.shareEventLoop().ifPresent(threads.eventLoop::accept);
            }
            transport.follow(transport.members());
          } else {
            threads.terminalSignals.execute(binding::dispose);
          }
        });
    return binding;
  }

  /** See {@link RaftDriver#run}. */
  public Mono<Void> run(RaftTransport bound, Mono<Void> pipeline) {
    ManagedStorage managed = settings.storage() instanceof ManagedStorage own ? own : null;
    Mono<Void> opened = managed == null ? Mono.empty() : managed.open();
    Mono<Void> released = managed == null ? Mono.empty() : managed.close();
    SharedOutcome<Void> finished = new SharedOutcome<>();
    // Other work in the pipeline, such as a timer, would keep the parts open for ever.
    Mono<Void> over =
        Flux.concatDelayError(shutdown.mono(), idle.mono(), stages.terminated())
            .onErrorStop()
            .then();
    Mono<Void> untilOver = Mono.firstWithSignal(pipeline, over);
    return Mono.usingWhen(
        Mono.fromCallable(
            () -> {
              // The cleanup of a second subscription would stop the member.
              if (!running.compareAndSet(null, finished.mono())) {
                throw new IllegalStateException("run allows only one subscriber");
              }
              return this;
            }),
        unused -> opened.then(bound.start()).onErrorStop().doOnError(this::fail).then(untilOver),
        unused ->
            Flux.concatDelayError(stop(), idle.mono(), bound.stop(), released)
                .onErrorStop()
                .doOnTerminate(() -> finished.close(Mono.empty())));
  }

  /** Starts the ticks, and creates the algorithm if that has waited for the storage. Idempotent. */
  public void start() {
    if (phase.getAndSet(Phase.STARTED) != Phase.STARTED) {
      threads.tasks.execute(
          () -> {
            scheduleTick();
            if (loop == null && stopped == null) {
              load();
              resume();
            }
            if (loop != null && stopped == null && loop.isBlank()) {
              log.info(
                  "{}: the storage is empty, so this member waits for a leader, or for a call of found",
                  settings.id());
            }
          });
    }
  }

  /** See {@link RaftDriver#stop}. */
  public Mono<Void> stop() {
    return Mono.create(
        sink ->
            threads.tasks.execute(
                () -> {
                  terminate(null);
                  threads.workers.execute(() -> shutdown.close(Mono.empty()));
                  threads.workers.execute(sink::success);
                }));
  }

  /**
   * Completes on a worker when the stages are idle after a stop, or when {@link #run} has closed
   * all parts.
   */
  public Mono<Void> closed() {
    return Mono.defer(() -> requireNonNullElse(running.get(), idle.mono()))
        .publishOn(Schedulers.fromExecutor(threads.workers));
  }

  /** Terminates the driver, and fails the stages. From any thread. */
  void fail(Throwable cause) {
    threads.tasks.execute(() -> terminate(cause));
  }

  /**
   * Runs an action as a task, once the algorithm exists. From any thread.
   *
   * @param refuse gets the cause instead if the driver has terminated, or if the action throws
   */
  void execute(Consumer<DriverLoop> action, Consumer<Throwable> refuse) {
    threads.tasks.execute(() -> serve(action, refuse));
  }

  private void serve(Consumer<DriverLoop> action, Consumer<Throwable> refuse) {
    if (stopped != null) {
      refuse.accept(stopped);
    } else if (loop == null) {
      awaitingStorage.add(() -> serve(action, refuse));
    } else {
      try {
        action.accept(loop);
      } catch (Throwable e) {
        terminate(e);
        refuse.accept(requireNonNull(stopped));
      }
    }
  }

  /** Like {@link #execute}, for an action that has no caller. */
  void report(Consumer<DriverLoop> action) {
    execute(action, cause -> {});
  }

  /** Like {@link #execute}, for each subscriber. It is signalled on the given executor. */
  <T> Mono<T> request(Executor signals, BiConsumer<DriverLoop, Requester<T>> action) {
    return Mono.create(
        sink -> {
          Requester<T> requester = new Requester<>(sink, signals);
          execute(current -> action.accept(current, requester), requester::error);
        });
  }

  boolean isStarted() {
    return phase.get() == Phase.STARTED;
  }

  /** Returns the algorithm's status, also after the termination. */
  RaftStatus status() {
    return loop == null ? statuses.unopened : loop.status();
  }

  private void load() {
    Optional<Snapshot> stored =
        settings.storage().snapshot().filter(found -> found.getMetadata().getIndex() != 0);
    RaftConfig config =
        algorithmSettings
            .applied(stored.map(found -> found.getMetadata().getIndex()).orElse(0L))
            .build();
    loop = new DriverLoop(settings, config, stages, transport, threads.tasks, new LoopOutput());
    stored.ifPresent(loop::replay);
  }

  private void resume() {
    for (Runnable request; (request = awaitingStorage.poll()) != null; ) {
      request.run();
    }
  }

  private BackgroundReader.Read read(Callable<List<Entry>> work, Consumer<List<Entry>> onRead) {
    threads.workers.execute(
        () -> {
          try {
            List<Entry> read = work.call();
            report(current -> onRead.accept(read));
          } catch (Throwable e) {
            report(current -> terminate(e));
          }
        });
    return new BackgroundReader.Read() {};
  }

  // At a fixed rate, the ticks that a pause of the process has missed would all come at once, and
  // cause an election.
  private void scheduleTick() {
    long nanos = settings.tickInterval().toNanos();
    threads.algorithm.schedule(() -> threads.tasks.execute(this::tick), nanos, NANOSECONDS);
  }

  private void tick() {
    if (stopped != null && !isWaitingForStage()) {
      return;
    }
    scheduleTick();
    stages.tick();
    if (loop != null && stopped == null) {
      statuses.publish(loop.report(statuses.lifetime()));
      loop.tick();
    }
  }

  private void flush() {
    if (loop != null && stopped == null) {
      try {
        loop.flush();
      } catch (Throwable e) {
        terminate(e);
      }
    }
    if (stopped != null && !isWaitingForStage()) {
      stages.close(stopped.getCause());
      threads.workers.execute(() -> idle.close(Mono.empty()));
    }
  }

  // Without a scheduler, there is neither a tick nor a task that would complete the call.
  private boolean isWaitingForStage() {
    return stages.isWorking()
        && !(stopped != null && stopped.getCause() instanceof RejectedExecutionException);
  }

  private void terminate(@Nullable Throwable cause) {
    MemberId id = settings.id();
    boolean removed = cause instanceof MemberRemovedException;
    if (cause != null && !removed) {
      log.error("{}: the Raft driver has failed", id, cause);
      transport.markFailed();
    } else if (stopped == null) {
      log.info("{}: the Raft driver has stopped{}", id, removed ? " after its removal" : "");
    }
    if (stopped != null) {
      return;
    }
    DriverStoppedException error = new DriverStoppedException(cause);
    stopped = error;
    if (cause != null) {
      shutdown.close(Mono.error(cause));
    }
    transport.disposeInbound();
    stages.messages.close();
    threads.terminalSignals.execute(transport::dispose);
    entries.fail(error);
    if (loop != null) {
      loop.fail(error);
    }
    resume();
    members.close(Mono.error(error));
    statuses.close(status(), loop == null ? 0 : loop.backlogBytes());
  }

  private final class LoopOutput implements DriverLoop.Output {
    @Override
    public EntryQueue entries() {
      return entries;
    }

    @Override
    public BackgroundReader reader() {
      return DriverLifecycle.this::read;
    }

    @Override
    public void schedule(Runnable task, long nanos) {
      threads.schedule(() -> report(current -> task.run()), nanos);
    }

    // On the save stage's thread, this precedes the writes that could lead to a file of that name.
    @Override
    public void discard(Snapshot snapshot) {
      settings.snapshotFile(snapshot).ifPresent(file -> threads.saver.schedule(() -> delete(file)));
    }

    private void delete(Path file) {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        log.warn(
            "{}: cannot delete the obsolete snapshot {}: {}", settings.id(), file, e.toString());
      }
    }

    @Override
    public void publish(ClusterMembers next) {
      if (stopped == null) {
        log.info("{}: the cluster has {}", settings.id(), next);
        transport.follow(next);
        members.set(next);
      }
    }

    // A result's subscriber may be in System.exit, whose shutdown hook waits for the snapshot.
    @Override
    public Mono<Long> compute(LongSupplier function) {
      return DriverLifecycle.this
          .<Long>request(
              threads.workers, (current, requester) -> requester.success(function.getAsLong()))
          .onErrorComplete(DriverStoppedException.class);
    }
  }
}
