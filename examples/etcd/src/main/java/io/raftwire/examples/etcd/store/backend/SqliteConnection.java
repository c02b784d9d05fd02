// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import io.raftwire.examples.etcd.store.backend.Backend.Size;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.SQLiteOpenMode;
import org.sqlite.jdbc4.JDBC4Connection;

/** A JDBC connection with the store's settings and cached statements, for one thread at a time. */
final class SqliteConnection implements AutoCloseable {

  static final int PAGE_BYTES = 4096;
  private static final int CACHE_KIB = 2048;
  private static final int BUSY_MILLIS = 10_000;
  private static final int CHECKPOINT_BUSY_MILLIS = 10;

  private final JDBC4Connection connection;
  private final Map<String, PreparedStatement> statements = new HashMap<>();
  private final List<Statement> queries = new ArrayList<>();

  /**
   * Opens an existing file, which may be empty.
   *
   * @param durable whether commits are fsynced
   */
  SqliteConnection(Path file, boolean durable) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.resetOpenMode(SQLiteOpenMode.CREATE);
    config.setOpenMode(SQLiteOpenMode.OPEN_URI);
    config.setGetGeneratedKeys(false);
    config.setBusyTimeout(BUSY_MILLIS);
    // unix-excl keeps the index of the write-ahead log in memory. The default maps a file, and the
    // truncation of a mapped file raises SIGBUS.
    String uri =
        file.toUri().toASCIIString() + (DatabaseFile.isPosix(file) ? "?vfs=unix-excl" : "");
    connection = new JDBC4Connection("jdbc:sqlite:" + uri, uri, config.toProperties());
    // Transactions are explicit; this only keeps the driver from adding its own.
    connection.getConnectionConfig().setAutoCommit(false);
    try {
      for (String setting :
          List.of(
              "mmap_size = 0",
              "temp_store = MEMORY",
              "cell_size_check = ON",
              "page_size = " + PAGE_BYTES,
              "cache_size = -" + CACHE_KIB,
              "synchronous = " + (durable ? "FULL" : "OFF"),
              "fullfsync = ON",
              "journal_mode = WAL")) {
        column("PRAGMA " + setting);
      }
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /**
   * Moves the write-ahead log into the main file, as far as open views allow. After a crash, SQLite
   * would take damage in the log for its end.
   */
  void checkpoint() throws SQLException {
    connection.setBusyTimeout(CHECKPOINT_BUSY_MILLIS);
    try {
      column("PRAGMA wal_checkpoint(TRUNCATE)");
    } finally {
      connection.setBusyTimeout(BUSY_MILLIS);
    }
  }

  Size size() throws SQLException {
    long pages = number("PRAGMA page_count");
    return new Size(pages * PAGE_BYTES, (pages - number("PRAGMA freelist_count")) * PAGE_BYTES);
  }

  /** Callable from any thread; an operation in progress then fails. */
  @Override
  public void close() throws SQLException {
    connection.close();
  }

  /** Runs a query whose results stay open until {@link #closeQueries}. */
  ResultSet openQuery(String sql, byte[] parameter) throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql);
    queries.add(statement);
    statement.setBytes(1, parameter);
    return statement.executeQuery();
  }

  void closeQueries() throws SQLException {
    for (Statement query : queries) {
      query.close();
    }
    queries.clear();
  }

  long number(String query) throws SQLException {
    try (ResultSet row = prepare(query).executeQuery()) {
      check(row.next(), "rows are missing");
      return row.getLong(1);
    }
  }

  /** Runs a statement that is not worth caching, and returns its first column. */
  List<String> column(String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      if (statement.execute()) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            values.add(rows.getString(1));
          }
        }
      }
    }
    return values;
  }

  void updateOne(String sql, Object... parameters) throws SQLException {
    check(prepare(sql, parameters).executeUpdate() == 1, "rows are missing");
  }

  void update(String sql, Object... parameters) throws SQLException {
    prepare(sql, parameters).executeUpdate();
  }

  PreparedStatement prepare(String sql, Object... parameters) throws SQLException {
    PreparedStatement statement = statements.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql);
      statements.put(sql, statement);
    }
    for (int i = 0; i < parameters.length; i++) {
      statement.setObject(i + 1, parameters[i]);
    }
    return statement;
  }

  /** Reports damage like SQLite does, unless a condition holds. */
  static void check(boolean condition, String damage) throws SQLException {
    if (!condition) {
      throw corrupt(damage);
    }
  }

  static SQLException corrupt(String damage) {
    return new SQLiteException(damage, SQLiteErrorCode.SQLITE_CORRUPT);
  }
}
