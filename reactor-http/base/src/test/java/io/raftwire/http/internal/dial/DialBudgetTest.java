// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class DialBudgetTest {

  private long nanos;
  private final DialBudget budget = new DialBudget(() -> nanos);

  /** Tries ten times per second, and returns the number of permits. */
  private int permitsWithin(int seconds, IntFunction<String> address) {
    int permits = 0;
    for (int i = 0; i < seconds * 10; i++) {
      permits += budget.tryAcquire(address.apply(i)) ? 1 : 0;
      nanos += TimeUnit.MILLISECONDS.toNanos(100);
    }
    return permits;
  }

  @Test
  void oneAddressIsSoonDialledOncePerMinuteAndLeavesPermitsForOthers() {
    assertThat(permitsWithin(64, i -> "a:1")).isEqualTo(14);
    assertThat(permitsWithin(640, i -> "a:1")).isEqualTo(10);
    assertThat(budget.tryAcquire("b:1")).isTrue();
  }

  @Test
  void allAddressesTogetherGetOnePermitPerSecondAfterABurst() {
    assertThat(permitsWithin(100, i -> "a:" + i)).isEqualTo(DialBudget.BURST + 99);
  }

  @Test
  void acceptedRequestsAreNotLimited() {
    for (int i = 0; i < 1_000; i++) {
      assertThat(budget.tryAcquire("a:1")).isTrue();
      budget.refund("a:1");
    }
  }
}
