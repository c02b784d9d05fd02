// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;

/**
 * A member of the cluster, as recorded in the log.
 *
 * @param id its id, which is never reused
 * @param urls where its peers reach it
 * @param voter whether it counts towards the quorum; otherwise it is a learner
 * @param promoting whether it is a learner that the leader promotes once it has caught up
 * @param leaving whether it is a former voter whose removal has begun and is not complete
 * @param priority its preference as the leader, at least 0; see {@link RaftNodeBuilder#priority}
 * @param directoryId the random id of its data directory; 0 if it has not joined yet
 * @param applicationVersion the latest {@linkplain AbstractRaftBuilder#applicationVersion version}
 *     that it has published, or 0
 */
public record Member(
    MemberId id,
    PeerUrls urls,
    boolean voter,
    boolean promoting,
    boolean leaving,
    int priority,
    long directoryId,
    int applicationVersion) {

  /** The priority of a member that has not set one. */
  public static final int DEFAULT_PRIORITY = 1;

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public Member {}

  /** Returns a member with the default priority, which has not joined yet. */
  public static Member of(MemberId id, PeerUrls urls, boolean voter) {
    return new Member(id, urls, voter, false, false, DEFAULT_PRIORITY, 0, 0);
  }
}
