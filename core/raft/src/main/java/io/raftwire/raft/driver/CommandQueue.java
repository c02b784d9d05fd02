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
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/**
 * The commands of this member, from their first subscription to their outcome. Except for {@link
 * #callsOf}, only the driver's tasks use this class.
 *
 * <p>An entry stays in flight until its fate is known, even after its commands have timed out. So a
 * later subscriber gets the result, or proposes the command again once it is certainly lost. A
 * later term proves that. Within the term, a follower sends a <i>tombstone</i>: an entry with the
 * same header and no commands. The {@link DuplicateFilter} admits only one of the two.
 */
final class CommandQueue<R> {

  // A leader drops forwarded proposals when its queue is full, in bytes or in messages. The second
  // number counts for a small entry, so that at most 256 are in flight.
  private static final long MAX_INFLIGHT_BYTES = 4 << 20;
  private static final long MIN_ENTRY_BYTES = 16 << 10;
  private static final long MAX_BACKOFF_TICKS = 10;

  /** One call of {@link Commands#propose}. */
  static final class Call<R> extends SharedProposal<R> {
    private final ByteString command;
    // That of the present subscribers.
    private long deadline;
    private @Nullable R result;
    private boolean completed;

    private Call(ByteString command, Executor signals) {
      super(signals);
      this.command = command;
    }

    void complete(@Nullable R value) {
      result = value;
      completed = true;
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
    long deadline;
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
  // One start for many results lets the callers' next commands share an entry.
  private final Executor signals;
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
    this.signals = results::executeLater;
  }

  /** Returns a call without a subscriber. From any thread. */
  Call<R> newCall(ByteString command) {
    return new Call<>(command, signals);
  }

  void subscribe(Call<R> call, MonoSink<R> subscriber) {
    boolean queued = call.join(subscriber);
    if (queued || call.deadline < now) {
      call.deadline = now + timeoutTicks;
    }
    if (queued) {
      waiting.add(call);
      if (stopped != null) {
        fail(stopped);
      }
    } else {
      results.start();
    }
  }

  /** Proposes one entry with at most this many commands, and returns whether it has. */
  boolean admit(RawNode node, HardState state, long maxCommands) {
    while (!waiting.isEmpty() && !waiting.getFirst().isAwaited()) {
      waiting.removeFirst().withdraw();
    }
    if (waiting.isEmpty() || inflightBytes >= MAX_INFLIGHT_BYTES) {
      return false;
    }
    Batch<R> batch = new Batch<>(state);
    List<ByteString> commands = new ArrayList<>();
    for (Call<R> call : waiting) {
      long bytes = batch.bytes + CommandEntry.BYTES_PER_COMMAND + call.command.size();
      boolean fits = call.isAwaited() && bytes <= maxEntryBytes && commands.size() < maxCommands;
      if (!fits && !commands.isEmpty()) {
        break;
      }
      batch.bytes = bytes;
      batch.deadline = call.deadline;
      batch.calls.add(call);
      commands.add(call.command);
    }
    batch.data = encode(batch, sequence, commands);
    if (node.propose(batch.data).isDropped()) {
      return false;
    }
    batch.calls.forEach(call -> waiting.removeFirst());
    batch.bytes = Math.max(batch.bytes, MIN_ENTRY_BYTES);
    inflightBytes += batch.bytes;
    proposed.put(sequence++, batch);
    return true;
  }

  private ByteString encode(Batch<R> batch, long number, List<ByteString> commands) {
    long oldest = proposed.isEmpty() ? number : proposed.keySet().iterator().next();
    return CommandEntry.encode(new Header(batch.term, proposer, number, oldest), commands);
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
    List<Call<R>> lost = new ArrayList<>();
    for (Entry entry : work.commands()) {
      Batch<R> batch = batchOf(entry);
      if (batch != null && batch.term == entry.getTerm()) {
        proposed.remove(CommandEntry.header(entry).sequence());
        inflightBytes -= batch.bytes;
        boolean isTombstone = CommandEntry.count(entry) == 0;
        batch.calls.forEach(isTombstone ? lost::add : this::settle);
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
      remove(batch -> batch.term < appliedTerm && batch.mayBeInSnapshot, this::loseInSnapshot);
      remove(batch -> batch.term < appliedTerm, batch -> lost.addAll(batch.calls));
    }
    if (!lost.isEmpty()) {
      repeat(lost);
    }
    results.start();
  }

  private void settle(Call<R> call) {
    call.settle(
        call.completed
            ? subscriber -> subscriber.success(call.result)
            : failure("the apply stage has set no result for the command", true, null));
  }

  private void loseInSnapshot(Batch<R> batch) {
    batch.calls.forEach(
        call -> call.settle(failure("a snapshot may include the command", true, null)));
  }

  private void repeat(List<Call<R>> lost) {
    List<Call<R>> all = new ArrayList<>(waiting);
    for (Call<R> call : lost) {
      if (call.isAwaited()) {
        all.add(call);
      } else {
        call.withdraw();
      }
    }
    all.sort(Comparator.comparingLong(call -> call.deadline));
    waiting.clear();
    waiting.addAll(all);
  }

  void tick() {
    now++;
    while (!waiting.isEmpty() && waiting.getFirst().deadline < now) {
      String reason = "the command has timed out while it waited for a leader or for capacity";
      refuse(waiting.removeFirst(), reason, null);
    }
    remove(batch -> batch.deadline < now && batch.mayBeInSnapshot, this::loseInSnapshot);
    proposed.forEach(this::expire);
    results.start();
  }

  private void expire(long number, Batch<R> batch) {
    for (Call<R> call : batch.calls) {
      if (call.deadline < now) {
        call.signal(failure("the command has timed out", true, null));
      }
    }
    // A tombstone may be lost without a report too, so it is repeated after each further timeout.
    if (batch.deadline < now) {
      batch.deadline = now + timeoutTicks;
      batch.data = encode(batch, number, List.of());
      batch.mayBeLost = true;
    }
  }

  void fail(Throwable cause) {
    stopped = cause;
    String reason = "the driver has terminated before the command's result";
    Consumer<MonoSink<R>> unknown = failure(reason, true, cause);
    remove(batch -> true, batch -> batch.calls.forEach(call -> call.settle(unknown)));
    waiting.forEach(call -> refuse(call, reason, cause));
    waiting.clear();
    results.start();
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

  private void refuse(Call<R> call, String reason, @Nullable Throwable cause) {
    call.withdraw();
    call.signal(failure(reason, false, cause));
  }

  private Consumer<MonoSink<R>> failure(
      String reason, boolean indeterminate, @Nullable Throwable cause) {
    return subscriber -> subscriber.error(new CommandFailedException(reason, indeterminate, cause));
  }
}
