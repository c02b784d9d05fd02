// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

/** How recent the state of a {@link GroupRequest.Query} must be. */
public sealed interface QueryConsistency {

  /** The consistencies without a parameter. */
  enum Level implements QueryConsistency {
    /** The state has each command that completed before the query. */
    LINEARIZABLE,
    /** The same, and the response has the state's position. */
    POSITIONED,
    /** Linearizable as long as the members' clocks run at about the same rate. */
    LEASE,
    /** Any state that includes the query's min index. */
    STALE
  }

  /**
   * A stale state that has each command that completed some time before the query.
   *
   * @param millis that time; not negative
   */
  record MaxAge(long millis) implements QueryConsistency {}

  /** Returns whether the query is stale, with or without a max age. */
  default boolean isStale() {
    return this == Level.STALE || this instanceof MaxAge;
  }
}
