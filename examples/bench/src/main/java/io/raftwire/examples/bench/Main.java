// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench;

import io.raftwire.PeerUrls;
import io.raftwire.examples.bench.growth.GrowthCommand;
import io.raftwire.examples.bench.node.ClientCommand;
import io.raftwire.examples.bench.node.ColdCommand;
import io.raftwire.examples.bench.node.GroupsCommand;
import io.raftwire.examples.bench.node.NodeCommand;
import io.raftwire.examples.learner.cluster.ClusterException;
import java.io.IOException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.TypeConversionException;

/** The benchmark's command line. */
@Command(
    name = "raftwire-bench",
    description = "Benchmarks Raftwire against other implementations, and runs its simulation.",
    subcommands = {
      Compare.class,
      NodeCommand.class,
      ClientCommand.class,
      GroupsCommand.class,
      ColdCommand.class,
      GrowthCommand.class,
      Replica.class,
      Simulate.class
    },
    footer =
        """

        Raftwire runs as a user gets it: with a secret, the JDK's TLS, meters in a Prometheus \
        registry, and default JVM options. Go's rafthttp and etcd have TLS too. SOFAJRaft, \
        Ratis and Dragonboat keep their default, which is no TLS. The contender raftwire-plain \
        is Raftwire without TLS, so its ports admit any client that reaches them.

        SOFAJRaft and Ratis need a build with -Pcontenders. Keep --directory on a disk, \
        because fsync costs nothing on tmpfs.

        To compare two builds, run java with -Dbaseline=JAR, and add baseline to --contenders. \
        That works in compare, node, client, groups and cold.

        The results are in core/docs/benchmarks.md.
        """,
    mixinStandardHelpOptions = true,
    version = "raftwire-bench on Java ${java.version}")
public final class Main {

  private Main() {}

  /** Runs the command line and exits with its status. */
  public static void main(String[] args) {
    System.exit(commandLine().execute(args));
  }

  static CommandLine commandLine() {
    return new CommandLine(new Main())
        .registerConverter(Row.class, Row::of)
        .registerConverter(Contender.class, Contender::of)
        .registerConverter(int.class, Main::positive)
        .registerConverter(PeerUrls.class, PeerUrls::of)
        .setUsageHelpWidth(100)
        .setParameterExceptionHandler(
            (error, args) -> {
              error
                  .getCommandLine()
                  .getErr()
                  .println("raftwire-bench: " + error.getMessage() + ", see --help");
              return 2;
            })
        .setExecutionExceptionHandler(
            (failure, command, parsed) -> {
              if (failure instanceof IOException || failure instanceof ClusterException) {
                command.getErr().println("raftwire-bench: " + failure.getMessage());
                return 1;
              }
              throw failure;
            });
  }

  private static int positive(String text) {
    if (!text.matches("[1-9][0-9]{0,4}")) {
      throw new TypeConversionException("\"" + text + "\" (expected: 1 to 99999)");
    }
    return Integer.parseInt(text);
  }
}
