// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.testing.MemoryNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.util.context.Context;

/** Members with generated ids, which all have one configuration apart from their URL. */
@Timeout(180)
class NodeIdentityTest {

  @TempDir Path root;

  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftNode<Long, Long, Sum>> all = new CopyOnWriteArrayList<>();
  private final Map<String, RaftNode<Long, Long, Sum>> nodes = new ConcurrentHashMap<>();
  private final Map<String, ClusterId> clusters = new ConcurrentHashMap<>();
  private final Set<String> undialable = ConcurrentHashMap.newKeySet();
  // The URLs that a member of a cluster has reached, since the last wipe.
  private final Set<String> greeted = ConcurrentHashMap.newKeySet();
  private final AtomicInteger refusedDials = new AtomicInteger();
  private final Map<String, AtomicInteger> requests = new ConcurrentHashMap<>();
  private String initial = urls("abc");
  private Consumer<RaftNodeBuilder<Long, Long, Sum>> settings = builder -> {};
  private Sum.Kind kind = Sum.Kind.MEMORY;

  @AfterEach
  void kill() {
    get(Flux.fromIterable(all).flatMap(RaftNode::kill).then());
  }

  @Test
  void foundsOnlyWhenAllInitialMembersArePresent() {
    start("ab");
    CompletableFuture<Long> early = node("a").propose(5L).toFuture();
    CompletableFuture<Void> founded = node("a").found().toFuture();
    awaitRounds("a");
    assertThat(clusters.values()).containsOnly(ClusterId.of(0));
    assertThat(get(node("a").clusterStatus()).members()).isEmpty();

    start("c");

    founded.join();
    assertThat(early.join()).isEqualTo(5);
    awaitVoters("abc");
    assertThat(Set.copyOf(clusters.values())).hasSize(1).doesNotContain(ClusterId.of(0));
  }

