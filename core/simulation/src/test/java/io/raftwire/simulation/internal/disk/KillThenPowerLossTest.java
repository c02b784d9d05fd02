// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/**
 * A killed process leaves changes that the next one sees, but that are not durable. These tests
 * kill an operation at each of its system calls, kill the next process at each of its own, and then
 * cut the power.
 */
class KillThenPowerLossTest {

  private static final int POWER_LOSSES = 16;
  private static final ByteString CONTENT = ByteString.copyFromUtf8("content");

  @Test
  void aSnapshotThatIsBeingDeletedIsWholeOrAbsent() throws Exception {
    forEachCrash(
        path -> SnapshotDirectory.open(path).save(1, CONTENT, Files::createFile),
        path -> SnapshotDirectory.open(path).deleteBefore(2),
        path -> SnapshotDirectory.open(path),
        path -> {
          SnapshotDirectory snapshots = SnapshotDirectory.open(path);
          if (snapshots.hasData(1)) {
            snapshots.verify(1);
          }
        });
  }

  @Test
  void skipsThatAProcessHasReadAreDurable() throws Exception {
    AtomicReference<ByteString> read = new AtomicReference<>();
    forEachCrash(
        path -> read.set(ByteString.EMPTY),
        path -> SnapshotDirectory.open(path).saveSkips(CONTENT),
        path -> read.set(SnapshotDirectory.open(path).skips()),
        path -> assertThat(SnapshotDirectory.open(path).skips()).isIn(read.get(), CONTENT));
  }

  @Test
  void aDirectoryThatIsBeingSetAsideOpens() throws Exception {
    forEachCrash(
        path -> claim(open(path)),
        path -> {
          DataDirectory data = open(path);
          data.setAside();
          data.close(false);
          open(path);
        },
        KillThenPowerLossTest::open,
        KillThenPowerLossTest::open);
  }

  @Test
  void entriesThatAProcessHasReadAreDurable() throws Exception {
    AtomicLong read = new AtomicLong();
    forEachCrash(
        path -> {
          read.set(0);
          claim(open(path));
        },
        path -> {
          // The second entry starts a segment.
          WriteAheadLog log = open(path).log();
          log.group(0).append(List.of(entry(1, 1024)), null);
          log.group(0).append(List.of(entry(2, 0)), null);
          log.flush();
        },
        path -> read.set(open(path).log().group(0).lastIndex()),
        path ->
            assertThat(open(path).log().group(0).lastIndex()).isGreaterThanOrEqualTo(read.get()));
  }

  /** The record ends just after the first of the pieces in which it is written. */
  @Test
  void aLargeEntryIsWholeOrAbsentAfterAKillAlone() throws Exception {
    Entry large = entry(1, 2 << 20);
    Program append =
        path -> {
          DataDirectory directory = DataDirectory.open(path, () -> {}, 8 << 20, 0);
          directory.log().group(0).append(List.of(large), null);
          directory.log().sync();
        };
    boolean killed = true;
    for (int call = 1; killed; call++) {
      SimulationLoop loop = new SimulationLoop(0, null);
      Disk disk = new Disk(loop);
      run(loop, disk, 0, DurableFiles::createDirectories);
      run(loop, disk, 0, path -> claim(DataDirectory.open(path, () -> {}, 8 << 20, 0)));
      killed = run(loop, disk, call, append);
      long min = killed ? 0 : 1;
      run(loop, disk, 0, path -> assertThat(open(path).log().group(0).lastIndex()).isIn(min, 1L));
    }
  }

  private static Entry entry(long index, int bytes) {
    ByteString data = ByteString.copyFromUtf8("x".repeat(bytes));
    return Entry.newBuilder().setIndex(index).setTerm(1).setData(data).build();
  }

  private static void claim(DataDirectory data) throws IOException {
    data.claim(new Owner(Owner.Kind.HOST, MemberId.of(1), ClusterId.of(0), 7));
    data.log().group(0).writeIdentity(new Identity(MemberId.of(1), ClusterId.of(1), 7, CONTENT));
    data.log().sync();
    data.close(true);
  }

  private static DataDirectory open(Path path) throws IOException {
    return DataDirectory.open(path, () -> {}, 1024, 0);
  }

  private interface Program {
    void run(Path directory) throws Exception;
  }

  private static void forEachCrash(Program setup, Program first, Program second, Program check)
      throws Exception {
    boolean firstKilled = true;
    for (int firstCall = 1; firstKilled; firstCall++) {
      boolean secondKilled = true;
      for (int secondCall = 1; secondKilled; secondCall++) {
        for (int seed = 0; seed < POWER_LOSSES; seed++) {
          SimulationLoop loop = new SimulationLoop(seed, null);
          Disk disk = new Disk(loop);
          run(loop, disk, 0, DurableFiles::createDirectories);
          run(loop, disk, 0, setup);
          firstKilled = run(loop, disk, firstCall, first);
          secondKilled = run(loop, disk, secondCall, second);
          disk.losePower();
          try {
            run(loop, disk, 0, check);
          } catch (IOException | AssertionError e) {
            throw new AssertionError(
                "killed at the calls %d and %d, seed %d".formatted(firstCall, secondCall, seed), e);
          }
        }
      }
    }
  }

  /** Returns whether the program has reached the system call at which it is killed. */
  private static boolean run(SimulationLoop loop, Disk disk, int killAt, Program program)
      throws Exception {
    SimulatedProcess process = new SimulatedProcess(loop, "1", new RunSettings(loop, true));
    SimulatedFileSystem files = new SimulatedFileSystem(disk, process);
    files.crashAt(killAt, process::kill);
    try {
      program.run(files.getPath("/data"));
    } catch (IOException e) {
      if (process.alive()) {
        throw e;
      }
    }
    return !process.alive();
  }
}
