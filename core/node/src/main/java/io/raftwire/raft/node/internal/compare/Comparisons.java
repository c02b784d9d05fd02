// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.compare;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.StateCheck;
import io.raftwire.raft.node.internal.apply.Verdicts;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.Comparison;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.DigestRecord;
import io.raftwire.raft.node.internal.proto.DigestReport;
import io.raftwire.raft.node.internal.proto.LeaderEntry;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's part of comparing the states: it starts a comparison, collects the digests, and
 * appends the verdict. A comparison stays open until it has a result or the next one starts. The
 * members repeat their reports until then, so any leader can conclude it. Accessed on the Raft
 * thread.
 */
public final class Comparisons {

  // From a change of the state until its comparison, in election timeouts.
  private static final int INTERVAL = 10;
  private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  // The pause after a digest, as a multiple of its duration.
  private static final int REST_PER_DIGEST = 100;

  /**
   * An operator's request, given its ticket, the position at its arrival, and its last repetition.
   */
  private record Acceptance(long member, long ticket, long after, long repeatedAt) {}

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final Predicate<MemberId> isInContact;
  private final Applier<?, ?> applier;
  private final StateCheck check;
  private final LeaderEntries entries;
  // The latest report of each member. The order is fixed, so that a simulation can be repeated.
  private final Map<Long, DigestReport> reports = new TreeMap<>();
  // The longest digest among the reports that were dropped at the latest verdict.
  private long slowestNanos;
  private @Nullable Acceptance acceptance;
  // Whether the member of that request has reported for it, but without a digest.
  private boolean lacksDigest;
  // The latest comparison, when this member had its digest, and since when the state has changed.
  private long position;
  private long startedAt;
  private @Nullable Long changedAt;
  // Whether anything has happened that may require an entry.
  private boolean revised;

