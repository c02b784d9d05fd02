// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import com.google.protobuf.ByteString;
import io.raftwire.raft.driver.CommandFailedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** The commands that have had no effect yet, and wait for a leader or for capacity. */
final class WaitingCommands<R> {

  // The node's memory budget has the same default.
  private static final long MAX_BYTES = Math.min(192L << 20, Runtime.getRuntime().maxMemory() / 8);

  // About the heap of a call and its subscriber.
  private static final int OVERHEAD_BYTES = 400;

  private final DriverThreads threads;
  private final BoundTransport transport;
  private final int headerBytes;
  private final long timeoutTicks;
  private final Deque<CommandCall<R>> calls = new ArrayDeque<>();
  private long bytes;
  private long now;
  private @Nullable Supplier<Throwable> refusal;

  /**
   * Creates an empty queue.
   *
   * @param headerBytes what an entry with one command has besides that
   */
  WaitingCommands(
      DriverThreads threads, BoundTransport transport, int headerBytes, long timeoutTicks) {
    this.threads = threads;
    this.transport = transport;
    this.headerBytes = headerBytes;
    this.timeoutTicks = timeoutTicks;
  }

  /**
   * Returns the {@code Mono} of one call. From any thread.
   *
   * @param validate runs at each subscription, and throws to refuse the command
   */
  Mono<R> propose(ByteString command, Runnable validate) {
    CommandCall<R> call = new CommandCall<>(command, threads.results);
    return Mono.create(
        sink -> {
          transport.checkSize(command.size(), headerBytes);
          validate.run();
          threads.tasks.execute(() -> subscribe(call, sink));
          // The next tick removes the call, so that a cancellation needs no search.
          sink.onCancel(() -> threads.tasks.execute(() -> call.leave(sink)));
        });
  }

  private void subscribe(CommandCall<R> call, MonoSink<R> subscriber) {
    boolean isNew = call.join(subscriber);
    if (isNew || call.deadline < now) {
      call.deadline = nextDeadline();
    }
    if (!isNew) {
      return;
    }
    if (refusal != null) {
      call.refuse(refusal);
    } else if (!calls.isEmpty() && bytes + heapOf(call) > MAX_BYTES) {
      call.refuse(
          definite(
              "the commands that wait have reached their limit of " + MAX_BYTES + " bytes", null));
    } else {
      calls.add(call);
      bytes += heapOf(call);
    }
  }

  private static long heapOf(CommandCall<?> call) {
    return (long) call.command.size() + OVERHEAD_BYTES;
  }

  /**
   * Returns the first commands, without removing them. A single one may exceed the limit in bytes.
   */
  List<CommandCall<R>> next(long maxCommands, long maxBytes, int bytesPerCommand) {
    while (!calls.isEmpty() && withdraws(calls.getFirst())) {
      bytes -= heapOf(calls.removeFirst());
    }
    List<CommandCall<R>> batch = new ArrayList<>();
    long size = 0;
    for (CommandCall<R> call : calls) {
      size += bytesPerCommand + call.command.size();
      if (batch.size() >= maxCommands
          || !call.isAwaited()
          || (size > maxBytes && !batch.isEmpty())) {
        break;
      }
      batch.add(call);
    }
    return batch;
  }

  /** Removes the commands that {@link #next} has returned. */
  void remove(List<CommandCall<R>> batch) {
    batch.forEach(call -> bytes -= heapOf(calls.removeFirst()));
    if (calls.isEmpty() && bytes != 0) {
      throw new IllegalStateException("bytes of no waiting command: " + bytes);
    }
  }

  /** Puts commands first whose entries are certainly lost. */
  void repeat(List<CommandCall<R>> lost) {
    for (int i = lost.size() - 1; i >= 0; i--) {
      calls.addFirst(lost.get(i));
      bytes += heapOf(lost.get(i));
    }
  }

  /** Withdraws a call that has no subscriber or cannot be proposed, and returns whether it has. */
  private boolean withdraws(CommandCall<R> call) {
    if (!call.isAwaited()) {
      call.withdraw();
    } else if (call.deadline < now) {
      call.refuse(
          definite("the command has timed out while it waited for a leader or for capacity", null));
    } else {
      try {
        // A member may have connected, and stated its limit, while the command waited.
        transport.checkSize(call.command.size(), headerBytes);
        return false;
      } catch (IllegalArgumentException e) {
        call.refuse(() -> e);
      }
    }
    return true;
  }

  void tick() {
    now++;
    calls.removeIf(this::withdraws);
    bytes = calls.stream().mapToLong(WaitingCommands::heapOf).sum();
  }

  /** Returns the number of ticks so far. */
  long now() {
    return now;
  }

  /** Returns the last tick of a timeout that starts now. */
  long nextDeadline() {
    return now + timeoutTicks;
  }

  /** Refuses the present and all later commands. */
  void fail(Supplier<Throwable> cause) {
    refusal = cause;
    calls.forEach(call -> call.refuse(cause));
    calls.clear();
    bytes = 0;
  }

  static Supplier<Throwable> definite(String reason, @Nullable Throwable cause) {
    return () -> new CommandFailedException(reason, false, cause);
  }
}
