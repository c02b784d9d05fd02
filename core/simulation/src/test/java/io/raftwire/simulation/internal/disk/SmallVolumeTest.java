// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.SnapshotStore;
import io.raftwire.raft.storage.internal.snapshot.BackupFile;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory.Encoding;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Snapshots that are received on a volume of 1,000,000 bytes, of which a tenth is reserved. */
@Timeout(60)
class SmallVolumeTest {

  private static final int CAPACITY = 1_000_000;
  private static final Message MESSAGE =
      Message.newBuilder()
          .setSnapshot(Snapshot.newBuilder().setMetadata(SnapshotMetadata.newBuilder().setIndex(7)))
          .build();

  private final SimulationLoop loop = new SimulationLoop(1, null);
  private final Disk disk = new Disk(loop);
  private final Path directory =
      new SimulatedFileSystem(disk, new SimulatedProcess(loop, "1", new RunSettings(loop, true)))
          .getPath("/snapshots");

  @BeforeEach
  void shrink() {
    disk.capacity = CAPACITY;
  }

  @Test
  void aNodeStopsABodyBeforeTheReserve() throws IOException {
    assertKeepsTheReserve(receiver(Encoding.RAW));
  }

  @Test
  void aDirectoryStoreStopsABodyBeforeTheReserve() throws IOException {
    assertKeepsTheReserve(DirectorySnapshotStore.open(directory));
  }

  private void assertKeepsTheReserve(SnapshotStore store) {
    assertThatThrownBy(() -> store.save(MESSAGE, body(91)).block())
        .hasMessageContainingAll("not enough free space", "100000 are reserved");
    assertThat(disk.free()).isEqualTo(CAPACITY);

    assertThat(store.save(MESSAGE, body(85)).block()).isEqualTo(850_000);
  }

  @Test
  void anArchiveThatCannotFitIsRefusedAtItsManifest(@TempDir Path sent) throws Exception {
    SnapshotDirectory sender = SnapshotDirectory.open(sent);
    sender.save(7, ByteString.EMPTY, target -> Files.write(target, new byte[950_000]));
    Flux<ByteBuf> start = sender.read(7, Encoding.ARCHIVE, Schedulers.immediate()).take(1);
    SnapshotStore store = receiver(Encoding.ARCHIVE);

    assertThatThrownBy(() -> store.save(MESSAGE, start.concatWith(Flux.never())).block())
        .hasMessageContainingAll("needs 958", "after the 4222 received", "999874 are free");
  }

  @Test
  void aBackupStopsBeforeTheReserve() throws IOException {
    try (BackupFile.Writer backup = new BackupFile.Writer(directory, 1, 1)) {
      backup.write(ByteBuffer.allocate(890_000));

      assertThatThrownBy(() -> backup.write(ByteBuffer.allocate(20_000)))
          .hasMessageContainingAll("needs 20000 bytes", "100000 are reserved");
    }
    assertThat(disk.free()).isEqualTo(CAPACITY);
  }

  private SnapshotStore receiver(Encoding encoding) throws IOException {
    return SnapshotDirectory.open(directory).receiver(encoding, Schedulers.immediate());
  }

  private static Flux<ByteBuf> body(int buffers) {
    return Flux.range(0, buffers).map(each -> Unpooled.wrappedBuffer(new byte[10_000]));
  }
}
