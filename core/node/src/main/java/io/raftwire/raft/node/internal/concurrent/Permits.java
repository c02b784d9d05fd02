// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A semaphore that calls back instead of blocking. It grants the urgent requests first, and
 * otherwise keeps their order. Thread-safe.
 */
public final class Permits {

  // Guarded by this.
  private final Set<Permit> urgent = new LinkedHashSet<>();
  private final Set<Permit> ordinary = new LinkedHashSet<>();
  private final List<Permit> granted = new ArrayList<>();
  private final int count;

  public Permits(int count) {
    this.count = count;
  }

  /**
   * Requests a permit, which the caller must release, granted or not.
   *
   * @param onGranted called on any thread if the permit was not granted at once
   */
  public Permit request(Runnable onGranted) {
    return request(new Object(), false, onGranted);
  }

  /** Like {@link #request(Runnable)}, but no holder gets all permits unless there is only one. */
  public Permit request(Object holder, boolean isUrgent, Runnable onGranted) {
    return request(new Permit(holder, Math.max(1, count - 1), onGranted), isUrgent);
  }

  /** Like {@link #request(Runnable)}, but only one permit of this kind is granted at a time. */
  public Permit requestExclusive(boolean isUrgent, Runnable onGranted) {
    return request(new Permit(this, 1, onGranted), isUrgent);
  }

  private synchronized Permit request(Permit permit, boolean isUrgent) {
    if (!tryGrant(permit)) {
      (isUrgent ? urgent : ordinary).add(permit);
    }
    return permit;
  }

  private boolean tryGrant(Permit permit) {
    permit.isGranted =
        granted.size() < count
            && granted.stream().filter(other -> other.holder.equals(permit.holder)).count()
                < permit.maxOfHolder;
    return permit.isGranted && granted.add(permit);
  }

  private synchronized List<Permit> passOn(Permit permit) {
    urgent.remove(permit);
    ordinary.remove(permit);
    permit.isGranted = false;
    return granted.remove(permit) ? grantWaiting() : List.of();
  }

  private synchronized List<Permit> share(Permit permit) {
    permit.holder = permit;
    return grantWaiting();
  }

  private List<Permit> grantWaiting() {
    List<Permit> next = new ArrayList<>();
    for (Set<Permit> queue : List.of(urgent, ordinary)) {
      for (Iterator<Permit> each = queue.iterator(); granted.size() < count && each.hasNext(); ) {
        Permit waiting = each.next();
        if (tryGrant(waiting)) {
          each.remove();
          next.add(waiting);
        }
      }
    }
    return next;
  }

  /** A permit, or a place in the queue for one. */
  public final class Permit {

    // Guarded by the semaphore.
    private Object holder;
    private final int maxOfHolder;
    private final Runnable onGranted;
    private volatile boolean isGranted;

    private Permit(Object holder, int maxOfHolder, Runnable onGranted) {
      this.holder = holder;
      this.maxOfHolder = maxOfHolder;
      this.onGranted = onGranted;
    }

    public boolean isGranted() {
      return isGranted;
    }

    /** Keeps the permit, but lets another exclusive one be granted. */
    public void endExclusion() {
      share(this).forEach(next -> next.onGranted.run());
    }

    /** Gives the permit up. Idempotent. */
    public void release() {
      passOn(this).forEach(next -> next.onGranted.run());
    }
  }
}
