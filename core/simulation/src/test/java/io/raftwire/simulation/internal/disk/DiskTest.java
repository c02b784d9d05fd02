// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.simulation.internal.kernel.InjectedFault;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DiskTest {

  @Test
  void aPowerLossKeepsWhatIsSyncedAndAnySubsetOfTheRest() throws IOException {
    Set<String> outcomes = new TreeSet<>();
    for (int seed = 0; seed < 200; seed++) {
      Disk disk = new Disk(new SimulationLoop(seed, null));
      Path file = mount(disk).getPath("/file");
      Files.writeString(file, "a".repeat(1024));
      force(file);
      force(file.resolveSibling(""));
      Files.writeString(file, "b".repeat(1024), StandardOpenOption.WRITE);

      disk.losePower();

      String text = Files.readString(file);
      outcomes.add(text.substring(511, 513));
    }
    assertThat(outcomes).containsExactly("aa", "ab", "ba", "bb");
  }

  @Test
  void aDeletedFileWhoseSpaceWasReusedDoesNotReturn() throws IOException {
    for (int seed = 0; seed < 50; seed++) {
      Disk disk = new Disk(new SimulationLoop(seed, null));
      disk.capacity = 1500;
      Path root = mount(disk).getPath("/");
      force(Files.write(root.resolve("old"), new byte[1000]));
      force(root);
      Files.delete(root.resolve("old"));
      force(Files.write(root.resolve("new"), new byte[1000]));

      disk.losePower();

      assertThat(disk.root.children).doesNotContainKey("old");
    }
  }

  @Test
  void anUnsyncedRenameIsAtomic() throws IOException {
    Set<String> outcomes = new TreeSet<>();
    for (int seed = 0; seed < 50; seed++) {
      Disk disk = new Disk(new SimulationLoop(seed, null));
      Path root = mount(disk).getPath("/");
      Files.createDirectory(root.resolve("old"));
      force(root);
      Files.move(root.resolve("old"), root.resolve("new"), StandardCopyOption.ATOMIC_MOVE);

      disk.losePower();

      outcomes.add(String.join(" ", disk.root.children.keySet()));
    }
    assertThat(outcomes).containsExactly("new", "old");
  }

  @Test
  void aCrashFailsItsSystemCallAndAllLaterOnes() throws IOException {
    SimulationLoop loop = new SimulationLoop(1, null);
    Disk disk = new Disk(loop);
    SimulatedProcess process = new SimulatedProcess(loop, "1", new RunSettings(loop, true));
    SimulatedFileSystem fileSystem = new SimulatedFileSystem(disk, process);
    fileSystem.crashAt(2, process::kill);

    Files.createDirectory(fileSystem.getPath("/a"));

    assertThatThrownBy(() -> Files.createDirectory(fileSystem.getPath("/b")))
        .isInstanceOf(InjectedFault.class);
    assertThatThrownBy(() -> Files.size(fileSystem.getPath("/a")))
        .isInstanceOf(InjectedFault.class);
    assertThat(disk.root.children).containsOnlyKeys("a");
  }

  private static SimulatedFileSystem mount(Disk disk) {
    SimulationLoop loop = new SimulationLoop(1, null);
    return new SimulatedFileSystem(
        disk, new SimulatedProcess(loop, "1", new RunSettings(loop, true)));
  }

  private static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
