// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.raft.client.RequestException.Reason.REJECTED;
import static io.raftwire.testkit.Retries.TRANSFER_AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrl;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.faults.Faults;
import io.raftwire.faults.FaultyTransport;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.integration.testkit.TestEnvironment;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testing.MemoryNetwork;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class NodeLeadershipTest extends ClusterFixture {

  @Test
  void theMemberWithTheHighestPriorityLeadsWheneverItRuns() {
    startWithPriorities(0, 1, 2);
    awaitLeader(3);

    cluster.kill(3);
    assertThat(cluster.leader()).isEqualTo(2);

    cluster.restart(3);
    awaitLeader(3);
  }

  @Test
  @Tag("long")
  void aPreferredMemberLeadsOnlyAfterItHasAppliedItsBacklog() {
    // A leader that stalls would transfer the leadership to any member.
    cluster.configure((id, builder) -> builder.electionTimeout(Duration.ofSeconds(2)));
    startWithPriorities(1, 0, 2);
    awaitLeader(3);
    cluster.stop(3);
    increment(1, 20_000);
    int transfers = count(1, Event.LEADERSHIP_TRANSFER);
    RaftNode<Long, Long, Sum> preferred = cluster.create(3, builder -> {});
    cluster.stateMachine(3).beforeApply = () -> gate.await(2, TimeUnit.MILLISECONDS);
    get(preferred.start());

    await(() -> cluster.stateMachine(3).applyCalls > 3000);
    assertThat(count(1, Event.LEADERSHIP_TRANSFER)).isEqualTo(transfers);

    gate.countDown();
    awaitLeader(3);
  }

  @Test
  @Tag("long")
  void aVoterWithPriorityZeroPassesOnAPromotionThatTheLearnerHasMissed() {
    // The learner could not receive the first entry of a further term, and would not be promoted.
    cluster.configure((id, builder) -> builder.electionTimeout(Duration.ofSeconds(1)));
    startWithPriorities(1, 0);
    TestEnvironment learner = new TestEnvironment(id(3), System::nanoTime);
    get(
        cluster
            .create(3, builder -> builder.learner(true).priority(1).environment(learner))
            .start());
    await(() -> node(3).status().ready() && node(2).status().members().all().size() == 3);
    add(3, 1);
    // The leader records its intention, and promotes once the learner has acknowledged that entry.
    get(learner.hang(Pool.LOG, gate));
    change(node(1).membership().promote(id(3))).onErrorComplete().subscribe();
    await(() -> node(2).status().members().all().get(id(3)).promoting());
    cluster.transport(1).faults(id(3), Faults.none().withDrop(1).withTypes(MessageType.MsgApp));
    gate.countDown();
    await(() -> node(2).status().members().voters().contains(id(3)));

    cluster.kill(1);

    assertThat(node(3).status().members().voters()).doesNotContain(id(3));
    awaitLeader(3);
  }

  @Test
  void aCandidateRequestsVotesOnlyOnceItsTermIsDurable() {
    TestEnvironment candidate = new TestEnvironment(id(3), System::nanoTime);
    MemoryNetwork network = new MemoryNetwork();
    AtomicReference<FaultyTransport> latest = new AtomicReference<>();
    // A founder gets a second transport, which must drop its messages from the beginning.
    TransportFactory silent =
        new TransportFactory() {
          @Override
          public RaftTransport create(Context context) {
            latest.set(FaultyTransport.over(network.create(context)));
            latest.get().faults(Faults.none().withDrop(1));
            return latest.get();
          }

          @Override
          public Flux<ByteString> request(PeerUrl url, ByteString request) {
            return network.request(url, request);
          }
        };
    cluster.configure((id, builder) -> builder.transport(id == 3 ? silent : network));
    get(cluster.initialMembers(3).create(3, builder -> builder.environment(candidate)).start());
    for (int id = 1; id <= 2; id++) {
      get(
          cluster
              .create(id, builder -> builder.electionTimeout(Duration.ofDays(1)).priority(0))
              .start());
    }
    get(node(3).found());
    await(() -> node(1).status().term() == 1 && node(2).status().term() == 1);
    await(() -> node(3).status().role() == RaftRole.PRE_CANDIDATE);
    get(candidate.hang(Pool.LOG, gate));

    latest.get().faults(Faults.none());

    await(() -> count(3, Event.STALLED) > 0);
    assertThat(node(1).status().term()).isEqualTo(1);
    assertThat(node(2).status().term()).isEqualTo(1);
    // If a pause deposed it, the others would not vote again for a day.
    CompletableFuture<Boolean> elected = node(3).statuses().any(NodeStatus::isLeader).toFuture();
    gate.countDown();
    assertThat(get(Mono.fromFuture(elected))).isTrue();
  }

  @Test
  void aLeaderStepsDownIfItsQuorumDependsOnADiskThatHangs() {
    startLedByOne(2);
    TestEnvironment follower = new TestEnvironment(id(2), System::nanoTime);
    get(cluster.create(2, builder -> builder.environment(follower)).start());
    add(2, 1);
    get(follower.hang(Pool.LOG, gate));

    CompletableFuture<Long> result = node(1).propose(1L).toFuture();

    await(() -> !node(1).status().isLeader());
    gate.countDown();
    assertThat(result.join()).isEqualTo(2);
  }

  @Test
  @Tag("long")
  void aSoleVoterWhoseDiskHangsIsNotReady() {
    cluster.start(1);
    TestEnvironment environment = new TestEnvironment(id(1), System::nanoTime);
    get(cluster.create(1, builder -> builder.environment(environment)).start());
    add(1, 1);
    get(environment.hang(Pool.LOG, gate));

    CompletableFuture<Long> result = node(1).propose(1L).toFuture();

    await(() -> !node(1).status().ready());
    gate.countDown();
    assertThat(result.join()).isEqualTo(2);
    await(() -> node(1).status().ready());
  }

  @Test
  void aVoterWithPriorityZeroPassesOnItsLongerLog() {
    startWithPriorities(1, 1, 0);
    int leader = cluster.leader();
    int lagging = 3 - leader;
    cluster.stop(lagging);
    add(3, 5);
    cluster.kill(leader);

    cluster.restart(lagging);

    assertThat(cluster.leader()).isEqualTo(lagging);
    assertThat(read(lagging)).isEqualTo(5);
  }

  @Test
  void transfersTheLeadershipFromAnyMemberToVotersThatMayLead() {
    startWithPriorities(1, 1, 0);
    int target = 3 - cluster.leader();

    transfer(3, target);

    assertFails(node(3).membership().transferLeadership(id(3)), REJECTED);
    assertFails(node(3).membership().transferLeadership(id(9)), REJECTED);
  }

  @Test
  void aStoppingLeaderTransfersToAMemberThatMayLead() {
    startWithoutElections(1, 0, 1);
    add(3, 1);

    cluster.stop(1);

    assertThat(cluster.leader()).isEqualTo(3);
  }

  @Test
  void aLeaderWhoseStateMachineHangsIsReplaced() {
    cluster.configure((id, builder) -> builder.memoryBytes(256 << 10)).start(3);
    int stalled = cluster.leader();
    int healthy = stalled % 3 + 1;
    cluster.stateMachine(stalled).beforeApply = gate::await;
    padding = 256;

    increment(healthy, 400);

    await(() -> cluster.leader() != stalled);
    gate.countDown();
    assertThat(read(stalled)).isEqualTo(400);
  }

  @Test
  void aBlockedSubscriberDelaysNeitherRaftNorTheStateMachine() {
    startLedByOne(2);
    AtomicBoolean blocked = new AtomicBoolean();
    Mono<Boolean> blocking =
        Mono.fromCallable(
            () -> {
              blocked.set(true);
              return gate.await(WAIT.toSeconds() * 2, TimeUnit.SECONDS);
            });
    CompletableFuture<Boolean> released = node(1).readIndex().then(blocking).toFuture();
    await(blocked::get);

    assertThat(add(2, 1)).isEqualTo(1);
    await(() -> cluster.stateMachine(1).value == 1);
    gate.countDown();
    assertThat(released.join()).isTrue();
  }

  @Test
  void aJobStartsOnlyAfterTheLeaderHasAppliedEverything() {
    cluster.start(1);
    // A member does not campaign while its log has unapplied configuration changes.
    get(node(1).snapshot());
    increment(1, 20);
    RaftNode<Long, Long, Sum> node = cluster.create(1, builder -> {});
    cluster.stateMachine(1).beforeApply = gate::await;
    CompletableFuture<Long> seen =
        node.whileLeader(Mono.fromSupplier(cluster.stateMachine(1)::value)).next().toFuture();

    get(node.start().then(node.statuses().any(NodeStatus::isLeader)));
    assertThat(node.status().readyToLead()).isFalse();
    gate.countDown();

    assertThat(seen.join()).isEqualTo(20);
  }

  @Test
  void aJobRunsWhileItsMemberLeads() {
    startLedByOne(2);
    AtomicInteger running = new AtomicInteger();
    CompletableFuture<Void> jobs =
        node(1)
            .whileLeader(
                Flux.using(
                    running::incrementAndGet, n -> Flux.never(), n -> running.decrementAndGet()))
            .then()
            .toFuture();
    await(() -> running.get() == 1);

    cluster.partition(1);
    await(() -> running.get() == 0);
    cluster.heal();
    await(() -> running.get() == 1);
    cluster.stop(1);

    jobs.join();
    assertThat(running).hasValue(0);
  }

  /** A transfer times out after two election timeouts, which a busy machine may exceed. */
  private void transfer(int via, int to) {
    get(node(via).membership().transferLeadership(id(to)).retryWhen(TRANSFER_AFTER_PAUSE));
  }
}
