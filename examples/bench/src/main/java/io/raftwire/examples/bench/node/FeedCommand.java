// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures feeds beside etcd's watch, and what idle feeds cost the writers. */
@Command(
    name = "feed",
    description = {
      "Measures Raftwire's feed and etcd's watch under the same workload.",
      "",
      "Each contender has a process with three members, and one with ten clients. An idle row"
          + " instead compares Raftwire's writers with and without 1,000 idle feeds. A subscriber"
          + " that misses an event aborts the run. Requires Go. The defaults take about ten minutes.",
      ""
    },
    sortOptions = false,
    footer =
        """

        Rows, with commands of 128 bytes unless they name a size:
          catch-up-128   one subscriber reads a backlog of 20,000 commands
          catch-up-16k   one subscriber reads a backlog of 4,000 commands of 16 KiB
          catch-up-many  100 subscribers read a backlog of 5,000 commands
          live           one command is written whenever the subscriber has the previous one
          live-1000      the same with 1,000 subscribers
          batches-1000   the same with 1,000 subscribers, and 100 commands at a time
          idle-stalled   writers beside feeds of their group that request no more events
          idle-quiet     writers beside feeds with demand, on groups that get no commands

        A delay runs from the proposal until the last subscriber has the event, so it includes \
        the commit. The stalled feeds have taken one event, and have prefetched their next \
        pages.

        The ten clients share the subscribers. The first client also writes, with up to 256 \
        commands in flight. Raftwire warms up for each row, and then short rounds alternate.

        Raftwire's members and clients have the defaults, including feedRetention, and \
        allowFeeds(true). etcd 3.7.1 runs from its embed package, with its Go client and the \
        defaults. Its peers and clients use TLS with self-signed certificates, and gRPC has a \
        port of its own. Each of its clients has one connection, to the leader. Its command is \
        a put of one key.
        """,
    mixinStandardHelpOptions = true)
final class FeedCommand implements Callable<Integer> {

  @Option(
      names = "--rows",
      split = ",",
      paramLabel = "NAME",
      description = "Any of ${COMPLETION-CANDIDATES}. Default: all")
  private Set<Row> rows = EnumSet.allOf(Row.class);

  @Option(
      names = "--quiet-groups",
      paramLabel = "N",
      description =
          "Runs hosts in place of nodes, with so many further groups that get no commands. Without"
              + " it, the row idle-quiet is left out.")
  private int quietGroups;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds of each row. Default: ${DEFAULT-VALUE}")
  private int rounds = 7;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of one measurement in seconds. Default: ${DEFAULT-VALUE}")
  private int seconds = 2;

  @Option(
      names = "--warmup",
      paramLabel = "N",
      description = "Raftwire's warm-up for each row, in seconds. Default: ${DEFAULT-VALUE}")
  private int warmup = 40;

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

  /** The requests of a row; see {@link FeedClient#respond}. */
  enum Row {
    // These come first, so that no snapshot is due, after which their backlog would be compacted.
    CATCH_UP_128("catch-up 1", "write 20000 128"),
    CATCH_UP_16K("catch-up 1", "write 4000 16384"),
    CATCH_UP_MANY("catch-up 100", "write 5000 128"),
    LIVE("live 1 1", ""),
    LIVE_1000("live 1000 1", ""),
    BATCHES_1000("live 1000 100", ""),
    IDLE_STALLED("stalled 1000", ""),
    IDLE_QUIET("quiet 1000", "");

    private final String request;
    private final String backlog;

    Row(String request, String backlog) {
      this.request = request;
      this.backlog = backlog;
    }

