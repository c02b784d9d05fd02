// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.event;

import io.raftwire.raft.EntryId;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.StepResult;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.MessageType;

/**
 * An action or decision of a {@link RawNode}, for logs, metrics and tests. Correctness does not
 * depend on these events, and none is emitted during steady-state replication.
 *
 * <p>Ids, terms and indexes are unsigned. {@code term} is this member's; {@code from} and {@code
 * to} are other members'.
 */
public sealed interface RaftEvent {

  /** The node has loaded its state from the storage. */
  record Started(HardState state, long applied, EntryId last, ConfState members)
      implements RaftEvent {}

  // Elections.

  /** The member has entered a role, possibly the same one as in an earlier term. */
  record RoleTaken(RaftRole role, long term) implements RaftEvent {}

  /** An election was requested but not started. */
  record CampaignRefused(CampaignRefusal reason, long term) implements RaftEvent {}

  /** The reason why a member does not campaign. */
  enum CampaignRefusal {
    /** It is already the leader. */
    ALREADY_LEADER,
    /** It is not a voter, has a pending snapshot, or {@link RaftConfig#mayLead()} is off. */
    NOT_PROMOTABLE,
    /** It has yet to apply a committed membership change. */
    UNAPPLIED_CONF_CHANGE
  }

  /** An election starts. */
  record CampaignStarted(long term) implements RaftEvent {}

  /** The member requests another member's vote with {@code MsgVote} or {@code MsgPreVote}. */
  record VoteRequested(MessageType request, long to, EntryId last, long term)
      implements RaftEvent {}

  /** The candidate has received a vote response. */
  record VoteReceived(MessageType response, long from, boolean granted, long term)
      implements RaftEvent {}

  /** The current tally of granted and rejected votes. */
  record VotesCounted(MessageType response, int granted, int rejected) implements RaftEvent {}

  /** The member has granted or rejected a vote request; {@code vote} is its previous vote. */
  record VoteDecided(VoteRequest request, EntryId last, long vote, long term, boolean granted)
      implements RaftEvent {}

  /** The member ignores a vote request because the leader's lease has not expired. */
  record VoteIgnored(VoteRequest request, EntryId last, long vote, long term, int leaseTicksLeft)
      implements RaftEvent {}

  /** A vote request: the candidate and its last log entry. */
  record VoteRequest(MessageType type, long from, EntryId last) {}

  /** The leader steps down after an election timeout without contact with a quorum. */
  record QuorumLost() implements RaftEvent {}

  /** The follower has forgotten its leader; see {@link RawNode#forgetLeader}. */
  record LeaderForgotten(long leader, long term) implements RaftEvent {}

  /** The follower refuses to forget its leader because reads are lease-based. */
  record LeaderKept() implements RaftEvent {}

  /** A step of a leadership transfer has occurred. */
  record LeaderTransfer(TransferStep step, long to, long term) implements RaftEvent {}

  /** The steps of a leadership transfer. */
  enum TransferStep {
    /** The leader starts the transfer. */
    STARTED,
    /** A transfer to the same member is in progress, so the request is ignored. */
    ALREADY_STARTED,
    /** The transfer is aborted in favour of one to another member. */
    ABORTED,
    /** The target is already the leader. */
    TO_ITSELF,
    /** The target is a learner, which cannot lead. */
    TO_LEARNER,
    /** The target is up to date, so the leader sends {@code MsgTimeoutNow} immediately. */
    TIMEOUT_SENT,
    /** The target has caught up, so the leader sends {@code MsgTimeoutNow}. */
    TIMEOUT_SENT_LATER,
    /** The follower that received the request has no leader to forward it to. */
    NO_LEADER
  }

  /** The member has received {@code MsgTimeoutNow}; only a follower acts on it. */
  record TimeoutNowReceived(long from, long term, RaftRole role) implements RaftEvent {}

  // Terms and senders.

  /** The member has received a message with a higher term, and adopts that term. */
  record HigherTermReceived(MessageType type, long from, long messageTerm, long term)
      implements RaftEvent {}

  /**
   * The member ignores a message with a lower term. For {@code MsgStorageAppendResp}, writes in
   * progress may be replacing the entries that it acknowledges.
   */
  record LowerTermIgnored(MessageType type, long from, long messageTerm, long term)
      implements RaftEvent {}

  /** The leader ignores a message from a sender that is not in the configuration. */
  record UnknownPeerIgnored(long from) implements RaftEvent {}

  /** The member ignores a message that no correct member sends. This warrants an alert. */
  record InvalidMessage(MessageType type, long from, String detail) implements RaftEvent {}

