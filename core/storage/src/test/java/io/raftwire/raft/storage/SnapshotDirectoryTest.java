// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.contents;
import static io.raftwire.raft.storage.Fixtures.flip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

class SnapshotDirectoryTest {

  private static final ByteString HEADER = ByteString.copyFromUtf8("header");

  @TempDir Path directory;
  private SnapshotDirectory snapshots;

  @BeforeEach
  void open() throws IOException {
    snapshots = SnapshotDirectory.open(directory);
  }

  static void writeTree(Path target) throws IOException {
    Files.createDirectories(target.resolve("a/empty"));
    Files.writeString(target.resolve("a/file"), "content");
    Files.writeString(target.resolve("b"), "more");
    Files.createFile(target.resolve("z"));
  }

  @Test
  void dataTakesPrecedenceOverACheckpointAndStays() throws Exception {
    snapshots.save(5, ByteString.copyFromUtf8("checkpoint"), null);
    assertThat(snapshots.hasData(5)).isFalse();
    assertThat(snapshots.header(5).toStringUtf8()).isEqualTo("checkpoint");
    snapshots.save(5, HEADER, target -> Files.writeString(target, "first"));
    snapshots.save(5, ByteString.EMPTY, target -> Files.writeString(target, "second"));
    snapshots.save(5, ByteString.EMPTY, null);
    open();

    snapshots.verify(5);
    assertThat(snapshots.header(5)).isEqualTo(HEADER);
    assertThat(snapshots.data(5)).hasContent("first");
  }

  @Test
  void aReadThatIsCancelledAsItBeginsDoesNotKeepItsSnapshot() throws Exception {
    snapshots.save(5, HEADER, target -> Files.writeString(target, "content"));
    Queue<Runnable> tasks = new ArrayDeque<>();
    // As on a thread that has begun a task, disposing of it has no effect.
    Scheduler begun =
        new Scheduler() {
          @Override
          public Disposable schedule(Runnable task) {
            tasks.add(task);
            return Disposables.never();
          }

          @Override
          public Worker createWorker() {
            return Schedulers.fromExecutor(tasks::add, true).createWorker();
          }
        };

    snapshots.readVerified(5, begun).subscribe(ByteBuf::release).dispose();
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    snapshots.deleteBefore(6);

    assertThat(snapshots.hasData(5)).isFalse();
  }

  @Test
  void headersMayBeLarge() throws Exception {
    ByteString large = ByteString.copyFrom(new byte[20 << 20]).concat(HEADER);
    snapshots.save(1, large, null);
    snapshots.save(2, large, Files::createDirectory);

    assertThat(snapshots.header(1).equals(large)).isTrue();
    assertThat(snapshots.header(2).equals(large)).isTrue();
  }

  @Test
  void aFailedWriterLeavesNothing() {
    Exception failure = new Exception("application");
    assertThatThrownBy(
            () ->
                snapshots.save(
                    1,
                    HEADER,
                    target -> {
                      writeTree(target);
                      throw failure;
                    }))
        .isSameAs(failure);
    assertThatThrownBy(() -> snapshots.save(1, HEADER, target -> {}))
        .hasMessageContaining("missing");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  @EnabledOnOs(
      value = {OS.LINUX, OS.MAC},
      disabledReason = "needs symbolic links")
  void symbolicLinksAreRefusedAndNotFollowed(@TempDir Path elsewhere) throws IOException {
    Path file = Files.createFile(elsewhere.resolve("file"));
    assertThatThrownBy(
            () -> snapshots.save(1, HEADER, target -> Files.createSymbolicLink(target, elsewhere)))
        .hasMessageContaining("symbolic link");
    assertThat(directory).isEmptyDirectory();
    assertThat(file).exists();
  }

  @Test
  void aWriterThatOutlivesItsDirectoryDoesNotDisturbTheNextOwner() throws Exception {
    SnapshotDirectory old = snapshots;
    assertThatThrownBy(
            () ->
                old.save(
                    1,
                    HEADER,
                    stale -> {
                      old.close();
                      open();
                      snapshots.save(
                          2,
                          HEADER,
                          target -> {
                            writeTree(target);
                            Files.writeString(Files.createDirectories(stale).resolve("b"), "stale");
                          });
                    }))
        .hasMessageContaining("closed");
    open();

    assertThat(DurableFiles.list(directory)).containsExactly(snapshots.data(2).getParent());
    assertThat(snapshots.data(2).resolve("b")).hasContent("more");
  }

  @Test
  void deletesOlderSnapshotsAndCheckpoints() throws Exception {
    for (long index : new long[] {1, 3, -1}) {
      snapshots.save(index, HEADER, null);
      snapshots.save(index, HEADER, SnapshotDirectoryTest::writeTree);
    }
    snapshots.deleteBefore(3);

    assertThat(snapshots.hasData(1)).isFalse();
    assertThatThrownBy(() -> snapshots.header(1)).isInstanceOf(CorruptedDataException.class);
    snapshots.verify(3);
    snapshots.verify(-1);
    assertThat(DurableFiles.list(directory)).hasSize(4);
  }

  @Test
  void damageToAnyByteOrFileIsReported() throws Exception {
    snapshots.save(1, HEADER, SnapshotDirectoryTest::writeTree);
    snapshots.save(2, HEADER, null);
    for (Map.Entry<String, String> entry : contents(directory).entrySet()) {
      Path file = directory.resolve(entry.getKey());
      if (Files.isDirectory(file)) {
        continue;
      }
      byte[] content = Files.readAllBytes(file);
      for (int offset = 0; offset < content.length; offset++) {
        flip(file, offset, offset % 8);
        assertDamaged();
        flip(file, offset, offset % 8);
      }
      Files.write(file, Arrays.copyOf(content, content.length + 1));
      assertDamaged();
      Files.delete(file);
      assertDamaged();
      Files.write(file, content);
    }
    snapshots.verify(1);
    Files.createFile(snapshots.data(1).resolve("extra"));
    assertDamaged();
  }

  private void assertDamaged() {
    assertThatThrownBy(
            () -> {
              snapshots.verify(1);
              snapshots.header(2);
            })
        .isInstanceOf(CorruptedDataException.class);
  }
}
