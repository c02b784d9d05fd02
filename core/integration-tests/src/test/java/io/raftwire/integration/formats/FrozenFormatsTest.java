// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.formats;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.raftwire.ClusterId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.integration.testkit.Alarms;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.proto.AdminProto;
import io.raftwire.raft.node.internal.proto.AdminRequestEnvelope;
import io.raftwire.raft.node.internal.proto.AdminResponseEnvelope;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.NodeProto;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.testing.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Reads what release 0.1.0 has written, and refuses or ignores what a later one may write. If a
 * test fails, fix the code: never regenerate the files in {@code formats/0.1.0}. They list names,
 * each followed by its bytes in hex. {@code GroupFramesTest} has the frames of multiplexed streams.
 */
class FrozenFormatsTest extends HostFixture {

  private static final String NODE_URL = "http://member-1:2380";
  private static final UnknownFieldSet LATER_FIELD =
      UnknownFieldSet.newBuilder()
          .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  private final List<RaftNode<?, ?, ?>> nodes = new ArrayList<>();

  @AfterEach
  void killNodes() {
    nodes.forEach(node -> get(node.kill()));
  }

  // The node was stopped cleanly. Its snapshot has the removal of member 3, "first" (10) and
  // "rejected". Its log then has learner 2, "second" (20), a handle's command 1, and one entry with
  // 2 and 3.
  @Test
  void readsTheDirectoryOfANode() throws IOException {
    // A running member would publish these settings again.
    DataDirectory data = DataDirectory.open(unpack("node", root), 4096, 0);
    Member stored =
        NativeMemberFormat.INSTANCE
            .read(data.log().group(0).snapshot().orElseThrow())
            .all()
            .get(id(1));
    data.close(true);
    assertThat(stored.priority()).isEqualTo(3);
    assertThat(stored.applicationVersion()).isEqualTo(7);

    RaftNode<Long, Long, Sum> node = startNode(node(root));
    assertThat(get(node.read(Sum::value))).isEqualTo(36);
    assertThat(get(node.propose("first", 10L))).isEqualTo(10);
    assertThat(get(node.propose("second", 20L))).isEqualTo(30);
    assertFails(node.propose("rejected", Sum.REJECTED))
        .isInstanceOf(CommandRejectedException.class);
    assertThat(get(node.propose(1L))).isEqualTo(37);
    Members members = node.status().members();
    assertThat(members.voters()).containsExactly(id(1));
    assertThat(members.all().get(id(2)))
        .isEqualTo(Member.of(id(2), PeerUrls.of("http://member-2:2380"), false));
    assertThat(members.removed()).containsExactly(id(3));
  }

  // At 1,000 s, two commands have set alarms after 100 ms and 5 s, and an operator has skipped the
  // command "poison". A snapshot has those. In the log, the first alarm has fired 200 ms later, and
  // a command has set an alarm after 9 s.
  @Test
  void readsTimesDeadlinesAndSkippedCommands() throws IOException {
    AtomicLong millis = new AtomicLong();
    RaftNode<Long, Long, Alarms> node =
        RaftNode.builder(id(1), new Alarms(), Codec.LONG, Codec.LONG)
            .directory(unpack("time", root))
            .initialMembers("1=" + NODE_URL)
            .requestTimeout(Duration.ofSeconds(30))
            .clock(() -> Instant.ofEpochMilli(millis.get()))
            .transport(network)
            .build();
    nodes.add(node);

    assertThat(get(node.start().then(node.read(Alarms::fired))))
        .containsExactly("7000 1000100 1000200");
    assertThat(get(node.propose(-1L))).isEqualTo(1_000_200);
    assertFails(node.propose("poison", -7L))
        .hasMessageContaining("skipped the command at position 5000");
    millis.set(1_009_200);
    assertThat(get(node.watch(Alarms::fired).filter(fired -> fired.size() == 3).next()).get(2))
        .endsWith(" 1009200 1009200");
  }

  // The host was killed. Each group has "first" (10 + group) in its snapshot, and "second" (20) in
  // the log. Group 1 is durable, and so has a checkpoint. Group 2 was deleted.
  @Test
  void readsTheDirectoryOfAHost() throws IOException {
    startHost();

    assertThat(host(1).catalog().storedGroups()).containsExactly(0L, 1L);
    for (long group = 0; group < 2; group++) {
      assertThat(read(1, group)).isEqualTo(30 + group);
      assertThat(node(1, group).status().members().minApplicationVersion()).isEqualTo(7);
      assertThat(get(node(1, group).propose("first", 10 + group))).isEqualTo(10 + group);
      assertThat(add(1, group, 1)).isEqualTo(31 + group);
    }
    assertThat(host(1).catalog().placements()).containsOnlyKeys(0L, 1L);
    assertFails(host(1).createGroup(2)).hasMessageContaining("was deleted");
  }

