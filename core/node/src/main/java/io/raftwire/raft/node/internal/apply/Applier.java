// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.proto.LeaderEntry;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.runtime.ApplyPace;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.session.LocalCommand;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.internal.time.ReplicatedTime;
import io.raftwire.raft.node.internal.time.Timekeeper;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raft.node.spi.RaftEntryListener;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * The only caller of the state machine, on one apply thread at a time. It works through a queue of
 * committed entries, snapshots to take and snapshots to install, and publishes how far it has got.
 * After an error it calls nothing but {@code close}.
 */
public final class Applier<C, R extends @Nullable Object> implements Timekeeper.AppliedTime {

  private static final Logger log = LoggerFactory.getLogger(Applier.class);

  // In a long batch, the clock is read once per this many commands, and after a tick.
  private static final int CLOCK_STRIDE = 16;

  /** The threads that run the state machine, its snapshot writers, and the subscribers. */
  public record Threads(ElasticPool apply, Executor snapshot, Executor subscriptions) {}

  /** A captured state; without a writer, the state machine was synced instead. */
  public record Capture(
      Supplier<ByteString> header, StateMachine.@Nullable SnapshotWriter writer) {}

  /** The refusal of a release that would apply commands differently from the other members. */
  private static final class UnknownRulesException extends RaftwireException {
    private static final long serialVersionUID = 1;

    UnknownRulesException(int known, int inForce) {
      super(
          "the state machine has the rules version %d (expected: at least %d, which is in force); start a release that has those rules"
              .formatted(known, inForce));
    }
  }

  private final NodeContext node;
  private final StateMachine<C, R> machine;
  private final SessionBudget budget;
  private final ApplyPace.Meter pace;
  private final Consumer<Throwable> onFailure;
  private final Effects effects = new Effects();
  private final AppliedFeed<C, R> feed;
  private final FeedPages pages;
  private final ApplyThread thread;
  private final StateFiles files;
  private final Calls<C, R> calls;
  private final StateCheck check;
  private volatile int knownRules;
  private volatile long appliedPosition;
  private volatile long appliedCount;
  private volatile long deadlineMillis = Long.MAX_VALUE;
  private volatile boolean ticked;

  // Accessed on the apply thread. The commands that were applied before another one of their entry.
  private long sharedCommands;
  // The item that the state machine is processing, or 0 between two items.
  private long currentPosition;
  private boolean failed;

  public Applier(
      NodeContext node,
      Threads threads,
      SessionBudget budget,
      ApplyPace pace,
      boolean hasSessions,
      UserCode<C, R> application,
      Mono<Void> terminated,
      Consumer<Throwable> onFailure) {
    this.node = node;
    this.machine = application.machine();
    this.budget = budget;
    this.pace = pace.meter(node.group());
    this.onFailure = onFailure;
    this.pages = new FeedPages(node, effects, onFailure);
    this.feed =
        new AppliedFeed<>(
            effects,
            pages::nextEntries,
            node.settings().groupBytes(),
            threads.subscriptions(),
            terminated);
    this.check = new StateCheck(node, machine);
    this.thread = new ApplyThread(node, threads.apply(), pages, check, this::fail);
    this.files = new StateFiles(node, machine, thread, threads.snapshot());
    this.calls = new Calls<>(node, application, budget, hasSessions, feed, pages, check);
  }

  // ---- recovery, on the apply thread

  /** Opens a durable state machine and returns its applied position; 0 for any other. */
  public long open(Path directory) throws Exception {
    return files.open(directory);
  }

  /** Takes part in comparisons and in changes of the rules, which a foreign cluster lacks. */
  public void joinComparisons(SnapshotDirectory snapshots) throws IOException {
    knownRules = machine.rulesVersion();
    Arguments.check(knownRules >= 0, "rulesVersion", knownRules, "at least 0");
    check.open(snapshots);
  }

  /** Loads a snapshot's sessions, and returns the position of its last command. */
  public long loadHeader(SnapshotDirectory snapshots, long index) throws IOException {
    return loadHeader(snapshots, index, 1);
  }

  private long loadHeader(SnapshotDirectory snapshots, long index, long firstEntry)
      throws IOException {
    SnapshotHeader header = SnapshotHeaders.parse(snapshots.header(index));
    followRules(header.getRulesVersion());
    effects.load(index, header.getEffects(), firstEntry);
    long lastCommand = calls.load(header, index);
    check.load(header, lastCommand);
    return lastCommand;
  }

  public void restore(SnapshotDirectory snapshots, long index) throws Exception {
    files.restore(snapshots, index);
  }

  /** Makes the store of a durable state machine durable. */
  public void sync() throws Exception {
    files.sync();
  }

  /** Notes that the cluster's log begins after an index, with the initial state. */
  public void beginAfter(long index) {
    effects.beginAfter(Positions.of(index));
  }

