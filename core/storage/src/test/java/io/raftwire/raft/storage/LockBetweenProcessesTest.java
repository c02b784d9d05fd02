// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.contents;
import static io.raftwire.raft.storage.Fixtures.copy;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The lock of a directory between processes, also those of earlier releases. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs open file description locks")
class LockBetweenProcessesTest {

  private static DiskStorage open(Path directory) {
    return requireNonNull(DiskStorage.open(directory, MemberId.of(1), ClusterId.of(2)).block());
  }

  @Test
  @Tag("long")
  void aHolderInAnotherContainerKeepsItsDirectoryUntilItIsKilled(@TempDir Path root)
      throws Exception {
    Path directory = root.resolve("a+long %20name ".repeat(15).strip());
    Path copy = root.resolve("copy");
    Process holder = startHolder(directory, copy, "--enable-native-access=ALL-UNNAMED");
    try {
      assertThat(holder.inputReader(UTF_8).readLine()).isEqualTo("copied");
      // To a process in another container, the recorded process id means nothing.
      Files.writeString(directory.resolve("raft.lock"), "");
      Map<String, String> before = contents(directory);

      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> open(directory)).hasMessageContaining("in use by another process");
        assertThat(contents(directory)).isEqualTo(before);
      }
      // This is the lock that the earlier releases take first.
      try (FileChannel earlier = FileChannel.open(directory.resolve("raft.lock"), WRITE)) {
        assertThat(earlier.tryLock()).isNull();
      }
      open(copy).close().block();
    } finally {
      holder.destroyForcibly().waitFor();
    }

    open(directory).close().block();
    assertThat(directory.toFile().list())
        .containsExactlyInAnyOrder("raft.identity", "raft.lock", "log", "snap");
  }

  @Test
  @Tag("long")
  void aHolderWithoutNativeAccessKeepsItsDirectory(@TempDir Path root) throws Exception {
    Path directory = root.resolve("data");
    Process holder = startHolder(directory, root.resolve("copy"), "--illegal-native-access=deny");
    try {
      assertThat(holder.inputReader(UTF_8).readLine()).isEqualTo("copied");
      assertThatThrownBy(() -> open(directory)).hasMessageContaining("in use by another process");
    } finally {
      holder.destroyForcibly().waitFor();
    }
  }

  @Test
  void thePosixLockOfAnEarlierReleaseKeepsItsDirectory(@TempDir Path directory) throws IOException {
    try (FileChannel earlier = FileChannel.open(directory.resolve("raft.lock"), CREATE, WRITE)) {
      assertThat(earlier.tryLock()).isNotNull();
      assertThatThrownBy(() -> open(directory)).hasMessageContaining("in use by another process");
    }
    open(directory).close().block();
  }

  /** Release 0.2.0 has only this file once it has copied the directory, in another container. */
  @Test
  void theOpenMarkerOfAnEarlierReleaseKeepsItsDirectory(@TempDir Path directory)
      throws IOException {
    Path marker = directory.resolve("raft.0123456789abcdef.lock");
    try (var _ = Files.newOutputStream(marker)) {
      assertThatThrownBy(() -> open(directory))
          .hasMessageContainingAll("in use by another process", "delete " + marker);
    }
    open(directory).close().block();
    assertThat(marker).doesNotExist();
  }

  private static Process startHolder(Path directory, Path copy, String option) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            option,
            "-cp",
            System.getProperty("java.class.path")
                + File.pathSeparator
                + System.getProperty("jdk.module.path", ""),
            Holder.class.getName(),
            directory.toString(),
            copy.toString())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /** Opens a storage, copies its directory as a nightly backup would, and waits. */
  static final class Holder {
    private Holder() {}

    public static void main(String[] arguments) throws IOException {
      DiskStorage storage = open(Path.of(arguments[0]));
      copy(Path.of(arguments[0]), Path.of(arguments[1]));
      System.out.println("copied");
      System.in.readAllBytes();
      storage.close().block();
    }
  }
}
