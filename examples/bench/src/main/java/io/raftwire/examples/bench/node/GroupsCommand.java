// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Hosts.Workload;
import io.raftwire.examples.bench.node.Hosts.Writes;
import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
          + " the rate of writes with the first value of --in-flight. A write is a command of 128"
          + " bytes, proposed at the leader of a random group. It counts when it is durable on a"
          + " majority and the leader has applied it. A table before that line has the rate, the"
          + " CPU time of all hosts and the latency for each load. It takes about a minute for"
          + " each contender, and three with 10,000 groups.",
      ""
    },
    sortOptions = false,
    footer =
        """

        The threads and sockets are counted after the writes. The live heap is measured before \
        them, after a full GC. The idle CPU time is measured once the leaders are stable and \
        the JIT compilers have caught up.

        The contenders run one after the other, because the idle groups of one would disturb \
        the next. A failed proposal is reported and repeated, and its latency includes all \
        attempts.

        On two cores, 1,000 groups with default JVM options need a --warmup of about 540 s. \
        Until its code is compiled, a Raftwire host refuses some of 32,000 writes in flight \
        with OVERLOADED.

        The contenders' settings differ from those of the node benchmark as follows:

        raftwire has the defaults of RaftHost, with an election timeout of 1 s. raftwire-tuned \
        adds the options of core/docs/deploy.md#jvm-options.

        sofajraft has one RPC server and shared timers. Its write buffers have 8 MiB, because \
        each group has its own RocksDB. Its election timeout is 5 s, which means fewer \
        heartbeats. Its pipelining is off, because some groups stop replicating with it.

        ratis has one server, and an election timeout of 5 s.

        dragonboat (version 4, requires Go) has Pebble, and two shards each for execution, \
        apply and log. A tick is 200 ms, with a heartbeat every 5 ticks and an election after \
        25. It takes no snapshots, and its no-op sessions do not filter duplicates. A \
        goroutine waits for each write. It is built without cgo, so its heap includes Pebble's \
        write buffers.
        """,
    mixinStandardHelpOptions = true)
public final class GroupsCommand implements Callable<Integer> {

  /** The longest wait for the leaders to stay where they are, in multiples of {@code --seconds}. */
  private static final int MAX_SETTLE_ROUNDS = 7;

  private static final int MAX_JIT_SECONDS = 20;

  /** The compilation time per second, of all hosts together, that counts as none. */
  static final int IDLE_JIT_MILLIS = 50;

  /** Above this, the compilers have a backlog, and a light load precedes the next round. */
  private static final int BUSY_JIT_MILLIS = 500;

  /** Leaves the processors to the compilers. In a pause, they would drop their queued methods. */
  private static final Workload LIGHT_LOAD = new Workload(true, 120);

  private static final int DEFAULT_IN_FLIGHT = 1024;

  /** Limits the default series, because a round lasts until its last proposal has completed. */
  private static final int MAX_DEFAULT_IN_FLIGHT = 32_768;

