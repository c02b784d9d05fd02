// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.ByteString;
import io.raftwire.CheckReturnValue;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.Raft;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.SendOutcome;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.RecorderGuard;
import io.raftwire.internal.TransportThreads;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.driver.DriverRecorder.StageName;
import io.raftwire.raft.internal.rules.BackgroundReader;
import io.raftwire.raft.internal.rules.CatchUpEntries;
import io.raftwire.raft.internal.rules.NonBlockingLog;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Runs a {@link RawNode} and its ticks, and orders the three stages that send, save and apply its
 * work (etcd: {@code raft.Node} with {@code AsyncStorageWrites}). The application supplies each
 * stage:
 *
 * <pre>{@code
 * RaftDriver raft = RaftDriver.builder(id, storage).bootstrap(founders).build();
 * RaftBinding binding = raft.bind(transport);
 * transport.start()
 *     .then(Mono.when(
 *         binding.send(raft.messages()),
 *         raft.saveWith(storage::save),
 *         raft.applyWith(this::apply)))
 *     .subscribe();
 * }</pre>
 *
 * <p><b>Threads.</b> All methods may be called from any thread, and none blocks. Each {@code Mono}
 * is cold, so each subscription is one request. The algorithm, the save stage and the apply stage
 * each have a daemon thread, and the stages may block theirs. The results of requests arrive on a
 * fourth thread, where a subscriber that blocks delays the other results. The stages terminate on a
 * fifth, so their subscribers may wait for {@link #stop}.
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
 * <p>The driver has no client sessions or timeouts, and repeats no proposal. {@code RaftNode} has
 * those.
 */
public final class RaftDriver implements Raft {

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  private static final int INBOUND_CONCURRENCY = 16;

  // More than the fields of an append and of its entry take.
  private static final int APPEND_OVERHEAD_BYTES = 256;

  private final MemberId id;
  private final LogStorage storage;
  private final RaftConfig config;
  private final long catchUpEntries;
  private final Scheduler scheduler;
  private final Duration tickInterval;
  private final Map<MemberId, PeerUrls> peerUrls;
  private final DriverRecorder recorder;
  private final TaskQueue tasks;
  private final Executor results;
  private final Executor terminalSignals;
  private final Scheduler saver;
  private final Scheduler workers;
  private final Stages stages;
  private final DriverLoop loop;
  private final Sinks.Many<ClusterMembers> memberUpdates = Sinks.many().replay().latest();
  private final List<RaftBinding> bindings = new CopyOnWriteArrayList<>();
  private final AtomicBoolean started = new AtomicBoolean();
  private final LogLimiter unknownPeers = new LogLimiter();

  private volatile @Nullable RaftTransport transport;
  private volatile ClusterMembers members = ClusterMembers.EMPTY;

  // Only the tasks access this field.
  private @Nullable DriverStoppedException stopped;

  private RaftDriver(Builder builder) {
    id = builder.id;
    storage = builder.storage;
    Optional<Snapshot> stored =
        storage.snapshot().filter(snapshot -> snapshot.getMetadata().getIndex() != 0);
    NonBlockingLog cached = new NonBlockingLog(storage, this::read);
    config =
        builder.config(
            cached, stored.map(snapshot -> snapshot.getMetadata().getIndex()).orElse(0L));
    catchUpEntries = builder.catchUpEntries;
    peerUrls = builder.peerUrls;
    recorder =
        RecorderGuard.of(
            DriverRecorder.class, builder.recorder, DriverRecorder.NONE, id.toString());
    tickInterval = builder.tickInterval;
    scheduler = builder.scheduler("raft", TransportThreads::contextFree);
    tasks = new TaskQueue(scheduler, this::flush, this::terminate);
    results = signals(builder.scheduler("results", TransportThreads::nonBlocking));
    terminalSignals = signals(builder.scheduler("termination", TransportThreads::contextFree));
    saver = builder.scheduler("save", TransportThreads::writer);
    workers = builder.scheduler("worker", name -> TransportThreads.WORKERS);
    RawNode node = new RawNode(config);
    stages =
        new Stages(
            new MessageStage(config, tasks, terminalSignals, () -> terminate(null)),
            stage(StageName.SAVE, saver),
            stage(StageName.APPLY, builder.scheduler("apply", TransportThreads::contextFree)),
            new LogReads(node, config, cached, storage, this::read));
    loop = new DriverLoop(node, config, stages, tasks, new LoopOutput());
    stored.ifPresent(loop::replay);
    if (!builder.founders.isEmpty() && storage.lastIndex() == 0) {
      node.bootstrap(builder.founders);
    }
  }

  private Executor signals(Scheduler thread) {
    return new TaskQueue(
        thread, () -> {}, cause -> log.error("{}: a subscriber could not be signalled", id, cause));
  }

  private <W> Stage<W> stage(StageName name, Scheduler thread) {
    return new Stage<>(name, recorder, config, thread, tasks, terminalSignals, this::terminate);
  }

  private BackgroundReader.Read read(Callable<List<Entry>> work, Consumer<List<Entry>> onRead) {
    workers.schedule(
        () -> {
          try {
            List<Entry> entries = work.call();
            report(() -> onRead.accept(entries));
          } catch (Throwable e) {
            report(() -> terminate(e));
          }
        });
    return new BackgroundReader.Read() {};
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
   */
  public RaftBinding bind(RaftTransport transport) {
    if (!requireNonNull(transport, "transport").id().equals(id)) {
      throw new IllegalArgumentException(
          "id of the transport: %s (expected: %s)".formatted(transport.id(), id));
    }
    // The batch's size omits the tags and lengths of its entries.
    if ((transport.maxMessageBytes() - APPEND_OVERHEAD_BYTES) / 2 < config.maxAppendBytes()) {
      throw new IllegalArgumentException(
          "maxMessageBytes of the transport: %s (expected: more than twice maxAppendBytes, %s)"
              .formatted(transport.maxMessageBytes(), config.maxAppendBytes()));
    }
    RaftBinding binding = RaftBinding.bind(this, transport, INBOUND_CONCURRENCY);
    bindings.add(binding);
    this.transport = transport;
    tasks.execute(
        () -> {
          if (stopped == null) {
            members.withUrls(peerUrls).updatePeers(transport);
          } else {
            terminalSignals.execute(binding::dispose);
          }
        });
    return binding;
  }

  // ---- the three stages -------------------------------------------------------------------------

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
    return stages.messages().flux();
  }

  /**
   * Runs the save stage, with one call at a time. Writes that arrive during a call are merged. The
   * first subscription to either stage starts the ticks.
   *
   * @param save writes the snapshot, the entries and the hard state of a {@link Ready} atomically.
   *     It completes only when those are durable. The other components are empty.
   * @return terminates with the driver. A second subscriber gets an {@link IllegalStateException}.
   */
  @CheckReturnValue
  public Mono<Void> saveWith(Function<Ready, Mono<Void>> save) {
    return stages.save().run(requireNonNull(save, "save")).doFirst(this::start).then();
  }

  /**
   * Runs the apply stage, with one call at a time and in the order of the log.
   *
   * @param apply restores a snapshot or applies commands. The work counts as applied when its
   *     {@code Mono} completes. It must not wait for a read or a proposal, which may wait for it.
   *     Its error terminates the driver, so reject a bad command by a result instead.
   * @return the values of those {@code Mono}s, such as a snapshot that is due. Without demand, the
   *     stage pauses. Otherwise as {@link #saveWith}.
   */
  @CheckReturnValue
  public <T> Flux<T> applyWith(Function<Committed, Mono<T>> apply) {
    return stages.apply().run(requireNonNull(apply, "apply")).doFirst(this::start);
  }

  // ---- requests ---------------------------------------------------------------------------------

  /**
   * Proposes a command. A follower forwards it to the leader. During a leadership transfer, it
   * waits. A cancellation withdraws a proposal that still waits.
   *
   * @param data not empty, and at least 256 bytes below the transport's {@code maxMessageBytes}
   * @return completes when this member has accepted the proposal, which <b>may still be lost</b>.
   *     It has succeeded only when it appears in {@link Committed#commands}. Fails with a {@link
   *     RequestDroppedException} if this member has dropped it, and with an {@link
   *     IllegalArgumentException} if its size is invalid.
   */
  @CheckReturnValue
  public Mono<Void> propose(ByteString data) {
    requireNonNull(data, "data");
    return enqueue(results, data.size(), requester -> loop.proposals.add(requester, data));
  }

  /**
   * Proposes a configuration change (thesis, chapter 4); see {@link ClusterChanges}. It waits until
   * the leader has applied the previous one.
   *
   * @return as {@link #propose}. The change has succeeded when {@link #members} shows it. Fails
   *     with an {@link IllegalArgumentException} if the members that this one knows do not allow
   *     it, as with the removal of the last voter or the return of a removed id.
   */
  @CheckReturnValue
  public Mono<Void> proposeConfChange(ConfChange change) {
    return proposeChange(EntryType.EntryConfChange, change.toByteString());
  }

  /** Like {@link #proposeConfChange(ConfChange)}, for a change that may be joint. */
  @CheckReturnValue
  public Mono<Void> proposeConfChange(ConfChangeV2 change) {
    return proposeChange(EntryType.EntryConfChangeV2, change.toByteString());
  }

  private Mono<Void> proposeChange(EntryType type, ByteString data) {
    Message proposal =
        Message.newBuilder()
            .setType(MessageType.MsgProp)
            .addEntries(Entry.newBuilder().setType(type).setData(data))
            .build();
    return enqueue(
        results,
        proposal.getSerializedSize(),
        requester -> loop.proposals.add(requester, proposal));
  }

  private Mono<Void> enqueue(Executor signals, long bytes, Consumer<Requester<Void>> add) {
    return request(
        signals,
        requester -> {
          RaftTransport bound = transport;
          long max =
              (bound == null ? Integer.MAX_VALUE : bound.maxMessageBytes()) - APPEND_OVERHEAD_BYTES;
          // An entry that no append can carry would hold up all later ones. An empty one would pass
          // for that of a new leader.
          if (bytes == 0 || bytes > max) {
            requester.error(
                new IllegalArgumentException(
                    "size of the proposal: %s (expected: 1 to %s bytes, by maxMessageBytes of the transport)"
                        .formatted(bytes, max)));
            return;
          }
          add.accept(requester);
          requester.sink().onCancel(() -> tasks.execute(() -> loop.proposals.remove(requester)));
        });
  }

  /**
   * Waits until a read of the local state is linearizable (thesis, section 6.4). The driver repeats
   * the request until a leader confirms it. That never happens without a quorum, so add a timeout.
   *
   * @return the unsigned read index, once the apply stage has applied it
   */
  @CheckReturnValue
  public Mono<Long> readIndex() {
    return request(
        results,
        requester -> {
          Runnable remove = loop.reads.add(requester);
          requester.sink().onCancel(() -> tasks.execute(remove));
        });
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
    return memberUpdates.asFlux().onBackpressureLatest();
  }

  /** Returns the current status, without waiting for a stage. It succeeds after termination too. */
  @CheckReturnValue
  public Mono<RaftStatus> status() {
    return Mono.create(
        sink -> tasks.execute(() -> new Requester<>(sink, results).success(loop.status())));
  }

  /** Starts an election at once. {@link #status} shows the result later. */
  @CheckReturnValue
  public Mono<Void> campaign() {
    return run(loop.node::campaign);
  }

  /** Requests a leadership transfer to a voter. {@link #status} shows the result later. */
  @CheckReturnValue
  public Mono<Void> transferLeadership(MemberId to) {
    requireNonNull(to, "to");
    return run(() -> loop.node.transferLeadership(to.value()));
  }

  /**
   * Transfers the leadership to the responding voter with the longest log (thesis, section 3.10).
   * If that has not taken over after half an election timeout, the next voter is asked. Subscribe
   * to it before {@link #stop}, so that the others need not wait for an election timeout.
   *
   * @return completes when another member leads, or else after two election timeouts. It completes
   *     at once if this member does not lead, has no such voter, or has terminated.
   */
  @CheckReturnValue
  public Mono<Void> transferLeadership() {
    return this.<Void>request(
            signals(workers),
            requester -> loop.leadership.transfer(requester, stages.save().allowance()))
        .onErrorComplete(DriverStoppedException.class);
  }

  /**
   * Terminates the driver, without waiting for a stage. Close the storage and the state only after
   * the stages have terminated. Idempotent.
   *
   * @return completes on a worker, like {@link #transferLeadership()}. So a shutdown hook may wait
   *     for both while another subscriber is in {@code System.exit}.
   */
  @CheckReturnValue
  public Mono<Void> stop() {
    return Mono.create(
        sink ->
            tasks.execute(
                () -> {
                  terminate(null);
                  new Requester<>(sink, signals(workers)).success(null);
                }));
  }

  private Mono<Void> run(Runnable action) {
    return request(
        results,
        requester -> {
          action.run();
          requester.success(null);
        });
  }

  private <T> Mono<T> request(Executor signals, Consumer<Requester<T>> action) {
    return Mono.create(
        sink -> {
          Runnable task = () -> serve(new Requester<>(sink, signals), action);
          // The callers that one call of the apply stage completes often make their next requests
          // at once. Those share a batch if the end of the call, or else a tick, starts the burst.
          if (stages.apply().isInCall()) {
            tasks.executeLater(task);
          } else {
            tasks.execute(task);
          }
        });
  }

  private <T> void serve(Requester<T> requester, Consumer<Requester<T>> action) {
    if (stopped == null) {
      try {
        action.accept(requester);
        return;
      } catch (Throwable e) {
        terminate(e);
      }
    }
    requester.error(requireNonNull(stopped));
  }

  // ---- what a transport calls -------------------------------------------------------------------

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
    if (requireNonNull(message, "message").getType() == MessageType.MsgProp) {
      long bytes = message.getEntriesList().stream().mapToLong(e -> e.getData().size()).sum();
      return enqueue(
          Runnable::run, Math.max(1, bytes), requester -> loop.proposals.add(requester, message));
    }
    return request(
        Runnable::run,
        requester -> {
          if (loop.step(message)) {
            requester.success(null);
          } else {
            requester.error(
                new IllegalArgumentException("the " + message.getType() + " is malformed"));
          }
        });
  }

  /** Returns whether to refuse a member, which stops it. Only a voter refuses a removed one. */
  @Override
  public boolean isIdRemoved(MemberId member) {
    // Voters that do not know of the removal may need that member's vote. They learn of it from
    // another voter's pre-vote, but never from a learner.
    ClusterMembers known = members;
    return known.isRemoved(member) && known.voters().contains(id);
  }

  @Override
  public Optional<Path> snapshotFile(Snapshot snapshot) {
    if (!snapshot.getMetadata().hasFileChecksum()) {
      return Optional.empty();
    }
    if (storage instanceof FileBackedStorage files) {
      return Optional.of(files.snapshotStore().file(snapshot.getMetadata()));
    }
    throw new IllegalStateException(
        "storage: %s (expected: a FileBackedStorage, since a snapshot is in a file)"
            .formatted(storage.getClass().getName()));
  }

  @Override
  public void reportDropped(Message message, SendOutcome reason) {
    if (reason == SendOutcome.UNKNOWN_PEER && message.getType() == MessageType.MsgHeartbeatResp) {
      unknownPeers.warn(
          log,
          "{}: cannot respond to the leader {}, whose URL is unknown. Set advertisedUrls on the"
              + " leader's transport, or call addPeer on this one",
          id,
          MemberId.of(message.getTo()));
    }
    report(() -> loop.node.reportUnreachable(message.getTo()));
  }

  @Override
  public void reportUnreachable(MemberId member) {
    report(
        () -> {
          loop.followers.unreachable(member.value());
          loop.node.reportUnreachable(member.value());
        });
  }

  @Override
  public void reportSnapshot(MemberId member, SnapshotStatus status) {
    report(() -> loop.reportSnapshot(member.value(), status == SnapshotStatus.FINISH));
  }

  /** Terminates the driver, and fails the stages with the cause. */
  @Override
  public void reportError(Throwable cause) {
    requireNonNull(cause, "cause");
    tasks.execute(() -> terminate(cause));
  }

  private void report(Runnable action) {
    tasks.execute(
        () -> {
          if (stopped == null) {
            action.run();
          }
        });
  }

  // ---- the lifecycle ----------------------------------------------------------------------------

  private void start() {
    if (!started.getAndSet(true)) {
      tasks.execute(this::scheduleTick);
    }
  }

  // At a fixed rate, the ticks that a pause of the process has missed would all come at once, and
  // cause an election.
  private void scheduleTick() {
    scheduler.schedule(() -> tasks.execute(this::tick), tickInterval.toNanos(), NANOSECONDS);
  }

  private void tick() {
    if (stopped != null && !isWaitingForStage()) {
      return;
    }
    scheduleTick();
    stages.tick();
    if (stopped == null) {
      recorder.status(loop.report(false, tickInterval));
      loop.tick();
    }
  }

  private void flush() {
    if (stopped == null) {
      try {
        loop.flush();
      } catch (Throwable e) {
        terminate(e);
      }
    }
    if (stopped != null && !isWaitingForStage()) {
      stages.save().close(stopped.getCause());
      stages.apply().close(stopped.getCause());
    }
  }

  // Without a scheduler, there is neither a tick nor a task that would complete the call.
  private boolean isWaitingForStage() {
    return (stages.save().isWorking() || stages.apply().isWorking())
        && !(stopped != null && stopped.getCause() instanceof RejectedExecutionException);
  }

  private void terminate(@Nullable Throwable cause) {
    boolean removed = cause instanceof MemberRemovedException;
    if (cause != null && !removed) {
      log.error("{}: the Raft driver has failed", id, cause);
    } else if (stopped == null) {
      log.info("{}: the Raft driver has stopped{}", id, removed ? " after its removal" : "");
    }
    if (stopped != null) {
      return;
    }
    DriverStoppedException error = new DriverStoppedException(cause);
    stopped = error;
    bindings.forEach(RaftBinding::disposeInbound);
    stages.messages().close();
    terminalSignals.execute(() -> bindings.forEach(RaftBinding::dispose));
    loop.fail(error);
    results.execute(() -> memberUpdates.tryEmitError(error));
    recorder.status(loop.report(true, tickInterval));
  }

  private final class LoopOutput implements DriverLoop.Output {
    @Override
    public long receiveProgress(long from) {
      RaftTransport bound = transport;
      return bound == null
          ? 0
          : bound.findPeer(MemberId.of(from)).map(Peer::receiveProgress).orElse(0L);
    }

    // On the save stage's thread, this precedes the writes that could lead to a file of that name.
    @Override
    public void discard(Snapshot snapshot) {
      snapshotFile(snapshot).ifPresent(file -> saver.schedule(() -> delete(file)));
    }

    private void delete(Path file) {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        log.warn("{}: cannot delete the obsolete snapshot {}: {}", id, file, e.toString());
      }
    }

    @Override
    public void publish(ClusterMembers next) {
      if (stopped != null) {
        return;
      }
      members = next;
      log.info("{}: the cluster has {}", id, next);
      RaftTransport bound = transport;
      if (bound != null) {
        next.withUrls(peerUrls).updatePeers(bound);
      }
      results.execute(() -> memberUpdates.tryEmitNext(next));
    }

    @Override
    public Optional<Path> snapshotFile(Snapshot snapshot) {
      return RaftDriver.this.snapshotFile(snapshot);
    }

    @Override
    public Mono<Long> compactable(long index, long maxSparedBytes) {
      return RaftDriver.this
          .<Long>request(
              results,
              requester ->
                  requester.success(
                      loop.followers.compactable(index, catchUpEntries, maxSparedBytes)))
          .onErrorComplete(DriverStoppedException.class);
    }
  }

  /** A builder of {@link RaftDriver}. */
  public static final class Builder {

    private final MemberId id;
    private final LogStorage storage;
    private Consumer<RaftConfig.Builder> customizer = settings -> {};
    private Duration tickInterval = Duration.ofMillis(100);
    private @Nullable Scheduler scheduler;
    private List<ConfChange> founders = List.of();
    private Map<MemberId, PeerUrls> peerUrls = Map.of();
    private long catchUpEntries = CatchUpEntries.DEFAULT;
    private DriverRecorder recorder = DriverRecorder.NONE;

    private Builder(MemberId id, LogStorage storage) {
      this.id = id;
      this.storage = storage;
    }

    /**
     * Founds a cluster with these voters if the storage is empty (etcd: {@code StartNode}). Each of
     * them must pass the same voters. <b>A member that is added later must not call this.</b> It
     * learns the members and their URLs from the leader.
     *
     * @throws IllegalArgumentException if this member is not among them, or if an id is 0
     */
    public Builder bootstrap(Map<MemberId, PeerUrls> voters) {
      return bootstrap(voters.keySet(), voter -> requireNonNull(voters.get(voter)).toString());
    }

    /**
     * Like {@link #bootstrap(Map)}, for an application that adds these voters to each member's
     * transport itself. Their URLs may then change between restarts.
     */
    public Builder bootstrap(Collection<MemberId> voters) {
      return bootstrap(voters, voter -> "");
    }

    private Builder bootstrap(Collection<MemberId> voters, Function<MemberId, String> urls) {
      if (!voters.contains(id) || voters.contains(MemberId.of(0))) {
        throw new IllegalArgumentException(
            "voters: %s (expected: ids other than 0, including %s)".formatted(voters, id));
      }
      // The order of a set differs between JVMs, but the first entries must be the same everywhere.
      founders =
          voters.stream()
              .sorted()
              .distinct()
              .map(
                  voter ->
                      ClusterChanges.change(
                          ConfChangeType.ConfChangeAddNode, voter, urls.apply(voter)))
              .toList();
      return this;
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
     *     {@code stepDownOnRemoval}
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
     * away needs no snapshot. Fewer stay if they exceed the storage's limit in bytes. Default:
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
     * Creates the driver from the state in its storage.
     *
     * @throws IllegalArgumentException if a setting is invalid
     * @throws IllegalStateException if the storage is inconsistent
     */
    public RaftDriver build() {
      return new RaftDriver(this);
    }

    private Scheduler scheduler(String job, Function<String, Scheduler> thread) {
      return scheduler != null ? scheduler : thread.apply("raftwire-" + job + "-" + id);
    }

    private RaftConfig config(LogStorage cached, long snapshotIndex) {
      RaftConfig.Builder settings =
          RaftConfig.builder(id.value(), cached, n -> ThreadLocalRandom.current().nextInt(n))
              .asyncStorageWrites(true)
              .stepDownOnRemoval(true)
              .maxAppendBytes(256 << 10)
              .maxInflightBytes(4 << 20)
              .catchUpByPreVote(true)
              .emptyProbes(true)
              .piggyback(true)
              .earlierSnapshots(true);
      customizer.accept(settings);
      RaftConfig chosen = settings.build();
      // With its own applied index, a member would skip the changes of the members before it.
      if (chosen.applied() != 0 || !chosen.asyncStorageWrites() || !chosen.stepDownOnRemoval()) {
        throw new IllegalArgumentException(
            "applied: %s, asyncStorageWrites: %s, stepDownOnRemoval: %s (expected: 0, true, true; a durable state skips the commands that it has applied)"
                .formatted(
                    chosen.applied(), chosen.asyncStorageWrites(), chosen.stepDownOnRemoval()));
      }
      return settings.applied(snapshotIndex).build();
    }
  }
}
