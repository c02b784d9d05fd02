// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a {@link HeapProbe} twice on one directory, and prints the results. */
@Command(
    name = "heap",
    description = {
      "Measures the live heap of a member with a large log.",
      "",
      "The only member of a cluster writes the log, without snapshots. A new process then restarts"
          + " the member and replays the log. The heap is that of the whole JVM after a full GC.",
      ""
    },
    sortOptions = false,
    footer =
        """

        With the default size, it needs 11 GiB of free disk space.
        """,
    mixinStandardHelpOptions = true)
final class HeapCommand implements Callable<Integer> {

  private static final long MIB = 1 << 20;

  /** The probe checks the size periodically, so it writes a little more. */
  private static final long RESERVE_MIB = 1024;

  @Option(
      names = "--log-mib",
      paramLabel = "N",
      description = "Size of the log on disk in MiB. Default: ${DEFAULT-VALUE}")
  private int logMib = 10 * 1024;

  @Option(
      names = "--command-bytes",
      paramLabel = "N",
      description = "Size of a command; larger ones fill the log faster. Default: ${DEFAULT-VALUE}")
  private int commandBytes = Load.BYTES;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "An option for the member's JVM, such as -Xmx128m. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--directory",
      paramLabel = "PATH",
      description = "Parent of the temporary data directory. Default: this jar's directory")
  private Path directory = Workspace.target();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (Workspace workspace = new Workspace(directory)) {
      long freeMib = Files.getFileStore(workspace.directory()).getUsableSpace() / MIB;
      if (freeMib < logMib + RESERVE_MIB) {
        throw new IOException(
            String.format(
                Locale.ROOT,
                "free space in %s: %d MiB (expected: at least %d MiB)",
                directory,
                freeMib,
                logMib + RESERVE_MIB));
      }
      int port = workspace.ports(1).get(0);
      Result writing = probe(workspace, port, logMib * MIB);
      Result restarted = probe(workspace, port, 0);
      if (restarted.commands() != writing.commands()) {
        throw new IOException(
            "replayed commands: "
                + restarted.commands()
                + " (expected: "
                + writing.commands()
                + ")");
      }
      System.out.printf("%n| Member | Live heap | Directory | Commands | Duration |%n");
      System.out.println("|---|---|---|---|---|");
      writing.print("while writing");
      restarted.print("after a restart");
    }
    return 0;
  }

  private Result probe(Workspace workspace, int port, long logBytes)
      throws IOException, InterruptedException {
    List<?> arguments = List.of(workspace.directory(), port, logBytes, commandBytes);
    Jvm jvm = workspace.start(Library.RAFTWIRE, jvmOptions, HeapProbe.class.getName(), arguments);
    long[] response = jvm.receive().stream().mapToLong(Long::parseLong).toArray();
    jvm.process().waitFor();
    return new Result(response[0], response[1], response[2], response[3]);
  }

  private record Result(long heapBytes, long directoryBytes, long commands, long nanos) {
    void print(String phase) {
      System.out.printf(
          Locale.ROOT,
          "| %s | %,.1f MiB | %,d MiB | %,d | %,.1f s |%n",
          phase,
          (double) heapBytes / MIB,
          directoryBytes / MIB,
          commands,
          nanos / 1e9);
    }
  }
}
