// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** One library's members in this JVM, or their client. The state machines count the commands. */
interface Cluster {

  /** Starts the lines of standard output that are responses; libraries and agents print others. */
  String RESPONSE = "response: ";

  /** Returns the leader, if one is ready. Each "proposal" to it performs the operation. */
  Optional<Proposer> leader(Operation operation);

  /** Returns the number of commands that each member in this JVM has applied. */
  List<Long> applied();

  /** Waits up to a minute for a leader. */
  default Proposer awaitLeader(Operation operation) throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < TimeUnit.MINUTES.toNanos(1)) {
      Optional<Proposer> leader = leader(operation);
      if (leader.isPresent()) {
        return leader.get();
      }
      Thread.sleep(10);
    }
    throw new IOException("no leader was elected within a minute");
  }

  /**
   * Responds to {@code commands IN_FLIGHT MILLISECONDS}, to {@code reads} with the same arguments,
   * to {@code applied}, and to {@code jit} with the milliseconds that the JIT compiler has used.
   */
  default String respond(String... request) throws IOException, InterruptedException {
    return switch (request[0]) {
      case "commands" -> load(awaitLeader(Operation.COMMANDS), request);
      case "reads" -> load(awaitLeader(Operation.READS), request);
      case "applied" -> applied().stream().map(String::valueOf).collect(Collectors.joining(" "));
      case "jit" -> "" + ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
      default -> throw new IOException("unknown request: " + request[0]);
    };
  }

  /**
   * Runs the load of a request. Returns the number of commands, and the elapsed time and the median
   * and 99th percentile latency in nanoseconds.
   */
  static String load(Proposer proposer, String... request)
      throws IOException, InterruptedException {
    Load load = Load.start(proposer, Integer.parseInt(request[1]), Load.BYTES);
    Thread.sleep(Long.parseLong(request[2]));
    Load.Result result = load.stop();
    return result.count() + " " + result.nanos() + " " + result.p50() + " " + result.p99();
  }

  /**
   * Runs a contender's process until standard input is closed, and exits. It responds once when the
   * cluster is ready, and then to each line; see {@link #respond}.
   *
   * @param args the directory, then one port per member
   */
  static void serve(String[] args, Factory factory) {
    try {
      List<Integer> ports = Arrays.stream(args).skip(1).map(Integer::valueOf).toList();
      Cluster cluster = factory.start(Path.of(args[0]), ports);
      cluster.awaitLeader(Operation.COMMANDS);
      System.out.println(RESPONSE + "ready");
      BufferedReader input =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        System.out.println(RESPONSE + cluster.respond(line.split(" ", -1)));
      }
      System.exit(0);
    } catch (Throwable e) { // the libraries' threads would keep the process alive
      e.printStackTrace(System.err);
      System.exit(1);
    }
  }

  /** What a load consists of. A read is linearizable, and returns the count. */
  enum Operation {
    COMMANDS,
    READS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Starts a member per port of 127.0.0.1, or their client, with its files in a directory. */
  interface Factory {
    Cluster start(Path directory, List<Integer> ports) throws Exception;
  }

  /** A member that accepts proposals. */
  interface Proposer {

    /** Proposes without blocking, and calls back once this member has applied the command. */
    void propose(byte[] command, Runnable onSuccess, Consumer<Throwable> onFailure);
  }
}
