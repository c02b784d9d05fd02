// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.MemberId;
import io.raftwire.RaftBinding;
import io.raftwire.RaftwireException;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.storage.CorruptedDataException;
import io.raftwire.raft.storage.GroupLog;
import io.raftwire.raft.storage.SnapshotDirectory;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to take a snapshot, compacts the log, and sends and installs snapshots (Raft thesis,
 * chapter 5). The files are durable before the log refers to them, and the log before older files
 * are deleted. Accessed on the Raft thread.
 */
final class Snapshots {

  private static final Logger log = LoggerFactory.getLogger(Snapshots.class);

  // In election timeouts: how long a member may take to restore a snapshot and catch up, as in
  // etcd.
  private static final int CATCH_UP_TIME = 30;
  private static final int MAX_BACKOFF_SHIFT = 5;
  private static final int MAX_FAILED_ATTEMPTS = 3;

  private record Wanted(Request<SnapshotInfo> request, long index, long since) {}

  /** Keeps the log after an index for a member, until a time. */
  private record Hold(long index, long until) {}

  private final NodeConfig config;
  private final RaftState state;
  private final Peers peers;
  private final LogAppender appender;
  private final Applier<?, ?> applier;
  private final SnapshotDirectory directory;
  private final RaftBinding binding;
  private final Executor raftThread;
  private final GroupLog storage;
  private final LongSupplier logBytes;
  private final Consumer<Throwable> onFailure;
  private final long storedIndex;
  private final List<Wanted> wanted = new ArrayList<>();
  // By member: the MsgSnap that waits to be sent, and the index of the snapshot being sent.
  private final Map<Long, Message> waiting = new TreeMap<>();
  private final Map<Long, Long> sending = new TreeMap<>();
  private final Map<Long, AtomicLong> bytesSent = new TreeMap<>();
  private final Map<Long, Hold> holds = new TreeMap<>();
  // By member: the consecutive failures to take or to send a snapshot for it.
  private final Map<Long, Integer> failedAttempts = new TreeMap<>();
  private final ArrayDeque<Long> installing = new ArrayDeque<>();
  // By member: the permit to send, from the request to the end of the transfer.
  private final Map<Long, Permits.Permit> sendPermits = new TreeMap<>();
  private Permits.@Nullable Permit takePermit;
  private volatile boolean captured;
  private long takenAt;
  private Snapshot latest;
  private long bytesSince;
  private boolean taking;
  // If the host needs log space: the first index at that time. Otherwise 0.
  private long shrinkFrom;
  private int failures;
  private long retryAt;
  private @Nullable Runnable onFinalCheckpoint;

  Snapshots(ReadyLoop.Parts parts, RaftState state, LogAppender appender, Executor raftThread) {
    this.config = parts.config();
    this.state = state;
    this.peers = parts.peers();
    this.appender = appender;
    this.applier = parts.applier();
    this.directory = parts.recovered().snapshots();
    this.binding = parts.binding();
    this.raftThread = raftThread;
    this.logBytes = parts.host().directory().log()::bytes;
    this.storage = parts.recovered().log();
    this.onFailure = parts.onFailure();
    this.storedIndex = parts.recovered().storedIndex();
    this.latest = parts.recovered().log().snapshot().orElseThrow();
    this.retryAt = config.now();
  }

  private long latestIndex() {
    return latest.getMetadata().getIndex();
  }

  /** Returns whether no snapshot is in progress or waits for a retry. */
  boolean isIdle() {
    return !taking
        && failures == 0
        && wanted.isEmpty()
        && waiting.isEmpty()
        && sending.isEmpty()
        && installing.isEmpty();
  }

  // ---- taking

  /** Requests a snapshot that covers an index, or everything so far if that is less. */
  void request(Request<SnapshotInfo> request, long index) {
    long reached = Math.max(storedIndex, state.dispatchedIndex);
    wanted.add(new Wanted(request, Math.max(1, Math.min(index, reached)), config.now()));
    serve();
  }

