// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.dial.Connector;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.remote.EventBus;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.Recording;
import io.raftwire.http.tls.PeerTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Sinks;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.resources.LoopResources;

@Timeout(value = 30, unit = TimeUnit.SECONDS)
class ProbeTest {

  private static final Duration WAIT = Duration.ofSeconds(15);
  private static final MemberId TWO = MemberId.of(2);

  // Probes come every 400 ms.
  private static final Duration LINK_TIMEOUT = Duration.ofMillis(500);

  private final Recording recording = new Recording();

  private Member probing() {
    return Member.start(1, config -> config.recorder(recording).linkTimeout(LINK_TIMEOUT));
  }

  private List<Recording.Probe> probes() {
    return recording.probes(TWO, PeerChannel.PIPELINE);
  }

  @Test
  void returnsTheTimeToAnyClient() throws Exception {
    try (Member member = Member.start(1);
        RawClient client = RawClient.connect(member.port())) {
      List<Map<String, String>> shapes =
          List.of(
              Map.of("host", "x"), // as Raftwire sends it
              Map.of("Host", "x"),
              Map.of("Host", "x", "User-Agent", "Go-http-client/1.1", "Accept-Encoding", "gzip"),
              Map.of("Host", "x", "Connection", "keep-alive"),
              Map.of("Host", "x", "Content-Length", "0"),
              Map.of("Host", "x"));
      for (Map<String, String> shape : shapes) {
        Instant before = Instant.now();
        client.head("GET", "/raft/probing", shape);
        RawClient.Response response = client.response();
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.headers()).containsEntry("content-type", "text/plain; charset=utf-8");
        assertThat(response.body())
            .matches("\\{\"OK\":true,\"Now\":\"\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z\"}\n");
        ProbeHealth health = ProbeHealth.parse(response.body());
        assertThat(health.now()).isBetween(before, Instant.now());
      }
    }
  }

  @Test
  void aPairMeasuresRoundTripAndClocks() {
    try (Member one = probing();
        Member two = Member.start(2)) {
      one.addPeers(two);
      await().atMost(WAIT).until(() -> probes().size() >= 3);
      assertThat(probes())
          .allSatisfy(
              probe -> {
                assertThat(probe.roundTrip()).isBetween(Duration.ofNanos(1), WAIT);
                assertThat(probe.clockDifference().abs())
                    .isLessThanOrEqualTo(probe.roundTrip().dividedBy(2).plusMillis(50));
              });
      assertThat(one.events(TransportEvent.ClockDrift.class)).isEmpty();
      one.transport().removePeer(two.id());
      int after = probes().size();
      await()
          .during(LINK_TIMEOUT.multipliedBy(2))
          .atMost(WAIT)
          .until(() -> probes().size() <= after + 1);
    }
  }

  @Test
  @Tag("long")
  void theRoundTripExcludesTheHandshake(@TempDir Path directory) throws Exception {
    X509Bundle own =
        new CertificateBuilder()
            .subject("CN=peer")
            .setIsCertificateAuthority(true)
            .ecp256()
            .buildSelfSigned();
    Path pem =
        Files.writeString(
            directory.resolve("peer.pem"), own.getCertificatePEM() + own.getPrivateKeyPEM());
    PeerTls tls = PeerTls.fromPem(pem, pem).trustedCa(pem).build().withHostNameVerification(false);
    SslContext context = SslContextBuilder.forServer(own.toKeyManagerFactory()).build();
    Sinks.Empty<Void> released = Sinks.empty();
    class HeldWrites extends ChannelOutboundHandlerAdapter {
      @Override
      public void flush(ChannelHandlerContext ctx) {
        released.asMono().doOnTerminate(ctx::flush).subscribe();
      }
    }
    DisposableServer peer =
        HttpServer.create()
            .host("127.0.0.1")
            .doOnChannelInit(
                (observer, channel, address) -> channel.pipeline().addFirst(new HeldWrites()))
            .secure(spec -> spec.sslContext(context))
            .route(routes -> routes.get("/raft/probing", (in, out) -> Prober.respond(out)))
            .bindNow();
    try (Member member =
        Member.start(
            1, config -> config.recorder(recording).tls(tls).linkTimeout(Duration.ofSeconds(5)))) {
      member.transport().addPeer(TWO, PeerUrls.of("https://127.0.0.1:" + peer.port()));
      // The first probe starts after 500 ms, and its handshake waits for the release.
      await().during(Duration.ofMillis(1500)).atMost(WAIT).until(() -> probes().isEmpty());
      long releasedAt = System.nanoTime();
      released.tryEmitEmpty();

      await().atMost(WAIT).until(() -> !probes().isEmpty());
      assertThat(probes().get(0).roundTrip())
          .isLessThan(Duration.ofNanos(System.nanoTime() - releasedAt));
    } finally {
      peer.disposeNow();
    }
  }

  @Test
  void anUnresponsivePeerIsProbedAgainOnANewConnection() throws Exception {
    AtomicInteger probeCount = new AtomicInteger();
    try (RawServer peer =
            RawServer.start(
                (request, reply) -> {
                  if (!request.path().equals("/raft/probing")) {
                    reply.send(404, "", "");
                  } else if (probeCount.incrementAndGet() > 2) {
                    reply.send(200, "", "{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}");
                  }
                });
        Member member = probing()) {
      member.transport().addPeer(TWO, PeerUrls.of(peer.url()));
      await().atMost(WAIT).until(() -> probes().size() >= 2);
      assertThat(recording.probeFailures(TWO)).isGreaterThanOrEqualTo(2);
      List<Integer> ports =
          peer.requests("/raft/probing").stream().map(RawServer.Request::port).toList();
      assertThat(ports.subList(0, 3)).doesNotHaveDuplicates();
    }
  }

  @Test
  void anUnhealthyPeerIsNotMeasured() throws Exception {
    try (RawServer peer =
            RawServer.start(
                (request, reply) ->
                    reply.send(200, "", "{\"OK\":false,\"Now\":\"" + Instant.now() + "\"}"));
        Member member = probing()) {
      member.transport().addPeer(TWO, PeerUrls.of(peer.url()));
      await().atMost(WAIT).until(() -> recording.probeFailures(TWO) >= 3);
      assertThat(probes()).isEmpty();
    }
  }

  @Test
  void aConnectionThatThePeerClosesIsReplaced() throws Exception {
    try (RawServer peer =
            RawServer.start(
                (request, reply) -> {
                  reply.send(200, "", "{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}");
                  reply.close();
                });
        Member one = probing()) {
      one.transport().addPeer(TWO, PeerUrls.of(peer.url()));
      await().atMost(WAIT).until(() -> probes().size() >= 4);
    }
  }

  @Test
  void withinHalfTheRoundTripThereIsNoDrift() {
    Duration second = Duration.ofSeconds(1);
    assertThat(Prober.isDrift(second, Duration.ZERO)).isFalse();
    assertThat(Prober.isDrift(second.plusMillis(1), Duration.ZERO)).isTrue();
    assertThat(Prober.isDrift(second.plusMillis(1), Duration.ofMillis(2))).isFalse();
    assertThat(Prober.isDrift(second.multipliedBy(3), second.multipliedBy(4))).isFalse();
    assertThat(Prober.isDrift(second.multipliedBy(-3), second.multipliedBy(4))).isFalse();
    assertThat(Prober.isDrift(second.multipliedBy(-3).minusMillis(1), second.multipliedBy(4)))
        .isTrue();
  }

  @Test
  void aWrongClockIsReportedOnce() throws Exception {
    try (RawServer peer =
            RawServer.start(
                (request, reply) -> {
                  String now =
                      Instant.now()
                          .minusSeconds(3600)
                          .atOffset(ZoneOffset.ofHoursMinutes(5, 30))
                          .toString();
                  reply.send(
                      request.path().equals("/raft/probing") ? 200 : 404,
                      "",
                      "{\"OK\":true,\"Now\":\"" + now + "\"}\n");
                });
        Member member = probing()) {
      member.transport().addPeer(TWO, PeerUrls.of(peer.url()));
      await().atMost(WAIT).until(() -> probes().size() >= 3);
      assertThat(probes().get(0).clockDifference())
          .isBetween(Duration.ofSeconds(-3605), Duration.ofSeconds(-3595));
      await().atMost(WAIT).until(() -> member.events(TransportEvent.ClockDrift.class).size() == 1);
      TransportEvent.ClockDrift drift = member.events(TransportEvent.ClockDrift.class).get(0);
      assertThat(drift.peer()).isEqualTo(TWO);
      assertThat(drift.difference())
          .isBetween(Duration.ofSeconds(-3605), Duration.ofSeconds(-3595));
      RawServer.Request request = peer.requests("/raft/probing").get(0);
      assertThat(request.line()).isEqualTo("GET /raft/probing HTTP/1.1");
      assertThat(request.body()).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void aBadResponseIsAFailureAndProbingContinues() throws Exception {
    AtomicReference<String> response = new AtomicReference<>("<html>");
    try (RawServer peer =
            RawServer.start(
                (request, reply) ->
                    reply.send(
                        request.path().equals("/raft/probing") && !response.get().equals("500")
                            ? 200
                            : 500,
                        "",
                        response.get()));
        Member member = probing()) {
      member.transport().addPeer(TWO, PeerUrls.of(peer.url()));
      for (String bad :
          List.of("<html>", "", "{\"OK\":true,\"Now\":\"x\"}", "500", "{".repeat(500_000))) {
        response.set(bad);
        long before = recording.probeFailures(TWO);
        await().atMost(WAIT).until(() -> recording.probeFailures(TWO) >= before + 2);
      }
      assertThat(probes()).isEmpty();
      response.set("{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}");
      await().atMost(WAIT).until(() -> !probes().isEmpty());
    }
  }

  /** Nothing else keeps the streams open while the subscribers of both members are paused. */
  @Test
  void aResponseShowsThatThePeerIsAlive() {
    RaftHttpConfig config = RaftHttpConfig.builder(MemberId.of(1), Member.CLUSTER).build();
    LoopResources loops = LoopResources.create("test-loop", 1, true);
    Connector connector = new Connector(config, new PeerHeaders(config, ""), loops);
    try (Member peer = Member.start(2)) {
      RemoteMember remote = new RemoteMember(config, TWO, peer.urls(), new EventBus());
      Prober prober = new Prober(remote, connector.newClients(remote.recorder()));
      long began = System.nanoTime();
      prober.start();
      await()
          .atMost(WAIT)
          .until(() -> !remote.isSilentFor(Duration.ofNanos(System.nanoTime() - began)));
      prober.stop();
    } finally {
      connector.close().block(WAIT);
      loops.dispose();
    }
  }
}
