// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.TransportEvent;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Certificates;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.RawHttp;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.TestHost;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.http.testkit.TestPeer;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.multiplex.GroupMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** A host against hand-written handshakes and frames. */
@Timeout(60)
class MultiplexHostileTest {

  private static final String PREFIX = "/raftwire/groups/v2/";
  private static final String LINK_HEARTBEAT = "0000000000000000";

  // Group 7 and cluster c1, and a record with a heartbeat whose commit index is 6.
  private static final String ADDRESS = "07 00000000000000c1";
  private static final String HEARTBEAT = ADDRESS + " 0a 0808 1001 1802 2005 4006";

  private final TestHost host = new TestHost(1);
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftwire");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final CompletableFuture<RawHttp> control = new CompletableFuture<>();
  private final CompletableFuture<RawHttp> data = new CompletableFuture<>();
  private final CountDownLatch finished = new CountDownLatch(1);
  private final RawServer other = new RawServer(head -> this::serve);

  @BeforeEach
  void captureLog() {
    logged.list = new CopyOnWriteArrayList<>();
    logged.start();
    logger.addAppender(logged);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(logged);
    finished.countDown();
    other.close();
    host.close();
  }

  private void serve(RawHttp connection, RawHttp.Head head) throws InterruptedException {
    connection.send(RawServer.accepted(TestHost.HOSTS)).sendChunk(hex(LINK_HEARTBEAT));
    (head.path().endsWith("control") ? control : data).complete(connection);
    finished.await();
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  private static byte[] frame(String records) {
    return hex(HexFormat.of().toHexDigits((long) hex(records).length) + records);
  }

  private RawHttp request(String method, String path, String header, String value) {
    Map<String, String> headers = new HashMap<>();
    headers.put("Host", "x");
    headers.put("X-Server-From", "a2");
    headers.put("X-Raft-To", "a1");
    headers.put("X-Server-Version", "3.7.0");
    headers.put("X-Etcd-Cluster-ID", TestHost.HOSTS.toString());
    headers.put("X-PeerURLs", other.url());
    headers.compute(header, (name, old) -> value);
    StringBuilder head = new StringBuilder(method + " " + path + " HTTP/1.1\r\n");
    headers.forEach((name, text) -> head.append(name + ": " + text + "\r\n"));
    return RawHttp.connect(host.url().port()).send(head + "\r\n");
  }

  private RawHttp stream(String kind) {
    RawHttp stream = request("GET", PREFIX + "stream/" + kind, "Host", "x");
    assertThat(stream.head().first()).startsWith("HTTP/1.1 200");
    assertThat(stream.chunk()).isEqualTo(hex(LINK_HEARTBEAT));
    return stream;
  }

  private List<String> warnings() {
    return logged.list.stream()
        .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  @Test
  void onlyHostsWithDifferentClusterNamesRefuseEachOther() {
    try (TestHost named = new TestHost(3, 64 << 20, "zürich\n", config -> {});
        TestHost same = new TestHost(4, 64 << 20, "zürich\n", config -> {});
        TestHost unnamed = new TestHost(5);
        TestHost foreign = new TestHost(6, 64 << 20, "bern", config -> {})) {
      for (TestHost accepted : List.of(same, unnamed)) {
        named.add(accepted);
        Await.until(
            "they connect",
            () -> named.transport.findPeer(accepted.id).orElseThrow().isConnected());
      }

      foreign.add(named);

      Await.until(
          "it is refused",
          () ->
              foreign.events.stream()
                  .anyMatch(
                      event ->
                          event instanceof TransportEvent.PeerInactive inactive
                              && inactive.cause().detail().contains("clusterName at this URL")));
      assertThat(named.transport.findPeer(foreign.id)).isEmpty();
    }
  }

  @Test
  void aHostThatAdvertisesAWrongUrlLogsThatItIsNotDialled() {
    PeerUrls wrong = PeerUrls.of(RaftwirePeer.NOWHERE);
    try (TestHost hidden =
            new TestHost(
                3, config -> config.advertisedUrls(wrong).linkTimeout(Duration.ofSeconds(1)));
        TestHost seed = new TestHost(4, config -> config.linkTimeout(Duration.ofSeconds(1)))) {
      hidden.add(seed);

      String warning =
          "a3: host a4 is reachable, but does not connect to this host (expected: that it can reach"
              + " "
              + wrong
              + ")";
      Await.until("it warns", () -> warnings().contains(warning));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "POST, stream/control, Host, x, 405",
    "GET, stream/control, X-Etcd-Cluster-ID, 1, 412",
    "GET, stream/control, X-Server-Version, 2.0.0, 412",
    "GET, stream/control, X-Raft-To, a3, 412",
    "GET, stream/control, X-Server-From, , 400",
    "GET, stream/control, X-Server-From, 0, 400",
    "GET, stream/control, X-Server-From, a1, 400",
    "GET, stream/data, X-PeerURLs, ftp://x, 400",
    "GET, stream/data, X-PeerURLs, , 404",
    "GET, stream/data, Host, , 400",
    "GET, stream/other, Host, x, 404",
    "GET, host, Host, x, 404",
    "POST, snapshot/7/c1, X-Etcd-Cluster-ID, 1, 412",
    "POST, snapshot/7/c1, X-Raft-To, a3, 412",
    "POST, snapshot/7/c1, X-Server-From, , 400",
    "POST, snapshot/7/11111111111111111, Host, x, 404",
    "POST, snapshot/7/c1, Content-Length, 0, 400",
    "POST, /raft, Host, x, 404"
  })
  void aBadRequestIsRefusedAndAddsNoHost(
      String method, String path, String header, String value, int status) {

    try (RawHttp client =
        request(method, path.startsWith("/") ? path : PREFIX + path, header, value)) {
      assertThat(client.head().first()).startsWith("HTTP/1.1 " + status);
    }
    assertThat(other.heads()).isEmpty();
    assertThat(host.transport.findPeer(MemberId.of(0xa2))).isEmpty();
  }

  @Test
  void aLaterVersionOfTheProtocolIsRefused() {
    try (RawHttp client = request("GET", "/raftwire/groups/v22/host", "Host", "x")) {
      RawHttp.Head head = client.head();
      assertThat(head.first()).startsWith("HTTP/1.1 404");
      assertThat(client.body(head)).contains("protocol version 22 (expected: 2)");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "7fffffffffffffff, frame length",
    "ffffffffffffffff, frame length",
    "0000000000000003 020700, truncated",
    "000000000000000e " + ADDRESS + " ffffffff07, truncated"
  })
  void aMalformedFrameClosesItsConnectionWithOneLogLine(String bytes, String text)
      throws Exception {
    try (RawHttp controlIn = stream("control");
        RawHttp dataIn = stream("data")) {
      Await.until("the link is up", () -> host.recorder.peer(0xa2).connected());

      assertThat(control.get().sendChunk(hex(bytes)).closedWithin(10_000)).isTrue();

      Await.until(
          "it is dialled again",
          () -> host.recorder.peer(0xa2).opened(PeerChannel.MESSAGE, Direction.RECEIVE) == 2);
      assertThat(warnings()).singleElement().asString().contains(text);
      assertThat(controlIn.closedWithin(1)).isFalse();
      assertThat(dataIn.closedWithin(1)).isFalse();
    }
  }

  @Test
  void aBadRecordOfOneGroupIsDroppedAndTheFrameContinues() throws Exception {
    Collection<GroupMessage> received = host.receive();
    try (RawHttp controlIn = stream("control")) {
      control
          .get()
          .sendChunk(
              frame(
                  String.join(
                      " ",
                      ADDRESS + " 02 ffff", // not protobuf
                      ADDRESS + " 06 0800 1001 1802", // MsgHup
                      ADDRESS + " 06 0807 1001 1802", // MsgSnap
                      HEARTBEAT)));

      Await.until("the last one arrives", () -> !received.isEmpty());
      assertThat(received)
          .singleElement()
          .satisfies(record -> assertThat(record.message().getCommit()).isEqualTo(6));
      assertThat(host.recorder.peer(0xa2).closed).isEmpty();
      assertThat(controlIn.closedWithin(1)).isFalse();
      assertThat(warnings()).hasSize(3).allMatch(line -> line.contains("group 7 from host a2"));
    }
  }

  @Test
  @Tag("long")
  void aHostThatWasNeverAddedLosesAStreamThatItDoesNotRead() {
    try (TestHost one =
            new TestHost(3, 4 << 20, config -> config.linkTimeout(Duration.ofSeconds(1)));
        TestHost unknown = new TestHost(4)) {
      unknown.add(one);
      Await.until("it has connected", () -> one.transport.findPeer(unknown.id).isPresent());
      GroupMessage large =
          TestHost.of(7, TestMessages.bulk(one.member, unknown.member, 0, 100_000));
      Disposable flood =
          one.transport
              .findPeer(unknown.id)
              .orElseThrow()
              .send(Mono.just(large).repeat())
              .subscribe(done -> {}, stopped -> {});

      Await.until(
          "it is closed",
          () ->
              one.recorder
                  .peer(unknown.id)
                  .closedFor(PeerChannel.MESSAGE, Direction.SEND)
                  .contains(Reason.WRITE_STALLED));
      flood.dispose();
    }
  }

  @Test
  void tinyMessagesCountWithTheirParsedSize() throws Exception {
    try (RawHttp controlIn = stream("control")) {
      // 48 KB on the wire, and most of a megabyte of heap.
      byte[] tiny = frame((ADDRESS + " 02 0809").repeat(4000));
      AtomicLong read =
          host.recorder
              .peer(0xa2)
              .received
              .computeIfAbsent(PeerChannel.MESSAGE, channel -> new AtomicLong());
      control.get().sendChunk(tiny);
      Await.until("the first frame is read", () -> read.get() == 4000);

      control.get().sendChunk(frame(HEARTBEAT));
      Await.during("the next one is not", Duration.ofMillis(200), () -> read.get() == 4000);

      Collection<GroupMessage> received = host.receive();
      Await.until("all arrive", () -> received.size() == 4001);
      assertThat(controlIn.closedWithin(1)).isFalse();
    }
  }

  @Test
  @Tag("long")
  void onlyAHostWithAnAllowedCertificateIsConnected(@TempDir Path directory) throws Exception {
    TestPeer.Tls files = new Certificates(directory).issue(true);
    TestPeer.Tls foreign = new Certificates(directory).issue(true);
    try (TestHost server = secure(4, files, files, "member");
        TestHost allowed = secure(5, files, files, "member");
        TestHost otherName = secure(6, files, files, "other");
        TestHost otherCa = secure(7, foreign, files, "member")) {
      server.join(allowed);
      assertThat(ping(allowed, server).block(TestHost.BOUND)).isEmpty();
      allowed.add(otherName);
      otherCa.add(server);
      host.add(server);
      for (Mono<ByteString> refused :
          List.of(ping(allowed, otherName), ping(otherCa, server), ping(host, server))) {
        assertThatThrownBy(() -> refused.block(TestHost.BOUND))
            .isInstanceOf(RaftwireException.class);
      }
      Await.until(
          "the dials fail",
          () ->
              allowed.hasEvent(TransportEvent.PeerInactive.class, otherName.id)
                  && otherCa.hasEvent(TransportEvent.PeerInactive.class, server.id));
      assertThat(server.recorder.peer(otherCa.id).opened).isEmpty();
      assertThat(otherName.recorder.peer(allowed.id).opened).isEmpty();
    }
  }

  private static TestHost secure(long member, TestPeer.Tls own, TestPeer.Tls trusted, String name) {
    PeerTls tls =
        PeerTls.fromPem(own.certificate(), own.key())
            .trustedCa(trusted.ca())
            .clientAuth(true)
            .allowedCommonNames(name)
            .build();
    return new TestHost(
        member, config -> config.tls(tls).listenUrls(PeerUrls.of("https://127.0.0.1:0")));
  }

  private static Mono<ByteString> ping(TestHost from, TestHost to) {
    return from.transport.request(to.url(), ByteString.EMPTY).single();
  }

  @Test
  void aSecondHostWithTheSameIdCannotTakeOverTheLink() {
    try (TestHost real = new TestHost(3);
        TestHost duplicate = new TestHost(3)) {
      host.join(real);

      duplicate.add(host);

      Await.until(
          "it is refused",
          () -> warnings().stream().anyMatch(line -> line.contains("id: a3 is in use")));
      assertThat(host.recorder.peer(real.id).closed).isEmpty();
    }
  }

  @Test
  void aSecondHostIsAlsoRefusedIfTheFirstHasAdvertisedNoUrls() {
    try (TestHost real = new TestHost(3);
        TestHost duplicate = new TestHost(3)) {
      // It has no peer, so it dials only in return.
      TestHost.awaitConnected(host.add(real));

      duplicate.add(host);

      Await.until(
          "it is refused",
          () -> warnings().stream().anyMatch(line -> line.contains("id: a3 is in use")));
      assertThat(host.recorder.peer(real.id).closed).isEmpty();
    }
  }

  @Test
  void aHostThatWasReachedAtItsSecondUrlKeepsItsStreamsWhenItDials() throws Exception {
    String advertised = RaftwirePeer.NOWHERE + "," + other.url();
    Collection<GroupMessage> received = host.receive();
    host.transport.addPeer(MemberId.of(0xa2), PeerUrls.of(RaftwirePeer.NOWHERE));
    try (RawHttp first = request("GET", PREFIX + "stream/control", "X-PeerURLs", advertised)) {
      assertThat(first.head().first()).startsWith("HTTP/1.1 200");
      control.get().sendChunk(frame(HEARTBEAT));
      Await.until("the second URL is in use", () -> received.size() == 1);

      try (RawHttp second = request("GET", PREFIX + "stream/data", "X-PeerURLs", advertised)) {
        assertThat(second.head().first()).startsWith("HTTP/1.1 200");
        control.get().sendChunk(frame(HEARTBEAT));

        Await.until("the stream is still read", () -> received.size() == 2);
      }
    }
  }

  @Test
  void bytesAfterTheRequestCloseTheStream() {
    try (RawHttp stream = stream("data")) {
      assertThat(stream.send("x").closedWithin(10_000)).isTrue();
    }
  }

  @Test
  void aSilentStreamIsClosed() throws Exception {
    try (TestHost impatient =
            new TestHost(3, config -> config.linkTimeout(Duration.ofMillis(300)));
        RawServer silent = new RawServer(head -> this::serve)) {
      impatient.transport.addPeer(MemberId.of(0xa2), PeerUrls.of(silent.url()));

      assertThat(control.get().closedWithin(10_000)).isTrue();

      Await.until(
          "it is recorded",
          () ->
              impatient
                  .recorder
                  .peer(0xa2)
                  .closedFor(PeerChannel.MESSAGE, Direction.RECEIVE)
                  .contains(Reason.READ_IDLE));
    }
  }

  @Test
  void aHostOfAnotherClusterIsReportedAndLoggedOnce() {
    try (RawServer refusing =
        new RawServer(
            head ->
                (connection, request) ->
                    connection.send(RawServer.refusal(412, "cluster ID mismatch")))) {
      MemberId id = MemberId.of(0xa2);
      host.transport.addPeer(id, PeerUrls.of(refusing.url()));

      Await.until(
          "it is reported",
          () ->
              host.hasEvent(TransportEvent.ClusterIdMismatch.class, id)
                  && refusing.heads().size() > 2
                  && !warnings().isEmpty());
      assertThat(warnings()).singleElement().asString().contains(RaftwirePeer.CLUSTER.toString());
    }
  }
}