  /** Continues after a snapshot, and skips the commands that the state machine has stored. */
  public void resumeAfter(long snapshotIndex, long stored, Skips skipped) throws IOException {
    check.restored(stored);
    calls.omit(stored, skipped);
    appliedPosition = Positions.of(snapshotIndex);
    appliedCount = snapshotIndex;
    // A force has replayed the log before, and Raft's counts do not include those commands.
    sharedCommands = 0;
    effects.resetCounts();
    node.probe("STORE_WITHIN_ENTRY", stored % Positions.PER_ENTRY != 0);
    // After a crash, it is not known which of the store's further commands were rejected.
    if (stored > appliedPosition) {
      effects.startAfter(stored);
    }
    pages.skipTo(appliedPosition);
  }

  // ---- from any thread; callbacks run on the apply thread

  public boolean isDurable() {
    return files.isDurable();
  }

  public AppliedFeed<C, R> feed() {
    return feed;
  }

  /** Returns the index with which the cluster's log has begun. */
  public long firstIndex() {
    return effects.entryOf(1);
  }

  public FeedPages pages() {
    return pages;
  }

  /** Returns the last command that was skipped; it changes before the applied index does. */
  public long skippedPosition() {
    return calls.skippedPosition();
  }

  public Watches watches() {
    return thread.watches;
  }

  public StateCheck check() {
    return check;
  }

  /** Returns the latest version of the rules that the state machine has. */
  public int knownRules() {
    return knownRules;
  }

  /** Returns the version of the rules in force; it changes before the applied index does. */
  public int rulesInForce() {
    return calls.rulesVersion();
  }

  public SessionBudget budget() {
    return budget;
  }

  /** Returns whether a caller's session is open. Only within a query. */
  public boolean hasSession(long id) {
    return calls.sessions().callers().isOpen(id);
  }

  /** Returns the time; it changes before the applied index does. */
  @Override
  public ReplicatedTime time() {
    return calls.time;
  }

  /** Returns when the next deadline is due or a session expires, or {@link Long#MAX_VALUE}. */
  @Override
  public long deadlineMillis() {
    return deadlineMillis;
  }

  /** Returns the last entry whose commands are all applied. */
  @Override
  public long appliedIndex() {
    return appliedPosition / Positions.PER_ENTRY;
  }

  /** Returns the position that covers all results so far. It may be within an entry. */
  public long appliedPosition() {
    return appliedPosition;
  }

  /** Returns the position of the state. During a replay, a store may be ahead of the results. */
  public long statePosition() {
    return Math.max(appliedPosition, calls.storedPosition());
  }

  /** Returns the applied index that a log with an entry for each command would have. */
  public long appliedCount() {
    return appliedCount;
  }

  /** Returns a count that changes with each unit of work, or -1 if there is no work. */
  public long progress() {
    return thread.progress();
  }

  /** Applies entries, and calls back after each slice with whether all are applied. */
  public void apply(List<Item> items, Consumer<Boolean> onProgress) {
    for (Item item : items) {
      if (item instanceof Item.OfLeader entry) {
        check.expect(entry);
      }
    }
    Iterator<Item> remaining = items.iterator();
    thread.submit(
        () -> {
          if (applySlice(remaining)) {
            onProgress.accept(!remaining.hasNext());
          }
          return !remaining.hasNext();
        });
  }

  /** Replaces the state with the leader's snapshot. */
  public void install(SnapshotDirectory snapshots, long index, Runnable onInstalled) {
    thread.submit(
        () -> {
          Isolation.clearInterrupt();
          feed.skip(appliedPosition + 1);
          node.probe("WATCH_AFTER_SNAPSHOT", !thread.watches.isEmpty());
          loadHeader(snapshots, index, index + 1);
          restore(snapshots, index);
          check.restored(0);
          reached(Positions.of(index));
          pages.skipTo(appliedPosition);
          onInstalled.run();
          return true;
        });
  }

  /**
   * Captures the state after the entries submitted so far.
   *
   * @param onCaptured returns the task for a snapshot thread, which must close the writer
   */
  public void capture(
      boolean withData, Function<Capture, Runnable> onCaptured, Consumer<Exception> onError) {
    thread.submit(
        () -> {
          files.sync();
          Supplier<ByteString> header = captureHeader();
          InterruptibleWriter writer;
          try {
            writer = withData ? files.capture() : null;
          } catch (Exception e) {
            onError.accept(e);
            return true;
          }
          files.write(writer, onCaptured.apply(new Capture(header, writer)));
          return true;
        });
  }

  private Supplier<ByteString> captureHeader() {
    SnapshotHeader.Builder header =
        SnapshotHeader.newBuilder().setEffects(effects.capture(appliedIndex(), time().applied()));
    check.capture(header);
    Supplier<ByteString> encoded = calls.capture(header);
    int rules = rulesInForce();
    return () -> SnapshotHeaders.frame(encoded.get(), rules);
  }

  /** Runs the queries of some requests between two commands. */
  public void read(List<Request<?>> requests) {
    thread.read(requests);
  }

  public void findResult(Request<OutcomeRecord> request, ByteString requestId, ByteString digest) {
    request.withQuery(() -> calls.sessions().find(requestId, digest).toRecord().build());
    read(List.of(request));
  }

