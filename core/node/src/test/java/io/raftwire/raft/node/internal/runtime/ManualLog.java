// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.concurrent.SupervisedEnvironment;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * A {@link LogWriter} without threads, on a volume of which a test sets the size. It has the
 * timeouts of a {@link TestReplica}, and its tasks wait for {@link #run}.
 */
final class ManualLog implements Environment, HostRecorder {

  final List<Throwable> failures = new ArrayList<>();
  final List<Long> askedToCompact = new ArrayList<>();
  final List<Integer> syncedEntries = new ArrayList<>();

  /** The tasks of the {@code IO} worker that serves neither groups nor backups. */
  final Queue<Runnable> background = new ArrayDeque<>();

  long maxLogBytes = 64 << 20;
  long memoryBytes = 64 << 20;
  long heapBytes = 16 << 20;
  long totalBytes = 1L << 30;

  /** The sum of the free space and the files in the directory. */
  long availableBytes = totalBytes;

  long now = 7_000_000_000L;

  /** How far the clock advances when records become durable. */
  long syncNanos;

  private final Path directory;
  private final DirectoryLock lock;
  private final RandomGenerator random = new SplittableRandom(1);
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private @Nullable LogWriter writer;
  private boolean wasUnsynced;

  ManualLog(Path directory) throws IOException {
    this.directory = directory;
    this.lock = requireNonNull(DirectoryLock.tryAcquire(directory));
  }

  /** Creates a writer with the present settings that is not open. */
  LogWriter newWriter() {
    HostConfig config = config();
    return new LogWriter(config, new RunningClock(config), failures::add, askedToCompact::add);
  }

  LogWriter open() throws IOException {
    LogWriter opened = newWriter();
    opened.open(heapBytes);
    opened.directory().claim(new Owner(Owner.Kind.HOST, MemberId.of(1), ClusterId.of(0), 7));
    writer = opened;
    return opened;
  }

  /** Closes the writer cleanly, so that another one can be opened. */
  void stop() throws IOException {
    if (writer != null) {
      writer.directory().close(true);
    }
  }

  void close() throws IOException {
    stop();
    background.forEach(Runnable::run);
    lock.close();
  }

  WriteAheadLog log() {
    return requireNonNull(writer).directory().log();
  }

  /** Appends an entry to a group's log, without the writer. */
  void append(long id, int bytes) throws IOException {
    GroupLog group = log().group(id);
    group.append(List.of(entry(group.lastIndex() + 1, bytes)), null);
  }

  static Entry entry(long index, int bytes) {
    ByteString data = ByteString.copyFrom(new byte[bytes]);
    return Entry.newBuilder().setIndex(index).setTerm(1).setData(data).build();
  }

  /** Lets another process take or release space. */
  void setFreeBytes(long free) {
    availableBytes = free + usedBytes();
  }

  void advance(long millis) {
    now += millis * 1_000_000;
  }

  /** Runs the log's thread until it is idle, and returns the number of batches. */
  int run() {
    int batches = 0;
    for (; !tasks.isEmpty(); batches++) {
      if (batches == 100) {
        throw new AssertionError("the batches do not end");
      }
      tasks.remove().run();
    }
    return batches;
  }

  @Override
  public void synced(Duration duration, int entries) {
    syncedEntries.add(entries);
  }

  @Override
  public Scheduler scheduler(Pool pool) {
    return scheduler(pool, 0);
  }

  @Override
  public Scheduler scheduler(Pool pool, int worker) {
    Queue<Runnable> queue = pool == Pool.IO && worker == 2 ? background : tasks;
    return Schedulers.fromExecutor(queue::add);
  }

  @Override
  public long nanoTime() {
    boolean unsynced = writer != null && log().needsSync();
    now += wasUnsynced && !unsynced ? syncNanos : 0;
    wasUnsynced = unsynced;
    return now;
  }

  @Override
  public long currentTimeMillis() {
    return 0;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  private HostConfig config() {
    HostConfig usual = new TestReplica().node.settings();
    SupervisedEnvironment environment = new SupervisedEnvironment(this, "test");
    environment.supervise(failures::add);
    return new HostConfig(
        usual.ownId(),
        usual.noun(),
        usual.routine(),
        new LogLimiter(),
        usual.addressing(),
        FakeVolume.of(directory, () -> totalBytes, () -> Math.max(0, availableBytes - usedBytes())),
        lock,
        usual.urls(),
        usual.clusterName(),
        usual.applicationVersion(),
        usual.heartbeatInterval(),
        usual.electionTimeout(),
        usual.requestTimeout(),
        usual.maxCommandBytes(),
        memoryBytes,
        usual.groupBytes(),
        usual.retainedRequestIds(),
        usual.snapshotCount(),
        usual.minSnapshotInterval(),
        usual.snapshotCatchUpEntries(),
        usual.feedRetention(),
        maxLogBytes,
        usual.maxConcurrentSnapshots(),
        /* threads= */ 1,
        usual.piggyback(),
        usual.balanceLeaders(),
        usual.quiescence(),
        this,
        null,
        null,
        environment);
  }

  private long usedBytes() {
    try {
      return DurableFiles.bytes(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
