// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.peers;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Members;
import org.jspecify.annotations.Nullable;

/** The members as of the last committed change, and this member's contact with them. */
public interface Roster {

  Members members();

  /** Returns an index at or after the last change, and before the next one. */
  long configIndex();

  /** Returns the URLs at which a peer is dialled, or null if it is unknown. */
  @Nullable PeerUrls urls(MemberId id);

  /** Returns whether a member is this one, or has sent a message within the election timeout. */
  boolean isActive(MemberId id);

  /** Returns whether a member is active, and has also sent a message since a time. */
  boolean isActiveSince(MemberId id, long since);

  /** Returns whether a member's last message has asked for a vote or a pre-vote. */
  boolean isCampaigning(MemberId id);
}
