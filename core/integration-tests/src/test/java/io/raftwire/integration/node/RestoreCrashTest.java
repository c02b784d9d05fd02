// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.network.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/** Crashes a restore or a force at each system call, on a simulated disk. */
class RestoreCrashTest {
  @ParameterizedTest
  @EnumSource(Sum.Kind.class)
  @Tag("long")
  void startingAgainCompletesTheRestore(Sum.Kind kind) throws IOException {
    assertThat(crashPoints(kind, false)).isGreaterThan(20);
  }

  @ParameterizedTest
  @EnumSource(Sum.Kind.class)
  @Tag("long")
  void startingAgainCompletesTheForce(Sum.Kind kind) throws IOException {
    assertThat(crashPoints(kind, true)).isGreaterThan(10);
  }

  private static int crashPoints(Sum.Kind kind, boolean forces) throws IOException {
    int call = 1;
    while (crashesAt(call, kind, forces)) {
      call++;
    }
    return call;
  }

  private static boolean crashesAt(int call, Sum.Kind kind, boolean forces) throws IOException {
    SimulationLoop loop = new SimulationLoop(call, null);
    Disk disk = new Disk(loop);
    Life source = new Life(loop, disk, kind, false);
    source.await(
        source
            .node
            .start()
            .then(source.node.found())
            .then(source.node.propose("first", 5L))
            .then(source.node.backup(source.backup))
            .thenReturn(0L));
    RaftFiles.restore(source.backup, source.files.getPath("/", "restored"));
    source.end();
    if (forces) {
      force(loop, disk);
    } else {
      disk.losePower();
    }

    Life crashing = new Life(loop, disk, kind, !forces);
    crashing.files.crashAt(call, crashing.process::kill);
    crashing.await(crashing.node.start().thenReturn(0L));
    boolean crashed = !crashing.process.alive();
    crashing.end();
    // A durable Sum does not fsync its file.
    if (kind == Sum.Kind.MEMORY) {
      disk.losePower();
    }

    Life last = new Life(loop, disk, kind, !forces);
    String where = "after a crash at call " + call;
    assertThat(last.await(last.node.start().then(last.node.propose(1L)))).as(where).isEqualTo(6L);
    assertThat(last.await(last.node.propose("first", 5L))).as(where).isEqualTo(5L);
    assertThat(last.await(last.node.readIndex())).as(where).isGreaterThan(1L << 32);
    last.end();
    assertThat(loop.failed()).as(where).isFalse();
    return crashed;
  }

  private static void force(SimulationLoop loop, Disk disk) throws IOException {
    SimulatedProcess tool = new SimulatedProcess(loop, "tool", new RunSettings(loop, true));
    Path directory = new SimulatedFileSystem(disk, tool).getPath("/", "source");
    ClusterId ended = RaftFiles.inspect(directory).membership().orElseThrow().cluster();
    RaftFiles.forceNewCluster(directory, ended, loop.random);
  }

  /** One process with a sole member. */
  private static final class Life {
    final SimulatedProcess process;
    final SimulatedFileSystem files;
    final Path backup;
    final RaftNode<Long, Long, Sum> node;

    Life(SimulationLoop loop, Disk disk, Sum.Kind kind, boolean restores) {
      RunSettings settings = new RunSettings(loop, true);
      MemberId id = MemberId.of(1);
      process = new SimulatedProcess(loop, "1", settings);
      files = new SimulatedFileSystem(disk, process);
      backup = files.getPath("/", "backup");
      node =
          RaftNode.builder(id, Sum.of(kind), Codec.LONG, Codec.LONG)
              .directory(files.getPath("/", restores ? "restored" : "source"))
              .initialMembers(Map.of(id, Network.urls(id, 2380)))
              .transport(new Network(loop, settings, (message, group) -> {}).factory(id, process))
              .requestTimeout(Duration.ofMinutes(10))
              .environment(process)
              .build();
    }

    /** Returns the result, or null if the process has crashed. */
    Long await(Mono<Long> request) {
      CompletableFuture<Long> result = request.toFuture();
      for (int i = 0; i < 10_000 && process.alive() && !result.isDone(); i++) {
        process.loop.run(100_000_000);
      }
      assertThat(result.isDone() || !process.alive()).isTrue();
      return process.alive() ? result.join() : null;
    }

    void end() {
      files.cancelCrash();
      process.kill();
      process.loop.draining = true;
      node.kill().onErrorComplete().subscribe();
      process.drain();
      process.loop.draining = false;
    }
  }
}
