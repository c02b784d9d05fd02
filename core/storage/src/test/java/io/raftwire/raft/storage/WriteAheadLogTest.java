// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.IDENTITY;
import static io.raftwire.raft.storage.Fixtures.OWNER;
import static io.raftwire.raft.storage.Fixtures.entries;
import static io.raftwire.raft.storage.Fixtures.openDirectory;
import static io.raftwire.raft.storage.Fixtures.segments;
import static io.raftwire.raft.storage.Fixtures.snapshot;
import static io.raftwire.raft.storage.Fixtures.zero;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.directory.DirectoryReader;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.IdentityFile;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the log writes its files, and how it accounts for their space and for its heap. */
@Timeout(60)
class WriteAheadLogTest {

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long ANY = Long.MAX_VALUE;
  private static final long BUSY = 1_000_000;

  @TempDir Path directory;
  private DataDirectory data;
  private WriteAheadLog log;

  /** Opens the log, after a clean shutdown if it is open. */
  private void open(int segmentBytes, long heapBytes) throws IOException {
    if (data != null) {
      data.close(true);
    }
    data = openDirectory(directory, segmentBytes, heapBytes);
    log = data.log();
  }

  @AfterEach
  void close() throws IOException {
    data.close(false);
  }

  @Test
  void aLogWithoutAnOwnerHasNothingToWriteAndGetsNoneAfterItsClose() throws IOException {
    data = DataDirectory.open(directory, KIB, 0);
    log = data.log();

    log.flush();
    log.sync();
    assertThat(log.needsSync()).isFalse();

    data.close(true);
    assertThatThrownBy(() -> log.create(OWNER)).hasMessageContaining("closed");
    assertThat(directory.resolve("log")).doesNotExist();
  }

  @Test
  void aFlushMakesARecordVisibleAndOnlyASyncDurable() throws IOException {
    open(MIB, 0);
    append(1, 10);
    assertThat(read().group(1).lastIndex()).isZero();

    log.flush();
    assertThat(read().group(1).lastIndex()).isEqualTo(1);
    assertThat(log.needsSync()).isTrue();

    log.sync();
    assertThat(log.needsSync()).isFalse();
  }

  @Test
  void aLargeBatchIsNotKeptOnTheHeapUntilItsFlush() throws IOException {
    open(8 * MIB, 0);
    ByteString large = ByteString.copyFrom(new byte[MIB]);

    append(1, MIB);
    assertThat(read().group(1).lastIndex()).isEqualTo(1);

    log.group(2).writeIdentity(new Identity(IDENTITY.member(), IDENTITY.cluster(), 3, large));
    assertThat(read().groups()).containsExactly(2L);
  }

  @Test
  void aSyncThatFreesNoSegmentDoesNotWriteTheIdentityFile() throws IOException {
    open(KIB, 0);
    append(1, KIB);
    append(1, 10);
    byte[] before = Files.readAllBytes(directory.resolve(IdentityFile.NAME));

    log.sync();

    assertThat(directory.resolve(IdentityFile.NAME)).hasBinaryContent(before);
  }

  @Test
  void aSegmentThatHasReachedANewSizeIsSealedAtOnce() throws IOException {
    open(MIB, 0);
    append(1, 5000);
    open(MIB, 0);
    int withoutTheFinalZeros = (int) log.bytes() - 32;

    log.resizeSegments(withoutTheFinalZeros + 1);
    assertThat(segments(directory)).hasSize(1);

    log.resizeSegments(withoutTheFinalZeros);
    assertThat(segments(directory)).hasSize(2);
  }

  @Test
  void theLossOfTheLastSegmentIsReportedEvenAfterAKill() throws IOException {
    open(KIB, 0);
    append(1, KIB);
    append(1, 10);
    log.sync();
    data.close(false);

    Files.delete(segments(directory).get(1));

    assertThatThrownBy(() -> open(KIB, 0)).isInstanceOf(CorruptedDataException.class);
  }

  @Test
  void aRecoveryDeletesObsoleteSegmentsAndCountsTheOthers() throws IOException {
    open(KIB, 0);
    writeGarbage(KIB);
    append(1, KIB);
    append(1, KIB);
    data.close(true);
    Path obsolete = Files.write(directory.resolve("log/0000000000000001.seg"), new byte[KIB]);

    open(KIB, 0);

    assertThat(obsolete).doesNotExist();
    assertThat(log.bytes()).isEqualTo(DurableFiles.bytes(directory.resolve("log")));
  }

  @Test
  void onlyTheRecoveryThatErasesATornWriteReportsIt() throws IOException {
    open(MIB, 0);
    append(1, 5000);
    log.flush();
    data.close(false);
    zero(segments(directory).get(0), 1024, 1536);

    open(MIB, 0);
    assertThat(log.hadTornTail()).isTrue();

    open(MIB, 0);
    assertThat(log.hadTornTail()).isFalse();
  }

  @Test
  void aReaderRefusesWritesAndReportsAMissingIdentityFile() throws IOException {
    open(KIB, 0);
    append(1, 10);
    data.close(true);
    assertThatThrownBy(read()::sync).hasMessageContaining("closed");

    Files.delete(directory.resolve(IdentityFile.NAME));

    assertThatThrownBy(this::read).isInstanceOf(CorruptedDataException.class);
  }

