// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.Skips;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.proto.EndedClusters;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.MemberFormat;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import reactor.core.publisher.Mono;

/**
 * Reconciles the log, the latest snapshot and the state machine, before the node sends any message.
 * Runs on the apply thread.
 */
public final class Recovery {

  /**
   * A group's recovered state.
   *
   * @param members as of the log's snapshot
   * @param storedIndex the state machine already contains commands of the entries up to this index
   * @param skippedIndex the entry of the last command that an operator has skipped, or 0
   */
  public record Recovered(
      GroupLog log,
      SnapshotDirectory snapshots,
      Members members,
      long storedIndex,
      long skippedIndex) {}

  private final NodeContext node;
  private final LocalIdentity identity;
  private final ClusterMode clusterMode;

  public Recovery(NodeContext node, LocalIdentity identity, ClusterMode clusterMode) {
    this.node = node;
    this.identity = identity;
    this.clusterMode = clusterMode;
  }

  public Recovered recover(DataDirectory directory, Applier<?, ?> applier) throws Exception {
    GroupLog log = directory.log().group(node.group());
    SnapshotDirectory snapshots = directory.snapshots(node.group());
    Snapshot snapshot = log.snapshot().orElseThrow();
    long snapshotIndex = snapshot.getMetadata().getIndex();
    boolean initial = LogStart.isMark(snapshot);
    Members members = initial ? Members.NONE : clusterMode.memberFormat().read(snapshot);

    long stored = applier.open(node.stateDirectory().apply(node.id()));
    // A store with a position from before the log's start has outlived another cluster's log.
    long logged =
        initial && stored <= Positions.of(snapshotIndex) ? 0 : Positions.of(log.lastIndex());
    if (Long.compareUnsigned(stored, logged) > 0) {
      node.probe("STORE_AHEAD_OF_LOG", true);
      throw node.refusal(
          "the store is ahead of the log, which has lost entries (applied position %s, expected: at most %d)"
              .formatted(Long.toUnsignedString(stored), logged));
    }
    Skips skips = new Skips(snapshots);
    // The store may have made the command durable before the state machine failed.
    if (skips.contains(stored)) {
      skips.withdraw(stored);
      throw node.refusal(
          "the store has the command at position %d, so its skip is withdrawn; start this member again unless other members have skipped it, and otherwise replace it"
              .formatted(stored));
    }
    if (clusterMode.isNative()) {
      applier.joinComparisons(snapshots);
    }
    if (initial) {
      applier.beginAfter(snapshotIndex);
    } else {
      long needed = applier.loadHeader(snapshots, snapshotIndex);
      // A backup replaces whatever the store has.
      boolean founding =
          log.lastIndex() == identity.stored().getBackupIndex() && snapshots.hasData(snapshotIndex);
      if (stored < needed || !applier.isDurable() || founding) {
        if (applier.isDurable() && !snapshots.hasData(snapshotIndex)) {
          throw node.refusal(
              "the store is missing or behind the compacted log (applied position %d, expected: at least %d)"
                  .formatted(stored, needed));
        }
        node.probe("STORE_BEHIND_SNAPSHOT", applier.isDurable() && !founding);
        // A store that copies its snapshot could otherwise find the volume full at every start.
        if (applier.isDurable()) {
          snapshots.verify(snapshotIndex);
          deleteAllBut(snapshots, snapshotIndex);
        }
        applier.restore(snapshots, snapshotIndex);
      } else if (snapshots.hasData(snapshotIndex)) {
        // A host deletes this snapshot next. If it was killed just after the restore, a power loss
        // could then revert the store, and nothing would be left to restore it from.
        applier.sync();
      }
    }
    deleteAllBut(snapshots, snapshotIndex);
    applier.resumeAfter(snapshotIndex, stored, skips);
    return new Recovered(
        log,
        snapshots,
        members,
        Positions.entryIndex(stored),
        Positions.entryIndex(skips.lastPosition()));
  }

  private static void deleteAllBut(SnapshotDirectory snapshots, long index) throws IOException {
    snapshots.deleteBefore(index);
    // A snapshot that was received but never installed may be from before a force. It would take
    // the place of this replica's own snapshot at its index, which has another state.
    snapshots.deleteAfter(index);
  }

  /**
   * Raises the commit index, which is written lazily, to what the state machine has applied. Not on
   * the apply thread, where a state machine's interrupt would close the file that all groups share.
   */
  public static Mono<Void> commitStored(LogWriter writer, Recovered recovered) {
    GroupLog log = recovered.log();
    if (recovered.storedIndex() <= log.hardState().getCommit()) {
      return Mono.empty();
    }
    HardState raised = log.hardState().toBuilder().setCommit(recovered.storedIndex()).build();
    return writer.writeAndSync(() -> log.append(List.of(), raised));
  }

  /** Marks a replica's identity, so that its next start makes it the only member of a cluster. */
  public static void markForced(GroupLog log, ClusterId cluster) throws IOException {
    mark(log, cluster, StoredGroup.newBuilder());
  }

  /** Marks a node or a host's catalog, whose new cluster then keeps the former one from serving. */
  public static void markForced(GroupLog log, ClusterId cluster, EndedClusters force)
      throws IOException {
    EndedClusters ended = Fence.after(Objects.requireNonNull(log.identity()), force);
    mark(log, cluster, StoredGroup.newBuilder().setEnded(ended));
  }

