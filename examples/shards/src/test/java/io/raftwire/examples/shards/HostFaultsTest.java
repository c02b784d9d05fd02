// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import static io.raftwire.examples.shards.LedgerHost.GROUPS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.testkit.TcpProxy;
import io.raftwire.testkit.TcpProxy.Direction;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@link LedgerHost} processes or their {@link LedgerClient} write over HTTP, while the hosts are
 * killed, paused and partitioned. This covers what the simulation replaces: sockets, files and
 * processes. A fault lasts until the other hosts have made progress. {@code -Dseed} repeats the
 * choice of faults.
 */
@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGSTOP")
@Tag("extended")
class HostFaultsTest {

  private static final List<Integer> HOSTS = List.of(1, 2, 3);
  private static final List<Integer> FIVE_HOSTS = List.of(1, 2, 3, 4, 5);

  /** Stands for the client among the processes. */
  private static final int CLIENT = 0;

  private enum Fault {
    KILL,
    KILL_ALL,
    PAUSE,
    ISOLATE,
    BLOCK_INBOUND,
    PARTITION_ONE_LINK
  }

  private record Line(int host, Report report, int group, List<String> words) {}

  private final long seed = Long.getLong("seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final int basePort = ShardsTest.freeBasePort();
  private final Map<Integer, TcpProxy> proxies = new HashMap<>();
  private final Map<Integer, String> urls = new HashMap<>();
  private final Map<Integer, Process> running = new HashMap<>();

  private final Queue<Line> lines = new ConcurrentLinkedQueue<>();
  private int starts;
  private boolean withClient;

  /** Has the hosts' logs and data after a failure. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @AfterEach
  void stop() throws IOException, InterruptedException {
    for (Process process : running.values()) {
      process.destroyForcibly().waitFor();
    }
    proxies.values().forEach(TcpProxy::close);
  }

  @Test
  void everyResultIsTrueUnderKillsPausesAndPartitions() throws Exception {
    startAll(HOSTS);
    awaitWrites(HOSTS);

    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(faults, random);
    for (Fault fault : faults) {
      List<Integer> hosts = new ArrayList<>(HOSTS);
      Collections.shuffle(hosts, random);
      System.out.println(fault + " " + hosts);
      inject(fault, hosts.get(0), hosts.subList(1, 3));
      awaitWrites(HOSTS);
    }

    request(Report.STOPPED);
    request(Report.LEDGER);
    System.out.println(
        lines.stream().collect(Collectors.groupingBy(Line::report, Collectors.counting())));
    for (int group = 0; group < GROUPS; group++) {
      verify(group);
    }
  }

  @Test
  void aClientSeesNoFailureWhileItsHostFailsAndItsGroupMoves() throws Exception {
    withClient = true;
    startAll(FIVE_HOSTS);
    awaitThat("the group", () -> lines(1, Report.CREATED).findAny().isPresent());
    // That host has no replica.
    start(CLIENT, classPathWithoutNode(), LedgerClient.class, clientUrl(5));
    awaitClient();

    for (Fault fault : List.of(Fault.PAUSE, Fault.ISOLATE, Fault.KILL)) {
      boolean sameHost = hostInUse(Kind.COMMAND) == hostInUse(Kind.WATCH);
      injectUnderClient(fault, hostInUse(Kind.WATCH));
      if (!sameHost) {
        injectUnderClient(fault, hostInUse(Kind.COMMAND));
      }
    }
    // Each of the three replicas moves, and so do the leader and the source of the watch.
    for (String move : List.of("1 4", "2 5", "3 1")) {
      long before = lines(4, Report.MOVED).count();
      send(4, Report.MOVED + " " + move);
      awaitThat("the move " + move, () -> lines(4, Report.MOVED).count() > before);
      awaitClient();
    }

    send(CLIENT, Report.STOPPED.name());
    awaitThat("the ledger", () -> lines(CLIENT, Report.LEDGER).findAny().isPresent());
    List<String> ledger = lines(CLIENT, Report.LEDGER).findAny().orElseThrow().words();
    assertThat(lines(CLIENT, Report.ACKNOWLEDGED).map(Line::words))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, ledger.size())
                .mapToObj(i -> List.of(ledger.get(i), "" + i))
                .toList());
    assertThat(ledger).doesNotHaveDuplicates();
    awaitThat("the last value of the watch", () -> watched().contains(ledger.size()));
    assertThat(watched()).isSorted().doesNotHaveDuplicates().endsWith(ledger.size());
  }

  private void injectUnderClient(Fault fault, int victim) throws Exception {
    System.out.println(fault + " " + victim);
    switch (fault) {
      case PAUSE -> {
        signal("STOP", victim);
        awaitClient();
        signal("CONT", victim);
      }
      case ISOLATE -> {
        // The client still reaches this host, and must notice that it is of no use.
        FIVE_HOSTS.forEach(other -> partition(victim, other));
        awaitClient();
        heal();
      }
      default -> {
        kill(List.of(victim));
        awaitClient();
        start(victim);
      }
    }
  }

  /** Waits until the watch has seen writes that the client had not started yet. */
  private void awaitClient() {
    // The margin covers the commands in flight, and the reports that are still in the pipe.
    long target = lines(CLIENT, Report.ACKNOWLEDGED).count() + 10 * LedgerClient.WRITERS;
    awaitThat(
        "the client's writes and watch",
        () ->
            lines(CLIENT, Report.ACKNOWLEDGED).count() >= target
                && watched().stream().anyMatch(size -> size >= target));
  }

  private List<Integer> watched() {
    return lines(CLIENT, Report.WATCHED).map(line -> Integer.valueOf(line.words().get(0))).toList();
  }

  private int hostInUse(Kind kind) {
    String url =
        lines(CLIENT, Report.SERVED)
            .filter(line -> line.words().get(0).equals(kind.name()))
            .reduce((earlier, later) -> later)
            .orElseThrow()
            .words()
            .get(1);
    return FIVE_HOSTS.stream().filter(host -> clientUrl(host).equals(url)).findAny().orElseThrow();
  }

  private String clientUrl(int host) {
    return "http://127.0.0.1:" + (basePort + 10 + host);
  }

  private static String classPathWithoutNode() throws IOException {
    List<String> entries = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      try (var loader = new URLClassLoader(new URL[] {Path.of(entry).toUri().toURL()}, null)) {
        if (LedgerClient.ABSENT.stream().allMatch(name -> loader.findResource(name) == null)) {
          entries.add(entry);
        }
      }
    }
    return String.join(File.pathSeparator, entries);
  }

