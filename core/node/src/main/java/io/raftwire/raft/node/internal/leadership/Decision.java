// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import io.raftwire.MemberId;
import io.raftwire.raft.internal.rules.TransferAttempts;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.internal.proto.MemberReport;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Who should lead a group, whether this member accepts commands, and why it is not ready. {@link
 * #of} is a pure function of the members' reports. Raft's safety does not depend on it. A single
 * command that does not fit into memory, a window or the volume is refused besides.
 *
 * <p>For example, the link between the leader A and the follower C is cut. Both report the other as
 * silent. B receives both reports, probes its links, and reports that it has verified them. So B
 * reaches three members and A two. Once that has lasted for half an election timeout, A transfers
 * the leadership to B, for the cause {@code REACH}.
 *
 * @param condition why this member is not ready
 * @param leaderRefuses whether the leader or its quorum is short of disk space, so that no member
 *     accepts commands
 * @param mayCampaign whether this member may start an election
 * @param hasSuccessor whether some member could take over for the present cause
 * @param successor the member to which the leader transfers the leadership now
 * @param stepsDown whether the leader becomes a follower now, without waiting for a successor
 * @param history the input for the next decision in the same term
 */
record Decision(
    Condition condition,
    boolean leaderRefuses,
    boolean mayCampaign,
    boolean hasSuccessor,
    @Nullable MemberId successor,
    boolean stepsDown,
    History history) {

  // The backoff doubles this many times.
  private static final int MAX_BACKOFF_SHIFT = 5;

  // A removal backs off less, because its caller waits with a timeout.
  private static final int MAX_REMOVAL_SHIFT = 3;

  // In multiples of the time that a slow disk may take for a write.
  private static final int SLOW_DISK_TENURE = 16;

  /**
   * Why a leader gives up the leadership (Raft thesis, section 3.10). The first cause that holds
   * counts. Its two numbers are in election timeouts: for how long it must hold before the first
   * transfer, and before the leader steps down. For an optional cause, the first number is the time
   * for which the leader and the members must not have changed.
   */
  enum Cause {
    /** The leader stops. */
    STOPPING(0, Double.POSITIVE_INFINITY),
    /** Its disk, its state machine or its replication makes no progress. */
    STALLED(0, 2),
    /** Its state differs. It stays without a successor, since a remedy needs a leader. */
    STATE_DIFFERS(0, Double.POSITIVE_INFINITY),
    /** It has priority 0, and was elected only to pass on its log. */
    PRIORITY_ZERO(0, 2),
    /** It is being removed. */
    REMOVAL(0, Double.POSITIVE_INFINITY),
    /** Its commands reach no quorum, so it cannot bring a successor up to date either. */
    NO_QUORUM(0.5, 0.5),
    /** It or its quorum is short of disk space, while another member could serve. */
    NO_SPACE(0.5, 16),
    /** Another member has proven that it reaches more members (Omni-Paxos, section 5). */
    REACH(0.5, Double.POSITIVE_INFINITY),
    /** It applies commands much more slowly than its peers, and another member does not. */
    SLOW(0.5, Double.POSITIVE_INFINITY),
    /** A member that is as good has a higher priority. */
    PRIORITY(2, Double.POSITIVE_INFINITY),
    /** A member that is as good is on a host that leads fewer groups. */
    BALANCE(2, Double.POSITIVE_INFINITY),
    /** The leader stays, or this member is not the leader. */
    NONE(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);

    private final double hysteresis;
    private final double patience;

    Cause(double hysteresis, double patience) {
      this.hysteresis = hysteresis;
      this.patience = patience;
    }

    /** Returns whether the leader must leave, even for a member that is no better. */
    boolean isUrgent() {
      return hysteresis == 0;
    }

    /** Returns whether the group serves as well without the transfer. */
    boolean isOptional() {
      return this == PRIORITY || this == BALANCE;
    }
  }

  /**
   * What is known about one member, which may be this one.
   *
   * @param process the id by which reports name the member's process
   * @param priority the sum of its own and that of its host
   * @param report its process's latest one; empty if that is silent, or a real etcd member
   * @param running false if its replica has stopped, or its disk hangs
   * @param inContact whether its replica responds to this one
   * @param caughtUp whether the leader knows that it has the entries committed a tick ago
   * @param lagging whether it has reported that it has yet to apply what the leader has committed
   */
  record Replica(
      MemberId id,
      long process,
      boolean voter,
      int priority,
      MemberReport report,
      boolean running,
      boolean stalled,
      boolean stopping,
      boolean shortOfSpace,
      boolean inContact,
      boolean caughtUp,
      boolean lagging) {

    boolean mayLead() {
      return voter && priority > 0 && running && !stalled && !stopping;
    }

    /** Returns whether either of two members reports that commands are lost between them. */
    boolean losesCommands(Replica other) {
      return other.isIn(report.getBrokenList()) || isIn(other.report.getBrokenList());
    }

    /** Returns whether commands pass between two members, as far as either has reported. */
    boolean reaches(Replica other) {
      return other.running
          && !losesCommands(other)
          && !other.isIn(report.getSilentList())
          && !isIn(other.report.getSilentList());
    }

    // The lists are mostly empty, and each tick of each group would box the id dozens of times.
    private boolean isIn(List<Long> processes) {
      return !processes.isEmpty() && processes.contains(process);
    }
  }

  /**
   * What this member observes about its group.
   *
   * @param members those of the configuration, with {@code self} if it belongs to it
   * @param outgoing the former voters of a joint configuration, or none
   * @param leader the member that Raft names as the leader, if it is in the configuration
   * @param progress {@code STATE_DIFFERS} if that holds, {@code NO_LEADER} without contact to a
   *     leader that has a quorum, {@code LAGGING} if this member does not keep up with it, and
   *     otherwise {@code READY}
   * @param membership {@code READY} if this member has the role that it is meant to have
   * @param lastResort whether this member must lead despite priority 0 or a lack of disk space
   * @param slowWriteNanos how long a write may take at the disk's recent speed
   * @param calmNanos the time since the last change of the leader or the members
   */
  record Facts(
      long now,
      Replica self,
      List<Replica> members,
      List<MemberId> outgoing,
      @Nullable Replica leader,
      Condition progress,
      Condition membership,
      boolean lastResort,
      long slowWriteNanos,
      long calmNanos,
      Request request) {

    boolean leads() {
      return leader != null && leader.id.equals(self.id);
    }

    List<Replica> others() {
      return members.stream().filter(member -> !member.id.equals(self.id)).toList();
    }

    boolean isQuorum(Predicate<Replica> condition) {
      int balance = 0;
      int former = 0;
      for (Replica member : members) {
        balance += !member.voter ? 0 : condition.test(member) ? 1 : -1;
        former += outgoing.contains(member.id) && condition.test(member) ? 1 : 0;
      }
      // A former voter with the longest log would otherwise leave the election to those it blocks.
      return balance > 0 && (outgoing.isEmpty() || former > outgoing.size() / 2);
    }

    /** Returns the number of members that a member reaches, or 0 if they include no quorum. */
    long reach(Replica from) {
      return count(from::reaches);
    }

    /**
     * Like {@link #reach}, but counts only the links that a probe has confirmed, since an unused
     * link may be broken. The link to this member counts for both of them alike.
     */
    long verifiedReach(Replica from) {
      List<Long> verified = from.report.getVerifiedList();
      return count(
          to ->
              from.reaches(to)
                  && (to.id.equals(from.id) || to.id.equals(self.id) || to.isIn(verified)));
    }

    private long count(Predicate<Replica> reached) {
      long count = 0;
      for (Replica member : members) {
        count += reached.test(member) ? 1 : 0;
      }
      return isQuorum(reached) ? count : 0;
    }

    /** Returns whether a member could commit a command if it were the leader. */
    boolean canServe(Replica member) {
      return !member.shortOfSpace && isQuorum(to -> member.reaches(to) && !to.shortOfSpace);
    }

    /** Returns the longest election timeout, which the slowest member needs to notice a change. */
    long electionNanos() {
      long max = self.report.getElectionNanos();
      for (Replica member : members) {
        max = Math.max(max, member.report.getElectionNanos());
      }
      return max;
    }
  }

  /**
   * What the leader is asked to do, for this decision only.
   *
   * @param leaving the members that are being removed, if the leader is among them
   * @param offered the member that should lead for the sake of balance
   */
  record Request(Set<MemberId> leaving, @Nullable MemberId offered) {
    static final Request NONE = new Request(Set.of(), null);
  }

  /**
   * The state of the hysteresis, which is the present cause and since when it has held, and that of
   * the backoff, which is the cause of the last transfers and those transfers.
   */
  record History(Cause cause, long since, Cause attempted, TransferAttempts attempts) {
    static final History NONE = new History(Cause.NONE, 0, Cause.NONE, TransferAttempts.NONE);

    History observe(Cause now, long time) {
      return now == cause ? this : new History(now, time, attempted, attempts);
    }

    /** Returns the transfers for the present cause, all of which have failed. */
    TransferAttempts failures() {
      return attempted == cause ? attempts : TransferAttempts.NONE;
    }
  }

  static Decision of(Facts facts, History before) {
    Cause cause = facts.leads() ? cause(facts) : Cause.NONE;
    History history = before.observe(cause, facts.now);
    List<Replica> successors = cause == Cause.NONE ? List.of() : successors(facts, cause);
    MemberId successor = null;
    if (!successors.isEmpty() && isDue(facts, history)) {
      successor = history.failures().choose(successors).id;
      history = new History(cause, history.since, cause, history.failures().started(facts.now));
    }
    boolean leaderRefuses = leaderRefuses(facts);
    return new Decision(
        condition(facts, leaderRefuses),
        leaderRefuses,
        mayCampaign(facts),
        !successors.isEmpty(),
        successor,
        stepsDown(facts, history),
        history);
  }

  // ---- who leads

  private static Cause cause(Facts facts) {
    Replica self = facts.self;
    if (self.stopping) {
      return Cause.STOPPING;
    } else if (self.stalled) {
      return Cause.STALLED;
    } else if (facts.progress == Condition.STATE_DIFFERS) {
      return Cause.STATE_DIFFERS;
    } else if (self.priority == 0 && hasAlternative(facts)) {
      return Cause.PRIORITY_ZERO;
    } else if (!facts.request.leaving.isEmpty()) {
      return Cause.REMOVAL;
    }
    Cause first = Cause.NONE;
    for (Replica member : facts.members) {
      if (!member.id.equals(self.id) && member.mayLead() && member.inContact) {
        Cause cause = advantage(facts, member);
        first = cause.compareTo(first) < 0 ? cause : first;
      }
    }
    return first;
  }

  /** Returns the first respect in which a member would be a better leader than this one. */
  private static Cause advantage(Facts facts, Replica member) {
    Replica self = facts.self;
    long reach = facts.reach(self);
    boolean reachesMore = facts.verifiedReach(member) > reach;
    if (reach == 0) {
      return reachesMore ? Cause.NO_QUORUM : Cause.NONE;
    } else if (!self.reaches(member)) {
      return Cause.NONE;
    } else if (facts.canServe(self) != facts.canServe(member)) {
      return facts.canServe(self) ? Cause.NONE : Cause.NO_SPACE;
    } else if (reachesMore) {
      return Cause.REACH;
    } else if (facts.reach(member) < reach || member.report.getStarting()) {
      // That member would give the leadership back, or is busy with the start of its other groups.
      return Cause.NONE;
    } else if (member.report.getSlow() != self.report.getSlow()) {
      return self.report.getSlow() ? Cause.SLOW : Cause.NONE;
    } else if (member.priority != self.priority) {
      return member.priority > self.priority ? Cause.PRIORITY : Cause.NONE;
    }
    return member.id.equals(facts.request.offered) ? Cause.BALANCE : Cause.NONE;
  }

  /** Returns the members that could take over for a cause, the best one first. */
  private static List<Replica> successors(Facts facts, Cause cause) {
    // No command is accepted while a successor catches up, so a leader that serves waits for one.
    boolean serves = cause == Cause.REACH || cause == Cause.SLOW || cause.isOptional();
    // A leader with a backlog runs no deadline and no change of members. That is better only than a
    // member without any leader.
    // A member that differs reports a backlog too, and would pass the leadership on.
    boolean acceptsBacklog = (!serves && cause != Cause.STATE_DIFFERS) || cause == Cause.REACH;
    return facts.others().stream()
        .filter(member -> member.mayLead() && member.inContact)
        .filter(member -> (member.caughtUp || !serves) && (!member.lagging || acceptsBacklog))
        .filter(member -> !facts.request.leaving.contains(member.id))
        .filter(member -> cause.isUrgent() || advantage(facts, member) == cause)
        .sorted(
            Comparator.comparing(facts::canServe)
                .thenComparing(Replica::caughtUp)
                .thenComparing(member -> !member.lagging)
                .thenComparingLong(facts::verifiedReach)
                .thenComparingLong(facts::reach)
                .thenComparing(facts.self::reaches)
                .thenComparing(member -> !member.report.getStarting())
                .thenComparing(member -> !member.report.getSlow())
                .thenComparingInt(Replica::priority)
                .reversed())
        .toList();
  }

  /** Returns whether both the hysteresis and the backoff allow a transfer. */
  private static boolean isDue(Facts facts, History history) {
    Cause cause = history.cause;
    long ownElection = facts.self.report.getElectionNanos();
    // The members notice a change of the links at different times.
    double hysteresis = cause.hysteresis * facts.electionNanos();
    long held = facts.now - history.since;
    if (cause.isOptional()) {
      // On a slow disk, a transfer times out while its target writes its vote, and the result is an
      // election. A cluster that repeated that at once would never serve.
      boolean slow = facts.slowWriteNanos > ownElection;
      hysteresis = slow ? SLOW_DISK_TENURE * facts.slowWriteNanos : cause.hysteresis * ownElection;
      held = facts.progress == Condition.READY ? facts.calmNanos : 0;
    }
    // A leader that cannot serve has nothing to lose by further attempts. One that is being removed
    // would block all commands while its successor applies a backlog, and so cannot campaign.
    int maxShift =
        cause == Cause.REMOVAL ? MAX_REMOVAL_SHIFT : cause.isUrgent() ? 0 : MAX_BACKOFF_SHIFT;
    // A transfer that fails blocks the commands for an election timeout.
    long backoff = cause.isOptional() ? 4 * ownElection : ownElection / 2;
    return held >= hysteresis && history.failures().isDue(facts.now, backoff, maxShift);
  }

  // The member that could take over may be out of reach, while heartbeats prevent its election.
  private static boolean stepsDown(Facts facts, History history) {
    long election =
        history.cause.isUrgent() ? facts.self.report.getElectionNanos() : facts.electionNanos();
    return facts.now - history.since >= history.cause.patience * election && hasAlternative(facts);
  }

  private static boolean hasAlternative(Facts facts) {
    return facts.others().stream().anyMatch(member -> member.voter && member.priority > 0);
  }

  /** A member that would give up the leadership at once leaves the election to the others. */
  private static boolean mayCampaign(Facts facts) {
    Replica self = facts.self;
    if (self.stalled || self.stopping || (self.priority == 0 && !facts.lastResort)) {
      return false;
    }
    // Without a report, the other member may be dead, and then the group would have no leader.
    return facts.lastResort
        || (facts.canServe(self) && facts.progress != Condition.STATE_DIFFERS)
        || facts.others().stream()
            .filter(member -> member.mayLead() && member.report.getElectionNanos() > 0)
            .noneMatch(facts::canServe);
  }

  // ---- whether commands are accepted, and why this member is not ready

  // The member that is asked to propose a command refuses it, so that the failure is definite.
  private static boolean leaderRefuses(Facts facts) {
    return facts.leader != null
        && !facts.canServe(facts.leader)
        && facts.members.stream().anyMatch(Replica::shortOfSpace);
  }

  /**
   * Returns whether this member keeps up with a leader that has a quorum.
   *
   * @param hungLeader whether this member is the leader, and its disk hangs
   */
  static Condition progress(
      boolean hasLeader, boolean caughtUp, boolean applyDelayed, boolean hungLeader) {
    if (!hasLeader) {
      return Condition.NO_LEADER;
    }
    // A query that hangs blocks all reads, even if no entry waits. A sole voter keeps leading while
    // its disk hangs, and has applied all that it has committed.
    return caughtUp && !applyDelayed && !hungLeader ? Condition.READY : Condition.LAGGING;
  }

  /**
   * Returns {@code READY} if this member has the role that it is meant to have.
   *
   * @param own null if the configuration lacks this member
   * @param mustVote whether the group has no permanent learners
   */
  static Condition membership(@Nullable Member own, boolean mustVote) {
    if (own == null || own.promoting() || (mustVote && !own.voter() && !own.leaving())) {
      return Condition.AWAITING_PROMOTION;
    }
    // An abandoned removal would otherwise look like a cluster with all of its voters.
    return own.leaving() ? Condition.LEAVING : Condition.READY;
  }

  private static Condition condition(Facts facts, boolean leaderRefuses) {
    Replica self = facts.self;
    if (facts.progress == Condition.STATE_DIFFERS || facts.progress == Condition.NO_LEADER) {
      return facts.progress;
    } else if (facts.leads()
        ? !facts.isQuorum(member -> !self.losesCommands(member))
        : facts.leader != null && self.losesCommands(facts.leader)) {
      return Condition.COMMANDS_LOST;
    } else if (self.shortOfSpace || leaderRefuses) {
      return Condition.NO_DISK_SPACE;
    }
    return facts.progress == Condition.READY ? facts.membership : facts.progress;
  }
}
