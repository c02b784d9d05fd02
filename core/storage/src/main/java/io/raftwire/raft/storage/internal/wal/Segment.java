// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.file.Envelope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * A file of the log, and its format: a header, records, and at least 32 zero bytes.
 *
 * <pre>
 * segment header                          record header
 *  0 magic "RWAL"                          0 type
 *  4 version                               4 length of the body, without padding
 *  8 log id (8)                            8 group (8)
 * 16 segment number (8)                   16 the durable length of this file at the time
 * 24 previous segment's last checksum     20 the previous header's checksum
 * 28 checksum of the header               24 checksum of the padded and masked body
 *                                         28 checksum of the header, XOR the salt
 * </pre>
 *
 * <p>Records are padded to multiples of 32 bytes, so a header never spans two sectors. They
 * overwrite durable zeros, so after a crash each sector has its part of a record or zeros. Bodies
 * are masked with a sequence that depends on the log id and the position. Then no payload yields a
 * zero sector, or one that a flipped bit turns into one, and a torn write differs from damage. The
 * salt likewise keeps a payload from passing for a header.
 */
public record Segment(Path file, long logId, int number) {

  static final int HEADER_BYTES = 32;
  static final int MAX_BODY_BYTES = 1 << 30;

  static final int TYPE = 0;
  static final int LENGTH = 4;
  static final int GROUP = 8;
  static final int SYNCED = 16;
  static final int PREVIOUS = 20;
  static final int BODY_CHECKSUM = 24;
  static final int CHECKSUM = 28;

  private static final int MAGIC = 0x5257414c;
  private static final int VERSION = 2;
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;
  private static final Pattern NAME = Pattern.compile("0{8}[0-7][0-9a-f]{7}\\.seg");

  /** The fields of a segment's header that link it to its log. */
  record Header(long logId, int previous, int checksum) {}

  static Segment of(Path directory, long logId, int number) {
    return new Segment(
        directory.resolve(HexFormat.of().toHexDigits((long) number) + ".seg"), logId, number);
  }

  /** Returns the number in a segment's file name, or -1 for any other name. */
  public static int numberOf(String name) {
    return NAME.matcher(name).matches() ? Integer.parseInt(name, 0, 16, 16) : -1;
  }

  static int recordBytes(int bodyBytes) {
    return HEADER_BYTES + ((bodyBytes + HEADER_BYTES - 1) & -HEADER_BYTES);
  }

  /** Combines a segment's number and an offset. */
  static long position(int number, int offset) {
    return ((long) number << Integer.SIZE) | offset;
  }

  static int numberAt(long position) {
    return (int) (position >>> Integer.SIZE);
  }

  static int offsetAt(long position) {
    return (int) position;
  }

  /** Puts the segment's header into an empty buffer, and returns its checksum. */
  int putHeader(ByteBuffer out, int previous) {
    out.putInt(MAGIC).putInt(VERSION).putLong(logId).putLong(number).putInt(previous);
    int checksum = Envelope.checksum(out, 0, CHECKSUM);
    out.putInt(checksum);
    return checksum;
  }

  Header parseHeader(ByteBuffer in) throws IOException {
    int checksum = Envelope.checksum(in, 0, CHECKSUM);
    Envelope.expect(file, "magic number at offset 0", in.getInt(0), MAGIC);
    Envelope.expect(file, "checksum at offset 28", in.getInt(CHECKSUM), checksum);
    Envelope.expectVersion(file, in.getInt(4), VERSION);
    Envelope.expect(file, "segment number at offset 16", (int) in.getLong(16), number);
    return new Header(in.getLong(8), in.getInt(24), checksum);
  }

  /**
   * Returns the checksum of the record header at an index of a buffer and an offset of the file.
   */
  int headerChecksum(ByteBuffer bytes, int index, int offset) {
    return Envelope.checksum(bytes, index, CHECKSUM) ^ (int) salt(offset);
  }

  /** Masks or unmasks the padded body of the record at an offset of the file. */
  void mask(ByteBuffer bytes, int from, int to, int offset) {
    long key = salt(offset);
    for (int i = from; i < to; i += Long.BYTES) {
      key += GOLDEN_RATIO;
      bytes.putLong(i, bytes.getLong(i) ^ key);
    }
  }

  CorruptedDataException damage(long offset, String detail) {
    return new CorruptedDataException(file, detail + " at offset " + offset);
  }

  // SplitMix64.
  private long salt(int offset) {
    long z = logId + position(number, offset) * GOLDEN_RATIO;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
