// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** The files of a SQLite database, and whether they have been found damaged. Thread-safe. */
final class DatabaseFile {

  /** The errors that are caused by the environment rather than by the file's contents. */
  private static final Set<SQLiteErrorCode> ENVIRONMENT_ERRORS =
      Set.of(
          SQLiteErrorCode.SQLITE_FULL,
          SQLiteErrorCode.SQLITE_IOERR,
          SQLiteErrorCode.SQLITE_NOMEM,
          SQLiteErrorCode.SQLITE_CANTOPEN,
          SQLiteErrorCode.SQLITE_PERM,
          SQLiteErrorCode.SQLITE_BUSY,
          SQLiteErrorCode.SQLITE_PROTOCOL);

  private final Path file;
  private final Consumer<BackendException> damageListener;
  private final AtomicReference<@Nullable BackendException> damage = new AtomicReference<>();
  private volatile List<Optional<Object>> fileKeys = List.of();

  /**
   * Refers to a file, which need not exist yet.
   *
   * @param damageListener called once, on the thread that finds the damage
   */
  DatabaseFile(Path file, Consumer<BackendException> damageListener) {
    this.file = file;
    this.damageListener = damageListener;
  }

  static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  Path path() {
    return file;
  }

  /** Creates the file if it is missing. SQLite gives its write-ahead log the same permissions. */
  void create() throws IOException {
    if (!Files.exists(file)) {
      DurableFiles.createDirectories(directory());
      DurableFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE).close();
    }
  }

  void delete() throws IOException {
    Files.deleteIfExists(file);
    Files.deleteIfExists(writeAheadLog());
  }

  /** Notes the open files, for {@link #checkIdentity}. */
  void recordIdentity() throws IOException {
    fileKeys = fileKeys();
  }

  /** Fails if damage has been found. */
  void checkIntact() {
    BackendException found = damage.get();
    if (found != null) {
      throw new BackendException(String.valueOf(found.getMessage()), found);
    }
  }

  /**
   * Fails if the files are no longer those that were opened. Writes to a deleted file would
   * succeed, but be lost.
   */
  void checkIdentity() {
    try {
      if (!fileKeys.equals(fileKeys())) {
        throw damaged("it has been replaced", null);
      }
    } catch (NoSuchFileException e) {
      throw damaged(e.getFile() + " has been deleted", e);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private List<Optional<Object>> fileKeys() throws IOException {
    return List.of(fileKey(file), fileKey(writeAheadLog()));
  }

  private static Optional<Object> fileKey(Path path) throws IOException {
    return Optional.ofNullable(Files.readAttributes(path, BasicFileAttributes.class).fileKey());
  }

  private Path writeAheadLog() {
    return Path.of(file + "-wal");
  }

  Path directory() {
    return Objects.requireNonNull(file.toAbsolutePath().getParent());
  }

  /** Translates an error, and records it if it means damage. */
  BackendException failure(Exception cause) {
    if (isDamage(cause)) {
      return damaged(String.valueOf(cause.getMessage()), cause);
    }
    // A full disk may be reported as an I/O error; the free space distinguishes the two.
    return new BackendException(
        "store %s: %s (%d bytes free on its disk)"
            .formatted(file, cause, directory().toFile().getUsableSpace()),
        cause);
  }

  static boolean isDamage(Exception cause) {
    if (!(cause instanceof SQLiteException error)) {
      return false;
    }
    SQLiteErrorCode code = error.getResultCode();
    return code == SQLiteErrorCode.SQLITE_IOERR_READ
        || code == SQLiteErrorCode.SQLITE_IOERR_SHORT_READ
        || code == SQLiteErrorCode.SQLITE_IOERR_CORRUPTFS
        || !ENVIRONMENT_ERRORS.contains(SQLiteErrorCode.getErrorCode(code.code & 0xff));
  }

  private BackendException damaged(String reason, @Nullable Exception cause) {
    BackendException found = BackendException.damaged(file, reason, cause);
    if (damage.compareAndSet(null, found)) {
      damageListener.accept(found);
    }
    return found;
  }
}
