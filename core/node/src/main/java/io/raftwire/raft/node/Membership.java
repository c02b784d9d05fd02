// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.CheckReturnValue;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.raft.client.RequestException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * Changes the members of a cluster, from any member (Raft thesis, chapter 4). The leader performs
 * an operation as a series of changes, each of which keeps a quorum of active voters. Operations
 * are idempotent, may run concurrently, and continue across leader changes.
 *
 * <p>Each {@code Mono} completes when the result is applied on this member. It fails with a {@link
 * RequestException}: {@code REJECTED} for an operation that would lose the quorum or reuse an id or
 * URL, and {@code TIMEOUT} after a request timeout without progress. Waiting for the leader's
 * snapshot writer counts as progress. While all voters run, a member replaces one only after it has
 * restored its snapshot, and that wait counts as progress too. While a voter is down, the change
 * waits only if the new quorum depends on that member, and for about 200 election timeouts if that
 * member replaces a voter. Entries that reach a new member count only while its lag falls. An
 * operation whose steps another one keeps undoing times out too. After an indeterminate failure,
 * some steps may have been taken; repeat the operation, or remove the new member.
 */
public interface Membership {

  /**
   * Adds a voter: first as a learner, which is promoted once it has caught up. A new member adds
   * itself when it starts, so this call is needed only to admit a {@linkplain #remove removed} one
   * again. A node with a generated id takes the id that was added for its URLs.
   */
  @CheckReturnValue
  default Mono<Void> add(MemberId id, PeerUrls urls) {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(urls, "urls");
    return replace(Set.of(), Map.of(id, urls));
  }

  /** Adds a member that receives the log but does not vote. */
  @CheckReturnValue
  Mono<Void> addLearner(MemberId id, PeerUrls urls);

  /**
   * Promotes a learner to a voter, once it has caught up and the leader can dial it. If the quorum
   * would depend on it, it must also have restored its snapshot.
   */
  @CheckReturnValue
  Mono<Void> promote(MemberId id);

  /**
   * Removes a member. A leader first transfers its leadership. The removed node terminates with a
   * {@link MemberRemovedException}, also after each further start with its old or an empty
   * directory, until a member with an unused id is {@linkplain #add added} for its URLs. The
   * removal of a voter waits until a majority of the other voters has caught up.
   */
  @CheckReturnValue
  default Mono<Void> remove(MemberId id) {
    Objects.requireNonNull(id, "id");
    return replace(Set.of(id), Map.of());
  }

  /**
   * Replaces any number of members, even all. The new ones are added as learners. Once all of them
   * have caught up, this call exchanges them for the old voters in one step (joint consensus), and
   * then removes those. A new member that has started before the call is promoted on its own.
   */
  @CheckReturnValue
  Mono<Void> replace(Set<MemberId> remove, Map<MemberId, PeerUrls> add);

  /** Changes the URLs at which the others reach a member, until it starts with other ones. */
  @CheckReturnValue
  Mono<Void> updateUrls(MemberId id, PeerUrls urls);

  /**
   * Transfers the leadership to a voter (section 3.10). Completes when this member sees it lead,
   * and times out after two election timeouts. A member with a higher priority takes it back later.
   */
  @CheckReturnValue
  Mono<Void> transferLeadership(MemberId to);
}
