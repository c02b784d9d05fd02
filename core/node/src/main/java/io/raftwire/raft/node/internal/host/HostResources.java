// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.host;

import io.raftwire.LogLimiter;
import io.raftwire.file.DurableFiles;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.internal.support.HostConfig;
import io.raftwire.raft.node.internal.support.HostMode;
import io.raftwire.raft.node.internal.support.MemoryBudget;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.internal.support.Permits;
import io.raftwire.raft.node.internal.support.Termination;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Owns what the groups of a process share: the directory with the write-ahead log, the threads, the
 * memory and the snapshot permits. A single {@link RaftNode} has a host of its own. Thread-safe.
 *
 * <p>A quarter of the memory is for requests and a quarter for the log's cache. A shared host
 * divides the rest equally between entries that are not written yet, entries that are being
 * applied, stored results and the transport.
 */
public final class HostResources implements HostMonitor.Self {

  private static final Logger logger = LoggerFactory.getLogger(HostResources.class);

  public final HostConfig config;

  private final List<RaftWorker> workers;

  /** Started only on a shared host; otherwise it knows no other host. */
  public final HostMonitor monitor;

  public final SharedPool applyPool;
  public final SharedPool snapshotPool;
  public final MemoryBudget requests;
  public final MemoryBudget unwritten;
  public final MemoryBudget applying;
  public final Permits snapshotsTaken;
  public final Permits snapshotsSent;
  public final LogReader logReader;

  /** Limits the log lines that peers can cause, for all groups together. */
  public final LogLimiter remoteLines;

  /** Limits the warnings of groups that wait for their admission, for all groups together. */
  public final LogLimiter waitingLines;

  /** The number of groups that pause until their other initial members start. */
  public final AtomicInteger waitingFounders = new AtomicInteger();

  private final LogLimiter droppedAppends;

  /** The groups that this host leads. */
  private final NavigableMap<Long, HostedGroup> leading = new ConcurrentSkipListMap<>();

  /** The groups that have a Raft loop. */
  private final NavigableMap<Long, HostedGroup> running = new ConcurrentSkipListMap<>();

  /** Whether all stored groups were started. */
  private volatile boolean started;

  /** Whether a shared host is shutting down. */
  private volatile boolean stopping;

  /** The first fatal error of a shared host. */
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  private volatile @Nullable LogWriter log;

  /** Creates a host that has opened nothing. */
  public HostResources(HostConfig config) {
    this.config = config;
    HostMode.Limits limits =
        config.mode().limits(config.memoryBytes(), config.maxConcurrentSnapshots());
    workers =
        IntStream.range(0, config.threads())
            .mapToObj(each -> new RaftWorker(config, each))
            .toList();
    monitor = new HostMonitor(config, workers.stream().map(each -> each.ticker).toList(), this);
    applyPool =
        new SharedPool(config, Environment.Pool.APPLY, config.threads(), limits.applyWorkers());
    int snapshots = config.maxConcurrentSnapshots();
    snapshotPool =
        new SharedPool(
            config,
            Environment.Pool.SNAPSHOT,
            snapshots,
            Math.max(snapshots, limits.applyWorkers()));
    snapshotsTaken = new Permits(snapshots);
    snapshotsSent = new Permits(limits.snapshotsSent());
    logReader =
        new LogReader(
            group -> config.scheduler(Environment.Pool.IO, group),
            2 * config.threads(),
            (long) config.threads() * config.batchBytes());
    remoteLines = new LogLimiter(5, LogLimiter.INTERVAL, config.environment()::nanoTime);
    waitingLines = new LogLimiter(5, LogLimiter.INTERVAL, config.environment()::nanoTime);
    droppedAppends = new LogLimiter(1, LogLimiter.INTERVAL, config.environment()::nanoTime);
    long memory = config.memoryBytes();
    requests = new MemoryBudget(memory / 4, config.groupBytes(), running::size);
    unwritten = new MemoryBudget(limits.unwrittenBytes(), config.groupBytes(), running::size);
    applying = new MemoryBudget(limits.applyingBytes(), Long.MAX_VALUE, running::size);
  }

  /**
   * Opens and locks the directory; blocks.
   *
   * @param onFailure receives a failure of the log, which concerns all groups
   */
  public void open(Consumer<Throwable> onFailure) throws IOException {
    log = new LogWriter(config, onFailure, this::compact);
  }

  // The entries of a stopped group stay, and are rewritten.
  private void compact(long group) {
    HostedGroup raft = running.get(group);
    if (raft != null) {
      raft.shrinkLog();
    }
  }

