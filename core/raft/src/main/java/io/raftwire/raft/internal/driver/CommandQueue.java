// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static io.raftwire.raft.internal.driver.CommandCall.unknown;
import static io.raftwire.raft.internal.driver.CommandEntry.BYTES_PER_COMMAND;
import static io.raftwire.raft.internal.driver.CommandEntry.HEADER_BYTES;

import com.google.protobuf.ByteString;
import io.raftwire.internal.Wakeups;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.Command;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.UpgradeRequiredException;
import io.raftwire.raft.internal.driver.CommandEntry.Header;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The commands of {@link Commands}, from their first subscription to their outcome.
 *
 * <p>An entry stays in flight until its fate is known, even after its commands have timed out. So a
 * later subscriber gets the result, or proposes the command again once it is certainly lost. A
 * later term proves that. Within the term, a follower sends a <i>tombstone</i>: an entry with the
 * same header and no commands. The {@link DuplicateFilter} admits only one of the two.
 */
public final class CommandQueue<R> implements EntryQueue {

  // A leader drops forwarded proposals when its queue is full, in bytes or in messages. The second
  // number counts for a small entry, so that at most 256 are in flight.
  private static final long MAX_INFLIGHT_BYTES = 4 << 20;
  private static final long MIN_ENTRY_BYTES = 16 << 10;
  private static final long MAX_BACKOFF_TICKS = 10;

  /** The calls that share an entry. */
  private static final class Batch<R> {
    final List<CommandCall<R>> calls;
    final long term;
    // The commit index at the proposal, which precedes the entry.
    final long commit;
    long bytes;
    ByteString data = ByteString.EMPTY;
    long deadline;
    boolean mayBeLost;
    long resendAt;
    long backoff = 1;
    boolean mayBeInSnapshot;
    // Counts while this member keeps up with a leader after such a snapshot.
    long readyTicks;

    Batch(List<CommandCall<R>> calls, HardState state) {
      this.calls = calls;
      term = state.getTerm();
      commit = state.getCommit();
    }
  }

  private final RaftConfig config;
  private final WaitingCommands<R> waiting;
  private final DuplicateFilter appended = new DuplicateFilter();
  // Without this number, an entry from before a restart could complete a new call.
  private final long proposer = ThreadLocalRandom.current().nextLong();
  // By their sequence numbers, in ascending order.
  private final Map<Long, Batch<R>> proposed = Collections.synchronizedMap(new LinkedHashMap<>());
  private long sequence;
  private long inflightBytes;
  private long appliedTerm;

  CommandQueue(
      RaftConfig config, long timeoutTicks, DriverThreads threads, BoundTransport transport) {
    this.config = config;
    waiting =
        new WaitingCommands<>(threads, transport, HEADER_BYTES + BYTES_PER_COMMAND, timeoutTicks);
  }

  /** See {@link WaitingCommands#propose}. */
  public Mono<R> propose(ByteString command, Runnable validate) {
    return waiting.propose(command, validate);
  }

  @Override
  public boolean admit(RawNode node, HardState state, long maxCommands) {
    if (inflightBytes >= MAX_INFLIGHT_BYTES) {
      return false;
    }
    List<CommandCall<R>> calls =
        waiting.next(maxCommands, config.maxAppendBytes() - HEADER_BYTES, BYTES_PER_COMMAND);
    if (calls.isEmpty()) {
      return false;
    }
    Batch<R> batch = new Batch<>(calls, state);
    List<ByteString> commands = new ArrayList<>(calls.size());
    for (CommandCall<R> call : calls) {
      batch.deadline = Math.max(batch.deadline, call.deadline);
      commands.add(call.command);
    }
    batch.data = encode(batch, sequence, commands);
    if (node.propose(batch.data).isDropped()) {
      return false;
    }
    waiting.remove(calls);
    batch.bytes = Math.max(batch.data.size(), MIN_ENTRY_BYTES);
    inflightBytes += batch.bytes;
    proposed.put(sequence++, batch);
    return true;
  }

  private ByteString encode(Batch<R> batch, long number, List<ByteString> commands) {
    long oldest = proposed.isEmpty() ? number : proposed.keySet().iterator().next();
    return CommandEntry.encode(new Header(batch.term, proposer, number, oldest), commands);
  }

