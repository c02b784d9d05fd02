// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.TransportFactory;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.MemberFormat;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.node.spi.ProposalFormat;
import io.raftwire.raft.storage.DirectoryLock;
import io.raftwire.raft.storage.SnapshotDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** A node's validated settings; {@link RaftNodeBuilder} documents them. */
public record NodeConfig(
    MemberId id,
    Path directory,
    @Nullable DirectoryLock lock,
    TransportFactory transport,
    PeerUrls urls,
    Map<MemberId, PeerUrls> initialMembers,
    @Nullable Join join,
    @Nullable Foreign foreign,
    Known known,
    int priority,
    Duration heartbeatInterval,
    Duration electionTimeout,
    Duration requestTimeout,
    int maxCommandBytes,
    long memoryBytes,
    int retainedRequestIds,
    long snapshotCount,
    long snapshotCatchUpEntries,
    long maxLogBytes,
    LongSupplier retainLogFrom,
    NodeRecorder recorder,
    Environment environment) {

  /** The maximum size of the entries in one message, unless it has only one. */
  int batchBytes() {
    return (int) Math.min(1 << 20, budgetBytes());
  }

  long maxMessageBytes() {
    return (long) maxCommandBytes + batchBytes() + (1 << 20);
  }

  /** The share of the memory for each of its four uses. */
  long budgetBytes() {
    return memoryBytes / 4;
  }

  int electionTicks() {
    return (int) (electionTimeout.toNanos() / heartbeatInterval.toNanos());
  }

  long electionNanos() {
    return electionTimeout.toNanos();
  }

  /** Leaves time for a new connection even if the election timeout is short. */
  Duration controlTimeout() {
    Duration half = requestTimeout.dividedBy(2);
    Duration wanted = electionTimeout.plusSeconds(1);
    return wanted.compareTo(half) < 0 ? wanted : half;
  }

  MemberFormat memberFormat() {
    return foreign != null ? foreign.members() : NativeMemberFormat.INSTANCE;
  }

  SnapshotDirectory.Encoding snapshotEncoding() {
    return foreign != null ? SnapshotDirectory.Encoding.RAW : SnapshotDirectory.Encoding.ARCHIVE;
  }

  Scheduler scheduler(Environment.Pool pool) {
    return environment.scheduler(pool);
  }

  /**
   * Runs blocking work on a pool. Unlike {@code fromCallable} with {@code subscribeOn}, it also
   * signals a {@link LinkageError} or {@link OutOfMemoryError}, and cancelling does not interrupt
   * the work, which would close its file channels.
   */
  <T> Mono<T> call(Environment.Pool pool, Callable<T> work) {
    return Mono.create(
        sink ->
            scheduler(pool)
                .schedule(
                    () -> {
                      T result;
                      try {
                        result = work.call();
                      } catch (Throwable e) {
                        sink.error(e);
                        return;
                      }
                      sink.success(result);
                    }));
  }

  long now() {
    return environment.nanoTime();
  }

  /** Where to join, and whether as a future voter. */
  public record Join(PeerUrls seeds, boolean voter) {}

  /** The id and formats of another implementation's cluster. */
  public record Foreign(ClusterId clusterId, ProposalFormat proposals, MemberFormat members) {}

  /** The members' URLs as of an index that the local log may not have reached. */
  public record Known(Map<MemberId, PeerUrls> urls, long index) {}
}
