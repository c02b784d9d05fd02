// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.internal.Wakeups;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.internal.concurrent.SerialExecutor;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.concurrent.Blocking;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.runtime.ApplyPace;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.session.LocalCommand;
import io.raftwire.raft.node.internal.session.Outcome;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.session.Sessions;
import io.raftwire.raft.node.internal.time.ReplicatedTime;
import io.raftwire.raft.node.internal.time.Timekeeper;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.RaftEntryListener;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raftpb.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The only caller of the state machine, on one apply thread at a time. It works through a queue of
 * committed entries, snapshots to take and snapshots to install, and runs reads in between. After
 * an error it calls nothing but {@code close}.
 */
public final class Applier<C, R extends @Nullable Object> implements Timekeeper.AppliedTime {

  private static final Logger log = LoggerFactory.getLogger(Applier.class);

  // Once a batch has run for this long, its results so far are published and reads run.
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  // In a long batch, the clock is read once per this many commands, and after a tick.
  private static final int CLOCK_STRIDE = 16;

  // How long a node that stops waits for an interrupted snapshot writer.
  private static final Duration WRITER_GRACE = Duration.ofSeconds(1);

  // A power of two.
  private static final int EXPIRY_STEP_MILLIS = 1024;

  /** The member warns when the same deadline has fired this many times in a row. */
  private static final int SUSPICIOUS_FIRINGS = 100;

  // A later deadline has no representation in milliseconds.
  private static final Instant NEVER = Instant.ofEpochMilli(Long.MAX_VALUE - 1);

  /** The application's code that the applier calls. */
  public record Application<C, R extends @Nullable Object>(
      StateMachine<C, R> machine, Codec<C> commands, Codec<R> results) {}

  /** The threads that run the state machine, its snapshot writers, and the subscribers. */
  public record Threads(ElasticPool apply, Executor snapshot, Executor results) {}

  /** A committed entry, or one of its commands. */
  public sealed interface Item {
    Entry entry();

    default long position() {
      return Positions.of(entry().getIndex());
    }
  }

  /**
   * A command. Its local proposal is null if another member has proposed it. The timestamp is 0
   * unless the entry is the first of a batch.
   */
  public record Command(
      Entry entry,
      long position,
      long timestamp,
      SessionCommand envelope,
      @Nullable LocalCommand local)
      implements Item {}

  /** An entry that the leader has appended because a deadline was due, or to reset the time. */
  public record Deadline(Entry entry) implements Item {}

  /** Any other entry, with the members after it and an action for when it is applied. */
  public record RaftEntry(Entry entry, Members members, Runnable onApplied) implements Item {}

  /** A captured state; without a writer, the state machine was synced instead. */
  public record Capture(
      Supplier<ByteString> header, StateMachine.@Nullable SnapshotWriter writer) {}

  /** A failure of the state machine whose message already names the snapshot. */
  private static final class RestoreException extends RaftwireException {
    private static final long serialVersionUID = 1;

    RestoreException(long index, Path data, Throwable cause) {
      super(
          "the state machine failed to restore the snapshot at index %d from %s: %s"
              .formatted(index, data, Termination.describe(cause)),
          cause);
    }
  }

  /** Ordered work, which returns false if it must be called again. */
  private interface Job {
    boolean run() throws Exception;
  }

  private final NodeContext node;
  private final ElasticPool applyPool;
  private final Executor snapshotPool;
  private final SessionBudget budget;
  private final ApplyPace.Meter pace;
  // If not, as in a foreign cluster, no command is filtered.
  private final boolean hasSessions;
  private final StateMachine<C, R> machine;
  private final @Nullable DurableStateMachine<C, R> durable;
  private final Codec<C> commands;
  private final Codec<R> results;
  private final Consumer<Throwable> onFailure;
  private final Isolation resultEncoding;
  private final SerialExecutor executor;
  private final Effects effects = new Effects();
  private final AppliedFeed<C, R> feed;
  private final FeedPages pages;
  private final Watches watches;
  private final ReplicatedTime time;
  private final Queue<Job> jobs = new ConcurrentLinkedQueue<>();
  private final QueryQueue reads;
  private final AtomicLong progress = new AtomicLong();
  private volatile long appliedPosition;
  private volatile long storedPosition;
  private volatile long appliedCount;
  private volatile long skippedPosition;
  private volatile long deadlineMillis = Long.MAX_VALUE;
  private volatile Wakeups wakeups = new Wakeups();
  private volatile boolean reading;
  private volatile boolean working;
  private volatile boolean halted;
  private volatile boolean ticked;

