// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.routes.EtcdMethods;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.RequestHeader;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.apply.RequestCheck;
import io.raftwire.examples.etcd.store.auth.Caller;
import java.util.function.BiFunction;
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

  /**
   * Creates a method that proposes the client's request unchanged.
   *
   * @param entry sets the request in the matching field of the log entry
   */
  public <I extends Message> Method<I, Message> method(
      String name,
      I request,
      BiFunction<InternalRaftRequest.Builder, I, InternalRaftRequest.Builder> entry,
      String... paths) {
    return EtcdMethods.unary(
        name,
        request,
        (call, received) -> propose(call, entry.apply(InternalRaftRequest.newBuilder(), received)),
        paths);
  }

  /** Proposes a request, and emits the response once it is applied. */
  public Mono<Message> propose(Call call, InternalRaftRequest.Builder request) {
    Mono<InternalRaftRequest> checked =
        RequestCheck.size(request.getTxn()) <= MAX_INLINE_OPERATIONS
                && RequestCheck.rangeComparisons(request.getTxn()) <= MAX_INLINE_RANGES
            ? Mono.fromSupplier(() -> checked(call, request))
            // Linearizable, since auth may just have been disabled through another member.
            : context.read(
                true,
                store -> {
                  context.checkAuthenticated(call);
                  InternalRaftRequest entry = checked(call, request);
                  store.checkCost(context.caller(call), entry.getTxn());
                  return entry;
                });
    return checked.flatMap(operations::propose).map(this::toResponse);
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
    context.host().store().checkProposal(caller, entry, settings.maxTransactionOperations());
    if (entry.getSerializedSize() > settings.maxRequestBytes()) {
      throw new EtcdException(EtcdError.REQUEST_TOO_LARGE);
    }
    return entry;
  }

  private Message toResponse(Outcome outcome) {
    if (outcome.error() != null) {
      throw new EtcdException(outcome.error());
    }
    Message response = outcome.response();
    if (response == null) {
      throw new IllegalStateException("A client request was applied without a response");
    }
    FieldDescriptor header = response.getDescriptorForType().findFieldByName("header");
    ResponseHeader revision = (ResponseHeader) response.getField(header);
    return response.toBuilder().setField(header, context.header(revision.getRevision())).build();
  }
}
