// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static java.nio.file.StandardOpenOption.WRITE;

import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.internal.file.FreeSpace;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a host's log from filling its volume: the log takes new commands only while the free space
 * exceeds the log's own size by the {@linkplain FreeSpace reserve}.
 *
 * <p>For example, a volume of 1,000 MB has a reserve of 100 MB. If it holds nothing else, 900 MB
 * are available to the log, and these steps apply:
 *
 * <ul>
 *   <li>A third, 300 MB, is the {@linkplain #logLimit limit} by which the log is compacted.
 *   <li>From a half, 450 MB, the host {@linkplain #isShort is short of space} and refuses new
 *       commands. The other half remains for the snapshot without which the log cannot shrink.
 *   <li>Commands that other members have accepted are still {@linkplain #tryAdmit admitted} up to
 *       633 MB, since a membership change cannot be committed before the entries that precede it.
 * </ul>
 *
 * <p>The log's index is on the heap, and limits the log in the same steps. Compaction keeps it
 * within a quarter of {@code memoryBytes}. If snapshots fail, the host is short of space from a
 * half, and admits no commands from three quarters.
 *
 * <p>Another process can fill the volume all the same. For that case the host keeps a ballast file,
 * as CockroachDB does, and shortens it to get the space for votes, compaction and a restart.
 *
 * <p>The log's thread measures the volume. The queries may be called on any thread, and never
 * block.
 */
public final class Volume {
  private static final Logger log = LoggerFactory.getLogger(Volume.class);
  private static final String BALLAST = "raft.ballast";
  private static final int MAX_BALLAST_BYTES = 2 << 20;
  private static final int MIN_INDEX_BYTES = 16 << 10;
  private static final long MAX_MEASUREMENT_AGE_NANOS = 100_000_000;

  private final HostConfig config;
  private final Path ballast;
  private final LogLimiter lines;
  // The received commands that the memory budget of unwritten entries does not count yet.
  private final AtomicLong admittedBytes = new AtomicLong();

  private volatile LongSupplier logBytes = () -> 0;
  private volatile LongSupplier indexBytes = () -> 0;
  private volatile LongSupplier indexableBytes = () -> Long.MAX_VALUE;
  // The sum of the free space and the log's size, which only other files change. So the log's own
  // writes count at once. A hole in the last segment counts twice, which the reserve covers.
  // A volume that reports no size keeps the initial values.
  private volatile long freeAndLogBytes = Long.MAX_VALUE / 2;
  private volatile long reserveBytes;
  private volatile long totalBytes;

  // Accessed on the log's thread, and before that by the thread that opens the directory.
  private long ballastBytes;
  private long measuredAt;
  private boolean keepsBallast;
  private boolean wasShort;

  Volume(HostConfig config) {
    this.config = config;
    this.ballast = config.directory().resolve(BALLAST);
    this.lines = new LogLimiter(4, LogLimiter.INTERVAL, config.environment()::nanoTime);
  }

  /** Makes space for the recovery of the log, if the volume is full. */
  void beforeOpen() throws IOException {
    BasicFileAttributes found = DurableFiles.attributes(ballast);
    ballastBytes = found == null ? 0 : found.size();
    if (found != null) {
      measure();
      releaseBallastIfFull();
    }
  }

  /** Starts to account for the recovered log, and warns if the volume is too small for it. */
  void opened(WriteAheadLog opened) throws IOException {
    logBytes = opened::bytes;
    indexBytes = opened::indexBytes;
    indexableBytes = opened::indexableBytes;
    measure();
    if (logShare() < config.maxLogBytes()) {
      log.warn(
          "The volume of {} is too small for maxLogBytes: {} MiB are free (expected: {} MiB);"
              + " limiting the log to {} MiB, so snapshots are more frequent; enlarge the volume,"
              + " or lower maxLogBytes",
          config.directory(),
          freeBytes() >> 20,
          3 * (config.maxLogBytes() >> 20) + ((reserveBytes - logBytes.getAsLong()) >> 20),
          logShare() >> 20);
    }
  }

  /** Allows the ballast to be written. Before that, the start may still refuse the directory. */
  void keepBallast() {
    keepsBallast = true;
  }

  /** Measures the volume unless that was done just now, adjusts the ballast, and logs a change. */
  void update() throws IOException {
    // A measurement for each batch costs a sixth of the rate. The log's own writes count without
    // it.
    long interval = Math.min(MAX_MEASUREMENT_AGE_NANOS, config.heartbeatInterval().toNanos());
    if (isShort() || config.environment().nanoTime() - measuredAt >= interval) {
      measure();
    }
    // One half stays for the restart, because another process may take whatever is released.
    if (ballastBytes > fullBallastBytes() / 2) {
      releaseBallastIfFull();
    }
    if (keepsBallast && ballastBytes < fullBallastBytes() && spareBytes() > fullBallastBytes()) {
      writeBallast();
    }
    boolean nowShort = isShort();
    if (nowShort && !wasShort) {
      lines.warn(log, "{}: refusing commands: {}", config, describe());
    } else if (wasShort && !nowShort) {
      lines.info(log, "{}: {} has enough free space again", config, config.directory());
    }
    wasShort = nowShort;
  }

  private void measure() throws IOException {
    measuredAt = config.environment().nanoTime();
    FreeSpace.Measurement now = FreeSpace.measure(config.directory());
    if (now.totalBytes() > 0) {
      reserveBytes = now.reserveBytes();
      totalBytes = now.totalBytes();
      freeAndLogBytes = now.freeBytes() + logBytes.getAsLong();
    }
  }

  private long fullBallastBytes() {
    return Math.min(MAX_BALLAST_BYTES, Math.min(config.maxLogBytes(), reserveBytes) / 2);
  }

  /** Returns whether the free space may not even suffice for a new segment of the log. */
  boolean isFull() {
    return freeBytes() < fullBallastBytes() / 5;
  }

  private void releaseBallastIfFull() throws IOException {
    if (isFull()) {
      ballastBytes /= 2;
      // An operator may have deleted the file.
      if (DurableFiles.attributes(ballast) != null) {
        try (FileChannel channel = FileChannel.open(ballast, WRITE)) {
          channel.truncate(ballastBytes);
        }
      }
      measure();
    }
  }

  private void writeBallast() {
    // Zeros would take no space on a file system that compresses.
    byte[] content = new byte[(int) fullBallastBytes()];
    config.environment().random().nextBytes(content);
    // A failure is not retried, since each batch of the log would wait for the attempt.
    ballastBytes = content.length;
    try {
      DurableFiles.replace(ballast, ByteBuffer.wrap(content));
    } catch (IOException e) {
      lines.warn(log, "{}: cannot write {}: {}", config, ballast, e.toString());
    }
  }

  /** Returns whether the volume reports its size. If it does not, it counts as unlimited. */
  public boolean isMeasured() {
    return reserveBytes > 0;
  }

  public long freeBytes() {
    return Math.max(0, freeAndLogBytes - logBytes.getAsLong());
  }

  /** Returns the free space below which the host is short of space. */
  public long requiredBytes() {
    return reserveBytes + logBytes.getAsLong();
  }

  /** Returns how many bytes of new commands fit. A command adds to the required space, too. */
  private long spareBytes() {
    return (freeBytes() - requiredBytes()) / 2;
  }

  /** Returns whether the space is better used for replicas than for files that might be reused. */
  public boolean isHalfFull() {
    return freeBytes() < totalBytes / 2;
  }

  public boolean isShort() {
    return spareBytes() < 0 || isIndexFull();
  }

  private boolean isIndexFull() {
    return indexBytes.getAsLong() > maxIndexBytes();
  }

  private long maxIndexBytes() {
    return Math.max(MIN_INDEX_BYTES, config.memoryBytes() / 2);
  }

  /** Returns what snapshots and stores may take before the log would be short of space. */
  long spareForReplicas() {
    // The log's share shrinks as replicas arrive, and compaction begins at half of it. Reserving
    // all of it would keep replicas from a volume like the one on which they have run.
    long expected = Math.min(logLimit(), logShare() / 2);
    return freeAndLogBytes - reserveBytes - 2 * Math.max(expected, logBytes.getAsLong());
  }

  /** Returns whether this host may propose commands of a total size. */
  public boolean hasSpaceFor(long bytes) {
    // The last commands may overshoot. Otherwise a host could refuse them for ever, and yet never
    // become short of space, which is what it logs and what makes it not ready.
    return !isShort() && bytes <= spareBytes() + requiredBytes() / 8;
  }

  /** Returns the size above which the log keeps no entries for slow followers. */
  public long logLimit() {
    return Math.min(config.maxLogBytes(), Math.min(logShare(), indexableBytes.getAsLong()));
  }

  private long logShare() {
    // Below the floor, the snapshots of many groups would take more space than they free.
    return Math.max((freeAndLogBytes - reserveBytes) / 3, reserveBytes / 4);
  }

  public boolean isLogWithinLimit() {
    return logBytes.getAsLong() <= logLimit();
  }

  /** Returns whether the log may grow, even beyond maxLogBytes, for a member that catches up. */
  public boolean canRetainLog() {
    return logBytes.getAsLong() <= Math.min(logShare(), indexableBytes.getAsLong());
  }

  /**
   * Counts received commands until {@link #release}, unless they would leave less than half of the
   * required space.
   *
   * @param unwrittenBytes the entries that wait for the disk
   */
  public boolean tryAdmit(long bytes, long unwrittenBytes) {
    long waiting = admittedBytes.addAndGet(bytes) + unwrittenBytes;
    if (freeBytes() - waiting >= (requiredBytes() + waiting) / 2
        && indexBytes.getAsLong() <= maxIndexBytes() / 2 * 3) {
      return true;
    }
    release(bytes);
    lines.warn(log, "{}: dropped {} bytes of received commands: {}", config, bytes, describe());
    return false;
  }

  public void release(long bytes) {
    admittedBytes.addAndGet(-bytes);
  }

  /** Returns the state of a volume that is short of space, and the remedy. */
  public String describe() {
    if (isIndexFull()) {
      return "the log's index takes %d bytes of heap (expected: at most %d); fix the snapshots that fail, start or remove the stopped replicas, or raise memoryBytes"
          .formatted(indexBytes.getAsLong(), maxIndexBytes());
    }
    return "the volume of %s has %d bytes free (expected: %d, and more for the pending commands); free some space, or enlarge the volume"
        .formatted(config.directory(), freeBytes(), requiredBytes());
  }
}
