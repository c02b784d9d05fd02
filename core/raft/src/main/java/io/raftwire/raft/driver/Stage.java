// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static java.util.Objects.requireNonNull;

import io.raftwire.MemberId;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.DriverRecorder.StageName;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Calls one of the application's functions on a scheduler of its own, one call at a time. Except
 * for {@link #run} and {@link #isInCall}, only the driver's tasks use this class.
 *
 * @param <W> the function's argument
 */
final class Stage<W> {

  /** The work for one call, and what the driver does once that has succeeded. */
  record Job<W>(W work, Runnable onSuccess) {}

  private record Subscription<W>(FluxSink<?> sink, Function<W, Mono<?>> function) {}

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  private static final int MAX_STALL_ELECTION_TIMEOUTS = 5;

  private final StageName name;
  private final DriverRecorder recorder;
  private final RaftConfig config;
  private final Scheduler scheduler;
  private final Executor tasks;
  private final Consumer<@Nullable Throwable> terminate;
  private final AtomicBoolean subscribed = new AtomicBoolean();
  private final Disposable.Swap call = Disposables.swap();
  private volatile @Nullable Thread caller;

  private @Nullable Subscription<W> subscription;
  private boolean busy;
  private long stalledTicks;

  /**
   * Creates a stage without a subscriber.
   *
   * @param terminate gets the function's error, or null after a cancellation, as a task
   */
  Stage(
      StageName name,
      DriverRecorder recorder,
      RaftConfig config,
      Scheduler scheduler,
      Executor tasks,
      Consumer<@Nullable Throwable> terminate) {
    this.name = name;
    this.recorder = recorder;
    this.config = config;
    this.scheduler = scheduler;
    this.tasks = tasks;
    this.terminate = terminate;
  }

  /** Returns the function's results. The subscription runs the stage. */
  <T> Flux<T> run(Function<W, Mono<T>> function) {
    return Flux.create(
        sink -> {
          if (subscribed.getAndSet(true)) {
            sink.error(new IllegalStateException(this + " allows only one subscriber"));
            return;
          }
          Function<W, Mono<?>> emitting =
              work ->
                  requireNonNull(function.apply(work), "a stage's function returned null")
                      .doOnNext(sink::next)
                      .contextWrite(sink.contextView());
          tasks.execute(() -> subscription = new Subscription<>(sink, emitting));
          sink.onRequest(count -> tasks.execute(() -> {}));
          sink.onCancel(() -> tasks.execute(this::cancel));
        });
  }

  /** Returns whether the current thread is inside a call of the function. From any thread. */
  boolean isInCall() {
    return Thread.currentThread().equals(caller);
  }

  /** Returns whether a call is in progress. */
  boolean isBusy() {
    return busy;
  }

  /** Returns whether {@link #start} may be called. */
  boolean isReady() {
    return !busy && subscription != null && subscription.sink().requestedFromDownstream() > 0;
  }

  void start(Job<W> job) {
    Function<W, Mono<?>> function = requireNonNull(subscription).function();
    scheduler.schedule(
        () -> {
          if (call.isDisposed()) {
            return; // The application may have closed its state after the cancellation.
          }
          Consumer<Throwable> onError = cause -> finish(() -> terminate.accept(cause));
          recorder.callStarted(name);
          caller = Thread.currentThread();
          try {
            Mono<?> result = function.apply(job.work());
            call.replace(result.subscribe(null, onError, () -> finish(job.onSuccess())));
          } catch (Throwable e) {
            // Reactor throws a LinkageError or a VirtualMachineError instead of signalling it.
            onError.accept(e);
          } finally {
            caller = null;
          }
        });
    busy = true;
  }

  private void finish(Runnable then) {
    recorder.callEnded(name);
    tasks.execute(
        () -> {
          busy = false;
          proceed();
          then.run();
        });
  }

  void tick() {
    if (isReady()) {
      proceed();
    } else if (++stalledTicks == maxStalledTicks()) {
      log.warn(
          "{}: {} has {} for {} election timeouts, so this member does not lead until it proceeds",
          MemberId.of(config.id()),
          this,
          busy ? "not completed its call" : "had no subscriber with demand",
          MAX_STALL_ELECTION_TIMEOUTS);
    }
  }

  private void proceed() {
    if (hangs()) {
      log.info("{}: {} proceeds again", MemberId.of(config.id()), this);
    }
    stalledTicks = 0;
  }

  boolean hangs() {
    return stalledTicks >= maxStalledTicks();
  }

  private long maxStalledTicks() {
    return (long) MAX_STALL_ELECTION_TIMEOUTS * config.electionTicks();
  }

  /** Terminates the flux, and cancels a call that is still in progress. */
  void close(@Nullable Throwable cause) {
    if (subscription != null && cause != null) {
      subscription.sink().error(cause);
    } else if (subscription != null) {
      subscription.sink().complete();
    }
    cancel();
  }

  private void cancel() {
    subscription = null;
    busy = false;
    call.dispose();
    terminate.accept(null);
  }

  @Override
  public String toString() {
    return "the " + name.label() + " stage";
  }
}
