// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.concurrency;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.api.kv.KvService;
import io.raftwire.examples.etcd.api.lease.LeaseService;
import io.raftwire.examples.etcd.api.watch.WatchService;
import io.raftwire.examples.etcd.etcdserverpb.Compare;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.etcdserverpb.TxnResponse;
import io.raftwire.examples.etcd.etcdserverpb.WatchCreateRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchResponse;
import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.GrpcException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The wait queues that back locks and elections. Each waiter owns a key under a common prefix,
 * attached to its lease, and the oldest key is the head of the queue. etcd's client libraries
 * implement the same protocol on the client side, and so share these queues.
 */
public final class WaitQueues {

  /** The TTL in seconds of the lease granted to a client that supplies none. */
  private static final long TTL = 60;

  private final KvService keys;
  private final LeaseService leases;
  private final WatchService watches;

  /** The keys that calls on this member are waiting with. Guarded by itself. */
  private final Map<ByteString, Claim> claims = new HashMap<>();

  /** Creates the queues of one member, which use its other services on behalf of their callers. */
  public WaitQueues(KvService keys, LeaseService leases, WatchService watches) {
    this.keys = keys;
    this.leases = leases;
    this.watches = watches;
  }

  /**
   * A client's entry in a queue.
   *
   * @param revision the create revision of the key
   * @param response the response to the transaction that created or found the key
   */
  record Waiter(ByteString key, long lease, long revision, TxnResponse response) {}

  /**
   * What the concurrent calls with one key have in common, so that a cancelled call does not delete
   * the key from under its own retry.
   */
  private static final class Claim {
    int calls;

    /** Whether one of the calls has been granted the lock or the leadership. */
    volatile boolean granted;

    /** Whether the key is new or waiting, rather than held since an earlier call. */
    volatile boolean queued;
  }

  public static ByteString prefix(ByteString name) {
    return name.concat(ByteString.copyFromUtf8("/"));
  }

  /**
   * Enqueues a client and emits the result of {@code wait}. A client that is already queued keeps
   * its position. If the call is cancelled or fails at any stage, its key is deleted, unless the
   * key was already the head of the queue.
   *
   * @param lease 0 to grant a new lease, which expires after a minute unless the client renews it
   */
  <T> Mono<T> enqueue(
      Call call, ByteString name, long lease, ByteString value, Function<Waiter, Mono<T>> wait) {
    if (lease == 0) {
      return leases
          .grant(call, LeaseGrantRequest.newBuilder().setTTL(TTL).build())
          .flatMap(granted -> enqueue(call, name, granted.getID(), value, wait));
    }
    ByteString key = prefix(name).concat(ByteString.copyFromUtf8(Long.toHexString(lease)));
    return Mono.defer(
        () -> {
          Claim claim = claim(key);
          // Cancelling does not withdraw a proposal, so the cleanup waits for its result.
          Mono<Waiter> joined =
              join(call, key, lease, value)
                  .doOnNext(
                      waiter -> {
                        if (waiter.response().getSucceeded()) {
                          claim.queued = true;
                        }
                      })
                  .cache();
          return joined
              .flatMap(wait)
              .doOnNext(result -> claim.granted = true)
              .doFinally(
                  signal ->
                      joined
                          .onErrorComplete()
                          .subscribe(null, null, () -> release(call, key, claim)));
        });
  }

  private Claim claim(ByteString key) {
    synchronized (claims) {
      Claim claim = claims.computeIfAbsent(key, absent -> new Claim());
      claim.calls++;
      return claim;
    }
  }

  private void release(Call call, ByteString key, Claim claim) {
    synchronized (claims) {
      if (--claim.calls == 0) {
        claims.remove(key);
        if (claim.queued && !claim.granted) {
          // Under the lock, so that it is proposed before the next call with this key. If it fails,
          // the key is deleted when the lease expires.
          leave(call, key).onErrorComplete().subscribe();
        }
      }
    }
  }

  private void markQueued(ByteString key) {
    synchronized (claims) {
      Claim claim = claims.get(key);
      if (claim != null) {
        claim.queued = true;
      }
    }
  }

  private Mono<Waiter> join(Call call, ByteString key, long lease, ByteString value) {
    RequestOp get =
        RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)).build();
    return transact(call, ifCreatedAt(key, 0).addSuccess(put(key, value, lease)).addFailure(get))
        .map(response -> new Waiter(key, lease, created(response), response));
  }

  private static long created(TxnResponse response) {
    return response.getSucceeded()
        ? response.getHeader().getRevision()
        : response.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
  }

  static TxnRequest.Builder ifCreatedAt(ByteString key, long revision) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setCreateRevision(revision));
  }

  static RequestOp put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
        .build();
  }

  Mono<TxnResponse> transact(Call call, TxnRequest.Builder request) {
    return keys.txn(call, request.build());
  }

  /** Completes when all earlier waiters have left. */
  Mono<Void> awaitTurn(Call call, ByteString name, Waiter waiter) {
    return before(call, name, waiter.revision())
        .flatMap(
            found ->
                found.getKvsCount() == 0
                    ? Mono.just(false)
                    : events(
                            call,
                            after(found)
                                .setKey(found.getKvs(0).getKey())
                                .addFilters(WatchCreateRequest.FilterType.NOPUT))
                        .doFirst(() -> markQueued(waiter.key()))
                        .next()
                        .thenReturn(true))
        .repeat()
        .takeWhile(waited -> waited)
        .then();
  }

  private Mono<RangeResponse> before(Call call, ByteString name, long revision) {
    return keys.range(
        call,
        oneByAge(name, RangeRequest.SortOrder.DESCEND).setMaxCreateRevision(revision - 1).build());
  }

  private static RangeRequest.Builder oneByAge(ByteString name, RangeRequest.SortOrder order) {
    return RangeRequest.newBuilder()
        .setKey(prefix(name))
        .setRangeEnd(end(name))
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setSortOrder(order)
        .setLimit(1);
  }

  Mono<DeleteRangeResponse> leave(Call call, ByteString key) {
    return keys.deleteRange(call, DeleteRangeRequest.newBuilder().setKey(key).build());
  }

  /** Reads the head of the queue. The response has no key if the queue is empty. */
  Mono<RangeResponse> first(Call call, ByteString name) {
    return keys.range(call, oneByAge(name, RangeRequest.SortOrder.ASCEND).build());
  }

  /** Returns the range end of the prefix: "0" is the character after "/". */
  public static ByteString end(ByteString name) {
    return name.concat(ByteString.copyFromUtf8("0"));
  }

  static WatchCreateRequest.Builder after(RangeResponse found) {
    return WatchCreateRequest.newBuilder().setStartRevision(found.getHeader().getRevision() + 1);
  }

  Flux<Event> events(Call call, WatchCreateRequest.Builder watch) {
    WatchRequest create = WatchRequest.newBuilder().setCreateRequest(watch).build();
    return watches.watch(call, Flux.just(create)).concatMapIterable(WaitQueues::events, 1);
  }

  private static Iterable<Event> events(WatchResponse response) {
    if (response.getCompactRevision() != 0) {
      throw new EtcdException(EtcdError.COMPACTED);
    }
    if (response.getCanceled()) {
      throw new GrpcException(Status.UNKNOWN, response.getCancelReason());
    }
    return response.getEventsList();
  }
}
