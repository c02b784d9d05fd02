// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static io.raftwire.TransportRecorder.MAX_REPORT_CHARS;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.util.retry.Retry;
import tools.jackson.databind.JsonNode;

/**
 * The tool prints once a second, and each test waits for several outputs, so they all run at once.
 */
@Execution(ExecutionMode.CONCURRENT)
class AdminWatchTest {

  private static final String TIMEOUT = "--timeout=" + Lab.PATIENCE.toSeconds();

  private final StringWriter out = new StringWriter();
  private final Disposable.Composite servers = Disposables.composite();
  // The cluster id of each fake member that responds.
  private final Map<Integer, String> clusters = new ConcurrentHashMap<>();
  private final Map<Integer, String> urls = new ConcurrentHashMap<>();
  // Further JSON members of the fake members' reports.
  private final Map<Integer, String> details = new ConcurrentHashMap<>();
  private final AtomicLong requestsToSecond = new AtomicLong();
  private volatile boolean secondHangs;
  private volatile boolean secondIsRemoved;
  private Thread watch = new Thread(() -> {});

  @TempDir private Path root;

  @AfterEach
  void stopWatching() throws InterruptedException {
    watch.interrupt();
    watch.join();
    servers.dispose();
  }

  // A member abandons a request one second after the election timeout. On a starved machine, the
  // TLS handshakes of a cold JVM take longer than the default, and their repetitions pile up.
  @Test
  @Tag("long")
  void showsNodesOverTlsWithoutALeaderAndWithoutTheFirstMember() throws Exception {
    try (Lab lab = new Lab(root, true)) {
      List<RaftNode<Long, Long, Lab.Sum>> nodes =
          Stream.of(1, 2, 3)
              .map(
                  n ->
                      lab.start(
                          lab.node(n, 0)
                              .initialMembers(lab.members(1, 2, 3))
                              .electionTimeout(Duration.ofSeconds(5))
                              .recorder(RaftwireMetrics.of(new SimpleMeterRegistry()))))
              .toList();
      lab.init(1);
      lab.awaitCheck(1);
      watch(
          "--url=" + lab.url(1),
          "--cacert=" + root.resolve("ca.pem"),
          "--cert=" + root.resolve("peer.pem"),
          "--key=" + root.resolve("peer.key"));

      JsonNode all =
          await(
              now ->
                  values(now, "state").equals(List.of("ready", "ready", "ready"))
                      && values(now, "role").contains("leader")
                      && now.at("/links/1/to 3")
                          .asString()
                          .matches(".*[\\d.]+ (Ki)?B/s, [\\d.]+ ms"));
      assertThat(values(all, "url")).containsExactly(lab.url(1), lab.url(2), lab.url(3));
      assertThat(values(all, "freeDisk")).allMatch(free -> free.matches("[\\d.]+ [MGT]iB"));

      nodes.get(0).kill().then(nodes.get(1).kill()).block(Lab.PATIENCE);
      await(
          now ->
              now.at("/members/0/state").asString().matches("unknown, last report \\d+ s ago")
                  && now.at("/members/2/state").asString().contains("leader")
                  && now.at("/members/0/lag").isNull());
      await(now -> now.at("/links/2/to 1").asString().equals("cut"));
    }
  }

