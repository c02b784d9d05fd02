// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.snapshot;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.SerialTasks;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.rules.CatchUpEntries;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.concurrent.Permits;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.log.LogAppender;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.Volume;
import io.raftwire.raft.node.internal.snapshot.SnapshotReplicator.Turn;
import io.raftwire.raft.node.internal.startup.LogStart;
import io.raftwire.raft.node.internal.startup.Recovery;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to take a snapshot, compacts the log, and installs snapshots (Raft thesis, chapter
 * 5). The files are durable before the log refers to them, and the log before older files are
 * deleted. Accessed on the Raft thread.
 */
public final class SnapshotManager {

  private static final Logger log = LoggerFactory.getLogger(SnapshotManager.class);

  private static final int MAX_BACKOFF_SHIFT = 5;

  // In election timeouts.
  private static final int SLOW_SNAPSHOT = 60;

  private record Wanted(Request<SnapshotInfo> request, long index, long since) {}

  /** The delay after consecutive failures. */
  private final class Backoff {
    int failures;
    long notBefore = node.now();

    void failed() {
      notBefore = node.now() + (node.electionNanos() << Math.min(failures++, MAX_BACKOFF_SHIFT));
    }

    boolean isOver() {
      return node.now() - notBefore >= 0;
    }
  }

  private final SnapshotReplicator sender;

  private final NodeContext node;
  private final LogLimiter remoteLines;
  private final ClusterMode clusterMode;
  private final RaftState state;
  private final Peers peers;
  private final LogAppender appender;
  private final Applier<?, ?> applier;
  private final SnapshotDirectory directory;
  private final Executor raftThread;
  private final Consumer<Throwable> onFailure;
  private final GroupLog storage;
  private final SnapshotSpace space;
  private final Volume volume;
  private final long storedIndex;
  private final long skippedIndex;
  // In the order in which they can be served, so that a call looks only at the first.
  private final Queue<Wanted> wanted =
      new PriorityQueue<>(
          1,
          Comparator.comparingLong(Wanted::index)
              .thenComparing((one, other) -> Long.signum(one.since() - other.since())));
  private final ArrayDeque<Long> installing = new ArrayDeque<>(1);
  private Permits.@Nullable Permit takePermit;
  private boolean inProgress;
  private boolean compacting;
  // When to warn next of the snapshot in progress.
  private long warnAt;
  private Snapshot latest;
  // Each other entry counts as one command.
  private long commandsSince;
  private long bytesSince;
  // When the count may trigger the next snapshot.
  private long countsFrom;

  private final AtomicBoolean listing = new AtomicBoolean();
  private final AtomicBoolean deleting = new AtomicBoolean();
  // The callers that have got the latest snapshot. A backup releases it, and the application never
  // does. The copy of a store is deleted once it has none.
  private int users;
  private boolean deletingCopy;
  private int pendingDeletions;
  // The snapshots that the last deletion has spared for transfers.
  private Set<Long> spared = Set.of();

  // Whether the host needs log space.
  private boolean shrinks;
  // Whether the last attempt has to be repeated, however little was applied since.
  private boolean repeats;
  // A durable state machine's snapshots with data back off separately. If they keep failing, its
  // checkpoints must still compact the log, which all groups of a host share.
  private final Backoff retries;
  private final Backoff dataRetries;
  private final Backoff deletionRetries;
  private @Nullable Runnable onFinalCheckpoint;