  // Four hosts in the zones a, b, c and c were killed. They had created the groups 0 to 3, with
  // "first" (10 + group) and a client's command 100 in their snapshots, and "second" (20) and the
  // client's command 200 in their logs. The client's session is open. Group 1 is durable. Group 0
  // was pinned on the hosts 1, 2 and 3, and then moved from host 3 to 4, which installed a
  // snapshot.
  // The catalog has a snapshot too. After that, group 3 was deleted, and a move of group 2 has been
  // recorded but not begun.
  @Test
  void readsTheDirectoriesOfACluster() throws IOException {
    unpack("cluster", root);
    startCluster();

    awaitPlaced(0, 1, 2, 4);
    awaitPlacement(3, 0, Placement::pinned);
    awaitPlaced(2, 1, 2, 4);
    assertCluster();
  }

  // The backup was taken from that cluster after its last command.
  @Test
  void restoresTheBackupOfACluster() throws IOException {
    RaftFiles.restore(unpack("cluster-backup", root).resolve("raft.backup"), directory(1));
    startCluster();

    assertCluster();
  }

  private void startCluster() {
    zones = "abcc";
    settings = builder -> builder.initialMembers(members(1, 2, 3));
    machines = group -> Sum.of(group == 1 ? Sum.Kind.DURABLE : Sum.Kind.MEMORY);
    launch(1, 2, 3, 4);
    awaitReady(1, 2, 3, 4);
  }

  private void assertCluster() {
    for (long group = 0; group < 3; group++) {
      RaftGroup<Long, Long, Long, Long> sum = host(3).group(group);
      assertThat(get(sum.propose("first", 10 + group))).isEqualTo(10 + group);
      assertThat(get(sum.propose("second", 20L))).isEqualTo(130 + group);
      assertThat(get(sum.propose(1L))).isEqualTo(331 + group);
    }
    assertThat(host(1).catalog().placements()).containsOnlyKeys(0L, 1L, 2L);
    assertFails(host(1).createGroup(3)).hasMessageContaining("was deleted");
  }

  // A store of that format has indexes in the place of positions, so commands would be applied
  // twice.
  @ParameterizedTest
  @CsvSource({
    "earlier-node, 2, 4",
    "previous-node, 3, 4",
    "earlier-backup, 1, 3",
    "previous-backup, 2, 3"
  })
  void aNodeRefusesAnEarlierFormatAndChangesNothing(String fixture, int found, int supported)
      throws IOException {
    Map<Path, ByteString> before = contents(unpack(fixture, root));

    assertFails(node(root).build().start())
        .hasMessageEndingWith("format version %d (expected: %d)", found, supported);
    assertThat(contents(root)).isEqualTo(before);
  }

  // In the previous format, the catalog's commands had another meaning.
  @ParameterizedTest
  @CsvSource({"earlier-host, 2, 4", "previous-host, 3, 4", "previous-backup, 2, 3"})
  void aHostRefusesAnEarlierFormatAndChangesNothing(String fixture, int found, int supported)
      throws IOException {
    Map<Path, ByteString> before = contents(unpack(fixture, directory(1)));

    assertFails(builder(1).build().start())
        .hasMessageEndingWith("format version %d (expected: %d)", found, supported);
    assertThat(contents(directory(1))).isEqualTo(before);
  }

  // Each log has three committed commands, and the snapshot "state" covers the first two.
  @Test
  void readsADiskStorageWhoseSnapshotTravelsInItsMessage() throws IOException {
    DiskStorage storage = get(openStorage(unpack("storage-message", root)));
    Snapshot snapshot = storage.snapshot().orElseThrow();

    assertThat(snapshot.getMetadata().hasFileChecksum()).isFalse();
    assertThat(snapshot.getData().toStringUtf8()).isEqualTo("state");
    assertLogAndClose(storage);
  }

  @Test
  void readsADiskStorageWhoseSnapshotIsAFile() throws IOException {
    DiskStorage storage = get(openStorage(unpack("storage-file", root)));
    Snapshot snapshot = storage.snapshot().orElseThrow();

    assertThat(snapshot.hasData()).isFalse();
    assertThat(storage.snapshotStore().file(snapshot.getMetadata())).hasContent("state");
    assertLogAndClose(storage);
  }

