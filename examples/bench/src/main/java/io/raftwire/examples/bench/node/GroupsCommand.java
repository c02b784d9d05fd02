// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs many groups on three hosts, and prints what they cost. */
@Command(
    name = "groups",
    description = {
      "Measures three hosts with many Raft groups. Requires Linux.",
      "",
      "Each host is a process with a member of every group. The last line has the threads, sockets,"
          + " live heap and idle CPU time (100 is one core) of the host with the highest value, and"
          + " the rate of writes, each of which is durable and applied on every host. Commands of"
          + " 128 bytes are proposed at the leaders of random groups. It takes about a minute for"
          + " each contender, and three with 10,000 groups.",
      ""
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class GroupsCommand implements Callable<Integer> {

  /** The longest wait for the leaders to stay where they are, in multiples of {@code --seconds}. */
  private static final int MAX_SETTLE_ROUNDS = 7;

  private static final int MAX_JIT_SECONDS = 20;

  /** The compilation time per second, of all hosts together, that counts as none. */
  private static final int IDLE_JIT_MILLIS = 50;

  @Option(names = "--groups", required = true, paramLabel = "N", description = "Number of groups.")
  private int groups;

  @Option(
      names = "--contenders",
      split = ",",
      paramLabel = "NAME",
      converter = Library.Converter.class,
      description = "Libraries to measure in turn: ${COMPLETION-CANDIDATES}. Default: raftwire")
  private Set<Library> contenders = EnumSet.of(Library.RAFTWIRE);

  @Option(
      names = "--failover",
      description = "Then kill Raftwire's host with most leaders, and time the elections.")
  private boolean failover;

  @Option(
      names = "--restart",
      description =
          "Like --failover, then start that host again, time it until it has served a linearizable"
              + " read of every group, and count the leaders that are deposed elsewhere.")
  private boolean restart;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      description = "Concurrent proposals of all hosts together. Default: ${DEFAULT-VALUE}")
  private int inFlight = 1024;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds of writes; the median counts. Default: ${DEFAULT-VALUE}")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of a round in seconds; idle for two. Default: ${DEFAULT-VALUE}")
  private int seconds = 3;

  @Option(
      names = "--warmup",
      paramLabel = "N",
      description = "Warm-up of the writes in seconds. Default: ${DEFAULT-VALUE}")
  private int warmup = 20;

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

  GroupsCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!Files.isDirectory(Path.of("/proc/self/task"))) {
      throw new IOException("/proc: missing (expected: Linux, to count threads and sockets)");
    }
    for (Library library : contenders) {
      library.classPath(); // fails before the others have run
    }
    String last = "";
    for (Library library : contenders) {
      boolean ours = library == Library.RAFTWIRE;
      String figures;
      try (Workspace workspace = new Workspace(directory)) {
        Hosts hosts = new Hosts(workspace, library, ours ? jvmOptions : List.of(), groups);
        figures = measure(library, hosts);
        if (ours && (failover || restart)) {
          measureFailover(hosts);
        }
        if (ours && restart) {
          measureRestart(hosts);
        }
      }
      if (ours) {
        last = figures + System.lineSeparator();
      } else {
        System.out.println(library + ": " + figures);
      }
    }
    System.out.print(last);
    return 0;
  }

  private String measure(Library library, Hosts hosts) throws IOException, InterruptedException {
    long start = System.nanoTime();
    List<Long> pids = hosts.start().stream().map(jvm -> jvm.process().pid()).toList();
    hosts.awaitLeaders();
    System.err.printf(
        Locale.ROOT,
        "%s: processes %s have all leaders after %.1f s%n",
        library,
        pids,
        since(start));
    List<Integer> leaders = settle(hosts);
    System.err.printf(
        Locale.ROOT, "%s: idle after %.1f s, with %s leaders%n", library, since(start), leaders);
    awaitCompilers(hosts);
    double idleCpu = idleCpuPercent(hosts);
    double heap = hosts.heapMib();
    settle(hosts); // a long GC pause looks like a failure

    System.err.printf("%s: warming up%n", library);
    for (long warming = System.nanoTime(); since(warming) < warmup; ) {
      hosts.write(inFlight, seconds * 1000L);
    }
    DoubleStream.Builder rates = DoubleStream.builder();
    for (int round = 1; round <= rounds; round++) {
      long cpuBefore = Arrays.stream(hosts.cpuNanos()).sum();
      Hosts.Writes writes = hosts.write(inFlight, seconds * 1000L);
      double rate = writes.count() * 1e9 / writes.nanos();
      rates.add(rate);
      System.err.printf(
          Locale.ROOT,
          "%s: round %d, %,.0f writes/s, %,.1f µs CPU each on all hosts, %d failed%n",
          library,
          round,
          rate,
          (Arrays.stream(hosts.cpuNanos()).sum() - cpuBefore) / 1e3 / writes.count(),
          writes.failures());
    }
    System.err.printf(Locale.ROOT, "%s: %.1f MiB after the writes%n", library, hosts.heapMib());
    return String.format(
        Locale.ROOT,
        "groups=%d threads=%d sockets=%d heap_mib=%.1f idle_cpu_percent=%.1f writes_per_s=%.0f",
        groups,
        hosts.threads(), // only now, because libraries start threads on demand
        hosts.sockets(),
        heap,
        idleCpu,
        new Samples(rates.build()).median());
  }

  /** Waits until no leader has moved for a round, and returns each host's number of leaders. */
  private List<Integer> settle(Hosts hosts) throws IOException, InterruptedException {
    List<BitSet> before = List.of();
    List<BitSet> leaders = hosts.awaitLeaders();
    for (int round = 0; round < MAX_SETTLE_ROUNDS && !leaders.equals(before); round++) {
      Thread.sleep(seconds * 1000L);
      before = leaders;
      leaders = hosts.awaitLeaders();
    }
    if (!leaders.equals(before)) {
      System.err.println("the leaders are still moving");
    }
    return leaders.stream().map(BitSet::cardinality).toList();
  }

  /** Waits for the compilation that the start has caused, which is no cost of idle groups. */
  private static void awaitCompilers(Hosts hosts) throws IOException, InterruptedException {
    long before = 0;
    long millis = Hosts.sum(hosts.request("jit"), 0);
    for (int waited = 0; waited < MAX_JIT_SECONDS && millis - before > IDLE_JIT_MILLIS; waited++) {
      Thread.sleep(1000);
      before = millis;
      millis = Hosts.sum(hosts.request("jit"), 0);
    }
  }

  private double idleCpuPercent(Hosts hosts) throws InterruptedException {
    long start = System.nanoTime();
    long[] before = hosts.cpuNanos();
    Thread.sleep(seconds * 2000L);
    long[] after = hosts.cpuNanos();
    long max =
        IntStream.range(0, after.length).mapToLong(i -> after[i] - before[i]).max().orElse(0);
    return 100.0 * max / (System.nanoTime() - start);
  }

  /** Kills a host while the groups are idle, so that no request reveals the failure. */
  private void measureFailover(Hosts hosts) throws IOException, InterruptedException {
    List<Integer> leaders = settle(hosts);
    int lost = Collections.max(leaders);
    long start = System.nanoTime();
    hosts.kill(leaders.indexOf(lost));
    hosts.awaitLeaders();
    System.out.printf(
        Locale.ROOT, "failover: leaders_killed=%d all_led_after_s=%.1f%n", lost, since(start));
  }

  private void measureRestart(Hosts hosts) throws IOException, InterruptedException {
    settle(hosts);
    hosts.request("lost");
    long start = System.nanoTime();
    Jvm restarted = hosts.start().get(0);
    restarted.send("read");
    restarted.receive();
    double serves = since(start);
    Thread.sleep(seconds * 2000L); // several election timeouts
    List<List<String>> lost = hosts.request("lost");
    System.out.printf(
        Locale.ROOT,
        "restart: serves_after_s=%.1f leaders_deposed=%d leaders_transferred=%d%n",
        serves,
        Hosts.sum(lost, 0),
        Hosts.sum(lost, 1));
  }

  private static double since(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
