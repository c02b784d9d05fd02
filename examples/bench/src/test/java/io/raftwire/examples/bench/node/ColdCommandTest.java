// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ColdCommandTest {

  @Test
  void theTunedContenderHasTheOptionsOfTheGuide() throws IOException {
    String guide = Files.readString(Path.of("../../core/docs/deploy.md"));

    assertThat(guide).contains("\n" + String.join(" ", Library.TUNED_OPTIONS) + "\n");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  @Tag("long")
  @Tag("extended")
  void printsTheOptionsAndTheRateAndLeavesNothingBehind(int groups, @TempDir Path directory) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream console = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    int exit;
    try {
      exit =
          new CommandLine(new ColdCommand())
              .execute(
                  "--groups=" + groups,
                  "--runs=1",
                  "--seconds=1",
                  "--jvm-option=-XX:TieredStopAtLevel=1",
                  "--directory=" + directory);
    } finally {
      System.setOut(console);
    }

    assertThat(exit).isZero();
    assertThat(output.toString(UTF_8))
        .contains("with -XX:TieredStopAtLevel=1")
        .containsPattern("\\| raftwire \\| [\\d.]+ s \\| [1-9][\\d,]*/s \\|");
    assertThat(directory).isEmptyDirectory();
  }
}
