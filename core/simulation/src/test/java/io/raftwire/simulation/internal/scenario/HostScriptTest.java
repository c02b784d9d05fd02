// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Single faults on four simulated hosts, the first three of which have four groups. */
@Tag("long")
class HostScriptTest {

  @Test
  void aStateMachineThatHangsDelaysNoOtherGroupOnItsHost() {
    simulate(
        // A small log would make another group take a snapshot, and that task would hang instead.
        settings -> settings.maxLogBytes = 1 << 20,
        hosts -> {
          // The next task hangs, so the other groups must have no work left.
          hosts.awaitService();
          hosts.loop.run(hosts.cluster.timeouts(4));
          NodeInstance stuck = Objects.requireNonNull(hosts.group(0).group().node(hosts.host(1)));
          stuck.process.scheduler(Pool.APPLY).hang();
          Set<MemberId> unserved = new HashSet<>();
          // Enough entries to exceed the host's budget for applying them.
          for (int i = 0; i < 16; i++) {
            hosts.group(0).workload().probe(hosts.host(2), new HashSet<>());
            hosts.group(0).workload().probe(stuck.host, unserved);
            hosts.loop.run(hosts.cluster.timeouts(1) / 2);
          }

          for (HostDriver.Hosted other : hosts.live().subList(1, 4)) {
            Set<MemberId> served = new HashSet<>();
            hosts.cluster.await(
                () -> other.group() + " does not serve",
                () -> {
                  other.workload().probe(stuck.host, served);
                  return !served.isEmpty();
                });
          }
          assertThat(unserved).isEmpty();
        });
  }

  @Test
  void snapshotsThatWaitForASlowOneStayWithinTheLimit() {
    simulate(
        hosts -> {
          Incarnation slow = Objects.requireNonNull(hosts.host(1).current);
          slow.process.scheduler(Pool.SNAPSHOT).hang();
          hosts.awaitService();
          slow.nodes.forEach((id, node) -> hosts.group(id).workload().snapshot(node));
          hosts.loop.run(hosts.cluster.timeouts(5));
          hosts.cluster.heal();
          hosts.awaitIdle();
        });
  }

  @Test
  void aReplicaMovesAwayAndBackThroughPowerLosses() {
    simulate(
        hosts -> {
          hosts.cluster.onRemoval = target -> hosts.loop.after(0, () -> target.host.crash(true));
          HostDriver.Hosted hosted = hosts.group(0);
          move(hosts, 0, 1, 4);
          move(hosts, 0, 4, 1);
          hosts.awaitService();
          hosts.awaitIdle();

          assertThat(hosted.group().voters())
              .containsExactly(MemberId.of(2), MemberId.of(3), MemberId.of(2L << 48 | 1));
        });
  }

  @Test
  void aFounderThatWasDownUntilItsReplicaHadMovedCanJoin() {
    simulate(
        hosts -> {
          Machine absent = hosts.host(4);
          absent.downUntil = Long.MAX_VALUE;
          absent.crash(false);
          Group group = hosts.create(9, List.of(hosts.host(1), hosts.host(2), absent)).group();
          hosts.cluster.await(() -> "the group is not created", hosts.operator::isIdle);
          OperatorCommand away = command(hosts, 9, 4, 3);
          hosts.cluster.await(() -> "the replica does not move", away::isDone);
          hosts.cluster.heal();
          move(hosts, 9, 3, 4);
          assertThat(group.voters()).contains(MemberId.of(2L << 48 | 4));
        });
  }

  @Test
  void aReplicaThatIsMovedBeforeItsOnlyFounderHasStartedArrives() {
    simulate(
        hosts -> {
          Machine absent = hosts.host(4);
          absent.downUntil = Long.MAX_VALUE;
          absent.crash(false);
          Group group = hosts.create(9, List.of(absent)).group();
          hosts.cluster.await(() -> "the group is not created", hosts.operator::isIdle);
          OperatorCommand away = command(hosts, 9, 4, 1);
          hosts.loop.run(hosts.cluster.timeouts(3));
          hosts.cluster.heal();
          hosts.cluster.await(() -> "the replica does not move", away::isDone);
          hosts.awaitConvergence();
          assertThat(group.voters()).containsExactly(MemberId.of(1L << 48 | 1));
        });
  }

  @Test
  void aNewReplicaThatReceivesEntriesButNeverCatchesUpGetsAnObstacle() {
    simulate(
        settings -> {
          settings.memoryBytes = 64 << 20;
          settings.maxLogBytes = 1 << 20;
          settings.snapshotCount = 100_000;
        },
        hosts -> {
          // The links to host 4 carry fewer commands than the group commits.
          for (int from = 1; from <= 3; from++) {
            hosts.cluster.network.link(MemberId.of(from), MemberId.of(4)).bandwidth =
                200 * 1_000_000_000L / hosts.cluster.timeouts(1);
          }
          command(hosts, 0, 3, 4);

          hosts.cluster.await(
              () -> "the move has no obstacle",
              () -> {
                hosts.group(0).workload().probe(hosts.host(1), new HashSet<>());
                for (int i = 1; i < 8; i++) {
                  hosts.loop.after(
                      i * hosts.cluster.timeouts(1) / 8,
                      () -> hosts.group(0).workload().probe(hosts.host(1), new HashSet<>()));
                }
                return PlacementChecker.raft(hosts.host(1)).catalog().moves().stream()
                    .anyMatch(move -> move.obstacle().orElse("").contains("has not caught up"));
              });
          hosts.cluster.heal();
          hosts.awaitConvergence();
        });
  }

  private static void move(HostDriver hosts, long group, int from, int to) {
    OperatorCommand move = command(hosts, group, from, to);
    hosts.cluster.await(() -> "the replica does not move", move::isDone);
    hosts.awaitConvergence();
  }

  private static OperatorCommand command(HostDriver hosts, long group, int from, int to) {
    return new OperatorCommand(
            hosts.cluster,
            "moveReplica",
            via ->
                ((HostIncarnation) via)
                    .raft
                    .admin()
                    .moveReplica(group, MemberId.of(from), MemberId.of(to)))
        .start();
  }

  private static void simulate(Consumer<HostDriver> script) {
    simulate(settings -> {}, script);
  }

  private static void simulate(Consumer<RunSettings> overrides, Consumer<HostDriver> script) {
    Runner.ofHosts(
            settings -> {
              settings.size = 4;
              settings.threads = 1;
              settings.memoryBytes = 16_384;
              settings.maxConcurrentSnapshots = 1;
              settings.balanceLeaders = false;
              overrides.accept(settings);
            },
            hosts -> {
              hosts.cluster.heal();
              for (int group = 0; group < 4; group++) {
                hosts.create(group, List.of(hosts.host(1), hosts.host(2), hosts.host(3)));
              }
              hosts.awaitConvergence();
              script.accept(hosts);
            },
            null)
        .run(1, 2, 1)
        .assertNoViolations();
  }
}
