// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.raft.LogStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.internal.rules.BackgroundReader;
import io.raftwire.raft.internal.rules.CatchUp;
import io.raftwire.raft.internal.rules.NonBlockingLog;

/** The algorithm's reads of entries that are not cached, which run on other threads. */
final class StorageReads {

  private final NonBlockingLog log;
  private final CatchUp catchUp;
  private final StallTimer timer;

  /** Makes a node read its followers' backlogs in the background. */
  StorageReads(RawNode node, RaftConfig config, LogStorage storage, BackgroundReader reader) {
    log = (NonBlockingLog) config.storage();
    // The limits on the appends in flight keep a backlog within the transport's lanes.
    catchUp = new CatchUp(node, storage, reader, (member, bytes) -> true, config.maxAppendBytes());
    timer = new StallTimer(config, "the storage");
    node.paceBacklogs(catchUp);
  }

  /** Notes that the algorithm has no further work. */
  void flushed() {
    if (log.hasLoaded()) {
      timer.tick(null);
    }
    catchUp.flushed();
    log.flushed();
  }

  void tick() {
    timer.tick(log.isIdle() ? null : "not returned the committed entries");
  }

  /** Returns whether the apply stage waits for a read that hangs. */
  boolean hangs() {
    return timer.hangs();
  }
}
