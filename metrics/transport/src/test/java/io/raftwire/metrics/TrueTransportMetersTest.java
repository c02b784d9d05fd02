// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static io.raftwire.metrics.Readings.WAIT;
import static io.raftwire.metrics.Readings.eventually;
import static io.raftwire.metrics.Readings.secondsSince;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.ClusterId;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRoutes;

/**
 * Compares the meters of real transports, in both naming schemes, with what the test has sent,
 * counted and timed. {@code SocketBytesInteropTest} also compares the wire bytes with the kernel's
 * counters.
 */
class TrueTransportMetersTest {

  private static final int BODY_BYTES = 1 << 20;
  private static final String[] HEADERS = {
    "X-Etcd-Cluster-ID", "1", "X-Server-Version", "3.4.0", "X-Min-Cluster-Version", "3.0.0"
  };

  private final List<String> urls = Stream.generate(Ports::freeUrl).limit(3).toList();
  private final Readings one = new Readings();
  private final Readings two = new Readings();
  private final List<RaftTransport> transports = new ArrayList<>();
  private final Disposable.Composite others = Disposables.composite();
  private final long began = System.nanoTime();

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    others.dispose();
    Flux.fromIterable(transports).flatMap(RaftTransport::stop).blockLast(WAIT);
  }

  @Test
  void messagesAndStreams() throws IOException {
    RaftHttpTransport sender = start(1, one, urls.get(1), config -> config.compression(true));
    RaftHttpTransport receiver = start(2, two, urls.get(0), config -> config.compression(true));
    eventually(() -> one.of("raftwire.opened.streams").isEqualTo(4));
    eventually(() -> two.of("raftwire.opened.streams").isEqualTo(4));
    long connected = System.nanoTime();
    eventually(() -> one.of("raftwire.peer.active").isOne());
    eventually(() -> one.of("etcd_network_active_peers").isOne());

    List<Message> appends = appends(10);
    List<Message> received = new CopyOnWriteArrayList<>();
    BaseSubscriber<Message> subscriber =
        new BaseSubscriber<>() {
          @Override
          protected void hookOnSubscribe(Subscription subscription) {}
        };
    receiver.inbound().doOnNext(received::add).subscribe(subscriber);
    appends.forEach(sender::offer);
    eventually(() -> two.of("raftwire.inbound.stalled").isOne());
    long stalled = System.nanoTime();
    eventually(() -> one.of("raftwire.sent.messages").isEqualTo(10));
    double stall = secondsSince(stalled);
    subscriber.requestUnbounded();
    eventually(
        () -> {
          assertThat(received).isEqualTo(appends);
          one.of("raftwire.sent.bytes", "class", "append").isEqualTo(size(appends));
          one.of("etcd_network_peer_sent_bytes_total", "To", "2").isEqualTo(size(appends));
          two.of("raftwire.received.messages").isEqualTo(10);
          two.of("raftwire.received.bytes", "class", "append").isEqualTo(size(appends));
          two.of("etcd_network_peer_received_bytes_total", "From", "1").isEqualTo(size(appends));
          two.of("raftwire.inbound.stalled").isZero();
          two.of("raftwire.inbound.stalls").isOne();
        });
    two.secondsOf("raftwire.inbound.stalls").isBetween(stall, secondsSince(connected));
    double wire = one.value("raftwire.sent.wire.bytes", "channel", "msgapp");
    one.of("raftwire.compression.saved.bytes").isCloseTo(size(appends) - wire, withinPercentage(2));
    double age = secondsSince(connected);
    one.of("raftwire.stream.age").isBetween(4 * age, 4 * secondsSince(began));

    // This is a heartbeat from member 2 to member 9, in protobuf.
    Http.post(urls.get(0) + "/raft", "\010\010\020\011\030\002", HEADERS);
    eventually(() -> one.of("raftwire.receive.failures").isOne());
    eventually(() -> one.of("etcd_network_peer_received_failures_total").isOne());

    Http.post(urls.get(0) + "/raft", "\012\177", HEADERS); // This is no message.
    eventually(() -> one.of("raftwire.receive.failures").isEqualTo(2));

    receiver.stop().block(WAIT);
    eventually(
        () -> {
          one.of("raftwire.closed.streams").isEqualTo(4);
          one.of("raftwire.stream.lifetime").isEqualTo(4);
          one.of("raftwire.peer.disconnects").isOne();
          one.of("etcd_network_disconnected_peers_total").isOne();
          one.of("raftwire.peer.active").isZero();
          one.of("etcd_network_active_peers").isZero();
        });
    one.secondsOf("raftwire.stream.lifetime").isBetween(4 * age, 4 * secondsSince(began));
    one.assertAbsent("raftwire.stream.age");
  }

  @Test
  void wireBytesOfEachDirectionAcrossMessagesASnapshotAndAControlRequest() throws IOException {
    try (TcpProxy toOne = new TcpProxy();
        TcpProxy toTwo = new TcpProxy();
        TcpProxy control = new TcpProxy()) {
      TransportFactory factory = RaftHttpTransport.factory(config -> config.linkTimeout(WAIT));
      RaftTransport sender = startWith(factory, 1, one, toTwo.url());
      RaftTransport receiver = startWith(factory, 2, two, toOne.url());
      others.add(receiver.inbound().subscribe());
      // Both listen by now. A refused connection would lose bytes that a member has counted.
      toOne.target(PeerUrl.parse(urls.get(0)).port());
      toTwo.target(PeerUrl.parse(urls.get(1)).port());
      control.target(PeerUrl.parse(urls.get(1)).port());
      eventually(() -> one.of("raftwire.opened.streams").isEqualTo(4));

      List<Message> appends = appends(10);
      appends.forEach(sender::offer);
      sender
          .sendSnapshot(snapshot(1), Mono.just(Unpooled.wrappedBuffer(new byte[BODY_BYTES])))
          .block(WAIT);
      factory
          .request(PeerUrl.parse(control.url()), ByteString.copyFrom(new byte[5_000]))
          .contextWrite(context -> context.put(TransportFactory.SENDER, PeerUrls.of(urls.get(0))))
          .blockLast(WAIT);

      // The links are idle between two heartbeats or probes, so the counts become exactly equal.
      eventually(
          () -> {
            long oneToTwo = toTwo.toServer() + toOne.toClient();
            long twoToOne = toOne.toServer() + toTwo.toClient();
            assertThat((double) oneToTwo).isGreaterThan(BODY_BYTES + size(appends));
            assertWireBytes(one, "2", oneToTwo, twoToOne);
            assertWireBytes(two, "1", twoToOne, oneToTwo);
            // A control request does not name its sender.
            assertThat(control.toClient()).isGreaterThan(10_000);
            assertWireBytes(one, "unknown", control.toServer(), control.toClient());
            assertWireBytes(two, "unknown", control.toClient(), control.toServer());
          });
    }
  }

  private static void assertWireBytes(Readings own, String peer, long sent, long received) {
    own.of("raftwire.sent.wire.bytes", "peer", peer).isEqualTo((double) sent);
    own.of("raftwire.received.wire.bytes", "peer", peer).isEqualTo((double) received);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void snapshots(boolean compressed) throws IOException {
    RaftHttpTransport sender = start(1, one, urls.get(1), config -> config.compression(compressed));
    others.add(start(2, two, urls.get(0), config -> {}).inbound().subscribe());
    // The sender compresses only after a stream has shown that the peer supports it.
    eventually(() -> one.of("raftwire.opened.streams").isEqualTo(4));
    for (int n = 1; n <= 2; n++) {
      Sinks.Empty<ByteBuf> rest = Sinks.empty();
      Flux<ByteBuf> body =
          Flux.just(Unpooled.wrappedBuffer(new byte[BODY_BYTES])).concatWith(rest.asMono());
      CompletableFuture<Void> sent =
          sender.sendSnapshot(snapshot(n), body).onErrorComplete().toFuture();
      double total = (double) n * BODY_BYTES;
      eventually(() -> assertTransfers(1, BODY_BYTES, total));
      long held = System.nanoTime();
      assertTransfers(1, BODY_BYTES, total);
      double min = secondsSince(held);
      if (n == 1) {
        rest.tryEmitEmpty();
      } else {
        rest.tryEmitError(new IOException("injected failure"));
      }
      assertThat(sent).succeedsWithin(WAIT);
      int failures = n - 1;
      eventually(
          () -> {
            assertTransfers(0, 0, total);
            assertOutcomes(one, "send", failures);
            assertOutcomes(two, "receive", failures);
          });
      if (n == 1) {
        one.secondsOf("raftwire.snapshot.duration").isBetween(min, secondsSince(began));
        two.secondsOf("raftwire.snapshot.duration").isBetween(min, secondsSince(began));
      }
    }
  }

  @Test
  void aSnapshotInItsMessage() throws IOException {
    RaftHttpTransport sender = start(1, one, urls.get(1), config -> {});
    RaftHttpTransport receiver = start(2, two, urls.get(0), config -> {});
    others.add(receiver.inbound().subscribe());
    Message.Builder snapshot = snapshot(1).toBuilder();
    snapshot.getSnapshotBuilder().setData(ByteString.copyFrom(new byte[BODY_BYTES]));
    double size = snapshot.build().getSerializedSize();

    sender.sendSnapshot(snapshot.build()).block(WAIT);

    assertTransfers(0, 0, size);
    one.of("raftwire.sent.bytes", "class", "snapshot").isEqualTo(size);
    two.of("raftwire.received.bytes", "class", "snapshot").isEqualTo(size);
    receiver.stop().block(WAIT);
    for (int n = 0; n < 3; n++) {
      sender.sendSnapshot(snapshot.build()).onErrorComplete().block(WAIT);
    }
    one.of("raftwire.snapshot.failures").isEqualTo(3);
    one.of("raftwire.send.failures", "channel", "snapshot").isEqualTo(3);
  }

  @Test
  void theProgressOmitsAFinishedSnapshotWhileAnotherIsInFlight() throws IOException {
    RaftHttpTransport sender = start(1, one, urls.get(1), config -> {});
    others.add(start(2, two, urls.get(0), config -> {}).inbound().subscribe());
    Flux<ByteBuf> body = Flux.just(BODY_BYTES).map(size -> Unpooled.wrappedBuffer(new byte[size]));
    Disposable held = sender.sendSnapshot(snapshot(1), body.concatWith(Mono.never())).subscribe();
    others.add(held);
    eventually(() -> assertTransfers(1, BODY_BYTES, BODY_BYTES));

    sender.sendSnapshot(snapshot(2), body).block(WAIT);
    eventually(() -> assertTransfers(1, BODY_BYTES, 2 * BODY_BYTES));
    held.dispose();
    eventually(() -> assertTransfers(0, 0, 2 * BODY_BYTES));
  }

  private void assertTransfers(int inflight, double progress, double total) {
    for (Readings own : List.of(one, two)) {
      String direction = own.equals(one) ? "send" : "receive";
      own.of("raftwire.snapshot.inflight", "direction", direction).isEqualTo(inflight);
      own.of("etcd_network_snapshot_" + direction + "_inflights_total").isEqualTo(inflight);

      own.of("raftwire.snapshot.progress", "direction", direction).isEqualTo(progress);
      own.of("raftwire.snapshot.bytes", "direction", direction).isEqualTo(total);
    }
  }

  private static void assertOutcomes(Readings own, String direction, int failures) {
    String etcd = "etcd_network_snapshot_" + direction;
    own.of("raftwire.snapshot.duration", "direction", direction).isOne();
    own.of(etcd + "_success").isOne();
    own.of(etcd + "_total_duration_seconds").isOne();
    own.of(etcd + "_failures").isEqualTo(failures);
    if (failures > 0) {
      own.of("raftwire.snapshot.failures").isEqualTo(failures);
      own.of("raftwire." + direction + ".failures", "channel", "snapshot").isEqualTo(failures);
    }
  }

  @Test
  void queuesAndDropsForAPeerThatHoldsAndThenRefusesMessages() throws IOException {
    AtomicInteger posts = new AtomicInteger();
    Sinks.Empty<Void> release = Sinks.empty();
    String peer =
        serve(
            routes ->
                routes.post(
                    "/raft",
                    (request, response) ->
                        request
                            .receive()
                            .then(Mono.fromRunnable(posts::incrementAndGet))
                            .then(release.asMono())
                            .then(Mono.defer(() -> response.status(500).send()))));
    RaftHttpTransport sender = start(1, one, peer, config -> {});
    List<Message> appends = appends(10);
    appends.forEach(sender::offer);
    long queued = System.nanoTime();

    // Without streams, messages take the pipeline, which has four requests in flight.
    eventually(() -> assertThat(posts).hasValue(4));
    one.of("raftwire.queue.messages").isEqualTo(6);
    one.of("raftwire.queue.bytes").isEqualTo(size(appends.subList(4, 10)));
    double held = secondsSince(queued);
    release.tryEmitEmpty();
    eventually(
        () -> {
          one.of("raftwire.dropped.messages", "reason", "post-failed").isEqualTo(10);
          one.of("raftwire.dropped.bytes").isEqualTo(size(appends));
          one.of("raftwire.send.failures").isEqualTo(posts.get());
          one.of("etcd_network_peer_sent_failures_total").isEqualTo(posts.get());
        });
    one.secondsOf("raftwire.queue.time").isBetween(held, 10 * secondsSince(began));
    one.of("raftwire.queue.messages").isZero();
    one.of("raftwire.sent.messages").isZero();
  }

  @Test
  @Tag("long")
  void probesOfASlowPeerWhoseClockIsAnHourAhead() throws IOException {
    AtomicBoolean healthy = new AtomicBoolean(true);
    AtomicInteger refused = new AtomicInteger();
    Mono<String> health =
        Mono.delay(Duration.ofMillis(50))
            .map(
                tick -> {
                  boolean ok = healthy.get();
                  refused.addAndGet(ok ? 0 : 1);
                  return "{\"OK\":%s,\"Now\":\"%s\"}"
                      .formatted(ok, Instant.now().plusSeconds(3600));
                });
    String peer =
        serve(
            routes ->
                routes
                    .get("/raft/probing", (in, out) -> out.sendString(health).then())
                    .post(
                        "/raft",
                        (in, out) ->
                            in.receive()
                                .then(out.status(204).header("X-Etcd-Cluster-ID", "1").send())));
    RaftHttpTransport sender =
        start(1, one, peer, config -> config.linkTimeout(Duration.ofSeconds(1)));
    // The peer has refused the streams, so it is inactive although it responds to probes.
    eventually(() -> one.of("raftwire.probe.rtt").isGreaterThan(1));
    one.assertAbsent("raftwire.peer.rtt", "raftwire.clock.difference");
    eventually(
        () -> {
          sender.offer(message(MessageType.MsgHeartbeat).build()); // An accepted POST activates it.
          one.of("raftwire.peer.rtt").isBetween(0.05, Math.max(0.05, secondsSince(began)));
          one.of("raftwire.clock.difference").isCloseTo(3600, within(secondsSince(began)));
        });

    healthy.set(false);
    eventually(
        () -> {
          assertThat(refused).hasPositiveValue();
          // On a busy machine, further probes time out.
          one.of("raftwire.probe.failures").isGreaterThanOrEqualTo(refused.get());
          one.assertAbsent("raftwire.peer.rtt", "raftwire.clock.difference");
        });
    for (String timer :
        List.of("raftwire.probe.rtt", "etcd_network_peer_round_trip_time_seconds")) {
      one.of(timer).isPositive();
      one.secondsOf(timer).isBetween(0.05 * one.value(timer), secondsSince(began));
    }
  }

  @Test
  void reportsHaveTheirOwnChannelOnBothMembers() throws IOException {
    start(1, one, urls.get(1), config -> {});
    start(2, two, urls.get(0), config -> {});

    Reports.of(one.registry).cluster();

    String[] channel = {"channel", "report"};
    eventually(
        () -> {
          two.of("raftwire.received.wire.bytes", channel)
              .isPositive()
              .isEqualTo(one.value("raftwire.sent.wire.bytes", channel));
          one.of("raftwire.received.wire.bytes", channel)
              .isPositive()
              .isEqualTo(two.value("raftwire.sent.wire.bytes", channel));
        });
  }

  @Test
  void theReportOfAnotherClusterIsDropped() throws IOException {
    // The second member waits for a cluster, and the third one belongs to this cluster.
    List<String> clusters = List.of("2", "0", "1");
    AtomicInteger phase = new AtomicInteger();
    AtomicInteger requests = new AtomicInteger();
    String peer =
        serve(
            routes ->
                routes.get(
                    RaftHttpTransport.REPORT_PATH,
                    (in, out) -> {
                      String cluster = clusters.get(phase.get());
                      requests.incrementAndGet();
                      return out.header("X-Etcd-Cluster-ID", cluster)
                          .sendString(Mono.just("of cluster " + cluster));
                    }));
    start(1, one, peer, config -> {});
    Reports reports = Reports.of(one.registry);

    // The second request follows the processing of the first response.
    eventually(
        () -> {
          reports.cluster();
          assertThat(requests).hasValueGreaterThan(1);
        });
    assertThat(reports.cluster()).doesNotContain("of cluster");
    phase.set(1);
    eventually(() -> assertThat(reports.cluster()).contains("of cluster 0"));
    phase.set(2);
    eventually(() -> assertThat(reports.cluster()).contains("of cluster 1"));
  }

  @Test
  void certificates() throws Exception {
    Path pem = directory.resolve("peer.pem");
    writeCertificate(pem, 30);
    PeerTls tls = PeerTls.fromPem(pem, pem).checkInterval(Duration.ofMillis(50)).build();
    start(1, one, urls.get(1), config -> config.tls(tls));
    eventually(() -> assertExpiresIn(30));
    one.of("raftwire.certificate.reloads", "outcome", "failure").isZero();

    writeCertificate(pem, 60);
    eventually(() -> assertExpiresIn(60));
    eventually(() -> one.of("raftwire.certificate.reloads", "outcome", "success").isOne());
    // A reload that overlaps the move reads the old certificate and the new key, and fails.
    double failures = one.value("raftwire.certificate.reloads", "outcome", "failure");
    assertThat(failures).isLessThanOrEqualTo(1);

    Files.writeString(pem, "rubbish");
    eventually(
        () -> one.of("raftwire.certificate.reloads", "outcome", "failure").isGreaterThan(failures));
    assertExpiresIn(60);
  }

  private void assertExpiresIn(int days) {
    one.of("raftwire.certificate.expiry").isCloseTo(days * 86_400.0, withinPercentage(1));
  }

  private void writeCertificate(Path pem, int days) throws Exception {
    X509Bundle own =
        new CertificateBuilder()
            .subject("CN=peer")
            .setIsCertificateAuthority(true)
            .notAfter(Instant.now().plus(Duration.ofDays(days)))
            .ecp256()
            .buildSelfSigned();
    Path next = directory.resolve("next.pem");
    Files.writeString(next, own.getCertificatePEM() + own.getPrivateKeyPEM());
    Files.move(next, pem, StandardCopyOption.ATOMIC_MOVE);
  }

  private String serve(Consumer<HttpServerRoutes> routes) {
    DisposableServer server = HttpServer.create().host("127.0.0.1").route(routes).bindNow();
    others.add(server);
    return "http://127.0.0.1:" + server.port();
  }

  private RaftHttpTransport start(
      int id, Readings meters, String peer, Consumer<RaftHttpConfig.Builder> settings)
      throws IOException {
    Path snapshots = Files.createDirectory(directory.resolve("snapshots-" + id));
    RaftHttpConfig.Builder config =
        RaftHttpConfig.builder(MemberId.of(id), ClusterId.of(1))
            .listenUrls(PeerUrls.of(urls.get(id - 1)))
            .snapshotStore(DirectorySnapshotStore.open(snapshots))
            // No stream or request times out, however busy the machine is.
            .linkTimeout(WAIT)
            .recorder(
                MicrometerRecorder.builder(meters.registry)
                    .names(MeterNames.RAFTWIRE, MeterNames.ETCD)
                    .build());
    settings.accept(config);
    return connect(RaftHttpTransport.create(config.build()), id, peer);
  }

  /** Starts a transport that responds to a control request with two copies of it. */
  private RaftTransport startWith(TransportFactory factory, int id, Readings meters, String peer)
      throws IOException {
    TransportFactory.Context context =
        new TransportFactory.Context(
            MemberId.of(id),
            ClusterId.of(1),
            PeerUrls.of(urls.get(id - 1)),
            DirectorySnapshotStore.open(directory.resolve("snapshots-" + id)),
            MicrometerRecorder.builder(meters.registry).build(),
            BODY_BYTES,
            request -> Flux.just(request, request),
            null);
    return connect(factory.create(context), id, peer);
  }

  private <T extends RaftTransport> T connect(T transport, int id, String peer) {
    transports.add(transport);
    transport.addPeer(MemberId.of(3 - id), PeerUrls.of(peer));
    transport.start().block(WAIT);
    return transport;
  }

  private static List<Message> appends(int count) {
    Entry.Builder entry = Entry.newBuilder().setData(ByteString.copyFrom(new byte[20_000]));
    return LongStream.range(0, count)
        .mapToObj(
            index ->
                message(MessageType.MsgApp)
                    .setLogTerm(1)
                    .setIndex(index)
                    .setCommit(index)
                    .addEntries(entry.setTerm(1).setIndex(index + 1))
                    .build())
        .toList();
  }

  private static Message snapshot(long index) {
    SnapshotMetadata.Builder metadata = SnapshotMetadata.newBuilder().setIndex(index).setTerm(1);
    return message(MessageType.MsgSnap)
        .setSnapshot(Snapshot.newBuilder().setMetadata(metadata))
        .build();
  }

  private static Message.Builder message(MessageType type) {
    return Message.newBuilder().setType(type).setFrom(1).setTo(2).setTerm(1);
  }

  private static double size(List<Message> messages) {
    return messages.stream().mapToDouble(Message::getSerializedSize).sum();
  }
}
