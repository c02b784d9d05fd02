// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.buffer.PooledByteBufAllocator;
import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.metrics.docs.DocumentedMeter;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MicrometerRecorderTest {

  private static final MemberId LOCAL = MemberId.of(0xa1);
  private static final MemberId PEER = MemberId.of(0x8e9e05c52164694dL);

  private final MockClock clock = new MockClock();
  private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);

  @ParameterizedTest
  @EnumSource(MeterNames.class)
  void registeredMetersMatchTheirDocumentation(MeterNames names) {
    MicrometerRecorder recorder = MicrometerRecorder.builder(registry).names(names).build();
    PeerRecorder peer = recorder.peer(LOCAL, PEER);
    Traffic.reportLanes(peer);
    Traffic.reportAllEvents(peer);
    recorder.inboundStallBegan();
    recorder.inboundStalled(Duration.ofMillis(5));
    if (names == MeterNames.RAFTWIRE) {
      PooledBufferMetrics.of(PooledByteBufAllocator.DEFAULT).bindTo(registry);
      CertificateExpiryMetrics.of("client", Instant::now).bindTo(registry);
      recorder.certificateExpires(Instant.now(), Duration.ofDays(1));
    }

    Map<String, DocumentedMeter> documented =
        Documented.meters(names).stream()
            // A node or host registers those of its client port, and ClientMetersTest checks them.
            .filter(meter -> !meter.getName().startsWith("raftwire.client."))
            .collect(Collectors.toMap(DocumentedMeter::getName, meter -> meter));
    List<Meter> registered =
        registry.getMeters().stream()
            .filter(meter -> meter.getId().syntheticAssociation() == null)
            .toList();
    assertThat(
            registered.stream().map(meter -> meter.getId().getName()).collect(Collectors.toSet()))
        .isEqualTo(documented.keySet());
    for (Meter meter : registered) {
      Meter.Id id = meter.getId();
      DocumentedMeter expected = documented.get(id.getName());
      assertThat(id.getType()).as("type of %s", id).isEqualTo(expected.getType());
      assertThat(id.getDescription()).isEqualTo(expected.description());
      assertThat(id.getBaseUnit() == null ? "" : id.getBaseUnit())
          .as("base unit of %s", id)
          .isEqualTo(
              names == MeterNames.ETCD && meter instanceof Timer ? "seconds" : unit(expected));
      assertThat(id.getTags().stream().map(Tag::getKey).collect(Collectors.toSet()))
          .as("tags of %s", id)
          .isEqualTo(keys(expected));
    }
  }

  @ParameterizedTest
  @EnumSource(MeterNames.class)
  void prometheusFamiliesHaveTheDocumentedNames(MeterNames names) {
    PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    MicrometerRecorder recorder = MicrometerRecorder.builder(prometheus).names(names).build();
    Traffic.reportLanes(recorder.peer(LOCAL, PEER));
    PrometheusText text = PrometheusText.parse(prometheus.scrape());
    for (DocumentedMeter meter : Documented.meters(names)) {
      boolean lazy =
          meter == RaftwireMeter.BUFFER_MEMORY
              || meter == RaftwireMeter.CERTIFICATE_EXPIRY
              || meter == RaftwireMeter.CERTIFICATE_VALIDITY
              || meter == RaftwireMeter.CLIENT_LIMIT
              || meter == RaftwireMeter.CLIENT_REQUESTS
              || meter == RaftwireMeter.CLIENT_USED
              || meter == RaftwireMeter.CLOCK_DIFFERENCE
              || meter == RaftwireMeter.PEER_ROUND_TRIP
              || meter == RaftwireMeter.STREAM_AGE;
      assertThat(text.families().containsKey(Documented.prometheusName(meter)))
          .as("%s is there from the start", Documented.prometheusName(meter))
          .isEqualTo(!lazy);
      if (!meter.buckets().isEmpty()) {
        assertThat(text.family(Documented.prometheusName(meter)).bounds())
            .as("buckets of %s", Documented.prometheusName(meter))
            .isEqualTo(
                Stream.concat(
                        meter.buckets().stream().map(MicrometerRecorderTest::seconds),
                        Stream.of(Double.POSITIVE_INFINITY))
                    .toList());
      }
    }
  }

  @Test
  void bothNamingSchemesRecordWhatEachRecordsAlone() {
    MeterRegistry separate = new SimpleMeterRegistry();
    List<MicrometerRecorder> recorders =
        List.of(
            MicrometerRecorder.builder(separate).names(MeterNames.RAFTWIRE).build(),
            MicrometerRecorder.builder(separate).names(MeterNames.ETCD).build(),
            MicrometerRecorder.builder(registry)
                .names(MeterNames.ETCD, MeterNames.RAFTWIRE)
                .build());
    for (MicrometerRecorder recorder : recorders) {
      PeerRecorder peer = recorder.peer(LOCAL, PEER);
      Traffic.reportLanes(peer);
      Traffic.reportAllEvents(peer);
      // The age of an open stream would differ between two readings.
      peer.streamClosed(PeerChannel.MESSAGE, Direction.RECEIVE, Reason.BROKEN, Duration.ZERO);
    }
    assertThat(registry.getMeters()).hasSameSizeAs(separate.getMeters());
    for (Meter meter : separate.getMeters()) {
      Meter.Id id = meter.getId();
      assertThat(registry.get(id.getName()).tags(id.getTags()).meter().measure())
          .as("%s", id)
          .extracting(Measurement::getValue)
          .containsExactlyElementsOf(
              StreamSupport.stream(meter.measure().spliterator(), false)
                  .map(Measurement::getValue)
                  .toList());
    }
  }

  /** PeerRecorder's methods have defaults, so the compiler would not notice a missing one. */
  @Test
  void peerRecorderImplementsEveryEvent() throws NoSuchMethodException {
    Class<?> type = MicrometerRecorder.builder(registry).build().peer(LOCAL, PEER).getClass();
    for (Method event : PeerRecorder.class.getMethods()) {
      assertThat(type.getMethod(event.getName(), event.getParameterTypes()).getDeclaringClass())
          .as(event.getName())
          .isEqualTo(type);
    }
  }

  @Test
  void everyClassAndReasonHasAZero() {
    PeerRecorder peer = MicrometerRecorder.builder(registry).build().peer(LOCAL, PEER);
    Traffic.reportLanes(peer);
    Set<Meter.Id> declared = ids();
    for (MessageClass messageClass : MessageClass.values()) {
      peer.sent(PeerChannel.MESSAGE, messageClass, 1, 1);
      peer.received(PeerChannel.PIPELINE, messageClass, 1, 1);
    }
    int messages = 0;
    for (DropReason reason : DropReason.values()) {
      peer.dropped(PeerChannel.MESSAGE, MessageClass.APPEND, reason, ++messages, 0);
      String[] tags = {"peer", PEER.toString(), "reason", reason.label()};
      assertThat(counter("raftwire.dropped.messages", tags)).isEqualTo(messages);
    }
    assertThat(ids()).isEqualTo(declared);
  }

  @Test
  void aStreamThatReplacesAnotherKeepsItsAge() {
    PeerRecorder peer = MicrometerRecorder.builder(registry).build().peer(LOCAL, PEER);
    String[] stream = {"channel", "message", "direction", "send"};
    peer.streamOpened(PeerChannel.MESSAGE, Direction.SEND);
    assertThat(gauge("raftwire.stream.age", stream)).isPositive();
    peer.streamOpened(PeerChannel.MESSAGE, Direction.SEND);
    peer.streamClosed(PeerChannel.MESSAGE, Direction.SEND, Reason.REPLACED, Duration.ofSeconds(1));
    assertThat(gauge("raftwire.stream.age", stream)).isPositive();
    peer.streamClosed(PeerChannel.MESSAGE, Direction.SEND, Reason.BROKEN, Duration.ofSeconds(1));
    assertThat(registry.find("raftwire.stream.age").gauge()).isNull();
    assertThat(counter("raftwire.opened.streams", stream)).isEqualTo(2);
    assertThat(counter("raftwire.closed.streams", "reason", "replaced")).isEqualTo(1);
    assertThat(counter("raftwire.closed.streams", "reason", "broken")).isEqualTo(1);
  }

  @Test
  void theRoundTripTimeOfAPeerThatStopsRespondingIsAbsent() {
    PeerRecorder peer = MicrometerRecorder.builder(registry).build().peer(LOCAL, PEER);
    LinkFailure failure = LinkFailure.of(PeerChannel.MESSAGE, "read", Reason.BROKEN, "test");
    for (Runnable stop :
        List.<Runnable>of(
            () -> peer.probeFailed(PeerChannel.PIPELINE), () -> peer.inactive(failure))) {
      peer.active();
      peer.probed(PeerChannel.PIPELINE, Duration.ofMillis(9), Duration.ofMillis(5));
      peer.probed(PeerChannel.PIPELINE, Duration.ofMillis(3), Duration.ofMillis(5));
      assertThat(gauge("raftwire.peer.rtt")).isEqualTo(0.003);
      stop.run();
      assertThat(registry.find("raftwire.peer.rtt").gauge()).isNull();
      assertThat(registry.find("raftwire.clock.difference").gauge()).isNull();
    }
  }

  /** A member of another cluster that has taken over the peer's address responds to probes. */
  @Test
  void anInactivePeerHasNoRoundTripTimeEvenIfProbesSucceed() {
    PeerRecorder peer = MicrometerRecorder.builder(registry).build().peer(LOCAL, PEER);
    LinkFailure failure = LinkFailure.of(PeerChannel.MESSAGE, "read", Reason.BROKEN, "test");
    // The peer has never been active in the first round, and is no longer active in the second.
    for (int round = 0; round < 2; round++) {
      peer.probed(PeerChannel.PIPELINE, Duration.ofMillis(3), Duration.ofMillis(5));
      assertThat(registry.find("raftwire.peer.rtt").gauge()).isNull();
      assertThat(registry.find("raftwire.clock.difference").gauge()).isNull();
      peer.active();
      peer.inactive(failure);
    }
  }

  @Test
  void onlyTheProbedChannelHasProbeMeters() {
    Traffic.reportLanes(MicrometerRecorder.builder(registry).build().peer(LOCAL, PEER));
    assertThat(ids())
        .filteredOn(id -> id.getName().startsWith("raftwire.probe."))
        .extracting(id -> id.getTag("channel"))
        .containsOnly("pipeline");
  }

  // ---- adding and removing peers --------------------------------------------------------------

  @ParameterizedTest
  @EnumSource(MeterNames.class)
  void removingAPeerRemovesItsMeters(MeterNames names) {
    MicrometerRecorder recorder = MicrometerRecorder.builder(registry).names(names).build();
    PeerRecorder other = recorder.peer(LOCAL, MemberId.of(2));
    Traffic.reportLanes(other);
    Traffic.reportAllEvents(other);
    Set<Meter.Id> before = ids();
    PeerRecorder peer = recorder.peer(LOCAL, PEER);
    Traffic.reportLanes(peer);
    Traffic.reportAllEvents(peer);
    assertThat(ids()).hasSizeGreaterThan(before.size());

    remove(peer);
    clock.addSeconds(600);
    Readings.eventually(() -> assertThat(ids()).isEqualTo(before));
    Traffic.reportAllEvents(peer);
    Traffic.reportLanes(peer);
    assertThat(ids().toString()).doesNotContain(PEER.toString());
  }

  @ParameterizedTest
  @EnumSource(MeterNames.class)
  void aPeerThatIsAddedAgainGoesOnCountingEvenIfTheOldRecorderIsClosedLate(MeterNames names) {
    MicrometerRecorder recorder = MicrometerRecorder.builder(registry).names(names).build();
    String sent =
        names == MeterNames.ETCD ? "etcd_network_peer_sent_bytes_total" : "raftwire.sent.bytes";
    PeerRecorder first = recorder.peer(LOCAL, PEER);
    Traffic.reportLanes(first);
    first.sent(PeerChannel.MESSAGE, MessageClass.APPEND, 1, 10);
    PeerRecorder second = recorder.peer(LOCAL, PEER);
    Traffic.reportLanes(second);
    second.sent(PeerChannel.MESSAGE, MessageClass.APPEND, 1, 3);
    Set<Meter.Id> present = ids();
    remove(first);
    assertThat(ids()).isEqualTo(present);
    assertThat(counter(sent)).isEqualTo(13);
  }

  @ParameterizedTest
  @EnumSource(MeterNames.class)
  void peerZeroHasNoSeries(MeterNames names) {
    MicrometerRecorder recorder = MicrometerRecorder.builder(registry).names(names).build();
    Set<Meter.Id> before = ids();
    PeerRecorder peerZero = recorder.peer(LOCAL, MemberId.of(0));
    Traffic.reportLanes(peerZero);
    Traffic.reportAllEvents(peerZero);
    assertThat(ids()).isEqualTo(before);
  }

  @ParameterizedTest
  @EnumSource(MeterNames.class)
  void callersCountAsUnknownSenders(MeterNames names) {
    MicrometerRecorder recorder = MicrometerRecorder.builder(registry).names(names).build();
    recorder.unknownPeers(LOCAL).received(PeerChannel.PIPELINE, MessageClass.APPEND, 1, 10);
    Set<Meter.Id> before = ids();
    PeerRecorder caller = recorder.caller(LOCAL, PEER);
    Traffic.reportLanes(caller);
    caller.active();
    caller.received(PeerChannel.PIPELINE, MessageClass.APPEND, 1, 5);

    assertThat(ids()).isEqualTo(before);
    assertThat(
            names == MeterNames.ETCD
                ? counter("etcd_network_peer_received_bytes_total", "From", "unknown")
                : counter("raftwire.received.bytes", "peer", "unknown"))
        .isEqualTo(15);
    caller.added();
    assertThat(
            gauge(names == MeterNames.ETCD ? "etcd_network_active_peers" : "raftwire.peer.active"))
        .isOne();
  }

  @ParameterizedTest
  @EnumSource(MeterNames.class)
  void aRemoteIsNotReportedAsInactive(MeterNames names) {
    MicrometerRecorder recorder = MicrometerRecorder.builder(registry).names(names).build();
    recorder.peer(LOCAL, PEER).lane(PeerChannel.PIPELINE, Traffic.lane());
    assertThat(ids())
        .extracting(Meter.Id::getName)
        .doesNotContain("raftwire.peer.active", "etcd_network_active_peers");
  }

  @Test
  void aRemoteThatHasGoneAwayIsNoInactivePeer() {
    PeerRecorder remote = MicrometerRecorder.builder(registry).build().peer(LOCAL, PEER);
    remote.lane(PeerChannel.PIPELINE, Traffic.lane());
    remote.active();
    remote.inactive(LinkFailure.of(PeerChannel.PIPELINE, "post", Reason.CONNECT, "refused"));

    assertThat(registry.find("raftwire.peer.active").meters()).isEmpty();
  }

  // ---- a registry that drops the peer tag -----------------------------------------------------

  @ParameterizedTest
  @EnumSource(MeterNames.class)
  void sharedMetersSurviveTheRemovalOfAPeer(MeterNames names) {
    registry.config().meterFilter(MeterFilter.ignoreTags("peer", "Remote", "To", "From"));
    MicrometerRecorder recorder = MicrometerRecorder.builder(registry).names(names).build();
    PeerRecorder one = recorder.peer(LOCAL, MemberId.of(2));
    PeerRecorder other = recorder.peer(LOCAL, MemberId.of(3));
    for (PeerRecorder peer : List.of(one, other)) {
      Traffic.reportLanes(peer);
      Traffic.reportAllEvents(peer);
    }
    Set<Meter.Id> shared = ids();
    Map<Meter.Id, Double> counts = counts();

    one.removed();
    assertThat(ids()).isEqualTo(shared);
    assertThat(counts()).as("counts of the removed peer are kept").isEqualTo(counts);
    Traffic.reportAllEvents(other);
    assertThat(counts())
        .allSatisfy((id, count) -> assertThat(count).isEqualTo(1.5 * counts.get(id)));

    recorder.close();
    assertThat(ids()).isEmpty();
  }

  @Test
  void sharedGaugesAggregateAllPeers() {
    registry.config().meterFilter(MeterFilter.ignoreTags("peer"));
    MicrometerRecorder recorder = MicrometerRecorder.builder(registry).build();
    PeerRecorder one = recorder.peer(LOCAL, MemberId.of(2));
    PeerRecorder other = recorder.peer(LOCAL, MemberId.of(3));
    int seconds = 1;
    for (PeerRecorder peer : List.of(one, other)) {
      Traffic.reportLanes(peer);
      peer.active();
      peer.snapshotStarted(Direction.SEND, -1);
      peer.snapshotProgress(Direction.SEND, 1000);
      peer.probed(PeerChannel.PIPELINE, Duration.ZERO, Duration.ofSeconds(-seconds++));
    }
    assertThat(gauge("raftwire.peer.active")).isEqualTo(2);
    assertThat(gauge("raftwire.queue.messages", "channel", "msgapp")).isEqualTo(6);
    assertThat(gauge("raftwire.queue.bytes", "channel", "msgapp")).isEqualTo(200);
    assertThat(gauge("raftwire.snapshot.inflight", "direction", "send")).isEqualTo(2);
    assertThat(gauge("raftwire.snapshot.progress", "direction", "send")).isEqualTo(2000);
    assertThat(gauge("raftwire.clock.difference")).as("the largest magnitude").isEqualTo(-2);

    remove(other);
    assertThat(gauge("raftwire.peer.active")).isEqualTo(1);
    assertThat(gauge("raftwire.queue.messages", "channel", "msgapp")).isEqualTo(3);
    assertThat(gauge("raftwire.snapshot.inflight", "direction", "send")).isEqualTo(1);
    assertThat(gauge("raftwire.clock.difference")).isEqualTo(-1);
  }

  @ParameterizedTest
  @EnumSource(MeterNames.class)
  void closingTheRecorderRemovesAllMeters(MeterNames names) {
    try (MicrometerRecorder recorder = MicrometerRecorder.builder(registry).names(names).build()) {
      Traffic.reportAllEvents(recorder.peer(LOCAL, PEER));
      Traffic.reportAllEvents(recorder.unknownPeers(LOCAL));
    }
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void transportsThatShareARegistryAreDistinguishedByTags() {
    for (String member : List.of("a", "b")) {
      MicrometerRecorder recorder =
          MicrometerRecorder.builder(registry).tags(Tags.of("member", member)).build();
      recorder.peer(LOCAL, PEER).sent(PeerChannel.MESSAGE, MessageClass.APPEND, 1, 3);
    }
    assertThat(counter("raftwire.sent.bytes", "member", "a")).isEqualTo(3);
    assertThat(counter("raftwire.sent.bytes", "member", "b")).isEqualTo(3);
  }

  /** Returns all counts, including etcd's counters that are registered as gauges. */
  private Map<Meter.Id, Double> counts() {
    Map<Meter.Id, Double> counts = new HashMap<>();
    for (Meter meter : registry.getMeters()) {
      String name = meter.getId().getName();
      if (meter instanceof Counter counter) {
        counts.put(meter.getId(), counter.count());
      } else if (meter instanceof Timer timer) {
        counts.put(meter.getId(), (double) timer.count());
      } else if (name.endsWith("_success") || name.endsWith("_failures")) {
        counts.put(meter.getId(), ((Gauge) meter).value());
      }
    }
    return counts;
  }

  private Set<Meter.Id> ids() {
    return registry.getMeters().stream().map(Meter::getId).collect(Collectors.toSet());
  }

  private double counter(String name, String... tags) {
    return registry.get(name).tags(tags).counters().stream().mapToDouble(Counter::count).sum();
  }

  private static void remove(PeerRecorder peer) {
    peer.close();
    peer.removed();
  }

  private double gauge(String name, String... tags) {
    return registry.get(name).tags(tags).gauge().value();
  }

  private static String unit(DocumentedMeter meter) {
    return meter.getBaseUnit() == null ? "" : meter.getBaseUnit();
  }

  private static Set<String> keys(DocumentedMeter meter) {
    return Stream.of(meter.getKeyNames()).map(key -> key.asString()).collect(Collectors.toSet());
  }

  private static double seconds(Duration bound) {
    return bound.toNanos() / 1e9;
  }
}
