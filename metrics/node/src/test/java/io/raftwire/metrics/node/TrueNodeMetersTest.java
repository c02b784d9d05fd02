// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.metrics.Readings.WAIT;
import static io.raftwire.metrics.Readings.eventually;
import static io.raftwire.metrics.Readings.secondsSince;
import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.raftwire.MemberId;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.Readings;
import io.raftwire.metrics.node.MeteredHost.Discard;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Compares the meters of real nodes and hosts with the files, the API and a stopwatch. */
class TrueNodeMetersTest {

  // Only the founding election takes place, however busy the machine is.
  private static final Duration NEVER = Duration.ofMinutes(5);
  private static final Duration HEARTBEAT = Duration.ofMillis(50);
  private static final long MAX_LOG_BYTES = 64 << 20;
  private static final String COMMAND = "x".repeat(10_000);
  private static final String[] STORAGE = {
    "raftwire.node.log.size",
    "raftwire.node.log.limit",
    "raftwire.node.disk.free",
    "raftwire.node.disk.required"
  };

  private final List<String> urls = MeteredHost.freeUrls();
  private final List<Readings> meters = Stream.generate(Readings::new).limit(3).toList();
  private final List<Mono<Void>> kills = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    Mono.when(kills).block(WAIT);
  }

  @Test
  void nodes() throws IOException {
    long created = System.nanoTime();
    List<RaftNode<String, String, Discard>> nodes = Stream.of(0, 1, 2).map(this::node).toList();
    meters.get(0).assertAbsent(STORAGE);
    meters.get(0).assertAbsent("raftwire.node.term", "raftwire.node.follower.lag");
    Flux.fromIterable(nodes).flatMap(RaftNode::start).then(nodes.get(0).found()).block(WAIT);
    eventually(() -> assertThat(nodes).allMatch(node -> node.status().ready()));
    RaftNode<String, String, Discard> leader = nodes.get(0);
    Readings own = meters.get(0);
    leader.propose("").block(WAIT);
    for (int i = 0; i < 3; i++) {
      int member = i;
      eventually(
          () -> assertNode(member, nodes.get(member).status(), leader.status().appliedIndex()));
    }
    eventually(() -> own.of("raftwire.node.follower.lag").isZero());
    meters.get(1).assertAbsent("raftwire.node.follower.lag", "raftwire.member.lag");

    // Without member 3, each command needs an fsync on the leader, and is one that 3 lacks.
    long stopping = System.nanoTime();
    nodes.get(2).kill().block(WAIT);
    long stopped = System.nanoTime();
    double fsyncs = own.value("etcd.disk.wal.fsync.duration");
    Flux.range(0, 20).concatMap(n -> leader.propose(COMMAND)).blockLast(WAIT);
    own.of("etcd.disk.wal.fsync.duration").isBetween(fsyncs + 20, fsyncs + 41);
    own.secondsOf("etcd.disk.wal.fsync.duration").isStrictlyBetween(0.0, secondsSince(created));
    eventually(
        () -> {
          own.of("raftwire.node.proposal.duration").isEqualTo(21);
          own.of("raftwire.node.follower.lag").isEqualTo(20);
          own.of("raftwire.member.lag", "peer", "3").isEqualTo(20);
          own.of("raftwire.member.lag", "peer", "2").isZero();
          own.of("raftwire.node.log.size").isEqualTo((double) logBytes(0));
          own.of("raftwire.member.last.contact", "peer", "3")
              .isBetween(secondsSince(stopped) / 2, secondsSince(created));
        });
    own.secondsOf("raftwire.node.proposal.duration").isStrictlyBetween(0.0, secondsSince(created));
    assertVolume(own);
    assertStopped(meters.get(2), stopping, stopped);

    // The log passes snapshotCount once.
    own.of("raftwire.node.events", "event", "snapshot_taken").isZero();
    long before = System.nanoTime();
    Flux.range(0, 20).flatMap(n -> leader.propose("")).blockLast(WAIT);
    eventually(() -> own.of("raftwire.node.events", "event", "snapshot_taken").isOne());
    own.of("raftwire.node.snapshot.age").isStrictlyBetween(0.0, secondsSince(before));

    nodes.get(1).kill().block(WAIT);
    Flux.range(0, 3).flatMap(n -> leader.propose("").onErrorComplete()).subscribe();
    eventually(() -> own.of("etcd.server.proposals.pending").isEqualTo(3));
    own.of("etcd.server.proposals.failed").isZero();
    stopping = System.nanoTime();
    leader.kill().block(WAIT);
    assertStopped(own, stopping, System.nanoTime());
    eventually(() -> own.of("etcd.server.proposals.failed").isEqualTo(3));
  }

  @Test
  void aNodeThatRestartsWithinATermCountsNoChangeOfTheLeader() {
    List<RaftNode<String, String, Discard>> nodes = Stream.of(0, 1, 2).map(this::node).toList();
    Flux.fromIterable(nodes).flatMap(RaftNode::start).then(nodes.get(0).found()).block(WAIT);
    nodes.get(2).propose("").block(WAIT);
    nodes.get(2).stop().block(WAIT);

    Readings restarted = new Readings();
    var again = builder(2).recorder(RaftwireMetrics.of(restarted.registry)).build();
    kills.add(again.kill());
    again.start().then(again.propose("")).block(WAIT);

    meters.get(2).of("etcd.server.leader.changes.seen").isOne();
    restarted.of("etcd.server.has.leader").isOne();
    restarted.of("etcd.server.leader.changes.seen").isZero();
  }

  private void assertNode(int member, NodeStatus status, long index) {
    Readings own = meters.get(member);
    own.of("raftwire.node.ready").isOne();
    own.of("raftwire.node.unready.time").isZero();
    own.of("raftwire.node.term").isEqualTo((double) status.term());
    own.of("etcd.server.has.leader").isOne();
    own.of("etcd.server.is.leader").isEqualTo(member == 0 ? 1 : 0);
    own.of("etcd.server.leader.changes.seen").isOne();
    own.of("etcd.server.proposals.committed").isEqualTo((double) index);
    own.of("etcd.server.proposals.applied").isEqualTo((double) index);
    own.of("raftwire.member.voter").isEqualTo(3);
    own.of("raftwire.member.leader").isOne();
    own.of("raftwire.member.leader", "peer", "1").isOne();
    own.of("raftwire.member.local").isOne();
    own.of("raftwire.member.local", "peer", Integer.toString(member + 1)).isOne();
  }

  private void assertVolume(Readings own) throws IOException {
    FileStore volume = Files.getFileStore(directory);
    own.of("raftwire.node.log.limit").isEqualTo((double) MAX_LOG_BYTES);
    // Other processes use the volume too.
    own.of("raftwire.node.disk.free")
        .isCloseTo((double) volume.getUsableSpace(), within(0.05 * volume.getTotalSpace()));
    own.of("raftwire.node.disk.required")
        .isStrictlyBetween((double) logBytes(0), logBytes(0) + 0.11 * volume.getTotalSpace());
  }

  private static void assertStopped(Readings own, long notBefore, long notAfter) {
    double min = secondsSince(notAfter);
    own.of("raftwire.node.unready.time").isBetween(min, secondsSince(notBefore));
    own.of("raftwire.node.ready").isZero();
    own.of("etcd.server.has.leader").isZero();
    own.of("etcd.server.proposals.pending").isZero();
    own.assertAbsent(STORAGE);
    own.assertAbsent("raftwire.node.follower.lag", "raftwire.member.lag", "raftwire.peer.rtt");
  }

  @Test
  void hosts() {
    List<RaftHost<String, String, Discard>> hosts = Stream.of(0, 1).map(this::host).toList();
    Flux.fromIterable(hosts).flatMap(RaftHost::start).then(hosts.get(0).found()).block(WAIT);
    // The hosts take turns by group id, so the first one leads this group.
    RaftNode<String, String, Discard> group =
        hosts
            .get(0)
            .createGroup(2)
            .retryWhen(AFTER_PAUSE)
            .then(hosts.get(0).startGroup(2))
            .block(WAIT);
    Readings own = meters.get(0);
    Readings other = meters.get(1);
    group.propose("").block(WAIT);
    long first = group.status().appliedIndex();
    eventually(() -> own.of("raftwire.group.applied.index").isEqualTo((double) first));
    double committed = own.value("etcd.server.proposals.committed");
    double applied = own.value("etcd.server.proposals.applied");

    Flux.range(0, 20).concatMap(n -> group.propose(COMMAND)).blockLast(WAIT);
    eventually(
        () -> {
          own.of("etcd.server.proposals.committed").isEqualTo(committed + 20);
          own.of("etcd.server.proposals.applied").isEqualTo(applied + 20);
          own.of("raftwire.group.sent.bytes").isBetween(200_000.0, 300_000.0);
          other.of("raftwire.group.received.bytes").isBetween(200_000.0, 300_000.0);
          other.of("raftwire.host.peer.leaders", "peer", "1").isOne();
          own.of("raftwire.node.follower.lag").isZero();
          for (Readings host : List.of(own, other)) {
            host.of("raftwire.group.commit.index").isEqualTo(first + 20.0);
            host.of("raftwire.group.applied.index").isEqualTo(first + 20.0);
            host.of("raftwire.group.has.leader").isOne();
            host.of("raftwire.group.leader.changes").isOne();
            host.of("raftwire.group.is.leader").isEqualTo(host.equals(own) ? 1 : 0);
            host.of("etcd.server.is.leader").isEqualTo(host.equals(own) ? 1 : 0);
            host.of("etcd.server.has.leader").isOne();
            host.of("raftwire.host.unready.groups").isZero();
            host.of("raftwire.host.stopped.groups").isZero();
            host.of("raftwire.host.at.risk.groups").isOne();
            host.of("raftwire.host.busiest.group", "direction", "send").isEqualTo(2);
          }
        });
    other.assertAbsent("raftwire.node.follower.lag");

    hosts.get(1).kill().block(WAIT);
    other.assertAbsent(STORAGE);
    other.assertAbsent(
        "raftwire.node.ready",
        "etcd.server.has.leader",
        "raftwire.host.stopped.groups",
        "raftwire.host.at.risk.groups",
        "raftwire.host.busiest.group");
    Flux.range(0, 3).flatMap(n -> group.propose("").onErrorComplete()).subscribe();
    eventually(
        () -> {
          own.of("raftwire.group.pending.proposals").isEqualTo(3);
          own.of("etcd.server.proposals.pending").isEqualTo(3);
          own.of("raftwire.group.quiescent").isZero();
        });

    // Without a quorum, the commands that exceed the memory budget are refused.
    AtomicInteger refused = new AtomicInteger();
    String large = "x".repeat(500_000);
    Flux.range(0, 40)
        .flatMap(
            n -> group.propose(large).doOnError(e -> refused.incrementAndGet()).onErrorComplete())
        .subscribe();
    eventually(
        () -> {
          own.of("raftwire.group.failed.proposals").isPositive().isEqualTo(refused.get());
          own.of("etcd.server.proposals.failed").isEqualTo(refused.get());
        });
  }

  @Test
  @Tag("long")
  void clocks() {
    AtomicLong seconds = new AtomicLong(5000);
    List<RaftNode<String, String, Discard>> nodes = new ArrayList<>();
    for (int i : List.of(0, 1, 2)) {
      nodes.add(
          builder(i)
              .electionTimeout(HEARTBEAT.multipliedBy(10))
              .clock(() -> Instant.ofEpochSecond(seconds.get() - (i == 2 ? 70 : 0)))
              .build());
      kills.add(nodes.get(i).kill());
    }
    Flux.fromIterable(nodes)
        .flatMap(RaftNode::start)
        .then(nodes.get(0).found().retryWhen(AFTER_PAUSE))
        .block(WAIT);
    Readings own = meters.get(0);
    eventually(() -> meters.get(2).of("raftwire.node.clock.offset").isEqualTo(-70));
    eventually(() -> own.of("raftwire.node.clock.offset").isZero());
    nodes.get(0).propose("").retryWhen(AFTER_PAUSE).block(WAIT);

    seconds.addAndGet(-600);
    eventually(() -> own.of("raftwire.node.time.ahead").isCloseTo(600, within(70.0)));
    nodes.get(0).resetTime().retryWhen(AFTER_PAUSE).block(WAIT);
    eventually(() -> own.of("raftwire.node.time.ahead").isZero());

    nodes.subList(1, 3).forEach(node -> node.kill().block(WAIT));
    meters.get(2).assertAbsent("raftwire.node.clock.offset", "raftwire.node.time.ahead");
    eventually(() -> own.assertAbsent("raftwire.node.clock.offset"));
  }

  private long logBytes(int member) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("node-" + member))) {
      return files
          .filter(file -> file.toString().endsWith(".seg"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }

  private RaftNode<String, String, Discard> node(int i) {
    RaftNode<String, String, Discard> node = builder(i).build();
    kills.add(node.kill());
    return node;
  }

  private RaftNodeBuilder<String, String, Discard> builder(int i) {
    return RaftNode.builder(MemberId.of(i + 1), new Discard(0), Codec.STRING, Codec.STRING)
        .directory(directory.resolve("node-" + i))
        .url(urls.get(i))
        .initialMembers(String.join(",", urls))
        .heartbeatInterval(HEARTBEAT)
        .electionTimeout(NEVER)
        .requestTimeout(NEVER)
        .maxLogBytes(MAX_LOG_BYTES)
        .snapshotCount(40)
        .transport(RaftHttpTransport.factory())
        .recorder(RaftwireMetrics.of(meters.get(i).registry));
  }

  private RaftHost<String, String, Discard> host(int i) {
    RaftHost<String, String, Discard> host =
        RaftHost.builder(MemberId.of(i + 1), group -> new Discard(0), Codec.STRING, Codec.STRING)
            .directory(directory.resolve("host-" + i))
            .url(urls.get(i))
            .initialMembers(String.join(",", urls.subList(0, 2)))
            .replicas(2)
            .memoryBytes(16 << 20)
            .balanceLeaders(false)
            .heartbeatInterval(HEARTBEAT)
            .electionTimeout(NEVER)
            .requestTimeout(NEVER)
            .transport(HttpMultiplexTransport::create)
            .recorder(RaftwireMetrics.ofHost(meters.get(i).registry, group -> true))
            .build();
    kills.add(host.kill());
    return host;
  }
}
