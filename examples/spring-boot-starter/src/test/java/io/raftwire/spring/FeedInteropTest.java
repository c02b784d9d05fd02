// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.AFTER_PAUSE;
import static io.raftwire.spring.Fixtures.eventually;
import static io.raftwire.spring.ReadmeProject.blocks;
import static io.raftwire.spring.ReadmeProject.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.sun.net.httpserver.HttpServer;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.metrics.browser.Chromium;
import io.raftwire.metrics.node.Program;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Runs the feed and the page of core/docs/spring.md, behind the manual's HAProxy. */
@Tag("interop")
@Timeout(600)
class FeedInteropTest {

  private static final List<String> SERVERS = List.of("a", "b", "c");
  private static final List<String> BACKENDS = List.of("web", "client-ports");
  private static final int APPLICATION_FEED = 0;
  private static final int PORT_FEED = 1;
  private static final int LATE_FEED = 2;

  /** Keeps each EventSource of a page in {@code feeds}, with what it has received. */
  private static final String RECORDER =
      """
      window.feeds = [];
      window.EventSource = class extends EventSource {
        events = [];
        opens = 0;
        constructor(url) {
          super(url);
          feeds.push(this);
          this.addEventListener("open", () => this.opens++);
          this.addEventListener("message", (e) => this.events.push(`${e.lastEventId} ${e.data}`));
        }
      };
      """;

  private static final String OPEN_PORT_FEED =
      """
      () => {
        const position = new URL(feeds[0].url).searchParams.get("after");
        new EventSource(`/groups/0/applied?from=${BigInt(position) + 1n}`);
      }
      """;

  private final List<Integer> webPorts = Fixtures.freePorts(3);
  private final List<Integer> clientPorts = Fixtures.freePorts(3);
  private final List<String> peers = Stream.generate(Ports::freeUrl).limit(3).toList();
  private final int proxyPort = Ports.free();
  private final int clientsProxyPort = Ports.free();
  private final int controlPort = Ports.free();
  private final Sinks.One<Boolean> enoughWrites = Sinks.one();

  /** The status of each write, by its amount. No two writes have the same amount. */
  private final Map<Long, Integer> writes = new ConcurrentHashMap<>();

  private Path directory;
  private ReadmeProject project;

  private record Event(long position, long amount) {}

  @BeforeEach
  void createProject(@TempDir Path temporary) {
    directory = temporary;
    project = new ReadmeProject(temporary);
  }

  @AfterEach
  void stop() throws Exception {
    var unused = enoughWrites.tryEmitValue(true);
    project.stop();
  }

  @Test
  void theProxyRetriesAFeedOnEachMemberButNeverACommand() throws Exception {
    List<String> requests = new CopyOnWriteArrayList<>();
    List<HttpServer> servers = new ArrayList<>();
    try {
      for (int port : Stream.concat(webPorts.stream(), clientPorts.stream()).toList()) {
        servers.add(startUnavailableServer(port, requests));
      }
      startProxy();

      assertThat(send("POST", url(proxyPort, "/add/1")).statusCode()).isEqualTo(503);
      assertThat(requests).hasSize(1);
      for (String path : List.of("/groups/0/commands", "/exchange")) {
        requests.clear();
        assertThat(send("POST", url(clientsProxyPort, path)).statusCode()).isEqualTo(503);
        assertThat(requests).hasSize(1);
      }
      for (String feed : List.of("/feed", "/groups/0/applied")) {
        requests.clear();
        assertThat(send("GET", url(proxyPort, feed)).statusCode()).isEqualTo(503);
        assertThat(requests.stream().distinct()).hasSize(3).allMatch(url -> url.endsWith(feed));
      }
    } finally {
      servers.forEach(server -> server.stop(0));
    }
  }

  @Test
  @Tag("extended")
  void aBrowserMissesAndRepeatsNothingThroughAKilledLeaderAndARollingUpgrade() throws Exception {
    try (Chromium chromium = new Chromium()) {
      List<Process> members = startCluster();
      startProxy();
      var writer = write().toFuture();
      eventually().until(() -> writes.containsValue(200));

      // Both of the browser's connections go to the member with the highest priority.
      setOtherServers("drain");
      Page page = open(chromium);
      long start = awaitValue(page);
      page.evaluate(OPEN_PORT_FEED);
      awaitEvents(page);
      setOtherServers("ready");
      eventually().until(this::firstMemberLeads);

      List<Integer> beforeKill = opens(page);
      members.getFirst().destroyForcibly().waitFor();
      awaitReconnected(page, beforeKill);
      members.set(0, startMember(0, 1));
      awaitReady(0);

      List<Integer> beforeUpgrade = opens(page);
      for (int member = 0; member < 3; member++) {
        members.get(member).destroy();
        members.get(member).waitFor();
        members.set(member, startMember(member, 2));
        awaitReady(member);
        awaitEvents(page);
      }
      awaitReconnected(page, beforeUpgrade);
      eventually().until(() -> status().minApplicationVersion() == 2);

      var unused = enoughWrites.tryEmitValue(true);
      writer.get();
      assertComplete(page, start);
      System.out.printf(
          "%d writes, %d acknowledged, %d events on each feed; connections: %s, %s, %s%n",
          writes.size(),
          writes.values().stream().filter(status -> status == 200).count(),
          events(page, APPLICATION_FEED).size(),
          beforeKill,
          beforeUpgrade,
          opens(page));

      assertTheRestartedMembersHaveTheWholeFeed(page);
      assertAPageRecoversFromAPositionThatIsGone(chromium);
    }
    for (int member = 0; member < 3; member++) {
      assertThat(project.log(member)).doesNotContain(" ERROR ");
    }
  }

