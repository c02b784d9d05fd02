// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.IDENTITY;
import static io.raftwire.raft.storage.Fixtures.OWNER;
import static io.raftwire.raft.storage.Fixtures.contents;
import static io.raftwire.raft.storage.Fixtures.entries;
import static io.raftwire.raft.storage.Fixtures.hardState;
import static io.raftwire.raft.storage.Fixtures.openDirectory;
import static io.raftwire.raft.storage.Fixtures.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {

  @TempDir Path directory;

  @Test
  void keepsTheLatestIdentity() throws IOException {
    Path nested = directory.resolve("a").resolve("b");
    DataDirectory.open(nested, 1024, 0).close(true);
    DataDirectory data = DataDirectory.open(nested, 1024, 0);
    assertThat(data.owner()).isNull();
    assertThatThrownBy(() -> data.log().group(0).append(List.of(), hardState(1, 0)))
        .isInstanceOf(IllegalStateException.class);
    data.claim(OWNER);
    data.log().group(0).writeIdentity(IDENTITY);
    Identity next = new Identity(IDENTITY.member(), ClusterId.of(-2), 9, IDENTITY.context());
    data.log().group(0).writeIdentity(next);
    data.log().group(0).append(entries(1, 1, 1, 10), null);
    data.close(true);

    DataDirectory reopened = DataDirectory.open(nested, 1024, 0);
    assertThat(reopened.owner()).isEqualTo(OWNER);
    assertThat(reopened.log().group(0).identity()).isEqualTo(next);
    assertThat(reopened.log().group(0).lastIndex()).isEqualTo(1);
    reopened.close(true);
  }

  @Test
  void anExportTakesNoSpaceForTheState() throws IOException {
    DataDirectory data = openDirectory(directory, 1024, 0);
    data.log().group(0).install(snapshot(1, 1), null);
    Path state = Files.createDirectories(directory.resolve("state").resolve("0"));
    Path table = Files.writeString(state.resolve("table"), "large");

    Path aside = data.export(0, IDENTITY, state, directory.resolve("aside"));
    data.close(true);

    assertThat(Files.isSameFile(table, aside.resolve(directory.relativize(table)))).isTrue();
  }

  @Test
  void writesFailAfterClose() throws IOException {
    DataDirectory data = openDirectory(directory, 1024, 0);
    SnapshotDirectory snapshots = data.snapshots(0);
    data.close(false);
    Map<String, String> before = contents(directory);

    assertThatThrownBy(() -> data.log().group(0).writeIdentity(IDENTITY))
        .hasMessageContaining("closed");
    assertThatThrownBy(() -> data.log().group(0).append(entries(1, 1, 1, 1), null))
        .hasMessageContaining("closed");
    assertThatThrownBy(data.log()::sync).hasMessageContaining("closed");
    assertThatThrownBy(() -> snapshots.save(1, ByteString.EMPTY, null))
        .hasMessageContaining("closed");
    data.close(true);
    assertThat(contents(directory)).isEqualTo(before);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
  void aSecondOpenIsRefusedAndTheLockStays() throws IOException {
    Path real = directory.resolve("real");
    DataDirectory data = openDirectory(real, 1024, 0);
    Path alias = Files.createSymbolicLink(directory.resolve("alias"), real);

    assertThatThrownBy(() -> DataDirectory.open(alias, 1024, 0))
        .hasMessageContaining("in use by this process");
    Path locks = Path.of("/proc/locks");
    String inode = ":" + Files.getAttribute(real.resolve("raft.lock"), "unix:ino") + " ";
    if (Files.exists(locks) && !Files.readString(locks).isEmpty()) {
      // A read can miss a line while another process releases a lock.
      List<String> reads = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        reads.add(Files.readString(locks));
      }
      assertThat(reads).anyMatch(text -> text.contains(inode));
    }
    data.close(true);
    DataDirectory.open(alias, 1024, 0).close(true);
  }

  @Test
  @EnabledOnOs(
      value = {OS.LINUX, OS.MAC},
      disabledReason = "needs symbolic links")
  void theLogMayBeALinkToADirectoryWithOtherFiles() throws IOException {
    Path wal = Files.createDirectory(directory.resolve("wal"));
    Path foreign = Files.writeString(wal.resolve("0.tmp"), "etcd");
    Path root = Files.createDirectory(directory.resolve("data"));
    Files.createSymbolicLink(root.resolve("log"), wal);
    DataDirectory data = openDirectory(root, 1024, 0);
    data.log().group(0).append(entries(1, 3, 1, 500), null);
    data.log().group(0).compact(snapshot(3, 1), 4);
    data.close(true);

    DataDirectory.open(root, 1024, 0).close(true);
    assertThat(DurableFiles.list(wal))
        .containsExactly(foreign, wal.resolve("0000000000000002.seg"));
  }

  @Test
  @EnabledOnOs(
      value = {OS.LINUX, OS.MAC},
      disabledReason = "needs POSIX permissions")
  void everythingIsPrivate() throws Exception {
    Path root = directory.resolve("data");
    DataDirectory data = openDirectory(root, 1024, 0);
    data.snapshots(0).save(1, ByteString.EMPTY, null);
    data.snapshots(0).save(2, ByteString.EMPTY, SnapshotDirectoryTest::writeTree);
    data.close(true);

    try (Stream<Path> walk = Files.walk(root)) {
      for (Path path : walk.toList()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
            .as("%s", path)
            .isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------");
      }
    }
  }
}