  public Comparisons(
      NodeContext node,
      RaftState state,
      Peers peers,
      Predicate<MemberId> isInContact,
      Applier<?, ?> applier,
      LeaderEntries entries) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.isInContact = isInContact;
    this.applier = applier;
    this.check = applier.check();
    this.entries = entries;
    this.startedAt = node.now();
  }

  public void leaderChanged() {
    reports.clear();
    acceptance = null;
  }

  /** Takes a member's report, and returns whether it is news to this leader. */
  public boolean receive(long member, DigestReport report) {
    if (!state.isLeader() || !peers.members().all().containsKey(MemberId.of(member))) {
      return false;
    }
    DigestReport signed = report.toBuilder().setMember(member).build();
    boolean isNew = !signed.equals(reports.put(member, signed));
    revised |= isNew;
    return isNew;
  }

  /** Followers keep the times too, so that changes of the leader postpone no comparison. */
  public void tick() {
    observe();
    revised = state.isLeader();
  }

  private void observe() {
    if (position != check.own().getPosition()) {
      position = check.own().getPosition();
      startedAt = node.now();
      changedAt = null;
    }
    if (changedAt == null && check.hasUncomparedChanges()) {
      changedAt = node.now();
    }
  }

  /** Returns whether this member leads, and a comparison will be due without further commands. */
  public boolean isScheduled() {
    return state.isLeader() && check.hasUncomparedChanges();
  }

  /** Returns whether this member leads, and it is time to compare the changes. */
  public boolean isDue() {
    observe();
    long interval = Math.min(INTERVAL * node.electionNanos(), MAX_INTERVAL_NANOS);
    return isScheduled()
        && changedAt != null
        && node.now() - changedAt >= interval
        && node.now() - startedAt >= REST_PER_DIGEST * digestNanos();
  }

  // The slowest member sets the pace.
  private long digestNanos() {
    return Math.max(check.own().getNanos(), Math.max(slowestNanos, reportedNanos()));
  }

  private long reportedNanos() {
    return reports.values().stream().mapToLong(DigestReport::getNanos).max().orElse(0);
  }

  /** Returns whether the leader neither has an entry to append nor waits for slower members. */
  public boolean isIdle() {
    return !state.isLeader() || (next() == null && (!isOpen() || hasWaited()));
  }

  private boolean isOpen() {
    return position > check.verdict().getPosition();
  }

  private boolean hasWaited() {
    return node.now() - startedAt >= node.electionNanos() + 2 * digestNanos();
  }

  /** Appends the start or the verdict of a comparison, if one of them is due. */
  public void propose() {
    if (revised && entries.mayAppend()) {
      LeaderEntry.Builder next = next();
      revised = next != null && !entries.append(next);
      // An idle group should not keep them. If the verdict is lost, the members repeat them.
      if (next != null && next.hasVerdict() && !revised) {
        slowestNanos = reportedNanos();
        reports.clear();
      }
    }
  }

  private LeaderEntry.@Nullable Builder next() {
    observe();
    reports.keySet().removeIf(id -> !peers.members().all().containsKey(MemberId.of(id)));
    if (acceptance != null
        && node.now() - acceptance.repeatedAt > node.settings().requestTimeout().toNanos()) {
      acceptance = null;
    }
    Comparison.Builder verdict = isOpen() ? conclude() : null;
    if (verdict != null) {
      return LeaderEntry.newBuilder().setVerdict(verdict.setPosition(position));
    }
    boolean wanted =
        (acceptance != null && acceptance.after >= position)
            || reports.values().stream().anyMatch(one -> one.getWantedPosition() > position);
    return wanted || isDue() ? LeaderEntry.newBuilder().setStart(true) : null;
  }

  /** Returns the verdict of the open comparison, or null if that waits for further reports. */
  private Comparison.@Nullable Builder conclude() {
    List<DigestReport> received =
        reports.values().stream().filter(one -> one.getPosition() == position).toList();
    List<MemberId> missing = new ArrayList<>(peers.members().all().keySet());
    received.forEach(one -> missing.remove(MemberId.of(one.getMember())));
    boolean awaitsNone = missing.stream().noneMatch(isInContact.or(node.id()::equals));
    Comparison.Builder verdict = Verdicts.of(received, peers.voters());
    if (acceptance != null && acceptance.after < position) {
      if (missing.contains(MemberId.of(acceptance.member))) {
        return null;
      }
      DigestRecord accepted = Verdicts.digestOf(verdict, acceptance.member);
      lacksDigest = accepted == null;
      if (accepted != null) {
        verdict.setAgreed(accepted).setAccepted(true).setDisputed(false);
      }
    }
    // A dispute waits for all members that respond, since each of them could settle it.
    boolean concludes =
        missing.isEmpty()
            || (verdict.hasAgreed()
                ? awaitsNone || hasWaited()
                : verdict.getDisputed() && awaitsNone);
    return concludes ? verdict : null;
  }

  /** Takes the next step of making a member's state the agreed one, given the request's ticket. */
  public ControlResponse.Builder accept(Operation operation, long ticket) {
    Arguments.check(operation.getMembersCount() == 1, "members", operation.getMembersCount(), "1");
    long member = operation.getMembers(0).getId();
    boolean repeats =
        acceptance != null && acceptance.member == member && acceptance.ticket == ticket;
    long after = repeats ? Objects.requireNonNull(acceptance).after : applier.appliedPosition();
    Comparison verdict = check.verdict();
    ControlResponse.Builder response = ControlResponse.newBuilder();
    boolean concluded = verdict.getPosition() > after;
    if (concluded
        && verdict.getAccepted()
        && verdict.getAgreed().equals(Verdicts.digestOf(verdict, member))) {
      acceptance = null;
      return response.setStatus(ControlResponse.Status.DONE);
    } else if (repeats && lacksDigest) {
      acceptance = null;
      return response
          .setStatus(ControlResponse.Status.REJECTED)
          .setMessage("member " + MemberId.of(member) + " has reported no digest of its state");
    }
    // A verdict that a deposed leader has forwarded ignores this request, which then needs another.
    acceptance =
        new Acceptance(member, ticket, concluded ? verdict.getPosition() : after, node.now());
    lacksDigest = false;
    revised = true;
    return response
        .setStatus(ControlResponse.Status.PROPOSED)
        .setMessage("the members have yet to be compared");
  }
}
