// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import io.raftwire.raft.client.RequestException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/**
 * A caller's pending request. It completes once, from any thread, and then runs as a task of the
 * results thread, where it signals its receiver.
 */
public final class Request<T> implements Runnable {

  /** The heap of a request besides its command, in bytes. */
  public static final int OVERHEAD_BYTES = 400;

  /** Receives the outcome of a request. */
  public interface Receiver<T> {
    /** Receives the result, which may be null, unless there is a failure. */
    void done(@Nullable T result, @Nullable Throwable failure);

    /**
     * Returns whether a result is passed on the apply thread. That saves a hand-off, and no result
     * waits in a queue. Only for a receiver that does not run the application's subscribers.
     */
    default boolean isDirect() {
      return false;
    }

    /** Notes that the entry of a proposal is committed. Called on the Raft thread. */
    default void committed() {}

    /** Notes that the state machine has processed a proposal. Called on the apply thread. */
    default void applied() {}

    /** Returns a receiver that signals a sink on the results thread. */
    static <T> Receiver<T> of(MonoSink<T> sink) {
      return new SinkReceiver<>(sink, false);
    }
  }

  /** A receiver that signals a sink. */
  public record SinkReceiver<T>(MonoSink<T> sink, boolean isDirect) implements Receiver<T> {
    @Override
    public void done(@Nullable T result, @Nullable Throwable failure) {
      if (failure == null) {
        sink.success(result);
      } else {
        sink.error(failure);
      }
    }
  }

  // An abandoned request stays in queues until a tick. It must not retain a client's bytes there.
  // A thread that misses their replacement only does some work in vain.
  private Receiver<T> receiver;
  private Supplier<? extends @Nullable T> query = () -> null;
  private final Executor results;
  private final MemoryBudget.@Nullable Share budget;
  private final long bytes;
  private final AtomicBoolean done = new AtomicBoolean();

  // Written by the thread that completes the request, before it queues the task.
  private @Nullable T result;
  private @Nullable Throwable failure;

  // Accessed on the Raft thread.
  private long deadline;
  private boolean indeterminate;

  /** Creates a request that returns its bytes to the budget, if there is one, when it is done. */
  public Request(
      Receiver<T> receiver, Executor results, MemoryBudget.@Nullable Share budget, long bytes) {
    this.receiver = receiver;
    this.results = results;
    this.budget = budget;
    this.bytes = bytes;
  }

  public Receiver<T> receiver() {
    return receiver;
  }

  /** Sets what a read runs on the apply thread, and returns this request. */
  public Request<T> withQuery(Supplier<? extends @Nullable T> function) {
    query = function;
    return this;
  }

  /** Completes with the result of the query, or with what it throws. */
  public void runQuery() {
    try {
      complete(query.get());
    } catch (Throwable e) {
      fail(e);
    }
  }

  public long deadline() {
    return deadline;
  }

  public void setDeadline(long nanos) {
    deadline = nanos;
  }

  public boolean isIndeterminate() {
    return indeterminate;
  }

  /** Notes that the request may take effect from now on, even if it fails. */
  public void markIndeterminate() {
    indeterminate = true;
  }

  public boolean isDone() {
    return done.get();
  }

  public void complete(@Nullable T value) {
    finish(value, null);
  }

  public void fail(Throwable cause) {
    finish(null, cause);
  }

  /** Fails with what the Raft thread knows about the request's effect. */
  public void fail(RequestException.Reason reason, String message, @Nullable Throwable cause) {
    if (!isDone()) {
      fail(new RequestException(reason, indeterminate, message, cause));
    }
  }

  /** Marks the request as done without a signal, once its subscriber has cancelled. */
  public void abandon() {
    if (markDone()) {
      release();
      receiver = (none, cause) -> {};
      query = () -> null;
    }
  }

  /** Completes with a result, unless there is a cause of failure. */
  public void finish(@Nullable T value, @Nullable Throwable cause) {
    if (markDone()) {
      result = value;
      failure = cause;
      if (cause == null && receiver.isDirect()) {
        run();
      } else {
        results.execute(this);
      }
    }
  }

  private boolean markDone() {
    return done.compareAndSet(false, true);
  }

  @Override
  public void run() {
    // A result that waits for a slow subscriber still counts towards the memory budget.
    release();
    receiver.done(result, failure);
  }

  private void release() {
    if (budget != null) {
      budget.release(bytes);
    }
  }
}
