// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.CheckReturnValue;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.RaftwireException;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.Positioned;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.spi.ForeignNode;
import io.raftwire.raft.node.spi.LogAccess;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * What every member can do, whether it is a {@link RaftNode} or a {@link ForeignNode}.
 *
 * <p><b>Threads.</b> Methods may be called from any thread and do not block. Publishers are cold:
 * each subscription is one request, except that all those of a {@linkplain #propose proposal} share
 * its command. They signal on the node's {@code raftwire-results} thread, or on the subscriber's
 * thread if they fail at once. That thread is non-blocking: use {@code publishOn} before blocking.
 * A subscriber that blocks it nevertheless is logged with its stack after a second, and another
 * thread then signals the other subscribers. While 256 block it at once, the others wait. On a
 * host, that limit applies to each of its {@code threads}. A subscriber that has waited for a
 * blocked one gets only about 20 ms before the next thread takes over.
 *
 * <p>The requests that subscribers make on that thread start together, after up to 64 results. If a
 * subscriber blocks, they start within 100 ms.
 *
 * <p>The state machine and queries see no caller's thread-local values. With Reactor's automatic
 * context propagation, a subscriber sees its own.
 *
 * <p><b>Errors.</b> Requests fail with a {@link RequestException}. An error after which this
 * replica may differ from the others stops the node; see {@link #onTermination}.
 *
 * <p>Each node has daemon threads of its own, which exit when it terminates. They are named {@code
 * raftwire-POOL-ID}, where a member with a generated id uses its port as the ID. The pool {@code
 * raft} runs the algorithm, {@code log} the write-ahead log, and {@code io} snapshot transfers and
 * reads of uncached entries. A recorder, the builder's clock and the callbacks of a foreign cluster
 * run on those three, and must not block. A single node runs the algorithm on its transport's event
 * loop, unless the transport has the application's {@code loopResources}.
 */
public interface RaftReplica<C, R extends @Nullable Object, S extends StateMachine<C, R>> {
  /**
   * Returns this member's id. A generated one can still change until the member belongs to a
   * cluster.
   *
   * @throws IllegalStateException if the id was not given, and {@link #start} has not completed
   */
  MemberId id();

  /**
   * Recovers from the directory and starts the transport. With an empty directory, it first makes
   * one attempt to found or join the cluster, and continues that in the background. Does not wait
   * for a leader or for absent initial members; requests do. Runs once, and a node cannot be
   * restarted.
   *
   * <p>The outcome depends on the directory, and on what the member finds at the initial members'
   * URLs:
   *
   * <ul>
   *   <li>If this directory and those of all initial members are empty, the member waits, and logs
   *       the command that founds a cluster.
   *   <li>If the directory is empty and a cluster runs there, the member joins it as a learner. It
   *       is promoted once it has caught up and the leader can dial it. It joins any cluster that
   *       it finds, unless the {@code clusterName} differs.
   *   <li>If that cluster already has a member at this URL, the new member replaces it. For that,
   *       the old one must have been silent for an election timeout, and the leader must find the
   *       new one at the URL. While the cluster records several members at this URL, the new one
   *       waits until they have moved or are removed.
   *   <li>If the directory is empty and the initial members are absent or belong to two clusters,
   *       the member waits, and logs the last response or error of each URL.
   *   <li>If the directory has data, the member rejoins its cluster. If addresses have changed, it
   *       looks for its peers at the initial URLs.
   *   <li>If an operator has removed the member, it fails with a {@link MemberRemovedException},
   *       and keeps its data.
   *   <li>If a force has replaced the member's cluster by a new one, the member terminates, and
   *       keeps its data. Move the directory away, and start with an empty one.
   *   <li>If the data belongs to a member that was replaced, or was removed and admitted again, the
   *       node moves it to {@code removed-<n>}, and joins as a new member.
   * </ul>
   *
   * <p>The node checks its directory before it sends any Raft message. Members of two clusters
   * never exchange entries, because each checks the cluster id first. Hosts connect by their ids
   * and the {@code clusterName}, and check the cluster id of each message.
   *
   * @return fails with a {@link RaftwireException} that names the remedy if the directory is in
   *     use, is damaged, belongs to another member or cluster, or has lost data. Nothing is left
   *     open then.
   */
  @CheckReturnValue
  Mono<Void> start();

  /**
   * Transfers the leadership if this member has it, fails the pending requests, and closes the
   * transport, the state machine and the directory. Runs once, and cannot be cancelled. It ends
   * whatever the subscribers do: if they hold up its signal for a second, a further results thread
   * emits it.
   *
   * @return completes when the state machine receives no more calls and the directory is unlocked,
   *     also if the node has failed. Fails with {@code TIMEOUT} if the state machine or the disk
   *     hangs; the shutdown then continues, see {@link #onTermination}.
   */
  @CheckReturnValue
  Mono<Void> stop();

  /** Stops like a crash, for tests: without a leadership transfer and without syncing. */
  @CheckReturnValue
  Mono<Void> kill();

  /**
   * Terminates once the node has released its resources: normally after {@link #stop}, otherwise
   * with the fatal error, such as a {@link MemberRemovedException}, a failed fsync, or an exception
   * from the state machine. That includes an error during the shutdown. It may not terminate if the
   * heap is full, so run the JVM with {@code -XX:+ExitOnOutOfMemoryError}.
   *
   * <p>These rules hold for every {@code Throwable} from the application's code. If the node
   * terminates, its pending requests fail with that cause. On a host, only the affected group
   * terminates.
   *
   * <ul>
   *   <li>The node terminates if the state machine throws in {@code apply} (except for a
   *       rejection), {@code nextDeadline}, {@code onDeadline}, {@code flush}, {@code restore},
   *       {@code open}, {@code sync}, {@code close} or {@code onRaftEntry}. It also terminates if a
   *       committed command cannot be decoded.
   *   <li>An {@code Exception} from {@code snapshot} fails that snapshot, which is retried. An
   *       {@code Error} from it terminates the node. Anything from a snapshot's writer only fails
   *       that snapshot.
   *   <li>A factory of a state machine or a transport fails that start.
   *   <li>A query, the encoding of a command and the decoding of a stored result fail that request.
   *   <li>A failure to encode a result is logged once. A retry of that request fails with {@code
   *       RESULT_UNAVAILABLE}.
   *   <li>A recorder that throws or returns null is logged once, and ignored.
   *   <li>A subscriber or a job of {@link #whileLeader} loses its subscription. Its {@code
   *       OutOfMemoryError} may terminate the node or the whole host.
   *   <li>A {@code ProposalFormat}, a {@code MemberFormat} and {@code retainLogFrom} terminate the
   *       node, unless the method documents the exception as a refusal.
   *   <li>Any other error on the node's or host's threads terminates it.
   * </ul>
   *
   * <p>The node clears an interrupt flag that the application's code leaves on its threads.
   */
  @CheckReturnValue
  Mono<Void> onTermination();

  /**
   * Proposes a command, on any member. <b>One call is one command, which is applied at most
   * once,</b> however often the {@code Mono} is subscribed and whatever operators follow:
   *
   * <pre>{@code
   * node.propose(command).timeout(Duration.ofSeconds(1)).retry(3); // applied once
   * }</pre>
   *
   * <p>To repeat a command, call this method again:
   *
   * <pre>{@code
   * Mono.defer(() -> node.propose(command)).repeat(9); // applied ten times
   * }</pre>
   *
   * <p>This call encodes the command, and the first subscription starts an attempt. During an
   * attempt, a {@link RaftNode} retries across leader changes until the request timeout, and client
   * sessions filter the duplicates (Raft thesis, section 6.3). Cancelling does not end the attempt.
   * Concurrent proposals may be applied in any order. A further subscription
   *
   * <ul>
   *   <li>during an attempt shares that attempt, including its timeout;
   *   <li>after a result or a rejection receives the same object;
   *   <li>after a {@link RequestException} starts another attempt, and receives the result even if
   *       the command was applied in between. So a definite failure means that the command takes no
   *       effect unless the {@code Mono} is subscribed again.
   * </ul>
   *
   * <p>A {@link ForeignNode} never sends a command twice. There, a retry only waits for the outcome
   * again, and fails with {@code LEADER_CHANGED} if the leader has changed and there is none.
   *
   * <p>A command that would wait for more than half of the request timeout fails early with {@code
   * OVERLOADED}. That happens if the pending requests exceed their share of {@code memoryBytes}, if
   * the network or the state machine cannot keep up, or if the members are short of disk space.
   *
   * <p>A follower sends a command again only to a new leader, or after the leader has confirmed
   * that it lacks the command. A busy leader holds forwarded commands. It drops them only if they
   * exceed their share of its {@code memoryBytes}, or if it is short of disk space.
   *
   * <p>The result is lost if the caller dies. So to hand out work, lease each item with a
   * {@linkplain StateMachine#nextDeadline deadline}, and let the worker acknowledge it.
   *
   * <p>In the following cases, a retry fails with {@code RESULT_UNAVAILABLE}, and the command is
   * not applied again:
   *
   * <ul>
   *   <li>A snapshot from the leader covers the command, and no longer has its outcome.
   *   <li>32,768 later proposals of this member have also timed out with an unknown outcome.
   *   <li>The stored results have exceeded their share of {@code memoryBytes}, or 16 MiB at a
   *       snapshot.
   *   <li>The group has dropped the {@linkplain AbstractRaftBuilder#memoryBytes session} of a
   *       handle or a client, or this outcome in it.
   *   <li>A {@link DurableStateMachine} has crashed.
   *   <li>The result exceeds the whole memory budget of the client port, or of the host that serves
   *       a forwarded request. The first attempt then fails in the same way.
   * </ul>
   *
   * @return the result, once the command has been applied on this member, exactly once. Fails with
   *     the state machine's {@link CommandRejectedException}; with a {@link
   *     CommandTooLargeException}; with an {@link IllegalArgumentException} if its codec fails; or
   *     with a {@link RequestException}, which states whether the command may still take effect.
   */
  @CheckReturnValue
  Mono<R> propose(C command);

  /** Reads linearizably; see {@link #read(ReadConsistency, Function)}. */
  @CheckReturnValue
  default <T> Mono<T> read(Function<? super S, ? extends @Nullable T> query) {
    return read(ReadConsistency.LINEARIZABLE, query);
  }

  /**
   * Runs a query on the apply thread, between two commands, which wait for it. A read that is
   * cancelled before then does not run.
   *
   * <p>Queries and commands take turns on that thread, so queries cannot starve the commands.
   * Excess queries fail with {@code OVERLOADED}.
   *
   * @param query must not change the state or return a mutable part of it. An exception fails this
   *     read only, and null completes it empty.
   */
  @CheckReturnValue
  <T> Mono<T> read(ReadConsistency consistency, Function<? super S, ? extends @Nullable T> query);

  /**
   * Runs a query that sees each command that completed more than a max age before. This member
   * proves that by the last time at which it has asked the leader for such a read, on its own
   * monotonic clock. If that is too long ago, as for its first one, the read is linearizable, and
   * so fails without a leader. While reads keep coming, it asks in the background.
   *
   * @param maxAge at least 0
   * @throws IllegalArgumentException if the max age is negative
   */
  @CheckReturnValue
  <T> Mono<T> readStale(Duration maxAge, Function<? super S, ? extends @Nullable T> query);

  /**
   * Reads linearizably, and returns the result with the state's position. {@link #applied(long)}
   * from that position plus one has exactly the commands that the result lacks.
   */
  @CheckReturnValue
  <T extends @Nullable Object> Mono<Positioned<T>> readWithPosition(
      Function<? super S, ? extends T> query);

  /**
   * Emits the value of a query now, and again when it changes. It works on any member:
   *
   * <pre>{@code
   * node.watch(locks -> locks.holder("a")).filter(Optional::isEmpty).next(); // once it is free
   * }</pre>
   *
   * <p>The first value is a linearizable read. Each later one is of a later state of this member,
   * and differs from the previous one by {@code equals}. Values in between may be omitted, and a
   * slow subscriber gets the latest.
   *
   * <p>A value is as fresh as this member's state, which usually trails the leader's by less than a
   * heartbeat interval. The queries run again after commands, in at most a tenth of the apply
   * thread's time. So 10,000 queries of 100 ns each delay a value by up to 20 ms, rather than delay
   * the commands. A query that takes more than a tenth of the heartbeat interval can exceed that
   * share. A handle's query of more than 256 bytes is decoded for each run, so that it takes no
   * further heap.
   *
   * @param query runs on the apply thread. It must not change the state, and must return neither
   *     null nor a mutable part of the state. An exception fails this watch only.
   * @return never completes. Fails with a {@link RequestException} like {@link #read}, when the
   *     node terminates, or when this member has had no leader or has lagged for the request
   *     timeout.
   */
  @CheckReturnValue
  <T> Flux<T> watch(Function<? super S, ? extends T> query);

  /**
   * Waits until this member has applied everything that was committed before the subscription. A
   * state machine with concurrent snapshot reads can then be read linearizably on any thread.
   *
   * @return the index that was awaited
   */
  @CheckReturnValue
  Mono<Long> readIndex();

  /**
   * Completes when this member has applied the entry at an index, or fails after the request
   * timeout. {@link Positions#entryIndex} returns the index of a command.
   */
  @CheckReturnValue
  Mono<Void> awaitApplied(long index);

  /**
   * Returns a hot flux of the commands that are applied and the deadlines that fire from now on,
   * each with its time, and without rejected commands and duplicates. That is all that a mirror of
   * the state needs; see {@link Applied#replay}. Subscribe before {@link #start} to include those
   * replayed from the log.
   *
   * <p>The state machine never waits for a subscriber. The commands that a subscriber has not
   * received are queued, up to a quarter of {@code memoryBytes} on a node and a sixteenth on a
   * host, but at least 1 MiB. Beyond that they are dropped, and the flux fails with a {@link
   * SlowSubscriberException}, even without demand. Pass its position to {@link #applied(long)} to
   * resume.
   *
   * <p>The flux terminates like {@link #onTermination}. It fails with a {@link CompactedException}
   * if a snapshot from the leader skips commands; subscribe again, and read the state.
   */
  @CheckReturnValue
  Flux<Applied<C, R>> applied();

  /**
   * Returns this member's feed: the commands and deadlines that {@link #applied()} emits, from a
   * position on, and then each new one. <b>It emits each once and in order, or it fails.</b> They
   * are read from the log on demand, so they have no results. The positions, terms and times are
   * the same on every member, so a subscriber can resume on any. The feed of a {@link RaftGroup}
   * does that by itself. A member gets the commands that it lacks from the others.
   *
   * <p>A member keeps the commands of its {@linkplain AbstractRaftBuilder#feedRetention retention},
   * also across restarts, but at most about 16 million. Within {@code maxLogBytes}, it also keeps
   * them for a subscriber that lags by up to twice the commands that {@link #applied()} can queue.
   * It has none from before a snapshot that it has received. After a crash, or a stop that has
   * timed out, it has none up to the last one that a {@link DurableStateMachine} had stored since
   * its last checkpoint.
   *
   * @param fromPosition 1 for the start; the position of the last command that was processed, or
   *     that of {@link #readWithPosition}, plus one; or {@link
   *     SlowSubscriberException#resumePosition}
   * @return never completes. Fails with a {@link CompactedException} if no member has the next
   *     command any more, or if the position is from another cluster; start again with {@link
   *     #readWithPosition}. Fails with a {@link RequestException} like a {@link #watch}, so it is
   *     not silent on a member that has lost its cluster.
   * @throws IllegalArgumentException if the position is below 1, or is {@link Long#MAX_VALUE}
   */
  @CheckReturnValue
  Flux<Applied<C, @Nullable Void>> applied(long fromPosition);

  /**
   * Subscribes to a job whenever this member becomes {@link NodeStatus#readyToLead}, and cancels it
   * when the member stops leading or {@linkplain NodeStatus.Condition#STALLED stalls}. Two members'
   * jobs may overlap briefly, so a job should act through {@link #propose}.
   *
   * @return the job's elements; fails if the job fails, so a job should retry by itself, and
   *     completes when the node terminates
   */
  @CheckReturnValue
  default <T> Flux<T> whileLeader(Publisher<T> job) {
    Objects.requireNonNull(job, "job");
    return statuses()
        .map(status -> status.readyToLead() ? status.term() : 0)
        .distinctUntilChanged()
        .switchMap(term -> term == 0 ? Flux.empty() : job);
  }

  /**
   * Writes a snapshot of everything applied so far, unless it exists, and compacts the log. It has
   * no timeout, but fails with a {@link RequestException} if this member still has no committed
   * entry after the request timeout.
   */
  @CheckReturnValue
  Mono<SnapshotInfo> snapshot();

  /**
   * Returns the current status.
   *
   * <p>This call sends no message, so {@code status().ready()} suits a readiness probe.
   */
  NodeStatus status();

  /**
   * Emits the current status, and again when anything but an index changes. A slow subscriber gets
   * the latest. Completes when the node terminates.
   */
  @CheckReturnValue
  Flux<NodeStatus> statuses();

  /** Returns low-level access to the log. */
  LogAccess log();
}
