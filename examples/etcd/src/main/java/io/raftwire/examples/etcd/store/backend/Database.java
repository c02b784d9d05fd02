// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.store.backend.Backend.Size;
import io.raftwire.raft.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * A SQLite file and its pool of {@linkplain Session connections}. One thread writes, and any thread
 * may read. Once damage has been found, every operation fails.
 */
final class Database implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Database.class);

  /** Beyond this number, a connection is closed after its use. */
  private static final int MAX_IDLE_SESSIONS = 16;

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

  /** How a file is opened. */
  enum Mode {
    /** Creates the file if necessary, and verifies all of it. */
    VERIFY,
    /** For a file that this process has just written. */
    REOPEN,
    /** Creates a file that is never fsynced, and is deleted when it is closed. */
    TEMPORARY
  }

  /** The changes of one transaction. */
  interface Transaction {
    void writeTo(Session session) throws SQLException;
  }

  private interface Operation<T> {
    T apply(Session session) throws SQLException;
  }

  private final Path file;
  private final Mode mode;
  private final Consumer<BackendException> damageListener;
  private final List<Optional<Object>> fileKeys;
  private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
  private final Deque<Session> idle = new ConcurrentLinkedDeque<>();
  private final AtomicReference<@Nullable BackendException> damage = new AtomicReference<>();

  /** The owner and the operations in progress. The file is closed when none is left. */
  private final AtomicInteger references = new AtomicInteger(1);

  private volatile long commits;
  private volatile Size size;
  private volatile boolean closed;
  private boolean retired;

  /**
   * Opens a file.
   *
   * @param damageListener called once, on the thread that finds the damage
   */
  Database(Path file, Mode mode, Consumer<BackendException> damageListener) {
    this.file = file;
    this.mode = mode;
    this.damageListener = damageListener;
    try {
      create();
      NativeLibrary.load(directory());
      // Stays open: the last connection to close deletes the write-ahead log.
      Session session = connect();
      session.initialize();
      if (mode == Mode.VERIFY) {
        session.verify();
        DurableFiles.syncDirectory(directory());
      }
      commits = session.commits();
      size = session.size();
      fileKeys = fileKeys();
      idle.push(connect());
    } catch (IOException | SQLException e) {
      RuntimeException failure = isLmdb() ? unsupported(e) : failure(e);
      close();
      throw failure;
    }
  }

  static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** SQLite gives its write-ahead log the permissions of the main file. */
  private void create() throws IOException {
    if (Files.exists(file)) {
      return;
    }
    if (isPosix(file)) {
      Files.createDirectories(
          directory(),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    } else {
      Files.createDirectories(directory());
      Files.createFile(file);
    }
  }

  @Nullable ByteString get(Bucket bucket, ByteString key) {
    return use(session -> Optional.ofNullable(session.get(bucket, key, commits))).orElse(null);
  }

  View view() {
    Session session = acquire();
    try {
      session.begin(commits);
      return new View(session);
    } catch (SQLException e) {
      RuntimeException failure = failure(e);
      release(session, false);
      throw failure;
    }
  }

  /** Commits a transaction atomically. After a failure it may be repeated. */
  void write(Transaction transaction) {
    checkFiles();
    size =
        use(
            session -> {
              long before = session.beginWrite(commits);
              transaction.writeTo(session);
              session.commit();
              commits = before + 1;
              checkpoint(session);
              return session.size();
            });
  }

  private void checkpoint(Session session) throws SQLException {
    try {
      session.checkpoint();
    } catch (SQLException e) {
      if (isDamage(e)) {
        throw e;
      }
      // The commit is durable in the write-ahead log, and the next one tries again.
      log.warn("checkpoint of {} failed: {}", file, e.getMessage());
    }
  }

  /** Returns the size as of the last commit. */
  Size size() {
    return size;
  }

  /** Keeps the file open until {@link #release()}, even if it is retired. */
  void retain() {
    if (references.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
      throw closedException();
    }
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      close();
    }
  }

  /**
   * Closes the file once the operations in progress have finished.
   *
   * @param replacement redirects the readers elsewhere, and may move the file. SQLite opens files
   *     by name, so no connection is opened meanwhile or afterwards. If it fails, the file stays
   *     open.
   */
  synchronized void retire(SqliteBackend.FileAction replacement) throws IOException {
    replacement.run();
    retire();
  }

  synchronized void retire() {
    retired = true;
    release();
  }

  /** Operations in progress fail; scans do so at their next key. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    new ArrayList<>(sessions).forEach(this::disconnect);
    if (mode == Mode.TEMPORARY) {
      try {
        Files.deleteIfExists(file);
        Files.deleteIfExists(writeAheadLog());
      } catch (IOException e) {
        log.warn("failed to delete {}, it remains until the next start: {}", file, e.toString());
      }
    }
  }

  private <T> T use(Operation<T> operation) {
    Session session = acquire();
    boolean succeeded = false;
    try {
      T result = operation.apply(session);
      succeeded = true;
      return result;
    } catch (SQLException e) {
      throw failure(e);
    } finally {
      release(session, succeeded);
    }
  }

  private Session acquire() {
    checkUsable();
    retain();
    try {
      Session session = idle.poll();
      return session != null ? session : connectAnother();
    } catch (RuntimeException e) {
      release();
      throw e;
    }
  }

  /** Returns a connection to the pool, or closes it, which rolls back its transaction. */
  private void release(Session session, boolean reusable) {
    if (reusable && idle.size() < MAX_IDLE_SESSIONS) {
      idle.push(session);
    } else {
      disconnect(session);
    }
    release();
  }

  private synchronized Session connectAnother() {
    if (closed || retired) {
      throw closedException();
    }
    checkFiles();
    try {
      return connect();
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private Session connect() throws SQLException {
    Session session = new Session(file, mode != Mode.TEMPORARY);
    sessions.add(session);
    return session;
  }

  private void disconnect(Session session) {
    try {
      session.close();
    } catch (SQLException e) {
      log.warn("failed to close {}: {}", file, e.getMessage());
    }
    sessions.remove(session);
  }

  private void checkUsable() {
    if (closed) {
      throw closedException();
    }
    BackendException found = damage.get();
    if (found != null) {
      throw new BackendException(String.valueOf(found.getMessage()), found);
    }
  }

  /** Writes to a deleted file would succeed, but be lost. */
  private void checkFiles() {
    checkUsable();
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

  private Path directory() {
    return Objects.requireNonNull(file.toAbsolutePath().getParent());
  }

  private RuntimeException failure(Exception cause) {
    if (closed) {
      return closedException();
    }
    if (isDamage(cause)) {
      return damaged(String.valueOf(cause.getMessage()), cause);
    }
    // A full disk may be reported as an I/O error; the free space distinguishes the two.
    return new BackendException(
        "store %s: %s (%d bytes free on its disk)"
            .formatted(file, cause, directory().toFile().getUsableSpace()),
        cause);
  }

  private static boolean isDamage(Exception cause) {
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

  /** Looks for LMDB's magic number, which follows the header of its first page. */
  private boolean isLmdb() {
    try (InputStream in = Files.newInputStream(file)) {
      return HexFormat.of().formatHex(in.readNBytes(20)).contains("dec0efbe");
    } catch (IOException e) {
      return false;
    }
  }

  private BackendException unsupported(Exception cause) {
    return new BackendException(
        ("store %s is an LMDB file of an earlier version (expected: SQLite). Save a snapshot with"
                + " that version and restore it, or remove the member from its cluster and add it"
                + " again with an empty data directory")
            .formatted(file),
        cause);
  }

  private IllegalStateException closedException() {
    return new IllegalStateException("the store is closed: " + directory());
  }

  /** A read transaction. */
  final class View implements Backend.View {

    private final Session session;
    private boolean ended;

    private View(Session session) {
      this.session = session;
    }

    @Override
    public void scan(
        Bucket bucket,
        ByteString from,
        @Nullable ByteString to,
        BiPredicate<ByteString, ByteString> visitor) {
      var entries = entries(bucket, from, to);
      boolean more = true;
      while (more && entries.hasNext()) {
        var entry = entries.next();
        more = visitor.test(entry.getKey(), entry.getValue());
      }
    }

    /** Returns the entries of a range, which are read on demand until the view is closed. */
    Iterator<Map.Entry<ByteString, ByteString>> entries(
        Bucket bucket, ByteString from, @Nullable ByteString to) {
      Session.Cursor cursor = read(any -> session.cursor(bucket, from, to));
      return new Iterator<>() {
        private Map.@Nullable Entry<ByteString, ByteString> next;
        private boolean done;

        @Override
        public boolean hasNext() {
          if (next == null && !done) {
            next = read(any -> Optional.ofNullable(cursor.next())).orElse(null);
            done = next == null;
          }
          return !done;
        }

        @Override
        public Map.Entry<ByteString, ByteString> next() {
          var entry = hasNext() ? next : null;
          if (entry == null) {
            throw new NoSuchElementException();
          }
          next = null;
          return entry;
        }
      };
    }

    private <T> T read(Operation<T> operation) {
      checkUsable();
      if (ended) {
        throw new IllegalStateException("the view is closed");
      }
      try {
        return operation.apply(session);
      } catch (SQLException e) {
        throw failure(e);
      }
    }

    @Override
    public void close() {
      if (ended) {
        return;
      }
      ended = true;
      boolean reusable = true;
      try {
        session.end();
      } catch (SQLException e) {
        reusable = false; // Nothing is lost: the transaction only read.
      }
      release(session, reusable);
    }
  }
}
