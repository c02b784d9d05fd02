// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.check;

import io.raftwire.MemberId;
import io.raftwire.raft.node.Members;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks elections and configurations, as far as messages, statuses and log entries show them. */
public final class ConsensusChecker {

  private record Ballot(long member, long term) {}

  /** A response to a heartbeat, on which the leader of a term may base its lease. */
  private record Promise(long term, long time, long nanos) {}

  private final SimulationLoop loop;
  private long lastLedTerm;

  /** Whether the members change without requests, because a catalog or a joiner changes them. */
  public boolean automatic;

  private final Map<Long, Long> leaders = new HashMap<>();
  private final Map<Ballot, Long> votes = new HashMap<>();
  private final Set<Ballot> transfers = new HashSet<>();

  // By member.
  private final Map<Long, Long> votedTerms = new HashMap<>();
  private final Map<Long, Promise> promises = new HashMap<>();
  private final Map<Long, Long> starts = new HashMap<>();

  // By term: the last known index of an earlier term in the leader's log, and its first commit
  // index.
  private final Map<Long, Long> inheritedIndexes = new HashMap<>();
  private final Map<Long, Long> inheritedCommits = new HashMap<>();

  private final NavigableMap<Long, Members> configurations = new TreeMap<>();

  // Also those that no state machine has seen yet, since a change takes effect before that.
  private final Set<Members> effective = new HashSet<>();

  // Per member, the number of requests to add or remove it that have not failed definitely.
  private final Map<MemberId, Integer> additions = new TreeMap<>();
  private final Map<MemberId, Integer> removals = new TreeMap<>();

  public ConsensusChecker(SimulationLoop loop) {
    this.loop = loop;
  }

  public static boolean isVote(Message message) {
    return message.getType() == MessageType.MsgVoteResp && !message.getReject();
  }

  public void starts(MemberId member) {
    starts.put(member.value(), loop.now());
  }

  /** Checks a message, given for how long its sender promises not to vote. */
  public void sent(Message message, long promiseNanos) {
    MessageType type = message.getType();
    if (type == MessageType.MsgApp || type == MessageType.MsgHeartbeat) {
      leads(message.getFrom(), message.getTerm());
      if (type == MessageType.MsgApp) {
        checkCommit(message);
      }
    } else if (type == MessageType.MsgHeartbeatResp) {
      promises.merge(
          message.getFrom(),
          new Promise(message.getTerm(), loop.now(), promiseNanos),
          // A shorter promise after a restart does not replace a longer one.
          (old, next) ->
              old.term == next.term && old.time + old.nanos > next.time + next.nanos ? old : next);
    } else if (type == MessageType.MsgVote) {
      // The request can get the candidate elected, so it must not forget the term either.
      votes(message.getFrom(), message.getTerm(), message.getFrom());
      if (!message.getContext().isEmpty()) {
        transfers.add(new Ballot(message.getFrom(), message.getTerm()));
      }
      checkPromise(message, message.getFrom());
    } else if (type == MessageType.MsgPreVote) {
      checkPromise(message, message.getFrom());
    } else if (isVote(message)) {
      votes(message.getFrom(), message.getTerm(), message.getTo());
      checkPromise(message, message.getTo());
    } else if (type == MessageType.MsgPreVoteResp && !message.getReject()) {
      // A pre-vote's response may be overtaken by a later promise, but not by one of an earlier
      // start.
      Promise promise = promises.get(message.getFrom());
      if (promise != null && promise.time < starts.getOrDefault(message.getFrom(), 0L)) {
        checkPromise(message, message.getTo());
      }
    }
  }

  /** Checks that only an entry of the leader's term advances the commit index (thesis, 3.6.2). */
  private void checkCommit(Message append) {
    long term = append.getTerm();
    long commit = append.getCommit();
    long inherited =
        inheritedIndexes.merge(term, append.getLogTerm() < term ? append.getIndex() : 0, Math::max);
    if (commit <= inherited && inheritedCommits.computeIfAbsent(term, key -> commit) != commit) {
      loop.violation(
          "the leader of term "
              + term
              + " committed an earlier term's index "
              + commit
              + " by counting replicas");
    }
  }

