// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.netty.buffer.ByteBuf;
import io.raftwire.internal.BodyWriter;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.Writeback;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.internal.file.FreeSpace;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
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
 * volume. While a file grows, another thread fsyncs every 8 to 32 MiB of it, so that a log on the
 * same disk never waits for the fsync of the whole file.
 *
 * <p>The store also holds the member's own snapshots; see {@link #create}. Those have a checksum,
 * which is a part of the file's name on every member. A received body that does not match it fails.
 */
public final class DirectorySnapshotStore implements SnapshotStore {

  private static final String SUFFIX = ".snap.db";
  private static final String TEMPORARY_PREFIX = "tmp";
  private static final Pattern BODY = Pattern.compile("([0-9a-f]{16})(-[0-9a-f]{8})?\\.snap\\.db");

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

  /**
   * Returns a store without accessing the directory, which {@link #open} must prepare before its
   * use.
   *
   * @hidden
   */
  @InternalApi
  public static DirectorySnapshotStore of(Path directory) {
    return new DirectorySnapshotStore(directory, TransportThreads.WORKERS);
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
    return file(snapshot.getSnapshot().getMetadata());
  }

  /** Returns the path of a snapshot's body. The file may not exist. */
  public Path file(SnapshotMetadata snapshot) {
    // Two members can write different bytes for one index, and neither file may replace the other.
    return snapshot.hasFileChecksum()
        ? directory.resolve(
            "%016x-%08x%s".formatted(snapshot.getIndex(), snapshot.getFileChecksum(), SUFFIX))
        : file(snapshot.getIndex());
  }

  /**
   * Returns the path of the body of a snapshot that has no checksum. The file may not exist.
   *
   * @param index unsigned
   */
  public Path file(long index) {
    return directory.resolve(String.format("%016x%s", index, SUFFIX));
  }

  /** Writes the application's state to a file. */
  @FunctionalInterface
  public interface Writer {
    /**
     * Creates the file, and closes it. The store does the fsync. This method may block.
     *
     * @param file does not exist yet, and must not change afterwards
     */
    void write(Path file) throws Exception;
  }

  /**
   * Stores the body of one of this member's own snapshots durably. Blocks on file I/O.
   *
   * @return the metadata with the file's checksum, for {@link #file(SnapshotMetadata)}
   * @throws IOException if the disk or the writer fails; no file remains then
   */
  public SnapshotMetadata create(SnapshotMetadata snapshot, Writer writer) throws IOException {
    Path temporary = newTemporary();
    try {
      Writeback.during(temporary, () -> writer.write(temporary));
      try (FileChannel complete = FileChannel.open(temporary, WRITE)) {
        complete.force(true);
      }
      SnapshotMetadata created = snapshot.toBuilder().setFileChecksum(checksum(temporary)).build();
      DurableFiles.rename(temporary, file(created));
      return created;
    } catch (Exception e) {
      throw new IOException("cannot write a snapshot to " + temporary + ": " + e, e);
    } finally {
      DurableFiles.deleteRecursively(temporary);
    }
  }

  /**
   * Reads the whole body of a snapshot that has a checksum. Unlike {@link #open}, this changes
   * nothing in the directory. Blocks on file I/O.
   *
   * @throws IOException if the file is missing, or does not match the checksum
   */
  public static void verify(Path directory, SnapshotMetadata snapshot) throws IOException {
    Path file = of(directory).file(snapshot);
    if (!Files.exists(file) || checksum(file) != snapshot.getFileChecksum()) {
      throw new IOException("the snapshot " + file + " is damaged or missing");
    }
  }

  /**
   * Deletes the bodies of the snapshots before an index. A transfer that has opened one of them
   * continues. Blocks on file I/O.
   *
   * @param index unsigned
   */
  public void deleteBefore(long index) throws IOException {
    for (Path file : DurableFiles.list(directory)) {
      Matcher body = BODY.matcher(DurableFiles.name(file));
      if (body.matches()
          && Long.compareUnsigned(Long.parseUnsignedLong(body.group(1), 16), index) < 0) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static int checksum(Path file) throws IOException {
    CRC32C checksum = new CRC32C();
    try (FileChannel channel = FileChannel.open(file)) {
      ByteBuffer part = ByteBuffer.allocate(64 << 10);
      while (channel.read(part.clear()) >= 0) {
        checksum.update(part.flip());
      }
    }
    return (int) checksum.getValue();
  }

  private Path newTemporary() {
    return directory.resolve(
        TEMPORARY_PREFIX + ThreadLocalRandom.current().nextInt(1 << 30) + SUFFIX);
  }

  @CheckReturnValue
  @Override
  public Mono<Long> save(Message snapshot, Flux<ByteBuf> body) {
    SnapshotMetadata metadata = snapshot.getSnapshot().getMetadata();
    // The caller's onErrorContinue would leave gaps in the body.
    return Mono.create(saved -> new Download(metadata, saved).start(body.onErrorStop()));
  }

  /** Writes one body to a temporary file, and renames that. */
  private final class Download extends BodyWriter {
    private final Path temporary = newTemporary();
    private final SnapshotMetadata snapshot;
    private final CRC32C checksum = new CRC32C();
    private final FreeSpace space = new FreeSpace(directory);
    private final Writeback writeback = new Writeback(directory);

    // Null again after the body is saved or discarded.
    private @Nullable FileChannel file;

    Download(SnapshotMetadata snapshot, MonoSink<Long> saved) {
      super(scheduler, saved);
      this.snapshot = snapshot;
    }

    @Override
    protected void open() throws IOException {
      file = DurableFiles.open(temporary, CREATE_NEW, WRITE);
      file.lock(); // See isBeingReceived.
    }

    @Override
    protected void write(ByteBuffer part) throws IOException {
      space.take(part.remaining());
      if (snapshot.hasFileChecksum()) {
        checksum.update(part.duplicate());
      }
      while (file != null && part.hasRemaining()) {
        writeback.written(file, file.write(part));
      }
    }

    @Override
    protected void finish() throws IOException {
      if (snapshot.hasFileChecksum() && snapshot.getFileChecksum() != (int) checksum.getValue()) {
        throw new IOException("the sender's file is damaged, so it must take a new snapshot");
      }
      try (FileChannel complete = Objects.requireNonNull(file)) {
        writeback.force(complete);
      }
      DurableFiles.rename(temporary, file(snapshot));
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
      return new IOException("cannot save snapshot " + file(snapshot) + ": " + cause, cause);
    }
  }
}
