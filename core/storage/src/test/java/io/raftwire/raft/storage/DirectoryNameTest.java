// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** White space from a configuration file must not make a member start beside its volume. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "It has no such names.")
class DirectoryNameTest {

  @ParameterizedTest
  @ValueSource(strings = {"volume ", " volume", "volume\r", "volume /raft", "\"volume\""})
  void aNewDirectoryIsRefused(String name, @TempDir Path root) {
    assertThatThrownBy(() -> openAndClose(root.resolve(name)))
        .hasMessageContainingAll(name, "white space");
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void anEmptyDirectoryIsRefusedButOneWithDataOpens(@TempDir Path root) throws IOException {
    Path spaced = Files.createDirectory(root.resolve("my volume "));
    assertThatThrownBy(() -> openAndClose(spaced)).hasMessageContaining("white space");

    Files.delete(spaced);
    openAndClose(root.resolve("my volume"));
    Files.move(root.resolve("my volume"), spaced);
    openAndClose(spaced);
  }

  private static void openAndClose(Path directory) {
    DiskStorage.open(directory, MemberId.of(1), ClusterId.of(1))
        .flatMap(DiskStorage::close)
        .block();
  }
}
