// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.Clock;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.TransportRecorder;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.metrics.internal.report.TimelineEvent;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.spi.RequestTracer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records one run of a group, its transport view and all its peers. It is a single small object
 * because a host has thousands. Except at a leader change and a leader's tick, recording takes no
 * lock and allocates nothing: it writes the group's own fields, which a scrape reads, and the
 * host's striped counters.
 */
final class GroupRecorder extends ReplicaHealth implements TransportRecorder, PeerRecorder {

  /** What the groups of a host share. */
  record Host(
      Clock clock,
      RequestTracer tracer,
      Common health,
      NodeEventMeters events,
      PeerLeaders leaders,
      Reports reports,
      LongAdder committed,
      LongAdder applied) {}

  private static final long[] NO_LAGS = {};

  // A restored or forced group skips at least this many indexes, which a joining replica passes.
  private static final long MIN_INDEX_JUMP = 1L << 32;

  final long id;
  final Bytes sent = new Bytes();
  final Bytes received = new Bytes();
  private final Host host;
  private final @Nullable MeterSet meters;

  // Written by one thread at a time.
  private boolean hasStatus;
  private boolean wasReady;
  private volatile long commitIndex;
  private volatile long appliedIndex;
  private volatile long leaderlessSinceNanos;
  private volatile long leader; // A member id, or 0 if none is known.
  private volatile boolean quiescent;
  private volatile int pending;
  // Pairs of a member id and its lag, or -1. An idle leader keeps them, so they must be small.
  private volatile long[] lags = NO_LAGS;

  /**
   * Creates the recorder of a group that has no leader yet.
   *
   * @param meters receives the group's own meters, or null if it has none
   */
  GroupRecorder(long id, Host host, @Nullable MeterSet meters) {
    super(host.health());
    this.id = id;
    this.host = host;
    this.meters = meters;
    this.leaderlessSinceNanos = host.clock().monotonicTime();
    if (meters != null) {
      meters.gauge(HostMeter.GROUP_SENT_BYTES, sent.total::get);
      meters.gauge(HostMeter.GROUP_RECEIVED_BYTES, received.total::get);
      meters.gauge(HostMeter.GROUP_HAS_LEADER, () -> hasLeader() ? 1 : 0);
      meters.gauge(HostMeter.GROUP_IS_LEADER, () -> isLeader() ? 1 : 0);
      meters.gauge(HostMeter.GROUP_QUIESCENT, () -> quiescent ? 1 : 0);
      meters.gauge(HostMeter.GROUP_PENDING, () -> pending);
      meters.counter(HostMeter.GROUP_LEADER_CHANGES);
      meters.counter(HostMeter.GROUP_FAILED);
    }
  }

  @Override
  long group() {
    return id;
  }

  boolean hasLeader() {
    return leader != 0;
  }

  boolean isQuiescent() {
    return quiescent;
  }

  int pendingProposals() {
    return pending;
  }

  long leaderlessNanos() {
    return hasLeader() ? 0 : host.clock().monotonicTime() - leaderlessSinceNanos;
  }

  /** Merges the lags that a leader sees into the maximum of each host, which is -1 if unknown. */
  void addLags(Map<MemberId, Long> hosts) {
    long[] pairs = lags;
    for (int i = 0; i < pairs.length; i += 2) {
      MemberId of = Addressing.BY_HOST.hostOf(MemberId.of(pairs[i]));
      hosts.merge(of, pairs[i + 1], (a, b) -> a < 0 || b < 0 ? -1 : Math.max(a, b));
    }
  }

  void quiescent(boolean now) {
    quiescent = now;
  }

  /** Removes the group's own meters. Not {@link #close}, which each removed peer calls. */
  void remove() {
    setLeader(0, leadingPeer());
    setLeading(false);
    setDiverged(null);
    if (meters != null) {
      meters.retire();
    }
  }

  // ---- node ------------------------------------------------------------------------------------

