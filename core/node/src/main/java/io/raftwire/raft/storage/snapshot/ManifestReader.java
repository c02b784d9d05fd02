// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.snapshot;

import static java.nio.file.StandardOpenOption.READ;

import io.raftwire.internal.DurableFiles;
import io.raftwire.raft.storage.file.Envelope;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads the items of a received {@link Manifest} from its file, one at a time. So a sender cannot
 * fill the heap by listing files that it never sends. Not thread-safe.
 */
final class ManifestReader implements Closeable {

  private static final int MAX_ITEM_BYTES = 14 + Character.MAX_VALUE;

  private final Path root;
  private final FileChannel file;
  // The offset of the checksum.
  private final long end;
  private final ByteBuffer window;
  private long offset;
  private long position;

  /** Opens the manifest in a directory, given the size of its complete frame. */
  ManifestReader(Path root, long frameBytes) throws IOException {
    this.root = root;
    this.end = frameBytes - Integer.BYTES;
    this.window = ByteBuffer.allocate((int) Math.min(frameBytes, 2 * MAX_ITEM_BYTES));
    this.file = FileChannel.open(root.resolve(Manifest.FILE), READ);
  }

  /** Verifies the checksum and the version. */
  void verify(ByteBuffer prefix) throws IOException {
    ByteBuffer stored = ByteBuffer.allocate(Integer.BYTES);
    DurableFiles.read(file, stored, end);
    int computed = (int) Manifest.checksum(file, end).getValue();
    Envelope.expect(root, "checksum at offset " + end, stored.getInt(0), computed);
    Envelope.MANIFEST.checkVersion(root, prefix);
  }

  /** Goes to the first item, and checks the snapshot's index. */
  void rewind(long index) throws IOException {
    offset = Envelope.PREFIX_BYTES;
    position = 0;
    window.limit(0);
    Manifest.parseIndex(root, fill(), index);
  }

  /** Returns the next item, whose path is inside the directory, or null after the last. */
  Manifest.@Nullable Item next() throws IOException {
    if (!fill().hasRemaining()) {
      return null;
    }
    Manifest.Item item = Manifest.parseItem(root, window);
    Manifest.validate(root, item, position++);
    return item;
  }

  private ByteBuffer fill() throws IOException {
    if (window.remaining() < MAX_ITEM_BYTES && offset < end) {
      int length = (int) Math.min(window.compact().remaining(), end - offset);
      DurableFiles.read(file, window.limit(window.position() + length), offset);
      offset += length;
      window.flip();
    }
    return window;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