  // Accessed on the apply thread.
  private final List<Runnable> afterFlush = new ArrayList<>();
  private Sessions sessions;
  // Null until the recovery has ended.
  private @Nullable Skips skips;
  // The command that is being decoded or applied, if an operator could skip it.
  private @Nullable Command skippable;
  private long lastCommandPosition;
  // The deadline that has fired last, and how often in a row.
  private long firedMillis;
  private long firings;
  // The commands that were applied before another one of their entry.
  private long sharedCommands;
  // The item that the state machine is processing, or 0 between two items.
  private long currentPosition;
  private Mono<Void> written = Mono.empty();
  private @Nullable InterruptibleWriter runningWriter;
  private boolean opened;
  private boolean failed;

  public Applier(
      NodeContext node,
      Threads threads,
      SessionBudget budget,
      ApplyPace pace,
      boolean hasSessions,
      Application<C, R> application,
      Mono<Void> terminated,
      Consumer<Throwable> onFailure) {
    this.applyPool = threads.apply();
    this.snapshotPool = threads.snapshot();
    this.budget = budget;
    this.pace = pace.meter(node.group());
    this.hasSessions = hasSessions;
    this.reads = new QueryQueue(node);
    this.node = node;
    this.machine = application.machine();
    this.durable = machine instanceof DurableStateMachine<C, R> own ? own : null;
    this.commands = application.commands();
    this.results = application.results();
    this.onFailure = onFailure;
    this.resultEncoding = new Isolation(node, "the encoding of a result for retries");
    this.executor = new SerialExecutor(applyPool, this::turn, this::fail);
    this.pages = new FeedPages(node, effects, onFailure);
    this.feed =
        new AppliedFeed<>(
            effects,
            pages::nextEntries,
            node.settings().groupBytes(),
            threads.results(),
            terminated);
    this.watches = new Watches(node, executor, pages::fail);
    this.time = new ReplicatedTime(node);
    this.sessions = new Sessions(budget::resultBytes, SnapshotHeader.getDefaultInstance());
  }

  // ---- recovery, on the apply thread

  /** Opens a durable state machine and returns its applied position; 0 for any other. */
  public long open(Path directory) throws Exception {
    if (durable == null) {
      return 0;
    }
    DurableFiles.createDirectories(directory);
    long position = durable.open(directory);
    Isolation.clearInterrupt();
    opened = true;
    return position;
  }

  /** Loads a snapshot's sessions, and returns the position of its last command. */
  public long loadHeader(SnapshotDirectory snapshots, long index) throws IOException {
    return loadHeader(snapshots, index, 1);
  }

  private long loadHeader(SnapshotDirectory snapshots, long index, long firstEntry)
      throws IOException {
    SnapshotHeader header = SnapshotHeader.parseFrom(snapshots.header(index));
    sessions = new Sessions(budget::resultBytes, header);
    budget.charge(sessions);
    time.set(header.getTimeMillis());
    effects.load(index, header.getEffects(), firstEntry);
    skippedPosition = header.getSkippedPosition();
    lastCommandPosition =
        header.hasLastCommandPosition() ? header.getLastCommandPosition() : Positions.of(index);
    return lastCommandPosition;
  }

  public void restore(SnapshotDirectory snapshots, long index) throws Exception {
    snapshots.verify(index);
    Path data = snapshots.data(index);
    try {
      machine.restore(data);
      sync();
    } catch (Throwable e) {
      throw new RestoreException(index, data, e);
    }
  }

  /** Makes the store of a durable state machine durable. */
  public void sync() throws Exception {
    if (durable != null) {
      durable.sync();
    }
    Isolation.clearInterrupt();
  }

