// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.integration.testkit.TestEnvironment;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The lifecycle of a host and its groups, and the places of their leaders. */
class RaftHostTest extends HostFixture {

  @Test
  void aJobRunsForEachGroupWhileThisHostLeadsIt() {
    start(1, 2);
    create(1, 1, 2);
    moveLeaders(1);
    Set<Long> running = ConcurrentHashMap.newKeySet();
    CompletableFuture<Void> jobs =
        host(1)
            .whileLeader(
                group ->
                    Mono.never()
                        .doOnSubscribe(subscription -> running.add(group))
                        .doOnCancel(() -> running.remove(group)))
            .then()
            .toFuture();
    await(() -> running.equals(Set.of(0L)));

    get(host(2).createGroup(5, on(1)));
    await(() -> running.equals(Set.of(0L, 5L)));
    get(host(2).admin().moveReplica(5, id(1), id(2)));
    moveLeaders(2);
    await(running::isEmpty);

    get(host(1).stop());
    get(Mono.fromFuture(jobs));
  }

  @Test
  void groupsThatAreCreatedTogetherAreSpreadAndKeepWhatExists() {
    start(1, 2, 3, 4);
    get(host(1).createGroup(3, on(1, 2, 3)));
    add(1, 3, 7);

    get(host(1).admin().createGroups(0, 8));

    for (long group = 0; group < 8; group++) {
      assertThat(get(host(4).group(group).propose(1L).retry(10))).isEqualTo(group == 3 ? 8 : 1);
    }
    await(() -> IntStream.rangeClosed(1, 4).allMatch(id -> host(id).replicas().size() == 6));
  }

  @Test
  void aDeletedGroupFailsACreationOfSeveral() {
    start(1);
    create(2, 1);
    get(host(1).admin().deleteGroup(1));

    assertFails(host(1).admin().createGroups(0, 4)).hasMessageContaining("group 1 was deleted");

    await(() -> host(1).replicas().keySet().equals(Set.of(0L, 2L, 3L)));
  }

  @Test
  void aFailingJobIsSubscribedAgainAndSparesTheOtherGroups() {
    start(1);
    create(2, 1);
    AtomicInteger attempts = new AtomicInteger();
    Mono<Long> failsTwice =
        Mono.defer(
            () ->
                attempts.incrementAndGet() < 3
                    ? Mono.error(new IOException("injected failure"))
                    : Mono.just(0L));

    Flux<Long> jobs = host(1).whileLeader(group -> group == 0 ? failsTwice : Mono.just(group));

    assertThat(get(jobs.take(2).collectList())).containsExactlyInAnyOrder(0L, 1L);
  }

  @Test
  void onlyACallerInTheProcessMayNameTheFileOfARestore() {
    start(1);
    create(1, 1);
    Path file = root.resolve("backup");
    get(backup(host(1), file).then(host(1).admin().deleteGroup(0)));
    RaftAdmin remote = get(RaftAdmin.connect(network, PeerUrls.of(url(1)), Duration.ofMinutes(1)));

    assertFails(remote.restoreGroup(0, file))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("(expected: groups.backup");
    get(host(1).admin().restoreGroup(0, file));

    assertThat(get(host(1).admin().hosts())).isEqualTo(get(remote.hosts())).hasSize(1);
    assertThat(get(host(1).admin().groups().single()).group()).isZero();
  }

  @Test
  void theAdminOfAHostMayBeKeptAndSignalsOnAResultsThread() {
    RaftHost<Long, Long, Sum> host = builder(1).build();
    RaftAdmin admin = host.admin();
    assertFails(admin.hosts(), RequestException.Reason.NOT_RUNNING);
    try {
      get(host.start().then(host.found()));

      assertThat(admin.cluster().value()).isNotZero();
      for (Mono<?> call : List.of(admin.hosts(), admin.status(), admin.moves().count())) {
        Mono<String> thread = call.map(result -> Thread.currentThread().getName());
        assertThat(get(thread)).contains("results");
      }
    } finally {
      get(host.kill());
    }
  }

