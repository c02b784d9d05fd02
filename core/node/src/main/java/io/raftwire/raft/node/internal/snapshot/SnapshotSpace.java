// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.snapshot;

import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.concurrent.Permits;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.ReplicaSize;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.internal.runtime.Volume;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures a replica, and derives from its size how many snapshots the host's volume can hold.
 * Accessed on the Raft thread.
 */
public final class SnapshotSpace {

  private static final Logger log = LoggerFactory.getLogger(SnapshotSpace.class);

  private final NodeContext node;
  private final Volume volume;
  private final RunningGroups groups;
  private final Permits permits;
  private final SnapshotDirectory directory;
  private final Applier<?, ?> applier;
  private final AtomicInteger measuring = new AtomicInteger();
  private long measuredIndex;
  private long measuredAt;
  // By how much the last snapshot with data exceeded the store. The planner needs that after the
  // snapshot is deleted too, or it would repeat a move that has not fitted.
  private volatile long excessBytes;

  public SnapshotSpace(
      NodeContext node,
      Volume volume,
      RunningGroups groups,
      Permits permits,
      SnapshotDirectory directory,
      Applier<?, ?> applier) {
    this.node = node;
    this.volume = volume;
    this.groups = groups;
    this.permits = permits;
    this.directory = directory;
    this.applier = applier;
  }

  Volume volume() {
    return volume;
  }

  /** Measures a store between snapshots, at most once per election timeout. */
  void measureStore() {
    if (applier.appliedIndex() != measuredIndex
        && measuring.get() == 0
        && node.now() - measuredAt >= node.electionNanos()) {
      measure();
    }
  }

  /** Measures what a new replica would need, for the planner. */
  void measure() {
    if (node.settings().addressing() != Addressing.BY_HOST) {
      return;
    }
    measuredIndex = applier.appliedIndex();
    measuredAt = node.now();
    measuring.incrementAndGet();
    Path store = node.stateDirectory().apply(node.id());
    node.scheduler(Environment.Pool.IO)
        .schedule(
            () -> {
              try {
                long stored = DurableFiles.bytes(store);
                long snapshot = directory.bytes();
                if (snapshot > 0) {
                  excessBytes = Math.max(0, snapshot - stored);
                }
                groups.setSize(node.group(), new ReplicaSize(stored + excessBytes, stored));
              } catch (IOException | RuntimeException e) {
                log.debug("{}: cannot measure the replica: {}", node, e.toString());
                // Without any size, the group would never be repaired.
                if (!groups.sizeOf(node.group()).isKnown()) {
                  groups.setSize(node.group(), ReplicaSize.EMPTY);
                }
              } finally {
                measuring.decrementAndGet();
              }
            });
  }

  // Each snapshot is written beside the one that it replaces. On a tight volume, several large ones
  // at a time would make the host short of space, so that its groups refused commands.
  boolean isVolumeTight() {
    return !hasSpaceFor(2L * node.settings().maxConcurrentSnapshots());
  }

  boolean hasSpaceFor(long snapshots) {
    long spare = Math.max(0, volume.freeBytes() - volume.requiredBytes());
    return snapshots * groups.sizeOf(node.group()).snapshotBytes() <= spare;
  }

  Permits.Permit requestPermit(Runnable onGranted) {
    return isVolumeTight()
        ? permits.requestExclusive(false, onGranted)
        : permits.request(onGranted);
  }

  /** Returns whether a snapshot only copies a store, on a volume that other groups need too. */
  boolean copiesStore() {
    return applier.isDurable() && node.settings().addressing() == Addressing.BY_HOST;
  }

  boolean keepsReusableFiles() {
    return !copiesStore() || (!isVolumeTight() && !volume.isHalfFull());
  }
}
