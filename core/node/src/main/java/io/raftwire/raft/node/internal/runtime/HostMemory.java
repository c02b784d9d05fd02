// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides {@code memoryBytes} among its uses. A quarter is for requests and a quarter for the log's
 * index and cache. An eighth each is for entries that are not written yet, entries that are being
 * applied, the transport, and stored results. In addition, half as much each is for the sessions of
 * callers, the retained request ids, and the further ids that are too recent to be forgotten. A
 * further sixteenth is for the recent events of the groups that have feeds. Thread-safe.
 *
 * <p>One group may take a sixteenth of {@code memoryBytes} for its stored results, and a
 * thirty-second for its sessions. A leader holds forwarded commands up to a quarter on a single
 * node, and up to a sixteenth for each group on a host.
 */
public final class HostMemory {

  private static final Logger log = LoggerFactory.getLogger(HostMemory.class);

  // A feed that lags by more reads the log.
  private static final long MAX_RECENT_EVENT_BYTES = 4 << 20;

  private final long total;
  private final MemoryBudget requests;
  private final MemoryBudget unwritten;
  private final MemoryBudget applying;
  private final MemoryBudget results;
  private final MemoryBudget sessions;
  private final MemoryBudget retainedIds;
  private final MemoryBudget recentIds;
  private final MemoryBudget feeds;
  private final LogLimiter droppedAppends;

  /** Creates the budgets, given the number of running groups. */
  public HostMemory(HostConfig config, IntSupplier groups) {
    this.total = config.memoryBytes();
    requests = new MemoryBudget(total / 4, config.groupBytes(), groups);
    unwritten = new MemoryBudget(total / 8, config.groupBytes(), groups);
    applying = new MemoryBudget(total / 8, Long.MAX_VALUE, groups);
    results = new MemoryBudget(total / 8, total / 16, groups);
    sessions = new MemoryBudget(total / 2, total / 32, groups);
    // A single node may take all of these, and a host's group must leave some to the others.
    long idBytes = config.addressing() == Addressing.BY_HOST ? total / 4 : total / 2;
    retainedIds = new MemoryBudget(total / 2, idBytes, groups);
    recentIds = new MemoryBudget(total / 2, idBytes, groups);
    feeds = new MemoryBudget(total / 16, Math.min(total / 32, MAX_RECENT_EVENT_BYTES), groups);
    droppedAppends = new LogLimiter(1, LogLimiter.INTERVAL, config.environment()::nanoTime);
  }

  public MemoryBudget requests() {
    return requests;
  }

  public MemoryBudget unwritten() {
    return unwritten;
  }

  public MemoryBudget applying() {
    return applying;
  }

  public MemoryBudget sessions() {
    return sessions;
  }

  public MemoryBudget results() {
    return results;
  }

  public MemoryBudget retainedIds() {
    return retainedIds;
  }

  public MemoryBudget recentIds() {
    return recentIds;
  }

  public MemoryBudget feeds() {
    return feeds;
  }

  /** Returns the bytes that the log's index and its cached entries share. */
  public long cacheBytes() {
    return total / 4;
  }

  /** Returns the bytes for the transport, half of which are for each direction. */
  public long transportBytes() {
    return total / 8;
  }

  /**
   * Returns how many more bytes of committed entries a group may pass to its applier; at least one
   * entry unless it is 0. Batches shrink as the first half of the budget fills, so groups that are
   * stuck leave the second half to single entries of the others.
   *
   * @param held what the group's applier has not finished yet
   */
  public long applyAllowance(long held) {
    long used = applying.usedBytes();
    long single = held == 0 && used < applying.maxBytes() ? 1 : 0;
    return Math.max(single, (applying.maxBytes() / 2 - used) / 4);
  }

  /** Returns what a batch counts for. One large entry that is stuck must not fill the budget. */
  public long applyCharge(long bytes) {
    return Math.min(bytes, applying.maxBytes() / 4);
  }

  /** Reports a received message whose entries were dropped for lack of memory. */
  public void appendDropped(NodeContext node) {
    node.recorder().event(NodeRecorder.Event.APPEND_DROPPED);
    droppedAppends.warn(
        log,
        "{}: dropped received entries, which their sender will repeat: the entries that wait for"
            + " the disk exceed their share of memoryBytes ({})",
        node,
        total);
  }
}
