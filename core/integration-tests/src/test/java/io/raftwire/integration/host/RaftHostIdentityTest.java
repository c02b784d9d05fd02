// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.change;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.admin.Inspection;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.host.internal.placement.Catalog;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testing.MemoryNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Hosts with generated ids, which all run the same code and configuration apart from their URL. */
@Timeout(180)
@Tag("long")
class RaftHostIdentityTest {

  private static final int GROUPS = 3;

  @TempDir Path root;

  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<Integer, RaftHost<Long, Long, Sum>> hosts = new ConcurrentSkipListMap<>();
  // Added to a host's number in its URL.
  private int offset;
  private Consumer<RaftHostBuilder<Long, Long, Sum>> settings = builder -> {};

  @AfterEach
  void killAll() {
    get(Flux.fromIterable(hosts.values()).flatMap(RaftHost::kill).then());
    hosts.clear();
  }

  @Test
  void growsLosesAVolumeAndMovesAllAddresses() throws IOException {
    found();
    start(4);
    awaitSettled();

    get(hosts.get(2).kill());
    DurableFiles.deleteRecursively(root.resolve("2"));
    start(2);
    awaitSettled();

    killAll();
    offset = 10;
    start(1, 2, 3, 4);
    awaitSettled();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRemovedHostReturnsWithItsDirectoryOnceItIsAdmitted(boolean removedWhileRunning) {
    found();
    RaftHost<Long, Long, Sum> third = hosts.remove(3);
    if (!removedWhileRunning) {
      get(third.stop());
    }
    get(change(hosts.get(1).admin().removeHost(third.id(), true)));
    if (removedWhileRunning) {
      assertFails(third.onTermination()).isInstanceOf(MemberRemovedException.class);
    }
    await(() -> hosts.get(1).catalog().hosts().size() == 2);
    awaitSettled();
    assertStaysOut(3, third.id());
    settings = builder -> builder.url(url(9));
    assertStaysOut(3, third.id());
    settings = builder -> {};
    assertThat(root.resolve("3").resolve("removed-1")).doesNotExist();

    assertFails(change(hosts.get(1).admin().admitHost(PeerUrls.of(url(8)))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(third.id() + " at " + url(3));
    get(change(hosts.get(1).admin().admitHost(third.id())));
    start(3);

    awaitSettled();
  }

  @Test
  void aRemovedHostStaysOutWithAnEmptyDirectoryAndEachAdmissionCountsOnce() throws IOException {
    found();
    for (int round = 0; round < 2; round++) {
      MemberId third = hosts.get(3).id();
      get(change(hosts.get(1).admin().removeHost(third, true)));
      wipe(3);
      assertStaysOut(3, third);
      awaitSettled();

      get(change(hosts.get(2).admin().admitHost(PeerUrls.of(url(3)))));
      start(3);
      awaitSettled();
    }
  }

  @Test
  void aRemovalFailsIfItsHostHasJoinedAgainWithAnotherId() throws IOException {
    found();
    MemberId third = hosts.get(3).id();
    // The removal waits for a group that has no quorum.
    get(hosts.get(2).stopGroup(0).then(hosts.get(3).stopGroup(0)));
    CompletableFuture<Void> removal =
        change(hosts.get(1).admin().removeHost(third, true)).toFuture();
    await(
        () ->
            hosts.get(1).catalog().moves().stream()
                .anyMatch(move -> move.group() == 0 && move.from().equals(Optional.of(third))));

    wipe(3);
    start(3);

    assertFails(Mono.fromFuture(removal))
        .hasMessageContaining("has joined again as host " + hosts.get(3).id());
  }

  private void assertStaysOut(int number, MemberId removed) {
    RaftHost<Long, Long, Sum> host = create(number);
    assertFails(host.start().then(host.onTermination()))
        .isInstanceOf(MemberRemovedException.class)
        .hasMessageContaining("host admit " + removed);
  }

  @Test
  void aGroupIsNotFoundedAgainWhenItsFirstHostsLoseTheirDirectories() throws IOException {
    found();
    start(4, 5, 6);
    await(() -> hosts.values().stream().allMatch(RaftHost::isReady));
    RaftHost<Long, Long, Sum> fourth = hosts.get(4);
    Set<MemberId> first = Set.of(hosts.get(1).id(), hosts.get(2).id(), hosts.get(3).id());
    get(fourth.createGroup(7, first));
    get(hosts.get(1).startGroup(7).flatMap(node -> node.propose(100L)));
    for (int host = 1; host <= 3; host++) {
      get(fourth.admin().moveReplica(7, hosts.get(host).id(), hosts.get(host + 3).id()));
    }

    for (int host = 1; host <= 3; host++) {
      wipe(host);
      start(host);
      RaftHost<Long, Long, Sum> empty = hosts.get(host);
      get(empty.found());
      get(empty.createGroup(7));
      assertThat(empty.replica(7)).isEmpty();
      await(empty::isReady);
      assertThat(empty.catalog().storedGroups()).doesNotContain(7L);
    }

    assertThat(get(get(fourth.startGroup(7)).read(Sum::value))).isEqualTo(100);
  }

  @Test
  void aSurvivorForcesNewClustersThatEmptyHostsJoin() throws IOException {
    found();
    killAll();
    DurableFiles.deleteRecursively(root.resolve("2"));
    DurableFiles.deleteRecursively(root.resolve("3"));
    ClusterId ended = clusterOf(1, Catalog.GROUP);
    RaftFiles.forceNewCluster(root.resolve("1"), ended);

    start(1, 2, 3);

    awaitSettled();
    get(hosts.get(1).stop());
    assertThatThrownBy(() -> RaftFiles.forceNewCluster(root.resolve("1"), ended))
        .hasMessageContaining("the one to end");
    start(1);
    awaitSettled();
  }

  @Test
  void aGroupThatFailsWhileItsHostIsForcedLeavesItsClusterToo() throws IOException {
    found();
    killAll();
    ClusterId former = clusterOf(1, 0);
    RaftFiles.forceNewCluster(root.resolve("1"), clusterOf(1, Catalog.GROUP));
    RaftHost<Long, Long, Sum> copy =
        RaftHost.<Long, Long, Sum>builder(
                group -> {
                  throw new IllegalStateException("no state machine");
                },
                Codec.LONG,
                Codec.LONG)
            .directory(root.resolve("1"))
            .url(url(9))
            .transport(network::multiplex)
            .initialMembers(url(9))
            .build();

    get(copy.start().then(copy.stop()));

    assertThat(clusterOf(1, 0)).isNotEqualTo(former);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBackupInOneDirectoryFoundsTheHostsAndGroups(boolean waitedBefore) throws IOException {
    found();
    Path backup = root.resolve("backup");
    get(HostFixture.backup(hosts.get(1), backup));
    for (int host = 1; host <= 3; host++) {
      wipe(host);
    }
    if (waitedBefore) {
      start(1, 2);
      killAll();
    }
    RaftFiles.restore(backup, root.resolve("2"));

    start(1, 2, 3);

    // An application that creates its groups at each start does not preempt the restore.
    createGroups(2);
    awaitSettled();
    assertThat(root.resolve("2").resolve("raft.backup")).doesNotExist();
  }

  @Test
  void aLinkedBackupMustExistAndOutlivesTheRestore() throws IOException {
    found();
    Path backup = root.resolve("backup");
    get(HostFixture.backup(hosts.get(1), backup));
    for (int host = 1; host <= 3; host++) {
      wipe(host);
    }
    // This is what a restore places on a small volume.
    Path moved = root.resolve("moved");
    Path link = Files.createDirectories(root.resolve("2")).resolve("raft.backup");
    Files.createSymbolicLink(link, moved);
    assertThatThrownBy(() -> start(2)).hasMessageContaining(moved + ", which does not exist");

    Files.move(backup, moved);
    start(1, 2, 3);

    awaitSettled();
    await(() -> !Files.isSymbolicLink(link));
    assertThat(moved).isRegularFile();
  }

  @Test
  void wrongInitialMembersCanBeCorrected() {
    settings = builder -> builder.initialMembers(String.join(",", url(1), url(2), url(9)));
    start(1);
    get(hosts.get(1).stop());
    settings = builder -> {};

    found();
  }

  @Test
  void aClusterNameCanBeAddedOneHostAtATime() {
    found();
    settings = builder -> builder.clusterName("named");

    for (int host = 1; host <= 3; host++) {
      get(hosts.get(host).stop());
      start(host);
      awaitSettled();
    }
  }

  private void wipe(int host) throws IOException {
    get(hosts.remove(host).kill());
    DurableFiles.deleteRecursively(root.resolve("" + host));
  }

  private ClusterId clusterOf(int host, long group) throws IOException {
    Inspection found = RaftFiles.inspect(root.resolve("" + host));
    return Stream.concat(found.catalog().stream(), found.groups().stream())
        .filter(replica -> replica.group() == group)
        .findAny()
        .orElseThrow()
        .cluster();
  }

  private void createGroups(int host) {
    get(Flux.range(0, GROUPS).flatMap(hosts.get(host)::createGroup).then());
  }

  private String url(int host) {
    return "http://host-" + (offset + host) + ":2380";
  }

  private void start(int... numbers) {
    for (int number : numbers) {
      hosts.put(number, create(number));
      get(hosts.get(number).start());
    }
  }

  private RaftHost<Long, Long, Sum> create(int number) {
    RaftHostBuilder<Long, Long, Sum> builder =
        RaftHost.builder(group -> new Sum(), Codec.LONG, Codec.LONG)
            .directory(root.resolve("" + number))
            .url(url(number))
            .initialMembers(String.join(",", url(1), url(2), url(3)))
            .transport(network::multiplex)
            .heartbeatInterval(Duration.ofMillis(20))
            .electionTimeout(Duration.ofMillis(100))
            .requestTimeout(Duration.ofSeconds(30))
            .replicas(4)
            .balanceLeaders(false);
    settings.accept(builder);
    return builder.build();
  }

  private void found() {
    start(1, 2, 3);
    get(hosts.get(1).found());
    createGroups(1);
    get(
        Flux.fromIterable(hosts.get(1).replicas().values())
            .flatMap(node -> node.propose(5L))
            .then());
    awaitSettled();
  }

  /**
   * Waits until each group has exactly the running hosts as voters, at their URLs, and the sum 5.
   */
  private void awaitSettled() {
    Map<MemberId, PeerUrls> expected = new TreeMap<>();
    hosts.forEach((number, host) -> expected.put(host.id(), PeerUrls.of(url(number))));
    for (RaftHost<Long, Long, Sum> host : hosts.values()) {
      await(() -> host.isReady() && host.replicas().size() == GROUPS);
      for (RaftNode<Long, Long, Sum> node : host.replicas().values()) {
        await(() -> expected.equals(voters(node.status().members())));
        assertThat(get(node.read(Sum::value))).isEqualTo(5);
      }
    }
  }

  private static Map<MemberId, PeerUrls> voters(Members members) {
    return members.all().values().stream()
        .filter(Member::voter)
        .collect(Collectors.toMap(member -> RaftHost.hostOf(member.id()), Member::urls));
  }
}
