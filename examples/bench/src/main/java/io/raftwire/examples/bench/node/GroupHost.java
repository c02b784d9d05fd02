// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.HdrHistogram.HistogramIterationValue;

/** One library's host in this JVM, with a member of every group. Groups are numbered from 0. */
abstract class GroupHost {

  private static final Executor LATER =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private static final Pattern NUMBER = Pattern.compile("[0-9]+");

  private final int groups;
  private final LongAdder failures = new LongAdder();
  private final LongAdder abandoned = new LongAdder();
  private final Set<String> reported = ConcurrentHashMap.newKeySet();
  private volatile long endNanos;
  private volatile int[] led = {};
  private volatile long ledNanos;

  GroupHost(int groups) {
    this.groups = groups;
  }

  /** Returns whether this host is the group's leader, and ready for proposals. */
  abstract boolean leads(int group);

  /** Returns this host's member of a group. */
  abstract Cluster.Proposer proposer(int group);

  /**
   * Responds to a request of the benchmark.
   *
   * <ul>
   *   <li>{@code leaders}: a 1 for each group that this host leads, and a 0 for each other.
   *   <li>{@code load IN_FLIGHT MILLISECONDS}: proposes to random groups among those that it leads,
   *       and responds with the numbers of successes and of failures, the elapsed nanoseconds, and
   *       pairs of a latency in nanoseconds and the number of writes that had it.
   *   <li>{@code rate PER_SECOND MILLISECONDS}: does the same at a fixed rate.
   *   <li>{@code heap}: the live heap in bytes.
   *   <li>{@code jit}: the milliseconds that the JIT compiler has used.
   * </ul>
   */
  String respond(String... request) throws IOException, InterruptedException {
    return switch (request[0]) {
      case "leaders" -> leaders();
      case "load", "rate" ->
          load(request[0].equals("rate"), Integer.parseInt(request[1]), Long.parseLong(request[2]));
      case "jit" -> "" + ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
      case "heap" -> Long.toString(liveHeap());
      default -> throw new IOException("unknown request: " + request[0]);
    };
  }

  private String leaders() {
    StringBuilder flags = new StringBuilder(groups);
    IntStream.range(0, groups).forEach(group -> flags.append(leads(group) ? '1' : '0'));
    return flags.toString();
  }

  private String load(boolean fixedRate, int amount, long millis)
      throws IOException, InterruptedException {
    findLed();
    endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    Cluster.Proposer anyGroup = (command, next, abort) -> propose(command, next);
    Load.Result result;
    if (fixedRate) {
      result = Load.atRate(anyGroup, amount, millis);
    } else {
      Load load = Load.start(anyGroup, amount, Load.BYTES);
      Thread.sleep(millis);
      result = load.stop();
    }
    StringBuilder response = new StringBuilder();
    response.append(result.count() - abandoned.sumThenReset()).append(' ');
    response.append(failures.sumThenReset()).append(' ').append(result.nanos());
    for (HistogramIterationValue bucket : result.latencies().recordedValues()) {
      response.append(' ').append(bucket.getValueIteratedTo());
      response.append(' ').append(bucket.getCountAtValueIteratedTo());
    }
    return response.toString();
  }

  private void findLed() {
    led = IntStream.range(0, groups).filter(this::leads).toArray();
    ledNanos = System.nanoTime();
  }

  /**
   * Repeats a failed proposal until the round is over, since an overloaded library may lose
   * leaderships. The write's latency includes all attempts.
   */
  private void propose(byte[] command, Runnable next) {
    Runnable failed =
        () -> {
          failures.increment();
          if (System.nanoTime() - ledNanos > TimeUnit.MILLISECONDS.toNanos(200)) {
            findLed();
          }
          if (System.nanoTime() - endNanos < 0) {
            propose(command, next);
          } else {
            abandoned.increment();
            next.run();
          }
        };
    int[] choice = led;
    if (choice.length == 0) {
      LATER.execute(failed);
    } else {
      proposer(choice[ThreadLocalRandom.current().nextInt(choice.length)])
          .propose(
              command,
              next,
              failure -> {
                report(failure);
                LATER.execute(failed);
              });
    }
  }

  /** Prints the first failure of each kind, regardless of the numbers in its message. */
  private void report(Throwable failure) {
    if (reported.add(NUMBER.matcher(failure.toString()).replaceAll(""))) {
      System.err.println("a proposal has failed: " + failure);
    }
  }

  /** Returns the usage right after a full GC, without what other threads have allocated since. */
  static long liveHeap() {
    System.gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }

  /**
   * Runs a host's process until standard input is closed, and exits. It responds once when its
   * groups are started, and then to each line; see {@link #respond}.
   *
   * @param args the directory, the number of groups, this host's port, then the ports of all hosts
   */
  static void serve(String[] args, Factory factory) {
    try {
      List<Integer> numbers = Arrays.stream(args).skip(1).map(Integer::valueOf).toList();
      GroupHost host =
          factory.start(
              Path.of(args[0]), numbers.get(0), numbers.get(1), numbers.subList(2, numbers.size()));
      System.out.println(Cluster.RESPONSE + "ready");
      BufferedReader input =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        System.out.println(Cluster.RESPONSE + host.respond(line.split(" ", -1)));
      }
      System.exit(0);
    } catch (Throwable e) { // the libraries' threads would keep the process alive
      e.printStackTrace(System.err);
      System.exit(1);
    }
  }

  /** Starts the host on one of the ports of 127.0.0.1, with its files in a directory. */
  interface Factory {
    GroupHost start(Path directory, int groups, int port, List<Integer> ports) throws Exception;
  }
}