  @Test
  @Tag("long")
  void theHostThatReachesAllLeadsEveryGroupDespiteTheBalancing() {
    settings = builder -> builder.balanceLeaders(true);
    start(1, 2, 3);
    create(6, 1, 2, 3);

    network.partition(id(1), id(3));

    for (int group = 0; group < 6; group++) {
      assertThat(add(1, group, 1) + add(3, group, 1)).isEqualTo(3);
    }
    await(() -> leaders(2) == 6);
    network.heal();
    await(() -> leaders(1) > 0 && leaders(3) > 0);
  }

  @Test
  void groupsAreIndependentAndReturnAfterACrash() {
    start(1, 2, 3);
    create(5, 1, 2, 3);
    for (int group = 0; group < 5; group++) {
      add(1 + group % 3, group, group);
    }
    get(node(2, 3).snapshot());
    get(host(2).stopGroup(4));
    assertThat(host(2).replicas()).containsOnlyKeys(0L, 1L, 2L, 3L);
    assertThat(host(2).catalog().storedGroups()).containsExactly(0L, 1L, 2L, 3L, 4L);

    get(Mono.when(host(1).kill(), host(2).kill(), host(3).kill()));
    start(1, 2, 3);

    for (int group = 0; group < 5; group++) {
      assertThat(read(2, group)).isEqualTo(group);
    }
    RaftNode<Long, Long, Sum> before = node(2, 0);
    get(host(2).createGroup(0, on(2)));
    assertThat(node(2, 0)).isSameAs(before);
  }

  @Test
  void invalidCallsAreRefused() {
    RaftHost<Long, Long, Sum> unstarted = builder(1).build();
    assertFails(unstarted.createGroup(1, on(1)), Reason.NOT_RUNNING);
    assertThat(unstarted.catalog().storedGroups()).isEmpty();
    get(unstarted.stop());
    assertFails(unstarted.start(), Reason.NOT_RUNNING);
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> RaftHost.builder(MemberId.of(1L << 48), g -> new Sum(), Codec.LONG, Codec.LONG))
        .withMessage("host id: 1000000000000 (expected: 1 to ffffffffffff)");

