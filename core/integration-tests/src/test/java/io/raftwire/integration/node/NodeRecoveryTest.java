// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.ClusterId;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.startup.Recovery;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.testing.MemoryNetwork;
import io.raftwire.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node refuses a directory that would make it break a promise to its cluster. */
class NodeRecoveryTest extends ClusterFixture {

  @TempDir private Path elsewhere;

  @Test
  void refusesTheDirectoryOfAnotherMember() {
    cluster.start(3).stop(3);

    assertRefused(cluster.create(2, builder -> builder.directory(cluster.directory(3))))
        .hasMessageContaining("member");

    cluster.restart(3);
    assertThat(add(3, 1)).isEqualTo(1);
  }

  @Test
  void theDirectoryOfAnotherClusterIsRefusedByNameAndOtherwiseIsolated() {
    try (TestCluster<Long, Long, Sum> other =
        new TestCluster<>(Sum::new, Codec.LONG, Codec.LONG)
            .configure((id, builder) -> builder.clusterName("test"))
            .start(2)) {
      get(other.node(2).propose(1_000_000L));
      other.stop(2);
      cluster.start(3);
      cluster.configure((id, builder) -> builder.directory(other.directory(2)));

      assertRefused(cluster.create(2, builder -> builder.clusterName("production")))
          .hasMessageContainingAll("test", "production");

      get(cluster.create(2, builder -> builder.requestTimeout(Duration.ofMillis(300))).start());
      assertThat(add(1, 1)).isEqualTo(1);
      assertFails(node(2).readIndex(), Reason.NO_LEADER);
      assertThat(read(3)).isEqualTo(1);
      cluster.kill(2);
    }
  }

  @Test
  void refusesADirectoryThatIsInUse() {
    cluster.start(1);
    RaftNode<Long, Long, Sum> twin =
        RaftNode.builder(id(1), new Sum(), Codec.LONG, Codec.LONG)
            .directory(cluster.directory(1))
            .initialMembers(Map.of(id(1), cluster.urls(1)))
            .transport(new MemoryNetwork())
            .build();

    assertFails(twin.start()).hasMessageContaining(cluster.directory(1).toString());
    assertThat(add(1, 1)).isEqualTo(1);
  }

  @Test
  void aMemberOnAnEmptyDirectoryDoesNotElectAStalePeer() {
    cluster.start(3);
    add(3, 1);
    cluster.stop(3);
    add(1, 100);
    cluster.stop(2);
    cluster.stop(1);
    cluster.restart(3);

    Duration timeout = Duration.ofMillis(600);
    get(cluster.create(2, builder -> builder.directory(elsewhere).requestTimeout(timeout)).start());
    assertThat(node(2).status().members().all()).isEmpty();
    assertThat(node(3).status().leader()).isEmpty();

    cluster.restart(1);
    assertFails(node(2).onTermination()).hasMessageContaining("exists with another directory");
    assertThat(read(3)).isEqualTo(101);
  }

  @Test
  void aJoinedMemberCannotJoinAgainOnAnEmptyDirectory() {
    int joined = cluster.start(2).join();
    add(joined, 1);

    assertRefused(cluster.create(joined, builder -> builder.directory(elsewhere)))
        .hasMessageContainingAll("exists with another directory", "with a new id");
  }

  @Test
  void aSoleInitialMemberOnAnEmptyDirectoryFoundsNothing() {
    int joined = cluster.start(1).join();
    add(joined, 5);
    cluster.kill(1);

    get(cluster.create(1, builder -> builder.directory(elsewhere)).start());
    assertThat(node(1).status().members().all()).isEmpty();

    cluster.restart(1);
    assertThat(read(1)).isEqualTo(5);
  }

  @Test
  void aFounderWithoutInitialMembersStartsOnlyOnItsOwnDirectory() {
    cluster.start(1);
    add(1, 5);
    cluster.configure((id, builder) -> builder.initialMembers(Map.of()));

    assertRefused(cluster.create(1, builder -> builder.directory(elsewhere)))
        .hasMessageContaining("belongs to no cluster");

    cluster.restart(1);
    assertThat(read(1)).isEqualTo(5);
  }

  @Test
  void editedInitialMembersDoNotChangeTheCluster() {
    ClusterId founded = cluster.start(1).transport(1).clusterId();
    add(1, 5);

    get(cluster.create(1, builder -> builder.initialMembers(members(3))).start());

    assertThat(read(1)).isEqualTo(5);
    assertThat(node(1).status().members().all()).containsOnlyKeys(id(1));
    assertThat(cluster.transport(1).clusterId()).isEqualTo(founded);
  }

  @Test
  void aLeaderThatJoinedLateRefusesAnEmptyDirectoryOfOneItNeverMet() {
    startLedByOne(3);
    add(1, 5);
    cluster.stop(2);
    get(cluster.create(4, builder -> builder.priority(2)).start());
    awaitLeader(4);

    assertRefused(cluster.create(2, builder -> builder.directory(elsewhere)))
        .hasMessageContaining("exists with another directory");
  }

