// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.rules.Pace;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.storage.OpenFiles;
import io.raftwire.raft.storage.internal.directory.DirectoryReader;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** The writer runs on the test's thread. The election timeout is one second. */
class LogWriterTest {

  private static final int KIB = 1 << 10;
  private static final long SECOND = 1_000_000_000;

  @TempDir Path directory;
  private ManualLog host;
  private LogWriter writer;
  private WriteAheadLog log;

  @BeforeEach
  void create() throws IOException {
    host = new ManualLog(directory);
    restart(64 << 20);
  }

  @AfterEach
  void close() throws IOException {
    host.close();
    assertThat(host.failures).isEmpty();
  }

  @Test
  void smallBatchesDoNotWaitForAnExtensionEvenIfOneIsLargerThanTheLast() {
    long written = 0;
    for (int i = 0; i < 60; i++) {
      int bytes = i % 2 == 0 ? 10_000 : 19_000;
      long sizeBefore = log.bytes();

      assertThat(append(bytes)).as("the size after batch %s", i).isEqualTo(sizeBefore);

      written += bytes;
      assertThat(log.bytes()).isBetween(written, written + (320 << 10));
    }
  }

  @Test
  void theFsyncOfAnExtensionIsRecordedLikeAnyOther() {
    append(10_000);
    assertThat(host.syncedEntries).containsExactly(1);

    append(30_000);

    assertThat(host.syncedEntries).containsExactly(1, 1, 0);
  }

  @Test
  void aLargeBatchReservesNoSpaceForFurtherOnes() {
    long sizeAtCompletion = append(500_000);

    assertThat(log.bytes()).isEqualTo(sizeAtCompletion);
  }

  @Test
  void aVolumeThatIsShortOfSpaceGetsNoPreallocation() {
    setFreeBytes(10 << 20);
    long before = log.bytes();

    append(40_000);

    assertThat(log.bytes()).isEqualTo(before);
  }

  @Test
  void theWritesOfABatchShareAnFsyncAndCompleteAfterIt() {
    List<Boolean> durable = new ArrayList<>();
    writer.write(() -> host.append(0, 10), 1, true, () -> durable.add(!log.needsSync()));
    writer.write(() -> host.append(1, 10), 2, false, () -> durable.add(!log.needsSync()));

    host.run();

    assertThat(durable).containsExactly(true, true);
    assertThat(host.syncedEntries).containsExactly(3);
  }

  @Test
  void aWriteThatNeedsNoFsyncIsFlushedAndSyncedOnlyOnRequest() throws IOException {
    writer.write(() -> host.append(0, 10), 1, false, () -> {});
    assertThat(run(writer.awaitWrites(false))).isCompleted();
    assertThat(new DirectoryReader(directory).log().group(0).lastIndex()).isEqualTo(1);
    assertThat(host.syncedEntries).isEmpty();

    assertThat(run(writer.awaitWrites(true))).isCompleted();
    assertThat(run(writer.awaitWrites(true))).isCompleted();

    assertThat(host.syncedEntries).containsExactly(1);
  }

  @Test
  void aSyncedWriteIsDurableWhenItCompletes() {
    Mono<Void> write = writer.writeAndSync(() -> host.append(0, 10));

    assertThat(run(write.then(Mono.fromSupplier(log::needsSync)))).isCompletedWithValue(false);
    assertThat(log.group(0).lastIndex()).isEqualTo(1);
  }

  @Test
  void theResultOfACallWaitsForDemand() {
    StepVerifier.create(writer.call(() -> 7), 0)
        .then(host::run)
        .thenRequest(1)
        .expectNext(7)
        .expectComplete()
        .verify(Duration.ofSeconds(5));
  }

