// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

/** Lets the tests of other packages see what an {@link ApplyPace} has measured. */
public final class ApplyPaces {

  private ApplyPaces() {}

  /** Ends the period, and returns the time that a command of a group takes, or 0. */
  public static long commandNanos(ApplyPace pace, long group) {
    pace.endPeriod(Long.MAX_VALUE, 0);
    return pace.commandNanos(group);
  }
}
