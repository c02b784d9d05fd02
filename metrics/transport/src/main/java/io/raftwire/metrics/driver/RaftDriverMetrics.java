// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.driver;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.raftwire.MemberId;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.SharedMeters;
import io.raftwire.metrics.internal.member.MemberGauges;
import io.raftwire.metrics.internal.member.MemberGauges.Member;
import io.raftwire.metrics.internal.member.MemberGauges.State;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.metrics.internal.report.TimelineEvent;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.driver.DriverRecorder;
import io.raftwire.raft.driver.DriverStatus;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raftpb.ConfState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the {@link MemberMeter}s of a {@code RaftDriver}, under the names that the dashboards
 * and the alert rules use for a node.
 *
 * <pre>{@code
 * RaftDriver.builder(id, storage).recorder(new RaftDriverMetrics(registry))
 * }</pre>
 *
 * <p>The gauges are at most one tick old, also while a stage hangs. After the driver has
 * terminated, and while the algorithm's thread stands still, they show a member that is not ready
 * and knows no leader.
 *
 * <p>Drivers that share a registry need {@linkplain #RaftDriverMetrics(MeterRegistry, Iterable)
 * tags}. Pass the same instance to a driver that replaces a stopped one, or {@link #close} it
 * first. Thread-safe.
 */
public final class RaftDriverMetrics implements DriverRecorder, AutoCloseable {

  private final Clock clock;
  private final MeterSet meters;
  private final MemberGauges gauges;
  private final Reports reports;
  // These times are from the registry's monotonic clock.
  private final Map<StageName, Long> callStarts = new ConcurrentHashMap<>();
  private final Map<MemberId, Long> contacts = new HashMap<>(); // Guarded by this.
  private volatile long unreadySince;
  private volatile long statusTime;
  private volatile @Nullable DriverStatus last;
  private boolean closed; // Guarded by this.
  private long knownTerm = -1; // That of the first status or of the last leader. Guarded by this.

  /** Registers the driver's meters in the given registry. */
  public RaftDriverMetrics(MeterRegistry registry) {
    this(registry, Tags.empty());
  }

  /**
   * Registers the meters of one of several drivers in the given registry.
   *
   * @param tags added to every meter. Give the same ones to the recorder of the driver's transport.
   */
  public RaftDriverMetrics(MeterRegistry registry, Iterable<Tag> tags) {
    clock = registry.config().clock();
    meters = new MeterSet(new SharedMeters(registry), Tags.of(tags), Map.of());
    gauges = new MemberGauges(registry, Tags.of(tags), this::isExpired);
    reports = Reports.of(registry);
    unreadySince = clock.monotonicTime();
    reportCondition();
    meters.gauge(MemberMeter.READY, () -> isReady() ? 1 : 0);
    meters.gauge(MemberMeter.UNREADY_TIME, () -> isReady() ? 0 : nanosSince(unreadySince));
    meters.gauge(MemberMeter.UPGRADE_REQUIRED, () -> requiresUpgrade() ? 1 : 0);
    meters.counter(MemberMeter.LEADER_CHANGES);
    for (StageName stage : StageName.values()) {
      meters.timer(MemberMeter.STAGE_DURATION, stage.label());
      meters.gauge(
          MemberMeter.STAGE_ACTIVE, () -> nanosSince(callStarts.get(stage)), stage.label());
    }
  }

  private void reportCondition() {
    reports.detail("conditionName", this::conditionName);
    reports.detail("condition", () -> conditionName().toLowerCase(Locale.ROOT).replace('_', ' '));
  }

  private String conditionName() {
    DriverStatus now = last;
    return now == null ? "STARTING" : (isExpired() ? Condition.STALLED : now.condition()).name();
  }

  private boolean isExpired() {
    DriverStatus now = last;
    return now != null
        && now.condition() != Condition.STOPPED
        && nanosSince(statusTime) > now.lifetime().toNanos();
  }

  private boolean isReady() {
    DriverStatus now = last;
    return now != null && now.condition() == Condition.READY && !isExpired();
  }

  private boolean requiresUpgrade() {
    DriverStatus now = last;
    return now != null && now.condition() == Condition.UPGRADE_REQUIRED;
  }

  private long nanosSince(@Nullable Long time) {
    return time == null ? 0 : clock.monotonicTime() - time;
  }

  @Override
  public synchronized void status(DriverStatus status) {
    if (closed) {
      return;
    }
    recordHang(status, Condition.SAVE_STAGE_HANGS, StageName.SAVE);
    recordHang(status, Condition.APPLY_STAGE_HANGS, StageName.APPLY);
    statusTime = clock.monotonicTime();
    last = status;
    reportCondition(); // Another driver of this registry may have closed.
    if (isReady()) {
      unreadySince = statusTime;
    }
    RaftStatus raft = status.raft();
    boolean stopped = status.condition() == Condition.STOPPED;
    long leaderId = raft.softState().leader();
    MemberId leader = stopped || leaderId == 0 ? null : MemberId.of(leaderId);
    MemberId local = MemberId.of(raft.id());
    State state =
        new State(raft.term(), leader, local.equals(leader), raft.commit(), raft.applied());
    gauges.update(state);
    countLeaderChange(state);
    contacts.put(local, clock.monotonicTime());
    status.senders().forEach(sender -> contacts.put(sender, clock.monotonicTime()));
    Map<MemberId, Member> members = members(status);
    contacts.keySet().retainAll(members.keySet());
    gauges.update(local, members);
    Optional<Long> maxLag =
        status.lags().entrySet().stream()
            .filter(lag -> !lag.getKey().equals(local))
            .map(Map.Entry::getValue)
            .max(Long::compare);
    meters.gaugeIfKnown(MemberMeter.FOLLOWER_LAG, maxLag.isPresent() ? maxLag::get : null);
    // A driver that has stopped applying no longer counts the entries that it has yet to apply.
    boolean applies = !stopped && !requiresUpgrade();
    meters.gaugeIfKnown(MemberMeter.BACKLOG, applies ? status::backlogBytes : null);
    if (stopped) {
      callStarts.clear(); // The driver cancels a call that hangs, which then never ends.
    }
  }

  // A member that reconnects or restarts finds the leader of a term that it knows already.
  private void countLeaderChange(State state) {
    if (knownTerm < 0) {
      knownTerm = state.leads() ? 0 : state.term();
    }
    if (state.leader() != null && state.term() > knownTerm) {
      knownTerm = state.term();
      meters.counter(MemberMeter.LEADER_CHANGES).increment();
    }
  }

  private void recordHang(DriverStatus now, Condition hangs, StageName stage) {
    DriverStatus before = last;
    if (now.condition() == hangs && (before == null || before.condition() != hangs)) {
      reports.record(TimelineEvent.stageHangs(stage.label()));
    }
  }

  private Map<MemberId, Member> members(DriverStatus status) {
    ConfState all = status.raft().members();
    Map<MemberId, Member> members = new HashMap<>();
    all.getLearnersList().forEach(id -> members.put(MemberId.of(id), member(id, false, status)));
    Stream.concat(all.getVotersList().stream(), all.getVotersOutgoingList().stream())
        .forEach(id -> members.put(MemberId.of(id), member(id, true, status)));
    return members;
  }

  private Member member(long id, boolean voter, DriverStatus status) {
    Long lag = status.lags().get(MemberId.of(id));
    return new Member(
        voter,
        lag == null ? OptionalLong.empty() : OptionalLong.of(lag),
        Optional.ofNullable(contacts.get(MemberId.of(id)))
            .map(time -> Duration.ofNanos(nanosSince(time))));
  }

  @Override
  public void callStarted(StageName stage) {
    callStarts.put(stage, clock.monotonicTime());
  }

  @Override
  public void callEnded(StageName stage) {
    Long start = callStarts.remove(stage);
    if (start != null) {
      meters
          .timer(MemberMeter.STAGE_DURATION, stage.label())
          .record(nanosSince(start), TimeUnit.NANOSECONDS);
    }
  }

  /** Removes all meters of this recorder. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    reports.removeDetail("condition");
    reports.removeDetail("conditionName");
    meters.close();
    gauges.close();
  }
}
