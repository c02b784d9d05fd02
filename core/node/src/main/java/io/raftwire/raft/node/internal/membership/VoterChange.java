// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static io.raftwire.raft.node.internal.membership.StepResponses.done;
import static io.raftwire.raft.node.internal.membership.StepResponses.waiting;

import io.raftwire.MemberId;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raftpb.ConfChangeType;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Takes the next step towards other voters, without a configuration in between that lacks a quorum.
 */
final class VoterChange {

  // For how many election timeouts a restore counts as progress in a group that lacks a voter.
  private static final int MAX_RESTORE_TIMEOUTS = 200;

  private final NodeContext node;
  private final Operation.Kind kind;
  private final Members members;
  private final Learners learners;
  private final QuorumCheck quorum;
  private final ChangeProposer proposer;

  VoterChange(
      NodeContext node,
      Operation.Kind kind,
      Members members,
      Learners learners,
      QuorumCheck quorum,
      ChangeProposer proposer) {
    this.node = node;
    this.kind = kind;
    this.members = members;
    this.learners = learners;
    this.quorum = quorum;
    this.proposer = proposer;
  }

  ControlResponse.Builder converge(List<Member> voters, List<MemberId> remove) {
    List<MemberId> entering =
        voters.stream().map(Member::id).filter(id -> !existing(id).voter()).toList();
    // A change of an earlier operation may still add or demote a member.
    return entering.isEmpty() && proposer.isChangePending()
        ? waiting("a configuration change is not committed yet")
        : exchange(entering, remove);
  }

  /** Promotes learners and removes other members, with all voters in one step if there are both. */
  ControlResponse.Builder exchange(List<MemberId> entering, List<MemberId> remove) {
    List<MemberId> leaving = members.voters().stream().filter(remove::contains).toList();
    // Single changes would lead through sets of voters that the loss of one zone stops.
    boolean atOnce = kind == Operation.Kind.SET_VOTERS;
    if (entering.isEmpty() && (!atOnce || leaving.isEmpty())) {
      return remove(remove);
    } else if (leaving.isEmpty() && !atOnce) {
      return promote(existing(entering.get(0)));
    }
    // All of them are dialled at once.
    List<Member> late =
        entering.stream()
            .map(this::existing)
            .filter(one -> !learners.canVote(one) || !quorum.isActive(one.id()))
            .toList();
    if (!late.isEmpty()) {
      return learners.catchingUp(late, quorum::isActive);
    }
    List<MemberId> staying = members.voters().stream().filter(id -> !remove.contains(id)).toList();
    List<MemberId> voters = Stream.concat(staying.stream(), entering.stream()).toList();
    if (!quorum.hasQuorum(voters, List.of())) {
      return quorum.noQuorum(voters);
    } else if (!quorum.canCommit(voters)) {
      return quorum.lagging(voters);
    }
    // Moves would otherwise replace all working replicas with ones that cannot serve.
    // A group that lacks a voter waits only if a failed restore would cost it the quorum.
    // Otherwise a restore that hangs would block its repair.
    List<MemberId> unrestored = entering.stream().filter(id -> !learners.hasRestored(id)).toList();
    long others =
        voters.stream().filter(id -> quorum.follows(id) && !unrestored.contains(id)).count();
    if (!unrestored.isEmpty()
        && !leaving.isEmpty()
        && (quorum.isHealthy() || others <= voters.size() / 2)) {
      // The planner gives up a replica without progress, so no large one would ever arrive.
      boolean patient = quorum.isWithin(MAX_RESTORE_TIMEOUTS);
      return restoring(unrestored.get(0), quorum.isHealthy() || patient);
    }
    // Without a successor among the voters that stay, one of the new voters takes over later.
    // If those that leave are a quorum, all others may lag or be short of space, and a transfer
    // to one of them would block the commands for as long as that lasts.
    if (leaving.contains(node.id())
        && leaving.size() <= staying.size()
        && staying.stream().anyMatch(proposer::canSucceed)) {
      return proposer.transfer(remove);
    }
    List<Member> changed =
        Stream.concat(
                entering.stream().map(id -> withRole(id, true)),
                leaving.stream().map(id -> withRole(id, false)))
            .map(record -> NativeMemberFormat.toMember(record.build()))
            .toList();
    return proposer.propose(MemberChanges.enterJoint(changed));
  }

  private MemberRecord.Builder withRole(MemberId id, boolean voter) {
    return NativeMemberFormat.toRecord(existing(id)).toBuilder()
        .setVoter(voter)
        .setPromoting(false)
        .setLeaving(!voter && kind != Operation.Kind.SET_VOTERS);
  }

  ControlResponse.Builder remove(List<MemberId> remove) {
    // Inactive voters go first, then those that lag, and the leader last.
    Optional<Member> voter =
        remove.stream()
            .map(this::existing)
            .filter(Member::voter)
            .min(
                Comparator.comparing((Member member) -> member.id().equals(node.id()))
                    .thenComparing(member -> quorum.follows(member.id()))
                    .thenComparing(member -> learners.hasCaughtUp(member.id())));
    if (voter.isEmpty()) {
      // Learners are removed in the caller's order, which has the caller itself last.
      return remove.isEmpty()
          ? done()
          : proposer.propose(
              ConfChangeType.ConfChangeRemoveNode,
              MemberRecord.newBuilder()
                  .setId(remove.get(0).value())
                  .setBarred(kind == Operation.Kind.REPLACE));
    }
    MemberId id = voter.get().id();
    List<MemberId> rest = members.voters().stream().filter(other -> !other.equals(id)).toList();
    if (!quorum.hasQuorum(rest, List.of())) {
      return quorum.noQuorum(rest);
    } else if (!quorum.canCommit(rest)) {
      return quorum.lagging(rest);
    }
    return id.equals(node.id())
        ? proposer.transfer(remove)
        : proposer.propose(ConfChangeType.ConfChangeAddLearnerNode, withRole(id, false));
  }

  ControlResponse.Builder promote(Member learner) {
    if (learner.promoting() && learners.canVote(learner) && learners.awaitsRestore(learner.id())) {
      return restoring(learner.id(), quorum.isHealthy());
    }
    return learner.promoting()
        ? learners.catchingUp(List.of(learner), quorum::isActive)
        : proposer.update(
            learner,
            NativeMemberFormat.toRecord(learner).toBuilder().setPromoting(true).setLeaving(false));
  }

  // If it always counted as progress, a restore that hangs would block the group's repair.
  private ControlResponse.Builder restoring(MemberId id, boolean isProgress) {
    return waiting("member " + id + " has yet to restore its state")
        .setCatchUp(isProgress ? node.now() : 0);
  }

  Member existing(MemberId id) {
    Member member = members.all().get(id);
    if (member == null) {
      throw new IllegalArgumentException(
          "member id: " + id + " (expected: one of " + members.all().keySet() + ")");
    }
    return member;
  }
}
