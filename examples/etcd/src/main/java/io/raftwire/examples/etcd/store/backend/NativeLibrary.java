// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.sqlite.SQLiteJDBCLoader;

/**
 * Loads SQLite's native library. The driver extracts it to the temporary directory, which may be
 * read-only or mounted {@code noexec}, and leaves it there if the process is killed. This class
 * tries further directories, and deletes the file as soon as it is loaded.
 */
final class NativeLibrary {

  private static final String DIRECTORY_PROPERTY = "org.sqlite.tmpdir";

  private static boolean loaded;

  private NativeLibrary() {}

  /**
   * Loads the library unless it is loaded already.
   *
   * @param store the first directory to try after the temporary directory
   * @throws BackendException if no directory is both writable and executable
   */
  static synchronized void load(Path store) {
    // On Windows the driver does it alone: a loaded library cannot be deleted there. Nor is there
    // anything to extract if the application has installed the library.
    if (loaded
        || !DatabaseFile.isPosix(store)
        || System.getProperty("org.sqlite.lib.path") != null) {
      return;
    }
    List<String> candidates =
        List.of(
            System.getProperty(DIRECTORY_PROPERTY, System.getProperty("java.io.tmpdir")),
            store.toString(),
            System.getProperty("user.home"),
            "/var/tmp",
            "/dev/shm",
            "/tmp",
            System.getProperty("user.dir"));
    List<Throwable> failures = new ArrayList<>();
    for (String candidate : candidates) {
      try {
        loadIn(Path.of(candidate));
        loaded = true;
        return;
      } catch (Exception | UnsatisfiedLinkError e) {
        failures.add(e);
      }
    }
    BackendException failure =
        new BackendException(
            ("cannot load SQLite's native library from any of %s (expected: one that is writable"
                    + " and not mounted noexec; name another with -D%s): %s")
                .formatted(candidates, DIRECTORY_PROPERTY, failures.get(0)),
            null);
    failures.forEach(failure::addSuppressed);
    throw failure;
  }

  private static void loadIn(Path parent) throws Exception {
    Path directory = Files.createTempDirectory(parent, "raftwire-sqlite");
    try {
      // Checked first, because the driver logs each failed attempt as an error.
      Path probe = Files.createFile(directory.resolve("probe"));
      Files.setPosixFilePermissions(probe, PosixFilePermissions.fromString("rwx------"));
      if (!Files.isExecutable(probe)) {
        throw new IOException(parent + " is mounted noexec");
      }
      initialize(directory);
    } finally {
      try (Stream<Path> files = Files.list(directory)) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
      Files.delete(directory);
    }
  }

  /** The driver reads the property under this lock, so its other users never see the change. */
  @SuppressWarnings("LockOnNonEnclosingClassLiteral")
  private static void initialize(Path directory) throws Exception {
    synchronized (SQLiteJDBCLoader.class) {
      String previous = System.setProperty(DIRECTORY_PROPERTY, directory.toString());
      try {
        SQLiteJDBCLoader.initialize();
      } finally {
        if (previous == null) {
          System.clearProperty(DIRECTORY_PROPERTY);
        } else {
          System.setProperty(DIRECTORY_PROPERTY, previous);
        }
      }
    }
  }
}
