// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin;

import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.entry;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.learner;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.put;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.remove;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.voter;
import static io.raftwire.raft.storage.internal.directory.DataDirectory.CATALOG_GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.raft.admin.Inspection.Item;
import io.raftwire.raft.admin.Inspection.StoredReplica;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.snapshot.BackupFile;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.scheduler.Schedulers;

class RaftFilesTest {

  private static final ClusterId CLUSTER = ClusterId.of(7);

  @TempDir Path directory;
  @TempDir Path elsewhere;

  @Test
  void aDumpDescribesEachKindOfEntry() throws IOException {
    store(
        Owner.Kind.NODE,
        List.of(0L),
        entry(put(learner(2))),
        entry(remove(2)),
        joint(MemberChanges.enterJoint(List.of(voter(3), learner(4)))),
        joint(MemberChanges.LEAVE_JOINT),
        normal(ByteString.EMPTY),
        normal(ByteString.copyFromUtf8("?")),
        normal(Timestamps.add(1000, ByteString.EMPTY)),
        normal(Timestamps.reset(2000)),
        normal(Timestamps.add(3000, command(1, "").concat(command(2, "id")))));

    long last = Positions.of(9);
    assertThat(dump(directory, Set.of(), 0, 99))
        .extracting(Item::type, Item::detail)
        .containsExactly(
            tuple("configuration", "AddLearnerNode 2 http://m2:1"),
            tuple("configuration", "RemoveNode 2"),
            tuple("configuration", "EnterJoint AddNode 3 AddLearnerNode 4"),
            tuple("configuration", "LeaveJoint"),
            tuple("empty", ""),
            tuple("unknown", ""),
            tuple("deadline", "1970-01-01T00:00:01Z"),
            tuple("time reset", "1970-01-01T00:00:02Z"),
            tuple("command", "position " + (last - 1) + ", session a, sequence 1"),
            tuple("command", "position " + last + ", session a, sequence 2, request id id"));
  }

  @Test
  void aDumpMarksTheCommittedEntriesAndOmitsTheCatalogUnlessItIsNamed() throws IOException {
    store(Owner.Kind.HOST, List.of(CATALOG_GROUP, 5L), entry(put(voter(1))), entry(remove(2)));

    assertThat(dump(directory, Set.of(), 0, 99))
        .extracting(Item::group, Item::index, Item::committed)
        .containsExactly(tuple(5L, 1L, true), tuple(5L, 2L, false));
    assertThat(dump(directory, Set.of(CATALOG_GROUP), 2, 2))
        .extracting(Item::group, Item::index)
        .containsExactly(tuple(CATALOG_GROUP, 2L));
  }

  @ParameterizedTest
  @CsvSource({"5, 10, 10, true", "5, 11, 99, false", "5, 0, 9, false", "6, 10, 10, false"})
  void aDumpOfABackupListsTheFilesOfTheSelectedSnapshots(
      long group, long from, long to, boolean listed) throws Exception {
    assertThat(dump(backup(), Set.of(group), from, to))
        .extracting(Item::detail)
        .isEqualTo(listed ? List.of("header, 0 bytes", "data/", "data/state, 3 bytes") : List.of());
  }

  @Test
  void theGroupsOfABackupHaveASnapshotAndNoEntries() throws Exception {
    assertThat(RaftFiles.inspect(backup()).groups())
        .hasSize(2)
        .startsWith(
            new StoredReplica(
                5,
                ClusterId.of(0),
                MemberId.of(0),
                2,
                11,
                10,
                10,
                2,
                List.of(10L),
                Members.NONE,
                List.of()));
  }

  @Test
  void aHostIsDescribedWithItsOwnIdAndItsCatalogApartFromItsGroups() throws IOException {
    store(Owner.Kind.HOST, List.of(CATALOG_GROUP, 5L));

    Inspection found = RaftFiles.inspect(directory);
    assertThat(found.owner()).contains(MemberId.of(9));
    assertThat(found.catalog().map(StoredReplica::group)).contains(CATALOG_GROUP);
    assertThat(found.groups()).extracting(StoredReplica::group).containsExactly(5L);
  }

  @Test
  void aNodeIsDescribedWithTheIdOfItsReplicaAndAPendingForce() throws IOException {
    store(Owner.Kind.NODE, List.of(0L), entry(put(voter(1))));

    Inspection found = RaftFiles.inspect(directory);
    assertThat(found.owner()).contains(MemberId.of(1));
    assertThat(found.catalog()).isEmpty();
    assertThat(found.forcePending()).isFalse();

    RaftFiles.forceNewCluster(directory, CLUSTER);
    assertThat(RaftFiles.inspect(directory).forcePending()).isTrue();
  }

