// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.raft.node.internal.compare.Comparisons;
import io.raftwire.raft.node.internal.leadership.LeaderContact;
import io.raftwire.raft.node.internal.leadership.Leadership;
import io.raftwire.raft.node.internal.leadership.Quiescence;
import io.raftwire.raft.node.internal.proposal.Proposals;
import io.raftwire.raft.node.internal.runtime.Ticker;
import io.raftwire.raft.node.internal.time.Timekeeper;
import io.raftwire.raftpb.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Ticks the parts of a replica, and suspends their ticks while the group is quiescent. */
final class Ticks implements Quiescence.Replica {

  private final Ticker ticker;
  private final Ticker.Target target;
  private final ReplicaLog log;
  private final LeaderContact contact;
  private final Leadership leadership;
  private final Timekeeper timekeeper;
  private final Comparisons comparisons;
  private final Proposals proposals;
  private final Consumer<Message> heartbeats;
  private final List<Runnable> ticks = new ArrayList<>();
  private final List<BooleanSupplier> idleChecks = new ArrayList<>();
  private final List<BooleanSupplier> steadyChecks = new ArrayList<>();

  Ticks(
      Ticker ticker,
      Ticker.Target target,
      ReplicaLog log,
      LeaderContact contact,
      Leadership leadership,
      Timekeeper timekeeper,
      Comparisons comparisons,
      Proposals proposals,
      Consumer<Message> heartbeats) {
    this.ticker = ticker;
    this.target = target;
    this.log = log;
    this.contact = contact;
    this.leadership = leadership;
    this.timekeeper = timekeeper;
    this.comparisons = comparisons;
    this.proposals = proposals;
    this.heartbeats = heartbeats;
  }

  /**
   * Adds a part, which is ticked after those before it. A group sleeps only if all of its parts are
   * idle, so none can be left with work that no tick would finish.
   */
  void add(Runnable tick, BooleanSupplier isIdle) {
    addForCommands(tick, isIdle);
    steadyChecks.add(isIdle);
  }

  /** Adds a part that has work with each command, and needs few ticks while those are applied. */
  void addForCommands(Runnable tick, BooleanSupplier isIdle) {
    ticks.add(tick);
    idleChecks.add(isIdle);
  }

  void tick() {
    ticks.forEach(Runnable::run);
  }

  /** Returns whether the parts have only commands to work on. */
  boolean areSteady() {
    return steadyChecks.stream().allMatch(BooleanSupplier::getAsBoolean);
  }

  /** Returns whether a quiescent replica has work that needs ticks. */
  boolean areNeeded() {
    return isEntryDue() || !leadership.isIdle();
  }

  private boolean isEntryDue() {
    return timekeeper.isDue() || comparisons.isDue();
  }

  @Override
  public boolean isIdle() {
    return idleChecks.stream().allMatch(BooleanSupplier::getAsBoolean);
  }

  @Override
  public void sendHeartbeat(Message heartbeat) {
    heartbeats.accept(heartbeat);
  }

  @Override
  public void setAsleep(boolean asleep) {
    contact.setAsleep(asleep);
    if (asleep) {
      // No tick follows that would release the entries of a follower that has caught up late.
      log.evict();
      ticker.suspend(target);
      if (timekeeper.hasDeadline() || comparisons.isScheduled()) {
        ticker.setAlarm(target, this::isEntryDue);
      }
    } else {
      ticker.add(target);
      // The throttle needs a recent sample.
      proposals.tick();
    }
    // The reports may have changed since the last check, and no tick follows while it sleeps.
    leadership.decideUnlessSettled();
  }
}
