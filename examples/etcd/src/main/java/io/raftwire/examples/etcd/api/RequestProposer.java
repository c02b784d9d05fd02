// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutResponse;
import io.raftwire.examples.etcd.etcdserverpb.RequestHeader;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.apply.RequestCheck;
import io.raftwire.examples.etcd.store.auth.Caller;
import reactor.core.publisher.Mono;

/**
 * Proposes requests on behalf of their callers. Permissions are checked when a request is applied;
 * if they have changed by then, the request is rejected and the client retries.
 */
public final class RequestProposer {

  /** Larger transactions are checked off the event loop, and only for authenticated callers. */
  private static final int MAX_INLINE_OPERATIONS = 1_000;

  /** The same for comparisons of ranges, each of which may read the whole store. */
  private static final int MAX_INLINE_RANGES = 16;

  private final ApiContext context;
  private final Operations operations;

  public RequestProposer(ApiContext context, Operations operations) {
    this.context = context;
    this.operations = operations;
  }

  /** Proposes a client's request in the field of the log entry that has its type. */
  public Mono<Message> proposeUnchanged(Call call, Message request) {
    Descriptor type = request.getDescriptorForType();
    FieldDescriptor field =
        InternalRaftRequest.getDescriptor().getFields().stream()
            .filter(one -> one.getType() == FieldDescriptor.Type.MESSAGE)
            .filter(one -> one.getMessageType().equals(type))
            .findFirst()
            .orElseThrow();
    return propose(call, InternalRaftRequest.newBuilder().setField(field, request));
  }

  /** Proposes a request, and emits the response once it is applied. */
  public Mono<Message> propose(Call call, InternalRaftRequest.Builder request) {
    Mono<Outcome> applied =
        request.hasTxn() && isLarge(request.getTxn())
            ? checkedLarge(call, request).flatMap(operations::propose)
            : Mono.defer(() -> operations.propose(checked(call, request)));
    return applied.map(this::toResponse);
  }

  private static boolean isLarge(TxnRequest txn) {
    return RequestCheck.size(txn) > MAX_INLINE_OPERATIONS
        || RequestCheck.rangeComparisons(txn) > MAX_INLINE_RANGES;
  }

  /** Reads linearizably, since auth may just have been disabled through another member. */
  private Mono<InternalRaftRequest> checkedLarge(Call call, InternalRaftRequest.Builder request) {
    return context.read(
        true,
        store -> {
          context.checkAuthenticated(call);
          InternalRaftRequest entry = checked(call, request);
          store.checkCost(context.caller(call), entry.getTxn());
          return entry;
        });
  }

  private InternalRaftRequest checked(Call call, InternalRaftRequest.Builder request) {
    // A client that authenticates may still be sending an expired token.
    Caller caller = request.hasAuthenticate() ? Caller.ANONYMOUS : context.caller(call, request);
    request.setHeader(
        RequestHeader.newBuilder()
            .setUsernameBytes(caller.user())
            .setAuthRevision(caller.revision()));
    InternalRaftRequest entry = request.build();
    ApiSettings settings = context.settings();
    context.member().store().checkProposal(caller, entry, settings.maxTransactionOperations());
    if (entry.getSerializedSize() > settings.maxRequestBytes()) {
      throw new EtcdException(EtcdError.REQUEST_TOO_LARGE);
    }
    return entry;
  }

  private Message toResponse(Outcome outcome) {
    Message response = outcome.orThrow();
    if (response instanceof PutResponse put) { // The most frequent response avoids reflection.
      return put.toBuilder().setHeader(context.header(put.getHeader().getRevision())).build();
    }
    FieldDescriptor header = response.getDescriptorForType().findFieldByName("header");
    ResponseHeader revision = (ResponseHeader) response.getField(header);
    return response.toBuilder().setField(header, context.header(revision.getRevision())).build();
  }
}
