// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.examples.etcd.walpb.Record;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the records of one WAL segment in order. Each record has an eight-byte length prefix, whose
 * most significant byte holds the padding length, and a checksum chained from the previous record.
 * Zeros follow the last record. A crash may leave a torn write at the end of the last segment. As
 * in etcd, it is discarded: it was never fsynced, so it was never acknowledged.
 */
final class WalFile implements Closeable {

  static final int CHECKSUM = 4;

  private static final Logger log = LoggerFactory.getLogger(WalFile.class);
  private static final int LENGTH = 8;

  /** The unit that a disk writes atomically. */
  private static final int SECTOR = 512;

  private static final byte[] UNWRITTEN = new byte[SECTOR];

  private final Path path;
  private final boolean last;
  private final long size;
  private final DataInputStream in;
  private long left;
  private int crc;

  /**
   * Opens a file.
   *
   * @param crc the checksum at the end of the previous segment
   * @param last whether this is the last segment
   */
  WalFile(Path path, int crc, boolean last) throws IOException {
    this.path = path;
    this.crc = crc;
    this.last = last;
    size = Files.size(path);
    left = size;
    in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path)));
  }

  int crc() {
    return crc;
  }

  /** Returns the next record, or null after the last. */
  @Nullable Record next() throws IOException {
    if (left < LENGTH) {
      return null;
    }
    long length = Long.reverseBytes(in.readLong());
    left -= LENGTH;
    if (length == 0) {
      return null;
    }
    long bytes = length & 0xff_ffff_ffff_ffffL;
    long padding = length < 0 ? length >>> 56 & 7 : 0;
    boolean truncated = bytes > left - padding;
    if (truncated || bytes > Integer.MAX_VALUE - LENGTH) {
      return damaged("a record of " + bytes + " bytes, with " + left + " left", truncated);
    }
    long offset = size - left;
    byte[] record = in.readNBytes((int) bytes);
    in.skipNBytes(padding);
    left -= bytes + padding;
    return checked(record, offset);
  }

  private @Nullable Record checked(byte[] bytes, long offset) throws IOException {
    Record record;
    try {
      record = Record.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      return damaged("a malformed record", lacksSector(bytes, offset));
    }
    if (record.getType() == CHECKSUM) {
      // The oldest remaining segment starts with the checksum of a purged one.
      if (crc != 0 && crc != record.getCrc()) {
        throw corruption("checksum mismatch with the previous segment");
      }
      crc = record.getCrc();
    } else {
      crc = Crc32c.update(crc, record.getData());
      if (crc != record.getCrc()) {
        return damaged("a record with a wrong checksum", lacksSector(bytes, offset));
      }
    }
    return record;
  }

  /**
   * Returns whether the record's bytes in any sector are all zero, which indicates a torn write.
   */
  private static boolean lacksSector(byte[] record, long offset) {
    int from = 0;
    while (from < record.length) {
      int rest = SECTOR - (int) ((offset + from) % SECTOR);
      int to = Math.min(record.length, from + rest);
      if (Arrays.equals(record, from, to, UNWRITTEN, 0, to - from)) {
        return true;
      }
      from = to;
    }
    return false;
  }

  /** Treats a torn write in the last segment as the end of the log; throws otherwise. */
  private @Nullable Record damaged(String what, boolean torn) throws IOException {
    if (!torn || !last) {
      throw corruption(what);
    }
    log.warn("{}: {}; discarding the torn write at the end of the WAL", path, what);
    return null;
  }

  private IOException corruption(String what) {
    return new IOException(path + ": " + what + ", " + left + " bytes before the end");
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  /** CRC-32C that can resume from a given value, unlike the JDK's implementation. */
  private static final class Crc32c {

    private static final int POLYNOMIAL = 0x82f63b78;
    private static final int[] TABLE = new int[256];

    static {
      for (int i = 0; i < TABLE.length; i++) {
        int sum = i;
        for (int bit = 0; bit < 8; bit++) {
          sum = sum >>> 1 ^ ((sum & 1) == 0 ? 0 : POLYNOMIAL);
        }
        TABLE[i] = sum;
      }
    }

    static int update(int crc, ByteString data) {
      int sum = ~crc;
      for (int i = 0; i < data.size(); i++) {
        sum = sum >>> 8 ^ TABLE[(sum ^ data.byteAt(i)) & 0xff];
      }
      return ~sum;
    }
  }
}