  /** Resolves the commands that the sessions know; the others have not been applied so far. */
  public void findOutcomes(List<? extends LocalCommand> commands, Runnable onDone) {
    thread.submit(
        () -> {
          commands.forEach(calls::findOutcome);
          onDone.run();
          return true;
        });
  }

  /**
   * Keeps a hanging state machine from accumulating reads, and from holding back earlier results.
   */
  public void tick() {
    ticked = true;
    thread.release();
  }

  /** Stops after the current call of the state machine. */
  public void halt() {
    thread.halt();
  }

  /** Drops the queued work, and closes the state machine; see {@link StateFiles#close}. */
  public Mono<Void> close(boolean clean, Supplier<Closeable> retain) {
    budget.close();
    return Mono.fromRunnable(thread::release)
        .doOnSuccess(released -> thread.execute(thread::clear))
        .then(files.close(() -> clean && !failed, retain));
  }

  // ---- on the apply thread

  private void fail(Throwable cause) {
    failed = true;
    String place =
        currentPosition != 0
            ? "at position %d, in the entry at index %d"
                .formatted(currentPosition, Positions.entryIndex(currentPosition))
            : "after position " + appliedPosition;
    String remedy = calls.failed();
    onFailure.accept(
        cause instanceof StateFiles.RestoreException
                || cause instanceof UnknownRulesException
                || (cause instanceof CorruptedDataException && currentPosition == 0)
            ? cause
            : new RaftwireException(
                "the state machine failed " + place + ": " + Termination.describe(cause) + remedy,
                cause));
  }

  /** Applies some items, and returns whether there was at least one. */
  private boolean applySlice(Iterator<Item> items) throws Exception {
    long start = node.now();
    long deadline = start + ApplyThread.SLICE_NANOS;
    long position = 0;
    long changed = 0;
    int applied = 0;
    // No time passes in a simulation, so this limit ends its slices within an entry.
    int left = node.limit("slice", Integer.MAX_VALUE);
    ticked = false;
    while (left-- > 0
        && items.hasNext()
        && !thread.isHalted()
        && (position == 0 || !isSliceOver(applied, deadline))) {
      Item item = items.next();
      position = item.position();
      currentPosition = position;
      switch (item) {
        case Item.Command command -> {
          calls.apply(command);
          changed = position;
          applied++;
          sharedCommands = effects.passed(position);
        }
        case Item.Deadline due -> changed = calls.fire(due) ? position : changed;
        case Item.OfLeader entry -> apply(entry);
        case Item.RaftEntry other -> {
          if (position > calls.storedPosition() && machine instanceof RaftEntryListener listener) {
            listener.onRaftEntry(other.entry(), other.members());
          }
          calls.afterFlush.add(other.onApplied());
        }
      }
    }
    currentPosition = 0;
    if (position == 0) {
      return false;
    }
    machine.flush();
    if (changed != 0) {
      check.changed(changed);
    }
    // The catalog's commands say nothing about the application's.
    if (applied > 0 && node.group() >= 0) {
      pace.applied(applied, node.now() - start);
    }
    reached(position);
    pages.publish(position);
    thread.progressed();
    if (!calls.afterFlush.isEmpty()) {
      thread.completeTogether(() -> calls.afterFlush.forEach(Runnable::run));
      calls.afterFlush.clear();
    }
    return true;
  }

  private void apply(Item.OfLeader item) throws Exception {
    time().advance(Timestamps.read(item.entry().getData()));
    LeaderEntry content = item.content();
    switch (content.getKindCase()) {
      case START -> check.start(item.position(), calls.storedPosition());
      case VERDICT -> check.conclude(content.getVerdict(), item.position(), time().applied());
      case RULES_VERSION -> followRules(Math.max(rulesInForce(), content.getRulesVersion()));
      case KIND_NOT_SET -> {}
    }
  }

  private void followRules(int version) {
    if (version > knownRules) {
      throw new UnknownRulesException(knownRules, version);
    } else if (version > rulesInForce()) {
      log.atLevel(node.routine()).log("{}: the rules of version {} are in force", node, version);
    }
    calls.setRulesVersion(version);
    effects.setRulesVersion(version);
  }

  // Reading the clock takes as long as a cheap command. Without the tick, slow commands that follow
  // cheap ones would hold back the results, and the state machine would seem to hang.
  private boolean isSliceOver(int applied, long deadline) {
    boolean readsClock = applied < CLOCK_STRIDE || applied % CLOCK_STRIDE == 0 || ticked;
    return readsClock && node.now() - deadline >= 0;
  }

  // The deadline is published first, so that the leader never sees one that has fired already.
  private void reached(long position) throws Exception {
    deadlineMillis = calls.deadlineMillis();
    budget.charge(calls.sessions());
    appliedPosition = position;
    appliedCount = appliedIndex() + sharedCommands;
    thread.watches.changed();
    // This is repeated, since a subscriber may have passed its own check just before.
    RequestException refusal = check.refusal(false);
    if (refusal != null) {
      thread.watches.fail(refusal);
      feed.fail(refusal);
    }
  }
}
