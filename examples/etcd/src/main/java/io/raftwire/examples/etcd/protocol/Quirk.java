// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.protocol;

import java.util.EnumSet;
import java.util.Set;

/**
 * Bugs in the apply logic of older etcd releases. A member that follows their log must reproduce
 * them, or its state diverges.
 */
public enum Quirk {
  /** While an alarm is raised, no permissions are checked. */
  NO_CHECKS_DURING_ALARMS(Quirk.ALL, Quirk.ALL),

  /**
   * Only the member that proposed a transaction evaluates its range operations. The other members,
   * and any replica that follows the log, apply its writes even if a range operation caused it to
   * be rejected.
   */
  NO_RANGES_IN_TRANSACTIONS_OF_OTHERS(Quirk.ALL, Quirk.ALL, Quirk.ALL),

  /** Nested transactions are not checked for permissions. */
  NO_CHECKS_OF_NESTED_TRANSACTIONS(42, 28, 9),

  /**
   * Puts in transactions need no permission to read the previous value, nor for the keys of their
   * lease.
   */
  HALF_CHECKS_OF_PUTS_IN_TRANSACTIONS(44, 30, 11),

  /** An administrator's request may not use leases if it has a stale auth revision. */
  NO_OLD_REQUESTS_FOR_LEASES(27, 10),

  /** Puts in nested transactions are accepted even if the quota is exceeded. */
  NO_QUOTA_FOR_NESTED_TRANSACTIONS(Quirk.ALL, 33, 14, 1),

  /** A role may be granted a range whose end precedes its start. */
  EMPTY_RANGES(25, 8),

  /** A simple token ends in the index of its own entry instead of that of the preceding one. */
  TOKENS_WITH_OWN_INDEX(Quirk.ALL, 3);

  private static final int ALL = Integer.MAX_VALUE;
  private static final int OLDEST = 4;

  @SuppressWarnings("ImmutableEnumChecker") // The array is never modified.
  private final int[] fixedIn;

  /**
   * Takes the patch release that fixed the bug in 3.4, 3.5 and so on. Later minor versions never
   * had it.
   */
  Quirk(int... fixedIn) {
    this.fixedIn = fixedIn;
  }

  /** Returns the quirks of the etcd 3 release with the given minor and patch version. */
  public static Set<Quirk> of(int minor, int patch) {
    Set<Quirk> quirks = EnumSet.noneOf(Quirk.class);
    for (Quirk quirk : values()) {
      int line = Math.max(minor - OLDEST, 0);
      if (line < quirk.fixedIn.length && patch < quirk.fixedIn[line]) {
        quirks.add(quirk);
      }
    }
    return quirks;
  }
}
