// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import static io.raftwire.raft.storage.internal.wal.Segment.HEADER_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.raftwire.raft.storage.OpenFiles;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a segment grows. {@code StorageCrashTest} adds crashes. */
class SegmentWriterTest {

  private static final int KIB = 1 << 10;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"1, 64", "2, 256"})
  void theFirstSegmentStartsWithLessSpaceThanALaterOne(int number, int kib) throws IOException {
    try (SegmentWriter writer = create(number)) {
      assertThat(spareBytes(writer)).isEqualTo(kib * KIB);
    }
  }

  @ParameterizedTest
  @CsvSource({"47, 256", "48, 4096"})
  void largeBatchesExtendTheFileInLargerSteps(int batchKib, int stepKib) throws IOException {
    try (SegmentWriter writer = create(2)) {
      for (long initial = writer.size(); writer.size() == initial; ) {
        write(writer, batchKib * KIB);
      }

      assertThat(spareBytes(writer)).isEqualTo(stepKib * KIB);
    }
  }

  @ParameterizedTest
  @CsvSource({"47, true", "48, false"})
  void onlySmallBatchesAreFollowedByAPreallocation(int batchKib, boolean extended)
      throws IOException {
    try (SegmentWriter writer = create(1)) {
      long initial = writer.size();
      write(writer, batchKib * KIB);

      writer.preallocate();

      assertThat(writer.size() > initial).isEqualTo(extended);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, false", "32, true"})
  void aPreallocationWaitsUntilTwoMoreBatchesWouldNotFit(int missingBytes, boolean extended)
      throws IOException {
    try (SegmentWriter writer = create(1)) {
      long initial = writer.size();
      write(writer, spareBytes(writer) - 3 * KIB + missingBytes);
      write(writer, KIB);

      writer.preallocate();

      assertThat(writer.size() > initial).isEqualTo(extended);
    }
  }

  @Test
  void aRecordIsNotPaddedWithTheBytesOfAnEarlierBatch() throws IOException {
    try (SegmentWriter writer = create(1)) {
      writer.append(0, record(KIB));
      write(writer, 128);
    }
    Path inOneBatch = Files.move(segment(1).file(), directory.resolve("first"));

    try (SegmentWriter writer = create(1)) {
      write(writer, KIB);
      write(writer, 128);
    }

    assertThat(segment(1).file()).hasSameBinaryContentAs(inOneBatch);
  }

  @Test
  void theBufferGrowsInFewStepsAndIsKeptUnlessItIsHuge() throws IOException {
    try (SegmentWriter writer = create(1)) {
      assertThat(kibAllocatedForABatch(writer)).isLessThan(16 * KIB);
      assertThat(kibAllocatedForABatch(writer)).isLessThan(KIB);

      write(writer, 5 << 20);

      assertThat(kibAllocatedForABatch(writer)).isGreaterThan(3 * KIB);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aFailedCreationLeavesNoFileOpen() throws IOException {
    Files.createDirectories(segment(1).file().resolve("obstacle"));

    assertThatThrownBy(() -> create(1)).isInstanceOf(IOException.class);

    assertThat(OpenFiles.below(directory)).isEmpty();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aFailedResumptionLeavesNoFileOpen() throws IOException {
    Path full = Path.of("/dev/full");
    LogRecovery.Tail tail = new LogRecovery.Tail(new Segment(full, 7, 1), HEADER_BYTES, KIB, 0);

    assertThatThrownBy(() -> SegmentWriter.resume(tail, KIB)).isInstanceOf(IOException.class);

    assertThat(OpenFiles.below(full)).isEmpty();
  }

  private Segment segment(int number) {
    return Segment.of(directory, 7, number);
  }

  private SegmentWriter create(int number) throws IOException {
    return SegmentWriter.create(segment(number), 32 << 20, 0);
  }

  /** Returns what records may take of the file, which must end with an empty header. */
  private static int spareBytes(SegmentWriter writer) {
    assertThat(writer.segment().file()).hasSize(writer.size());
    return (int) writer.size() - writer.offset() - HEADER_BYTES;
  }

  private static void write(SegmentWriter writer, int bytes) throws IOException {
    writer.append(0, record(bytes));
    writer.flush();
  }

  /** Returns a record that takes a multiple of 32 bytes, of which some are padding. */
  private static LogRecord record(int bytes) {
    ByteString data = ByteString.copyFrom(new byte[bytes - 2 * HEADER_BYTES]);
    return new LogRecord.Copy(List.of(Entry.newBuilder().setIndex(1).setData(data).build()));
  }

  /** Writes a batch of 3 MiB. */
  private static long kibAllocatedForABatch(SegmentWriter writer) throws IOException {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    LogRecord record = record(64 * KIB);
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 48; i++) {
      writer.append(0, record);
    }
    writer.flush();
    return (threads.getCurrentThreadAllocatedBytes() - before) / KIB;
  }
}