  // Proposals, reads and membership.

  /** A proposal is dropped; {@code leader} is the leader or the transferee, 0 if unknown. */
  record ProposalDropped(StepResult reason, long leader, long term) implements RaftEvent {}

  /** A read is dropped, since no leader is known. */
  record ReadDropped(long term) implements RaftEvent {}

  /** The leader refuses a configuration change and appends an empty entry instead. */
  record ConfChangeRefused(
      ConfChangeRefusal reason, ConfChangeV2 change, ConfState members, long pending, long applied)
      implements RaftEvent {}

  /** The reason why the leader refuses a configuration change. */
  enum ConfChangeRefusal {
    /** An earlier one, at {@code pending} or before, may not be applied yet. */
    PENDING,
    /** The joint configuration must be left first. */
    JOINT,
    /** There is no joint configuration to leave. */
    NOT_JOINT
  }

  /** The member has switched to a new configuration. */
  record MembersChanged(ConfState members) implements RaftEvent {}

  /** The leader has automatically proposed to leave the joint configuration. */
  record JointLeaveProposed(ConfState members, StepResult result) implements RaftEvent {}

  // Replication, on the leader.

  /** A member rejects the entries after {@code index}, with a hint where the logs may match. */
  record AppendRejected(long from, long index, EntryId hint) implements RaftEvent {}

  /** The leader has decreased a member's next index after a rejection. */
  record ProbedEarlier(long to, PeerProgress progress) implements RaftEvent {}

  /** The leader sends a snapshot because the entries that a member needs are compacted. */
  record SnapshotSent(
      long to,
      EntryId snapshot,
      long firstIndex,
      long commit,
      PeerProgress before,
      PeerProgress after)
      implements RaftEvent {}

  /** A snapshot is postponed because the member is inactive or no snapshot is available. */
  record SnapshotPostponed(long to, boolean inactive) implements RaftEvent {}

  /** The leader resumes replication to a member that was waiting for a snapshot. */
  record SnapshotEnded(long to, SnapshotOutcome outcome, PeerProgress progress)
      implements RaftEvent {}

  /** The reason why the leader stopped waiting for a snapshot. */
  enum SnapshotOutcome {
    /** The member's response shows that it can continue from the leader's log. */
    CAUGHT_UP,
    /** It was reported as received. */
    RECEIVED,
    /** It was reported as failed. */
    FAILED
  }

  /** A member was reported as unreachable. */
  record PeerUnreachable(long peer, PeerProgress progress) implements RaftEvent {}

  // The log, on a follower.

  /** The follower rejects an append; {@code ownTerm} is 0 if it lacks the previous entry. */
  record AppendRefused(long from, EntryId previous, long ownTerm) implements RaftEvent {}

  /** The leader's entries conflict with the local log from this index, and replace it. */
  record LogConflict(long index, long ownTerm, long leaderTerm) implements RaftEvent {}

  /** Unstable entries are replaced from this index: {@code all} of them, or a suffix. */
  record UnsavedReplaced(long from, boolean all) implements RaftEvent {}

  /**
   * The storage acknowledged entries that are no longer in the unstable log; {@code term} is that
   * of the current entry.
   */
  record SavedIgnored(SavedRefusal reason, EntryId saved, long term) implements RaftEvent {}

  /** The reason why a storage acknowledgement is ignored. */
  enum SavedRefusal {
    /** The entry is not in the unstable log. */
    MISSING,
    /** A snapshot has replaced the entry. */
    SNAPSHOT,
    /** Another entry has replaced the entry. */
    REPLACED
  }

  /** A snapshot replaces the log, which was in this state. */
  record SnapshotRestoring(
      EntryId snapshot,
      long committed,
      long applied,
      long applying,
      long unsavedFrom,
      long unsavedInProgress,
      int unsavedEntries)
      implements RaftEvent {}

  /** A snapshot has replaced the log. */
  record SnapshotRestored(EntryId snapshot, EntryId last, long commit) implements RaftEvent {}

  /** A snapshot is ignored, except that it advances the commit index if the log contains it. */
  record SnapshotIgnored(
      SnapshotRefusal reason,
      EntryId snapshot,
      EntryId last,
      long commitBefore,
      long commit,
      ConfState members)
      implements RaftEvent {}

  /** The reason why a snapshot is ignored. */
  enum SnapshotRefusal {
    /** Its index is already committed. */
    OBSOLETE,
    /** The log already contains its last entry. */
    IN_LOG,
    /** This member is not in its configuration. */
    NOT_A_MEMBER
  }
}
