// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What the groups of a process share: settings, threads, budgets, the log and the reports. The log
 * thread owns {@code LogWriter}, each {@code RaftWorker} owns a {@code Ticker}, and the first one
 * runs {@code HostMonitor}. The host sees a replica only as a {@code HostedGroup}.
 *
 * <p>A group is pinned to one Raft worker. State machines run on whichever apply thread is free, in
 * turns of 10 ms. A spare thread of the {@code ElasticPool} stands in for one that has been blocked
 * for half an election timeout. So a blocked state machine costs one thread.
 *
 * <p>No memory is allocated in advance. For requests and unwritten entries, each group has a right
 * to an equal part of half the share. It may borrow from the other half, up to 1/16 of {@code
 * memoryBytes}.
 *
 * <p>Quiescent replicas wake when a host that they rely on is silent, restarts or reconnects. At
 * most 200 wake per worker and heartbeat interval. A host whose log or Raft thread is stalled
 * counts as silent. A restarted host wakes no group in which it has missed nothing. The next
 * request or a sweep repairs a lost wake-up. The sweep visits about 16 replicas per heartbeat
 * interval, each at most once in ten election timeouts.
 */
@NullMarked
package io.raftwire.raft.node.internal.runtime;

import org.jspecify.annotations.NullMarked;