  @Test
  void emptyMembersWaitUntilTheyAreFoundedAndConcurrentCallsFoundOneCluster() {
    start("abc");
    awaitRounds("a");
    assertThat(clusters.values()).containsOnly(ClusterId.of(0));

    get(Flux.fromIterable(each("abcabc")).flatMap(name -> node(name).found()).then());
    get(node("b").propose(5L));
    awaitVoters("abc");
    get(node("c").found());

    assertThat(Set.copyOf(clusters.values())).hasSize(1);
    assertThat(read("c")).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void aSurvivorThatJoinedLaterIsForcedAndTheEmptiedMembersJoinIt() throws IOException {
    found("abc", 100);
    start("de");
    awaitVoters("abcde");
    assertThat(read("d")).isEqualTo(100);
    stop("abcde");
    wipe("abce");

    ClusterFixture.force(root.resolve("d"));
    start("d");
    stop("d");
    start("dabce");
    awaitRounds("a");
    assertThat(node("a").status().members().all()).isEmpty();
    await(() -> greeted.contains(urls("a")));
    assertFails(node("a").found()).hasMessageContaining("no living cluster");
    stop("abce");
    initial = urls("abcd");
    start("abce");

    awaitVoters("abcde");
    assertThat(read("a")).isEqualTo(100);
  }

  @Test
  @Tag("long")
  void wipedInitialMembersCannotBeFoundedBesideLaterMembers() throws IOException {
    found("abc", 100);
    start("de");
    awaitVoters("abcde");
    stop("abc");
    wipe("abc");
    settings = builder -> builder.requestTimeout(Duration.ofSeconds(5));
    start("abc");
    await(() -> greeted.contains(urls("a")));

    assertFails(node("a").found()).hasMessageContaining("no living cluster");

    assertThat(each("abc")).allMatch(name -> clusters.get(name).value() == 0);
  }

  @Test
  @Tag("long")
  void aRestoredFounderThatLosesItsVolumeDoesNotRestoreAgain() throws IOException {
    initial = urls("a");
    found("a", 100);
    Path backup = root.resolve("backup");
    get(node("a").backup(backup));
    stop("a");
    wipe("a");
    ClusterFixture.restore(backup, root.resolve("a"));
    Files.delete(backup);
    start("abc");
    awaitVoters("abc");
    get(node("b").propose(20L));
    stop("a");
    wipe("a");

    start("a");
    await(() -> greeted.contains(urls("a")));
    assertFails(node("a").found()).hasMessageContaining("no living cluster");
    assertThat(node("a").status().members().all()).isEmpty();

    stop("a");
    initial = urls("abc");
    start("a");
    assertThat(read("a")).isEqualTo(120);
    awaitVoters("abc");
  }

  @ParameterizedTest(name = "from a copy: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void aRestoreWaitsWhileALivingClusterMissesThisMember(boolean copied) throws IOException {
    initial = urls("a");
    found("a", 100);
    Path backup = root.resolve("backup");
    get(node("a").backup(backup));
    start("bc");
    awaitVoters("abc");
    get(node("b").propose(20L));
    stop("a");
    if (copied) {
      RaftFiles.forceCopy(root.resolve("a"), clusters.get("a"));
    } else {
      wipe("a");
      ClusterFixture.restore(backup, root.resolve("a"));
    }

    // The member listens for the cluster's hello, however slow the machine is.
    settings =
        builder ->
            builder.electionTimeout(Duration.ofMinutes(1)).requestTimeout(Duration.ofHours(1));
    start("a");

    assertThat(node("a")).asString().contains("last index unknown");
    assertThat(read("b")).isEqualTo(120);
  }

  @Test
  @Tag("long")
  void aForcedMemberAtANewUrlEndsItsRunningClusterForGood() throws IOException {
    found("abc", 100);
    assertThat(read("a")).isEqualTo(100);
    stop("a");
    ClusterId ended = ClusterFixture.force(copy(root.resolve("a"), root.resolve("x")));
    // The former members are partitioned at the start, and then cannot verify the claim. So they go
    // on, and the forced one reports them.
    undialable.addAll(List.of(urls("x"), urls("b"), urls("c")));
    start("x");
    undialable.removeAll(List.of(urls("b"), urls("c")));
    await(() -> endedPeers("x").size() == 2 && refusedDials.get() > 2);
    get(node("b").propose(20L));

    undialable.clear();

    for (String name : each("bc")) {
      assertFails(node(name).onTermination())
          .hasMessageContainingAll("a force has ended cluster " + ended, "an empty directory");
    }
    await(() -> endedPeers("x").isEmpty());
    stop("x");
    assertFails(create("b", "b").start()).hasMessageContaining("a force has ended");
    assertThatThrownBy(() -> RaftFiles.forceNewCluster(root.resolve("b"), ended))
        .hasMessageContaining("a force has ended");

    // Both remedies of the error work.
    ClusterFixture.forceCopy(root.resolve("b"), root.resolve("y"));
    start("y");
    assertThat(read("y")).isEqualTo(120);
    wipe("b");
    initial = urls("xb");
    start("xb");
    assertThat(read("b")).isEqualTo(100);
  }

  @ParameterizedTest(name = "with a leader: {0}")
  @ValueSource(booleans = {true, false})
  void aForcedCopyDoesNotStartBesideARunningMajority(boolean leader) throws IOException {
    found("abc", 100);
    assertThat(read("a")).isEqualTo(100);
    stop("a");
    ClusterId former = ClusterFixture.force(copy(root.resolve("a"), root.resolve("x")));
    if (!leader) {
      stop("bc");
      network.partition(node("b").id(), node("c").id());
      start("bc");
    }

    assertFails(create("x", "x").start())
        .hasMessageContainingAll("a majority of its former cluster " + former, "--copy");
    assertThatThrownBy(() -> ClusterFixture.force(root.resolve("x")))
        .hasMessageContaining("is forced already");

    network.heal();
    assertThat(get(node("b").propose(20L))).isEqualTo(120);
    ClusterFixture.forceCopy(root.resolve("x"), root.resolve("y"));
    initial = urls("y");
    start("y");
    assertThat(read("y")).isEqualTo(100);
    assertThat(read("c")).isEqualTo(120);
  }

  @Test
  void aMemberThatJoinedLaterPassesOnAChainOfForces() throws IOException {
    found("abc", 100);
    stop("abc");
    ClusterId first = ClusterFixture.force(root.resolve("a"));
    wipe("b");
    start("ab");
    awaitVoters("ab");
    stop("ab");
    ClusterId second = ClusterFixture.force(root.resolve("b"));
    start("b");
    assertThat(read("b")).isEqualTo(100);

    assertFails(create("c", "c").start().then(node("c").onTermination()))
        .hasMessageContaining("a force has ended cluster " + first);
    assertFails(create("a", "a").start().then(node("a").onTermination()))
        .hasMessageContaining("a force has ended cluster " + second);
  }

  private List<PeerUrls> endedPeers(String name) {
    RaftAdmin admin =
        get(RaftAdmin.connect(network, PeerUrls.of(urls(name)), Duration.ofMinutes(1)));
    return get(admin.status()).members().stream()
        .flatMap(member -> member.own().stream())
        .flatMap(own -> own.endedPeers().stream())
        .toList();
  }

  @Test
  void forcingWorksOnce() throws IOException {
    found("abc", 100);
    stop("abc");
    wipe("bc");
    ClusterId ended = ClusterFixture.force(root.resolve("a"));
    start("abc");
    awaitVoters("abc");
    stop("a");

    assertThatThrownBy(() -> RaftFiles.forceNewCluster(root.resolve("a"), ended))
        .hasMessageContaining("expected: " + ended);
    start("a");

    get(node("b").propose(20L));
    assertThat(read("a")).isEqualTo(120);
    awaitVoters("abc");
  }

  @Test
  void aForcedMemberDoesNotTakeASnapshotOfItsFormerClusterForItsOwn() throws IOException {
    initial = urls("a");
    found("a", 100);
    stop("a");
    ClusterFixture.force(copy(root.resolve("a"), root.resolve("x")));
    start("a");
    get(Flux.range(0, 20).concatMap(each -> node("a").propose(1000L)).then());
    SnapshotInfo former = get(node("a").snapshot());
    stop("a");
    // The survivor had received this snapshot, but had yet to install it.
    Path sent = former.path().getParent();
    Path received = copy(sent, root.resolve("x").resolve(root.resolve("a").relativize(sent)));
    start("x");

    assertThat(received).doesNotExist();
    assertThat(get(node("x").snapshot()).index()).isGreaterThan(former.index());
    stop("x");
    start("x");
    assertThat(read("x")).isEqualTo(100);
  }

  @Test
  void aRehearsalWithTheLiveInitialMembersStaysApart() {
    found("abc", 100);
    get(node("a").backup(root.resolve("backup")));
    ClusterFixture.restore(root.resolve("backup"), root.resolve("x"));

    start("x");

    assertThat(get(node("x").propose(1000L))).isEqualTo(1100);
    assertThat(read("a")).isEqualTo(100);
    awaitVoters("abc");
  }

  @Test
  @Tag("long")
  void aProcessThatOnlyClaimsAUrlDoesNotReplaceItsMember() {
    found("abc", 100);
    MemberId claimed = node("c").id();
    stop("c");
    MemoryNetwork elsewhere = new MemoryNetwork();
    AtomicInteger responses = new AtomicInteger();
    settings =
        builder ->
            builder.transport(
                new TransportFactory() {
                  @Override
                  public RaftTransport create(Context context) {
                    return elsewhere.create(context);
                  }

                  @Override
                  public Flux<ByteString> request(PeerUrl url, ByteString request) {
                    return network
                        .request(url, request)
                        .doOnNext(one -> responses.incrementAndGet());
                  }
                });
    undialable.add(urls("c"));

    create("x", "c").start().onErrorComplete().subscribe();
    await(() -> responses.get() >= 40);
    settings = builder -> {};
    undialable.clear();
    start("c");

    awaitVoters("abc");
    assertThat(node("c").id()).isEqualTo(claimed);
    assertThat(node("a").status().members().removed()).isEmpty();
  }

  @Test
  void aRestartKeepsTheIdsAndASecondDeploymentHasOthers() throws IOException {
    found("abc", 5);
    MemberId id = node("a").id();
    ClusterId cluster = clusters.get("a");
    stop("abc");
    start("ab");
    assertThat(read("a")).isEqualTo(5);
    assertThat(node("a").id()).isEqualTo(id);
    assertThat(clusters).containsEntry("a", cluster);

    stop("ab");
    wipe("abc");
    found("abc", 1);
    assertThat(node("a").id()).isNotEqualTo(id);
    assertThat(clusters.get("a")).isNotEqualTo(cluster);
  }

  // With only two members listed, "status --check" would pass, and all would seem upgraded.
  @Test
  void aLostMemberIsListedUntilItsSuccessorIs() throws IOException {
    settings = builder -> builder.applicationVersion(2);
    start("ab");
    settings = builder -> builder.applicationVersion(1);
    start("c");
    get(node("a").found());
    awaitVoters("abc");
    await(() -> node("a").status().members().minApplicationVersion() == 1);
    MemberId lost = node("c").id();
    stop("c");
    wipe("c");

    CompletableFuture<List<Members>> steps =
        node("a")
            .statuses()
            .map(NodeStatus::members)
            .takeUntil(members -> members.removed().contains(lost))
            .collectList()
            .toFuture();
    start("c");
    await(steps::isDone);
    assertThat(steps.join())
        .allSatisfy(
            members -> {
              assertThat(members.all()).hasSizeGreaterThan(2);
              assertThat(members.voters()).hasSizeLessThan(4);
              assertThat(members.minApplicationVersion()).isEqualTo(1);
            });
    awaitVoters("abc");
  }

  @Test
  @Tag("long")
  void twoEmptyMembersDoNotFoundBesideOneWithData() throws IOException {
    found("abc", 5);
    stop("abc");
    wipe("bc");
    clusters.clear();
    settings = builder -> builder.requestTimeout(Duration.ofMillis(100));
    start("abc");
    awaitRounds("b");
    assertThat(clusters).containsEntry("b", ClusterId.of(0)).containsEntry("c", ClusterId.of(0));
    ClusterId former = clusters.get("a");

    stop("a");
    ClusterFixture.force(root.resolve("a"));
    stop("bc");
    settings = builder -> {};
    start("abc");

    awaitVoters("abc");
    assertThat(read("c")).isEqualTo(5);
    assertThat(clusters.get("c")).isNotIn(former, ClusterId.of(0));
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "EAGER"})
  @Tag("long")
  void aRemovedMemberReturnsWithItsOldDirectory(Sum.Kind stored) {
    kind = stored;
    found("abc", 5);
    get(node("c").snapshot());
    MemberId removed = node("c").id();
    stop("c");
    get(ClusterFixture.change(node("a").membership().remove(removed)));
    await(() -> node("b").status().members().removed().contains(removed));
    get(node("a").propose(2L));
    get(node("b").propose(3L));
    assertStaysOut("c", "c");
    assertThat(root.resolve("c").resolve("removed-1")).doesNotExist();

    admit("c", "c", 9);

    awaitVoters("abc");
    assertThat(node("c").id()).isNotEqualTo(removed);
    assertThat(root.resolve("c").resolve("removed-1").resolve("log")).isNotEmptyDirectory();
    stop("c");
    start("c");
    assertThat(read("c")).isEqualTo(10);
  }

