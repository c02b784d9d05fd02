// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.member;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.raftwire.MemberId;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.RaftwireTag;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.SharedMeters;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.metrics.internal.report.TimelineEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a member's view of its cluster: the {@link MemberMeter}s of the leader, the indexes and
 * the members, and the elections in its report. Thread-safe.
 */
public final class MemberGauges implements AutoCloseable {

  /** A member's own state. The leader is null if none is known. */
  public record State(
      long term, @Nullable MemberId leader, boolean leads, long committed, long applied) {}

  /** What this member knows of one member, which may be itself. */
  public record Member(boolean voter, OptionalLong lag, Optional<Duration> lastContact) {}

  private final SharedMeters registry;
  private final Tags tags;
  private final Clock clock;
  private final BooleanSupplier expired;
  private final Reports reports;
  private final MeterSet own;
  private volatile State state = new State(0, null, false, 0, 0);

  // Guarded by this.
  private final Map<MemberId, MeterSet> members = new HashMap<>();
  private @Nullable MemberId local;
  private long leaderTerm; // The last term whose leader was known, or 0.

  /**
   * Registers the gauges.
   *
   * @param expired whether the last state is too old to name a leader; called on any thread
   */
  public MemberGauges(MeterRegistry registry, Tags tags, BooleanSupplier expired) {
    this.tags = tags;
    this.expired = expired;
    this.registry = new SharedMeters(registry);
    this.clock = registry.config().clock();
    this.reports = Reports.of(registry);
    this.own = new MeterSet(this.registry, tags, Map.of());
    own.gauge(MemberMeter.HAS_LEADER, () -> leader() == null ? 0 : 1);
    own.gauge(MemberMeter.IS_LEADER, () -> state.leads() && leader() != null ? 1 : 0);
    own.gauge(MemberMeter.COMMITTED, () -> state.committed());
    own.gauge(MemberMeter.APPLIED, () -> state.applied());
    reportIndexes();
  }

  private void reportIndexes() {
    reports.detail("committed", () -> state.committed());
    reports.detail("applied", () -> state.applied());
  }

  private @Nullable MemberId leader() {
    return expired.getAsBoolean() ? null : state.leader();
  }

  /** Records the state. */
  public synchronized void update(State now) {
    State before = state;
    state = now;
    own.gaugeIfKnown(MemberMeter.TERM, now::term);
    if (now.term() == before.term() && Objects.equals(now.leader(), before.leader())) {
      return;
    }
    // A node that has stopped records a last state, but no further members.
    members.values().forEach(meters -> meters.gaugeIfKnown(MemberMeter.LAG, null));
    if (now.leader() != null) {
      // The first leader that a follower finds after its start may have been elected long ago.
      boolean elected = leaderTerm != now.term() && (now.leads() || leaderTerm != 0);
      reports.record(
          elected
              ? TimelineEvent.elected(now.leader(), now.term())
              : TimelineEvent.leaderFound(now.leader(), now.term()));
      leaderTerm = now.term();
    } else if (before.leader() != null) {
      reports.record(TimelineEvent.leaderLost(before.leader()));
    }
  }

  /** Records the members, and removes the gauges of former ones. */
  public synchronized void update(MemberId self, Map<MemberId, Member> all) {
    reports.showIfAbsent(self);
    reportIndexes(); // Another driver of this registry may have closed.
    Set<MemberId> removed = new HashSet<>(members.keySet());
    // The series name this member, which may have been replaced by one with another id.
    if (self.equals(local)) {
      removed.removeAll(all.keySet());
    }
    local = self;
    removed.forEach(id -> Objects.requireNonNull(members.remove(id)).close());
    all.forEach((id, member) -> update(self, id, member));
  }

  private void update(MemberId self, MemberId id, Member member) {
    boolean isLocal = id.equals(self);
    MeterSet meters = members.computeIfAbsent(id, added -> register(self, added));
    OptionalLong lag = member.lag();
    long contact = clock.monotonicTime() - member.lastContact().orElse(Duration.ZERO).toNanos();
    LongSupplier age = () -> isLocal ? 0 : clock.monotonicTime() - contact;
    meters.gaugeIfKnown(MemberMeter.LOCAL, () -> isLocal ? 1 : 0);
    meters.gaugeIfKnown(MemberMeter.VOTER, () -> member.voter() ? 1 : 0);
    meters.gaugeIfKnown(MemberMeter.LAG, lag.isPresent() ? lag::getAsLong : null);
    meters.gaugeIfKnown(MemberMeter.LAST_CONTACT, member.lastContact().isEmpty() ? null : age);
  }

  private MeterSet register(MemberId self, MemberId id) {
    Map<KeyName, String> ends =
        Map.of(RaftwireTag.LOCAL_ID, self.toString(), RaftwireTag.PEER, id.toString());
    MeterSet meters = new MeterSet(registry, tags, ends);
    meters.gauge(MemberMeter.LEADER, () -> id.equals(leader()) ? 1 : 0);
    return meters;
  }

  /** Removes all gauges. */
  @Override
  public synchronized void close() {
    reports.removeDetail("committed");
    reports.removeDetail("applied");
    own.close();
    members.values().forEach(MeterSet::close);
  }
}
