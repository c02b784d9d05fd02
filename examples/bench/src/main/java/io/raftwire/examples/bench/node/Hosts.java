// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** The three processes of one library, each a {@link GroupHost}. */
final class Hosts {

  private final Workspace workspace;
  private final Library library;
  private final List<String> options;
  private final int groups;
  private final List<Integer> ports;
  private final List<Jvm> running = new ArrayList<>();
  private final List<Integer> runningPorts = new ArrayList<>();
  private long acknowledged;

  Hosts(Workspace workspace, Library library, List<String> options, int groups) throws IOException {
    this.workspace = workspace;
    this.library = library;
    this.options = options;
    this.groups = groups;
    this.ports = workspace.ports(3);
  }

  /** Starts the hosts that are not running, waits until their groups run, and returns them. */
  List<Jvm> start() throws IOException {
    List<Jvm> started = new ArrayList<>();
    for (int port : ports) {
      if (!runningPorts.contains(port)) {
        List<Object> arguments =
            new ArrayList<>(List.of(workspace.directory().resolve("host-" + port), groups, port));
        arguments.addAll(ports);
        started.add(workspace.start(library, options, library.hostClass(), arguments));
        runningPorts.add(port);
      }
    }
    running.addAll(started);
    for (Jvm jvm : started) {
      jvm.receive();
    }
    return started;
  }

  /** Sends SIGKILL to the running host with this index, and waits for its exit. */
  void kill(int host) throws InterruptedException {
    runningPorts.remove(host);
    running.remove(host).process().destroyForcibly().waitFor();
  }

  /** Sends a request to all hosts at once, and returns each one's response. */
  List<List<String>> request(String request) throws IOException {
    for (Jvm jvm : running) {
      jvm.send(request);
    }
    return responses();
  }

  private List<List<String>> responses() throws IOException {
    List<List<String>> responses = new ArrayList<>();
    for (Jvm jvm : running) {
      responses.add(jvm.receive());
    }
    return responses;
  }

  /** Returns the groups that each host leads. */
  List<BitSet> leaders() throws IOException {
    return request("leaders").stream().map(Hosts::parseFlags).toList();
  }

  /** Waits up to a minute until every group has a leader, and returns the groups of each host. */
  List<BitSet> awaitLeaders() throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      List<BitSet> leaders = leaders();
      BitSet all = new BitSet();
      leaders.forEach(all::or);
      if (all.cardinality() == groups) {
        return leaders;
      }
      if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(1)) {
        throw new IOException(
            groups
                - all.cardinality()
                + " groups of "
                + library
                + " have no leader after a minute");
      }
      Thread.sleep(100);
    }
  }

  private static BitSet parseFlags(List<String> response) {
    String flags = response.get(0);
    BitSet set = new BitSet();
    IntStream.range(0, flags.length()).filter(i -> flags.charAt(i) == '1').forEach(set::set);
    return set;
  }

  /** Writes on all hosts, each with a share of the workload like its share of the leaders. */
  Writes write(Workload workload, long millis) throws IOException, InterruptedException {
    return write(workload, millis, awaitLeaders());
  }

  /** Writes to the groups that have a leader, without waiting for the others. */
  Writes write(Workload workload, long millis, List<BitSet> leaders) throws IOException {
    long remainingLeaders = leaders.stream().mapToInt(BitSet::cardinality).sum();
    long remaining = workload.amount();
    long cpuBefore = Arrays.stream(cpuNanos()).sum();
    for (int host = 0; host < running.size(); host++) {
      int led = leaders.get(host).cardinality();
      long share = led == 0 ? 0 : remaining * led / remainingLeaders;
      running.get(host).send((workload.fixedRate() ? "rate " : "load ") + share + " " + millis);
      remaining -= share;
      remainingLeaders -= led;
    }
    List<List<String>> responses = responses();
    acknowledged += sum(responses, 0);
    return Writes.of(responses, Arrays.stream(cpuNanos()).sum() - cpuBefore);
  }

  /** Returns the number of writes that have succeeded so far. */
  long acknowledged() {
    return acknowledged;
  }

  static long sum(List<List<String>> responses, int field) {
    return responses.stream().mapToLong(response -> Long.parseLong(response.get(field))).sum();
  }

  /** Returns the largest live heap of a host, in MiB. */
  double heapMib() throws IOException {
    return request("heap").stream().mapToLong(r -> Long.parseLong(r.get(0))).max().orElseThrow()
        / (double) (1 << 20);
  }

  /** Returns the CPU time that each host has used, in nanoseconds. */
  long[] cpuNanos() {
    return running.stream().mapToLong(Jvm::cpuNanos).toArray();
  }

  /** Returns the largest number of threads of a host, including those of the JVM itself. */
  int threads() throws IOException {
    int max = 0;
    for (Jvm jvm : running) {
      max = Math.max(max, list(jvm, "task").size());
    }
    return max;
  }

  /** Returns the largest number of sockets of a host, including the listening one. */
  int sockets() throws IOException {
    int max = 0;
    for (Jvm jvm : running) {
      int sockets = 0;
      for (Path descriptor : list(jvm, "fd")) {
        try {
          sockets += Files.readSymbolicLink(descriptor).toString().startsWith("socket:") ? 1 : 0;
        } catch (NoSuchFileException e) {
          // closed meanwhile
        }
      }
      max = Math.max(max, sockets);
    }
    return max;
  }

  private static List<Path> list(Jvm jvm, String directory) throws IOException {
    try (Stream<Path> files = Files.list(Path.of("/proc/" + jvm.process().pid(), directory))) {
      return files.toList();
    }
  }

  /** The number of writes in flight, or per second, of all hosts together. */
  record Workload(boolean fixedRate, int amount) {
    @Override
    public String toString() {
      return amount + (fixedRate ? " per second" : " in flight");
    }
  }

  /** One round of all hosts: writes per second, CPU time per write, latencies and failures. */
  record Writes(double rate, double cpuMicros, double p50Millis, double p99Millis, long failures) {

    /** Merges the hosts' responses to {@code load} or {@code rate}. */
    static Writes of(List<List<String>> responses, long cpuNanos) {
      Histogram latencies = new Histogram(3);
      long nanos = 0;
      for (List<String> response : responses) {
        long[] fields = response.stream().mapToLong(Long::parseLong).toArray();
        nanos = Math.max(nanos, fields[2]);
        for (int i = 3; i < fields.length; i += 2) {
          latencies.recordValueWithCount(fields[i], fields[i + 1]);
        }
      }
      long count = sum(responses, 0);
      return new Writes(
          count * 1e9 / nanos,
          cpuNanos / 1e3 / count,
          latencies.getValueAtPercentile(50) / 1e6,
          latencies.getValueAtPercentile(99) / 1e6,
          sum(responses, 1));
    }

    /** Returns the median of each figure, and the sum of the failures. */
    static Writes median(List<Writes> rounds) {
      return new Writes(
          new Samples(rounds.stream().mapToDouble(Writes::rate)).median(),
          new Samples(rounds.stream().mapToDouble(Writes::cpuMicros)).median(),
          new Samples(rounds.stream().mapToDouble(Writes::p50Millis)).median(),
          new Samples(rounds.stream().mapToDouble(Writes::p99Millis)).median(),
          rounds.stream().mapToLong(Writes::failures).sum());
    }
  }
}
