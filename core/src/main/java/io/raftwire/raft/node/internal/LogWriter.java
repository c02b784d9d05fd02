// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.RaftwireException;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.DataDirectory;
import io.raftwire.raft.storage.DirectoryLock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/**
 * Owns what the groups of a process can share: the locked directory, the write-ahead log, and the
 * thread that writes it with one fsync per batch. A {@link RaftNode} is a host with one group.
 */
final class LogWriter {

  private static final int MAX_SEGMENT_BYTES = 32 << 20;

  /** A write to the log, on its thread. */
  interface Write {
    void run() throws IOException;
  }

  private final DataDirectory directory;
  private final NodeConfig config;
  private final Consumer<Throwable> onFailure;
  private final SerialExecutor writer;

  // Accessed on the log's thread.
  private final List<Runnable> completions = new ArrayList<>();
  private boolean mustSync;
  private int unsyncedEntries;
  private boolean stopped;

  /** Opens and locks the directory; blocks. */
  LogWriter(NodeConfig config, Consumer<Throwable> onFailure) throws IOException {
    int segmentBytes = (int) Math.max(1024, Math.min(MAX_SEGMENT_BYTES, config.maxLogBytes() / 16));
    DirectoryLock lock = config.lock();
    this.directory =
        lock == null
            ? DataDirectory.open(config.directory(), segmentBytes, config.budgetBytes())
            : DataDirectory.open(lock, segmentBytes, config.budgetBytes());
    this.config = config;
    this.onFailure = onFailure;
    this.writer =
        new SerialExecutor(config.scheduler(Environment.Pool.LOG), this::commit, this::fail);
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
    writer.execute(
        () -> {
          if (attempt(write)) {
            mustSync |= sync;
            unsyncedEntries += entries;
            completions.add(onWritten);
          }
        });
  }

  private void commit() {
    if (!completions.isEmpty() && attempt(mustSync ? this::sync : directory.log()::flush)) {
      completions.forEach(Runnable::run);
    }
    completions.clear();
  }

  private void sync() throws IOException {
    long start = config.now();
    directory.log().sync();
    config.recorder().synced(Duration.ofNanos(config.now() - start), unsyncedEntries);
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
