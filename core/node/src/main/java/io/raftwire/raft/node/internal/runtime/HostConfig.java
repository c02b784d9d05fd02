// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.group.ClientPort;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.concurrent.SupervisedEnvironment;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.HostRecorder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import reactor.core.scheduler.Scheduler;

/**
 * The validated settings that a host's groups have in common; {@code RaftHostBuilder} documents
 * them.
 *
 * @param ownId that of the host, which is also that of a single node
 * @param noun how messages refer to the process: "member" or "host"
 * @param routine the log level of what all groups may log at the same time
 * @param routineLines limits those lines, where their level is not DEBUG
 * @param groupBytes the maximum of one group for each use of the memory
 * @param minSnapshotInterval for how long after a snapshot the count triggers no further one
 * @param piggyback whether the commit index may wait for the next heartbeat. If not, it waits only
 *     briefly, and the leader is thrifty
 * @param clock the source of the replicated time, or null for the environment's clocks
 */
public record HostConfig(
    OwnId ownId,
    String noun,
    Level routine,
    LogLimiter routineLines,
    Addressing addressing,
    Path directory,
    @Nullable DirectoryLock lock,
    PeerUrls urls,
    String clusterName,
    int applicationVersion,
    Duration heartbeatInterval,
    Duration electionTimeout,
    Duration requestTimeout,
    int maxCommandBytes,
    long memoryBytes,
    long groupBytes,
    int retainedRequestIds,
    long snapshotCount,
    Duration minSnapshotInterval,
    long snapshotCatchUpEntries,
    Duration feedRetention,
    long maxLogBytes,
    int maxConcurrentSnapshots,
    int threads,
    boolean piggyback,
    boolean balanceLeaders,
    boolean quiescence,
    HostRecorder recorder,
    @Nullable InstantSource clock,
    @Nullable ClientPort clientPort,
    SupervisedEnvironment environment) {

  /** The size of a command that every member accepts, whatever its settings and its heap. */
  public static final int ALWAYS_ACCEPTED_BYTES = 14 << 20;

  public MemberId id() {
    return ownId.get();
  }

  /** Returns the name with which the host's log lines start. */
  @Override
  public String toString() {
    return noun + " " + id();
  }

  /** Returns the nanoseconds to wait after a number of fruitless requests. */
  public long backOffNanos(int failures) {
    long max = electionTimeout.toNanos();
    long delay = Math.max(heartbeatInterval.toNanos(), max / 16);
    for (int i = failures; i > 0 && delay < max; i--) {
      delay *= 2;
    }
    delay = Math.min(delay, max);
    return delay - environment.random().nextLong(delay / 2);
  }

  /** Returns for how many nanoseconds a replica is not ready before it suspects its addresses. */
  public long patienceNanos() {
    return 2 * electionTimeout.toNanos();
  }

  /** Returns for how long requests may be held back while a member waits for the others. */
  public long holdNanos() {
    return Math.min(4 * electionTimeout.toNanos(), requestTimeout.toNanos() / 2);
  }

  /** The maximum size of the entries in one message, unless it has only one. */
  public int batchBytes() {
    return (int) Math.min(environment.limit("batch bytes", 1 << 20), groupBytes());
  }

  public long maxMessageBytes() {
    return acceptedBytes(maxCommandBytes) + batchBytes() + (1 << 20);
  }

  /**
   * Returns the size of the largest command that a member accepts from its peers. The members of a
   * foreign cluster may send more than {@link #ALWAYS_ACCEPTED_BYTES}, so the size grows with the
   * heap, like the transport's default.
   */
  public static long acceptedBytes(int maxCommandBytes) {
    long message = Math.min(512 << 20, Runtime.getRuntime().maxMemory() / 16);
    return Math.max(Math.max(maxCommandBytes, ALWAYS_ACCEPTED_BYTES), message - (2 << 20));
  }

  /** Returns for how long a follower promises not to vote. Its election timer expires later. */
  public long promiseNanos() {
    return electionTimeout.minus(heartbeatInterval).toNanos();
  }

  /** Returns the timeout of one control request. */
  public Duration controlTimeout() {
    Duration half = requestTimeout().dividedBy(2);
    Duration wanted = electionTimeout().plusSeconds(1);
    return wanted.compareTo(half) < 0 ? wanted : half;
  }

  /** Returns the worker to which a group is pinned, by Fibonacci hashing. */
  public int worker(long group) {
    return (int) ((((group * 0x9e3779b97f4a7c15L) >>> 32) * threads) >>> 32);
  }

  /** Returns a group's worker of the RAFT, IO or RESULTS pool. */
  public Scheduler scheduler(Environment.Pool pool, long group) {
    return environment.scheduler(pool, worker(group));
  }

  /** Returns the scheduler that signals a group's watches and feeds. */
  public Scheduler subscriptions(long group) {
    return environment.subscriptions(worker(group));
  }
}
