// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.Compare;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.protocol.Messages;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Validates a request before a member proposes it (etcd's v3rpc/key.go). The log contains only
 * valid requests, so they are not validated again when applied. Each check throws an {@link
 * EtcdException} if the request is invalid.
 */
public final class RequestCheck {

  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private RequestCheck() {}

  /**
   * Validates a request of any kind.
   *
   * @param maxOperations the maximum number of comparisons, and of operations per branch, in a
   *     transaction: etcd's {@code --max-txn-ops}, 128 by default
   */
  public static void check(InternalRaftRequest request, int maxOperations) {
    if (request.hasRange()) {
      check(request.getRange());
    } else if (request.hasPut()) {
      check(request.getPut());
    } else if (request.hasDeleteRange()) {
      check(request.getDeleteRange());
    } else if (request.hasTxn()) {
      check(request.getTxn(), maxOperations);
    }
  }

  private static void check(RangeRequest request) {
    checkKey(request.getKey());
    if (request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
        || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
      throw new EtcdException(EtcdError.INVALID_SORT_OPTION);
    }
  }

  private static void check(PutRequest request) {
    checkKey(request.getKey());
    if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
      throw new EtcdException(EtcdError.VALUE_PROVIDED);
    }
    if (request.getIgnoreLease() && request.getLease() != 0) {
      throw new EtcdException(EtcdError.LEASE_PROVIDED);
    }
  }

  private static void check(DeleteRangeRequest request) {
    checkKey(request.getKey());
  }

  /** A transaction must not put a key twice, nor put a key that it deletes. */
  private static void check(TxnRequest request, int maxOperations) {
    checkParts(request, maxOperations, 1);
    Changes.of(request.getSuccessList());
    Changes.of(request.getFailureList());
    checkKeptValues(request, null);
  }

  /** Returns whether a transaction only reads, and so can bypass the log. */
  public static boolean isReadOnly(TxnRequest request) {
    return request.getSuccessList().stream().allMatch(RequestOp::hasRequestRange)
        && request.getFailureList().stream().allMatch(RequestOp::hasRequestRange);
  }

  /** Returns the number of comparisons and operations, including those of nested transactions. */
  public static int size(TxnRequest request) {
    int size = request.getCompareCount();
    for (List<RequestOp> branch : List.of(request.getSuccessList(), request.getFailureList())) {
      for (RequestOp operation : branch) {
        size += 1 + (operation.hasRequestTxn() ? size(operation.getRequestTxn()) : 0);
      }
    }
    return size;
  }

  /** Returns the number of comparisons with a range end, including those of nested transactions. */
  public static int rangeComparisons(TxnRequest request) {
    int count = 0;
    for (Compare compare : request.getCompareList()) {
      count += compare.getRangeEnd().isEmpty() ? 0 : 1;
    }
    for (List<RequestOp> branch : List.of(request.getSuccessList(), request.getFailureList())) {
      for (RequestOp operation : branch) {
        count += operation.hasRequestTxn() ? rangeComparisons(operation.getRequestTxn()) : 0;
      }
    }
    return count;
  }

  private static void checkParts(TxnRequest request, int maxOperations, int depth) {
    int operationCount =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    if (operationCount > maxOperations || depth > Messages.MAX_NESTED_TRANSACTIONS) {
      throw new EtcdException(EtcdError.TOO_MANY_OPS);
    }
    for (Compare compare : request.getCompareList()) {
      checkKey(compare.getKey());
    }
    request
        .getSuccessList()
        .forEach(operation -> check(operation, maxOperations - operationCount, depth));
    request
        .getFailureList()
        .forEach(operation -> check(operation, maxOperations - operationCount, depth));
  }

  private static void check(RequestOp operation, int maxOperations, int depth) {
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> check(operation.getRequestRange());
      case REQUEST_PUT -> check(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> check(operation.getRequestDeleteRange());
      case REQUEST_TXN -> checkParts(operation.getRequestTxn(), maxOperations, depth + 1);
      case REQUEST_NOT_SET -> throw new EtcdException(EtcdError.KEY_NOT_FOUND);
    }
  }

  private static void checkKey(ByteString key) {
    if (key.isEmpty()) {
      throw new EtcdException(EtcdError.EMPTY_KEY);
    }
  }

  /**
   * Rejects a put that keeps the value or lease of a key that the transaction has already deleted.
   * etcd's own check misses deletes with an open range end, and every member then panics.
   *
   * @param deletedFrom the start of the keys that such deletes may have removed so far, or null
   * @return the same after the transaction
   */
  private static @Nullable ByteString checkKeptValues(
      TxnRequest request, @Nullable ByteString deletedFrom) {
    return min(
        checkKeptValues(request.getSuccessList(), deletedFrom),
        checkKeptValues(request.getFailureList(), deletedFrom));
  }

  private static @Nullable ByteString checkKeptValues(
      List<RequestOp> operations, @Nullable ByteString deletedFrom) {
    for (RequestOp operation : operations) {
      PutRequest put = operation.getRequestPut();
      if (operation.hasRequestTxn()) {
        deletedFrom = checkKeptValues(operation.getRequestTxn(), deletedFrom);
      } else if (operation.getRequestDeleteRange().getRangeEnd().equals(ZERO)) {
        deletedFrom = min(deletedFrom, operation.getRequestDeleteRange().getKey());
      } else if ((put.getIgnoreValue() || put.getIgnoreLease())
          && deletedFrom != null
          && ORDER.compare(deletedFrom, put.getKey()) <= 0) {
        throw new EtcdException(EtcdError.DUPLICATE_KEY);
      }
    }
    return deletedFrom;
  }

  private static @Nullable ByteString min(@Nullable ByteString one, @Nullable ByteString other) {
    return one == null || (other != null && ORDER.compare(other, one) < 0) ? other : one;
  }

  /**
   * The puts and deletes of a list of operations, including those of nested transactions. Each step
   * iterates over the smaller of two sets, so a key is handled at most log n times.
   */
  private static final class Changes {

    private NavigableSet<ByteString> puts = new TreeSet<>(ORDER);

    /** Maps the start of each deleted range to its end. The ranges do not overlap. */
    private NavigableMap<ByteString, ByteString> deletes = new TreeMap<>(ORDER);

    /**
     * Follows etcd's order, in which a nested delete does not conflict with earlier nested puts.
     */
    static Changes of(List<RequestOp> operations) {
      Changes all = new Changes();
      for (RequestOp operation : operations) {
        if (operation.hasRequestDeleteRange()) {
          ByteString key = operation.getRequestDeleteRange().getKey();
          ByteString end = operation.getRequestDeleteRange().getRangeEnd();
          // etcd does not treat a zero byte as an open end here, so such a delete covers no keys.
          all.delete(key, end.isEmpty() ? key.concat(ZERO) : end);
        }
      }
      for (RequestOp operation : operations) {
        if (operation.hasRequestTxn()) {
          // Both branches may put a key, since only one is taken.
          Changes either = of(operation.getRequestTxn().getSuccessList());
          either.merge(of(operation.getRequestTxn().getFailureList()));
          rejectIf(all.deletesAny(either.puts) || !all.merge(either));
        }
      }
      for (RequestOp operation : operations) {
        if (operation.hasRequestPut()) {
          ByteString key = operation.getRequestPut().getKey();
          rejectIf(all.isDeleted(key) || !all.puts.add(key));
        }
      }
      return all;
    }

    /** Consumes the other changes, and returns whether no key is put by both. */
    private boolean merge(Changes other) {
      int count = puts.size() + other.puts.size();
      var fewerPuts = other.puts;
      if (puts.size() < other.puts.size()) {
        fewerPuts = puts;
        puts = other.puts;
      }
      puts.addAll(fewerPuts);
      var fewerDeletes = other.deletes;
      if (deletes.size() < other.deletes.size()) {
        fewerDeletes = deletes;
        deletes = other.deletes;
      }
      fewerDeletes.forEach(this::delete);
      return puts.size() == count;
    }

    private void delete(ByteString from, ByteString to) {
      if (ORDER.compare(from, to) >= 0) {
        return;
      }
      for (var last = deletes.floorEntry(to);
          last != null && ORDER.compare(last.getValue(), from) >= 0;
          last = deletes.floorEntry(to)) {
        deletes.remove(last.getKey());
        from = ORDER.compare(last.getKey(), from) < 0 ? last.getKey() : from;
        to = ORDER.compare(last.getValue(), to) > 0 ? last.getValue() : to;
      }
      deletes.put(from, to);
    }

    private boolean isDeleted(ByteString key) {
      var range = deletes.floorEntry(key);
      return range != null && ORDER.compare(key, range.getValue()) < 0;
    }

    private boolean deletesAny(NavigableSet<ByteString> keys) {
      return keys.size() < deletes.size()
          ? keys.stream().anyMatch(this::isDeleted)
          : deletes.entrySet().stream()
              .anyMatch(range -> !keys.subSet(range.getKey(), range.getValue()).isEmpty());
    }

    private static void rejectIf(boolean conflict) {
      if (conflict) {
        throw new EtcdException(EtcdError.DUPLICATE_KEY);
      }
    }
  }
}
