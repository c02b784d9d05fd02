// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.MemberId;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientRecorder;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.RaftwireObservation;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.SharedMeters;
import io.raftwire.metrics.internal.member.MemberGauges;
import io.raftwire.metrics.internal.member.MemberGauges.Member;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.ClusterStatus.MemberRole;
import io.raftwire.raft.node.ClusterStatus.MemberStatus;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.node.spi.RequestTracer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Publishes the meters of a {@link RaftNode} under the names that etcd's dashboards query: {@code
 * etcd_server_has_leader}, {@code _is_leader}, {@code _leader_changes_seen_total}, {@code
 * _proposals_committed_total}, {@code _proposals_applied_total}, {@code _proposals_pending}, {@code
 * _proposals_failed_total}, and {@code etcd_disk_wal_fsync_duration_seconds}. {@code
 * raftwire_node_events_total} counts each {@link NodeRecorder.Event}, and {@link MemberMeter} and
 * {@link NodeMeter} list the other meters. A registry can hold the meters of only one node. {@link
 * RaftwireMetrics#of} also sets up the transport's meters.
 */
public final class RaftNodeMetrics implements NodeRecorder {

  private final TransportRecorder transport;
  private final ClientPortRecorder clients;
  private final RequestTracer tracer;
  private final NodeEventMeters events;
  private final ReplicaHealth.Common common;
  private final ReplicaHealth health;
  private final MemberGauges members;
  private final Reports reports;

  private volatile int pending;

  /** Registers the node's meters in the given registry; its transport records nothing. */
  public RaftNodeMetrics(MeterRegistry registry) {
    this(registry, TransportRecorder.noop());
  }

  /**
   * Registers the node's meters in the given registry.
   *
   * @param transport the recorder for the node's transport, such as a {@link MicrometerRecorder}
   */
  public RaftNodeMetrics(MeterRegistry registry, TransportRecorder transport) {
    this(registry, transport, ObservationRegistry.NOOP);
  }

  /**
   * Registers the node's meters in the given registry, and observes its proposals and reads.
   *
   * @param observations receives {@link RaftwireObservation}s; {@code NOOP} turns them off
   */
  public RaftNodeMetrics(
      MeterRegistry registry, TransportRecorder transport, ObservationRegistry observations) {
    this.tracer = ObservationTracer.of(observations);
    this.transport = Objects.requireNonNull(transport, "transport");
    this.events = new NodeEventMeters(registry);
    SharedMeters shared = new SharedMeters(registry);
    this.clients = new ClientPortRecorder(shared, observations);
    MeterSet meters = new MeterSet(shared, Tags.empty(), Map.of());
    this.reports = Reports.of(registry);
    this.common =
        new ReplicaHealth.Common(registry.config().clock(), meters, reports, this::replica);
    this.health = new ReplicaHealth(common);
    // A node whose Raft thread stands still records that itself.
    this.members = new MemberGauges(registry, Tags.empty(), () -> false);
    reportCondition("STARTING", "starting");
    common.hasReplicas(true);
    Gauge.builder("etcd.server.proposals.pending", this, node -> node.pending)
        .description("Proposals of this member that are not committed yet")
        .register(registry);
  }

  private void reportCondition(String name, String phrase) {
    reports.detail("conditionName", () -> name);
    reports.detail("condition", () -> phrase);
  }

  private Stream<ReplicaHealth> replica() {
    return Stream.of(health);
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
  public RequestTracer tracer() {
    return tracer;
  }

  @Override
  public void event(Event event) {
    health.event(event);
    events.count(event);
  }

  @Override
  public synchronized void status(NodeStatus now) {
    health.status(now);
    reportCondition(now.condition().name(), now.condition().label());
    members.update(
        new MemberGauges.State(
            now.term(),
            now.leader().orElse(null),
            now.isLeader(),
            now.commitIndex(),
            now.appliedIndex()));
  }

  @Override
  public void stopped() {
    clients.stop();
    common.stopped();
    reportCondition("STOPPED", "stopped");
    pending = 0;
  }

  @Override
  public void followerLag(long entries) {
    health.followerLag(entries);
  }

  @Override
  public void logOpened(LongSupplier bytes, long maxBytes) {
    health.logOpened(bytes, maxBytes);
  }

  @Override
  public void volumeMeasured(LongSupplier freeBytes, LongSupplier requiredBytes) {
    health.volumeMeasured(freeBytes, requiredBytes);
  }

  @Override
  public void leaderChanged() {
    events.leaderChanges.increment();
  }

  @Override
  public void pending(int proposals) {
    pending = proposals;
  }

  @Override
  public void cluster(MemberId local, Supplier<ClusterStatus> view) {
    Map<MemberId, Member> all = new HashMap<>();
    view.get().members().forEach((id, member) -> all.put(id, toMember(member)));
    members.update(local, all);
  }

  private static Member toMember(MemberStatus member) {
    return new Member(member.role() != MemberRole.LEARNER, member.lag(), member.lastContact());
  }

  @Override
  public void succeeded(Duration duration) {
    events.proposals.record(duration);
  }

  @Override
  public void failed(RequestException.Reason reason) {
    events.failedProposals.increment();
  }

  @Override
  public void clocks(Optional<Duration> offset, Duration timeAhead) {
    common.clocks(offset, timeAhead);
  }

  @Override
  public void synced(Duration duration, int entries) {
    events.fsyncs.record(duration);
  }
}
