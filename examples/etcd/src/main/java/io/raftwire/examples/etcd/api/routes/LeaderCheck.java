// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Interruption;
import io.raftwire.examples.etcd.rpc.Method;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Rejects calls that require a leader while there is none, and terminates their streams once the
 * leader has been lost for a while, so that clients fail over to another member (etcd's
 * v3rpc/interceptor.go).
 */
final class LeaderCheck implements Method.Interceptor {

  /**
   * The number of election timeouts without a leader after which streams fail; an election may take
   * one.
   */
  private static final int MAX_NO_LEADER_COUNT = 3;

  private final LocalMember member;

  /** Counts consecutive ticks without a leader. All streams share this timer. */
  private final Flux<Integer> noLeaderCount;

  LeaderCheck(LocalMember member) {
    this.member = member;
    this.noLeaderCount =
        Flux.interval(member.electionTimeout())
            .onBackpressureDrop()
            .scan(0, (noLeaderCount, tick) -> member.leader() == 0 ? noLeaderCount + 1 : 0)
            .publish()
            .refCount();
  }

  <I extends Message, O extends Message> Method<I, O> intercept(Method<I, O> method) {
    return method.with(this);
  }

  @Override
  public <I extends Message, O extends Message> Mono<O> unary(
      Call call, I request, Method.UnaryHandler<I, O> next) {
    return requiresLeader(call) && member.leader() == 0 ? noLeader() : next.respond(call, request);
  }

  @Override
  public <I extends Message, O extends Message> Flux<O> stream(
      Call call, Flux<I> requests, Method.Handler<I, O> next) {
    if (!requiresLeader(call)) {
      return next.handle(call, requests);
    }
    return member.leader() == 0
        ? Flux.from(noLeader())
        : Interruption.on(leaderLost(), next.handle(call, requests));
  }

  private static boolean requiresLeader(Call call) {
    return "true".equals(call.get("hasleader"));
  }

  private static <T> Mono<T> noLeader() {
    return Mono.error(new EtcdException(EtcdError.NO_LEADER));
  }

  private Mono<Void> leaderLost() {
    return noLeaderCount
        .filter(noLeaderCount -> noLeaderCount >= MAX_NO_LEADER_COUNT)
        .next()
        .flatMap(noLeaderCount -> noLeader());
  }
}
