// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import io.raftwire.MemberId;
import io.raftwire.raft.RaftEvent;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.internal.cluster.Priorities;
import io.raftwire.raft.node.internal.host.HostMonitor;
import io.raftwire.raft.node.internal.host.LogWriter;
import io.raftwire.raft.node.internal.membership.Reconfiguration;
import io.raftwire.raft.node.internal.state.Health;
import io.raftwire.raft.node.internal.state.Links;
import io.raftwire.raft.node.internal.state.Peers;
import io.raftwire.raft.node.internal.state.RaftState;
import io.raftwire.raft.node.internal.state.SpaceGuard;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.internal.support.Request;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the leadership with a member that can use it (Raft thesis, section 3.10). A member that is
 * {@linkplain Health stalled} or stopping does not campaign, and transfers the leadership if it has
 * it; so does a leader for a member that {@linkplain Links reaches} more members, or as many with a
 * higher priority, and a leader that is {@linkplain SpaceGuard short of disk space}.
 *
 * <p>A voter with priority 0 can have the longest log, and then blocks every election that needs
 * its vote (section 3.6.1). So it campaigns as a last resort, and transfers the leadership at once,
 * which brings the successor's log up to date. Accessed on the Raft thread.
 */
public final class Leadership implements Reconfiguration.Succession {

  private static final Logger log = LoggerFactory.getLogger(Leadership.class);

  // In election timeouts.
  private static final int TRANSFER_TIMEOUT = 2;
  private static final int PRIORITY_DELAY = 2;
  private static final int LAST_RESORT_WINDOW = 4;
  private static final int MAX_WAIT_FOR_SPACE = 16;
  private static final int MAX_BACKOFF_SHIFT = 6;
  // The transfers for the sake of reach that follow each other without a backoff.
  private static final int URGENT_ATTEMPTS = 6;

  // In multiples of the time that a slow disk may take for a write.
  private static final int SLOW_DISK_TENURE = 16;

  private record Transfer(Request<Void> request, MemberId to, long deadline) {}

  private final NodeContext node;
  private final Priorities priorities;
  private final HostMonitor monitor;
  private final BooleanSupplier hostStopping;
  private final RaftState state;
  private final Peers peers;
  private final LogWriter writer;
  private final SpaceGuard space;
  private final Health health;
  private final Links links;
  private final List<Transfer> transfers = new ArrayList<>();
  private final Set<MemberId> tried = new HashSet<>();
  private int unfitLeaderTicks;
  // For how long this leader has been short of space, unlike a successor.
  private int shortTicks;
  // For how long another member has reached more members than this leader.
  private int outreachedTicks;
  // The ticks since this member first refused its vote to a candidate with a shorter log; -1 if it
  // has not.
  private int blockingTicks = -1;
  private long lastAttempt;
  private long postponedAt;
  private int attempts;
  private long previousCommit;
  private @Nullable Runnable onResigned;
  private boolean stopping;
  private boolean yielded;

  public Leadership(
      NodeContext node,
      Priorities priorities,
      HostMonitor monitor,
      BooleanSupplier hostStopping,
      RaftState state,
      Peers peers,
      LogWriter writer,
      SpaceGuard space,
      Health health,
      Links links) {
    this.links = links;
    this.priorities = priorities;
    this.monitor = monitor;
    this.hostStopping = hostStopping;
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.writer = writer;
    this.space = space;
    this.health = health;
  }

  public void tick() {
    boolean stalled = health.stall() != Health.Stall.NONE;
    transfers.removeIf(this::advance);
    if (blockingTicks >= 0 && ++blockingTicks > LAST_RESORT_WINDOW * node.electionTicks()) {
      blockingTicks = -1;
    }
    boolean lastResort =
        priorities.mayLead(node.priority(), () -> blockingTicks > node.electionTicks());
    state.raft.setMayLead((isEligible() || lastResort) && isAvailable());
    boolean unfit = stalled || !isEligible();
    unfitLeaderTicks = unfit && state.isLeader() ? unfitLeaderTicks + 1 : 0;
    if (unfitLeaderTicks > TRANSFER_TIMEOUT * node.electionTicks() && hasSuccessor()) {
      // The member that could take over may be out of reach, while heartbeats prevent its election.
      log.atLevel(health.logLevel())
          .log("{}: the leadership could not be transferred; stepping down", node);
      state.raft.stepDown();
    } else if (state.isLeader()) {
      if (unfit || stopping) {
        if (!leave(Set.of())) {
          resigned();
        }
      } else if (!followReach() && state.isReadyToLead() && transfers.isEmpty()) {
        followPriorities();
      }
    }
    previousCommit = state.commitIndex;
    checkSpace();
  }

