// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.change;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Membership;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.HostRecorder;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** How the replicas of a group follow the catalog, while hosts stop and lose their directories. */
class RaftHostPlacementTest extends HostFixture {

  @Test
  void aGroupIsCreatedOnceAndItsReplicasAppearOnTheOthers() {
    start(1, 2, 3, 4);
    get(host(3).stop());

    get(host(4).createGroup(0, on(1, 2, 3)));
    assertThat(host(4).replica(0)).isEmpty();

    await(() -> host(1).replica(0).isPresent());
    assertThat(add(1, 0, 5)).isEqualTo(5);
    awaitHealth(4, 0, GroupHealth.AT_RISK);
    start(3);
    awaitPlaced(0, 1, 2, 3);
    assertThat(read(3, 0)).isEqualTo(5);
    awaitHealth(4, 0, GroupHealth.HEALTHY);
    assertThat(host(4).catalog().hosts()).containsOnlyKeys(on(1, 2, 3, 4));
    assertThat(host(4).catalog().storedGroups()).isEmpty();
  }

  @Test
  void anEmptyHostWithACopiedIdDoesNotReplaceTheHostAtAnotherUrl() {
    start(1, 2, 3);
    create(1, 3);
    add(3, 0, 5);
    get(host(3).stop());
    AtomicBoolean refused = new AtomicBoolean();
    responses =
        response ->
            response.doOnNext(
                bytes ->
                    refused.compareAndSet(
                        false, bytes.toStringUtf8().contains("host 3 exists at")));
    RaftHost<Long, Long, Sum> copy =
        builder(3).directory(directory(4)).url(url(4)).initialMembers(members(1, 2)).build();
    try {
      copy.start().subscribe();
      await(() -> refused.get() || copy.isReady());
      assertThat(refused).isTrue();
    } finally {
      get(copy.kill());
    }

    start(3);
    assertThat(read(3, 0)).isEqualTo(5);
  }

  @Test
  void onlyTheCatalogChangesTheMembers() {
    start(1, 2);
    create(1, 1, 2);
    Membership membership = node(1, 0).membership();

    assertFails(membership.addLearner(id(3), PeerUrls.of(url(3))))
        .hasMessageContaining("moveReplica");
    assertFails(membership.remove(id(2))).hasMessageContaining("moveReplica");
  }

