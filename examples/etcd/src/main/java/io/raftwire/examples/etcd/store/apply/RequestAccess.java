// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.AlarmRequest;
import io.raftwire.examples.etcd.etcdserverpb.Compare;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.protocol.Quirk;
import io.raftwire.examples.etcd.store.auth.Access;
import io.raftwire.examples.etcd.store.auth.Caller;
import io.raftwire.examples.etcd.store.lease.Leases;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks the permissions that a request needs (etcd's apply/auth.go). Each check throws an {@link
 * EtcdException} if a permission is missing.
 */
final class RequestAccess {

  /** Names are keys in bbolt. etcd panics on a longer one, and a snapshot cannot hold it. */
  private static final int MAX_NAME_BYTES = 32_768;

  private final Access access;
  private final Leases leases;
  private final Set<Quirk> quirks;

  RequestAccess(Access access, Leases leases, Set<Quirk> quirks) {
    this.access = access;
    this.leases = leases;
    this.quirks = quirks;
  }

  /** Runs the checks that precede a proposal and are not repeated when the request is applied. */
  void checkProposal(Caller caller, InternalRaftRequest request) {
    boolean asksForAlarms =
        request.hasAlarm() && request.getAlarm().getAction() == AlarmRequest.AlarmAction.GET;
    if (request.hasLeaseGrant() || request.hasLeaseRevoke() || asksForAlarms) {
      access.checkAuthenticated(caller);
    } else if (request.hasCompaction() || request.hasAlarm()) {
      access.checkAdmin(caller);
    } else if (request.getAuthUserAdd().getNameBytes().size() > MAX_NAME_BYTES
        || request.getAuthRoleAdd().getNameBytes().size() > MAX_NAME_BYTES) {
      access.checkAdmin(caller);
      throw new EtcdException(EtcdError.NAME_TOO_LONG);
    }
  }

  void check(Caller caller, RangeRequest request) {
    access.checkRead(caller, request.getKey(), request.getRangeEnd());
  }

  void check(Caller caller, PutRequest request) {
    check(caller, request, new HashSet<>());
  }

  /** A lease in {@code checked} is not checked again, since it may have many keys. */
  private void check(Caller caller, PutRequest request, Set<Long> checked) {
    access.checkWrite(caller, request.getKey(), ByteString.EMPTY);
    if (request.getLease() != 0 && checked.add(request.getLease())) {
      checkLease(caller, request.getLease());
    }
    if (request.getPrevKv()) {
      access.checkRead(caller, request.getKey(), ByteString.EMPTY);
    }
  }

  void check(Caller caller, DeleteRangeRequest request) {
    access.checkWrite(caller, request.getKey(), request.getRangeEnd());
    if (request.getPrevKv()) {
      access.checkRead(caller, request.getKey(), request.getRangeEnd());
    }
  }

  /** Checks both branches, regardless of which one is taken. */
  void check(Caller caller, TxnRequest request) {
    check(caller, request, new HashSet<>());
  }

  private void check(Caller caller, TxnRequest request, Set<Long> checked) {
    for (Compare compare : request.getCompareList()) {
      access.checkRead(caller, compare.getKey(), compare.getRangeEnd());
    }
    check(caller, request.getSuccessList(), checked);
    check(caller, request.getFailureList(), checked);
  }

  private void check(Caller caller, List<RequestOp> operations, Set<Long> checked) {
    for (RequestOp operation : operations) {
      if (operation.hasRequestRange()) {
        check(caller, operation.getRequestRange());
      } else if (operation.hasRequestPut()) {
        checkPutInTransaction(caller, operation.getRequestPut(), checked);
      } else if (operation.hasRequestDeleteRange()) {
        check(caller, operation.getRequestDeleteRange());
      } else if (operation.hasRequestTxn()
          && !quirks.contains(Quirk.NO_CHECKS_OF_NESTED_TRANSACTIONS)) {
        check(caller, operation.getRequestTxn(), checked);
      }
    }
  }

  private void checkPutInTransaction(Caller caller, PutRequest request, Set<Long> checked) {
    if (quirks.contains(Quirk.HALF_CHECKS_OF_PUTS_IN_TRANSACTIONS)) {
      access.checkWrite(caller, request.getKey(), ByteString.EMPTY);
    } else {
      check(caller, request, checked);
    }
  }

  /**
   * Revoking a lease deletes its keys, so using or revoking it requires write permission for all of
   * them.
   */
  void checkLease(Caller caller, long lease) {
    if (quirks.contains(Quirk.NO_OLD_REQUESTS_FOR_LEASES) || !access.isAdmin(caller)) {
      leases.keys(lease).forEach(key -> access.checkWrite(caller, key, ByteString.EMPTY));
    }
  }
}
