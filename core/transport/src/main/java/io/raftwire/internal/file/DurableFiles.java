// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * File operations that survive a power failure. Files and directories are created with access for
 * the owner only, where the file system has POSIX permissions. All methods block on the disk.
 */
public final class DurableFiles {

  private static final boolean WINDOWS = System.getProperty("os.name", "").startsWith("Windows");
  private static final String FILE_MODE = "rw-------";
  private static final String DIRECTORY_MODE = "rwx------";

  // The JDK copies a heap buffer through a direct one of the same size, which the thread keeps.
  private static final int MAX_TRANSFER_BYTES = 2 << 20;
  private static final int PAGE_BYTES = 4 << 10;

  private static final Pattern MISTYPED = Pattern.compile("^[\\s\\h\\uFEFF\"]|[\\s\\h\"]\\z");

  private DurableFiles() {}

  /**
   * Refuses a new data directory that has white space or quotes around a name in its path. That
   * usually comes from a configuration file, and the member would start empty beside its volume. A
   * directory of such a name that already has files is accepted.
   */
  public static void checkDataDirectoryName(Path directory) throws IOException {
    for (Path path = directory;
        path != null && path.getFileName() != null;
        path = path.getParent()) {
      if (MISTYPED.matcher(name(path)).find()
          && (!Files.isDirectory(path) || list(path).isEmpty())) {
        throw new IOException(
            "directory: \"%s\" (expected: no white space or quotes at the start or the end of a name)"
                .formatted(directory));
      }
    }
  }

  /** Like {@link #createDirectories}, after {@link #checkDataDirectoryName}. */
  public static void createDataDirectory(Path directory) throws IOException {
    checkDataDirectoryName(directory);
    createDirectories(directory);
  }

