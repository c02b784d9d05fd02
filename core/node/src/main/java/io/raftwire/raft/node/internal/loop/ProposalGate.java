// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.apply.StateCheck;
import io.raftwire.raft.node.internal.compare.Comparisons;
import io.raftwire.raft.node.internal.compare.RuleChanges;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.leadership.Leadership;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proposal.ForwardedProposals;
import io.raftwire.raft.node.internal.proposal.Proposal;
import io.raftwire.raft.node.internal.proposal.Proposals;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.proto.ProposalCheck;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.internal.time.Timekeeper;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.Message;
import org.jspecify.annotations.Nullable;

/** Decides when this member's own proposals and those of its followers may enter the log. */
final class ProposalGate {

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final ReplicaLog log;
  private final Proposals proposals;
  private final Timekeeper timekeeper;
  private final Leadership leadership;
  private final RuleChanges rules;
  private final Comparisons comparisons;
  private final StateCheck check;
  private final HostMemory memory;
  private final SessionBudget sessions;
  private final ForwardedProposals forwarded;

  ProposalGate(
      NodeContext node,
      ReplicaParts parts,
      RaftState state,
      Peers peers,
      ReplicaLog log,
      Proposals proposals,
      Timekeeper timekeeper,
      Leadership leadership,
      RuleChanges rules,
      Comparisons comparisons) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.log = log;
    this.proposals = proposals;
    this.timekeeper = timekeeper;
    this.leadership = leadership;
    this.rules = rules;
    this.comparisons = comparisons;
    this.check = parts.applier().check();
    this.memory = parts.shared().memory();
    this.sessions = parts.applier().budget();
    this.forwarded =
        new ForwardedProposals(memory.requests().share(), this::stepForwarded, this::sendOwn);
  }

  void propose(Request<Object> request, Proposal proposal, ByteString command) {
    RequestException differs = proposal.isResolved() ? null : check.refusal(false);
    if (differs != null) {
      request.fail(differs);
      return;
    }
    // The retry of a command that is applied already gets its result, whatever the free space.
    String refusal = proposal.isResolved() ? null : findRefusal(proposal);
    if (refusal == null) {
      proposals.add(request, proposal, command);
    } else {
      request.fail(RequestException.Reason.OVERLOADED, refusal, null);
    }
  }

  private @Nullable String findRefusal(Proposal proposal) {
    String own = log.space().findRefusal();
    if (own != null) {
      return own;
    }
    return leadership.leaderRefuses()
        ? "the leader or its quorum is short of disk space; free some space, or enlarge the volumes, unless their logs name another remedy"
        : sessions.findRefusal(proposal.requestId);
  }

  void propose(Request<Object> request, ConfChange change) {
    proposals.add(request, change);
  }

  /** Takes a follower's MsgProp, unless a member could not apply it. */
  void receive(Message proposal) {
    if (proposals.isValid(proposal)) {
      forward(proposal);
    }
  }

  /** Takes a follower's check of the proposals that it has sent. */
  void receiveCheck(Message check) {
    // The check must not overtake the proposals that wait, or they would count as lost.
    forward(check);
  }

  /** Takes the leader's response to this member's check. */
  void checked(ProposalCheck response) {
    proposals.checked(response);
  }

  private void forward(Message message) {
    if (!forwarded.offer(message)) {
      memory.appendDropped(node);
    }
  }

  /** Returns whether requests wait until this member's state is compared after its start. */
  boolean awaitsComparison() {
    return check.condition() == NodeStatus.Condition.LAGGING;
  }

  /** Passes the waiting proposals to Raft, as far as the log takes them. */
  void send() {
    forwarded.send();
  }

  private boolean sendOwn() {
    if (!log.mayAppend()) {
      return false;
    }
    // Followers without space would drop the entry, and nothing after it could be committed.
    if (!leadership.leaderRefuses()) {
      if (!rules.propose()) {
        return false;
      }
      timekeeper.propose();
      comparisons.propose();
    }
    RequestException differs = proposals.hasQueued() ? check.refusal(false) : null;
    if (differs != null) {
      proposals.refuseUnsent(differs);
    } else if (awaitsComparison()) {
      // This member's results could be wrong. The commands of its followers need not wait.
      return true;
    }
    return (!proposals.hasQueued() || timekeeper.prepare()) && proposals.send();
  }

  /** Processes a forwarded proposal or a proposal check, or returns false if it has to wait. */
  private boolean stepForwarded(Message message) {
    if (PeerMessages.isNotice(message)) {
      respond(MemberId.of(message.getFrom()), PeerMessages.notice(message).getProposalCheck());
      return true;
    } else if (!log.mayAppend() || !timekeeper.prepare()) {
      return false;
    }
    StepResult result = log.space().admit(message) ? state.raft.step(message) : null;
    return result != StepResult.UNCOMMITTED_LIMIT && result != StepResult.LEADER_TRANSFER;
  }

  private void respond(MemberId follower, ProposalCheck check) {
    if (state.isLeader()) {
      ProposalCheck.Builder response =
          check.toBuilder().setTerm(state.term).setLastIndex(state.raft.lastIndex());
      peers.send(follower, state.term, Notice.newBuilder().setProposalCheckResponse(response));
    }
  }

  void leaderChanged() {
    rules.leaderChanged();
    comparisons.leaderChanged();
    proposals.leaderChanged();
    forwarded.clear();
  }

  void close() {
    proposals.close();
    forwarded.clear();
  }
}
