// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raftpb.MessageType.MsgApp;
import static io.raftwire.raftpb.MessageType.MsgAppResp;
import static io.raftwire.raftpb.MessageType.MsgHeartbeat;
import static io.raftwire.raftpb.MessageType.MsgHeartbeatResp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.driver.ClusterChanges;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.DriverStoppedException;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.driver.SnapshotData;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** One driver with a {@link DiskStorage}, on its own threads. The test plays the other member. */
@Timeout(120)
class DriverOnDiskTest {

  private static final MemberId MEMBER = MemberId.of(1);
  private static final MemberId OTHER = MemberId.of(2);
  private static final ConfState VOTERS = ConfState.newBuilder().addVoters(1).build();

  @TempDir private Path directory;
  private final List<Message> sent = new CopyOnWriteArrayList<>();
  private final List<String> restored = new CopyOnWriteArrayList<>();
  private DiskStorage storage;
  private RaftDriver raft;
  private CompletableFuture<Void> running;

  @BeforeEach
  void open() {
    storage = DiskStorage.open(directory, MEMBER, ClusterId.of(2)).block();
  }

  @AfterEach
  void close() {
    raft.stop().then(Mono.fromFuture(running)).then(storage.close()).block();
  }

  private void run(RaftDriver.Builder builder, Function<Committed, Mono<Void>> apply) {
    // No pause of the machine reaches this election timeout.
    raft =
        builder
            .tickInterval(Duration.ofMillis(10))
            .config(config -> config.electionTicks(100_000))
            .build();
    running =
        Mono.when(
                raft.messages().doOnNext(sent::add),
                raft.saveWith(storage::save),
                raft.applyWith(apply))
            .toFuture();
  }

  private Mono<Void> restore(Committed work) {
    return Mono.fromCallable(
        () -> {
          if (work.snapshot().isPresent()) {
            SnapshotData state = work.snapshot().get();
            restored.add(state.read().toStringUtf8() + " of size " + state.size());
          }
          return null;
        });
  }