  /** Creates a directory and its parents where they are missing. It is durable on return. */
  public static void createDirectories(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent == null) {
      return;
    }
    BasicFileAttributes found = attributes(directory);
    if (found == null) {
      createDirectories(parent);
      try {
        createDirectory(directory);
      } catch (FileAlreadyExistsException e) {
        // Members that start together may share a parent.
        if (!Files.isDirectory(directory)) {
          throw e;
        }
      }
      syncDirectory(parent);
    } else if (!found.isDirectory()) {
      throw new NotDirectoryException(directory.toString());
    } else if (Files.isWritable(parent) && Files.isReadable(parent)) {
      // The process that created it may have been killed before the fsync.
      syncDirectory(parent);
    }
  }

  /**
   * Creates or replaces a file, atomically and durably, through a sibling with the suffix {@code
   * .tmp}. Calls for the same file must not overlap.
   *
   * @param content its remaining bytes are consumed
   */
  public static void replace(Path file, ByteBuffer content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    Files.deleteIfExists(temporary);
    try {
      writeNew(temporary, content);
      rename(temporary, file);
    } catch (IOException e) {
      closeAfter(e, () -> deleteRecursively(temporary));
      throw e;
    }
  }

  /** Renames a file or directory atomically, and fsyncs the target's parent. */
  public static void rename(Path source, Path target) throws IOException {
    Files.move(source, target, ATOMIC_MOVE);
    syncDirectory(requireNonNull(target.toAbsolutePath().getParent()));
  }

  /** Makes a directory's entries durable. Does nothing on Windows, which cannot open one. */
  public static void syncDirectory(Path directory) throws IOException {
    if (WINDOWS && directory.getFileSystem().getSeparator().equals("\\")) {
      return;
    }
    try (FileChannel channel = FileChannel.open(directory, READ)) {
      channel.force(true);
    } catch (IOException e) {
      throw new IOException("cannot fsync " + directory + ": " + e, e);
    }
  }

  /**
   * Deletes a file or a directory with its content, if it exists. Does not follow symbolic links,
   * and is neither atomic nor durable.
   */
  public static void deleteRecursively(Path path) throws IOException {
    walk(path, (each, found) -> Files.deleteIfExists(each));
  }

  /** Receives the files and directories of a {@link #walk}. */
  public interface Visitor {
    void visit(Path path, BasicFileAttributes attributes) throws IOException;
  }

  /** Returns the bytes of all files at or below a path, or 0 if it does not exist. */
  public static long bytes(Path path) throws IOException {
    AtomicLong total = new AtomicLong();
    walk(path, (file, found) -> total.addAndGet(found.isRegularFile() ? found.size() : 0));
    return total.get();
  }

  /**
   * Visits a path if it exists, after everything below it, and follows no links. It keeps no list
   * of the names, which for a received snapshot could fill the heap.
   */
  public static void walk(Path path, Visitor visitor) throws IOException {
    BasicFileAttributes found = attributes(path, NOFOLLOW_LINKS);
    if (found == null) {
      return;
    }
    if (found.isDirectory()) {
      try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
        for (Path child : children) {
          walk(child, visitor);
        }
      } catch (DirectoryIteratorException e) {
        throw e.getCause();
      }
    }
    visitor.visit(path, found);
  }

  /** Closes a resource, if any, after a failure; an error in closing is added as suppressed. */
  public static void closeAfter(Throwable failure, @Nullable Closeable resource) {
    try {
      if (resource != null) {
        resource.close();
      }
    } catch (IOException | RuntimeException e) {
      if (!e.equals(failure)) {
        failure.addSuppressed(e);
      }
    }
  }

  /** Creates one directory, which must not exist yet. Does not fsync its parent. */
  public static void createDirectory(Path directory) throws IOException {
    Files.createDirectory(directory, mode(directory, DIRECTORY_MODE));
  }

  /** Opens a file as {@link FileChannel#open} does; a new one is accessible to its owner only. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(file, Set.of(options), mode(file, FILE_MODE));
  }

  /** Creates and fsyncs a file, but not its directory. */
  public static void writeNew(Path file, ByteBuffer content) throws IOException {
    try (FileChannel channel = open(file, CREATE_NEW, WRITE)) {
      write(channel, content, 0);
      channel.force(true);
    }
  }

  /**
   * Restricts a file or a directory to its owner, where the file system has POSIX permissions. A
   * file with further hard links is left alone, because they share its permissions.
   */
  public static void makePrivate(Path path, boolean directory) throws IOException {
    if (isPosix(path) && (directory || !hasOtherLinks(path))) {
      Files.setPosixFilePermissions(
          path, PosixFilePermissions.fromString(directory ? DIRECTORY_MODE : FILE_MODE));
    }
  }

  /** Creates a hard link, or else a copy if that fits on the volume. Does not fsync. */
  public static void linkOrCopy(Path source, Path target, FreeSpace space) throws IOException {
    try {
      Files.createLink(target, source);
    } catch (UnsupportedOperationException | IOException e) {
      space.take(Files.size(source));
      try (InputStream in = Files.newInputStream(source)) {
        Files.copy(in, target);
      }
    }
  }

  /** Writes all remaining bytes of a buffer, from a byte position in the file. Does not fsync. */
  public static void write(FileChannel channel, ByteBuffer bytes, long position)
      throws IOException {
    int limit = bytes.limit();
    for (long at = position; bytes.hasRemaining(); bytes.limit(limit)) {
      // A piece ends with a page. After a kill, a sector that is partly written would look damaged.
      int piece = MAX_TRANSFER_BYTES - (int) (at % PAGE_BYTES);
      bytes.limit(bytes.position() + Math.min(bytes.remaining(), piece));
      at += channel.write(bytes, at);
    }
  }

  /** Fills a buffer; returns false if the file ends first. */
  public static boolean read(FileChannel channel, ByteBuffer bytes, long position)
      throws IOException {
    int limit = bytes.limit();
    for (long at = position; bytes.hasRemaining(); ) {
      bytes.limit(bytes.position() + Math.min(bytes.remaining(), MAX_TRANSFER_BYTES));
      int read = channel.read(bytes, at);
      bytes.limit(limit);
      if (read < 0) {
        return false;
      }
      at += read;
    }
    return true;
  }

  /** Returns a directory's entries, sorted by name. */
  public static List<Path> list(Path directory) throws IOException {
    List<Path> children = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
      stream.forEach(children::add);
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    children.sort(Comparator.comparing(DurableFiles::name));
    return children;
  }

  /** Returns the last element of a path. */
  public static String name(Path path) {
    return String.valueOf(path.getFileName());
  }

  /** Returns null for a missing file. Unlike {@link Files#exists}, it does not hide errors. */
  public static @Nullable BasicFileAttributes attributes(Path path, LinkOption... options)
      throws IOException {
    return path.getFileSystem()
        .provider()
        .readAttributesIfExists(path, BasicFileAttributes.class, options);
  }

  private static FileAttribute<?>[] mode(Path path, String mode) {
    return isPosix(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        }
        : new FileAttribute<?>[0];
  }

  private static boolean hasOtherLinks(Path file) throws IOException {
    return file.getFileSystem().supportedFileAttributeViews().contains("unix")
        && ((Number) Files.getAttribute(file, "unix:nlink")).intValue() > 1;
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
