// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.catalog.CatalogView;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.host.internal.placement.Catalog;
import io.raftwire.raft.host.internal.placement.GroupRecords;
import io.raftwire.raft.host.internal.placement.SingleFailures;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.spi.HostRecorder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Combines a host's copy of the catalog with the reports of all hosts. From any thread. */
record DefaultCatalogView(
    ReplicaRuntime host,
    GroupStore store,
    Catalog catalog,
    Reconciler reconciler,
    PlacementDriver driver)
    implements CatalogView {

  @Override
  public Map<MemberId, PeerUrls> hosts() {
    return catalog.hosts();
  }

  @Override
  public Map<MemberId, String> zones() {
    return driver.zones();
  }

  @Override
  public List<Move> moves() {
    return driver.moves();
  }

  @Override
  public Set<Long> omittedGroups() {
    return catalog.omitted();
  }

  @Override
  public Set<Long> storedGroups() {
    return host.log.isOpen()
        ? Collections.unmodifiableSet(new TreeSet<>(store.groups()))
        : Set.of();
  }

  @Override
  public Map<Long, Placement> placements() {
    SingleFailures failures = new SingleFailures(driver.facts());
    Map<Long, Placement> all = new TreeMap<>();
    catalog.groups().stream()
        .filter(group -> group.getClusterId() != 0)
        .forEach(group -> all.put(group.getGroup(), placement(group, failures)));
    return Collections.unmodifiableMap(all);
  }

  private Placement placement(GroupRecord group, SingleFailures failures) {
    GroupHealth health = reconciler.health(group);
    Optional<String> fatal =
        health == GroupHealth.STOPPED ? Optional.empty() : failures.fatalFor(group);
    // The voters that run do not show a cut link or a full volume.
    boolean needsOneHost = fatal.filter(SingleFailures::isHost).isPresent();
    return new Placement(
        ClusterId.of(group.getClusterId()),
        GroupRecords.hostsOf(group.getVotersList()),
        GroupRecords.hostsOf(group.getJoiningList()),
        GroupRecords.hostsOf(group.getLeavingList()),
        group.getReplicas(),
        group.getPinned(),
        needsOneHost ? GroupHealth.AT_RISK : health,
        fatal);
  }

  List<HostRecorder.Risk> groupsAtRisk() {
    return placements().entrySet().stream()
        .filter(group -> group.getValue().isAtRisk())
        .map(group -> new HostRecorder.Risk(group.getKey(), group.getValue().fatalFailure()))
        .toList();
  }

  List<Long> groupsStopped() {
    return catalog.groups().stream()
        .filter(
            group -> group.getClusterId() != 0 && reconciler.health(group) == GroupHealth.STOPPED)
        .map(GroupRecord::getGroup)
        .toList();
  }
}
