// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.ClusterId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.GroupType;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Forcing one group, all groups and the catalog of running hosts. */
@Tag("long")
class RaftHostForceTest extends HostFixture {

  /** Keeps a pause from making a running host look silent. */
  private static final Consumer<RaftHostBuilder<Long, Long, Sum>> PATIENT =
      builder -> builder.electionTimeout(Duration.ofSeconds(2));

  @Test
  void aForceIsRefusedBesideAMajority() {
    start(1, 2, 3, 4, 5);
    place(0, 1, 2, 3);
    ClusterId cluster = cluster(0);
    get(host(1).stopGroup(0));
    add(2, 0, 20);

    assertFails(host(1).admin().forceGroup(0, cluster))
        .hasMessageContainingAll("majority of group 0", "hosts [2, 3]", "remove-replica");
    assertFails(admin(1).forceHosts(admin(1).cluster(), at(1, 2, 3, 4, 5)))
        .hasMessageContainingAll("majority of the catalog", "hosts [1, 2, 3, 4, 5]");
    // The ids are compared first, since hosts of different clusters are no majority.
    assertFails(admin(1).forceHosts(ClusterId.of(7), at(1, 2, 3, 4, 5)))
        .hasMessageContaining("interrupted force");
    assertThat(get(admin(1).forceGroups())).isEmpty();

    // A host that has just started has no report of the others yet.
    get(host(1).kill());
    start(1);
    assertFails(host(1).admin().forceGroup(0, cluster)).hasMessageContaining("majority of group 0");
    assertThat(cluster(0)).isEqualTo(cluster);
    assertThat(read(2, 0)).isEqualTo(120);
  }

