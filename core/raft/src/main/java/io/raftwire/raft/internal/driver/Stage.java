// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static java.util.Objects.requireNonNull;

import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.DriverRecorder;
import io.raftwire.raft.driver.DriverRecorder.StageName;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;

/**
 * Calls one of the application's functions on a scheduler of its own, one call at a time. Except
 * for {@link #run}, only the driver's tasks use this class.
 *
 * @param <W> the function's argument
 */
final class Stage<W> {

  /**
   * The work for one call, and what the driver does once that has succeeded.
   *
   * @param load see {@link StallTimer#started}
   */
  record Job<W>(W work, double load, Runnable onSuccess) {}

  private record Subscription<W>(MonoSink<Void> sink, Function<W, Mono<?>> function) {}

  private final StageName name;
  private final DriverRecorder recorder;
  private final StallTimer timer;
  private final Scheduler scheduler;
  private final Executor tasks;
  private final Executor signals;
  private final Consumer<@Nullable Throwable> terminate;
  private final AtomicBoolean subscribed = new AtomicBoolean();
  private final Disposable.Swap call = Disposables.swap();

  private @Nullable Subscription<W> subscription;
  private boolean busy;

  /**
   * Creates a stage without a subscriber.
   *
   * @param terminate gets the function's error, or null after a cancellation, as a task
   */
  Stage(
      StageName name,
      DriverRecorder recorder,
      RaftConfig config,
      DriverThreads threads,
      Consumer<@Nullable Throwable> terminate) {
    this.name = name;
    this.recorder = recorder;
    this.timer = new StallTimer(config, "the " + name.label() + " stage");
    this.scheduler = name == StageName.SAVE ? threads.saver : threads.applier;
    this.tasks = threads.tasks;
    this.signals = threads.terminalSignals;
    this.terminate = terminate;
  }

  /** Returns a {@code Mono} whose subscription runs the stage. */
  Mono<Void> run(Function<W, Mono<?>> function) {
    return Mono.create(
        sink -> {
          if (subscribed.getAndSet(true)) {
            sink.error(new IllegalStateException(this + " allows only one subscriber"));
            return;
          }
          tasks.execute(() -> subscription = new Subscription<>(sink, function));
          sink.onCancel(
              () -> {
                call.dispose();
                tasks.execute(this::cancelled);
              });
        });
  }

  /** Returns whether a call is in progress. */
  boolean isBusy() {
    return busy;
  }

  /** Returns whether a call is in progress, and does not hang. */
  boolean isWorking() {
    return busy && !hangs();
  }

  /** Returns whether {@link #start} may be called. */
  boolean isReady() {
    return !busy && subscription != null;
  }

  void start(Job<W> job) {
    Subscription<W> current = requireNonNull(subscription);
    scheduler.schedule(
        () -> {
          if (call.isDisposed()) {
            return; // The application may have closed its state after the cancellation.
          }
          Consumer<Throwable> onError = cause -> finish(() -> terminate.accept(cause));
          recorder.callStarted(name);
          try {
            // The subscriber's onErrorContinue would let a call that has skipped a step complete.
            Mono<?> result =
                current
                    .function()
                    .apply(job.work())
                    .onErrorStop()
                    .contextWrite(current.sink().contextView());
            call.replace(result.subscribe(null, onError, () -> finish(job.onSuccess())));
          } catch (Throwable e) {
            // Reactor throws a LinkageError or a VirtualMachineError instead of signalling it.
            onError.accept(e);
          }
        });
    busy = true;
    timer.started(job.load());
  }

  /** Runs an action in the place of a call. The action must not throw. */
  void runBetweenCalls(Runnable action) {
    scheduler.schedule(
        () -> {
          if (!call.isDisposed()) {
            action.run();
            tasks.execute(this::completed);
          }
        });
    busy = true;
  }

  private void finish(Runnable then) {
    recorder.callEnded(name);
    tasks.execute(
        () -> {
          completed();
          then.run();
        });
  }

  private void completed() {
    busy = false;
    timer.completed();
  }

  void tick() {
    String obstacle = busy ? "not completed its call" : "had no subscriber";
    timer.tick(isReady() ? null : obstacle);
  }

  long allowance() {
    return timer.allowance();
  }

  boolean hangs() {
    return timer.hangs();
  }

  /** Terminates the subscriber, and cancels a call that is still in progress. */
  void close(@Nullable Throwable cause) {
    if (subscription != null) {
      MonoSink<Void> sink = subscription.sink();
      signals.execute(
          () -> {
            call.dispose();
            if (cause == null) {
              sink.success();
            } else {
              sink.error(cause);
            }
          });
      subscription = null;
      busy = false;
    }
  }

  private void cancelled() {
    subscription = null;
    terminate.accept(null);
    // The cancelled call signals nothing, but it may still block the stage's thread.
    scheduler.schedule(() -> tasks.execute(this::completed));
  }

  @Override
  public String toString() {
    return "the " + name.label() + " stage";
  }
}
