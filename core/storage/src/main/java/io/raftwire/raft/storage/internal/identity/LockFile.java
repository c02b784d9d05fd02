// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.identity.LinuxFile.Outcome;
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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other processes, and other users in this process, out of a directory. Thread-safe.
 *
 * <p>On Linux, it is an open file description lock, which lasts until it is closed or the process
 * exits. Other systems, and releases up to 0.2.0, take a POSIX lock on the same file. The two kinds
 * exclude each other, but a process loses a POSIX lock when it closes any descriptor of the file,
 * as it does when it copies the directory. So each holder also writes its process id, its start
 * time and the directory's inode into the file: the directory is in use while that process is seen
 * to run.
 */
public final class LockFile implements Closeable {

  // A POSIX lock belongs to the process, and closing any channel on the file releases it. So a
  // second user in this process must not even open the file.
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private static final String NAME = "raft.lock";
  // A process of release 0.2.0 keeps such a file open for writing.
  private static final Pattern MARKER = Pattern.compile("raft\\.[0-9a-f]{16}\\.lock");
  private static final int MAX_HOLDER_BYTES = 256;

  private final Path directory;
  private final Path key;
  private final FileChannel channel;
  private final @Nullable LinuxFile linux;
  private final AtomicBoolean borrowed = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();

  private LockFile(Path directory, Path key, FileChannel channel, @Nullable LinuxFile linux) {
    this.directory = directory;
    this.key = key;
    this.channel = channel;
    this.linux = linux;
  }

  /** Returns whether a file of that name belongs to the lock. */
  public static boolean isLockFile(String name) {
    return name.equals(NAME) || MARKER.matcher(name).matches();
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
    LinuxFile linux = null;
    try {
      channel = DurableFiles.open(directory.resolve(NAME), CREATE, READ, WRITE);
      linux = hasProcesses(directory) ? LinuxFile.open(key.resolve(NAME), true) : null;
      if (!tryLock(linux, channel)) {
        throw new InUse("another process");
      }
      if (hasProcesses(directory)) {
        deleteMarkers(directory);
        claim(directory, channel);
      }
      return new LockFile(directory, key, channel, linux);
    } catch (Throwable e) {
      try {
        DurableFiles.closeAfter(e, linux);
        DurableFiles.closeAfter(e, channel);
      } finally {
        HELD.remove(key);
      }
      throw e;
    }
  }

  private static boolean tryLock(@Nullable LinuxFile linux, FileChannel channel)
      throws IOException, InUse {
    try {
      // SMB's locks are mandatory, so one on the holder's record would keep the channel from it.
      return switch (linux == null ? Outcome.UNSUPPORTED : linux.tryLock(MAX_HOLDER_BYTES)) {
        case GRANTED -> true;
        case CONFLICT -> false;
        case UNSUPPORTED -> channel.tryLock() != null;
      };
    } catch (OverlappingFileLockException e) {
      throw new InUse("this process");
    }
  }

  /** Only its marker shows a holder in another container that has lost its POSIX lock. */
  private static void deleteMarkers(Path directory) throws IOException {
    for (Path marker : DurableFiles.list(directory)) {
      if (MARKER.matcher(DurableFiles.name(marker)).matches()) {
        try (LinuxFile file = LinuxFile.open(marker, false)) {
          // On NFS, or for another user's file, the conflict may be false. So the error has a
          // remedy.
          if (file != null && file.tryLease() == Outcome.CONFLICT) {
            throw new IOException(
                "%s is in use by another process (expected: one directory per member; if no other process runs, delete %s)"
                    .formatted(directory, marker));
          }
        }
        Files.deleteIfExists(marker);
      }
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
      // A member must be able to start on a full disk, with the lock alone.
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
        linux) {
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
