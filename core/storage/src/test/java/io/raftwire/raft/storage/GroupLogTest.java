// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.all;
import static io.raftwire.raft.storage.Fixtures.entries;
import static io.raftwire.raft.storage.Fixtures.flip;
import static io.raftwire.raft.storage.Fixtures.hardState;
import static io.raftwire.raft.storage.Fixtures.openDirectory;
import static io.raftwire.raft.storage.Fixtures.segments;
import static io.raftwire.raft.storage.Fixtures.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.raft.CompactedException;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class GroupLogTest {

  @TempDir Path directory;
  private DataDirectory data;
  private GroupLog log;

  private void open(int segmentBytes, long cacheBytes) throws IOException {
    data = openDirectory(directory, segmentBytes, cacheBytes);
    log = data.log().group(0);
  }

  @AfterEach
  void close() throws IOException {
    data.close(false);
  }

  @Test
  void invalidWritesChangeNothing() throws IOException {
    open(1024, 0);
    log.append(entries(1, 5, 1, 10), null);
    log.compact(snapshot(3, 1), 2);

    assertThatThrownBy(() -> log.append(entries(7, 1, 1, 0), null))
        .hasMessage("index of the first entry: 7 (expected: 4 to 6)");
    assertThatThrownBy(() -> log.append(entries(3, 1, 1, 0), null))
        .isInstanceOf(IllegalArgumentException.class);
    List<Entry> gap = List.of(entries(6, 1, 1, 0).get(0), entries(8, 1, 1, 0).get(0));
    assertThatThrownBy(() -> log.append(gap, null)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> log.compact(snapshot(6, 1), 1))
        .hasMessage("snapshot index: 6 (expected: 3 to 5)");
    assertThatThrownBy(() -> log.compact(snapshot(4, 1), 6))
        .hasMessage("keepFrom: 6 (expected: 0 to 5)");
    assertThatThrownBy(() -> log.install(snapshot(2, 1), null))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> log.term(0)).isInstanceOf(CompactedException.class);
    assertThatThrownBy(() -> log.entries(1, 3, 100)).isInstanceOf(CompactedException.class);
    log.compact(snapshot(2, 1), 3);

    data.log().sync();
    assertThat(log.snapshot()).contains(snapshot(3, 1));
    assertThat(all(log)).isEqualTo(entries(2, 4, 1, 10));
  }

  @Test
  void theCommitIndexStaysWithinTheLog() throws IOException {
    open(1024, 0);
    log.append(entries(1, 5, 1, 0), hardState(1, 9));
    assertThat(log.hardState()).isEqualTo(hardState(1, 5));
    log.append(entries(6, 5, 1, 0), null);
    assertThat(log.hardState()).isEqualTo(hardState(1, 5));
    log.compact(snapshot(7, 1), 1);
    assertThat(log.hardState()).isEqualTo(hardState(1, 7));
  }

  @Test
  void indexesAreUnsigned() throws IOException {
    open(1024, 0);
    log.install(snapshot(Long.MAX_VALUE - 1, 1), null);
    List<Entry> entries =
        List.of(
            Entry.newBuilder().setIndex(Long.MAX_VALUE).setTerm(1).build(),
            Entry.newBuilder().setIndex(Long.MIN_VALUE).setTerm(-1).build());
    log.append(entries, null);
    data.close(true);
    open(1024, 0);

    assertThat(all(log)).isEqualTo(entries);
    assertThat(log.term(Long.MIN_VALUE)).isEqualTo(-1);
  }

  @Test
  void anEntryMayBeLargerThanSegmentAndBuffer() throws IOException {
    open(1024, 0);
    List<Entry> entries = entries(1, 2, 1, 5 << 20);
    log.append(entries, hardState(1, 2));
    data.close(true);
    open(1024, 0);

    assertThat(all(log).equals(entries)).isTrue();
  }

  @Test
  void aSmallLogHasASmallFile() throws IOException {
    open(64 << 20, 0);
    log.append(entries(1, 10, 1, 100), null);
    data.log().sync();

    assertThat(data.log().bytes())
        .isEqualTo(Files.size(segments(directory).get(0)))
        .isLessThan(100_000);
  }

  @Test
  void segmentsAreDeletedWhenNoGroupNeedsThem() throws IOException {
    open(1024, 0);
    GroupLog other = data.log().group(1);
    other.append(entries(1, 1, 4, 10), hardState(4, 1));
    for (int i = 1; i <= 10; i++) {
      log.append(entries(i, 1, 1, 1000), null);
    }
    log.compact(snapshot(10, 1), 11);
    assertThat(data.log().bytes()).isGreaterThan(10_000);

    other.compact(snapshot(1, 4), 2);
    data.log().sync();
    assertThat(segments(directory)).hasSize(1);
    assertThat(data.log().bytes()).isEqualTo(Files.size(segments(directory).get(0)));
  }

  @Test
  @EnabledOnOs(OS.LINUX) // It shows the files that a process has open.
  void aSyncDoesNotWaitUntilTheSpaceOfDeletedSegmentsIsFree() throws IOException {
    open(1024, 0);
    List<Runnable> freeing = new ArrayList<>();
    data.log().freeSegmentsOn(freeing::add);
    for (int i = 1; i <= 3; i++) {
      log.append(entries(i, 1, 1, 1000), null);
    }
    int before = segments(directory).size();
    log.compact(snapshot(3, 1), 4);
    data.log().sync();

    assertThat(segments(directory)).hasSize(1);
    assertThat(OpenFiles.deletedBelow(directory)).isGreaterThanOrEqualTo(before - 1).isPositive();
    freeing.forEach(Runnable::run);
    assertThat(OpenFiles.deletedBelow(directory)).isZero();
  }

  @Test
  void onlyTheTailIsCachedAndCatchingUpDoesNotEvictIt() throws IOException {
    open(1 << 20, 10_000);
    List<Entry> entries = entries(1, 100, 1, 1000);
    for (Entry entry : entries) {
      log.append(List.of(entry), null);
    }
    data.log().sync();
    assertThat(all(log)).isEqualTo(entries);
    flip(segments(directory).get(0), 200, 0);

    assertThat(log.entries(95, 96, 0).get(0)).isSameAs(entries.get(94));
    assertThat(log.entries(90, 91, 0).get(0)).isNotSameAs(entries.get(89));
    assertThat(log.term(1)).isEqualTo(1);
    assertThatThrownBy(() -> log.entries(1, 2, 0))
        .isInstanceOf(UncheckedIOException.class)
        .hasCauseInstanceOf(CorruptedDataException.class);
  }

  @Test
  void aFailedWriteFailsAllLaterOnes() throws IOException {
    open(1024, 0);
    log.append(entries(1, 1, 1, 2000), null);
    Path obstacle = Files.createDirectories(directory.resolve("log/segment.tmp/obstacle"));
    assertThatThrownBy(() -> log.append(entries(2, 1, 1, 0), null)).isInstanceOf(IOException.class);
    Files.delete(obstacle);

    assertThatThrownBy(data.log()::sync).hasMessageContaining("failed earlier");
    data.close(true);
    open(1024, 0);
    assertThat(log.lastIndex()).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void readsRunConcurrentlyWithCompaction() throws Exception {
    open(1024, 0);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              try {
                for (int i = 1; i <= 100; i++) {
                  log.append(entries(i, 1, 1, 600), null);
                  log.compact(snapshot(i, 1), Math.max(1, i - 5));
                }
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    while (!writer.isDone()) {
      long from = log.firstIndex();
      long to = log.lastIndex() + 1;
      try {
        assertThat(log.entries(from, to, Long.MAX_VALUE))
            .isEqualTo(entries(from, (int) (to - from), 1, 600));
      } catch (CompactedException e) {
        assertThat(log.firstIndex()).isGreaterThan(from);
      }
    }
    writer.get();
  }
}
