// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WakeupsTest {

  private final List<String> calls = new ArrayList<>();
  private final Runnable wakeup = () -> calls.add("wake");

  @Test
  void aWakeUpRunsOnceAtTheEndOfTheOutermostBatch() {
    Wakeups.batch(
        () -> {
          Wakeups.wake(wakeup);
          Wakeups.batch(() -> Wakeups.wake(wakeup));
          Wakeups.batch(() -> calls.add("work"));
        });
    Wakeups.wake(wakeup);

    assertThat(calls).containsExactly("work", "wake", "wake");
  }

  @Test
  void aReleasedBatchPostponesNothing() {
    Wakeups batch = new Wakeups();

    batch.run(
        () -> {
          Wakeups.wake(wakeup);
          batch.release();
          Wakeups.wake(wakeup);
          calls.add("work");
        });

    assertThat(calls).containsExactly("wake", "wake", "work");
  }

  @Test
  void aReleasedBatchDoesNotPostponeANewWakeUpEither() {
    Wakeups batch = new Wakeups();

    batch.run(
        () -> {
          batch.release();
          Wakeups.wake(wakeup);
          assertThat(calls).containsExactly("wake");
        });
  }

  @Test
  void theWakeUpsBeyondTheCapacityOfABatchRunAtOnce() {
    Wakeups.batch(
        () -> {
          IntStream.range(0, 20).forEach(i -> Wakeups.wake(() -> calls.add("wake " + i)));
          assertThat(calls).containsExactly("wake 16", "wake 17", "wake 18", "wake 19");
        });

    assertThat(calls).hasSize(20).doesNotHaveDuplicates();
  }

  @Test
  void eachBatchOfAThreadPostponesItsOwnWakeUps() {
    for (int i = 0; i < 2; i++) {
      Wakeups.batch(
          () -> {
            Wakeups.wake(wakeup);
            calls.add("work");
          });
    }

    assertThat(calls).containsExactly("work", "wake", "work", "wake");
  }
}
