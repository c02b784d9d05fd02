// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ApiSchedulers;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.RequestProposer;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseLeasesRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseLeasesResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseRevokeRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.etcdserverpb.Rpc;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Service;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.auth.Access;
import io.raftwire.examples.etcd.store.auth.Caller;
import io.raftwire.examples.etcd.store.lease.LeaseInfo;
import io.raftwire.examples.etcd.store.lease.Leases;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The Lease service (etcd's v3rpc/lease.go). */
public final class LeaseService {

  private static final int MAX_INLINE_KEYS = 100;

  private final ApiContext context;
  private final Operations operations;
  private final RequestProposer proposer;

  /** Creates the service of one member. */
  public LeaseService(ApiContext context, Operations operations) {
    this.context = context;
    this.operations = operations;
    this.proposer = new RequestProposer(context, operations);
  }

  /** Returns the methods of the service. */
  public List<Method<?, ?>> methods() {
    return new Service(Rpc.getDescriptor(), "Lease", "/v3/")
        .unary("LeaseGrant", this::grant, "lease/grant")
        .unary("LeaseRevoke", this::revoke, "lease/revoke", "kv/lease/revoke")
        .bidiStreaming("LeaseKeepAlive", this::keepAlive, "lease/keepalive")
        .unary("LeaseTimeToLive", this::timeToLive, "lease/timetolive", "kv/lease/timetolive")
        .unary("LeaseLeases", this::leases, "lease/leases", "kv/lease/leases")
        .methods();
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

  private Mono<Message> revoke(Call call, LeaseRevokeRequest request) {
    return proposer.propose(call, InternalRaftRequest.newBuilder().setLeaseRevoke(request));
  }

  /** Processes renewals sequentially, as the client consumes the responses. */
  private Flux<LeaseKeepAliveResponse> keepAlive(Call call, Flux<LeaseKeepAliveRequest> requests) {
    return requests.concatMap(request -> renew(call, request.getID()), 1);
  }

  private Mono<LeaseKeepAliveResponse> renew(Call call, long lease) {
    return Mono.defer(
        () -> {
          // Build the header before renewing. Otherwise a client could consider the lease alive at
          // a revision at which it was already revoked.
          ResponseHeader header = context.header();
          return checkWritable(context.caller(call), lease)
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
  private Mono<Void> checkWritable(Caller caller, long lease) {
    Access access = context.member().store().auth().access();
    access.checkAuthenticated(caller);
    if (access.isAdmin(caller)) {
      return Mono.empty();
    }
    Leases leases = context.member().store().leases();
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

  private Mono<LeaseTimeToLiveResponse> timeToLive(Call call, LeaseTimeToLiveRequest request) {
    LeaseTimeToLiveResponse none =
        LeaseTimeToLiveResponse.newBuilder().setID(request.getID()).setTTL(-1).build();
    return context
        .read(false, store -> check(store, context.caller(call), request))
        .then(Mono.defer(() -> operations.timeToLive(request)))
        .onErrorReturn(LeaseService::isNotFound, none)
        .map(response -> response.toBuilder().setHeader(context.header()).build());
  }

  private static boolean check(EtcdStore store, Caller caller, LeaseTimeToLiveRequest request) {
    store.auth().access().checkAuthenticated(caller);
    if (request.getKeys()) {
      checkReadable(store, caller, request.getID());
    }
    return true;
  }

  private static boolean isNotFound(Throwable error) {
    return error instanceof EtcdException known && known.error() == EtcdError.LEASE_NOT_FOUND;
  }

  /**
   * Returns the TTL of a lease according to the given store.
   *
   * @throws EtcdException if the lease does not exist
   */
  public static LeaseTimeToLiveResponse known(EtcdStore store, LeaseTimeToLiveRequest request) {
    LeaseInfo lease = store.leases().deadlines().get(request.getID());
    if (lease == null) {
      throw new EtcdException(EtcdError.LEASE_NOT_FOUND);
    }
    return LeaseTimeToLiveResponse.newBuilder()
        // An etcd follower that forwarded the request panics if the response has no header.
        .setHeader(ResponseHeader.getDefaultInstance())
        .setID(lease.id())
        .setTTL(lease.left())
        .setGrantedTTL(lease.ttl())
        .addAllKeys(request.getKeys() ? store.leases().keys(lease.id()) : List.of())
        .build();
  }

  /** Inspecting a lease requires read permission for all its keys. */
  private static void checkReadable(EtcdStore store, Caller caller, long lease) {
    Access access = store.auth().access();
    if (!access.isAdmin(caller)) {
      store.leases().keys(lease).forEach(key -> access.checkRead(caller, key, ByteString.EMPTY));
    }
  }

  private Mono<LeaseLeasesResponse> leases(Call call, LeaseLeasesRequest request) {
    return context.read(
        false,
        store -> {
          Caller caller = context.caller(call);
          store.auth().access().checkAuthenticated(caller);
          LeaseLeasesResponse.Builder response =
              LeaseLeasesResponse.newBuilder().setHeader(context.header());
          for (long lease : store.leases().deadlines().ids()) {
            checkReadable(store, caller, lease);
            response.addLeasesBuilder().setID(lease);
          }
          return response.build();
        });
  }
}
