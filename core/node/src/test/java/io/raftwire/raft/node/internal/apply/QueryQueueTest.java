// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.concurrent.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Slices of 10 ms, with a request timeout of 5 s. */
class QueryQueueTest {

  private final TestReplica replica = new TestReplica();
  private final QueryQueue queries = new QueryQueue(replica.node);
  private final List<Integer> completed = new ArrayList<>();
  private final List<RequestException.Reason> refused = new ArrayList<>();

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "quick ones share a slice,            200, 0,    0,  1, 200, 0",
    "a slice ends in time,                200, 1,    1,  1, 10,  0",
    "a slow one has a slice to itself,    200, 50,   50, 3, 3,   0",
    "the excess is refused after four,    200, 50,   50, 4, 4,   146",
    "also if each slice ends on time,     300, 10,   10, 4, 4,   46",
    "the fastest slice gives the rate,    200, 10,   50, 4, 4,   0",
    "what fits is not refused,            54,  50,   50, 4, 4,   0",
    "one slow query refuses none,         200, 3000, 1,  8, 71,  0"
  })
  void slices(
      String name, int count, long firstMillis, long millis, int slices, int run, int excess) {
    for (int i = 0; i < count; i++) {
      int number = i;
      Request<Integer> request =
          new Request<>(
              (result, failure) -> {
                if (failure instanceof RequestException e) {
                  refused.add(e.reason());
                } else {
                  completed.add(result);
                }
              },
              Runnable::run,
              null,
              0);
      queries.addAll(
          List.of(
              request.withQuery(
                  () -> {
                    replica.advance(number == 0 ? firstMillis : millis);
                    return number;
                  })));
    }

    for (int i = 0; i < slices; i++) {
      queries.runSlice(TimeUnit.MILLISECONDS.toNanos(10), () -> true);
    }

    assertThat(completed).hasSize(run).isSorted();
    assertThat(refused).hasSize(excess).allMatch(RequestException.Reason.OVERLOADED::equals);
  }
}
