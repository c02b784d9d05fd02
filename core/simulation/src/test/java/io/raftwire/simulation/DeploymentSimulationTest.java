// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeploymentSimulationTest {

  @Test
  void deploymentsPassOneSeed() {
    Simulation.builtInDeployments().run(1, 1).assertNoViolations();
  }

  @Test
  @Tag("long")
  void aMemberMayBeDialedWithItsOwnId() {
    // In this seed, a lost volume returns to its machine.
    Simulation.builtInDeployments().run(1106, 1).assertNoViolations();
  }

  @Test
  @Tag("long")
  void deploymentsPassManySeeds() {
    Simulation.builtInDeployments().withThreads(2).run(2, 16).assertNoViolations();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void deploymentsPassAThousandSeedsWhichReachEveryStep() {
    Simulation.Report report = Simulation.builtInDeployments().withThreads(2).run(1001, 1000);

    report.assertNoViolations();
    for (String step :
        List.of(
            "TWIN_FOUNDED",
            "SERVER_ADDED",
            "SERVER_REMOVED",
            "ADDRESSES_CHANGED",
            "VOLUMES_REPLACED",
            "LOST_VOLUME_RETURNED",
            "MANY_VOLUMES_LOST",
            "FOUNDED_AGAIN",
            "BACKUP_RESTORED",
            "RESTORE_REHEARSED",
            "CLUSTER_FORCED",
            "GROUP_FORCED",
            "GROUP_RESTORED",
            "ZONE_LOST",
            "ZONE_LOST_DURING_MOVES",
            "HOST_REMOVED_AND_RESTARTED",
            "REMOVAL_CANCELLED",
            "HEALTHY_GROUP_FORCED",
            "ALL_GROUPS_BACKED_UP",
            "HEALED_BESIDE_DEAD_HOSTS",
            "CATALOG_VOTERS_CHANGED",
            "ZONE_DIED",
            "HOST_FLAPS",
            "HOST_APPLIES_SLOWLY",
            "OLD_HOST_ADDED",
            "SMALL_HOST_ADDED",
            "VOLUME_FILLED",
            "SNAPSHOTS_REFUSED",
            "LINK_CUT",
            "MOVE_DID_NOT_FIT",
            "FULL_HOST_RELIEVED",
            "MOVES_AT_LIMIT",
            "REPLICA_BALANCED",
            "REPLICA_MOVED",
            "CRASH_IN_SYSTEM_CALL")) {
      assertThat(report.counters().get(step)).as(step).isPositive();
    }
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void aSeedAlwaysGivesTheSameRun() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    Simulation.Report report = Simulation.builtInDeployments().withTrace(first::add).run(100, 12);
    Simulation.builtInDeployments().withTrace(second::add).run(100, 12);

    report.assertNoViolations();
    assertThat(first).isNotEmpty().isEqualTo(second);
    assertThat(Simulation.builtInDeployments().withThreads(2).run(100, 12)).isEqualTo(report);
  }
}
