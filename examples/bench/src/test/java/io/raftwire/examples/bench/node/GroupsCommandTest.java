// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class GroupsCommandTest {

  private static final String ROW = " +raftwire +[1-9][\\d,]*( +[\\d,.]+){3} +\\d+\n";

  @Test
  void mergesTheLatenciesOfAllHosts() {
    Hosts.Writes writes =
        Hosts.Writes.of(
            List.of(
                List.of("90", "1", "1000000000", "1000000", "60", "2000000", "30"),
                List.of("0", "0", "1000000000"),
                List.of("10", "2", "2000000000", "3000000", "8", "50000000", "2")),
            7_000_000);

    assertThat(writes.rate()).isEqualTo(50);
    assertThat(writes.cpuMicros()).isEqualTo(70);
    assertThat(writes.p50Millis()).isCloseTo(1, withinPercentage(1));
    assertThat(writes.p99Millis()).isCloseTo(50, withinPercentage(1));
    assertThat(writes.failures()).isEqualTo(3);
  }

  @Test
  void aStallCountsForEveryWriteThatWasDueMeanwhile() throws Exception {
    AtomicBoolean first = new AtomicBoolean(true);
    Cluster.Proposer stallsOnce =
        (command, onSuccess, onFailure) -> {
          if (first.getAndSet(false)) {
            new CompletableFuture<>().completeOnTimeout("", 100, MILLISECONDS).join();
          }
          onSuccess.run();
        };

    Load.Result result = Load.atRate(stallsOnce, 1000, 20);

    assertThat(result.count()).isEqualTo(20);
    assertThat(result.latencies().getMinValue()).isGreaterThan(MILLISECONDS.toNanos(80));
  }

  @Test
  @Tag("long")
  @Tag("extended")
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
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
                  "--per-group=2",
                  "--rate=50",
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
            "raftwire: Java .* with -XX:TieredStopAtLevel=1\n"
                + "failover: leaders_killed=[1-9]\\d* all_led_after_s=[\\d.]+\n"
                + "load +contender .*\n"
                + ("16 in flight" + ROW + "20 in flight" + ROW + "50 per second" + ROW)
                + "groups=10 threads=[1-9]\\d* sockets=[1-9]\\d* heap_mib=[1-9][\\d.]+"
                + " idle_cpu_percent=[\\d.]+ writes_per_s=[1-9]\\d*\n");
    assertThat(directory).isEmptyDirectory();
    assertThat(ProcessHandle.current().children())
        .noneMatch(child -> child.info().commandLine().orElse("").contains(directory.toString()));
  }
}
