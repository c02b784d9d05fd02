// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a {@link SnapshotProbe} for each contender in turn, and prints the results. */
@Command(
    name = "snapshot",
    description = {
      "Measures the slowest commit while all members take a snapshot.",
      "",
      "Three members share a process and a disk. One command is in flight at their leader. Each"
          + " run has a new process, and the contenders alternate.",
      ""
    },
    sortOptions = false,
    footer =
        """

        With the default size, it needs 4 GiB of free disk space.
        """,
    mixinStandardHelpOptions = true)
final class SnapshotCommand implements Callable<Integer> {

  private static final int WARMUP_MILLIS = 3000;

  @Option(
      names = "--contenders",
      split = ",",
      paramLabel = "NAME",
      converter = Library.Converter.class,
      description = "Builds of Raftwire's node, such as raftwire,baseline. Default: raftwire")
  private List<Library> contenders = List.of(Library.RAFTWIRE);

  @Option(
      names = "--mib",
      paramLabel = "N",
      description = "Size of each snapshot in MiB. Default: ${DEFAULT-VALUE}")
  private int mib = 1024;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Number of runs. Default: ${DEFAULT-VALUE}")
  private int runs = 5;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "An option for the members' JVM. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--directory",
      paramLabel = "PATH",
      description = "Parent of the temporary data directory. Default: this jar's directory")
  private Path directory = Workspace.target();

  private record Run(Library library, double slowestMillis, double seconds) {}

  @Override
  public Integer call() throws IOException {
    if (!contenders.stream().allMatch(Library::isOurs) || contenders.contains(Library.COMPOSED)) {
      throw new IOException("--contenders: " + contenders + " (expected: Raftwire's node)");
    }
    List<Run> results = new ArrayList<>();
    for (int run = 0; run < runs; run++) {
      for (Library library : contenders) {
        results.add(measure(library));
      }
    }
    System.out.println("| Contender | Slowest commit | In each run | Duration of the snapshots |");
    System.out.println("|---|---|---|---|");
    for (Library library : contenders) {
      List<Run> own = results.stream().filter(run -> run.library() == library).toList();
      Samples slowest = new Samples(own.stream().mapToDouble(Run::slowestMillis));
      System.out.printf(
          Locale.ROOT,
          "| %s | %,.0f ms | %s | %.1f s |%n",
          library,
          slowest.median(),
          slowest.format("%.0f"),
          new Samples(own.stream().mapToDouble(Run::seconds)).median());
    }
    return 0;
  }

  private Run measure(Library library) throws IOException {
    try (Workspace workspace = new Workspace(directory)) {
      List<Object> arguments = new ArrayList<>(workspace.ports(3));
      arguments.add(0, workspace.directory());
      Jvm members = workspace.start(library, jvmOptions, SnapshotProbe.class.getName(), arguments);
      members.receive();
      members.send("commands 1 " + WARMUP_MILLIS);
      members.receive();
      members.send("snapshot " + mib);
      List<String> nanos = members.receive();
      return new Run(
          library, Long.parseLong(nanos.get(0)) / 1e6, Long.parseLong(nanos.get(1)) / 1e9);
    }
  }
}
