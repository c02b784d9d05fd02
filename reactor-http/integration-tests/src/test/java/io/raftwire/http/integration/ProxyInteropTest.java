// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.http.testkit.GoPrograms;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.GroupRequests;
import io.raftwire.testkit.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Clients reach three hosts through nginx and HAProxy, with the configurations of
 * core/docs/clients.md.
 */
@Tag("interop")
@Timeout(180)
class ProxyInteropTest {

  private static final Duration WAIT = Duration.ofSeconds(60);
  // Longer than the 2.5 s after which a connector closes a silent exchange, and its next check.
  private static final Duration QUIET = Duration.ofMillis(3500);
  private static final Codecs<String, String, String, String> CODECS =
      new Codecs<>(Codec.STRING, Codec.STRING, Codec.STRING, Codec.STRING);

  private static final List<RaftHost<String, String, Length>> hosts = new ArrayList<>();
  private static final List<Process> processes = new ArrayList<>();
  private static final AtomicLong lastGroup = new AtomicLong();

  private enum Proxy {
    HAPROXY(true),
    NGINX(false),
    NGINX_UNBUFFERED(true),
    NGINX_WITH_DEFAULTS(false);

    final boolean duplex;

    Proxy(boolean duplex) {
      this.duplex = duplex;
    }

    @SuppressWarnings("EnumOrdinal") // There is one port for each constant.
    String url() {
      return "http://127.0.0.1:" + PORTS.get(ordinal());
    }
  }

  private static final List<Integer> PORTS = Stream.generate(Ports::free).limit(5).toList();

  // The kernel accepts its connections, as it does those of a paused host.
  private static ServerSocket paused;
  private static final String TO_PAUSED = "http://127.0.0.1:" + PORTS.get(4);

