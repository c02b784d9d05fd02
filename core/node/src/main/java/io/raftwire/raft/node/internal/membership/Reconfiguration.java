// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static io.raftwire.raft.node.internal.membership.StepResponses.waiting;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.peers.Roster;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.Ticket;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raftpb.ConfChangeType;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import reactor.core.publisher.Mono;

/**
 * The leader's side of membership operations (Raft thesis, chapter 4). It keeps no state about an
 * operation: for each repetition of the request it derives the next step from the current members.
 *
 * <p>Voters enter and leave as learners. A voter is demoted before it is removed, so that it keeps
 * voting until a quorum has durably learned that it is no longer needed.
 *
 * <p>If some voters enter and others leave, they change their roles in one joint configuration
 * (section 4.3). One at a time, a move within a zone would pass through four voters with two in
 * that zone, whose loss stops the group. Accessed on the Raft thread.
 */
public final class Reconfiguration {

  // With fewer, a host votes before it is ready. Otherwise a rolling replacement loses the quorum.
  private static final int MIN_CATALOG_VOTERS = 3;

  /** The steps of the operations that change no members. */
  public interface OtherSteps {
    ControlResponse.Builder take(Operation operation, long ticketNanos);
  }

  private final NodeContext node;
  private final RaftState state;
  private final Roster peers;
  private final Succession leadership;
  private final OtherSteps others;
  private final Learners learners;

  public Reconfiguration(
      NodeContext node,
      RaftState state,
      Roster peers,
      Succession leadership,
      Predicate<MemberId> snapshotsFail,
      ToLongFunction<MemberId> appliedIndex,
      Function<Member, Mono<Void>> dial,
      OtherSteps others) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.leadership = leadership;
    this.others = others;
    this.learners = new Learners(node, state, peers, snapshotsFail, appliedIndex, dial);
  }

  /** Returns whether no learner awaits its promotion, and the configuration is not joint. */
  public boolean isIdle() {
    return !peers.members().isJoint()
        && peers.members().all().values().stream().noneMatch(Member::promoting);
  }

  /** Promotes a learner that has caught up, or leaves a joint configuration. */
  public void tick() {
    learners.tick();
    if (!state.isReadyToLead()) {
      return;
    }
    if (peers.members().isJoint()) {
      leaveJoint();
      return;
    }
    for (Member member : peers.members().all().values()) {
      if (member.promoting() && learners.canVote(member) && !learners.awaitsRestore(member.id())) {
        // A host that voted in the catalog without being chosen could give a zone half the votes.
        boolean votes = node.group() >= 0 || peers.members().voters().size() < MIN_CATALOG_VOTERS;
        proposer(true)
            .propose(
                votes ? ConfChangeType.ConfChangeAddNode : ConfChangeType.ConfChangeUpdateNode,
                NativeMemberFormat.toRecord(member).toBuilder().setPromoting(false));
        return;
      }
      learners.redial(member);
    }
  }

  // Raft's own way to leave gives up if a leadership transfer is in progress at that moment.
  private void leaveJoint() {
    List<MemberId> voters = peers.members().voters();
    if (state.raft.isConfChangePending()) {
      return;
    }
    ChangeProposer proposer = proposer(true);
    // A leader that commits its own demotion steps down, and the group waits for an election.
    if (!voters.contains(node.id()) && voters.stream().anyMatch(proposer::canSucceed)) {
      leadership.leave(Set.of(node.id()));
    } else {
      proposer.propose(MemberChanges.LEAVE_JOINT);
    }
  }

  /** Returns the response of a member that does not lead. */
  public ControlResponse redirect() {
    PeerUrls urls = state.leader == 0 ? null : peers.urls(MemberId.of(state.leader));
    return waiting(urls == null ? "no leader is available" : "the leader is at " + urls)
        .setLeaderUrls(urls == null ? "" : urls.toString())
        .build();
  }

  /** Takes the next step of an operation. The caller has just confirmed a read index. */
  public ControlResponse handle(Operation operation) {
    if (!state.isReadyToLead()) {
      return redirect();
    }
    if (operation.getRemoveCount() > 0 || operation.getKind() == Operation.Kind.SET_VOTERS) {
      leadership.postponePriorities();
    }
    Ticket ticket = operation.getTicket();
    boolean valid =
        ticket.getTerm() == state.term && ticket.getConfigIndex() == peers.configIndex();
    if (!valid) {
      node.probe("STALE_TICKET", ticket.getTerm() != 0 && ticket.getTerm() != state.term);
      ticket =
          Ticket.newBuilder()
              .setTerm(state.term)
              .setConfigIndex(peers.configIndex())
              .setIssuedNanos(node.now())
              .build();
    }
    try {
      return takeStep(operation, valid, ticket.getIssuedNanos()).setTicket(ticket).build();
    } catch (IllegalArgumentException e) {
      return ControlResponse.newBuilder()
          .setStatus(ControlResponse.Status.REJECTED)
          .setMessage(String.valueOf(e.getMessage()))
          .build();
    }
  }

  private ControlResponse.Builder takeStep(Operation operation, boolean mayAct, long since) {
    if (operation.getKind() == Operation.Kind.RESET_TIME
        || operation.getKind() == Operation.Kind.ACCEPT_STATE) {
      return mayAct ? others.take(operation, since) : waiting("the leader has issued a new ticket");
    }
    QuorumCheck quorum = new QuorumCheck(node, peers, learners, since);
    return new OperationStep(node, operation, peers, learners, quorum, proposer(mayAct)).take();
  }

  private ChangeProposer proposer(boolean mayAct) {
    return new ChangeProposer(state, peers, leadership, mayAct);
  }
}