  @Test
  void onlyAVerificationFindsTheDamageOfASnapshot() throws Exception {
    store(Owner.Kind.NODE, List.of(0L));
    DataDirectory data = DataDirectory.open(directory, 1 << 16, 0);
    data.snapshots(0).save(3, ByteString.EMPTY, target -> Files.writeString(target, "abc"));
    Path state = data.snapshots(0).data(3);
    data.close(true);
    assertThat(RaftFiles.verify(directory).groups().get(0).snapshots()).containsExactly(3L);

    Files.writeString(state, "abd");

    assertThat(RaftFiles.inspect(directory).groups()).hasSize(1);
    assertThatIOException().isThrownBy(() -> RaftFiles.verify(directory));
  }

  @ParameterizedTest
  @ValueSource(strings = {"inspect", "force", "skip"})
  void aDirectoryWithOtherFilesIsRefusedAndStaysAsItIs(String operation) throws IOException {
    Path notes = Files.createFile(directory.resolve("notes"));

    assertThatIOException()
        .isThrownBy(
            () -> {
              switch (operation) {
                case "inspect" -> RaftFiles.inspect(directory);
                case "force" -> RaftFiles.forceNewCluster(directory, CLUSTER);
                default -> RaftFiles.skipCommand(directory, 0, 1);
              }
            })
        .withMessageContaining("is not a data directory");
    assertThat(directory.toFile().listFiles()).containsExactly(notes.toFile());
  }

  @Test
  void aSkipIsRefusedIfTheStateMachineHasNotFailed() throws IOException {
    store(Owner.Kind.NODE, List.of(0L), normal(command(1, "")));

    assertThatIOException()
        .isThrownBy(() -> RaftFiles.skipCommand(directory, 0, Positions.of(1)))
        .withMessageContaining("has failed at no command");
  }

  @Test
  void aRestoreCopiesASmallBackupIntoAnExistingDirectory() throws Exception {
    Path backup = backup();

    Path mistyped = Path.of(directory + " ");
    assertThatIOException()
        .isThrownBy(() -> RaftFiles.restore(backup, mistyped))
        .withMessageContaining("white space");
    assertThat(mistyped).doesNotExist();
    RaftFiles.restore(backup, directory);
    Files.delete(backup);

    assertThat(RaftFiles.verify(directory).restorePending()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft.backup", "raft.backup.tmp"})
  void aRestoreDoesNotDeleteItsSource(String name) throws Exception {
    Path backup = Files.move(backup(), directory.resolve(name));

    assertThatIOException()
        .isThrownBy(() -> RaftFiles.restore(backup, directory))
        .withMessageContaining("expected: another file");

    assertThat(backup).isNotEmptyFile();
  }

  /** Stores replicas of member 1 for owner 9, of whose entries the first one is committed. */
  private void store(Owner.Kind kind, List<Long> groups, Entry.Builder... entries)
      throws IOException {
    List<Entry> numbered = new ArrayList<>();
    for (Entry.Builder entry : entries) {
      numbered.add(entry.setTerm(1).setIndex(numbered.size() + 1).build());
    }
    DataDirectory data = DataDirectory.open(directory, 1 << 16, 0);
    data.claim(new Owner(kind, MemberId.of(9), ClusterId.of(0), 1));
    for (long group : groups) {
      GroupLog log = data.log().group(group);
      log.writeIdentity(new Identity(MemberId.of(1), CLUSTER, 1, ByteString.EMPTY));
      log.append(
          numbered,
          HardState.newBuilder().setTerm(1).setCommit(Math.min(1, entries.length)).build());
    }
    data.log().sync();
    data.close(true);
  }

  /** Returns a backup of group 5 at index 10, and of group 6 at index 20. */
  private Path backup() throws Exception {
    Path file = elsewhere.resolve("backup");
    SnapshotDirectory snapshots = SnapshotDirectory.open(elsewhere.resolve("snapshots"));
    try (BackupFile.Writer writer = new BackupFile.Writer(file, 1, 2)) {
      for (long group = 5, index = 10; group <= 6; group++, index += 10) {
        snapshots.save(
            index,
            ByteString.EMPTY,
            target -> Files.writeString(Files.createDirectory(target).resolve("state"), "abc"));
        for (ByteBuf chunk :
            snapshots
                .read(index, SnapshotDirectory.Encoding.ARCHIVE, Schedulers.immediate())
                .toIterable()) {
          writer.write(chunk.nioBuffer());
          chunk.release();
        }
        writer.endGroup(group, index, 2, 1);
      }
      writer.commit(false);
    }
    return file;
  }

  private static List<Item> dump(Path path, Set<Long> groups, long from, long to)
      throws IOException {
    List<Item> items = new ArrayList<>();
    RaftFiles.dump(path, groups, from, to, items::add);
    return items;
  }

  private static ByteString command(long sequence, String requestId) {
    ByteString id = ByteString.copyFromUtf8(requestId);
    return new SessionCommand(10, sequence, 1, 1, 1, id, 0, null, ByteString.EMPTY).encode();
  }

  private static Entry.Builder normal(ByteString data) {
    return Entry.newBuilder().setData(data);
  }

  private static Entry.Builder joint(ConfChangeV2 change) {
    return normal(change.toByteString()).setType(EntryType.EntryConfChangeV2);
  }
}