  public SnapshotManager(
      NodeContext node,
      ClusterMode clusterMode,
      SnapshotSpace space,
      LogLimiter remoteLines,
      Recovery.Recovered recovered,
      Peers peers,
      Applier<?, ?> applier,
      SnapshotReplicator sender,
      RaftState state,
      LogAppender appender,
      Executor raftThread,
      Consumer<Throwable> onFailure) {
    this.clusterMode = clusterMode;
    this.space = space;
    this.remoteLines = remoteLines;
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.appender = appender;
    this.applier = applier;
    this.directory = recovered.snapshots();
    this.raftThread = raftThread;
    this.onFailure = onFailure;
    this.volume = space.volume();
    this.storage = recovered.log();
    this.sender = sender;
    this.storedIndex = recovered.storedIndex();
    this.skippedIndex = recovered.skippedIndex();
    this.latest = recovered.log().snapshot().orElseThrow();
    this.retries = new Backoff();
    this.dataRetries = new Backoff();
    this.deletionRetries = new Backoff();
    countsFrom = node.now();
    space.measure();
  }

  /** Measures a store between snapshots, at most once per election timeout. */
  public void measureStore() {
    space.measureStore();
  }

  private long latestIndex() {
    return latest.getMetadata().getIndex();
  }

  private boolean hasDispatched() {
    return !LogStart.isMark(latest) || state.dispatchedIndex > latestIndex();
  }

  /** Returns whether no snapshot is in progress or waits for a retry. */
  public boolean isIdle() {
    return !inProgress
        && !deletingCopy
        && retries.failures + dataRetries.failures == 0
        && !hasUnusedCopy()
        && !mustDiscardLog()
        && wanted.isEmpty()
        && sender.isIdle()
        && installing.isEmpty();
  }

  // ---- taking

  /** Requests a snapshot that covers an index, or everything so far if that is less. */
  public void request(Request<SnapshotInfo> request, long index) {
    long reached = Math.max(storedIndex, state.dispatchedIndex);
    node.probe("SNAPSHOT_DURING_REPLAY", state.dispatchedIndex < storedIndex);
    wanted.add(new Wanted(request, Math.max(1, Math.min(index, reached)), node.now()));
    serve();
  }

  /** Notes that a caller of {@link #request} no longer needs the snapshot at an index. */
  public void unused(long index) {
    if (index == latestIndex() && users > 0) {
      users--;
      serve();
    } else if (index < latestIndex() && !space.keepsReusableFiles()) {
      // A copy that was replaced during its backup would otherwise stay for reuse.
      deleteReusable(true);
    }
  }

  /** Saves the sessions of a durable state machine, whose results a replay cannot reproduce. */
  public void finalCheckpoint(Runnable onDone) {
    onFinalCheckpoint = onDone;
    serve();
  }

  /** Compacts most of the log because the host's log is large. */
  public void shrink() {
    long firstIndex = storage.firstIndex();
    // Each request would cost a snapshot, and free nothing.
    if (sender.retain() <= firstIndex) {
      return;
    }
    shrinks = true;
    if (!inProgress && latestIndex() >= firstIndex && latestIndex() == state.dispatchedIndex) {
      inProgress = true;
      warnLater();
      compact(latest, false);
    }
    serve();
  }

  /** Returns the permits to the host. A writer that is still running is about to be interrupted. */
  public void release() {
    releaseTakePermit();
    sender.release();
  }

  private void releaseTakePermit() {
    if (takePermit != null) {
      takePermit.release();
      takePermit = null;
    }
  }

  // Called on any thread.
  private void permitted() {
    raftThread.execute(this::serve);
  }

  public void dispatched(int commands, long bytes) {
    commandsSince += commands;
    bytesSince += bytes;
    if (isDue() || !wanted.isEmpty()) {
      serve();
    }
  }

