// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.MemberId;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.test.subscriber.TestSubscriber;

/** Feeds at a real client port, beside stalled subscribers, thin links and new members. */
@Tag("long")
class FeedCrowdTest extends FeedFixture {

  private RaftGroup<String, Long, Void, Void> client(String url, Duration timeout) {
    var client =
        RaftClient.builder(CODECS)
            .urls(url)
            .discovery(false)
            .connector(RaftHttpConnector.create())
            .requestTimeout(timeout)
            .build();
    running.add(client);
    return client.group(0);
  }

  /** Starts two hosts, of which only the second has a replica. */
  private RaftHost<String, Long, Count> hosts() {
    List<RaftHost<String, Long, Count>> hosts = new ArrayList<>();
    for (int member = 0; member < 2; member++) {
      var host =
          RaftHost.builder(MemberId.of(member + 1), _ -> new Count(), Codec.STRING, Codec.LONG)
              .directory(root.resolve("host-" + member))
              .url(peers.get(member))
              .initialMembers("1=%s,2=%s".formatted(peers.toArray()))
              .requestTimeout(WAIT.dividedBy(2))
              .feedRetention(Duration.ofHours(1))
              .transport(HttpMultiplexTransport::create)
              .clientPort(port(member))
              .build();
      running.add(() -> host.kill().block(WAIT));
      hosts.add(host);
    }
    Flux.fromIterable(hosts)
        .flatMap(host -> host.start().then(host.found().retryWhen(AFTER_PAUSE)))
        .blockLast(WAIT);
    hosts.getLast().createGroup(0, Set.of(MemberId.of(2))).retryWhen(AFTER_PAUSE).block(WAIT);
    return hosts.getLast();
  }

  /** Requests the whole feed, and reads nothing. */
  private Socket stall(boolean exchange) throws IOException {
    Socket socket = new Socket();
    running.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.getFirst()));
    String head =
        exchange
            ? "POST /exchange HTTP/1.1\r\nContent-Type: application/vnd.raftwire.frames.v2\r\nContent-Length: 50"
            : "GET /groups/0/applied?from=1 HTTP/1.1";
    socket.getOutputStream().write((head + "\r\nHost: localhost\r\n\r\n").getBytes(UTF_8));
    if (exchange) {
      ByteBuffer feed = ByteBuffer.allocate(50).putInt(37).put((byte) 20).putLong(1).put((byte) 32);
      socket.getOutputStream().write(feed.putLong(42, 1).array());
    }
    return socket;
  }

  @ParameterizedTest(name = "forwarded: {0}, exchanges: {1}")
  @CsvSource({"false, false", "false, true", "true, false"})
  void stalledSubscribersGiveWayToOtherFeedsAndCommands(boolean forwarded, boolean exchanges)
      throws IOException {
    portBytes = 4 << 20;
    // The sockets' buffers take a part of this.
    fill(forwarded ? hosts().group(0)::propose : node(0)::propose, 400, 16 << 10);
    List<Socket> stalled = new ArrayList<>();
    while (stalled.size() < 24) {
      stalled.add(stall(exchanges));
    }
    for (Socket socket : stalled) {
      await().atMost(WAIT).until(() -> socket.getInputStream().available() > 0);
    }
    var client = client(url(0), Duration.ofSeconds(30));

    assertThat(client.applied(1).take(400).count().block(WAIT)).isEqualTo(400);
    assertThat(client.propose("x".repeat(500_000)).block(WAIT)).isEqualTo(401);
  }

  @Test
  void subscribersWithoutDemandHoldNoMemoryOfThePort() {
    portBytes = 4 << 20;
    fill(node(0)::propose, 100, 16 << 10);
    var client = client(url(0), Duration.ofSeconds(30));

    List<TestSubscriber<Object>> paused =
        Stream.generate(() -> TestSubscriber.builder().initialRequest(1).build())
            .limit(24)
            .toList();
    paused.forEach(one -> client(url(0), Duration.ofSeconds(30)).applied(1).subscribe(one));

    await()
        .atMost(WAIT)
        .until(() -> paused.stream().noneMatch(one -> one.getReceivedOnNext().isEmpty()));
    assertThat(client.applied(1).take(100).count().block(WAIT)).isEqualTo(100);
  }

  @ParameterizedTest(name = "forwarded: {0}")
  @ValueSource(booleans = {false, true})
  void manyFeedsResumeOverAThinLink(boolean forwarded) {
    portBytes = 8 << 20;
    fill(forwarded ? hosts().group(0)::propose : node(0)::propose, 15, 16 << 10);
    TcpProxy link = new TcpProxy(ports.getFirst());
    running.add(link);
    // All pages take more than twice the timeout.
    link.trickle(16 << 10, Duration.ofMillis(10));
    var client = client(link.url(), Duration.ofSeconds(4));

    // Feeds from the same position would share a request.
    long first = client.applied(1).retryWhen(AFTER_PAUSE).blockFirst(WAIT).position();
    long events =
        Flux.range(0, 60).flatMap(n -> client.applied(first - n).take(15)).count().block(WAIT);

    assertThat(events).isEqualTo(60 * 15);
  }

  private Stream<String> lines(int member, String query) throws Exception {
    HttpClient http = HttpClient.newHttpClient();
    running.add(http::shutdownNow);
    var request = HttpRequest.newBuilder(URI.create(url(member) + "/groups/0/applied" + query));
    var response =
        http.send(request.version(HttpClient.Version.HTTP_1_1).build(), BodyHandlers.ofLines());
    assertThat(response.statusCode()).isEqualTo(200);
    return response.body();
  }

  @Test
  void aCommandOfLineBreaksPassesAlthoughItsTextExceedsThePortsMemory() throws Exception {
    portBytes = 8 << 20;
    var node = node(0, builder -> builder.maxCommandBytes(3 << 20));
    node.propose("\n".repeat(2 << 20)).then(node.propose("last")).block(WAIT);

    Stream<String> before = lines(0, "?from=1").takeWhile(line -> !line.equals("data: last"));

    assertThat(before.filter("data: "::equals).count()).isEqualTo((2 << 20) + 1);
  }

  @Test
  void aNewMemberServesAPositionThatOnlyAnotherOneHas() throws Exception {
    var compacting = node(0, builder -> builder.snapshotCatchUpEntries(0));
    compacting.propose("gone").then(compacting.snapshot()).then(compacting.stop()).block(WAIT);
    var old = node(0);
    long position = old.readWithPosition(state -> state.count).block(WAIT).position();
    List<String> commands = List.of("a", "b".repeat(3 << 20), "c", "d");
    Flux.fromIterable(commands).take(3).concatMap(old::propose).then(old.snapshot()).block(WAIT);
    node(1).propose("d").block(WAIT);

    Stream<String> data =
        lines(1, "?from=1&lastEventId=" + position).filter(line -> line.matches("data: \\D.*"));

    assertThat(data.limit(4).map(line -> line.substring(6)).toList().equals(commands)).isTrue();
  }
}
