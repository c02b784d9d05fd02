// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each request fills the window, and may wait for 100 ns. */
class SendQueueTest {

  private long now;
  private final SendQueue queue = new SendQueue(10, () -> now);
  private final Queue<Runnable> onLink = new ArrayDeque<>();
  private final List<Integer> sent = new ArrayList<>();
  private final List<GroupResponse> refusals = new ArrayList<>();
  private int added;

  private Runnable add() {
    int id = added++;
    return queue.add(
        1000,
        100,
        carried -> {
          sent.add(id);
          onLink.add(carried);
        },
        refusals::add);
  }

  private void add(int count) {
    IntStream.range(0, count).forEach(i -> add());
  }

  private void carry(int count, long nanosEach) {
    for (int i = 0; i < count; i++) {
      now += nanosEach;
      onLink.remove().run();
    }
  }

  @Test
  void aFastLinkCarriesAnyBurstInOrder() {
    add(10_000);
    carry(10_000, 0);

    assertThat(sent).hasSize(10_000).isSorted();
  }

  @Test
  void aThinLinkRefusesWhatIsLateAndThenTheExcessAtOnceUntilItHasCaughtUp() {
    add(20);
    carry(10, 10);
    add(2);
    carry(1, 10);
    assertThat(sent).endsWith(9, 10, 20);
    assertThat(refusals).hasSize(9);

    // The link has carried 11 requests in the max wait, so 5 may wait now.
    add(10);
    assertThat(refusals)
        .hasSize(15)
        .allMatch(one -> one.status() == Status.OVERLOADED && !one.indeterminate());

    carry(6, 10);
    add(100);
    assertThat(refusals).hasSize(15);
  }

  @Test
  void aCancelledRequestIsNotSentAndAFailedConnectionReturnsTheWaitingOnes() {
    Runnable first = add();
    add().run();
    add(2);
    first.run();
    first.run();
    queue.abort();
    carry(1, 0);

    assertThat(sent).containsExactly(0, 2);
    assertThat(refusals)
        .singleElement()
        .matches(one -> one.status() == Status.NOT_RUNNING && !one.indeterminate());
  }
}
