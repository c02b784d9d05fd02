// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static io.raftwire.http.tls.PemDirectory.ca;
import static io.raftwire.http.tls.PemDirectory.leaf;
import static io.raftwire.http.tls.PemDirectory.revocationList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.PeerUrls;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportEvent;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.http.testkit.Recording;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.TcpProxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** Whole transports over TLS. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class TlsTest {

  private static final Duration WAIT = Duration.ofSeconds(30);

  private static X509Bundle ca;
  private static X509Bundle member;
  private static X509Bundle elsewhere;

  @TempDir Path directory;

  @BeforeAll
  static void issue() throws Exception {
    ca = ca("CN=peer-ca");
    member = leaf().ecp256().buildIssuedBy(ca);
    elsewhere =
        new CertificateBuilder()
            .subject("CN=elsewhere")
            .addSanDnsName("elsewhere.example")
            .ecp256()
            .buildIssuedBy(ca);
  }

  // ---- traffic over TLS

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyChannelWorksOverTls(boolean mutual) throws Exception {
    byte[] bytes = new byte[3_000_000];
    new Random(1).nextBytes(bytes);
    Path body = Files.write(directory.resolve("body"), bytes);
    DirectorySnapshotStore store = DirectorySnapshotStore.open(directory.resolve("received"));
    PeerTls tls = files(member).tls().clientAuth(mutual).build();
    try (Member one = tls(1, tls, SnapshotStore.refusing());
        Member two = tls(2, tls, store)) {
      connect(one, two);
      one.transport().offer(Sample.append(1, 2, 1, 100_000));
      one.transport().offer(Sample.message(MessageType.MsgHeartbeat, 1, 2, 0));
      one.transport().sendSnapshot(Sample.snapshot(1, 2, 9)).block(WAIT);
      await().atMost(WAIT).until(() -> two.inbound().size() == 3);
      assertThat(two.inbound())
          .extracting(Message::getType)
          .containsExactlyInAnyOrder(
              MessageType.MsgApp, MessageType.MsgHeartbeat, MessageType.MsgSnap);

      one.transport().sendSnapshot(Sample.snapshot(1, 2, 10), body).block(WAIT);
      assertThat(Files.readAllBytes(store.file(10))).isEqualTo(bytes);
      one.transport()
          .sendSnapshot(
              Sample.snapshot(1, 2, 11),
              Flux.range(0, 30).map(i -> Unpooled.copiedBuffer(bytes, i * 100_000, 100_000)))
          .block(WAIT);
      assertThat(Files.readAllBytes(store.file(11))).isEqualTo(bytes);
    }
  }

  @Test
  @Tag("long")
  void aRecordThatTakesLongerThanTheStallTimeoutIsNoSilence() throws Exception {
    PeerTls tls = files(member).tls().build();
    Duration election = Member.MAX_DELAY.multipliedBy(2).dividedBy(3);
    try (Member one = tls(1, tls, SnapshotStore.refusing());
        Member two =
            Member.create(2, "https", config -> patient(config).tls(tls).electionTimeout(election))
                .takingAll()
                .started();
        TcpProxy proxy = new TcpProxy(one.port())) {
      // The pipeline is unreachable, so a message arrives only on a stream.
      one.transport().addPeer(two.id(), PeerUrls.of("https://127.0.0.1:1"));
      two.transport().addPeer(one.id(), PeerUrls.of(proxy.url().replace("http:", "https:")));
      Message heartbeat = Sample.message(MessageType.MsgHeartbeat, 1, 2, 0);
      await()
          .atMost(WAIT)
          .until(
              () -> {
                one.transport().offer(heartbeat);
                return !two.inbound().isEmpty();
              });

      // A record of 16 KiB takes eight seconds.
      proxy.trickle(100, Duration.ofMillis(50));
      Message large =
          heartbeat.toBuilder().setContext(ByteString.copyFrom(new byte[16_000])).build();
      one.transport().offer(large);

      await().atMost(WAIT).until(() -> two.inbound().contains(large));
    }
  }

  @Test
  void usesTheProviderUnderTest() {
    String expected = System.getProperty("raftwire.test.sslProvider", "JDK");
    assertThat(SslContext.defaultServerProvider()).isEqualTo(SslProvider.valueOf(expected));
  }

  @Test
  void suppliedContextsWork() throws Exception {
    PeerTls tls =
        PeerTls.of(
            SslContextBuilder.forServer(member.toKeyManagerFactory()).build(),
            SslContextBuilder.forClient().trustManager(ca.getCertificate()).build());
    try (Member one = tls(1, tls, SnapshotStore.refusing());
        Member two = tls(2, tls, SnapshotStore.refusing())) {
      connect(one, two);
    }
  }

  @Test
  void openStreamsStayWhenTheFilesChangeUntilTheirPeerIsRevoked() throws Exception {
    PemDirectory files = files(member).writeCrls(revocationList(ca));
    PeerTls tls =
        files
            .tls()
            .revocationLists(files.revocationLists())
            .checkInterval(Duration.ofMillis(20))
            .build();
    PeerTls unchanged = files(member).tls().build();
    Recording recording = new Recording();
    try (Member one =
            Member.create(1, "https", config -> patient(config).tls(unchanged).recorder(recording))
                .takingAll()
                .started();
        Member two =
            Member.create(2, "https", config -> patient(config).tls(tls).recorder(recording))
                .takingAll()
                .started()) {
      connect(one, two);
      // A peer is active from its first stream on.
      await()
          .atMost(WAIT)
          .until(
              () ->
                  recording.outgoingStreams(one.id()) >= 2
                      && recording.outgoingStreams(two.id()) >= 2);
      Optional<Instant> oneSince = one.transport().peer(two.id()).activeSince();
      Optional<Instant> twoSince = two.transport().peer(one.id()).activeSince();
      Object before = tls.current();
      files.writeCrls(revocationList(ca, elsewhere));
      await().atMost(WAIT).until(() -> tls.current() != before);
      one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 1));
      one.transport().offer(Sample.append(1, 2, 1, 100));
      await().atMost(WAIT).until(() -> two.inbound().size() == 2);
      assertThat(one.transport().peer(two.id()).activeSince()).isEqualTo(oneSince);
      assertThat(two.transport().peer(one.id()).activeSince()).isEqualTo(twoSince);

      files.writeCrls(revocationList(ca, member));
      await().atMost(WAIT).until(() -> !one.active(two) && !two.active(one));
    }
  }

  // ---- rejected peers

  @Test
  void aRejectedClientIsLogged() throws Exception {
    assertLogged(
        files(member).tls().allowedCommonNames("other").build(),
        files(member).tls().build(),
        "(expected: one of [other])");
  }

  @Test
  void aClientOfAnotherCaIsLoggedAsThat() throws Exception {
    PeerTls client = files(leaf().ecp256().buildIssuedBy(ca("CN=other-ca"))).tls().build();
    assertLogged(files(member).tls().build(), client, "is from another CA, CN=other-ca");

    // This context names its CAs to the client, which then withholds its certificate.
    SslContext given =
        SslContextBuilder.forServer(member.toKeyManagerFactory())
            .trustManager(ca.getCertificate())
            .clientAuth(ClientAuth.REQUIRE)
            .build();
    assertLogged(PeerTls.of(given, null), client, "no certificate, or has one from another CA");
  }

  private static void assertLogged(PeerTls server, PeerTls client, String cause) {
    Logger logger = (Logger) LoggerFactory.getLogger("io.raftwire.http");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    logger.addAppender(lines);
    try {
      refused(server, client);
      await()
          .atMost(WAIT)
          .untilAsserted(
              () ->
                  assertThat(lines.list)
                      .extracting(ILoggingEvent::getFormattedMessage)
                      .anySatisfy(
                          line ->
                              assertThat(line)
                                  .startsWith("2: the TLS handshake with /127.0.0.1:")
                                  .contains(cause)));
    } finally {
      logger.detachAppender(lines);
    }
  }

  @Test
  void aServerOfAnotherCaIsRefusedWithAClearCause() throws Exception {
    X509Bundle otherCa = ca("CN=other-ca");
    PeerTls untrusted = files(leaf().ecp256().buildIssuedBy(otherCa)).tls().build();
    LinkFailure failure = refused(untrusted, files(member).tls().build());
    assertThat(failure.detail()).contains("CN=member is from another CA, CN=other-ca");
    assertThat(failure.reason()).isEqualTo(Reason.CONNECT);
  }

  @Test
  void aHostNameMismatchIsRefusedUnlessVerificationIsOff() throws Exception {
    PeerTls server = files(elsewhere).tls().build();
    PeerTls client = files(member).tls().build();
    LinkFailure failure = refused(server, client);
    assertThat(failure.detail()).contains("127.0.0.1");
    assertThat(failure.reason()).isEqualTo(Reason.CONNECT);

    PeerTls unverified = client.withHostNameVerification(false);
    assertThat(unverified.verifiesHostName()).isFalse();
    try (Member one = tls(1, unverified, SnapshotStore.refusing());
        Member two = tls(2, server, SnapshotStore.refusing())) {
      one.transport().addRemote(two.id(), two.urls());
      one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 1));
      await().atMost(WAIT).until(() -> two.inbound().size() == 1);
    }
  }

  @Test
  void plainHttpAtATlsListenerIsRefused() throws Exception {
    try (Member one = Member.start(1);
        Member two = tls(2, files(member).tls().build(), SnapshotStore.refusing())) {
      one.transport().addRemote(two.id(), PeerUrls.of("http://127.0.0.1:" + two.port()));
      StepVerifier.create(
              one.transport()
                  .sendSnapshot(
                      Sample.snapshot(1, 2, 1), Flux.just(Unpooled.wrappedBuffer(new byte[10]))))
          .expectError(LinkException.class)
          .verify(WAIT);
      assertThat(two.inbound()).isEmpty();
    }
  }

  @Test
  void anHttpsListenerNeedsACertificate() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Member.create(1, "https", config -> config))
        .withMessageContaining("(expected: http, or TLS with a server certificate)");
  }

  // ---- deadlines

  @Test
  void anIncompleteHandshakeTimesOut() throws Exception {
    try (Member two = withLinkTimeout(Duration.ofMillis(300));
        RawClient silent = RawClient.connect(two.port());
        RawClient halfway = RawClient.connect(two.port())) {
      // The record header of a ClientHello that is never sent.
      halfway.write((byte) 22, (byte) 3, (byte) 1, (byte) 1, (byte) 0);
      assertThat(silent.patience(8_000).isClosed()).isTrue();
      assertThat(halfway.patience(8_000).isClosed()).isTrue();
    }
  }

  @Test
  @Tag("long")
  void anIdleClientTimesOutAfterTheHandshake() throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {ca.toTrustManager()}, null);
    // The link timeout also limits the handshake, which takes long in a cold JVM.
    try (Member two = withLinkTimeout(Member.MAX_DELAY);
        Socket plain = new Socket(InetAddress.getLoopbackAddress(), two.port());
        SSLSocket socket =
            (SSLSocket)
                context.getSocketFactory().createSocket(plain, "localhost", two.port(), true);
        RawClient client = RawClient.over(socket)) {
      socket.startHandshake();
      assertThat(client.patience(30_000).isClosed()).isTrue();
    }
  }

  @Test
  void aFloodOfKeyUpdatesClosesTheConnectionButRareOnesDoNot() throws Exception {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(null, new TrustManager[] {ca.toTrustManager()}, null);
    // OpenSSL has a limit of its own.
    PeerTls jdk =
        PeerTls.of(
            SslContextBuilder.forServer(member.toKeyManagerFactory())
                .sslProvider(SslProvider.JDK)
                .build(),
            SslContextBuilder.forClient().trustManager(ca.getCertificate()).build());
    try (Member two = tls(2, jdk, SnapshotStore.refusing());
        SSLSocket socket =
            (SSLSocket) context.getSocketFactory().createSocket("localhost", two.port());
        RawClient client = RawClient.over(socket)) {
      // Each further handshake of TLS 1.3 is a KeyUpdate that requests one in return.
      for (int i = 0; i < 40; i++) {
        socket.startHandshake();
        client.request("GET", "/raft/probing", Map.of("Host", "a"), new byte[0]);
        assertThat(client.response().status()).isEqualTo(200);
      }

      assertThatIOException()
          .isThrownBy(
              () -> {
                for (int i = 0; i < 100; i++) {
                  socket.startHandshake();
                }
                client.request("GET", "/raft/probing", Map.of("Host", "a"), new byte[0]).response();
              });
    }
  }

  // ---- helpers

  /** Returns the failure that the client reports. */
  private static LinkFailure refused(PeerTls server, PeerTls client) {
    try (Member one = Member.start(1, config -> patient(config).tls(client));
        Member two = tls(2, server, SnapshotStore.refusing())) {
      one.transport().addPeer(two.id(), two.urls());
      await()
          .atMost(WAIT)
          .until(
              () ->
                  one.events(TransportEvent.PeerInactive.class).stream()
                      .anyMatch(event -> event.peer().equals(two.id())));
      one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 1));
      await().atMost(WAIT).until(() -> !one.events(TransportEvent.MessagesDropped.class).isEmpty());
      assertThat(one.active(two)).isFalse();
      assertThat(two.inbound()).isEmpty();
      return one.events(TransportEvent.PeerInactive.class).get(0).cause();
    }
  }

  private static void connect(Member one, Member two) {
    one.addPeers(two);
    two.addPeers(one);
    await().atMost(WAIT).until(() -> one.active(two) && two.active(one));
  }

  private static Member tls(long id, PeerTls tls, SnapshotStore store) {
    return Member.create(id, "https", config -> patient(config).tls(tls).snapshotStore(store))
        .takingAll()
        .started();
  }

  /** The link timeout also limits the handshake, which takes long in a cold JVM. */
  private static RaftHttpConfig.Builder patient(RaftHttpConfig.Builder config) {
    return config.linkTimeout(Member.PATIENT_LINK_TIMEOUT);
  }

  private Member withLinkTimeout(Duration timeout) throws Exception {
    PeerTls tls = files(member).tls().clientAuth(false).build();
    return Member.create(2, "https", config -> config.tls(tls).linkTimeout(timeout)).started();
  }

  private PemDirectory files(X509Bundle leaf) throws Exception {
    return new PemDirectory(directory).identity(leaf).trust(ca);
  }
}
