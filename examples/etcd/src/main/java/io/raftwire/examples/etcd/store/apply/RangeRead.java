// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest.SortOrder;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest.SortTarget;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.protocol.GoSort;
import io.raftwire.examples.etcd.store.mvcc.Footprint;
import io.raftwire.examples.etcd.store.mvcc.KvRead;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;

/** Executes range requests, including filtering and sorting (etcd's txn/range.go). */
final class RangeRead {

  /** The size from which keys that can no longer be within the limit are dropped. */
  private static final long PRUNE_BYTES = 2 << 20;

  private final RangeRequest request;
  private final LongConsumer memory;
  private final List<KeyValue> found = new ArrayList<>();
  private long bytes;

  private RangeRead(RangeRequest request, LongConsumer memory) {
    this.request = request;
    this.memory = memory;
  }

  /**
   * Reads a range, in memory proportional to the response rather than to the range.
   *
   * @param memory receives each change in the bytes held; may throw to abort the read
   */
  static RangeResponse execute(KvRead state, RangeRequest request, LongConsumer memory) {
    // Fetch one extra key to find out whether there are more.
    long limit = request.getLimit() > 0 && !needsAll(request) ? request.getLimit() + 1 : 0;
    RangeRead read = new RangeRead(request, memory);
    long count =
        state.scan(
            request.getKey(),
            request.getRangeEnd(),
            new KvRead.Options(request.getRevision(), limit, wanted(request)),
            read::add);
    read.sort();
    List<KeyValue> wanted = read.found;
    boolean more = request.getLimit() > 0 && wanted.size() > request.getLimit();
    RangeResponse.Builder response =
        RangeResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(state.revision()))
            .setCount(count)
            .setMore(more);
    for (KeyValue keyValue : more ? wanted.subList(0, (int) request.getLimit()) : wanted) {
      response.addKvs(request.getKeysOnly() ? withoutValue(keyValue, request) : keyValue);
    }
    return response.build();
  }

  /** Unless it sorts by value, etcd 3.7 reads only its index, which has no leases. */
  private static KeyValue withoutValue(KeyValue keyValue, RangeRequest request) {
    long lease = request.getSortTarget() == SortTarget.VALUE ? keyValue.getLease() : 0;
    return keyValue.getValue().isEmpty() && keyValue.getLease() == lease
        ? keyValue
        : keyValue.toBuilder().clearValue().setLease(lease).build();
  }

  private static KvRead.Projection wanted(RangeRequest request) {
    if (request.getCountOnly()) {
      return KvRead.Projection.COUNT;
    }
    return request.getKeysOnly() && request.getSortTarget() != SortTarget.VALUE
        ? KvRead.Projection.KEYS
        : KvRead.Projection.VALUES;
  }

  /** Returns whether the whole range must be read before the limit can be applied. */
  private static boolean needsAll(RangeRequest request) {
    boolean inKeyOrder =
        request.getSortOrder() == SortOrder.NONE
            || (request.getSortTarget() == SortTarget.KEY
                && request.getSortOrder() == SortOrder.ASCEND);
    return !inKeyOrder
        || request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  private boolean add(KeyValue keyValue) {
    if (isWithin(
            keyValue.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
        && isWithin(
            keyValue.getCreateRevision(),
            request.getMinCreateRevision(),
            request.getMaxCreateRevision())) {
      hold(Footprint.of(keyValue));
      found.add(keyValue);
      if (bytes > PRUNE_BYTES && request.getLimit() > 0 && found.size() / 2 > request.getLimit()) {
        sort();
        List<KeyValue> excess = found.subList((int) request.getLimit() + 1, found.size());
        hold(-excess.stream().mapToLong(Footprint::of).sum());
        excess.clear();
      }
    }
    return true;
  }

  private void hold(long more) {
    bytes += more;
    memory.accept(more);
  }

  private void sort() {
    if (needsAll(request) || request.getSortTarget() != SortTarget.KEY) {
      Comparator<KeyValue> order = order(request.getSortTarget());
      GoSort.sort(found, request.getSortOrder() == SortOrder.DESCEND ? order.reversed() : order);
    }
  }

  /** A bound of 0 means unbounded. */
  private static boolean isWithin(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  private static Comparator<KeyValue> order(SortTarget target) {
    Comparator<ByteString> bytes = ByteString.unsignedLexicographicalComparator();
    return switch (target) {
      case KEY, UNRECOGNIZED -> Comparator.comparing(KeyValue::getKey, bytes);
      case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
      case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
      case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
      case VALUE -> Comparator.comparing(KeyValue::getValue, bytes);
    };
  }
}
