// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.storage.internal.snapshot.BackupFile;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlacedBackupTest {

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aBackupThatARestoreHasPlacedSurvivesAPowerLoss(long seed) throws IOException {
    SimulationLoop loop = new SimulationLoop(seed, null);
    Disk disk = new Disk(loop);
    Path root = boot(loop, disk);
    try (BackupFile.Writer writer = new BackupFile.Writer(root.resolve("backup"), 1, 1)) {
      writer.write(ByteBuffer.allocate(20_000));
      writer.endGroup(0, 1, 1, 1);
      writer.commit(false);
    }

    RaftFiles.restore(root.resolve("backup"), root.resolve("data"));
    disk.losePower();

    assertThat(RaftFiles.verify(boot(loop, disk).resolve("data")).restorePending()).isTrue();
  }

  private static Path boot(SimulationLoop loop, Disk disk) {
    SimulatedProcess process = new SimulatedProcess(loop, "1", new RunSettings(loop, true));
    return new SimulatedFileSystem(disk, process).getPath("/");
  }
}
