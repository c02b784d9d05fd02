// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.node.internal.TestPeers;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.FeedPages;
import io.raftwire.raft.node.internal.apply.Item;
import io.raftwire.raft.node.internal.apply.Skips;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.concurrent.Permits;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.log.LogAppender;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.ManualHost;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raft.node.internal.runtime.ReplicaSize;
import io.raftwire.raft.node.internal.runtime.Volume;
import io.raftwire.raft.node.internal.startup.Recovery;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.snapshot.Inventory;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.subscriber.TestSubscriber;

/**
 * A leader whose log has 100 entries, of which a test passes some to the applier. A snapshot is due
 * every 20 entries, the log keeps 8 before it, and the election timeout is one second.
 */
class SnapshotManagerTest {

  private static final long MB = ManualHost.MB;
  private static final long ALL = Long.MAX_VALUE;

  @AutoClose private final LoggedLines lines = new LoggedLines(SnapshotManager.class);
  private final ManualHost.Settings settings = new ManualHost.Settings();
  private final Permits writePermits = new Permits(2);
  private final Permits transferPermits = new Permits(2);
  private final List<Throwable> failures = new ArrayList<>();

  @TempDir Path root;
  private ManualHost host;
  private Path store;
  private GroupLog log;
  private SnapshotDirectory directory;
  private RaftState state;
  private Peers peers;
  private Applier<Long, Long> applier;
  private SnapshotReplicator sender;
  private SnapshotManager manager;

  private long storedIndex;
  private long skippedIndex;
  private long retainLogFrom = ALL;
  private StateMachine.SnapshotWriter writer = SnapshotManagerTest::writeData;
  private boolean captureFails;
  private int captures;
  private int closedWriters;

  @BeforeEach
  void chooseDirectories() throws IOException {
    settings.directory = Files.createDirectory(root.resolve("data"));
    store = root.resolve("store");
  }

  @AfterEach
  void close() throws IOException {
    host.writer.directory().close(false);
    Objects.requireNonNull(host.config.lock()).close();
    assertThat(failures).isEmpty();
  }

  // ---- when a snapshot is taken

  /** The log's limit is 8 MB. */
  @ParameterizedTest(name = "{0} entries, {1} commands, {2} bytes")
  @CsvSource({
    "19, 19, 999999,  ''",
    "20, 0,  0,       20.snap",
    "5,  20, 0,       5.snap",
    "5,  5,  1000000, 5.snap",
    "0,  0,  1000000, ''"
  })
  void aSnapshotIsDueByCountOrBySize(long entries, int commands, long bytes, String files)
      throws IOException {
    start(false);
    state.dispatchedIndex = entries;
    manager.dispatched(commands, bytes);
    host.run();
    assertThat(files()).isEqualTo(files);

    if (!files.isEmpty()) {
      dispatch(entries + 19);
      pass(0);
      assertThat(files()).isEqualTo(files);
    }
  }

  @Test
  void aSnapshotIsRecordedInTheLogAndReplacesTheLast() throws IOException {
    start(false);
    dispatch(20);
    dispatch(40);

    Snapshot recorded = log.snapshot().orElseThrow();
    assertThat(recorded.getMetadata().getIndex()).isEqualTo(40);
    assertThat(ClusterMode.NATIVE.memberFormat().read(recorded)).isEqualTo(peers.members());
    assertThat(files()).isEqualTo("40.snap");
    assertThat(host.replica.events).containsExactly(Event.SNAPSHOT_TAKEN, Event.SNAPSHOT_TAKEN);
    assertThat(closedWriters).isEqualTo(2);
    assertThat(manager.isIdle()).isTrue();
  }

  @Test
  void theCountWaitsForTheMinimumInterval() throws IOException {
    settings.minSnapshotInterval = Duration.ofSeconds(3);
    start(false);
    dispatch(20);
    dispatch(40);
    pass(2999);
    assertThat(files()).isEqualTo("20.snap");
    pass(1);
    assertThat(files()).isEqualTo("40.snap");
  }

  @Test
  void theNextSnapshotWaitsForTheOneInProgress() throws IOException {
    start(false);
    host.held.add(Pool.SNAPSHOT);
    dispatch(20);
    dispatch(40);
    assertThat(captures).isOne();
    assertThat(manager.isIdle()).isFalse();

    resume();
    assertThat(files()).isEqualTo("40.snap");
  }

