// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.concurrent;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;

/** Collects the subscribers of a proposal, which usually has one, but may have any number. */
public final class Subscribers {

  private Subscribers() {}

  /**
   * Adds a subscriber, and returns the collection that has it. A list is small, so it holds the
   * first one. From the second one on, a set takes its place, so that a removal needs no search.
   */
  public static <T> Collection<T> add(Collection<T> present, T subscriber) {
    Collection<T> all =
        present.isEmpty() || !(present instanceof List) ? present : new LinkedHashSet<>(present);
    all.add(subscriber);
    return all;
  }
}
