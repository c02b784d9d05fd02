// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.log;

import io.raftwire.raft.node.internal.config.NodeContext;
import io.raftwire.raft.node.internal.raft.RaftState;
import io.raftwire.raft.node.spi.Environment;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Sends a single node's commit index to its followers if no append has carried it within a few
 * milliseconds. So a busy leader needs half of the messages, and a watch on a follower still sees
 * each write promptly. Accessed on the Raft thread.
 */
public final class CommitNotices {

  private static final long DELAY_MILLIS = 3;

  private final NodeContext node;
  private final RaftState state;
  private final Executor raftThread;
  private final boolean enabled;
  private boolean scheduled;

  /** Creates the timer. If disabled, as on a host, the index waits for the next heartbeat. */
  public CommitNotices(NodeContext node, RaftState state, Executor raftThread, boolean enabled) {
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
    if (state.raft.lastIndex() == earlierLastIndex) {
      state.raft.sendCommitNotices();
    } else {
      progressed();
    }
  }
}
