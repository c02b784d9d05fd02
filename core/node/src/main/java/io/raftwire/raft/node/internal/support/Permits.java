// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.support;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A fair semaphore that calls back instead of blocking. Thread-safe. */
public final class Permits {

  // Guarded by this.
  private final Set<Permit> waiting = new LinkedHashSet<>();
  private int available;

  public Permits(int count) {
    this.available = count;
  }

  /**
   * Requests a permit, which the caller must release, granted or not.
   *
   * @param onGranted called on any thread if the permit was not granted at once
   */
  public synchronized Permit request(Runnable onGranted) {
    Permit permit = new Permit(onGranted);
    if (available > 0) {
      available--;
      permit.granted = true;
    } else {
      waiting.add(permit);
    }
    return permit;
  }

  private synchronized @Nullable Permit passOn(Permit permit) {
    if (waiting.remove(permit) || !permit.granted) {
      return null;
    }
    permit.granted = false;
    if (waiting.isEmpty()) {
      available++;
      return null;
    }
    Permit next = waiting.iterator().next();
    waiting.remove(next);
    next.granted = true;
    return next;
  }

  /** A permit, or a place in the queue for one. */
  public final class Permit {

    private final Runnable onGranted;
    private volatile boolean granted;

    private Permit(Runnable onGranted) {
      this.onGranted = onGranted;
    }

    public boolean isGranted() {
      return granted;
    }

    /** Gives the permit up. Idempotent. */
    public void release() {
      Permit next = passOn(this);
      if (next != null) {
        next.onGranted.run();
      }
    }
  }
}
