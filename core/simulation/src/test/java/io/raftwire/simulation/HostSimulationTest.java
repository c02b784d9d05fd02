// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HostSimulationTest {

  @Test
  void theHostPassesOneSeed() {
    Simulation.builtInHosts().run(1, 1).assertNoViolations();
  }

  @Test
  @Tag("long")
  void theHostPassesManySeeds() {
    Simulation.builtInHosts().withThreads(2).run(2, 12).assertNoViolations();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void theHostPassesAThousandSeedsWhichReachEveryRareState() {
    Simulation.Report report = Simulation.builtInHosts().withThreads(2).run(1001, 1000);

    report.assertNoViolations();
    assertThat(report.counters())
        .containsKeys("SEGMENT_DELETED", "SNAPSHOT_INSTALLED", "CRASH_IN_SYSTEM_CALL")
        .allSatisfy((name, count) -> assertThat(count).as(name).isPositive());
  }

  @Test
  @Tag("long")
  void aSeedAlwaysGivesTheSameRun() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    Simulation.Report report = Simulation.builtInHosts().withTrace(first::add).run(100, 2);
    Simulation.builtInHosts().withTrace(second::add).run(100, 2);

    assertThat(first).isNotEmpty().isEqualTo(second);
    assertThat(Simulation.builtInHosts().withThreads(2).run(100, 2)).isEqualTo(report);
  }
}
