// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.snapshot;

import static java.nio.file.StandardOpenOption.READ;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.internal.SerialTasks;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Scheduler;

/** Emits one snapshot to one subscriber. Apart from the demand, only steps access its state. */
final class SnapshotUpload {

  private static final int BUFFER_BYTES = 64 << 10;

  private final SnapshotDirectory snapshots;
  private final long index;
  private final Path root;
  private final SnapshotDirectory.Encoding encoding;
  private final Inventory inventory;
  private final FluxSink<ByteBuf> sink;
  private final SerialTasks tasks;
  private final AtomicLong demand = new AtomicLong();
  private final CRC32C crc = new CRC32C();

  private @Nullable ManifestReader items;
  // The file that is being sent, or null after the last one.
  private Manifest.@Nullable Item item;
  private @Nullable FileChannel file;
  private long offset;
  private boolean pinned;
  private int replacements;

  SnapshotUpload(
      SnapshotDirectory snapshots,
      long index,
      SnapshotDirectory.Encoding encoding,
      Inventory inventory,
      Scheduler scheduler,
      FluxSink<ByteBuf> sink) {
    this.snapshots = snapshots;
    this.index = index;
    this.root = snapshots.snapshot(index);
    this.encoding = encoding;
    this.inventory = inventory;
    this.sink = sink;
    this.tasks = new SerialTasks(scheduler, this::fail);
  }

  void start() {
    tasks.add(this::open);
    sink.onCancel(() -> tasks.add(this::release));
    sink.onRequest(
        count -> {
          if (demand.getAndAccumulate(count, Operators::addCap) == 0) {
            tasks.add(this::emit);
          }
        });
  }

  private void open() throws IOException {
    replacements = snapshots.pin(index);
    pinned = true;
    Manifest.verify(root, index, /* content= */ false);
    ManifestReader reader = ManifestReader.open(root, index);
    items = reader;
    if (encoding == SnapshotDirectory.Encoding.ARCHIVE) {
      item = new Manifest.Item(Manifest.FILE, reader.frameEnd(), 0);
    } else if (Files.isDirectory(snapshots.data(index))) {
      throw new IOException(snapshots.data(index) + " is a directory (expected: a single file)");
    } else {
      reader.next(); // The header is not sent.
      nextFile();
    }
    completeIfDone();
  }

  private void nextFile() throws IOException {
    do {
      item = requireNonNull(items).next();
    } while (item != null && item.size() <= inventory.omitted(item));
  }

  private void emit() throws IOException {
    if (!pinned || sink.isCancelled()) {
      return;
    }
    sink.next(Unpooled.wrappedBuffer(nextBuffer()));
    if (!completeIfDone() && demand.decrementAndGet() > 0) {
      tasks.add(this::emit);
    }
  }

  // A buffer spans files, because a receiver takes many tiny chunks for an attack.
  private ByteBuffer nextBuffer() throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    while (buffer.hasRemaining() && item != null) {
      readFile(item, buffer);
    }
    return buffer.flip();
  }

  private void readFile(Manifest.Item item, ByteBuffer buffer) throws IOException {
    if (file == null) {
      file = FileChannel.open(item.in(root), READ);
      offset = inventory.omitted(item);
      crc.reset();
    }
    int length = (int) Math.min(item.size() - offset, buffer.remaining());
    ByteBuffer part = buffer.slice(buffer.position(), length);
    if (!DurableFiles.read(file, part, offset)) {
      throw new CorruptedDataException(item.in(root), "the file is truncated");
    }
    crc.update(part.flip());
    buffer.position(buffer.position() + length);
    offset += length;
    if (offset == item.size()) {
      // The manifest contains its own checksum, and the receiver verifies a resumed file.
      if (!item.path().equals(Manifest.FILE) && inventory.omitted(item) == 0) {
        item.check(root, crc);
      }
      closeFile();
      nextFile();
    }
  }

  private boolean completeIfDone() throws IOException {
    if (item != null) {
      return false;
    }
    release();
    sink.complete();
    return true;
  }

  private void fail(Throwable cause) {
    if (pinned && cause instanceof CorruptedDataException damage) {
      snapshots.markDamaged(index, replacements, damage);
    }
    DurableFiles.closeAfter(cause, this::release);
    if (!sink.isCancelled()) {
      sink.error(cause);
    }
  }

  private void release() throws IOException {
    ManifestReader reader = items;
    try (reader) {
      closeFile();
    } finally {
      if (pinned) {
        pinned = false;
        snapshots.unpin(index);
      }
    }
  }

  private void closeFile() throws IOException {
    FileChannel open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }
}
