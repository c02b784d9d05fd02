// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Certificates;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.RawHttp;
import io.raftwire.http.testkit.RawRequest;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.TestHost;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.http.testkit.TestPeer;
import io.raftwire.http.testkit.TestRecorder;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.raftpb.Message;
import io.raftwire.testkit.TcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A link is not harmed by a large message, another caller, or the application's work. */
@Timeout(60)
class LinkIsolationTest {

  private static final Duration LONG = Duration.ofMinutes(1);

  private static RaftwirePeer peer(long id) {
    return new RaftwirePeer(id, config -> config.linkTimeout(LONG));
  }

  private static RawRequest hostStream(MemberId from, TestHost to, String urls) {
    return RawRequest.stream("message", from, to.id)
        .path("/raftwire/groups/v2/stream/data")
        .header("X-Etcd-Cluster-ID", TestHost.HOSTS.toString())
        .header("X-PeerURLs", urls);
  }

  private static int status(int port, RawRequest request) {
    try (RawHttp client = RawHttp.connect(port)) {
      return client.send(request.toString()).head().status();
    }
  }

  // ---- sizes ------------------------------------------------------------------------------------

  @Test
  void aMessageThatIsTooLargeForItsHostIsRefusedAndLoggedOnce() {
    Logger logger = (Logger) LoggerFactory.getLogger("io.raftwire");
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.list = new CopyOnWriteArrayList<>();
    logged.start();
    logger.addAppender(logged);
    try (TestHost large = new TestHost(1, config -> config.maxMessageBytes(8_000_000));
        TestHost small = new TestHost(2, config -> config.maxMessageBytes(2_000_000))) {
      HostPeer peer = large.join(small);
      Collection<GroupMessage> received = small.receive();
      Message tooLarge = TestMessages.bulk(large.member, small.member, 0, 4_000_000);
      for (int i = 0; i < 3; i++) {
        assertThat(peer.offer(TestHost.of(1, tooLarge))).isEqualTo(SendOutcome.TOO_LARGE);
        // The largest message that fits, after another one that may share its frame.
        peer.offer(TestHost.of(2, TestMessages.bulk(large.member, small.member, i, 60_000)));
        peer.offer(TestHost.of(2, TestMessages.bulk(large.member, small.member, i, 1_999_950)));
      }

      Await.until("the other group's messages arrive", () -> received.size() == 6);
      assertThat(small.recorder.peer(large.id).closed).isEmpty();
      assertThat(logged.list)
          .filteredOn(event -> event.getLevel().toString().equals("WARN"))
          .map(ILoggingEvent::getFormattedMessage)
          .singleElement()
          .asString()
          .contains("2000000", "8000000");
    } finally {
      logger.detachAppender(logged);
    }
  }

  @Test
  void aMessageThatIsTooLargeForItsPeerIsRefused() {
    try (RaftwirePeer large = peer(1);
        RaftwirePeer small = new RaftwirePeer(2, config -> config.maxMessageBytes(1_000))) {
      large.start();
      small.start();
      RaftwirePeer.join(large, small);

      assertThat(large.offer(TestMessages.bulk(large.id(), small.id(), 0, 1_000)))
          .isEqualTo(SendOutcome.TOO_LARGE);
      assertThat(large.offer(TestMessages.bulk(large.id(), small.id(), 0, 900)))
          .isEqualTo(SendOutcome.QUEUED);
    }
  }

  // ---- displacement -----------------------------------------------------------------------------

  @Test
  void aCallerCannotDisplaceAPeerEvenWithWhatThatPeerReveals() {
    try (RaftwirePeer one = peer(1);
        RaftwirePeer two = peer(2);
        RaftwirePeer three = peer(3)) {
      one.start();
      two.start();
      three.start();
      RaftwirePeer.join(one, two);
      RawRequest request = RawRequest.stream("message", two.id(), one.id());
      assertThat(status(one.port(), request)).isEqualTo(409);
      assertThat(status(one.port(), request.header("X-Raftwire-Token", "guess"))).isEqualTo(409);

      // The token that the peer sends to another member is of no use.
      try (RawServer spy = new RawServer(head -> null)) {
        two.addPeer(three.id(), spy.url());
        Await.until("it is dialled", () -> !spy.heads().isEmpty());
        request.header("X-Raftwire-Token", spy.heads().get(0).field("X-Raftwire-Token"));
        assertThat(status(one.port(), request)).isEqualTo(409);
      }
      assertThat(one.records(two.id()).closed).isEmpty();
    }
  }

  @Test
  void aCallerCannotDisplaceAHost() {
    try (TestHost one = new TestHost(1);
        TestHost two = new TestHost(2)) {
      one.join(two);
      RawRequest request = hostStream(two.id, one, two.urls().toString());

      assertThat(status(one.url().port(), request)).isEqualTo(409);
      assertThat(status(one.url().port(), request.header("X-PeerURLs", null))).isEqualTo(409);
      assertThat(one.recorder.peer(two.id).closed).isEmpty();
    }
  }

  // ---- third parties ----------------------------------------------------------------------------

  @Test
  @Tag("long")
  void inventedHostsCauseFewDialsOfAThirdParty() {
    try (TestHost host = new TestHost(1);
        RawServer third = new RawServer(head -> null)) {
      long start = System.nanoTime();
      for (int id = 0x100; id < 0x140; id++) {
        assertThat(status(host.url().port(), hostStream(MemberId.of(id), host, third.url())))
            .isEqualTo(200);
      }
      Await.until("it is dialled", () -> !third.heads().isEmpty());
      Await.during(
          "the dials are limited",
          Duration.ofMillis(500),
          () -> third.heads().size() <= maxDials(start));
    }
  }

