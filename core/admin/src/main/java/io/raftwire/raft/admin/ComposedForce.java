// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin;

import static io.raftwire.raftpb.ConfChangeType.ConfChangeAddLearnerNode;
import static io.raftwire.raftpb.ConfChangeType.ConfChangeAddNode;

import io.raftwire.MemberId;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.driver.ClusterChanges;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.internal.driver.ChangeEntries;
import io.raftwire.raft.internal.driver.FoundingId;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.directory.DirectoryReader;
import io.raftwire.raft.storage.internal.directory.LogReplacement;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Rewrites the log of a {@code DiskStorage} as if its member had founded the cluster alone, with a
 * new founding id. Appending changes would not do: a replay would dial the former members, and give
 * a new member the old founding id. Each entry keeps its index and its term, which commands name.
 */
final class ComposedForce {

  // The term of the founding entries, which has no leader.
  private static final long FOUNDING_TERM = 1;

  private final GroupLog old;
  private final MemberId self;
  private final Snapshot snapshot;
  private final Entry founding = FoundingId.newEntry();
  private final ConfChange addition;
  private final List<ConfChange> removals = new ArrayList<>();

  private ComposedForce(GroupLog old, MemberId self, boolean isCopy) throws IOException {
    this.old = old;
    this.self = self;
    snapshot = old.snapshot().orElseThrow();
    ComposedMembers members = new ComposedMembers(old);
    // With a copy's URL, the members that join it would dial the original, which may still run.
    addition =
        members
            .urls(self)
            .filter(urls -> !isCopy)
            .map(urls -> ClusterChanges.addVoter(self, urls))
            .orElse(withoutUrls(ConfChangeAddNode, self));
    for (MemberId former : members.ids()) {
      if (!former.equals(self)) {
        // Only an id that has been a member counts as removed.
        removals.add(withoutUrls(ConfChangeAddLearnerNode, former));
        removals.add(ClusterChanges.remove(former));
      }
    }
  }

  private static ConfChange withoutUrls(ConfChangeType type, MemberId id) {
    return ConfChange.newBuilder().setType(type).setNodeId(id.value()).build();
  }

  /** Forces a directory that the caller has locked and verified. Blocks on the disk. */
  static void force(Path directory, long directoryId, boolean isCopy) throws IOException {
    LogReplacement replacement = new LogReplacement(directory);
    replacement.finish();
    DirectoryReader reader = new DirectoryReader(directory);
    Owner owner = Objects.requireNonNull(reader.owner());
    GroupLog old = reader.log().group(DataDirectory.DEFAULT_GROUP);
    if (old.term(old.lastIndex()) <= FOUNDING_TERM) {
      throw new IOException(
          directory
              + " has no entry of a leader (expected: the directory of a member that has data; without one, found the cluster again with empty directories)");
    }
    replacement.replace(
        new Owner(owner.kind(), owner.id(), owner.cluster(), directoryId),
        new ComposedForce(old, owner.id(), isCopy)::writeTo);
  }

  private boolean hasSnapshot() {
    return snapshot.getMetadata().getIndex() != 0;
  }

  private void writeTo(WriteAheadLog wal) throws IOException {
    GroupLog log = wal.group(DataDirectory.DEFAULT_GROUP);
    if (hasSnapshot()) {
      log.install(rewriteSnapshot(), null);
    }
    RaftFiles.forEachBatch(
        old,
        log.lastIndex() + 1,
        old.lastIndex(),
        batch -> {
          List<Entry> rewritten = new ArrayList<>();
          for (Entry entry : batch) {
            rewritten.add(rewrite(entry));
          }
          log.append(rewritten, null);
          wal.flush(); // This empties the cache.
        });
    long term = Math.max(old.hardState().getTerm(), old.term(old.lastIndex())) + 1;
    if (!hasSnapshot()) {
      for (ConfChange change : removals) {
        log.append(List.of(at(log.lastIndex() + 1, term, ChangeEntries.entry(change))), null);
      }
    }
    // A leader may have acknowledged entries that this member does not know to be committed.
    HardState.Builder state = HardState.newBuilder().setCommit(log.lastIndex());
    log.append(List.of(), state.setTerm(term).setVote(self.value()).build());
  }

  private Snapshot rewriteSnapshot() {
    ClusterMembers members = ClusterMembers.EMPTY.apply(ConfChanges.toV2(addition));
    for (ConfChange change : removals) {
      members = members.apply(ConfChanges.toV2(change));
    }
    SnapshotMetadata alone = members.toSnapshot(0, 0);
    Snapshot.Builder rewritten = snapshot.toBuilder();
    rewritten
        .getMetadataBuilder()
        .setConfState(alone.getConfState())
        .setMembers(alone.getMembers())
        .setFoundingId(FoundingId.idIn(founding));
    return rewritten.build();
  }

  private Entry rewrite(Entry entry) throws IOException {
    long index = entry.getIndex();
    boolean isChange = entry.getType() != EntryType.EntryNormal;
    boolean isFirstOfLeader =
        entry.getTerm() > FOUNDING_TERM && old.term(index - 1) <= FOUNDING_TERM;
    if (hasSnapshot() || (index != 1 && !isFirstOfLeader)) {
      return isChange ? at(index, entry.getTerm(), Entry.getDefaultInstance()) : entry;
    }
    // Only an application with its own RawNode can have written such a log.
    if ((!isChange && !entry.getData().isEmpty()) || (index == 1 && isFirstOfLeader)) {
      throw new IOException(
          "entry %d cannot be replaced (expected: a log that starts with the founding entries and a leader's first entry, or with a snapshot)"
              .formatted(index));
    }
    return at(index, entry.getTerm(), isFirstOfLeader ? founding : ChangeEntries.entry(addition));
  }

  private static Entry at(long index, long term, Entry content) {
    return content.toBuilder().setIndex(index).setTerm(term).build();
  }
}