  /** Sums the lengths of its commands. */
  private static final class Length
      implements StateMachine<String, String>, Queryable<String, String> {
    private long sum;

    @Override
    public String apply(String command, Context context) {
      sum += command.length();
      return query("");
    }

    @Override
    public String query(String query) {
      return Long.toString(sum);
    }

    @Override
    public SnapshotWriter snapshot() {
      String state = query("");
      return target -> Files.writeString(target, state);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      sum = Long.parseLong(Files.readString(snapshot));
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    String nginx = program("nginx");
    String haproxy = program("haproxy");
    List<String> peers = Stream.generate(Ports::freeUrl).limit(3).toList();
    List<String> clients = Stream.generate(Ports::freeUrl).limit(3).toList();
    for (int i = 0; i < 3; i++) {
      hosts.add(
          RaftHost.builder(MemberId.of(i + 1), group -> new Length(), CODECS)
              .directory(directory.resolve("h" + i))
              .url(peers.get(i))
              .initialMembers("1=%s,2=%s,3=%s".formatted(peers.toArray()))
              .requestTimeout(WAIT.dividedBy(2))
              .transport(HttpMultiplexTransport::create)
              .clientPort(RaftHttpClientPort.at(clients.get(i)))
              .build());
    }
    Flux.fromIterable(hosts)
        .flatMap(host -> host.start().then(host.found().retryWhen(AFTER_PAUSE)))
        .blockLast(WAIT);
    newGroup(); // HAProxy would take a host out whose first health check fails.

    String defaults =
        "server { listen %s; location / { proxy_pass %s; } }"
            .formatted(address(Proxy.NGINX_WITH_DEFAULTS.url()), clients.get(0));
    String unbuffered =
        documented("nginx", Proxy.NGINX_UNBUFFERED.url(), clients)
            .replace("raftwire", "unbuffered")
            .replace("proxy_pass", "proxy_request_buffering off; proxy_pass");
    paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    String toPaused =
        documented(
                "nginx",
                TO_PAUSED,
                Collections.nCopies(3, "http://127.0.0.1:" + paused.getLocalPort()))
            .replace("raftwire", "paused");
    Files.writeString(
        directory.resolve("nginx.conf"),
        """
        daemon off;
        master_process off;
        pid nginx.pid;
        events {}
        http {
        access_log off;
        client_body_temp_path body;
        proxy_temp_path proxy;
        fastcgi_temp_path fastcgi;
        uwsgi_temp_path uwsgi;
        scgi_temp_path scgi;
        %s
        %s
        %s
        }
        """
            .formatted(
                documented("nginx", Proxy.NGINX.url(), clients), unbuffered + toPaused, defaults));
    Files.writeString(
        directory.resolve("haproxy.cfg"),
        "global\n  maxconn 100\n" + documented("haproxy", Proxy.HAPROXY.url(), clients));
    Path log = directory.resolve("proxies.log");
    run(log, nginx, "-p", directory.toString(), "-e", "stderr", "-c", "nginx.conf");
    run(log, haproxy, "-db", "-f", directory.resolve("haproxy.cfg").toString());
    for (int port : PORTS) {
      await().atMost(WAIT).until(() -> listens(port, log));
    }
  }

  @AfterAll
  static void stop() throws IOException {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    Flux.fromIterable(hosts).flatMap(RaftHost::kill).blockLast(WAIT);
    if (paused != null) {
      paused.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aClientProposesReadsAndWatches(Proxy proxy) {
    try (var client = client(proxy, proxy.duplex, WAIT)) {
      var group = client.group(newGroup());
      CompletableFuture<String> watched = group.watch("").filter("20"::equals).next().toFuture();

      assertThat(Flux.range(0, 20).flatMap(i -> group.propose("a"), 8).collectList().block(WAIT))
          .hasSize(20)
          .doesNotHaveDuplicates();
      assertThat(group.read("").block(WAIT)).isEqualTo("20");
      assertThat(watched).succeedsWithin(WAIT);
    }
  }

  // This test and the next one use a connector, because a client would hide a broken exchange.
  @ParameterizedTest
  @EnumSource(names = {"HAPROXY", "NGINX"})
  void largeCommandsPass(Proxy proxy) {
    GroupRequest command =
        GroupRequests.of(Kind.COMMAND, newGroup(), ByteString.copyFromUtf8("a".repeat(2_000_000)));
    RaftHttpConnector connector = RaftHttpConnector.builder().duplex(proxy.duplex).build();
    try {
      assertThat(
              Flux.range(0, 2)
                  .flatMap(i -> connector.exchange(PeerUrl.parse(proxy.url()), command))
                  .map(GroupResponse::message)
                  .collectList()
                  .block(WAIT))
          .containsExactlyInAnyOrder("2000000", "4000000");
    } finally {
      connector.close().block(WAIT);
    }
  }

  @Test
  void aQuietWatchStaysOpen() {
    long group = newGroup();
    GroupRequest watch = GroupRequests.of(Kind.WATCH, group, ByteString.EMPTY);
    Map<Boolean, RaftHttpConnector> connectors =
        Map.of(
            true, RaftHttpConnector.create(),
            false, RaftHttpConnector.builder().duplex(false).build());
    try {
      List<Flux<String>> watches = new ArrayList<>();
      for (Proxy proxy : Proxy.values()) {
        Flux<String> values =
            connectors
                .get(proxy.duplex)
                .exchange(PeerUrl.parse(proxy.url()), watch)
                .map(GroupResponse::message)
                .take(2)
                .cache();
        assertThat(values.blockFirst(WAIT)).as("%s", proxy).isEqualTo("0");
        watches.add(values);
      }

      Mono.delay(QUIET).then(hosts.get(0).group(group).propose("a")).block(WAIT);

      assertThat(watches).allSatisfy(values -> assertThat(values.blockLast(WAIT)).isEqualTo("1"));
    } finally {
      connectors.values().forEach(connector -> connector.close().block(WAIT));
    }
  }

  // Otherwise nginx would not notice the failure, and would go on choosing that host.
  @Test
  @Tag("extended")
  void nginxGivesUpAPausedHostBeforeAClientDoesButWaitsForASlowSingleRequest() throws IOException {
    RaftHttpConnector connector = RaftHttpConnector.builder().duplex(false).build();
    try {
      GroupRequest query = GroupRequests.of(Kind.QUERY, 1, ByteString.EMPTY);
      var exchange = connector.exchange(PeerUrl.parse(TO_PAUSED), query).next().toFuture();
      long start = System.nanoTime();
      var http =
          (HttpURLConnection) URI.create(TO_PAUSED + "/groups/1/queries").toURL().openConnection();
      http.setDoOutput(true);
      http.getOutputStream().write('q');

      assertThat(http.getResponseCode()).isEqualTo(504);
      // That is the default requestTimeout of a host.
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(7));
      assertThatThrownBy(exchange::join).hasMessageContaining("status 504");
    } finally {
      connector.close().block(WAIT);
    }
  }

  @Test
  void behindAProxyThatBuffersTheErrorNamesTheSetting() {
    try (var client = client(Proxy.NGINX_WITH_DEFAULTS, true, Duration.ofSeconds(1))) {
      // The first requests time out before the connector gives up its exchange.
      await()
          .atMost(WAIT)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> client.group(1).propose("a").block(WAIT))
                      .hasMessageContaining("duplex(false)")
                      .isInstanceOfSatisfying(
                          RequestException.class, e -> assertThat(e.isIndeterminate()).isFalse()));
    }
  }

