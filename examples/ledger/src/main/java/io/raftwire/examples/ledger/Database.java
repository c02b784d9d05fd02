// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.sqlite.SQLiteConfig;

/** A connection to the ledger's SQLite file, always inside a transaction. Not thread-safe. */
final class Database {

  private final Path file;
  private final Connection connection;
  private final JdbcClient jdbc;

  private Database(Path file) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setJournalMode(SQLiteConfig.JournalMode.WAL); // Readers do not block the writer.
    config.setSynchronous(SQLiteConfig.SynchronousMode.FULL); // A commit calls fsync.
    this.file = file;
    connection = config.createConnection("jdbc:sqlite:" + file.toUri());
    connection.setAutoCommit(false);
    jdbc = JdbcClient.create(new SingleConnectionDataSource(connection, true));
  }

  /** Opens the file, and creates it and its tables if they are missing. */
  static Database open(Path file) throws SQLException {
    Database db = new Database(file);
    // A killed process may not have fsynced its last commit, on which the node now relies.
    db.jdbc.sql("PRAGMA wal_checkpoint(TRUNCATE)").query().singleRow();
    db.update("CREATE TABLE IF NOT EXISTS account (name TEXT PRIMARY KEY, balance INTEGER)");
    db.update(
        "CREATE TABLE IF NOT EXISTS progress AS SELECT CAST(0 AS BIGINT) applied_position, 0 interest_period");
    return db;
  }

  void update(String sql, Object... parameters) {
    jdbc.sql(sql).params(parameters).update();
  }

  Optional<Long> number(String sql, Object... parameters) {
    return jdbc.sql(sql).params(parameters).query(Long.class).optional();
  }

  Map<String, Long> balances() {
    Map<String, Long> balances = new TreeMap<>();
    jdbc.sql("SELECT name, balance FROM account")
        .query(
            row -> {
              balances.put(row.getString(1), row.getLong(2));
            });
    return balances;
  }

  void commit() throws SQLException {
    connection.commit();
  }

  /** Commits, and returns a second connection that sees the current state until it is closed. */
  Database freeze() throws SQLException {
    commit();
    Database frozen = new Database(file);
    frozen.number(
        "SELECT applied_position FROM progress"); // The first read starts the transaction.
    return frozen;
  }

  /** Writes the progress, and then one line per account. */
  void dump(Path target) throws IOException {
    try (Writer out = Files.newBufferedWriter(target)) {
      dump(out, "SELECT applied_position || ' ' || interest_period FROM progress");
      dump(out, "SELECT name || ' ' || balance FROM account ORDER BY name");
    }
  }

  private void dump(Writer out, String sql) throws IOException {
    try (Stream<String> lines = jdbc.sql(sql).query((row, n) -> row.getString(1)).stream()) {
      for (Iterator<String> each = lines.iterator(); each.hasNext(); ) {
        out.write(each.next() + "\n");
      }
    }
  }

  /** Replaces the content with a dump, within the current transaction. */
  void load(Path dump) throws IOException {
    try (BufferedReader in = Files.newBufferedReader(dump)) {
      String[] progress = in.readLine().split(" ", 2);
      update(
          "UPDATE progress SET applied_position = ?, interest_period = ?",
          Long.valueOf(progress[0]),
          Long.valueOf(progress[1]));
      update("DELETE FROM account");
      in.lines()
          .map(line -> line.split(" ", 2))
          .forEach(
              row -> update("INSERT INTO account VALUES (?, ?)", row[0], Long.valueOf(row[1])));
    }
  }

  /** Closes the connection, which rolls back what is not committed. */
  void close() throws SQLException {
    connection.close();
  }
}
