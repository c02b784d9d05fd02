// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory.Encoding;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotExtractorTest {

  @Test
  void aCancellationStopsARunOfDirectoriesWithinOneWrite(@TempDir Path root) throws IOException {
    List<Manifest.Item> items =
        Stream.of("header", "data", "data/a", "data/b")
            .map(path -> new Manifest.Item(path, path.equals("header") ? 0 : -1, 0))
            .toList();
    ByteBuffer archive = new Manifest(7, items).encode();

    try (SnapshotExtractor extractor =
        new SnapshotExtractor(
            root, 7, Encoding.ARCHIVE, () -> Files.exists(root.resolve("data/a")))) {
      assertThatIOException()
          .isThrownBy(() -> extractor.write(archive))
          .withMessageContaining("cancelled");
    }

    assertThat(root.resolve("data/b")).doesNotExist();
  }
}