  @ParameterizedTest
  @EnumSource
  void singlePostsPass(Proxy proxy) throws IOException {
    String group = proxy.url() + "/groups/" + newGroup();
    try (BufferedReader watch = post(group + "/watch", "q")) {
      assertThat(watch.readLine()).isEqualTo("0");

      try (BufferedReader result = post(group + "/commands", "abc")) {
        assertThat(result.readLine()).isEqualTo("3");
      }
      try (BufferedReader result = post(group + "/queries", "q")) {
        assertThat(result.readLine()).isEqualTo("3");
      }
      assertThat(watch.lines().filter(line -> !line.isEmpty()).findFirst()).contains("3");
    }
  }

  private static BufferedReader post(String url, String body) throws IOException {
    var http = (HttpURLConnection) URI.create(url).toURL().openConnection();
    http.setReadTimeout((int) WAIT.toMillis());
    http.setRequestProperty("Content-Type", "application/octet-stream");
    http.setDoOutput(true);
    http.getOutputStream().write(body.getBytes(UTF_8));
    assertThat(http.getHeaderField("Raftwire-Status")).isEqualTo("OK");
    return new BufferedReader(new InputStreamReader(http.getInputStream(), UTF_8));
  }

  private static RaftClient<String, String, String, String> client(
      Proxy proxy, boolean duplex, Duration timeout) {
    return RaftClient.builder(CODECS)
        .urls(proxy.url())
        .discovery(false)
        .requestTimeout(timeout)
        .connector(RaftHttpConnector.builder().duplex(duplex).build())
        .build();
  }

  /** Creates a group, and waits until every host serves it. */
  private static long newGroup() {
    long group = lastGroup.incrementAndGet();
    hosts.get(0).createGroup(group).retryWhen(AFTER_PAUSE).block(WAIT);
    Flux.fromIterable(hosts)
        .flatMap(host -> host.group(group).read("").retryWhen(AFTER_PAUSE))
        .blockLast(WAIT);
    return group;
  }

  /** Returns the manual's block in a language, with the addresses of this test. */
  private static String documented(String language, String url, List<String> clients)
      throws IOException {
    Matcher block =
        Pattern.compile("(?s)```" + language + "\n(.*?)```")
            .matcher(Files.readString(Path.of("../../core/docs/clients.md")));
    assertThat(block.find()).as("the manual's block for %s", language).isTrue();
    return block
        .group(1)
        .replace("*:2379", address(url))
        .replace("a:2379", address(clients.get(0)))
        .replace("b:2379", address(clients.get(1)))
        .replace("c:2379", address(clients.get(2)));
  }

  private static String address(String url) {
    return URI.create(url).getAuthority();
  }

  private static String program(String name) {
    Path found = GoPrograms.onPath(name);
    // Debian installs both there, which is not on the path of an ordinary user.
    Path file = found != null ? found : Path.of("/usr/sbin", name);
    if (!Files.isExecutable(file)) {
      throw GoPrograms.missing(name);
    }
    return file.toString();
  }

  private static void run(Path log, String... command) throws IOException {
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start());
  }

  private static boolean listens(int port, Path log) throws IOException {
    assertThat(processes).as("%s", Files.readString(log)).allMatch(Process::isAlive);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
