// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.examples.etcd.store.backend.Backend.Size;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.SQLiteOpenMode;
import org.sqlite.jdbc4.JDBC4Connection;

/**
 * One SQLite connection, used by one thread at a time, and the format of the rows. SQLite detects
 * only damage to its own structures, so the format adds three checks:
 *
 * <ul>
 *   <li>A row's {@code checksum} covers its bucket, key and value.
 *   <li>A row's {@code link} covers its key and the preceding key, and a sentinel row follows the
 *       last key. This proves that a range is complete and ordered, and that a key is absent.
 *   <li>The {@code head} holds the number of commits and the sum of all checksums. This detects
 *       outdated files and, in {@link #verify}, outdated rows.
 * </ul>
 *
 * A failed check is reported like SQLite's own, as {@code SQLITE_CORRUPT}.
 */
final class Session implements AutoCloseable {

  // With a rowid, the values stay out of the index, so that a search does not read large values.
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE entries (key BLOB, link INTEGER, checksum INTEGER, value BLOB)",
          "CREATE UNIQUE INDEX keys ON entries (key)",
          "CREATE TABLE head (commits INTEGER, digest INTEGER)");

  private static final String GET =
      "SELECT checksum, value, (SELECT commits FROM head) AS c FROM entries WHERE key = ?";
  private static final String SCAN =
      "SELECT key, link, checksum, value FROM entries WHERE key >= ? ORDER BY key";
  private static final String CEILING =
      "SELECT key, link, checksum FROM entries WHERE key >= ? ORDER BY key LIMIT 1";
  private static final String LOWER =
      "SELECT key FROM entries WHERE key < ? ORDER BY key DESC LIMIT 1";
  private static final String INSERT =
      "INSERT INTO entries (link, checksum, value, key) VALUES (?, ?, ?, ?)";
  private static final String UPDATE =
      "UPDATE entries SET link = ?, checksum = ?, value = ? WHERE key = ?";

  private static final byte[] EMPTY = {};
  private static final byte[] SENTINEL = {(byte) 0xff};

  private static final int PAGE_BYTES = 4096;
  private static final int CACHE_KIB = 2048;
  private static final int BUSY_MILLIS = 10_000;
  private static final int CHECKPOINT_BUSY_MILLIS = 10;

  private final SQLiteConnection connection;
  private final Map<String, PreparedStatement> statements = new HashMap<>();
  private final List<Statement> cursors = new ArrayList<>();

  /**
   * Opens an existing file, which may be empty.
   *
   * @param durable whether commits are fsynced
   */
  Session(Path file, boolean durable) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.resetOpenMode(SQLiteOpenMode.CREATE);
    config.setOpenMode(SQLiteOpenMode.OPEN_URI);
    config.setGetGeneratedKeys(false);
    config.setBusyTimeout(BUSY_MILLIS);
    // unix-excl keeps the index of the write-ahead log in memory. The default maps a file, and the
    // truncation of a mapped file raises SIGBUS.
    String uri = file.toUri().toASCIIString() + (Database.isPosix(file) ? "?vfs=unix-excl" : "");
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

  /** Creates the tables if the file is new. */
  void initialize() throws SQLException {
    if (schema().isEmpty() && size().total() <= PAGE_BYTES) {
      update("BEGIN IMMEDIATE");
      for (String definition : SCHEMA) {
        update(definition);
      }
      update(INSERT, link(EMPTY, SENTINEL), 0, EMPTY, SENTINEL);
      update("INSERT INTO head VALUES (0, 0)");
      update("COMMIT");
      checkpoint();
    }
  }

  /** Reads and checks the entire file. */
  void verify() throws SQLException {
    check(schema().equals(SCHEMA), "unknown tables");
    String structure = String.join(" ", column("PRAGMA quick_check(1)"));
    check(structure.equals("ok"), structure.replace('\n', ' '));
    long commits = begin(0);
    long digest = commits;
    Cursor all = new Cursor(EMPTY, SENTINEL, 0);
    while (all.next() != null) {
      digest += all.checksum;
    }
    check(digest == number("SELECT digest FROM head"), "the rows do not match their digest");
    end();
  }

  private List<String> schema() throws SQLException {
    return column("SELECT sql FROM sqlite_schema");
  }

  /** Returns the number of commits in the file. */
  long commits() throws SQLException {
    return number("SELECT commits FROM head");
  }

  /**
   * Begins a read transaction.
   *
   * @param minCommits the number of commits known to have completed
   * @return the number of commits that the transaction sees
   */
  long begin(long minCommits) throws SQLException {
    update("BEGIN");
    return checkCurrent(commits(), minCommits);
  }

  /** Begins a write transaction; otherwise like {@link #begin}. */
  long beginWrite(long minCommits) throws SQLException {
    update("BEGIN IMMEDIATE");
    return checkCurrent(commits(), minCommits);
  }

  private static long checkCurrent(long commits, long minCommits) throws SQLException {
    check(commits >= minCommits, "it has reverted to an older state");
    return commits;
  }

  /** Ends a transaction without committing it, and closes its cursors. */
  void end() throws SQLException {
    for (Statement cursor : cursors) {
      cursor.close();
    }
    cursors.clear();
    update("ROLLBACK");
  }

  /** Returns a key's value, or null. Must be called outside a transaction. */
  @Nullable ByteString get(Bucket bucket, ByteString key, long minCommits) throws SQLException {
    byte[] stored = storedKey(bucket, key);
    ByteString value = find(stored, minCommits);
    if (value == null) {
      // Only the links prove that the key is absent. It may also have been committed meanwhile.
      begin(minCommits);
      if (Arrays.equals(ceiling(lower(stored), stored).key, stored)) {
        value = find(stored, minCommits);
        check(value != null, "rows are missing");
      }
      end();
    }
    return value;
  }

  private @Nullable ByteString find(byte[] key, long minCommits) throws SQLException {
    try (ResultSet row = prepare(GET, key).executeQuery()) {
      if (!row.next()) {
        return null;
      }
      checkCurrent(row.getLong(3), minCommits);
      return value(key, bytes(row, 2), row.getInt(1));
    }
  }

  /** Opens a cursor, which is valid until the transaction ends. */
  Cursor cursor(Bucket bucket, ByteString from, @Nullable ByteString to) throws SQLException {
    byte[] end = to == null ? (bucket.label() + '\1').getBytes(US_ASCII) : storedKey(bucket, to);
    return new Cursor(storedKey(bucket, from), end, bucket.label().length() + 1);
  }

  /** Applies changes, in key order, within a transaction. An absent value deletes the key. */
  void write(Bucket bucket, Iterator<Map.Entry<ByteString, Optional<ByteString>>> changes)
      throws SQLException {
    // The neighbours of the current position. Consecutive changes, such as new revisions, share
    // them, and the link of the next row is updated only once.
    byte[] previous = EMPTY;
    Row next = null;
    long digest = 0;
    while (changes.hasNext()) {
      var change = changes.next();
      byte[] key = storedKey(bucket, change.getKey());
      if (next == null || Arrays.compareUnsigned(key, next.key) > 0) {
        relink(previous, next);
        previous = lower(key);
        next = ceiling(previous, key);
      }
      boolean exists = Arrays.equals(key, next.key);
      if (exists) {
        digest -= next.checksum;
        next = ceiling(key, successor(key));
      }
      if (change.getValue().isPresent()) {
        byte[] value = change.getValue().get().toByteArray();
        int checksum = checksum(key, value);
        updateOne(exists ? UPDATE : INSERT, link(previous, key), checksum, value, key);
        digest += checksum;
        previous = key;
      } else if (exists) {
        updateOne("DELETE FROM entries WHERE key = ?", key);
      }
    }
    relink(previous, next);
    if (digest != 0) {
      updateOne("UPDATE head SET digest = digest + ?", digest);
    }
  }

  private void relink(byte[] previous, @Nullable Row next) throws SQLException {
    if (next != null && next.link != link(previous, next.key)) {
      updateOne("UPDATE entries SET link = ? WHERE key = ?", link(previous, next.key), next.key);
    }
  }

  /** Commits the transaction to SQLite's write-ahead log. */
  void commit() throws SQLException {
    updateOne("UPDATE head SET commits = commits + 1, digest = digest + 1");
    update("COMMIT");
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

  /** Returns the key before the given one; the caller verifies it by the next row's link. */
  private byte[] lower(byte[] key) throws SQLException {
    try (ResultSet row = prepare(LOWER, key).executeQuery()) {
      if (!row.next()) {
        return EMPTY;
      }
      byte[] lower = bytes(row, 1);
      check(Arrays.compareUnsigned(lower, key) < 0, "rows are out of order");
      return lower;
    }
  }

  private Row ceiling(byte[] previous, byte[] key) throws SQLException {
    try (ResultSet rows = prepare(CEILING, key).executeQuery()) {
      return nextRow(rows, previous, key);
    }
  }

  /** Reads the row that must follow {@code previous}, with a key of at least {@code min}. */
  private static Row nextRow(ResultSet rows, byte[] previous, byte[] min) throws SQLException {
    check(rows.next(), "rows are missing");
    Row row = new Row(bytes(rows, 1), rows.getInt(2), rows.getInt(3));
    check(
        row.link == link(previous, row.key) && Arrays.compareUnsigned(row.key, min) >= 0,
        "rows are missing or out of order");
    return row;
  }

  private static ByteString value(byte[] key, byte[] value, int checksum) throws SQLException {
    check(checksum == checksum(key, value), "a row does not match its checksum");
    return UnsafeByteOperations.unsafeWrap(value);
  }

  private static byte[] storedKey(Bucket bucket, ByteString key) {
    byte[] label = bucket.label().getBytes(US_ASCII);
    byte[] stored = Arrays.copyOf(label, label.length + 1 + key.size());
    key.copyTo(stored, label.length + 1);
    return stored;
  }

  private static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  private static int link(byte[] previous, byte[] key) {
    return checksum(previous, key);
  }

  private static int checksum(byte[] first, byte[] second) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(first.length).array());
    crc.update(first);
    crc.update(second);
    return (int) crc.getValue();
  }

  private static byte[] bytes(ResultSet row, int column) throws SQLException {
    byte[] bytes = row.getBytes(column);
    if (bytes == null) {
      throw corrupt("a row is incomplete");
    }
    return bytes;
  }

  private static void check(boolean condition, String damage) throws SQLException {
    if (!condition) {
      throw corrupt(damage);
    }
  }

  private static SQLException corrupt(String damage) {
    return new SQLiteException(damage, SQLiteErrorCode.SQLITE_CORRUPT);
  }

  private long number(String query) throws SQLException {
    try (ResultSet row = prepare(query).executeQuery()) {
      check(row.next(), "rows are missing");
      return row.getLong(1);
    }
  }

  /** Runs a statement that is not worth caching, and returns its first column. */
  private List<String> column(String sql) throws SQLException {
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

  private void updateOne(String sql, Object... parameters) throws SQLException {
    check(prepare(sql, parameters).executeUpdate() == 1, "rows are missing");
  }

  private void update(String sql, Object... parameters) throws SQLException {
    prepare(sql, parameters).executeUpdate();
  }

  private PreparedStatement prepare(String sql, Object... parameters) throws SQLException {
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

  private static final class Row {

    final byte[] key;
    final int link;
    final int checksum;

    Row(byte[] key, int link, int checksum) {
      this.key = key;
      this.link = link;
      this.checksum = checksum;
    }
  }

  /** Reads a range of stored keys, and the row after it, whose link proves the range complete. */
  final class Cursor {

    private final byte[] from;
    private final byte[] to;
    private final int prefixLength;
    private final ResultSet rows;
    private byte[] previous;
    private int checksum;

    private Cursor(byte[] from, byte[] to, int prefixLength) throws SQLException {
      this.from = from;
      this.to = to;
      this.prefixLength = prefixLength;
      previous = lower(from);
      PreparedStatement statement = connection.prepareStatement(SCAN);
      cursors.add(statement);
      statement.setBytes(1, from);
      rows = statement.executeQuery();
    }

    /** Returns the next key and value, or null, after which it must not be called again. */
    Map.@Nullable Entry<ByteString, ByteString> next() throws SQLException {
      Row row = nextRow(rows, previous, from);
      if (Arrays.compareUnsigned(row.key, to) >= 0) {
        return null;
      }
      previous = row.key;
      checksum = row.checksum;
      return Map.entry(
          ByteString.copyFrom(row.key, prefixLength, row.key.length - prefixLength),
          value(row.key, bytes(rows, 4), row.checksum));
    }
  }
}
