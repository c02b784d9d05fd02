// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.UpgradeRequiredException;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;

/**
 * How the application's commands become entries: as {@link PlainEntries}, or in the {@link
 * CommandQueue} of {@link Commands}. The defaults are those of entries that are never sent again.
 */
interface EntryQueue {

  /**
   * Proposes one batch, and returns whether it has.
   *
   * @param maxCommands how many commands one entry may have; 0 while the apply stage lags
   */
  boolean admit(RawNode node, HardState state, long maxCommands);

  /** Returns the number of commands that take effect in a committed entry. */
  int count(Entry entry);

  /** Returns a committed entry as the application gets it. */
  Entry prepare(Entry entry);

  /** Counts a tick, given whether this member keeps up with a leader. */
  void tick(boolean ready);

  /** Fails the present and all later commands, since the driver has terminated. */
  void fail(Throwable cause);

  /** Notes that this member applies no further entry. */
  default void halt(UpgradeRequiredException cause) {}

  /** Notes a completed call of the apply stage. */
  default void applied(Committed work) {}

  /** Notes that the connection to the leader may have lost any entry in flight. */
  default void connectionLost() {}

  /** Notes that the transport has refused an entry. */
  default void dropped(Entry entry) {}

  /** Forwards the entries of this term again that may be lost. Only a follower calls this. */
  default void resend(RawNode node, long term) {}

  /** Returns whether a forwarded entry must not be appended, since it has been already. */
  default boolean isCopy(Entry forwarded) {
    return false;
  }

  /** Notes that the algorithm has taken a forwarded entry. */
  default void appended(Entry forwarded) {}
}