  @Test
  void responsesToAnInventedRemoteCauseFewDialsOfAThirdParty() {
    MemberId invented = MemberId.of(9);
    try (RaftwirePeer one = peer(1);
        RawServer third =
            new RawServer(
                head ->
                    (connection, request) ->
                        connection.send("HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n"))) {
      one.start();
      long start = System.nanoTime();
      status(
          one.port(),
          RawRequest.stream("message", invented, one.id()).header("X-PeerURLs", third.url()));
      for (int i = 0; i < 50; i++) {
        assertThat(one.send(TestMessages.numbered(one.id(), invented, i))).isTrue();
      }

      Await.until(
          "all are posted or dropped",
          () -> third.heads().size() + one.records(invented).dropped.get() >= 50);
      assertThat((long) third.heads().size()).isBetween(1L, maxDials(start));
    }
  }

  private static long maxDials(long startNanos) {
    return 8 + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
  }

  @Test
  @Tag("long")
  void aTransportWithTlsIgnoresAdvertisedPlainTextUrls(@TempDir Path directory) throws Exception {
    TestPeer.Tls files = new Certificates(directory).issue(true);
    PeerTls tls = PeerTls.fromPem(files.certificate(), files.key()).build();
    MemberId invented = MemberId.of(9);
    try (TestHost host = new TestHost(1, config -> config.tls(tls));
        RaftwirePeer one = new RaftwirePeer(1, config -> config.tls(tls))) {
      one.start();
      assertThat(status(host.url().port(), hostStream(invented, host, "http://127.0.0.1:1")))
          .isEqualTo(404);
      assertThat(status(host.url().port(), hostStream(invented, host, "https://127.0.0.1:1")))
          .isEqualTo(200);

      RawRequest request = RawRequest.stream("message", invented, one.id());
      Message response = TestMessages.numbered(one.id(), invented, 1);
      status(one.port(), request.header("X-PeerURLs", "http://127.0.0.1:1"));
      assertThat(one.offer(response)).isEqualTo(SendOutcome.UNKNOWN_PEER);
      status(one.port(), request.header("X-PeerURLs", "https://127.0.0.1:1"));
      assertThat(one.offer(response)).isEqualTo(SendOutcome.QUEUED);
    }
  }

  // ---- slow peers -------------------------------------------------------------------------------

  @Test
  @Tag("long")
  void aPeerThatRespondsSlowlyAndSendsRareHeartbeatsKeepsItsStream() {
    CountDownLatch finished = new CountDownLatch(1);
    try (RaftwirePeer one =
            new RaftwirePeer(
                1, config -> config.linkTimeout(LONG).electionTimeout(Duration.ofMillis(50)));
        RawServer etcd =
            RawServer.streams(
                "message",
                (connection, request) -> {
                  Thread.sleep(1_200);
                  connection.send(RawServer.accepted());
                  finished.await();
                })) {
      one.addPeer(MemberId.of(2), etcd.url());
      one.start();
      TestRecorder.PeerRecords records = one.records(2);

      Await.until("it opens", () -> records.opened(PeerChannel.MESSAGE, Direction.RECEIVE) == 1);
      Await.during("it stays open", Duration.ofSeconds(1), records.closed::isEmpty);
    } finally {
      finished.countDown();
    }
  }

  @Test
  @Tag("long")
  void aWriterAdoptsItsReadersTimeoutAndAHalfOpenStreamIsReplaced() {
    try (TestHost patient = new TestHost(1);
        TestHost eager = new TestHost(2, config -> config.electionTimeout(Member.MAX_DELAY));
        TcpProxy proxy = new TcpProxy(patient.url().port())) {
      TestHost.awaitConnected(eager.transport.addPeer(patient.id, PeerUrls.of(proxy.url())));
      TestRecorder.PeerRecords records = patient.recorder.peer(eager.id);

      proxy.swallow("stream/data");

      Await.until(
          "it is replaced",
          Duration.ofSeconds(40),
          () -> records.closedFor(PeerChannel.MSGAPP, Direction.SEND).contains(Reason.REPLACED));
      assertThat(records.closedFor(PeerChannel.MESSAGE, Direction.SEND)).isEmpty();
    }
  }

  // ---- threads ----------------------------------------------------------------------------------

  @Test
  void linksNeedNoGlobalSchedulerAndTheirThreadTerminates() {
    try (TestHost one = new TestHost(0x31);
        TestHost two = new TestHost(0x32);
        TcpProxy proxy = new TcpProxy(two.url().port())) {
      // The timers of Schedulers.parallel() no longer fire.
      VirtualTimeScheduler.getOrSet();
      try {
        HostPeer peer = one.transport.addPeer(two.id, PeerUrls.of(proxy.url()));
        Collection<GroupMessage> received = two.receive();
        // A publisher yields after 2,048 messages.
        CompletableFuture<Void> sent =
            peer.send(
                    Flux.range(0, 5000)
                        .map(i -> TestHost.of(i, TestMessages.numbered(one.member, two.member, i))))
                .toFuture();
        Await.until("all arrive", () -> sent.isDone() && received.size() == 5000);
        proxy.closeConnections();

        Await.until(
            "it reconnects",
            () -> one.recorder.peer(two.id).opened(PeerChannel.MSGAPP, Direction.RECEIVE) > 1);
        assertThat(hasThread("raftwire-d1-link")).isTrue();
      } finally {
        VirtualTimeScheduler.reset();
      }
    }
    Await.until("it terminates", () -> !hasThread("raftwire-d1-link"));
  }

  private static boolean hasThread(String prefix) {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().startsWith(prefix));
  }
}
