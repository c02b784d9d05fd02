// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.testkit.Retries.TRANSFER_AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.raftwire.faults.Faults;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Cut and slow links. The simulation checks how soon the service returns, and that it stays. */
@Tag("long")
class NodeLinksTest extends ClusterFixture {

  private static final MessageType[] WITH_COMMANDS = {
    MessageType.MsgProp, MessageType.MsgBulkPayload
  };

  @ParameterizedTest
  @ValueSource(strings = {"both ways", "to the follower", "from the follower"})
  void theMemberThatReachesAllLeadsDespiteItsLowerPriority(String cut) {
    startWithPriorities(3, 1, 2);
    awaitLeader(1);

    if (!cut.equals("from the follower")) {
      cluster.transport(1).partitionTo(id(3));
    }
    if (!cut.equals("to the follower")) {
      cluster.transport(1).partitionFrom(id(3));
    }

    assertThat(add(3, 1) + add(1, 1) + add(2, 1)).isEqualTo(6);
    awaitLeader(2);
    cluster.transport(1).heal(id(3));
    awaitLeader(1);
  }

  // If each round waited for a tick, they would take twice as long as the test may wait.
  @Test
  void theFollowersOfABusyLeaderDoNotWaitForItsTick() {
    cluster.configure(
        (id, builder) ->
            builder.heartbeatInterval(WAIT.dividedBy(20)).electionTimeout(Duration.ofHours(1)));
    cluster.start(3);

    // A read on a follower would make the leader send its entries at once.
    assertTimeout(
        WAIT,
        () -> {
          for (int round = 0; round < 40; round++) {
            addOneByOne(1, 5);
            long sum = cluster.stateMachine(1).value;
            await(
                () ->
                    Math.min(cluster.stateMachine(2).value, cluster.stateMachine(3).value) == sum);
          }
        });
  }

  @Test
  void theMemberThatReachesAllLeadsAlthoughItsElectionTimeoutIsFarShorter() {
    cluster.configure(
        (id, builder) -> builder.electionTimeout(Duration.ofMillis(id == 2 ? 200 : 3000)));
    cluster.start(3);
    get(node(1).membership().transferLeadership(id(1)).retryWhen(TRANSFER_AFTER_PAUSE));
    read(3);

    cut(1, 3);

    assertThat(add(3, 1)).isEqualTo(1);
  }

  @Test
  void theOnlyMemberThatReachesAQuorumLeadsAlthoughItsLogIsTheShortest() {
    startWithPriorities(2, 1, 1, 1, 1);
    awaitLeader(1);
    IntStream.rangeClosed(1, 4).forEach(other -> cut(5, other));
    increment(1, 100);
    IntStream.rangeClosed(2, 4).forEach(this::read);

    cluster.kill(1);
    cut(2, 3);
    cut(2, 4);
    cut(3, 4);
    IntStream.rangeClosed(2, 4).forEach(other -> cluster.transport(5).heal(id(other)));

    assertThat(add(2, 1)).isEqualTo(101);
    awaitLeader(5);
  }

  @Test
  void aFollowerWhoseCommandsAreLostIsNotReady() {
    startLedByOne(3);
    read(2);

    // A size limit lets the probes without padding through.
    cluster.transport(2).faults(id(1), Faults.none().withDrop(1).withSizeAbove(1400));
    padding = 4096;
    var result = node(2).propose(1L).toFuture();

    await(() -> node(2).status().condition() == NodeStatus.Condition.COMMANDS_LOST);
    cluster.transport(2).faults(id(1), Faults.none());
    assertThat(result.join()).isEqualTo(1);
    await(() -> node(2).status().ready());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aLeaderThatLosesLargeMessagesIsReplaced(int writer) {
    startWithPriorities(2, 1, 1);
    awaitLeader(1);
    Faults blackHole = Faults.none().withDrop(1).withSizeAbove(1400);
    cluster.transport(1).faults(blackHole);
    cluster.transport(2).faults(id(1), blackHole);
    cluster.transport(3).faults(id(1), blackHole);
    padding = 4096;

    node(writer).propose(0L).onErrorComplete().subscribe();

    assertThat(add(2, 1) + add(3, 1)).isEqualTo(3);
  }

  @Test
  void theLeadershipRestsIfAFollowerLosesOnlyVeryLargeMessages() {
    startWithPriorities(1, 1, 1);
    int leader = cluster.leader();
    int follower = leader % 3 + 1;
    read(follower);
    cluster.transport(follower).faults(Faults.none().withDrop(1).withSizeAbove(4000));
    padding = 8192;
    node(follower).propose(1L).onErrorComplete().subscribe();
    await(() -> node(follower).status().condition() == NodeStatus.Condition.COMMANDS_LOST);
    // A window is 25 election timeouts. A busy machine may cause elections too.
    long terms = Long.MAX_VALUE;
    for (int window = 0; window < 3 && terms >= 4; window++) {
      long term = node(leader).status().term();
      get(Mono.delay(Duration.ofSeconds(5)));
      terms = node(leader).status().term() - term;
    }

    assertThat(terms).isLessThan(4);
  }

  @Test
  void largeCommandsThroughAllMembersCrossTheirLinksOnce() {
    cluster.configure((id, builder) -> builder.memoryBytes(32 << 20));
    startLedByOne(3);
    long term = node(1).status().term();
    padding = 3 << 20;

    // Two of these commands exceed the share of the entries that wait for the leader's disk.
    get(
        Flux.range(1, 3)
            .flatMap(id -> Flux.range(0, 10).concatMap(each -> node(id).propose(1L)))
            .then());

    // A pause of the machine may cause elections.
    assertThat((long) count(2, Event.PROPOSAL_RETRIED) + count(3, Event.PROPOSAL_RETRIED))
        .isLessThanOrEqualTo(2 * (node(1).status().term() - term));
  }

  @Test
  void aSlowLinkCarriesACommandOnce() {
    startLedByOne(3);
    read(2);
    long term = node(1).status().term();
    Duration tenElectionTimeouts = Duration.ofSeconds(2);
    cluster
        .transport(2)
        .faults(Faults.none().withDelay(tenElectionTimeouts).withTypes(WITH_COMMANDS));

    assertThat(add(2, 1)).isEqualTo(1);

    // A pause of the machine may cause elections.
    assertThat((long) count(2, Event.PROPOSAL_RETRIED))
        .isLessThanOrEqualTo(node(1).status().term() - term);
  }

  @Test
  void aCommandThatTheLinkCannotCarryInTimeIsRefusedWithoutEffect() {
    cluster.configure((id, builder) -> builder.requestTimeout(Duration.ofHours(1)));
    startLedByOne(3);
    read(2);
    cluster
        .transport(2)
        .faults(Faults.none().withDelay(Duration.ofHours(1)).withTypes(WITH_COMMANDS));
    padding = 256 << 10;
    node(2).propose(1L).onErrorComplete().subscribe();

    padding = 0;
    var refusal =
        Flux.interval(Duration.ofMillis(20))
            .onBackpressureDrop()
            .flatMap(tick -> node(2).propose(1L), Integer.MAX_VALUE)
            .then();

    assertThat(assertFails(refusal, Reason.OVERLOADED).isIndeterminate()).isFalse();
  }

  private void cut(int one, int other) {
    cluster.transport(one).partition(id(other));
  }
}
