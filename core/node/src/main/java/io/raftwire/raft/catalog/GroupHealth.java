// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.catalog;

/** How close a group is to losing its quorum. If several values apply, the last one counts. */
public enum GroupHealth {
  /** All replicas that it should have vote and run, and it survives the failure of any one. */
  HEALTHY,
  /** Fewer replicas vote and run than it should have. */
  LACKS_REPLICA,
  /** One more failure would stop it. That is always so with fewer than three voters. */
  AT_RISK,
  /** No quorum of its voters runs, because their hosts are down or the replicas have failed. */
  STOPPED;

  /**
   * Returns the health of a group.
   *
   * @param wanted the number of replicas that it should have
   * @param voters the number of its voters
   * @param running the number of those voters that run
   */
  public static GroupHealth of(int wanted, int voters, int running) {
    int quorum = voters / 2 + 1;
    if (running <= quorum) {
      return running < quorum ? STOPPED : AT_RISK;
    }
    return running < wanted ? LACKS_REPLICA : HEALTHY;
  }
}
