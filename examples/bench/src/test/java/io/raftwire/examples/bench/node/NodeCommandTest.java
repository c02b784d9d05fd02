// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class NodeCommandTest {

  @Test
  @Tag("long")
  @Tag("extended")
  void reportsARateAndLeavesNothingBehind(@TempDir Path directory) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream console = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    int exit;
    try {
      exit =
          new CommandLine(new NodeCommand())
              .execute(
                  "--contenders=raftwire,composed",
                  "--in-flight=16",
                  "--rounds=1",
                  "--seconds=1",
                  "--warmup=1",
                  "--jvm-option=-XX:TieredStopAtLevel=1",
                  "--directory=" + directory);
    } finally {
      System.setOut(console);
    }

    assertThat(exit).isZero();
    assertThat(output.toString(UTF_8)).containsPattern("\\| 16 \\| raftwire \\| [1-9][0-9,]* \\|");
    assertThat(output.toString(UTF_8)).containsPattern("\\| 16 \\| composed \\| [1-9][0-9,]* \\|");
    assertThat(directory).isEmptyDirectory();
  }
}
