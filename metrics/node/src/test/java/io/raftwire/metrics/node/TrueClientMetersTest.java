// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.metrics.Readings.WAIT;
import static io.raftwire.metrics.Readings.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Counter;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.metrics.Readings;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.testkit.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Compares the meters of a real client port with what its clients have counted. */
@Tag("long")
class TrueClientMetersTest {

  private static final String REQUESTS = "raftwire.client.requests";
  private static final String USED = "raftwire.client.used";
  private static final String LIMIT = "raftwire.client.limit";
  private static final int MAX_CONNECTIONS = 40;

  private final Readings meters = new Readings();
  private final String url = Ports.freeUrl();
  private final List<Socket> sockets = new ArrayList<>();

  /** The responses that the clients have received, by kind and status. */
  private final Map<String, Integer> responses = new ConcurrentHashMap<>();

  private FiveHosts cluster;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster =
        new FiveHosts(
            directory,
            (host, id) -> {
              if (id == 5) {
                host.recorder(RaftwireMetrics.ofHost(meters.registry))
                    .clientPort(
                        RaftHttpClientPort.builder(url).maxConnections(MAX_CONNECTIONS).build());
              }
            });
    cluster.start();
  }

  @AfterEach
  void stop() throws IOException {
    closeSockets();
    cluster.close();
  }

  @Test
  void theMetersAgreeWithWhatTheClientsHaveSeen() throws IOException {
    // Watches, because the port closes other connections when they are idle.
    for (int i = 0; i < 3; i++) {
      post(Kind.WATCH, "/groups/7/watch", "a");
    }
    assertThat(responses).isEqualTo(Map.of("watch ok", 3));
    eventually(
        () -> {
          meters.of(USED, "resource", "connections").isEqualTo(3);
          meters.of(USED, "resource", "watches").isEqualTo(3);
        });
    meters.of(LIMIT, "resource", "connections").isEqualTo(MAX_CONNECTIONS);
    meters.of(LIMIT, "resource", "watches").isPositive();
    meters.of(LIMIT, "resource", "bytes").isPositive();

    post(Kind.COMMAND, "/groups/7/commands", "a");
    post(Kind.COMMAND, "/groups/7/commands", "reject");
    post(Kind.QUERY, "/groups/7/queries", "a");
    post(Kind.QUERY, "/groups/99/queries", "a");
    closeSockets();
    eventually(() -> meters.of(USED).isZero());

    var group = cluster.client(url, counting(RaftHttpConnector.create())).group(FiveHosts.GROUP);
    Flux.range(0, 20).concatMap(n -> group.propose("a").then(group.read("a"))).blockLast(WAIT);
    group.propose("reject").onErrorComplete(CommandRejectedException.class).block(WAIT);
    group.watch("a").blockFirst(WAIT);

    assertThat(responses)
        .containsKeys("command ok", "command command_rejected", "query ok", "query unknown_group");
    eventually(
        () -> {
          assertThat(recorded()).isEqualTo(responses);
          meters.of(USED, "resource", "watches").isZero();
          meters.of(USED, "resource", "bytes").isZero();
        });

    cluster.hosts.get(4).kill().block(WAIT);
    meters.assertAbsent(USED, LIMIT);
  }

  private Map<String, Integer> recorded() {
    Map<String, Integer> counts = new HashMap<>();
    for (Counter counter : meters.registry.find(REQUESTS).counters()) {
      if (counter.count() > 0) {
        String key = counter.getId().getTag("kind") + " " + counter.getId().getTag("status");
        counts.put(key, (int) counter.count());
      }
    }
    return counts;
  }

  private void count(Kind kind, String status) {
    if (Set.of(Kind.COMMAND, Kind.QUERY, Kind.WATCH).contains(kind)) {
      responses.merge((kind + " " + status).toLowerCase(Locale.ROOT), 1, Integer::sum);
    }
  }

  /** Counts the first response of each attempt, so that the client's retries are included. */
  private GroupConnector counting(GroupConnector real) {
    return new GroupConnector() {
      @Override
      public Flux<GroupResponse> exchange(PeerUrl to, GroupRequest request) {
        return real.exchange(to, request)
            .index(
                (index, response) -> {
                  if (index == 0) {
                    count(request.kind(), response.status().name());
                  }
                  return response;
                });
      }

      @Override
      public Mono<Void> close() {
        return real.close();
      }
    };
  }

  /** Sends a request on a connection of its own, which stays open, and counts its status. */
  private void post(Kind kind, String path, String body) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), URI.create(url).getPort());
    sockets.add(socket);
    socket.setSoTimeout((int) WAIT.toMillis());
    String request =
        String.join(
            "\r\n",
            "POST " + path + " HTTP/1.1",
            "Host: " + URI.create(url).getAuthority(),
            "Content-Type: application/octet-stream",
            "Content-Length: " + body.length(),
            "",
            body);
    socket.getOutputStream().write(request.getBytes(UTF_8));
    String header = "raftwire-status:";
    new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
        .lines()
        .takeWhile(line -> !line.isEmpty())
        .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(header))
        .forEach(line -> count(kind, line.substring(header.length()).strip()));
  }

  private void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
