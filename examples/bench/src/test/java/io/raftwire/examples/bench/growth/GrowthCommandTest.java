// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class GrowthCommandTest {

  @Test
  void printsARowAndLeavesNothingBehind(@TempDir Path directory) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream console = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      // The exit code depends on the measured times.
      new CommandLine(new GrowthCommand())
          .execute(
              "--rows=handle-commands",
              "--percent=1",
              "--rounds=1",
              "--jvm-option=-XX:TieredStopAtLevel=1",
              "--directory=" + directory);
    } finally {
      System.setOut(console);
    }

    assertThat(output.toString(UTF_8))
        .containsPattern("\\| handle-commands \\| 37 in flight( \\| [*\\d,.]+){6} \\|");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void refusesAnUnknownRowAndNamesTheOthers() {
    StringWriter errors = new StringWriter();

    int exit =
        new CommandLine(new GrowthCommand()).setErr(new PrintWriter(errors)).execute("--rows=x");

    assertThat(exit).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(errors.toString()).contains("\"x\" (expected: one of [", "handle-commands");
  }

  @Test
  void eachRowHasANameOfItsOwn() {
    assertThat(Operation.all()).extracting(Operation::name).doesNotHaveDuplicates();
  }
}
