// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import java.util.ArrayList;
import java.util.List;

/**
 * Limits the snapshots that are received at once. No transfer has a total timeout, so one that does
 * not deserve its permit loses it only when another transfer needs it:
 *
 * <ul>
 *   <li>A transfer that its sender keeps slow yields to any other.
 *   <li>A transfer from an unknown sender yields to one from a member.
 *   <li>It also yields to a group that has no permit, if its own group has several.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class IncomingPermits {

  /** A transfer. Its methods are called on any thread under the lock, and must not block. */
  interface Holder {
    long group();

    boolean isFromMember();

    boolean isSlow();

    /** Returns whether the whole body has arrived, after which the sender delays nothing. */
    boolean isReceived();

    /** Aborts the transfer, which has lost its permit. */
    void displace();
  }

  private final int limit;
  private final List<Holder> holders = new ArrayList<>();

  /** Creates the given number of permits. */
  public IncomingPermits(int limit) {
    this.limit = limit;
  }

  int limit() {
    return limit;
  }

  synchronized boolean tryAcquire(Holder transfer) {
    if (holders.size() >= limit) {
      Holder displaced =
          holders.stream().filter(holder -> yieldsTo(holder, transfer)).findFirst().orElse(null);
      if (displaced == null) {
        return false;
      }
      holders.remove(displaced);
      displaced.displace();
    }
    holders.add(transfer);
    return true;
  }

  synchronized void release(Holder transfer) {
    holders.remove(transfer);
  }

  private static boolean yieldsToMember(Holder holder) {
    return !holder.isReceived() && (holder.isSlow() || !holder.isFromMember());
  }

  private boolean yieldsTo(Holder holder, Holder other) {
    return yieldsToMember(holder)
        && (holder.isSlow()
            || other.isFromMember()
            || (permitsOf(holder.group()) > 1 && permitsOf(other.group()) == 0));
  }

  private long permitsOf(long group) {
    return holders.stream().filter(holder -> holder.group() == group).count();
  }
}
