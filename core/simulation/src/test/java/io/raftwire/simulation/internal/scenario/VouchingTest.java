// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static io.raftwire.simulation.internal.scenario.GroupScript.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.RawNode;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Hosts whose reports vouch for groups that are awake. Most scripts run twice, and compare such
 * hosts with those that have too few groups for that.
 */
@Tag("long")
class VouchingTest {

  private static final int GROUPS = 9;

  @Test
  void busyGroupsSendFewHeartbeatsAndStayReady() {
    ToLongFunction<GroupScript> heartbeats =
        s -> {
          List<Boolean> changes = new ArrayList<>();
          for (NodeInstance node : s.nodes(any -> true)) {
            node.process.run(
                () -> node.raft().statuses().subscribe(status -> changes.add(status.ready())));
          }
          load(s, 150, 20_000);
          assertThat(changes).hasSize(3 * GROUPS).containsOnly(true);
          return s.sent.stream()
              .filter(one -> one.getType() == MessageType.MsgHeartbeat)
              .filter(one -> !RawNode.isCommitNotice(one))
              .count();
        };

    assertThat(measure(true, heartbeats)).isLessThan(measure(false, heartbeats) / 10);
  }

  @ParameterizedTest
  @ValueSource(longs = {150, 450, 950, 1150, 1350})
  void noPauseBetweenCommandsMakesAReplicaUnready(long pause) {
    measure(
        true,
        s -> {
          List<Long> terms = s.terms();
          List<Boolean> changes = new ArrayList<>();
          for (NodeInstance node : s.nodes(any -> true)) {
            node.process.run(
                () -> node.raft().statuses().subscribe(status -> changes.add(status.ready())));
          }
          load(s, pause, 20_000);
          s.within(2000, "sleep", s::allAsleep);
          assertThat(changes).hasSize(3 * GROUPS).containsOnly(true);
          assertThat(s.terms()).isEqualTo(terms);
          return 0;
        });
  }

  @Test
  void aFollowerLearnsOfACommitWithinAHeartbeatInterval() {
    measure(
        true,
        s -> {
          for (int i = 0; i < 30; i++) {
            s.write(s.leader(0), 100);
            s.within(110, "the commit on the followers", s::converged);
            s.run(7L * i);
          }
          return 0;
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"crash", "partition", "worker", "replica"})
  void aGroupGetsANewLeaderAsSoonAsWithHeartbeats(String fault) {
    ToLongFunction<GroupScript> failover =
        s -> {
          // Group 1 is on the second worker, and the hosts' reports are on the first.
          NodeInstance leader = s.leader(1);
          List<NodeInstance> others = s.others(leader);
          long start = s.hosts.loop.now();
          switch (fault) {
            case "crash" -> s.kill(leader.host);
            case "worker" -> leader.process.scheduler(Pool.RAFT, 1).hang();
            case "replica" -> s.killForGood(leader);
            default ->
                others.forEach(
                    to -> s.hosts.cluster.network.link(leader.host.id, to.host.id).blocked = true);
          }
          s.within(4000, "an election", () -> others.stream().anyMatch(NodeInstance::leads));
          return (s.hosts.loop.now() - start) / MILLISECOND;
        };

    // The random part of the timeout differs between the runs.
    assertThat(measure(true, failover)).isLessThan(2100);
    assertThat(measure(false, failover)).isLessThan(2100);
  }

  @Test
  void aSleepingGroupInItsFirstTermReplacesALeaderThatHangs() {
    measure(
        true,
        s -> {
          s.within(2000, "sleep", s::allAsleep);
          NodeInstance leader = s.leader(1);
          leader.process.scheduler(Pool.RAFT, 1).hang();
          s.within(
              2500, "an election", () -> s.others(leader).stream().anyMatch(NodeInstance::leads));
          return 0;
        });
  }

  @Test
  void aLiveHostDoesNotVouchForEverForALeaderWhoseMessagesAreLost() {
    measure(
        true,
        s -> {
          NodeInstance leader = s.leader(0);
          s.lose = message -> message.getFrom() == leader.id.value() && message.getTerm() > 0;
          s.within(
              4100, "an election", () -> s.others(leader).stream().anyMatch(NodeInstance::leads));
          s.lose = message -> false;
          return 0;
        });
  }

  @Test
  void aNewGroupGetsItsLeaderWithoutVotes() {
    GroupScript.simulate(
        1,
        s -> {
          s.hosts.create(1, s.hosts.cluster.hosts.subList(0, 3));
          s.within(500, "a leader", () -> s.hosts.operator.isIdle() && s.converged());

          assertThat(s.terms()).hasSize(6).containsOnly(1L);
          assertThat(s.sent)
              .extracting(Message::getType)
              .contains(MessageType.MsgApp)
              .doesNotContain(MessageType.MsgPreVote, MessageType.MsgVote);
        });
  }

  @Test
  void theFirstLeaderIsNotReadyWithoutAQuorumAndNeverLeadsItsTermAgain() {
    GroupScript.simulate(
        1,
        s -> {
          s.lose = message -> message.getType() == MessageType.MsgApp && message.getTerm() == 1;
          s.hosts.create(1, s.hosts.cluster.hosts.subList(0, 3));
          s.run(500);
          NodeInstance first = s.nodes(node -> node.group.id == 1 && node.leads()).getFirst();
          assertThat(first.raft().status().readyToLead()).isFalse();

          first.host.crash(false);
          s.lose = message -> false;
          s.within(20_000, "a leader", s::converged);

          assertThat(s.leader(1).raft().status().term()).isGreaterThan(1);
        });
  }

  // Such a host may have a copy of its directory from before it has led that term.
  @Test
  void aHostThatHasMissedACreationDoesNotLeadTheFirstTerm() {
    GroupScript.simulate(
        1,
        s -> {
          Machine absent = s.hosts.host(3);
          s.kill(absent);
          s.run(3000);
          // The third founder would be the first leader of this group.
          s.hosts.create(2, s.hosts.cluster.hosts.subList(0, 3));
          s.within(5000, "a leader", () -> s.nodes(NodeInstance::leads).size() == 2);

          absent.downUntil = 0;
          absent.supervise();
          s.within(10_000, "catching up", s::converged);

          assertThat(s.sent)
              .filteredOn(message -> message.getType() == MessageType.MsgApp)
              .isNotEmpty()
              .allMatch(message -> message.getTerm() > 1);
        });
  }

  /** Runs a script once all groups have been busy for a while, and returns its result. */
  private static long measure(boolean many, ToLongFunction<GroupScript> script) {
    long[] result = new long[1];
    GroupScript.simulate(
        settings -> settings.lower("many groups", many ? 1 : Integer.MAX_VALUE),
        GROUPS,
        s -> {
          load(s, 150, 3000);
          s.sent.clear();
          result[0] = script.applyAsLong(s);
        });
    return result[0];
  }

  private static void load(GroupScript s, long pause, long duration) {
    for (long time = 0; time < duration; time += pause) {
      s.hosts.live().forEach(each -> each.workload().propose(s.leader(each.group().id), () -> {}));
      s.run(pause);
    }
  }
}
