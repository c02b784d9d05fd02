// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.ClusterId;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientRecorder;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.RaftwireObservation;
import io.raftwire.metrics.RaftwireTag;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.SharedMeters;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Publishes the meters of a host with many groups: {@link HostMeter}, part of {@link NodeMeter},
 * and the leader changes, failed proposals, fsyncs and events of {@link RaftNodeMetrics} as totals
 * of all groups. The number of time series does not depend on the number of groups, unless groups
 * are selected for meters of their own. A registry can hold the meters of only one host or node.
 * {@link RaftwireMetrics#ofHost(MeterRegistry)} also sets up the transport's meters.
 *
 * <p>Without a running group, {@code etcd_server_has_leader} and {@code raftwire_node_ready} are
 * absent. With thousands of groups, the meters of moves, stopped groups and groups at risk are up
 * to 5 s old. A scrape renews a ranking of the busiest groups that is at least 4 s old. Its rates
 * cover the time since the previous ranking.
 *
 * <p>The ten busiest groups of each direction are published by {@code rank}. One gauge has the
 * bytes per second, which is already a rate. Another has the group's id, which is rounded above
 * 2<sup>53</sup>. For a group's exact id or its complete history, select it. This query turns the
 * id into a label:
 *
 * <pre>{@code
 * raftwire_host_busiest_bytes_per_second * on (job, instance, direction, rank) group_left (group)
 *   count_values by (job, instance, direction, rank) ("group", raftwire_host_busiest_group)
 * }</pre>
 */
public final class RaftHostMetrics implements HostRecorder {

  private static final int MAX_LISTED_GROUPS = 20;

  private record Scan<T>(List<T> items, long expiry) {}

  private final TransportRecorder transport;
  private final ClientPortRecorder clients;
  private final LongPredicate selected;
  private final SharedMeters shared;
  private final Reports reports;
  private final MeterSet meters;
  private final GroupRecorder.Host host;
  private final Map<Long, GroupRecorder> groups = new ConcurrentHashMap<>();
  private final Set<Long> failed = ConcurrentHashMap.newKeySet();
  private final List<BusiestGroups> busiest;
  private int ranks; // Guarded by this.

  /**
   * Registers the host's meters in the given registry.
   *
   * @param transport the recorder for the host's transport, such as a {@link MicrometerRecorder}
   * @param selected whether the group with an id gets meters of its own, ten series, until it
   *     stops; tested at each start of a group, on any thread
   */
  public RaftHostMetrics(
      MeterRegistry registry, TransportRecorder transport, LongPredicate selected) {
    this(registry, transport, selected, ObservationRegistry.NOOP);
  }

  /**
   * Registers the host's meters in the given registry, and observes the proposals and reads of all
   * its groups.
   *
   * @param observations receives {@link RaftwireObservation}s; {@code NOOP} turns them off
   */
  public RaftHostMetrics(
      MeterRegistry registry,
      TransportRecorder transport,
      LongPredicate selected,
      ObservationRegistry observations) {
    this.transport = Objects.requireNonNull(transport, "transport");
    this.selected = Objects.requireNonNull(selected, "selected");
    this.shared = new SharedMeters(registry);
    this.clients = new ClientPortRecorder(shared, observations);
    this.reports = Reports.of(registry);
    Clock clock = registry.config().clock();
    this.meters = new MeterSet(shared, Tags.empty(), Map.of());
    this.host =
        new GroupRecorder.Host(
            clock,
            ObservationTracer.of(observations),
            new ReplicaHealth.Common(clock, meters, reports, () -> groups.values().stream()),
            new NodeEventMeters(registry),
            new PeerLeaders(meters),
            reports,
            new LongAdder(),
            new LongAdder());
    meters.gauge(HostMeter.COMMITTED, host.committed()::sum);
    meters.gauge(HostMeter.APPLIED, host.applied()::sum);
    meters.gauge(HostMeter.GROUPS, groups::size);
    meters.gauge(HostMeter.FAILED_GROUPS, failed::size);
    meters.gauge(HostMeter.LEADERS, () -> count(GroupRecorder::isLeader));
    meters.gauge(HostMeter.IS_LEADER, () -> count(GroupRecorder::isLeader) > 0 ? 1 : 0);
    meters.gauge(HostMeter.LEADERLESS_GROUPS, () -> count(group -> !group.hasLeader()));
    meters.gauge(
        HostMeter.LEADERLESS_TIME, () -> values(GroupRecorder::leaderlessNanos).max().orElse(0));
    meters.gauge(HostMeter.QUIESCENT_GROUPS, () -> count(GroupRecorder::isQuiescent));
    meters.gauge(HostMeter.PENDING, () -> values(GroupRecorder::pendingProposals).sum());
    meters.gauge(HostMeter.UNREADY_GROUPS, () -> count(group -> !group.isReady()));
    this.busiest =
        Stream.of(Direction.values())
            .map(direction -> new BusiestGroups(groups.values(), direction, clock))
            .toList();
    reports.detail("lags", this::lags);
  }

  private Map<MemberId, Long> lags() {
    Map<MemberId, Long> lags = new HashMap<>();
    groups.values().forEach(group -> group.addLags(lags));
    return lags;
  }

  /** Registers or removes the gauges that have a value only with enough groups. */
  private synchronized void groupsChanged() {
    int before = ranks;
    ranks = Math.min(groups.size(), BusiestGroups.RANKS);
    if (ranks != before) {
      busiest.forEach(ranking -> ranking.publish(meters, ranks));
      host.health().hasReplicas(ranks > 0);
      meters.gaugeIfKnown(
          HostMeter.HAS_LEADER, ranks > 0 ? () -> count(g -> !g.hasLeader()) == 0 ? 1 : 0 : null);
    }
  }

  private long count(Predicate<GroupRecorder> condition) {
    return groups.values().stream().filter(condition).count();
  }

  private LongStream values(ToLongFunction<GroupRecorder> value) {
    return groups.values().stream().mapToLong(value);
  }

  @Override
  public TransportRecorder transport() {
    return transport;
  }

  @Override
  public ClientRecorder clients() {
    return clients;
  }

  @Override
  public NodeRecorder group(long group) {
    MeterSet own =
        selected.test(group)
            ? new MeterSet(shared, Tags.empty(), Map.of(RaftwireTag.GROUP, Long.toString(group)))
            : null;
    GroupRecorder recorder = new GroupRecorder(group, host, own);
    groups.put(group, recorder);
    groupsChanged();
    failed.remove(group);
    return recorder;
  }

  @Override
  public void groupFailed(long group) {
    failed.add(group);
  }

  @Override
  public void groupStopped(long group) {
    GroupRecorder recorder = groups.remove(group);
    if (recorder != null) {
      recorder.remove();
      groupsChanged();
    }
  }

  @Override
  public void stopped() {
    clients.stop();
    host.health().stopped();
    meters.gaugeIfKnown(HostMeter.STOPPED_GROUPS, null);
    meters.gaugeIfKnown(HostMeter.AT_RISK_GROUPS, null);
    meters.gaugeIfKnown(HostMeter.RUNNING_MOVES, null);
    meters.gaugeIfKnown(HostMeter.MOVES_BLOCKED, null);
  }

  @Override
  public void groupRemoved(long group) {
    failed.remove(group);
  }

  @Override
  public void readiness(Supplier<String> condition) {
    reports.detail("condition", condition);
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public void readinessName(Supplier<String> name) {
    reports.detail("conditionName", name);
  }

  @Override
  public void cluster(Supplier<ClusterId> id) {
    reports.detail("cluster", id);
  }

  @Override
  public void groupsAtRisk(Supplier<List<Risk>> atRisk) {
    publish(HostMeter.AT_RISK_GROUPS, "atRisk", atRisk, RaftHostMetrics::summarizeRisks);
  }

  private static Map<String, Object> summarizeRisks(List<Risk> risks) {
    Map<String, Object> json = new HashMap<>(summarize(risks.stream().map(Risk::group).toList()));
    json.put(
        "failures",
        risks.stream()
            .flatMap(risk -> risk.fatalFailure().stream())
            .distinct()
            .limit(MAX_LISTED_GROUPS)
            .toList());
    return json;
  }

  @Override
  public void groupsStopped(Supplier<List<Long>> ids) {
    publish(HostMeter.STOPPED_GROUPS, "stopped", ids, RaftHostMetrics::summarize);
  }

  @Override
  public void zones(Supplier<Map<MemberId, String>> zones) {
    reports.detail("zones", zones);
  }

  @Override
  public void moves(Supplier<List<Move>> moves) {
    var last = new AtomicReference<>(new Scan<Move>(List.of(), host.clock().monotonicTime()));
    meters.gaugeIfKnown(
        HostMeter.RUNNING_MOVES, () -> scan(moves, last).stream().filter(Move::running).count());
    // It is no count, because a host lists only the first moves that cannot start.
    meters.gaugeIfKnown(
        HostMeter.MOVES_BLOCKED,
        () -> scan(moves, last).stream().anyMatch(move -> move.obstacle().isPresent()) ? 1 : 0);
    reports.detail("moves", () -> summarizeMoves(scan(moves, last)));
  }

  private static Map<String, Object> summarizeMoves(List<Move> moves) {
    long running = moves.stream().filter(Move::running).count();
    List<Map<String, Object>> first =
        moves.stream()
            .sorted(Comparator.comparing(move -> move.obstacle().isEmpty()))
            .limit(MAX_LISTED_GROUPS)
            .map(RaftHostMetrics::describe)
            .toList();
    return Map.of("running", running, "next", moves.size() - running, "first", first);
  }

  private static Map<String, Object> describe(Move move) {
    Map<String, Object> json = new HashMap<>();
    json.put("group", Long.toString(move.group()));
    json.put("cause", move.cause().name().toLowerCase(Locale.ROOT));
    json.put("running", move.running());
    move.from().ifPresent(id -> json.put("from", id));
    move.to().ifPresent(id -> json.put("to", id));
    move.obstacle().ifPresent(text -> json.put("obstacle", text));
    return json;
  }

  private <T> void publish(
      HostMeter meter, String detail, Supplier<List<T>> ids, Function<List<T>, Object> summary) {
    var last = new AtomicReference<>(new Scan<T>(List.of(), host.clock().monotonicTime()));
    meters.gaugeIfKnown(meter, () -> scan(ids, last).size());
    reports.detail(detail, () -> summary.apply(scan(ids, last)));
  }

  /**
   * Reuses a result for 100 times as long as it took, but for at most 5 s. Each scrape, sample and
   * report would otherwise examine every group of the cluster.
   */
  private <T> List<T> scan(Supplier<List<T>> source, AtomicReference<Scan<T>> last) {
    long start = host.clock().monotonicTime();
    Scan<T> scan = Objects.requireNonNull(last.get());
    if (start - scan.expiry() >= 0) {
      List<T> items = source.get();
      long took = host.clock().monotonicTime() - start;
      scan = new Scan<>(items, start + Math.min(100 * took, Duration.ofSeconds(5).toNanos()));
      last.set(scan);
    }
    return scan.items();
  }

  // The ids are strings, because JavaScript would round them.
  private static Map<String, Object> summarize(List<Long> groups) {
    return Map.of(
        "count",
        groups.size(),
        "first",
        groups.stream().limit(MAX_LISTED_GROUPS).map(String::valueOf).toList());
  }

  @Override
  public void clocks(Optional<Duration> offset, Duration timeAhead) {
    host.health().clocks(offset, timeAhead);
  }

  @Override
  public void synced(Duration duration, int entries) {
    host.events().fsyncs.record(duration);
  }

  @Override
  public void quiescent(long group, boolean quiescent) {
    GroupRecorder recorder = groups.get(group);
    if (recorder != null) {
      recorder.quiescent(quiescent);
    }
  }
}
