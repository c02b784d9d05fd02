// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Tags;
import io.raftwire.MemberId;
import io.raftwire.metrics.RaftwireTag;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.SharedMeters;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.ClusterStatus.MemberRole;
import io.raftwire.raft.node.ClusterStatus.MemberStatus;
import io.raftwire.raft.node.NodeStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@link NodeMeter}s with the tag {@code peer}. The node's Raft thread updates them. */
final class MemberGauges {

  private final SharedMeters registry;
  private final Clock clock;
  private final Supplier<@Nullable NodeStatus> status;
  private final Map<MemberId, MeterSet> members = new HashMap<>();

  MemberGauges(SharedMeters registry, Clock clock, Supplier<@Nullable NodeStatus> status) {
    this.registry = registry;
    this.clock = clock;
    this.status = status;
  }

  synchronized void update(MemberId local, ClusterStatus cluster) {
    Set<MemberId> removed = new HashSet<>(members.keySet());
    removed.removeAll(cluster.members().keySet());
    removed.forEach(id -> Objects.requireNonNull(members.remove(id)).close());
    cluster.members().forEach((id, member) -> update(id, id.equals(local), member));
  }

  private void update(MemberId id, boolean local, MemberStatus member) {
    MeterSet meters = members.computeIfAbsent(id, this::register);
    OptionalLong lag = member.lag();
    long contact = clock.monotonicTime() - member.lastContact().orElse(Duration.ZERO).toNanos();
    LongSupplier age = () -> local ? 0 : clock.monotonicTime() - contact;
    meters.gaugeIfKnown(NodeMeter.MEMBER_LOCAL, () -> local ? 1 : 0);
    meters.gaugeIfKnown(NodeMeter.MEMBER_VOTER, () -> member.role() == MemberRole.LEARNER ? 0 : 1);
    meters.gaugeIfKnown(NodeMeter.MEMBER_LAG, lag.isPresent() ? lag::getAsLong : null);
    meters.gaugeIfKnown(NodeMeter.MEMBER_LAST_CONTACT, member.lastContact().isEmpty() ? null : age);
  }

  private MeterSet register(MemberId id) {
    MeterSet meters = new MeterSet(registry, Tags.empty(), Map.of(RaftwireTag.PEER, id.toString()));
    // A node that has stopped records a last status, but no further view of the cluster.
    meters.gauge(NodeMeter.MEMBER_LEADER, () -> leader().equals(Optional.of(id)) ? 1 : 0);
    return meters;
  }

  private Optional<MemberId> leader() {
    return Optional.ofNullable(status.get()).flatMap(NodeStatus::leader);
  }

  /** Removes the lags. A node that has stopped records a last status, but no further view. */
  synchronized void leadershipLost() {
    members.values().forEach(meters -> meters.gaugeIfKnown(NodeMeter.MEMBER_LAG, null));
  }
}
