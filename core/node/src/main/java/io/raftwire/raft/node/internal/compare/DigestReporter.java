// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.compare;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.StateCheck;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.DigestReport;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.function.BooleanSupplier;

/**
 * Each member's part of comparing the states: it sends its digest to the leader, and asks for a
 * comparison after its start. Accessed on the Raft thread.
 */
public final class DigestReporter {

  // Beyond its hold, a member waits for digests that take this many times as long as its own.
  private static final int PATIENCE_PER_DIGEST = 4;

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final BooleanSupplier isCaughtUp;
  private final Applier<?, ?> applier;
  private final StateCheck check;
  private final Comparisons comparisons;
  private long reportedPosition;
  // The min position of the comparison for which this member waits, or 0.
  private long wantedPosition;
  private long waitingSince;

  public DigestReporter(
      NodeContext node,
      RaftState state,
      Peers peers,
      BooleanSupplier isCaughtUp,
      Applier<?, ?> applier,
      Comparisons comparisons) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.isCaughtUp = isCaughtUp;
    this.applier = applier;
    this.check = applier.check();
    this.comparisons = comparisons;
  }

  /** Acts on what the applier has done, and returns whether that has ended this member's wait. */
  public boolean update() {
    boolean waited = check.isAwaited();
    if (waited) {
      await();
    }
    if (reportedPosition != check.own().getPosition()) {
      report();
    }
    return waited && !check.isAwaited();
  }

  private void await() {
    if (wantedPosition == 0 && isCaughtUp.getAsBoolean()) {
      if (check.isVerified() && check.refusal(false) == null) {
        stopWaiting();
      } else {
        wantedPosition = applier.appliedPosition() + 1;
        waitingSince = node.now();
        report();
      }
    } else if (wantedPosition != 0 && check.verdict().getPosition() >= wantedPosition) {
      stopWaiting();
    }
  }

  private void stopWaiting() {
    wantedPosition = 0;
    check.stopWaiting();
  }

  /** Repeats the report, which may have been lost, or have gone to a former leader. */
  public void tick() {
    if (check.isDigesting() || !isCaughtUp.getAsBoolean()) {
      waitingSince = node.now();
    }
    // The others may run a release that compares nothing, or too few of them may be up.
    long patience = node.settings().holdNanos() + PATIENCE_PER_DIGEST * check.own().getNanos();
    if (wantedPosition != 0 && node.now() - waitingSince >= patience) {
      node.probe("READY_WITHOUT_COMPARISON", true);
      stopWaiting();
    }
    report();
  }

  public boolean isIdle() {
    return !check.isAwaited();
  }

  private void report() {
    DigestReport own = check.own();
    reportedPosition = own.getPosition();
    if (wantedPosition == 0 && reportedPosition <= check.verdict().getPosition()) {
      return;
    }
    DigestReport report = own.toBuilder().setWantedPosition(wantedPosition).build();
    if (state.isLeader()) {
      comparisons.receive(node.id().value(), report);
    } else if (state.leader != 0) {
      peers.send(MemberId.of(state.leader), state.term, Notice.newBuilder().setDigest(report));
    }
  }
}
