// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the link to a live peer carries commands. A path with a wrong MTU carries
 * heartbeats and loses larger packets, so a probe is padded, and travels with the commands.
 *
 * <p>On a saturated link, a probe is as late as the commands. So a late probe alone proves nothing:
 * the link is <i>broken</i> only if a message was lost, and no probe has returned in the election
 * timeout since. It is <i>verified</i> if one has returned within the election timeout. Accessed on
 * the first Raft worker.
 */
final class LinkProbe {

  // A probe is as large as the command that was lost, within these limits.
  private static final int MIN_BYTES = 2 << 10;
  private static final int MAX_BYTES = 64 << 10;

  private final int electionTicks;

  private int bytes = MIN_BYTES;
  // The ticks since the first loss after a probe has returned; null without such a loss.
  private @Nullable Integer sinceLoss;
  private boolean broken;
  private int ticksVerified;
  private int ticksToProbe;
  private long progress;

  LinkProbe(int electionTicks) {
    this.electionTicks = electionTicks;
  }

  int bytes() {
    return bytes;
  }

  boolean hasLoss() {
    return sinceLoss != null;
  }

  boolean isBroken() {
    return broken;
  }

  boolean isVerified() {
    return ticksVerified > 0 && !isBroken();
  }

  /** Notes a report from the peer. Without a recent one, the peer's crash may explain the loss. */
  void reported() {
    broken = sinceLoss != null && sinceLoss >= electionTicks;
  }

  /** Notes a lost message, and returns whether it is the first one since a probe has returned. */
  boolean lost() {
    boolean first = sinceLoss == null;
    if (first) {
      sinceLoss = 0;
    }
    return first;
  }

  /** Makes the probes as large as a lost message, since smaller ones might pass. */
  void enlarge(int lostBytes) {
    bytes = Math.max(bytes, Math.min(lostBytes, MAX_BYTES));
  }

  void returned(int probeBytes) {
    if (probeBytes >= bytes) {
      sinceLoss = null;
      broken = false;
      bytes = MIN_BYTES;
      ticksVerified = electionTicks + 1;
    }
  }

  /** Forgets what is known about a peer that has become silent, which explains any loss. */
  void reset() {
    sinceLoss = null;
    broken = false;
    ticksVerified = 0;
  }

  /**
   * Advances the timers, and returns whether to send a probe.
   *
   * @param survey whether the link should be verified although it has lost nothing
   * @param appendProgress a count that changes while an append is crossing the link, or 0
   */
  boolean tick(boolean survey, long appendProgress) {
    if (sinceLoss != null) {
      // The probe waits after a large append on a thin link, which is no sign of a loss.
      boolean moves = appendProgress != 0 && appendProgress != progress;
      sinceLoss = moves ? 0 : Math.min(sinceLoss, electionTicks) + 1;
    }
    progress = appendProgress;
    ticksVerified = Math.max(0, ticksVerified - 1);
    ticksToProbe = Math.max(0, ticksToProbe - 1);
    boolean due = ticksToProbe == 0 && (survey || sinceLoss != null);
    if (due) {
      ticksToProbe = electionTicks / (sinceLoss != null ? 4 : 2);
    }
    return due;
  }
}