  private void assertComplete(Page page, long start) throws Exception {
    for (int feed : List.of(APPLICATION_FEED, PORT_FEED)) {
      assertThat(events(page, feed).stream().map(Event::position))
          .isSorted()
          .doesNotHaveDuplicates();
    }
    // A write with an unknown outcome may still be applied, so the value is read again.
    eventually()
        .pollInSameThread()
        .untilAsserted(
            () -> {
              String value = send("GET", url(proxyPort, "/value")).body();
              for (int feed : List.of(APPLICATION_FEED, PORT_FEED)) {
                long sum = events(page, feed).stream().mapToLong(Event::amount).sum();
                assertThat(Long.toString(start + sum)).as("feed %d", feed).isEqualTo(value);
              }
              assertThat(page.textContent("output")).isEqualTo(value);
            });
    assertThat(page.evaluate("feeds.length")).as("the page has not started again").isEqualTo(2);

    List<Event> events = events(page, APPLICATION_FEED);
    assertThat(events(page, PORT_FEED)).isEqualTo(events);
    List<Long> amounts = events.stream().map(Event::amount).toList();
    List<Long> acknowledged =
        writes.keySet().stream()
            .filter(amount -> amount >= amounts.getFirst() && writes.get(amount) == 200)
            .sorted()
            .toList();
    assertThat(amounts).doesNotHaveDuplicates().containsSubsequence(acknowledged);
  }

  private static void assertTheRestartedMembersHaveTheWholeFeed(Page page) {
    List<Event> expected = events(page, APPLICATION_FEED);
    page.evaluate("void new EventSource(feeds[0].url)");
    awaitPage(() -> events(page, LATE_FEED).size() >= expected.size());
    assertThat(events(page, LATE_FEED)).startsWith(expected.toArray(Event[]::new));
  }

  private void assertAPageRecoversFromAPositionThatIsGone(Chromium chromium) throws Exception {
    Page page = chromium.browser.newPage();
    List<Integer> statuses = new ArrayList<>();
    page.onResponse(response -> statuses.add(response.status()));
    String foreign = "{\"position\": \"1000\", \"value\": -1}";
    page.route(
        "**/start",
        route -> route.fulfill(new Route.FulfillOptions().setBody(foreign)),
        new Page.RouteOptions().setTimes(1));
    page.navigate(url(proxyPort, "/"));

    String value = send("GET", url(proxyPort, "/value")).body();
    awaitPage(() -> value.equals(page.textContent("output")));
    assertThat(statuses).contains(410);
  }

  private List<Process> startCluster() throws IOException {
    project.compile();
    List<Process> members = new ArrayList<>();
    for (int member = 0; member < 3; member++) {
      members.add(startMember(member, 1));
    }
    for (int port : webPorts) {
      awaitOk(url(port, "/actuator/health/liveness"));
    }
    admin().flatMap(RaftAdmin::found).retryWhen(AFTER_PAUSE).block();
    for (int member = 0; member < 3; member++) {
      awaitReady(member);
    }
    return members;
  }

  private Process startMember(int member, int version) throws IOException {
    return project.start(
        member,
        "--server.port=" + webPorts.get(member),
        "--raftwire.url=" + peers.get(member),
        "--raftwire.initial-members=" + String.join(",", peers),
        "--raftwire.client-port.url=" + url(clientPorts.get(member), ""),
        "--raftwire.client-port.allow-feeds=true",
        "--raftwire.application-version=" + version,
        "--raftwire.priority=" + (member == 0 ? 2 : 1),
        // Members restart from snapshots, and a busy machine may delay the browser for long.
        "--raftwire.snapshot-count=100",
        "--raftwire.feed-retention=10m");
  }

  private void awaitReady(int member) {
    awaitOk(url(webPorts.get(member), "/actuator/health/readiness"));
  }

