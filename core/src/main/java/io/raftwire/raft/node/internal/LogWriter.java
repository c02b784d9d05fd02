// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.RaftwireException;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.DataDirectory;
import io.raftwire.raft.storage.DirectoryLock;
import io.raftwire.raft.storage.WriteAheadLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/** Writes the log of all groups of a host on one thread, with one fsync per batch. */
final class LogWriter {

  private static final int MAX_SEGMENT_BYTES = 32 << 20;

  /** A write to the log, on its thread. */
  interface Write {
    void run() throws IOException;
  }

  private final DataDirectory directory;
  private final HostConfig config;
  private final Consumer<Throwable> onFailure;
  private final SerialExecutor writer;
  private final int segmentBytes;

  /** By running group: asks it to compact its log. Runs on the log's thread. */
  final Map<Long, Runnable> compactors = new ConcurrentHashMap<>();

  private final AtomicInteger pending = new AtomicInteger();
  private volatile long lastProgress;

  // Accessed on the log's thread.
  private final List<Runnable> completions = new ArrayList<>();
  private boolean mustSync;
  private int unsyncedEntries;
  private boolean stopped;
  // The least size of the log since groups were last asked to compact.
  private long leastBytes;

  /** Opens and locks the directory; blocks. */
  LogWriter(HostConfig config, Consumer<Throwable> onFailure) throws IOException {
    segmentBytes = (int) Math.max(1024, Math.min(MAX_SEGMENT_BYTES, config.maxLogBytes() / 16));
    DirectoryLock lock = config.lock();
    this.directory =
        lock == null
            ? DataDirectory.open(config.directory(), segmentBytes, config.memoryBytes() / 4)
            : DataDirectory.open(lock, segmentBytes, config.memoryBytes() / 4);
    this.config = config;
    this.onFailure = onFailure;
    this.writer =
        new SerialExecutor(
            config.environment().scheduler(Environment.Pool.LOG)::schedule,
            this::commit,
            this::fail);
  }

  DataDirectory directory() {
    return directory;
  }

  /**
   * Queues a write. From any thread.
   *
   * @param onWritten runs on the log's thread after the batch, unless the log fails
   */
  void write(Write write, int entries, boolean sync, Runnable onWritten) {
    if (pending.get() == 0) {
      lastProgress = now();
    }
    pending.incrementAndGet();
    writer.execute(
        () -> {
          if (attempt(write)) {
            mustSync |= sync;
            unsyncedEntries += entries;
            completions.add(onWritten);
          }
        });
  }

  /** Returns for how many nanoseconds writes have been pending without one completing. */
  long stalledNanos() {
    return pending.get() == 0 ? 0 : now() - lastProgress;
  }

  private long now() {
    return config.environment().nanoTime();
  }

  private void commit() {
    if (config.shared()) {
      attempt(this::reclaim);
    }
    if ((mustSync || !completions.isEmpty())
        && attempt(mustSync ? this::sync : directory.log()::flush)) {
      lastProgress = now();
      pending.addAndGet(-completions.size());
      completions.forEach(Runnable::run);
    }
    completions.clear();
  }

  // Begins at half the limit, above which groups give up the entries that lagging members need.
  private void reclaim() throws IOException {
    WriteAheadLog log = directory.log();
    long threshold = config.maxLogBytes() / 2;
    leastBytes = Math.min(leastBytes, log.bytes());
    if (log.bytes() - leastBytes >= segmentBytes / 2) {
      leastBytes = log.bytes();
      log.groupsToCompact(threshold).forEach(id -> compactors.getOrDefault(id, () -> {}).run());
    }
    if (log.reclaim(threshold)) {
      mustSync = true;
      writer.wake();
    }
  }

  private void sync() throws IOException {
    long start = now();
    directory.log().sync();
    config.recorder().synced(Duration.ofNanos(now() - start), unsyncedEntries);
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
    onFailure.accept(
        new RaftwireException(
            "cannot write the log in %s: %s; remove the cause, and start this member again"
                .formatted(config.directory(), Termination.describe(problem)),
            cause));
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