  @Override
  public TransportRecorder transport() {
    return this;
  }

  @Override
  public RequestTracer tracer() {
    return host.tracer();
  }

  @Override
  public synchronized void status(NodeStatus now) {
    long peerBefore = leadingPeer();
    if (now.isLeader() && !isLeader()) {
      host.reports().record(TimelineEvent.groupElected());
    }
    super.status(now);
    if (!isLeader()) {
      lags = NO_LAGS;
    }
    // What a replica replays or receives to catch up after its start is not throughput.
    if (wasReady) {
      addProgress(host.committed(), now.commitIndex() - commitIndex);
      addProgress(host.applied(), now.appliedIndex() - appliedIndex);
    }
    commitIndex = now.commitIndex();
    appliedIndex = now.appliedIndex();
    if (!hasStatus && meters != null) {
      meters.gauge(HostMeter.GROUP_COMMIT_INDEX, () -> commitIndex);
      meters.gauge(HostMeter.GROUP_APPLIED_INDEX, () -> appliedIndex);
    }
    hasStatus = true;
    wasReady |= now.ready();
    if (hasLeader() && now.leader().isEmpty()) {
      leaderlessSinceNanos = host.clock().monotonicTime();
    }
    setLeader(now.leader().isPresent() ? now.leader().orElseThrow().value() : 0, peerBefore);
  }

  @Override
  public void cluster(MemberId local, Supplier<ClusterStatus> view) {
    if (isLeader()) {
      var members = view.get().members();
      long[] pairs = new long[2 * members.size()];
      int next = 0;
      for (var member : members.entrySet()) {
        pairs[next++] = member.getKey().value();
        pairs[next++] = member.getValue().lag().orElse(-1);
      }
      lags = pairs;
    }
  }

  private void setLeader(long member, long peerBefore) {
    leader = member;
    if (leadingPeer() != peerBefore) {
      host.leaders().move(peerBefore, leadingPeer());
    }
  }

  private long leadingPeer() {
    return isLeader() || !hasLeader() ? PeerLeaders.NO_PEER : leader & Addressing.MAX_HOST_ID;
  }

  private static void addProgress(LongAdder total, long entries) {
    if (entries > 0 && entries < MIN_INDEX_JUMP) {
      total.add(entries);
    }
  }

  @Override
  public void leaderChanged() {
    host.events().leaderChanges.increment();
    count(HostMeter.GROUP_LEADER_CHANGES);
  }

  @Override
  public void pending(int proposals) {
    pending = proposals;
  }

  @Override
  public void succeeded(Duration duration) {
    host.events().proposals.record(duration);
  }

  @Override
  public void failed(RequestException.Reason reason) {
    host.events().failedProposals.increment();
    count(HostMeter.GROUP_FAILED);
  }

  @Override
  public void event(Event event) {
    super.event(event);
    host.events().count(event);
  }

  private void count(HostMeter meter) {
    if (meters != null) {
      meters.counter(meter).increment();
    }
  }

  // ---- transport view --------------------------------------------------------------------------

  @Override
  public PeerRecorder peer(MemberId local, MemberId peer) {
    return this;
  }

  @Override
  public PeerRecorder unknownPeers(MemberId local) {
    return this;
  }

  @Override
  public void sent(
      PeerChannel channel, MessageClass messageClass, long messages, long messageBytes) {
    sent.total.addAndGet(messageBytes);
  }

  @Override
  public void received(
      PeerChannel channel, MessageClass messageClass, long messages, long messageBytes) {
    received.total.addAndGet(messageBytes);
  }

  /** The message bytes of one direction. */
  static final class Bytes {

    private final AtomicLong total = new AtomicLong();
    private long taken;

    /** Returns the bytes since the previous call. Calls must not overlap. */
    long takeRecent() {
      long before = taken;
      taken = total.get();
      return taken - before;
    }
  }
}