  /** Continues after a snapshot, and skips the commands that the state machine has stored. */
  public void resumeAfter(long snapshotIndex, long stored, Skips skipped) {
    skips = skipped;
    appliedPosition = Positions.of(snapshotIndex);
    appliedCount = snapshotIndex;
    // A force has replayed the log before, and Raft's counts do not include those commands.
    sharedCommands = 0;
    effects.resetCounts();
    storedPosition = stored;
    node.probe("STORE_WITHIN_ENTRY", stored % Positions.PER_ENTRY != 0);
    // After a crash, it is not known which of the store's further commands were rejected.
    if (stored > appliedPosition) {
      effects.startAfter(stored);
    }
    pages.skipTo(appliedPosition);
  }

  // ---- from any thread; callbacks run on the apply thread

  public boolean isDurable() {
    return durable != null;
  }

  public AppliedFeed<C, R> feed() {
    return feed;
  }

  public FeedPages pages() {
    return pages;
  }

  /** Returns the last command that was skipped; it changes before the applied index does. */
  public long skippedPosition() {
    return skippedPosition;
  }

  public Watches watches() {
    return watches;
  }

  public SessionBudget budget() {
    return budget;
  }

  /** Returns whether a caller's session is open. Only within a query. */
  public boolean hasSession(long id) {
    return sessions.callers().isOpen(id);
  }

  /** Returns the time; it changes before the applied index does. */
  @Override
  public ReplicatedTime time() {
    return time;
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
    return Math.max(appliedPosition, storedPosition);
  }

  /** Returns the applied index that a log with an entry for each command would have. */
  public long appliedCount() {
    return appliedCount;
  }

  /** Returns a count that changes with each unit of work, or -1 if there is no work. */
  public long progress() {
    if (jobs.isEmpty() && !reading) {
      return -1;
    }
    // Waiting for a thread is no stall, as long as the groups ahead of this one get theirs.
    return progress.get() + (working ? 0 : applyPool.completed());
  }

  /** Applies entries, and calls back after each slice with whether all are applied. */
  public void apply(List<Item> items, Consumer<Boolean> onProgress) {
    Iterator<Item> remaining = items.iterator();
    submit(
        () -> {
          if (applySlice(remaining)) {
            onProgress.accept(!remaining.hasNext());
          }
          return !remaining.hasNext();
        });
  }

