// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import com.google.protobuf.ByteString;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.CommandEntry.Header;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.MonoSink;

/**
 * The commands of this member, from their subscription to their result. Except for {@link
 * #callsOf}, only the driver's tasks use this class.
 */
final class CommandQueue<R> {

  // A leader drops forwarded proposals when its queue is full, in bytes or in messages. The second
  // number counts for a small entry, so that at most 256 are in flight.
  private static final long MAX_INFLIGHT_BYTES = 4 << 20;
  private static final long MIN_ENTRY_BYTES = 16 << 10;
  private static final long MAX_BACKOFF_TICKS = 10;

  /** One subscription. It is disposed when it no longer waits for a result. */
  static final class Call<R> implements Disposable {
    private final ByteString command;
    private final MonoSink<R> sink;
    private long deadline;
    private @Nullable R result;
    private boolean completed;
    private volatile boolean disposed;

    Call(ByteString command, MonoSink<R> sink) {
      this.command = command;
      this.sink = sink;
    }

    void complete(@Nullable R value) {
      result = value;
      completed = true;
    }

    @Override
    public void dispose() {
      disposed = true;
    }
  }

  /** The calls that share an entry. */
  private static final class Batch<R> {
    final List<Call<R>> calls = new ArrayList<>();
    final long term;
    // The commit index at the proposal, which precedes the entry.
    final long commit;
    long bytes = CommandEntry.HEADER_BYTES;
    ByteString data = ByteString.EMPTY;
    boolean mayBeLost;
    long resendAt;
    long backoff = 1;
    boolean mayBeInSnapshot;

    Batch(HardState state) {
      term = state.getTerm();
      commit = state.getCommit();
    }
  }

  private final long maxEntryBytes;
  private final long timeoutTicks;
  private final TaskQueue results;
  // In the order of the deadlines.
  private final Deque<Call<R>> waiting = new ArrayDeque<>();
  // Without this number, an entry from before a restart could complete a new call.
  private final long proposer = ThreadLocalRandom.current().nextLong();
  // By their sequence numbers, in ascending order.
  private final Map<Long, Batch<R>> proposed = Collections.synchronizedMap(new LinkedHashMap<>());
  private long sequence;
  private long inflightBytes;
  private long appliedTerm;
  private long now;
  private @Nullable Throwable stopped;

  CommandQueue(long maxEntryBytes, long timeoutTicks, TaskQueue results) {
    this.maxEntryBytes = maxEntryBytes;
    this.timeoutTicks = timeoutTicks;
    this.results = results;
  }

  void add(Call<R> call) {
    call.deadline = now + timeoutTicks;
    waiting.add(call);
    if (stopped != null) {
      fail(stopped);
    }
  }

  /** Proposes one entry with at most this many commands, and returns whether it has. */
  boolean admit(RawNode node, HardState state, long maxCommands) {
    while (!waiting.isEmpty() && waiting.getFirst().disposed) {
      waiting.removeFirst();
    }
    if (waiting.isEmpty() || inflightBytes >= MAX_INFLIGHT_BYTES) {
      return false;
    }
    Batch<R> batch = new Batch<>(state);
    List<ByteString> commands = new ArrayList<>();
    for (Call<R> call : waiting) {
      long bytes = batch.bytes + CommandEntry.BYTES_PER_COMMAND + call.command.size();
      boolean fits = !call.disposed && bytes <= maxEntryBytes && commands.size() < maxCommands;
      if (!fits && !commands.isEmpty()) {
        break;
      }
      batch.bytes = bytes;
      batch.calls.add(call);
      commands.add(call.command);
    }
    long oldest = proposed.isEmpty() ? sequence : proposed.keySet().iterator().next();
    batch.data = CommandEntry.encode(new Header(batch.term, proposer, sequence, oldest), commands);
    if (node.propose(batch.data).isDropped()) {
      return false;
    }
    batch.calls.forEach(call -> waiting.removeFirst());
    batch.bytes = Math.max(batch.bytes, MIN_ENTRY_BYTES);
    inflightBytes += batch.bytes;
    proposed.put(sequence++, batch);
    return true;
  }

  /** Notes that the connection to the leader may have lost any entry in flight. */
  void connectionLost() {
    proposed.values().forEach(batch -> batch.mayBeLost = true);
  }

  /** Notes that the transport has refused an entry. */
  void dropped(Entry entry) {
    Batch<R> batch = batchOf(entry);
    if (batch != null) {
      batch.mayBeLost = true;
    }
  }

