// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The three processes of one library, each a {@link GroupHost}. */
final class Hosts {

  private final Workspace workspace;
  private final Library library;
  private final List<String> options;
  private final int groups;
  private final List<Integer> ports;
  private final List<Jvm> running = new ArrayList<>();
  private final List<Integer> runningPorts = new ArrayList<>();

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

  /** Waits up to a minute until every group has a leader, and returns the groups of each host. */
  List<BitSet> awaitLeaders() throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      List<BitSet> leaders = request("leaders").stream().map(Hosts::parseFlags).toList();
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

  /** Writes on all hosts, each with a share of the proposals in flight like that of the leaders. */
  Writes write(int inFlight, long millis) throws IOException, InterruptedException {
    List<BitSet> leaders = awaitLeaders();
    long remainingLeaders = leaders.stream().mapToInt(BitSet::cardinality).sum();
    long remaining = inFlight;
    for (int host = 0; host < running.size(); host++) {
      int led = leaders.get(host).cardinality();
      long share = led == 0 ? 0 : remaining * led / remainingLeaders;
      running.get(host).send("load " + share + " " + millis);
      remaining -= share;
      remainingLeaders -= led;
    }
    List<List<String>> responses = responses();
    long nanos = responses.stream().mapToLong(r -> Long.parseLong(r.get(2))).max().orElseThrow();
    return new Writes(sum(responses, 0), sum(responses, 1), nanos);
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

  /** The numbers of successful and of failed proposals on all hosts, and the elapsed time. */
  record Writes(long count, long failures, long nanos) {}
}
