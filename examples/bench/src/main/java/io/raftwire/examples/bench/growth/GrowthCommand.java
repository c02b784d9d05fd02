// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import io.raftwire.examples.bench.node.Samples;
import io.raftwire.examples.bench.node.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** Runs each operation at two sizes, and prints how much its time and its live heap have grown. */
@Command(
    name = "growth",
    description = {
      "Times each public operation at a usual size and at ten times that, with the live heap.",
      "",
      "Each row has a process of its own, which runs both sizes once as a warm-up, and then in"
          + " turn. The exit code is 1 if a row fails, or grows more than 15 times.",
      ""
    },
    sortOptions = false,
    footer =
        """

        The rows use real disks, and loopback without TLS. The defaults take about 25 minutes. \
        On a busy machine, a row whose usual size runs only briefly can exceed the limit by \
        chance.
        """,
    mixinStandardHelpOptions = true)
public final class GrowthCommand implements Callable<Integer> {

  private static final int FACTOR = 10;
  private static final int MAX_GROWTH = 15;

  // The live heap of an idle JVM varies by about this much, so a smaller one has no ratio.
  private static final double MIN_HEAP_MIB = 1;

  @Option(
      names = "--rows",
      split = ",",
      paramLabel = "NAME",
      converter = Names.class,
      description = "Rows to measure. Default: ${DEFAULT-VALUE}")
  private List<Operation> rows = Operation.all();

  @Option(
      names = "--percent",
      paramLabel = "N",
      description = "Scales all sizes. Default: ${DEFAULT-VALUE}")
  private int percent = 100;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds, whose median counts. Default: ${DEFAULT-VALUE}")
  private int rounds = 3;

  @Option(
      names = "--timeout",
      paramLabel = "N",
      description = "Seconds after which a row fails. Default: ${DEFAULT-VALUE}")
  private int timeoutSeconds = 300;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "An option for the processes, such as a profiler. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "Where the data goes; should be on a disk. Default: beside this program")
  private Path directory = Workspace.target();

  private boolean failed;

  @Override
  public Integer call() throws IOException, InterruptedException {
    System.out.println(
        "| Row | Usual size | ms | ms at 10× | Growth | MiB | MiB at 10× | Growth |");
    System.out.println("|---|---|---|---|---|---|---|---|");
    try (Workspace workspace = new Workspace(directory)) {
      for (Operation row : rows) {
        int size = (int) Math.max(1, (long) row.usualSize() * percent / 100);
        System.out.printf(
            Locale.ROOT,
            "| %s | %,d %s | %s |%n",
            row,
            size,
            row.unit(),
            measure(row, size, workspace));
      }
    }
    return failed ? 1 : 0;
  }

  /** Runs a row's process, and returns the cells of its result. */
  private String measure(Operation row, int size, Workspace workspace)
      throws IOException, InterruptedException {
    List<Object> arguments = new ArrayList<>(List.of(row, workspace.directory()));
    for (int round = 0; round <= rounds; round++) {
      Collections.addAll(arguments, size, size * FACTOR);
    }
    Process process = workspace.startJava(jvmOptions, Trial.class, arguments);
    boolean finished = process.waitFor(timeoutSeconds, TimeUnit.SECONDS);
    if (!finished || process.exitValue() != 0) {
      process.destroyForcibly().waitFor();
      failed = true;
      return (finished ? "**failed**" : "**timed out**") + " | | | | |";
    }
    List<String[]> trials =
        process.inputReader().lines().skip(2).map(line -> line.split(" ", -1)).toList();
    return cells(median(trials, 0, 0) / 1e6, median(trials, 1, 0) / 1e6, 0)
        + " | "
        + cells(median(trials, 0, 1) / (1 << 20), median(trials, 1, 1) / (1 << 20), MIN_HEAP_MIB);
  }

  /** Returns the median of a field in every second trial. */
  private double median(List<String[]> trials, int first, int field) {
    return new Samples(
            IntStream.range(0, rounds)
                .mapToDouble(round -> Double.parseDouble(trials.get(first + 2 * round)[field])))
        .median();
  }

  private String cells(double usual, double large, double min) {
    double growth = Math.max(large, min) / Math.max(usual, min);
    failed |= growth > MAX_GROWTH;
    return String.format(
        Locale.ROOT,
        growth > MAX_GROWTH ? "%,.1f | %,.1f | **%.1f**" : "%,.1f | %,.1f | %.1f",
        usual,
        large,
        growth);
  }

  /** Finds a row by its name. */
  static final class Names implements ITypeConverter<Operation> {
    @Override
    public Operation convert(String name) {
      return Operation.of(name);
    }
  }
}
