// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.OWNER;
import static io.raftwire.raft.storage.Fixtures.all;
import static io.raftwire.raft.storage.Fixtures.contents;
import static io.raftwire.raft.storage.Fixtures.copy;
import static io.raftwire.raft.storage.Fixtures.entries;
import static io.raftwire.raft.storage.Fixtures.flip;
import static io.raftwire.raft.storage.Fixtures.hardState;
import static io.raftwire.raft.storage.Fixtures.openDirectory;
import static io.raftwire.raft.storage.Fixtures.segments;
import static io.raftwire.raft.storage.Fixtures.truncate;
import static io.raftwire.raft.storage.Fixtures.zero;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.HardState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A torn tail is dropped; damage and loss are reported. */
@Timeout(120)
class LogRecoveryTest {

  private static final int SECTOR = 512;

  @TempDir Path temporary;
  private Path directory;

  @BeforeEach
  void chooseDirectory() {
    directory = temporary.resolve("data");
  }

  @Test
  void anySubsetOfUnsyncedSectorsLeavesAPrefix() throws IOException {
    DataDirectory data = openDirectory(directory, 8192, 0);
    data.log().group(0).append(entries(1, 1, 1, 100), null);
    data.log().sync();
    Path file = segments(directory).get(0);
    int synced = end(file);
    List<Integer> ends = new ArrayList<>();
    for (int i = 2; i <= 4; i++) {
      data.log().group(0).append(entries(i, 1, 1, 700), null);
      data.log().flush();
      ends.add(end(file));
    }
    data.close(false);
    Path saved = temporary.resolve("saved");
    copy(directory, saved);

    int sectors = end(file) / SECTOR + 1;
    for (int lost = 1; lost < 1 << sectors; lost++) {
      copy(saved, directory);
      for (int sector = 0; sector < sectors; sector++) {
        if ((lost >> sector & 1) != 0) {
          zero(file, Math.max(synced, sector * SECTOR), (sector + 1L) * SECTOR);
        }
      }
      int intact = Integer.numberOfTrailingZeros(lost) * SECTOR;
      long last = 1 + ends.stream().filter(end -> end <= intact).count();
      data = DataDirectory.open(directory, 8192, 0);
      assertThat(data.log().group(0).lastIndex()).as("lost: %s", lost).isEqualTo(last);
      // The same bytes again, to which a stale successor would fit.
      data.log().group(0).append(entries(last + 1, 1, 1, 700), null);
      data.log().sync();
      data.close(false);
      assertThat(lastIndex()).as("lost: %s", lost).isEqualTo(last + 1);
    }
  }

  @Test
  void aLargeWriteIsAtomic() throws IOException {
    DataDirectory data = openDirectory(directory, 1 << 20, 0);
    data.log().group(0).append(entries(1, 3, 1, 10), null);
    data.log().sync();
    data.log().group(0).append(entries(2, 30, 2, 10_000), hardState(2, 20));
    data.log().flush();
    data.close(false);
    zero(segments(directory).get(0), 500 * SECTOR, 501 * SECTOR);

    data = DataDirectory.open(directory, 1 << 20, 0);
    assertThat(all(data.log().group(0))).isEqualTo(entries(1, 3, 1, 10));
    assertThat(data.log().group(0).hardState()).isEqualTo(HardState.getDefaultInstance());
    data.close(true);
  }

  @Test
  @Tag("long")
  void aFlippedBitInAnyByteIsReported() throws IOException {
    write(2, 1024, 1100, false);
    for (Path file : segments(directory)) {
      for (int offset = end(file) - 1; offset >= 0; offset--) {
        flip(file, offset, offset % 8);
        assertThatThrownBy(this::lastIndex)
            .as("offset %s", offset)
            .isInstanceOf(CorruptedDataException.class)
            .hasMessageContainingAll(file.toString(), "at offset");
        flip(file, offset, offset % 8);
      }
    }
    Path identity = directory.resolve("raft.identity");
    for (int offset = 0; offset < Files.size(identity); offset++) {
      flip(identity, offset, offset % 8);
      assertRefused(identity);
      flip(identity, offset, offset % 8);
    }
    assertThat(lastIndex()).isEqualTo(2);
  }

  @Test
  void aZeroSectorIsDamageIfALaterRecordProvesThatItWasSynced() throws IOException {
    write(2, 8192, 2000, false);
    Path file = segments(directory).get(0);
    zero(file, SECTOR, 2 * SECTOR);
    assertRefused(file);
    zero(file, 32, SECTOR);
    assertRefused(file);
  }

