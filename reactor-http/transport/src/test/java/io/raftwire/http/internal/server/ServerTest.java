// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.RaftwireException;
import io.raftwire.SendOutcome;
import io.raftwire.TransportStoppedException;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.resources.LoopResources;
import reactor.test.StepVerifier;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
class ServerTest {

  private static final Duration WAIT = Duration.ofSeconds(15);
  private static final byte[] GOOD = Sample.message(MessageType.MsgAppResp, 2, 1, 5).toByteArray();

  // ---- listening

  @Test
  void everyListenUrlIsServed() throws Exception {
    int first = Ports.free();
    int second = Ports.free();
    PeerUrls urls = PeerUrls.of("http://127.0.0.1:" + first, "http://localhost:" + second);
    try (Member member =
        Member.create(
                1,
                config ->
                    config
                        .listenUrls(urls)
                        .advertisedUrls(PeerUrls.of("http://member-1.example:2380")))
            .takingAll()
            .started()) {
      for (int port : new int[] {first, second}) {
        try (RawClient client = RawClient.connect(port)) {
          client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
          assertThat(client.response().status()).isEqualTo(204);
        }
      }
      assertThat(member.url()).isEqualTo("http://member-1.example:2380");
    }
  }

  @Test
  void aPortInUseIsNamedAndNothingStaysBound() throws Exception {
    int free = Ports.free();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String taking = "http://127.0.0.1:" + taken.getLocalPort();
      RaftHttpTransport transport =
          RaftHttpTransport.create(
              RaftHttpConfig.builder(MemberId.of(1), Member.CLUSTER)
                  .listenUrls(PeerUrls.of("http://127.0.0.1:" + free, taking))
                  .build());
      StepVerifier.create(transport.start())
          .expectErrorSatisfies(
              cause ->
                  assertThat(cause)
                      .isInstanceOf(RaftwireException.class)
                      .hasMessageStartingWith("cannot listen on " + taking + ": ")
                      .hasMessageContaining("Address already in use"))
          .verify(WAIT);
      assertThatCode(() -> new ServerSocket(free, 1, InetAddress.getLoopbackAddress()).close())
          .doesNotThrowAnyException();
      assertThat(transport.offer(Sample.message(MessageType.MsgAppResp, 1, 2, 1)))
          .isEqualTo(SendOutcome.STOPPED);
      StepVerifier.create(transport.start()).expectError().verify(WAIT);
      transport.stop().block(WAIT);
    }
  }

  @Test
  void aStopDuringTheStartLeavesNothingBound() throws Exception {
    LoopResources loops = LoopResources.create("given", 1, true);
    try {
      for (int i = 0; i < 20; i++) {
        int port = Ports.free();
        RaftHttpTransport transport =
            RaftHttpTransport.create(
                RaftHttpConfig.builder(MemberId.of(1), Member.CLUSTER)
                    .listenUrls(PeerUrls.of("http://127.0.0.1:" + port))
                    .loopResources(loops)
                    .build());
        // The start may complete before the stop.
        StepVerifier.create(transport.start().onErrorComplete(TransportStoppedException.class))
            .then(() -> transport.stop().block(WAIT))
            .expectComplete()
            .verify(WAIT);
        assertThatCode(() -> new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close())
            .doesNotThrowAnyException();
      }
    } finally {
      loops.disposeLater(Duration.ZERO, WAIT).block(WAIT);
    }
  }

  @Test
  @Tag("long")
  void aStopLeavesNoConnectionThatLingers() throws Exception {
    LoopResources loops = LoopResources.create("given", 1, true);
    Member member = Member.start(1, config -> config.loopResources(loops));
    try (RawClient client = RawClient.connect(member.port())) {
      client.request("POST", "/raft/nowhere", RawClient.peerHeaders(2), new byte[10]);
      assertThat(client.response().status()).isEqualTo(404);
      member.close();
      // The write triggers a reset, after which writing fails. Lingering would take longer.
      await()
          .atMost(Duration.ofSeconds(8))
          .until(
              () -> {
                try {
                  client.write((byte) 1);
                  return false;
                } catch (IOException e) {
                  return true;
                }
              });
    } finally {
      loops.disposeLater(Duration.ZERO, WAIT).block(WAIT);
    }
  }

  // ---- mounted on a server of the application

  @Test
  void routesAreMountedBesideOthers() throws Exception {
    RaftHttpTransport transport =
        RaftHttpTransport.create(RaftHttpConfig.builder(MemberId.of(1), Member.CLUSTER).build());
    List<Message> inbound = new CopyOnWriteArrayList<>();
    transport.inbound().subscribe(inbound::add);
    DisposableServer server =
        HttpServer.create()
            .host("127.0.0.1")
            .port(0)
            .route(
                routes -> {
                  routes.get(
                      "/health", (request, response) -> response.sendString(Mono.just("well")));
                  transport.routes().accept(routes);
                  routes.get("/{x}", (request, response) -> response.sendString(Mono.just("x")));
                })
            .bind()
            .block(WAIT);
    String url = "http://127.0.0.1:" + server.port();
    try (Member two = Member.start(2)) {
      transport.start().block(WAIT);
      transport.addPeer(two.id(), two.urls());
      two.transport().addPeer(MemberId.of(1), PeerUrls.of(url));
      await()
          .atMost(WAIT)
          .until(
              () ->
                  transport.peer(two.id()).activeSince().isPresent()
                      && two.transport().peer(MemberId.of(1)).activeSince().isPresent());
      two.transport().offer(Sample.append(2, 1, 1, 100));
      two.transport().sendSnapshot(Sample.snapshot(2, 1, 1)).block(WAIT);
      await().atMost(WAIT).until(() -> inbound.size() == 2);
      transport.offer(Sample.append(1, 2, 1, 100));
      await().atMost(WAIT).until(() -> two.inbound().size() == 1);

      for (Map.Entry<String, String> other :
          Map.of("/health", "well", "/raftish", "x", "/else", "x").entrySet()) {
        try (RawClient client = RawClient.connect(server.port())) {
          client.head("GET", other.getKey(), Map.of("Host", "x"));
          assertThat(client.response().body()).isEqualTo(other.getValue());
        }
      }
      try (RawClient client = RawClient.connect(server.port())) {
        client.head("GET", "/raft/nothing", Map.of("Host", "x"));
        assertThat(client.response().status()).isEqualTo(404);
      }
      transport.stop().block(WAIT);
      assertThat(server.isDisposed()).as("the server is the application's").isFalse();
      try (RawClient client = RawClient.connect(server.port())) {
        client.head("GET", "/health", Map.of("Host", "x"));
        assertThat(client.response().body()).isEqualTo("well");
      }
    } finally {
      transport.stop().block(WAIT);
      server.disposeNow(WAIT);
    }
  }

  // ---- connections

  /** The head would reach the decoder's limit only after the test's timeout. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  @Tag("long")
  void aClientThatTricklesAHeadIsDisconnected(int earlierRequests) throws Exception {
    // The server waits for each head for two link timeouts.
    Duration timeout = Member.MAX_DELAY.dividedBy(2);
    try (Member member = Member.start(1, config -> config.linkTimeout(timeout));
        RawClient client = RawClient.connect(member.port())) {
      for (int i = 0; i < earlierRequests; i++) {
        client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
        assertThat(client.response().status()).isEqualTo(204);
      }
      await()
          .atMost(WAIT.multipliedBy(2))
          .pollInterval(Duration.ofMillis(50))
          .until(
              () -> {
                try {
                  client.write((byte) 'G');
                  return false;
                } catch (IOException e) {
                  return true;
                }
              });
    }
  }

  @Test
  void aConnectionOverTheLimitEvictsTheIdlest() throws Exception {
    try (Member member = Member.start(1, config -> config.maxConnections(3))) {
      List<RawClient> clients = new ArrayList<>();
      try {
        for (int i = 0; i < 5; i++) {
          RawClient client = RawClient.connect(member.port());
          clients.add(client);
          client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
          assertThat(client.response().status()).isEqualTo(204);
        }
        assertThat(clients.remove(0).isClosed()).isTrue();
        assertThat(clients.remove(0).isClosed()).isTrue();
        for (RawClient client : clients) {
          client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
          assertThat(client.response().status()).isEqualTo(204);
        }
      } finally {
        for (RawClient client : clients) {
          client.close();
        }
      }
    }
  }

  // ---- lifecycle

  @Test
  void stoppingCompletesFluxesAndRejectsLaterCalls() {
    Member member = Member.create(1, config -> config).started();
    member.transport().addPeer(MemberId.of(2), PeerUrls.of("http://127.0.0.1:1"));
    List<String> completed = new CopyOnWriteArrayList<>();
    member.transport().inbound().doOnComplete(() -> completed.add("inbound")).subscribe();
    member
        .transport()
        .deliveries(Selection.PROPOSALS)
        .doOnComplete(() -> completed.add("proposals"))
        .subscribe();
    member.transport().events().doOnComplete(() -> completed.add("events")).subscribe();
    Mono<Void> endless =
        member.transport().peer(MemberId.of(2)).send(reactor.core.publisher.Flux.never());
    List<Throwable> ended = new CopyOnWriteArrayList<>();
    endless.subscribe(ignored -> {}, ended::add);

    member.transport().stop().block(WAIT);

    await()
        .atMost(WAIT)
        .until(() -> completed.containsAll(List.of("inbound", "proposals", "events")));
    await().atMost(WAIT).until(() -> ended.size() == 1);
    assertThat(ended.get(0)).isInstanceOf(TransportStoppedException.class);
    assertThat(member.transport().addPeer(MemberId.of(3), PeerUrls.of("http://127.0.0.1:1")))
        .isFalse();
    assertThat(member.transport().peers()).isEmpty();
    StepVerifier.create(member.transport().inbound()).expectComplete().verify(WAIT);
  }

  @Test
  void suppliedEventLoopsAreNotShutDown() {
    LoopResources loops = LoopResources.create("given-loops", 1, true);
    try {
      for (int i = 0; i < 2; i++) {
        try (Member one = Member.start(1, config -> config.loopResources(loops));
            Member two = Member.start(2, config -> config.loopResources(loops))) {
          one.addPeers(two);
          two.addPeers(one);
          await().atMost(WAIT).until(() -> one.active(two) && two.active(one));
        }
        assertThat(loops.isDisposed()).isFalse();
      }
    } finally {
      loops.disposeLater(Duration.ZERO, Duration.ofSeconds(2)).block(WAIT);
    }
  }
}
