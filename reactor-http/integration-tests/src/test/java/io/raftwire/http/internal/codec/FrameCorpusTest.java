// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replays the inputs that the fuzzers have found; see CONTRIBUTING.md. */
class FrameCorpusTest {

  @Test
  void frames() throws IOException {
    for (byte[] input : corpus("Frame")) {
      FrameFuzzer.fuzzerTestOneInput(input);
    }
  }

  private static List<byte[]> corpus(String target) throws IOException {
    List<String> lines = Files.readAllLines(Path.of("src/test/resources/fuzz", target + ".txt"));
    assertThat(lines).isNotEmpty();
    return lines.stream().map(Base64.getDecoder()::decode).toList();
  }
}
