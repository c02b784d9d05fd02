// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.raft.client.AccessDeniedException;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.InvalidRequestIdException;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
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

  private static RaftGroup<Long, Long, Long, Long> group(
      Scheduler results, GroupResponse... responses) {
    return new DefaultRaftGroup<>(
        7,
        new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG),
        request -> Flux.just(responses),
        (requests, scheduler) -> Flux.never(),
        results,
        results);
  }

  private static RaftGroup<Long, Long, Long, Long> group(GroupResponse... responses) {
    return group(Schedulers.immediate(), responses);
  }

  private static GroupResponse ok(long value, long index) throws Exception {
    return new GroupResponse(Status.OK, false, Codec.LONG.encode(value), index, 0, null);
  }

  @Test
  void aValueThatRacesWithAWatchsFailureDoesNotReplaceIt() throws Exception {
    GroupResponse stopped = GroupResponse.failure(Status.NOT_RUNNING, false, "stopped");

    StepVerifier.create(group(stopped, ok(5, 1)).watch(1L), 0)
        .expectSubscription()
        .then(() -> {})
        .thenRequest(1)
        .verifyError(RequestException.class);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, true", "256, true", "257, false"})
  void aRequestIdHasOneTo256Bytes(int bytes, boolean valid) throws Exception {
    Mono<Long> result = group(ok(5, 1)).propose("x".repeat(bytes), 1L);

    if (valid) {
      StepVerifier.create(result).expectNext(5L).verifyComplete();
    } else {
      StepVerifier.create(result).verifyError(InvalidRequestIdException.class);
    }
  }

  @Test
  void aWatchOmitsTheValueThatAnotherReplicaRepeats() throws Exception {
    StepVerifier.create(group(ok(5, 1), ok(5, 2), ok(6, 3)).watch(1L))
        .expectNext(5L, 6L)
        .verifyComplete();
  }

  @Test
  void aResultThatCannotBeDecodedIsIndeterminateOnlyForACommand() {
    RaftGroup<Long, Long, Long, Long> group = group(GroupResponse.ok(ByteString.copyFromUtf8("x")));

    StepVerifier.create(group.propose(1L))
        .verifyErrorMatches(error -> error instanceof RequestException e && e.isIndeterminate());
    StepVerifier.create(group.read(1L))
        .verifyErrorMatches(error -> error.getClass() == RaftwireException.class);
  }

  @Test
  void aFailureHasItsOwnTypeUnlessAnEarlierAttemptMayHaveTakenEffect() {
    StepVerifier.create(group(GroupResponse.failure(Status.FORBIDDEN, false, "")).propose(1L))
        .verifyError(AccessDeniedException.class);
    StepVerifier.create(group(GroupResponse.failure(Status.FORBIDDEN, true, "")).propose(1L))
        .verifyErrorMatches(error -> error instanceof RequestException e && e.isIndeterminate());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusalDoesNotReachASubscriberThatHasCancelled(boolean read) {
    GroupResponse refusal = GroupResponse.failure(Status.OVERLOADED, false, "full");
    Queued results = new Queued();
    RaftGroup<Long, Long, Long, Long> group = group(results, refusal);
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