  @Test
  void aZeroedTailIsDamageAfterACleanClose() throws IOException {
    write(2, 8192, 2000, true);
    Path file = segments(directory).get(0);
    zero(file, 6 * SECTOR, Files.size(file));
    assertRefused(file);
  }

  @Test
  void eachSegmentIsNeededInFull() throws IOException {
    write(3, 1024, 1100, false);
    assertThat(segments(directory)).hasSize(3);
    for (Path file : segments(directory)) {
      byte[] content = Files.readAllBytes(file);
      for (int size = end(file); size >= 0; size -= 16) {
        truncate(file, size);
        assertRefused(file);
      }
      Files.delete(file);
      assertRefused(file);
      Files.write(file, content);
    }
    assertThat(lastIndex()).isEqualTo(3);
  }

  @Test
  void aMissingLogIsReported() throws IOException {
    openDirectory(directory, 1024, 0).close(false);
    Path log = directory.resolve("log");
    DurableFiles.deleteRecursively(log);
    assertRefused(log);
    Files.createDirectory(log);
    assertRefused(log);
  }

  @Test
  void aMissingIdentityIsReportedUnlessNothingWasWritten() throws IOException {
    Path identity = directory.resolve("raft.identity");
    openDirectory(directory, 1024, 0).close(false);
    Files.delete(identity);
    write(1, 1024, 10, false);
    Files.delete(identity);
    assertRefused(identity);
  }

  @Test
  void snapshotsWithoutIdentityAndLogAreReported() throws Exception {
    DataDirectory data = openDirectory(directory, 1024, 0);
    data.snapshots(0).save(1, ByteString.EMPTY, Files::createFile);
    data.close(true);
    Files.delete(directory.resolve("raft.identity"));
    DurableFiles.deleteRecursively(directory.resolve("log"));
    assertRefused(directory.resolve("raft.identity"));
  }

  @Test
  void anOlderCopyOfTheLogIsReported() throws IOException {
    write(1, 8192, 10, true);
    copy(directory.resolve("log"), temporary.resolve("older"));
    write(1, 8192, 10, true);
    copy(temporary.resolve("older"), directory.resolve("log"));
    assertRefused(segments(directory).get(0));
  }

  @Test
  void aDivergedCopyOfTheLogIsReported() throws IOException {
    write(1, 8192, 10, true);
    Path fork = temporary.resolve("fork");
    copy(directory, fork);
    write(1, 8192, 10, true);
    DataDirectory data = DataDirectory.open(fork, 8192, 0);
    data.log().group(0).append(entries(2, 1, 2, 10), null);
    data.close(true);
    copy(fork.resolve("log"), directory.resolve("log"));
    assertRefused(segments(directory).get(0));
  }

  @Test
  void theLogOfAnotherDirectoryIsReported() throws IOException {
    write(1, 1024, 10, true);
    DataDirectory other = DataDirectory.open(temporary.resolve("other"), 1024, 0);
    other.claim(new Owner(OWNER.kind(), OWNER.id(), OWNER.cluster(), 99));
    other.close(true);
    copy(temporary.resolve("other/log"), directory.resolve("log"));
    assertThatThrownBy(this::lastIndex).hasMessageContaining("another data directory");
  }

  /** Appends entries with an fsync after each. */
  private void write(int count, int segmentBytes, int entryBytes, boolean clean)
      throws IOException {
    DataDirectory data = openDirectory(directory, segmentBytes, 0);
    GroupLog log = data.log().group(0);
    for (int i = 0; i < count; i++) {
      log.append(entries(log.lastIndex() + 1, 1, 1, entryBytes), null);
      data.log().sync();
    }
    data.close(clean);
  }

  private long lastIndex() throws IOException {
    DataDirectory data = DataDirectory.open(directory, 1024, 0);
    data.close(false);
    return data.log().group(0).lastIndex();
  }

  private void assertRefused(Path file) throws IOException {
    Map<String, String> before = contents(directory);
    assertThatThrownBy(this::lastIndex)
        .isInstanceOf(CorruptedDataException.class)
        .hasMessageStartingWith(file + " is damaged");
    assertThat(contents(directory)).isEqualTo(before);
  }

  /** Returns the end of the last record. */
  private static int end(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return (end + 31) & -32;
  }
}
