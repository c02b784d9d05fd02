// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.apply.Rules;
import io.raftwire.examples.etcd.store.bolt.BoltException;
import io.raftwire.examples.etcd.store.mvcc.KvRead;
import io.raftwire.examples.etcd.store.mvcc.Watch;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdStateMachineTest {

  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir private Path directory;
  private EtcdStateMachine stateMachine;

  @BeforeEach
  void open() throws IOException {
    stateMachine = new EtcdStateMachine(directory, Rules.DEFAULT);
    put(1, "value");
  }

  @AfterEach
  void close() {
    stateMachine.close();
  }

  private void put(long index, String value) {
    PutRequest put =
        PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value)).build();
    stateMachine
        .store()
        .apply(index, 1, InternalRaftRequest.newBuilder().setPut(put).build().toByteString(), true);
  }

  private static String read(EtcdStore store) {
    KvRead.Result found = store.keys().range(KEY, ByteString.EMPTY, KvRead.Options.NEWEST);
    return found.keyValues().get(0).getValue().toStringUtf8();
  }

  /** Recently changed keys are read from memory; this read always needs the database. */
  private static void readBackend(EtcdStore store) {
    assertThat(store.members().wasRemoved(1)).isFalse();
  }

  @Test
  void readerContinuesWhenSnapshotReplacesStore() throws Exception {
    Path snapshot = directory.resolve("snapshot");
    stateMachine.write(snapshot);
    EtcdStore before = stateMachine.store();

    String value =
        stateMachine.read(
            store -> {
              CompletableFuture.runAsync(() -> replace(snapshot)).join();
              assertThat(stateMachine.store()).isNotSameAs(store);
              readBackend(store);
              return read(store);
            });

    assertThat(value).isEqualTo("value");
    assertThat(stateMachine.<String>read(EtcdStateMachineTest::read)).isEqualTo("value");
    put(2, "later");
    assertThat(stateMachine.<String>read(EtcdStateMachineTest::read)).isEqualTo("later");
    waitUntilClosed(before); // It has no readers left.
  }

  @Test
  void pollingWatchContinuesInReplacementStore() throws IOException {
    put(2, "later");
    Path snapshot = directory.resolve("snapshot");
    stateMachine.write(snapshot);
    EtcdStore before = stateMachine.store();
    Predicate<Event> filter =
        event -> {
          if (stateMachine.store() == before) {
            replace(snapshot);
            waitUntilClosed(before);
          }
          return true;
        };
    Watch watch =
        before
            .keys()
            .watches()
            .watch(KEY, ByteString.EMPTY, new Watch.Options(1, false, filter), () -> {});
    assertThat(watch.poll()).matches(batch -> batch.events().size() == 2);
  }

  private static void waitUntilClosed(EtcdStore store) {
    assertThatIllegalStateException()
        .isThrownBy(
            () -> {
              while (true) {
                readBackend(store);
              }
            });
  }

  @Test
  void notifiedWatcherSeesSnapshotChanges() throws IOException {
    Path snapshot = directory.resolve("snapshot");
    put(2, "later");
    stateMachine.write(snapshot);
    stateMachine.close();
    stateMachine = new EtcdStateMachine(directory.resolve("behind"), Rules.DEFAULT);
    put(1, "value");
    AtomicReference<String> found = new AtomicReference<>();
    Watch watch =
        stateMachine
            .store()
            .keys()
            .watches()
            .watch(
                KEY,
                ByteString.EMPTY,
                Watch.Options.NEWEST,
                () -> found.set(read(stateMachine.store())));
    assertThat(watch.poll()).isNull();

    replace(snapshot);
    assertThat(found).hasValue("later");
  }

  private void replace(Path snapshot) {
    try {
      stateMachine.replace(snapshot, index -> null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void stagedStoreLeftByCrashIsDeleted() throws IOException {
    stateMachine.sync();
    stateMachine.close();
    Path left = Files.createDirectories(directory.resolve("store.new"));
    Files.writeString(left.resolve("data.mdb"), "a part");
    stateMachine = new EtcdStateMachine(directory, Rules.DEFAULT);
    assertThat(left).doesNotExist();
    assertThat(stateMachine.<String>read(EtcdStateMachineTest::read)).isEqualTo("value");
  }

  @Test
  void unreadableSnapshotLeavesNoFiles() throws IOException {
    Path snapshot = Files.writeString(directory.resolve("snapshot"), "none");
    assertThatThrownBy(() -> stateMachine.replace(snapshot, index -> null))
        .isInstanceOf(BoltException.class);
    assertThat(directory.resolve("store.new")).doesNotExist();
    assertThat(stateMachine.<String>read(EtcdStateMachineTest::read)).isEqualTo("value");
  }

  @Test
  void snapshotThatTheLogDoesNotReachIsNotInstalled() throws IOException {
    Path snapshot = directory.resolve("snapshot");
    stateMachine.write(snapshot);
    put(2, "later");
    assertThatThrownBy(() -> stateMachine.replace(snapshot, index -> List.of()))
        .hasMessage("the log does not reach back to the snapshot");
    assertThat(directory.resolve("store.new")).doesNotExist();
    assertThat(stateMachine.<String>read(EtcdStateMachineTest::read)).isEqualTo("later");
    stateMachine.sync();
  }

  @Test
  void failedReplayStopsAllChanges() throws IOException {
    Path snapshot = directory.resolve("snapshot");
    stateMachine.write(snapshot);
    put(2, "second");
    put(3, "third");
    Entry.Builder entry = Entry.newBuilder().setTerm(1);
    List<Entry> page = List.of(entry.setIndex(2).build());
    assertThatThrownBy(() -> stateMachine.replace(snapshot, index -> index == 2 ? page : List.of()))
        .hasMessage("the log does not reach back to the snapshot");
    // Otherwise the store would silently lack entry 3.
    assertThatIllegalStateException()
        .isThrownBy(() -> stateMachine.onRaftEntry(entry.setIndex(4).build(), Members.NONE));
    assertThat(stateMachine.store().appliedIndex()).isEqualTo(2);
  }

  @Test
  void copyIsRejectedWithoutEnoughFreeSpace() {
    Path full = Path.of("/proc/self"); // Always reports zero free bytes.
    assumeTrue(Files.exists(full), "needs /proc");
    put(2, "x".repeat(1 << 16));
    assertThatThrownBy(() -> stateMachine.write(full.resolve("snapshot")))
        .isInstanceOf(InsufficientSpaceException.class)
        .hasMessageContaining("0 bytes are free");
  }

  @Test
  void entryInterruptedByErrorIsReappliedAfterRestart() throws IOException {
    stateMachine
        .store()
        .keys()
        .watches()
        .watch(
            KEY,
            ByteString.EMPTY,
            Watch.Options.NEWEST,
            () -> {
              throw new OutOfMemoryError("simulated");
            })
        .poll();
    assertThatThrownBy(() -> applyPut(2, 1)).isInstanceOf(OutOfMemoryError.class);
    assertThatIllegalStateException().isThrownBy(stateMachine::sync);
    assertThatIllegalStateException().isThrownBy(stateMachine::defragment);
    assertThatIllegalStateException()
        .isThrownBy(() -> stateMachine.write(directory.resolve("snapshot")));
    stateMachine.close();
    stateMachine = new EtcdStateMachine(directory, Rules.DEFAULT);
    assertThat(stateMachine.store().appliedIndex()).isLessThan(2);
  }

  private void applyPut(long index, int bytes) {
    PutRequest.Builder put =
        PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[bytes]));
    ByteString request = InternalRaftRequest.newBuilder().setPut(put).build().toByteString();
    stateMachine.apply(
        request, new StateMachine.Context(Positions.of(index), 1, Instant.EPOCH, false));
  }

  @Test
  void largeWriteBurstTriggersCommits() {
    AtomicInteger commits = new AtomicInteger();
    stateMachine.recordCommits(took -> commits.incrementAndGet());
    for (int index = 2; index <= 40; index++) {
      applyPut(index, 1 << 20);
    }
    assertThat(commits).hasValueGreaterThanOrEqualTo(2);
  }

  @Test
  void sizeIncludesLastEntriesWhenIdle() {
    applyPut(2, 1 << 20);
    applyPut(3, 1 << 20);
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> stateMachine.store().size().inUse() > 2 << 20);
  }

  @Test
  void failedReplacementKeepsCurrentStore() throws IOException {
    StoreDirectory files = new StoreDirectory(directory.resolve("other"));
    Path kept = Files.writeString(files.current().resolve("data.mdb"), "kept");
    assertThatThrownBy(files::replace).isInstanceOf(NoSuchFileException.class);
    assertThat(kept).hasContent("kept");
  }

  @Test
  void defragmentingKeepsTheStore() throws Exception {
    EtcdStore store = stateMachine.store();
    CompletableFuture<Void> reads =
        CompletableFuture.runAsync(
            () -> {
              while (!Thread.currentThread().isInterrupted() && !read(store).equals("end")) {
                readBackend(store);
              }
            });
    for (int i = 2; i < 22; i++) {
      put(i, "value " + i);
      stateMachine.defragment();
    }
    put(22, "end");
    reads.join();
    // The same instance keeps in-memory state such as tokens and lease deadlines.
    assertThat(stateMachine.store()).isSameAs(store);
  }
}
