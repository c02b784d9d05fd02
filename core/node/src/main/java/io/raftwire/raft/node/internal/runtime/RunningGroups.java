// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The groups that run on a host, those that it leads, and whether it wants to lead. Thread-safe.
 */
public final class RunningGroups {

  private final Map<Long, HostedGroup> running = new ConcurrentHashMap<>();
  private final NavigableMap<Long, HostedGroup> leading = new ConcurrentSkipListMap<>();
  private final NavigableSet<Long> stopped = new ConcurrentSkipListSet<>();
  private final Set<Long> stalled = new ConcurrentSkipListSet<>();
  private final Map<Long, ReplicaSize> ownSizes = new ConcurrentHashMap<>();
  private final ApplyPace pace = new ApplyPace();
  private volatile boolean started;
  private volatile boolean stopping;

  public void add(long group, HostedGroup replica) {
    running.put(group, replica);
    stopped.remove(group);
  }

  /** Records whether this host stores a replica that has failed, or was stopped. */
  public void setStopped(long group, boolean isStopped) {
    if (isStopped) {
      stopped.add(group);
    } else {
      stopped.remove(group);
    }
  }

  /** Returns the groups that are {@linkplain #setStopped stopped}, in order. */
  public NavigableSet<Long> stopped() {
    return Collections.unmodifiableNavigableSet(stopped);
  }

  /** Records whether a running replica makes no progress, and so should not be made the leader. */
  public void setStalled(long group, boolean isStalled) {
    if (isStalled) {
      stalled.add(group);
    } else {
      stalled.remove(group);
    }
  }

  /** Returns the groups that are {@linkplain #setStalled stalled}, in order. */
  public Set<Long> stalled() {
    return Collections.unmodifiableSet(stalled);
  }

  public void setSize(long group, ReplicaSize size) {
    ownSizes.put(group, size);
  }

  /** Returns the size of a running replica, as it was last measured. */
  public ReplicaSize sizeOf(long group) {
    return ownSizes.getOrDefault(group, ReplicaSize.UNKNOWN);
  }

  public ApplyPace pace() {
    return pace;
  }

  public void remove(long group, HostedGroup replica) {
    if (running.remove(group, replica)) {
      stalled.remove(group);
      ownSizes.remove(group);
      pace.forget(group);
    }
  }

  public Iterable<HostedGroup> all() {
    return running.values();
  }

  public int size() {
    return running.size();
  }

  /** Asks a group to discard its old entries. Those of a stopped group stay, and are rewritten. */
  public void shrinkLog(long group) {
    HostedGroup replica = running.get(group);
    if (replica != null) {
      replica.shrinkLog();
    }
  }

  /** Records whether this host leads a group. A reserved group does not count. */
  public void setLeading(long group, HostedGroup replica, boolean leads) {
    leading.compute(group, (id, before) -> leads && group >= 0 ? replica : null);
  }

  public int leaders() {
    return leading.size();
  }

  /** Returns the next group in a cycle through those that this host leads, or null. */
  public Map.@Nullable Entry<Long, HostedGroup> leadingAfter(long group) {
    Map.Entry<Long, HostedGroup> next = leading.higherEntry(group);
    return next != null ? next : leading.firstEntry();
  }

  /** Returns whether all stored groups were started. */
  public boolean isStarted() {
    return started;
  }

  public void markStarted() {
    started = true;
  }

  public boolean isStopping() {
    return stopping;
  }

  public void markStopping() {
    stopping = true;
  }

  /** Returns whether the host is starting or stopping, and so wants no further leadership. */
  public boolean isDraining() {
    return stopping || !started;
  }
}
