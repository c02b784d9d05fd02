// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.raft.node.spi.DirectoryLock.Ownership;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A directory that its application has locked. */
class CallersLockTest {

  private static final Owner OWNER = new Owner(Owner.Kind.HOST, MemberId.of(1), ClusterId.of(2), 3);

  @TempDir private Path path;

  @Test
  void outlastsTheDirectoryAndAdmitsOneAtATime() throws IOException {
    try (DirectoryLock lock = DirectoryLock.tryAcquire(path)) {
      assertThat(lock.owner()).isEmpty();
      DataDirectory directory = DataDirectory.open(path, lock.borrow(), 1024, 0);
      directory.claim(OWNER);
      assertThatIOException()
          .isThrownBy(() -> DataDirectory.open(path, lock.borrow(), 1024, 0))
          .withMessageContaining("is in use");
      directory.close(true);

      assertThat(lock.owner().orElseThrow())
          .isEqualTo(new Ownership(OWNER.id(), OWNER.cluster(), OWNER.directoryId()));
      assertThat(DirectoryLock.tryAcquire(path)).isNull();
      DataDirectory.open(path, lock.borrow(), 1024, 0).close(true);
    }
  }

  @Test
  void anImportCanBeRepeatedButNotForAnotherMember() throws IOException {
    Path data = Files.writeString(path.resolve("foreign"), "state");
    Snapshot snapshot =
        Snapshot.newBuilder()
            .setMetadata(SnapshotMetadata.newBuilder().setIndex(5).setTerm(2))
            .build();
    List<Entry> entries = List.of(Entry.newBuilder().setIndex(6).setTerm(3).build());
    HardState state = HardState.newBuilder().setTerm(3).setVote(2).setCommit(5).build();
    Ownership owner = new Ownership(MemberId.of(1), ClusterId.of(9), 7);
    try (DirectoryLock lock = DirectoryLock.tryAcquire(path)) {
      lock.importLog(owner, snapshot, data, entries, state);
      lock.importLog(new Ownership(owner.id(), owner.cluster(), 8), snapshot, data, entries, state);
      Ownership other = new Ownership(MemberId.of(2), owner.cluster(), 7);
      assertThatIOException()
          .isThrownBy(() -> lock.importLog(other, null, data, List.of(), state))
          .withMessageContaining("has the log of member 1");
      assertThat(lock.owner()).contains(owner);
    }

    DataDirectory directory = DataDirectory.open(path, 1024, 0);
    GroupLog log = directory.log().group(DataDirectory.DEFAULT_GROUP);
    assertThat(log.entries(6, 7, Long.MAX_VALUE)).isEqualTo(entries);
    assertThat(log.index().state().hardState()).isEqualTo(state);
    assertThat(directory.snapshots(DataDirectory.DEFAULT_GROUP).data(5)).hasContent("state");
    directory.close(true);
  }

  @Test
  void closedLockIsRefusedAndDoesNotReleaseItsSuccessor() throws IOException {
    DirectoryLock first = DirectoryLock.tryAcquire(path);
    first.close();
    DataDirectory second = DataDirectory.open(path, 1024, 0);
    first.close();

    assertThat(DirectoryLock.tryAcquire(path)).isNull();
    assertThatIOException()
        .isThrownBy(() -> DataDirectory.open(path, first.borrow(), 1024, 0))
        .withMessageContaining("is closed");
    second.close(true);
  }
}
