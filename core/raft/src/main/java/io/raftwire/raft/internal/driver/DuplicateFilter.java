// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.internal.driver.CommandEntry.Header;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Lets a leader append each forwarded entry of {@link Commands} only once, so that a follower may
 * send it again. This needs no replicated state: an entry takes effect only in the term that it
 * names, and a leader that restarts never leads that term again.
 */
final class DuplicateFilter {

  private static final class Proposer {
    final NavigableSet<Long> appended = new TreeSet<>();
    long oldest;
  }

  private final Map<Long, Proposer> proposers = new HashMap<>();
  private long term;

  /** Returns whether an entry was appended, or whether its proposer no longer waits for it. */
  boolean contains(Header entry) {
    if (entry.term() != term) {
      return entry.term() < term;
    }
    Proposer proposer = proposers.get(entry.proposer());
    return proposer != null
        && (entry.sequence() < proposer.oldest || proposer.appended.contains(entry.sequence()));
  }

  /** Notes that an entry was appended. */
  void add(Header entry) {
    if (entry.term() > term) {
      term = entry.term();
      proposers.clear();
    }
    Proposer proposer = proposers.computeIfAbsent(entry.proposer(), id -> new Proposer());
    proposer.appended.add(entry.sequence());
    proposer.oldest = Math.max(proposer.oldest, entry.oldest());
    proposer.appended.headSet(proposer.oldest).clear();
  }
}