  @Test
  void aNewMemberThatListsItselfAsAnInitialOneJoins() {
    MemoryNetwork network = new MemoryNetwork();
    cluster.configure((id, builder) -> builder.transport(network)).start(3);
    add(1, 5);
    RaftNode<Long, Long, Sum> fourth =
        RaftNode.builder(id(4), new Sum(), Codec.LONG, Codec.LONG)
            .directory(elsewhere)
            .initialMembers(members(4))
            .transport(network)
            .build();

    try {
      assertThat(get(fourth.start().then(fourth.propose(1L)))).isEqualTo(6);
      await(() -> node(1).status().members().voters().equals(ids(1, 2, 3, 4)));
    } finally {
      get(fourth.kill());
    }
  }

  @Test
  void refusesALogThatIsShorterThanAtTheShutdown() throws IOException {
    cluster.start(1);
    increment(1, 100);
    cluster.stop(1);
    Path segment =
        files(cluster.directory(1).resolve("log")).stream()
            .max(Comparator.comparingLong(file -> file.toFile().length()))
            .orElseThrow();
    byte[] bytes = Files.readAllBytes(segment);
    int used = bytes.length;
    while (bytes[used - 1] == 0) {
      used--; // Segments are preallocated.
    }
    Files.write(segment, Arrays.copyOf(bytes, used / 2));

    assertRefused(cluster.create(1, builder -> {})).hasMessageContaining("log");
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "EAGER"})
  void refusesADeletedLog(Sum.Kind kind) throws IOException {
    this.kind = kind;
    cluster.start(1);
    add(1, 1);
    cluster.kill(1);
    for (Path file : files(cluster.directory(1).resolve("log"))) {
      Files.delete(file);
    }

    assertRefused(cluster.create(1, builder -> {})).hasMessageContaining("log");
  }

  @Test
  void refusesASnapshotWithAFlippedBit() throws IOException {
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0)).start(1);
    add(1, 3000);
    Path file = get(node(1).snapshot()).path();
    cluster.stop(1);
    byte[] bytes = Files.readAllBytes(file);
    bytes[0] ^= 2;
    Files.write(file, bytes);

    assertRefused(cluster.create(1, builder -> {})).hasMessageContaining(file.toString());
  }

  @Test
  void refusesAStoreThatIsAheadOfTheLog() {
    kind = Sum.Kind.DURABLE;
    cluster.start(1);
    RaftNode<Long, Long, Sum> node = cluster.create(1, builder -> builder.directory(elsewhere));
    cluster.stateMachine(1).position = 50_000;

    assertFails(node.start().then(node.found()).then(node.onTermination()))
        .hasMessageContaining("applied position 50000");
  }

  @Test
  void refusesAStoreThatHasLostWhatTheLogNoLongerHas() throws IOException {
    kind = Sum.Kind.DURABLE;
    cluster.configure((id, builder) -> builder.snapshotCount(5).snapshotCatchUpEntries(0)).start(1);
    increment(1, 20);
    await(() -> count(1, Event.SNAPSHOT_TAKEN) > 0);
    cluster.stop(1);
    Files.delete(((Sum.Durable) cluster.stateMachine(1)).file);

    assertRefused(cluster.create(1, builder -> {}));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aMemberIsForcedWithinAJointConfiguration(int survivor) throws IOException {
    cluster.start(3);
    add(survivor, 7);
    Members members = node(survivor).status().members();
    IntStream.of(1, 2, 3).forEach(cluster::kill);
    // Member 3 is demoted, and then takes the place of member 2.
    Member second = members.all().get(id(2));
    Member third = members.all().get(id(3));
    List<ConfChangeV2> changes =
        List.of(
            MemberChanges.enterJoint(List.of(Member.of(id(3), third.urls(), false))),
            MemberChanges.LEAVE_JOINT,
            MemberChanges.enterJoint(List.of(Member.of(id(2), second.urls(), false), third)));
    DataDirectory data = DataDirectory.open(cluster.directory(survivor), 4096, 0);
    GroupLog log = data.log().group(0);
    for (ConfChangeV2 change : changes) {
      Entry.Builder entry = Entry.newBuilder().setType(EntryType.EntryConfChangeV2);
      entry.setIndex(log.lastIndex() + 1).setTerm(log.hardState().getTerm());
      log.append(List.of(entry.setData(change.toByteString()).build()), null);
    }
    Members joint = Recovery.lastMembers(log, NativeMemberFormat.INSTANCE);
    data.close(true);
    assertThat(joint.outgoing()).isEqualTo(ids(1, 2));
    assertThat(NativeMemberFormat.toMembers(NativeMemberFormat.toRecord(joint))).isEqualTo(joint);

    force(cluster.directory(survivor));
    cluster.restart(survivor);

    assertThat(add(survivor, 1)).isEqualTo(8);
    assertThat(node(survivor).status().members().all()).containsOnlyKeys(id(survivor));
  }

  private String members(int size) {
    return String.join(
        ",", IntStream.rangeClosed(1, size).mapToObj(id -> id + "=" + cluster.urls(id)).toList());
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }
}