  @Test
  @Tag("long")
  void aRemovedMemberStaysOutWithAnEmptyDirectoryAndEachAdmissionCountsOnce() throws IOException {
    found("abc", 5);
    for (int id = 8; id <= 9; id++) {
      get(ClusterFixture.change(node("a").membership().remove(node("c").id())));
      assertFails(node("c").onTermination()).hasMessageContaining("member add " + urls("c"));
      awaitVoters("ab");
      get(node("a").propose(1L).then(node("a").snapshot()));
      get(node("b").propose(1L).then(node("b").snapshot()));
      stop("ab");
      start("ab");
      wipe("c");
      assertStaysOut("c", "c");

      admit("c", "c", id);
      awaitVoters("abc");
    }

    stop("c");
    wipe("c");
    start("c");
    assertThat(read("c")).isEqualTo(9);
  }

  @Test
  void aRemovedMemberStaysOutAtAnotherUrl() {
    found("abc", 5);
    stop("c");
    get(ClusterFixture.change(node("a").membership().remove(node("c").id())));
    awaitVoters("ab");
    assertStaysOut("c", "x");

    admit("c", "x", 9);

    awaitVoters("abc");
  }

  @Test
  @Tag("long")
  void aMemberAtTheUrlOfARemovedOneIsReplacedAfterTheLossOfItsVolume() throws IOException {
    found("abc", 5);
    start("d");
    awaitVoters("abcd");
    stop("d");
    get(ClusterFixture.change(node("a").membership().remove(node("d").id())));
    stop("c");
    get(create("c", "d").start());
    await(() -> storedUrls("a").equals(urls("abd")));
    stop("c");
    wipe("c");

    get(create("c", "d").start());

    awaitVoters("abc");
  }