  @Test
  void aJoiningMemberCountsOnlyOnceItVotes() {
    start(1, 2, 3, 4, 5);
    place(0, 1, 2, 3);
    get(host(2).stopGroup(0).then(host(3).stopGroup(0)));
    host(1).admin().moveReplica(0, id(3), id(4)).onErrorComplete().subscribe();
    await(() -> host(4).replica(0).isPresent());

    get(host(1).admin().forceGroup(0, cluster(0)));

    assertThat(read(1, 0)).isEqualTo(100);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true"})
  void anEndedReplicaIsSetAsideAndCanRunAgain(boolean withSnapshot, boolean durable)
      throws IOException {
    machines = group -> durable ? new Sum.Durable(true) : new Sum();
    start(1, 2, 3);
    place(0, 1, 2, 3);
    ClusterId ended = cluster(0);
    Path aside = aside(2, ended);
    get(host(1).stopGroup(0));
    add(2, 0, 20);
    if (withSnapshot) {
      get(node(2, 0).snapshot());
    }
    add(2, 0, 3);
    get(host(2).stopGroup(0).then(host(3).stop()));

    get(host(1).admin().forceGroup(0, ended));

    awaitPlaced(0, 1, 2);
    assertThat(read(2, 0)).isEqualTo(100);
    assertThat(RaftFiles.verify(aside).groups()).hasSize(1);
    RaftHost<Long, Long, Sum> spare =
        builder(2).directory(aside).urls(PeerUrls.of(url(9))).initialMembers(url(9)).build();
    Path file = root.resolve("backup");
    try {
      get(spare.start().then(spare.found()));
      await(() -> spare.isReady() && spare.replica(0).isPresent());
      get(backup(spare, file));
    } finally {
      get(spare.kill());
    }
    get(host(1).admin().deleteGroup(0).then(host(1).admin().restoreGroup(0, file)));
    assertThat(read(1, 0)).isEqualTo(123);
  }

  @Test
  void aCreationAtTheStartDoesNotReplaceAReplicaThatWasSetAside() {
    start(1, 2, 3);
    place(0, 1, 3);
    get(host(1).admin().addReplica(0, id(2)));
    awaitPlaced(0, 1, 2, 3);
    ClusterId ended = cluster(0);
    Path aside = aside(2, ended);
    get(host(1).stopGroup(0));
    add(2, 0, 20);
    get(host(2).stopGroup(0).then(host(3).stop()));
    get(host(1).admin().forceGroup(0, ended));
    awaitPlaced(0, 1, 2);
    // A start that waits here delays the registration, until a later creation is in the catalog.
    LongPredicate slowType =
        group -> {
          if (group == 0 && Thread.currentThread().getName().startsWith("raftwire-apply")) {
            Mono.fromCallable(() -> gate.await(1, TimeUnit.MINUTES)).block();
          }
          return false;
        };
    RaftHost<Long, Long, Sum> spare =
        builder(2)
            .directory(aside)
            .urls(PeerUrls.of(url(9)))
            .initialMembers(url(9))
            .groupType(new GroupType<>(slowType, group -> new Sum(), Codec.LONG, Codec.LONG))
            .build();
    try {
      get(spare.start());
      spare.startGroup(0).onErrorComplete().subscribe();
      CompletableFuture<?> created = spare.createGroup(0, on(2)).toFuture();
      get(spare.found().then(spare.createGroup(1, on(2))));
      gate.countDown();
      created.join();

      assertThat(get(spare.group(0).propose(3L))).isEqualTo(123);
    } finally {
      get(spare.kill());
    }
  }

  @Test
  void oneCallForcesAllGroupsFromTheirMostAdvancedReplicas() {
    start(1, 2, 3, 4, 5, 6, 7);
    place(0, 1, 2, 5, 6, 7);
    place(1, 1, 2, 5, 6, 7);
    place(2, 3, 4, 5);
    place(3, 5, 6, 7);
    lag(0, 1, 2);
    lag(1, 2, 1);
    IntStream.of(5, 6, 7).forEach(id -> get(host(id).kill()));
    ClusterId untouched = cluster(2);

    Map<Long, String> results = get(admin(3).forceGroups());

    assertThat(results).containsOnlyKeys(0L, 1L, 3L).containsEntry(0L, "").containsEntry(1L, "");
    assertThat(results.get(3L)).contains("no replica has survived", "its hosts [5, 6, 7] are lost");
    assertThat(read(2, 0)).isEqualTo(101);
    assertThat(read(1, 1)).isEqualTo(101);
    assertThat(cluster(2)).isEqualTo(untouched);
  }

  @Test
  void forcesThatDoNotFitInTheMemoryWaitForTheOthers() {
    start(1, 2, 3);
    IntStream.range(0, 4).forEach(group -> place(group, 1, 3));
    get(host(1).stop());
    // The catalog then admits one request at a time.
    settings = builder -> builder.memoryBytes(4096);
    start(1);
    get(host(3).kill());

    assertThat(get(admin(2).forceGroups())).isEqualTo(Map.of(0L, "", 1L, "", 2L, "", 3L, ""));
  }

  @Test
  void aSurvivorThatHasYetToFollowItsForceIsNotReportedAsLost() {
    start(1, 2, 3, 4, 5);
    place(0, 1, 5);
    ClusterId ended = cluster(0);
    get(host(1).stop().then(host(5).kill()));
    // Host 1 never leads the catalog, and gets no entries once the force has stopped its replica.
    Predicate<GroupMessage> lost =
        one ->
            one.group() < 0
                && (one.message().getType() == MessageType.MsgVoteResp
                    || one.message().getType() == MessageType.MsgPreVoteResp
                    || (one.message().getEntriesCount() > 0 && host(1).replica(0).isEmpty()));
    frames =
        inbound ->
            inbound.map(
                frame ->
                    new MultiplexTransport.Frame(
                        frame.host(), frame.messages().stream().filter(lost.negate()).toList()));
    start(1);
    awaitReady(1);
    host(1).admin().forceGroup(0, ended).onErrorComplete().subscribe();
    awaitPlacement(2, 0, placement -> !placement.cluster().equals(ended));

    assertThat(get(admin(2).forceGroups()).get(0L)).contains("hosts [1]", "try again");
  }

  @Test
  void twoCallsBringBackAllGroupsThatHaveASurvivor() throws IOException {
    start(1, 2, 3, 4, 5, 6);
    place(0, 1, 5, 6);
    place(1, 1, 2, 5);
    place(2, 3, 4, 6);
    place(3, 1, 2, 3);
    // The catalog of host 5 lacks the last group.
    get(host(5).stop());
    place(4, 1, 2, 6);
    ClusterId ended = admin(6).cluster();
    for (int id = 1; id <= 4; id++) {
      wipe(id);
    }
    start(5);
    assertFails(admin(5).forceHosts(ClusterId.of(7), at(5, 6)))
        .hasMessageContaining("expected: " + ended);

    get(admin(5).forceHosts(ended, at(5, 6)));
    Map<Long, String> results = get(admin(5).forceGroups());

    assertThat(results).containsOnlyKeys(1L, 2L, 3L, 4L);
    assertThat(results.get(3L)).contains("no replica has survived");
    assertThat(admin(5).cluster()).isEqualTo(admin(6).cluster()).isNotEqualTo(ended);
    assertFails(admin(6).forceHosts(ended, at(6, 5)))
        .hasMessageContaining("majority of the catalog");

    get(host(5).kill().then(host(6).kill()));
    start(5, 6, 1, 2, 3);
    await(() -> IntStream.of(1, 2, 3).allMatch(id -> host(id).isReady()));
    get(host(1).createGroup(3));
    for (long group : new long[] {0, 1, 2, 4}) {
      assertThat(get(host(1).group(group).propose(1L))).isEqualTo(101);
    }
    assertThat(host(1).catalog().placements().get(3L).health()).isEqualTo(GroupHealth.STOPPED);
  }

  // Host 5 moves to a new address, and host 4 to another one or to the former address of host 5.
  @ParameterizedTest
  @ValueSource(ints = {14, 5})
  void aForceFindsSurvivorsThatHaveMoved(int address) throws IOException {
    start(1, 2, 3, 4, 5);
    place(0, 1, 2, 5);
    ClusterId ended = admin(4).cluster();
    for (int id = 1; id <= 3; id++) {
      wipe(id);
    }
    get(host(4).kill().then(host(5).kill()));
    String members = members(1, 2, 3) + ",4=" + url(address) + ",5=" + url(15);
    settings = builder -> builder.url(url(address)).initialMembers(members);
    start(4);
    settings = builder -> builder.url(url(15)).initialMembers(members);
    start(5);

    get(host(4).admin().forceHosts(ended, at(address, 15)));

    assertThat(get(host(4).admin().forceGroups())).containsEntry(0L, "");
    assertThat(read(5, 0)).isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  @Tag("long")
  void aForceKeepsAStaleSurvivorAndOneThatHasJoinedSince(int through) throws IOException {
    start(1, 2, 3);
    ClusterId ended = admin(1).cluster();
    get(host(1).kill());
    start(4, 5);
    awaitReady(4, 5);
    place(0, 2, 3, 4);
    for (int lost : List.of(2, 3, 5)) {
      wipe(lost);
    }
    start(1);

    get(host(through).admin().forceHosts(ended, at(1, 4)));

    assertThat(get(host(through).admin().forceGroups())).containsEntry(0L, "");
    assertThat(read(4, 0)).isEqualTo(100);
    assertThat(admin(1).cluster()).isEqualTo(admin(4).cluster());
  }

  // Host 1 does not know host 6, so its reports never name that as silent.
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @Tag("long")
  void aSurvivorThatDoesNotKnowTheLostHostsDoesNotPreventAForce(int through) throws IOException {
    start(1, 2, 3, 4, 5);
    ClusterId ended = admin(1).cluster();
    get(host(1).kill());
    start(6);
    awaitReady(6);
    place(0, 2, 4, 6);
    for (int lost : List.of(3, 4, 5, 6)) {
      wipe(lost);
    }
    await(() -> get(admin(2).members()).leader().isEmpty());
    start(1);

    get(admin(through).forceHosts(ended, at(1, 2)));

    assertThat(get(admin(through).forceGroups())).containsEntry(0L, "");
    awaitReady(1, 2);
    assertThat(read(2, 0)).isEqualTo(100);
  }

  @Test
  @Tag("long")
  void aStaleHostRefusesToEndOneThatHasJoinedSinceAndCallsIt() throws IOException {
    start(1, 2, 3);
    ClusterId ended = admin(1).cluster();
    get(host(1).kill());
    start(4);
    awaitReady(4);
    wipe(2);
    wipe(3);
    Queue<PeerUrl> called = new ConcurrentLinkedQueue<>();
    onRequest = called::add;
    start(1);
    // Host 1 responds to each hello of host 4 with one of its own, and sends one at a time.
    await(() -> Collections.frequency(called, PeerUrl.parse(url(4))) >= 2);

    assertFails(admin(1).forceHosts(ended, at(1))).hasMessageContaining("hosts [4] are not known");

    get(host(4).kill());
    await(() -> get(admin(1).forceHosts(ended, at(1)).thenReturn(true).onErrorReturn(false)));
  }

  @Test
  @Tag("long")
  void twoSuccessorsOfOneClusterReportEachOther() {
    start(1, 2, 3, 4, 5, 6);
    ClusterId ended = admin(1).cluster();
    IntStream.of(3, 4, 5, 6).forEach(id -> get(host(id).kill()));
    get(admin(1).forceHosts(ended, at(1, 2)));
    IntStream.of(1, 2).forEach(id -> get(host(id).kill()));
    start(3);
    get(admin(3).forceHosts(ended, at(3)));

    start(1, 2);

    await(
        () ->
            get(admin(3).status()).members().stream()
                .flatMap(member -> member.own().stream())
                .anyMatch(own -> own.endedPeers().size() == 2));
  }

  @Test
  void theReportsOfANamesakeInAnotherDeploymentDoNotKeepAHostLive() {
    AtomicBoolean foreign = new AtomicBoolean();
    frames =
        inbound ->
            inbound.map(
                frame ->
                    foreign.get() && frame.host().equals(id(3))
                        ? new MultiplexTransport.Frame(
                            frame.host(),
                            frame.messages().stream()
                                .map(one -> new GroupMessage(one.group(), 7, one.message()))
                                .toList())
                        : frame);
    start(1, 2, 3);
    place(0, 1, 2, 3);
    awaitHealth(1, 0, GroupHealth.HEALTHY);

    foreign.set(true);

    awaitHealth(1, 0, GroupHealth.AT_RISK);
  }

  @Test
  @Tag("long")
  void aForceChangesNothingUnlessItNamesExactlyTheRunningHosts() {
    settings = PATIENT;
    start(1, 2, 3, 4, 5, 6);
    ClusterId ended = admin(1).cluster();
    IntStream.of(3, 4, 5, 6).forEach(id -> get(host(id).kill()));

    assertFails(admin(1).forceHosts(ended, at(1)))
        .hasMessageContaining("hosts [2] are not known to be down");
    assertFails(admin(1).forceHosts(ended, at()))
        .hasMessageContaining("hosts [1] are not known to be down");
    assertFails(admin(1).forceHosts(ended, at(1, 2, 3)))
        .hasMessageContaining("cannot keep the survivor at " + url(3));
    launch(7);
    assertFails(admin(1).forceHosts(ended, at(1, 2, 7)))
        .hasMessageContainingAll(url(7), "no replica of the catalog");
    assertThat(admin(1).cluster()).isEqualTo(admin(2).cluster()).isEqualTo(ended);

    get(admin(1).forceHosts(ended, at(1, 2, 2)));
    awaitReady(1, 2, 7);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anInterruptedForceIsCompletedThroughAnySurvivor(int through) {
    start(1, 2, 3, 4, 5, 6);
    get(host(2).kill());
    place(0, 1, 3, 4);
    ClusterId ended = admin(1).cluster();
    IntStream.of(3, 4, 5, 6).forEach(id -> get(host(id).kill()));
    start(2);
    // Host 1 has the more advanced catalog, and so it is forced last.
    tasks = (url, events) -> Flux.error(new IOException("connection reset"));
    assertFails(host(2).admin().forceHosts(ended, at(1, 2))).hasMessageContaining("reset");
    assertThat(admin(2).cluster()).isNotEqualTo(admin(1).cluster());
    tasks = (url, events) -> events;

    get(admin(through).forceHosts(ended, at(1, 2)));

    assertThat(get(admin(through).forceGroups())).containsEntry(0L, "");
    assertThat(read(1, 0)).isEqualTo(100);
  }

  // The second force would keep the id of the cluster, in which hosts 4 and 5 are a majority.
  @Test
  void aCompletedForceIsNotRepeatedWhenTheNewClusterLosesItsMajority() {
    start(1, 2, 3);
    ClusterId ended = admin(1).cluster();
    IntStream.of(2, 3).forEach(id -> get(host(id).kill()));
    get(admin(1).forceHosts(ended, at(1)));
    ClusterId next = admin(1).cluster();
    start(4, 5);
    awaitReady(4, 5);
    await(() -> learners().length == 0);
    IntStream.of(4, 5).forEach(id -> get(host(id).kill()));

    assertFails(admin(1).forceHosts(ended, at(1)))
        .hasMessageContainingAll("expected: " + next, "already");

    get(admin(1).forceHosts(next, at(1)));
    assertThat(admin(1).cluster()).isNotIn(ended, next);
  }

  @Test
  void theAdminOfAHostReadsTheClusterIdAtSubscription() {
    start(1, 2, 3);
    place(0, 1, 2, 3);
    RaftAdmin admin = host(1).admin();
    IntStream.of(2, 3).forEach(id -> get(host(id).kill()));

    assertThat(get(admin.forceHosts(admin.cluster(), at(1)).then(admin.forceGroups())))
        .containsEntry(0L, "");
  }

  @Test
  void theAdminOfAHostMayAssembleARequestBeforeTheStart() {
    RaftHost<Long, Long, Sum> host = builder(1).build();
    try {
      get(host.start().then(host.found()).then(host.createGroup(0)).then(host.admin().resetTime()));
    } finally {
      get(host.kill());
    }
  }

  @Test
  void theAdminOfAGroupDoesNotActOnItsSuccessor() {
    start(1);
    create(1, 1);
    RaftAdmin admin = host(1).admin();
    RaftAdmin kept = get(admin.group(0));
    get(kept.snapshot());
    get(backup(host(1), root.resolve("backup")));
    get(admin.deleteGroup(0).then(admin.restoreGroup(0, root.resolve("backup"))));

    assertFails(kept.snapshot()).hasMessageContaining("cluster id: " + kept.cluster());
  }

  @Test
  void hostsThatReturnAfterAForceTerminateAndKeepTheirData() throws IOException {
    start(1, 2, 3, 4, 5);
    place(0, 1, 4, 5);
    ClusterId ended = admin(1).cluster();
    IntStream.of(3, 4, 5).forEach(id -> get(host(id).kill()));
    get(admin(1).forceHosts(ended, at(1, 2)));
    get(admin(1).forceGroups());

    for (int id : new int[] {4, 5}) {
      RaftHost<Long, Long, Sum> returned = builder(id).build();
      assertFails(returned.start().then(returned.onTermination()))
          .hasMessageContainingAll("a force has ended cluster " + ended, "an empty directory");
    }

    assertThat(add(1, 0, 1)).isEqualTo(101);
    awaitReady(1, 2);
    wipe(5);
    start(5);
    awaitReady(5);
    IntStream.of(1, 2, 5).forEach(id -> get(host(id).kill()));
    assertFails(builder(4).build().start()).hasMessageContaining("a force has ended");
    assertThat(RaftFiles.verify(directory(4)).groups()).hasSize(1);
  }

  @Test
  void aGroupWhoseMajorityHasReturnedEmptyIsStoppedUntilItIsForced() throws IOException {
    start(1, 2, 3, 4, 5);
    place(0, 1, 2, 3);
    await(() -> learners().length == 0);
    // The group must not replace the first member before the second is lost.
    get(host(1).stopGroup(0));
    wipe(2);
    wipe(3);
    start(2, 3);
    get(host(1).startGroup(0));
    awaitPlacement(1, 0, placement -> placement.joining().equals(on(2, 3)));

    assertThat(host(1).catalog().placements().get(0L).health()).isEqualTo(GroupHealth.STOPPED);
    awaitReady(2, 3);
    assertThat(get(admin(1).forceGroups())).containsExactly(Map.entry(0L, ""));
    awaitHealth(1, 0, GroupHealth.HEALTHY);
  }

  @Test
  void learnersOfTheCatalogSuffice() {
    start(1, 2, 3, 4, 5, 6, 7, 8, 9);
    await(() -> learners().length == 2);
    int[] learners = learners();
    place(0, learners);
    IntStream.rangeClosed(1, 9)
        .filter(id -> id != learners[0] && id != learners[1])
        .forEach(id -> get(host(id).kill()));

    get(admin(learners[0]).forceHosts(admin(learners[0]).cluster(), at(learners)));

    assertThat(get(admin(learners[1]).forceGroups())).isEmpty();
    assertThat(add(learners[1], 0, 1)).isEqualTo(101);
  }

  private static List<PeerUrl> at(int... hosts) {
    return IntStream.of(hosts).mapToObj(id -> PeerUrl.parse(url(id))).toList();
  }

  private int[] learners() {
    return get(admin(1).members()).members().stream()
        .filter(member -> member.status().role() == ClusterStatus.MemberRole.LEARNER)
        .mapToInt(member -> (int) member.id().value())
        .toArray();
  }

  // With seven hosts, the catalog keeps its majority, and the returning host learns of the move at
  // once.
  @ParameterizedTest
  @ValueSource(ints = {6, 7})
  @Tag("long")
  void aReplacedReplicaIsSetAsideIfItsSuccessorsAreLost(int hosts) throws IOException {
    settings = builder -> builder.deadHostTimeout(Duration.ofHours(1));
    start(IntStream.rangeClosed(1, hosts).toArray());
    await(() -> hosts < 7 || learners().length == 0);
    place(0, 1, 2, 6);
    ClusterId ended = admin(4).cluster();
    Path aside = aside(6, cluster(0));
    get(host(6).stop());
    get(ClusterFixture.change(host(4).admin().moveReplica(0, id(6), id(3))));
    awaitPlaced(0, 1, 2, 3);
    for (int lost = 1; lost <= 3; lost++) {
      wipe(lost);
    }
    await(() -> hosts == 7 || get(admin(4).members()).leader().isEmpty());

    start(6);
    if (hosts == 6) {
      get(admin(4).forceHosts(ended, at(4, 5, 6)));
    }

    await(() -> host(6).catalog().storedGroups().isEmpty());
    assertThat(RaftFiles.verify(aside).groups()).hasSize(1);
    assertThat(get(admin(4).forceGroups()).get(0L)).contains("no replica has survived", "ended");
  }

  // The minority may lag, or its replica may be damaged.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void aReplacedReplicaIsSetAsideIfOnlyAMinorityOfItsSuccessorsRuns(boolean forcedMeanwhile)
      throws IOException {
    settings = PATIENT;
    start(1, 2, 3, 4, 5);
    place(0, 1, 2, 3, 4);
    Path aside = aside(4, cluster(0));
    get(host(4).stop());
    get(ClusterFixture.change(host(5).admin().removeReplica(0, id(4))));
    get(host(1).stopGroup(0).then(host(2).stopGroup(0)));

    start(4);
    if (forcedMeanwhile) {
      awaitPlacement(4, 0, placement -> !placement.voters().contains(id(4)));
      get(host(3).admin().forceGroup(0, cluster(0)));
    }

    await(() -> Files.exists(aside));
    // The stop waits for the copy.
    get(host(4).stop());
    assertThat(RaftFiles.verify(aside).groups()).hasSize(1);
  }

  // "group delete" would destroy the only copy.
  @Test
  @Tag("long")
  void aForceNamesAReplacedReplicaUntilItCanBeSetAside() throws IOException {
    settings = builder -> builder.deadHostTimeout(Duration.ofHours(1));
    start(1, 2, 3, 4);
    place(0, 4);
    get(ClusterFixture.change(host(1).admin().addReplica(0, id(3))));
    awaitPlaced(0, 3, 4);
    get(ClusterFixture.change(host(1).admin().addReplica(0, id(2))));
    awaitPlaced(0, 2, 3, 4);
    get(host(4).stop());
    get(ClusterFixture.change(host(1).admin().removeReplica(0, id(4))));
    get(ClusterFixture.change(host(1).admin().removeReplica(0, id(2))));
    awaitPlaced(0, 3);
    wipe(3);
    Path obstacle = Files.createFile(directory(4).resolve("ended"));

    start(4);

    assertThat(get(admin(1).forceGroups()).get(0L)).contains("have survived on the hosts [4]");
    // The first attempt fails meanwhile.
    Awaitility.await()
        .during(Duration.ofSeconds(2))
        .atMost(ClusterFixture.WAIT)
        .until(() -> !host(4).catalog().storedGroups().isEmpty());
    Files.delete(obstacle);
    await(() -> host(4).catalog().storedGroups().isEmpty());
    assertThat(obstacle).isNotEmptyDirectory();
  }

  @Test
  @Tag("long")
  void aHostThatIsCutOffDoesNotTakeTheSuccessorsOfAReplicaForLost() throws IOException {
    settings = builder -> builder.deadHostTimeout(Duration.ofHours(1));
    start(1, 2, 3, 4);
    place(0, 4);
    get(ClusterFixture.change(host(1).admin().addReplica(0, id(3))));
    awaitPlaced(0, 3, 4);
    get(ClusterFixture.change(host(1).admin().addReplica(0, id(2))));
    awaitPlaced(0, 2, 3, 4);
    get(host(4).stop());
    get(ClusterFixture.change(host(1).admin().removeReplica(0, id(4))));
    awaitPlaced(0, 2, 3);
    get(host(3).stop());
    // This keeps the decision pending until the host is cut off.
    Path obstacle = Files.createFile(directory(4).resolve("ended"));
    start(4);
    awaitReady(4);
    network.partition(id(4));
    start(3);
    await(() -> !host(4).isReady());

    Awaitility.await().pollDelay(Duration.ofSeconds(1)).until(() -> Files.deleteIfExists(obstacle));
    Awaitility.await()
        .during(Duration.ofSeconds(4))
        .atMost(ClusterFixture.WAIT)
        .until(() -> host(4).catalog().storedGroups().contains(0L));
    network.heal();

    await(() -> host(4).catalog().storedGroups().isEmpty());
  }

  private Path aside(int host, ClusterId cluster) {
    return directory(host).resolve("ended").resolve("0-" + cluster + "-" + node(host, 0).id());
  }

  @Test
  @Tag("long")
  void aReplacedReplicaIsDeletedIfItsSuccessorsRun() {
    settings = PATIENT;
    start(1, 2, 3);
    place(0, 1, 2, 3);
    get(host(3).stop());
    get(ClusterFixture.change(host(1).admin().removeReplica(0, id(3))));

    start(3);

    await(() -> host(3).catalog().storedGroups().isEmpty());
    assertThat(directory(3).resolve("ended")).doesNotExist();
  }

  /** Creates a group whose replicas all have the sum 100. */
  private void place(long group, int... ids) {
    get(host(ids[0]).createGroup(group, on(ids)));
    awaitPlaced(group, ids);
    add(ids[0], group, 100);
    IntStream.of(ids).forEach(id -> read(id, group));
  }

  /** Adds 1 on one host, while the replica on another is stopped. */
  private void lag(long group, int stopped, int ahead) {
    get(host(stopped).stopGroup(group));
    add(ahead, group, 1);
  }

  private ClusterId cluster(long group) {
    await(() -> host(1).catalog().placements().containsKey(group));
    return host(1).catalog().placements().get(group).cluster();
  }

  private RaftAdmin admin(int host) {
    return get(RaftAdmin.connect(network, PeerUrls.of(url(host)), Duration.ofMinutes(1)));
  }
}
