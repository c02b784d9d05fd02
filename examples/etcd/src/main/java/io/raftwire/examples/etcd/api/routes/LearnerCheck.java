// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.StatusRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Method;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Rejects the calls that etcd's learners do not serve: everything except snapshots, serializable
 * reads and status (v3rpc/interceptor.go). Calls wait until the member has caught up, because one
 * that is still joining does not know whether it is a learner.
 */
record LearnerCheck(ApiContext context) implements Method.Interceptor {

  <I extends Message, O extends Message> Method<I, O> intercept(Method<I, O> method) {
    return method.name().endsWith("/Snapshot") ? method : method.with(this);
  }

  @Override
  public <I extends Message, O extends Message> Mono<O> unary(
      Call call, I request, Method.UnaryHandler<I, O> next) {
    boolean served =
        request instanceof StatusRequest
            || (request instanceof RangeRequest range && range.getSerializable());
    return context.whenCaughtUp(
        () -> served || !context.member().isLearner() ? next.respond(call, request) : refusal());
  }

  @Override
  public <I extends Message, O extends Message> Flux<O> stream(
      Call call, Flux<I> requests, Method.Handler<I, O> next) {
    return context
        .member()
        .onCaughtUp()
        .thenMany(
            Flux.defer(
                () -> context.member().isLearner() ? refusal() : next.handle(call, requests)));
  }

  private static <T> Mono<T> refusal() {
    return Mono.error(new EtcdException(EtcdError.NOT_SUPPORTED_FOR_LEARNER));
  }
}