  @Test
  @Tag("long")
  void showsTheBusiestGroupsAndThoseAtRisk() throws Exception {
    try (Lab lab = new Lab(root, false)) {
      lab.hostSettings = host -> host.recorder(RaftwireMetrics.ofHost(new SimpleMeterRegistry()));
      List<RaftHost<Long, Long, Lab.Sum>> hosts =
          Stream.of(1, 2, 3).map(n -> lab.host(n, n, "host-" + n, 1, 2, 3)).toList();
      lab.init(1);
      lab.awaitCheck(1);
      // A pause of the machine can make running hosts look dead.
      Retry paused =
          Retry.max(5).filter(e -> String.valueOf(e.getMessage()).contains("live hosts"));
      hosts.get(0).createGroup(7).retryWhen(paused).block(Lab.PATIENCE);
      watch("--url=" + lab.url(1));
      RaftNode<Long, Long, Lab.Sum> group = hosts.get(0).replica(7).orElseThrow();
      await(
          now -> {
            group.propose(1L).onErrorComplete().block(Lab.PATIENCE);
            return now.path("busiest").findValuesAsString("busiestGroup").contains("7");
          });

      hosts.get(2).kill().block(Lab.PATIENCE);
      await(now -> now.path("firstAtRisk").toString().equals("[\"7\"]"));

      hosts.get(1).kill().block(Lab.PATIENCE);
      await(
          now ->
              now.path("firstStopped").toString().equals("[\"7\"]")
                  && now.path("firstAtRisk").isEmpty());
    }
  }

  @Test
  @Tag("long")
  void refusesAMemberWithoutMeters() throws Exception {
    try (Lab lab = new Lab(root, false)) {
      lab.cluster(0, 1);
      assertThat(lab.fails(1, "status", "@1", "--watch")).contains(lab.url(1), "has no report");
    }
  }

  @Test
  @Tag("long")
  void refusesAReportThatIsTooLong() throws Exception {
    String report = "{\"id\": \"1\", \"links\": {}}";
    AtomicReference<String> padding =
        new AtomicReference<>(" ".repeat(MAX_REPORT_CHARS - report.length()));
    DisposableServer member =
        HttpServer.create()
            .host("127.0.0.1")
            .handle((request, response) -> response.sendString(Flux.just(report, padding.get())))
            .bindNow();
    String url = "http://127.0.0.1:" + member.port();
    String error = "the report of " + url + " is too long (expected: at most 1048576 characters)";
    try (Lab lab = new Lab(root, false)) {
      watch("--url=" + url);
      await(now -> now.path("reporting").asString().equals("1 of 1"));

      padding.updateAndGet(spaces -> spaces + " ");
      await(now -> now.path("error").asString().equals(error));
      assertThat(lab.fails(1, "status", "--url=" + url, "--watch", TIMEOUT)).contains(error);
    } finally {
      member.disposeNow();
    }
  }

  @Test
  @Tag("long")
  void dropsTheReportOfAnotherClusterButNotThatOfAWaitingMember() {
    watchFakeMembers();
    clusters.put(2, "b");
    awaitForeignReport();

    clusters.put(2, "0");
    await(now -> now.path("reporting").asString().equals("2 of 2"));
  }

  @Test
  @Tag("long")
  void dropsTheReportOfAnotherClusterOfHosts() {
    details.put(1, "\"cluster\": \"a\",");
    watchFakeMembers();

    details.put(2, "\"cluster\": \"b\",");
    awaitForeignReport();
  }

  // A request that times out on a busy machine also leaves one report, but no error.
  private void awaitForeignReport() {
    String error = "the report of " + urls.get(2) + " is from cluster b (expected: a)";
    await(
        now ->
            now.path("reporting").asString().equals("1 of 2")
                && now.path("error").asString().equals(error));
  }

  @Test
  void showsTheRateThatTheReceiverCounts() {
    watchFakeMembers();

    await(now -> now.at("/links/0/to 2").asString().equals("500.0 B/s, 2.0 ms, 3.0 KiB saved"));
  }

  @Test
  @Tag("long")
  void refreshesWhileAMemberHangs() {
    watchFakeMembers();

    secondHangs = true;
    awaitMoreOutputsThanRequestsToSecond();
    awaitOnlyFirstWithLinks("1000.0 B/s, 2.0 ms, 3.0 KiB saved", "500.0 B/s, 2.0 ms");

    secondHangs = false;
    await(now -> now.path("reporting").asString().equals("2 of 2"));
  }

