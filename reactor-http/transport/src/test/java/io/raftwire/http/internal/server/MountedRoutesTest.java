// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static io.raftwire.http.testkit.Member.CLUSTER;
import static io.raftwire.http.testkit.Member.PATIENT_LINK_TIMEOUT;
import static io.raftwire.http.testkit.Member.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Recording;
import io.raftwire.http.testkit.Sample;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.Http2SslContextSpec;
import reactor.netty.http.HttpProtocol;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.logging.AccessLog;
import reactor.netty.http.server.logging.AccessLogArgProvider;
import reactor.netty.resources.LoopResources;
import reactor.test.StepVerifier;

/** The peer endpoints on an application's server, with the settings that such servers have. */
@Timeout(60)
class MountedRoutesTest {

  private static SslContext alpn;
  private static PeerTls tls;

  private final LoopResources loops = LoopResources.create("application", 1, true);
  private final List<Application> applications = new ArrayList<>();

  @BeforeAll
  static void issueCertificate() throws Exception {
    X509Bundle member =
        new CertificateBuilder()
            .subject("CN=member")
            .addSanIpAddress("127.0.0.1")
            .setIsCertificateAuthority(true)
            .ecp256()
            .buildSelfSigned();
    alpn =
        Http2SslContextSpec.forServer(member.toKeyManagerFactory())
            .configure(
                ssl -> ssl.trustManager(member.getCertificate()).clientAuth(ClientAuth.REQUIRE))
            .sslContext();
    SslContext client =
        SslContextBuilder.forClient()
            .keyManager(member.toKeyManagerFactory())
            .trustManager(member.getCertificate())
            .build();
    tls = PeerTls.of(alpn, client);
  }

  @AfterEach
  void stop() {
    for (Application application : applications) {
      application.transport.stop().block(WAIT);
      application.server.dispose();
    }
    loops.disposeLater(Duration.ZERO, WAIT).block(WAIT);
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(
      strings = {"h2c", "alpn", "gzip", "log", "nio", "h2c gzip log", "alpn gzip-large log nio"})
  void carriesPostsStreamsAndSnapshots(String settings) {
    Application one = new Application(1, settings);
    Application two = new Application(2, settings);

    // The first member has no stream to write until the second one dials it.
    one.addPeer(two);
    Message posted = Sample.message(MessageType.MsgHeartbeat, 1, 2, 0);
    one.transport.offer(posted);
    two.expect(List.of(posted));

    connect(one, two);
    List<Message> appends =
        Flux.range(0, 50)
            .map(i -> Sample.append(1, 2, i, 10_000).toBuilder().setCommit(i).build())
            .collectList()
            .block();
    one.transport.peer(MemberId.of(2)).send(Flux.fromIterable(appends)).subscribe();
    two.expect(appends);
    await().atMost(WAIT).until(() -> one.recording.sent(PeerChannel.MSGAPP) == appends.size());

    Message snapshot = Sample.snapshot(1, 2, 100);
    var sent =
        one.transport
            .sendSnapshot(snapshot, Mono.just(Unpooled.wrappedBuffer(new byte[200_000])))
            .toFuture();
    two.expect(List.of(snapshot));
    assertThat(sent).succeedsWithin(WAIT);
    assertThat(two.snapshotBytes).hasValue(200_000);
    if (settings.contains("log")) {
      await().atMost(WAIT).until(() -> two.logged.contains("/raft"));
    }
  }

  /** Go's HTTP client offers gzip in each request, and decodes what the response declares. */
  @ParameterizedTest
  @ValueSource(strings = {"gzip", "gzip-large", "h2c gzip log", "alpn gzip-large"})
  void aStreamDeclaresNoContentEncoding(String settings) {
    Application one = new Application(1, settings);
    one.transport.addPeer(MemberId.of(2), PeerUrls.of("https://127.0.0.1:1"));
    HttpClient go =
        one.client()
            .headers(
                headers ->
                    headers
                        .set("Accept-Encoding", "gzip")
                        .set("X-Etcd-Cluster-ID", CLUSTER.toString())
                        .set("X-Server-Version", "3.6.0")
                        .set("X-Min-Cluster-Version", "3.0.0")
                        .set("X-Raft-To", "1"));

    assertThat(statusAndEncoding(go, "/raft/stream/message/2")).isEqualTo("200 identity");
    assertThat(statusAndEncoding(go, "/page")).isEqualTo("200 gzip");
  }

  @Test
  void http2ReachesOnlyTheApplication() {
    HttpClient http2 = new Application(1, "h2c").client().protocol(HttpProtocol.H2C);

    assertThat(statusAndEncoding(http2, "/page")).startsWith("200");
    assertThat(statusAndEncoding(http2, "/raft/probing")).startsWith("505");
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"log", "h2c", "alpn"})
  void aGracefulShutdownWaitsForTheStreamsUnlessTheTransportHasStopped(String settings) {
    Application one = new Application(1, settings);
    Application two = new Application(2, settings);
    connect(one, two);

    assertThatIllegalStateException()
        .isThrownBy(() -> two.server.disposeNow(Duration.ofMillis(100)));

    one.transport.stop().block(WAIT);
    one.server.disposeNow(WAIT);
  }

