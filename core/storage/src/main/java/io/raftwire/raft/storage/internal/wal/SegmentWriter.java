// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.CodedOutputStream;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.Envelope;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Appends records to a {@link Segment} through a buffer. Not thread-safe. */
final class SegmentWriter implements Closeable {

  private static final int MIN_BUFFER_BYTES = 4 << 10;
  private static final int MAX_BUFFER_BYTES = 4 << 20;
  private static final int MIN_EXTENSION_BYTES = 64 << 10;
  private static final int USUAL_EXTENSION_BYTES = 256 << 10;
  private static final int LARGE_BATCH_BYTES = 48 << 10;
  private static final int HOLE_BYTES = 4 << 20;
  private static final long PAGE_BYTES = 4 << 10;
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10).asReadOnlyBuffer();

  private final Segment segment;
  private final FileChannel channel;
  private final int segmentBytes;

  private ByteBuffer buffer = ByteBuffer.allocate(MIN_BUFFER_BYTES);
  private int written;
  // Always the end of a whole write, because recovery erases the parts of an incomplete one.
  private int synced;
  private long size;
  private int checksum;
  private int lastBatchBytes;

  private SegmentWriter(Segment segment, FileChannel channel, int segmentBytes) {
    this.segment = segment;
    this.channel = channel;
    this.segmentBytes = segmentBytes;
  }

  /** Creates an empty segment, atomically and durably. */
  static SegmentWriter create(Segment segment, int segmentBytes, int previous) throws IOException {
    Path temporary = segment.file().resolveSibling("segment.tmp");
    Files.deleteIfExists(temporary);
    FileChannel channel = DurableFiles.open(temporary, CREATE_NEW, WRITE);
    try {
      SegmentWriter writer = new SegmentWriter(segment, channel, segmentBytes);
      writer.checksum = segment.putHeader(writer.buffer, previous);
      writer.size = writer.offset();
      writer.extend((long) writer.offset() + Segment.HEADER_BYTES);
      writer.flush();
      channel.force(true);
      writer.synced = writer.written;
      DurableFiles.rename(temporary, segment.file());
      return writer;
    } catch (Throwable e) {
      DurableFiles.closeAfter(e, channel);
      throw e;
    }
  }

  /** Continues the last segment: makes its records durable, and erases what follows them. */
  static SegmentWriter resume(LogRecovery.Tail tail, int segmentBytes) throws IOException {
    FileChannel channel = FileChannel.open(tail.segment().file(), READ, WRITE);
    try {
      SegmentWriter writer = new SegmentWriter(tail.segment(), channel, segmentBytes);
      // After a failed fsync, Linux keeps pages that it will never write unless they change.
      ByteBuffer copy = ByteBuffer.allocate(Math.min(tail.end() - tail.synced(), 1 << 20));
      for (int at = tail.synced(); at < tail.end(); at += copy.limit()) {
        DurableFiles.read(
            channel, copy.clear().limit(Math.min(copy.capacity(), tail.end() - at)), at);
        DurableFiles.write(channel, copy.flip(), at);
      }
      // Filling a whole hole could fail the start on a full volume. The zeros end with a page,
      // because after a further crash, a sector that is only partly erased would look damaged.
      long erased = ((long) tail.end() + USUAL_EXTENSION_BYTES) & -PAGE_BYTES;
      writer.size = Math.min(channel.size(), erased);
      writer.zero(tail.end(), writer.size);
      channel.force(true);
      // The zeros are durable first, or a torn record would seem to end in a truncated file.
      if (writer.size < channel.size()) {
        channel.truncate(writer.size).force(true);
      }
      writer.written = tail.end();
      writer.synced = tail.end();
      writer.checksum = tail.checksum();
      return writer;
    } catch (Throwable e) {
      DurableFiles.closeAfter(e, channel);
      throw e;
    }
  }

  Segment segment() {
    return segment;
  }

  /** Returns the offset of the next record. */
  int offset() {
    return written + buffer.position();
  }

  int bufferedBytes() {
    return buffer.position();
  }

  /** Returns the file's size, with the preallocated part. */
  long size() {
    return size;
  }

  /** Returns the last header's checksum. */
  int checksum() {
    return checksum;
  }

  /** Buffers a record, and returns its {@link Segment#position}. */
  long append(long group, LogRecord record) throws IOException {
    int length = record.bodyBytes();
    int offset = offset();
    int start = buffer.position();
    int body = start + Segment.HEADER_BYTES;
    int end = start + Segment.recordBytes(length);
    if (end > buffer.capacity()) {
      int doubled = 2 * Math.min(buffer.capacity(), MAX_BUFFER_BYTES / 2);
      buffer = ByteBuffer.allocate(Math.max(end, doubled)).put(buffer.flip());
    }
    byte[] bytes = buffer.array();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, body, length);
    record.writeTo(out);
    out.checkNoSpaceLeft();
    Arrays.fill(bytes, body + length, end, (byte) 0);
    segment.mask(buffer, body, end, offset);
    buffer.putInt(record.type()).putInt(length).putLong(group).putInt(synced).putInt(checksum);
    buffer.putInt(Envelope.checksum(buffer, body, end - body));
    checksum = segment.headerChecksum(buffer, start, offset);
    buffer.putInt(checksum).position(end);
    return Segment.position(segment.number(), offset);
  }

  void flush() throws IOException {
    if (buffer.position() == 0) {
      return;
    }
    lastBatchBytes = buffer.position();
    reserve((long) offset() + Segment.HEADER_BYTES);
    DurableFiles.write(channel, buffer.flip(), written);
    written += buffer.limit();
    buffer =
        buffer.capacity() > MAX_BUFFER_BYTES
            ? ByteBuffer.allocate(MIN_BUFFER_BYTES)
            : buffer.clear();
  }

  /** Extends the file if the last batch was small, and two more like it would not fit. */
  void preallocate() throws IOException {
    // One large command would otherwise leave a hole of twice its size, which counts as used space.
    if (lastBatchBytes < LARGE_BATCH_BYTES) {
      reserve(Math.min(offset() + 2L * lastBatchBytes + Segment.HEADER_BYTES, segmentBytes));
    }
  }

  /** Returns whether all records are durable. */
  boolean isSynced() {
    return synced == offset();
  }

  void sync() throws IOException {
    flush();
    if (synced < written) {
      channel.force(false);
      synced = written;
    }
  }

  /** Makes the records durable and releases the preallocated space. */
  void finish() throws IOException {
    flush();
    size = (long) written + Segment.HEADER_BYTES;
    channel.truncate(size);
    channel.force(true);
    synced = written;
  }

  // The zeros are durable before the records, so a file that ends without them has been truncated.
  private void reserve(long needed) throws IOException {
    if (needed > size) {
      extend(needed);
      channel.force(true);
    }
  }

  // The step grows with the log, so that a small one stays small. Written zeros spare each small
  // batch an allocation in its fsync. For large batches they would only double the bytes on the
  // disk, so those get a hole, which reads as zeros too.
  private void extend(long needed) throws IOException {
    boolean sparse = lastBatchBytes >= LARGE_BATCH_BYTES;
    long history = (segment.number() - 1L) * segmentBytes + written;
    long wanted = sparse ? HOLE_BYTES : USUAL_EXTENSION_BYTES;
    long step = Math.max(MIN_EXTENSION_BYTES, Math.min(history, wanted));
    long target = Math.max(needed, Math.min(needed + step, segmentBytes));
    zero(sparse ? target - 1 : size, target);
    size = target;
  }

  private void zero(long from, long to) throws IOException {
    for (long at = from; at < to; at += ZEROS.capacity()) {
      DurableFiles.write(channel, ZEROS.slice(0, (int) Math.min(ZEROS.capacity(), to - at)), at);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
