// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftwire.simulation.Simulation;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the deterministic simulation of the Raft node. */
@Command(
    name = "simulate",
    description =
        "Runs the Raft node under simulated faults, and exits with 1 on a violation, or if 1,000 runs or more miss a probe.",
    footer =
        """

        Prints how often each fault and rare state occurred, and how often the runs reached \
        each probe. A probe marks a guard or a rare branch of the node. To replay a seed, pass \
        it with --runs 1 --trace.
        """,
    mixinStandardHelpOptions = true)
final class Simulate implements Callable<Integer> {

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(names = "--seed", paramLabel = "N", description = "The first seed. Default: 1.")
  private long seed = 1;

  @Option(names = "--runs", paramLabel = "M", description = "The number of seeds. Default: 1.")
  private long runs = 1;

  @Option(names = "--hosts", description = "Runs hosts with many groups instead of single nodes.")
  private boolean hosts;

  @Option(names = "--deployments", description = "Runs a careless operator of nodes or hosts.")
  private boolean deployments;

  @Option(names = "--trace", description = "Prints each message, request, fault and log line.")
  private boolean trace;

  @Override
  public Integer call() {
    if (runs < 1 || runs > Integer.MAX_VALUE) {
      throw new ParameterException(
          spec.commandLine(), "--runs: " + runs + " (expected: 1 to " + Integer.MAX_VALUE + ")");
    }
    PrintWriter out = spec.commandLine().getOut();
    Simulation<?, ?, ?> simulation =
        (deployments
                ? Simulation.builtInDeployments()
                : hosts ? Simulation.builtInHosts() : Simulation.builtIn())
            .withThreads(Runtime.getRuntime().availableProcessors());
    Logger logger = (Logger) LoggerFactory.getLogger("io.raftwire");
    Level level = logger.getLevel();
    logger.setLevel(trace ? Level.INFO : Level.OFF);
    Simulation.Report report;
    try {
      report = (trace ? simulation.withTrace(out::println) : simulation).run(seed, (int) runs);
    } finally {
      logger.setLevel(level);
    }
    report.counters().forEach((name, count) -> out.printf("%-30s %d%n", name, count));
    report.probes().forEach((name, count) -> out.printf("probe %-27s %d%n", name, count));
    for (Simulation.Violation violation : report.violations()) {
      out.println(violation);
      out.println(
          "  replay: simulate"
              + (deployments ? " --deployments" : hosts ? " --hosts" : "")
              + " --seed "
              + violation.seed()
              + " --runs 1 --trace");
      if (trace && violation.cause() != null) {
        violation.cause().printStackTrace(out);
      }
    }
    report.missedProbes().forEach(name -> out.println("no run has reached the probe " + name));
    out.println(report);
    return report.violations().isEmpty() && report.missedProbes().isEmpty() ? 0 : 1;
  }
}
