// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.all;
import static io.raftwire.raft.storage.Fixtures.contents;
import static io.raftwire.raft.storage.Fixtures.copy;
import static io.raftwire.raft.storage.Fixtures.entries;
import static io.raftwire.raft.storage.Fixtures.flip;
import static io.raftwire.raft.storage.Fixtures.hardState;
import static io.raftwire.raft.storage.Fixtures.segments;
import static io.raftwire.raft.storage.Fixtures.snapshot;
import static io.raftwire.raft.storage.Fixtures.zero;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.raft.Ready;
import io.raftwire.raft.storage.directory.DataDirectory;
import io.raftwire.raft.storage.identity.Owner;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

class DiskStorageTest {

  private static final MemberId MEMBER = MemberId.of(1);
  private static final ClusterId CLUSTER = ClusterId.of(2);
  private static final ConfState VOTERS = ConfState.newBuilder().addVoters(1).build();
  private static final ByteString STATE = ByteString.copyFromUtf8("state");

  @TempDir private Path directory;
  @TempDir private Path other;
  private DiskStorage storage;

  /** Subscribes on a thread that BlockHound watches. */
  private static <T> T await(Mono<T> mono) {
    return mono.subscribeOn(Schedulers.parallel()).block();
  }

  private Mono<Void> save(Snapshot snapshot, List<Entry> entries, HardState state) {
    return storage.save(
        new Ready(null, state, List.of(), entries, snapshot, List.of(), List.of(), true, null));
  }

  @BeforeEach
  void saveTenEntries() {
    storage = await(DiskStorage.open(directory, MEMBER, CLUSTER));
    await(save(null, entries(1, 10, 1, 100), hardState(1, 8)));
  }

  @AfterEach
  void close() {
    await(storage.close());
  }

  private void reopen(Path path) {
    storage = await(storage.close().then(DiskStorage.open(path, MEMBER, CLUSTER)));
  }

  /** Continues with the files as a killed process would leave them. */
  private void crash() throws IOException {
    copy(directory, other);
    reopen(other);
  }

  private static void assertRefused(Path path, MemberId member, ClusterId cluster, String reason)
      throws IOException {
    Map<String, String> before = contents(path);
    StepVerifier.create(DiskStorage.open(path, member, cluster))
        .verifyErrorSatisfies(
            e ->
                assertThat(e)
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(path.toString(), reason));
    assertThat(contents(path)).isEqualTo(before);
  }

  @Test
  void replacedEntriesSurviveACrashAndAreReadWithoutBlocking() throws IOException {
    await(save(null, entries(9, 1, 2, 5), hardState(2, 8)));
    crash();
    assertThat(await(Mono.fromCallable(() -> all(storage))))
        .hasSize(9)
        .containsSequence(entries(1, 8, 1, 100))
        .containsSequence(entries(9, 1, 2, 5));
    assertThat(storage.hardState()).isEqualTo(hardState(2, 8));
    assertThat(storage.snapshot()).isEmpty();
  }

  @Test
  void aRestartContinuesAfterTheSnapshot() throws IOException {
    await(
        storage.createSnapshot(7, VOTERS, STATE).then(storage.compact(4)).then(storage.compact(2)));
    assertThat(storage.firstIndex()).isEqualTo(5);
    crash();
    assertThat(all(storage)).isEqualTo(entries(8, 3, 1, 100));
    assertThat(storage.snapshot().orElseThrow().getData()).isEqualTo(STATE);
    assertThat(storage.confState()).isEqualTo(VOTERS);
  }

  @Test
  void theLeadersSnapshotReplacesTheLog() throws IOException {
    Snapshot received = snapshot(20, 3).toBuilder().setData(STATE).build();
    await(save(received, entries(21, 2, 3, 5), hardState(3, 21)));
    crash();
    assertThat(storage.snapshot()).contains(received);
    assertThat(all(storage)).isEqualTo(entries(21, 2, 3, 5));
    assertThat(storage.hardState()).isEqualTo(hardState(3, 21));
  }

  @Test
  @Tag("long")
  void snapshotsOf50MegabytesReplaceEachOther() throws IOException {
    ByteString large = ByteString.copyFrom(new byte[50_000_000]);
    for (int index = 11; index <= 14; index++) {
      await(save(null, entries(index, 1, 1, 5), hardState(1, index)));
      await(storage.createSnapshot(index, VOTERS, large));
    }
    assertThat(segments(directory).stream().mapToLong(file -> file.toFile().length()).sum())
        .isLessThan(60_000_000);
    crash();
    assertThat(storage.snapshot().orElseThrow().getData()).isEqualTo(large);
  }

  @Test
  void aTornTailIsErased() throws IOException {
    await(save(null, entries(11, 1, 1, 20_000), hardState(1, 10)));
    copy(directory, other);
    zero(segments(other).get(0), 8192, 32_768);
    reopen(other);
    assertThat(all(storage)).isEqualTo(entries(1, 10, 1, 100));
    await(save(null, entries(11, 1, 2, 5), null));
    reopen(other);
    assertThat(storage.term(11)).isEqualTo(2);
  }

  @Test
  void aDamagedDirectoryIsRefusedAndUnchanged() throws IOException {
    copy(directory, other);
    flip(segments(other).get(0), 500, 1);
    assertRefused(other, MEMBER, CLUSTER, "is damaged");
  }

  @Test
  void aForeignDirectoryIsRefusedAndUnchanged() throws IOException {
    Files.createFile(other.resolve("0.wal"));
    assertRefused(other, MEMBER, CLUSTER, "contains 0.wal");
    Fixtures.openDirectory(other, 1024, 0).close(true);
    assertRefused(other, MEMBER, CLUSTER, "belongs to a RaftHost");
    copy(directory, other);
    assertRefused(other, MemberId.of(3), CLUSTER, "belongs to member 1 of cluster 2");
    assertRefused(other, MEMBER, ClusterId.of(3), "(expected: member 1 of cluster 3)");
    assertRefused(directory, MEMBER, CLUSTER, "is in use");
  }

  @Test
  void aNodeRefusesTheDirectory() throws IOException {
    close();
    DataDirectory data = DataDirectory.open(directory, 1024, 0);
    assertThatThrownBy(() -> data.checkOwner(Owner.Kind.NODE, MEMBER))
        .hasMessageContaining("belongs to the DiskStorage of member 1");
    data.close(true);
  }

  @Test
  void aCallThatWouldLoseDataIsRefused() {
    StepVerifier.create(storage.compact(1))
        .verifyErrorMessage("index: 1 (expected: at most 0, the index of the latest snapshot)");
    StepVerifier.create(storage.createSnapshot(9, VOTERS, STATE))
        .verifyErrorMessage("index: 9 (expected: at most 8, the commit index)");
    StepVerifier.create(storage.createSnapshot(8, ConfState.getDefaultInstance(), STATE))
        .verifyError(IllegalArgumentException.class);
    StepVerifier.create(storage.close().then(save(null, entries(11, 1, 1, 5), null)))
        .verifyError(IOException.class);
    reopen(directory);
    assertThat(all(storage)).hasSize(10);
  }
}
