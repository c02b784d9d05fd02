// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.snapshot;

import static java.util.Objects.requireNonNull;

import io.raftwire.internal.BodyWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;

/** Receives one snapshot into a temporary directory, and publishes that. */
final class SnapshotDownload extends BodyWriter {
  private final SnapshotDirectory snapshots;
  private final long index;
  private final SnapshotDirectory.Encoding encoding;
  private @Nullable SnapshotExtractor extractor;

  SnapshotDownload(
      SnapshotDirectory snapshots,
      long index,
      SnapshotDirectory.Encoding encoding,
      Scheduler scheduler,
      MonoSink<Long> result) {
    super(scheduler, result);
    this.snapshots = snapshots;
    this.index = index;
    this.encoding = encoding;
  }

  @Override
  protected void open() throws IOException {
    extractor =
        new SnapshotExtractor(
            snapshots.createTemporary(),
            index,
            encoding,
            () -> isAborted() || snapshots.isClosed());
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
    snapshots.change(target::finish);
    snapshots.publish(target.root(), index);
    extractor = null;
  }

  @Override
  protected void discard() throws IOException {
    SnapshotExtractor target = extractor;
    extractor = null;
    if (target != null) {
      try {
        target.close();
      } finally {
        snapshots.discard(target.root());
      }
    }
  }
}
