// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.membership.MemberChange;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The cluster operations that the API delegates to its member. Methods may be called from any
 * thread, never block, and do nothing until subscribed to. Failures, such as a missing leader or a
 * timeout, are signalled as {@link io.raftwire.examples.etcd.protocol.EtcdException}. A membership
 * change completes once it is applied locally.
 */
public interface Operations {

  /**
   * Proposes a request to the Raft log.
   *
   * @param request the request, with the caller in its header; the member assigns the ID
   * @return the outcome, once the request is applied locally
   */
  Mono<Outcome> propose(InternalRaftRequest request);

  /**
   * Renews a lease on the leader. Fails with {@code LEASE_NOT_FOUND} if the lease does not exist.
   *
   * @return the new TTL in seconds
   */
  Mono<Long> renew(long lease);

  /**
   * Fetches the remaining TTL of a lease from the leader. Fails with {@code LEASE_NOT_FOUND} if the
   * lease does not exist.
   *
   * @return a response without a header
   */
  Mono<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request);

  /** Adds or removes a member, or updates its peer URLs. */
  Mono<Void> changeMembers(MemberChange change);

  /**
   * Promotes a learner to a voter, on the leader.
   *
   * @param token the caller's auth token, which an etcd leader also checks; null if there is none
   */
  Mono<Void> promoteMember(long id, @Nullable String token);

  /** Transfers leadership to a voter; completes when the transferee is the leader. */
  Mono<Void> transferLeadership(long to);

  /** Returns the free space in the store's files to the file system. */
  Mono<Void> defragment();

  /**
   * Writes the current state of the store to a new file in bbolt format. The subscriber must delete
   * the file.
   *
   * @see io.raftwire.examples.etcd.store.bolt.BoltDump
   */
  Mono<Path> snapshot();
}
