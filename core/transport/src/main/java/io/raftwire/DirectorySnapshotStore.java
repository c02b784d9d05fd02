// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.netty.buffer.ByteBuf;
import io.raftwire.internal.BodyWriter;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.internal.file.FreeSpace;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;

/**
 * Stores each received snapshot body in a file named as in etcd: {@code <index>.snap.db}, with the
 * index as 16 hex digits. The body is written to a temporary file, fsynced and atomically renamed,
 * so a file with that name is always complete and a failed transfer leaves no file. All I/O runs on
 * Raftwire's own worker threads. A body fails if it would use the reserve of free space on the
 * volume.
 */
public final class DirectorySnapshotStore implements SnapshotStore {

  private static final String SUFFIX = ".snap.db";
  private static final String TEMPORARY_PREFIX = "tmp";

  private final Path directory;
  private final Scheduler scheduler;

  private DirectorySnapshotStore(Path directory, Scheduler scheduler) {
    this.directory = directory;
    this.scheduler = scheduler;
  }

  /**
   * Opens a store in the given directory, creating it for its owner only if necessary, and deletes
   * temporary files left by an earlier process. Blocks on file I/O.
   *
   * @throws IOException if the directory cannot be created or read
   */
  public static DirectorySnapshotStore open(Path directory) throws IOException {
    return open(directory, TransportThreads.WORKERS);
  }

  /** Opens a store that runs its blocking I/O on the given scheduler. */
  static DirectorySnapshotStore open(Path directory, Scheduler scheduler) throws IOException {
    DurableFiles.createDirectories(directory);
    for (Path file : DurableFiles.list(directory)) {
      String name = DurableFiles.name(file);
      if (name.startsWith(TEMPORARY_PREFIX) && name.endsWith(SUFFIX) && !isBeingReceived(file)) {
        Files.deleteIfExists(file);
      }
    }
    return new DirectorySnapshotStore(directory, scheduler);
  }

  /** Checks the file lock, so that a second process does not delete a transfer in progress. */
  private static boolean isBeingReceived(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      return channel.tryLock() == null;
    } catch (OverlappingFileLockException | NoSuchFileException e) {
      return true; // Locked by this process, or just renamed or deleted.
    }
  }

  /** Returns the path of a snapshot's body. The file may not exist. */
  public Path file(Message snapshot) {
    return file(snapshot.getSnapshot().getMetadata().getIndex());
  }

  /**
   * Returns the path of the body of the snapshot at an index. The file may not exist.
   *
   * @param index unsigned
   */
  public Path file(long index) {
    return directory.resolve(String.format("%016x%s", index, SUFFIX));
  }

  @Override
  public Mono<Long> save(Message snapshot, Flux<ByteBuf> body) {
    Path target = file(snapshot);
    return Mono.create(saved -> new Download(target, saved).start(body));
  }

  /** Writes one body to a temporary file, and renames that. */
  private final class Download extends BodyWriter {
    private final Path temporary =
        directory.resolve(TEMPORARY_PREFIX + ThreadLocalRandom.current().nextInt(1 << 30) + SUFFIX);
    private final Path target;
    private final FreeSpace space = new FreeSpace(directory);

    // Null again after the body is saved or discarded.
    private @Nullable FileChannel file;

    Download(Path target, MonoSink<Long> saved) {
      super(scheduler, saved);
      this.target = target;
    }

    @Override
    protected void open() throws IOException {
      file = DurableFiles.open(temporary, CREATE_NEW, WRITE);
      file.lock(); // See isBeingReceived.
    }

    @Override
    protected void write(ByteBuffer part) throws IOException {
      space.take(part.remaining());
      while (file != null && part.hasRemaining()) {
        file.write(part);
      }
    }

    @Override
    protected void finish() throws IOException {
      try (FileChannel complete = Objects.requireNonNull(file)) {
        complete.force(true);
      }
      DurableFiles.rename(temporary, target);
      file = null;
    }

    @Override
    protected void discard() throws IOException {
      FileChannel unfinished = file;
      file = null;
      try (unfinished) {
        if (unfinished != null) {
          Files.deleteIfExists(temporary);
        }
      }
    }

    @Override
    protected Throwable explain(Throwable cause) {
      return new IOException("cannot save snapshot " + target + ": " + cause, cause);
    }
  }
}
