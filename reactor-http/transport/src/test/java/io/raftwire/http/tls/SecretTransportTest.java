// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.Payloads;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.TransportRecorder;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Certificates;
import io.raftwire.http.testkit.TestPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/** Transports with the same, another or no secret, and what they log. */
@Tag("long")
class SecretTransportTest {

  private static final String PLAIN = "http://127.0.0.1:0";
  private static final String SECURE = "https://127.0.0.1:0";

  private final List<Side> sides = new ArrayList<>();
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftwire");
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          logged.add(event.getFormattedMessage());
        }
      };

  @TempDir private Path directory;

  private final class Side implements TransportRecorder {
    final Set<PeerUrl> refusedAt = ConcurrentHashMap.newKeySet();
    final AtomicInteger received = new AtomicInteger();
    final RaftHttpTransport transport;

    Side(Consumer<RaftHttpConfig.Builder> settings) {
      RaftHttpConfig.Builder config =
          RaftHttpConfig.builder(MemberId.of(sides.size() + 1), ClusterId.of(1))
              .drainTimeout(Duration.ZERO)
              .recorder(this);
      settings.accept(config);
      transport = RaftHttpTransport.create(config.build());
      sides.add(this);
      transport.inbound().subscribe(message -> received.incrementAndGet());
      transport.start().block();
    }

    @Override
    public PeerRecorder peer(MemberId local, MemberId remote) {
      return new PeerRecorder() {
        @Override
        public void authenticationFailed(PeerUrl url) {
          refusedAt.add(url);
        }
      };
    }

    @Override
    public PeerRecorder unknownPeers(MemberId local) {
      return new PeerRecorder() {};
    }

    PeerUrl url() {
      return transport.advertisedUrls().orElseThrow().urls().get(0);
    }

    void dial(Side other, PeerUrl url) {
      transport.addPeer(other.transport.id(), PeerUrls.of(url));
    }

    boolean reaches(Side other) {
      transport.offer(Payloads.urgent(other.transport.id(), ByteString.copyFromUtf8("hello")));
      return other.received.get() > 0;
    }

    boolean isConnectedTo(Side other) {
      return transport.peer(other.transport.id()).activeSince().isPresent();
    }
  }

  @BeforeEach
  void captureTheLog() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stop() throws IOException {
    logger.detachAppender(appender);
    Flux.fromIterable(sides).flatMap(side -> side.transport.stop()).blockLast();
    try (var files = Files.list(directory)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".secret")).toList()) {
        assertThat(String.join("\n", logged)).doesNotContain(Files.readString(file).strip());
      }
    }
  }

  @Test
  void oneSecretConnectsWhateverTheName() throws Exception {
    Path secret = secret("cluster");
    Side one = secured(secret);
    Side two = secured(secret);
    one.dial(two, new PeerUrl(true, "localhost", two.url().port()));
    two.dial(one, one.url());

    until(() -> one.reaches(two) && two.reaches(one));
    assertThat(one.refusedAt).isEmpty();
  }

  @Test
  void anotherSecretIsNamedOnBothSides() throws Exception {
    Side one = secured(secret("cluster"));
    Side two = secured(secret("other"));
    one.dial(two, two.url());

    assertRefused(one, two.url(), "the peer has another secret", "the same secret");
  }

  @Test
  void aSecretThatOnlyTheDiallerHasAddedIsNamedOnBothSides() throws Exception {
    Path old = secret("old");
    Path both = secret("new");
    Files.writeString(both, Files.readString(both) + Files.readString(old));
    Side one = secured(both);
    Side two = secured(old);
    one.dial(two, two.url());

    assertRefused(one, two.url(), "the same secret", "the peer has another secret");
  }

  @Test
  void aDiallerWithoutTheSecretIsNamedOnBothSides() throws Exception {
    Side one = plain();
    Side two = secured(secret("cluster"));
    one.dial(two, two.url());

    assertRefused(one, two.url(), "the same secret", "the same secret");
  }

  @Test
  void aPlainRequestToATlsPortIsNamedOnBothSides() throws Exception {
    Side one = plain();
    Side two = secured(secret("cluster"));
    PeerUrl url = new PeerUrl(false, "127.0.0.1", two.url().port());
    one.dial(two, url);

    assertRefused(one, url, "the peer has TLS, but the URL has none", "the client has none");
  }

  @Test
  void aListenerWithoutTheSecretIsNamedOnBothSides() throws Exception {
    Side one = secured(secret("cluster"));
    Side two = plain();
    PeerUrl url = new PeerUrl(true, "127.0.0.1", two.url().port());
    one.dial(two, url);

    assertRefused(one, url, "the peer has no TLS", "this port has no TLS");
  }

  @Test
  void mutualTlsDialsNoPlainUrl() throws Exception {
    AtomicInteger connections = new AtomicInteger();
    DisposableServer server =
        HttpServer.create()
            .host("127.0.0.1")
            .doOnChannelInit((observer, channel, address) -> connections.incrementAndGet())
            .bindNow();
    try {
      Side one = secured(secret("cluster"));
      PeerUrl url = new PeerUrl(false, "127.0.0.1", server.port());
      one.transport.addPeer(MemberId.of(9), PeerUrls.of(url));

      until(() -> one.refusedAt.contains(url));
      assertThat(connections).hasValue(0);
      assertThat(logged).anyMatch(line -> line.contains("not dialled, because the URL has no TLS"));
    } finally {
      server.disposeNow();
    }
  }

  @Test
  void mutualTlsServesNoPlainUrl() throws Exception {
    PeerTls tls = PeerTls.fromSecret(secret("cluster"));
    Side one = plain();
    Side two = new Side(config -> config.listenUrls(PeerUrls.of(PLAIN)).tls(tls));
    one.dial(two, two.url());

    until(() -> one.reaches(two) || !one.refusedAt.isEmpty());
    assertThat(two.received).hasValue(0);
  }

  /** The other side keeps trusting, so only the one that drops the secret can close a stream. */
  @Test
  void theStreamsOfADroppedSecretCloseInBothDirections() throws Exception {
    String old = Files.readString(secret("old"));
    String next = Files.readString(secret("new"));
    Path file = Files.writeString(directory.resolve("one"), next + old);
    Side one = secured(file);
    Side two = secured(Files.writeString(directory.resolve("two"), old + next));
    connect(one, two);

    Files.writeString(file, next);

    until(() -> !one.isConnectedTo(two) && !two.isConnectedTo(one));
  }

  @Test
  void theStreamsOfADroppedCaClose() throws Exception {
    Certificates authority = new Certificates(directory);
    TestPeer.Tls files = authority.issue(true);
    PeerTls tls = fromPem(files);
    PeerTls other = fromPem(authority.issue(true));
    Side one = new Side(config -> config.listenUrls(PeerUrls.of(SECURE)).tls(tls));
    Side two = new Side(config -> config.listenUrls(PeerUrls.of(SECURE)).tls(other));
    connect(one, two);

    Path otherCa = new Certificates(directory).issue(true).ca();
    Files.copy(otherCa, files.ca(), StandardCopyOption.REPLACE_EXISTING);
    tls.reload();

    until(() -> !one.isConnectedTo(two) && !two.isConnectedTo(one));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOptionForATrustedNetworkNeverOpensATlsPort(boolean hasOtherSecret) throws Exception {
    Path secret = secret("cluster");
    PeerTls tls = PeerTls.fromSecret(secret);
    Side two =
        new Side(
            config -> config.listenUrls(PeerUrls.of(SECURE)).tls(tls).allowUnauthenticated(true));
    Path both = secret("other");
    Files.writeString(both, Files.readString(both) + Files.readString(secret));
    Side one = hasOtherSecret ? secured(both) : plain();
    one.dial(two, two.url());

    until(() -> one.reaches(two) || !one.refusedAt.isEmpty());
    assertThat(two.received).hasValue(0);
  }

  private static PeerTls fromPem(TestPeer.Tls files) {
    return PeerTls.fromPem(files.certificate(), files.key()).trustedCa(files.ca()).build();
  }

  private static void connect(Side one, Side two) {
    one.dial(two, two.url());
    two.dial(one, one.url());
    until(() -> one.reaches(two) && two.reaches(one));
    until(() -> one.isConnectedTo(two) && two.isConnectedTo(one));
  }

  private void assertRefused(Side dialler, PeerUrl url, String byDialler, String byListener) {
    until(() -> dialler.refusedAt.contains(url));
    until(() -> hasLine("cannot authenticate with " + url, byDialler));
    until(() -> hasLine("2: the TLS handshake with", byListener));
  }

  private boolean hasLine(String start, String text) {
    return logged.stream().anyMatch(line -> line.startsWith(start) && line.contains(text));
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(1)).until(condition);
  }

  private Path secret(String name) throws IOException {
    Path file = directory.resolve(name + ".secret");
    SecretFile.create(file);
    return file;
  }

  private Side secured(Path secret) {
    PeerTls tls = PeerTls.fromSecret(secret);
    return new Side(config -> config.listenUrls(PeerUrls.of(SECURE)).tls(tls));
  }

  private Side plain() {
    return new Side(config -> config.listenUrls(PeerUrls.of(PLAIN)));
  }
}