    boolean hasEtcd() {
      return this != IDLE_STALLED && this != IDLE_QUIET;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (quietGroups == 0) {
      rows.remove(Row.IDLE_QUIET);
    }
    System.out.println(Library.RAFTWIRE.describe(jvmOptions));
    try (Workspace workspace = new Workspace(directory)) {
      Process raftwire = startRaftwire(workspace);
      Process etcd = rows.stream().anyMatch(Row::hasEtcd) ? startEtcd(workspace) : raftwire;
      System.out.printf("%nMedians of %d rounds:%n%n", rounds);
      System.out.println("| Row | Contender | Per second | p50 | p99 | Ratio | In each round |");
      System.out.println("|---|---|---|---|---|---|---|");
      for (Row row : rows.stream().sorted().toList()) {
        compare(
            row,
            new Side("raftwire", raftwire, row.request),
            row.hasEtcd()
                ? new Side("etcd", etcd, row.request)
                : new Side("no feeds", raftwire, "stalled 0"));
      }
    }
    return 0;
  }

  private Process startRaftwire(Workspace workspace) throws IOException {
    List<String> options = new ArrayList<>(jvmOptions);
    options.add("-DquietGroups=" + quietGroups);
    return start(
        workspace,
        "raftwire",
        (members, arguments) -> {
          String mainClass = (members ? FeedMembers.class : FeedClient.class).getName();
          return workspace.start(Library.RAFTWIRE, options, mainClass, arguments).process();
        });
  }

  private static Process startEtcd(Workspace workspace) throws IOException, InterruptedException {
    Path program = Workspace.target().resolve("etcd-feed");
    Library.buildGo(Workspace.target().resolveSibling("src/main/go/servers/feed"), program);
    return start(
        workspace,
        "etcd",
        (members, arguments) -> {
          ProcessBuilder builder =
              new ProcessBuilder(program.toString(), members ? "members" : "clients");
          builder.command().addAll(arguments);
          return workspace.start(builder);
        });
  }

  /** Starts a contender's members and then its clients, and returns the process of those. */
  private static Process start(Workspace workspace, String name, Starter starter)
      throws IOException {
    List<String> arguments = new ArrayList<>();
    arguments.add(workspace.directory().resolve(name).toString());
    workspace.ports(6).forEach(port -> arguments.add(port.toString()));
    Workspace.receive(starter.start(true, arguments), name);
    arguments.subList(1, 4).clear(); // the peer ports
    Process clients = starter.start(false, arguments);
    Workspace.receive(clients, name);
    return clients;
  }

  private void compare(Row row, Side ours, Side other) throws IOException {
    if (!row.backlog.isEmpty()) {
      ours.ask(row.backlog);
      other.ask(row.backlog);
    }
    long start = System.nanoTime();
    while (GroupsCommand.since(start) < warmup) {
      ours.measure(1);
    }
    other.measure(1); // Go needs no more, and the writers are warm
    for (int round = 0; round < rounds; round++) {
      for (Side side : round % 2 == 0 ? List.of(ours, other) : List.of(other, ours)) {
        side.results.add(side.measure(seconds));
      }
    }
    Samples ratios =
        new Samples(
            IntStream.range(0, rounds)
                .mapToDouble(i -> ours.results.get(i)[0] / other.results.get(i)[0]));
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %.2f | %s |%n",
        row,
        ours,
        ratios.median(),
        ratios.format("%.2f"));
    System.out.printf("| %s | %s | | |%n", row, other);
  }

  private interface Starter {
    Process start(boolean members, List<String> arguments) throws IOException;
  }

  /** One half of a row. */
  private record Side(String name, Process clients, String request, List<double[]> results) {

    Side(String name, Process clients, String request) {
      this(name, clients, request, new ArrayList<>());
    }

    List<String> ask(String line) throws IOException {
      clients.outputWriter().append(line).append('\n').flush();
      return Workspace.receive(clients, name);
    }

    double[] measure(int seconds) throws IOException {
      return ask(request + " " + seconds * 1000).stream()
          .mapToDouble(Double::parseDouble)
          .toArray();
    }

    private double median(int field) {
      return new Samples(results.stream().mapToDouble(result -> result[field])).median();
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, "%s | %,.0f | %,.2f ms | %,.2f ms", name, median(0), median(1), median(2));
    }
  }
}
