// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static io.raftwire.simulation.internal.scenario.GroupScript.MILLISECOND;
import static io.raftwire.simulation.internal.scenario.GroupScript.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import io.raftwire.simulation.internal.network.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Scripts on three simulated hosts with the default timeouts, some named after the bugs of other
 * systems. Their time limits expire before the first sweep, which would hide a missing wake-up.
 */
@Tag("long")
class QuiescenceTest {

  @Test
  void cockroach9372_noReplicaStaysAwakeOrCampaigns() {
    simulate(
        6,
        s -> {
          List<Long> terms = s.terms();
          s.run(5000);
          assertThat(s.sent).isEmpty();
          s.run(30_000);
          // Each of 12 followers is swept three times, with a call, an offer and an agreement.
          assertThat(s.sent).hasSize(12 * 3 * 3);
          assertThat(s.terms()).isEqualTo(terms);
        });
  }

  @Test
  void aGroupIsComparedOnceAfterItsLastWriteAndThenWritesNothing() {
    simulate(
        settings -> settings.digests = true,
        3,
        s -> {
          long written = s.leader(0).raft().status().commitIndex();
          s.run(11_000);
          assertThat(s.nodes(node -> node.raft().status().comparison().comparedAt().isEmpty()))
              .isEmpty();
          assertThat(s.leader(0).raft().status().commitIndex()).isEqualTo(written + 2);

          s.run(120_000);
          assertThat(s.leader(0).raft().status().commitIndex()).isEqualTo(written + 2);
          s.within(2000, "sleep", s::allAsleep);
        });
  }

  @ParameterizedTest
  @CsvSource({"1, 10, 12", "250, 4, 6", "900, 1, 3"})
  void aSlowDigestIsComputedLessOften(long digestMillis, int min, int max) {
    simulate(
        settings -> settings.digests = true,
        1,
        s -> {
          Machine slow = s.follower(0).host;
          slow.digestNanos = digestMillis * MILLISECOND;
          Runnable twoMinutes =
              () -> {
                for (int second = 0; second < 120; second++) {
                  s.write(s.leader(0), 2000);
                  s.run(1000);
                }
              };
          twoMinutes.run();
          long before = slow.digests;

          twoMinutes.run();

          assertThat(slow.digests - before).isBetween((long) min, (long) max);
        });
  }

  // A host's report names only some of the groups that it should not lead.
  @Test
  void groupsThatDifferOnAllHostsKeepTheirLeadersAndCanBeAccepted() {
    simulate(
        settings -> settings.digests = true,
        40,
        s -> {
          s.run(11_000);
          for (HostDriver.Hosted hosted : s.hosts.live()) {
            hosted.group().mayDiverge = true;
            hosted.group().digestChange = 1;
          }
          s.hosts.cluster.hosts.forEach(host -> host.crash(false));
          s.run(30_000);
          assertThat(
                  s.nodes(
                      node ->
                          node.raft().status().condition() == NodeStatus.Condition.STATE_DIFFERS))
              .hasSize(120);
          List<Long> terms = s.terms();
          s.run(10_000);
          assertThat(s.terms()).isEqualTo(terms);

          Machine first = s.hosts.host(1);
          first.current.process.run(() -> s.raft(first).admin().acceptState().subscribe());

          s.within(5000, "readiness", s.hosts.cluster::isReady);
        });
  }