  /** Uses the latest snapshot for whatever waits for one, and starts a new one if necessary. */
  public void serve() {
    // A caller or a transfer would get files that are about to vanish.
    if (deletingCopy) {
      return;
    }
    if (!wanted.isEmpty()) {
      serveFromLatest();
    }
    deleteReusable(volume.isShort());
    // A transfer that started during a compaction would lose the log after its snapshot.
    boolean needsData =
        (!compacting && sender.serve(latest, this::turn))
            || !wanted.isEmpty()
            || (directory.hasDamage() && !directory.hasData(latestIndex()));
    if (!needsData && !inProgress) {
      dataRetries.failures = 0;
    }
    needsData &= dataRetries.isOver();
    if (!spared.isEmpty() && !neededByTransfers().containsAll(spared)) {
      deleteUnused();
    }
    // While a durable state machine is ahead of the replay, its state matches no dispatched index.
    boolean possible = hasDispatched() && state.dispatchedIndex >= storedIndex && retries.isOver();
    long entriesSince = state.dispatchedIndex - latestIndex();
    if (inProgress) {
      if (node.now() - warnAt >= 0) {
        warnLater();
        // A writer that hangs must not keep all other groups from compacting the shared log.
        if (takePermit != null) {
          takePermit.endExclusion();
        }
        remoteLines.warn(
            log,
            "{}: a snapshot is still in progress; until the state machine and its writer return, the log grows, and on a host it counts towards maxConcurrentSnapshots",
            node);
      }
      return;
    }
    if (onFinalCheckpoint != null && (entriesSince == 0 || !possible)) {
      releaseTakePermit();
      onFinalCheckpoint.run();
      return;
    }
    if (possible && (isDue() || needsData)) {
      boolean withData = needsData || !applier.isDurable();
      takePermit = takePermit != null ? takePermit : space.requestPermit(this::permitted);
      if (!takePermit.isGranted()) {
        return;
      }
      // A third snapshot of one group could fill a volume on which the planner has reserved two.
      if (withData && pendingDeletions > 0 && space.isVolumeTight()) {
        releaseTakePermit();
      } else {
        take(withData, takePermit);
      }
      return;
    }
    releaseTakePermit();
    deleteCopy();
  }

  /** Returns whether the log needs a snapshot, as opposed to a caller or a follower. */
  private boolean isDue() {
    long entriesSince = state.dispatchedIndex - latestIndex();
    boolean counted =
        Math.max(entriesSince, commandsSince) >= node.settings().snapshotCount()
            && node.now() - countsFrom >= 0;
    boolean routine = counted || (entriesSince > 0 && bytesSince >= volume.logLimit() / 8);
    // After a rollback, a replay of the log gives the right state, unless a snapshot has replaced
    // it.
    boolean keepsLog = !applier.isDurable() && applier.check().condition() != Condition.READY;
    return (routine && !keepsLog)
        || (entriesSince > 0 && (shrinks || repeats))
        || mustDiscardLog()
        || onFinalCheckpoint != null;
  }

  /** Returns the last entry that a member must not receive, since it would then fail or differ. */
  private long unrepeatableIndex() {
    return Math.max(skippedIndex, Positions.entryIndex(applier.check().acceptedPosition()));
  }

  private boolean mustDiscardLog() {
    long index = unrepeatableIndex();
    return latestIndex() < index && index <= state.dispatchedIndex;
  }

  private Turn turn() {
    if (applier.check().condition() == Condition.STATE_DIFFERS) {
      return Turn.NEVER;
    }
    // A writer that keeps failing must not hold a permit against the transfers of other groups.
    if (!space.copiesStore() || retries.failures + dataRetries.failures > 0) {
      return Turn.AFTER_SNAPSHOT;
    }
    return space.isVolumeTight() ? Turn.EXCLUSIVE : Turn.BEFORE_SNAPSHOT;
  }

  // A broken transfer can resume with its snapshot, which is worth the space unless that is scarce.
  private Set<Long> neededByTransfers() {
    return sender.inTransfer(/* orBroken= */ space.hasSpaceFor(2));
  }

  private boolean hasUnusedCopy() {
    return space.copiesStore()
        && directory.hasData(latestIndex())
        && users == 0
        && !isInstalling()
        && !sender.hasPermit()
        && neededByTransfers().isEmpty();
  }

