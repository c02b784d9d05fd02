// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.concurrency;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.api.kv.KvService;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Service;
import io.raftwire.examples.etcd.v3lockpb.LockRequest;
import io.raftwire.examples.etcd.v3lockpb.LockResponse;
import io.raftwire.examples.etcd.v3lockpb.UnlockRequest;
import io.raftwire.examples.etcd.v3lockpb.UnlockResponse;
import io.raftwire.examples.etcd.v3lockpb.V3Lock;
import java.util.List;
import reactor.core.publisher.Mono;

/** The Lock service, for clients without an etcd client library (etcd's v3lock/lock.go). */
public final class LockService {

  private final WaitQueues queues;
  private final KvService reads;

  public LockService(WaitQueues queues, KvService reads) {
    this.queues = queues;
    this.reads = reads;
  }

  /** Returns the methods of the service. */
  public List<Method<?, ?>> methods() {
    return new Service(V3Lock.getDescriptor(), "Lock", "/v3/lock/")
        .unary("Lock", this::lock, "lock")
        .unary("Unlock", this::unlock, "unlock")
        .methods();
  }

  private Mono<LockResponse> lock(Call call, LockRequest request) {
    return queues.enqueue(
        call,
        request.getName(),
        request.getLease(),
        ByteString.EMPTY,
        waiter -> queues.awaitTurn(call, request.getName(), waiter).then(confirmed(call, waiter)));
  }

  /** The lease may have expired while the client was waiting. */
  private Mono<LockResponse> confirmed(Call call, WaitQueues.Waiter waiter) {
    return reads
        .range(call, RangeRequest.newBuilder().setKey(waiter.key()).build())
        .map(
            found -> {
              if (found.getKvsCount() == 0) {
                throw new GrpcException(Status.UNKNOWN, "mutex: session is expired");
              }
              return LockResponse.newBuilder()
                  .setHeader(found.getHeader())
                  .setKey(waiter.key())
                  .build();
            });
  }

  private Mono<UnlockResponse> unlock(Call call, UnlockRequest request) {
    return queues
        .leave(call, request.getKey())
        .map(response -> UnlockResponse.newBuilder().setHeader(response.getHeader()).build());
  }
}
