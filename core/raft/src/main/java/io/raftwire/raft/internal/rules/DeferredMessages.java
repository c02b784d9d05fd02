// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

import io.raftwire.raft.RawNode;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Sends what a thrifty leader has held back, after a few milliseconds: the entries for the members
 * outside of the latest quorum, and the commit index if no append has carried it. So a busy leader
 * needs far fewer messages and fsyncs, and a follower still sees each write promptly. Accessed on
 * the Raft thread.
 */
public final class DeferredMessages {

  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final RawNode raft;
  private final BooleanSupplier isThriftyLeader;
  private final ObjLongConsumer<Runnable> timer;
  private boolean scheduled;
  private boolean waited;

  /**
   * Creates an instance without a pending timer.
   *
   * @param timer runs a task on the Raft thread after some nanoseconds
   */
  public DeferredMessages(
      RawNode raft, BooleanSupplier isThriftyLeader, ObjLongConsumer<Runnable> timer) {
    this.raft = raft;
    this.isThriftyLeader = isThriftyLeader;
    this.timer = timer;
  }

  /** Notes that an entry was committed, or that a follower may have received a committed one. */
  public void progressed() {
    if (!scheduled && isThriftyLeader.getAsBoolean()) {
      scheduled = true;
      long lastIndex = raft.lastIndex();
      timer.accept(() -> send(lastIndex), DELAY_NANOS);
    }
  }

  private void send(long earlierLastIndex) {
    scheduled = false;
    boolean idle = raft.lastIndex() == earlierLastIndex;
    // While further entries arrive, the appends wait for two delays.
    waited = !idle && !waited;
    if (!waited) {
      raft.sendDeferredAppends();
    }
    if (idle) {
      raft.sendCommitNotices();
    } else {
      progressed();
    }
  }
}
