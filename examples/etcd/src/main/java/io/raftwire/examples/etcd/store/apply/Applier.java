// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.CompactionResponse;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseCheckpoint;
import io.raftwire.examples.etcd.etcdserverpb.LeaseCheckpointResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseRevokeResponse;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.membershippb.ClusterMemberAttrSetRequest;
import io.raftwire.examples.etcd.protocol.Quirk;
import io.raftwire.examples.etcd.store.auth.Auth;
import io.raftwire.examples.etcd.store.auth.Caller;
import io.raftwire.examples.etcd.store.lease.Leases;
import io.raftwire.examples.etcd.store.membership.Members;
import io.raftwire.examples.etcd.store.mvcc.KvStore;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the requests in the log (etcd's etcdserver/apply). A request is checked against the
 * alarms, then against the permissions, and finally by the store.
 */
final class Applier {

  private final KvStore store;
  private final Leases leases;
  private final Members members;
  private final Alarms alarms;
  private final KvRequests keys;
  private final RequestAccess access;
  private final AuthRequests auth;
  private final Set<Quirk> quirks;

  Applier(
      KvStore store,
      Leases leases,
      Auth auth,
      Members members,
      Alarms alarms,
      RequestAccess access,
      Set<Quirk> quirks) {
    this.store = store;
    this.leases = leases;
    this.members = members;
    this.alarms = alarms;
    this.access = access;
    this.quirks = quirks;
    this.keys = new KvRequests(store, leases);
    this.auth = new AuthRequests(auth);
  }

  /**
   * Applies a request.
   *
   * @return the response, or null if the request has none
   */
  @Nullable Message apply(InternalRaftRequest request, long index, ResponseBudget budget) {
    alarms.check(request);
    Caller caller =
        new Caller(
            request.getHeader().getUsernameBytes(),
            request.getHeader().getAuthRevision(),
            quirks.contains(Quirk.NO_CHECKS_DURING_ALARMS)
                && !alarms.get(AlarmType.NONE).isEmpty());
    Message response = keys(request, caller, budget);
    if (response != null) {
      return response;
    }
    response = maintenance(request);
    if (response == null) {
      response = leases(request, caller);
    }
    if (response == null) {
      response = auth.apply(request, caller, index);
    }
    if (response == null) {
      cluster(request);
      return null;
    }
    return withRevision(response);
  }

  /** Sets the revision in the header, unless the response already has one. */
  private Message withRevision(Message response) {
    var header = response.getDescriptorForType().findFieldByName("header");
    if (response.hasField(header)) {
      return response;
    }
    ResponseHeader revision = ResponseHeader.newBuilder().setRevision(store.revision()).build();
    return response.toBuilder().setField(header, revision).build();
  }

  private @Nullable Message keys(
      InternalRaftRequest request, Caller caller, ResponseBudget budget) {
    if (request.hasPut()) {
      access.check(caller, request.getPut());
      return keys.put(request.getPut(), budget);
    }
    if (request.hasTxn()) {
      TxnRequest transaction =
          quirks.contains(Quirk.NO_RANGES_IN_TRANSACTIONS_OF_OTHERS)
              ? withoutRanges(request.getTxn())
              : request.getTxn();
      access.check(caller, transaction);
      return keys.transact(transaction, budget);
    }
    if (request.hasDeleteRange()) {
      access.check(caller, request.getDeleteRange());
      return keys.delete(request.getDeleteRange(), budget);
    }
    if (request.hasRange()) {
      access.check(caller, request.getRange());
      return keys.range(request.getRange(), budget);
    }
    return null;
  }

  private @Nullable Message maintenance(InternalRaftRequest request) {
    if (request.hasCompaction()) {
      store.compact(request.getCompaction().getRevision());
      return CompactionResponse.getDefaultInstance();
    }
    return request.hasAlarm() ? alarms.apply(request.getAlarm()) : null;
  }

  /** Removes the top-level range operations. Those in nested transactions are kept, as in etcd. */
  private static TxnRequest withoutRanges(TxnRequest request) {
    return request.toBuilder()
        .clearSuccess()
        .addAllSuccess(withoutRanges(request.getSuccessList()))
        .clearFailure()
        .addAllFailure(withoutRanges(request.getFailureList()))
        .build();
  }

  private static List<RequestOp> withoutRanges(List<RequestOp> operations) {
    return operations.stream().filter(operation -> !operation.hasRequestRange()).toList();
  }

  private @Nullable Message leases(InternalRaftRequest request, Caller caller) {
    if (request.hasLeaseGrant()) {
      LeaseGrantRequest grant = request.getLeaseGrant();
      long ttl = leases.grant(grant.getID(), grant.getTTL());
      return LeaseGrantResponse.newBuilder().setID(grant.getID()).setTTL(ttl).build();
    }
    if (request.hasLeaseRevoke()) {
      access.checkLease(caller, request.getLeaseRevoke().getID());
      leases.revoke(request.getLeaseRevoke().getID(), store::write);
      return LeaseRevokeResponse.getDefaultInstance();
    }
    if (request.hasLeaseCheckpoint()) {
      boolean durable = members.haveVersion(3, 6);
      for (LeaseCheckpoint one : request.getLeaseCheckpoint().getCheckpointsList()) {
        leases.checkpoint(one.getID(), one.getRemainingTTL(), durable);
      }
      return LeaseCheckpointResponse.getDefaultInstance();
    }
    return null;
  }

  private void cluster(InternalRaftRequest request) {
    if (request.hasClusterVersionSet()) {
      members.setVersion(request.getClusterVersionSet().getVer());
    } else if (request.hasClusterMemberAttrSet()) {
      ClusterMemberAttrSetRequest member = request.getClusterMemberAttrSet();
      members.setAttributes(
          member.getMemberID(),
          member.getMemberAttributes().getName(),
          member.getMemberAttributes().getClientUrlsList());
    } else if (request.hasDowngradeInfoSet()) {
      members.setDowngrade(
          request.getDowngradeInfoSet().getEnabled(), request.getDowngradeInfoSet().getVer());
    } else if (!request.hasDowngradeVersionTest()) {
      throw new IllegalStateException("Unknown request type: " + request);
    }
  }
}