  /** Returns whether the directory asks for a new cluster to be forced; blocks. */
  public boolean hasForceMarker() throws IOException {
    return DurableFiles.attributes(config.directory().resolve(DataDirectory.FORCE)) != null;
  }

  /** Deletes that request durably, so that the next start does not split the cluster again. */
  public Mono<Void> deleteForceMarker() {
    return call(
            config.environment().scheduler(Environment.Pool.IO)::schedule,
            () -> {
              if (Files.deleteIfExists(config.directory().resolve(DataDirectory.FORCE))) {
                DurableFiles.syncDirectory(config.directory());
              }
              return true;
            })
        .then();
  }

  /** Requires {@link #open}. */
  public LogWriter log() {
    return Objects.requireNonNull(log);
  }

  /** Closes the directory, if it is open, after the queued writes. */
  public Mono<Void> close(boolean clean) {
    return Mono.defer(() -> log == null ? Mono.empty() : log().close(clean));
  }

  /** Returns the Raft worker to which a group is pinned. */
  public RaftWorker worker(long group) {
    return workers.get(config.worker(group));
  }

  public Ticker ticker(long group) {
    return worker(group).ticker;
  }

  /**
   * Returns how many more bytes of committed entries a group may pass to its applier; at least one
   * entry unless it is 0. Batches shrink as the first half of the budget fills, so groups that are
   * stuck leave the second half to single entries of the others.
   *
   * @param held what the group's applier has not finished yet
   */
  public long applyAllowance(long held) {
    long used = applying.usedBytes();
    long single = held == 0 && used < applying.maxBytes() ? 1 : 0;
    return Math.max(single, (applying.maxBytes() / 2 - used) / 4);
  }

  /** Returns what a batch counts for. One large entry that is stuck must not fill the budget. */
  public long applyCharge(long bytes) {
    return Math.min(bytes, applying.maxBytes() / 4);
  }

  /** Reports a received message whose entries were dropped for lack of memory. */
  public void appendDropped(NodeContext node) {
    node.recorder().event(NodeRecorder.Event.APPEND_DROPPED);
    droppedAppends.warn(
        logger,
        "{}: dropped received entries, which their sender will repeat: the entries that wait for"
            + " the disk exceed their share of memoryBytes ({})",
        node,
        config.memoryBytes());
  }

  public long transportBytes() {
    return config.memoryBytes() / 8;
  }

  /** Returns a group's bytes for stored results. */
  public long resultBytes() {
    return config.mode().resultBytes(config.memoryBytes(), running.size());
  }

  /** Registers a group whose Raft loop has started. */
  public void add(long group, HostedGroup replica) {
    running.put(group, replica);
  }

  public void remove(long group, HostedGroup replica) {
    running.remove(group, replica);
  }

  /** Records whether this host leads a group. */
  public void setLeading(long group, HostedGroup replica, boolean leads) {
    leading.compute(group, (id, before) -> leads ? replica : null);
  }

  /**
   * Returns the next group in a cycle through those that this host leads, or null if it leads none.
   */
  public Map.@Nullable Entry<Long, HostedGroup> leadingAfter(long group) {
    Map.Entry<Long, HostedGroup> next = leading.higherEntry(group);
    return next != null ? next : leading.firstEntry();
  }

  public int groups() {
    return running.size();
  }

  public boolean isStarted() {
    return started;
  }

  public void markStarted() {
    started = true;
  }

  public boolean isStopping() {
    return stopping;
  }

  public void markStopping() {
    stopping = true;
  }

  public void markFailed(Throwable cause) {
    failure.compareAndSet(null, cause);
  }

  /** Returns the error of an operation on a shared host that is not running. */
  public RequestException notRunning() {
    Throwable cause = failure.get();
    String state =
        cause != null
            ? "has failed: " + Termination.describe(cause)
            : stopping ? "was stopped" : "is not started";
    return new RequestException(
        RequestException.Reason.NOT_RUNNING, false, "host " + config.id() + " " + state, cause);
  }

  @Override
  public int leaders() {
    return leading.size();
  }

  @Override
  public boolean draining() {
    return stopping || !started;
  }

  @Override
  public long logStalledNanos() {
    return log().stalledNanos();
  }

  /**
   * Runs blocking work. Unlike {@code fromCallable} with {@code subscribeOn}, it also signals a
   * {@link LinkageError} or {@link OutOfMemoryError}, and cancelling does not interrupt the work,
   * which would close its file channels.
   */
  public static <T> Mono<T> call(Executor executor, Callable<T> work) {
    return Mono.create(
        sink ->
            executor.execute(
                () -> {
                  T result;
                  try {
                    result = work.call();
                  } catch (Throwable e) {
                    sink.error(e);
                    return;
                  }
                  sink.success(result);
                }));
  }
}
