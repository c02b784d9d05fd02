// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.StatusRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.store.membership.Member;
import reactor.core.publisher.Flux;

/**
 * Rejects the calls that etcd's learners do not serve: everything except snapshots, serializable
 * reads and status (v3rpc/interceptor.go).
 */
final class LearnerCheck {

  private final LocalMember host;

  LearnerCheck(LocalMember host) {
    this.host = host;
  }

  <I extends Message, O extends Message> Method<I, O> intercept(Method<I, O> method) {
    if (method.name().endsWith("/Snapshot")) {
      return method;
    }
    // A member that is still joining does not know yet whether it is a learner.
    return method.with(
        (call, requests) ->
            host.onCaughtUp().thenMany(Flux.defer(() -> handle(method, call, requests))));
  }

  private <I extends Message, O extends Message> Flux<O> handle(
      Method<I, O> method, Call call, Flux<I> requests) {
    if (!isLearner()) {
      return method.handler().handle(call, requests);
    }
    return method.streams()
        ? Flux.error(new EtcdException(EtcdError.NOT_SUPPORTED_FOR_LEARNER))
        : method.handler().handle(call, requests.doOnNext(LearnerCheck::check));
  }

  private boolean isLearner() {
    Member self = host.store().members().get(host.memberId());
    return self != null && self.learner();
  }

  private static void check(Message request) {
    boolean served =
        request instanceof StatusRequest
            || (request instanceof RangeRequest range && range.getSerializable());
    if (!served) {
      throw new EtcdException(EtcdError.NOT_SUPPORTED_FOR_LEARNER);
    }
  }
}
