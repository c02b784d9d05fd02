// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.kv;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ReadMemory;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.etcdserverpb.TxnResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.auth.Caller;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Serves range requests and read-only transactions (etcd's v3rpc/key.go). */
public final class KvService {

  private final ApiContext context;
  private final ReadMemory memory = new ReadMemory(Runtime.getRuntime().maxMemory() / 8);

  public KvService(ApiContext context) {
    this.context = context;
  }

  public Mono<RangeResponse> range(Call call, RangeRequest request) {
    return read(
        call,
        !request.getSerializable(),
        InternalRaftRequest.newBuilder().setRange(request),
        (store, caller, memory) -> {
          RangeResponse found = store.read(caller, request, memory);
          return found.toBuilder()
              .setHeader(context.header(found.getHeader().getRevision()))
              .build();
        });
  }

  /** Serves a read-only transaction. */
  public Mono<TxnResponse> transact(Call call, TxnRequest request) {
    boolean serializable =
        Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
            .map(RequestOp::getRequestRange)
            .allMatch(RangeRequest::getSerializable);
    return read(
        call,
        !serializable,
        InternalRaftRequest.newBuilder().setTxn(request),
        (store, caller, memory) -> {
          TxnResponse response = store.read(caller, request, memory);
          return response.toBuilder()
              .setHeader(context.header(response.getHeader().getRevision()))
              .build();
        });
  }

  private interface Reader<T> {
    T read(EtcdStore store, Caller caller, LongConsumer memory);
  }

  private <T extends Message> Mono<T> read(
      Call call, boolean linearizable, InternalRaftRequest.Builder request, Reader<T> reader) {
    return Mono.using(
        memory::begin,
        read ->
            context.read(
                linearizable,
                store -> {
                  Caller caller = context.caller(call, request);
                  store.checkProposal(
                      caller, request.build(), context.settings().maxTransactionOperations());
                  T response = reader.read(store, caller, read);
                  // If permissions changed during the read, the check above may be stale.
                  if (caller.revision() != 0 && caller.revision() != store.auth().revision()) {
                    throw new EtcdException(EtcdError.AUTH_OLD_REVISION);
                  }
                  call.reserve(response.getSerializedSize());
                  return response;
                }),
        ReadMemory.Read::close,
        false); // Releases the memory after the response has been consumed.
  }
}
