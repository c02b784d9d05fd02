// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.host.internal.placement.HostFacts.State;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds the failure of one host or one zone that would stop a group's commands, as a pure function
 * of the facts about the hosts.
 *
 * <p>A group takes commands while one of its hosts reaches a quorum that has disk space. A zone
 * counts only if there are three, because no placement survives each of two. A host without a zone
 * may be in any of them. Names that differ only in case or punctuation mean the same zone.
 */
public final class SingleFailures {

  private static final int MIN_ZONES = 3;
  private static final String HOST = "host ";

  private final Map<MemberId, HostFacts> hosts = new HashMap<>();
  private final Map<MemberId, String> zoneOf = new HashMap<>();
  // One spelling of each zone.
  private final Map<String, String> zones = new TreeMap<>();

  public SingleFailures(List<HostFacts> facts) {
    for (HostFacts host : facts) {
      hosts.put(host.id(), host);
      if (!host.zone().isEmpty()) {
        String key = host.zone().toLowerCase(Locale.ROOT).replaceAll("[\\p{Punct}\\s]", "");
        zoneOf.put(host.id(), zones.computeIfAbsent(key, any -> host.zone()));
      }
    }
  }

  /** Returns "host 3" or "zone c", or nothing if the group survives any single failure. */
  public Optional<String> fatalFor(GroupRecord group) {
    List<HostFacts> running =
        GroupRecords.members(group)
            .map(member -> hosts.get(GroupRecords.hostOf(member)))
            .filter(host -> host != null && host.runs(group.getGroup()))
            .toList();
    List<HostFacts> serving =
        running.stream().filter(host -> host.state() != State.SHORT_OF_SPACE).toList();
    // The group takes no commands as it is, and must not look safe for that reason.
    if (serving.isEmpty()) {
      return running.stream().findFirst().map(host -> HOST + host.id());
    }
    for (HostFacts failed : serving) {
      if (!serves(group, serving, id -> !id.equals(failed.id()))) {
        return Optional.of(HOST + failed.id());
      }
    }
    return zones.values().stream()
        .filter(zone -> zones.size() >= MIN_ZONES)
        .filter(zone -> !serves(group, serving, id -> !zoneOf.getOrDefault(id, zone).equals(zone)))
        .findFirst()
        .map(zone -> "zone " + zone);
  }

  /** Returns whether a result of {@link #fatalFor} names a host. */
  public static boolean isHost(String failure) {
    return failure.startsWith(HOST);
  }

  private static boolean serves(
      GroupRecord group, List<HostFacts> serving, Predicate<MemberId> survives) {
    List<HostFacts> left = serving.stream().filter(host -> survives.test(host.id())).toList();
    for (HostFacts leader : left) {
      List<MemberId> reached = left.stream().filter(leader::isLinkedTo).map(HostFacts::id).toList();
      if (GroupRecords.health(group, reached::contains) != GroupHealth.STOPPED) {
        return true;
      }
    }
    return false;
  }
}