  /** Saves the sessions of a durable state machine, whose results a replay cannot reproduce. */
  void finalCheckpoint(Runnable onDone) {
    onFinalCheckpoint = onDone;
    serve();
  }

  /** Compacts most of the log because the host's log is large. */
  void shrink() {
    long firstIndex = storage.firstIndex();
    shrinkFrom = firstIndex;
    if (!taking && latestIndex() >= firstIndex && latestIndex() == state.dispatchedIndex) {
      taking = true;
      compact(latest, false);
    }
    serve();
  }

  /** Returns the permits to the host. */
  void release() {
    releaseTakePermit();
    sendPermits.values().forEach(Permits.Permit::release);
  }

  private void releaseTakePermit() {
    if (takePermit != null) {
      takePermit.release();
      takePermit = null;
    }
  }

  private Permits.Permit request(Permits permits) {
    return permits.request(() -> raftThread.execute(this::serve));
  }

  void dispatched(long bytes) {
    bytesSince += bytes;
    serve();
  }

  /** Uses the latest snapshot for whatever waits for one, and starts a new one if necessary. */
  void serve() {
    if (!wanted.isEmpty() || !waiting.isEmpty()) {
      serveFromLatest();
    }
    // While a durable state machine is ahead of the replay, its state matches no dispatched index.
    boolean possible =
        state.dispatchedIndex >= Math.max(1, storedIndex) && config.now() - retryAt >= 0;
    long entriesSince = state.dispatchedIndex - latestIndex();
    if (taking) {
      // A state machine that hangs must not keep the other groups from their snapshots.
      if (!captured && config.now() - takenAt > config.electionNanos()) {
        releaseTakePermit();
      }
      return;
    }
    if (onFinalCheckpoint != null && (entriesSince == 0 || !possible)) {
      releaseTakePermit();
      onFinalCheckpoint.run();
      return;
    }
    boolean needsData =
        !wanted.isEmpty()
            || (!waiting.isEmpty() && !sendPermits.keySet().containsAll(waiting.keySet()));
    boolean due =
        entriesSince >= config.snapshotCount()
            || (entriesSince > 0 && (shrinkFrom > 0 || bytesSince >= config.maxLogBytes() / 8))
            || onFinalCheckpoint != null;
    if (possible && (due || needsData)) {
      takePermit = takePermit != null ? takePermit : request(config.host().snapshotsTaken);
      if (takePermit.isGranted()) {
        take(needsData || !applier.isDurable());
      }
      return;
    }
    releaseTakePermit();
  }

  private void serveFromLatest() {
    boolean hasData = directory.hasData(latestIndex());
    boolean empty = Math.max(storedIndex, state.dispatchedIndex) == 0;
    wanted.removeIf(
        one -> {
          if (hasData && one.index() <= latestIndex()) {
            one.request()
                .complete(
                    new SnapshotInfo(
                        latestIndex(),
                        latest.getMetadata().getTerm(),
                        directory.data(latestIndex())));
          } else if (empty && config.now() - one.since() >= config.requestTimeout().toNanos()) {
            // Writing may take any time, but the first entry depends on others and may never come.
            one.request()
                .fail(
                    RequestException.Reason.TIMEOUT,
                    "this member has no committed entry to take a snapshot of",
                    null);
          }
          return one.request().isDone();
        });
    ConfState members = latest.getMetadata().getConfState();
    for (Message message : List.copyOf(waiting.values())) {
      long to = message.getTo();
      if (!state.isLeader()
          || message.getTerm() != state.term
          || !peers.members().all().containsKey(MemberId.of(to))) {
        waiting.remove(to);
        state.raft.reportSnapshot(to, false);
      } else if (hasData
          && !sending.containsKey(to)
          // A member rejects a snapshot from before it was added.
          && (members.getVotersList().contains(to) || members.getLearnersList().contains(to))) {
        if (!sendPermits
            .computeIfAbsent(to, key -> request(config.host().snapshotsSent))
            .isGranted()) {
          continue;
        }
        waiting.remove(to);
        transfer(message);
      }
      if (!sending.containsKey(to)) {
        releaseSendPermit(to);
      }
    }
  }

