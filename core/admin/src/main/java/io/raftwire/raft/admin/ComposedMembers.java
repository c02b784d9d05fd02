// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The members in the log of a {@code DiskStorage}, including its uncommitted entries. */
final class ComposedMembers {

  // Also of removed members.
  private final Set<MemberId> ids = new TreeSet<>();
  private final Map<MemberId, PeerUrls> urls = new TreeMap<>();
  private ClusterMembers last = ClusterMembers.EMPTY;

  /** Replays the snapshot and the changes after it, as a driver does. Blocks on the disk. */
  ComposedMembers(GroupLog log) throws IOException {
    SnapshotMetadata snapshot = log.snapshot().orElseThrow().getMetadata();
    if (snapshot.getIndex() != 0) {
      advance(last.restore(snapshot));
      snapshot.getMembers().lines().forEach(line -> ids.add(MemberId.parse(line.split("=", 2)[0])));
    }
    try {
      for (long index = snapshot.getIndex() + 1; index <= log.lastIndex(); index++) {
        if (log.hasConfChange(index, index + 1, 0)) {
          Entry change = log.entries(index, index + 1, 0).get(0);
          advance(RaftFiles.orElse(() -> last.apply(ConfChanges.decode(change)), last));
        }
      }
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private void advance(ClusterMembers next) {
    last = next;
    for (MemberId id : current()) {
      ids.add(id);
      next.urls(id).ifPresent(known -> urls.put(id, known));
    }
  }

  private Set<MemberId> current() {
    Set<MemberId> current = new TreeSet<>(last.voters());
    current.addAll(last.learners());
    return current;
  }

  /** Returns each id that is or has been a member. */
  Set<MemberId> ids() {
    return ids;
  }

  /** Returns the latest URLs of a present or former member. */
  Optional<PeerUrls> urls(MemberId id) {
    return Optional.ofNullable(urls.get(id));
  }

  /** Returns the members at the last index whose URLs are known. */
  Members withUrls() {
    ConfState state = last.toSnapshot(0, 0).getConfState();
    Map<MemberId, Member> all = new TreeMap<>();
    for (MemberId id : current()) {
      boolean voter = state.getVotersList().contains(id.value());
      last.urls(id).ifPresent(known -> all.put(id, Member.of(id, known, voter)));
    }
    return new Members(
        all,
        Set.copyOf(ids.stream().filter(last::isRemoved).toList()),
        List.of(),
        state.getVotersOutgoingList().stream().map(MemberId::of).toList());
  }

  /** Returns the members at the last index whose URLs are not known. */
  List<MemberId> withoutUrls() {
    return current().stream().filter(id -> last.urls(id).isEmpty()).toList();
  }
}
