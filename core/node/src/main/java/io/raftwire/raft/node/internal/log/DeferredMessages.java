// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.log;

import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Sends what a single node's leader has held back, after a few milliseconds: the entries for the
 * members outside of the latest quorum, and the commit index if no append has carried it. So a busy
 * leader needs far fewer messages and fsyncs, and a watch on a follower still sees each write
 * promptly. Accessed on the Raft thread.
 */
public final class DeferredMessages {

  private static final long DELAY_MILLIS = 5;

  private final NodeContext node;
  private final RaftState state;
  private final Executor raftThread;
  private final boolean enabled;
  private boolean scheduled;
  private boolean waited;

  /** Creates the timer. If disabled, as on a host, the index waits for the next heartbeat. */
  public DeferredMessages(NodeContext node, RaftState state, Executor raftThread, boolean enabled) {
    this.node = node;
    this.state = state;
    this.raftThread = raftThread;
    this.enabled = enabled;
  }

  /** Notes that an entry was committed, or that a follower may have received a committed one. */
  public void progressed() {
    if (enabled && !scheduled && state.isLeader()) {
      scheduled = true;
      long lastIndex = state.raft.lastIndex();
      node.scheduler(Environment.Pool.RAFT)
          .schedule(
              () -> raftThread.execute(() -> send(lastIndex)), DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void send(long earlierLastIndex) {
    scheduled = false;
    boolean idle = state.raft.lastIndex() == earlierLastIndex;
    // While further entries arrive, the appends wait for two delays.
    waited = !idle && !waited;
    if (!waited) {
      state.raft.sendDeferredAppends();
    }
    if (idle) {
      state.raft.sendCommitNotices();
    } else {
      progressed();
    }
  }
}