  @Test
  @Tag("long")
  void stopsRequestingARemovedMember() {
    watchFakeMembers();

    secondIsRemoved = true;
    clusters.remove(2);
    await(now -> now.path("reporting").asString().equals("1 of 1"));
    awaitMoreOutputsThanRequestsToSecond();
  }

  private void awaitMoreOutputsThanRequestsToSecond() {
    LongSupplier surplus = () -> out.toString().lines().count() - requestsToSecond.get();
    long before = surplus.getAsLong();
    await(now -> surplus.getAsLong() >= before + 3);
  }

  private void awaitOnlyFirstWithLinks(String toSecond, String fromSecond) {
    await(
        now ->
            now.path("reporting").asString().equals("1 of 2")
                && now.at("/links/0/to 2").asString().equals(toSecond)
                && now.at("/links/1/to 1").asString().equals(fromSecond));
  }

  @Test
  void keepsShowingMembersThatDoNotReport() {
    watchFakeMembers();

    clusters.remove(2);
    awaitOnlyFirstWithLinks("1000.0 B/s, 2.0 ms, 3.0 KiB saved", "500.0 B/s, 2.0 ms");

    clusters.remove(1);
    JsonNode none = await(now -> now.path("reporting").asString().startsWith("0 of"));
    assertThat(values(none, "state"))
        .hasSize(2)
        .allMatch(state -> state.matches("unknown, last report \\d+ s ago"));
    assertThat(none.at("/links/0/to 2").asString()).isEqualTo("unknown");
  }

  private void watchFakeMembers() {
    for (int id : List.of(1, 2)) {
      AtomicLong seconds = new AtomicLong();
      DisposableServer member =
          HttpServer.create()
              .host("127.0.0.1")
              .handle(
                  (request, response) -> {
                    if (id == 2) {
                      requestsToSecond.incrementAndGet();
                      if (secondHangs) {
                        return Mono.never();
                      }
                    }
                    String cluster = clusters.get(id);
                    return cluster == null
                        ? response.sendNotFound()
                        : response
                            .header("X-Etcd-Cluster-ID", cluster)
                            .sendString(Mono.just(fakeReport(id, seconds.incrementAndGet())));
                  })
              .bindNow();
      servers.add(member);
      clusters.put(id, "a");
      urls.put(id, "http://127.0.0.1:" + member.port());
    }
    watch("--url=" + urls.get(1));
    await(now -> now.path("reporting").asString().equals("2 of 2"));
  }

  private String fakeReport(int id, long seconds) {
    String link =
        """
        "%s": {"urls": "%s", "state": "connected",
         "rtt": 0.002, "sent": %s, "received": %s, "saved": 3072}
        """
            .formatted(3 - id, urls.get(3 - id), 1000 * seconds, 500 * seconds);
    return "{%s \"id\": \"%s\", \"time\": %s, \"links\": {%s}}"
        .formatted(details.getOrDefault(id, ""), id, 1000 * seconds, secondIsRemoved ? "" : link);
  }

  private void watch(String... options) {
    String[] args =
        Stream.concat(Stream.of("status", "--watch", "--json", TIMEOUT), Stream.of(options))
            .toArray(String[]::new);
    PrintWriter writer = new PrintWriter(out);
    watch = new Thread(() -> AdminTool.run(new StringReader(""), writer, writer, args));
    watch.start();
  }

  private JsonNode await(Predicate<JsonNode> condition) {
    JsonNode[] last = new JsonNode[1];
    try {
      Lab.await(
          () -> {
            // The last line may be incomplete.
            String[] lines = out.toString().split("\n", -1);
            last[0] = Lab.parse(lines.length < 2 ? "{}" : lines[lines.length - 2]);
            return condition.test(last[0]);
          });
    } catch (RuntimeException e) {
      throw new AssertionError("the last output was " + last[0], e);
    }
    return last[0];
  }

  private static List<String> values(JsonNode output, String field) {
    return output.path("members").findValuesAsString(field);
  }
}
