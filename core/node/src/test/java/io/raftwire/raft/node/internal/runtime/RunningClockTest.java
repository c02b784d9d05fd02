// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.node.internal.TestReplica;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RunningClockTest {

  private final TestReplica replica = new TestReplica();
  private final RunningClock clock = new RunningClock(replica.node.settings());

  @Test
  void onlyATimeWithoutTicksIsDeducted() {
    clock.countTicker(1);
    for (int tick = 0; tick < 100; tick++) {
      assertThat(measure(100)).isEqualTo(100);
    }
    assertThat(measure(600)).isEqualTo(600);
    assertThat(measure(5000)).isZero();
    assertThat(measure(100)).isEqualTo(100);
  }

  @Test
  void withoutATickerNothingIsDeducted() {
    assertThat(measure(5000)).isEqualTo(5000);
    clock.countTicker(1);
    clock.countTicker(-1);
    assertThat(measure(5000)).isEqualTo(5000);
  }

  private long measure(long millis) {
    long start = clock.nanoTime();
    replica.advance(millis);
    return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - start);
  }
}