  private void releaseSendPermit(long to) {
    Permits.Permit permit = sendPermits.remove(to);
    if (permit != null) {
      permit.release();
    }
  }

  private void take(boolean withData) {
    taking = true;
    captured = false;
    takenAt = config.now();
    bytesSince = 0;
    Snapshot snapshot =
        Snapshot.newBuilder()
            .setData(config.memberFormat().write(peers.members()))
            .setMetadata(
                SnapshotMetadata.newBuilder()
                    .setIndex(state.dispatchedIndex)
                    .setTerm(state.dispatchedTerm)
                    .setConfState(peers.members().toConfState()))
            .build();
    applier.capture(
        withData,
        capture -> write(snapshot, capture),
        cause -> raftThread.execute(() -> failed(snapshot, cause)));
  }

  // On the snapshot thread.
  private void write(Snapshot snapshot, Applier.Capture capture) {
    captured = true;
    StateMachine.SnapshotWriter writer = capture.writer();
    AutoCloseable closing = writer == null ? () -> {} : writer::close;
    try (closing) {
      directory.save(
          snapshot.getMetadata().getIndex(),
          capture.header().get(),
          writer == null ? null : writer::write);
    } catch (Throwable e) {
      raftThread.execute(() -> failed(snapshot, e));
      return;
    }
    raftThread.execute(() -> compact(snapshot, true));
  }

  private void failed(Snapshot snapshot, Throwable cause) {
    long index = snapshot.getMetadata().getIndex();
    log.warn(
        "{}: the snapshot at index {} failed, keeping the log: {}",
        config,
        index,
        cause.toString());
    config.recorder().event(NodeRecorder.Event.SNAPSHOT_FAILED);
    taking = false;
    releaseTakePermit();
    bytesSince = config.maxLogBytes() / 8;
    retryAt = config.now() + (config.electionNanos() << Math.min(failures++, MAX_BACKOFF_SHIFT));
    RaftwireException failure =
        new RaftwireException("the snapshot at index " + index + " failed: " + cause, cause);
    wanted.forEach(one -> one.request().fail(failure));
    waiting.keySet().forEach(to -> failedAttempts.merge(to, 1, Integer::sum));
    serve();
  }

  private void compact(Snapshot snapshot, boolean isNew) {
    releaseTakePermit();
    long index = snapshot.getMetadata().getIndex();
    long keepFrom = index + 1;
    long catchUp = config.snapshotCatchUpEntries();
    if (shrinkFrom > 0) {
      // Some remain, or a member that is one write behind would need a snapshot.
      catchUp = Math.min(catchUp, Math.max(0, keepFrom - shrinkFrom) / 4);
      shrinkFrom = 0;
    }
    if (logBytes.getAsLong() <= config.maxLogBytes()) {
      keepFrom = Math.min(keepFrom - catchUp, config.retainLogFrom().getAsLong());
      long now = config.now();
      holds
          .entrySet()
          .removeIf(
              hold -> now - hold.getValue().until() >= 0 && !sending.containsKey(hold.getKey()));
      for (Hold hold : holds.values()) {
        keepFrom = Math.min(keepFrom, hold.index() + 1);
      }
    }
    appender.compact(
        snapshot,
        Math.max(1, keepFrom),
        () -> {
          if (isNew) {
            log.debug("{}: took a snapshot at index {}", config, index);
            config.recorder().event(NodeRecorder.Event.SNAPSHOT_TAKEN);
          }
          taking = false;
          failures = 0;
          latest = index >= latestIndex() ? snapshot : latest;
          deleteUnused();
          serve();
        });
  }

  private void deleteUnused() {
    long needed = installing.isEmpty() ? latestIndex() : installing.element();
    for (long index : sending.values()) {
      needed = Math.min(needed, index);
    }
    if (logBytes.getAsLong() <= config.maxLogBytes()) {
      needed = Math.min(needed, config.retainLogFrom().getAsLong());
    }
    // The directory compares unsigned indexes.
    long before = Math.max(0, needed);
    config
        .scheduler(Environment.Pool.IO)
        .schedule(
            () -> {
              try {
                directory.deleteBefore(before);
              } catch (IOException | RuntimeException e) {
                raftThread.execute(
                    () -> log.warn("{}: old snapshots were not deleted: {}", config, e.toString()));
              }
            });
  }

