// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import static io.raftwire.examples.etcd.store.backend.SqliteConnection.check;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A row without its value, and the format of the rows. SQLite detects only damage to its own
 * structures, so the format adds three checks:
 *
 * <ul>
 *   <li>A row's {@code checksum} covers its bucket, key and value.
 *   <li>A row's {@code link} covers its key and the preceding key, and a sentinel row follows the
 *       last key. This proves that a range is complete and ordered, and that a key is absent.
 *   <li>The {@code head} holds the number of commits and the sum of all checksums. This detects
 *       outdated files and, in {@link Session#verify}, outdated rows.
 * </ul>
 *
 * A failed check is reported like SQLite's own, as {@code SQLITE_CORRUPT}.
 */
final class Row {

  final byte[] key;
  final int link;
  final int checksum;

  private Row(byte[] key, int link, int checksum) {
    this.key = key;
    this.link = link;
    this.checksum = checksum;
  }

  /** Reads the row that must follow {@code previous}, with a key of at least {@code min}. */
  static Row next(ResultSet rows, byte[] previous, byte[] min) throws SQLException {
    check(rows.next(), "rows are missing");
    Row row = new Row(bytes(rows, 1), rows.getInt(2), rows.getInt(3));
    check(
        row.link == link(previous, row.key) && Arrays.compareUnsigned(row.key, min) >= 0,
        "rows are missing or out of order");
    return row;
  }

  static ByteString value(byte[] key, byte[] value, int checksum) throws SQLException {
    check(checksum == checksum(key, value), "a row does not match its checksum");
    return UnsafeByteOperations.unsafeWrap(value);
  }

  static byte[] storedKey(Bucket bucket, ByteString key) {
    byte[] label = bucket.label().getBytes(US_ASCII);
    byte[] stored = Arrays.copyOf(label, label.length + 1 + key.size());
    key.copyTo(stored, label.length + 1);
    return stored;
  }

  static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  static int link(byte[] previous, byte[] key) {
    return checksum(previous, key);
  }

  static int checksum(byte[] first, byte[] second) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(first.length).array());
    crc.update(first);
    crc.update(second);
    return (int) crc.getValue();
  }

  static byte[] bytes(ResultSet row, int column) throws SQLException {
    byte[] bytes = row.getBytes(column);
    if (bytes == null) {
      throw SqliteConnection.corrupt("a row is incomplete");
    }
    return bytes;
  }
}