  @Test
  void anUncheckedExceptionFailsOnlyItsCall() {
    RuntimeException invalid = new IllegalArgumentException();
    Mono<Void> call =
        writer.writeAndSync(
            () -> {
              throw invalid;
            });

    assertThat(failureOf(run(call))).isSameAs(invalid);
    append(10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIoErrorFailsItsWholeBatchAndAllLaterWork(boolean wrapped) {
    IOException error = new IOException("bad sector");
    List<String> done = new ArrayList<>();
    writer.write(() -> host.append(0, 10), 1, true, () -> done.add("earlier"));
    CompletableFuture<Void> failed =
        run(
            writer.writeAndSync(
                () -> {
                  throw wrapped ? new IOException("wrapper", error) : error;
                }));
    CompletableFuture<Boolean> later = run(writer.call(() -> done.add("later")));

    Throwable failure = host.failures.remove(0);
    assertThat(failure).hasMessageContaining("bad sector").hasMessageNotContaining("wrapper");
    assertThat(failureOf(failed)).isSameAs(failure);
    assertThat(failureOf(later)).isSameAs(failure);
    assertThat(done).isEmpty();
    assertThat(run(writer.awaitWrites(true))).isCompleted();
    assertThat(run(writer.keepBallast())).isCompletedWithValue(null);
  }

  @Test
  void aCompletionThatThrowsFailsTheLogAndTheCallsOfItsBatch() {
    writer.write(
        () -> {},
        0,
        false,
        () -> {
          throw new IllegalStateException();
        });

    assertThat(failureOf(run(writer.call(() -> 7)))).isSameAs(host.failures.remove(0));
  }

  /** A clean close releases the preallocated space. */
  @ParameterizedTest
  @CsvSource({"true, false, true", "false, false, false", "true, true, false"})
  void aCloseIsCleanOnRequestUnlessTheLogHasFailed(boolean requested, boolean failed, boolean clean)
      throws IOException {
    if (failed) {
      run(writer.call(() -> Files.size(directory.resolve("missing"))));
      host.failures.clear();
    }

    assertThat(run(writer.close(requested))).isCompleted();

    assertThat(Files.size(segment(1)) < log.bytes()).isEqualTo(clean);
  }

  @Test
  void aCallAfterTheCloseIsRefused() {
    run(writer.close(true));

    assertThat(failureOf(run(writer.call(() -> 7)))).isInstanceOf(RequestException.class);
  }

  @Test
  void aCloseReportsItsFailure() throws IOException {
    append(10);
    Files.createDirectories(directory.resolve("raft.identity.tmp/obstacle"));

    assertThat(failureOf(run(writer.close(true)))).isInstanceOf(IOException.class);
  }

  @Test
  void aNewWriterIsNotOpen() {
    assertThat(host.newWriter().isOpen()).isFalse();
    assertThat(writer.isOpen()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "0, ON_TIME, false",
    "1, OVERDUE, false",
    "2000, OVERDUE, false",
    "2001, STALLED, true",
    "4000, STALLED, true",
    "4001, HUNG, true"
  })
  void thePaceFollowsTheOldestPendingWriteBeyondTheAllowance(
      long millis, Pace pace, boolean stalled) {
    host.syncNanos = SECOND / 2;
    append(10);
    host.advance(60_000);
    assertThat(writer.pace()).isEqualTo(Pace.ON_TIME);

    writer.call(() -> 7).subscribe();
    host.advance(1000 + millis);
    writer.write(() -> {}, 0, false, () -> {});
    assertThat(writer.pace()).isEqualTo(pace);
    assertThat(pace.isStalled()).isEqualTo(stalled);

    host.run();
    host.advance(60_000);
    assertThat(writer.pace()).isEqualTo(Pace.ON_TIME);
  }

  @Test
  void theAllowanceIsTwiceTheLastSyncedBatchButAtMostHalvesEachTime() {
    host.syncNanos = SECOND;
    append(10);
    run(writer.call(() -> 7));
    assertThat(writer.allowanceNanos()).isEqualTo(2 * SECOND);

    host.syncNanos = 0;
    append(10);

    assertThat(writer.allowanceNanos()).isEqualTo(SECOND);
  }

  @ParameterizedTest
  @CsvSource({"1000000000, ''", "1000000001, WARN"})
  void anFsyncOfMoreThanASecondIsLogged(long nanos, String levels) {
    try (LoggedLines lines = new LoggedLines(LogWriter.class)) {
      host.syncNanos = nanos;

      append(10);

      assertThat(lines.takeLevels()).isEqualTo(levels);
    }
  }

  @Test
  void anIdleLogMeasuresItsVolumeTwicePerElectionTimeout() {
    host.setFreeBytes(0);
    host.advance(499);
    writer.tick();
    assertThat(host.run()).isZero();

    host.advance(1);
    writer.tick();
    host.run();

    assertThat(writer.volume().isShort()).isTrue();
  }

  @Test
  void theBallastIsThereWhenItsRequestCompletes() {
    assertThat(run(writer.keepBallast())).isCompletedWithValue(true);

    assertThat(directory.resolve("raft.ballast")).exists();
  }

  @ParameterizedTest
  @CsvSource({"1000000, true", "0, false"})
  void theSegmentsShrinkWithTheVolumeUnlessNoNewOneWouldFit(long freeBytes, boolean sealed) {
    append(100 * KIB);
    host.totalBytes = 2_000_000;

    setFreeBytes(freeBytes);

    assertThat(Files.exists(segment(2))).isEqualTo(sealed);
  }

  @Test
  void groupsAreAskedToCompactWithEachSegmentBeyondHalfOfTheLimit() throws IOException {
    restart(1024 * KIB);
    for (int segments = 1; segments <= 10; segments++) {
      append(64 * KIB);
      host.advance(1000);
      run(writer.awaitWrites(false));

      assertThat(host.askedToCompact.isEmpty()).isEqualTo(log.bytes() <= 512 * KIB);
      host.askedToCompact.clear();
    }

    host.advance(1000);
    run(writer.awaitWrites(false));
    assertThat(host.askedToCompact).isEmpty();
  }

  @Test
  void groupsAreAskedToCompactAtOnceWhenTheLimitFalls() throws IOException {
    restart(1024 * KIB);
    append(350 * KIB);
    host.totalBytes = 2000 * KIB;

    setFreeBytes(1400 * KIB);

    assertThat(writer.volume().isLogWithinLimit()).isTrue();
    assertThat(host.askedToCompact).containsExactly(0L);
  }

  @ParameterizedTest
  @CsvSource({"1100, 1000000000", "600, 1000000"})
  void aLogBeyondItsLimitOrOnAShortVolumeAsksOncePerElectionTimeout(int kib, long freeBytes)
      throws IOException {
    restart(1024 * KIB);
    setFreeBytes(freeBytes);
    append(kib * KIB);
    run(writer.awaitWrites(false));
    host.askedToCompact.clear();

    host.advance(999);
    run(writer.awaitWrites(false));
    assertThat(host.askedToCompact).isEmpty();

    host.advance(1);
    run(writer.awaitWrites(false));
    assertThat(host.askedToCompact).containsExactly(0L);
  }

  @Test
  void obsoleteSegmentsAreReclaimedWithoutFurtherWrites() throws IOException {
    restart(1024 * KIB);
    for (int idle = 1; idle <= 4; idle++) {
      host.append(idle, 10);
      discardSegments(10);
    }

    run(writer.awaitWrites(false));

    assertThat(log.bytes()).isLessThanOrEqualTo(512 * KIB);
    assertThat(log.group(1).lastIndex()).isEqualTo(1);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aBackgroundThreadFreesUpToSixteenSegmentsAtATime() throws IOException {
    restart(1024 * KIB);
    for (int round = 0; round < 2; round++) {
      discardSegments(20);
      log.sync();
      assertThat(OpenFiles.deletedBelow(directory)).isEqualTo(16);

      host.background.forEach(Runnable::run);
      host.background.clear();
      assertThat(OpenFiles.deletedBelow(directory)).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void segmentsAreFreedAtOnceOnAShortVolumeAndByAClose(boolean closes) throws IOException {
    restart(1024 * KIB);
    setFreeBytes(closes ? 1 << 30 : 10 << 20);
    discardSegments(2);

    run(closes ? writer.close(true) : writer.awaitWrites(true));

    assertThat(segment(1)).doesNotExist();
    assertThat(host.background).isEmpty();
  }

  private void restart(long maxLogBytes) throws IOException {
    host.stop();
    host.maxLogBytes = maxLogBytes;
    writer = host.open();
    log = host.log();
  }

  private Path segment(int number) {
    return directory.resolve("log/%016x.seg".formatted(number));
  }

  private <T> CompletableFuture<T> run(Mono<T> work) {
    CompletableFuture<T> result = work.toFuture();
    host.run();
    return result;
  }

  private static Throwable failureOf(CompletableFuture<?> result) {
    assertThat(result).isCompletedExceptionally();
    return result.handle((value, error) -> error).join();
  }

  private void setFreeBytes(long free) {
    host.setFreeBytes(free);
    host.advance(100);
    run(writer.awaitWrites(false));
  }

  /** Writes an entry, and returns the log's size at the time when the entry is reported durable. */
  private long append(int bytes) {
    List<Long> sizes = new ArrayList<>();
    writer.write(() -> host.append(0, bytes), 1, true, () -> sizes.add(log.bytes()));
    host.run();
    assertThat(sizes).hasSize(1);
    return sizes.get(0);
  }

  /** Fills segments of 64 KiB with entries, and compacts those. */
  private void discardSegments(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      host.append(0, 64 * KIB);
    }
    GroupLog group = log.group(0);
    SnapshotMetadata.Builder last = SnapshotMetadata.newBuilder().setIndex(group.lastIndex());
    group.compact(Snapshot.newBuilder().setMetadata(last).build(), group.lastIndex() + 1);
  }
}
