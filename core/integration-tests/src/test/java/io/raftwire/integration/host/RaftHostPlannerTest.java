// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.change;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftwire.PeerUrls;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.admin.GroupStatus.OwnState;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.ClusterStatus;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** How five or six hosts place, heal and balance their groups without an operator. */
class RaftHostPlannerTest extends HostFixture {

  // While it is pinned, a replica that hangs on the planner's host would count as the operator's.
  @Test
  @Tag("long")
  void aRepairThatOnlyAddsAReplicaUnpinsItsGroup() {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    get(host(1).admin().removeHost(host(3).id(), true));
    assertThat(host(1).catalog().placements().get(0L).pinned()).isTrue();

    start(4);

    awaitPlaced(0, 1, 2, 4);
    assertThat(host(1).catalog().placements().get(0L).pinned()).isFalse();
  }

  @Test
  @Tag("long")
  void replicasSpreadToNewHostsWithinTheirZonesUnlessTheyArePinned() {
    zones = "abcabc";
    start(1, 2, 3);
    fill(10);
    get(host(1).createGroup(10, on(1, 2, 3)).then(host(1).createGroup(11, on(1, 2, 3))));

    start(4, 5, 6);

    awaitCounts(6, 6, 6, 6, 6, 6);
    // The catalog of another host may lag behind that of host 6, which has shown the counts.
    assertThat(host(6).catalog().placements().values())
        .allSatisfy(
            group ->
                assertThat(group.voters().stream().map(host(6).catalog().zones()::get))
                    .containsExactlyInAnyOrder("a", "b", "c"));
    assertThat(host(1).catalog().placements().get(10L).voters()).isEqualTo(on(1, 2, 3));
    assertSums(6, 10);
  }

  @Test
  @Tag("long")
  void anUnpinnedGroupIsBalanced() {
    start(1, 2, 3, 4, 5, 6);
    create(2, 1, 2, 3);
    awaitCounts(2, 2, 2, 0, 0, 0);

    get(host(6).admin().unpinGroup(1));

    awaitCounts(1, 1, 1, 1, 1, 1);
    assertThat(host(1).catalog().placements().get(0L).voters()).isEqualTo(on(1, 2, 3));
  }

  @Test
  @Tag("long")
  void theLossOfTheLargestZoneStopsNothingAndItsReplicasAreRebuilt() {
    zones = "aaabcc";
    settings = builder -> builder.deadHostTimeout(Duration.ofSeconds(3));
    start(1, 2, 3, 4, 5, 6);
    fill(6);
    awaitCounts(2, 2, 2, 6, 3, 3);
    await(() -> catalogVoters(4) == 5);

    get(Mono.when(host(1).kill(), host(2).kill(), host(3).kill()));

    assertSums(4, 6);
    awaitCounts(0, 0, 0, 6, 6, 6);
    start(1, 2, 3);
    awaitCounts(2, 2, 2, 6, 3, 3);
    assertSums(1, 6);
  }

  @Test
  @Tag("long")
  void newGroupsGoToLiveHostsAndARestartMovesNothing() {
    settings = builder -> builder.balanceReplicas(false);
    start(1, 2, 3, 4, 5);
    get(host(1).createGroup(9, on(1, 4, 5)));
    get(Mono.when(host(4).kill(), host(5).kill()));
    awaitHealth(1, 9, GroupHealth.STOPPED);

    fill(4);

    Map<Long, Placement> placed = host(1).catalog().placements();
    for (long group = 0; group < 4; group++) {
      assertThat(placed.get(group).voters()).isEqualTo(on(1, 2, 3));
    }
    assertThat(host(1).catalog().moves()).isEmpty();
    start(4, 5);
    awaitReady(4, 5);
    assertThat(host(4).catalog().moves()).isEmpty();
  }

  @Test
  @Tag("long")
  void aCreationFailsIfTooFewHostsAreLive() {
    start(1, 2, 3);
    fill(1);
    get(host(3).stop());
    awaitHealth(1, 0, GroupHealth.AT_RISK);

    assertThat(assertFails(host(1).createGroup(1), RequestException.Reason.REJECTED))
        .hasMessage("live hosts with disk space for group 1: 2 (expected: 3; host 3 is down)");
    assertFails(host(1).createGroup(1, on(1, 3)), RequestException.Reason.REJECTED);

    assertThat(host(1).catalog().placements()).containsOnlyKeys(0L);
    get(host(1).createGroup(0));
  }

  @Test
  @Tag("long")
  void aRemovalThatCannotProceedSaysWhyAndCanBeCancelled() {
    start(1, 2, 3, 4);
    create(1, 1, 2, 3);
    get(host(4).stop());
    get(host(2).stopGroup(0).then(host(3).stopGroup(0)));
    awaitHealth(1, 0, GroupHealth.STOPPED);

    CompletableFuture<Void> removal = host(1).admin().removeHost(id(3)).toFuture();

    await(() -> !host(2).catalog().moves().isEmpty());
    assertThat(host(2).catalog().moves())
        .containsExactly(
            new Move(
                0,
                Optional.of(id(3)),
                Optional.empty(),
                Move.Cause.REMOVAL,
                false,
                Optional.of("the group has no quorum; start its hosts and replicas, or force it")));
    get(host(2).admin().cancelRemoval(id(3)));
    assertFails(Mono.fromFuture(removal)).hasMessage("the removal of host 3 was cancelled");
    assertThat(host(2).catalog().moves()).isEmpty();
    assertThat(host(2).catalog().hosts()).containsOnlyKeys(on(1, 2, 3, 4));
  }

