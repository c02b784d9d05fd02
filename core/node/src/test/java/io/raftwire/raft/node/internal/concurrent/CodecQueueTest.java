// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.internal.Wakeups;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CodecQueueTest {

  private final Queue<Runnable> pool = new ArrayDeque<>();
  private final List<Throwable> errors = new ArrayList<>();
  private final List<String> ran = new ArrayList<>();
  // The clock overflows within the first slice, as System.nanoTime() may.
  private long now = Long.MAX_VALUE - 1_000_000;
  private final CodecQueue queue = new CodecQueue(pool::add, () -> now, errors::add);

  @Test
  void oneTaskServesAllOwnersInTurns() {
    CompletableFuture<String> first = call("a1", 0);
    List.of("a2", "a3", "b1", "c1", "b2").forEach(name -> call(name, 0));

    pool.remove().run();

    assertThat(ran).containsExactly("a1", "b1", "c1", "a2", "b2", "a3");
    assertThat(first).isCompletedWithValue("a1");
    assertThat(pool).isEmpty();
    assertThat(errors).isEmpty();
  }

  @Test
  void aCancelledRequestLeavesTheQueueAndItsOwnersOtherRequestsStay() {
    call("a1", 0).cancel(false);
    call("b1", 0);
    call("b2", 0).cancel(false);

    pool.remove().run();

    assertThat(ran).containsExactly("b1");
    assertThat(errors).isEmpty();
  }

  @Test
  void thePoolGetsItsThreadBackAfterTenMilliseconds() {
    now = 1_000_000_000;
    List.of("a1", "a2", "a3").forEach(name -> call(name, 5));

    pool.remove().run();
    assertThat(ran).containsExactly("a1", "a2");

    pool.remove().run();
    assertThat(ran).containsExactly("a1", "a2", "a3");
  }

  @Test
  void aFailureEndsOnlyItsOwnRequest() {
    CompletableFuture<Object> failed =
        queue
            .call(
                'a',
                () -> {
                  throw new IOException();
                })
            .toFuture();
    CompletableFuture<String> next = call("a2", 0);

    pool.remove().run();

    assertThat(failed).isCompletedExceptionally();
    assertThat(next).isCompletedWithValue("a2");
  }

  @Test
  void theWakeUpsOfASliceWaitForItsEnd() {
    call("a1", 0).thenRun(() -> Wakeups.wake(() -> ran.add("woken")));
    call("a2", 0);

    pool.remove().run();

    assertThat(ran).containsExactly("a1", "a2", "woken");
  }

  /** Makes a request of the owner with which its name starts. */
  private CompletableFuture<String> call(String name, long millis) {
    return queue
        .call(
            name.charAt(0),
            () -> {
              now += millis * 1_000_000;
              ran.add(name);
              return name;
            })
        .toFuture();
  }
}