  /** Marks a copy of a member, which ends no cluster, and waits if one runs in its place. */
  public static void markCopy(GroupLog log, ClusterId cluster) throws IOException {
    mark(log, cluster, StoredGroup.newBuilder().setCopy(true));
  }

  private static void mark(GroupLog log, ClusterId cluster, StoredGroup.Builder marks)
      throws IOException {
    Identity former = Objects.requireNonNull(log.identity());
    StoredGroup stored = marks.setForcing(true).setReplaces(former.cluster().value()).build();
    log.writeIdentity(
        new Identity(former.member(), cluster, former.directoryId(), stored.toByteString()));
  }

  /**
   * Removes all other members, as the identity asks. It has the new cluster id already, so the
   * former peers never receive these entries. From any thread.
   */
  public Mono<Void> removeOthers(LogWriter writer, GroupLog log) {
    return writer
        .call(() -> membersToForce(log, clusterMode.memberFormat(), node.id()))
        .flatMap(members -> writer.writeAndSync(() -> removeOthers(log, members)));
  }

  /** Continues after the snapshot with which an {@link IndexJump} has replaced the log. */
  public Recovered resumeAfterJump(Recovered before, Applier<?, ?> applier) throws IOException {
    Snapshot snapshot = before.log().snapshot().orElseThrow();
    long index = snapshot.getMetadata().getIndex();
    SnapshotDirectory snapshots = before.snapshots();
    applier.loadHeader(snapshots, index);
    deleteAllBut(snapshots, index);
    applier.resumeAfter(index, 0, new Skips(snapshots));
    return new Recovered(before.log(), snapshots, clusterMode.memberFormat().read(snapshot), 0, 0);
  }

  /** Clears the mark of a force. Until then, each start repeats all steps. From any thread. */
  public Mono<Void> completeForce() {
    // A copy may be a rehearsal, which must not lead the live members to itself.
    StoredGroup.Builder forced =
        StoredGroup.newBuilder()
            .setForced(!identity.stored().getCopy())
            .setEnded(identity.stored().getEnded());
    return identity.admit(identity.cluster(), forced);
  }

  /** Returns the last members of a log, or throws unless the one to force is among them. */
  public static Members membersToForce(GroupLog log, MemberFormat format, MemberId self) {
    Members members = lastMembers(log, format);
    if (!members.all().containsKey(self)) {
      throw new RaftwireException(
          "member %s cannot form a new cluster: its log has the members %s (expected: itself among them)"
              .formatted(self, members.all().keySet()));
    }
    return members;
  }

  /** Returns the members as of a log's last entry, committed or not; blocks. */
  public static Members lastMembers(GroupLog log, MemberFormat format) {
    Snapshot snapshot = log.snapshot().orElseThrow();
    long index = snapshot.getMetadata().getIndex();
    Members members = LogStart.isMark(snapshot) ? Members.NONE : format.read(snapshot);
    while (++index <= log.lastIndex()) {
      if (log.hasConfChange(index, index + 1, 0)) {
        members = after(format, log.entries(index, index + 1, 0).get(0), members);
      }
    }
    return members;
  }

  /** Commits the whole log, and entries that remove all other members but the survivors. */
  private void removeOthers(GroupLog log, Members members) throws IOException {
    Member self = Objects.requireNonNull(members.all().get(node.id()));
    List<ConfChange> changes = new ArrayList<>();
    if (!self.voter()) {
      node.probe("LEARNER_FORCED", true);
      ByteString context = clusterMode.memberFormat().context(self, members);
      changes.add(MemberChanges.change(ConfChangeType.ConfChangeAddNode, self.id(), context));
    }
    members.all().keySet().stream()
        .filter(id -> !id.equals(node.id()))
        .filter(id -> !identity.stored().getSurvivorsList().contains(id.value()))
        .forEach(
            id ->
                changes.add(
                    MemberChanges.change(
                        ConfChangeType.ConfChangeRemoveNode, id, ByteString.EMPTY)));
    long term = log.hardState().getTerm() + 1;
    long index = log.lastIndex();
    List<Entry> entries = new ArrayList<>();
    // Within a joint configuration, the other changes would be refused.
    if (members.isJoint()) {
      node.probe("FORCED_WHILE_JOINT", true);
      entries.add(
          Entry.newBuilder()
              .setType(EntryType.EntryConfChangeV2)
              .setTerm(term)
              .setIndex(++index)
              .setData(MemberChanges.LEAVE_JOINT.toByteString())
              .build());
    }
    for (ConfChange change : changes) {
      entries.add(
          Entry.newBuilder()
              .setType(EntryType.EntryConfChange)
              .setTerm(term)
              .setIndex(++index)
              .setData(change.toByteString())
              .build());
    }
    log.append(entries, HardState.newBuilder().setTerm(term).setVote(0).setCommit(index).build());
  }

  // The log keeps the changes that all members have refused.
  static Members after(MemberFormat format, Entry entry, Members before) {
    try {
      return MemberChanges.apply(format, entry, before);
    } catch (RuntimeException refused) {
      return before;
    }
  }
}