    start(1);
    assertFails(host(1).createGroup(-1, on(1))).hasMessageStartingWith("group: -1");
    assertFails(host(1).createGroup(1, on(1, 2)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("host: 2 (expected: one of [1])");
    assertFails(host(1).startGroup(1)).hasMessageContaining("a replica on host 1");
    assertFails(host(1).admin().deleteGroup(1))
        .hasMessage("group: 1 (expected: one that was created)");
    assertFails(host(1).admin().removeHost(id(2))).hasMessage("host: 2 (expected: one of [1])");
    assertThat(host(1).catalog().storedGroups()).isEmpty();

    get(host(1).stop());
    assertFails(host(1).createGroup(1, on(1)), Reason.NOT_RUNNING);
    assertFails(builder(2).directory(directory(1)).build().start())
        .hasMessageContaining("belongs to host 1");
  }

  @Test
  @Tag("long")
  void groupsShareTheFsyncsAndHaveNoFilesOfTheirOwn() throws IOException {
    TestEnvironment environment = new TestEnvironment(id(1), System::nanoTime);
    settings = LONG_TIMEOUTS.andThen(builder -> builder.environment(environment));
    start(1);
    create(200, 1);

    assertThat(syncsOf(environment, group -> node(1, group).propose(1L))).isBetween(1, 10);
    try (Stream<Path> files = Files.walk(directory(1))) {
      assertThat(files).hasSizeLessThan(10);
    }
  }

  @Test
  @Tag("long")
  void stoppingAndStartingAGroupNeedsNoFsync() {
    settings = LONG_TIMEOUTS;
    start(1, 2);
    create(20, 1, 2);
    // Without a quorum, no group has a vote or entry to write.
    get(host(2).kill());
    get(host(1).kill());
    settings = builder -> {};
    start(1);
    syncs.set(0);

    get(Flux.range(0, 20).flatMap(host(1)::stopGroup).then());
    get(Flux.range(0, 20).flatMap(host(1)::startGroup).then());

    assertThat(syncs).hasValue(0);
  }

  /** Returns the fsyncs of an operation on 200 groups, whose first writes wait for the disk. */
  private int syncsOf(TestEnvironment environment, Function<Integer, Mono<?>> operation) {
    int before = syncs.get();
    CountDownLatch disk = new CountDownLatch(1);
    // A burst that is still ahead of the hang would take the first writes.
    get(environment.hang(Pool.LOG, disk));
    var done = Flux.range(0, 200).flatMap(operation).then().toFuture();
    // A write passes the Raft thread's queue more than once.
    get(Mono.empty().publishOn(environment.scheduler(Pool.RAFT)).repeat(3).then());
    disk.countDown();
    get(Mono.fromFuture(done));
    return syncs.get() - before;
  }

  @Test
  @Tag("long")
  void emptyHostsFoundNothingUntilTheyAreAsked() {
    settings = builder -> builder.initialMembers(members(1, 2));
    launch(1, 2);
    // Several rounds, in which each finds the other empty.
    int before = controlRequests.get();
    await(() -> controlRequests.get() >= before + 6);
    assertThat(host(1).catalog().hosts()).isEmpty();
    assertThat(host(2).isReady()).isFalse();

    get(Mono.when(host(1).found(), host(2).found()));
    create(1, 1, 2);
    assertThat(add(1, 0, 5)).isEqualTo(5);
  }

  @Test
  void aFailingStateMachineStopsOnlyItsGroup() {
    start(1);
    create(4, 1);
    add(1, 2, 2);
    get(node(1, 2).snapshot());
    RaftNode<Long, Long, Sum> failing = node(1, 0);
    sum(1, 0).beforeApply = RaftHostTest::fault;

    assertFails(failing.propose(7L), Reason.NOT_RUNNING);
    assertFails(failing.onTermination()).hasMessageContaining("the state machine failed");
    assertThat(host(1).replicas()).containsOnlyKeys(1L, 2L, 3L);
    assertThat(add(1, 3, 3)).isEqualTo(3);
    get(host(1).startGroup(0));
    assertThat(read(1, 0)).isEqualTo(7);

    get(host(1).stop());
    machines =
        group -> {
          if (group == 1) {
            fault();
          }
          Sum sum = new Sum();
          sum.beforeRestore = RaftHostTest::fault;
          return sum;
        };
    start(1);
    assertThat(host(1).replicas()).containsOnlyKeys(0L, 3L);
    assertThat(read(1, 3)).isEqualTo(3);
    assertFails(host(1).startGroup(1)).hasMessageContaining("state machine of group 1");
  }

  private static void fault() {
    throw new IllegalStateException("injected");
  }

  @Test
  void aFailingLogStopsTheHost() throws IOException {
    settings = builder -> builder.maxLogBytes(16 << 10);
    padding = 2000;
    start(1);
    create(2, 1);
    RaftNode<Long, Long, Sum> idle = node(1, 1);
    // The next segment cannot be created.
    Files.move(directory(1).resolve("log"), directory(1).resolve("moved"));

    RaftNode<Long, Long, Sum> failing = node(1, 0);
    assertFails(Mono.defer(() -> failing.propose(1L)).repeat().then(), Reason.NOT_RUNNING);
    assertFails(host(1).onTermination()).hasMessageContaining("cannot write the log");
    assertFails(idle.onTermination()).hasMessageContaining("cannot write the log");
    assertFails(host(1).startGroup(1)).hasMessageContaining("has failed: cannot write the log");
    assertThat(host(1).replicas()).isEmpty();
  }

  @Test
  void dragonboat194TheOperationsOnAGroupDoNotOverlap() {
    machines = group -> Sum.of(Sum.Kind.DURABLE);
    start(1);
    create(1, 1);
    Sum.Durable first = (Sum.Durable) sum(1, 0);
    first.beforeApply = gate::await;
    node(1, 0).propose(5L).onErrorComplete().subscribe();
    await(() -> first.applyCalls == 1);
    List<Sum.Durable> created = new ArrayList<>(List.of(first));
    machines =
        group -> {
          assertThat(created).allMatch(earlier -> earlier.closed);
          created.add(new Sum.Durable(false));
          return created.get(created.size() - 1);
        };

    var restarts =
        Flux.range(0, 5)
            .flatMap(each -> Mono.when(host(1).stopGroup(0), host(1).startGroup(0)))
            .then()
            .toFuture();
    await(() -> host(1).replica(0).isEmpty());
    gate.countDown();
    get(Mono.fromFuture(restarts));
    assertThat(created).hasSize(6);
    assertThat(read(1, 0)).isEqualTo(5);

    get(host(1).admin().deleteGroup(0));
    assertFails(host(1).startGroup(0)).isInstanceOf(IllegalArgumentException.class);
    assertThat(created).allMatch(each -> each.closed);
  }

  @Test
  void theFirstLeadersAreSpreadWithoutTransfersOrTimeouts() {
    settings = LONG_TIMEOUTS;
    start(1, 2, 3);
    create(12, 1, 2, 3);

    await(() -> leaders(1) == 4 && leaders(2) == 4 && leaders(3) == 4);
  }

  @Test
  void leadersLeaveAHostThatStopsWithoutATimeout() {
    settings = LONG_TIMEOUTS;
    start(1, 2, 3);
    create(12, 1, 2, 3);

    get(host(1).stop());

    await(() -> leaders(2) + leaders(3) == 12);
  }

  @Test
  @Tag("long")
  void leadersSpreadToAHostThatReturnsAndThenStay() {
    settings = builder -> builder.balanceLeaders(true);
    start(1, 2, 3);
    create(20, 1, 2, 3);
    get(host(1).stop());
    start(1);

    AtomicInteger transfers = new AtomicInteger();
    Awaitility.await()
        .atMost(ClusterFixture.WAIT)
        .during(Duration.ofSeconds(1))
        .until(
            () ->
                transfers.getAndSet(count(Event.LEADERSHIP_TRANSFER)) == transfers.get()
                    && Stream.of(1, 2, 3)
                        .map(this::leaders)
                        .sorted()
                        .toList()
                        .equals(List.of(6L, 7L, 7L)));
  }

  @Test
  @Tag("long")
  void cockroach35063ARestartDeposesNoLeaderElsewhere() {
    settings = LONG_TIMEOUTS;
    start(1, 2, 3);
    create(150, 1, 2, 3);
    get(host(3).stop());
    await(() -> leaders(1) + leaders(2) == 150);
    List<Long> terms = terms(1);

    // The restarted replicas time out as soon as they can, before a leader reaches them.
    network.partition(id(3));
    settings = builder -> builder.electionTimeout(Duration.ofMillis(60));
    start(3);
    await(() -> node(3, 149).status().role() == RaftRole.PRE_CANDIDATE);
    network.heal();
    get(Flux.fromIterable(host(3).replicas().values()).flatMap(node -> node.propose(1L)).then());

    assertThat(terms(1)).isEqualTo(terms);
  }

  private List<Long> terms(int host) {
    // A follower may not have learned of the latest election yet.
    return get(
        Flux.fromIterable(host(host).replicas().values())
            .flatMapSequential(node -> node.readIndex().map(index -> node.status().term()))
            .collectList());
  }
}