  // An idle group would otherwise take twice its size for good, on both hosts of each transfer.
  private void deleteCopy() {
    if (!hasUnusedCopy()) {
      deletionRetries.failures = 0;
    } else if (deletionRetries.isOver()) {
      node.probe("STORE_COPY_DELETED", true);
      long index = latestIndex();
      boolean keepsFiles = space.keepsReusableFiles();
      deletingCopy = true;
      onIoThread(
          () -> raftThread.execute(() -> copyDeleted(index)),
          () -> {
            directory.deleteData(index);
            directory.deleteReusable(0, !keepsFiles);
          });
    }
  }

  private void copyDeleted(long index) {
    deletingCopy = false;
    // The copy was being read, or the volume had no space for the checkpoint that replaces it.
    if (directory.hasData(index)) {
      deletionRetries.failed();
    }
    serve();
  }

  private void warnLater() {
    warnAt = node.now() + SLOW_SNAPSHOT * node.electionNanos();
  }

  private void serveFromLatest() {
    RequestException refusal = applier.check().refusal(false);
    if (refusal != null) {
      wanted.forEach(one -> one.request().fail(refusal));
    }
    boolean hasData = directory.hasData(latestIndex());
    boolean empty = storedIndex == 0 && !hasDispatched();
    for (Wanted one; (one = wanted.peek()) != null; wanted.remove()) {
      if (one.request().isDone()) {
        continue;
      }
      if (hasData && one.index() <= latestIndex()) {
        users++;
        one.request()
            .complete(
                new SnapshotInfo(
                    latestIndex(), latest.getMetadata().getTerm(), directory.data(latestIndex())));
      } else if (empty && node.now() - one.since() >= node.settings().requestTimeout().toNanos()) {
        // Writing may take any time, but the first entry depends on others and may never come.
        one.request()
            .fail(
                RequestException.Reason.TIMEOUT,
                "this member has no committed entry to take a snapshot of",
                null);
      } else {
        return;
      }
    }
  }

  private void take(boolean withData, Permits.Permit permit) {
    node.probe("JOINT_SNAPSHOT_TAKEN", peers.members().isJoint());
    node.probe("DAMAGED_SNAPSHOT_REPLACED", directory.hasDamage());
    inProgress = true;
    warnLater();
    countsFrom = node.now() + node.settings().minSnapshotInterval().toNanos();
    commandsSince = 0;
    bytesSince = 0;
    repeats = false;
    Snapshot snapshot =
        Snapshot.newBuilder()
            .setData(clusterMode.memberFormat().write(peers.members()))
            .setMetadata(
                SnapshotMetadata.newBuilder()
                    .setIndex(state.dispatchedIndex)
                    .setTerm(state.dispatchedTerm)
                    .setConfState(peers.members().toConfState()))
            .build();
    Backoff backoff = withData && applier.isDurable() ? dataRetries : retries;
    Consumer<Throwable> onError =
        cause -> raftThread.execute(() -> failed(snapshot, backoff, cause));
    applier.capture(
        withData, capture -> () -> write(snapshot, capture, permit, onError), onError::accept);
  }

  // On the snapshot thread.
  private void write(
      Snapshot snapshot,
      Applier.Capture capture,
      Permits.Permit permit,
      Consumer<Throwable> onError) {
    StateMachine.SnapshotWriter writer = capture.writer();
    AutoCloseable closing = writer == null ? () -> {} : writer::close;
    try (closing) {
      directory.save(
          snapshot.getMetadata().getIndex(),
          capture.header().get(),
          writer == null
              ? null
              : target -> {
                try {
                  writer.write(target);
                } finally {
                  Isolation.clearInterrupt();
                  requireUndamaged(target);
                }
              });
    } catch (Throwable e) {
      onError.accept(e);
      return;
    } finally {
      permit.release();
    }
    raftThread.execute(() -> compact(snapshot, true));
  }

