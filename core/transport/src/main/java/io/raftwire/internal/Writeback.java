// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Fsyncs large files on another thread while they are being written. One fsync of a whole snapshot
 * would delay those of a log on the same disk, and the disk would be idle until then.
 *
 * <p>Linux reports a lost page to one fsync only, so that a later one succeeds. A failure on the
 * other thread therefore fails the writer. Not thread-safe; methods block on the disk.
 */
public final class Writeback {

  // A small cloud volume, at 125 MiB/s, writes this within a heartbeat interval.
  private static final int SYNC_BYTES = 8 << 20;

  // Up to this, a writer goes on while an fsync runs. Otherwise the disk's latency sets its rate.
  private static final int MAX_UNSYNCED_BYTES = 32 << 20;

  // A fast writer needs about this long for SYNC_BYTES.
  private static final long POLL_NANOS = MILLISECONDS.toNanos(10);

  // Keeps the listing of a directory with very many files from occupying a processor.
  private static final int PAUSE_PER_LISTING = 10;

  private final Executor executor;
  private CompletableFuture<@Nullable IOException> running =
      CompletableFuture.completedFuture(null);
  private long unsyncedBytes;

  /** Creates the writeback for files that are written one after the other, at or below a path. */
  public Writeback(Path path) {
    executor = isReal(path) ? TransportThreads.WORKERS::schedule : Runnable::run;
  }

  /**
   * Counts bytes that were written to a file. Waits if the disk is slower than the caller, which
   * bounds the dirty pages.
   *
   * @throws IOException if an earlier fsync has failed
   */
  public void written(FileChannel file, long bytes) throws IOException {
    unsyncedBytes += bytes;
    if (unsyncedBytes >= (running.isDone() ? SYNC_BYTES : MAX_UNSYNCED_BYTES)) {
      await();
      start(() -> file.force(false));
    }
  }

  /**
   * Makes a complete file durable.
   *
   * @throws IOException if this fsync or an earlier one has failed
   */
  public void force(FileChannel file) throws IOException {
    await();
    running = CompletableFuture.completedFuture(attempt(() -> file.force(true)));
    await();
  }

  /**
   * Prepares an incomplete file for its close. If an fsync has failed, this empties the file, so
   * that no later transfer continues it.
   */
  public void abandon(FileChannel file) throws IOException {
    if (running.join() != null) {
      file.truncate(0);
    }
  }

  /** Writes files by other means, such as the application's code. */
  public interface Writer<E extends Exception> {
    void write() throws E;
  }

  /**
   * Runs a writer, and meanwhile fsyncs the files that grow at or below a path. That cannot slow
   * the writer down. The caller must still fsync each complete file.
   *
   * @throws IOException if an fsync has failed
   */
  public static <E extends Exception> void during(Path path, Writer<E> writer)
      throws E, IOException {
    Writeback writeback = new Writeback(path);
    CountDownLatch done = new CountDownLatch(1);
    if (isReal(path)) {
      writeback.start(() -> syncUntil(done, path));
    }
    try {
      writer.write();
    } finally {
      done.countDown();
      writeback.running.join(); // The caller may delete the files next.
    }
    writeback.await();
  }

  private static void syncUntil(CountDownLatch done, Path root) throws IOException {
    Map<Path, Long> syncedBytes = new HashMap<>();
    long pauseNanos = POLL_NANOS;
    while (!isDoneWithin(done, pauseNanos)) {
      long start = System.nanoTime();
      List<Path> grown = grownFiles(root, syncedBytes);
      pauseNanos = POLL_NANOS + PAUSE_PER_LISTING * (System.nanoTime() - start);
      for (Path path : grown) {
        if (done.getCount() == 0) {
          return;
        }
        try (FileChannel file = FileChannel.open(path, WRITE)) {
          file.force(false);
        } catch (FileSystemException e) {
          // Only open throws this: the file is gone, read-only, or locked by its writer.
        }
      }
    }
  }

  private static boolean isDoneWithin(CountDownLatch done, long nanos) {
    try {
      return done.await(nanos, NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true; // The caller's own fsync remains.
    }
  }

  /** Returns the files that need an fsync, and notes their sizes. */
  private static List<Path> grownFiles(Path root, Map<Path, Long> syncedBytes) {
    List<Path> grown = new ArrayList<>();
    try {
      DurableFiles.walk(
          root,
          (path, found) -> {
            if (found.isRegularFile()
                && found.size() - syncedBytes.getOrDefault(path, 0L) >= SYNC_BYTES) {
              syncedBytes.put(path, found.size());
              grown.add(path);
            }
          });
    } catch (IOException e) {
      // The writer has moved a directory meanwhile. The next listing finds it.
    }
    return grown;
  }

  // A simulation must stay on its one thread.
  private static boolean isReal(Path path) {
    return path.getFileSystem().equals(FileSystems.getDefault());
  }

  private void start(Writer<IOException> task) {
    running = CompletableFuture.supplyAsync(() -> attempt(task), executor);
  }

  private static @Nullable IOException attempt(Writer<IOException> task) {
    try {
      task.write();
      return null;
    } catch (IOException e) {
      return e;
    }
  }

  private void await() throws IOException {
    IOException failure = running.join();
    if (failure != null) {
      throw failure;
    }
    unsyncedBytes = 0;
  }
}
