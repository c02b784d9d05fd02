// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

class LogReaderTest {

  private static final int BUDGET = 1 << 20;

  private final Queue<Runnable> ioThread = new ArrayDeque<>();
  private final LogReader reader =
      new LogReader(group -> Schedulers.fromExecutor(ioThread::add), 1, BUDGET);
  private final List<Integer> finished = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();

  @Test
  void theSmallReadsOfARestartDoNotWaitUntilEarlierResultsAreUsed() {
    IntStream.range(0, 1000).forEach(group -> read(group, 100));

    runIoThread();

    assertThat(finished).hasSize(1000).isSorted();
  }

  @Test
  void unusedResultsHoldUpFurtherReadsOnceTheyFillTheBudget() {
    List<LogReader.Read> reads =
        IntStream.range(0, 4).mapToObj(group -> read(group, BUDGET / 2)).toList();
    runIoThread();
    assertThat(finished).containsExactly(0, 1);
    assertThat(reads.get(2).progress()).isEqualTo(2);

    reads.get(0).release();
    reads.get(0).release();
    runIoThread();

    assertThat(finished).containsExactly(0, 1, 2);
  }

  @Test
  void aReadThatFailsOrIsReleasedEarlyLeavesNothingBehind() {
    LogReader.Read running = read(0, BUDGET);
    read(1, BUDGET).release();
    IOException failure = new IOException("injected");
    reader.submit(
        2,
        () -> {
          throw failure;
        },
        entries -> finished.add(2),
        failures::add);
    read(3, BUDGET);

    running.release();
    runIoThread();

    assertThat(finished).containsExactly(0, 3);
    assertThat(failures).containsExactly(failure);
  }

  private LogReader.Read read(int group, int bytes) {
    Entry entry = Entry.newBuilder().setData(ByteString.copyFrom(new byte[bytes])).build();
    return reader.submit(
        group, () -> List.of(entry), entries -> finished.add(group), failures::add);
  }

  private void runIoThread() {
    while (!ioThread.isEmpty()) {
      ioThread.remove().run();
    }
  }
}
