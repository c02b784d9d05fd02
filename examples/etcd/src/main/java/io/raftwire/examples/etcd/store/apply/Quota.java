// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.store.backend.Backend;
import java.util.List;

/**
 * Estimates how much a request adds to the backend (etcd's storage/quota.go). A member checks the
 * quota before it proposes a request, and proposes a NOSPACE alarm instead if the request does not
 * fit.
 */
public final class Quota {

  private static final int LEASE = 64;
  private static final int KEY = 256;

  private Quota() {}

  /**
   * Returns whether a request fits within the quota. Requests that add nothing always fit. Free
   * pages count as available, since SQLite reuses them; bbolt's often stay unused, so etcd requires
   * a defragmentation first.
   */
  public static boolean fits(InternalRaftRequest request, Backend.Size size, long maxBytes) {
    long bytes = bytes(request, true);
    return bytes == 0 || size.inUse() + bytes < maxBytes;
  }

  /**
   * Returns whether a request fits within a limit on the heap use of keys and leases. Requests that
   * add nothing always fit.
   */
  public static boolean fitsHeap(InternalRaftRequest request, EtcdStore store, long maxBytes) {
    return store.keys().footprint() + store.leases().footprint() < maxBytes
        || bytes(request, true) == 0;
  }

  /**
   * Returns the number of bytes that a request may add; 0 if it adds nothing.
   *
   * @param nested whether nested transactions count
   */
  static long bytes(InternalRaftRequest request, boolean nested) {
    if (request.hasPut()) {
      return bytes(request.getPut());
    }
    if (request.hasTxn()) {
      return bytes(request.getTxn(), nested);
    }
    return request.hasLeaseGrant() ? LEASE : 0;
  }

  private static long bytes(PutRequest put) {
    return (long) KEY + put.getKey().size() + put.getValue().size();
  }

  private static long bytes(TxnRequest transaction, boolean nested) {
    return Math.max(
        bytes(transaction.getSuccessList(), nested), bytes(transaction.getFailureList(), nested));
  }

  private static long bytes(List<RequestOp> operations, boolean nested) {
    long sum = 0;
    for (RequestOp operation : operations) {
      if (operation.hasRequestPut()) {
        sum += bytes(operation.getRequestPut());
      } else if (operation.hasRequestTxn() && nested) {
        sum += bytes(operation.getRequestTxn(), true);
      }
    }
    return sum;
  }
}