  /** Checks a vote, or a request for votes, which is the vote of a candidate for itself. */
  private void checkPromise(Message vote, long candidate) {
    Promise promise = promises.get(vote.getFrom());
    if (promise != null
        && promise.term < vote.getTerm()
        && loop.now() - promise.time < promise.nanos / 8 * 7
        && !transfers.contains(new Ballot(candidate, vote.getTerm()))) {
      loop.violation(
          "member "
              + vote.getFrom()
              + (candidate == vote.getFrom() ? " campaigned" : " voted")
              + " during the lease of term "
              + promise.term);
    }
  }

  /** Checks that a leader that uses its lease has no successor, and the promises of a quorum. */
  public void leaseRead(Object leader, MemberId id, long term, List<MemberId> voters) {
    long promised = voters.stream().filter(voter -> voter.equals(id) || hasPromised(voter)).count();
    if (promised <= voters.size() / 2) {
      loop.violation(leader + " uses its lease after the promises of its quorum have expired");
    }
    if (term < lastLedTerm) {
      loop.violation(
          leader
              + " uses its lease of term "
              + term
              + ", but term "
              + lastLedTerm
              + " has a leader");
    }
  }

  private boolean hasPromised(MemberId voter) {
    Promise promise = promises.get(voter.value());
    return promise != null && loop.now() - promise.time <= promise.nanos;
  }

  /** Returns how many terms after one, and up to another, have had a leader. */
  public long ledTerms(long after, long upTo) {
    return leaders.keySet().stream().filter(term -> term > after && term <= upTo).count();
  }

  /** Returns the last term in which a member has voted, or 0. */
  public long votedTerm(MemberId id) {
    return votedTerms.getOrDefault(id.value(), 0L);
  }

  public void leads(long member, long term) {
    lastLedTerm = Math.max(lastLedTerm, term);
    Long other = leaders.putIfAbsent(term, member);
    if (other == null) {
      votes(member, term, member);
    } else if (other != member) {
      loop.violation("term " + term + " has two leaders: " + other + " and " + member);
    }
  }

  private void votes(long voter, long term, long candidate) {
    votedTerms.merge(voter, term, Math::max);
    Long other = votes.putIfAbsent(new Ballot(voter, term), candidate);
    if (other != null && other != candidate) {
      loop.violation("member " + voter + " voted twice in term " + term);
    }
  }

  /** Checks the configuration after a committed entry. */
  public void configured(Object replica, long index, Members members) {
    Members other = configurations.putIfAbsent(index, members);
    if (other == null) {
      if (loop.tracing()) {
        loop.print(index + ": voters " + members.voters() + ", learners " + members.learners());
      }
      checkRequested();
    } else if (!other.equals(members)) {
      loop.violation(
          String.format(
              Locale.ROOT,
              "replicas disagree: at index %d, %s has %s (expected: %s)",
              index,
              replica,
              members,
              other));
    }
  }

  /** Returns the latest configuration that any replica has applied. */
  public Members latest() {
    return configurations.isEmpty() ? Members.NONE : configurations.lastEntry().getValue();
  }

  /** Records a configuration that has taken effect on a member, and returns whether it is new. */
  public boolean tookEffect(Members members) {
    return effective.add(members);
  }

  /** Returns whether any configuration that has taken effect has matched. */
  public boolean reached(Predicate<Members> condition) {
    return Stream.concat(effective.stream(), configurations.values().stream()).anyMatch(condition);
  }

  /** Records a request with a delta of 1, or its definite failure with -1. */
  public void requested(Collection<MemberId> remove, Collection<MemberId> add, int delta) {
    remove.forEach(id -> removals.merge(id, delta, Integer::sum));
    add.forEach(id -> additions.merge(id, delta, Integer::sum));
    checkRequested();
  }

  public boolean mayBeRemoved(MemberId id) {
    return automatic || removals.getOrDefault(id, 0) > 0;
  }

  private void checkRequested() {
    for (MemberId id : latest().all().keySet()) {
      if (!automatic && additions.getOrDefault(id, 0) == 0) {
        loop.violation("member " + id + " was added, although that had failed definitely");
      }
    }
    for (MemberId id : latest().removed()) {
      if (!mayBeRemoved(id)) {
        loop.violation("member " + id + " was removed, although that had failed definitely");
      }
    }
  }
}
