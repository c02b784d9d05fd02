// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the application restore one snapshot at a time, because the storage deletes the file of a
 * snapshot when it saves the next one. The latest of the snapshots that arrive during a restore
 * waits here.
 */
final class Restores {

  private final LongSupplier applied;
  private final Consumer<Snapshot> discard;
  private long index;
  private @Nullable Message waiting;

  /**
   * Creates the state of a member without a snapshot.
   *
   * @param discard deletes the file of a snapshot that will never be restored
   */
  Restores(LongSupplier applied, Consumer<Snapshot> discard) {
    this.applied = applied;
    this.discard = discard;
  }

  // The algorithm does not read the URLs, and a fault in them would terminate the driver later.
  static boolean isValid(Snapshot snapshot, ClusterMembers members) {
    try {
      return !members.restore(snapshot.getMetadata()).voters().isEmpty();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Notes that the application has to restore a snapshot. */
  void start(Snapshot snapshot) {
    index = snapshot.getMetadata().getIndex();
  }

  boolean isRestoring() {
    return applied.getAsLong() < index;
  }

  /** Returns whether the algorithm must not process a message now. */
  boolean holdBack(Message message, HardState state) {
    Message held = waiting;
    // The leader would respond to the rejection of this append with a further snapshot.
    if (message.getType() == MessageType.MsgApp && held != null) {
      hold(held, message);
      return true;
    }
    // The algorithm ignores a snapshot that is committed here, or that is from an earlier term.
    if (message.getType() != MessageType.MsgSnap
        || !isRestoring()
        || indexOf(message) <= Math.max(index, state.getCommit())
        || message.getTerm() < state.getTerm()) {
      return false;
    }
    if (held == null) {
      waiting = message;
    } else if (indexOf(held) < indexOf(message)) {
      discard.accept(held.getSnapshot());
      hold(message, held);
    } else {
      if (indexOf(message) < indexOf(held)) {
        discard.accept(message.getSnapshot());
      }
      hold(held, message);
    }
    return true;
  }

  // A later leader has all entries of the snapshot too, so it can get the acknowledgement.
  private void hold(Message snapshot, Message other) {
    waiting =
        other.getTerm() > snapshot.getTerm()
            ? snapshot.toBuilder().setFrom(other.getFrom()).setTerm(other.getTerm()).build()
            : snapshot;
  }

  private static long indexOf(Message snapshot) {
    return snapshot.getSnapshot().getMetadata().getIndex();
  }

  /** Passes the waiting snapshot to the algorithm, once the restore has completed. */
  void release(RawNode node) {
    if (waiting != null && !isRestoring()) {
      node.step(waiting);
      waiting = null;
    }
  }
}
