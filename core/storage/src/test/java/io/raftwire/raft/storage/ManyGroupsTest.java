// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.IDENTITY;
import static io.raftwire.raft.storage.Fixtures.OWNER;
import static io.raftwire.raft.storage.Fixtures.all;
import static io.raftwire.raft.storage.Fixtures.entries;
import static io.raftwire.raft.storage.Fixtures.hardState;
import static io.raftwire.raft.storage.Fixtures.openDirectory;
import static io.raftwire.raft.storage.Fixtures.segments;
import static io.raftwire.raft.storage.Fixtures.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raft.storage.internal.wal.Segment;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Removal and reclamation. {@code StorageCrashTest} adds crashes. */
@Timeout(120)
class ManyGroupsTest {

  private static final int SEGMENT = 32 << 10;
  private static final int THRESHOLD = 2 * SEGMENT;
  private static final long BUSY = 1_000_000;
  private static final Identity SECOND =
      new Identity(MemberId.of(1L << 48 | 1), IDENTITY.cluster(), 3, ByteString.EMPTY);

  @TempDir Path directory;
  private DataDirectory data;
  private WriteAheadLog log;

  @BeforeEach
  void open() throws IOException {
    open(SEGMENT);
  }

  private void open(int segmentBytes) throws IOException {
    open(segmentBytes, /* cacheBytes= */ 0);
  }

  private void open(int segmentBytes, long cacheBytes) throws IOException {
    if (data != null) {
      data.close(true);
    }
    data = openDirectory(directory, segmentBytes, cacheBytes);
    log = data.log();
  }

  @AfterEach
  void close() throws IOException {
    data.close(false);
  }

  @Test
  void aReadOfScatteredEntriesReturnsThemInParts() throws IOException {
    open(16 << 20);
    create(7, 1, 10);
    create(BUSY, 1, 10);
    for (int index = 2; index <= 200; index++) {
      log.group(BUSY).append(entries(index, 1, 1, 30_000), null);
      log.group(7).append(entries(index, 1, 1, 10), null);
    }
    log.flush();
    List<Entry> all = all(log.group(7));

    List<Entry> part = log.group(7).entries(1, 201, 1 << 20);

    assertThat(all).hasSize(200);
    assertThat(part).hasSizeBetween(50, 100).isEqualTo(all.subList(0, part.size()));
  }

  /** tikv/raft-engine#54. */
  @Test
  void raftEngine54ATombstoneOutlivesItsSegment() throws Exception {
    create(7, 3, 100);
    log.sync();
    data.snapshots(7).save(2, ByteString.EMPTY, Files::createFile);
    log.group(7).remove();
    log.sync();
    data.deleteRemoved(7);
    assertThat(directory.resolve("snapshots")).isEmptyDirectory();
    replaceAllSegments();
    open();

    assertThat(log.groups()).isEmpty();
    assertThat(log.tombstones()).isEqualTo(Map.of(7L, IDENTITY.member()));
    assertThat(log.group(7).lastIndex()).isZero();
    assertThatThrownBy(() -> log.group(7).append(entries(1, 1, 1, 1), null))
        .hasMessage("group 7 was removed");
    assertThatThrownBy(() -> log.group(7).writeIdentity(IDENTITY))
        .hasMessage("member of group 7: 1 (expected: greater than 1, which was removed)");
  }

  /** tikv/raft-engine#142. */
  @Test
  void raftEngine142AnOldTombstoneDoesNotEraseANewReplica() throws Exception {
    create(7, 5, 100);
    log.sync();
    data.snapshots(7).save(2, ByteString.EMPTY, Files::createFile);
    log.group(7).remove();
    writeGarbage(SEGMENT);
    log.group(7).writeIdentity(SECOND);
    log.group(7).append(entries(1, 3, 2, 10), hardState(2, 3));
    log.sync();
    assertThat(data.snapshots(7).hasData(2)).isFalse();
    data.snapshots(7).save(3, ByteString.EMPTY, Files::createFile);
    data.deleteRemoved(7);
    replaceAllSegments();
    open();

    assertThat(log.groups()).containsExactly(7L);
    assertThat(log.group(7).identity()).isEqualTo(SECOND);
    assertThat(log.group(7).tombstone()).isEqualTo(IDENTITY.member());
    assertThat(all(log.group(7))).isEqualTo(entries(1, 3, 2, 10));
    data.snapshots(7).verify(3);
  }

