// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.simulation.Simulation;
import io.raftwire.simulation.internal.scenario.DivergenceRun.Planted;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class DivergenceSimulationTest {

  private static Simulation.Report run(Planted planted, long firstSeed, int runs) {
    return new Runner(
            loop -> DivergenceRun.execute(loop, planted),
            DivergenceRun.Seen.values(),
            Boolean.getBoolean("simulation.trace") ? System.out::println : null)
        .run(firstSeed, runs, 2);
  }

  @Test
  void eachLastingDifferenceIsFoundAndNoHealthyMemberIsAccused() {
    Simulation.Report report =
        run(
            Planted.NOTHING,
            Long.getLong("simulation.seed", 1),
            Integer.getInteger("simulation.runs", 20));

    report.assertNoViolations();
    assertThat(report.counters().get("MEMBER_STOPPED")).isPositive();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void thatHoldsInFiveThousandSeeds() {
    Simulation.Report report = run(Planted.NOTHING, 1000, 5000);

    report.assertNoViolations();
    for (DivergenceRun.Seen seen : DivergenceRun.Seen.values()) {
      assertThat(report.counters().get(seen.name())).as(seen.name()).isPositive();
    }
  }

  @Test
  void aPlantedFalseAlarmIsCaught() {
    assertThat(run(Planted.FALSE_ALARM, 1, 6).violations())
        .anyMatch(violation -> violation.message().contains("is healthy, but accused"));
  }

  @Test
  void aPlantedMissIsCaught() {
    assertThat(run(Planted.MISS, 1, 6).violations())
        .anyMatch(violation -> violation.message().contains("a difference is not found"));
  }
}
