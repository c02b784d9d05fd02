// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftwire.internal.file.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code raft.<random>.lock}, which the holder of a directory keeps open for writing.
 *
 * <p>Linux refuses to execute such a file, with {@code ETXTBSY}. That lasts exactly as long as the
 * holder's own descriptor, whatever else the holder opens and closes, and is visible from every
 * container. Java 17 has neither {@code flock} nor open file description locks, and a socket file
 * would make {@link Files#copy} fail. The file names a directory as its interpreter, so the attempt
 * to execute it always fails, and nothing runs.
 *
 * <p>Each process opens its own file before it tests the others. So of two that start together, at
 * least one finds the other.
 */
final class HolderFile implements Closeable {

  static final Pattern NAME = Pattern.compile("raft\\.[0-9a-f]{16}\\.lock");

  // The JDK reports the errno only in a message: "error=26, ..." or, in JDK 25, "error: 26 (...)".
  private static final Pattern ERRNO = Pattern.compile("error(?:=|: )(\\d{1,3})\\b");
  private static final int OTHER_USER = -1;
  private static final int EACCES = 13;
  private static final int ETXTBSY = 26;

  private final Path directory;
  private final Path file;
  private final byte[] content;
  private @Nullable FileChannel channel;

  /** Creates no file yet. The directory is an absolute path on the default file system. */
  HolderFile(Path directory) throws IOException {
    this.directory = directory;
    file = directory.resolve("raft.%016x.lock".formatted(ThreadLocalRandom.current().nextLong()));
    // With the inode, the file does not hold a copy of the directory, even as a hard link.
    Object inode = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    content = ("#!/ " + inode + "\n").getBytes(UTF_8);
  }

  /**
   * Opens this file, and deletes those that killed holders have left. Call {@link #close} whatever
   * the outcome.
   *
   * @return false if another process holds the directory
   * @throws IOException if another user's process may hold it
   */
  boolean tryHold() throws IOException {
    try {
      channel = DurableFiles.open(file, CREATE_NEW, WRITE);
      DurableFiles.write(channel, ByteBuffer.wrap(content), 0);
    } catch (IOException e) {
      // A member must be able to start on a full disk, with the POSIX lock alone.
    }
    for (Path other : DurableFiles.list(directory)) {
      if (NAME.matcher(DurableFiles.name(other)).matches() && !other.equals(file)) {
        int error = tryToExecute(other);
        if (error == ETXTBSY) {
          return false;
        } else if (error == OTHER_USER) {
          throw new IOException(
              "%s may be in use by a process of another user (expected: the same user; if no such process runs, delete %s)"
                  .formatted(directory, other));
        } else if (error == EACCES) {
          Files.deleteIfExists(other);
        }
      }
    }
    return true;
  }

  /**
   * Returns {@link #ETXTBSY} if a file is held, {@link #EACCES} if it is stale, and {@link
   * #OTHER_USER} if it is another user's. Any other value means that this system cannot test it.
   */
  private int tryToExecute(Path other) {
    try (InputStream in = Files.newInputStream(other, NOFOLLOW_LINKS)) {
      if (!Arrays.equals(in.readNBytes(content.length + 1), content)) {
        return EACCES;
      }
      // Another user could put a program under this name, or into a file of their own. So only the
      // open descriptor is executed, and only for a file of this user.
      Path self = Path.of("/proc/self").toRealPath();
      Path opened = descriptorOf(other, self);
      UserPrincipal owner = Files.getOwner(opened);
      if (!owner.equals(Files.getOwner(self))) {
        // Some volumes, such as SMB shares, show one owner for all files.
        return owner.equals(Files.getOwner(file)) ? 0 : OTHER_USER;
      }
      // The permission stays, since another process may be testing the file too.
      if (opened.toFile().setExecutable(true)) {
        new ProcessBuilder(opened.toString()).start().destroy();
      }
      return 0;
    } catch (IOException e) {
      Matcher errno = ERRNO.matcher(String.valueOf(e.getCause()));
      return errno.find() ? Integer.parseInt(errno.group(1)) : 0;
    }
  }

  private static Path descriptorOf(Path opened, Path process) throws IOException {
    for (Path descriptor : DurableFiles.list(process.resolve("fd"))) {
      try {
        if (Files.readSymbolicLink(descriptor).equals(opened)) {
          return descriptor;
        }
      } catch (NoSuchFileException e) {
        // This descriptor was closed after the listing.
      }
    }
    throw new NoSuchFileException(opened.toString());
  }

  @Override
  public void close() throws IOException {
    try (FileChannel held = channel) {
      if (held != null) {
        Files.deleteIfExists(file);
      }
    }
  }
}