  @ParameterizedTest(name = "entry {0}")
  @CsvSource({"5, 4, 1", "25, 24, 13"})
  void aSkippedEntryIsCompactedAsSoonAsItIsPassed(long skipped, long before, long firstIndex)
      throws IOException {
    skippedIndex = skipped;
    start(false);
    dispatch(Math.min(before, 20));
    dispatch(before);
    assertThat(log.firstIndex()).isEqualTo(firstIndex);

    dispatch(skipped);
    dispatch(skipped + 1);
    assertThat(files()).isEqualTo(skipped + ".snap");
    assertThat(log.firstIndex()).isEqualTo(skipped + 1);
  }

  @ParameterizedTest(name = "{1} of {0} stored entries")
  @CsvSource({"0, 5, 5.checkpoint", "0, 20, 20.checkpoint", "30, 25, ''"})
  void theFinalCheckpointIsSavedIfItIsNewAndPossible(long stored, long dispatched, String files)
      throws IOException {
    storedIndex = stored;
    start(true);
    dispatch(dispatched);
    List<String> filesWhenDone = new ArrayList<>();
    manager.finalCheckpoint(() -> filesWhenDone.add(files()));
    host.run();

    assertThat(filesWhenDone).containsOnly(files);
  }

  // ---- requests

  @Test
  void aRequestGetsTheLatestSnapshotIfThatCoversItsIndex() throws IOException {
    start(false);
    dispatch(5);
    SnapshotInfo first = new SnapshotInfo(5, 1, directory.data(5));
    assertThat(request(ALL)).isCompletedWithValue(first);
    dispatch(7);

    assertThat(request(5)).isCompletedWithValue(first);
    assertThat(request(6)).isCompletedWithValue(new SnapshotInfo(7, 1, directory.data(7)));
    assertThat(manager.isIdle()).isTrue();
  }

  @Test
  void aRequestWaitsForTheFirstEntryUntilItsTimeout() throws IOException {
    start(false);
    CompletableFuture<SnapshotInfo> early = request(ALL);
    pass(4999);
    CompletableFuture<SnapshotInfo> late = request(ALL);
    assertThat(early).isNotDone();
    assertThat(manager.isIdle()).isFalse();
    pass(1);
    assertThat(early)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(RequestException.class);

    dispatch(1);
    assertThat(late).isCompletedWithValueMatching(info -> info.index() == 1);
  }

  @Test
  void aRequestWaitsWithoutATimeoutUntilTheReplayHasReachedTheStore() throws IOException {
    storedIndex = 30;
    start(true);
    CompletableFuture<SnapshotInfo> result = request(ALL);
    dispatch(29);
    pass(9000);
    assertThat(files()).isEmpty();

    dispatch(30);
    assertThat(result).isCompletedWithValueMatching(info -> info.index() == 30);
  }

  // ---- failures

  @ParameterizedTest(name = "in the capture: {0}")
  @ValueSource(booleans = {false, true})
  void aFailedSnapshotKeepsTheLogAndIsRepeatedWithABackoff(boolean inCapture) throws IOException {
    start(false);
    captureFails = inCapture;
    writer = SnapshotManagerTest::failToWrite;
    dispatch(15);
    assertThat(request(ALL)).isCompletedExceptionally();
    assertThat(host.replica.events).containsExactly(Event.SNAPSHOT_FAILED);
    assertThat(freePermits(writePermits)).isEqualTo(2);
    assertThat(secondsBetweenCaptures(95)).containsExactly(1, 2, 4, 8, 16, 32, 32);
    assertThat(log.firstIndex()).isOne();
    assertThat(manager.isIdle()).isFalse();

    captureFails = false;
    writer = SnapshotManagerTest::writeData;
    pass(32_000);
    assertThat(files()).isEqualTo("15.snap");
    assertThat(manager.isIdle()).isTrue();
  }

  @Test
  void aStoreThatCannotBeCopiedStillCompactsAndBlocksNoOtherTransfer() throws IOException {
    start(true);
    writer = SnapshotManagerTest::failToWrite;
    dispatch(15);
    send(2);
    assertThat(files()).isEqualTo("15.checkpoint");
    assertThat(freePermits(transferPermits)).isEqualTo(2);
    assertThat(secondsBetweenCaptures(7)).containsExactly(1, 2, 4);
    assertThat(sender.keepsFailing(MemberId.of(2))).isTrue();

    state.role = RaftRole.FOLLOWER;
    pass(0);
    assertThat(manager.isIdle()).isTrue();
  }

