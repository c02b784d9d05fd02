// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.host;

import io.raftwire.LogLimiter;
import io.raftwire.RaftwireException;
import io.raftwire.raft.node.internal.support.HostConfig;
import io.raftwire.raft.node.internal.support.HostMode;
import io.raftwire.raft.node.internal.support.SerialExecutor;
import io.raftwire.raft.node.internal.support.Termination;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.DataDirectory;
import io.raftwire.raft.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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

  private final DataDirectory directory;
  private final HostConfig config;
  private final Consumer<Throwable> onFailure;
  private final LongConsumer compact;
  private final SerialExecutor writer;
  private final int segmentBytes;

  private final AtomicInteger pending = new AtomicInteger();
  private final LogLimiter slowSyncs;
  private volatile long lastProgress;
  private volatile long lastSyncedBatchNanos;

  // Accessed on the log's thread.
  private final List<Runnable> completions = new ArrayList<>();
  private final List<MonoSink<?>> calls = new ArrayList<>();
  private @Nullable Throwable failure;
  private boolean mustSync;
  private int unsyncedEntries;
  private boolean stopped;
  // The minimum size of the log since groups were last asked to compact.
  private long minBytes;

  /**
   * Opens and locks the directory; blocks.
   *
   * @param compact asks a group to discard its old entries; called on the log's thread
   */
  LogWriter(HostConfig config, Consumer<Throwable> onFailure, LongConsumer compact)
      throws IOException {
    segmentBytes = (int) Math.max(1024, Math.min(MAX_SEGMENT_BYTES, config.maxLogBytes() / 16));
    DirectoryLock lock = config.lock();
    this.directory =
        lock == null
            ? DataDirectory.open(config.directory(), segmentBytes, config.memoryBytes() / 4)
            : DataDirectory.open(
                lock.directory(), lock.borrow(), segmentBytes, config.memoryBytes() / 4);
    this.config = config;
    this.slowSyncs = new LogLimiter(1, LogLimiter.INTERVAL, config.environment()::nanoTime);
    this.compact = compact;
    this.onFailure = onFailure;
    this.writer =
        new SerialExecutor(
            config.environment().scheduler(Environment.Pool.LOG)::schedule,
            this::commit,
            this::fail);
  }

  public DataDirectory directory() {
    return directory;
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
    return call(() -> mustSync |= durable && directory.log().needsSync()).onErrorComplete().then();
  }

  private void enqueued() {
    if (pending.get() == 0) {
      lastProgress = now();
    }
    pending.incrementAndGet();
  }

  /** Returns for how many nanoseconds no pending write has completed, beyond the allowance. */
  public long stalledNanos() {
    return pending.get() == 0 ? 0 : Math.max(0, now() - lastProgress - allowanceNanos());
  }

  /** Returns how long a write may take at the disk's recent speed: a slow disk is not stalled. */
  public long allowanceNanos() {
    return config.diskAllowanceNanos(lastSyncedBatchNanos);
  }

  private long now() {
    return config.environment().nanoTime();
  }

  private void commit() {
    if (config.mode().uses(HostMode.Mechanism.LOG_RECLAIM)) {
      attempt(this::reclaim);
    }
    boolean syncs = mustSync;
    if ((syncs || !completions.isEmpty()) && attempt(syncs ? this::sync : directory.log()::flush)) {
      if (syncs && !completions.isEmpty()) {
        lastSyncedBatchNanos = now() - lastProgress;
      }
      lastProgress = now();
      pending.addAndGet(-completions.size());
      completions.forEach(Runnable::run);
      calls.clear();
    }
    completions.clear();
    for (MonoSink<?> call : calls) {
      call.error(failure != null ? failure : Termination.STOPPED.toException(false));
    }
    calls.clear();
  }

  // Reclaiming begins at half of maxLogBytes, because above the full limit, groups give up the
  // entries that lagging members need.
  private void reclaim() throws IOException {
    WriteAheadLog log = directory.log();
    long threshold = config.maxLogBytes() / 2;
    minBytes = Math.min(minBytes, log.bytes());
    if (log.bytes() - minBytes >= segmentBytes / 2) {
      minBytes = log.bytes();
      log.groupsToCompact(threshold).forEach(compact::accept);
    }
    if (log.reclaim(threshold)) {
      mustSync = true;
      writer.wake();
    }
  }

  private void sync() throws IOException {
    long start = now();
    directory.log().sync();
    Duration took = Duration.ofNanos(now() - start);
    config.recorder().synced(took, unsyncedEntries);
    if (took.toNanos() > Math.min(SLOW_SYNC_NANOS, config.electionTimeout().toNanos())) {
      slowSyncs.warn(
          logger,
          "{} {}: slow disk: an fsync in {} took {} ms, which delays writes and elections",
          config.mode().noun(),
          config.id(),
          config.directory(),
          took.toMillis());
    }
    mustSync = false;
    unsyncedEntries = 0;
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
                .formatted(config.directory(), Termination.describe(problem), config.mode().noun()),
            cause);
    onFailure.accept(failure);
    // An exception from a commit leaves calls to be failed.
    writer.wake();
  }

  /** Closes the directory after the queued writes. */
  Mono<Void> close(boolean clean) {
    return Mono.create(
        sink ->
            writer.execute(
                () -> {
                  boolean healthy = !stopped;
                  stopped = true;
                  try {
                    directory.close(clean && healthy);
                  } catch (Throwable e) {
                    sink.error(e);
                    return;
                  }
                  sink.success();
                }));
  }
}