  @Override
  public int count(Entry entry) {
    return CommandEntry.count(entry);
  }

  @Override
  public Entry prepare(Entry entry) {
    return entry;
  }

  @Override
  public boolean isCopy(Entry forwarded) {
    return appended.contains(CommandEntry.header(forwarded));
  }

  @Override
  public void appended(Entry forwarded) {
    appended.add(CommandEntry.header(forwarded));
  }

  @Override
  public void connectionLost() {
    proposed.values().forEach(batch -> batch.mayBeLost = true);
  }

  @Override
  public void dropped(Entry entry) {
    Batch<R> batch = batchOf(entry);
    if (batch != null) {
      batch.mayBeLost = true;
    }
  }

  // A leader's own entries would bypass the DuplicateFilter.
  @Override
  public void resend(RawNode node, long term) {
    long now = waiting.now();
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

  /**
   * Returns the commands of an entry, with the callers of those that this member has proposed. From
   * any thread.
   */
  public <C> List<Command<C, R>> commandsOf(Entry entry, Function<ByteString, C> decoder) {
    Batch<R> batch = batchOf(entry);
    List<Command<C, R>> commands = new ArrayList<>();
    long position = CommandEntry.firstPosition(entry);
    for (ByteString command : CommandEntry.commands(entry)) {
      Consumer<@Nullable R> caller =
          batch == null ? result -> {} : batch.calls.get(commands.size())::complete;
      commands.add(new Command<>(entry.getIndex(), position++, decoder.apply(command), caller));
    }
    return commands;
  }

  // One wake-up for many results lets the callers' next commands share an entry.
  @Override
  public void applied(Committed work) {
    Wakeups.batch(() -> settle(work));
  }

  /** Signals the results of a call of the apply stage, and repeats what it proves to be lost. */
  private void settle(Committed work) {
    List<CommandCall<R>> lost = new ArrayList<>();
    for (Entry entry : work.commands()) {
      Batch<R> batch = batchOf(entry);
      if (batch != null && batch.term == entry.getTerm()) {
        proposed.remove(CommandEntry.header(entry).sequence());
        inflightBytes -= batch.bytes;
        boolean isTombstone = CommandEntry.count(entry) == 0;
        batch.calls.forEach(isTombstone ? lost::add : CommandCall::applied);
      }
    }
    if (work.snapshot().isPresent()) {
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
    waiting.repeat(lost);
  }

  private void loseInSnapshot(Batch<R> batch) {
    batch.calls.forEach(call -> call.settle(unknown("a snapshot may include the command", null)));
  }

  @Override
  public void tick(boolean ready) {
    waiting.tick();
    for (Batch<R> batch : proposed.values()) {
      batch.readyTicks += ready && batch.mayBeInSnapshot ? 1 : 0;
    }
    // An entry after the snapshot would have been applied by then.
    remove(batch -> batch.readyTicks > config.electionTicks(), this::loseInSnapshot);
    remove(batch -> batch.deadline < waiting.now() && batch.mayBeInSnapshot, this::loseInSnapshot);
    proposed.forEach(this::expire);
    if (inflightBytes != proposed.values().stream().mapToLong(batch -> batch.bytes).sum()) {
      throw new IllegalStateException(
          "the count of the bytes in flight is wrong: " + inflightBytes);
    }
  }

  private void expire(long number, Batch<R> batch) {
    for (CommandCall<R> call : batch.calls) {
      if (call.deadline < waiting.now()) {
        call.signal(unknown("the command has timed out", null));
      }
    }
    // A tombstone may be lost without a report too, so it is repeated after each further timeout.
    if (batch.deadline < waiting.now()) {
      batch.deadline = waiting.nextDeadline();
      batch.data = encode(batch, number, List.of());
      batch.mayBeLost = true;
    }
  }

  @Override
  public void halt(UpgradeRequiredException cause) {
    fail("this member has stopped applying until it is upgraded", cause);
  }

  @Override
  public void fail(Throwable cause) {
    fail("the driver has terminated before the command's result", cause);
  }

  private void fail(String reason, Throwable cause) {
    remove(
        batch -> true, batch -> batch.calls.forEach(call -> call.settle(unknown(reason, cause))));
    waiting.fail(WaitingCommands.definite(reason, cause));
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
}