  @Test
  @Tag("long")
  void sixHostsShrinkToThreeButToTwoOnlyWithTheFlag() {
    zones = "abcabc";
    start(1, 2, 3, 4, 5, 6);
    fill(12);

    for (int host = 6; host > 3; host--) {
      get(change(host(1).admin().removeHost(id(host))));
    }

    awaitCounts(12, 12, 12);
    assertFails(host(1).admin().removeHost(id(3))).hasMessageContaining("allowFewerReplicas");
    get(change(host(1).admin().removeHost(id(3), true)));
    assertSums(1, 12);
    assertThat(host(1).catalog().placements().get(0L).voters()).isEqualTo(on(1, 2));
  }

  @Test
  @Tag("long")
  void aMoveToAHostThatDiesIsUndoneWithoutLosingAVoter() {
    settings = builder -> builder.deadHostTimeout(Duration.ofSeconds(2));
    start(1, 2, 3, 4);
    create(1, 1, 2, 3);
    get(host(4).kill());

    assertThat(
            assertFails(
                host(1).admin().moveReplica(0, id(3), id(4)), RequestException.Reason.REJECTED))
        .hasMessageStartingWith("a later change has put group 0 on the hosts [1, 2, 3]")
        .matches(RequestException::isIndeterminate);

    awaitPlaced(0, 1, 2, 3);
    assertThat(node(3, 0).id()).isEqualTo(id(3));
  }

  @Test
  @Tag("long")
  void theHostsWithTheHighestPriorityShareTheLeaders() {
    for (int host = 1; host <= 3; host++) {
      int priority = host == 1 ? 0 : 5;
      settings = builder -> builder.priority(priority).balanceLeaders(true);
      start(host);
    }
    await(() -> host(1).catalog().hosts().size() == 3);
    get(Flux.range(0, 8).flatMap(group -> host(1).createGroup(group, on(1, 2, 3))).then());

    await(() -> leaders(2) == 4 && leaders(3) == 4);
    get(host(2).stop());
    await(() -> leaders(3) == 8);
  }

  @Test
  @Tag("long")
  void theStatusSaysWhenAllInitialMembersWereRemoved() {
    start(1);
    start(2, 3);
    awaitReady(2, 3);
    assertThat(ownStates(2)).hasSize(3).noneMatch(OwnState::initialMembersRemoved);

    get(host(2).admin().removeHost(id(1)));

    await(() -> ownStates(2).stream().filter(OwnState::initialMembersRemoved).count() == 2);
  }

  private List<OwnState> ownStates(int host) {
    Mono<RaftAdmin> admin =
        RaftAdmin.connect(network, PeerUrls.of(url(host)), Duration.ofSeconds(30));
    return get(admin.flatMap(RaftAdmin::status)).members().stream()
        .flatMap(member -> member.own().stream())
        .toList();
  }

  @Test
  void aWrongSettingIsNamed() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder(1).priority(-1))
        .withMessageStartingWith("priority: -1 (expected: ");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder(1).zone("eu 1"))
        .withMessageStartingWith("zone: \"eu 1\" (expected: ");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder(1).deadHostTimeout(Duration.ZERO))
        .withMessageStartingWith("deadHostTimeout: PT0S (expected: ");
  }

  /** Creates groups without naming their hosts, and adds 5 to each. */
  private void fill(int groups) {
    get(
        Flux.range(0, groups)
            .flatMap(group -> host(1).createGroup(group).flatMap(sum -> sum.propose(5L)))
            .then());
  }

  private void assertSums(int host, int groups) {
    for (int group = 0; group < groups; group++) {
      assertThat(get(host(host).group(group).propose(0L))).as("group %d", group).isEqualTo(5);
    }
  }

  /** Waits until the plan is at rest, with the given numbers of replicas from host 1 on. */
  private void awaitCounts(int... expected) {
    RaftHost<Long, Long, Sum> observer = host(expected.length);
    await(
        () -> {
          int[] counts = new int[expected.length];
          observer.catalog().placements().values().stream()
              .flatMap(group -> group.voters().stream())
              .filter(id -> id.value() <= counts.length)
              .forEach(id -> counts[(int) id.value() - 1]++);
          return Arrays.equals(counts, expected) && observer.catalog().moves().isEmpty();
        });
  }

  private long catalogVoters(int host) {
    Mono<RaftAdmin> admin =
        RaftAdmin.connect(network, PeerUrls.of(url(host)), Duration.ofSeconds(30));
    return get(admin.flatMap(RaftAdmin::members)).members().stream()
        .filter(member -> member.status().role() != ClusterStatus.MemberRole.LEARNER)
        .count();
  }
}