  private void inject(Fault fault, int victim, List<Integer> others) throws Exception {
    switch (fault) {
      case KILL -> {
        kill(List.of(victim));
        awaitWrites(others);
        start(victim);
      }
      case KILL_ALL -> {
        kill(HOSTS);
        for (int host : HOSTS) {
          start(host);
        }
      }
      case PAUSE -> {
        signal("STOP", victim);
        awaitWrites(others);
        signal("CONT", victim);
      }
      case ISOLATE -> {
        others.forEach(other -> partition(victim, other));
        awaitWrites(others);
        awaitDefiniteFailures(victim);
        heal();
      }
      case BLOCK_INBOUND -> {
        // The victim's proposals are applied, but time out and are sent again.
        others.forEach(other -> block(other, victim));
        awaitWrites(others);
        awaitDefiniteFailures(victim);
        heal();
      }
      case PARTITION_ONE_LINK -> {
        partition(victim, others.get(0));
        awaitWrites(others.subList(1, 2));
        heal();
      }
    }
  }

  private void verify(int group) {
    List<Line> all = lines.stream().filter(line -> line.group() == group).toList();
    List<List<String>> ledgers =
        all.stream().filter(line -> line.report() == Report.LEDGER).map(Line::words).toList();
    List<String> ledger = ledgers.get(0);
    assertThat(ledger).as("ledger of group %d", group).doesNotHaveDuplicates();
    assertThat(ledgers).as("ledgers of group %d", group).hasSize(3).containsOnly(ledger);
    for (Line line : all) {
      if (line.report() == Report.ACKNOWLEDGED) {
        assertThat(ledger.indexOf(line.words().get(0)))
            .as("position of %s", line)
            .isEqualTo(Integer.parseInt(line.words().get(1)));
      } else if (line.report() == Report.FAILED) {
        assertThat(ledger.indexOf(line.words().get(0))).as("position of %s", line).isEqualTo(-1);
      }
    }
  }

  /** Waits until each of some hosts has had further writes acknowledged in every group. */
  private void awaitWrites(List<Integer> hosts) {
    Map<Integer, int[]> before =
        hosts.stream().collect(Collectors.toMap(host -> host, this::acknowledged));
    for (int host : hosts) {
      awaitThat(
          "writes of host " + host,
          () -> {
            int[] now = acknowledged(host);
            // The first one may have been committed earlier.
            return IntStream.range(0, GROUPS).allMatch(i -> now[i] >= before.get(host)[i] + 2);
          });
    }
  }