  // A new checksum would hide the damage, and spread it to other members.
  private void requireUndamaged(Path data) throws IOException {
    CorruptedDataException damage = directory.damageIn(data);
    if (damage != null) {
      onFailure.accept(damage);
      throw damage;
    }
  }

  private void failed(Snapshot snapshot, Backoff backoff, Throwable cause) {
    long index = snapshot.getMetadata().getIndex();
    log.warn(
        "{}: the snapshot at index {} failed, keeping the log: {}", node, index, cause.toString());
    node.recorder().event(NodeRecorder.Event.SNAPSHOT_FAILED);
    inProgress = false;
    releaseTakePermit();
    repeats = true;
    backoff.failed();
    RaftwireException failure =
        new RaftwireException("the snapshot at index " + index + " failed: " + cause, cause);
    wanted.forEach(one -> one.request().fail(failure));
    sender.notTaken();
    serve();
  }

  private void compact(Snapshot snapshot, boolean isNew) {
    releaseTakePermit();
    long index = snapshot.getMetadata().getIndex();
    long keepFrom = index + 1;
    long catchUp =
        CatchUpEntries.count(
            Math.max(node.settings().snapshotCatchUpEntries(), keepFrom - firstRetainedEntry()),
            keepFrom - storage.firstIndex(),
            shrinks || !volume.isLogWithinLimit());
    shrinks = false;
    // Another group's transfer may be why the log is above its limit.
    keepFrom = Math.min(keepFrom - (volume.canRetainLog() ? catchUp : 0), sender.retain());
    if (volume.isLogWithinLimit()) {
      keepFrom = Math.min(keepFrom, clusterMode.retainLogFrom());
      keepFrom = Math.min(keepFrom, applier.feed().firstNeededEntry(index));
    }
    long unrepeatable = unrepeatableIndex();
    keepFrom = Math.max(keepFrom, unrepeatable <= index ? unrepeatable + 1 : 1);
    applier.feed().forgetBefore(keepFrom);
    compacting = true;
    // A follower whose entries are held back would otherwise need the snapshot.
    state.raft.sendDeferredAppends();
    appender.compact(
        snapshot,
        keepFrom,
        () -> {
          if (isNew) {
            log.debug("{}: took a snapshot at index {}", node, index);
            node.recorder().event(NodeRecorder.Event.SNAPSHOT_TAKEN);
          }
          inProgress = false;
          compacting = false;
          retries.failures = 0;
          users = index > latestIndex() ? 0 : users;
          latest = index >= latestIndex() ? snapshot : latest;
          deleteUnused();
          space.measure();
          serve();
        });
  }

  /** Returns the first entry within the feeds' retention, or {@link Long#MAX_VALUE}. */
  private long firstRetainedEntry() {
    long millis = TimeUnit.MILLISECONDS.convert(node.settings().feedRetention());
    // The hosts' catalog has no feeds.
    return millis > 0 && clusterMode.hasTime() && node.group() >= 0
        ? applier.feed().firstEntrySince(applier.time().extrapolatedMillis() - millis)
        : Long.MAX_VALUE;
  }

  private void deleteUnused() {
    long needed = installing.isEmpty() ? latestIndex() : installing.element();
    Set<Long> inTransfer = neededByTransfers();
    spared = inTransfer;
    boolean keepsFiles = space.keepsReusableFiles();
    if (volume.isLogWithinLimit()) {
      needed = Math.min(needed, clusterMode.retainLogFrom());
    }
    // The directory compares unsigned indexes.
    long before = Math.max(0, needed);
    pendingDeletions++;
    node.scheduler(Environment.Pool.IO)
        .schedule(
            () -> {
              try {
                boolean hadData = directory.hasDataBefore(before);
                directory.deleteBefore(before, inTransfer);
                // The files of a replaced copy would otherwise stay for reuse.
                if (hadData && !keepsFiles) {
                  directory.deleteReusable(0, true);
                }
              } catch (IOException | RuntimeException e) {
                raftThread.execute(
                    () -> log.warn("{}: old snapshots were not deleted: {}", node, e.toString()));
              }
              raftThread.execute(this::unusedDeleted);
            });
  }

