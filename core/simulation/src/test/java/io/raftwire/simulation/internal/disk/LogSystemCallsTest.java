// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the log asks of the disk: the system calls that it needs, and no others. */
class LogSystemCallsTest {

  private final SimulationLoop loop = new SimulationLoop(1, null);
  private final Disk disk = new Disk(loop);
  private SimulatedProcess process;
  private WriteAheadLog log;
  private int calls;
  private int largeWrites;

  @BeforeEach
  void start() throws IOException {
    calls = 0;
    largeWrites = 0;
    process = new SimulatedProcess(loop, "1", new RunSettings(loop, true));
    SimulatedFileSystem files = new SimulatedFileSystem(disk, process);
    files.onLargeWrite = () -> largeWrites++;
    countCalls(files);
    DataDirectory data = DataDirectory.open(files.getPath("/data"), 8 << 20, 0);
    data.claim(new Owner(Owner.Kind.HOST, MemberId.of(1), ClusterId.of(0), 7));
    log = data.log();
  }

  @Test
  void aBatchTakesOneWriteAndOneFsyncAndAnEmptyOneNothing() throws IOException {
    append(100);
    append(100);

    assertThat(callsOfASync()).isEqualTo(2);
    assertThat(callsOfASync()).isZero();
  }

  @Test
  void aLargeBatchExtendsTheFileWithOneMoreWriteAndFsync() throws IOException {
    append(900_000);

    assertThat(callsOfASync()).isEqualTo(4);
  }

  /** After a failed fsync, Linux would never write their pages otherwise. */
  @Test
  void aRecoveryWritesThoseRecordsAgainThatMayNotBeDurable() throws IOException {
    append(300_000);
    log.sync();
    append(1_100_000);
    process.kill();

    start();
    assertThat(largeWrites).isEqualTo(1);

    process.kill();
    start();
    assertThat(largeWrites).isZero();
  }

  @Test
  void whatARecoveryHasTruncatedDoesNotReturnAfterAPowerLoss() throws IOException {
    append(400_000);
    log.sync();
    for (int round = 0; round < 8; round++) {
      append(400_000);
      log.sync();
      long withAHole = log.bytes();
      process.kill();
      start();
      process.kill();

      disk.losePower();

      assertThat(disk.used(List.of("data", "log"))).isEqualTo(log.bytes()).isLessThan(withAHole);
      start();
    }
  }

  private void append(int bytes) throws IOException {
    Entry.Builder entry = Entry.newBuilder().setIndex(log.group(0).lastIndex() + 1).setTerm(1);
    log.group(0).append(List.of(entry.setData(ByteString.copyFrom(new byte[bytes])).build()), null);
  }

  private int callsOfASync() throws IOException {
    calls = 0;
    log.sync();
    return calls;
  }

  private void countCalls(SimulatedFileSystem files) {
    files.crashAt(
        1,
        () -> {
          calls++;
          countCalls(files);
        });
  }
}