  /** Replaces the state with the leader's snapshot. */
  public void install(SnapshotDirectory snapshots, long index, Runnable onInstalled) {
    submit(
        () -> {
          Isolation.clearInterrupt();
          feed.skip(appliedPosition + 1);
          node.probe("WATCH_AFTER_SNAPSHOT", !watches.isEmpty());
          loadHeader(snapshots, index, index + 1);
          restore(snapshots, index);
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
    submit(
        () -> {
          if (durable != null) {
            durable.sync();
          }
          Supplier<ByteString> header =
              sessions.capture(
                  SnapshotHeader.newBuilder()
                      .setEffects(effects.capture(appliedIndex(), time.applied()))
                      .setLastCommandPosition(lastCommandPosition)
                      .setTimeMillis(time.applied().toEpochMilli())
                      .setSkippedPosition(skippedPosition));
          InterruptibleWriter writer;
          try {
            writer =
                withData
                    ? new InterruptibleWriter(
                        Objects.requireNonNull(machine.snapshot(), "snapshot() returned null"))
                    : null;
          } catch (Exception e) {
            onError.accept(e);
            return true;
          }
          Runnable write = onCaptured.apply(new Capture(header, writer));
          Sinks.Empty<Void> done = Sinks.empty();
          written = done.asMono();
          runningWriter = writer;
          snapshotPool.execute(
              () -> {
                try {
                  write.run();
                } finally {
                  executor.execute(() -> finished(writer, done));
                }
              });
          return true;
        });
  }

  @SuppressWarnings("ReferenceEquality") // A later snapshot may have started already.
  private void finished(@Nullable InterruptibleWriter writer, Sinks.Empty<Void> done) {
    if (runningWriter == writer) {
      runningWriter = null;
    }
    done.tryEmitEmpty();
  }

  /** Runs the queries of some requests between two commands. */
  public void read(List<Request<?>> requests) {
    reads.addAll(requests);
    executor.wake();
  }

  public void findResult(Request<OutcomeRecord> request, ByteString requestId, ByteString digest) {
    read(List.of(request.withQuery(() -> sessions.find(requestId, digest).toRecord().build())));
  }

  /** Resolves the commands that the sessions know; the others have not been applied so far. */
  public void findOutcomes(List<? extends LocalCommand> commands, Runnable onDone) {
    submit(
        () -> {
          for (LocalCommand sent : commands) {
            Outcome outcome = sent.findIn(sessions);
            node.probe("OUTCOME_IN_SNAPSHOT", outcome != null);
            if (outcome != null) {
              complete(sent, outcome);
            }
          }
          onDone.run();
          return true;
        });
  }

  /**
   * Keeps a hanging state machine from accumulating reads, and from holding back earlier results.
   */
  public void tick() {
    ticked = true;
    reads.purge();
    wakeups.release();
  }

  /** Stops after the current call of the state machine. */
  public void halt() {
    halted = true;
  }

  /**
   * Closes the state machine, after the running call and the running snapshot writer. The writer is
   * interrupted. If it still does not return, the result completes, and a durable state machine is
   * closed when it does: closing a store under its reader could crash the JVM.
   *
   * @param retain keeps other nodes from the store until its result is closed
   */
  public Mono<Void> close(boolean clean, Supplier<Closeable> retain) {
    budget.close();
    return Flux.concatDelayError(
            Mono.fromRunnable(() -> wakeups.release()),
            onApplyThread(() -> finish(clean)),
            Blocking.call(executor, () -> written)
                .flatMap(writer -> writer)
                .timeout(WRITER_GRACE, Mono.empty(), node.scheduler(Environment.Pool.RAFT)),
            onApplyThread(() -> closeAfterWriter(retain)))
        .then();
  }

  private Mono<Void> onApplyThread(Callable<Boolean> step) {
    return Blocking.call(executor, step).then();
  }

  private boolean finish(boolean clean) throws Exception {
    jobs.clear();
    reads.clear();
    try {
      if (durable != null && opened && clean && !failed) {
        durable.sync();
      }
    } finally {
      // The writer is interrupted only after the sync, because an interrupt closes the file channel
      // that the writer uses.
      if (runningWriter != null) {
        runningWriter.interrupt();
      }
    }
    return true;
  }

  private boolean closeAfterWriter(Supplier<Closeable> retain) throws Exception {
    DurableStateMachine<C, R> store = opened ? durable : null;
    node.probe("WRITER_OUTLIVES_NODE", runningWriter != null);
    if (runningWriter == null) {
      if (store != null) {
        store.close();
      }
    } else if (store == null) {
      log.warn("{}: stopping without the snapshot writer, which has not returned", node);
    } else {
      log.warn(
          "{}: the state machine stays open and its directory locked until the snapshot writer"
              + " returns",
          node);
      Closeable retained = retain.get();
      written
          .then(
              onApplyThread(
                  () -> {
                    try (retained) {
                      store.close();
                    }
                    return true;
                  }))
          .subscribe(null, e -> log.warn("{}: cannot close the state machine", node, e));
    }
    return true;
  }

  // ---- on the apply thread

  private void submit(Job job) {
    jobs.add(job);
    executor.wake();
  }

  private void turn() {
    working = true;
    try {
      work();
      if (!halted) {
        reading = true;
        watches.run();
        reading = false;
        progress.incrementAndGet();
      }
    } finally {
      working = false;
    }
  }

  // The work may hang in a query or a codec, so tick and close release the wake-ups too.
  private void completeTogether(Runnable work) {
    wakeups = new Wakeups();
    wakeups.run(work);
  }

  private boolean beforeRead() {
    progress.incrementAndGet();
    return !halted;
  }

  private void work() {
    if (!reads.isEmpty()) {
      reading = true;
      completeTogether(() -> reads.runSlice(SLICE_NANOS, this::beforeRead));
      reading = false;
      if (!reads.isEmpty() && !halted) {
        executor.wake();
      }
    }
    long deadline = node.now() + SLICE_NANOS;
    Job job;
    while (!halted && (job = jobs.peek()) != null) {
      try {
        boolean done = job.run();
        Isolation.clearInterrupt();
        if (done) {
          jobs.remove();
          progress.incrementAndGet();
        }
      } catch (Exception e) {
        fail(e);
      }
      if (node.now() - deadline >= 0) {
        executor.wake();
        return;
      }
    }
  }

  private void fail(Throwable cause) {
    halted = true;
    failed = true;
    String place =
        currentPosition != 0
            ? "at position %d, in the entry at index %d"
                .formatted(currentPosition, Positions.entryIndex(currentPosition))
            : "after position " + appliedPosition;
    String remedy =
        skips == null || skippable == null
            ? ""
            : skips.failed(node, skippable.position(), skippable.entry().getTerm());
    onFailure.accept(
        cause instanceof RestoreException
                || (cause instanceof CorruptedDataException && currentPosition == 0)
            ? cause
            : new RaftwireException(
                "the state machine failed " + place + ": " + Termination.describe(cause) + remedy,
                cause));
  }

  /** Applies some items, and returns whether there was at least one. */
  private boolean applySlice(Iterator<Item> items) throws Exception {
    long start = node.now();
    long deadline = start + SLICE_NANOS;
    long position = 0;
    int applied = 0;
    // No time passes in a simulation, so this limit ends its slices within an entry.
    int left = node.limit("slice", Integer.MAX_VALUE);
    ticked = false;
    while (left-- > 0
        && items.hasNext()
        && !halted
        && (position == 0 || !isSliceOver(applied, deadline))) {
      Item item = items.next();
      position = item.position();
      currentPosition = position;
      switch (item) {
        case Command command -> {
          time.advance(command.timestamp());
          apply(command);
          applied++;
          sharedCommands = effects.passed(position);
        }
        case Deadline(Entry entry) when Timestamps.isReset(entry.getData()) -> {
          time.set(Timestamps.read(entry.getData()));
          sessions.requestIds().timeReset(time.applied().toEpochMilli());
        }
        case Deadline _ -> fire(item);
        case RaftEntry other -> {
          if (position > storedPosition && machine instanceof RaftEntryListener listener) {
            listener.onRaftEntry(other.entry(), other.members());
          }
          afterFlush.add(other.onApplied());
        }
      }
    }
    currentPosition = 0;
    if (position == 0) {
      return false;
    }
    machine.flush();
    // The catalog's commands say nothing about the application's.
    if (applied > 0 && node.group() >= 0) {
      pace.applied(applied, node.now() - start);
    }
    reached(position);
    pages.publish(position);
    progress.incrementAndGet();
    if (!afterFlush.isEmpty()) {
      completeTogether(() -> afterFlush.forEach(Runnable::run));
      afterFlush.clear();
    }
    return true;
  }

  // Reading the clock takes as long as a cheap command. Without the tick, slow commands that follow
  // cheap ones would hold back the results, and the state machine would seem to hang.
  private boolean isSliceOver(int applied, long deadline) {
    boolean readsClock = applied < CLOCK_STRIDE || applied % CLOCK_STRIDE == 0 || ticked;
    return readsClock && node.now() - deadline >= 0;
  }

  // The deadline is published first, so that the leader never sees one that has fired already.
  private void reached(long position) throws Exception {
    // Sessions expire in steps, so that many of them need few entries.
    long expiry = sessions.nextExpiryMillis();
    deadlineMillis = Math.min(nextDeadlineMillis(), expiry | (EXPIRY_STEP_MILLIS - 1));
    budget.charge(sessions);
    appliedPosition = position;
    appliedCount = appliedIndex() + sharedCommands;
    watches.changed();
  }

  private long nextDeadlineMillis() throws Exception {
    Instant deadline = machine.nextDeadline().orElse(Instant.MAX);
    if (deadline.isAfter(NEVER)) {
      return Long.MAX_VALUE;
    }
    return deadline.isBefore(Instant.EPOCH) ? 0 : deadline.plusNanos(999_999).toEpochMilli();
  }

  // A command since the leader's decision may have removed the deadline.
  private void fire(Item item) throws Exception {
    Entry entry = item.entry();
    time.advance(Timestamps.read(entry.getData()));
    node.probe(
        "CALLER_TIMED_OUT", sessions.callers().nextExpiryMillis() <= time.applied().toEpochMilli());
    sessions.expire(time.applied().toEpochMilli());
    if (item.position() <= storedPosition) {
      node.probe("DEADLINE_IN_STORE", true);
      lastCommandPosition = item.position();
      return;
    }
    // A store may buffer that command's change. Batches differ between members, so without this
    // some would see the change and others would not.
    machine.flush();
    long due = nextDeadlineMillis();
    node.probe("DEADLINE_NOT_DUE", due > time.applied().toEpochMilli());
    if (due <= time.applied().toEpochMilli()) {
      firings = due == firedMillis ? firings + 1 : 1;
      firedMillis = due;
      // A deadline that is never removed would otherwise fill the log unnoticed.
      if (firings == SUSPICIOUS_FIRINGS) {
        log.warn(
            "{}: onDeadline has been called {} times for the deadline {}, each with a log entry"
                + " (expected: it removes all deadlines up to and including context.time())",
            node,
            firings,
            Instant.ofEpochMilli(due));
      }
      StateMachine.Context context =
          new StateMachine.Context(item.position(), entry.getTerm(), time.applied(), false);
      machine.onDeadline(context);
      pages.stage(context, null);
      feed.stage(context, null, null, 0, afterFlush);
      lastCommandPosition = item.position();
    }
  }

  private void apply(Command item) throws Exception {
    long position = item.position();
    SessionCommand envelope = item.envelope();
    LocalCommand local = item.local();
    long millis = time.applied().toEpochMilli();
    Outcome earlier =
        hasSessions ? sessions.findDuplicate(envelope, position, millis, node.recorder()) : null;
    if (earlier != null) {
      node.probe("SESSION_EVICTED", earlier.kind() == OutcomeRecord.Kind.EXPIRED);
      node.probe("CALLER_EVICTED", earlier.kind() == OutcomeRecord.Kind.CALLER_EXPIRED);
      node.probe("CALLER_CLOSED", envelope.caller() != null && envelope.caller().closes());
      node.probe("PREDECESSOR_MISSING", earlier.kind() == OutcomeRecord.Kind.OUT_OF_ORDER);
      node.probe("RESULT_EVICTED", earlier.kind() == OutcomeRecord.Kind.UNAVAILABLE);
      if (local != null) {
        afterFlush.add(() -> complete(local, earlier));
      }
      return;
    }
    Outcome outcome = Outcome.UNAVAILABLE;
    Skips skipped = Objects.requireNonNull(skips);
    if (skipped.contains(position, item.entry().getTerm())) {
      // No local proposal waits for it, because the replica has been restarted since it failed.
      String message =
          "an operator has skipped the command at position "
              + position
              + ", at which the state machine failed";
      log.warn("{}: {}", node, message);
      outcome = Outcome.rejected(message);
      skippedPosition = position;
    } else if (position <= storedPosition) {
      node.probe("COMMAND_IN_STORE", true);
      lastCommandPosition = position;
    } else {
      // The members of a foreign cluster would not skip it, and the hosts need their whole catalog.
      skippable = hasSessions && node.group() >= 0 ? item : null;
      C command = commands.decode(envelope.ownCommand());
      StateMachine.Context context =
          new StateMachine.Context(position, item.entry().getTerm(), time.applied(), local != null);
      try {
        R result = machine.apply(command, context);
        lastCommandPosition = position;
        outcome = hasSessions ? encode(result) : outcome;
        long bytes = (long) envelope.command().size() + outcome.data().size();
        pages.stage(context, envelope.command());
        feed.stage(context, command, result, bytes, afterFlush);
        if (local != null) {
          afterFlush.add(() -> local.applied(result, null));
        }
      } catch (CommandRejectedException rejection) {
        outcome = Outcome.rejected(String.valueOf(rejection.getMessage()));
        if (local != null) {
          afterFlush.add(() -> local.applied(null, rejection));
        }
      }
      skippable = null;
    }
    skipped.passed(position);
    if (hasSessions) {
      sessions.record(envelope, position, millis, outcome);
    }
  }

  private Outcome encode(R result) {
    if (result == null) {
      return Outcome.of(OutcomeRecord.Kind.NULL, ByteString.EMPTY);
    }
    try {
      return Outcome.of(OutcomeRecord.Kind.VALUE, Objects.requireNonNull(results.encode(result)));
    } catch (Throwable e) {
      resultEncoding.log(e);
      return Outcome.UNAVAILABLE;
    }
  }

  private void complete(LocalCommand local, Outcome earlier) {
    try {
      if (earlier.kind() == OutcomeRecord.Kind.EXPIRED) {
        local.skip();
      } else {
        local.resolve(earlier.decode(results), null);
      }
    } catch (RaftwireException e) {
      local.resolve(null, e);
    }
  }
}
