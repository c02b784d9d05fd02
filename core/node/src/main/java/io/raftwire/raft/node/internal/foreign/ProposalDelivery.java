// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.foreign;

/** How a member gets its proposals into the log. The {@link ClusterMode} chooses one. */
public enum ProposalDelivery {
  /** Client sessions filter duplicates, so a proposal that is lost is sent again. */
  AT_LEAST_ONCE {
    @Override
    public boolean maySend(int sends) {
      return true;
    }

    @Override
    public boolean isFull(long capacity, long storedOutcomes) {
      return capacity <= 0 || storedOutcomes >= WINDOW;
    }
  },

  /** The members would apply a duplicate. They limit the load, as etcd's "too many requests". */
  AT_MOST_ONCE {
    @Override
    public boolean maySend(int sends) {
      return sends == 0;
    }

    @Override
    public boolean isFull(long capacity, long storedOutcomes) {
      return false;
    }
  };

  /** Bounds the outcomes that all members store for one session. */
  public static final int WINDOW = 1 << 16;

  /** Returns whether a proposal may be sent that has been sent so many times before. */
  public abstract boolean maySend(int sends);

  /**
   * Returns whether the next proposal has to wait.
   *
   * @param capacity positive if one more proposal would be committed and applied in time
   * @param storedOutcomes how many outcomes of this session the members would have to store
   */
  public abstract boolean isFull(long capacity, long storedOutcomes);
}