  /** tikv/raft-engine#193. */
  @Test
  void raftEngine193IdleGroupsDoNotPinOldSegments() throws IOException {
    for (int id = 0; id < 20; id++) {
      create(id, id % 4, 100);
    }
    for (int round = 0; round < 12; round++) {
      writeGarbage(SEGMENT);
      reclaim();
      assertThat(log.bytes()).isLessThan(THRESHOLD + SEGMENT);
    }
    open();

    for (int id = 0; id < 20; id++) {
      assertThat(all(log.group(id))).isEqualTo(entries(1, id % 4, 1, 100));
      assertThat(log.group(id).hardState()).isEqualTo(hardState(1, 0));
      assertThat(log.group(id).identity()).isEqualTo(IDENTITY);
    }
  }

  @Test
  void liveDataAboveTheThresholdIsRewrittenRarelyAndItsGroupIsReported() throws IOException {
    create(1, 1, 100);
    create(2, 0, 0);
    assertThat(log.groupsToCompact(THRESHOLD)).isEmpty();
    for (int index = 1; index <= 8; index++) {
      log.group(2).append(entries(index, 1, 1, SEGMENT), null);
    }
    assertThat(log.reclaim(THRESHOLD, Long.MAX_VALUE)).isFalse();
    assertThat(log.groupsToCompact(THRESHOLD)).containsExactly(2L);

    for (int round = 0; round < 24; round++) {
      writeGarbage(SEGMENT);
      reclaim();
      assertThat(log.bytes()).isLessThan(20L * SEGMENT);
    }
    // Each appended entry fills a segment.
    List<Path> files = segments(directory);
    assertThat(Segment.numberOf(DurableFiles.name(files.get(files.size() - 1))))
        .isBetween(8 + 24 + 8, 2 * (8 + 24));
  }

  @Test
  void aNearlyFullVolumeOnlyNeedsSpaceForTheGroupsInTheOldestSegment() throws IOException {
    create(1, 1, SEGMENT / 8);
    for (int i = 0; i < 8; i++) {
      writeGarbage(SEGMENT);
    }
    create(2, 1, SEGMENT);
    log.sync();

    assertThat(log.reclaim(THRESHOLD, SEGMENT / 8)).isFalse();
    assertThat(log.reclaim(THRESHOLD, SEGMENT / 2)).isTrue();

    log.sync();
    assertThat(log.bytes()).isLessThan(5L * SEGMENT);
    assertThat(all(log.group(1))).isEqualTo(entries(1, 1, 1, SEGMENT / 8));
  }

  @Test
  void groupsWithLargeIndexesAreAskedToCompactBesideTheOldAndLargeOnes() throws IOException {
    create(1, 1, 16 * SEGMENT);
    for (int i = 0; i < 16; i++) {
      writeGarbage(SEGMENT);
    }
    // Group 2 is young and small, but has a position in each of the last segments.
    create(2, 1, 10);
    for (int index = 2; index <= 5; index++) {
      writeGarbage(SEGMENT);
      log.group(2).append(entries(index, 1, 1, 10), null);
    }

    assertThat(log.groupsToCompact(THRESHOLD)).containsExactly(1L, 2L);
  }

  @Test
  void manyGroupsAreAskedToCompactInTurnUnlessTheLogKeepsGrowing() throws IOException {
    open(SEGMENT, /* cacheBytes= */ 1 << 20);
    long threshold = fillWithEqualGroups(70, SEGMENT / 100);

    // A hundred entries fill a segment. Each group has four, besides their framing.
    List<Long> first = log.groupsToCompact(threshold);
    assertThat(first).hasSizeBetween(20, 25).isEqualTo(ids(0, first.size()));

    for (long id : first) {
      log.group(id).compact(snapshot(4, 1), 5);
    }
    assertThat(log.groupsToCompact(threshold)).startsWith((long) first.size());
    assertThat(log.groupsToCompact(log.bytes() * 4 / 7 + 8)).hasSameSizeAs(first);
    assertThat(log.groupsToCompact(log.bytes() * 4 / 7 - 8)).isEqualTo(ids(first.size(), 70));
  }

