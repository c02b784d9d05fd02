// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.RaftwireException;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.Wakeups;
import io.raftwire.raft.internal.concurrent.SerialExecutor;
import io.raftwire.raft.internal.rules.Pace;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** Writes the log of all groups of a host on one thread, with one fsync per batch. */
public final class LogWriter {

  private static final Logger logger = LoggerFactory.getLogger(LogWriter.class);

  private static final int MAX_SEGMENT_BYTES = 32 << 20;
  private static final int SEGMENTS_PER_LOG = 16;

  // As in etcd. An fsync is also slow if it exceeds a shorter election timeout.
  private static final long SLOW_SYNC_NANOS = 1_000_000_000;

  /** A write to the log, on its thread. */
  public interface Write {
    void run() throws IOException;
  }

  /** Work on the log's thread. An {@link IOException} fails the log, any other only the call. */
  public interface Call<T> {
    T run() throws IOException;
  }

  private final HostConfig config;
  private final RunningClock clock;
  private final Consumer<Throwable> onFailure;
  private final LongConsumer compact;
  private final SerialExecutor writer;
  private final Volume volume;
  private volatile @Nullable DataDirectory directory;

  private final AtomicInteger pending = new AtomicInteger();
  private final Semaphore unfreedSegments = new Semaphore(SEGMENTS_PER_LOG);
  private final LogLimiter slowSyncs;
  private volatile long lastProgress;
  private volatile long lastSyncedBatchNanos;
  private volatile long lastBatchAt;

  // Accessed on the log's thread.
  private final List<Runnable> completions = new ArrayList<>();
  private final List<MonoSink<?>> calls = new ArrayList<>();
  private @Nullable Throwable failure;
  private boolean mustSync;
  private int unsyncedEntries;
  private boolean stopped;
  // The minimum by which the log has exceeded its threshold since groups were last asked to
  // compact.
  private long minExcess = Long.MAX_VALUE;
  private long askedAt;

  /**
   * Creates a writer that is not open.
   *
   * @param compact asks a group to discard its old entries; called on the log's thread
   */
  public LogWriter(
      HostConfig config, RunningClock clock, Consumer<Throwable> onFailure, LongConsumer compact) {
    this.volume = new Volume(config);
    this.config = config;
    this.clock = clock;
    this.slowSyncs = new LogLimiter(1, LogLimiter.INTERVAL, config.environment()::nanoTime);
    this.compact = compact;
    this.askedAt = now();
    this.lastBatchAt = askedAt;
    this.onFailure = onFailure;
    this.writer =
        new SerialExecutor(
            config.environment().scheduler(Environment.Pool.LOG)::schedule,
            this::commit,
            this::fail);
  }

  /** Opens and locks the directory, with a cache of the given size; blocks. */
  public void open(long cacheBytes) throws IOException {
    DirectoryLock lock = config.lock();
    volume.beforeOpen();
    int segmentBytes = segmentBytes();
    directory =
        lock == null
            ? DataDirectory.open(config.directory(), segmentBytes, cacheBytes)
            : DataDirectory.open(lock.directory(), lock.borrow(), segmentBytes, cacheBytes);
    volume.opened(directory().log());
    directory().log().freeSegmentsOn(this::free);
    config.environment().probe("TORN_TAIL_ERASED", directory().log().hadTornTail());
  }

  private void free(Runnable segment) {
    // The volume counts the space as free already, so the next write to a full one could fail.
    // Without a limit, a thread that lags would retain ever more space and file descriptors.
    if (volume.isShort() || stopped || !unfreedSegments.tryAcquire()) {
      segment.run();
      return;
    }
    // The workers with lower numbers serve the groups and the backups, which must not wait.
    config
        .environment()
        .scheduler(Environment.Pool.IO, config.threads() + 1)
        .schedule(
            () -> {
              segment.run();
              unfreedSegments.release();
            });
  }

  private int segmentBytes() {
    return (int) Math.max(1024, Math.min(MAX_SEGMENT_BYTES, volume.logLimit() / SEGMENTS_PER_LOG));
  }

  public Volume volume() {
    return volume;
  }

  /** Writes the volume's ballast if there is space for it. Empty if the log has stopped. */
  public Mono<Boolean> keepBallast() {
    return call(() -> {
          volume.keepBallast();
          return true;
        })
        .onErrorComplete();
  }

  /** Has an idle log measure its volume, which other processes may fill or free. */
  public void tick() {
    if (now() - lastBatchAt >= config.electionTimeout().toNanos() / 2) {
      writer.wake();
    }
  }

  public boolean isOpen() {
    return directory != null;
  }

  /** Requires {@link #open}. */
  public DataDirectory directory() {
    return Objects.requireNonNull(directory);
  }

  /**
   * Queues a write. From any thread.
   *
   * @param onWritten runs on the log's thread after the batch, unless the log fails
   */
  public void write(Write write, int entries, boolean sync, Runnable onWritten) {
    enqueued();
    writer.execute(
        () -> {
          if (attempt(write)) {
            mustSync |= sync;
            unsyncedEntries += entries;
            completions.add(onWritten);
          }
        });
  }

  /** Runs work in order with the writes, and emits after its batch, on the log's thread. */
  public <T> Mono<T> call(Call<T> work) {
    return Mono.create(
        sink -> {
          enqueued();
          writer.execute(
              () -> {
                calls.add(sink);
                attempt(
                    () -> {
                      try {
                        T result = work.run();
                        completions.add(() -> sink.success(result));
                      } catch (RuntimeException e) {
                        completions.add(() -> sink.error(e));
                      }
                    });
              });
        });
  }

