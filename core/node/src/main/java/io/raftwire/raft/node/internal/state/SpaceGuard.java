// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.state;

import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.host.HostMemory;
import io.raftwire.raft.node.internal.host.HostMonitor;
import io.raftwire.raft.node.internal.host.Volume;
import io.raftwire.raft.node.internal.proto.MessageExtension;
import io.raftwire.raft.node.internal.support.MessageExtensions;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a group's commands while this member, its leader, or its leader's quorum is short of
 * space on its {@link Volume}. A replica whose state machine hangs is also short of space once the
 * log has reached its limit, because it cannot compact what it has not applied.
 *
 * <p>The member that is asked to propose a command refuses it before it is sent, so the failure is
 * definite. For that, a follower that is short of space marks its responses, and a leader that
 * refuses marks its heartbeats. Reads, membership changes and the catalog of the hosts go on.
 * Accessed on the Raft thread.
 */
public final class SpaceGuard {
  private static final Logger log = LoggerFactory.getLogger(SpaceGuard.class);
  private static final String STUCK =
      "the log has reached its limit, and cannot be compacted while the state machine hangs";

  // In election timeouts.
  private static final int RESEND_PAUSE = 3;

  private final NodeContext node;
  private final Volume volume;
  private final HostMemory memory;
  private final HostMonitor monitor;
  private final RaftState state;
  private final Peers peers;
  private final Health health;
  private final LogLimiter lines;
  private final boolean exempt;
  private final boolean hasReports;
  // The members whose last message was marked.
  private final Set<Long> marked = new HashSet<>();
  private boolean stuck;
  private long admittedBytes;
  private long ignoresGapsUntil;

  public SpaceGuard(
      NodeContext node,
      Volume volume,
      HostMemory memory,
      HostMonitor monitor,
      RaftState state,
      Peers peers,
      Health health,
      LogLimiter lines,
      boolean hasReports) {
    this.node = node;
    this.ignoresGapsUntil = node.now();
    this.volume = volume;
    this.memory = memory;
    this.monitor = monitor;
    this.state = state;
    this.peers = peers;
    this.health = health;
    this.lines = lines;
    // The catalog's commands move and delete groups, which is how an operator frees space.
    this.exempt = node.group() < 0;
    this.hasReports = hasReports;
  }

  /** Returns why a pending command of this member must be refused, or null if it fits. */
  public @Nullable String findRefusal() {
    long pendingBytes = memory.requests().usedBytes() + memory.unwritten().usedBytes();
    if (!exempt && !volume.hasSpaceFor(pendingBytes)) {
      return volume.describe();
    }
    if (stuck) {
      return STUCK;
    }
    return leaderRefuses()
        ? "the leader or its quorum is short of disk space, or has a full log and a state machine that hangs; unless one hangs, free some space, or enlarge the volumes"
        : null;
  }

  /** Returns whether commands of any size are refused, so that this member is not ready. */
  public boolean refuses() {
    return isShort() || leaderRefuses();
  }

  /** Returns whether the leader refuses commands. The group must stay awake to notice a change. */
  public boolean leaderRefuses() {
    if (!state.isLeader()) {
      return !marked.isEmpty() && marked.contains(state.leader);
    }
    return isShort() || (!marked.isEmpty() && !hasQuorumWithSpace());
  }

  private boolean isShort() {
    return (!exempt && volume.isShort()) || stuck;
  }

  /** Returns whether the log has reached its limit while the state machine hangs. */
  public boolean isStuck() {
    return stuck;
  }

  /** Called after the tick of the {@link Health}. */
  public void tick() {
    boolean before = stuck;
    stuck = !exempt && health.isApplyDelayed() && !volume.isLogWithinLimit();
    if (stuck && !before) {
      lines.warn(log, "{}: refusing commands: {}", node, STUCK);
    }
  }

  /** Returns whether a follower has reported that it is short of space. */
  public boolean isShort(MemberId follower) {
    return marked.contains(follower.value());
  }

  /** Returns whether this leader is short of space, while its followers could commit without it. */
  public boolean shouldTransfer() {
    return state.isLeader() && isShort() && hasQuorumWithSpace();
  }

  private boolean hasQuorumWithSpace() {
    List<MemberId> voters = peers.voters();
    long able =
        voters.stream()
            .filter(id -> id.value() == state.leader ? !isShort() : !isShort(id))
            // The members of a quiescent group are silent, but their hosts are not.
            .filter(id -> peers.isActive(id) || monitor.generation(id.value()) != 0)
            .count();
    return able > voters.size() / 2;
  }

  /** Marks an outgoing message if necessary. */
  public Message mark(Message message) {
    MessageType type = message.getType();
    boolean marks =
        hasReports
            && carriesMark(type)
            && (type == MessageType.MsgHeartbeat ? leaderRefuses() : isShort());
    return marks
        ? MessageExtensions.add(
                message.toBuilder(), MessageExtension.newBuilder().setShortOfSpace(true))
            .build()
        : message;
  }

  // A busy leader omits heartbeats, so the responses to its appends carry the mark too.
  private static boolean carriesMark(MessageType type) {
    return type == MessageType.MsgHeartbeat
        || type == MessageType.MsgHeartbeatResp
        || type == MessageType.MsgAppResp;
  }

  /** Notes whether a received message is marked. */
  public void received(Message message) {
    if (carriesMark(message.getType()) && MessageExtensions.of(message).getShortOfSpace()) {
      marked.add(message.getFrom());
    } else if (!marked.isEmpty() && carriesMark(message.getType())) {
      marked.remove(message.getFrom());
    }
  }

  /** Forgets the marks, since that of a leader does not mean the same as that of a follower. */
  public void leaderChanged() {
    marked.clear();
  }

  /** Returns whether the commands of a received append or proposal fit on the volume. */
  public boolean admit(Message message) {
    boolean isAppend = message.getType() == MessageType.MsgApp;
    // The rejection of an append after a gap makes the leader send all that was dropped again.
    if (isAppend
        && node.now() - ignoresGapsUntil < 0
        && message.getIndex() > state.raft.lastIndex()) {
      return false;
    }
    long bytes = 0;
    for (Entry entry : message.getEntriesList()) {
      boolean isCommand = entry.getType() == EntryType.EntryNormal && !entry.getData().isEmpty();
      bytes += isCommand && !exempt ? entry.getSerializedSize() : 0;
    }
    // The commands that were accepted before the mark arrived are still admitted, since no
    // membership change could be committed after a dropped one.
    boolean overflows = stuck && volume.isLogFarBeyondLimit();
    boolean fits =
        bytes == 0 || (!overflows && volume.tryAdmit(bytes, memory.unwritten().usedBytes()));
    admittedBytes += fits ? bytes : 0;
    if (isAppend && !fits) {
      ignoresGapsUntil = node.now() + RESEND_PAUSE * node.electionNanos();
    }
    return fits;
  }

  /** Notes that the admitted commands have been passed to the log or dropped. */
  public void flushed() {
    if (admittedBytes > 0) {
      volume.release(admittedBytes);
      admittedBytes = 0;
    }
  }
}
