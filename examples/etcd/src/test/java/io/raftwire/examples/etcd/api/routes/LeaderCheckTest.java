// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import com.google.protobuf.Empty;
import io.raftwire.examples.etcd.api.TestMember;
import io.raftwire.examples.etcd.rpc.Calls;
import io.raftwire.examples.etcd.rpc.Method;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

class LeaderCheckTest {

  private final TestMember member = new TestMember("http://localhost:2379");

  @ParameterizedTest
  @ValueSource(longs = {1, 5})
  void aStreamOutlivesAnElectionButNotTheLackOfALeader(long seconds) {
    member.electionTimeout = Duration.ofSeconds(seconds);
    StepVerifier.withVirtualTime(this::stream)
        .expectSubscription()
        .then(() -> member.leader = 0)
        .expectNoEvent(Duration.ofSeconds(2 * seconds))
        .then(() -> member.leader = 1)
        .expectNoEvent(Duration.ofMinutes(1))
        .then(() -> member.leader = 0)
        .expectNoEvent(Duration.ofSeconds(2 * seconds))
        .thenAwait(Duration.ofSeconds(seconds))
        .expectErrorMessage("etcdserver: no leader")
        .verify(Duration.ofSeconds(30));
  }

  private Flux<Empty> stream() {
    Method<Empty, Empty> silent =
        Method.streaming(
            "test/silent", Empty.getDefaultInstance(), (call, requests) -> Flux.never());
    return new LeaderCheck(member)
        .intercept(silent)
        .handler()
        .handle(Calls.with("hasleader", "true"), Flux.never());
  }
}