  /** Has the current batch synced. On the log's thread. */
  public void requireSync() {
    mustSync = true;
  }

  public Mono<Void> writeAndSync(Write write) {
    return call(() -> {
          write.run();
          requireSync();
          return true;
        })
        .then();
  }

  /** Completes once the queued writes are done, and durable if requested, or have failed. */
  public Mono<Void> awaitWrites(boolean durable) {
    // A sync without records would count as a very fast one, and end the allowance of a slow disk.
    return call(() -> mustSync |= durable && directory().log().needsSync())
        .onErrorComplete()
        .then();
  }

  private void enqueued() {
    if (pending.get() == 0) {
      lastProgress = now();
    }
    pending.incrementAndGet();
  }

  /** Returns how the disk keeps up. The host and all of its groups ask this, on any thread. */
  public Pace pace() {
    long waited = pending.get() == 0 ? 0 : now() - lastProgress;
    return Pace.of(waited, lastSyncedBatchNanos, config.electionTimeout().toNanos());
  }

  /** Returns how long a write may take at the disk's recent speed: a slow disk is not stalled. */
  public long allowanceNanos() {
    return Pace.allowance(lastSyncedBatchNanos, config.electionTimeout().toNanos());
  }

  private long now() {
    return clock.nanoTime();
  }

  private void commit() {
    attempt(this::reclaim);
    boolean syncs = mustSync;
    if ((syncs || !completions.isEmpty())
        && attempt(syncs ? this::sync : directory().log()::flush)) {
      if (syncs && !completions.isEmpty()) {
        // A write that joins a batch late seems fast.
        lastSyncedBatchNanos =
            Pace.remember(
                now() - lastProgress, lastSyncedBatchNanos, config.electionTimeout().toNanos());
      }
      lastProgress = now();
      pending.addAndGet(-completions.size());
      Wakeups.batch(() -> completions.forEach(Runnable::run));
      calls.clear();
      // The extension overlaps with the round trip that the completions have started.
      attempt(this::preallocate);
    }
    completions.clear();
    for (MonoSink<?> call : calls) {
      call.error(failure != null ? failure : Termination.STOPPED.toException(false));
    }
    calls.clear();
  }

  // Reclaiming begins at half of the limit, because above the full limit, groups give up the
  // entries that lagging members need.
  private void reclaim() throws IOException {
    lastBatchAt = now();
    WriteAheadLog log = directory().log();
    volume.update();
    if (!volume.isFull()) {
      log.resizeSegments(segmentBytes());
    }
    long threshold = volume.logLimit() / 2;
    long excess = log.bytes() - threshold;
    minExcess = Math.min(minExcess, excess);
    // A log that takes no more commands does not grow, so the groups are then asked periodically.
    boolean tooLarge = volume.isShort() || !volume.isLogWithinLimit();
    boolean overdue = tooLarge && now() - askedAt >= config.electionTimeout().toNanos();
    if (excess - minExcess >= segmentBytes() / 2 || overdue) {
      minExcess = excess;
      askedAt = now();
      log.groupsToCompact(threshold).forEach(compact::accept);
    }
    if (log.reclaim(threshold, volume.freeBytes())) {
      mustSync = true;
      writer.wake();
    }
  }

  private void sync() throws IOException {
    long start = now();
    directory().log().sync();
    recordSync(start, unsyncedEntries);
    mustSync = false;
    unsyncedEntries = 0;
  }

  private void preallocate() throws IOException {
    long start = now();
    // On a full volume, the extension would stop a host that can still vote and serve reads.
    if (!volume.isShort() && directory().log().preallocate()) {
      recordSync(start, 0);
    }
  }

  private void recordSync(long start, int entries) {
    Duration took = Duration.ofNanos(now() - start);
    config.recorder().synced(took, entries);
    long slow = Math.min(SLOW_SYNC_NANOS, config.electionTimeout().toNanos());
    if (took.toNanos() > Math.max(slow, clock.resolutionNanos())) {
      slowSyncs.warn(
          logger,
          "{}: slow disk: an fsync in {} took {} ms, which delays writes and elections",
          config,
          config.directory(),
          took.toMillis());
    }
  }

  private boolean attempt(Write write) {
    if (!stopped) {
      try {
        write.run();
      } catch (IOException e) {
        fail(e);
      }
    }
    return !stopped;
  }

  private void fail(Throwable cause) {
    stopped = true;
    // The log's own wrapper would repeat this message.
    Throwable problem =
        cause instanceof IOException && cause.getCause() instanceof IOException inner
            ? inner
            : cause;
    failure =
        new RaftwireException(
            "cannot write the log in %s: %s; remove the cause, and start this %s again"
                .formatted(config.directory(), Termination.describe(problem), config.noun()),
            cause);
    onFailure.accept(failure);
    // An exception from a commit leaves calls to be failed.
    writer.wake();
  }

  /** Closes the directory after the queued writes. */
  public Mono<Void> close(boolean clean) {
    return Mono.create(
        sink ->
            writer.execute(
                () -> {
                  boolean healthy = !stopped;
                  stopped = true;
                  try {
                    directory().close(clean && healthy);
                  } catch (Throwable e) {
                    sink.error(e);
                    return;
                  }
                  sink.success();
                }));
  }
}
