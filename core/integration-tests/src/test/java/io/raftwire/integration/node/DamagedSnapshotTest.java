// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The groups are idle, so the new snapshot has the index of the damaged one. */
@Tag("long")
class DamagedSnapshotTest extends ClusterFixture {

  enum Damage {
    FLIPPED_BIT,
    TRUNCATED_FILE,
    MISSING_FILE,
    MANIFEST,
    MISSING_DIRECTORY;

    void inflict(Path data) throws IOException {
      switch (this) {
        case FLIPPED_BIT -> flip(data);
        case TRUNCATED_FILE -> Files.write(data, Arrays.copyOf(Files.readAllBytes(data), 1));
        case MISSING_FILE -> Files.delete(data);
        case MANIFEST -> flip(data.resolveSibling("manifest"));
        case MISSING_DIRECTORY -> DurableFiles.deleteRecursively(data.getParent());
      }
    }

    private static void flip(Path file) throws IOException {
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 2] ^= 1;
      Files.write(file, bytes);
    }
  }

  @ParameterizedTest
  @EnumSource
  void theLeaderSendsANewSnapshotAndRestartsFromIt(Damage damage) throws IOException {
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0));
    startLedByOne(3);
    cluster.stop(3);
    increment(1, 30);
    get(node(2).readIndex().then(node(2).snapshot()));
    damage.inflict(get(node(1).snapshot()).path());

    cluster.restart(3);

    assertThat(read(3)).isEqualTo(30);
    assertThat(read(1)).isEqualTo(30);
    cluster.kill(1);
    cluster.restart(1);
    assertThat(read(1)).isEqualTo(30);
  }

  @ParameterizedTest
  @EnumSource
  void aBackupTakesANewSnapshot(Damage damage, @TempDir Path directory) throws IOException {
    kind = Sum.Kind.DURABLE;
    cluster.start(1);
    increment(1, 30);
    damage.inflict(get(node(1).snapshot()).path());

    get(node(1).backup(directory.resolve("backup")));

    assertThat(get(node(1).snapshot()).path()).content().startsWith("30 ");
    restore(directory.resolve("backup"), directory.resolve("restored"));
  }
}
