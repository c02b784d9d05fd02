// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import static java.nio.file.StandardOpenOption.READ;

import com.google.protobuf.CodedInputStream;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.file.Envelope;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Reads the records of a {@link Segment} through a window of the file. Not thread-safe. */
final class SegmentReader implements Closeable {

  private static final int SECTOR_BYTES = 512;
  // The window grows, because among many groups most lookups need only one small record.
  private static final int MIN_WINDOW_BYTES = 2 << 10;
  private static final int MAX_WINDOW_BYTES = 64 << 10;

  private final Segment segment;
  private final FileChannel channel;
  private final long size;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private int windowOffset;

  /** A verified record header. */
  record Header(
      int offset,
      int type,
      int length,
      long group,
      int synced,
      int previous,
      int bodyChecksum,
      int checksum) {

    int end() {
      return offset + Segment.recordBytes(length);
    }
  }

  SegmentReader(Segment segment) throws IOException {
    this.segment = segment;
    try {
      channel = FileChannel.open(segment.file(), READ);
    } catch (NoSuchFileException e) {
      throw new CorruptedDataException(segment.file(), "the file is missing");
    }
    try {
      size = channel.size();
    } catch (Throwable e) {
      DurableFiles.closeAfter(e, channel);
      throw e;
    }
  }

  long size() {
    return size;
  }

  Segment.Header segmentHeader() throws IOException {
    return segment.parseHeader(bytes(0, Segment.HEADER_BYTES));
  }

  boolean isEmpty() throws IOException {
    return isZero(bytes(Segment.HEADER_BYTES, Segment.HEADER_BYTES), 0, Segment.HEADER_BYTES);
  }

  /** Returns the header of the record at an offset, or null if there are only zeros. */
  @Nullable Header header(int offset) throws IOException {
    ByteBuffer bytes = bytes(offset, Segment.HEADER_BYTES);
    if (isZero(bytes, 0, Segment.HEADER_BYTES)) {
      return null;
    }
    Header header = parse(bytes, offset);
    if (header == null) {
      throw segment.damage(offset, "checksum mismatch in the record header");
    }
    return header;
  }

  /** Returns a record's body, or null if a sector of it has only zeros. Once per record. */
  @Nullable LogRecord body(Header header) throws IOException {
    int start = header.offset() + Segment.HEADER_BYTES;
    int padded = header.end() - start;
    ByteBuffer bytes = bytes(start, padded);
    if (Envelope.checksum(bytes, 0, padded) != header.bodyChecksum()) {
      for (int from = 0; from < padded; ) {
        int to = Math.min(padded, from + SECTOR_BYTES - (start + from) % SECTOR_BYTES);
        if (isZero(bytes, from, to)) {
          return null;
        }
        from = to;
      }
      throw segment.damage(header.offset(), "checksum mismatch in the record");
    }
    segment.mask(bytes, 0, padded, header.offset());
    try {
      return LogRecord.parse(
          header.type(),
          CodedInputStream.newInstance(bytes.array(), bytes.arrayOffset(), header.length()));
    } catch (IOException e) {
      throw segment.damage(header.offset(), e.getMessage() + " in the record");
    }
  }

  /** Returns whether a later record was written when the one at an offset was durable. */
  boolean wasSynced(int offset) throws IOException {
    long last = Math.min(size, Integer.MAX_VALUE - Segment.HEADER_BYTES) - Segment.HEADER_BYTES;
    for (int at = offset + Segment.HEADER_BYTES; at <= last; at += Segment.HEADER_BYTES) {
      ByteBuffer bytes = bytes(at, Segment.HEADER_BYTES);
      Header later = parse(bytes, at);
      if (later != null && later.synced() > offset) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Header parse(ByteBuffer in, int offset) {
    int length = in.getInt(Segment.LENGTH);
    int synced = in.getInt(Segment.SYNCED);
    if (length <= 0
        || length > Segment.MAX_BODY_BYTES
        || synced > offset
        || in.getInt(Segment.CHECKSUM) != segment.headerChecksum(in, 0, offset)) {
      return null;
    }
    return new Header(
        offset,
        in.getInt(Segment.TYPE),
        length,
        in.getLong(Segment.GROUP),
        synced,
        in.getInt(Segment.PREVIOUS),
        in.getInt(Segment.BODY_CHECKSUM),
        in.getInt(Segment.CHECKSUM));
  }

  /** Returns a part of the file, which is valid until the next call. */
  private ByteBuffer bytes(int offset, int length) throws IOException {
    if (offset < windowOffset || (long) offset + length > windowOffset + window.limit()) {
      if ((long) offset + length > size) {
        throw segment.damage(size, "the file is truncated");
      }
      // The records of one group among many are far apart, so a larger window has no further one.
      boolean isNear = Math.abs((long) offset - windowOffset - window.limit()) <= MIN_WINDOW_BYTES;
      long ahead = Math.clamp(isNear ? 4L * window.limit() : 0, MIN_WINDOW_BYTES, MAX_WINDOW_BYTES);
      int wanted = (int) Math.min(Math.max(length, ahead), size - offset);
      window =
          wanted > window.capacity() ? ByteBuffer.allocate(wanted) : window.clear().limit(wanted);
      windowOffset = offset;
      DurableFiles.read(channel, window, offset);
      if (window.flip().limit() < length) {
        throw segment.damage((long) offset + window.limit(), "the file is truncated");
      }
    }
    return window.slice(offset - windowOffset, length);
  }

  private static boolean isZero(ByteBuffer bytes, int from, int to) {
    for (int i = from; i < to; i += Long.BYTES) {
      if (bytes.getLong(i) != 0) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
