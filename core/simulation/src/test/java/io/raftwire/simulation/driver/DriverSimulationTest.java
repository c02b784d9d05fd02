// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.simulation.driver.DriverSimulation.Probe;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that drivers stay safe under faults and recover from them. A failing seed is printed; set
 * the system property {@code raft.seed} to run it again as the first seed, and {@code
 * raft.clusters} for the number of seeds.
 */
class DriverSimulationTest {

  // Only one seed in twenty reaches the rarest probe, so a shorter series could miss it by chance.
  private static final int MIN_CLUSTERS_FOR_PROBES = 200;

  @Test
  void staysSafeAndRecovers() {
    run(Integer.getInteger("raft.clusters", 40));
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void staysSafeAndRecoversWithManySeeds() {
    run(250);
  }

  @Test
  void repeatsTheRunOfASeed() {
    long seed = firstSeed();
    assertThat(new DriverSimulation(seed).run()).isEqualTo(new DriverSimulation(seed).run());
  }

  private static long firstSeed() {
    long first = Long.getLong("raft.seed", new Random().nextInt(1_000_000_000));
    System.out.println("raft.seed=" + first);
    return first;
  }

  private static void run(int clusters) {
    long first = firstSeed();
    Map<Probe, Integer> probes = new EnumMap<>(Probe.class);
    for (long seed = first; seed < first + clusters; seed++) {
      new DriverSimulation(seed).run().forEach((probe, n) -> probes.merge(probe, n, Integer::sum));
    }
    System.out.println(clusters + " clusters: " + probes);
    if (clusters >= MIN_CLUSTERS_FOR_PROBES) {
      assertThat(probes).containsKeys(Probe.values());
    }
  }
}