  /** The limit of a load, in flight or per second. */
  private static final int MAX_AMOUNT = 1_000_000;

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
      split = ",",
      paramLabel = "N",
      description = "Concurrent proposals of all hosts together. Default: " + DEFAULT_IN_FLIGHT)
  private List<Integer> inFlight = new ArrayList<>();

  @Option(
      names = "--per-group",
      split = ",",
      paramLabel = "N",
      description =
          "Also measure with N proposals in flight per group, on average. Default without"
              + " --in-flight and --rate: one round each of 1,8,32, up to 32,768 in total")
  private List<Integer> perGroup = new ArrayList<>();

  @Option(
      names = "--rate",
      split = ",",
      paramLabel = "N",
      description = "Also measure at N writes per second. A latency starts when its write is due.")
  private List<Integer> rates = new ArrayList<>();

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
      description =
          "Longest warm-up in seconds; it ends when compilation has settled. Default:"
              + " ${DEFAULT-VALUE}")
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

  private final Map<Workload, Map<Library, Writes>> results = new LinkedHashMap<>();

  GroupsCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!Files.isDirectory(Path.of("/proc/self/task"))) {
      throw new IOException("/proc: missing (expected: Linux, to count threads and sockets)");
    }
    List<Workload> workloads = workloads();
    for (Library library : contenders) {
      library.prepare(); // fails before the others have run
      System.out.println(library.describe(jvmOptions));
    }
    String last = "";
    for (Library library : contenders) {
      boolean ours = library.isOurs();
      String figures;
      try (Workspace workspace = new Workspace(directory)) {
        Hosts hosts = new Hosts(workspace, library, jvmOptions, groups);
        figures = measure(library, hosts, workloads);
        if (ours && (failover || restart)) {
          measureFailover(hosts);
        }
        if (ours && restart) {
          measureRestart(hosts);
        }
      }
      if (library == Library.RAFTWIRE) {
        last = figures + System.lineSeparator();
      } else {
        System.out.println(library + ": " + figures);
      }
    }
    printTable();
    System.out.print(last);
    return 0;
  }

  /** Returns the loads that the options name. The first is that of the last line. */
  private List<Workload> workloads() throws IOException {
    List<Workload> workloads = new ArrayList<>();
    for (int total : inFlight.isEmpty() ? List.of(DEFAULT_IN_FLIGHT) : inFlight) {
      workloads.add(new Workload(false, amount("--in-flight", total, 1)));
    }
    for (int each : perGroup) {
      workloads.add(new Workload(false, amount("--per-group", each, groups)));
    }
    for (int rate : rates) {
      workloads.add(new Workload(true, amount("--rate", rate, 1)));
    }
    return workloads.stream().distinct().toList();
  }

  private static int amount(String option, int value, int factor) throws IOException {
    if (value < 1 || value > MAX_AMOUNT / factor) {
      throw new IOException(
          option + ": " + value + " (expected: 1 to " + MAX_AMOUNT / factor + ")");
    }
    return value * factor;
  }

  /** Returns the loads that get one round each if no option names a load. */
  private List<Workload> defaultSeries() {
    if (!inFlight.isEmpty() || !perGroup.isEmpty() || !rates.isEmpty()) {
      return List.of();
    }
    return Stream.of(groups, 8 * groups, 32 * groups)
        .filter(total -> total != DEFAULT_IN_FLIGHT && total <= MAX_DEFAULT_IN_FLIGHT)
        .map(total -> new Workload(false, total))
        .toList();
  }

  private String measure(Library library, Hosts hosts, List<Workload> workloads)
      throws IOException, InterruptedException {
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

    warmUp(library, hosts, workloads);
    double rate = measureWrites(library, hosts, workloads.get(0), rounds).rate();
    String figures =
        String.format(
            Locale.ROOT,
            "groups=%d threads=%d sockets=%d heap_mib=%.1f idle_cpu_percent=%.1f writes_per_s=%.0f",
            groups,
            hosts.threads(), // only now, because libraries start threads on demand
            hosts.sockets(),
            heap,
            idleCpu,
            rate);

    for (Workload workload : workloads.subList(1, workloads.size())) {
      measureWrites(library, hosts, workload, rounds);
    }
    for (Workload workload : defaultSeries()) {
      measureWrites(library, hosts, workload, 1);
    }
    System.err.printf(Locale.ROOT, "%s: %.1f MiB after the writes%n", library, hosts.heapMib());
    return figures;
  }

  /** Runs the loads in turn, until the compilers have been idle for a round of each. */
  private void warmUp(Library library, Hosts hosts, List<Workload> workloads)
      throws IOException, InterruptedException {
    System.err.printf("%s: warming up%n", library);
    long start = System.nanoTime();
    long before = Hosts.sum(hosts.request("jit"), 0);
    long millisPerSecond = 0;
    for (int round = 0, idle = 0; idle < workloads.size() && since(start) < warmup; round++) {
      hosts.write(workloads.get(round % workloads.size()), seconds * 1000L);
      long after = Hosts.sum(hosts.request("jit"), 0);
      millisPerSecond = (after - before) / seconds;
      idle = millisPerSecond > IDLE_JIT_MILLIS ? 0 : idle + 1;
      if (millisPerSecond > BUSY_JIT_MILLIS) {
        hosts.write(LIGHT_LOAD, seconds * 2000L);
      }
      before = Hosts.sum(hosts.request("jit"), 0);
    }
    reportWarmUp(library, start, millisPerSecond);
  }

  static void reportWarmUp(Library library, long start, long millisPerSecond) {
    System.err.printf(
        Locale.ROOT,
        "%s: warmed up for %.0f s, at last compiling for %d ms per second (settled: up to %d)%n",
        library,
        since(start),
        millisPerSecond,
        IDLE_JIT_MILLIS);
  }

  private Writes measureWrites(Library library, Hosts hosts, Workload workload, int count)
      throws IOException, InterruptedException {
    List<Writes> measured = new ArrayList<>();
    for (int round = 1; round <= count; round++) {
      Writes writes = hosts.write(workload, seconds * 1000L);
      measured.add(writes);
      System.err.printf(
          Locale.ROOT,
          "%s: %s, round %d, %,.0f writes/s, %,.1f µs CPU each on all hosts, %d failed%n",
          library,
          workload,
          round,
          writes.rate(),
          writes.cpuMicros(),
          writes.failures());
    }
    Writes median = Writes.median(measured);
    results.computeIfAbsent(workload, key -> new LinkedHashMap<>()).put(library, median);
    return median;
  }

  private void printTable() {
    System.out.println(
        "load               contender          writes/s  CPU us/write    p50 ms    p99 ms  failed"
            + "  our rates and p99s, divided by this row's");
    results.forEach(
        (workload, row) ->
            row.forEach(
                (library, writes) ->
                    System.out.printf(
                        Locale.ROOT,
                        "%-18s %-17s %,9.0f %,13.1f %,9.1f %,9.1f %7d%s%n",
                        workload,
                        library,
                        writes.rate(),
                        writes.cpuMicros(),
                        writes.p50Millis(),
                        writes.p99Millis(),
                        writes.failures(),
                        library.isOurs() ? "" : ratios(row, writes))));
  }

  private static String ratios(Map<Library, Writes> row, Writes other) {
    return row.entrySet().stream()
        .filter(ours -> ours.getKey().isOurs())
        .map(
            ours ->
                String.format(
                    Locale.ROOT,
                    "  %s: %.2f x, %.2f x",
                    ours.getKey(),
                    ours.getValue().rate() / other.rate(),
                    ours.getValue().p99Millis() / other.p99Millis()))
        .collect(Collectors.joining());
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

  static double since(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
