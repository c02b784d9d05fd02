// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import io.raftwire.MemberId;
import io.raftwire.internal.Outlined;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raft.internal.rules.TransferAttempts;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.leadership.Decision.Cause;
import io.raftwire.raft.node.internal.leadership.Decision.Facts;
import io.raftwire.raft.node.internal.leadership.Decision.History;
import io.raftwire.raft.node.internal.leadership.Decision.Replica;
import io.raftwire.raft.node.internal.membership.Succession;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the facts for a {@link Decision}, carries it out, and keeps it for the path of a write.
 * It also performs the leadership transfers that a caller requests. Accessed on the Raft thread.
 */
public final class Leadership implements Succession {

  private static final Logger log = LoggerFactory.getLogger(Leadership.class);

  // In election timeouts.
  private static final int TRANSFER_TIMEOUT = 2;
  private static final int LAST_RESORT_WINDOW = 4;

  private static final int MAX_LAST_RESORT_SHIFT = 4;

  private record Transfer(Request<Void> request, MemberId to, long deadline) {}

  private final NodeContext node;
  private final boolean knowsPriorities;
  private final HostMonitor monitor;
  private final RunningGroups groups;
  private final LogWriter writer;
  private final RaftState state;
  private final Peers peers;
  private final Health health;
  private final LeaderContact contact;
  private final Supplier<Condition> stateCheck;
  private final List<Transfer> transfers = new ArrayList<>(0);

  private Decision decision =
      new Decision(Condition.NO_LEADER, false, false, false, null, false, History.NONE);
  private @Nullable Condition decidedProgress;
  private History history = History.NONE;
  // The monitor's revision at the last decision, or -1 if time alone could change that decision.
  private long settledRevision = -1;
  private long calmSince;
  private long previousCommit;
  // The ticks since this member first refused its vote to a candidate with a shorter log; -1 if it
  // has not.
  private int blockingTicks = -1;
  // The ticks for which this member has had no leader, although another one could lead.
  private int leaderlessTicks;
  // Backs off while the others stay unable to take over, since each attempt costs a term.
  private int lastResortShift;
  private @Nullable Runnable onResigned;
  private boolean stopping;
  private boolean stalled;
  private boolean reportsStall;
  private boolean yielded;

  /** Creates the leadership, given whether the log records the priorities of all members. */
  public Leadership(
      NodeContext node,
      boolean knowsPriorities,
      HostMonitor monitor,
      RunningGroups groups,
      LogWriter writer,
      RaftState state,
      Peers peers,
      Health health,
      LeaderContact contact,
      Supplier<Condition> stateCheck) {
    this.node = node;
    this.knowsPriorities = knowsPriorities;
    this.monitor = monitor;
    this.groups = groups;
    this.writer = writer;
    this.state = state;
    this.peers = peers;
    this.health = health;
    this.contact = contact;
    this.stateCheck = stateCheck;
  }

  // ---- the last decision

  public Condition condition() {
    return decision.condition();
  }

  /** Returns whether the leader or its quorum is short of disk space. */
  public boolean leaderRefuses() {
    return decision.leaderRefuses();
  }

  /** Returns whether this member leads merely to pass on its log. */
  public boolean leadsAsLastResort() {
    return node.priority() == 0 && (!knowsPriorities || hasAlternative());
  }

  /** Returns whether there is nothing for {@link #tick} to do. */
  public boolean isIdle() {
    return history.cause() == Cause.NONE && transfers.isEmpty() && !stopping && blockingTicks < 0;
  }

  // ---- deciding

  /** Decides again, unless the facts are unchanged. A new leader or member decides at once. */
  public void tick() {
    transfers.removeIf(this::advance);
    if (blockingTicks >= 0 && ++blockingTicks > LAST_RESORT_WINDOW * node.electionTicks()) {
      blockingTicks = -1;
    }
    leaderlessTicks = awaitsElection() ? leaderlessTicks + 1 : 0;
    stalled = health.stall() != Health.Stall.NONE;
    reportStall();
    decideUnlessSettled();
    previousCommit = state.commitIndex;
  }

  /** Decides again, unless this member is ready and the facts are unchanged. */
  public void decideUnlessSettled() {
    if (!isCurrent() || progress() != Condition.READY) {
      decide();
    }
  }

  /**
   * Decides again if this member has gained or lost its leader, or has caught up or fallen back.
   */
  public void decideAfterProgress() {
    if (progress() != decidedProgress) {
      decide();
    }
  }

  // The others need not know why this replica cannot lead.
  private void reportStall() {
    if (reportsStall != (stalled || differs())) {
      reportsStall = !reportsStall;
      groups.setStalled(node.group(), reportsStall);
    }
  }

