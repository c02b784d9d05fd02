// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.Compare;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.store.mvcc.Footprint;
import io.raftwire.examples.etcd.store.mvcc.KvRead;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The branch that a transaction takes, including the branches of its nested transactions. All
 * comparisons are evaluated before any change is made (etcd's txn/txn.go).
 *
 * @param nested one branch per nested transaction, in the order of the operations
 */
record Branch(boolean succeeded, List<RequestOp> operations, List<Branch> nested) {

  static Branch of(TxnRequest request, KvRead state) {
    return of(request, state, bytes -> {});
  }

  /** Reports the work to {@code cost}, roughly in bytes read. It may throw to abort. */
  static Branch of(TxnRequest request, KvRead state, LongConsumer cost) {
    boolean succeeded =
        request.getCompareList().stream().allMatch(compare -> holds(compare, state, cost));
    List<RequestOp> operations = succeeded ? request.getSuccessList() : request.getFailureList();
    List<Branch> nested =
        operations.stream()
            .filter(RequestOp::hasRequestTxn)
            .map(operation -> of(operation.getRequestTxn(), state, cost))
            .toList();
    return new Branch(succeeded, operations, nested);
  }

  /** Returns whether the comparison holds for all keys in its range. */
  private static boolean holds(Compare compare, KvRead state, LongConsumer cost) {
    boolean byValue = compare.getTarget() == Compare.CompareTarget.VALUE;
    KvRead.Options options =
        new KvRead.Options(0, 0, byValue ? KvRead.Projection.VALUES : KvRead.Projection.KEYS);
    boolean[] all = {true};
    long count =
        state.scan(
            compare.getKey(),
            compare.getRangeEnd(),
            options,
            keyValue -> {
              cost.accept(keyValue.getValue().size());
              all[0] = holds(compare, keyValue);
              return all[0];
            });
    cost.accept(count * Footprint.MESSAGE_BYTES);
    // A missing key has revision and version 0, but no value, not even an empty one.
    return count > 0 ? all[0] : !byValue && holds(compare, KeyValue.getDefaultInstance());
  }

  private static boolean holds(Compare compare, KeyValue keyValue) {
    int order =
        switch (compare.getTarget()) {
          case VALUE ->
              ByteString.unsignedLexicographicalComparator()
                  .compare(keyValue.getValue(), compare.getValue());
          case CREATE -> Long.compare(keyValue.getCreateRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(keyValue.getModRevision(), compare.getModRevision());
          case VERSION -> Long.compare(keyValue.getVersion(), compare.getVersion());
          case LEASE -> Long.compare(keyValue.getLease(), compare.getLease());
          case UNRECOGNIZED -> 0;
        };
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case UNRECOGNIZED -> true;
    };
  }
}
