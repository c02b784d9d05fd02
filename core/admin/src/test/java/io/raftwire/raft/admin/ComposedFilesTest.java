// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin;

import static io.raftwire.raft.driver.ClusterChanges.addLearner;
import static io.raftwire.raft.driver.ClusterChanges.addVoter;
import static io.raftwire.raft.driver.ClusterChanges.joint;
import static io.raftwire.raft.driver.ClusterChanges.remove;
import static io.raftwire.raft.driver.ClusterChanges.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.admin.Inspection.StoredReplica;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** {@link RaftFiles} on a {@link DiskStorage}, whose log the test writes. */
@Timeout(120)
class ComposedFilesTest {

  private static final MemberId SELF = id(2);
  private static final ClusterId CLUSTER = ClusterId.of(7);

  @TempDir Path root;
  private final List<Entry> log = new ArrayList<>();

  private static MemberId id(int n) {
    return MemberId.of(n);
  }

  private static PeerUrls url(int n) {
    return PeerUrls.of("http://m" + n + ":1");
  }

  private Path directory() {
    return root.resolve("raft");
  }

  private void add(long term, EntryType type, ByteString data) {
    log.add(
        Entry.newBuilder()
            .setIndex(log.size() + 1)
            .setTerm(term)
            .setType(type)
            .setData(data)
            .build());
  }

  private void add(long term, ConfChange change) {
    add(term, EntryType.EntryConfChange, change.toByteString());
  }

  private void add(long term, ConfChangeV2 change) {
    add(term, EntryType.EntryConfChangeV2, change.toByteString());
  }

  private void add(long term, ByteString data) {
    add(term, EntryType.EntryNormal, data);
  }

  private void add(long term, String data) {
    add(term, ByteString.copyFromUtf8(data));
  }

  /** Returns the data of an entry of Commands, whose commands have one byte each. */
  private static ByteString commands(long term, int count, char... commands) {
    ByteBuffer out = ByteBuffer.allocate(100).put((byte) 0xc1);
    out.putLong(term).putLong(0xab).putLong(5).putLong(5).putInt(count);
    for (char command : commands) {
      out.putInt(1).put((byte) command);
    }
    return ByteString.copyFrom(out.flip());
  }

  private DiskStorage open() {
    return DiskStorage.open(directory(), SELF, CLUSTER).blockOptional().orElseThrow();
  }

  /** Stores the log for a member that has started empty, and has yet to catch up. */
  private void store(long commit) {
    HardState state = HardState.newBuilder().setTerm(3).setVote(-1).setCommit(commit).build();
    DiskStorage storage = open();
    storage.save(new LogWrite(null, log, state)).then(storage.close()).block();
  }

  /** As release 0.1.0 writes it. This member is a learner, and a joint change is uncommitted. */
  private void storeHistory() {
    add(1, addVoter(id(1), url(1)));
    add(2, "");
    add(2, addLearner(id(3), url(3)));
    add(2, remove(id(3)));
    add(2, "first");
    add(2, addLearner(SELF, url(2)));
    add(3, update(SELF, url(22)));
    add(3, EntryType.EntryConfChange, ByteString.copyFromUtf8("malformed"));
    add(3, joint(addVoter(id(4), url(4)), addVoter(id(5), url(5))));
    add(3, "second");
    store(6);
  }

  private void snapshot(SnapshotMetadata at) {
    DiskStorage storage = open();
    storage
        .createSnapshot(
            new Checkpoint(at, bytes -> Mono.empty()), file -> Files.writeString(file, "state"))
        .then(storage.close())
        .block();
  }

  private void snapshotHistory() {
    snapshot(
        SnapshotMetadata.newBuilder()
            .setIndex(5)
            .setTerm(2)
            .setConfState(ConfState.newBuilder().addVoters(1))
            .setMembers("1=" + url(1) + "\n3=removed")
            .build());
  }

  private List<Inspection.Item> items() throws IOException {
    List<Inspection.Item> items = new ArrayList<>();
    RaftFiles.dump(directory(), Set.of(), 0, Long.MAX_VALUE, items::add);
    return items;
  }

  private List<String> dump() throws IOException {
    return items().stream()
        .map(
            item ->
                "%d/%d %s %s%s"
                    .formatted(
                        item.index(),
                        item.term(),
                        item.type(),
                        item.detail(),
                        item.data().toStringUtf8())
                    .strip())
        .toList();
  }

  private StoredReplica inspect() throws IOException {
    return RaftFiles.verify(directory()).membership().orElseThrow();
  }

