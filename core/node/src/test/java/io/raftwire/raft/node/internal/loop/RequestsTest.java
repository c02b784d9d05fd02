// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.concurrent.Termination;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** The budget holds two requests with commands of 100 bytes, and the timeout is five seconds. */
class RequestsTest {

  private static final int MAX_BYTES = 2 * (Request.OVERHEAD_BYTES + 100);

  private final TestReplica replica = new TestReplica();
  private final Queue<Runnable> results = new ArrayDeque<>();
  private final List<RequestException> failures = new ArrayList<>();
  private final Request.Receiver<String> receiver =
      (result, failure) -> failures.add((RequestException) failure);
  private final Requests requests =
      new Requests(replica.node, new MemoryBudget(MAX_BYTES, MAX_BYTES, () -> 1), results::add);

  @Test
  void aRequestBeyondTheBudgetIsRefusedAtOnce() {
    assertThat(requests.maxBytes()).isEqualTo(MAX_BYTES);
    assertThat(requests.admit(receiver, 100)).isNotNull();

    assertThat(requests.admit(receiver, 101)).isNull();

    assertThat(failures).extracting(RequestException::reason).containsExactly(Reason.OVERLOADED);
    assertThat(requests.admit(receiver, 100)).isNotNull();
  }

  @Test
  void onTheResultsThreadARefusalWaitsBehindTheResultsThatFreeMemory() throws Exception {
    requests.admit(receiver, MAX_BYTES);
    Thread thread = new Thread(() -> requests.admit(receiver, 0), Isolation.RESULTS_THREAD + 0);

    thread.start();
    thread.join();

    assertThat(failures).isEmpty();
    assertThat(signalled()).containsExactly(Reason.OVERLOADED);
  }

  @Test
  void aRequestOfTheNodeItselfNeedsNeitherMemoryNorTheResultsThread() {
    requests.admit(receiver, MAX_BYTES);

    Mono<String> result = Mono.create(sink -> requests.internal(sink).complete("done"));

    assertThat(result.toFuture()).isCompletedWithValue("done");
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, 0, NO_LEADER",
    "false, true,  0, TIMEOUT",
    "true,  false, 0, TIMEOUT",
    "true,  false, 7, TIMEOUT"
  })
  void anOverdueRequestFailsWithWhatHasHeldItUp(
      boolean hasLeader, boolean indeterminate, long unapplied, Reason reason) {
    Request<String> request = track(true);
    if (indeterminate) {
      request.markIndeterminate();
    }

    replica.advance(5000);
    requests.expire(hasLeader, unapplied);

    assertThat(signalled()).containsExactly(reason);
    assertThat(failures.get(0).getMessage().contains("not applied")).isEqualTo(unapplied > 0);
  }

  @Test
  void eachRequestHasItsOwnDeadlineUnlessItHasNoTimeout() {
    track(false);
    track(true).abandon();
    assertThat(requests.hasTimed()).isFalse();
    Request<String> first = track(true);
    replica.advance(1);
    Request<String> second = track(true);

    replica.advance(4998);
    requests.expire(true, 0);
    assertThat(first.isDone()).isFalse();

    replica.advance(1);
    requests.expire(true, 0);
    assertThat(first.isDone()).isTrue();
    assertThat(second.isDone()).isFalse();
    assertThat(requests.hasTimed()).isTrue();

    replica.advance(60_000);
    requests.expire(true, 0);
    assertThat(signalled()).containsExactly(Reason.TIMEOUT, Reason.TIMEOUT);
  }

  @Test
  void allPendingRequestsFailWhenTheNodeStops() {
    track(true);
    track(true);
    track(false);
    requests.expire(true, 0);

    requests.failAll(Termination.STOPPED);

    assertThat(signalled()).hasSize(3).containsOnly(Reason.NOT_RUNNING);
  }

  private Request<String> track(boolean withTimeout) {
    Request<String> request = requests.unbounded(receiver);
    requests.track(List.of(request), withTimeout);
    return request;
  }

  private List<Reason> signalled() {
    results.forEach(Runnable::run);
    return failures.stream().map(RequestException::reason).toList();
  }
}