  @Test
  @Tag("long")
  void aHostThatHasLostItsDirectoryGetsItsReplicasBackOnceTheirGroupsRun() throws Exception {
    start(1, 2, 3);
    create(2, 1, 2, 3);
    add(3, 0, 5);
    add(3, 1, 5);
    wipe(3);
    // Without a quorum, group 1 cannot admit the new replica.
    get(host(2).stopGroup(1));

    start(3);

    awaitPlaced(0, 1, 2, 3);
    assertThat(add(3, 0, 1)).isEqualTo(6);
    assertThat(node(3, 0).id()).isEqualTo(MemberId.of(1L << 48 | 3));
    assertThat(node(3, 0).status().members().removed()).containsExactly(id(3));
    assertThat(host(3).catalog().placements().get(1L).joining()).isEqualTo(on(3));
    // A stopped group counts against no host.
    awaitReady(3);

    get(host(2).startGroup(1));
    awaitHealth(3, 1, GroupHealth.HEALTHY);
    awaitReady(3);
    // The next host of a rolling replacement.
    wipe(1);
    start(1);
    awaitReady(1);
    assertThat(read(1, 0)).isEqualTo(6);
    assertThat(read(1, 1)).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void aReplacementDoesNotBecomeReadyBecauseItsReplicaIsMovedAway() throws Exception {
    start(1, 2, 3, 4);
    create(1, 1, 2, 3);
    wipe(3);
    // Without a quorum, the group keeps the lost member as a voter.
    get(host(2).stopGroup(0));
    start(3);
    awaitPlacement(1, 0, placement -> placement.joining().equals(on(3)));

    CompletableFuture<Void> move = host(3).admin().moveReplica(0, id(3), id(4)).toFuture();

    awaitPlacement(3, 0, placement -> placement.joining().equals(on(4)));
    await(() -> host(3).replica(0).isPresent());
    // The replica that was moved away has never voted, so it gives the group no quorum.
    awaitHealth(3, 0, GroupHealth.STOPPED);
    awaitReady(3);
    get(host(4).stop());
    get(host(2).startGroup(0));
    awaitHealth(3, 0, GroupHealth.AT_RISK);
    assertThat(host(3).isReady()).isFalse();
    start(4);
    get(Mono.fromFuture(move));
    awaitReady(3);
  }

  @Test
  @Tag("long")
  void aMoveContinuesAfterItsCallerHasCrashed() {
    start(1, 2, 3);
    create(1, 1);
    add(1, 0, 5);
    get(host(2).stop());
    CompletableFuture<Void> move = host(3).admin().moveReplica(0, id(1), id(2)).toFuture();
    awaitPlacement(1, 0, placement -> placement.joining().equals(on(2)));
    get(host(3).kill());
    assertFails(Mono.fromFuture(move), RequestException.Reason.NOT_RUNNING);

    start(2);

    awaitPlaced(0, 2);
    assertThat(read(2, 0)).isEqualTo(5);
    await(() -> host(1).catalog().storedGroups().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void aMoveDuringAReplacementLeavesNoVoterThatDoesNotExist(boolean moveFirst) throws IOException {
    start(1, 2, 3, 4, 5);
    create(1, 1, 2, 3);
    add(1, 0, 5);
    wipe(3);
    // The group takes neither change until the catalog has both.
    get(host(2).stopGroup(0));
    Mono<Void> move = host(4).admin().moveReplica(0, id(1), id(5));
    Mono<Void> replacement = Mono.defer(() -> change(host(5).admin().replaceHost(id(3), id(4))));
    CompletableFuture<Void> first = (moveFirst ? move : replacement).toFuture();
    await(() -> !host(1).catalog().moves().isEmpty());
    CompletableFuture<Void> second = (moveFirst ? replacement : move).toFuture();
    awaitPlacement(1, 0, placement -> placement.joining().contains(id(5)));

    get(host(2).startGroup(0));

    get(Mono.when(Mono.fromFuture(first), Mono.fromFuture(second)));
    awaitPlaced(0, 2, 4, 5);
    await(() -> host(2).catalog().hosts().keySet().equals(on(1, 2, 4, 5)));
    get(host(2).kill());
    assertThat(add(4, 0, 1)).isEqualTo(6);
  }

  @Test
  @Tag("long")
  void aMoveToAHostThatIsThenLostAndRemovedEndsOnAnotherHost() throws IOException {
    start(1, 2, 3, 4, 5);
    create(1, 1, 2, 3);
    add(1, 0, 5);
    wipe(4);
    CompletableFuture<Void> move = host(1).admin().moveReplica(0, id(3), id(4)).toFuture();
    await(() -> node(1, 0).status().members().all().size() == 4);

    get(change(host(2).admin().replaceHost(id(4), id(5))));

    assertFails(Mono.fromFuture(move), RequestException.Reason.REJECTED);
    awaitPlaced(0, 1, 2, 5);
    assertThat(read(5, 0)).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void aGroupElectsAndCommitsWhileTheCatalogHasNoQuorum() {
    start(1, 2, 3, 4, 5);
    create(1, 1, 2, 3);
    moveLeaders(1);
    get(Mono.when(host(1).kill(), host(4).kill(), host(5).kill()));

    assertThat(add(2, 0, 5)).isEqualTo(5);

    get(Mono.when(host(2).kill(), host(3).kill()));
    start(2, 3);
    assertThat(add(3, 0, 1)).isEqualTo(6);
    get(host(2).stopGroup(0).then(host(2).startGroup(0)));
    assertThat(add(2, 0, 1)).isEqualTo(7);
    assertThat(host(2).isReady()).isFalse();
  }

  @Test
  @Tag("long")
  void forcingAGroupWorksOnce() {
    start(1, 2, 3);
    create(2, 1, 2, 3);
    add(1, 0, 5);
    ClusterId ended = host(1).catalog().placements().get(0L).cluster();
    ClusterId untouched = host(1).catalog().placements().get(1L).cluster();
    get(host(2).stopGroup(0));
    get(host(3).stop());

    get(host(1).admin().forceGroup(0, ended));

    assertThat(add(1, 0, 1)).isEqualTo(6);

    start(3);
    awaitPlaced(0, 1, 2, 3);
    ClusterId forced = host(1).catalog().placements().get(0L).cluster();
    assertThat(forced).isNotEqualTo(ended);
    for (int host = 1; host <= 3; host++) {
      assertFails(host(host).admin().forceGroup(0, ended))
          .hasMessageStartingWith("cluster id: " + ended);
      assertThat(add(host, 0, 1)).isEqualTo(6 + host);
    }
    get(host(1).stop());
    start(1);
    awaitReady(1);
    assertThat(host(1).catalog().placements().get(0L).cluster()).isEqualTo(forced);
    assertThat(host(1).catalog().placements().get(1L).cluster()).isEqualTo(untouched);
    assertThat(read(1, 0)).isEqualTo(9);
  }

  @Test
  void aDeletionReachesAHostThatWasDown() {
    machines = group -> Sum.of(Sum.Kind.DURABLE);
    start(1, 2, 3);
    create(2, 1, 2, 3);
    get(host(3).stop());

    get(host(1).admin().deleteGroup(0));

    assertThat(host(1).catalog().storedGroups()).containsExactly(1L);
    start(3);
    await(() -> !host(3).catalog().storedGroups().contains(0L));
    await(() -> DurableFiles.list(directory(3).resolve("state")).size() == 1);
    assertThat(host(3).catalog().placements()).containsOnlyKeys(1L);
    assertFails(host(3).createGroup(0)).hasMessageContaining("was deleted");
  }

  @Test
  @Tag("long")
  void aReplicaThatHasMissedItsRemovalIsReplaced() {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    add(3, 0, 5);
    get(host(3).stop());
    get(host(1).admin().removeReplica(0, id(3)));
    CompletableFuture<Void> added = host(1).admin().addReplica(0, id(3)).toFuture();
    awaitPlacement(1, 0, placement -> placement.joining().equals(on(3)));

    start(3);

    get(Mono.fromFuture(added));
    assertThat(node(3, 0).id()).isEqualTo(MemberId.of(1L << 48 | 3));
    assertThat(read(3, 0)).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void tikv7475ARemovedReplicaNeverComesBackButItsHostMayJoinAgain() {
    machines = group -> Sum.of(Sum.Kind.DURABLE);
    start(1, 2, 3);
    create(1, 1, 2, 3);
    add(3, 0, 5);
    get(node(3, 0).snapshot());

    get(host(1).admin().removeReplica(0, id(3)));
    await(() -> DurableFiles.list(directory(3).resolve("state")).isEmpty());
    assertThat(directory(3).resolve("snapshots")).isEmptyDirectory();
    get(host(3).kill());
    // The restart replays the catalog's command that has created the replica.
    start(3);
    awaitReady(3);
    get(host(3).createGroup(0, on(1, 2, 3)));
    assertThat(host(3).replica(0)).isEmpty();
    assertThat(host(3).catalog().storedGroups()).isEmpty();

    get(host(3).admin().addReplica(0, id(3)));
    MemberId again = node(3, 0).id();
    assertThat(again).isEqualTo(MemberId.of(1L << 48 | 3));
    assertThat(add(3, 0, 1)).isEqualTo(6);
    awaitPlaced(0, 1, 2, 3);
  }

  @Test
  @Tag("long")
  void aMoveKeepsTheFormerReplicaUntilTheNewOneHasRestoredItsSnapshot() {
    settings = builder -> builder.snapshotCatchUpEntries(0);
    start(1, 2, 3, 4);
    get(host(1).createGroup(0, on(1, 2, 3)));
    awaitPlaced(0, 1, 2, 3);
    add(1, 0, 5);
    for (int id = 1; id <= 3; id++) {
      read(id, 0);
      get(node(id, 0).snapshot());
    }
    AtomicBoolean restores = new AtomicBoolean();
    machines =
        group -> {
          Sum sum = new Sum();
          sum.beforeRestore =
              () -> {
                restores.set(true);
                gate.await();
              };
          return sum;
        };

    CompletableFuture<Void> move = host(1).admin().moveReplica(0, id(3), id(4)).toFuture();
    await(restores::get);

    StepVerifier.create(Mono.fromFuture(move, true)).expectTimeout(Duration.ofSeconds(2)).verify();
    assertThat(node(1, 0).status().members().voters()).contains(id(3));
    gate.countDown();
    get(Mono.fromFuture(move));
    assertThat(read(4, 0)).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void aBackupToAHungVolumeDoesNotDelayASnapshotTransfer() {
    settings = builder -> builder.snapshotCatchUpEntries(0);
    start(1, 2);
    get(host(1).createGroup(0, on(1)));
    add(1, 0, 5);
    get(node(1, 0).snapshot());
    AtomicBoolean hangs = new AtomicBoolean();
    InvocationHandler volume =
        (proxy, method, arguments) -> {
          if (method.getName().equals("resolveSibling")) {
            hangs.set(true);
            gate.await();
          }
          return method.invoke(root.resolve("backup"), arguments);
        };
    Path file = (Path) Proxy.newProxyInstance(null, new Class<?>[] {Path.class}, volume);
    backup(host(1), file).onErrorComplete().subscribe();
    await(hangs::get);

    get(host(1).admin().addReplica(0, id(2)));

    assertThat(read(2, 0)).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void aMoveToAHostWithAnOlderApplicationIsRefused() {
    settings = builder -> builder.applicationVersion(2);
    start(1, 2, 3);
    settings = builder -> builder.applicationVersion(1);
    start(4);
    awaitReady(4);
    get(host(1).createGroup(0, on(1, 2, 3)));
    awaitPlaced(0, 1, 2, 3);
    // A founder is ready before it has published its version, which counts as 0 until then.
    await(() -> node(1, 0).status().members().minApplicationVersion() == 2);

    assertFails(host(1).admin().moveReplica(0, id(3), id(4)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("application version of host 4: 1 (expected: at least 2");

    awaitPlaced(0, 1, 2, 3);
  }

  @Test
  @Tag("long")
  void aGroupDoesNotSeemUpgradedWhileItsLastOldHostIsReplaced() throws IOException {
    settings = builder -> builder.applicationVersion(2);
    start(1, 2);
    settings = builder -> builder.applicationVersion(1);
    start(3);
    create(1, 1, 2, 3);
    await(() -> node(1, 0).status().members().minApplicationVersion() == 1);
    CompletableFuture<List<Members>> steps =
        node(1, 0)
            .statuses()
            .map(NodeStatus::members)
            .takeUntil(members -> members.removed().contains(id(3)))
            .collectList()
            .toFuture();

    wipe(3);
    start(3);

    await(steps::isDone);
    assertThat(steps.join())
        .allSatisfy(
            members -> {
              assertThat(members.voters()).hasSizeLessThan(4);
              assertThat(members.minApplicationVersion()).isEqualTo(1);
            });
    awaitPlaced(0, 1, 2, 3);
  }

  @Test
  @Tag("long")
  void aForceThatTheCatalogHasNotRecordedDoesNotTakeEffectAtARestart() {
    AtomicBoolean armed = new AtomicBoolean();
    HostRecorder cutsOff =
        new HostRecorder() {
          @Override
          public void groupStopped(long group) {
            if (armed.get()) {
              network.partition(id(1));
              armed.set(false);
            }
          }
        };
    settings = builder -> builder.recorder(cutsOff);
    start(1, 2, 3);
    create(1, 1, 2, 3);
    add(1, 0, 5);
    ClusterId cluster = host(1).catalog().placements().get(0L).cluster();
    get(host(2).stopGroup(0).then(host(3).stopGroup(0)));
    armed.set(true);

    host(1).admin().forceGroup(0, cluster).onErrorComplete().subscribe();
    await(() -> !armed.get());
    get(host(2).startGroup(0).then(host(3).startGroup(0)));
    assertThat(add(2, 0, 100)).isEqualTo(105);
    // A new leader of the catalog overwrites what host 1 may have appended.
    get(host(2).createGroup(1, on(2, 3)));
    get(host(1).kill());
    network.heal();
    start(1);
    awaitReady(1);

    assertThat(read(1, 0)).isEqualTo(105);
    assertThat(host(1).catalog().placements().get(0L).cluster()).isEqualTo(cluster);
  }

  @Test
  @Tag("long")
  void theSuccessorOfAHostThatAGroupIsLeavingIsReadyOnlyAfterTheMove() throws IOException {
    start(1, 2, 3, 4, 5);
    create(1, 1, 2, 3);
    get(host(4).stop());
    CompletableFuture<Void> move = host(1).admin().moveReplica(0, id(3), id(4)).toFuture();
    awaitPlacement(1, 0, placement -> placement.leaving().contains(id(3)));

    wipe(3);
    start(3);
    get(host(3).createGroup(1, on(3)).then(host(3).startGroup(1)).flatMap(RaftNode::readIndex));

    assertThat(host(3).isReady()).as("with two voters in group 0").isFalse();
    start(4);
    get(Mono.fromFuture(move));
    awaitReady(3);
  }

  @Test
  @Tag("long")
  void manyConcurrentCreationsAreSlowedInsteadOfRefused() {
    // The requests of a group may take 4 KiB, which is enough for about ten.
    settings = builder -> builder.memoryBytes(64 << 10);
    start(1);

    get(Flux.range(0, 100).flatMap(host(1)::createGroup).then());

    assertThat(host(1).replicas()).hasSize(100);
  }

  @Test
  @Tag("long")
  void anEmptyReplicaCannotBeForced() {
    start(1, 2, 3);
    create(1, 1);
    add(1, 0, 5);
    ClusterId cluster = host(1).catalog().placements().get(0L).cluster();
    get(host(1).stopGroup(0));

    // The replica on host 2 is joining, and then leaving, without ever having received an entry.
    CompletableFuture<Void> first = host(2).admin().moveReplica(0, id(1), id(2)).toFuture();
    await(() -> host(2).replica(0).isPresent());
    assertFails(host(2).admin().forceGroup(0, cluster));
    CompletableFuture<Void> second = host(2).admin().moveReplica(0, id(2), id(3)).toFuture();
    awaitPlacement(2, 0, placement -> placement.leaving().contains(id(2)));
    assertFails(host(2).admin().forceGroup(0, cluster)).hasMessageContaining("itself among them");

    assertThat(host(2).catalog().placements().get(0L).cluster()).isEqualTo(cluster);
    assertThat(host(2).replica(0)).isPresent();
    get(host(1).startGroup(0));
    get(Mono.fromFuture(second));
    assertFails(Mono.fromFuture(first), RequestException.Reason.REJECTED);
    assertThat(read(3, 0)).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void aCompletedRemovalOfAHostMayBeRepeated() {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    get(change(host(1).admin().removeHost(id(3), true)));
    await(() -> !host(1).catalog().hosts().containsKey(id(3)));

    get(change(host(1).admin().removeHost(id(3))));
    get(change(host(1).admin().replaceHost(id(3), id(2))));
    assertFails(host(1).admin().removeHost(id(9))).hasMessageStartingWith("host: 9");
  }

  // Such a host fails "status --check" for as long as it is a member.
  @Test
  @Tag("long")
  void aHostThatHasNeverVotedCanBeRemoved() {
    start(1, 2);
    frames = inbound -> inbound.filter(frame -> false);
    start(3);

    // The call is rejected until the host has joined as a learner.
    await(() -> get(host(1).admin().removeHost(id(3)).thenReturn(true).onErrorReturn(false)));

    assertFails(host(3).onTermination()).isInstanceOf(MemberRemovedException.class);
  }
}
