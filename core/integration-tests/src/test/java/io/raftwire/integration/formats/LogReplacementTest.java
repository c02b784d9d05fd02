// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.formats;

import static io.raftwire.integration.formats.FrozenFormatsTest.contents;
import static io.raftwire.integration.formats.FrozenFormatsTest.unpack;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.admin.Inspection.StoredReplica;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.scheduler.Schedulers;

/** Crashes the two steps that replace the log of a {@link DiskStorage}, at each system call. */
@Tag("long")
@Timeout(300)
class LogReplacementTest {

  private static final MemberId MEMBER = MemberId.of(1);
  private static final ClusterId CLUSTER = ClusterId.of(7);

  private interface Step {
    void run(Path directory) throws IOException;
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "message", "file", "received"})
  void aForceLeavesTheOldLogOrTheForcedOne(String kind, @TempDir Path root) throws IOException {
    Path source = unpack("storage-4", root).resolve(kind);
    if (kind.equals("none")) {
      insertLeadersEntry(source);
    }
    Map<Path, ByteString> files = contents(source);
    StoredReplica old = inspect(source);
    Step force = directory -> RaftFiles.forceNewCluster(directory, CLUSTER);

    crashAtEachCall(
        directory -> {
          for (Map.Entry<Path, ByteString> each : files.entrySet()) {
            Path file =
                directory.resolve(source.relativize(each.getKey()).toString().replace('\\', '/'));
            DurableFiles.createDirectories(file.resolveSibling(""));
            DurableFiles.replace(file, each.getValue().asReadOnlyByteBuffer());
          }
        },
        force,
        directory -> {
          StoredReplica found = inspect(directory);
          if (found.members().equals(old.members())) {
            assertThat(found.commitIndex()).isEqualTo(old.commitIndex());
            assertCommands(directory);
          } else {
            assertForced(directory);
          }
        },
        LogReplacementTest::assertForced,
        List.of(force, directory -> close(open(directory, CLUSTER))));
  }

  // No Raft has written that fixture, so its term 2 starts with a command.
  private static void insertLeadersEntry(Path directory) throws IOException {
    DiskStorage storage = open(directory, CLUSTER);
    List<Entry> entries = new ArrayList<>();
    entries.add(Entry.newBuilder().setIndex(8).setTerm(2).build());
    for (Entry entry : storage.entries(8, 10, Long.MAX_VALUE)) {
      entries.add(entry.toBuilder().setIndex(entry.getIndex() + 1).build());
    }
    storage.save(new LogWrite(null, entries, null)).then(storage.close()).block();
  }

  private static void assertForced(Path directory) throws IOException {
    StoredReplica found = inspect(directory);
    assertThat(found.members().all()).containsOnlyKeys(MEMBER);
    assertThat(found.members().removed()).extracting(MemberId::value).containsExactly(2L, 3L, 4L);
    assertThat(found.commitIndex()).isEqualTo(found.lastIndex());
    assertCommands(directory);
  }

  private static void assertCommands(Path directory) throws IOException {
    List<String> commands = new ArrayList<>();
    RaftFiles.dump(directory, Set.of(), 7, 10, item -> commands.add(item.data().toStringUtf8()));
    assertThat(commands)
        .filteredOn(data -> !data.isEmpty())
        .containsExactly("command 7", "command 8", "command 9");
  }

  @Test
  void aCorrectedClusterIdNeverGetsTheOtherClustersTerm() throws IOException {
    ClusterId wrong = ClusterId.of(8);
    HardState startedEmpty = HardState.newBuilder().setTerm(9).setVote(-1).build();
    Step correct = directory -> close(open(directory, CLUSTER));

    crashAtEachCall(
        directory -> {
          DiskStorage storage = open(directory, wrong);
          storage.save(new LogWrite(null, List.of(), startedEmpty)).then(storage.close()).block();
        },
        correct,
        directory -> {
          StoredReplica found = inspect(directory);
          assertThat(found.term()).isEqualTo(found.cluster().equals(wrong) ? 9 : 0);
        },
        directory -> assertThat(inspect(directory).cluster()).isEqualTo(CLUSTER),
        List.of(correct));
  }

  /**
   * Kills a step, with and without a power loss, and then runs one of the next steps.
   *
   * @param isWhole checks the directory at any time
   * @param isDone checks it once the step has returned
   */
  private static void crashAtEachCall(
      Step prepare, Step step, Step isWhole, Step isDone, List<Step> next) throws IOException {
    for (int seed = 0; seed < 4; seed++) {
      int call = 0;
      for (boolean crashed = true; crashed; ) {
        SimulationLoop loop = new SimulationLoop(1000L * seed + ++call, null);
        Disk disk = new Disk(loop);
        SimulatedProcess first = new SimulatedProcess(loop, "1", new RunSettings(loop, true));
        SimulatedFileSystem crashing = new SimulatedFileSystem(disk, first);
        prepare.run(crashing.getPath("/data"));
        crashing.crashAt(call, first::kill);
        try {
          step.run(crashing.getPath("/data"));
        } catch (IOException e) {
          assertThat(first.alive()).as("%s", e).isFalse();
        }
        crashed = !first.alive();
        first.kill();
        if (seed >= 2) {
          disk.losePower();
        }

        SimulatedProcess second = new SimulatedProcess(loop, "1", new RunSettings(loop, true));
        Path directory = new SimulatedFileSystem(disk, second).getPath("/data");
        (crashed ? isWhole : isDone).run(directory);
        Step chosen = next.get(seed % next.size());
        chosen.run(directory);
        assertThat(DurableFiles.attributes(directory.resolve("raft.replacement"))).isNull();
        disk.losePower();
        (crashed && !chosen.equals(step) ? isWhole : isDone).run(directory);
      }
      assertThat(call).isGreaterThan(20);
    }
  }

  private static StoredReplica inspect(Path directory) throws IOException {
    return RaftFiles.verify(directory).membership().orElseThrow();
  }

  private static DiskStorage open(Path directory, ClusterId cluster) throws IOException {
    return DiskStorage.recover(directory, MEMBER, cluster, Schedulers.immediate());
  }

  // A killed process cannot close its files.
  private static void close(DiskStorage storage) {
    storage.close().onErrorComplete(IOException.class).block();
  }
}
