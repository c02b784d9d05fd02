// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftwire.internal.file.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other processes, and other users in this process, out of a directory. Thread-safe.
 *
 * <p>A process loses a POSIX lock when it closes any descriptor of the file, as it does when it
 * copies the directory. So the holder also keeps a {@link HolderFile} open. That needs Linux, and a
 * volume without {@code noexec}. For other systems, and for release 0.1.0, the holder writes its
 * process id, its start time and the directory's inode into the lock file: the directory is in use
 * while that process is seen to run.
 */
public final class LockFile implements Closeable {

  // A POSIX lock belongs to the process, and closing any channel on the file releases it. So a
  // second user in this process must not even open the file.
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private static final String NAME = "raft.lock";
  private static final int MAX_HOLDER_BYTES = 256;

  private final Path directory;
  private final Path key;
  private final FileChannel channel;
  private final @Nullable HolderFile holder;
  private final AtomicBoolean borrowed = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();

  private LockFile(Path directory, Path key, FileChannel channel, @Nullable HolderFile holder) {
    this.directory = directory;
    this.key = key;
    this.channel = channel;
    this.holder = holder;
  }

  /** Returns whether a file of that name belongs to the lock. */
  public static boolean isLockFile(String name) {
    return name.equals(NAME) || HolderFile.NAME.matcher(name).matches();
  }

  /**
   * Creates a directory if it is missing, and locks it.
   *
   * @return null if this or another process holds the lock
   */
  public static @Nullable LockFile tryAcquire(Path directory) throws IOException {
    DurableFiles.createDataDirectory(directory);
    try {
      return lock(directory);
    } catch (InUse e) {
      return null;
    }
  }

  public static LockFile acquire(Path directory) throws IOException {
    try {
      return lock(directory);
    } catch (InUse e) {
      throw inUse(directory, e.getMessage());
    }
  }

  private static LockFile lock(Path directory) throws IOException, InUse {
    Path key = directory.toRealPath();
    if (!HELD.add(key)) {
      throw new InUse("this process");
    }
    FileChannel channel = null;
    HolderFile holder = null;
    try {
      channel = DurableFiles.open(directory.resolve(NAME), CREATE, READ, WRITE);
      try {
        if (channel.tryLock() == null) {
          throw new InUse("another process");
        }
      } catch (OverlappingFileLockException e) {
        throw new InUse("this process");
      }
      if (hasProcesses(directory)) {
        holder = new HolderFile(key);
        if (!holder.tryHold()) {
          throw new InUse("another process");
        }
        claim(directory, channel);
      }
      return new LockFile(directory, key, channel, holder);
    } catch (Throwable e) {
      try {
        DurableFiles.closeAfter(e, holder);
        DurableFiles.closeAfter(e, channel);
      } finally {
        HELD.remove(key);
      }
      throw e;
    }
  }

  private static boolean hasProcesses(Path directory) {
    return directory.getFileSystem().equals(FileSystems.getDefault());
  }

  /** Records this process as the holder, unless the recorded one still runs. */
  private static void claim(Path directory, FileChannel channel) throws IOException, InUse {
    Object inode = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    ByteBuffer bytes = ByteBuffer.allocate(MAX_HOLDER_BYTES);
    DurableFiles.read(channel, bytes, 0);
    String recorded = UTF_8.decode(bytes.flip()).toString();
    String pid = recorded.split(" ", 2)[0];
    ProcessHandle self = ProcessHandle.current();
    if (inode != null
        && pid.matches("[0-9]{1,18}")
        && ProcessHandle.of(Long.parseLong(pid))
            // A killed process has no command, even before its parent has collected it.
            .filter(other -> other.pid() != self.pid() && other.info().command().isPresent())
            .filter(other -> recorded.equals(describe(other, inode)))
            .isPresent()) {
      throw new InUse("another process");
    }
    try {
      DurableFiles.write(channel.truncate(0), UTF_8.encode(describe(self, inode)), 0);
    } catch (IOException e) {
      // A member must be able to start on a full disk, with the POSIX lock alone.
      if (!channel.isOpen()) {
        throw e;
      }
    }
  }

  private static String describe(ProcessHandle process, @Nullable Object inode) {
    return process.pid() + " " + process.info().startInstant().orElse(Instant.EPOCH) + " " + inode;
  }

  private static IOException inUse(Path directory, @Nullable String user) {
    return new IOException(
        directory + " is in use by " + user + " (expected: one directory per member)");
  }

  /** Reserves the lock for one {@code DataDirectory}, until the result is closed. */
  public Closeable borrow() throws IOException {
    if (closed.get()) {
      throw new IOException("the lock on " + directory + " is closed (expected: a held lock)");
    }
    if (borrowed.getAndSet(true)) {
      throw inUse(directory, "this process");
    }
    return () -> borrowed.set(false);
  }

  /** Releases the lock. Idempotent. A node that uses it must have terminated. */
  @Override
  public void close() throws IOException {
    if (closed.getAndSet(true)) {
      return;
    }
    try (channel;
        holder) {
      if (hasProcesses(directory)) {
        // Unlike the channel, this cannot be interrupted, which would leave the holder recorded.
        Files.newOutputStream(key.resolve(NAME), WRITE, TRUNCATE_EXISTING).close();
      }
    } catch (NoSuchFileException e) {
      // The directory was deleted, and the record with it.
    } finally {
      HELD.remove(key);
    }
  }

  /** Signals that the lock is held; the message says by which process. */
  private static final class InUse extends Exception {

    private static final long serialVersionUID = 1;

    InUse(String user) {
      super(user);
    }
  }
}