  private static void awaitOk(String url) {
    eventually()
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> send("GET", url).statusCode() == 200);
  }

  private Mono<RaftAdmin> admin() {
    return RaftAdmin.connect(
        RaftHttpTransport.factory(_ -> {}), PeerUrls.of(peers.getFirst()), Duration.ofSeconds(30));
  }

  private GroupStatus status() {
    return Objects.requireNonNull(
        admin().flatMap(RaftAdmin::members).retryWhen(AFTER_PAUSE).block());
  }

  private boolean firstMemberLeads() {
    RaftAdmin first = Objects.requireNonNull(admin().block());
    return status().leader().filter(first.id()::equals).isPresent();
  }

  /** Adds 1, 2, 3 and so on through the proxy, one at a time, and repeats none. */
  private Mono<Void> write() {
    return Flux.interval(Duration.ofMillis(20))
        .onBackpressureDrop()
        .takeUntilOther(enoughWrites.asMono())
        .concatMap(
            tick -> Mono.fromCallable(() -> add(tick + 1)).subscribeOn(Schedulers.boundedElastic()))
        .then();
  }

  private int add(long amount) throws InterruptedException {
    int status;
    try {
      status = send("POST", url(proxyPort, "/add/" + amount)).statusCode();
    } catch (IOException e) {
      status = 0; // The member was killed during its response.
    }
    writes.put(amount, status);
    return status;
  }

  private Page open(Chromium chromium) {
    Page page = chromium.browser.newPage();
    page.addInitScript(RECORDER);
    page.navigate(url(proxyPort, "/"));
    return page;
  }

  /** Returns the value with which the page has started. */
  private static long awaitValue(Page page) {
    awaitPage(() -> page.evaluate("feeds.length").equals(1));
    String script =
        """
        String(document.querySelector("output").value
            - feeds[0].events.reduce((sum, event) => sum + Number(event.split(" ")[1]), 0))
        """;
    return Long.parseLong((String) page.evaluate(script));
  }

  /** Waits until both feeds have received a command that is written from now on. */
  private void awaitEvents(Page page) {
    long latest = writes.keySet().stream().mapToLong(amount -> amount).max().orElseThrow();
    for (int feed : List.of(APPLICATION_FEED, PORT_FEED)) {
      awaitPage(
          () -> {
            assertThat(page.evaluate("i => feeds[i].readyState === EventSource.CLOSED", feed))
                .as("feed %d has given up", feed)
                .isEqualTo(false);
            return events(page, feed).stream().anyMatch(event -> event.amount() > latest + 1);
          });
    }
  }

  private void awaitReconnected(Page page, List<Integer> before) {
    awaitEvents(page);
    List<Integer> after = opens(page);
    assertThat(after.get(APPLICATION_FEED)).isGreaterThan(before.get(APPLICATION_FEED));
    assertThat(after.get(PORT_FEED)).isGreaterThan(before.get(PORT_FEED));
  }

  private static void awaitPage(Callable<Boolean> condition) {
    // Playwright is not thread-safe.
    eventually().pollInSameThread().pollInterval(Duration.ofMillis(250)).until(condition);
  }

  private static List<Integer> opens(Page page) {
    List<?> opens = (List<?>) page.evaluate("feeds.map(feed => feed.opens)");
    return opens.stream().map(Integer.class::cast).toList();
  }

  private static List<Event> events(Page page, int feed) {
    return ((String) page.evaluate("i => feeds[i].events.join('\\n')", feed))
        .lines()
        .map(line -> line.split(" ", 2))
        .map(fields -> new Event(Long.parseLong(fields[0]), Long.parseLong(fields[1])))
        .toList();
  }

  private void startProxy() throws IOException {
    // Debian installs it there, which is not on the path of an ordinary user.
    Path installed = Path.of("/usr/sbin/haproxy");
    String haproxy = Files.isExecutable(installed) ? installed.toString() : "haproxy";
    if (!Files.isExecutable(installed)) {
      Program.require("haproxy", "haproxy");
    }
    String config =
        (blocks("clients.md", "haproxy").getFirst() + blocks("haproxy").getFirst())
            .replace("*:2379", "127.0.0.1:" + clientsProxyPort)
            .replace("*:80", "127.0.0.1:" + proxyPort);
    for (int i = 0; i < 3; i++) {
      config =
          config
              .replace(SERVERS.get(i) + ":8080", "127.0.0.1:" + webPorts.get(i))
              .replace(SERVERS.get(i) + ":2379", "127.0.0.1:" + clientPorts.get(i));
    }
    String global = "global\n  maxconn 100\n  stats socket ipv4@127.0.0.1:%d level admin\n";
    Files.writeString(directory.resolve("haproxy.cfg"), global.formatted(controlPort) + config);
    project.run("haproxy", List.of(haproxy, "-db", "-f", "haproxy.cfg"));
    eventually()
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> !control("show info").isEmpty());
  }

  private void setOtherServers(String state) throws IOException {
    for (String backend : BACKENDS) {
      for (String server : SERVERS.subList(1, 3)) {
        assertThat(control("set server %s/%s state %s".formatted(backend, server, state)))
            .isBlank();
      }
    }
  }

  private String control(String command) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), controlPort)) {
      socket.getOutputStream().write((command + "\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /** Starts a server that passes the health checks, and records and refuses other requests. */
  private static HttpServer startUnavailableServer(int port, List<String> requests)
      throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          boolean check = path.equals("/") || path.equals("/actuator/health/readiness");
          if (!check) {
            requests.add(url(port, path));
          }
          exchange.sendResponseHeaders(check ? 200 : 503, -1);
          exchange.close();
        });
    server.start();
    return server;
  }

  private static String url(int port, String path) {
    return "http://127.0.0.1:" + port + path;
  }
}
