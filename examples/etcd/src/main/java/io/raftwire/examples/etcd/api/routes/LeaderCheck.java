// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Interruption;
import io.raftwire.examples.etcd.rpc.Method;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Rejects calls that require a leader while there is none, and terminates their streams once the
 * leader has been lost for a while, so that clients fail over to another member (etcd's
 * v3rpc/interceptor.go).
 */
final class LeaderCheck {

  /**
   * The number of election timeouts without a leader after which streams fail; an election may take
   * one.
   */
  private static final int MAX_NO_LEADER_COUNT = 3;

  private final LocalMember host;

  /** Counts consecutive ticks without a leader. All streams share this timer. */
  private final Flux<Integer> noLeaderCount;

  LeaderCheck(LocalMember host) {
    this.host = host;
    this.noLeaderCount =
        Flux.interval(host.electionTimeout())
            .onBackpressureDrop()
            .scan(0, (noLeaderCount, tick) -> host.leader() == 0 ? noLeaderCount + 1 : 0)
            .publish()
            .refCount();
  }

  <I extends Message, O extends Message> Method<I, O> intercept(Method<I, O> method) {
    return method.with(
        (call, requests) -> {
          if (!"true".equals(call.get("hasleader"))) {
            return method.handler().handle(call, requests);
          }
          if (host.leader() == 0) {
            return Flux.error(new EtcdException(EtcdError.NO_LEADER));
          }
          Flux<O> responses = method.handler().handle(call, requests);
          return method.streams() ? Interruption.on(leaderLost(), responses) : responses;
        });
  }

  private Mono<Void> leaderLost() {
    return noLeaderCount
        .filter(noLeaderCount -> noLeaderCount >= MAX_NO_LEADER_COUNT)
        .next()
        .flatMap(noLeaderCount -> Mono.error(new EtcdException(EtcdError.NO_LEADER)));
  }
}
