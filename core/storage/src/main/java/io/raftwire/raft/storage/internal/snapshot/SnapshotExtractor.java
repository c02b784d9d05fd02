// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.snapshot;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import io.raftwire.internal.Writeback;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.internal.file.FreeSpace;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.file.Envelope;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Operators;

/** Turns the bytes of an untrusted body into durable files in a directory. Not thread-safe. */
final class SnapshotExtractor implements Closeable {

  // What a file or directory takes on the disk in addition to its content, at most.
  private static final int BLOCK_BYTES = 4096;

  // Installing a snapshot holds its header twice, besides the sessions that it replaces.
  private static final long MAX_HEADER_BYTES = Runtime.getRuntime().maxMemory() / 4;

  private static final Manifest.Item RAW_HEADER = new Manifest.Item(Manifest.HEADER, 0, 0);

  private final Path root;
  private final FreeSpace space;
  private final Writeback writeback;
  private final long index;
  private final boolean raw;
  private final BooleanSupplier cancelled;
  private final CRC32C crc = new CRC32C();
  // Null unless the download can be resumed.
  private final @Nullable ReusableFiles reusable;
  private final Inventory inventory;
  private boolean superseded;

  // The start of the manifest, which is saved like a file once its size is known.
  private final ByteBuffer prefix;
  // Null until the manifest is complete.
  private @Nullable ManifestReader items;

  // The item that is being received; null before the first and after the last.
  private Manifest.@Nullable Item item;
  private @Nullable FileChannel file;
  private long offset;

  SnapshotExtractor(
      Path root, long index, SnapshotDirectory.Encoding encoding, BooleanSupplier cancelled) {
    this(root, index, encoding, cancelled, null, Inventory.EMPTY);
  }

  SnapshotExtractor(
      Path root,
      long index,
      SnapshotDirectory.Encoding encoding,
      BooleanSupplier cancelled,
      @Nullable ReusableFiles reusable,
      Inventory inventory) {
    this.reusable = reusable;
    this.inventory = inventory;
    this.cancelled = cancelled;
    this.root = root;
    this.space = new FreeSpace(root);
    this.writeback = new Writeback(root);
    this.index = index;
    this.raw = encoding == SnapshotDirectory.Encoding.RAW;
    this.prefix = ByteBuffer.allocate(raw ? 0 : Envelope.PREFIX_BYTES);
    this.item = raw ? RAW_HEADER : null;
  }

  Path root() {
    return root;
  }

  /** Makes further calls fail, because a later download continues the files. */
  void supersede() throws IOException {
    superseded = true;
    close();
  }

  void write(ByteBuffer bytes) throws IOException {
    checkNotSuperseded();
    while (bytes.hasRemaining()) {
      if (prefix.hasRemaining()) {
        readPrefix(bytes);
        continue;
      }
      FileChannel target = advance();
      if (target == null) {
        throw new CorruptedDataException(root, "the archive has bytes after its last file");
      }
      ByteBuffer part = take(bytes, requireNonNull(item).size() - offset);
      int length = part.remaining();
      space.take(length);
      crc.update(part.duplicate());
      DurableFiles.write(target, part, offset);
      offset += length;
      writeback.written(target, length);
    }
    // A manifest is checked as soon as it is complete, without waiting for the next bytes.
    if (!raw && items == null) {
      advance();
    }
  }

  private void checkNotSuperseded() throws IOException {
    if (superseded) {
      throw new IOException("a later transfer has replaced this one");
    }
  }

  /** Checks that the body is complete, and makes the files and their manifest durable. */
  void finish() throws IOException {
    checkNotSuperseded();
    boolean incomplete = advance() != null;
    if (raw) {
      Manifest.Item data = new Manifest.Item(Manifest.DATA, offset, (int) crc.getValue());
      item = data;
      advance();
      new Manifest(index, List.of(RAW_HEADER, data)).write(root);
      return;
    } else if (incomplete || items == null) {
      throw new CorruptedDataException(root, "the archive is truncated");
    }
    items.rewind();
    if (reusable != null) {
      reusable.assemble(root, items, inventory, space);
    }
    for (Manifest.Item each; (each = items.next()) != null; ) {
      checkNotCancelled();
      if (each.isDirectory()) {
        DurableFiles.syncDirectory(each.in(root));
      }
    }
    close();
  }

