// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Cluster.Operation;
import io.raftwire.examples.bench.node.Processes.Measurement;
import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/** Runs the Raft libraries in alternating rounds and prints their results side by side. */
abstract class RoundsCommand implements Callable<Integer> {

  @Option(
      names = "--contenders",
      split = ",",
      paramLabel = "NAME",
      converter = Library.Converter.class,
      description = "Libraries to measure. Default: raftwire, sofajraft, ratis")
  private Set<Library> contenders = EnumSet.range(Library.RAFTWIRE, Library.RATIS);

  @Option(
      names = "--operations",
      split = ",",
      paramLabel = "NAME",
      description = "What to measure: commands, reads (linearizable), or both. Default: commands")
  private Set<Operation> operations = EnumSet.of(Operation.COMMANDS);

  @Option(
      names = "--in-flight",
      split = ",",
      paramLabel = "N",
      description = "Numbers of concurrent requests. Default: ${DEFAULT-VALUE}")
  private int[] inFlight;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds. Default: ${DEFAULT-VALUE}")
  private int rounds = 6;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of one measurement in seconds. Default: ${DEFAULT-VALUE}")
  private int seconds = 2;

  @Option(
      names = "--warmup",
      paramLabel = "N",
      description =
          "Longest warm-up in seconds. Each contender has two, which end when compilation has"
              + " settled. Default: ${DEFAULT-VALUE}")
  private int warmup = 120;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "An option for Raftwire's JVMs, such as a profiler's agent. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--directory",
      paramLabel = "PATH",
      description = "Parent of the temporary data directory. Default: this jar's directory")
  private Path directory = Workspace.target();

  private final Map<Cell, List<Measurement>> results = new HashMap<>();
  private final List<Workload> workloads = new ArrayList<>();

  RoundsCommand(int... inFlight) {
    this.inFlight = inFlight;
  }

  /** Starts a contender with {@link #startJvm}. */
  abstract Processes start(Library library, Workspace workspace) throws IOException;

  /** Follows each measurement, also those of the warm-up, which are not {@code counted}. */
  void after(Processes processes, Workload workload, Measurement result, boolean counted)
      throws IOException, InterruptedException {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    for (Operation operation : operations) {
      Arrays.stream(inFlight).distinct().forEach(n -> workloads.add(new Workload(operation, n)));
    }
    for (Library library : EnumSet.of(Library.DRAGONBOAT, Library.RAFTWIRE_TUNED)) {
      if (contenders.contains(library)) {
        throw new IOException(
            "--contenders: " + library + " (expected: raftwire, baseline, sofajraft or ratis)");
      }
    }
    for (Library library : contenders) {
      library.prepare(); // fails before the others have warmed up
      System.out.println(library.describe(jvmOptions));
    }
    try (Workspace workspace = new Workspace(directory)) {
      List<Processes> running = new ArrayList<>();
      for (Library library : contenders) {
        Processes processes = start(library, workspace);
        warmUp(processes);
        running.add(processes);
      }
      // A contender that was idle during the others' warm-up would compile in the first round.
      for (Processes processes : running) {
        warmUp(processes);
      }
      for (int round = 1; round <= rounds; round++) {
        for (Workload workload : workloads) {
          for (Processes processes : running) {
            Measurement measurement =
                processes.load(workload.operation(), workload.inFlight(), seconds * 1000L);
            System.err.printf(
                "round %d  %-8s  %5d in flight  %-9s  %s%n",
                round, workload.operation(), workload.inFlight(), processes.library(), measurement);
            results
                .computeIfAbsent(
                    new Cell(workload, processes.library()), first -> new ArrayList<>())
                .add(measurement);
            after(processes, workload, measurement, true);
          }
        }
        Collections.rotate(running, -1);
      }
      for (Processes processes : running) {
        processes.checkApplied();
      }
    }
    printMedians();
    if (contenders.contains(Library.RAFTWIRE) && contenders.size() > 1) {
      printRatios();
    }
    return 0;
  }

  /** Starts a process of a contender, and waits until it is ready; see {@link Cluster#serve}. */
  Jvm startJvm(Library library, String mainClass, Workspace workspace, List<Integer> ports)
      throws IOException {
    List<Object> arguments = new ArrayList<>(ports);
    arguments.add(0, workspace.directory().resolve(library.toString()));
    Jvm jvm = workspace.start(library, jvmOptions, mainClass, arguments);
    jvm.receive();
    System.err.printf("%s runs in process %d%n", mainClass, jvm.process().pid());
    return jvm;
  }

  private void warmUp(Processes processes) throws IOException, InterruptedException {
    // Each load has code paths of its own, which invalidate compiled code. So they take turns.
    long start = System.nanoTime();
    long millisPerSecond;
    do {
      long before = processes.compilationMillis();
      long passStart = System.nanoTime();
      for (Workload workload : workloads) {
        Measurement result = processes.load(workload.operation(), workload.inFlight(), 1000);
        after(processes, workload, result, false);
      }
      millisPerSecond =
          Math.round((processes.compilationMillis() - before) / GroupsCommand.since(passStart));
    } while (millisPerSecond > GroupsCommand.IDLE_JIT_MILLIS
        && GroupsCommand.since(start) < warmup);
    GroupsCommand.reportWarmUp(processes.library(), start, millisPerSecond);
  }

  private void printMedians() {
    System.out.printf("%nMedians of %d rounds:%n%n", rounds);
    System.out.println(
        "| Operation | In flight | Contender | Per second | p50 | p99 | CPU per operation |");
    System.out.println("|---|---|---|---|---|---|---|");
    for (Workload workload : workloads) {
      for (Library library : contenders) {
        Cell cell = new Cell(workload, library);
        System.out.printf(
            Locale.ROOT,
            "| %s | %,d | %s | %,.0f | %,.2f ms | %,.2f ms | %,.1f µs |%n",
            workload.operation(),
            workload.inFlight(),
            library,
            median(cell, Measurement::rate),
            median(cell, Measurement::p50Millis),
            median(cell, Measurement::p99Millis),
            median(cell, Measurement::cpuMicros));
      }
    }
  }

  private void printRatios() {
    System.out.printf(
        "%nRaftwire divided by the other contender, medians of the rounds' ratios:%n%n");
    System.out.println(
        "| Operation | In flight | Contender | Rate | p50 | p99 | CPU | Rate in each round |");
    System.out.println("|---|---|---|---|---|---|---|---|");
    for (Workload workload : workloads) {
      for (Library library : contenders) {
        if (library != Library.RAFTWIRE) {
          Cell cell = new Cell(workload, library);
          System.out.printf(
              Locale.ROOT,
              "| %s | %,d | %s | %.2f | %.2f | %.2f | %.2f | %s |%n",
              workload.operation(),
              workload.inFlight(),
              library,
              ratios(cell, Measurement::rate).median(),
              ratios(cell, Measurement::p50Millis).median(),
              ratios(cell, Measurement::p99Millis).median(),
              ratios(cell, Measurement::cpuMicros).median(),
              ratios(cell, Measurement::rate).format("%.2f"));
        }
      }
    }
  }

  private double median(Cell cell, ToDoubleFunction<Measurement> quantity) {
    return new Samples(measurements(cell).stream().mapToDouble(quantity)).median();
  }

  private Samples ratios(Cell other, ToDoubleFunction<Measurement> quantity) {
    List<Measurement> ours = measurements(new Cell(other.workload(), Library.RAFTWIRE));
    List<Measurement> theirs = measurements(other);
    return new Samples(
        IntStream.range(0, rounds)
            .mapToDouble(
                i -> quantity.applyAsDouble(ours.get(i)) / quantity.applyAsDouble(theirs.get(i))));
  }

  private List<Measurement> measurements(Cell cell) {
    return Objects.requireNonNull(results.get(cell));
  }

  record Workload(Operation operation, int inFlight) {}

  private record Cell(Workload workload, Library library) {}
}
