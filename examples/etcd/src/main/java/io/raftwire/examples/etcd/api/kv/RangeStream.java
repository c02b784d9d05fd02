// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.kv;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.RangeStreamResponse;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.Method;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Streams a range in chunks, with backpressure. All chunks are read at the same revision,
 * regardless of concurrent writes; the last one carries the header and the count (etcd's
 * v3_server.go).
 */
final class RangeStream {

  private static final int FIRST_KEYS = 10;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final Method.UnaryHandler<RangeRequest, RangeResponse> range;
  private final int partBytes;

  /**
   * Creates a handler that reads each chunk as a range request.
   *
   * @param partBytes the approximate target size of a chunk
   */
  RangeStream(Method.UnaryHandler<RangeRequest, RangeResponse> range, int partBytes) {
    this.range = range;
    this.partBytes = partBytes;
  }

  /**
   * One chunk of the range.
   *
   * @param header the header of the first chunk
   * @param before the number of keys in earlier chunks
   */
  private record Part(
      RangeRequest request, RangeResponse found, ResponseHeader header, long before) {

    long sent() {
      return before + found.getKvsCount();
    }

    boolean isLast(long limit) {
      return !found.getMore() || sent() >= limit;
    }

    RangeStreamResponse respond(long limit) {
      RangeResponse.Builder builder = found.toBuilder().clearHeader().clearMore().clearCount();
      if (isLast(limit)) {
        builder.setHeader(header).setMore(found.getMore()).setCount(before + found.getCount());
      }
      return RangeStreamResponse.newBuilder().setRangeResponse(builder).build();
    }
  }

  Flux<RangeStreamResponse> respond(Call call, RangeRequest request) {
    check(request);
    long limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    RangeRequest first = request.toBuilder().setLimit(Math.min(limit, FIRST_KEYS)).build();
    return range
        .respond(call, first)
        .map(found -> new Part(first, found, found.getHeader(), 0))
        .expand(part -> part.isLast(limit) ? Mono.empty() : next(call, part, limit))
        .map(part -> part.respond(limit));
  }

  private static void check(RangeRequest request) {
    boolean byKey =
        request.getSortOrder() == RangeRequest.SortOrder.NONE
            || (request.getSortTarget() == RangeRequest.SortTarget.KEY
                && request.getSortOrder() == RangeRequest.SortOrder.ASCEND);
    if (!byKey) {
      throw new GrpcException(
          Status.UNIMPLEMENTED, "RangeStream does not support custom sort orders");
    }
    if (request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0) {
      throw new GrpcException(
          Status.UNIMPLEMENTED, "RangeStream does not support revision filters");
    }
  }

  private Mono<Part> next(Call call, Part last, long limit) {
    RangeRequest.Builder next = last.request().toBuilder().setSerializable(true);
    next.setKey(last.found().getKvs(last.found().getKvsCount() - 1).getKey().concat(ZERO));
    if (next.getRevision() == 0) {
      next.setRevision(last.header().getRevision());
    }
    next.setLimit(Math.min(limit - last.sent(), keysNext(last)));
    return range
        .respond(call, next.build())
        .map(found -> new Part(next.build(), found, last.header(), last.sent()));
  }

  /** Doubles the key limit after a small chunk, and halves it after a large one. */
  private long keysNext(Part last) {
    long keys = last.request().getLimit();
    int bytes = last.found().getSerializedSize();
    if (bytes < partBytes / 2) {
      return keys * 2;
    }
    return bytes > partBytes * 2L ? Math.max(1, keys / 2) : keys;
  }
}
