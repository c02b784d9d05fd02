// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.StateDigest;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a service, kept in memory. At each start, the node restores the latest
 * snapshot and applies the commands after it. For state on disk, see {@link DurableStateMachine}.
 *
 * <p>All methods, and the functions passed to {@link RaftNode#read}, are called one at a time on
 * the apply thread, so the state needs no locks. They may block. A single node keeps that thread
 * until it terminates. On a {@code RaftHost} that is any of several threads, one at a time, so the
 * state must not be bound to a thread.
 *
 * <p>If a call hangs, the member logs its stack. The member's log grows until the call returns, or
 * until the member is short of disk space. While {@link #restore} hangs, the replica refuses a
 * further snapshot.
 *
 * @param <C> the command type
 * @param <R> the result type
 */
public interface StateMachine<C, R extends @Nullable Object> extends Applied.Mirror<C> {

  /**
   * Applies a committed command. It must be deterministic: the same commands in the same order give
   * the same state and results on all members. That includes members of the next release, and its
   * replay of the log; see {@link #rulesVersion}.
   *
   * @return the result for the proposer; null completes its {@code Mono} empty. It must not change
   *     afterwards, so return a copy of any mutable state: the proposer reads it on another thread,
   *     and a retry may receive it as it was encoded here.
   * @throws CommandRejectedException to reject the command on all members, with the state unchanged
   * @throws Exception anything else stops this node, since its state may now differ from the
   *     others. If all members stop at one command, the error says how an operator can skip it.
   */
  R apply(C command, Context context) throws Exception;

  /**
   * Returns the earliest time at which {@link #onDeadline} should run, if there is one. For
   * example, a service that keeps its leases in a {@code TreeSet} by their expiry returns the first
   * one's.
   *
   * <p>A deadline is part of the state. So it must depend on nothing else, and it survives whatever
   * the state survives. Pending deadlines write nothing to the log. This method is called after
   * each batch of commands, so it should take the first of a sorted collection rather than search.
   *
   * @throws Exception stops this node
   */
  default Optional<Instant> nextDeadline() throws Exception {
    return Optional.empty();
  }

  /**
   * Handles the deadlines that are due by {@link Context#time}, and removes them from the state. It
   * is called on every member at the same position, and only if {@link #nextDeadline} is not after
   * that time. It must be deterministic, like {@link #apply}.
   *
   * <p>The leader appends an entry for this call, usually within a heartbeat interval after the
   * deadline. So a command can be applied between a deadline and this call. If a deadline is still
   * due afterwards, the leader appends another entry at once.
   *
   * <p>The member eventually logs a warning if a deadline keeps being due. Deadlines that pass
   * while the group has no leader fire as soon as it has one again.
   *
   * @throws Exception stops this node
   */
  default void onDeadline(Context context) throws Exception {
    throw new UnsupportedOperationException(
        "onDeadline (expected: an override, as of nextDeadline)");
  }

  /**
   * Finishes a batch of {@link #apply} and {@link #onDeadline} calls. Their results are published
   * and reads run only after this returns, so {@code apply} may buffer writes or start asynchronous
   * work that is awaited here.
   *
   * @throws Exception stops this node
   */
  default void flush() throws Exception {}

  /**
   * Returns the latest version of the rules that this class has; by default 0. Raise it in each
   * release whose {@link #apply} or {@link #onDeadline} does something else with the same call, and
   * keep the old behavior for a lower {@link Context#rulesVersion}:
   *
   * <pre>{@code
   * int attempts = context.rulesVersion() >= 2 ? 5 : 3;
   * }</pre>
   *
   * <p>The leader puts a version into force once all voters and learners run with at least that
   * one. From then on, a member with a lower version stops, and names the one that it needs. So a
   * release that raises it cannot be rolled back once all members have run it.
   *
   * <p>It is independent of the {@linkplain AbstractRaftBuilder#applicationVersion application
   * version}, which concerns new kinds of commands. It must be constant.
   *
   * @return at least 0
   */
  default int rulesVersion() {
    return 0;
  }

  /**
   * Returns a digest of all that {@link #apply} and {@link #onDeadline} have changed; by default
   * none, so that this member is not compared. A {@link SimpleStateMachine} with a JSON codec has
   * one. A large state should keep the sum of its elements' hashes up to date, like the sample
   * {@code RocksStore}.
   *
   * <p><b>A member whose state differs from one on which a majority has agreed serves nothing.</b>
   * It is not ready, fails requests with {@code NOT_RUNNING}, gives up the leadership, and provides
   * no snapshot and no backup. It still votes and applies the log. If no majority agrees, all keep
   * serving. {@link NodeStatus#comparison} reports both cases.
   *
   * <p>All members call this method at the same position, after {@link #flush}. That happens ten
   * election timeouts after a change, and at most ten seconds after it. Commands wait for the call,
   * so the next one follows no sooner than a hundred times its duration. A start causes further
   * calls, and the member holds back its commands and linearizable reads until it is compared. If
   * too few others have a digest, it waits for four election timeouts.
   *
   * @throws Exception is logged, and leaves this member out of one comparison
   */
  default Optional<StateDigest> stateDigest() throws Exception {
    return Optional.empty();
  }

  /**
   * Captures the current state, quickly: commands wait for this method, but not for the writer.
   *
   * @return a writer of the state as it is now, unaffected by later commands and restores
   * @throws Exception fails this snapshot only; the node keeps its log and retries later
   */
  SnapshotWriter snapshot() throws Exception;

  /**
   * Replaces the whole state with a snapshot from this or another member.
   *
   * @param snapshot the file or directory that a {@link SnapshotWriter} created, with verified
   *     checksums. It must not be modified, and may be deleted once this method returns.
   * @throws Exception stops this node
   */
  void restore(Path snapshot) throws Exception;

  /**
   * Repeats a call of another instance, and flushes it; see {@link Applied#replay}. The node never
   * calls this method, and there is no reason to override it.
   *
   * @throws IllegalStateException if this instance lacks the call's rules
   */
  @Override
  default void mirror(Applied<? extends C, ?> call) throws Exception {
    if (call.rulesVersion() > rulesVersion()) {
      throw new IllegalStateException(
          "the mirror has the rules version %d (expected: at least %d, that of position %d)"
              .formatted(rulesVersion(), call.rulesVersion(), call.position()));
    }
    Context context =
        new Context(call.position(), call.term(), call.time(), false, call.rulesVersion());
    if (call.command().isPresent()) {
      apply(call.command().get(), context);
    } else {
      onDeadline(context);
    }
    flush();
  }

  /**
   * The place of a command or a deadline in the log.
   *
   * <p><b>The time is the same on every member and in every replay, and only {@link
   * RaftNode#resetTime} sets it back.</b> It follows the wall clocks of a majority of the voters,
   * within a second, so a minority's clocks cannot move it ahead. If those clocks are earlier than
   * the log, the time advances a tenth slower than real time until they have caught up. If they
   * jump forward, so does the time. It also passes while the group has no leader.
   *
   * <p>For example, a client asks for a lock that expires after ten seconds. It holds the lock for
   * ten seconds from when it sent the request, less any forward jump. The client cannot see such a
   * jump, and may itself be paused. So the expiry only guarantees that others get their turn. To
   * exclude a former holder, give each holder the {@code position} as a fencing token, and have the
   * resource refuse a token that is lower than one that it has seen.
   *
   * <p>A member that loads a snapshot continues from that snapshot's time.
   *
   * @param position unique in the group, positive, and increasing with gaps. It is the same on
   *     every member, and needs 64 bits. It is not a log index; see {@link Positions}.
   * @param term the term of its entry
   * @param time its time, in whole milliseconds; {@link Instant#EPOCH} in a foreign cluster
   * @param awaited whether a caller on this member waits for the result. It differs between
   *     members, so it must not affect the state.
   * @param rulesVersion the version of the {@linkplain StateMachine#rulesVersion rules} in force.
   *     It is the same on every member and in every replay, and never falls. A new group starts
   *     with that of its members if all of them run. It is 0 in a foreign cluster.
   */
  record Context(long position, long term, Instant time, boolean awaited, int rulesVersion) {

    /** Creates a context with the rules version 0, for example in a unit test. */
    public Context(long position, long term, Instant time, boolean awaited) {
      this(position, term, time, awaited, 0);
    }
  }

  /**
   * Writes a captured state on the snapshot thread, while commands continue to be applied.
   *
   * <p><b>A transfer sends only what the receiver lacks.</b> The receiver reuses up to 100,000
   * files of its latest snapshot and of an interrupted download, whatever their names. It verifies
   * each one, and gets the whole snapshot after a mismatch. A foreign cluster keeps etcd's
   * protocol, and always sends everything.
   *
   * <ul>
   *   <li>After a broken connection or a restart of the receiver, the transfer resumes inside the
   *       file. The leader stays with that snapshot while it has the log that follows. Another
   *       snapshot, also from another leader, continues the files that have the same content.
   *   <li>Verifying many gigabytes may outlast the sender's timeout. The receiver completes that
   *       snapshot nevertheless, and the next attempt does not verify its files again.
   *   <li>The receiver calls fsync for each file, and the sender waits two minutes for progress. So
   *       a transfer of tens of thousands of empty or tiny files can fail each time. Pack such
   *       files into larger ones, or raise the transport's {@code linkTimeout}.
   *   <li>A replica keeps at most one interrupted download. It deletes that when it reaches the
   *       snapshot's index, or is short of disk space. A start deletes a complete snapshot that the
   *       replica has not installed.
   * </ul>
   *
   * <p>One snapshot suffices if the link is faster than the writes and the volume has space. The
   * leader keeps the log for a member that is receiving a snapshot or catching up after it, also
   * across a broken transfer. It gives up if the log exceeds a third of the available space, if the
   * log's index no longer fits in memory, or if the member has made no progress for 30 election
   * timeouts. Its warning "needs another snapshot" names the cause. A new leader may have compacted
   * its log already, and then sends another snapshot without that warning.
   */
  @FunctionalInterface
  interface SnapshotWriter {

    /**
     * Creates a file, or a directory with any files and subdirectories, at a path that does not
     * exist yet. The node adds checksums and calls fsync, for a large file also while it grows. Use
     * the path through {@link java.nio.file.Files}: in a simulation it is not on the default file
     * system.
     *
     * <p>A member is not sent a file whose whole content, under any name, is in the last snapshot
     * that it has written or received. So a large state should be many files that rarely change.
     * Equal data is not enough: the tables that two RocksDB replicas have flushed or compacted
     * themselves always differ, and only those that stem from an earlier transfer are saved.
     *
     * <p>This method must return: it has no timeout, and the log grows until then. Each member's
     * volume needs enough free inodes for the files. While a writer hangs, the member warns every
     * 60 election timeouts, and logs the writer's stack the first time.
     *
     * <p>A node that terminates interrupts this method, waits for it for one second at most, and
     * never uses what it writes afterwards.
     *
     * <p>{@link RaftReplica#snapshot} and a new member that needs the snapshot wait for this
     * method.
     *
     * @throws Exception fails this snapshot only
     */
    void write(Path target) throws Exception;

    /**
     * Releases the captured state. Called once, even if {@link #write} failed or was not called.
     */
    default void close() throws Exception {}
  }
}