  @Test
  void severalLargeGroupsAreAskedToCompactTogether() throws IOException {
    open(SEGMENT, /* cacheBytes= */ 1 << 20);
    long threshold = fillWithEqualGroups(20, SEGMENT / 40);

    assertThat(log.groupsToCompact(threshold)).isEqualTo(ids(0, 16));
  }

  /** Has each group write four entries, in turn. Returns a size that the log just exceeds. */
  private long fillWithEqualGroups(int groups, int entryBytes) throws IOException {
    for (int id = 0; id < groups; id++) {
      create(id, 1, entryBytes);
    }
    for (int index = 2; index <= 4; index++) {
      for (int id = 0; id < groups; id++) {
        log.group(id).append(entries(index, 1, 1, entryBytes), null);
      }
    }
    return log.bytes() - 1;
  }

  private static List<Long> ids(long from, long to) {
    return LongStream.range(from, to).boxed().toList();
  }

  @Test
  void aLargeGroupIsRewrittenInSmallTurnsWhileItIsRead() throws Exception {
    open(4 << 20);
    create(1, 300, 10_000);
    List<Entry> expected = entries(1, 300, 1, 10_000);
    writeGarbage(4 << 20);
    // Below its threshold, a call only consumes the allowance for what was appended.
    assertThat(log.reclaim(Long.MAX_VALUE, Long.MAX_VALUE)).isFalse();
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Void> reader =
        CompletableFuture.runAsync(
            () -> {
              do {
                assertThat(all(log.group(1)).equals(expected)).isTrue();
              } while (!done.get());
            });
    try {
      assertThat(reclaim()).isBetween(5, 8);
    } finally {
      done.set(true);
    }
    reader.get();
    assertThat(segments(directory)).hasSize(1);
  }

  @Test
  void idleGroupsHaveNoFilesAndAddNothingToANewSegment() throws IOException {
    open(1 << 20);
    for (int id = 0; id < 1000; id++) {
      create(id, 3, 20);
      data.snapshots(id).deleteBefore(0);
    }
    writeGarbage(1 << 20);
    open();

    assertThat(log.groups()).hasSize(1000);
    assertThat(directory.resolve("snapshots")).doesNotExist();
    assertThat(segments(directory)).hasSize(2);
    assertThat(Files.size(segments(directory).get(1))).isLessThan(256);
  }

  @Test
  void anotherOwnerIsRefused() {
    assertThatThrownBy(() -> data.checkOwner(Owner.Kind.NODE, OWNER.id()))
        .hasMessage(
            directory
                + " belongs to host 1, which runs many groups (expected: the directory of member"
                + " 1)");
    assertThatThrownBy(
            () -> data.claim(new Owner(OWNER.kind(), MemberId.of(2), OWNER.cluster(), 3)))
        .hasMessageEndingWith("(expected: the directory of host 2)");
  }

  private void create(long id, int count, int entryBytes) throws IOException {
    log.group(id).writeIdentity(IDENTITY);
    log.group(id).append(entries(1, count, 1, entryBytes), hardState(1, 0));
  }

  private void writeGarbage(int bytes) throws IOException {
    GroupLog busy = log.group(BUSY);
    long index = busy.lastIndex() + 1;
    busy.append(entries(index, 1, 1, bytes), null);
    busy.compact(snapshot(index, 1), index + 1);
    log.sync();
  }

  /** Returns the number of turns. */
  private int reclaim() throws IOException {
    int turns = 0;
    while (log.reclaim(THRESHOLD, Long.MAX_VALUE)) {
      log.sync();
      assertThat(++turns).isLessThan(100);
    }
    return turns;
  }

  private void replaceAllSegments() throws IOException {
    List<Path> before = segments(directory);
    for (int round = 0; round < 4; round++) {
      writeGarbage(SEGMENT);
      reclaim();
    }
    assertThat(segments(directory)).doesNotContainAnyElementsOf(before);
  }
}