  // ---- sending

  /** Sends a snapshot that suits the recipient, which may be newer than the message's. */
  void send(Message message) {
    waiting.put(message.getTo(), message);
    hold(message.getTo(), message.getSnapshot().getMetadata().getIndex());
    serve();
  }

  private void hold(long member, long index) {
    holds.put(member, new Hold(index, config.now() + CATCH_UP_TIME * config.electionNanos()));
  }

  private void transfer(Message message) {
    // The first hold may have expired during the wait for a permit.
    holds.putIfAbsent(message.getTo(), new Hold(latestIndex(), config.now()));
    log.atLevel(config.routine())
        .log(
            "{}: sending the snapshot at index {} to {}",
            config,
            latestIndex(),
            MemberId.of(message.getTo()));
    sending.put(message.getTo(), latestIndex());
    AtomicLong bytes = new AtomicLong();
    bytesSent.put(message.getTo(), bytes);
    binding.sendSnapshot(
        message.toBuilder().setSnapshot(latest).build(),
        directory
            .read(latestIndex(), config.snapshotEncoding(), config.scheduler(Environment.Pool.IO))
            .doOnNext(chunk -> bytes.addAndGet(chunk.readableBytes()))
            .doOnError(CorruptedDataException.class, onFailure));
  }

  /** Returns how much of the snapshot in transfer to a member has been read, or 0. */
  long bytesSent(long to) {
    AtomicLong bytes = bytesSent.get(to);
    return bytes == null ? 0 : bytes.get();
  }

  void sent(long to, boolean received) {
    bytesSent.remove(to);
    sending.remove(to);
    releaseSendPermit(to);
    Hold hold = holds.remove(to);
    if (received) {
      config.recorder().event(NodeRecorder.Event.SNAPSHOT_SENT);
      failedAttempts.remove(to);
    } else {
      failedAttempts.merge(to, 1, Integer::sum);
    }
    if (hold != null && (received || waiting.containsKey(to))) {
      hold(to, hold.index());
    }
    if (!waiting.containsKey(to)) {
      state.raft.reportSnapshot(to, received);
    }
    deleteUnused();
    serve();
  }

  /** Returns whether the last attempts to take or send a snapshot for a member have all failed. */
  boolean keepsFailing(MemberId member) {
    return failedAttempts.getOrDefault(member.value(), 0) >= MAX_FAILED_ATTEMPTS;
  }

  // ---- installing

  /** Returns whether a received MsgSnap can be installed, or is one that Raft ignores. */
  boolean isUsable(Message message) {
    Snapshot snapshot = message.getSnapshot();
    long index = snapshot.getMetadata().getIndex();
    try {
      if (Long.compareUnsigned(index, state.commitIndex) <= 0) {
        return true;
      }
      if (!directory.hasData(index)) {
        throw new IllegalArgumentException("it has no body");
      }
      config.memberFormat().read(snapshot);
      return true;
    } catch (RuntimeException e) {
      log.warn(
          "{}: ignoring the snapshot at index {} from {}: {}",
          config,
          index,
          MemberId.of(message.getFrom()),
          e.getMessage());
      return false;
    }
  }

  /** Restores a snapshot that has replaced the log. */
  void install(Snapshot snapshot, Runnable onApplied) {
    long index = snapshot.getMetadata().getIndex();
    latest = snapshot;
    bytesSince = 0;
    installing.add(index);
    applier.install(
        directory,
        index,
        () ->
            raftThread.execute(
                () -> {
                  log.atLevel(config.routine())
                      .log("{}: installed the leader's snapshot at index {}", config, index);
                  config.recorder().event(NodeRecorder.Event.SNAPSHOT_INSTALLED);
                  installing.remove();
                  deleteUnused();
                  onApplied.run();
                }));
  }
}
