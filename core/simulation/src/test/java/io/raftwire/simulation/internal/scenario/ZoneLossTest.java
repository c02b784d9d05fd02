// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Members;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Moves a replica from the third to the fourth of four simulated hosts. Those two share a zone, and
 * each of the others has its own. One zone is cut off at each message of the move in turn.
 */
@Tag("long")
@Tag("extended")
class ZoneLossTest {

  private static final long MILLISECOND = 1_000_000;

  @ParameterizedTest
  @CsvSource({"0, 2, 4", "2, 2, 4", "0, 0, 1", "0, 1, 2"})
  void theLossOfAZoneStopsNoGroupDuringAMove(int leader, int firstLost, int endLost) {
    List<Members> atLoss = new ArrayList<>();
    for (int step = 0; step == atLoss.size(); step++) {
      int messages = step;
      Runner runner =
          Runner.ofHosts(
              ZoneLossTest::configure,
              hosts ->
                  new Move(hosts, hosts.cluster.hosts.subList(firstLost, endLost), atLoss)
                      .run(leader, messages),
              null);
      assertThat(runner.run(1, 1, 1).violations()).as("after %d messages", step).isEmpty();
    }

    assertThat(atLoss).anyMatch(Members::isJoint).allMatch(one -> one.voters().size() == 3);
  }

  private static void configure(RunSettings settings) {
    settings.size = 4;
    settings.balanceLeaders = false;
    settings.versions = false;
    settings.heartbeat = 100 * MILLISECOND;
    settings.electionTimeout = 1000 * MILLISECOND;
    settings.requestTimeout = 7000 * MILLISECOND;
    settings.networkLatency = MILLISECOND;
    settings.threadLatency = MILLISECOND / 100;
    settings.diskLatency = MILLISECOND / 10;
    settings.applyLatency = MILLISECOND / 10;
    settings.snapshotLatency = MILLISECOND;
    settings.restoreFailure = 0;
  }

  private static final class Move {

    private final HostDriver hosts;
    private final List<Machine> machines;
    private final List<Machine> zone;
    private final List<Members> atLoss;
    private final Group group;
    private int sent;

    Move(HostDriver hosts, List<Machine> zone, List<Members> atLoss) {
      this.hosts = hosts;
      this.machines = hosts.cluster.hosts;
      this.zone = zone;
      this.atLoss = atLoss;
      hosts.cluster.network.faulty = false;
      group = hosts.create(0, machines.subList(0, 3)).group();
    }

    void run(int leaderHost, int messages) {
      await("the start", () -> hosts.operator.isIdle() && group.up().size() == 3);
      hosts.awaitConvergence();
      NodeInstance leader = Objects.requireNonNull(group.node(machines.get(leaderHost)));
      leader.process.run(
          () -> leader.raft().membership().transferLeadership(leader.id).subscribe());
      await("the leader", leader::leads);
      hosts.cluster.onSend =
          (sender, message) -> {
            boolean heartbeat =
                message.getType() == MessageType.MsgHeartbeat
                    || message.getType() == MessageType.MsgHeartbeatResp;
            if (!heartbeat && isMoving() && sent++ == messages) {
              atLoss.add(group.consensus.latest());
              setCutOff(true);
            }
          };
      RaftHost<?, ?, ?> raft = ((HostIncarnation) leader.incarnation).raft;
      leader.process.run(
          () ->
              raft.admin()
                  .moveReplica(0, machines.get(2).id, machines.get(3).id)
                  .onErrorComplete()
                  .subscribe());
      await("the loss or the move", () -> sent > messages || isMoved());

      Machine survivor = machines.get(zone.contains(machines.get(0)) ? 1 : 0);
      AtomicBoolean written = new AtomicBoolean();
      // The former leader may still be named at first.
      hosts.loop.run(4000 * MILLISECOND);
      hosts
          .group(0)
          .workload()
          .write(
              Objects.requireNonNull(group.node(survivor)),
              0,
              failure -> written.set(failure == null));
      await("a write", written::get);

      setCutOff(false);
      await("the end of the move", this::isMoved);
    }

    private boolean isMoving() {
      return group.consensus.latest().all().size() == 4;
    }

    private boolean isMoved() {
      return group.consensus.latest().removed().size() == 1;
    }

    private void setCutOff(boolean blocked) {
      for (Machine inside : zone) {
        for (Machine outside : machines) {
          if (!zone.contains(outside)) {
            hosts.cluster.network.link(inside.id, outside.id).blocked = blocked;
            hosts.cluster.network.link(outside.id, inside.id).blocked = blocked;
          }
        }
      }
    }

    private void await(String what, BooleanSupplier condition) {
      for (int millis = 0; !condition.getAsBoolean() && !hosts.loop.failed(); millis += 10) {
        assertThat(millis)
            .as(() -> "waiting for " + what + hosts.cluster.describe())
            .isLessThan(30_000);
        hosts.loop.run(10 * MILLISECOND);
      }
    }
  }
}