  private static String statusAndEncoding(HttpClient client, String path) {
    return client
        .get()
        .uri(path)
        .response((response, body) -> Mono.just(response))
        .map(
            response ->
                response.status().code()
                    + " "
                    + response.responseHeaders().get("Content-Encoding", "identity"))
        .blockFirst(WAIT);
  }

  private static void connect(Application one, Application two) {
    one.addPeer(two);
    two.addPeer(one);
    await().atMost(WAIT).until(() -> one.hasStreamsTo(two) && two.hasStreamsTo(one));
  }

  /** A server with a page of its own, and a transport without a listener. */
  private final class Application {
    final Recording recording = new Recording();
    final AtomicLong snapshotBytes = new AtomicLong();
    final Set<String> logged = ConcurrentHashMap.newKeySet();
    final RaftHttpTransport transport;
    final DisposableServer server;
    final PeerUrls urls;

    Application(long id, String settings) {
      boolean secure = settings.contains("alpn");
      RaftHttpConfig.Builder config =
          RaftHttpConfig.builder(MemberId.of(id), CLUSTER)
              .linkTimeout(PATIENT_LINK_TIMEOUT)
              .recorder(recording)
              .snapshotStore((message, body) -> body.map(this::store).last());
      transport = RaftHttpTransport.create((secure ? config.tls(tls) : config).build());
      transport.start().block(WAIT);

      HttpServer http =
          HttpServer.create()
              .host("127.0.0.1")
              .runOn(loops)
              // With a channel group, disposeNow waits for the active requests.
              .channelGroup(new DefaultChannelGroup(GlobalEventExecutor.INSTANCE));
      for (String setting : settings.split(" ", -1)) {
        http = configure(http, setting);
      }
      server =
          http.route(
                  routes -> {
                    transport.routes().accept(routes);
                    routes.get("/page", (in, out) -> out.sendString(Mono.just("x".repeat(4096))));
                  })
              .bindNow();
      urls = PeerUrls.of((secure ? "https" : "http") + "://127.0.0.1:" + server.port());
      applications.add(this);
    }

    private HttpServer configure(HttpServer http, String setting) {
      return switch (setting) {
        case "h2c" -> http.protocol(HttpProtocol.HTTP11, HttpProtocol.H2C);
        case "alpn" ->
            http.protocol(HttpProtocol.HTTP11, HttpProtocol.H2).secure(ssl -> ssl.sslContext(alpn));
        case "gzip" -> http.compress(true);
        case "gzip-large" -> http.compress(2048);
        case "log" -> http.accessLog(true, this::log);
        case "nio" -> http.runOn(loops, false);
        default -> throw new IllegalArgumentException(setting);
      };
    }

    private long store(ByteBuf part) {
      long total = snapshotBytes.addAndGet(part.readableBytes());
      part.release();
      return total;
    }

    private AccessLog log(AccessLogArgProvider request) {
      logged.add(String.valueOf(request.uri()));
      return AccessLog.create("{}", request.uri());
    }

    HttpClient client() {
      return RaftHttpTransport.peerClients(HttpClient.newConnection().runOn(loops), tls)
          .apply(urls.urls().get(0));
    }

    void addPeer(Application other) {
      transport.addPeer(other.transport.id(), other.urls);
    }

    boolean hasStreamsTo(Application other) {
      return recording.outgoingStreams(other.transport.id()) >= 2;
    }

    void expect(List<Message> messages) {
      StepVerifier.create(transport.inbound().take(messages.size()))
          .expectNextSequence(messages)
          .expectComplete()
          .verify(WAIT);
    }
  }
}
