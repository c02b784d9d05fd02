// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplyPaceTest {

  /**
   * Each letter is a period of 1,000 ns: with three commands of 80 ns (s), with one (o), with three
   * of 79 ns (f), or idle (.). The second column has the time for a command on the fastest peer.
   */
  @ParameterizedTest
  @CsvSource({
    "ss, 10, false",
    "sss, 10, true",
    "sss, 0, false",
    "fff, 10, false",
    "ooo, 10, false",
    "s.........s.........s, 10, true",
    "ss..........s, 10, false",
    "sssfffffffff, 10, true",
    "sssffffffffff, 10, false",
    "sss.........., 10, false"
  })
  void aProcessIsSlowAfterThreeSlowPeriodsUntilTenCalmOnes(
      String periods, long fastest, boolean slow) {
    ApplyPace pace = new ApplyPace();
    ApplyPace.Meter meter = pace.meter(0);
    for (char period : periods.toCharArray()) {
      int count = period == '.' ? 0 : period == 'o' ? 1 : 3;
      if (count > 0) {
        meter.applied(count, count * (period == 'f' ? 79L : 80L));
      }
      pace.endPeriod(1000, fastest);
    }

    assertThat(pace.isSlow()).isEqualTo(slow);
    assertThat(pace.commandNanos(0)).isEqualTo(periods.endsWith("f") ? 79 : 80);
  }

  @Test
  void onlyTheGroupThatThePeersHaveReportedIsCompared() {
    ApplyPace pace = new ApplyPace();
    ApplyPace.Meter cheap = pace.meter(0);
    ApplyPace.Meter costly = pace.meter(7);
    for (int period = 0; period < 3; period++) {
      cheap.applied(1, 10);
      costly.applied(1, 900);
      pace.endPeriod(1000, 10);
    }

    assertThat(pace.busiest()).isEqualTo(7);
    assertThat(pace.isSlow()).isFalse();
  }

  @Test
  void aStoppedGroupIsForgottenWithItsCurrentPeriod() {
    ApplyPace pace = new ApplyPace();
    pace.meter(3).applied(1, 10);
    pace.meter(7).applied(1, 900);

    pace.forget(7);
    pace.endPeriod(1000, 10);

    assertThat(pace.busiest()).isEqualTo(3);
    assertThat(pace.commandNanos(7)).isZero();
  }
}