  /**
   * Forwards the entries of this term again that may be lost. A leader must not call this, because
   * its own entries bypass the {@link DuplicateFilter}.
   */
  void resend(RawNode node, long term) {
    for (Batch<R> batch : proposed.values()) {
      if (batch.mayBeLost
          && batch.term == term
          && now >= batch.resendAt
          && !node.propose(batch.data).isDropped()) {
        batch.mayBeLost = false;
        // Each failed POST to an overloaded leader would otherwise repeat all entries in flight.
        batch.resendAt = now + batch.backoff;
        batch.backoff = Math.min(2 * batch.backoff, MAX_BACKOFF_TICKS);
      }
    }
  }

  private @Nullable Batch<R> batchOf(Entry entry) {
    Header header = CommandEntry.header(entry);
    return header.proposer() == proposer ? proposed.get(header.sequence()) : null;
  }

  /** Returns the calls of an entry, or none if they are not this member's. From any thread. */
  List<Call<R>> callsOf(Entry entry) {
    Batch<R> batch = batchOf(entry);
    return batch == null ? List.of() : batch.calls;
  }

  /** Signals the results of a call of the apply stage, and repeats what it proves to be lost. */
  void applied(Committed work) {
    for (Entry entry : work.commands()) {
      Batch<R> batch = CommandEntry.count(entry) > 0 ? batchOf(entry) : null;
      if (batch != null) {
        proposed.remove(CommandEntry.header(entry).sequence());
        inflightBytes -= batch.bytes;
        batch.calls.forEach(this::signal);
      }
    }
    if (work.isSnapshot()) {
      for (Batch<R> batch : proposed.values()) {
        batch.mayBeInSnapshot |= batch.term <= work.term() && batch.commit < work.index();
        // An entry in the snapshot never completes, and would hold up the later ones.
        batch.bytes = 0;
      }
      inflightBytes = 0;
    }
    if (work.term() > appliedTerm) {
      appliedTerm = work.term();
      remove(batch -> batch.term < appliedTerm, this::repeat);
      List<Call<R>> all = new ArrayList<>(waiting);
      all.sort(Comparator.comparingLong(call -> call.deadline));
      waiting.clear();
      waiting.addAll(all);
    }
    // One start for all results lets the callers' next commands share an entry.
    results.start();
  }

  private void signal(Call<R> call) {
    if (!call.completed) {
      fail(call, "the apply stage has set no result for the command", true, null);
    } else if (!call.disposed) {
      results.executeLater(() -> call.sink.success(call.result));
    }
  }

  private void repeat(Batch<R> batch) {
    if (batch.mayBeInSnapshot) {
      batch.calls.forEach(call -> fail(call, "a snapshot may include the command", true, null));
    } else {
      waiting.addAll(batch.calls);
    }
  }

  void tick() {
    now++;
    while (!waiting.isEmpty() && waiting.getFirst().deadline < now) {
      fail(
          waiting.removeFirst(),
          "the command has timed out while it waited for a leader or for capacity",
          false,
          null);
    }
    for (Batch<R> batch : proposed.values()) {
      for (int i = 0; i < batch.calls.size() && batch.calls.get(i).deadline < now; i++) {
        fail(batch.calls.get(i), "the command has timed out", true, null);
      }
    }
    remove(batch -> batch.calls.get(batch.calls.size() - 1).deadline < now, batch -> {});
  }

  void fail(Throwable cause) {
    stopped = cause;
    String reason = "the driver has terminated before the command's result";
    remove(batch -> true, batch -> batch.calls.forEach(call -> fail(call, reason, true, cause)));
    waiting.forEach(call -> fail(call, reason, false, cause));
    waiting.clear();
  }

  private void remove(Predicate<Batch<R>> condition, Consumer<Batch<R>> action) {
    for (var batch : List.copyOf(proposed.entrySet())) {
      if (condition.test(batch.getValue())) {
        proposed.remove(batch.getKey());
        inflightBytes -= batch.getValue().bytes;
        action.accept(batch.getValue());
      }
    }
  }

  private void fail(Call<R> call, String reason, boolean indeterminate, @Nullable Throwable cause) {
    if (!call.disposed) {
      call.dispose();
      results.execute(
          () -> call.sink.error(new CommandFailedException(reason, indeterminate, cause)));
    }
  }
}
