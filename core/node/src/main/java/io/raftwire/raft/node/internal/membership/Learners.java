// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static io.raftwire.raft.node.internal.membership.StepResponses.waiting;

import io.raftwire.MemberId;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.peers.Roster;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Tracks whether a learner or another member is ready to vote: whether the leader can dial it, and
 * whether it has caught up and restored its state.
 */
final class Learners {

  private static final Logger log = LoggerFactory.getLogger(Learners.class);

  // In election timeouts.
  private static final int DIAL_VALIDITY = 8;

  private final NodeContext node;
  private final RaftState state;
  private final Roster peers;
  private final Predicate<MemberId> snapshotsFail;
  private final ToLongFunction<MemberId> appliedIndex;
  private final Function<Member, Mono<Void>> dial;
  // For each joiner, and each learner that is to be promoted: why this leader cannot dial it, or ""
  // if it can.
  private final Map<Member, String> dialErrors = new HashMap<>();
  private final Set<Member> dialling = new HashSet<>();
  private final Set<MemberId> warned = new HashSet<>();
  private long catchUpTarget;
  private int ticks;

  Learners(
      NodeContext node,
      RaftState state,
      Roster peers,
      Predicate<MemberId> snapshotsFail,
      ToLongFunction<MemberId> appliedIndex,
      Function<Member, Mono<Void>> dial) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.snapshotsFail = snapshotsFail;
    this.appliedIndex = appliedIndex;
    this.dial = dial;
  }

  /** Advances the index that a learner has to reach, and expires the results of dials. */
  void tick() {
    if (!state.isLeader() || ++ticks % node.electionTicks() == 0) {
      catchUpTarget = state.commitIndex;
    }
    if (!state.isReadyToLead()) {
      dialErrors.clear();
      return;
    }
    // A joiner is silent, and learns the result only with its next request. That may be more than
    // an election timeout later, since it has its own settings.
    boolean retries = ticks % node.electionTicks() == 0;
    boolean expires = ticks % (DIAL_VALIDITY * node.electionTicks()) == 0;
    dialErrors
        .entrySet()
        .removeIf(
            one ->
                (one.getValue().isEmpty() ? expires : retries)
                    && !(peers.members().all().containsValue(one.getKey())
                        && peers.isActive(one.getKey().id())));
  }

  /**
   * Returns whether a learner needs less than an election timeout to catch up (Raft thesis, section
   * 4.2.1).
   */
  boolean canVote(Member learner) {
    return peers.isActive(learner.id())
        && canDial(learner)
        && state.raft.match(learner.id().value()) >= Math.max(catchUpTarget, peers.configIndex());
  }

  boolean hasCaughtUp(MemberId id) {
    return state.raft.match(id.value()) >= catchUpTarget;
  }

  // A member acknowledges a snapshot before it has restored it, which may take long or fail.
  boolean hasRestored(MemberId id) {
    return appliedIndex.applyAsLong(id) >= peers.configIndex();
  }

  // If the quorum depended on the new voter, a restore that fails would stop the group for good.
  boolean awaitsRestore(MemberId learner) {
    List<MemberId> voters = peers.members().voters();
    long active = voters.stream().filter(peers::isActive).count();
    return !hasRestored(learner) && active <= (voters.size() + 1) / 2;
  }

  // A learner that dials the leader catches up even if its own URLs are wrong. As a voter it could
  // not reach another member with wrong URLs, and the quorum would depend on the leader.
  boolean canDial(Member learner) {
    String error = dialErrors.get(learner);
    boolean due = error == null || (!error.isEmpty() && ticks % node.electionTicks() == 0);
    if (due && dialling.add(learner)) {
      dial.apply(learner)
          .thenReturn("")
          .onErrorResume(
              e ->
                  Mono.just(
                      "the leader cannot dial member " + learner.id() + ": " + e.getMessage()))
          .subscribe(
              result -> {
                dialling.remove(learner);
                String previous = dialErrors.put(learner, result);
                // One failure may be a restart.
                if (!result.isEmpty() && previous != null && warned.add(learner.id())) {
                  log.warn("{}: not admitting a member as a voter: {}", node, result);
                }
              });
    }
    return "".equals(dialErrors.get(learner));
  }

  /** Repeats a failed dial if that is due. A request seldom arrives in that very tick. */
  void redial(Member learner) {
    if (dialErrors.containsKey(learner)) {
      canDial(learner);
    }
  }

  /** Returns why {@link #canDial} is false. */
  String dialObstacle(Member joiner) {
    return dialErrors.getOrDefault(joiner, "the leader is dialling " + joiner.urls());
  }

  /** Returns the response that says what the first of some late learners is waiting for. */
  ControlResponse.Builder catchingUp(List<Member> late, Predicate<MemberId> isActive) {
    Member learner = late.get(0);
    String dialError = dialErrors.getOrDefault(learner, "");
    if (!dialError.isEmpty()) {
      return waiting(dialError);
    }
    PeerProgress progress = state.raft.status().progress().get(learner.id().value());
    ControlResponse.Builder response =
        waiting("member " + learner.id() + " has not caught up; is it running?");
    if (progress != null && isActive.test(learner.id())) {
      boolean inSnapshot = progress.state() == PeerProgress.State.SNAPSHOT;
      if (inSnapshot && snapshotsFail.test(learner.id())) {
        return waiting(
            "the snapshots for member "
                + learner.id()
                + " keep failing; see the leader's warnings");
      }
      // A snapshot's progress is not visible here, but its transfer has a timeout of its own.
      if (inSnapshot) {
        return response.setCatchUp(node.now());
      }
      response
          .setMessage(
              "member "
                  + learner.id()
                  + " has not caught up; is its link or its disk too slow for the commands?")
          .setCatchUp(progress.match())
          .setLag(lag(late));
    }
    return response;
  }

  /** Returns the entries that some learners lack together, or 0 while that is unknown. */
  private long lag(List<Member> learners) {
    Map<Long, PeerProgress> all = state.raft.status().progress();
    long sum = 0;
    for (Member learner : learners) {
      PeerProgress one = all.get(learner.id().value());
      if (one == null || one.match() == 0 || one.state() == PeerProgress.State.SNAPSHOT) {
        return 0;
      }
      sum += Math.max(0, state.commitIndex - one.match());
    }
    return sum;
  }
}
