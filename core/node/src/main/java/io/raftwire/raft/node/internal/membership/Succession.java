// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import io.raftwire.MemberId;
import java.util.Set;

/** What a removal needs from the leadership. */
public interface Succession {

  /** Keeps the leadership here for a while, since a preferred member may be about to be removed. */
  void postponePriorities();

  /** Starts a leadership transfer, unless only excluded voters could take over. */
  void leave(Set<MemberId> excluded);
}