  // A leader that refuses all commands has nothing to replicate, so Health would never notice that
  // it cannot bring its successor up to date.
  private void checkSpace() {
    boolean waits =
        space.shouldTransfer()
            && peers.members().all().values().stream()
                .filter(this::isSuccessor)
                .anyMatch(member -> peers.isActive(member.id()) && !space.isShort(member.id()));
    shortTicks = waits ? shortTicks + 1 : 0;
    if (shortTicks > MAX_WAIT_FOR_SPACE * node.electionTicks()) {
      shortTicks = 0;
      health.replicationFailed();
    }
  }

  /** Returns whether this member has neither stalled nor begun to stop. */
  public boolean isAvailable() {
    return health.stall() == Health.Stall.NONE && !stopping && !hostStopping.getAsBoolean();
  }

  /** Returns whether this member may keep the leadership: by priority, or for lack of another. */
  public boolean isEligible() {
    return priorities.mayLead(node.priority(), () -> !hasSuccessor());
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

  /** Returns whether there is nothing for {@link #tick} to do. */
  public boolean isIdle() {
    return transfers.isEmpty()
        && !stopping
        && health.isHealthy()
        && blockingTicks < 0
        && (!state.isLeader()
            || peers.members().all().values().stream()
                .noneMatch(member -> member.voter() && member.priority() > node.priority()));
  }

  @Override
  public void postponePriorities() {
    postponedAt = node.now();
  }

  /** Returns whether a transfer that is not urgent may start. Failed ones back off. */
  private boolean isCalm() {
    long now = node.now();
    long delay = PRIORITY_DELAY * node.electionNanos();
    // On a slow disk, the transfer times out while its target writes its vote, and the result is an
    // election. A cluster that repeated that at once would never serve.
    long write = writer.allowanceNanos();
    if (write > node.electionNanos() && now - postponedAt < SLOW_DISK_TENURE * write) {
      return false;
    }
    return now - lastAttempt >= delay << Math.min(attempts, MAX_BACKOFF_SHIFT)
        && now - postponedAt >= delay;
  }

  /** Transfers the leadership for the sake of balance, if the voter has caught up. */
  public void offer(MemberId to) {
    if (state.isReadyToLead() && transfers.isEmpty() && isCalm()) {
      attempt(member -> member.id().equals(to) && isAsGood(member));
    }
  }

  // A member that reaches fewer members, or is short of disk space, would only give the leadership
  // back.
  private boolean isAsGood(Member member) {
    return match(member) >= previousCommit
        && !space.isShort(member.id())
        && links.checkReach(member.id());
  }

  /** Leaves for the member that reaches the most; returns false if that is this one. */
  private boolean followReach() {
    Member best =
        links.isIdle()
            ? null
            : peers.members().all().values().stream()
                .filter(member -> isSuccessor(member) && peers.isActive(member.id()))
                // A follower that misses the leader's commands may overrate its reach.
                .filter(member -> !links.isBroken(member.id()) || links.reach() == 0)
                .max(
                    Comparator.comparingInt((Member member) -> links.reach(member.id()))
                        .thenComparing(member -> !links.isBroken(member.id())))
                .orElse(null);
    if (best == null || links.reach(best.id()) <= links.reach()) {
      outreachedTicks = 0;
      return false;
    }
    // The members notice a change of the links at different times.
    int patience = links.maxElectionTicks() / 2;
    if (++outreachedTicks <= patience) {
      return true;
    }
    int most = links.reach(best.id());
    if (outreachedTicks == patience + 1) {
      log.atLevel(node.routine())
          .log(
              "{}: {} can serve {} members, and this leader {}",
              node,
              best.id(),
              most,
              links.reach());
    }
    if (links.reach() == 0) {
      // A transfer would wait for the successor to receive this member's entries.
      health.replicationFailed();
      state.raft.abdicate(best.id().value());
    } else if ((attempts < URGENT_ATTEMPTS && !isAttempting()) || isCalm()) {
      attempt(member -> links.reach(member.id()) == most && match(member) >= previousCommit);
    }
    return true;
  }

  private boolean isAttempting() {
    return attempts > 0 && node.now() - lastAttempt < node.electionNanos() / 2;
  }

  private void followPriorities() {
    boolean needsSpace = space.shouldTransfer();
    Predicate<Member> preferred =
        member -> needsSpace || priorities.prefers(member, node.priority());
    if (isCalm() && peers.members().all().values().stream().anyMatch(preferred)) {
      attempt(preferred.and(this::isAsGood));
    }
  }

  /**
   * Transfers the leadership to the best voter, or to the next best if that has not worked.
   *
   * @return false if no voter outside of the excluded ones could take over
   */
  @Override
  public boolean leave(Set<MemberId> excluded) {
    return isAttempting() || attempt(member -> !excluded.contains(member.id()));
  }

  private boolean attempt(Predicate<Member> suitable) {
    List<MemberId> candidates =
        peers.members().all().values().stream()
            .filter(this::isSuccessor)
            .filter(
                member ->
                    peers.isActive(member.id()) && (!stopping || peers.isConnected(member.id())))
            .filter(member -> !isDraining(member.id()))
            .filter(suitable)
            .sorted(
                Comparator.comparing((Member member) -> match(member) >= previousCommit)
                    .thenComparingInt(Member::priority)
                    .thenComparingLong(this::match)
                    .reversed())
            .map(Member::id)
            .toList();
    if (candidates.isEmpty()) {
      return false;
    }
    if (tried.containsAll(candidates)) {
      tried.clear();
    }
    MemberId to = candidates.stream().filter(id -> !tried.contains(id)).findFirst().orElseThrow();
    tried.add(to);
    lastAttempt = node.now();
    if (attempts++ == 0) {
      log.atLevel(node.routine()).log("{}: transferring the leadership to {}", node, to);
    }
    node.recorder().event(NodeRecorder.Event.LEADERSHIP_TRANSFER);
    // A transfer to itself aborts the previous one, so that the same member is asked again.
    state.raft.transferLeadership(node.id().value());
    state.raft.transferLeadership(to.value());
    return true;
  }

  private boolean isDraining(MemberId member) {
    HostMonitor.Status status = monitor.status(member);
    return status != null && status.draining();
  }

  private boolean hasSuccessor() {
    return peers.members().all().values().stream().anyMatch(this::isSuccessor);
  }

  private boolean isSuccessor(Member member) {
    return member.voter() && member.priority() > 0 && !member.id().equals(node.id());
  }

  private long match(Member member) {
    return state.raft.match(member.id().value());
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

  /** Calls back once another member leads, or none can. The caller sets a timeout. */
  public void resign(Runnable onDone) {
    stopping = true;
    attempts = 0;
    onResigned = onDone;
    state.raft.setMayLead(false);
    if (!state.isLeader() || !leave(Set.of())) {
      resigned();
    }
  }

  public void leaderChanged() {
    attempts = 0;
    outreachedTicks = 0;
    lastAttempt = node.now();
    postponePriorities();
    if (state.isLeader()) {
      // The transfer has failed. Without a new report, this member would repeat it for ever.
      tried.forEach(links::discardReach);
    }
    if (state.leader != 0) {
      tried.clear();
      blockingTicks = -1;
    }
    transfers.removeIf(this::advance);
    // The resignation waits for a successor, whose election may need this member's vote.
    if (state.leader != 0 && !state.isLeader()) {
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
}
