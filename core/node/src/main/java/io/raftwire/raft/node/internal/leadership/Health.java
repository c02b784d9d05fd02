// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import io.raftwire.MemberId;
import io.raftwire.raft.internal.rules.Pace;
import io.raftwire.raft.internal.rules.ReplicationMonitor;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides which of a replica's resources has stalled. A resource has stalled if it has work, and
 * has made no progress for its limit.
 *
 * <table>
 *   <caption>The resources, with their limits in election timeouts</caption>
 *   <tr><th>resource<th>work<th>progress<th>limit
 *   <tr><td>disk<td>a pending write<td>a batch is written<td>2; up to 4 if no voter is faster
 *   <tr><td>apply<td>a command, query or snapshot<td>the state machine returns<td>3
 *   <tr><td>replication<td>an uncommitted entry<td>bytes reach a voter that lacks it<td>6
 * </table>
 *
 * <p>Time is counted in ticks, so a pause of the process is not a stall of the state machine or of
 * the replication. The log keeps its own time, which also excludes pauses, because all groups share
 * it and a quiescent group has no ticks. A tick allocates nothing. Accessed on the Raft thread.
 */
public final class Health {

  private static final Logger log = LoggerFactory.getLogger(Health.class);

  /** The election timeouts without progress of the state machine until its member is not ready. */
  private static final int MAX_APPLY_DELAY = 2;

  /** The election timeouts for which a leader waits for its state machine. */
  private static final int MAX_APPLY_STALL = 3;

  /** The resource that has stalled. If several have, the first one is the likely cause. */
  public enum Stall {
    NONE("nothing"),
    DISK("the write-ahead log"),
    /** The state machine is idle, because the committed entries cannot be read. */
    LOG_READ("reading the write-ahead log"),
    APPLY("the state machine, without which the log cannot be compacted,"),
    /** The leader cannot commit, while its heartbeats prevent the election of one that can. */
    REPLICATION("replication to a quorum");

    private final String resource;

    Stall(String resource) {
      this.resource = resource;
    }
  }

  /** What the monitor observes. */
  public interface Resources extends ReplicationMonitor.Voters {

    Pace disk();

    /** Returns whether this replica waits for the disk, as opposed to other groups only. */
    boolean isWriting();

    /**
     * Returns a count that changes as a read of committed entries comes closer to its turn, or -1
     * if there is no such read.
     */
    long readProgress();

    /** Returns a count that changes with each unit of work, or -1 if there is no work. */
    long applyProgress();
  }

  private final NodeContext node;
  private final RaftState state;
  private final Resources resources;
  private final ReplicationMonitor replication;
  private Stall stall = Stall.NONE;

  // The consecutive ticks with work and without progress.
  private int outpacedTicks;
  private int applyTicks;

  // The progress as of the last tick.
  private long applied;
  private long dispatched;
  private long read;

  public Health(NodeContext node, RaftState state, Resources resources) {
    this.node = node;
    this.state = state;
    this.resources = resources;
    this.replication = new ReplicationMonitor(node.id(), node.electionTicks(), resources);
  }

  /** Returns the finding of the last tick. */
  public Stall stall() {
    return stall;
  }

  /**
   * Returns whether nothing has stalled, including a disk that has stalled since the last tick. A
   * delay counts too, because a replica that fell asleep with one would never become ready again.
   */
  public boolean isHealthy() {
    return stall == Stall.NONE && !isApplyDelayed() && !resources.disk().isStalled();
  }

  /** Returns whether the disk has stalled for too long to be a slowdown that all members share. */
  public boolean isDiskHung() {
    return resources.disk() == Pace.HUNG;
  }

  /** Returns whether reads wait too long for the state machine. This precedes its stall. */
  public boolean isApplyDelayed() {
    return exceeds(applyTicks, MAX_APPLY_DELAY);
  }

  /** Returns the level at which to log a stall. The host reports a log that all groups share. */
  public Level logLevel() {
    return stall == Stall.DISK && node.settings().addressing() == Addressing.BY_HOST
        ? Level.DEBUG
        : Level.WARN;
  }

  public void tick() {
    Stall before = stall;
    Stall disk = checkDisk();
    Stall apply = checkApply();
    replication.tick(state.isLeader(), state.commitIndex);
    Stall quorum = replication.isStalled() ? Stall.REPLICATION : Stall.NONE;
    stall = disk != Stall.NONE ? disk : apply != Stall.NONE ? apply : quorum;
    if (before == Stall.NONE && stall != Stall.NONE) {
      log.atLevel(logLevel())
          .log(
              "{}: {} makes no progress; this member avoids leading for now", node, stall.resource);
      node.recorder().event(NodeRecorder.Event.STALLED);
    } else if (before != Stall.NONE && stall == Stall.NONE) {
      log.atLevel(node.routine()).log("{}: this member may lead again", node);
    }
  }

  private boolean exceeds(int ticks, long electionTimeouts) {
    return ticks > electionTimeouts * node.electionTicks();
  }

  // If all disks are slow, another leader would be no faster. So a leader stays until a voter has
  // been ahead of it for an election timeout.
  private Stall checkDisk() {
    Pace pace = resources.disk();
    boolean comparable = pace != Pace.ON_TIME && state.isLeader() && resources.isWriting();
    outpacedTicks = comparable && isOutpaced() ? outpacedTicks + 1 : 0;
    boolean shared = comparable && !exceeds(outpacedTicks, 1) && pace != Pace.HUNG;
    return pace.isStalled() && !shared ? Stall.DISK : Stall.NONE;
  }

  private boolean isOutpaced() {
    long own = resources.match(node.id());
    List<MemberId> voters = resources.voters();
    for (int i = 0; i < voters.size(); i++) {
      if (resources.match(voters.get(i)) > own) {
        return true;
      }
    }
    return false;
  }

  private Stall checkApply() {
    long progress = resources.applyProgress();
    // A queued read counts too. Otherwise a leader would stay while another group's read hangs.
    long reading = resources.readProgress();
    boolean starved = progress < 0 && reading >= 0;
    boolean waits =
        starved ? state.dispatchedIndex == dispatched && reading == read : progress >= 0;
    applyTicks = waits && progress == applied ? applyTicks + 1 : 0;
    applied = progress;
    dispatched = state.dispatchedIndex;
    read = reading;
    if (!exceeds(applyTicks, MAX_APPLY_STALL)) {
      return Stall.NONE;
    }
    return starved ? Stall.LOG_READ : Stall.APPLY;
  }
}
