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
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.raftwire.ClusterId;
import io.raftwire.DirectorySnapshotStore.Writer;
import io.raftwire.MemberId;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.Ready;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

@Timeout(120)
class DiskStorageTest {

  private static final MemberId MEMBER = MemberId.of(1);
  private static final ClusterId CLUSTER = ClusterId.of(2);
  private static final ConfState VOTERS = ConfState.newBuilder().addVoters(1).build();
  private static final ByteString STATE = ByteString.copyFromUtf8("state");

  @TempDir private Path directory;
  @TempDir private Path other;
  private final Gate gate = new Gate();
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
    gate.open();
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
    await(storage.createSnapshot(new Checkpoint(metadata(7, 1), max -> Mono.just(4L)), STATE));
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
      await(storage.createSnapshot(at(index), large));
    }
    assertThat(segments(directory)).hasSize(1);
    assertThat(snapshotFiles(directory)).hasSize(1);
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
  void aDirectoryWithAnEntryOrAVoteIsRefusedForOtherIds() throws IOException {
    reopen(other);
    assertRefused(directory, MEMBER, ClusterId.of(3), "with which the cluster was founded");

    // Without a vote in term 4, the member may still have voted in term 3.
    for (HardState state :
        List.of(
            HardState.newBuilder().setTerm(3).setVote(2).build(),
            HardState.newBuilder().setTerm(4).build())) {
      await(save(null, List.of(), state));
      assertRefused(other, MEMBER, ClusterId.of(3), "with which the cluster was founded");
      assertRefused(other, MemberId.of(3), CLUSTER, "belongs to member 1 of cluster 2");
    }
    await(
        save(
            Fixtures.snapshot(5, 2),
            List.of(),
            HardState.newBuilder().setTerm(4).setVote(-1).build()));
    assertRefused(other, MEMBER, ClusterId.of(3), "with which the cluster was founded");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 3})
  void aDirectoryWithoutAnEntryOrAVoteAcceptsCorrectedIds(long member) throws IOException {
    reopen(other);
    assertRefused(other, MemberId.of(member), ClusterId.of(3), "is in use");
    close();

    storage = await(DiskStorage.open(other, MemberId.of(member), ClusterId.of(3)));
    await(save(null, entries(1, 1, 1, 5), hardState(1, 0)));
    close();
    assertRefused(other, MEMBER, CLUSTER, "belongs to member " + member + " of cluster 3");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 3})
  void theVoteOfAMemberThatStartedEmptyIsStoredAndCountsAsNoVote(long term) throws IOException {
    HardState startedEmpty = HardState.newBuilder().setTerm(term).setVote(-1).build();
    reopen(other);
    await(save(null, List.of(), startedEmpty));
    copy(other, directory);
    reopen(directory);

    assertThat(storage.hardState().getVote()).isEqualTo(-1);
    assertThat(storage.hardState().getTerm()).isEqualTo(term);
    assertThat(storage.lastIndex()).isZero();

    // The term would depose the leader of the right cluster.
    storage = await(storage.close().then(DiskStorage.open(other, MEMBER, ClusterId.of(3))));
    assertThat(storage.hardState()).isEqualTo(HardState.getDefaultInstance());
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
    StepVerifier.create(storage.createSnapshot(at(11), STATE))
        .verifyError(IllegalArgumentException.class);
    StepVerifier.create(storage.close().then(save(null, entries(11, 1, 1, 5), null)))
        .verifyError(IOException.class);
    reopen(directory);
    assertThat(all(storage)).hasSize(10);
  }

  @Test
  void aSnapshotInAFileReplacesTheFormerOneAndSurvivesACrash() throws IOException {
    await(storage.createSnapshot(at(5), writing("former")));
    await(storage.createSnapshot(at(7), writing("latest")));
    assertThat(snapshotFiles(directory)).containsExactly(latestFile());
    Snapshot created = storage.snapshot().orElseThrow();
    assertThat(created.hasData()).isFalse();
    crash();
    assertThat(storage.snapshot()).contains(created);
    assertThat(latestFile()).hasContent("latest");
    assertThat(all(storage)).isEqualTo(entries(8, 3, 1, 100));
  }

  @Test
  void aReceivedFileReplacesTheLogAndSurvivesACrash() throws IOException {
    await(storage.createSnapshot(at(5), writing("own")));
    Snapshot received = receive(20, 3, "leader's");
    await(save(received, entries(21, 2, 3, 5), hardState(3, 21)));
    assertThat(snapshotFiles(directory)).containsExactly(latestFile());
    crash();
    assertThat(storage.snapshot()).contains(received);
    assertThat(latestFile()).hasContent("leader's");
    assertThat(all(storage)).isEqualTo(entries(21, 2, 3, 5));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDamagedOrMissingSnapshotIsRefused(boolean inMessage) throws IOException {
    await(
        inMessage
            ? storage.createSnapshot(at(7), STATE)
            : storage.createSnapshot(at(7), writing("state")));
    copy(directory, other);
    Path file = snapshotFiles(other).get(0);
    flip(file, 2, 1);
    assertRefused(other, MEMBER, CLUSTER, file + " is damaged or missing");
    Files.delete(file);
    assertRefused(other, MEMBER, CLUSTER, file + " is damaged or missing");
  }

  @Test
  void aFailingWriterLeavesNoFileAndTheStorageUsable() throws IOException {
    Writer failing =
        file -> {
          Files.writeString(file, "half");
          throw new IllegalStateException("planted");
        };
    Writer fatal =
        file -> {
          Files.writeString(file, "half");
          throw new NoClassDefFoundError("planted");
        };
    assertThat(storage.createSnapshot(at(7), failing).materialize().block().getThrowable())
        .isInstanceOf(IOException.class)
        .hasRootCauseMessage("planted");
    assertThat(storage.createSnapshot(at(7), fatal).materialize().block().getThrowable())
        .isInstanceOf(NoClassDefFoundError.class);
    assertThat(snapshotFiles(directory)).isEmpty();
    assertThat(storage.snapshot()).isEmpty();
    assertThat(all(storage)).hasSize(10);

    await(save(null, entries(11, 1, 1, 5), null));
    await(storage.createSnapshot(at(7), writing("state")));
    crash();
    assertThat(latestFile()).hasContent("state");
    assertThat(storage.lastIndex()).isEqualTo(11);
  }

  @Test
  void aReceivedSnapshotWithoutItsFileIsRefused() throws IOException {
    Snapshot received = receive(20, 3, "leader's");
    Files.delete(storage.snapshotStore().file(received.getMetadata()));
    assertThatThrownBy(() -> await(save(received, entries(21, 2, 3, 5), hardState(3, 21))))
        .hasCauseInstanceOf(IOException.class)
        .hasMessageContaining("snapshotStore()");
    crash();
    assertThat(storage.snapshot()).isEmpty();
    assertThat(all(storage)).isEqualTo(entries(1, 10, 1, 100));
    assertThat(storage.hardState()).isEqualTo(hardState(1, 8));
  }

  @Test
  void theLeadersSnapshotOvertakesOneThatIsBeingWritten() throws IOException {
    CompletableFuture<Void> own = startBlockedSnapshot(7);
    Snapshot received = receive(20, 3, "leader's");
    await(save(received, List.of(), hardState(3, 20)));
    gate.open();
    own.join();
    assertThat(storage.snapshot()).contains(received);
    assertThat(snapshotFiles(directory)).containsExactly(latestFile());
    crash();
    assertThat(storage.snapshot()).contains(received);
  }

  @Test
  void theLeadersFileDoesNotReplaceAnotherOneOfTheSameIndex() throws IOException {
    await(storage.createSnapshot(at(7), writing("own")));
    receive(7, 1, "leader's"); // The algorithm ignores this snapshot.
    crash();
    assertThat(latestFile()).hasContent("own");
  }

  @Test
  void anOwnFileDoesNotReplaceTheLeadersOfTheSameIndex() throws IOException {
    CompletableFuture<Void> own = startBlockedSnapshot(7);
    await(save(receive(7, 1, "leader's"), List.of(), null));
    gate.open();
    own.join();
    crash();
    assertThat(latestFile()).hasContent("leader's");
  }

  @Test
  void aSaveCompletesWhileAWriterIsBlocked() throws IOException {
    CompletableFuture<Void> own = startBlockedSnapshot(7);
    await(save(null, entries(11, 1, 1, 100), hardState(1, 11)));
    assertThat(own).isNotDone();
    gate.open();
    own.join();
    crash();
    assertThat(all(storage)).isEqualTo(entries(8, 4, 1, 100));
    assertThat(storage.hardState()).isEqualTo(hardState(1, 11));
  }

  /**
   * The write of a ByteString cannot be paused, so this pauses the save. If either excluded the
   * other, the file would not appear.
   */
  @Test
  void aSaveAndTheWriteOfASnapshotInItsMessageOverlap() throws IOException {
    List<Entry> blocking =
        new AbstractList<>() {
          @Override
          public Entry get(int position) {
            gate.pass();
            return entries(11, 1, 1, 100).get(position);
          }

          @Override
          public int size() {
            return 1;
          }
        };
    CompletableFuture<Void> saved = save(null, blocking, null).toFuture();
    gate.reached.join();
    ByteString large = ByteString.copyFromUtf8("state".repeat(1 << 20));
    CompletableFuture<Void> own = storage.createSnapshot(at(7), large).toFuture();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> snapshotFiles(directory).toString().contains("0000000000000007-"));
    gate.open();
    saved.join();
    own.join();
    assertThat(snapshotFiles(directory).get(0)).hasSize(large.size());
    // A record with the data would have delayed the next save.
    for (Path segment : segments(directory)) {
      assertThat(Files.readString(segment, ISO_8859_1).contains("statestate")).isFalse();
    }
    crash();
    assertThat(storage.snapshot().orElseThrow().getData()).isEqualTo(large);
    assertThat(all(storage)).isEqualTo(entries(8, 4, 1, 100));
  }

  @Test
  @Tag("long")
  void aLogLargerThanTheCacheIsRead() throws IOException {
    List<Entry> written = new ArrayList<>(entries(1, 10, 1, 100));
    for (int term = 1; term <= 6; term++) {
      List<Entry> batch = entries(written.size() + 1, 100, term, 80_000);
      await(save(null, batch, hardState(term, 8)));
      written.addAll(batch);
    }
    assertPages(written);
    crash();
    assertPages(written);
  }

  private void assertPages(List<Entry> expected) {
    assertThat(storage.lastIndex()).isEqualTo(expected.size());
    for (int read = 0; read < expected.size(); ) {
      for (Entry entry : storage.entries(read + 1, expected.size() + 1, 1 << 20)) {
        assertThat(entry).isEqualTo(expected.get(read++));
        assertThat(storage.term(read)).isEqualTo(entry.getTerm());
      }
    }
  }

  private static SnapshotMetadata metadata(long index, long term) {
    return snapshot(index, term).getMetadata();
  }

  private static Checkpoint at(long index) {
    return new Checkpoint(metadata(index, 1), max -> Mono.just(index));
  }

  private static Writer writing(String state) {
    return file -> Files.writeString(file, state);
  }

  /** Returns once the writer waits at the gate. */
  private CompletableFuture<Void> startBlockedSnapshot(long index) {
    Writer blocking =
        file -> {
          Files.writeString(file, "own");
          gate.pass();
        };
    CompletableFuture<Void> created = storage.createSnapshot(at(index), blocking).toFuture();
    gate.reached.join();
    return created;
  }

  /** Stores the leader's file as a transport does, and returns the snapshot of its message. */
  private Snapshot receive(long index, long term, String state) {
    byte[] body = state.getBytes(UTF_8);
    CRC32C checksum = new CRC32C();
    checksum.update(body);
    Snapshot received =
        Snapshot.newBuilder()
            .setMetadata(
                metadata(index, term).toBuilder().setFileChecksum((int) checksum.getValue()))
            .build();
    Message message = Message.newBuilder().setSnapshot(received).build();
    await(storage.snapshotStore().save(message, Flux.just(Unpooled.wrappedBuffer(body))));
    return received;
  }

  private Path latestFile() {
    return storage.snapshotStore().file(storage.snapshot().orElseThrow().getMetadata());
  }

  private static List<Path> snapshotFiles(Path path) throws IOException {
    return DurableFiles.list(path.resolve("snap"));
  }

  /** Holds up a thread of the storage. */
  private static final class Gate {
    final CompletableFuture<Void> reached = new CompletableFuture<>();
    private final CompletableFuture<Void> opened = new CompletableFuture<>();

    void pass() {
      reached.complete(null);
      opened.join();
    }

    void open() {
      opened.complete(null);
    }
  }
}
