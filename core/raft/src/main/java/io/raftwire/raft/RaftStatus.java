// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.InternalApi;
import io.raftwire.raftpb.ConfState;
import java.util.SortedMap;

/**
 * A point-in-time view of a member's Raft state.
 *
 * @param id this member's unsigned id
 * @param term the current unsigned term
 * @param vote the unsigned id it has voted for in this term, else 0
 * @param softState the leader and its own role
 * @param commit unsigned; the highest index known to be committed
 * @param applied unsigned; the highest index that the application has applied
 * @param leadTransferee the unsigned id of the leadership transfer's target, or 0
 * @param members the active configuration
 * @param progress on the leader, each member's progress by id, in unsigned order; otherwise empty
 */
public record RaftStatus(
    long id,
    long term,
    long vote,
    SoftState softState,
    long commit,
    long applied,
    long leadTransferee,
    ConfState members,
    SortedMap<Long, PeerProgress> progress) {

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public RaftStatus {}
}