  private void assertStaysOut(String name, String place) {
    RaftNode<Long, Long, Sum> removed = create(name, place);
    assertFails(removed.start().then(removed.onTermination()))
        .isInstanceOf(MemberRemovedException.class)
        .hasMessageContaining("member add " + urls(place));
  }

  private void admit(String name, String place, long id) {
    CompletableFuture<Void> added =
        ClusterFixture.change(node("a").membership().add(MemberId.of(id), PeerUrls.of(urls(place))))
            .toFuture();
    await(() -> each("ab").stream().allMatch(one -> storedUrls(one).contains(urls(place))));
    get(create(name, place).start());
    added.join();
  }

  @Test
  void aMemberTakesTheIdThatWasAddedForItsUrl() {
    found("abc", 5);
    get(node("a").membership().addLearner(MemberId.of(9), PeerUrls.of(urls("d"))));

    start("d");

    assertThat(read("d")).isEqualTo(5);
    assertThat(node("d").id()).isEqualTo(MemberId.of(9));
    assertThat(node("d").status().members().learners()).containsExactly(MemberId.of(9));
  }

  @ParameterizedTest
  @ValueSource(strings = {"xyz", "bca", "abz"})
  @Tag("long")
  void theStoredAddressesFollowTheConfiguration(String places) {
    found("abc", 5);
    stop("abc");
    initial = urls(places);

    for (int i = 0; i < 3; i++) {
      get(create("abc".substring(i, i + 1), places.substring(i, i + 1)).start());
    }

    assertThat(read("a")).isEqualTo(5);
    for (int i = 0; i < 3; i++) {
      MemberId id = node("abc".substring(i, i + 1)).id();
      PeerUrls expected = PeerUrls.of(urls(places.substring(i, i + 1)));
      await(() -> node("a").status().members().all().get(id).urls().equals(expected));
    }
  }