  private boolean differs() {
    return stateCheck.get() == Condition.STATE_DIFFERS;
  }

  /** Returns whether this member is ready, and no fact has changed since the last decision. */
  public boolean isCurrent() {
    return settledRevision == monitor.revision() && isSettled();
  }

  private boolean awaitsElection() {
    return (node.priority() == 0 || differs())
        && !contact.hasLeader()
        && peers.members().all().values().stream()
            .filter(one -> !one.id().equals(node.id()) && monitor.report(one.id()) != null)
            .anyMatch(one -> peer(one).mayLead());
  }

  /** Returns whether this member's own facts are those of a ready member with nothing to do. */
  private boolean isSettled() {
    return decision.condition() == Condition.READY
        && isIdle()
        && !stalled
        && !groups.isStopping()
        && !writer.volume().isShort();
  }

  /** Decides from the present facts, and acts on the result. */
  public void decide() {
    Outlined.call(Leadership::decide, this, Decision.Request.NONE);
  }

  private void decide(Decision.Request request) {
    reportStall();
    long revision = monitor.revision();
    Facts facts = facts(request);
    decision = Decision.of(facts, history);
    decidedProgress = facts.progress();
    history = decision.history();
    // A member that the leader has no contact with may be the better leader once it responds.
    boolean complete = !state.isLeader() || facts.members().stream().allMatch(Replica::inContact);
    settledRevision = complete && isSettled() ? revision : -1;
    state.raft.setMayLead(decision.mayCampaign());
    MemberId to = decision.successor();
    if (decision.stepsDown()) {
      log.atLevel(health.logLevel()).log("{}: stepping down ({})", node, history.cause());
      if (to == null) {
        state.raft.stepDown();
      } else {
        state.raft.abdicate(to.value());
      }
    } else if (to != null) {
      if (history.attempts().count() == 1) {
        log.atLevel(node.routine())
            .log("{}: transferring the leadership to {} ({})", node, to, history.cause());
      }
      node.recorder().event(NodeRecorder.Event.LEADERSHIP_TRANSFER);
      TransferAttempts.transfer(state.raft, node.id(), to);
    } else if (state.isLeader() && !decision.hasSuccessor()) {
      resigned();
    }
  }

  private Facts facts(Decision.Request request) {
    Member own = peers.members().all().get(node.id());
    Replica self = self(own != null && own.voter());
    Replica leader = state.isLeader() ? self : null;
    List<Replica> members = new ArrayList<>(peers.members().all().size());
    for (Member member : peers.members().all().values()) {
      Replica replica = member.id().equals(node.id()) ? self : peer(member);
      members.add(replica);
      leader = member.id().value() == state.leader ? replica : leader;
    }
    // A voter that does not campaign can have the longest log, and then blocks every election that
    // needs its vote (Raft thesis, section 3.6.1). It gets no request for that vote from a member
    // that has missed its own promotion.
    boolean lastResort =
        knowsPriorities
            && (blockingTicks > node.electionTicks()
                || leaderlessTicks > (LAST_RESORT_WINDOW * node.electionTicks()) << lastResortShift
                || (node.priority() == 0 && !hasAlternative()));
    // A host has no replica that stays a learner, except that of the catalog.
    boolean mustVote = node.settings().addressing() == Addressing.BY_HOST && node.group() >= 0;
    long now = node.now();
    return new Facts(
        now,
        self,
        members,
        peers.members().outgoing(),
        leader,
        progress(),
        Decision.membership(own, mustVote),
        lastResort,
        writer.allowanceNanos(),
        transfers.isEmpty() ? now - calmSince : 0,
        request);
  }

  private Condition progress() {
    boolean hasLeader = contact.hasLeader();
    contact.update(hasLeader);
    boolean hungLeader = state.isLeader() && monitor.own().getHung();
    Condition checked = stateCheck.get();
    boolean caughtUp = contact.isCaughtUp() && checked == Condition.READY;
    return checked == Condition.STATE_DIFFERS
        ? checked
        : Decision.progress(hasLeader, caughtUp, health.isApplyDelayed(), hungLeader);
  }

  // This member's own facts are newer than its report.
  private Replica self(boolean voter) {
    return new Replica(
        node.id(),
        node.settings().id().value(),
        voter,
        node.priority() + monitor.own().getPriority(),
        monitor.own(),
        /* running= */ true,
        stalled,
        // A host that stops has its leaders resign a few at a time.
        stopping || (groups.isStopping() && !state.isLeader()),
        node.needsSpace() && writer.volume().isShort(),
        /* inContact= */ true,
        /* caughtUp= */ true,
        /* lagging= */ false);
  }

