// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.lease;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ApiSchedulers;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.RequestProposer;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveResponse;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.store.auth.Access;
import io.raftwire.examples.etcd.store.auth.Caller;
import io.raftwire.examples.etcd.store.lease.Leases;
import java.util.concurrent.ThreadLocalRandom;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Grants leases and renews them (etcd's v3rpc/lease.go). */
public final class LeaseCalls {

  private static final int MAX_INLINE_KEYS = 100;

  private final ApiContext context;
  private final Operations operations;
  private final RequestProposer proposer;

  public LeaseCalls(ApiContext context, Operations operations, RequestProposer proposer) {
    this.context = context;
    this.operations = operations;
    this.proposer = proposer;
  }

  /** Grants a lease, generating an ID if the client did not supply one. */
  public Mono<LeaseGrantResponse> grant(Call call, LeaseGrantRequest request) {
    long id =
        request.getID() == 0
            ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)
            : request.getID();
    return proposer
        .propose(
            call, InternalRaftRequest.newBuilder().setLeaseGrant(request.toBuilder().setID(id)))
        .cast(LeaseGrantResponse.class);
  }

  /** Processes renewals sequentially, as the client consumes the responses. */
  public Flux<LeaseKeepAliveResponse> keepAlive(Call call, Flux<LeaseKeepAliveRequest> requests) {
    return requests.concatMap(request -> renew(call, request.getID()), 1);
  }

  private Mono<LeaseKeepAliveResponse> renew(Call call, long lease) {
    return Mono.defer(
        () -> {
          // Build the header before renewing. Otherwise a client could consider the lease alive at
          // a revision at which it was already revoked.
          ResponseHeader header = context.header();
          return checkKeys(context.caller(call), lease)
              .then(Mono.defer(() -> operations.renew(lease)))
              .onErrorReturn(LeaseService::isNotFound, 0L)
              .map(
                  ttl ->
                      LeaseKeepAliveResponse.newBuilder()
                          .setHeader(header)
                          .setID(lease)
                          .setTTL(ttl)
                          .build());
        });
  }

  /**
   * Renewing a lease requires write permission for all its keys. They may be too many to check on
   * an event loop.
   */
  private Mono<Void> checkKeys(Caller caller, long lease) {
    Access access = context.host().store().auth().access();
    access.checkAuthenticated(caller);
    if (access.isAdmin(caller)) {
      return Mono.empty();
    }
    Leases leases = context.host().store().leases();
    Mono<Void> check =
        Mono.fromRunnable(
            () ->
                leases
                    .keys(lease)
                    .forEach(key -> access.checkWrite(caller, key, ByteString.EMPTY)));
    return leases.keyCount(lease) <= MAX_INLINE_KEYS
        ? check
        : check.subscribeOn(ApiSchedulers.LEASE_KEYS);
  }
}