  @Test
  void aMemberThatWasUnreachableWhileTheOthersMovedFindsThem() {
    found("abc", 5);
    stop("ab");
    undialable.add(urls("c"));
    initial = urls("xyc");
    get(create("a", "x").start());
    get(create("b", "y").start());
    for (String name : each("ab")) {
      await(() -> node(name).status().ready() && storedUrls(name).equals(urls("cxy")));
    }

    undialable.clear();

    await(() -> storedUrls("c").equals(urls("cxy")));
    assertThat(read("c")).isEqualTo(5);
  }

  @Test
  void aSoleMemberMayMoveToWhereAnotherClusterWasFounded() {
    initial = urls("t");
    found("t", 7);
    stop("t");
    initial = urls("a");
    found("a", 5);
    start("bc");
    awaitVoters("abc");
    stop("a");

    get(create("t", "a").start());
    IntSupplier notices = () -> requests.get("b").get() + requests.get("c").get();
    int before = notices.getAsInt();
    await(() -> notices.getAsInt() >= before + 5);

    assertThat(read("t")).isEqualTo(7);
  }

  @Test
  void aCopyOfARunningMembersDirectoryIsRefusedUnlessItIsForced() throws IOException {
    found("abc", 100);
    assertThat(read("a")).isEqualTo(100);
    stop("a");
    copy(root.resolve("a"), root.resolve("x"));
    start("a");

    assertFails(create("x", "x").start()).hasMessageContaining("is a copy of the directory");

    RaftFiles.forceCopy(root.resolve("x"), clusters.get("a"));
    start("x");
    initial = urls("xy");
    start("y");
    awaitVoters("xy");
    assertThat(get(node("y").propose(1000L))).isEqualTo(1100);
    await(
        () ->
            node("y")
                .status()
                .members()
                .all()
                .get(node("x").id())
                .urls()
                .equals(PeerUrls.of(urls("x"))));
    assertThat(clusters.get("x")).isNotEqualTo(clusters.get("a"));
    assertThat(read("a")).isEqualTo(100);
    awaitVoters("abc");
  }

  @Test
  void aNameKeepsAnEmptyMemberOutOfAnotherDeployment() {
    settings = builder -> builder.clusterName("production");
    found("abc", 5);
    settings = builder -> builder.clusterName("test");
    start("d");
    awaitRounds("d");
    assertThat(node("a").status().members().all()).hasSize(3);

    stop("c");
    assertFails(create("c", "c").start()).hasMessageContainingAll("production", "test");
  }

