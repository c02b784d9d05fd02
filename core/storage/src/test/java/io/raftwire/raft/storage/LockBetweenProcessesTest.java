// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.contents;
import static io.raftwire.raft.storage.Fixtures.copy;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The lock of a directory whose holder has read its files, and so has lost the POSIX lock. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems do not report ETXTBSY")
class LockBetweenProcessesTest {

  private static DiskStorage open(Path directory) {
    return requireNonNull(DiskStorage.open(directory, MemberId.of(1), ClusterId.of(2)).block());
  }

  @Test
  @Tag("long")
  void aHolderInAnotherContainerKeepsItsDirectoryUntilItIsKilled(@TempDir Path root)
      throws Exception {
    Path directory = root.resolve("a long name ".repeat(20).strip());
    Path copy = root.resolve("copy");
    Process holder = startHolder(directory, copy);
    try {
      assertThat(holder.inputReader(UTF_8).readLine()).isEqualTo("copied");
      assumeTrue(Files.isExecutable(executable(root)), "the volume is mounted with noexec");
      // To a process in another container, the recorded process id means nothing.
      Files.writeString(directory.resolve("raft.lock"), "");
      Map<String, String> before = contents(directory);

      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> open(directory)).hasMessageContaining("in use by another process");
        assertThat(contents(directory)).isEqualTo(before);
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
  void aScriptWithTheNameOfAHolderFileNeverRuns(@TempDir Path root) throws IOException {
    Path directory = Files.createDirectory(root.resolve("data"));
    Path script = directory.resolve("raft.0123456789abcdef.lock");
    Files.move(executable(root), script);

    // It is open for writing, so an attempt to run it would report the directory as in use.
    try (var writing = Files.newOutputStream(script)) {
      writing.write("#!/bin/sh\n".getBytes(UTF_8));
      open(directory).close().block();
    }

    assertThat(script).doesNotExist();
  }

  private static Path executable(Path directory) throws IOException {
    Path file = Files.createFile(directory.resolve("executable"));
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file;
  }

  private static Process startHolder(Path directory, Path copy) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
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
