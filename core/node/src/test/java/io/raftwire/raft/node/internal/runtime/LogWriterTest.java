// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.config.HostConfig;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.storage.identity.Owner;
import io.raftwire.raft.storage.wal.GroupLog;
import io.raftwire.raft.storage.wal.WriteAheadLog;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the log's file grows. The writer runs on the test's thread. */
class LogWriterTest implements HostRecorder {

  private final List<Throwable> failures = new ArrayList<>();
  private final List<Integer> syncedEntries = new ArrayList<>();
  private LogWriter writer;
  private WriteAheadLog log;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    HostConfig config = TestReplica.in(directory, this).node.settings();
    writer = new LogWriter(config, new RunningClock(config), failures::add, group -> {});
    writer.open(16 << 20);
    writer.directory().claim(new Owner(Owner.Kind.HOST, MemberId.of(1), ClusterId.of(0), 7));
    log = writer.directory().log();
  }

  @AfterEach
  void close() {
    writer.close(true).block();
    assertThat(failures).isEmpty();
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
    assertThat(syncedEntries).containsExactly(1);

    append(30_000);

    assertThat(syncedEntries).containsExactly(1, 1, 0);
  }

  @Test
  void aLargeBatchReservesNoSpaceForFurtherOnes() {
    long sizeAtCompletion = append(500_000);

    assertThat(log.bytes()).isEqualTo(sizeAtCompletion);
  }

  @Override
  public void synced(Duration duration, int entries) {
    syncedEntries.add(entries);
  }

  /** Writes an entry, and returns the log's size at the time when the entry is reported durable. */
  private long append(int bytes) {
    GroupLog group = log.group(0);
    Entry entry =
        Entry.newBuilder()
            .setIndex(group.lastIndex() + 1)
            .setTerm(1)
            .setData(ByteString.copyFrom(new byte[bytes]))
            .build();
    List<Long> sizes = new ArrayList<>();
    writer.write(() -> group.append(List.of(entry), null), 1, true, () -> sizes.add(log.bytes()));
    assertThat(sizes).hasSize(1);
    return sizes.get(0);
  }
}