  // At first, format 4 had the state itself in the log's record of a snapshot.
  @Test
  void migratesADiskStorageWhoseLogHasTheState() throws IOException {
    unpack("previous-storage", root);

    for (int start = 0; start < 2; start++) {
      DiskStorage storage = get(openStorage(root));
      assertThat(formatVersion(root)).isEqualTo(5);
      assertThat(storage.snapshot().orElseThrow().getData().toStringUtf8()).isEqualTo("state");
      assertLogAndClose(storage);
    }
  }

  // The entries 1 to 6 have added the voters 1, 2 and 3 and the learner 4, removed 3, and moved 2.
  // The snapshot "state" covers them, except in "none". Term 2 has replaced the entries 8 to 10 by
  // two others. "received" has installed its snapshot, and was killed.
  @ParameterizedTest
  @ValueSource(strings = {"none", "message", "file", "received"})
  void migratesADiskStorageOfFormat4(String kind) throws IOException {
    Path directory = unpack("storage-4", root).resolve(kind);

    for (int start = 0; start < 2; start++) {
      DiskStorage storage = get(openStorage(directory));
      assertThat(formatVersion(directory)).isEqualTo(5);
      assertWholeAndClose(storage, kind);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "previous-storage, ''",
    "storage-4, none",
    "storage-4, message",
    "storage-4, file",
    "storage-4, received"
  })
  @Tag("long")
  void aMigrationSurvivesACrashAtEachSystemCall(String fixture, String kind) throws IOException {
    Map<Path, ByteString> files = contents(unpack(fixture, root).resolve(kind));
    for (int seed = 0; seed < 4; seed++) {
      int call = 1;
      while (crashesAt(call, seed, kind, files)) {
        call++;
      }
      assertThat(call).isGreaterThan(8);
    }
  }

  /** Kills the first start, with a power loss unless the seed is 0, and verifies the next one. */
  private boolean crashesAt(int call, int seed, String kind, Map<Path, ByteString> files)
      throws IOException {
    SimulationLoop loop = new SimulationLoop(1000L * seed + call, null);
    Disk disk = new Disk(loop);
    SimulatedProcess first = new SimulatedProcess(loop, "1", new RunSettings(loop, true));
    SimulatedFileSystem crashing = new SimulatedFileSystem(disk, first);
    for (Map.Entry<Path, ByteString> each : files.entrySet()) {
      String name = root.resolve(kind).relativize(each.getKey()).toString();
      Path file = crashing.getPath("/data", name.replace('\\', '/'));
      DurableFiles.createDirectories(file.getParent());
      DurableFiles.replace(file, each.getValue().asReadOnlyByteBuffer());
    }

    crashing.crashAt(call, first::kill);
    try {
      get(recoverStorage(crashing).close().onErrorComplete(e -> !first.alive()));
    } catch (IOException e) {
      assertThat(first.alive()).as("%s", e).isFalse();
    }
    boolean crashed = !first.alive();
    first.kill();
    if (seed != 0) {
      disk.losePower();
    }

    SimulatedProcess second = new SimulatedProcess(loop, "1", new RunSettings(loop, true));
    SimulatedFileSystem restarted = new SimulatedFileSystem(disk, second);
    DiskStorage storage = recoverStorage(restarted);
    if (kind.isEmpty()) {
      assertThat(storage.snapshot().orElseThrow().getData().toStringUtf8()).isEqualTo("state");
      assertLogAndClose(storage);
    } else {
      assertWholeAndClose(storage, kind);
    }
    disk.losePower();
    assertThat(formatVersion(restarted.getPath("/data"))).isEqualTo(5);
    return crashed;
  }

  @Test
  void aRefusedDirectoryOfFormat4IsNotMigrated() throws IOException {
    Path backup = unpack("backup", root).resolve("raft.backup");
    Path killed = unpack("storage-4", root).resolve("received");
    Path damagedSnapshot = root.resolve("file");
    Files.writeString(DurableFiles.list(damagedSnapshot.resolve("snap")).get(0), "stale");
    Path lostLog = root.resolve("none");
    Files.delete(DurableFiles.list(lostLog.resolve("log")).get(0));
    Map<Path, ByteString> before = contents(root);

    assertFails(DiskStorage.open(killed, id(2), ClusterId.of(7)))
        .hasMessageContaining("belongs to member 1 of cluster 7");
    assertFails(DiskStorage.open(killed, id(1), ClusterId.of(8)))
        .hasMessageContaining("belongs to member 1 of cluster 7");
    assertFails(openStorage(damagedSnapshot)).hasMessageContaining("is damaged");
    assertFails(openStorage(lostLog)).hasMessageContaining("missing");
    try (DirectoryLock running = DirectoryLock.tryAcquire(killed)) {
      assertFails(openStorage(running.directory())).hasMessageContaining("is in use");
    }
    assertFails(node(killed).build().start()).hasMessageContaining("belongs to a DiskStorage");
    for (ThrowingCallable tool :
        List.<ThrowingCallable>of(
            () -> RaftFiles.restore(backup, killed), () -> RaftFiles.skipCommand(killed, 0, 1))) {
      assertThatThrownBy(tool).hasMessageContaining("belongs to a DiskStorage");
    }
    assertThat(RaftFiles.verify(killed).membership().orElseThrow().members().voters())
        .containsExactly(id(1), id(2));
    List<Long> dumped = new ArrayList<>();
    RaftFiles.dump(killed, Set.of(), 1, 8, item -> dumped.add(item.index()));
    assertThat(dumped).containsExactly(7L, 8L);
    assertThatThrownBy(() -> RaftFiles.forceNewCluster(damagedSnapshot, ClusterId.of(7)))
        .hasMessageContaining("is damaged");

    assertThat(contents(root)).isEqualTo(before);
  }

