// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {

  private final Queue<Runnable> worker = new ArrayDeque<>();
  private final List<String> calls = new ArrayList<>();
  private final Queue<Runnable> afterBurst = new ArrayDeque<>();
  private final SerialExecutor executor =
      new SerialExecutor(worker::add, 2, this::endBurst, error -> calls.add(error.getMessage()));

  @Test
  void tasksRunInOrderInBoundedBurstsThatWaitInTheWorkersQueueOneAtATime() {
    List.of("a", "b", "c").forEach(name -> executor.execute(() -> calls.add(name)));

    runBursts(2);

    assertThat(calls).containsExactly("a", "b", "end", "c", "end");
  }

  @Test
  void wakeUpsShareABurstUnlessItsTasksHaveRunAlready() {
    executor.wake();
    executor.wake();
    afterBurst.add(executor::wake);

    runBursts(2);

    assertThat(calls).containsExactly("end", "end");
  }

  @Test
  void neitherAnErrorNorAnInterruptReachesTheNextTask() {
    executor.execute(
        () -> {
          Thread.currentThread().interrupt();
          throw new StackOverflowError("failed");
        });
    executor.execute(() -> calls.add("interrupted: " + Thread.interrupted()));

    runBursts(1);

    assertThat(calls).containsExactly("failed", "interrupted: false", "end");
  }

  private void runBursts(int count) {
    for (int i = 0; i < count; i++) {
      assertThat(worker).hasSize(1);
      worker.remove().run();
    }
    assertThat(worker).isEmpty();
  }

  private void endBurst() {
    calls.add("end");
    if (!afterBurst.isEmpty()) {
      afterBurst.remove().run();
    }
  }
}