  private void awaitDefiniteFailures(int host) {
    long before = lines(host, Report.FAILED).count();
    awaitThat(
        "definite failures of host " + host,
        () -> lines(host, Report.FAILED).count() >= before + GROUPS / 3);
  }

  private int[] acknowledged(int host) {
    int[] counts = new int[GROUPS];
    lines(host, Report.ACKNOWLEDGED).forEach(line -> counts[line.group()]++);
    return counts;
  }

  /** Moves all hosts to their next phase, and waits for its report on every group. */
  private void request(Report report) throws IOException {
    for (int host : HOSTS) {
      send(host, report.name());
    }
    for (int host : HOSTS) {
      awaitThat(report + " of host " + host, () -> lines(host, report).count() == GROUPS);
    }
  }

  private void send(int host, String line) throws IOException {
    running.get(host).getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
    running.get(host).getOutputStream().flush();
  }

  private Stream<Line> lines(int host, Report report) {
    return lines.stream().filter(line -> line.host() == host && line.report() == report);
  }

  private void awaitThat(String what, Callable<Boolean> condition) {
    await(what + " with -Dseed=" + seed)
        .atMost(Duration.ofMinutes(2))
        .pollInSameThread()
        .until(
            () -> {
              for (int host : running.keySet()) {
                if (!running.get(host).isAlive()) {
                  throw new AssertionError(
                      "host " + host + " has exited:\n" + Files.readString(log(host)));
                }
              }
              return condition.call();
            });
  }

  private void kill(List<Integer> hosts) throws InterruptedException {
    // Unlike the Process, its handle leaves the pipe open, which may have unread reports.
    hosts.forEach(host -> running.get(host).toHandle().destroyForcibly());
    for (int host : hosts) {
      running.remove(host).waitFor();
    }
  }

  private void partition(int host, int other) {
    block(host, other);
    block(other, host);
  }

  /** Holds the bytes from one host to another, whichever of them has opened the connection. */
  private void block(int from, int to) {
    proxies.get(to).hold((head, way) -> way == Direction.TO_SERVER && isFrom(from, head));
    proxies.get(from).hold((head, way) -> way == Direction.TO_CLIENT && isFrom(to, head));
  }

  // All connections come from one address, so the first request identifies the host.
  private static boolean isFrom(int host, String head) {
    return head.toLowerCase(Locale.ROOT).contains("\r\nx-server-from: " + host + "\r\n");
  }

  private void heal() {
    proxies.values().forEach(TcpProxy::flow);
  }

  private void signal(String name, int host) throws IOException, InterruptedException {
    String command = "kill -" + name + " " + running.get(host).pid();
    assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).as(command).isZero();
  }

  private void startAll(List<Integer> hosts) throws IOException {
    System.out.println("-Dseed=" + seed + ", logs in " + directory);
    for (int host : hosts) {
      proxies.put(host, new TcpProxy(basePort + host));
      urls.put(host, proxies.get(host).url());
    }
    for (int host : hosts) {
      start(host);
    }
  }

  private void start(int host) throws IOException {
    start(
        host,
        System.getProperty("java.class.path"),
        LedgerHost.class,
        "" + host,
        "http://127.0.0.1:" + (basePort + host),
        urls.get(host),
        urls.keySet().stream().map(id -> id + "=" + urls.get(id)).collect(Collectors.joining(",")),
        host + "." + starts++,
        "" + random.nextLong(),
        "" + (starts == 1),
        withClient ? clientUrl(host) : "none");
  }

  private void start(int host, String classPath, Class<?> main, String... arguments)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                ShardsTest.JAVA,
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:+DisplayVMOutputToStderr",
                "-Xlog:disable",
                "-cp",
                classPath,
                main.getName()));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(log(host).toFile()))
            .start();
    running.put(host, process);
    new Thread(() -> read(host, process), "reports of host " + host).start();
  }

  private void read(int host, Process process) {
    try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
      for (String text; (text = in.readLine()) != null; ) {
        List<String> words = List.of(text.split(" ", -1));
        lines.add(
            new Line(
                host,
                Report.valueOf(words.get(0)),
                Integer.parseInt(words.get(1)),
                words.subList(2, words.size())));
      }
    } catch (IOException e) {
      // The test is over, and has closed the pipe.
    }
  }

  private Path log(int host) {
    return directory.resolve(host + ".log");
  }
}
