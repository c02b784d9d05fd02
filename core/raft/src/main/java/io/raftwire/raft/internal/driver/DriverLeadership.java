// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.SoftState;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.internal.rules.ElectionPacer;
import io.raftwire.raft.internal.rules.ReplicationMonitor;
import io.raftwire.raft.internal.rules.TransferAttempts;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when this member campaigns, steps down, or transfers its leadership. */
final class DriverLeadership {

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  /** The leadership transfer that the application has requested. */
  private static final class Transfer {
    final List<Requester<Void>> requesters = new ArrayList<>();
    final List<MemberId> successors;
    final long backoff;
    final long deadline;
    TransferAttempts attempts = TransferAttempts.NONE;

    Transfer(List<MemberId> successors, long backoff, long deadline) {
      this.backoff = backoff;
      this.successors = successors;
      this.deadline = deadline;
    }
  }

  final ElectionPacer elections;

  private final MemberId id;
  private final RawNode node;
  private final RaftConfig config;
  private final Followers followers;
  private final EmptyStart emptyStart;
  private final ReplicationMonitor replication;
  private @Nullable Transfer transfer;
  private long leader;
  private long ticks;

  DriverLeadership(RawNode node, RaftConfig config, Followers followers, EmptyStart emptyStart) {
    this.id = MemberId.of(config.id());
    this.node = node;
    this.config = config;
    this.followers = followers;
    this.emptyStart = emptyStart;
    replication = new ReplicationMonitor(id, config.electionTicks(), followers);
    elections =
        new ElectionPacer(
            config.storage().hardState(),
            () -> ticks,
            config.electionTicks(),
            bound -> bound == 1 ? 0 : config.electionJitter().applyAsInt((int) bound),
            this::hasLeader);
  }

  /** Returns the leader's id, or 0. */
  long leader() {
    return leader;
  }

  boolean hasLeader() {
    return leader != 0;
  }

  boolean isLeader() {
    return leader == config.id();
  }

  void changeRole(SoftState state, long term) {
    leader = state.leader();
    followers.leaderChanged();
    if (hasLeader()) {
      elections.leaderElected();
    }
    if (state.role() == RaftRole.FOLLOWER && hasLeader()) {
      log.info("{}: follows the leader {} in term {}", id, MemberId.of(leader), term);
    } else {
      log.info("{}: became {} in term {}", id, state.role(), term);
    }
  }

  /**
   * Advances the algorithm's clock.
   *
   * @param able whether this member's stages can serve requests
   */
  void tick(boolean able, long commit) {
    ticks++;
    replication.tick(isLeader(), commit);
    if (isLeader() && replication.isStalled()) {
      log.warn(
          "{}: no entry reaches a quorum, so this member does not lead for now. The voters' stages may hang, or their links may lose large messages",
          id);
    }
    // Its heartbeats would keep a leader in office that serves no request.
    if (!able || replication.isStalled()) {
      node.stepDown();
    }
    update(able);
    if (!elections.isPaused()) {
      node.tick();
    }
  }

  /** Decides whether this member may campaign, and continues a transfer. */
  void update(boolean able) {
    node.setMayLead(config.mayLead() && able && !replication.isStalled() && emptyStart.mayLead());
    completeTransfer();
    if (transfer != null && isLeader() && transfer.attempts.isDue(ticks, transfer.backoff, 0)) {
      TransferAttempts.transfer(node, id, transfer.attempts.choose(transfer.successors));
      transfer.attempts = transfer.attempts.started(ticks);
    }
  }

  /**
   * Transfers the leadership, if this member leads and another voter responds.
   *
   * @param saveTicks how long a successor may need to save its vote. A further successor that was
   *     asked meanwhile would split the vote.
   */
  void transfer(Requester<Void> requester, long saveTicks) {
    List<MemberId> successors = isLeader() ? followers.successors() : List.of();
    if (transfer == null && !successors.isEmpty()) {
      long backoff = Math.max(1, config.electionTicks() / 2) + saveTicks;
      transfer = new Transfer(successors, backoff, ticks + 2L * config.electionTicks());
    }
    if (transfer == null) {
      requester.success(null);
    } else {
      transfer.requesters.add(requester);
    }
  }

  private void completeTransfer() {
    boolean transferred = hasLeader() && !isLeader();
    if (transfer != null && (transferred || ticks >= transfer.deadline)) {
      if (!transferred) {
        log.warn("{}: no other member has taken the leadership within two election timeouts", id);
        if (isLeader()) {
          node.transferLeadership(id.value()); // This aborts the attempt, which holds up proposals.
        }
      }
      transfer.requesters.forEach(requester -> requester.success(null));
      transfer = null;
    }
  }

  void fail(Throwable cause) {
    if (transfer != null) {
      transfer.requesters.forEach(requester -> requester.error(cause));
    }
  }
}