  /** Each small write counts for 4 KiB. */
  @ParameterizedTest
  @CsvSource({"0, 0, 512", "1, 512, 1024", "128, 0, 1024"})
  void aTurnRewritesHalfAMibAndAsMuchAsWasAppended(int writes, int kibEach, int expectedKib)
      throws IOException {
    open(4 * MIB, 0);
    log.group(1).append(entries(1, 200, 1, 10_000), null);
    writeGarbage(4 * MIB);
    open(4 * MIB, 0);
    long before = log.bytes();
    for (int i = 0; i < writes; i++) {
      append(2, kibEach * KIB);
    }

    assertThat(log.reclaim(0, ANY)).isTrue();

    open(4 * MIB, 0);
    long rewrittenKib = (log.bytes() - before) / KIB - (long) writes * kibEach;
    assertThat(rewrittenKib).isBetween(expectedKib - 100L, expectedKib + 100L);
  }

  @Test
  void smallEntriesThatTakeManyLookupsAreRewrittenInSeveralTurns() throws IOException {
    open(MIB, 0);
    scatter(1, 400);
    writeGarbage(MIB);
    open(MIB, 0);

    int turns = 0;
    for (; turns < 100 && log.reclaim(0, ANY); turns++) {
      log.sync();
    }

    assertThat(turns).isBetween(3, 5);
  }

  @Test
  void copiesAreSpreadOverSegments() throws IOException {
    open(MIB, 0);
    log.group(1).append(entries(1, 30, 1, 10_000), null);
    writeGarbage(MIB);
    log.resizeSegments(32 * KIB);

    log.reclaim(0, ANY);
    log.sync();

    assertThat(segments(directory)).hasSizeGreaterThan(3);
  }

  @Test
  void aRewriteNeedsALogAboveItsThresholdAndTwiceTheSpaceOfTheOldestSegment() throws IOException {
    open(KIB, 0);
    append(1, KIB);
    append(1, 10 * KIB);
    writeGarbage(30 * KIB);
    long oldest = Files.size(segments(directory).get(0));

    assertThat(log.reclaim(log.bytes(), ANY)).isFalse();
    assertThat(log.reclaim(0, 2 * oldest - 1)).isFalse();
    assertThat(log.reclaim(log.bytes() - 1, 2 * oldest)).isTrue();
  }

  @Test
  void theLargeGroupsInTheOlderHalfOfALogAboveItsThresholdShouldCompact() throws IOException {
    open(KIB, MIB);
    append(1, 10);
    // Each of these groups fills a segment.
    for (long group = 2; group <= 6; group++) {
      append(group, 5 * KIB);
    }

    assertThat(log.groupsToCompact(log.bytes())).isEmpty();
    assertThat(log.groupsToCompact(log.bytes() - 1)).containsExactly(2L, 3L, 4L);
  }

  @Test
  void theGroupsWithLargeIndexesShouldCompactOnceTheIndexExceedsItsHeapByAHalf()
      throws IOException {
    open(MIB, 2000);
    scatter(1, 5);
    scatter(2, 15);
    scatter(3, 80);
    assertThat(log.indexBytes()).isEqualTo(3000);
    assertThat(log.groupsToCompact(ANY)).isEmpty();

    scatter(3, 1);

    assertThat(log.groupsToCompact(ANY)).containsExactly(2L, 3L);
  }

  @Test
  void theIndexableSizeIsExtrapolatedFromTheIndexSoFar() throws IOException {
    open(MIB, 3000);
    assertThat(log.indexableBytes()).isEqualTo(Long.MAX_VALUE);

    scatter(1, 25);

    assertThat(log.indexBytes()).isEqualTo(3000 / 4);
    assertThat(log.indexableBytes()).isEqualTo(4 * log.bytes());
  }

  @ParameterizedTest
  @CsvSource({"0, false", "90, true"})
  void theCacheGetsTheHeapThatTheIndexLeaves(int positions, boolean evicted) throws IOException {
    open(MIB, 3000);
    scatter(1, positions);

    append(2, 1000);
    log.flush();

    assertThat(log.group(2).isEvicted(1)).isEqualTo(evicted);
  }

  private WriteAheadLog read() throws IOException {
    return new DirectoryReader(directory).log();
  }

  private void append(long id, int bytes) throws IOException {
    GroupLog group = log.group(id);
    group.append(entries(group.lastIndex() + 1, 1, 1, bytes), null);
  }

  /** Adds positions of 30 bytes each to a group's index, by replacing its last entry. */
  private void scatter(long id, int positions) throws IOException {
    GroupLog group = log.group(id);
    group.append(entries(group.lastIndex() + 1, 2, 1, 0), null);
    for (int i = 0; i < positions; i++) {
      group.append(entries(group.lastIndex(), 2, 1, 0), null);
    }
  }

  private void writeGarbage(int bytes) throws IOException {
    append(BUSY, bytes);
    long index = log.group(BUSY).lastIndex();
    log.group(BUSY).compact(snapshot(index, 1), index + 1);
    log.sync();
  }
}
