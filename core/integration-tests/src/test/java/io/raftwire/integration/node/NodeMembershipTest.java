// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.raft.client.RequestException.Reason.REJECTED;
import static io.raftwire.raft.client.RequestException.Reason.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Membership;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.testing.MemoryNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class NodeMembershipTest extends ClusterFixture {

  @Test
  void aMemberJoinsWithTheUrlOfAFollower() {
    startLedByOne(2);
    add(1, 5);

    get(cluster.create(3, builder -> builder.join(cluster.urls(2).toString())).start());

    await(() -> node(3).status().members().voters().equals(ids(1, 2, 3)));
    cluster.kill(2);
    cluster.restart(3);
    assertThat(add(3, 1)).isEqualTo(6);
  }

  @Test
  void aLearnerServesRequestsAndVotesOnlyAfterItsPromotion() {
    cluster.start(1);
    get(cluster.create(2, builder -> builder.learner(true)).start());
    assertThat(add(2, 5)).isEqualTo(5);
    assertThat(read(2)).isEqualTo(5);
    assertThat(node(2).status().members().learners()).isEqualTo(ids(2));

    get(change(node(2).membership().promote(id(2))));

    assertThat(node(2).status().members().voters()).isEqualTo(ids(1, 2));
  }

  @Test
  void aMemberWhoseRemovalWasAbandonedIsNotReadyUntilItVotesAgain() {
    MemoryNetwork network = new MemoryNetwork();
    cluster.configure((id, builder) -> builder.transport(network));
    startWithoutElections(1, 0, 0);
    // Each step of a removal needs a request, and this caller disappears after the demotion.
    ControlRequest.Builder request = ControlRequest.newBuilder();
    request.getOperationBuilder().setKind(Operation.Kind.REPLACE).addRemove(3);
    PeerUrl leader = cluster.urls(1).urls().get(0);
    await(
        () -> {
          ControlResponse response =
              ControlResponse.parseFrom(
                  get(network.request(leader, request.build().toByteString()).single()));
          request.setClusterId(response.getClusterId());
          request.getOperationBuilder().setTicket(response.getTicket());
          return response.getStatus() == ControlResponse.Status.PROPOSED;
        });
    await(() -> node(3).status().condition() == NodeStatus.Condition.LEAVING);

    get(change(node(1).membership().promote(id(3))));

    await(() -> node(3).status().ready());
    assertThat(node(3).status().members().voters()).isEqualTo(ids(1, 2, 3));
  }

  @Test
  void aMajorityIsReplacedInOneCallAndTheClusterRestarts() {
    startLedByOne(3);
    add(1, 5);
    Mono<Void> replaced = change(node(1).membership().replace(Set.of(id(2), id(3)), urls(4, 5)));
    cluster.restart(4);
    cluster.restart(5);

    get(replaced);

    assertThat(node(1).status().members().voters()).isEqualTo(ids(1, 4, 5));
    assertRemoved(2, 3);
    IntStream.of(1, 4, 5).forEach(cluster::kill);
    IntStream.of(1, 4, 5).forEach(cluster::restart);
    assertThat(add(5, 1)).isEqualTo(6);
  }

  @Test
  void allMembersAreReplacedInOneCall() {
    cluster.start(3);
    add(1, 5);
    Mono<Void> replaced =
        change(node(1).membership().replace(Set.copyOf(ids(1, 2, 3)), urls(4, 5, 6)));
    IntStream.of(4, 5, 6).forEach(cluster::restart);

    get(replaced);

    assertRemoved(1, 2, 3);
    assertThat(add(6, 1)).isEqualTo(6);
    assertThat(node(6).status().members().voters()).isEqualTo(ids(4, 5, 6));
  }

  @Test
  void twoOfThreeAreRemovedInOneCall() {
    cluster.start(3);

    get(change(node(1).membership().replace(Set.of(id(2), id(3)), Map.of())));

    assertRemoved(2, 3);
    cluster.restart(1);
    assertThat(add(1, 1)).isEqualTo(1);
  }

  @Test
  void theLeaderOfTwoTransfersItsLeadershipBeforeItIsRemoved() {
    cluster.start(2);
    int leader = cluster.leader();
    int other = 3 - leader;
    CompletableFuture<NodeStatus> atRemoval =
        node(other).statuses().filter(now -> now.members().all().size() == 1).next().toFuture();

    get(change(node(leader).membership().remove(id(leader))));

    assertThat(atRemoval.join().isLeader()).isTrue();
    assertRemoved(leader);
    assertThat(add(other, 1)).isEqualTo(1);
  }

  @Test
  void addingAMemberThatDoesNotRunKeepsTheQuorum() {
    cluster.start(3);

    Mono<Void> added = change(node(1).membership().add(id(4), cluster.urls(4)));

    await(() -> node(1).status().members().learners().equals(ids(4)));
    cluster.stop(3);
    assertThat(add(1, 1)).isEqualTo(1);
    assertThat(node(1).status().members().voters()).isEqualTo(ids(1, 2, 3));
    cluster.restart(4);
    get(added);
    assertThat(node(1).status().members().voters()).isEqualTo(ids(1, 2, 3, 4));
  }

  @Test
  void addingAMemberTimesOutIfItsSnapshotsKeepFailing() {
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0)).start(1);
    get(node(1).propose(1L).then(node(1).snapshot()));
    cluster.stateMachine(1).beforeWrite =
        () -> {
          throw new IOException("disk failed");
        };
    cluster.restart(2);
    // Only the last request gets the short timeout, so that a pause cannot fail the join.
    var failingWrite = cluster.stateMachine(1).beforeWrite;
    cluster.create(1, builder -> builder.requestTimeout(Duration.ofMillis(500)));
    cluster.stateMachine(1).beforeWrite = failingWrite;
    long failed = count(1, Event.SNAPSHOT_FAILED);
    get(node(1).start());
    await(() -> count(1, Event.SNAPSHOT_FAILED) > failed);

    assertFails(node(1).membership().add(id(2), cluster.urls(2)), TIMEOUT);
  }

  @Test
  void refusesAChangeThatWouldLoseTheQuorum() {
    cluster.start(3).stop(3);

    assertFails(node(1).membership().add(id(4), cluster.urls(4)), REJECTED);
    assertFails(node(1).membership().remove(id(2)), REJECTED);

    get(change(node(1).membership().remove(id(3))));
    assertThat(add(2, 1)).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void aVoterThatOnlyCampaignsDoesNotCountTowardsTheQuorumOfAChange() {
    cluster.start(3);
    cluster.transport(3).partitionFrom(id(1));
    cluster.transport(3).partitionFrom(id(2));
    get(node(3).statuses().any(status -> status.leader().isEmpty()));
    add(1, 1);

    // Member 3 sends a pre-vote during most of these attempts.
    for (int attempt = 0; attempt < 5; attempt++) {
      assertFails(node(1).membership().remove(id(2)), REJECTED);
      assertFails(node(1).membership().add(id(4), cluster.urls(4)), REJECTED);
    }

    get(change(node(1).membership().remove(id(3))));
    assertThat(add(2, 1)).isEqualTo(2);
  }

  @Test
  void aRefusedChangeHasNoEffect() {
    cluster.start(3);
    Membership membership = node(1).membership();
    get(change(membership.remove(id(3))));
    Members before = node(1).status().members();

    for (Mono<Void> change :
        List.of(
            membership.addLearner(id(2), cluster.urls(4)),
            membership.add(id(2), cluster.urls(4)),
            membership.add(id(3), cluster.urls(3)),
            membership.add(id(4), cluster.urls(2)),
            membership.updateUrls(id(1), cluster.urls(2)),
            membership.updateUrls(id(9), cluster.urls(9)),
            membership.promote(id(9)),
            membership.replace(Set.of(id(1), id(2)), Map.of()))) {
      assertThat(assertFails(change, REJECTED).isIndeterminate()).isFalse();
    }

    assertThat(add(1, 1)).isEqualTo(1);
    assertThat(node(1).status().members()).isEqualTo(before);
  }

  @Test
  void aMemberThatWasRemovedWhileDownTerminatesAndCannotReturn() {
    cluster.start(3).stop(3);
    get(change(node(1).membership().remove(id(3))));
    get(change(node(2).membership().remove(id(3))));

    RaftNode<Long, Long, Sum> removed = cluster.create(3, builder -> {});

    assertFails(removed.start().then(removed.onTermination()))
        .isInstanceOf(MemberRemovedException.class)
        .hasMessageContaining("member add --id NEW_ID");
  }

  @Test
  void aMemberMovesToAnotherUrl() {
    cluster.start(3).stop(3);
    PeerUrls moved = PeerUrls.of("http://moved:2380");

    get(node(1).membership().updateUrls(id(3), moved));
    get(cluster.create(3, builder -> builder.urls(moved)).start());

    assertThat(add(3, 1)).isEqualTo(1);
    assertThat(node(3).status().members().all().get(id(3)).urls()).isEqualTo(moved);
  }

  @Test
  void theStoredUrlsOfASoleMemberFollowItsConfiguration() {
    cluster.start(1).stop(1);
    PeerUrls moved = PeerUrls.of("http://moved:2380");

    get(cluster.create(1, builder -> builder.urls(moved)).start());

    get(node(1).readIndex());
    await(() -> node(1).status().members().all().get(id(1)).urls().equals(moved));
  }

  private Map<MemberId, PeerUrls> urls(int... ids) {
    return Arrays.stream(ids).boxed().collect(Collectors.toMap(id -> id(id), cluster::urls));
  }

  private void assertRemoved(int... ids) {
    for (int id : ids) {
      assertFails(node(id).onTermination()).isInstanceOf(MemberRemovedException.class);
    }
  }
}
