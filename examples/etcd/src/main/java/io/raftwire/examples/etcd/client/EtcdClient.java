// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateResponse;
import io.raftwire.examples.etcd.etcdserverpb.CompactionRequest;
import io.raftwire.examples.etcd.etcdserverpb.CompactionResponse;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseRevokeRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseRevokeResponse;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutResponse;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.etcdserverpb.TxnResponse;
import io.raftwire.examples.etcd.etcdserverpb.WatchCreateRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchResponse;
import io.raftwire.examples.etcd.rpc.client.GrpcChannel;
import io.raftwire.examples.etcd.rpc.client.RefusedException;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A client for the KV, Watch and Lease services of one member, using the messages of etcd's
 * rpc.proto. All other methods are available through its {@link #channel}.
 *
 * <pre>{@code
 * EtcdClient etcd = cluster.member(0).client();
 * etcd.put("colour", "blue").then(etcd.get("colour")).block(); // "blue"
 * }</pre>
 *
 * <p>Each subscription makes one call, from any thread. There are no retries and there is no
 * failover. A call that the member rejects fails with a {@link RefusedException}. A write that
 * times out or is cancelled, or whose member stops, may still take effect.
 */
public final class EtcdClient {

  private final GrpcChannel channel;

  /** Creates a client that sends its calls over the given channel. */
  public EtcdClient(GrpcChannel channel) {
    this.channel = channel;
  }

  /**
   * Returns the channel, for the rest of etcd's API, such as {@code
   * etcdserverpb.Cluster/MemberList}.
   */
  public GrpcChannel channel() {
    return channel;
  }

  /**
   * Returns a client whose calls, including watches, fail with DEADLINE_EXCEEDED when they have
   * lasted this long.
   *
   * @param timeout not negative; rounded down to milliseconds, or above a day to minutes
   */
  public EtcdClient withTimeout(Duration timeout) {
    if (timeout.isNegative()) {
      throw new IllegalArgumentException("timeout: " + timeout + " (expected: >= 0)");
    }
    // The header has at most eight digits.
    String value =
        timeout.toDays() == 0
            ? timeout.toMillis() + "m"
            : Math.min(timeout.toMinutes(), 99_999_999) + "M";
    return new EtcdClient(channel.with("grpc-timeout", value));
  }

  /** Authenticates, and emits a client that calls as this user until its token expires. */
  public Mono<EtcdClient> authenticate(String user, String password) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    return call("Auth/Authenticate", AuthenticateResponse.getDefaultInstance(), request)
        .map(response -> new EtcdClient(channel.with("token", response.getToken())));
  }

  /**
   * Reads the value of a key linearizably, both in UTF-8. Completes empty if the key does not
   * exist.
   */
  public Mono<String> get(String key) {
    return range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
        .filter(found -> found.getKvsCount() > 0)
        .map(found -> found.getKvs(0).getValue().toStringUtf8());
  }

  /** Reads a key or a range of keys. */
  public Mono<RangeResponse> range(RangeRequest request) {
    return call("KV/Range", RangeResponse.getDefaultInstance(), request);
  }

  /** Writes a key and its value in UTF-8. */
  public Mono<PutResponse> put(String key, String value) {
    return put(
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build());
  }

  /** Writes a key. */
  public Mono<PutResponse> put(PutRequest request) {
    return call("KV/Put", PutResponse.getDefaultInstance(), request);
  }

  /** Deletes a key or a range of keys. */
  public Mono<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
    return call("KV/DeleteRange", DeleteRangeResponse.getDefaultInstance(), request);
  }

  /** Evaluates the comparisons and runs one of two branches, atomically at one revision. */
  public Mono<TxnResponse> txn(TxnRequest request) {
    return call("KV/Txn", TxnResponse.getDefaultInstance(), request);
  }

  /** Compacts the history before a revision. */
  public Mono<CompactionResponse> compact(CompactionRequest request) {
    return call("KV/Compact", CompactionResponse.getDefaultInstance(), request);
  }

  /**
   * Watches a key or a range, with backpressure. The first response has {@code created} set. If the
   * member cancels the watch, such as after a compaction, the last response has {@code canceled}
   * set and carries the reason.
   */
  public Flux<WatchResponse> watch(WatchCreateRequest request) {
    WatchRequest create = WatchRequest.newBuilder().setCreateRequest(request).build();
    return stream("Watch/Watch", WatchResponse.getDefaultInstance(), create)
        .takeUntil(WatchResponse::getCanceled);
  }

  /** Grants a lease. Its keys are deleted when it expires or is revoked. */
  public Mono<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
    return call("Lease/LeaseGrant", LeaseGrantResponse.getDefaultInstance(), request);
  }

  /**
   * Renews a lease once. The response has its TTL in seconds, or 0 if the lease no longer exists.
   */
  public Mono<LeaseKeepAliveResponse> leaseKeepAlive(LeaseKeepAliveRequest request) {
    return call("Lease/LeaseKeepAlive", LeaseKeepAliveResponse.getDefaultInstance(), request);
  }

  /** Revokes a lease. */
  public Mono<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
    return call("Lease/LeaseRevoke", LeaseRevokeResponse.getDefaultInstance(), request);
  }

  private <O extends Message> Mono<O> call(String method, O response, Message request) {
    return stream(method, response, request).single();
  }

  private <O extends Message> Flux<O> stream(String method, O response, Message request) {
    return channel.call("etcdserverpb." + method, response, Flux.just(request));
  }
}
