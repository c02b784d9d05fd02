// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static io.raftwire.raft.driver.ClusterChanges.addVoter;
import static io.raftwire.raft.driver.ClusterChanges.joint;
import static java.util.Objects.requireNonNull;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Creates the entries that change the members. Thread-safe. */
public final class ChangeEntries {

  private ChangeEntries() {}

  /**
   * Returns the first entries of a cluster that one member founds. The others may get only some of
   * them. With an entry for each founder, they could then take a few founders for all, and form a
   * second quorum. Here, each incomplete configuration needs the vote of the founding member.
   */
  public static List<Entry> founding(MemberId self, Map<MemberId, PeerUrls> founders) {
    check(self, founders.keySet());
    PeerUrls.checkDisjoint("founders", founders.values());
    ConfChange own = addVoter(self, requireNonNull(founders.get(self)));
    if (founders.size() == 1) {
      return List.of(entry(own));
    }
    ConfChange[] others =
        new TreeMap<>(founders)
            .entrySet().stream()
                .filter(founder -> !founder.getKey().equals(self))
                .map(founder -> addVoter(founder.getKey(), founder.getValue()))
                .toArray(ConfChange[]::new);
    return List.of(entry(own), entry(joint(own, others)), entry(ConfChangeV2.getDefaultInstance()));
  }

  public static Entry entry(ConfChange change) {
    return Entry.newBuilder()
        .setType(EntryType.EntryConfChange)
        .setData(change.toByteString())
        .build();
  }

  public static Entry entry(ConfChangeV2 change) {
    return Entry.newBuilder()
        .setType(EntryType.EntryConfChangeV2)
        .setData(change.toByteString())
        .build();
  }

  /** Returns the first entries of etcd's {@code StartNode}. */
  public static List<Entry> bootstrap(MemberId self, Collection<MemberId> founders) {
    check(self, founders);
    // The order of a set differs between JVMs, but the first entries must be the same everywhere.
    return founders.stream()
        .sorted()
        .distinct()
        .map(
            voter ->
                entry(
                    ConfChange.newBuilder()
                        .setType(ConfChangeType.ConfChangeAddNode)
                        .setNodeId(voter.value())
                        .build()))
        .toList();
  }

  private static void check(MemberId self, Collection<MemberId> founders) {
    if (!founders.contains(self) || founders.contains(MemberId.of(0))) {
      throw new IllegalArgumentException(
          "founders: %s (expected: ids other than 0, including %s)".formatted(founders, self));
    }
  }
}