  private Replica peer(Member member) {
    MemberId id = member.id();
    MemberReport latest = monitor.report(id);
    MemberReport report = latest != null ? latest : MemberReport.getDefaultInstance();
    return new Replica(
        id,
        node.settings().addressing().hostOf(id).value(),
        member.voter(),
        member.priority() + report.getPriority(),
        report,
        !report.getHung() && !monitor.hasStopped(id, node.group()),
        report.getStalled() || report.getStalledGroupsList().contains(node.group()),
        report.getStopping(),
        node.needsSpace() && report.getShortOfSpace(),
        // A leader that stops has no time to find out that a member has stopped just before.
        contact.isInContact(id) && (!stopping || peers.isConnected(id)),
        state.raft.match(id.value()) >= previousCommit,
        contact.isLagging(id) || (differs() && !contact.hasResponded(id)));
  }

  private boolean hasAlternative() {
    return peers.members().all().values().stream()
        .anyMatch(one -> one.voter() && one.priority() > 0 && !one.id().equals(node.id()));
  }

  // ---- events

  /** Starts the hysteresis and the backoff anew, and decides. */
  public void leaderChanged() {
    history = History.NONE;
    postponePriorities();
    if (state.leader != 0) {
      blockingTicks = -1;
      leaderlessTicks = 0;
      Member leader = peers.members().all().get(MemberId.of(state.leader));
      boolean asLastResort = leader != null && leader.priority() == 0 && hasAlternative();
      lastResortShift = asLastResort ? Math.min(lastResortShift + 1, MAX_LAST_RESORT_SHIFT) : 0;
    }
    decide();
  }

  /** Completes what has waited for another leader, once the status names it. */
  public void leaderPublished() {
    transfers.removeIf(this::advance);
    // The resignation waits for a successor, whose election may need this member's vote.
    if (state.leader != 0 && !state.isLeader()) {
      resigned();
    }
  }

  public void voted(RaftEvent.VoteDecided vote) {
    if (!vote.request().last().isUpToDateWith(vote.last())) {
      blockingTicks = Math.max(blockingTicks, 0);
    }
    yielded |= vote.granted() && vote.request().from() < node.id().value();
  }

  public void campaignStarted() {
    yielded = false;
  }

  /**
   * Returns whether this member has supported a rival with a lower id since its own pre-vote began.
   * It then lets that pre-vote lapse, so that the two do not split the vote. Such ties would be
   * common between hosts, since all groups of a worker tick at the same time.
   */
  public boolean hasYielded() {
    return yielded;
  }

  // ---- requests

  @Override
  public void postponePriorities() {
    calmSince = node.now();
  }

  @Override
  public void leave(Set<MemberId> excluded) {
    decide(new Decision.Request(excluded, null));
  }

  /** Transfers the leadership for the sake of balance, if the decision allows it. */
  public void offer(MemberId to) {
    decide(new Decision.Request(Set.of(), to));
  }

  /** Calls back once another member leads, or none can. The caller sets a timeout. */
  public void resign(Runnable onDone) {
    stopping = true;
    onResigned = onDone;
    decide();
    if (!state.isLeader()) {
      resigned();
    }
  }

  private void resigned() {
    Runnable callback = onResigned;
    onResigned = null;
    if (callback != null) {
      callback.run();
    }
  }

  /** Returns why a member cannot become the leader, or null if it can. */
  public @Nullable String findObstacle(MemberId id) {
    Member member = peers.members().all().get(id);
    if (member == null || !member.voter()) {
      return "member id: " + id + " (expected: one of the voters " + peers.voters() + ")";
    }
    return member.priority() == 0
        ? "member " + id + " has priority 0 (expected: at least 1)"
        : null;
  }

  public void transfer(Request<Void> request, MemberId to) {
    String obstacle = findObstacle(to);
    if (obstacle != null) {
      request.fail(RequestException.Reason.REJECTED, obstacle, null);
      return;
    }
    Transfer transfer =
        new Transfer(request, to, node.now() + TRANSFER_TIMEOUT * node.electionNanos());
    if (!advance(transfer)) {
      transfers.add(transfer);
    }
  }

  /** Returns whether the transfer is finished. */
  private boolean advance(Transfer transfer) {
    Request<Void> request = transfer.request();
    if (state.leader == transfer.to().value()) {
      request.complete(null);
    } else if (node.now() - transfer.deadline() >= 0) {
      request.fail(
          RequestException.Reason.TIMEOUT,
          "the leadership transfer to " + transfer.to() + " timed out",
          null);
    } else if (!request.isDone() && state.leader != 0) {
      request.markIndeterminate();
      state.raft.transferLeadership(transfer.to().value());
    }
    return request.isDone();
  }
}
