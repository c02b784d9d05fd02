// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.PeerChannel.MSGAPP;
import static io.raftwire.PeerChannel.PIPELINE;
import static io.raftwire.metrics.Readings.WAIT;
import static io.raftwire.metrics.Readings.eventually;
import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.raftwire.ClusterId;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.MemberId;
import io.raftwire.Payloads;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.CertificateExpiryMetrics;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.Traffic;
import io.raftwire.metrics.driver.RaftDriverMetrics;
import io.raftwire.metrics.node.MeteredHost.Discard;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * Compares each open panel and each alert with a known figure, on the scrapes before and after a
 * known action. The members 1, 2 and 3 have the instances a, b and c.
 */
@Tag("interop")
class PanelsAndAlertsInteropTest {

  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);
  private static final MemberId THREE = MemberId.of(3);
  private static final String LINK = " instance=a local=1 peer=2";

  // No link times out and no election starts by itself, however busy the machine is.
  private static final Duration NEVER = ofMinutes(5);

  // Scales for the values of a panel. A rate covers four minutes.
  private static final double TOTAL = 240;
  private static final double TOTAL_MEGABYTES = TOTAL / 1e6;
  private static final double MILLISECONDS = 1000;

  private final Set<String> tested = new HashSet<>();
  private final List<Mono<Void>> stops = new ArrayList<>();
  private final List<String> urls = new ArrayList<>();

  @TempDir private Path directory;

  @TestFactory
  Stream<DynamicTest> panelsAndAlerts() {
    Prometheus.require();
    return Stream.of(
            Stream.of(
                test("bytes between transports", this::bytes),
                test("bursts of drops", this::drops),
                test("a stopped peer", this::stoppedPeer),
                test("nodes", this::nodes),
                test("drivers", this::drivers),
                test("a host's lag", this::hostLag),
                test("failing hosts", this::failingHosts),
                test("durations", this::durations),
                test("certificates that need no renewal", this::freshCertificates)),
            faults().map(fault -> test(fault.alert(), () -> provoke(fault))),
            Stream.of(test("no open panel or alert lacks a test", this::complete)))
        .flatMap(tests -> tests);
  }

  private DynamicTest test(String name, Executable body) {
    return dynamicTest(
        name,
        () -> {
          urls.clear();
          urls.addAll(MeteredHost.freeUrls());
          try {
            body.execute();
          } finally {
            Mono.when(stops).block(WAIT);
            stops.clear();
          }
        });
  }

  private void complete() throws IOException {
    assertThat(tested)
        .containsAll(Dashboard.openPanels())
        .containsAll(Scrapes.matches("- alert: (\\w+)", Dashboard.resource("alerts.yml")));
  }

  // ---- real transports -------------------------------------------------------------------------

  private void bytes() throws Exception {
    Scrapes scrapes = scrapes();
    List<PrometheusMeterRegistry> registries = registries(scrapes, 2, Clock.SYSTEM);
    List<RaftHttpTransport> pair = connectedPair(scrapes, registries);
    scrapes.isHealthy(
        "Follower lag",
        "Leader changes",
        "Commit and apply rate",
        "Node events",
        "Round-trip time");
    scrapes.shows("Leader", 1, Map.of("1 at a", -1, "2 at b", -1));
    scrapes.shows("Peer active", 1, Map.of("1 → 2", 1, "2 → 1", 1));
    scrapes.shows("Drops by reason", TOTAL, Map.of("none", 0));

    Message bulk = bulk(10_000);
    pair.get(0).peer(TWO).send(Flux.range(0, 600).map(i -> bulk)).subscribe();
    pair.get(1).inbound().take(600).blockLast(WAIT);
    pair.get(1).inbound().subscribe();
    sendSnapshot(pair.get(0)).block(WAIT);
    // The sender counts a message after its write, so possibly after the receiver has it.
    RequiredSearch sent = registries.get(0).get("raftwire.sent.messages").tag("class", "bulk");
    eventually(() -> assertThat(sent.counters()).anyMatch(c -> c.count() == 600));
    scrapes.scrape().selectPeers("1|2");

    Map<String, Integer> classes =
        Map.of("bulk", 600 * bulk.getSerializedSize(), "snapshot", 2_000_000, "heartbeat", 0);
    scrapes.shows("Bytes sent by class", TOTAL, classes);
    scrapes.shows("Bytes received by class", TOTAL, classes);
    scrapes.shows("Bytes sent by peer", TOTAL_MEGABYTES, Map.of("1 → 2", 8, "2 → 1", 0));
    scrapes.shows("Bytes received by peer", TOTAL_MEGABYTES, Map.of("2 ← 1", 8, "1 ← 2", 0));
  }

  /** Member 2 consumes nothing, so the lane to it fills up. */
  private void drops() throws Exception {
    Scrapes scrapes = scrapes();
    List<PrometheusMeterRegistry> registries = registries(scrapes, 2, Clock.SYSTEM);
    RaftHttpTransport one = connectedPair(scrapes, registries).get(0);

    long dropped = burst(one);
    assertThat(dropped).isPositive();
    scrapes.scrape().shows("Drops by reason", TOTAL, Map.of("1 → 2 full", dropped));
    scrapes.hold(ofMinutes(7)).neverFired("RaftwireMessagesDropped");

    awaitSample(registries.get(1), "raftwire_inbound_stalled 1.0");
    for (int minute = 0; minute < 7; minute++) {
      burst(one);
      scrapes.scrape().hold(ofSeconds(45));
    }
    scrapes.fires(
        "RaftwireMessagesDropped",
        "severity=warning reason=full" + LINK,
        "Member 1 is dropping messages for 2 (full)");
    scrapes.fires(
        "RaftwireInboundStalled",
        "severity=warning instance=b",
        "b is not consuming inbound messages");
  }

  private void stoppedPeer() throws Exception {
    Scrapes scrapes = scrapes();
    List<RaftHttpTransport> pair = connectedPair(scrapes, registries(scrapes, 2, Clock.SYSTEM));

    pair.get(1).stop().block(WAIT);
    eventually(() -> assertThat(pair.get(0).peer(TWO).activeSince()).isEmpty());
    sendSnapshot(pair.get(0)).onErrorComplete().block(WAIT);
    scrapes.target("b", registry(Clock.SYSTEM)).scrape();
    scrapes.hold(ofMinutes(6)).shows("Peer active", 1, Map.of("1 → 2", 0));
    scrapes.fires(
        "RaftwirePeerInactive", "severity=warning" + LINK, "Member 1 has no connection to 2");
    scrapes.neverFired("RaftwireSnapshotsFailing");

    sendSnapshot(pair.get(0)).onErrorComplete().block(WAIT);
    scrapes.scrape().hold(ofMinutes(6));
    scrapes.fires(
        "RaftwireSnapshotsFailing",
        "severity=warning reason=connect" + LINK,
        "Snapshot transfers between 1 and 2 are failing (connect)");
  }

  /** The first scrape precedes the start, so that it checks the zeros of the first requests. */
  private List<RaftHttpTransport> connectedPair(
      Scrapes scrapes, List<PrometheusMeterRegistry> registries) throws IOException {
    List<RaftHttpTransport> pair = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      RaftHttpTransport transport =
          RaftHttpTransport.create(
              RaftHttpConfig.builder(MemberId.of(i + 1), ClusterId.of(1))
                  .listenUrls(PeerUrls.of(urls.get(i)))
                  .recorder(MicrometerRecorder.builder(registries.get(i)).build())
                  .snapshotStore(DirectorySnapshotStore.open(newDirectory()))
                  .linkTimeout(NEVER)
                  .drainTimeout(ofMillis(1))
                  .build());
      transport.addPeer(MemberId.of(2 - i), PeerUrls.of(urls.get(1 - i)));
      stops.add(transport.stop());
      pair.add(transport);
    }
    scrapes.scrape();
    Flux.fromIterable(pair).flatMap(RaftHttpTransport::start).blockLast(WAIT);
    for (PrometheusMeterRegistry registry : registries) {
      eventually(() -> assertThat(registry.find("raftwire.stream.age").meters()).hasSize(4));
    }
    eventually(() -> assertThat(pair.get(0).peer(TWO).activeSince()).isPresent());
    eventually(() -> assertThat(pair.get(1).peer(ONE).activeSince()).isPresent());
    scrapes.scrape().hold(ofMinutes(20));
    return pair;
  }

  /** Offers more than the lane and the sockets hold, and returns the number of drops. */
  private static long burst(RaftHttpTransport from) {
    Message bulk = bulk(4000);
    return IntStream.range(0, 20_000).filter(i -> from.offer(bulk) != SendOutcome.QUEUED).count();
  }

  private static Message bulk(int bytes) {
    return Payloads.bulk(TWO, ByteString.copyFrom(new byte[bytes])).toBuilder().setFrom(1).build();
  }

  private Mono<Void> sendSnapshot(RaftHttpTransport from) throws IOException {
    Snapshot.Builder snapshot =
        Snapshot.newBuilder().setMetadata(SnapshotMetadata.newBuilder().setIndex(7).setTerm(1));
    return from.sendSnapshot(
        Message.newBuilder()
            .setType(MessageType.MsgSnap)
            .setFrom(1)
            .setTo(2)
            .setSnapshot(snapshot)
            .build(),
        Files.write(directory.resolve("body"), new byte[2_000_000]));
  }

  // ---- real nodes, drivers and hosts -----------------------------------------------------------

  private void nodes() throws Exception {
    Scrapes scrapes = scrapes();
    Path data = newDirectory();
    List<PrometheusMeterRegistry> registries = registries(scrapes, 3, Clock.SYSTEM);
    List<RaftNode<String, String, Discard>> nodes =
        IntStream.range(0, 3).mapToObj(i -> node(i, data, registries.get(i))).toList();
    RaftNode<String, String, Discard> leader = nodes.get(0);
    Flux.fromIterable(nodes).flatMap(RaftNode::start).then(leader.found()).block(WAIT);
    leader.propose("").block(WAIT);
    awaitApplied(registries, leader.status().appliedIndex());
    registries.forEach(registry -> awaitSample(registry, "raftwire_node_ready 1.0"));
    scrapes.scrape().hold(ofMinutes(20)).isHealthy("Round-trip time");
    scrapes.shows("Leader", 1, Map.of("1 at a", 2, "2 at b", 1, "3 at c", 1));

    awaitSample(registries.get(0), "raftwire_node_follower_lag_entries 0.0");
    nodes.get(2).kill().block(WAIT);
    Flux.range(0, 20).concatMap(i -> leader.propose("")).blockLast(WAIT);
    awaitSample(registries.get(0), "raftwire_node_follower_lag_entries 20.0");
    awaitApplied(registries.subList(0, 2), leader.status().appliedIndex());
    scrapes.scrape().hold(ofMinutes(1));
    scrapes.shows("Leader", 1, Map.of("1 at a", 2, "2 at b", 1, "3 at c", 0));
    assertThatThreeLags(scrapes, 20);

    PrometheusMeterRegistry restarted = registry(Clock.SYSTEM);
    RaftNode<String, String, Discard> three = node(2, data, restarted);
    three.start().block(WAIT);
    awaitApplied(List.of(restarted), leader.status().appliedIndex());
    scrapes
        .target("c", restarted)
        .scrape()
        .shows("Leader changes", 1, Map.of("a", 0, "b", 0, "c", 0));

    leader.membership().transferLeadership(TWO).block(WAIT);
    for (RaftNode<?, ?, ?> node : List.of(leader, nodes.get(1), three)) {
      eventually(() -> assertThat(node.status().leader()).contains(TWO));
    }
    nodes.get(1).propose("").block(WAIT);
    awaitApplied(
        List.of(registries.get(0), registries.get(1), restarted),
        nodes.get(1).status().appliedIndex());
    scrapes.hold(ofMinutes(1)).scrape().shows("Leader changes", 1, Map.of("a", 1, "b", 1, "c", 1));

    // The process of the removed member is still scraped.
    nodes.get(1).membership().remove(THREE).block(WAIT);
    awaitSample(restarted, "etcd_server_has_leader 0.0");
    for (PrometheusMeterRegistry registry : registries.subList(0, 2)) {
      eventually(() -> assertThat(registry.find("raftwire.peer.active").meters()).hasSize(1));
    }
    scrapes.scrape().hold(ofMinutes(5)).neverFired(".*");
    scrapes.shows("Leader", 1, Map.of("1 at a", 1, "2 at b", 2, "3 at c", -2));
    scrapes.shows("Peer active", 1, Map.of("1 → 2", 1, "2 → 1", 1));
  }

  private RaftNode<String, String, Discard> node(int i, Path data, PrometheusMeterRegistry meters) {
    RaftNode<String, String, Discard> node =
        RaftNode.builder(MemberId.of(i + 1), new Discard(0), Codec.STRING, Codec.STRING)
            .directory(data.resolve("node-" + i))
            .url(urls.get(i))
            .initialMembers(String.join(",", urls))
            .heartbeatInterval(ofMillis(50))
            .electionTimeout(NEVER)
            .requestTimeout(NEVER)
            .transport(RaftHttpTransport.factory())
            .recorder(RaftwireMetrics.of(meters))
            .build();
    stops.add(node.kill());
    return node;
  }

  /** Member 3 is cut off and returns, in virtual time. */
  private void drivers() throws Exception {
    Scrapes scrapes = scrapes();
    VirtualTimeScheduler time = VirtualTimeScheduler.create();
    Set<Long> isolated = new HashSet<>();
    List<RaftDriver> drivers = new ArrayList<>();
    for (PrometheusMeterRegistry registry : registries(scrapes, 3, new MockClock())) {
      MemoryStorage storage = new MemoryStorage();
      RaftDriver driver =
          RaftDriver.builder(MemberId.of(drivers.size() + 1), storage)
              .scheduler(time)
              .recorder(new RaftDriverMetrics(registry))
              .build();
      drivers.add(driver);
      driver.bootstrap(List.of(ONE, TWO, THREE)).subscribe();
      driver
          .messages()
          .filter(m -> !isolated.contains(m.getFrom()) && !isolated.contains(m.getTo()))
          .flatMap(m -> drivers.get((int) m.getTo() - 1).process(m).onErrorComplete())
          .subscribe();
      driver.saveWith(storage::save).subscribe();
      driver.applyWith(work -> Mono.empty()).subscribe();
    }
    time.advanceTimeBy(ofMillis(100));
    drivers.get(0).campaign().subscribe();
    time.advanceTimeBy(ofSeconds(1));
    scrapes.scrape().hold(ofMinutes(20)).neverFired(".*");

    isolated.add(3L);
    Flux.range(0, 10_010)
        .flatMap(i -> drivers.get(0).propose(ByteString.copyFromUtf8("x")))
        .subscribe();
    time.advanceTimeBy(ofSeconds(5));
    assertThatThreeLags(scrapes.scrape(), 10_010);
    scrapes.hold(ofMinutes(11));
    scrapes.fires(
        "RaftwireFollowerLagging",
        "severity=warning instance=a local=1 peer=3",
        "Member 3, led by 1, lags by 10.01k entries");

    isolated.clear();
    time.advanceTimeBy(ofSeconds(5));
    scrapes.scrape().hold(ofMinutes(1));
    scrapes.shows("Follower lag", 1, Map.of("2 (led by 1)", 0, "3 (led by 1)", 0));
    scrapes.shows("Leader changes", 1, Map.of("a", 0, "b", 0, "c", 0));
  }

  private static void assertThatThreeLags(Scrapes scrapes, int lag) throws Exception {
    scrapes.shows(
        "Commit and apply rate",
        TOTAL,
        Map.of(
            "a committed", lag,
            "a applied", lag,
            "b committed", lag,
            "b applied", lag,
            "c committed", 0,
            "c applied", 0));
    scrapes.shows("Follower lag", 1, Map.of("2 (led by 1)", 0, "3 (led by 1)", lag));
  }

  private void hostLag() throws Exception {
    Scrapes scrapes = scrapes();
    List<PrometheusMeterRegistry> registries = registries(scrapes, 3, Clock.SYSTEM);
    List<RaftHost<String, String, Discard>> hosts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      hosts.add(
          RaftHost.builder(MemberId.of(i + 1), group -> new Discard(0), Codec.STRING, Codec.STRING)
              .directory(newDirectory())
              .url(urls.get(i))
              .initialMembers(String.join(",", urls))
              .balanceLeaders(false)
              .heartbeatInterval(ofMillis(50))
              .electionTimeout(NEVER)
              .requestTimeout(NEVER)
              .transport(HttpMultiplexTransport::create)
              .recorder(RaftwireMetrics.ofHost(registries.get(i)))
              .build());
      stops.add(hosts.get(i).kill());
    }
    RaftHost<String, String, Discard> first = hosts.get(0);
    Flux.fromIterable(hosts).flatMap(RaftHost::start).then(first.found()).block(WAIT);
    // The hosts take turns by group id, so the first one leads this group.
    RaftNode<String, String, Discard> group =
        first.createGroup(3).retryWhen(AFTER_PAUSE).then(first.startGroup(3)).block(WAIT);
    group.propose("").block(WAIT);
    awaitSample(registries.get(0), "raftwire_node_follower_lag_entries 0.0");
    for (PrometheusMeterRegistry registry : registries) {
      awaitSample(registry, "raftwire_node_ready 1.0");
      awaitSample(registry, "raftwire_host_at_risk_groups 0.0");
    }
    scrapes.scrape().hold(ofMinutes(20)).isHealthy("Round-trip time");
    scrapes.shows("Leader", 1, Map.of("1 at a", 2, "2 at b", 1, "3 at c", 1));

    awaitSample(registries.get(0), "raftwire_node_follower_lag_entries 0.0");
    hosts.get(2).kill().block(WAIT);
    Flux.range(0, 20).concatMap(i -> group.propose("")).blockLast(WAIT);
    awaitSample(registries.get(0), "raftwire_node_follower_lag_entries 20.0");
    scrapes.scrape().shows("Follower lag", 1, Map.of("slowest replica (led by 1)", 20));
  }

  private void failingHosts() throws Exception {
    Path data = newDirectory();
    try (MeteredHost one = new MeteredHost(1, urls, data);
        MeteredHost two = new MeteredHost(2, urls, data);
        MeteredHost three = new MeteredHost(3, urls, data)) {
      Mono.when(one.raft.start(), two.raft.start(), three.raft.start())
          .then(one.raft.found().retryWhen(AFTER_PAUSE))
          .then(one.raft.createGroup(1).retryWhen(AFTER_PAUSE))
          .then(one.raft.createGroup(2, Set.of(TWO)).retryWhen(AFTER_PAUSE))
          .block(WAIT);
      Scrapes scrapes = scrapes().target("a", one.registry).scrape();

      three.kill();
      awaitSample(one.registry, "raftwire_host_at_risk_groups 2.0");
      // The move waits for host 3, so the call does not complete.
      one.raft.admin().addReplica(2, THREE).onErrorComplete().subscribe();
      scrapes.scrapeWhen("raftwire_host_moves_blocked 1.0", "raftwire_host_at_risk_groups 2.0");
      scrapes.hold(ofMinutes(14)).neverFired("RaftwireMoveBlocked");
      scrapes.fires(
          "RaftwireGroupsAtRisk",
          "severity=warning instance=a",
          "One more failed host would stop 2 of the groups, as seen from a");
      scrapes.hold(ofMinutes(2));
      scrapes.fires(
          "RaftwireMoveBlocked",
          "severity=warning instance=a",
          "A replica cannot be moved or rebuilt, as seen from a");

      two.kill();
      scrapes.scrapeWhen("raftwire_host_stopped_groups 2.0").hold(ofMinutes(4));
      scrapes.fires(
          "RaftwireGroupsStopped",
          "severity=critical instance=a",
          "2 of the groups have no quorum, as seen from a");
    }
  }

  // ---- driven recorders, for faults that take hours or that a test cannot cause -----------------

  /**
   * The real recorder of host 1, with one group and the peer 2. Its gauges are at their thresholds.
   */
  private static final class Driven {
    final MockClock clock = new MockClock();
    final PrometheusMeterRegistry registry = registry(clock);
    final HostRecorder host = RaftwireMetrics.ofHost(registry);
    final NodeRecorder group = host.group(1);
    final PeerRecorder peer = host.transport().peer(ONE, TWO);

    Driven() {
      Traffic.reportLanes(peer);
      peer.active();
      status(RaftRole.LEADER, Optional.of(ONE), NodeStatus.Condition.READY);
      group.followerLag(10_000);
      group.logOpened(() -> 1500, 1000);
      group.volumeMeasured(() -> 2000, () -> 1000);
      host.clocks(Optional.of(ofSeconds(1)), ofSeconds(1));
    }

    void status(RaftRole role, Optional<MemberId> leader, NodeStatus.Condition condition) {
      group.status(
          new NodeStatus(
              role,
              leader,
              1,
              1,
              1,
              condition,
              leader.isPresent(),
              Members.NONE,
              StateComparison.NONE));
    }

    void diverge() {
      var disputed =
          new StateComparison(
              StateComparison.Outcome.NO_MAJORITY, 137_438_953_472_000L, Optional.empty());
      group.status(
          new NodeStatus(
              RaftRole.LEADER,
              Optional.of(ONE),
              1,
              1,
              1,
              NodeStatus.Condition.READY,
              true,
              Members.NONE,
              disputed));
    }

    void leaderlessFor(Duration time) {
      status(RaftRole.FOLLOWER, Optional.empty(), NodeStatus.Condition.NO_LEADER);
      clock.add(time);
    }

    void certificateExpires(Duration in, Duration validity) {
      host.transport().certificateExpires(Instant.now().plus(in), validity);
    }
  }

  /**
   * An action that raises an alert once it has preceded each scrape for some minutes, and not
   * earlier.
   */
  private record Fault(
      String alert, int minutes, Consumer<Driven> action, String labels, String summary) {}

  private static Stream<Fault> faults() {
    String warning = "severity=warning instance=a";
    return Stream.of(
        new Fault(
            "RaftwirePeerFlapping",
            3,
            driven -> driven.peer.streamOpened(MSGAPP, Direction.SEND),
            "severity=warning channel=msgapp direction=send" + LINK,
            "The msgapp stream (send) between 1 and 2 keeps reconnecting"),
        new Fault(
            "RaftwireQueueSlow",
            5,
            driven -> driven.peer.queued(MSGAPP, ofMillis(501).toNanos()),
            "severity=warning channel=msgapp" + LINK,
            "Messages from 1 to 2 are queued for more than 500 ms on msgapp"),
        new Fault(
            "RaftwireRoundTripSlow",
            5,
            driven -> driven.peer.probed(PIPELINE, ofMillis(151), Duration.ZERO),
            "severity=warning channel=pipeline" + LINK,
            "The round-trip time from 1 to 2 exceeds 150 ms"),
        new Fault(
            "RaftwireProbesFailing",
            5,
            driven -> driven.peer.probeFailed(PIPELINE),
            "severity=info channel=pipeline" + LINK,
            "Probes from 1 to 2 are failing"),
        new Fault(
            "RaftwireClocksDiffer",
            5,
            driven -> driven.peer.probed(PIPELINE, ofMillis(1), ofSeconds(-2)),
            "severity=info" + LINK,
            "The clocks of 1 and 2 differ by 2s"),
        new Fault(
            "RaftwireCertificateExpires",
            0,
            driven -> driven.certificateExpires(ofHours(5), ofDays(1)),
            warning + " certificate=peer",
            "Certificate peer of a expires in " + Scrapes.VALUE),
        new Fault(
            "RaftwireCertificateExpires",
            0,
            driven ->
                CertificateExpiryMetrics.of("web", () -> Instant.now().plus(ofHours(167)))
                    .bindTo(driven.registry),
            warning + " certificate=web",
            "Certificate web of a expires in " + Scrapes.VALUE),
        new Fault(
            "RaftwireCertificateReloadFailing",
            15,
            driven -> driven.host.transport().certificateReloadFailed(),
            warning + " outcome=failure",
            "a cannot load its changed certificates"),
        new Fault(
            "RaftwireGroupsWithoutLeader",
            0,
            driven -> driven.leaderlessFor(ofSeconds(31)),
            "severity=critical instance=a",
            "A group on a has had no leader for 31s"),
        new Fault(
            "RaftwireNotReady",
            0,
            driven -> driven.leaderlessFor(ofSeconds(61)),
            "severity=critical instance=a",
            "a has not been ready for 1m 1s"),
        new Fault(
            "RaftwireGroupsFailed",
            0,
            driven -> driven.host.groupFailed(1),
            warning,
            "Errors have stopped 1 of the groups on a"),
        new Fault(
            "RaftwireFollowerLagging",
            10,
            driven -> driven.group.followerLag(10_010),
            warning,
            "A follower of a lags by 10.01k entries"),
        new Fault(
            "RaftwireLogLarge",
            10,
            driven -> driven.group.logOpened(() -> 2048, 1000),
            warning,
            "The log of a has grown to 2kiB"),
        new Fault(
            "RaftwireDiskSpaceLow",
            1,
            driven -> driven.group.volumeMeasured(() -> 1024, () -> 1000),
            warning,
            "The volume of a has only 1kiB free"),
        new Fault(
            "RaftwireClockWrong",
            1,
            driven -> driven.host.clocks(Optional.of(ofSeconds(-2)), Duration.ZERO),
            warning,
            "The clock of a is wrong by 2s"),
        new Fault(
            "RaftwireTimeAhead",
            1,
            driven -> driven.host.clocks(Optional.empty(), ofSeconds(2)),
            warning,
            "The replicated time on a is 2s ahead of the clocks"),
        new Fault(
            "RaftwireStateDiverged",
            0,
            Driven::diverge,
            "severity=critical instance=a",
            "The state of a has diverged from that of other members after position 137438953472000"),
        new Fault(
            "RaftwireSnapshotOverdue",
            0,
            driven -> driven.group.event(Event.SNAPSHOT_FAILED),
            warning,
            "a has had no snapshot for 2h 0m 0s"),
        new Fault(
            "RaftwireAppendsDropped",
            5,
            driven -> driven.group.event(Event.APPEND_DROPPED),
            warning + " event=append_dropped",
            "a is dropping appends for lack of memory"));
  }

  private void provoke(Fault fault) throws Exception {
    Driven driven = new Driven();
    driven.clock.add(ofHours(2));
    Scrapes scrapes = scrapes().target("a", driven.registry).scrape().hold(ofMinutes(16));
    Runnable action = () -> fault.action().accept(driven);
    scrapes.repeat(4 * fault.minutes(), action).neverFired(".*");
    scrapes.repeat(1, action).hold(ofMinutes(2));
    scrapes.fires(fault.alert(), fault.labels(), fault.summary());
  }

  /** The 99th percentile is at 99 % of the bucket that holds all durations. */
  private void durations() throws Exception {
    Driven driven = new Driven();
    Scrapes scrapes = scrapes().target("a", driven.registry).scrape().hold(ofMinutes(1));
    scrapes.shows("Queue time", MILLISECONDS, Map.of("none", 0));

    scrapes.repeat(
        30,
        () -> {
          driven.peer.queued(MSGAPP, ofMillis(499).toNanos());
          driven.peer.probed(PIPELINE, ofMillis(149), ofSeconds(1));
        });
    scrapes.shows("Queue time", MILLISECONDS, Map.of("1 → 2 msgapp", 496));
    scrapes.shows("Round-trip time", MILLISECONDS, Map.of("1 → 2 p99", 149, "1 → 2 latest", 149));
    scrapes.neverFired(".*");
  }

  private void freshCertificates() throws Exception {
    Driven driven = new Driven();
    Scrapes scrapes = scrapes().target("a", driven.registry);
    driven.certificateExpires(ofHours(7), ofDays(1));
    scrapes.scrape();
    driven.certificateExpires(ofHours(169), ofDays(90));
    scrapes.scrape().neverFired(".*");
  }

  // ---- fixtures --------------------------------------------------------------------------------

  private Scrapes scrapes() throws IOException {
    return new Scrapes(directory, tested);
  }

  private Path newDirectory() throws IOException {
    return Files.createTempDirectory(directory, "data");
  }

  private static PrometheusMeterRegistry registry(Clock clock) {
    return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), clock);
  }

  private static List<PrometheusMeterRegistry> registries(Scrapes scrapes, int count, Clock clock) {
    List<PrometheusMeterRegistry> registries = new ArrayList<>();
    for (String instance : List.of("a", "b", "c").subList(0, count)) {
      PrometheusMeterRegistry registry = registry(clock);
      scrapes.target(instance, registry);
      registries.add(registry);
    }
    return registries;
  }

  private static void awaitApplied(List<PrometheusMeterRegistry> registries, long index) {
    registries.forEach(
        r -> awaitSample(r, "etcd_server_proposals_applied_total " + (double) index));
  }

  private static void awaitSample(PrometheusMeterRegistry registry, String sample) {
    eventually(() -> assertThat(registry.scrape().lines()).contains(sample));
  }
}
