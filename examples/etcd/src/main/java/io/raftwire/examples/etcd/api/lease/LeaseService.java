// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.lease;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.etcdserverpb.LeaseLeasesRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseLeasesResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.auth.Access;
import io.raftwire.examples.etcd.store.auth.Caller;
import io.raftwire.examples.etcd.store.lease.LeaseInfo;
import java.util.List;
import reactor.core.publisher.Mono;

/** Serves the read-only lease requests (etcd's v3rpc/lease.go). */
public final class LeaseService {

  private final ApiContext context;
  private final Operations operations;

  public LeaseService(ApiContext context, Operations operations) {
    this.context = context;
    this.operations = operations;
  }

  public Mono<LeaseTimeToLiveResponse> timeToLive(Call call, LeaseTimeToLiveRequest request) {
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
      checkKeys(store, caller, request.getID());
    }
    return true;
  }

  static boolean isNotFound(Throwable error) {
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
        .addAllKeys(request.getKeys() ? lease.keys() : List.of())
        .build();
  }

  /** Inspecting a lease requires read permission for all its keys. */
  private static void checkKeys(EtcdStore store, Caller caller, long lease) {
    Access access = store.auth().access();
    if (!access.isAdmin(caller)) {
      store.leases().keys(lease).forEach(key -> access.checkRead(caller, key, ByteString.EMPTY));
    }
  }

  public Mono<LeaseLeasesResponse> all(Call call, LeaseLeasesRequest request) {
    return context.read(
        false,
        store -> {
          Caller caller = context.caller(call);
          store.auth().access().checkAuthenticated(caller);
          LeaseLeasesResponse.Builder response =
              LeaseLeasesResponse.newBuilder().setHeader(context.header());
          for (long lease : store.leases().deadlines().ids()) {
            checkKeys(store, caller, lease);
            response.addLeasesBuilder().setID(lease);
          }
          return response.build();
        });
  }
}