  /** Makes the sole voter the leader, and returns its applied index. */
  private long lead() {
    until(() -> raft.campaign().then(raft.status()).block().softState().leader() != 0);
    return raft.readIndex().block();
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(1)).until(condition);
  }

  private static Message.Builder message(MessageType type, long term) {
    return Message.newBuilder().setType(type).setFrom(2).setTo(1).setTerm(term);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void bothKindsOfSnapshotAreRestoredInTheSameWay(boolean inFile) {
    run(RaftDriver.builder(MEMBER, storage), work -> Mono.empty());
    raft.bootstrap(List.of(MEMBER)).block();
    long index = lead();
    SnapshotMetadata.Builder metadata =
        SnapshotMetadata.newBuilder().setIndex(index).setTerm(storage.term(index));
    Checkpoint at = new Checkpoint(metadata.setConfState(VOTERS).build(), bytes -> Mono.empty());
    (inFile
            ? storage.createSnapshot(at, file -> Files.writeString(file, "5"))
            : storage.createSnapshot(at, ByteString.copyFromUtf8("5")))
        .block();
    close();

    open();
    run(RaftDriver.builder(MEMBER, storage), this::restore);
    lead();
    assertThat(restored).containsExactly("5 of size 1");
  }

  private RaftDriver.Builder withUnopenedStorage() {
    storage.close().block();
    storage = DiskStorage.create(directory, MEMBER, ClusterId.of(2));
    running = CompletableFuture.completedFuture(null);
    return RaftDriver.builder(MEMBER, storage);
  }

  @Test
  void aRequestWaitsUntilTheStorageIsOpenAndSeesItsState() {
    run(RaftDriver.builder(MEMBER, storage), work -> Mono.empty());
    raft.bootstrap(List.of(MEMBER)).block();
    close();

    raft = withUnopenedStorage().build();
    var foundedAgain = raft.bootstrap(List.of(MEMBER, MemberId.of(7))).toFuture();
    assertThat(foundedAgain).isNotDone();
    running = storage.open().then(raft.saveWith(storage::save)).toFuture();
    foundedAgain.join();
    assertThat(raft.members().blockFirst().voters()).containsExactly(MEMBER);
  }

  @Test
  void aDriverThatIsClosedBeforeItsStorageOpensWritesNothing() {
    raft = withUnopenedStorage().build();
    var founded = raft.bootstrap(List.of(MEMBER)).toFuture();
    raft.close().block();
    storage.open().then(raft.saveWith(storage::save)).block();
    assertThatThrownBy(founded::join).hasCauseInstanceOf(DriverStoppedException.class);
    assertThat(storage.lastIndex()).isZero();
  }

  @Test
  void aStageFailsIfItsStorageIsNotOpen() {
    raft = withUnopenedStorage().build();
    assertThatThrownBy(raft.saveWith(storage::save)::block)
        .hasMessageEndingWith("is not open (expected: open(), or RaftDriver.run)");
  }

  @Test
  void ofTheSnapshotsThatArriveDuringARestoreOnlyTheLatestIsKept() throws IOException {
    Sinks.Empty<Void> released = Sinks.empty();
    run(RaftDriver.builder(MEMBER, storage), work -> released.asMono().then(restore(work)));
    for (int n : List.of(1, 2, 3, 2, 5, 8, 6, 8, 7)) {
      String state = "state " + n;
      SnapshotMetadata.Builder metadata =
          SnapshotMetadata.newBuilder().setIndex(1_000L * n).setTerm(2).setConfState(VOTERS);
      SnapshotMetadata stored =
          storage.snapshotStore().create(metadata.build(), file -> Files.writeString(file, state));
      Snapshot.Builder snapshot = Snapshot.newBuilder().setMetadata(stored);
      raft.process(message(MessageType.MsgSnap, 2).setSnapshot(snapshot).build()).block();
      until(() -> storage.snapshot().isPresent());
    }
    until(() -> snapshotFiles() == 2);

    released.tryEmitEmpty();
    until(() -> restored.size() == 2);
    assertThat(restored).containsExactly("state 1 of size 7", "state 8 of size 7");
    assertThat(snapshotFiles()).isOne();
  }

  private long snapshotFiles() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("snap"))) {
      return files.count();
    }
  }

  @Test
  void theHeartbeatsGoOnWhileOldEntriesAreRead() throws InterruptedException {
    CountDownLatch reading = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    LogStorage slow =
        (LogStorage)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LogStorage.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("entries")
                      && storage.isEvicted((long) arguments[0])) {
                    reading.countDown();
                    released.await();
                  }
                  return method.invoke(storage, arguments);
                });
    run(RaftDriver.builder(MEMBER, slow), work -> Mono.empty());
    raft.bootstrap(List.of(MEMBER)).block();
    lead();
    // Each round is applied before the next, so only the learner needs evicted entries.
    Flux.range(0, 1_000)
        .flatMap(i -> raft.propose(ByteString.copyFromUtf8("command")))
        .then(raft.readIndex())
        .repeat(11)
        .blockLast();
    raft.proposeConfChange(ClusterChanges.addLearner(OTHER, PeerUrls.of("http://other:1")))
        .then(raft.members().any(members -> members.learners().contains(OTHER)))
        .block();

    long term = raft.status().block().term();
    raft.process(message(MsgHeartbeatResp, term).build()).block();
    until(() -> sent.stream().anyMatch(one -> one.getType() == MsgApp));
    Message probe = sent.stream().filter(one -> one.getType() == MsgApp).findFirst().orElseThrow();
    raft.process(message(MsgAppResp, term).setIndex(probe.getIndex()).setReject(true).build())
        .then(raft.process(message(MsgAppResp, term).build()))
        .then(raft.process(message(MsgHeartbeatResp, term).build()))
        .subscribe();
    reading.await();
    sent.clear();
    until(() -> sent.stream().filter(one -> one.getType() == MsgHeartbeat).count() >= 3);

    released.countDown();
    until(() -> sent.stream().anyMatch(one -> one.getIndex() == 0 && one.getEntriesCount() > 0));
  }
}
