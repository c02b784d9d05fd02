// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import java.util.HashMap;
import java.util.Map;

/**
 * A limit that its owners share. An owner gets more only while it holds at most three times what
 * would stay free, so one owner takes at most three quarters, and several still leave a part to the
 * next one (the dynamic threshold of Choudhury and Hahne). Thread-safe.
 */
public final class Quota {

  private static final int HELD_PER_FREE = 3;

  private final long limit;
  private final Map<Object, Long> held = new HashMap<>();
  private long used;

  /** Creates a quota for a count or a number of bytes. */
  public Quota(long limit) {
    this.limit = limit;
  }

  public long limit() {
    return limit;
  }

  public synchronized long used() {
    return used;
  }

  /** Returns whether an owner may take an amount. */
  public synchronized boolean fits(Object owner, long amount) {
    long free = limit - used - amount;
    return free >= 0 && held.getOrDefault(owner, 0L) <= (double) HELD_PER_FREE * free;
  }

  /** Takes an amount if it {@link #fits}. */
  public synchronized boolean tryAdd(Object owner, long amount) {
    boolean fits = fits(owner, amount);
    if (fits) {
      add(owner, amount);
    }
    return fits;
  }

  /** Takes an amount regardless of the limit, or returns it if it is negative. */
  public synchronized void add(Object owner, long amount) {
    used += amount;
    if (held.merge(owner, amount, Long::sum) == 0) {
      held.remove(owner);
    }
  }
}
