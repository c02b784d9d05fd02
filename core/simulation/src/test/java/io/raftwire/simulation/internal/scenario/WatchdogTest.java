// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.simulation.Simulation.Report;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WatchdogTest {

  @Test
  void aTaskThatNeverReturnsFailsItsSeedAndEndsTheRange() {
    AtomicBoolean released = new AtomicBoolean();
    Runner runner =
        runner(
            loop -> {
              while (!released.get()) {
                Thread.onSpinWait();
              }
            });
    try {
      Report report = runner.run(7, 3, 1, 2);

      assertThat(report.runs()).isEqualTo(1);
      assertThat(report.violations())
          .singleElement()
          .asString()
          .startsWith("seed 7: a task does not return");
    } finally {
      released.set(true);
    }
  }

  @Test
  void aTaskThatSchedulesWithoutEndFailsBeforeItFillsTheHeap() {
    Runner runner =
        runner(
            loop -> {
              while (true) {
                loop.after(1, () -> {});
              }
            });

    assertThat(runner.run(7, 1, 1).violations())
        .singleElement()
        .asString()
        .startsWith("seed 7: a task does not return");
  }

  @Test
  void tasksThatKeepTheClockFromAdvancingFailTheirSeed() {
    Runner runner =
        runner(
            loop -> {
              repeat(loop);
              loop.run(1);
            });

    assertThat(runner.run(7, 1, 1).violations())
        .singleElement()
        .asString()
        .startsWith("seed 7: ")
        .contains("a task spins");
  }

  private static void repeat(SimulationLoop loop) {
    loop.after(0, () -> repeat(loop));
  }

  private static Runner runner(Runner.Scenario scenario) {
    return new Runner(scenario, new Enum<?>[0], null);
  }
}
