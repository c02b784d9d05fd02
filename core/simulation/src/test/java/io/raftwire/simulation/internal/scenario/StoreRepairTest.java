// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.model.Application;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Three simulated hosts have twelve durable state machines, whose snapshots copy their stores. One
 * host dies, and a fourth one with an empty volume takes its replicas. No host may run short of
 * space.
 */
@Tag("long")
class StoreRepairTest {

  private static final long MILLISECOND = 1_000_000;
  private static final int GROUPS = 12;
  private static final int STORE_BYTES = 100_000;

  // The volumes are given in stores.
  @ParameterizedTest(name = "survivors: {0}, new host: {1}")
  @CsvSource({"19, 100", "100, 19"})
  void allStoresAreRebuilt(int survivors, int newHost) {
    run(
        5,
        hosts -> {
          Machine dead = killAfterWrites(hosts, survivors, newHost);
          hosts.await(
              "not repaired",
              each ->
                  each.group().voters().stream().map(hosts.cluster::host).noneMatch(dead::equals));
        });
  }

  @Test
  void aStoreThatHasGrownSinceItsLastSnapshotGoesOnlyWhereItFits() {
    run(
        100_000,
        hosts -> {
          killAfterWrites(hosts, 100, 3);
          hosts.loop.run(hosts.cluster.timeouts(20));

          assertThat(PlacementChecker.raft(hosts.host(1)).catalog().moves())
              .hasSize(GROUPS)
              .allMatch(
                  move ->
                      !move.running()
                          && move.obstacle().orElse("").contains("too little disk space"));
        });
  }

  @Test
  void aBackupLeavesNoCopiesOfTheStores() {
    run(
        5,
        hosts -> {
          write(hosts, 19, 100);
          OperatorCommand backup =
              new OperatorCommand(
                      hosts.cluster,
                      "backup",
                      via ->
                          via.backup(
                              hosts
                                  .cluster
                                  .directory(new Disk(hosts.loop))
                                  .resolveSibling("backup")))
                  .start();
          hosts.cluster.await(() -> "the backup does not complete", backup::isDone);
          hosts.loop.run(hosts.cluster.timeouts(2));

          assertThat(hosts.cluster.hosts)
              .allMatch(host -> host.disk.used() < (GROUPS + 1L) * STORE_BYTES);
        });
  }

  @Test
  void aCopyThatACheckpointReplacesIsNotKeptOnAHalfFullVolume() {
    run(
        5,
        hosts -> {
          write(hosts, 19, 100);
          // Its snapshots are directories, whose files a later transfer could reuse.
          NodeInstance node = Objects.requireNonNull(hosts.cluster.groups.get(0L)).up().get(0);
          AtomicBoolean taken = new AtomicBoolean();
          node.incarnation.call(
              "snapshot()", node.raft().snapshot(), error -> false, () -> taken.set(true));
          hosts.cluster.await(() -> "the snapshot is not taken", taken::get);
          for (int writes = 0; writes < 30; writes++) {
            hosts.awaitService();
          }

          assertThat(node.host.disk.used()).isLessThan((GROUPS + 1L) * STORE_BYTES);
        });
  }

  private static Machine killAfterWrites(HostDriver hosts, int survivors, int newHost) {
    write(hosts, survivors, newHost);
    Machine dead = hosts.host(3);
    dead.retired = true;
    dead.crash(false);
    return dead;
  }

  private static void write(HostDriver hosts, int survivors, int newHost) {
    Cluster cluster = hosts.cluster;
    cluster.heal();
    cluster.await(() -> "the hosts are not founded", cluster::isReady);
    for (int id = 0; id < GROUPS; id++) {
      hosts.create(id, List.of(), Application.durable(id % 2 == 0, STORE_BYTES));
    }
    hosts.awaitConvergence();
    for (int writes = 0; writes < 30; writes++) {
      hosts.awaitService();
    }
    cluster.hosts.forEach(host -> host.disk.capacity = (long) survivors * STORE_BYTES);
    cluster.newHost().disk.capacity = (long) newHost * STORE_BYTES;
    cluster.await(() -> "the new host does not join", cluster::isReady);
    hosts.loop.run(cluster.timeouts(3));
    hosts.loop.repeat(
        cluster.timeouts(1) / 10,
        () -> true,
        () -> cluster.hosts.forEach(host -> requireSpace(hosts, host)));
  }

  private static void requireSpace(HostDriver hosts, Machine host) {
    if (host.disk.free() < host.disk.capacity / 10) {
      hosts.loop.violation("host " + host.id + " has filled its volume beyond the reserve");
    }
  }

  private static void run(long snapshotCount, Consumer<HostDriver> script) {
    Runner.ofHosts(settings -> configure(settings, snapshotCount), script, null)
        .run(1, 2, 1)
        .assertNoViolations();
  }

  private static void configure(RunSettings settings, long snapshotCount) {
    settings.size = 3;
    settings.balanceReplicas = false;
    settings.versions = false;
    settings.heartbeat = 100 * MILLISECOND;
    settings.electionTimeout = 1000 * MILLISECOND;
    settings.requestTimeout = 7000 * MILLISECOND;
    settings.deadHostTimeout = 4000 * MILLISECOND;
    settings.networkLatency = MILLISECOND;
    settings.threadLatency = MILLISECOND / 100;
    settings.diskLatency = MILLISECOND / 10;
    settings.applyLatency = MILLISECOND / 10;
    settings.snapshotLatency = MILLISECOND;
    settings.restoreFailure = 0;
    settings.memoryBytes = 64 << 20;
    settings.maxLogBytes = 8192 * snapshotCount;
    settings.snapshotCount = snapshotCount;
    settings.snapshotCatchUpEntries = 0;
    settings.maxConcurrentSnapshots = 4;
  }
}