  // Directories and empty files take no bytes of the body, so one call may create very many.
  private void checkNotCancelled() throws IOException {
    if (cancelled.getAsBoolean()) {
      throw new IOException("the snapshot's extraction was cancelled");
    }
  }

  private void readPrefix(ByteBuffer bytes) throws IOException {
    if (!prefix.put(take(bytes, prefix.remaining())).hasRemaining()) {
      item = new Manifest.Item(Manifest.FILE, Envelope.MANIFEST.frameBytes(root, prefix), 0);
      write(prefix.duplicate().flip());
    }
  }

  /** Refuses a snapshot that does not fit before its files arrive, and returns its first item. */
  private Manifest.@Nullable Item openManifest() throws IOException {
    ManifestReader reader = ManifestReader.open(root, index);
    items = reader;
    if (reusable != null) {
      reusable.begin(this, index, reader, inventory);
    }
    long announced = 0;
    long count = 0;
    for (Manifest.Item next; (next = reader.next()) != null; count++) {
      checkNotCancelled();
      if (count == 0 && next.size() > MAX_HEADER_BYTES) {
        throw new IOException(
            "the snapshot's sessions and request ids: %d bytes (expected: at most %d, a quarter of the heap); raise this member's heap"
                .formatted(next.size(), MAX_HEADER_BYTES));
      }
      long bytes =
          Operators.addCap(Math.max(0, next.size()) - inventory.omitted(next), BLOCK_BYTES);
      announced = Operators.addCap(announced, bytes);
    }
    space.require(announced);
    reader.rewind();
    return reader.next();
  }

  /** Completes items until one needs more bytes, and returns its file; null after the last. */
  private @Nullable FileChannel advance() throws IOException {
    for (Manifest.Item current; (current = item) != null; ) {
      if (file == null) {
        create(current);
      }
      if (offset < current.size()) {
        return file;
      }
      item = complete(current);
    }
    return null;
  }

  private void create(Manifest.Item next) throws IOException {
    checkNotCancelled();
    Path path = next.in(root);
    requireUnused(path);
    space.take(BLOCK_BYTES);
    offset = inventory.omitted(next);
    if (next.isDirectory()) {
      DurableFiles.createDirectory(path);
    } else if (reusable == null || !next.isReusable()) {
      file = DurableFiles.open(path, CREATE_NEW, WRITE);
    } else if (offset < next.size()) {
      file = reusable.open(next);
    }
    crc.reset();
  }

  static void requireUnused(Path path) throws IOException {
    if (!Files.isDirectory(requireNonNull(path.getParent()))
        || DurableFiles.attributes(path) != null) {
      throw new CorruptedDataException(path, "it is listed twice, or not after its directory");
    }
  }

  /** Closes an item that has all its bytes, and returns the next one. */
  private Manifest.@Nullable Item complete(Manifest.Item done) throws IOException {
    FileChannel written = file;
    if (written != null) {
      // The manifest contains its own checksum, and a resumed file is verified at the end.
      if ((raw || items != null) && inventory.omitted(done) == 0) {
        done.check(root, crc);
      }
      writeback.force(written);
      file = null;
      written.close();
    }
    if (raw) {
      return done.equals(RAW_HEADER) ? new Manifest.Item(Manifest.DATA, Long.MAX_VALUE, 0) : null;
    }
    return items == null ? openManifest() : items.next();
  }

  private static ByteBuffer take(ByteBuffer bytes, long max) {
    int length = (int) Math.min(bytes.remaining(), max);
    ByteBuffer part = bytes.slice(bytes.position(), length);
    bytes.position(bytes.position() + length);
    return part;
  }

  @Override
  public void close() throws IOException {
    FileChannel open = file;
    ManifestReader reader = items;
    try (open;
        reader) {
      file = null;
      items = null;
      if (open != null) {
        writeback.abandon(open);
      }
    }
  }
}
