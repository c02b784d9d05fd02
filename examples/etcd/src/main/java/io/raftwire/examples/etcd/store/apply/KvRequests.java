// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutResponse;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.etcdserverpb.ResponseOp;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.etcdserverpb.TxnResponse;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.store.lease.Leases;
import io.raftwire.examples.etcd.store.mvcc.CompactedException;
import io.raftwire.examples.etcd.store.mvcc.Footprint;
import io.raftwire.examples.etcd.store.mvcc.FutureRevisionException;
import io.raftwire.examples.etcd.store.mvcc.KvRead;
import io.raftwire.examples.etcd.store.mvcc.KvStore;
import io.raftwire.examples.etcd.store.mvcc.KvWrite;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Applies puts, deletes and transactions (etcd's etcdserver/txn). All validation happens before the
 * first change.
 */
final class KvRequests {

  private final KvStore store;
  private final Leases leases;

  KvRequests(KvStore store, Leases leases) {
    this.store = store;
    this.leases = leases;
  }

  PutResponse put(PutRequest request, ResponseBudget budget) {
    check(store, request);
    return write(transaction -> put(transaction, request, budget));
  }

  DeleteRangeResponse delete(DeleteRangeRequest request, ResponseBudget budget) {
    return write(transaction -> delete(transaction, request, budget));
  }

  TxnResponse transact(TxnRequest request, ResponseBudget budget) {
    Branch branch = store.read(state -> Branch.of(request, state));
    check(branch);
    return write(
        transaction -> run(transaction, branch, budget).setHeader(header(transaction)).build());
  }

  RangeResponse range(RangeRequest request, ResponseBudget budget) {
    return store.read(state -> range(state, request, budget));
  }

  private <T> T write(Function<KvWrite, T> work) {
    try (KvWrite transaction = store.write()) {
      return work.apply(transaction);
    }
  }

  /** Runs a read-only transaction locally, bypassing the log. Thread-safe. */
  TxnResponse read(TxnRequest request, LongConsumer memory) {
    return store.read(
        state -> {
          Branch branch = Branch.of(request, state);
          check(branch);
          return run(state, branch, new ResponseBudget(memory)).setHeader(header(state)).build();
        });
  }

  private void check(Branch branch) {
    Iterator<Branch> nested = branch.nested().iterator();
    for (RequestOp operation : branch.operations()) {
      if (operation.hasRequestRange()) {
        check(operation.getRequestRange());
      } else if (operation.hasRequestPut()) {
        check(store, operation.getRequestPut());
      } else if (operation.hasRequestTxn()) {
        check(nested.next());
      }
    }
  }

  private void check(RangeRequest request) {
    if (request.getRevision() > store.revision()) {
      throw new FutureRevisionException();
    }
    if (request.getRevision() != 0 && request.getRevision() < store.compactRevision()) {
      throw new CompactedException(store.compactRevision());
    }
  }

  private void check(KvRead state, PutRequest request) {
    if (request.getLease() != 0 && !leases.exists(request.getLease())) {
      throw new EtcdException(EtcdError.LEASE_NOT_FOUND);
    }
    if ((request.getIgnoreValue() || request.getIgnoreLease())
        && !exists(state, request.getKey())) {
      throw new EtcdException(EtcdError.KEY_NOT_FOUND);
    }
  }

  private static boolean exists(KvRead state, ByteString key) {
    KvRead.Options count = new KvRead.Options(0, 0, KvRead.Projection.COUNT);
    return state.range(key, ByteString.EMPTY, count).count() > 0;
  }

  private static TxnResponse.Builder run(KvRead state, Branch branch, ResponseBudget budget) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(branch.succeeded());
    Iterator<Branch> nested = branch.nested().iterator();
    for (RequestOp operation : branch.operations()) {
      ResponseOp.Builder result = ResponseOp.newBuilder();
      if (operation.hasRequestRange()) {
        result.setResponseRange(range(state, operation.getRequestRange(), budget));
      } else if (operation.hasRequestTxn()) {
        // Only the outermost header has a revision.
        result.setResponseTxn(
            run(state, nested.next(), budget).setHeader(ResponseHeader.getDefaultInstance()));
      } else if (operation.hasRequestPut()) {
        result.setResponsePut(put(writable(state), operation.getRequestPut(), budget));
      } else if (operation.hasRequestDeleteRange()) {
        result.setResponseDeleteRange(
            delete(writable(state), operation.getRequestDeleteRange(), budget));
      }
      budget.spend(
          memory -> {
            memory.accept(Footprint.MESSAGE_BYTES);
            response.addResponses(result);
          });
    }
    return response;
  }

  private static RangeResponse range(KvRead state, RangeRequest request, ResponseBudget budget) {
    RangeResponse[] response = {RangeResponse.getDefaultInstance()};
    budget.spend(memory -> response[0] = RangeRead.execute(state, request, memory));
    return response[0];
  }

  /** Returns the current keys of a range, for {@code prev_kv}. */
  private static List<KeyValue> previous(
      KvRead state, ByteString key, ByteString end, ResponseBudget budget) {
    return range(state, RangeRequest.newBuilder().setKey(key).setRangeEnd(end).build(), budget)
        .getKvsList();
  }

  private static KvWrite writable(KvRead state) {
    if (state instanceof KvWrite transaction) {
      return transaction;
    }
    throw new IllegalArgumentException("A transaction with writes must go through the log");
  }

  private static PutResponse put(KvWrite transaction, PutRequest request, ResponseBudget budget) {
    PutResponse.Builder response = PutResponse.newBuilder();
    ByteString value = request.getValue();
    long lease = request.getLease();
    if (request.getPrevKv()) {
      previous(transaction, request.getKey(), ByteString.EMPTY, budget)
          .forEach(response::setPrevKv);
    }
    if (request.getIgnoreValue() || request.getIgnoreLease()) {
      KeyValue before = transaction.get(request.getKey());
      // Null if this transaction has deleted the key. etcd's members crash in that case.
      before = before == null ? KeyValue.getDefaultInstance() : before;
      value = request.getIgnoreValue() ? before.getValue() : value;
      lease = request.getIgnoreLease() ? before.getLease() : lease;
    }
    transaction.put(request.getKey(), value, lease);
    return response.setHeader(header(transaction)).build();
  }

  private static DeleteRangeResponse delete(
      KvWrite transaction, DeleteRangeRequest request, ResponseBudget budget) {
    ByteString key = request.getKey();
    ByteString end = request.getRangeEnd();
    DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
    if (request.getPrevKv()) {
      response.addAllPrevKvs(previous(transaction, key, end, budget));
    }
    response.setDeleted(transaction.deleteRange(key, end));
    return response.setHeader(header(transaction)).build();
  }

  private static ResponseHeader header(KvRead state) {
    return ResponseHeader.newBuilder().setRevision(state.revision()).build();
  }
}
