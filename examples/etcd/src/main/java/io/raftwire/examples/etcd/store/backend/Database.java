// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.store.backend.Backend.Size;
import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A SQLite file and its pool of {@linkplain Session connections}. One thread writes, and any thread
 * may read. Once damage has been found, every operation fails.
 */
final class Database implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Database.class);

  /** Beyond this number, a connection is closed after its use. */
  private static final int MAX_IDLE_SESSIONS = 16;

  /** How long a replacement waits for readers, on a system that cannot move an open file. */
  private static final Duration READERS_TIMEOUT = Duration.ofSeconds(10);

  /** How a file is opened. */
  enum Mode {
    /** Creates the file if necessary, and verifies all of it. */
    VERIFY,
    /** For a file that this process has just written. */
    REOPEN,
    /** Creates a file that is never fsynced, and is deleted when it is closed. */
    TEMPORARY
  }

  interface Operation<T> {
    T apply(Session session) throws SQLException;
  }

  private final DatabaseFile file;
  private final Mode mode;
  private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
  private final Deque<Session> idle = new ConcurrentLinkedDeque<>();

  /** The owner and the operations in progress. The file is closed when none is left. */
  private final AtomicInteger references = new AtomicInteger(1);

  private volatile long commits;
  private volatile Size size;
  private volatile boolean closed;
  private boolean retired;

  Database(DatabaseFile file, Mode mode) {
    this.file = file;
    this.mode = mode;
    try {
      file.create();
      NativeLibrary.load(file.directory());
      // Stays open: the last connection to close deletes the write-ahead log.
      Session session = connect();
      session.initialize();
      if (mode == Mode.VERIFY) {
        session.verify();
        // A killed process may not have fsynced its last commit, on which the node now relies.
        checkpoint(session);
        DurableFiles.syncDirectory(file.directory());
      }
      commits = session.commits();
      size = session.connection().size();
      file.recordIdentity();
      idle.push(connect());
    } catch (IOException | SQLException e) {
      RuntimeException failure = failure(e);
      close();
      throw failure;
    }
  }

  @Nullable ByteString get(Bucket bucket, ByteString key) {
    return use(session -> Optional.ofNullable(session.get(bucket, key, commits))).orElse(null);
  }

  View view() {
    Session session = acquire();
    try {
      session.begin(false, commits);
      return new View(session);
    } catch (SQLException e) {
      RuntimeException failure = failure(e);
      release(session, false);
      throw failure;
    }
  }

  /** Commits the changes of all buckets atomically. After a failure it may be repeated. */
  void write(Function<Bucket, Cursor> changes) {
    checkUsable();
    file.checkIdentity();
    size =
        use(
            session -> {
              long before = session.begin(true, commits);
              for (Bucket bucket : Bucket.values()) {
                session.write(bucket, changes.apply(bucket));
              }
              session.commit();
              commits = before + 1;
              checkpoint(session);
              return session.connection().size();
            });
  }

  private void checkpoint(Session session) throws SQLException {
    try {
      session.connection().checkpoint();
    } catch (SQLException e) {
      if (DatabaseFile.isDamage(e)) {
        throw e;
      }
      // The commit is durable in the write-ahead log, and the next one tries again.
      log.warn("checkpoint of {} failed: {}", file.path(), e.getMessage());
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
    if (DatabaseFile.isPosix(file.path())) {
      replacement.run();
    } else {
      runDisconnected(replacement);
    }
    retire();
  }

  /** Windows cannot move a file that SQLite has open, so this first waits for the readers. */
  private void runDisconnected(SqliteBackend.FileAction replacement) throws IOException {
    long start = System.nanoTime();
    while (sessions.size() > 1) { // The first connection is never in the pool.
      Session session = idle.poll();
      if (session != null) {
        disconnect(session);
      } else if (System.nanoTime() - start < READERS_TIMEOUT.toNanos()) {
        LockSupport.parkNanos(1_000_000);
      } else {
        throw new IOException("cannot replace " + file.path() + " while it is being read");
      }
    }
    new ArrayList<>(sessions).forEach(this::disconnect);
    try {
      replacement.run();
    } catch (IOException | RuntimeException e) {
      try {
        connect().initialize();
        file.recordIdentity();
      } catch (IOException | SQLException reopening) {
        e.addSuppressed(reopening);
      }
      throw e;
    }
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
        file.delete();
      } catch (IOException e) {
        log.warn(
            "failed to delete {}, it remains until the next start: {}", file.path(), e.toString());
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
    file.checkIdentity();
    try {
      return connect();
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private Session connect() throws SQLException {
    Session session = new Session(file.path(), mode != Mode.TEMPORARY);
    sessions.add(session);
    return session;
  }

  private void disconnect(Session session) {
    try {
      session.connection().close();
    } catch (SQLException e) {
      log.warn("failed to close {}: {}", file.path(), e.getMessage());
    }
    sessions.remove(session);
  }

  private RuntimeException failure(Exception cause) {
    return closed ? closedException() : file.failure(cause);
  }

  private void checkUsable() {
    if (closed) {
      throw closedException();
    }
    file.checkIntact();
  }

  private IllegalStateException closedException() {
    return new IllegalStateException("the store is closed: " + file.directory());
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
      cursor(bucket, from, to).visit(visitor);
    }

    /** Returns the entries of a range, which can be read until the view is closed. */
    Cursor cursor(Bucket bucket, ByteString from, @Nullable ByteString to) {
      Session.Scan scan = read(any -> session.scan(bucket, from, to));
      return () -> read(any -> Optional.ofNullable(scan.next())).orElse(null);
    }

    <T> T read(Operation<T> operation) {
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