  @Test
  void aWriterMayLeaveAnInterrupt() throws IOException {
    start(false);
    writer =
        target -> {
          writeData(target);
          Thread.currentThread().interrupt();
        };
    dispatch(20);

    assertThat(Thread.interrupted()).isFalse();
    assertThat(files()).isEqualTo("20.snap");
  }

  @ParameterizedTest(name = "shared with the store: {0}")
  @ValueSource(booleans = {false, true})
  void aDamagedSnapshotIsReplacedUnlessTheNewOneWouldShareTheDamage(boolean shared)
      throws IOException {
    start(false);
    dispatch(20);
    Path damaged = Files.writeString(directory.data(20).resolve("file"), "DATA");
    directory
        .read(20, SnapshotDirectory.Encoding.ARCHIVE, host.scheduler(Pool.IO))
        .onErrorComplete()
        .subscribe(ByteBuf::release);
    host.run();
    if (shared) {
      writer = target -> Files.createLink(Files.createDirectory(target).resolve("file"), damaged);
    }
    pass(0);

    assertThat(directory.hasData(20)).isEqualTo(!shared);
    assertThat(failures).hasSize(shared ? 1 : 0).allMatch(CorruptedDataException.class::isInstance);
    failures.clear();
  }

  // ---- permits

  @Test
  void aSnapshotWaitsForAPermitAndReturnsItAsSoonAsItIsWritten() throws IOException {
    start(false);
    List<Permits.Permit> others = takeAll(writePermits);
    dispatch(20);
    assertThat(captures).isZero();

    host.held.add(Pool.SNAPSHOT);
    others.forEach(Permits.Permit::release);
    host.run();
    assertThat(freePermits(writePermits)).isOne();
    host.held.add(Pool.RAFT);
    host.held.remove(Pool.SNAPSHOT);
    host.run();
    assertThat(files()).isEqualTo("20.snap");
    assertThat(freePermits(writePermits)).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"release", "finalCheckpoint", "leadershipLost"})
  void permitsThatAreNoLongerNeededAreReturned(String cause) throws IOException {
    start(true);
    dispatch(20);
    List<Permits.Permit> others = takeAll(writePermits);
    send(2);
    switch (cause) {
      case "release" -> manager.release();
      case "finalCheckpoint" -> manager.finalCheckpoint(() -> {});
      default -> {
        state.role = RaftRole.FOLLOWER;
        pass(0);
      }
    }
    others.forEach(Permits.Permit::release);

    assertThat(freePermits(writePermits)).isEqualTo(2);
    assertThat(freePermits(transferPermits)).isEqualTo(cause.equals("finalCheckpoint") ? 1 : 2);
  }

  @ParameterizedTest(name = "{0} bytes too large")
  @CsvSource({"0, true", "1, false"})
  void onATightVolumeASnapshotWaitsForTheDeletionOfOlderOnes(long excess, boolean atOnce)
      throws IOException {
    start(false);
    host.setFreeBytes(host.writer.volume().requiredBytes() + 4 * MB);
    dispatch(20);
    host.held.add(Pool.IO);
    dispatch(40);
    host.groups.setSize(0, new ReplicaSize(MB + excess, 0));

    dispatch(60);
    assertThat(directory.hasData(60)).isEqualTo(atOnce);

    resume();
    assertThat(files()).isEqualTo("60.snap");
  }

  @Test
  void aCheckpointDoesNotWaitForADeletion() throws IOException {
    start(true);
    host.held.add(Pool.IO);
    dispatch(20);
    host.groups.setSize(0, new ReplicaSize(100 * MB, 0));

    dispatch(40);

    assertThat(directory.indexes()).contains(40L);
  }

  @Test
  void aGroupKeepsItsPlaceInTheQueueForPermitsDuringADeletion() throws IOException {
    start(false);
    host.groups.setSize(0, new ReplicaSize(100 * MB, 0));
    Permits.Permit first = writePermits.requestExclusive(false, () -> {});
    dispatch(20);
    writePermits.requestExclusive(false, () -> {});

    manager.sent(2, false);
    host.run();
    first.release();
    host.run();

    assertThat(files()).isEqualTo("20.snap");
  }

  @ParameterizedTest(name = "{0} bytes too large")
  @CsvSource({"0, true", "1, false"})
  void snapshotsAreWrittenOneAtATimeUnlessTwiceTheirNumberFits(long excess, boolean concurrent)
      throws IOException {
    start(false);
    Volume volume = host.writer.volume();
    host.setFreeBytes(volume.requiredBytes() + 4 * MB);
    host.groups.setSize(0, new ReplicaSize(MB + excess, 0));
    writePermits.requestExclusive(false, () -> {});
    dispatch(20);

    assertThat(directory.hasData(20)).isEqualTo(concurrent);
  }

  @Test
  void aWriterThatHangsIsLoggedEachMinuteAndNoLongerExcludesOthers() throws IOException {
    resizeStore(30 * MB);
    start(false);
    host.held.add(Pool.SNAPSHOT);
    dispatch(20);
    Permits.Permit other = writePermits.requestExclusive(false, () -> {});
    pass(59_999);
    assertThat(other.isGranted()).isFalse();

    pass(1);
    assertThat(other.isGranted()).isTrue();
    assertThat(lines.takeLevels()).isEqualTo("WARN");
    pass(59_999);
    assertThat(lines.take()).isEmpty();
  }

  // ---- compaction

  /** The snapshots are at 20 and 40, and the volume has 100 MB unless it is tiny. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "some entries stay for slow followers,     8000000, false, 99, 33, 40.snap",
    "the application may retain more,          8000000, false, 15, 15, 20.snap 40.snap",
    "above its limit the log keeps a quarter,  100,     false, 15, 35, 40.snap",
    "and nothing if it has outgrown its share, 100,     true,  15, 41, 40.snap"
  })
  void whatACompactionKeeps(
      String name, long maxLogBytes, boolean tiny, long retained, long firstIndex, String files)
      throws IOException {
    settings.maxLogBytes = maxLogBytes;
    retainLogFrom = retained;
    start(false);
    if (tiny) {
      host.setVolume(1000, 0);
    }
    dispatch(20);
    dispatch(40);

    assertThat(log.firstIndex()).isEqualTo(firstIndex);
    assertThat(files()).isEqualTo(files);
  }

  @Test
  void theLogKeepsTheEntriesThatAFeedHasYetToRead() throws IOException {
    start(false);
    TestSubscriber<?> slow = feedFrom(6);
    apply(20);
    assertThat(log.firstIndex()).isEqualTo(6);
    slow.cancel();
    apply(40);

    assertThat(log.firstIndex()).isEqualTo(33);
  }

  @Test
  void shrinkingKeepsAQuarterOfTheLogAndTakesASnapshotOnlyOfNewEntries() throws IOException {
    start(false);
    dispatch(16);
    List<Long> firstIndexes = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      pass(60_000);
      manager.shrink();
      host.run();
      firstIndexes.add(log.firstIndex());
    }

    assertThat(firstIndexes).containsExactly(13L, 16L, 17L, 17L);
    assertThat(host.replica.events).containsExactly(Event.SNAPSHOT_TAKEN);
    assertThat(lines.take()).isEmpty();
  }

  // ---- sending

  @Test
  void aTransferKeepsItsSnapshotAndTheLogAfterIt() throws IOException {
    start(false);
    dispatch(20);
    send(2);
    dispatch(40);
    dispatch(45);
    manager.shrink();
    host.run();
    assertThat(sentSnapshots()).containsExactly(20L);
    assertThat(files()).isEqualTo("20.snap 40.snap");
    assertThat(log.firstIndex()).isEqualTo(21);
    assertThat(manager.isIdle()).isFalse();

    sent(2, true);
    assertThat(files()).isEqualTo("40.snap");
    assertThat(manager.isIdle()).isTrue();
  }

  @ParameterizedTest(name = "{0} MB")
  @CsvSource({"30, 20.snap 40.snap", "50, 40.snap"})
  void aBrokenTransferKeepsItsSnapshotIfThereIsSpaceAndWhileItCanResume(long size, String files)
      throws IOException {
    resizeStore(size * MB);
    start(false);
    dispatch(20);
    send(2);
    dispatch(40);
    sent(2, false);
    assertThat(files()).isEqualTo(files);

    state.role = RaftRole.FOLLOWER;
    pass(0);
    assertThat(files()).isEqualTo("40.snap");
  }

  @Test
  void noTransferStartsDuringACompaction() throws IOException {
    start(false);
    dispatch(20);
    host.held.add(Pool.LOG);
    dispatch(40);
    send(2);
    resume();

    assertThat(sentSnapshots()).containsExactly(40L);
  }

  /** Other groups hold the given number of the two permits, and the first is an exclusive one. */
  @ParameterizedTest(name = "durable: {0}, {1} MB, {2} held")
  @CsvSource({"false, 1, 2, true", "true, 1, 2, false", "true, 1, 1, true", "true, 30, 1, false"})
  void aStoreIsCopiedOnlyOnceItsTransferHasAPermit(
      boolean durable, long size, int held, boolean taken) throws IOException {
    resizeStore(size * MB);
    start(durable);
    Permits.Permit exclusive = transferPermits.requestExclusive(false, () -> {});
    if (held == 2) {
      transferPermits.request(() -> {});
    }
    dispatch(5);
    send(2);
    assertThat(directory.hasData(5)).isEqualTo(taken);

    exclusive.release();
    host.run();
    assertThat(sentSnapshots()).containsExactly(5L);
  }

  // ---- the copy of a store

  /** The copy is either released by its caller, or replaced by a checkpoint. */
  @ParameterizedTest(name = "{0}, {1} MB, {2} MB free")
  @CsvSource({
    "BY_MEMBER, 30, 40, 5.snap,                  true",
    "BY_HOST,   1,  90, 5.checkpoint 5.previous, true",
    "BY_HOST,   30, 90, 5.checkpoint,            false",
    "BY_HOST,   1,  40, 5.checkpoint,            false"
  })
  void aHostKeepsOnlyTheReusableFilesOfACopyAndOnlyWithAmpleSpace(
      Addressing addressing, long size, long free, String released, boolean reuses)
      throws IOException {
    settings.addressing = addressing;
    resizeStore(size * MB);
    start(true);
    host.setFreeBytes(free * MB);
    dispatch(5);
    backUp();
    unused(5);
    assertThat(files()).isEqualTo(released);

    dispatch(6);
    backUp();
    dispatch(26);
    assertThat(files()).isEqualTo(reuses ? "6.previous 26.checkpoint" : "26.checkpoint");
  }

  @Test
  void aCopyStaysUntilEachOfItsCallersHasReleasedIt() throws IOException {
    start(true);
    dispatch(20);
    unused(20);
    backUp();
    backUp();
    manager.shrink();
    unused(19);
    unused(20);
    assertThat(directory.hasData(20)).isTrue();
    assertThat(manager.isIdle()).isTrue();

    unused(20);
    assertThat(directory.hasData(20)).isFalse();
    assertThat(manager.isIdle()).isTrue();
  }

  @Test
  void aCopyStaysUntilItsTransferHasSucceeded() throws IOException {
    start(true);
    dispatch(5);
    backUp();
    List<Permits.Permit> others = takeAll(transferPermits);
    send(2);
    unused(5);
    others.forEach(Permits.Permit::release);
    host.run();
    sent(2, false);
    pass(1000);
    send(2);
    assertThat(sentSnapshots()).containsExactly(5L, 5L);
    assertThat(captures).isOne();

    sent(2, true);
    assertThat(directory.hasData(5)).isFalse();
  }

  @ParameterizedTest(name = "{0} MB free")
  @CsvSource({"90, true, true", "40, true, false", "5, false, false"})
  void theFilesOfAReplacedCopyAreDeletedAsTheSpaceRequires(
      long free, boolean duringBackup, boolean afterBackup) throws IOException {
    start(true);
    dispatch(5);
    backUp();
    dispatch(25);
    host.setFreeBytes(free * MB);
    pass(0);
    assertThat(files().contains("5.previous")).isEqualTo(duringBackup);

    unused(5);
    assertThat(files().contains("5.previous")).isEqualTo(afterBackup);
  }

  @Test
  void aRequestDuringTheDeletionOfACopyGetsANewOne() throws IOException {
    start(true);
    dispatch(5);
    backUp();
    host.held.add(Pool.IO);
    unused(5);
    CompletableFuture<SnapshotInfo> result = request(ALL);
    assertThat(result).isNotDone();

    resume();
    assertThat(result).isCompleted();
    assertThat(directory.hasData(5)).isTrue();
  }

  @Test
  void aDeletionThatFailsIsLoggedAndRepeatedLater() throws IOException {
    start(true);
    dispatch(5);
    backUp();
    Path obstacle = Files.createDirectories(file(5, "checkpoint").resolve("obstacle"));
    unused(5);
    assertThat(lines.takeLevels()).isEqualTo("WARN");
    DurableFiles.deleteRecursively(obstacle.getParent());
    pass(999);
    assertThat(manager.isIdle()).isFalse();

    pass(1);
    assertThat(directory.hasData(5)).isFalse();
  }

  // ---- receiving

  @Test
  void aLeaderGetsOneInventoryAtATimeWithinItsLimit() throws IOException {
    Files.writeString(Files.createDirectories(file(50, "partial")).resolve("a".repeat(64)), "abc");
    start(false);
    Message request = Message.newBuilder().setFrom(2).build();
    manager.sendInventory(request, 1000);
    manager.sendInventory(request, 1000);
    host.run();
    manager.sendInventory(request, -1);
    host.run();

    assertThat(host.sent)
        .allMatch(response -> response.getTo() == 2)
        .extracting(
            response -> Inventory.parse(PeerMessages.notice(response).getInventory()).bytes())
        .containsExactly(3L, 0L);
  }

  @Test
  void aPartialDownloadIsDeletedOnceTheLogHasReachedIt() throws IOException {
    Files.createDirectories(file(1, "previous"));
    Files.createDirectories(file(5, "partial"));
    start(false);
    dispatch(4);
    pass(0);
    assertThat(files()).isEqualTo("1.previous 5.partial");
    dispatch(5);
    pass(0);
    assertThat(files()).isEqualTo("1.previous");

    manager.deleteReusable(true);
    host.run();
    assertThat(files()).isEmpty();
  }

  @ParameterizedTest(name = "index {0}, body: {1}, members: {2}")
  @CsvSource({
    "100, false, false, true",
    "101, true,  true,  true",
    "101, false, true,  false",
    "101, true,  false, false"
  })
  void aSnapshotBeyondTheCommitIndexNeedsItsBodyAndItsMembers(
      long index, boolean body, boolean members, boolean usable) throws Exception {
    start(false);
    Snapshot.Builder snapshot = received(body ? index : 1).toBuilder();
    snapshot.getMetadataBuilder().setIndex(index);
    if (!members) {
      snapshot.setData(ByteString.copyFromUtf8("?"));
    }

    assertThat(manager.isUsable(Message.newBuilder().setFrom(2).setSnapshot(snapshot).build()))
        .isEqualTo(usable);
    assertThat(lines.takeLevels()).isEqualTo(usable ? "" : "WARN");
  }

  @ParameterizedTest(name = "durable: {0}")
  @CsvSource({"false, 50.snap", "true, 50.checkpoint 50.previous"})
  void anInstalledSnapshotReplacesTheOthersOnceItIsRestored(boolean durable, String files)
      throws Exception {
    start(durable);
    dispatch(20);
    host.replica.events.clear();
    host.held.add(Pool.APPLY);
    AtomicBoolean applied = install(50);
    pass(0);
    assertThat(manager.isInstalling()).isTrue();
    assertThat(manager.isIdle()).isFalse();
    assertThat(applied).isFalse();

    resizeStore(MB);
    resume();
    assertThat(applied).isTrue();
    assertThat(files()).isEqualTo(files);
    assertThat(host.replica.events).containsExactly(Event.SNAPSHOT_INSTALLED);
    assertThat(host.groups.sizeOf(0).storeBytes()).isEqualTo(MB);
    assertThat(manager.isIdle()).isTrue();
  }

  @Test
  void anInstalledSnapshotSupersedesOneThatIsBeingWritten() throws Exception {
    start(false);
    host.held.add(Pool.SNAPSHOT);
    dispatch(20);
    install(50);
    resume();

    assertThat(request(1)).isCompletedWithValueMatching(info -> info.index() == 50);
    assertThat(files()).isEqualTo("50.snap");
    assertThat(captures).isOne();
  }

  @Test
  void anInstalledSnapshotEndsTheRetries() throws Exception {
    start(false);
    captureFails = true;
    dispatch(20);
    install(50);
    dispatch(51);

    assertThat(secondsBetweenCaptures(2)).isEmpty();
    assertThat(manager.isIdle()).isTrue();
  }

  // ---- the replica's size

  @Test
  void aStoreIsMeasuredAfterAChangeAtMostOncePerElectionTimeout() throws IOException {
    resizeStore(100);
    start(true);
    resizeStore(200);
    assertThat(measureAfter(1000)).isEqualTo(new ReplicaSize(100, 100));
    apply(1);
    assertThat(measureAfter(0)).isEqualTo(new ReplicaSize(200, 200));

    resizeStore(300);
    apply(2);
    assertThat(measureAfter(999)).isEqualTo(new ReplicaSize(200, 200));
    assertThat(measureAfter(1)).isEqualTo(new ReplicaSize(300, 300));
  }

  @Test
  void whatASnapshotAddsToTheStoreStillCountsAfterItsDeletion() throws IOException {
    resizeStore(1);
    start(true);
    dispatch(5);
    backUp();
    long bytes = directory.bytes();
    assertThat(host.groups.sizeOf(0)).isEqualTo(new ReplicaSize(bytes, 1));

    unused(5);
    resizeStore(11);
    apply(6);
    assertThat(measureAfter(1000)).isEqualTo(new ReplicaSize(bytes + 10, 11));
  }

  @Test
  void aStoreThatCannotBeMeasuredCountsAsEmpty() throws IOException {
    try (FileSystem closed =
        FileSystems.newFileSystem(root.resolve("a.zip"), Map.of("create", true))) {
      store = closed.getPath("store");
    }
    start(true);

    assertThat(host.groups.sizeOf(0)).isEqualTo(ReplicaSize.EMPTY);
  }

  // ---- fixtures

  private void start(boolean durable) throws IOException {
    host = new ManualHost(settings);
    host.writer.open(16 * MB);
    host.writer.directory().claim(new Owner(Owner.Kind.HOST, MemberId.of(1), ClusterId.of(0), 7));
    log = host.writer.directory().log().group(0);
    log.append(
        LongStream.rangeClosed(1, 100).mapToObj(SnapshotManagerTest::entry).toList(),
        HardState.newBuilder().setTerm(1).setCommit(100).build());
    host.writer.directory().log().flush();
    directory = SnapshotDirectory.open(root.resolve("snapshots"));
    RawNode raft = new RawNode(RaftConfig.builder(1, log, bound -> 0).build());
    state = new RaftState(raft, log.hardState(), SnapshotMetadata.getDefaultInstance());
    state.role = RaftRole.LEADER;
    state.dispatchedTerm = 1;
    NodeContext node = host.node(0, 1, store);
    peers = new Peers(node, host.transport, null, KnownUrls.NONE);
    peers.update(new TestPeers(new TestReplica()).peers.members(), 1);
    applier = host.applier(node, durable ? new Store() : new Machine());
    applier.resumeAfter(0, 0, new Skips(directory));
    ClusterMode mode =
        new ClusterMode() {
          @Override
          public long retainLogFrom() {
            return retainLogFrom;
          }
        };
    Executor raftThread = host.executor(Pool.RAFT);
    Volume volume = host.writer.volume();
    LogLimiter limiter = new LogLimiter(5, LogLimiter.INTERVAL, node::now);
    Runnable onPermit = () -> raftThread.execute(manager::serve);
    sender =
        new SnapshotReplicator(
            node, mode, peers, transferPermits, limiter, volume, state, directory, onPermit);
    manager =
        new SnapshotManager(
            node,
            mode,
            new SnapshotSpace(node, volume, host.groups, writePermits, directory, applier),
            limiter,
            new Recovery.Recovered(log, directory, peers.members(), storedIndex, skippedIndex),
            peers,
            applier,
            sender,
            state,
            new LogAppender(host.writer, new MemoryBudget(MB, MB, () -> 1), log, raftThread),
            raftThread,
            failures::add);
    host.run();
  }

  private static Entry entry(long index) {
    return Entry.newBuilder().setIndex(index).setTerm(1).build();
  }

  private void dispatch(long index) {
    int count = (int) (index - state.dispatchedIndex);
    state.dispatchedIndex = index;
    manager.dispatched(count, 0);
    host.run();
  }

  private void apply(long index) {
    applier.apply(List.of(new Item.RaftEntry(entry(index), peers.members(), () -> {})), done -> {});
    dispatch(index);
  }

  /** Lets milliseconds pass, and does what a tick would. */
  private void pass(long millis) {
    host.replica.advance(millis);
    manager.serve();
    host.run();
  }

  private void resume() {
    host.held.clear();
    host.run();
  }

  private List<Integer> secondsBetweenCaptures(int seconds) {
    List<Integer> delays = new ArrayList<>();
    int last = 0;
    for (int second = 1; second <= seconds; second++) {
      int before = captures;
      pass(1000);
      if (captures > before) {
        delays.add(second - last);
        last = second;
      }
    }
    return delays;
  }

  private ReplicaSize measureAfter(long millis) {
    host.replica.advance(millis);
    manager.measureStore();
    host.run();
    return host.groups.sizeOf(0);
  }

  private CompletableFuture<SnapshotInfo> request(long index) {
    return Mono.<SnapshotInfo>create(
            sink -> {
              manager.request(
                  new Request<>(Request.Receiver.of(sink), Runnable::run, null, 0), index);
              host.run();
            })
        .toFuture();
  }

  private void backUp() {
    assertThat(request(ALL)).isCompleted();
  }

  private void unused(long index) {
    manager.unused(index);
    host.run();
  }

  /** Has Raft ask for a snapshot for a member, which responds that it has no files. */
  private void send(long to) {
    manager.send(Message.newBuilder().setType(MessageType.MsgSnap).setTo(to).setTerm(1).build());
    if (!host.held.contains(Pool.LOG)) {
      assertThat(host.sent).last().matches(last -> PeerMessages.notice(last).hasInventoryRequest());
    }
    manager.inventoryReceived(to, ByteString.EMPTY);
    host.run();
  }

  private void sent(long to, boolean received) {
    manager.sent(to, received);
    host.run();
  }

  private List<Long> sentSnapshots() {
    return host.sent.stream()
        .filter(Message::hasSnapshot)
        .map(message -> message.getSnapshot().getMetadata().getIndex())
        .toList();
  }

  /** Saves the body of a leader's snapshot, and returns the rest. */
  private Snapshot received(long index) throws Exception {
    directory.save(index, ByteString.EMPTY, SnapshotManagerTest::writeData);
    Snapshot.Builder snapshot = Snapshot.newBuilder();
    snapshot
        .getMetadataBuilder()
        .setIndex(index)
        .setTerm(1)
        .setConfState(peers.members().toConfState());
    return snapshot.setData(ClusterMode.NATIVE.memberFormat().write(peers.members())).build();
  }

  private AtomicBoolean install(long index) throws Exception {
    Snapshot snapshot = received(index);
    log.install(snapshot, null);
    state.dispatchedIndex = index;
    AtomicBoolean applied = new AtomicBoolean();
    manager.install(snapshot, () -> applied.set(true));
    host.run();
    return applied;
  }

  /** Subscribes to a feed without demand. */
  private TestSubscriber<FeedPages.Page> feedFrom(long index) {
    var source = new FeedPages.Source(log, false, entry -> List.of());
    applier.pages().open(source, new MemoryBudget(1, 1, () -> 1).share());
    return applier
        .pages()
        .from(Positions.of(index), true)
        .subscribeWith(TestSubscriber.builder().initialRequest(0).<FeedPages.Page>build());
  }

  private static List<Permits.Permit> takeAll(Permits permits) {
    return List.of(permits.request(() -> {}), permits.request(() -> {}));
  }

  private static long freePermits(Permits permits) {
    List<Permits.Permit> taken = takeAll(permits);
    long free = taken.stream().filter(Permits.Permit::isGranted).count();
    taken.forEach(Permits.Permit::release);
    return free;
  }

  private Path file(long index, String kind) {
    return root.resolve("snapshots").resolve("%016x.%s".formatted(index, kind));
  }

  /** Returns the names in the snapshot directory, with decimal indexes. */
  private String files() {
    try {
      return SnapshotDirectory.list(root.resolve("snapshots")).stream()
          .map(DurableFiles::name)
          .sorted()
          .map(name -> Long.parseLong(name.substring(0, 16), 16) + name.substring(16))
          .collect(Collectors.joining(" "));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A store of more than 20 MB makes the volume tight, and two of 50 MB do not fit. */
  private void resizeStore(long bytes) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(store.toFile(), "rw")) {
      file.setLength(bytes);
    }
  }

  private static void writeData(Path target) throws IOException {
    Files.writeString(Files.createDirectory(target).resolve("file"), "data");
  }

  private static void failToWrite(Path target) throws IOException {
    throw new IOException("cannot write " + target);
  }

  private class Machine implements StateMachine<Long, Long> {
    @Override
    public Long apply(Long command, Context context) {
      return command;
    }

    @Override
    public SnapshotWriter snapshot() throws IOException {
      captures++;
      if (captureFails) {
        throw new IOException("cannot capture");
      }
      return new SnapshotWriter() {
        @Override
        public void write(Path target) throws Exception {
          writer.write(target);
        }

        @Override
        public void close() {
          closedWriters++;
        }
      };
    }

    @Override
    public void restore(Path snapshot) {}
  }

  private final class Store extends Machine implements DurableStateMachine<Long, Long> {
    @Override
    public long open(Path path) {
      return 0;
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}
  }
}
