// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.GroupResponse;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

class DefaultRaftGroupTest {

  /** Cannot cancel a task, like the scheduler of a node's results. */
  private static final class Queued implements Scheduler {
    final List<Runnable> tasks = new ArrayList<>();

    @Override
    public Disposable schedule(Runnable task) {
      tasks.add(task);
      return Disposables.never();
    }

    @Override
    public Worker createWorker() {
      throw new UnsupportedOperationException();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusalDoesNotReachASubscriberThatHasCancelled(boolean read) {
    GroupResponse refusal = GroupResponse.failure(GroupResponse.Status.OVERLOADED, false, "full");
    Queued results = new Queued();
    RaftGroup<Long, Long, Long, Long> group =
        new DefaultRaftGroup<>(
            0,
            new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG),
            request -> Flux.just(refusal),
            (requests, scheduler) -> Flux.never(),
            results);
    List<Throwable> errors = new ArrayList<>();
    Consumer<Throwable> onError = errors::add;
    Mono<Long> request = read ? group.read(1L) : group.propose(1L);

    request
        .subscribe(null, onError, null, Context.of("reactor.onErrorDropped.local", onError))
        .dispose();
    assertThat(results.tasks).hasSize(1);
    results.tasks.forEach(Runnable::run);

    assertThat(errors).isEmpty();
  }
}
