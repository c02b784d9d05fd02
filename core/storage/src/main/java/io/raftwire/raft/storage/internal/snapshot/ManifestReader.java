// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.snapshot;

import static java.nio.file.StandardOpenOption.READ;

import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.file.Envelope;
import java.io.Closeable;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * Reads the items of a {@link Manifest} one at a time, so that no number of files in a received
 * snapshot can fill the heap. Not thread-safe.
 */
public final class ManifestReader implements Closeable {

  private static final int MAX_ITEM_BYTES = 14 + Character.MAX_VALUE;

  private final Path root;
  private final FileChannel file;
  private final ByteBuffer window;
  // The offsets of the first item, of the checksum, and of the bytes after the window.
  private final long first;
  private final long end;
  private long offset;
  private long position;

  /**
   * Verifies the checksum, the version and the index of a manifest.
   *
   * @param root the directory that the items are in
   * @param start the offset of the manifest in its file
   */
  ManifestReader(Path root, Path path, long start, long index) throws IOException {
    this.root = root;
    this.file = FileChannel.open(path, READ);
    try {
      ByteBuffer prefix = read(path, start, Envelope.PREFIX_BYTES);
      first = start + Envelope.PREFIX_BYTES + Long.BYTES;
      end = start + Envelope.MANIFEST.frameBytes(path, prefix) - Integer.BYTES;
      int stored = read(path, end, Integer.BYTES).getInt(0);
      int computed = (int) Manifest.checksum(file, start, end - start).getValue();
      Envelope.expect(path, "checksum at offset " + end, stored, computed);
      Envelope.MANIFEST.checkVersion(path, prefix);
      Manifest.checkIndex(root, read(path, first - Long.BYTES, Long.BYTES).getLong(0), index);
      window = ByteBuffer.allocate((int) Math.min(end - start, 2 * MAX_ITEM_BYTES));
      rewind();
    } catch (Throwable e) {
      DurableFiles.closeAfter(e, file);
      throw e;
    }
  }

  /** Opens the manifest of the snapshot in a directory. */
  static ManifestReader open(Path root, long index) throws IOException {
    Path path = root.resolve(Manifest.FILE);
    BasicFileAttributes found = DurableFiles.attributes(path);
    if (found == null) {
      throw Manifest.missing(path);
    }
    ManifestReader reader = new ManifestReader(root, path, 0, index);
    if (found.size() != reader.frameEnd()) {
      reader.close();
      throw new CorruptedDataException(path, "it has bytes after its checksum");
    }
    return reader;
  }

  /** Returns the offset after the manifest. */
  long frameEnd() {
    return end + Integer.BYTES;
  }

  /** Goes back to the first item. */
  void rewind() {
    offset = first;
    position = 0;
    window.limit(0);
  }

  /** Returns the next item, whose path is inside the directory, or null after the last. */
  public Manifest.@Nullable Item next() throws IOException {
    if (window.remaining() < MAX_ITEM_BYTES && offset < end) {
      int length = (int) Math.min(window.compact().remaining(), end - offset);
      DurableFiles.read(file, window.limit(window.position() + length), offset);
      offset += length;
      window.flip();
    }
    if (!window.hasRemaining()) {
      if (position < 2) {
        throw Manifest.noHeaderAndData(root);
      }
      return null;
    }
    try {
      long size = window.getLong();
      int checksum = window.getInt();
      int length = window.getChar();
      byte[] path = new byte[length & ~Manifest.HAS_DIGEST];
      window.get(path);
      String digest = length == path.length ? "" : Manifest.readDigest(window);
      Manifest.Item item =
          new Manifest.Item(new String(path, StandardCharsets.UTF_8), size, checksum, digest);
      Manifest.validate(root, item, position++);
      return item;
    } catch (BufferUnderflowException e) {
      throw new CorruptedDataException(root, "the manifest ends within an item");
    }
  }

  private ByteBuffer read(Path path, long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    if (!DurableFiles.read(file, bytes, at)) {
      throw new CorruptedDataException(path, "the manifest is truncated");
    }
    return bytes;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