  @Test
  void aLearnerIsPromotedOnlyOnceTheLeaderCanDialIt() {
    found("abc", 5);
    undialable.add(urls("d"));
    start("d");
    assertThat(read("d")).isEqualTo(5);
    await(() -> refusedDials.get() >= 3);
    assertThat(node("d").status().members().learners()).containsExactly(node("d").id());
    assertThat(node("d").status().ready()).isFalse();

    undialable.clear();
    awaitVoters("abcd");
    await(() -> node("d").status().ready());
  }

  @Test
  void aBackupInTheDirectoryFoundsTheCluster() throws IOException {
    found("abc", 5);
    Path backup = Files.createDirectories(root.resolve("x")).resolve("raft.backup");
    get(node("a").backup(backup));
    initial = urls("x");

    start("x");

    assertThat(read("x")).isEqualTo(5);
    assertThat(backup).doesNotExist();
  }

  @Test
  void theIdIsUnknownBeforeTheStart() {
    assertThatThrownBy(create("a", "a")::id).isInstanceOf(IllegalStateException.class);
  }

  /** Returns a URL for each letter. */
  private static String urls(String names) {
    return names
        .chars()
        .mapToObj(name -> "http://%c:2380".formatted(name))
        .collect(Collectors.joining(","));
  }

  private RaftNode<Long, Long, Sum> create(String name, String place) {
    AtomicInteger sent = new AtomicInteger();
    requests.put(name, sent);
    RaftNodeBuilder<Long, Long, Sum> builder =
        RaftNode.builder(Sum.of(kind), Codec.LONG, Codec.LONG)
            .directory(root.resolve(name))
            .url(urls(place))
            .initialMembers(initial)
            .heartbeatInterval(Duration.ofMillis(20))
            .electionTimeout(Duration.ofMillis(100))
            .requestTimeout(Duration.ofSeconds(30))
            .transport(
                new TransportFactory() {
                  @Override
                  public RaftTransport create(Context context) {
                    clusters.put(name, context.clusterId());
                    return network.create(context);
                  }

                  @Override
                  public Flux<ByteString> request(PeerUrl url, ByteString request) {
                    sent.incrementAndGet();
                    if (undialable.contains(url.toString())) {
                      refusedDials.incrementAndGet();
                      return Flux.error(new RaftwireException("no route to " + url));
                    }
                    return network
                        .request(url, request)
                        .doOnNext(
                            response -> {
                              if (clusters.getOrDefault(name, ClusterId.of(0)).value() != 0) {
                                greeted.add(url.toString());
                              }
                            });
                  }
                });
    settings.accept(builder);
    nodes.put(name, builder.build());
    all.add(node(name));
    return node(name);
  }

  private RaftNode<Long, Long, Sum> node(String name) {
    return nodes.get(name);
  }

  /** Returns the URLs of all members in the view of one, in alphabetical order. */
  private String storedUrls(String name) {
    return node(name).status().members().all().values().stream()
        .map(member -> member.urls().toString())
        .sorted()
        .collect(Collectors.joining(","));
  }

  private static List<String> each(String names) {
    return names.chars().mapToObj(Character::toString).toList();
  }

  private void start(String names) {
    each(names).forEach(name -> get(create(name, name).start()));
  }

  private void found(String names, long sum) {
    start(names);
    get(node(names.substring(0, 1)).found());
    get(node(names.substring(0, 1)).propose(sum));
    awaitVoters(names);
  }

  private void stop(String names) {
    get(Flux.fromIterable(each(names)).flatMap(name -> node(name).kill()).then());
  }

  private void wipe(String names) throws IOException {
    greeted.clear();
    for (String name : each(names)) {
      DurableFiles.deleteRecursively(root.resolve(name));
    }
  }

  private static Path copy(Path source, Path target) throws IOException {
    Files.createDirectories(target.getParent());
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, target.resolve(source.relativize(file)));
      }
    }
    return target;
  }

  private long read(String name) {
    return get(node(name).read(Sum::value));
  }

  /** Waits until a member has had several occasions to found or join. */
  private void awaitRounds(String name) {
    int before = requests.get(name).get();
    await(() -> requests.get(name).get() >= before + 9);
  }

  /** Waits until some members are the only ones, and all are voters, in the view of each. */
  private void awaitVoters(String names) {
    await(
        () -> {
          List<MemberId> ids = each(names).stream().map(name -> node(name).id()).sorted().toList();
          return each(names).stream()
              .map(name -> node(name).status().members())
              .allMatch(members -> members.voters().equals(ids) && members.learners().isEmpty());
        });
  }
}
