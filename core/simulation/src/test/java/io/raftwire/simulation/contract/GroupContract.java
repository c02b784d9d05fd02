// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.client.RaftGroup;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The further requests of a {@link RaftGroup}, whose failures are error signals too. */
abstract class GroupContract extends ProposeAllContract {

  abstract RaftGroup<Long, Long, Long, Long> group(MemberId via);

  @Override
  final Mono<Long> propose(MemberId via, long amount) {
    return group(via).propose(amount);
  }

  @Override
  final Flux<Long> proposeAll(Flux<Long> amounts) {
    return group(FIRST).proposeAll(amounts);
  }

  @Test
  final void withoutAClusterNoOtherRequestSucceeds() {
    startMembers();
    RaftGroup<Long, Long, Long, Long> group = group(FIRST);

    assertFailsDespiteContinue(group.propose("id", 5L));
    assertFailsDespiteContinue(group.proposeAll(Flux.just(1L, 2L)).then());
    assertFailsDespiteContinue(group.read(1L));
    assertFailsDespiteContinue(group.watch(1L).next());
  }

  @Test
  final void onErrorContinueSkipsOnlyWhatFailsInTheCallersOwnProducer() {
    startCluster();
    Flux<Long> parsed = Flux.just("1", "no number", "2").map(Long::valueOf);
    Flux<Long> results = group(FIRST).proposeAll(parsed).onErrorContinue((error, value) -> {});

    assertThat(machines.await(results.collectList())).isCompletedWithValue(List.of(1L, 3L));
    assertFailsDespiteContinue(group(FIRST).proposeAll(Flux.just(-1L)).then());
    assertApplied(1L, 2L);
  }
}