  private Map<Path, ByteString> contents() throws IOException {
    Map<Path, ByteString> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.toString().endsWith(".lock")) {
          contents.put(file, ByteString.copyFrom(Files.readAllBytes(file)));
        }
      }
    }
    return contents;
  }

  @Test
  void readingShowsTheLogAndChangesNothing() throws IOException {
    storeHistory();
    snapshotHistory();
    Map<Path, ByteString> before = contents();

    StoredReplica found = inspect();
    assertThat(found.member()).isEqualTo(SELF);
    assertThat(found.cluster()).isEqualTo(CLUSTER);
    assertThat(found.snapshots()).containsExactly(5L);
    assertThat(List.of(found.commitIndex(), found.lastIndex())).containsExactly(6L, 10L);
    assertThat(found.members().voters()).containsExactly(id(1), id(4), id(5));
    assertThat(found.members().outgoing()).containsExactly(id(1));
    assertThat(found.members().all()).containsEntry(SELF, Member.of(SELF, url(22), false));
    assertThat(found.members().removed()).containsExactly(id(3));
    assertThat(dump())
        .endsWith(
            "7/3 configuration UpdateNode 2 http://m22:1",
            "8/3 configuration malformed",
            "9/3 configuration EnterJoint AddNode 4 AddNode 5 4=http://m4:1 5=http://m5:1",
            "10/3 plain second");
    assertThat(items()).allMatch(item -> item.committed() == (item.index() <= 6));
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void aDumpShowsEachCommandAndWhetherItTakesEffect() throws IOException {
    add(2, commands(2, 2, 'a', 'b'));
    add(3, commands(2, 1, 'c'));
    add(3, commands(3, 0));
    store(3);

    assertThat(dump())
        .containsExactly(
            "1/2 command proposer ab, sequence 5, for term 2a",
            "1/2 command proposer ab, sequence 5, for term 2b",
            "2/3 ignored command proposer ab, sequence 5, for term 2c",
            "3/3 tombstone proposer ab, sequence 5, for term 3");
  }

  @Test
  void aDumpShowsAnEntryThatOnlyStartsLikeCommandsAsPlain() throws IOException {
    ByteString valid = commands(2, 1, 'a');
    for (int size = 1; size < valid.size(); size++) {
      add(2, valid.substring(0, size));
    }
    add(2, commands(2, 1, 'a', 'b'));
    add(2, commands(2, -1));
    add(2, commands(2, Integer.MAX_VALUE, 'a'));
    add(2, commands(2, 1).concat(ByteString.fromHex("ffffffff")));
    add(2, commands(2, 1).concat(ByteString.fromHex("7fffff00")));
    store(0);

    assertThat(items())
        .allMatch(item -> item.type().equals("plain"))
        .extracting(Inspection.Item::data)
        .isEqualTo(log.stream().map(Entry::getData).toList());
  }

  @Test
  void aForcedLogReadsAsIfTheMemberHadFoundedItAlone() throws IOException {
    storeHistory();
    assertThat(RaftFiles.forceNewCluster(directory(), CLUSTER)).isEqualTo(CLUSTER);

    List<String> forced = dump();
    assertThat(forced.get(0)).isEqualTo("1/1 configuration AddNode 2 http://m22:1");
    assertThat(forced.get(1)).startsWith("2/2 configuration founding id ");
    assertThat(forced).contains("5/2 plain first", "10/3 plain second");
    assertThat(forced.subList(1, forced.size())).noneMatch(line -> line.contains("http"));
    assertAlone();

    RaftFiles.forceCopy(directory(), CLUSTER);
    assertThat(dump())
        .doesNotContain(forced.get(1))
        .containsSequence(forced.subList(2, 10))
        .noneMatch(line -> line.contains("http"));
    assertThat(inspect().membersWithoutUrls()).containsExactly(SELF);
  }

  @Test
  void aForcedSnapshotHasTheMemberAloneAndANewFoundingId() throws IOException {
    storeHistory();
    snapshotHistory();
    List<Long> foundingIds = new ArrayList<>();

    for (int force = 0; force < 2; force++) {
      RaftFiles.forceNewCluster(directory(), CLUSTER);
      assertAlone();
      assertThat(dump())
          .containsExactly("6/2 empty", "7/3 empty", "8/3 empty", "9/3 empty", "10/3 plain second");
      DiskStorage storage = open();
      SnapshotMetadata metadata = storage.snapshot().orElseThrow().getMetadata();
      assertThat(storage.snapshotStore().file(metadata)).hasContent("state");
      assertThat(ClusterMembers.EMPTY.restore(metadata).voters()).containsExactly(SELF);
      foundingIds.add(metadata.getFoundingId());
      storage.close().block();
    }
    assertThat(foundingIds).doesNotHaveDuplicates().allMatch(id -> id < 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFormerLeaderThatSendsNoFoundingIdIsIgnoredDuringTheReplay(boolean withSnapshot)
      throws IOException {
    storeHistory();
    if (withSnapshot) {
      snapshotHistory();
    }
    RaftFiles.forceNewCluster(directory(), CLUSTER);
    DiskStorage storage = open();
    RaftDriver raft =
        RaftDriver.builder(SELF, storage).config(config -> config.maxApplyingBytes(1)).build();
    Sinks.Empty<Void> replaying = Sinks.empty();
    Sinks.Empty<Void> released = Sinks.empty();
    Mono<Void> pause = released.asMono().doFirst(replaying::tryEmitEmpty);
    var running =
        Mono.when(
                raft.messages(),
                raft.saveWith(storage::save),
                raft.applyWith(work -> work.index() < 5 ? Mono.empty() : pause))
            .toFuture();
    Message.Builder heartbeat =
        Message.newBuilder().setType(MessageType.MsgHeartbeat).setFrom(1).setTo(2).setTerm(1000);

    long term =
        replaying
            .asMono()
            .then(raft.process(heartbeat.build()))
            .then(raft.status())
            .blockOptional()
            .orElseThrow()
            .term();
    released.tryEmitEmpty();
    raft.stop().then(Mono.fromFuture(running)).then(storage.close()).block();
    assertThat(term).isLessThan(1000);
  }

  private void assertAlone() throws IOException {
    StoredReplica found = inspect();
    assertThat(found.members().all().values()).containsExactly(Member.of(SELF, url(22), true));
    assertThat(found.members().isJoint()).isFalse();
    assertThat(found.members().removed()).containsExactly(id(1), id(3), id(4), id(5));
    assertThat(found.membersWithoutUrls()).isEmpty();
    assertThat(found.commitIndex()).isEqualTo(found.lastIndex());
    DiskStorage storage = open();
    assertThat(storage.hardState().getVote()).isEqualTo(SELF.value());
    storage.close().block();
  }

  @Test
  void theMembersOfABootstrapHaveNoUrls() throws IOException {
    add(1, ConfChange.newBuilder().setNodeId(1).build());
    add(1, ConfChange.newBuilder().setNodeId(2).build());
    add(2, "");
    store(3);
    assertThat(inspect().membersWithoutUrls()).containsExactly(id(1), SELF);

    RaftFiles.forceNewCluster(directory(), CLUSTER);
    assertThat(inspect().membersWithoutUrls()).containsExactly(SELF);
    assertThat(inspect().members().removed()).containsExactly(id(1));
    assertThat(dump().get(2)).startsWith("3/2 configuration founding id ");
  }

  private void assertForceRefused(ClusterId cluster, String reason) throws IOException {
    Map<Path, ByteString> before = contents();
    assertThatIOException()
        .isThrownBy(() -> RaftFiles.forceNewCluster(directory(), cluster))
        .withMessageContaining(reason);
    assertThat(contents()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDirectoryWithoutAnEntryOfALeaderIsNotForced(boolean founded) throws IOException {
    if (founded) {
      add(1, addVoter(SELF, url(2)));
    }
    store(0);
    assertForceRefused(CLUSTER, "has no entry of a leader");
  }

  @Test
  void aForceNeverReplacesACommand() throws IOException {
    add(1, addVoter(SELF, url(2)));
    add(2, "in the place of the leader's empty entry");
    store(2);
    assertForceRefused(CLUSTER, "entry 2 cannot be replaced");
  }

  @Test
  void aDirectoryThatIsInUseOrDamagedOrOfAnotherClusterIsNotForced() throws IOException {
    storeHistory();
    snapshotHistory();
    assertForceRefused(ClusterId.of(8), "belongs to cluster 7");
    DiskStorage storage = open();
    assertForceRefused(CLUSTER, "is in use");
    storage.close().block();

    Path file = storage.snapshotStore().file(storage.snapshot().orElseThrow().getMetadata());
    Files.writeString(file, "stale");
    assertThat(RaftFiles.inspect(directory()).kind()).isEqualTo(Inspection.Kind.COMPOSED);
    assertThatIOException().isThrownBy(this::inspect).withMessageContaining(file + " is damaged");
    assertForceRefused(CLUSTER, "is damaged");
  }

  @Test
  void otherRequestsGetAnErrorThatNamesTheWay() throws IOException {
    storeHistory();
    Files.createDirectory(root.resolve("log"));
    Map<Path, ByteString> before = contents();

    assertThatIOException()
        .isThrownBy(() -> RaftFiles.inspect(root))
        .withMessageContainingAll("is not a data directory", "such as " + directory());
    assertThatIOException()
        .isThrownBy(() -> RaftFiles.skipCommand(directory(), 0, 5))
        .withMessageContainingAll("belongs to a DiskStorage", "apply stage");
    assertThatIOException()
        .isThrownBy(() -> RaftFiles.restore(directory(), root.resolve("new")))
        .withMessageContaining("force-new-cluster --copy");
    assertThat(contents()).isEqualTo(before);
  }
}
