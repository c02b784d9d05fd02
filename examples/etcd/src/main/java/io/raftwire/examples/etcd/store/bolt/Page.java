// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.bolt;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;

/**
 * A page of a bbolt file, with the pages it overflows into (bbolt's internal/common/page.go). All
 * numbers are little-endian.
 *
 * <pre>
 * header          id 8 · flags 2 · count 2 · overflow 4
 * branch element  position 4 · key size 4 · page 8
 * leaf element    flags 4 · position 4 · key size 4 · value size 4
 * </pre>
 *
 * The elements follow the header, and keys and values follow them. A position counts from the
 * beginning of its element.
 */
final class Page {

  static final int HEADER = 16;
  static final int ELEMENT = 16;
  static final int BRANCH = 0x01;
  static final int LEAF = 0x02;
  static final int META = 0x04;
  static final int FREELIST = 0x10;

  /** The flag of a leaf's element whose value is a bucket. */
  static final int BUCKET = 0x01;

  private final FileChannel file;
  private final long id;
  private final long offset;
  private final ByteBuffer head;
  private final long size;

  /**
   * Reads a page. Its overflow pages are read on demand, so a corrupt size cannot cause a large
   * allocation.
   *
   * @param id the page ID for error messages; an inline page uses that of its parent
   * @param offset the position in the file
   * @param pageSize the size in bytes, without overflow
   */
  Page(FileChannel file, long id, long offset, int pageSize) throws IOException {
    this.file = file;
    this.id = id;
    this.offset = offset;
    this.head = read(file, offset, pageSize);
    if (head.limit() < pageSize) {
      throw corruption("unexpected end of file");
    }
    this.size = (overflow() + 1) * pageSize;
  }

  /** Reads {@code size} bytes, or fewer at the end of the file. */
  static ByteBuffer read(FileChannel file, long offset, int size) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining() && file.read(bytes, offset + bytes.position()) >= 0) {
      // Continue after a short read.
    }
    return bytes.flip();
  }

  /** Returns the page ID stored in the header. */
  long writtenId() {
    return head.getLong(0);
  }

  int flags() {
    return Short.toUnsignedInt(head.getShort(8));
  }

  int count() {
    return Short.toUnsignedInt(head.getShort(10));
  }

  /** Returns the number of overflow pages that follow this page. */
  long overflow() {
    return Integer.toUnsignedLong(head.getInt(12));
  }

  /**
   * Verifies that keys and values are contiguous, starting after the last element. Otherwise a
   * corrupt count could silently hide entries.
   */
  void checkLayout() throws IOException {
    long end = HEADER + (long) count() * ELEMENT;
    for (int i = 0; i < count() && end <= size; i++) {
      long position = flags() == LEAF ? keyPosition(i) : branchKeyPosition(i);
      if (position != end) {
        throw corruption("key %d is at %d, expected at %d".formatted(i, position, end));
      }
      end += flags() == LEAF ? keySize(i) + valueSize(i) : branchKeySize(i);
    }
    if (end > size) {
      throw corruption("its %d elements need %d bytes, it has %d".formatted(count(), end, size));
    }
  }

  /** Returns the child page ID of a branch element. */
  long child(int index) throws IOException {
    return element(index).getLong(8);
  }

  boolean isBucket(int index) throws IOException {
    return (element(index).getInt(0) & BUCKET) != 0;
  }

  /** Returns the key of a leaf element. */
  ByteString key(int index) throws IOException {
    return copy(keyPosition(index), keySize(index));
  }

  /** Returns the value of a leaf element. */
  ByteString value(int index) throws IOException {
    return copy(keyPosition(index) + keySize(index), valueSize(index));
  }

  /** Returns the page of an inline bucket, which is stored in the value after the bucket header. */
  Page inlinePage(int index, int skipped) throws IOException {
    long length = valueSize(index) - skipped;
    if (length < HEADER || length > head.capacity()) {
      throw corruption("the bucket in value %d has %d bytes".formatted(index, length));
    }
    long position = keyPosition(index) + keySize(index) + skipped;
    return new Page(file, id, offset + position, (int) length);
  }

  /** Creates an exception that includes this page's location. */
  BoltException corruption(String what) {
    return new BoltException("page %d at offset %d: %s".formatted(id, offset, what));
  }

  private long branchKeyPosition(int index) throws IOException {
    return positionOf(index) + number(index, 0);
  }

  private long branchKeySize(int index) throws IOException {
    return number(index, 4);
  }

  private long keyPosition(int index) throws IOException {
    return positionOf(index) + number(index, 4);
  }

  private long keySize(int index) throws IOException {
    return number(index, 8);
  }

  private long valueSize(int index) throws IOException {
    return number(index, 12);
  }

  private long number(int index, int at) throws IOException {
    return Integer.toUnsignedLong(element(index).getInt(at));
  }

  private static long positionOf(int index) {
    return HEADER + (long) index * ELEMENT;
  }

  private ByteBuffer element(int index) throws IOException {
    return bytes(positionOf(index), ELEMENT);
  }

  private ByteString copy(long position, long length) throws IOException {
    return ByteString.copyFrom(bytes(position, length));
  }

  private ByteBuffer bytes(long position, long length) throws IOException {
    if (position + length <= head.limit()) {
      return head.slice((int) position, (int) length).order(ByteOrder.LITTLE_ENDIAN);
    }
    if (length > Integer.MAX_VALUE - 8) {
      throw corruption(
          "%d bytes at %d are too many for a key or value".formatted(length, position));
    }
    ByteBuffer bytes = read(file, offset + position, (int) length);
    if (bytes.limit() < length) {
      throw corruption("unexpected end of file");
    }
    return bytes;
  }
}
