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
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class GroupsCommandTest {

  @Test
  @Tag("long")
  @EnabledOnOs(OS.LINUX)
  void endsWithTheFiguresAndLeavesNothingBehind(@TempDir Path directory) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream console = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    int exit;
    try {
      exit =
          new CommandLine(new GroupsCommand())
              .execute(
                  "--groups=10",
                  "--failover",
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
    assertThat(output.toString(UTF_8))
        .matches(
            "failover: leaders_killed=[1-9]\\d* all_led_after_s=[\\d.]+\n"
                + "groups=10 threads=[1-9]\\d* sockets=[1-9]\\d* heap_mib=[1-9][\\d.]+"
                + " idle_cpu_percent=[\\d.]+ writes_per_s=[1-9]\\d*\n");
    assertThat(directory).isEmptyDirectory();
    assertThat(ProcessHandle.current().children())
        .noneMatch(child -> child.info().commandLine().orElse("").contains(directory.toString()));
  }
}
