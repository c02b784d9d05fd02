// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raft.internal.quorum.Changer.Change;
import io.raftwire.raft.internal.quorum.Configuration;
import java.util.SortedMap;

/** Exposes package-private internals to the scenarios in other packages. */
public final class RaftInternals {

  private RaftInternals() {}

  /** Sets after how many ticks a member campaigns, until its role or term changes. */
  public static void setElectionTimeout(RawNode node, int ticks) {
    node.core().timer().setRandomized(ticks);
  }

  /** A leader's view of the members, without a leader. */
  public static final class Members {

    private final ProgressMap progress =
        new ProgressMap(
            RaftConfig.builder(1, new MemoryStorage(), bound -> 0).build(), Configuration.EMPTY, 0);

    /** Follows a change when the log has this last index. */
    public SortedMap<Long, PeerProgress> follow(Change change, long lastIndex) {
      progress.follow(change, lastIndex);
      return progress.view();
    }
  }
}
