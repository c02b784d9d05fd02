// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Cluster.Operation;
import io.raftwire.examples.bench.node.Hosts.Workload;
import io.raftwire.examples.bench.node.Hosts.Writes;
import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Counts the commands that the libraries commit right after the start of their processes. */
@Command(
    name = "cold",
    description = {
      "Measures the first minute, without a warm-up.",
      "",
      "The clock starts with the processes, so it includes the creation of the groups and the"
          + " elections. One group runs as in the node benchmark, with 256 commands in flight. More"
          + " groups run as in the groups benchmark, with one in flight per group. The contenders"
          + " alternate, and their ratios refer to the last one.",
      ""
    },
    sortOptions = false,
    footer =
        """

        The load begins once each host has started all its groups, and covers the groups that \
        have a leader. The report has the time until that first command, and until every group \
        had a leader.
        """,
    mixinStandardHelpOptions = true)
public final class ColdCommand implements Callable<Integer> {

  private static final int NODE_IN_FLIGHT = 256;

  /** After each round, the load follows the leaders that have moved. */
  private static final long ROUND_MILLIS = 10_000;

  /** While some groups have no leader, the load follows the elections in short rounds. */
  private static final long SHORT_ROUND_MILLIS = 1000;

  private static final int MAX_START_SECONDS = 600;

  @Option(names = "--groups", required = true, paramLabel = "N", description = "Number of groups.")
  private int groups;

  @Option(
      names = "--contenders",
      split = ",",
      paramLabel = "NAME",
      converter = Library.Converter.class,
      description = "Libraries to measure in turn: ${COMPLETION-CANDIDATES}. Default: raftwire")
  private List<Library> contenders = List.of(Library.RAFTWIRE);

  @Option(
      names = "--restart",
      description = "First create the groups, write for 10 s, and kill all hosts.")
  private boolean restart;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Number of runs. Default: ${DEFAULT-VALUE}")
  private int runs = 3;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of a run in seconds. Default: ${DEFAULT-VALUE}")
  private int seconds = 60;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "An option for Raftwire's JVMs. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--directory",
      paramLabel = "PATH",
      description = "Parent of the temporary data directory. Default: this jar's directory")
  private Path directory = Workspace.target();

  /**
   * The result of one run.
   *
   * @param readySeconds the time until the first proposal
   * @param ledSeconds the time until every group had a leader; infinite if that was never seen
   * @param rate the commands per second since the start of the processes
   * @param lastRate the commands per second in the last round
   */
  private record Run(
      double readySeconds, double ledSeconds, double rate, double lastRate, long failures) {}

  ColdCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (groups == 1 && (restart || contenders.contains(Library.DRAGONBOAT))) {
      throw new IOException("--groups: 1 (expected: more, for --restart or dragonboat)");
    }
    Map<Library, List<Run>> results = new LinkedHashMap<>();
    for (Library library : contenders) {
      library.prepare(); // fails before the others have run
      System.out.println(library.describe(jvmOptions));
      results.put(library, new ArrayList<>());
    }
    for (int number = 1; number <= runs; number++) {
      for (Map.Entry<Library, List<Run>> contender : results.entrySet()) {
        Library library = contender.getKey();
        try (Workspace workspace = new Workspace(directory)) {
          Run run =
              groups == 1 ? measureNode(library, workspace) : measureHosts(library, workspace);
          System.err.printf("run %d  %-14s  %s%n", number, library, format(List.of(run)));
          contender.getValue().add(run);
        }
      }
    }
    print(results);
    return 0;
  }

  private Run measureNode(Library library, Workspace workspace)
      throws IOException, InterruptedException {
    List<Object> arguments = new ArrayList<>(workspace.ports(3));
    arguments.add(0, workspace.directory().resolve("members"));
    long start = System.nanoTime();
    Jvm members = workspace.start(library, jvmOptions, library.mainClass(), arguments);
    members.receive();
    double ready = GroupsCommand.since(start);
    Processes processes = new Processes(members, members);
    double lastRate;
    do {
      lastRate = processes.load(Operation.COMMANDS, NODE_IN_FLIGHT, roundMillis(start)).rate();
    } while (GroupsCommand.since(start) < seconds);
    double rate = processes.acknowledged() / GroupsCommand.since(start);
    processes.checkApplied();
    return new Run(ready, ready, rate, lastRate, 0); // a failed command aborts the run
  }

  private Run measureHosts(Library library, Workspace workspace)
      throws IOException, InterruptedException {
    Hosts hosts = new Hosts(workspace, library, jvmOptions, groups);
    if (restart) {
      hosts.start();
      hosts.write(new Workload(false, groups), ROUND_MILLIS);
      for (int host = 2; host >= 0; host--) {
        hosts.kill(host);
      }
    }
    long before = hosts.acknowledged();
    long start = System.nanoTime();
    hosts.start();
    while (hosts.leaders().stream().allMatch(BitSet::isEmpty)) {
      if (GroupsCommand.since(start) > MAX_START_SECONDS) {
        throw new IOException(library + " has no leader after " + MAX_START_SECONDS + " s");
      }
      Thread.sleep(100);
    }
    double ready = GroupsCommand.since(start);
    double lastRate;
    double allLed = Double.POSITIVE_INFINITY;
    long failures = 0;
    do {
      // A wait for the last election would penalize the library with the longest timeout.
      List<BitSet> leaders = hosts.leaders();
      int led = leaders.stream().mapToInt(BitSet::cardinality).sum();
      allLed = led < groups ? allLed : Math.min(allLed, GroupsCommand.since(start));
      long millis = led < groups ? SHORT_ROUND_MILLIS : roundMillis(start);
      Writes writes = hosts.write(new Workload(false, led), millis, leaders);
      lastRate = writes.rate();
      failures += writes.failures();
    } while (GroupsCommand.since(start) < seconds);
    double rate = (hosts.acknowledged() - before) / GroupsCommand.since(start);
    return new Run(ready, allLed, rate, lastRate, failures);
  }

  /** Returns the duration of the next round. The last one takes the remainder too. */
  private long roundMillis(long start) {
    long remaining = Math.round((seconds - GroupsCommand.since(start)) * 1000);
    return remaining < 2 * ROUND_MILLIS ? Math.max(SHORT_ROUND_MILLIS, remaining) : ROUND_MILLIS;
  }

  private void print(Map<Library, List<Run>> results) {
    List<Run> last = List.copyOf(results.values()).get(results.size() - 1);
    System.out.printf("%nThe first %d s, medians of %d runs:%n%n", seconds, runs);
    System.out.println(
        "| Contender | First proposal | All led | Commands | In the last round | Failed | Ratio | In each run |");
    System.out.println("|---|---|---|---|---|---|---|---|");
    results.forEach(
        (library, own) -> {
          Samples ratios =
              new Samples(
                  IntStream.range(0, runs).mapToDouble(i -> own.get(i).rate / last.get(i).rate));
          System.out.printf(
              Locale.ROOT,
              "| %s | %s | %.2f | %s |%n",
              library,
              format(own),
              ratios.median(),
              ratios.format("%.2f"));
        });
  }

  private static String format(List<Run> runs) {
    return String.format(
        Locale.ROOT,
        "%.1f s | %.1f s | %,.0f/s | %,.0f/s | %d",
        median(runs, Run::readySeconds),
        median(runs, Run::ledSeconds),
        median(runs, Run::rate),
        median(runs, Run::lastRate),
        runs.stream().mapToLong(Run::failures).sum());
  }

  private static double median(List<Run> runs, ToDoubleFunction<Run> quantity) {
    return new Samples(runs.stream().mapToDouble(quantity)).median();
  }
}
