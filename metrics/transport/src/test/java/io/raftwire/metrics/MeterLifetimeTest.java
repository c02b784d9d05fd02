// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static io.raftwire.metrics.Readings.WAIT;
import static io.raftwire.metrics.Readings.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.core.instrument.step.StepMeterRegistry;
import io.micrometer.core.instrument.step.StepRegistryConfig;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SendOutcome;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.netty.http.client.HttpClient;

/** Checks when the series of real transports appear and disappear. */
class MeterLifetimeTest {

  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);
  private static final String SENT = "raftwire.sent.bytes";
  private static final Message APPEND =
      Message.newBuilder()
          .setType(MessageType.MsgApp)
          .setFrom(1)
          .setTo(2)
          .addEntries(Entry.newBuilder().setData(ByteString.copyFrom(new byte[10_000])))
          .build();

  private final List<PeerUrls> urls =
      Stream.generate(Ports::freeUrl).limit(2).map(PeerUrls::of).toList();
  private final MockClock clock = new MockClock();
  private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
  private final List<RaftTransport> transports = new ArrayList<>();

  @AfterEach
  void stop() {
    Flux.fromIterable(transports).flatMap(RaftTransport::stop).blockLast(WAIT);
  }

  @Test
  void aPeerHasAbout190SeriesAndItsFirstDropsHaveAZero() {
    PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    RaftTransport one = start(ONE, recorder(prometheus));
    start(TWO, recorder(registry)).addPeer(ONE, urls.get(0));
    one.addPeer(TWO, urls.get(1));
    eventually(() -> assertThat(sum(prometheus, "raftwire.opened.streams")).isEqualTo(4));
    List<String> before =
        prometheus.scrape().lines().filter(s -> s.contains("peer=\"2\"")).toList();

    while (one.offer(APPEND) != SendOutcome.FULL) {}

    System.out.println(before.size() + " series for a peer");
    assertThat(before)
        .hasSizeBetween(180, 192)
        .contains("raftwire_dropped_messages_total{local=\"1\",peer=\"2\",reason=\"full\"} 0.0");
    assertThat(sum(prometheus, "raftwire.dropped.messages")).isOne();
  }

  @Test
  void aPushRegistryGetsTheLastStepOfAStoppedTransport() {
    PushRegistry push = new PushRegistry();
    MicrometerRecorder recorder = recorder(push);
    RaftTransport one = sendAppends(recorder, 100);
    Set<Meter.Id> counters = counters(push);

    one.stop().block(WAIT);
    assertThat(counters(push)).isEqualTo(counters);
    assertThat(push.get("raftwire.peer.active").gauge().value()).isZero();
    push.close();

    assertThat(push.sentBytes).isEqualTo(100.0 * APPEND.getSerializedSize());
    recorder.close();
    assertThat(push.getMeters()).isEmpty();
  }

  @Test
  @Tag("long")
  void theCountersOfARemovedPeerStayForTenMinutes() throws InterruptedException {
    PushRegistry push = new PushRegistry();
    push.config().commonTags("application", "test");
    MeterRegistry both = new CompositeMeterRegistry(clock).add(registry).add(push);
    RaftTransport one = sendAppends(recorder(both), 100);
    awaitCounted(100);

    one.removePeer(TWO);
    eventually(() -> assertThat(both.find("raftwire.peer.active").meters()).isEmpty());
    clock.addSeconds(60);
    push.publish();
    assertThat(push.sentBytes).isEqualTo(100.0 * APPEND.getSerializedSize());
    clock.addSeconds(539);
    // The recorder looks at the clock once a second. A delay here cannot fail the test.
    Thread.sleep(1_500);
    assertThat(sum(registry, SENT, "peer", "2")).isEqualTo(push.sentBytes);

    Set<String> removers = ConcurrentHashMap.newKeySet();
    both.config().onMeterRemoved(meter -> removers.add(Thread.currentThread().getName()));
    eventually(
        () -> {
          clock.addSeconds(60);
          assertThat(ofTwo(push)).isEmpty();
          assertThat(ofTwo(registry)).isEmpty();
        });
    // Otherwise, a thread of a stopped transport would remain until then.
    assertThat(removers).isNotEmpty().noneMatch(thread -> thread.startsWith("raftwire-"));
  }

  @Test
  @Tag("long")
  void aRemovedPeerThatGoesOnDiallingDoesNotReturn() {
    RaftTransport one = sendAppends(recorder(registry), 1);
    awaitCounted(1);
    one.removePeer(TWO);
    eventually(() -> assertThat(registry.find("raftwire.peer.active").meters()).isEmpty());
    assertThat(sum(registry, SENT)).isEqualTo(APPEND.getSerializedSize());

    clock.addSeconds(600);
    eventually(() -> assertThat(ofTwo(registry)).isEmpty());
    // The former peer's requests have made it a remote.
    eventually(() -> assertThat(one.offer(APPEND)).isEqualTo(SendOutcome.QUEUED));
    String[] posts = {"peer", "unknown", "channel", "pipeline"};
    eventually(
        () -> assertThat(sum(registry, "raftwire.sent.wire.bytes", posts)).isGreaterThan(10_000));
    assertThat(ofTwo(registry)).isEmpty();
  }

  /** The sender counts a message after its write, so possibly after the receiver has it. */
  private void awaitCounted(int appends) {
    eventually(
        () -> assertThat(sum(registry, SENT)).isEqualTo(appends * APPEND.getSerializedSize()));
  }

  @Test
  void aCallerHasSeriesOfItsOwnOnlyOnceItIsAdded() {
    RaftTransport one = start(ONE, recorder(registry));
    RaftTransport two = start(TWO, recorder(new SimpleMeterRegistry()));
    two.inbound().subscribe();
    two.addPeer(ONE, urls.get(0));
    eventually(() -> assertThat(one.offer(APPEND)).isEqualTo(SendOutcome.QUEUED));
    double size = APPEND.getSerializedSize();
    eventually(() -> assertThat(sum(registry, SENT, "peer", "unknown")).isEqualTo(size));
    assertThat(ofTwo(registry)).isEmpty();

    one.addPeer(TWO, urls.get(1));
    assertThat(registry.get("raftwire.queue.bytes").tag("peer", "2").gauges()).hasSize(3);
    assertThat(registry.get(SENT).tags("peer", "2").counters()).hasSize(9);
    assertThat(one.offer(APPEND)).isEqualTo(SendOutcome.QUEUED);
    eventually(() -> assertThat(sum(registry, SENT, "peer", "2")).isEqualTo(size));
    assertThat(sum(registry, SENT, "peer", "unknown")).isEqualTo(size);
  }

  @Test
  void aJoiningMemberCountsItsSnapshotUnderTheSender() {
    RaftTransport joiner = start(ONE, recorder(registry));
    joiner.inbound().subscribe();
    RaftTransport leader = start(TWO, recorder(new SimpleMeterRegistry()));
    leader.addRemote(ONE, urls.get(0));
    byte[] state = new byte[1_000_000];
    new Random(1).nextBytes(state);
    Message.Builder snapshot =
        Message.newBuilder().setType(MessageType.MsgSnap).setFrom(2).setTo(1);
    snapshot.getSnapshotBuilder().setData(ByteString.copyFrom(state));
    snapshot.getSnapshotBuilder().getMetadataBuilder().setIndex(5).setTerm(1);

    leader.sendSnapshot(snapshot.build()).block(WAIT);

    String wire = "raftwire.received.wire.bytes";
    assertThat(sum(registry, "raftwire.snapshot.bytes", "peer", "2")).isGreaterThan(state.length);
    eventually(() -> assertThat(sum(registry, wire, "peer", "2")).isGreaterThan(990_000));
    assertThat(registry.find("raftwire.peer.active").meters()).isEmpty();
    joiner.addPeer(TWO, urls.get(1));
    assertThat(sum(registry, wire, "peer", "2")).isGreaterThan(990_000);
    assertThat(sum(registry, wire, "peer", "unknown")).isLessThan(10_000);
  }

  @Test
  void snapshotsUnderInventedIdsCreateABoundedNumberOfSeries() {
    MicrometerRecorder recorder = recorder(registry);
    for (int id = 100; id < 200; id++) {
      recorder.caller(ONE, MemberId.of(id)).snapshotStarted(Direction.RECEIVE, 1);
    }

    assertThat(registry.get("raftwire.snapshot.inflight").gauges())
        .filteredOn(gauge -> !"unknown".equals(gauge.getId().getTag("peer")))
        .hasSize(8);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClientBesideAMemberLeavesItsMetersTrue(boolean clientFirst) {
    PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    List<MicrometerRecorder> both = List.of(recorder(prometheus), recorder(prometheus));
    MicrometerRecorder client = clientFirst ? both.getFirst() : both.getLast();
    MicrometerRecorder member = clientFirst ? both.getLast() : both.getFirst();
    client.unknownPeers(MemberId.of(0)).transferred(PeerChannel.CLIENT, Direction.SEND, 7);
    start(ONE, member);
    RaftTransport two = start(TWO, recorder(registry));
    two.addRemote(ONE, urls.get(0));

    two.offer(APPEND.toBuilder().setFrom(2).setTo(1).build());

    eventually(() -> assertThat(prometheus.scrape()).contains("raftwire_inbound_stalled 1.0"));
    assertThat(sum(prometheus, "raftwire.sent.wire.bytes", "local", "0")).isEqualTo(7);
    client.close();
    member.certificateReloadFailed();
    assertThat(prometheus.scrape())
        .contains("raftwire_inbound_stalled 1.0", "reloads_total{outcome=\"failure\"} 1.0")
        .doesNotContain("local=\"0\"");
    member.close();
    assertThat(prometheus.getMeters()).isEmpty();
  }

  @Test
  void aClientGoesOnCountingAfterAnotherHasClosed() {
    MicrometerRecorder first = recorder(registry);
    first.unknownPeers(MemberId.of(0)).transferred(PeerChannel.CLIENT, Direction.SEND, 7);
    PeerRecorder second = recorder(registry).unknownPeers(MemberId.of(0));

    first.close();
    second.transferred(PeerChannel.CLIENT, Direction.SEND, 3);

    assertThat(sum(registry, "raftwire.sent.wire.bytes")).isEqualTo(10);
  }

  @Test
  void aCallerThatIsAddedAsARemoteGetsItsSeries() {
    RaftTransport one = start(ONE, recorder(registry));
    start(TWO, recorder(new SimpleMeterRegistry())).addPeer(ONE, urls.get(0));
    eventually(() -> assertThat(one.offer(APPEND)).isEqualTo(SendOutcome.QUEUED));

    one.addRemote(TWO, urls.get(1));
    assertThat(ofTwo(registry)).isNotEmpty();
  }

  @Test
  void theNextTransportOfARecorderRetiresWhatItDoesNotContinue() {
    MicrometerRecorder recorder = recorder(registry);
    RaftTransport first = start(ONE, recorder);
    first.addPeer(MemberId.of(3), PeerUrls.of(Ports.freeUrl()));
    first.stop().block(WAIT);
    assertThat(registry.find("raftwire.peer.active").meters()).hasSize(1);

    start(TWO, recorder);
    assertThat(registry.find("raftwire.peer.active").meters()).isEmpty();
    clock.addSeconds(600);
    eventually(
        () ->
            assertThat(registry.getMeters()).noneMatch(m -> "1".equals(m.getId().getTag("local"))));
  }

  @Test
  void refusedRequestsCreateNoSeries() {
    start(ONE, recorder(registry));
    List<Meter> before = registry.getMeters();

    List<Integer> statuses =
        Flux.range(100, 200)
            .flatMap(
                id ->
                    HttpClient.newConnection()
                        .headers(
                            headers ->
                                headers
                                    .set("X-Etcd-Cluster-ID", "1")
                                    .set("X-Server-Version", "3.4.0")
                                    .set("X-Min-Cluster-Version", "3.0.0")
                                    .set("X-Server-From", id)
                                    .set("X-Raft-To", "1")
                                    .set("X-PeerURLs", urls.get(1)))
                        .get()
                        .uri(urls.get(0) + "/raft/stream/message/" + id)
                        .response(),
                4)
            .map(response -> response.status().code())
            .collectList()
            .block(WAIT);

    assertThat(statuses).hasSize(200).containsOnly(404);
    assertThat(registry.getMeters()).hasSameElementsAs(before);
    assertThat(sum(registry, "raftwire.received.wire.bytes")).isGreaterThan(200 * 100);
  }

  /** Returns the transport of member 1, once member 2 has received its appends. */
  private RaftTransport sendAppends(MicrometerRecorder recorder, int count) {
    RaftTransport one = start(ONE, recorder);
    MeterRegistry other = new SimpleMeterRegistry();
    RaftTransport two = start(TWO, recorder(other));
    one.addPeer(TWO, urls.get(1));
    two.addPeer(ONE, urls.get(0));
    eventually(() -> assertThat(sum(other, "raftwire.opened.streams")).isEqualTo(4));
    one.peer(TWO).send(Flux.just(APPEND).repeat(count - 1)).subscribe();
    two.inbound().take(count).blockLast(WAIT);
    return one;
  }

  private static MicrometerRecorder recorder(MeterRegistry registry) {
    return MicrometerRecorder.builder(registry).build();
  }

  private RaftTransport start(MemberId id, MicrometerRecorder recorder) {
    RaftTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(id, ClusterId.of(1))
                .listenUrls(urls.get((int) id.value() - 1))
                .linkTimeout(WAIT)
                .recorder(recorder)
                .build());
    transports.add(transport);
    transport.start().block(WAIT);
    return transport;
  }

  private static double sum(MeterRegistry registry, String name, String... tags) {
    return registry.find(name).tags(tags).counters().stream().mapToDouble(Counter::count).sum();
  }

  private static List<Meter> ofTwo(MeterRegistry registry) {
    return registry.getMeters().stream().filter(m -> "2".equals(m.getId().getTag("peer"))).toList();
  }

  private static Set<Meter.Id> counters(MeterRegistry registry) {
    return registry.getMeters().stream()
        .filter(Counter.class::isInstance)
        .map(Meter::getId)
        .collect(Collectors.toSet());
  }

  /** A registry with a step of one minute, which adds up the sent bytes that it publishes. */
  private final class PushRegistry extends StepMeterRegistry {
    double sentBytes;

    PushRegistry() {
      super(
          new StepRegistryConfig() {
            @Override
            public String prefix() {
              return "push";
            }

            @Override
            public String get(String key) {
              return null;
            }
          },
          MeterLifetimeTest.this.clock);
    }

    @Override
    protected void publish() {
      sentBytes += sum(this, SENT);
    }

    @Override
    protected TimeUnit getBaseTimeUnit() {
      return TimeUnit.SECONDS;
    }
  }
}
