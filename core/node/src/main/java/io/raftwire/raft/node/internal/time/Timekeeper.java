// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.time;

import static io.raftwire.raft.node.internal.time.QuorumClock.TOLERANCE_MILLIS;

import com.google.protobuf.ByteString;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's part of the replicated time: it adds {@link Timestamps} to the commands, appends an
 * entry when a deadline is due, and resets the time on request. Accessed on the Raft thread.
 *
 * <p>Like the commit index, the time advances to the highest value that a majority of the voters
 * have reached. The leader prefers its own clock while that is within the tolerance of this value,
 * because the others' are only estimates. If the log is ahead, {@link ReplicatedTime} continues it.
 */
public final class Timekeeper {

  /** What the state machine has reached. From any thread. */
  public interface AppliedTime {
    ReplicatedTime time();

    long appliedIndex();

    /** Returns when the next deadline is due, or {@link Long#MAX_VALUE}. */
    long deadlineMillis();
  }

  private static final Logger log = LoggerFactory.getLogger(Timekeeper.class);

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final ClockWatch watch;
  private final QuorumClock clocks;
  private final AppliedTime applier;
  private final boolean enabled;
  // The time for the next entries, as of the last successful update.
  private long millis;
  // The latest entries for a deadline and for a reset, and their term.
  private long proposedTerm;
  private long deadlineIndex;
  private long resetIndex;

  /** Creates the timekeeper; if disabled, as among etcd members, the log has no time. */
  public Timekeeper(
      NodeContext node,
      RaftState state,
      Peers peers,
      ClockWatch watch,
      AppliedTime applier,
      boolean enabled) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.watch = watch;
    this.clocks = watch.newQuorumClock();
    this.applier = applier;
    this.enabled = enabled;
    if (enabled) {
      state.raft.stampProposals(
          data -> Timestamps.isReset(data) ? data : Timestamps.add(millis, data));
    }
  }

  /**
   * Determines the time of the commands that are passed to Raft next, or returns false if they must
   * wait until that is known.
   */
  public boolean prepare() {
    // A candidate may have won its election since the last Ready.
    return !enabled || state.role == RaftRole.FOLLOWER || update();
  }

  private boolean update() {
    if (!clocks.read(peers.voters())) {
      return false;
    }
    long own = clocks.own();
    millis = Math.abs(own - clocks.reached()) <= TOLERANCE_MILLIS ? own : clocks.reached();
    boolean applied = state.isReadyToLead() && !isPending(resetIndex);
    long extrapolated = applier.time().extrapolatedMillis();
    if (applied) {
      millis = Math.max(millis, extrapolated);
      // The peers' clocks alone may only seem early, because their reports are late.
      if (millis - Math.max(own, clocks.notPassed()) > TOLERANCE_MILLIS) {
        watch.warnAhead(millis - clocks.notPassed());
        node.probe("TIME_AHEAD_OF_CLOCKS", true);
      }
    }
    // The extrapolation would undo a reset that is not applied yet. Without it, a command could get
    // the time of an old entry, and a lease that it grants would expire with the next one.
    return extrapolated - millis <= TOLERANCE_MILLIS;
  }

  private boolean isPending(long index) {
    return proposedTerm == state.term && applier.appliedIndex() < index;
  }

  /** Returns whether this member is the leader, and the state machine has a deadline. */
  public boolean hasDeadline() {
    return enabled && state.isLeader() && applier.deadlineMillis() != Long.MAX_VALUE;
  }

  public boolean isDue() {
    return hasDeadline() && update() && millis >= applier.deadlineMillis();
  }

  /** Appends an entry for a deadline that is due, unless one is on its way. */
  public void propose() {
    // The applied index is read first, because the deadline belongs to it or to a later one.
    if (!isPending(deadlineIndex) && state.isReadyToLead() && isDue() && append(ByteString.EMPTY)) {
      deadlineIndex = state.raft.lastIndex();
    }
  }

  private boolean append(ByteString data) {
    if (proposedTerm != state.term) {
      proposedTerm = state.term;
      deadlineIndex = 0;
      resetIndex = 0;
    }
    return !state.raft.propose(data).isDropped();
  }

  /**
   * Takes the next step of setting the time back, on a member that is ready to lead. It is done
   * once the time is not ahead of the clocks.
   */
  public ControlResponse.Builder reset() {
    ControlResponse.Builder response =
        ControlResponse.newBuilder().setStatus(ControlResponse.Status.WAIT);
    if (isPending(resetIndex)) {
      return response.setMessage("the reset of the time is not applied yet");
    } else if (!clocks.read(peers.voters())) {
      return response.setMessage("the leader does not know the clocks of a majority");
    }
    long time = applier.time().extrapolatedMillis();
    long target = clocks.notPassed();
    // A single wrong clock would otherwise decide whether the time goes back, and how far.
    if (target - clocks.reached() > TOLERANCE_MILLIS) {
      return response.setMessage(
          "the voters' clocks differ by %d ms (expected: a majority within %d ms; correct the clocks)"
              .formatted(target - clocks.reached(), TOLERANCE_MILLIS));
    } else if (time - target <= TOLERANCE_MILLIS) {
      return response.setStatus(ControlResponse.Status.DONE);
    } else if (!append(Timestamps.reset(clocks.reached()))) {
      return response.setMessage("the leader does not accept proposals at present");
    }
    resetIndex = state.raft.lastIndex();
    log.atLevel(node.notable())
        .log(
            "{}: setting the time back from {} to {} at index {}",
            node,
            Instant.ofEpochMilli(time),
            Instant.ofEpochMilli(clocks.reached()),
            resetIndex);
    return response
        .setStatus(ControlResponse.Status.PROPOSED)
        .setMessage("the reset of the time is not committed yet");
  }
}
