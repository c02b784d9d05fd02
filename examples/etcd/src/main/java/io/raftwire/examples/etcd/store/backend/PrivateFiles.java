// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates directories and files that only their owner can access, because they hold keys, password
 * hashes and tokens (etcd's client/pkg/fileutil). On a file system without POSIX permissions, they
 * inherit those of their parent. All methods block.
 */
public final class PrivateFiles {

  private static final Logger log = LoggerFactory.getLogger(PrivateFiles.class);

  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");

  private PrivateFiles() {}

  /** Creates a directory and its missing parents with mode 0700; leaves existing ones unchanged. */
  public static Path createDirectories(Path directory) throws IOException {
    return Files.isDirectory(directory)
        ? directory
        : Files.createDirectories(directory, attributes(directory, DIRECTORY));
  }

  /**
   * Creates a directory that the operator named. As in etcd, one that exists keeps its mode, with a
   * warning if other users have access.
   */
  public static void createOrWarn(Path directory) throws IOException {
    if (isShared(createDirectories(directory))) {
      log.warn(
          "directory {} has the permissions {} (recommended: rwx------)",
          directory,
          PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
    }
  }

  /**
   * Creates a directory that holds only this member's files, or restricts an existing one. That
   * also protects files with default permissions.
   */
  public static Path createOrRestrict(Path directory) throws IOException {
    if (isShared(createDirectories(directory))) {
      try {
        Files.setPosixFilePermissions(directory, DIRECTORY);
      } catch (FileSystemException e) {
        // Such as a volume that belongs to another user.
        log.warn("directory {} remains accessible to other users: {}", directory, e.toString());
      }
    }
    return directory;
  }

  /** Opens a file as {@link FileChannel#open} does; a new file gets mode 0600. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(file, Set.of(options), attributes(file, FILE));
  }

  /** Creates or truncates a file for writing; a new file gets mode 0600. */
  public static OutputStream newOutputStream(Path file) throws IOException {
    return Channels.newOutputStream(
        open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE));
  }

  private static boolean isShared(Path directory) throws IOException {
    return isPosix(directory) && !DIRECTORY.containsAll(Files.getPosixFilePermissions(directory));
  }

  private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> permissions) {
    return isPosix(path)
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
        : new FileAttribute<?>[0];
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
