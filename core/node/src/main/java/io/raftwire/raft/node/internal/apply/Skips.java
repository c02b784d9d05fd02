// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.proto.SkipsRecord;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.util.Collections;

/**
 * The commands that an operator has skipped on one replica, and the command at which its state
 * machine has last failed. Only that one can be skipped. So a wrong position, group or directory is
 * refused, instead of removing a command that other members have applied.
 *
 * <p>A command is identified by its position and its term, because a forced cluster may use a
 * position again. Accessed on the apply thread, or while the directory has no running member.
 */
public final class Skips {

  private final SnapshotDirectory directory;
  private SkipsRecord stored;
  private long lastPosition;

  public Skips(SnapshotDirectory directory) throws IOException {
    this.directory = directory;
    this.stored = SkipsRecord.parseFrom(directory.skips());
    this.lastPosition = lastPositionOf(stored);
  }

  private static long lastPositionOf(SkipsRecord skips) {
    return skips.getSkippedCount() == 0 ? 0 : Collections.max(skips.getSkippedMap().keySet());
  }

  private void save(SkipsRecord.Builder changed) throws IOException {
    SkipsRecord next = changed.build();
    // An interrupt that the state machine has left would close the file.
    Isolation.clearInterrupt();
    directory.saveSkips(next.toByteString());
    stored = next;
    lastPosition = lastPositionOf(next);
  }

  /** Returns the position of the last skipped command, or 0. */
  public long lastPosition() {
    return lastPosition;
  }

  /** Returns the position of the command at which the state machine has failed, or 0. */
  public long failedPosition() {
    return stored.getFailedPosition();
  }

  /** Returns whether a command at a position is skipped. */
  public boolean contains(long position) {
    return stored.containsSkipped(position);
  }

  boolean contains(long position, long term) {
    return position <= lastPosition && stored.getSkippedOrDefault(position, 0) == term;
  }

  /** Skips the command at the {@link #failedPosition}. */
  public void skipFailed() throws IOException {
    save(
        stored.toBuilder()
            .clearFailedPosition()
            .putSkipped(stored.getFailedPosition(), stored.getFailedTerm()));
  }

  /** Undoes a skip. */
  public void withdraw(long position) throws IOException {
    save(stored.toBuilder().removeSkipped(position));
  }

  /** Notes that the state machine has a command, which must then no longer be skipped. */
  void passed(long position) throws IOException {
    if (failedPosition() != 0 && position >= failedPosition()) {
      save(stored.toBuilder().clearFailedPosition());
    }
  }

  /** Notes that the state machine has failed at a command, and returns the end of the message. */
  String failed(NodeContext node, long position, long term) {
    try {
      save(stored.toBuilder().setFailedPosition(position).setFailedTerm(term));
    } catch (IOException | RuntimeException e) {
      return "; that failure could not be recorded: " + e;
    }
    return "; if every member fails there, fix the state machine, or skip the command on each with"
        + " RaftFiles.skipCommand or \"raftwire-admin skip-command "
        + node.settings().directory()
        + (node.settings().addressing() == Addressing.BY_HOST ? " --group " + node.group() : "")
        + " --position "
        + position
        + "\"";
  }
}
