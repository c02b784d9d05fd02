// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.api.ApiSchedulers;
import io.raftwire.examples.etcd.api.lease.LeaseService;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseCheckpoint;
import io.raftwire.examples.etcd.etcdserverpb.LeaseCheckpointRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftwire.examples.etcd.leasepb.LeaseInternalRequest;
import io.raftwire.examples.etcd.leasepb.LeaseInternalResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.replication.Requests;
import io.raftwire.examples.etcd.store.lease.Deadlines;
import io.raftwire.examples.etcd.store.lease.LeaseInfo;
import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * Serves lease renewals and TTL queries. Only the leader tracks expiry, so other members forward to
 * it.
 */
public final class LeaseRequests {

  static final String RENEW = "/leases";
  static final String TIME_TO_LIVE = "/leases/internal";

  private final Replica replica;
  private final Requests requests;
  private final PeerClient client;
  private final Duration timeout;
  private final long confirmationValidNanos;
  private volatile long confirmedNanos;

  /**
   * Creates an instance.
   *
   * @param election the election timeout
   */
  public LeaseRequests(
      Replica replica, Requests requests, PeerClient client, Duration timeout, Duration election) {
    this.replica = replica;
    this.requests = requests;
    this.client = client;
    this.timeout = timeout;
    this.confirmationValidNanos = election.toNanos() / 2;
    this.confirmedNanos = System.nanoTime() - confirmationValidNanos;
  }

  /** Renews a lease, forwarding to the leader if necessary. */
  public Mono<Long> renew(long lease) {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return replica.atLeader(
        () -> renewLocally(lease),
        leader ->
            forward(leader, RENEW, request, LeaseKeepAliveResponse.parser())
                .map(LeaseKeepAliveResponse::getTTL),
        timeout);
  }

  /** Returns a lease's remaining TTL, forwarding to the leader if necessary. */
  public Mono<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request) {
    LeaseInternalRequest forwarded =
        LeaseInternalRequest.newBuilder().setLeaseTimeToLiveRequest(request).build();
    return replica.atLeader(
        () -> timeToLiveLocally(request),
        leader ->
            forward(leader, TIME_TO_LIVE, forwarded, LeaseInternalResponse.parser())
                .map(LeaseInternalResponse::getLeaseTimeToLiveResponse),
        timeout);
  }

  /** Renews a lease if this member is the leader. */
  Mono<Long> renewLocally(long lease) {
    return confirmLeadership()
        .then(replica.caughtUp())
        .then(Mono.defer(() -> clearCheckpoint(lease)))
        .then(Mono.fromSupplier(() -> deadlines().renew(lease)));
  }

  /**
   * Confirms leadership. A confirmation is reused for half an election timeout, in which no other
   * leader can be elected.
   */
  private Mono<Void> confirmLeadership() {
    return Mono.defer(
        () -> {
          long now = System.nanoTime();
          return now - confirmedNanos < confirmationValidNanos
              ? Mono.empty()
              : replica.confirmLeadership().doOnSuccess(confirmed -> confirmedNanos = now);
        });
  }

  /** Clears the lease's checkpoint, by which the next leader would otherwise expire it early. */
  private Mono<Void> clearCheckpoint(long lease) {
    LeaseInfo granted = deadlines().get(lease);
    if (granted == null || granted.checkpoint() == 0) {
      return Mono.empty();
    }
    return requests
        .proposeAsRoot(
            InternalRaftRequest.newBuilder()
                .setLeaseCheckpoint(
                    LeaseCheckpointRequest.newBuilder()
                        .addCheckpoints(LeaseCheckpoint.newBuilder().setID(lease))))
        .then();
  }

  /** Returns a lease's remaining TTL if this member is the leader. */
  Mono<LeaseTimeToLiveResponse> timeToLiveLocally(LeaseTimeToLiveRequest request) {
    Mono<LeaseTimeToLiveResponse> response = Mono.fromSupplier(() -> response(request));
    // A lease may have any number of keys.
    return replica
        .caughtUp()
        .then(request.getKeys() ? response.subscribeOn(ApiSchedulers.CALLS) : response);
  }

  private LeaseTimeToLiveResponse response(LeaseTimeToLiveRequest request) {
    LeaseTimeToLiveResponse response = LeaseService.known(replica.store(), request);
    if (!replica.isLeader()) {
      throw new EtcdException(EtcdError.NOT_LEADER);
    }
    return response;
  }

  private Deadlines deadlines() {
    return replica.store().leases().deadlines();
  }

  private <T> Mono<T> forward(PeerUrls leader, String path, MessageLite request, Parser<T> parser) {
    return client
        .post(leader, path, request, null, timeout)
        .map(response -> read(parser, response))
        .onErrorMap(
            PeerClient.RefusedException.class,
            refused ->
                refused.status() == 404 ? new EtcdException(EtcdError.LEASE_NOT_FOUND) : refused);
  }

  private static <T> T read(Parser<T> parser, byte[] response) {
    try {
      return parser.parseFrom(response);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse the leader's response", e);
    }
  }
}
