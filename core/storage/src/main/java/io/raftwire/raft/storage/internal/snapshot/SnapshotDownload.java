// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.snapshot;

import static java.util.Objects.requireNonNull;

import io.raftwire.internal.BodyWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;

/**
 * Receives one snapshot into a temporary directory, and publishes that. With an inventory, what has
 * arrived outlasts a broken connection; see {@link ReusableFiles}.
 */
final class SnapshotDownload extends BodyWriter {
  private final SnapshotDirectory snapshots;
  private final long index;
  private final SnapshotDirectory.Encoding encoding;
  private final @Nullable Inventory inventory;
  private @Nullable SnapshotExtractor extractor;
  private boolean received;
  private boolean failed;

  SnapshotDownload(
      SnapshotDirectory snapshots,
      long index,
      SnapshotDirectory.Encoding encoding,
      @Nullable Inventory inventory,
      Scheduler scheduler,
      MonoSink<Long> result) {
    super(scheduler, result);
    this.snapshots = snapshots;
    this.index = index;
    this.inventory = inventory;
    this.encoding = encoding;
  }

  @Override
  protected void open() throws IOException {
    extractor =
        new SnapshotExtractor(
            snapshots.createTemporary(),
            index,
            encoding,
            // Verifying large files may outlast each connection, so a complete body is not given
            // up.
            () -> (isAborted() && !(received && inventory != null)) || snapshots.isClosed(),
            inventory == null ? null : snapshots.reusable,
            inventory == null ? Inventory.EMPTY : inventory);
  }

  @Override
  protected void write(ByteBuffer part) throws IOException {
    SnapshotExtractor target = extractor;
    if (target != null) {
      snapshots.change(() -> target.write(part));
    }
  }

  @Override
  protected void finish() throws IOException {
    SnapshotExtractor target = requireNonNull(extractor);
    received = true;
    snapshots.change(
        () -> {
          // An earlier attempt may have published the snapshot after its connection broke.
          if (inventory == null || !snapshots.hasData(index)) {
            target.finish();
          }
          target.close();
          snapshots.publish(target.root(), index);
          extractor = null;
          snapshots.reusable.ended(target, false);
          snapshots.reusable.deleteUnused(index, false);
        });
  }

  @Override
  protected Throwable explain(Throwable cause) {
    failed = received || !isAborted();
    return cause;
  }

  @Override
  protected void discard() throws IOException {
    SnapshotExtractor target = extractor;
    extractor = null;
    if (target != null) {
      snapshots.discard(target, failed);
    }
  }
}