  private void unusedDeleted() {
    pendingDeletions--;
    serve();
  }

  // ---- sending

  public void send(Message message) {
    sender.add(message);
    serve();
  }

  public void sent(long to, boolean received) {
    sender.sent(to, received);
    deleteUnused();
    serve();
  }

  public void inventoryReceived(long from, ByteString inventory) {
    sender.inventoryReceived(from, inventory);
    serve();
  }

  // ---- receiving

  /** Responds to a leader that is about to send a snapshot. It asks again if this fails. */
  public void sendInventory(Message request, int maxBytes) {
    int limit = Math.max(0, Math.min(maxBytes, sender.maxInventoryBytes()));
    MemberId leader = MemberId.of(request.getFrom());
    // The directory may be busy with a download, and each request would block a further thread.
    if (listing.compareAndSet(false, true)) {
      onIoThread(
          () -> listing.set(false),
          () -> {
            Notice.Builder response = Notice.newBuilder().setInventory(directory.inventory(limit));
            raftThread.execute(() -> peers.send(leader, state.term, response));
          });
    }
  }

  /** Deletes a download that is obsolete, or all files that are only kept to shorten a transfer. */
  public void deleteReusable(boolean all) {
    long reached = state.dispatchedIndex;
    if (directory.hasReusable(reached, all) && deleting.compareAndSet(false, true)) {
      onIoThread(() -> deleting.set(false), () -> directory.deleteReusable(reached, all));
    }
  }

  private void onIoThread(Runnable onDone, SerialTasks.Step step) {
    node.scheduler(Environment.Pool.IO)
        .schedule(
            () -> {
              try {
                step.run();
              } catch (IOException | RuntimeException e) {
                raftThread.execute(
                    () ->
                        remoteLines.warn(
                            log,
                            "{}: cannot list or delete snapshot files: {}",
                            node,
                            e.toString()));
              } finally {
                onDone.run();
              }
            });
  }

  // ---- installing

  /** Returns whether the state machine has yet to restore a received snapshot. */
  public boolean isInstalling() {
    return !installing.isEmpty();
  }

  /** Returns whether a received MsgSnap can be installed, or is one that Raft ignores. */
  public boolean isUsable(Message message) {
    Snapshot snapshot = message.getSnapshot();
    long index = snapshot.getMetadata().getIndex();
    try {
      if (Long.compareUnsigned(index, state.commitIndex) <= 0) {
        return true;
      }
      if (!directory.hasData(index)) {
        throw new IllegalArgumentException("it has no body");
      }
      clusterMode.memberFormat().read(snapshot);
      return true;
    } catch (RuntimeException e) {
      remoteLines.warn(
          log,
          "{}: ignoring the snapshot at index {} from {}: {}",
          node,
          index,
          MemberId.of(message.getFrom()),
          e.getMessage());
      return false;
    }
  }

  /** Restores a snapshot that has replaced the log. */
  public void install(Snapshot snapshot, Runnable onApplied) {
    long index = snapshot.getMetadata().getIndex();
    latest = snapshot;
    commandsSince = 0;
    bytesSince = 0;
    repeats = false;
    // No retry follows that would clear this count, and the replica could never sleep.
    retries.failures = 0;
    installing.add(index);
    users = 0;
    applier.install(
        directory,
        index,
        () ->
            raftThread.execute(
                () -> {
                  log.atLevel(node.routine())
                      .log("{}: installed the leader's snapshot at index {}", node, index);
                  node.recorder().event(NodeRecorder.Event.SNAPSHOT_INSTALLED);
                  installing.remove();
                  deleteUnused();
                  space.measure();
                  onApplied.run();
                  serve();
                }));
  }
}
