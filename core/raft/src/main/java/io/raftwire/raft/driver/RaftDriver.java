// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftwire.CheckReturnValue;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.Raft;
import io.raftwire.Raft.SnapshotStatus;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.SendOutcome;
import io.raftwire.internal.RecorderGuard;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.internal.driver.ChangeEntries;
import io.raftwire.raft.internal.driver.CommandQueue;
import io.raftwire.raft.internal.driver.DriverCallbacks;
import io.raftwire.raft.internal.driver.DriverLifecycle;
import io.raftwire.raft.internal.driver.DriverRequests;
import io.raftwire.raft.internal.driver.DriverSettings;
import io.raftwire.raft.internal.rules.CatchUpEntries;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Runs a {@link RawNode} and its ticks, and orders the stages that send, save and apply its work,
 * and that take snapshots (etcd: {@code raft.Node} with {@code AsyncStorageWrites}). The
 * application supplies each stage:
 *
 * <pre>{@code
 * RaftDriver raft = RaftDriver.builder(id, storage).build();
 * raft.run(transport, Mono.when(
 *         raft.bind(transport).send(raft.messages()),
 *         raft.saveWith(storage::save),
 *         raft.applyWith(this::apply),
 *         raft.snapshotWith(commands -> commands >= 10_000, this::snapshot)))
 *     .subscribe();
 * }</pre>
 *
 * <p>A member with an empty storage waits until a leader contacts it, or until it is asked to
 * {@link #found} a cluster. {@link Commands} returns the results of commands, and {@link #query}
 * reads the state. Each request waits for a leader. A member that has started empty may have lost
 * its log. So it completes no quorum until it has voted in the founding election, or has caught up
 * while at least half of the voters run with their logs. The cluster therefore waits for a member
 * that has the acknowledged writes, and logs why; see {@link #forceVoting}. The rule also covers a
 * new member, a founder that starts late, and a member that restarts with a {@code MemoryStorage}.
 *
 * <p>Give a member that has lost its log a new id. Under its old id it does no harm, but it stops
 * if the leader remembers its acknowledgements. Never start a member from an older copy of its log,
 * which it cannot detect.
 *
 * <p><b>Threads.</b> All methods may be called from any thread, and none blocks. Each {@code Mono}
 * is cold. Each subscription is one request, except that all those of {@link #propose} share one.
 * The algorithm, the save stage and the apply stage each have a daemon thread, and the stages may
 * block theirs. With a {@code DiskStorage}, the algorithm moves to the event loop of a bound
 * transport that has loops of its own. The results of requests arrive on a fourth thread. If a
 * subscriber keeps it for 200 ms, a spare thread takes over, up to 256. After a second, its stack
 * is logged. The stages terminate on a fifth, so their subscribers may wait for {@link #stop}.
 *
 * <p><b>Slow stages.</b> A slow stage delays no heartbeat. A call <i>hangs</i> once it has taken
 * four election timeouts more than twice the previous call, or up to twelve for a large batch. The
 * driver then logs the stage, and this member does not lead until the call completes. A leader also
 * steps down if no entry gets closer to a quorum for six election timeouts. While 16 MiB of entries
 * are appended but not applied, proposals wait, and a follower accepts no further entries.
 *
 * <p><b>Termination.</b> {@link #stop}, a stage's error or cancellation, the removal of this
 * member, or a leader's proof that its log is lost or foreign terminates the driver for good. Each
 * pending or later request then fails with a {@link DriverStoppedException}. The stages terminate
 * once their calls in progress have completed, or hang. After a removal, they fail with a {@link
 * MemberRemovedException}.
 *
 * <p>The driver has no client sessions, and its requests have no timeout. {@code RaftNode} has
 * both.
 */
public final class RaftDriver implements Raft {

  private final MemberId id;
  private final DriverLifecycle lifecycle;
  private final DriverRequests requests;
  private final Raft callbacks;

  private RaftDriver(DriverSettings settings) {
    id = settings.id();
    lifecycle = new DriverLifecycle(settings);
    requests = new DriverRequests(lifecycle);
    callbacks = new DriverCallbacks(lifecycle, requests);
  }

  /**
   * Returns a builder.
   *
   * @param storage is read on the algorithm's thread, while the save stage writes it. Entries that
   *     it has {@linkplain LogStorage#isEvicted evicted} are read on a worker. If it has snapshots
   *     in files, it must be a {@link FileBackedStorage}.
   */
  public static Builder builder(MemberId id, LogStorage storage) {
    return new Builder(requireNonNull(id, "id"), requireNonNull(storage, "storage"));
  }

  /**
   * Subscribes this driver to a transport's messages and events, and makes the transport's peers
   * follow the {@link #members}, until the driver terminates. The application starts the transport
   * afterwards, and stops it.
   *
   * @return the binding that sends the {@link #messages}
   * @throws IllegalArgumentException if the transport belongs to another member, or if it cannot
   *     carry a batch of entries
   * @throws IllegalStateException if it is bound to this driver already
   */
  public RaftBinding bind(RaftTransport transport) {
    return lifecycle.bind(callbacks, transport);
  }

  /**
   * Runs a member with one subscription. It opens a {@link ManagedStorage}, starts the transport,
   * and subscribes to the stages. After their termination, a failed start or a cancellation, it
   * closes this driver, the transport and that storage, in this order. Those cannot run again.
   *
   * <p>After a stop, a close or a failure of the driver, the pipeline is cancelled as soon as the
   * driver's own stages have terminated. So it may have further stages, such as a timer. Append
   * asynchronous cleanup and error handlers to the returned {@code Mono} instead.
   *
   * @param stages the pipeline, which has {@linkplain #bind bound} the transport
   * @return terminates as the stages do, or else as the driver has, once all parts are closed. A
   *     second subscriber gets an {@link IllegalStateException}.
   */
  @CheckReturnValue
  public Mono<Void> run(RaftTransport transport, Mono<Void> stages) {
    return afterOnSubscribe(lifecycle.run(transport, stages));
  }

  // ---- the stages -------------------------------------------------------------------------------

  /**
   * Returns the outgoing messages, each as soon as it is safe to send. They are emitted on the
   * algorithm's thread, so a subscriber must not block, not even after an error of its own. One
   * without demand misses a message, as on a lossy network. A subscriber other than a {@link
   * RaftBinding} must send each MsgSnap with its {@link #snapshotFile}, and call {@link
   * #reportSnapshot}.
   *
   * @return a hot flux that completes when the driver terminates. The cancellation of its last
   *     subscriber terminates the driver. If no subscriber takes the messages, the stage hangs.
   */
  @CheckReturnValue
  public Flux<Message> messages() {
    return lifecycle.stages().messages();
  }

  /**
   * Runs the save stage, with one call at a time. Writes that arrive during a call are merged. The
   * first subscription to either stage starts the ticks.
   *
   * @param save completes only when the whole write is durable
   * @return terminates with the driver. A second subscriber gets an {@link IllegalStateException}.
   */
  @CheckReturnValue
  public Mono<Void> saveWith(Function<LogWrite, Mono<Void>> save) {
    return lifecycle.stages().saveWith(requireNonNull(save, "save")).doFirst(lifecycle::start);
  }

  /**
   * Runs the apply stage, with one call at a time and in the order of the log.
   *
   * @param apply restores a snapshot or applies commands. The work counts as applied when its
   *     {@code Mono} completes. It must not wait for a request to this driver, which may wait for
   *     it. Its error terminates the driver, so reject a command by a result instead. The exception
   *     is an {@link UpgradeRequiredException}.
   * @return as {@link #saveWith}
   */
  @CheckReturnValue
  public Mono<Void> applyWith(Function<Committed, Mono<Void>> apply) {
    return lifecycle.stages().applyWith(requireNonNull(apply, "apply")).doFirst(lifecycle::start);
  }

  /** Like {@link #applyWith}, for a function that has applied the work when it returns. */
  @CheckReturnValue
  public Mono<Void> applyBlocking(BlockingApply apply) {
    requireNonNull(apply, "apply");
    return applyWith(
        work ->
            Mono.fromCallable(
                () -> {
                  apply.apply(work);
                  return null;
                }));
  }

  /**
   * Runs the snapshot stage, without which the log grows for ever. Both functions are called
   * between two calls of the apply stage, on the thread that has completed the first, and never
   * while a snapshot is being written. If one of them throws, the driver terminates.
   *
   * @param isDue gets the number of commands since the last snapshot that was taken or restored
   * @param take captures the state at once, and returns the work that writes it beside the apply
   *     stage, such as a storage's {@code createSnapshot}. An error of that work is only logged.
   * @return as {@link #saveWith}. After {@link #stop}, it waits for a snapshot in progress.
   */
  @CheckReturnValue
  public Mono<Void> snapshotWith(LongPredicate isDue, Function<Checkpoint, Mono<Void>> take) {
    return afterOnSubscribe(
        lifecycle
            .stages()
            .snapshotWith(requireNonNull(isDue, "isDue"), requireNonNull(take, "take")));
  }

  // A subscriber that throws from onSubscribe would otherwise keep the place of the only one.
  // Unlike then, this operator passes on a cancellation that precedes the subscription.
  private static Mono<Void> afterOnSubscribe(Mono<Void> exclusive) {
    return Mono.<Void>empty().switchIfEmpty(exclusive);
  }

  // ---- requests ---------------------------------------------------------------------------------

  /**
   * Founds a cluster with these voters. Call it once per deployment, on one of them. The others
   * start with an empty storage, and learn the members from the leader. It may be repeated, also
   * after a crash or on another founder, and does nothing on a member of a cluster.
   *
   * <p>Do not call it at each start. With a majority of founders that are empty or have never
   * reached a leader, it founds another cluster. The members of the two never exchange entries: one
   * that meets the other cluster's leader terminates.
   *
   * @return completes when this member has saved the members, possibly before an election
   * @throws IllegalArgumentException if this member is not among the founders, if an id is 0, or if
   *     two founders share a URL
   */
  @CheckReturnValue
  public Mono<Void> found(Map<MemberId, PeerUrls> founders) {
    return requests.found(ChangeEntries.founding(id, founders));
  }

  /**
   * Like {@link #found}, with the first entries of etcd's {@code StartNode}, for a cluster with
   * Go's members. Each founder calls this with the same ids, before its transport starts. The
   * application adds the founders to each transport itself.
   */
  @CheckReturnValue
  public Mono<Void> bootstrap(Collection<MemberId> founders) {
    return requests.found(ChangeEntries.bootstrap(id, founders));
  }

  /**
   * Proposes an entry, for an application that needs no {@link Commands}. A follower forwards it to
   * the leader. One call is at most one entry, however often it is subscribed. So to repeat a
   * proposal that may be lost, call this method again, as {@code Mono.defer} does. The cancellation
   * of its last subscriber withdraws a proposal that still waits.
   *
   * @param data not empty, and at least 256 bytes below the {@code maxMessageBytes} of each
   *     member's transport
   * @return completes when this member has accepted the proposal, which <b>may still be lost</b>.
   *     It has succeeded only when it appears in {@link Committed#commands}. Fails with an {@link
   *     IllegalArgumentException} if its size is invalid, with a {@link CommandFailedException} if
   *     the waiting proposals take an eighth of the heap or 192 MiB, and with an {@link
   *     IllegalStateException} if this driver has {@code Commands}.
   */
  @CheckReturnValue
  public Mono<Void> propose(ByteString data) {
    return requests.propose(requireNonNull(data, "data"));
  }

  /** Creates the queue of this driver's {@link Commands}. */
  <R> CommandQueue<R> useCommands(Duration timeout) {
    return lifecycle.useCommands(timeout);
  }

  /**
   * Proposes a configuration change (thesis, chapter 4); see {@link ClusterChanges}. It waits until
   * the leader has applied the previous one, and until a quorum of the present voters responds.
   * Each subscription proposes it again, so a {@code retry} repeats a change that was lost.
   *
   * <p>This member first asks the resulting voters, apart from those that have just responded to
   * its heartbeat. Unless a quorum of them responds within two election timeouts, it refuses the
   * change. A sole voter accepts a new one that has not started, but proposes it only once that
   * responds. A further change withdraws it.
   *
   * @return as {@link #propose}. The change has succeeded when {@link #members} shows it. Fails
   *     with an {@link IllegalArgumentException} if the members that this one knows do not allow
   *     it, as with the removal of the last voter, the return of a removed id, or a URL that
   *     another member has. Fails with an {@link IllegalStateException} that names the remedy if it
   *     would lose the quorum.
   */
  @CheckReturnValue
  public Mono<Void> proposeConfChange(ConfChange change) {
    return requests.proposeConfChange(ChangeEntries.entry(change));
  }

  /** Like {@link #proposeConfChange(ConfChange)}, for a change that may be joint. */
  @CheckReturnValue
  public Mono<Void> proposeConfChange(ConfChangeV2 change) {
    return requests.proposeConfChange(ChangeEntries.entry(change));
  }

  /**
   * Reads the state linearizably. The function runs on the apply stage's thread between two calls,
   * so it sees only whole commands and needs no lock. Commands wait while it runs. As with {@link
   * #readIndex}, add a timeout.
   *
   * @param query returns a value that does not change afterwards, such as a copy
   * @return the function's value, or empty for null. The function's error affects only this
   *     request. Like {@link #readIndex}, it fails with an {@link UpgradeRequiredException} if this
   *     member has stopped applying.
   */
  @CheckReturnValue
  public <T> Mono<T> query(Callable<? extends @Nullable T> query) {
    return requests.query(requireNonNull(query, "query"));
  }

  /**
   * Waits until a read of the local state is linearizable (thesis, section 6.4). The driver repeats
   * the request until a leader confirms it. That never happens without a quorum, so add a timeout.
   * The apply stage goes on meanwhile, so use this for a state that isolates its readers itself,
   * such as a database. Otherwise use {@link #query}.
   *
   * @return the unsigned read index, once the apply stage has applied it
   */
  @CheckReturnValue
  public Mono<Long> readIndex() {
    return requests.readIndex();
  }

  /**
   * Returns the current members, and then each committed change. They may be ahead of the apply
   * stage. A slow subscriber skips to the latest.
   *
   * @return a flux that emits nothing while this member knows no members, and that fails with a
   *     {@link DriverStoppedException} when the driver terminates
   */
  @CheckReturnValue
  public Flux<ClusterMembers> members() {
    return requests.members();
  }

  /**
   * Returns the current status, without waiting for a stage. It succeeds after termination too, and
   * shows an empty log if the storage was never opened.
   */
  @CheckReturnValue
  public Mono<RaftStatus> status() {
    return requests.status();
  }

  /**
   * Returns whether this member should get traffic, as of its last tick. It is the flag for a
   * readiness probe, and a rolling upgrade that waits for it is safe.
   */
  public boolean isReady() {
    return lifecycle.statuses().isReady();
  }

  /**
   * Returns the status of the last tick, and then each one whose condition, role, leader or term
   * differs. A slow subscriber skips to the latest.
   *
   * @return a flux that completes after {@link DriverStatus.Condition#STOPPED}
   */
  @CheckReturnValue
  public Flux<DriverStatus> statuses() {
    return lifecycle.statuses().flux();
  }

  /**
   * Lets a member that has started empty complete quorums, although it has not caught up. Use it
   * only if the voters that it waits for are lost for good. <b>A write is lost if no remaining
   * member has it.</b>
   *
   * @return completes at once; the decision takes effect with the next write
   */
  @CheckReturnValue
  public Mono<Void> forceVoting() {
    return requests.forceVoting();
  }

  /** Starts an election at once. {@link #status} shows the result later. */
  @CheckReturnValue
  public Mono<Void> campaign() {
    return requests.campaign();
  }

  /** Requests a leadership transfer to a voter. {@link #status} shows the result later. */
  @CheckReturnValue
  public Mono<Void> transferLeadership(MemberId to) {
    return requests.transferLeadership(requireNonNull(to, "to"));
  }

  /**
   * Transfers the leadership to the responding voter with the longest log (thesis, section 3.10).
   * If that has not taken over after half an election timeout, or later on slow disks, the next
   * voter is asked. Subscribe to it before {@link #stop}, so that the others need not wait for an
   * election timeout.
   *
   * @return completes when another member leads, or else after two election timeouts. It completes
   *     at once if this member does not lead, has no such voter, or has terminated.
   */
  @CheckReturnValue
  public Mono<Void> transferLeadership() {
    return requests.transferLeadership();
  }

  /**
   * Terminates the driver, without waiting for a stage. Idempotent.
   *
   * @return completes on a worker, like {@link #transferLeadership()}. So a shutdown hook may wait
   *     for both while another subscriber is in {@code System.exit}.
   */
  @CheckReturnValue
  public Mono<Void> stop() {
    return lifecycle.stop();
  }

  /**
   * Stops the member gracefully. It {@linkplain #transferLeadership() transfers the leadership},
   * terminates the driver, and waits for the calls of the save and the apply stage that are in
   * progress, unless they hang. After {@link #run}, it waits until all parts are closed.
   * Idempotent.
   */
  @CheckReturnValue
  public Mono<Void> close() {
    return transferLeadership().then(stop()).then(lifecycle.closed());
  }

  // ---- for an application that carries the messages itself --------------------------------------

  /**
   * Steps a message from another member. Only an application without a {@linkplain #bind binding}
   * calls this.
   *
   * @return completes on the algorithm's thread when that has processed the message. Fails with an
   *     {@link IllegalArgumentException} if the message is invalid, which does not affect the
   *     driver.
   */
  @CheckReturnValue
  @Override
  public Mono<Void> process(Message message) {
    return callbacks.process(message);
  }

  /** Returns whether to refuse a member, which stops it. Only a voter refuses a removed one. */
  @Override
  public boolean isIdRemoved(MemberId member) {
    return callbacks.isIdRemoved(member);
  }

  @Override
  public Optional<Path> snapshotFile(Snapshot snapshot) {
    return callbacks.snapshotFile(snapshot);
  }

  @Override
  public void reportDropped(Message message, SendOutcome reason) {
    callbacks.reportDropped(message, reason);
  }

  @Override
  public void reportUnreachable(MemberId member) {
    callbacks.reportUnreachable(member);
  }

  @Override
  public void reportSnapshot(MemberId member, SnapshotStatus status) {
    callbacks.reportSnapshot(member, status);
  }

  /** Terminates the driver, and fails the stages with the cause. */
  @Override
  public void reportError(Throwable cause) {
    callbacks.reportError(cause);
  }

  /** The function of {@link #applyBlocking}. */
  @FunctionalInterface
  public interface BlockingApply {
    /**
     * Restores a snapshot or applies commands, on the apply stage's thread. An exception other than
     * an {@link UpgradeRequiredException} terminates the driver.
     */
    void apply(Committed work) throws Exception;
  }

  /** A builder of {@link RaftDriver}. */
  public static final class Builder {

    private final MemberId id;
    private final LogStorage storage;
    private Consumer<RaftConfig.Builder> customizer = settings -> {};
    private Duration tickInterval = Duration.ofMillis(100);
    private @Nullable Scheduler scheduler;
    private Map<MemberId, PeerUrls> peerUrls = Map.of();
    private long catchUpEntries = CatchUpEntries.DEFAULT;
    private DriverRecorder recorder = DriverRecorder.NONE;

    private Builder(MemberId id, LogStorage storage) {
      this.id = id;
      this.storage = storage;
    }

    /**
     * Makes the bound transport dial members at these URLs instead of the stored ones. Use it if a
     * majority has moved, so that no {@link ClusterChanges#update} could commit. Default: none.
     */
    public Builder peerUrls(Map<MemberId, PeerUrls> urls) {
      peerUrls = Map.copyOf(urls);
      return this;
    }

    /**
     * Changes the algorithm's settings, such as its timeouts in ticks. The driver's defaults differ
     * from those of {@link RaftConfig}: it sends at most 256 KiB in one append and 4 MiB in flight.
     *
     * @param customizer must not set {@code applied}, nor turn off {@code asyncStorageWrites} or
     *     {@code stepDownOnRemoval}. Without {@code preVote}, an emptied member that is asked to
     *     found the cluster again completes quorums.
     */
    public Builder config(Consumer<RaftConfig.Builder> customizer) {
      this.customizer = this.customizer.andThen(customizer);
      return this;
    }

    /**
     * Sets the duration of a tick, the unit of the timeouts in {@link RaftConfig}. Default: 100 ms,
     * which makes the election timeout one second.
     *
     * @throws IllegalArgumentException if it is not positive
     */
    public Builder tickInterval(Duration interval) {
      if (requireNonNull(interval, "interval").compareTo(Duration.ZERO) <= 0) {
        throw new IllegalArgumentException("tickInterval: " + interval + " (expected: positive)");
      }
      tickInterval = interval;
      return this;
    }

    /**
     * Sets how many entries before a snapshot stay in the log, so that a member that was briefly
     * away needs no snapshot. Those that a responding member still needs stay too. Both are kept
     * only until the next start. Fewer stay if they exceed the storage's limit in bytes. Default:
     * 5,000, as in etcd.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public Builder snapshotCatchUpEntries(long entries) {
      if (entries < 0) {
        throw new IllegalArgumentException(
            "snapshotCatchUpEntries: " + entries + " (expected: >= 0)");
      }
      catchUpEntries = entries;
      return this;
    }

    /**
     * Sets the recorder of the driver's metrics, such as a {@code RaftDriverMetrics}. The transport
     * has a recorder of its own. Default: none.
     */
    public Builder recorder(DriverRecorder recorder) {
      this.recorder = requireNonNull(recorder, "recorder");
      return this;
    }

    /**
     * Replaces all of the driver's threads by one scheduler, such as a test's {@code
     * VirtualTimeScheduler}. It must support delayed tasks. A stage that blocks it may delay the
     * heartbeats. Dispose of it only after the stages have terminated.
     */
    public Builder scheduler(Scheduler scheduler) {
      this.scheduler = requireNonNull(scheduler, "scheduler");
      return this;
    }

    /**
     * Creates the driver from the state in its storage, or from that at the start of its stages if
     * a {@link ManagedStorage} is not open yet.
     *
     * @throws IllegalArgumentException if a setting is invalid
     * @throws IllegalStateException if the storage is inconsistent
     */
    public RaftDriver build() {
      DriverRecorder guarded =
          RecorderGuard.of(DriverRecorder.class, recorder, DriverRecorder.NONE, id.toString());
      return new RaftDriver(
          new DriverSettings(
              id, storage, customizer, tickInterval, scheduler, peerUrls, catchUpEntries, guarded));
    }
  }
}
