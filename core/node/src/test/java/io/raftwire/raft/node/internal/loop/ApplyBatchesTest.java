// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplyBatchesTest {

  private final AtomicInteger wakeups = new AtomicInteger();
  private final ApplyBatches batches = new ApplyBatches(wakeups::incrementAndGet);

  /** The columns: whether something waits, a change of the members, and the wake-ups. */
  @ParameterizedTest
  @CsvSource({"false, false, 0", "false, true, 1", "true, false, 1"})
  void theApplierWakesTheRaftThreadOnlyIfThatCannotWait(
      boolean awaited, boolean hasChange, int expected) {
    ApplyBatches.Batch batch = batches.add(List.of(), 100, hasChange);
    batches.setAwaited(awaited);

    batch.progressed(true);

    assertThat(wakeups).hasValue(expected);
    assertThat(batches.pollFinished()).isSameAs(batch);
    assertThat(batches.isEmpty()).isTrue();
  }

  @Test
  void aSliceWakesTheRaftThreadButDoesNotFinishItsBatch() {
    batches.add(List.of(), 100, false).progressed(false);

    assertThat(wakeups).hasValue(1);
    assertThat(batches.pollFinished()).isNull();
    assertThat(batches.isEmpty()).isFalse();
  }

  @Test
  void aBatchThatFinishedJustBeforeItWasAwaitedStillCausesAWakeUp() {
    ApplyBatches.Batch batch = batches.add(List.of(), 100, false);
    batches.setAwaited(false);
    batches.setAwaited(true);
    batches.setAwaited(false);
    batch.progressed(true);
    assertThat(wakeups).hasValue(0);

    batches.setAwaited(true);

    assertThat(wakeups).hasValue(1);
  }
}