  @Test
  void replicasStayReadyThroughSleepSweepsAndLoad() {
    simulate(
        1,
        s -> {
          List<Boolean> changes = new ArrayList<>();
          for (NodeInstance node : List.of(s.leader(0), s.follower(0))) {
            node.process.run(
                () -> node.raft().statuses().subscribe(status -> changes.add(status.ready())));
          }
          s.run(35_000);
          for (int i = 0; i < 100; i++) {
            s.write(s.follower(0), 100);
          }
          s.within(700, "sleep", s::allAsleep);
          assertThat(changes).containsExactly(true, true);
        });
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aLeadersHeartbeatIntervalMayExceedItsFollowersElectionTimeout(boolean sleeps) {
    simulate(
        1,
        s -> {
          Machine slow = s.follower(0).host;
          RunSettings settings = s.hosts.cluster.settings;
          settings.heartbeat *= 30;
          settings.electionTimeout *= 9;
          settings.quiescence = sleeps;
          slow.crash(false);
          slow.restartNow();
          s.run(1);
          settings.heartbeat /= 30;
          settings.electionTimeout /= 9;
          s.run(10_000);
          NodeInstance leader = s.leader(0);
          MemberId successor = Objects.requireNonNull(s.hosts.group(0).group().node(slow)).id;
          leader.process.run(
              () -> leader.raft().membership().transferLeadership(successor).subscribe());
          s.run(20_000);

          List<Boolean> changes = new ArrayList<>();
          leader.process.run(
              () -> leader.raft().statuses().subscribe(status -> changes.add(status.ready())));
          s.run(30_000);
          assertThat(s.leader(0).id).isEqualTo(successor);
          assertThat(leader.asleep()).isEqualTo(sleeps);
          assertThat(changes).containsExactly(true);
        });
  }

  @Test
  void clusterStatusDoesNotWakeAGroup() {
    simulate(
        1,
        s -> {
          s.run(2000);
          NodeInstance node = s.follower(0);
          List<ClusterStatus> reports = new ArrayList<>();
          node.process.run(() -> node.raft().clusterStatus().subscribe(reports::add));
          s.within(500, "a report", () -> !reports.isEmpty());
          assertThat(reports.get(0).leader()).contains(s.leader(0).id);
          assertThat(reports.get(0).members().values())
              .hasSize(3)
              .allMatch(member -> member.lastContact().orElseThrow().isZero());
          assertThat(s.sent).isEmpty();
        });
  }

  @Test
  void tikv17101_returningToSleepTakesAFewHeartbeats() {
    simulate(
        6,
        s -> {
          s.write(s.follower(0), 100);
          s.within(700, "sleep", s::allAsleep);
          assertThat(s.sent)
              .filteredOn(message -> message.getType() == MessageType.MsgHeartbeat)
              .hasSizeBetween(2, 10);
        });
  }

  @Test
  void tikv16429_aStaleCandidateWakesTheCurrentFollower() {
    simulate(
        1,
        s -> {
          NodeInstance leader = s.leader(0);
          NodeInstance stale = s.follower(0);
          s.lose = message -> message.getTo() == stale.id.value();
          s.write(leader, 100);
          s.within(2000, "sleep", s::allAsleep);
          // Only this group is cut off, so the hosts' heartbeats reveal nothing.
          s.lose =
              message -> Set.of(message.getFrom(), message.getTo()).contains(leader.id.value());
          s.write(stale, 5000);
        });
  }

  @Test
  void tikv9505_aFormerLeaderThatCannotCampaignWakesItsFollowers() {
    simulate(
        1,
        s -> {
          NodeInstance leader = s.leader(0);
          s.lose = message -> message.getFrom() == leader.id.value();
          leader.raft().readIndex().onErrorComplete().subscribe();
          s.within(2500, "stepping down", () -> !leader.leads());
          assertThat(s.others(leader)).allMatch(node -> node.asleep());
          s.lose =
              message ->
                  message.getFrom() == leader.id.value()
                      && message.getType() == MessageType.MsgPreVote;
          s.within(
              1500, "an election", () -> s.others(leader).stream().anyMatch(NodeInstance::leads));
        });
  }

  @Test
  void tikv18916_followersStayAwakeUntilAHostWithAHungDiskLeadsNothing() {
    simulate(
        9,
        s -> {
          NodeInstance leader = s.leader(0);
          leader.process.scheduler(Pool.LOG).hang();
          s.hosts.group(0).workload().propose(leader, () -> {});
          s.within(5000, "new leaders", () -> s.ledWithout(leader.host));
        });
  }

  @Test
  void cockroach23734_aHostWithAHungWorkerStopsItsHeartbeats() {
    simulate(
        12,
        s -> {
          // Group 1 is on the second worker, and the hosts' heartbeats are on the first.
          NodeInstance leader = s.leader(1);
          leader.process.scheduler(Pool.RAFT, 1).hang();
          s.within(
              4000, "an election", () -> s.others(leader).stream().anyMatch(NodeInstance::leads));
        });
  }

  @Test
  void cockroach9446_groupsSleepBesideADeadHostWhichCatchesUpOnItsReturn() {
    simulate(
        9,
        s -> {
          Machine dead = s.leader(0).host;
          s.kill(dead);
          s.within(2500, "new leaders", () -> s.ledWithout(dead));
          s.hosts.live().forEach(each -> s.write(s.leader(each.group().id), 100));
          s.within(1000, "sleep", s::allAsleep);
          dead.downUntil = 0;
          dead.supervise();
          s.within(1000, "catching up", s::converged);
          s.within(1000, "sleep", s::allAsleep);
        });
  }

  @Test
  void aReplicaWhoseSnapshotHasFailedSleepsAfterInstallingTheLeaders() {
    Map<String, Long> counters =
        simulate(
            settings -> settings.snapshotCatchUpEntries = 0,
            1,
            s -> {
              NodeInstance leader = s.leader(0);
              NodeInstance follower = s.follower(0);
              follower.failsSnapshots = true;
              s.hosts.group(0).workload().snapshot(follower);
              List<Network.Link> links =
                  s.others(follower).stream()
                      .map(other -> s.hosts.cluster.network.link(other.host.id, follower.host.id))
                      .toList();
              links.forEach(link -> link.blocked = true);
              s.run(3000);
              s.write(leader, 1000);
              s.hosts.group(0).workload().snapshot(leader);
              s.run(1000);

              links.forEach(link -> link.blocked = false);
              s.within(30_000, "sleep", () -> s.converged() && s.allAsleep());
            });

    assertThat(counters).containsEntry(Event.SNAPSHOT_INSTALLED.name(), 1L);
  }

  @Test
  void cockroach73288_queuedSnapshotsAreSentInTurnAndNoneTimesOut() {
    Map<String, Long> counters =
        simulate(
            settings -> {
              settings.maxConcurrentSnapshots = 1;
              settings.snapshotCatchUpEntries = 0;
            },
            8,
            s -> {
              Machine sender = s.hosts.host(1);
              Machine behind = s.hosts.host(3);
              List<NodeInstance> leaders = s.nodes(node -> node.host.equals(sender));
              leaders.forEach(
                  node -> node.raft().membership().transferLeadership(node.id).subscribe());
              s.within(1000, "the transfers", () -> leaders.stream().allMatch(NodeInstance::leads));
              s.kill(behind);
              for (NodeInstance leader : leaders) {
                s.write(leader, 1000);
                s.hosts.group(leader.group.id).workload().snapshot(leader);
              }
              s.run(1000);

              s.hosts.cluster.network.link(sender.id, behind.id).extraDelay = 200 * MILLISECOND;
              behind.downUntil = 0;
              behind.supervise();
              // The last one waits for several election timeouts.
              s.run(5000);
              assertThat(s.converged()).isFalse();
              s.within(30_000, "catching up", () -> s.converged() && s.allAsleep());
            });

    assertThat(counters)
        .containsEntry(Event.SNAPSHOT_SENT.name(), 8L)
        .containsEntry(HostStatistic.TRANSFER_OVER_LIMIT.name(), 0L);
    assertThat(counters.getOrDefault(Statistic.TRANSFER_ABORTED.name(), 0L)).isZero();
  }

  @Test
  void cockroach35063_aRestartWakesNoLeaderElsewhere() {
    simulate(
        12,
        s -> {
          Machine restarted = s.leader(0).host;
          List<NodeInstance> leaders =
              s.nodes(node -> node.leads() && !node.host.equals(restarted));
          assertThat(leaders).isNotEmpty();
          s.kill(restarted);
          s.run(1500);
          restarted.downUntil = 0;
          restarted.supervise();
          // With thousands of groups, most start after their host's return is known.
          long id = restarted.id.value();
          s.lose = message -> message.getFrom() == id || message.getTo() == id;
          s.run(700);
          s.lose = message -> false;
          for (int i = 0; i < 400; i++) {
            s.run(10);
            assertThat(leaders).allMatch(node -> node.leads() && node.asleep());
          }
          assertThat(s.converged() && s.allAsleep()).isTrue();
        });
  }

  @Test
  void aLeaderReachesAFollowerThatSleptThroughWritesWhenItsHostReturns() {
    simulate(
        1,
        s -> {
          NodeInstance away = s.follower(0);
          s.lose = message -> message.getTo() == away.id.value();
          away.process.pause(3000 * MILLISECOND);
          s.write(s.leader(0), 100);
          s.run(2500);
          assertThat(s.allAsleep()).isTrue();
          s.lose = message -> false;
          s.within(1000, "catching up", s::converged);
        });
  }

  @Test
  void aRestartedReplicaFindsASleepingLeaderThatJoinedInItsAbsence() {
    simulate(
        settings -> settings.size = 4,
        2,
        s -> {
          HostDriver.Hosted hosted = s.hosts.group(1);
          NodeInstance away = s.follower(1);
          s.killForGood(away);
          Machine added = s.hosts.host(4);
          s.raft(added).admin().addReplica(1, added.id).subscribe();
          s.within(5000, "the join", () -> hosted.group().voters().size() == 4);
          s.leader(1).raft().membership().transferLeadership(MemberId.of(1L << 48 | 4)).subscribe();
          s.within(
              1000,
              "the transfer",
              () -> s.nodes(NodeInstance::leads).contains(hosted.group().node(added)));
          s.within(3000, "sleep", s::allAsleep);
          ((HostIncarnation) away.incarnation).busy.clear();
          s.within(3000, "the restart", () -> hosted.group().up().size() == 4);
          // Before its first pre-vote, which a learner would never send.
          s.within(900, "catching up", s::converged);
        });
  }

  @Test
  void aRelayedCallDoesNotCountTowardsTheLeadersQuorum() {
    simulate(
        1,
        s -> {
          NodeInstance relay = s.leader(0);
          NodeInstance stale = s.others(relay).get(0);
          NodeInstance leader = s.others(relay).get(1);
          s.lose = message -> Set.of(message.getFrom(), message.getTo()).contains(stale.id.value());
          relay.raft().membership().transferLeadership(leader.id).subscribe();
          s.within(1000, "the transfer", leader::leads);
          s.within(3000, "sleep", s::allAsleep);
          // Only the calls from an earlier term get through, and only by way of the follower.
          s.lose =
              message ->
                  message.getType() != MessageType.MsgUrgentPayload
                      || !Set.of(message.getFrom(), message.getTo()).contains(relay.id.value());
          stale.raft().readIndex().onErrorComplete().subscribe();
          s.within(3000, "stepping down", () -> !leader.leads());
        });
  }

  @Test
  void aHostsOwnPauseIsNotTheOthersSilence() {
    simulate(
        6,
        s -> {
          s.hosts.cluster.up().forEach(each -> each.process.pause(3000 * MILLISECOND));
          s.run(6000);
          assertThat(s.sent).isEmpty();
        });
  }

  @Test
  void aStoppedLeaderWakesItsFollowersWhichKeepTheirLeasePromise() {
    // The second group keeps the hosts' heartbeats going.
    simulate(
        2,
        s -> {
          for (int round = 0; round < 5; round++) {
            NodeInstance leader = s.leader(0);
            List<NodeInstance> others = s.others(leader);
            s.sent.clear();
            s.killForGood(leader);
            // They fell asleep at most a tick ago, and have promised 900 ms.
            s.run(750);
            assertThat(s.sent).noneMatch(message -> message.getType() == MessageType.MsgPreVote);
            s.within(1500, "an election", () -> others.stream().anyMatch(NodeInstance::leads));
            ((HostIncarnation) leader.incarnation).busy.clear();
            s.settle();
          }
        });
  }

  @Test
  void theSweepRepairsALostFarewell() {
    simulate(
        2,
        s -> {
          NodeInstance leader = s.leader(0);
          List<NodeInstance> others = s.others(leader);
          s.lose = message -> message.getFrom() == leader.id.value();
          s.killForGood(leader);
          s.run(5000);
          assertThat(others).allMatch(node -> node.asleep() && !node.leads());
          s.within(8000, "an election", () -> others.stream().anyMatch(NodeInstance::leads));
        });
  }

  @Test
  void aSleepingLeaderStepsDownOnlyWithoutAQuorum() {
    simulate(
        2,
        s -> {
          NodeInstance leader = s.leader(0);
          s.killForGood(s.follower(0));
          s.run(2000);
          assertThat(leader.asleep()).isTrue();
          s.kill(s.follower(0).host);
          s.within(3500, "stepping down", () -> !leader.leads());
        });
  }

  @Test
  void aRequestTimesOutOnTime() {
    simulate(
        1,
        s -> {
          List<Throwable> errors = new ArrayList<>();
          var raft = s.follower(0).raft();
          raft.awaitApplied(raft.status().commitIndex() + 1000).subscribe(null, errors::add);
          s.run(6900);
          assertThat(errors).isEmpty();
          s.run(300);
          assertThat(errors).singleElement().isInstanceOf(RequestException.class);
        });
  }

  @Test
  void aLeaderThatStopsAfterALongSleepFindsASuccessor() {
    simulate(
        1,
        s -> {
          s.run(5000);
          NodeInstance leader = s.leader(0);
          List<NodeInstance> others = s.others(leader);
          leader.raft().stop().subscribe();
          s.within(50, "a transfer", () -> others.stream().anyMatch(NodeInstance::leads));
          assertThat(s.sent).anyMatch(message -> message.getType() == MessageType.MsgTimeoutNow);
        });
  }

  @Test
  void aMemberIsRemovedAfterALongSleep() {
    simulate(
        1,
        s -> {
          s.run(5000);
          NodeInstance leader = s.leader(0);
          HostDriver.Hosted hosted = s.hosts.group(0);
          MemberId removed = leader.id;
          s.raft(leader.host).admin().removeReplica(0, leader.host.id).subscribe();
          s.within(3000, "the removal", () -> !hosted.group().voters().contains(removed));
          s.within(3000, "sleep", () -> hosted.group().up().size() == 2 && s.allAsleep());
        });
  }

  @Test
  void aLeaderThatLeavesWithItsQuorumDoesNotWaitForAVoterThatLags() {
    simulate(
        settings -> settings.size = 5,
        1,
        s -> {
          NodeInstance leader = s.leader(0);
          NodeInstance lagging = s.others(leader).get(0);
          NodeInstance other = s.others(leader).get(1);
          s.lose =
              message -> message.getTo() == lagging.id.value() && message.getEntriesCount() > 0;
          s.raft(leader.host)
              .admin()
              .moveReplica(0, leader.host.id, s.hosts.host(4).id)
              .subscribe();
          s.raft(leader.host).admin().moveReplica(0, other.host.id, s.hosts.host(5).id).subscribe();
          s.run(6000);
          s.write(s.leader(0), 1000);
          assertThat(s.hosts.group(0).group().voters()).doesNotContain(leader.id, other.id);
          s.lose = message -> false;
        });
  }

  @Test
  void wakeUpsArePacedAndElectionsDoNotTie() {
    simulate(
        settings -> settings.threads = 1,
        220,
        s -> {
          Machine isolated = s.hosts.host(1);
          List<NodeInstance> orphans = s.nodes(node -> node.leads() && node.host.equals(isolated));
          List<Long> terms = orphans.stream().map(node -> node.raft().status().term()).toList();
          // A heartbeat that arrived at the instant of a tick could count for either tick.
          s.hosts.cluster.forEachLink(
              s.hosts.cluster.hosts, link -> link.extraDelay = 5 * MILLISECOND);
          // Hosts that resume together tick together.
          s.hosts.cluster.up().forEach(each -> each.process.pause(200 * MILLISECOND));
          // A connection that failed before its last heartbeat is observed would wake its groups
          // early. So the links are cut just after a tick, and not at a redial.
          s.run(410);
          s.hosts.cluster.settings.networkLatency = 30 * MILLISECOND;
          for (Machine other : List.of(s.hosts.host(2), s.hosts.host(3))) {
            s.hosts.cluster.network.link(isolated.id, other.id).blocked = true;
            s.hosts.cluster.network.link(other.id, isolated.id).blocked = true;
          }
          s.within(2000, "wake-ups", () -> !s.awakeOn(isolated).isEmpty());
          // The catalog's group has the first of a tick's 200 wake-ups.
          assertThat(s.awakeOn(isolated).size()).isEqualTo(199);
          s.within(1500, "new leaders", () -> s.ledWithout(isolated));
          for (int i = 0; i < orphans.size(); i++) {
            NodeInstance successor =
                s.others(orphans.get(i)).stream().filter(NodeInstance::leads).toList().get(0);
            assertThat(successor.raft().status().term()).isEqualTo(terms.get(i) + 1);
          }
        });
  }
}