  private static void assertWholeAndClose(DiskStorage storage, String kind) throws IOException {
    ClusterMembers members = ClusterMembers.EMPTY;
    if (kind.equals("none")) {
      assertThat(storage.snapshot()).isEmpty();
      for (Entry entry : storage.entries(1, 7, Long.MAX_VALUE)) {
        members = members.apply(ConfChanges.decode(entry));
      }
    } else {
      Snapshot snapshot = storage.snapshot().orElseThrow();
      String state =
          kind.equals("file")
              ? Files.readString(storage.snapshotStore().file(snapshot.getMetadata()))
              : snapshot.getData().toStringUtf8();
      assertThat(state).isEqualTo("state");
      assertThat(snapshot.getMetadata().getIndex()).isEqualTo(6);
      assertThat(storage.firstIndex()).isEqualTo(7);
      members = members.restore(snapshot.getMetadata());
    }
    assertThat(members.voters()).containsExactly(id(1), id(2));
    assertThat(members.learners()).containsExactly(id(4));
    assertThat(members.isRemoved(id(3))).isTrue();
    assertThat(members.urls(id(1))).contains(PeerUrls.of("http://a:2380"));
    assertThat(members.urls(id(2))).contains(PeerUrls.of("http://moved:2380"));
    assertThat(members.urls(id(4))).contains(PeerUrls.of("http://d:2380"));
    assertThat(storage.hardState())
        .isEqualTo(HardState.newBuilder().setTerm(2).setVote(2).setCommit(8).build());
    assertThat(storage.entries(7, storage.lastIndex() + 1, Long.MAX_VALUE))
        .extracting(entry -> entry.getTerm() + " " + entry.getData().toStringUtf8())
        .containsExactly("1 command 7", "2 command 8", "2 command 9");
    get(storage.close());
  }

