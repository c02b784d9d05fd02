// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import io.raftwire.MemberId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Chooses the hosts that vote in the catalog's own group, as a pure function. The other hosts are
 * its learners. For example, zones of three, one and one hosts get one voter each, because the
 * catalog would stop with the first zone if all five voted.
 */
public final class CatalogVoters {

  private static final int MIN = 3;
  private static final int MAX = 7;

  private CatalogVoters() {}

  /** Returns as many voters as possible that keep a quorum without any one zone. */
  public static Set<MemberId> choose(List<HostFacts> hosts, Set<MemberId> current) {
    // A restart must change nothing, and the zone of a host that is down may be unknown.
    if (hosts.stream().anyMatch(host -> host.state() == HostFacts.State.DOWN)) {
      return current;
    }
    List<HostFacts> candidates = new ArrayList<>(hosts.stream().filter(HostFacts::stays).toList());
    Set<MemberId> chosen = new TreeSet<>();
    if (candidates.size() < MIN) {
      chosen.addAll(current);
      candidates.forEach(host -> chosen.add(host.id()));
      return chosen;
    }
    // A host that flaps would otherwise enlarge the quorum in each of its lives.
    Predicate<HostFacts> waits =
        host -> host.state() == HostFacts.State.SUSPECT && !current.contains(host.id());
    if (candidates.stream().filter(waits.negate()).count() >= MIN) {
      candidates.removeIf(waits);
    }
    Map<Object, Integer> perZone = new HashMap<>();
    Comparator<HostFacts> preference =
        Comparator.comparing((HostFacts host) -> perZone.getOrDefault(host.failureDomain(), 0))
            .thenComparing(host -> !current.contains(host.id()))
            .thenComparing(HostFacts::id);
    Set<MemberId> tolerant = null;
    while (chosen.size() < MAX && !candidates.isEmpty()) {
      candidates.sort(preference);
      HostFacts next = candidates.remove(0);
      chosen.add(next.id());
      // The zones take turns, so the latest one has the most voters.
      if (2 * perZone.merge(next.failureDomain(), 1, Integer::sum) < chosen.size()) {
        tolerant = new TreeSet<>(chosen);
      }
    }
    return tolerant != null ? tolerant : chosen;
  }
}