  private static int formatVersion(Path directory) throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(directory.resolve("raft.identity"))).getInt(4);
  }

  private static DiskStorage recoverStorage(SimulatedFileSystem files) throws IOException {
    return DiskStorage.recover(
        files.getPath("/data"), id(1), ClusterId.of(7), Schedulers.immediate());
  }

  private static Mono<DiskStorage> openStorage(Path directory) {
    return DiskStorage.open(directory, id(1), ClusterId.of(7));
  }

  private static void assertLogAndClose(DiskStorage storage) {
    assertThat(storage.snapshot().orElseThrow().getMetadata().getIndex()).isEqualTo(2);
    assertThat(storage.confState().getVotersList()).containsExactly(1L);
    assertThat(storage.hardState().getCommit()).isEqualTo(3);
    assertThat(storage.entries(storage.firstIndex(), storage.lastIndex() + 1, 100))
        .extracting(entry -> entry.getData().toStringUtf8())
        .containsExactly("command 3");
    get(storage.close());
  }

  @Test
  @Tag("long")
  void restoresABackup() throws IOException {
    Path backup = unpack("backup", root).resolve("raft.backup");
    RaftFiles.restore(backup, root.resolve("new"));
    RaftNode<Long, Long, Sum> node = startNode(node(root.resolve("new")));

    assertThat(get(node.propose("first", 10L))).isEqualTo(10);
    assertThat(get(node.propose(1L))).isEqualTo(11);
  }

  static Stream<Arguments> messages() {
    Message request = ControlRequest.getDefaultInstance();
    Message response = ControlResponse.getDefaultInstance();
    Message admin = AdminRequestEnvelope.getDefaultInstance();
    Message report = AdminResponseEnvelope.getDefaultInstance();
    Message extension = HeartbeatExtension.getDefaultInstance();
    Message notice = Notice.getDefaultInstance();
    String member =
        "{id: 2 urls: 'http://b:1' voter: true promoting: true priority: 3 directory_id: 4"
            + " application_version: 5}";
    String ticket = "ticket {term: 6 config_index: 7 issued_nanos: -8}";
    String view =
        "{leader: 1 term: 2 commit_index: 3 members {id: 1 voter: true lag: 0 silent_nanos: 9 urls:"
            + " 'http://a:1'}}";
    return Stream.of(
        Arguments.of("hello", request, "hello " + member),
        Arguments.of(
            "join",
            request,
            "cluster_id: 1 operation {kind: JOIN members %s %s any_id: true}"
                .formatted(member, ticket)),
        Arguments.of(
            "replace",
            request,
            "cluster_id: 1 operation {members %s remove: [3, 4]}".formatted(member)),
        Arguments.of(
            "result-of", request, "cluster_id: 1 result_of {command_digest: 'd' request_id: 'a'}"),
        Arguments.of("cluster-status", request, "cluster_id: 1 cluster_status: true"),
        Arguments.of(
            "hello-response",
            response,
            "status: DONE cluster_id: 1 hello {member %s cluster_name: 'c' initial_members_hash: 2 backup_id: 3 founders %s removed: true has_leader: true peer_urls: 'http://a:1'}"
                .formatted(member, member)),
        Arguments.of(
            "operation-response",
            response,
            "status: PROPOSED message: 'm' leader_urls: 'http://a:1' %s catch_up: -1 cluster_id: 1 members {members %s removed: 3} use_id: 4"
                .formatted(ticket, member)),
        Arguments.of(
            "result-response", response, "result {kind: VALUE data: 'r' command_digest: 'd'}"),
        Arguments.of("status-response", response, "cluster_view " + view),
        Arguments.of("admin-list", admin, "request {kind: LIST local: true}"),
        Arguments.of(
            "admin-task",
            admin,
            "request {kind: BACKUP group: 0 cluster_id: 1 responder: 2 member: 3 urls: 'http://a:1'"
                + " selected: [5, 6]}"),
        Arguments.of(
            "admin-report",
            report,
            "response {responder: 1 host: true groups {group: 2 cluster_id: 3 member: 4 running: true ready: true commit_index: 5 applied_index: 6 members {members %s} view %s}}"
                .formatted(member, view)),
        Arguments.of(
            "admin-events",
            report,
            "response {more: true events: [{group_count: 1}, {chunk: 'c'}, {group: 2 snapshot {index:"
                + " 3 term: 4 checksum: 5}}]"
                + " error: 'e' reason: 'TIMEOUT' indeterminate: true}"),
        Arguments.of("offer", extension, "quiescent: true read_index: 1 applied_index: 2"),
        Arguments.of(
            "report",
            notice,
            "report {epoch: 1 election_nanos: 2 stopping: true short_of_space: true silent: [3, 4]"
                + " stalled_groups: -2 stopped_groups {from: 5 until: 7 groups: 6} clock_millis: 8}"),
        Arguments.of("call", notice, "quiescence: CALL"),
        Arguments.of("proposal-check", notice, "proposal_check {sent_nanos: -1}"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("messages")
  void readsTheControlProtocol(String name, Message type, String text) throws IOException {
    Message.Builder expected = type.toBuilder();
    TextFormat.merge(text, expected);

    assertThat(type.getParserForType().parseFrom(fixture("protocol").get(name)))
        .isEqualTo(expected.build());
  }

  @Test
  void everyFieldAndEnumValueKeepsItsNumberAndType() throws IOException {
    List<String> frozen = new ArrayList<>(lines("schema"));
    frozen.addAll(lines("schema-additions"));

    assertThat(schema())
        .as("append a new field to schema-additions.txt, and never change a line")
        .containsExactlyInAnyOrderElementsOf(frozen);
  }

  @Test
  void aNodeAndAHostRespondToFrozenRequests() throws IOException {
    startNode(node(unpack("node", root.resolve("node"))));
    startHost();
    Map<String, ByteString> requests = fixture("protocol");

    ControlResponse hello = ControlResponse.parseFrom(send(NODE_URL, requests.get("hello")));
    assertThat(hello.getHello().getClusterName()).isEqualTo("frozen");
    assertThat(
            AdminResponseEnvelope.parseFrom(send(url(1), requests.get("admin-list")))
                .getResponse()
                .getGroupsCount())
        .isEqualTo(2);
  }

  // ---- what a later version may write

  @ParameterizedTest
  @CsvSource({
    "node, raft.identity, 4",
    "node, .seg, 2",
    "node, manifest, 1",
    "backup, raft.backup, 3"
  })
  void aNodeRefusesANewerFileAndChangesNothing(String fixture, String name, int supported)
      throws IOException {
    raiseVersion(unpack(fixture, root), name);
    Map<Path, ByteString> before = contents(root);

    assertFails(node(root).build().start())
        .hasMessageEndingWith(
            "another version of Raftwire: format version %d (expected: %d)",
            supported + 1, supported);
    assertThat(contents(root)).isEqualTo(before);
  }

  @Test
  void aLogThatBeginsAtAMarkHasAFormatThatEarlierReleasesRefuse() throws IOException {
    try (var cluster = new TestCluster<>(Sum::new, Codec.LONG, Codec.LONG).start(1)) {
      get(cluster.node(1).propose(1L));
      assertThat(formatOf(cluster.directory(1))).isEqualTo(6);
    }

    RaftNode<Long, Long, Sum> older = node(unpack("node", root)).build();
    get(older.start().then(older.propose(1L)).then(older.stop()));
    assertThat(formatOf(root)).isEqualTo(4);
  }

  private static int formatOf(Path directory) throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(directory.resolve("raft.identity"))).getInt(4);
  }

  @Test
  void aDiskStorageRefusesANewerFormatAndChangesNothing() throws IOException {
    raiseVersion(unpack("storage-file", root), "raft.identity");
    Map<Path, ByteString> before = contents(root);

    assertFails(openStorage(root)).hasMessageEndingWith("format version 6 (expected: 5)");
    assertThat(contents(root)).isEqualTo(before);
  }

  @Test
  void aNewerCheckpointStopsOnlyItsGroup() throws IOException {
    raiseVersion(unpack("host", directory(1)), ".checkpoint");
    Map<Path, ByteString> before = contents(directory(1).resolve("snapshots"));
    machines = group -> Sum.of(group == 1 ? Sum.Kind.DURABLE : Sum.Kind.MEMORY);
    launch(1);

    assertFails(host(1).startGroup(1)).hasMessageEndingWith("format version 2 (expected: 1)");
    assertThat(read(1, 0)).isEqualTo(30);
    assertThat(contents(directory(1).resolve("snapshots"))).isEqualTo(before);
  }

  @Test
  void aNewerCommandStopsTheNodeAndStaysInTheLog() throws IOException {
    ByteString newer = ByteString.copyFrom(new byte[] {13, 1, 2, 3});
    long index = commit(unpack("node", root), Entry.newBuilder().setData(newer));
    RaftNode<Long, Long, Sum> node = node(root).build();

    assertFails(node.start().then(node.onTermination()))
        .hasMessageContainingAll("entry " + index, "format version 13 (expected: 8 to 12)");
    get(node.kill());
    DataDirectory data = DataDirectory.open(root, 4096, 0);
    assertThat(data.log().group(0).entries(index, index + 1, 100).get(0).getData())
        .isEqualTo(newer);
    data.close(true);
  }

  @Test
  void unknownFieldsOfAMemberAreIgnoredAndAnUnknownChangeIsRefused() throws IOException {
    MemberRecord.Builder member =
        MemberRecord.newBuilder()
            .setUrls("http://x:1")
            .setApplicationVersion(9)
            .setUnknownFields(LATER_FIELD);
    ConfChange.Builder change = ConfChange.newBuilder().setContext(member.build().toByteString());
    ByteString unknown =
        change.setNodeId(5).build().toByteString().concat(ByteString.fromHex("1009"));
    ByteString known =
        change.setNodeId(4).setType(ConfChangeType.ConfChangeAddLearnerNode).build().toByteString();
    unpack("node", root);
    for (ByteString data : List.of(unknown, known)) {
      commit(root, Entry.newBuilder().setType(EntryType.EntryConfChange).setData(data));
    }

    Members members = startNode(node(root)).status().members();
    assertThat(members.all()).containsOnlyKeys(id(1), id(2), id(4));
    assertThat(members.all().get(id(4)).applicationVersion()).isEqualTo(9);
  }

  @Test
  void unknownFieldsAndOutcomesInASnapshotHeaderDoNoHarm() throws Exception {
    DataDirectory data = DataDirectory.open(unpack("node", root), 4096, 0);
    SnapshotDirectory snapshots = data.snapshots(0);
    long index = snapshots.indexes().get(0);
    SnapshotHeader.Builder header = SnapshotHeader.parseFrom(snapshots.header(index)).toBuilder();
    header.setUnknownFields(LATER_FIELD).getRequestsBuilder(0).setKindValue(99);
    byte[] state = Files.readAllBytes(snapshots.data(index));
    snapshots.deleteBefore(index + 1);
    snapshots.save(index, header.build().toByteString(), file -> Files.write(file, state));
    data.close(true);

    RaftNode<Long, Long, Sum> node = startNode(node(root));
    assertFails(node.propose("first", 10L), RequestException.Reason.RESULT_UNAVAILABLE);
    get(node.snapshot());
    assertThat(get(node.read(Sum::value))).isEqualTo(36);
  }

  @Test
  void unknownRequestsAreRefused() throws IOException {
    RaftNode<Long, Long, Sum> node = startNode(node(unpack("node", root.resolve("node"))));
    startHost();
    Members before = node.status().members();
    long cluster =
        control(ControlRequest.parseFrom(fixture("protocol").get("hello")).toBuilder())
            .getClusterId();
    ControlRequest.Builder request =
        ControlRequest.newBuilder().setClusterId(cluster).setUnknownFields(LATER_FIELD);

    assertThat(control(request).getStatus()).isEqualTo(ControlResponse.Status.REJECTED);
    assertThat(control(request.setClusterStatus(true)).getClusterView().getLeader()).isEqualTo(1);

    // As the default kind, with a ticket, this would remove member 2.
    request.getOperationBuilder().addRemove(2).addRemove(3);
    request.getOperationBuilder().setTicket(control(request).getTicket()).setKindValue(99);
    assertThat(control(request).getStatus()).isEqualTo(ControlResponse.Status.REJECTED);
    assertThat(control(request).getMessage())
        .isEqualTo("an unknown operation: 99 (expected: 0 to 8)");

    AdminRequestEnvelope.Builder admin = AdminRequestEnvelope.newBuilder();
    admin.getRequestBuilder().setKindValue(99);
    ByteString newer = request.setVersion(2).build().toByteString();
    for (String url : List.of(NODE_URL, url(1))) {
      assertThat(
              AdminResponseEnvelope.parseFrom(send(url, admin.build().toByteString()))
                  .getResponse()
                  .getError())
          .contains("an unknown admin request: 99 (expected: one that this version");
      assertThatThrownBy(() -> send(url, newer))
          .hasMessageContaining("protocol version 2 (expected: 1)");
    }
    get(node.readIndex());
    assertThat(node.status().members()).isEqualTo(before);
  }

  @Test
  void anUnknownStatusFailsAnOperationAsIndeterminate() {
    settings = LONG_TIMEOUTS;
    start(1);
    responses =
        response ->
            response.map(
                bytes ->
                    bytes.concat(
                        ControlResponse.newBuilder().setStatusValue(9).build().toByteString()));

    RaftHost<Long, Long, Sum> joiner = builder(2).build();

    RequestException failure =
        assertFails(joiner.start().then(joiner.onTermination()), RequestException.Reason.REJECTED);
    assertThat(failure.isIndeterminate()).isTrue();
    assertThat(failure).hasMessageContaining("unknown status 9 (expected: 0 to 3)");
  }

  @Test
  void aResponseWithAnUnknownSignalDoesNotReachRaft() throws IOException {
    RaftNode<Long, Long, Sum> node = startNode(node(unpack("node", root)));
    ClusterId cluster =
        ClusterId.of(
            ControlResponse.parseFrom(send(NODE_URL, fixture("protocol").get("hello")))
                .getClusterId());
    RaftTransport learner =
        network.create(
            new TransportFactory.Context(
                id(2),
                cluster,
                PeerUrls.of("http://member-2:2380"),
                SnapshotStore.refusing(),
                TransportRecorder.noop(),
                1 << 20,
                null,
                null));
    get(learner.start());
    learner.addPeer(id(1), PeerUrls.of(NODE_URL));
    await(() -> learner.peer(id(1)).activeSince().isPresent());
    var response =
        io.raftwire.raftpb.Message.newBuilder()
            .setType(MessageType.MsgHeartbeatResp)
            .setFrom(2)
            .setTo(1);

    // Raft would adopt the term of either message.
    learner.offer(
        PeerMessages.of(id(2), id(1), Notice.newBuilder().setQuiescenceValue(99))
            .setTerm(1000)
            .build());
    learner.offer(response.setTerm(100).build());

    assertThat(get(node.statuses().map(NodeStatus::term).filter(term -> term >= 100).next()))
        .isLessThan(1000);
    get(learner.stop());
  }

  private RaftNodeBuilder<Long, Long, Sum> node(Path directory) {
    return RaftNode.builder(id(1), new Sum(), Codec.LONG, Codec.LONG)
        .directory(directory)
        .initialMembers("1=" + NODE_URL)
        .clusterName("frozen")
        .priority(3)
        .applicationVersion(7)
        .electionTimeout(Duration.ofHours(1))
        .requestTimeout(Duration.ofSeconds(30))
        .transport(network);
  }

  private RaftNode<Long, Long, Sum> startNode(RaftNodeBuilder<Long, Long, Sum> builder) {
    RaftNode<Long, Long, Sum> node = builder.build();
    nodes.add(node);
    get(node.start().then(node.readIndex()));
    return node;
  }

  private void startHost() throws IOException {
    unpack("host", directory(1));
    settings = LONG_TIMEOUTS.andThen(builder -> builder.applicationVersion(7));
    machines = group -> Sum.of(group == 1 ? Sum.Kind.DURABLE : Sum.Kind.MEMORY);
    launch(1);
    awaitReady(1);
  }

  private ControlResponse control(ControlRequest.Builder request) throws IOException {
    return ControlResponse.parseFrom(send(NODE_URL, request.build().toByteString()));
  }

  private ByteString send(String url, ByteString request) {
    return get(network.request(PeerUrls.parse(url).urls().get(0), request).single());
  }

  /** Appends a committed entry to a node's log, and returns its index. */
  private static long commit(Path directory, Entry.Builder entry) throws IOException {
    DataDirectory data = DataDirectory.open(directory, 4096, 0);
    GroupLog log = data.log().group(0);
    long index = log.lastIndex() + 1;
    log.append(
        List.of(entry.setIndex(index).setTerm(log.hardState().getTerm()).build()),
        log.hardState().toBuilder().setCommit(index).build());
    data.close(true);
    return index;
  }

  /** Gives the last file with a suffix the next format version, and a valid checksum. */
  private static void raiseVersion(Path directory, String suffix) throws IOException {
    Path file =
        contents(directory).keySet().stream()
            .filter(path -> path.toString().endsWith(suffix))
            .reduce((first, second) -> second)
            .orElseThrow();
    byte[] bytes = Files.readAllBytes(file);
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    int end = suffix.equals(".seg") ? 28 : 12 + buffer.getInt(8);
    buffer.putInt(4, buffer.getInt(4) + 1);
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, end);
    buffer.putInt(end, (int) crc.getValue());
    Files.write(file, bytes);
  }

  static Map<Path, ByteString> contents(Path directory) throws IOException {
    Map<Path, ByteString> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        // These two files hold no data.
        if (!file.toString().endsWith(".lock") && !file.toString().endsWith(".ballast")) {
          contents.put(file, ByteString.copyFrom(Files.readAllBytes(file)));
        }
      }
    }
    return contents;
  }

  static Path unpack(String name, Path directory) throws IOException {
    for (Map.Entry<String, ByteString> each : fixture(name).entrySet()) {
      Path file = directory.resolve(each.getKey());
      Files.createDirectories(file.getParent());
      Files.write(file, each.getValue().toByteArray());
    }
    return directory;
  }

  private static Map<String, ByteString> fixture(String name) throws IOException {
    Map<String, ByteString> items = new TreeMap<>();
    String item = "";
    for (String line : lines(name)) {
      if (line.endsWith(":")) {
        item = line.substring(0, line.length() - 1);
        items.put(item, ByteString.EMPTY);
      } else {
        items.merge(
            item, ByteString.copyFrom(HexFormat.of().parseHex(line.strip())), ByteString::concat);
      }
    }
    return items;
  }

  private static List<String> lines(String name) throws IOException {
    try (InputStream in =
        FrozenFormatsTest.class.getResourceAsStream("/formats/0.1.0/" + name + ".txt")) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    }
  }

  /** Returns a line for each field and enum value. */
  static List<String> schema() {
    List<String> lines = new ArrayList<>();
    for (FileDescriptor file : List.of(NodeProto.getDescriptor(), AdminProto.getDescriptor())) {
      describe(file.getMessageTypes(), file.getEnumTypes(), lines);
    }
    return lines;
  }

  private static void describe(
      List<Descriptor> messages, List<EnumDescriptor> enums, List<String> lines) {
    for (EnumDescriptor type : enums) {
      type.getValues().forEach(value -> lines.add(value.getFullName() + " = " + value.getNumber()));
    }
    for (Descriptor type : messages) {
      for (FieldDescriptor field : type.getFields()) {
        lines.add(
            "%s = %s %s%s"
                .formatted(
                    field.getFullName(),
                    field.getNumber(),
                    field.isRepeated() ? "repeated " : "",
                    field.getType()));
      }
      describe(type.getNestedTypes(), type.getEnumTypes(), lines);
    }
  }
}
