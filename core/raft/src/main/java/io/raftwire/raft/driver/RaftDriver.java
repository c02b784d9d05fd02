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
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.DriverRecorder.StageName;
import io.raftwire.raft.internal.rules.BackgroundReader;
import io.raftwire.raft.internal.rules.CatchUpEntries;
import io.raftwire.raft.internal.rules.NonBlockingLog;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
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
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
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
 * while enough other voters run.
 *
 * <p><b>Threads.</b> All methods may be called from any thread, and none blocks. Each {@code Mono}
 * is cold. Each subscription is one request, except that all those of {@link #propose} share one.
 * The algorithm, the save stage and the apply stage each have a daemon thread, and the stages may
 * block theirs. The results of requests arrive on a fourth thread, where a subscriber that blocks
 * delays the other results. The stages terminate on a fifth, so their subscribers may wait for
 * {@link #stop}.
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

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  private static final int INBOUND_CONCURRENCY = 16;

  // More than the fields of an append and of its entry take.
  private static final int APPEND_OVERHEAD_BYTES = 256;

  private final MemberId id;
  private final LogStorage storage;
  private final Consumer<RaftConfig.Builder> customizer;
  private final long catchUpEntries;
  private final Scheduler scheduler;
  private final Duration tickInterval;
  private final Map<MemberId, PeerUrls> peerUrls;
  private final DriverRecorder recorder;
  private final TaskQueue tasks;
  private final TaskQueue results;
  private final Executor terminalSignals;
  private final Scheduler saver;
  private final Scheduler workers;
  private final MessageStage messages;
  private final Stage<LogWrite> save;
  private final Stage<Committed> apply;
  private final SnapshotStage snapshots;
  private final Sinks.Many<ClusterMembers> memberUpdates = Sinks.many().replay().latest();
  private final List<RaftBinding> bindings = new CopyOnWriteArrayList<>();
  private final Sinks.Empty<Void> idle = Sinks.empty();
  private final AtomicBoolean awaitsStorage = new AtomicBoolean();
  private final AtomicBoolean hasRun = new AtomicBoolean();
  private final AtomicBoolean started = new AtomicBoolean();
  private final AtomicBoolean hasCommands = new AtomicBoolean();
  private final LogLimiter unknownPeers = new LogLimiter();

  private volatile RaftConfig config;
  private volatile Mono<Void> closed = idle.asMono();
  private volatile @Nullable RaftTransport transport;
  private volatile ClusterMembers members = ClusterMembers.EMPTY;

  // Only the tasks access these fields, and what runs while those are paused.
  private Stages stages;
  private DriverLoop loop;
  private @Nullable DriverStoppedException stopped;

  private RaftDriver(Builder builder) {
    id = builder.id;
    storage = builder.storage;
    customizer = builder.customizer;
    awaitsStorage.set(storage instanceof ManagedStorage managed && !managed.isOpen());
    // If the driver terminates before its storage is open, it has the state of an empty one.
    LogStorage initial = awaitsStorage.get() ? new MemoryStorage() : storage;
    config = config(initial);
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
    messages = new MessageStage(config, tasks, terminalSignals, () -> terminate(null));
    save = stage(StageName.SAVE, saver);
    apply = stage(StageName.APPLY, builder.scheduler("apply", TransportThreads::contextFree));
    snapshots = new SnapshotStage(id);
    load(initial);
    if (awaitsStorage.get()) {
      tasks.pause();
    }
  }

  private RaftConfig config(LogStorage source) {
    NonBlockingLog cached = new NonBlockingLog(source, this::read);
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
    Snapshot stored = source.snapshot().orElse(Snapshot.getDefaultInstance());
    return settings.applied(stored.getMetadata().getIndex()).build();
  }

  /** Creates the algorithm from the storage of the present {@link #config}. */
  private void load(LogStorage source) {
    RawNode node = new RawNode(config);
    NonBlockingLog cached = (NonBlockingLog) config.storage();
    stages =
        new Stages(
            messages, save, apply, new StorageReads(node, config, cached, source, this::read));
    loop = new DriverLoop(node, config, stages, tasks, new LoopOutput());
    if (config.applied() != 0) {
      loop.replay(source.snapshot().orElseThrow());
    }
  }

  /** Runs an action and resumes the tasks if they wait for the storage. Returns whether it has. */
  private boolean resume(Runnable first) {
    if (!awaitsStorage.getAndSet(false)) {
      return false;
    }
    try {
      first.run();
    } catch (Throwable e) {
      terminate(e);
    }
    tasks.resume();
    return true;
  }

  // After each burst, the requests that the subscribers have made start; see submit.
  private TaskQueue signals(Scheduler thread) {
    return new TaskQueue(
        thread,
        tasks::start,
        cause -> log.error("{}: a subscriber could not be signalled", id, cause));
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
   * @throws IllegalStateException if it is bound to this driver already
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
    // The failure of a second subscription to the inbound flux would terminate the driver.
    if (transport.equals(this.transport) && !bindings.stream().allMatch(RaftBinding::isDisposed)) {
      throw new IllegalStateException("the transport is bound already (expected: one binding)");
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

  /**
   * Runs a member with one subscription. It opens a {@link ManagedStorage}, starts the transport,
   * and subscribes to the stages. After their termination, a failed start or a cancellation, it
   * closes this driver, the transport and that storage, in this order. Those cannot run again.
   *
   * @param stages the pipeline, which has {@linkplain #bind bound} the transport. It must terminate
   *     with the driver, so put other work and error handlers outside of it.
   * @return terminates as the stages do, once all parts are closed. A second subscriber gets an
   *     {@link IllegalStateException}.
   */
  @CheckReturnValue
  public Mono<Void> run(RaftTransport transport, Mono<Void> stages) {
    ManagedStorage managed = storage instanceof ManagedStorage own ? own : null;
    Mono<Void> opened = managed == null ? Mono.empty() : managed.open();
    Mono<Void> released = managed == null ? Mono.empty() : managed.close();
    Sinks.Empty<Void> finished = Sinks.empty();
    return Mono.usingWhen(
        Mono.fromCallable(
            () -> {
              // The cleanup of a second subscription would stop the member.
              if (hasRun.getAndSet(true)) {
                throw new IllegalStateException("run allows only one subscriber");
              }
              closed = finished.asMono();
              return this;
            }),
        unused ->
            opened.then(transport.start()).onErrorStop().doOnError(this::reportError).then(stages),
        unused ->
            Flux.concatDelayError(stop(), idle.asMono(), transport.stop(), released)
                .onErrorStop()
                .doOnTerminate(finished::tryEmitEmpty));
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
    return messages.flux();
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
    requireNonNull(save, "save");
    return this.save.run(write -> requireResult(save.apply(write))).doFirst(this::start);
  }

  /**
   * Runs the apply stage, with one call at a time and in the order of the log.
   *
   * @param apply restores a snapshot or applies commands. The work counts as applied when its
   *     {@code Mono} completes. It must not wait for a request to this driver, which may wait for
   *     it. Its error terminates the driver, so reject a command by a result instead.
   * @return as {@link #saveWith}
   */
  @CheckReturnValue
  public Mono<Void> applyWith(Function<Committed, Mono<Void>> apply) {
    requireNonNull(apply, "apply");
    return this.apply
        .run(work -> requireResult(apply.apply(work)).doOnSuccess(done -> snapshots.applied(work)))
        .doFirst(this::start);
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
    requireNonNull(isDue, "isDue");
    requireNonNull(take, "take");
    return snapshots
        .run(isDue, at -> requireResult(take.apply(at)))
        .doOnCancel(() -> tasks.execute(() -> terminate(null)));
  }

  private static Mono<Void> requireResult(Mono<Void> result) {
    return requireNonNull(result, "a stage's function returned null");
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
    checkFounders(founders.keySet());
    return found(ClusterChanges.founding(id, founders));
  }

  /**
   * Like {@link #found}, with the first entries of etcd's {@code StartNode}, for a cluster with
   * Go's members. Each founder calls this with the same ids, before its transport starts. The
   * application adds the founders to each transport itself.
   */
  @CheckReturnValue
  public Mono<Void> bootstrap(Collection<MemberId> founders) {
    checkFounders(founders);
    // The order of a set differs between JVMs, but the first entries must be the same everywhere.
    return found(
        founders.stream()
            .sorted()
            .distinct()
            .map(voter -> ClusterChanges.change(ConfChangeType.ConfChangeAddNode, voter, ""))
            .map(ClusterChanges::entry)
            .toList());
  }

  private void checkFounders(Collection<MemberId> founders) {
    if (!founders.contains(id) || founders.contains(MemberId.of(0))) {
      throw new IllegalArgumentException(
          "founders: %s (expected: ids other than 0, including %s)".formatted(founders, id));
    }
  }

  private Mono<Void> found(List<Entry> changes) {
    return request(
            results,
            requester -> {
              if (isBlank()) {
                loop.node.bootstrapWith(changes);
              }
              requester.success(null);
            })
        .then(members().next())
        .then();
  }

  // A member that has voted has an empty log, but must not go back to the first term.
  private boolean isBlank() {
    return loop.node.status().term() == 0 && loop.node.lastIndex() == 0;
  }

  /**
   * Proposes an entry, for an application that needs no {@link Commands}. A follower forwards it to
   * the leader. One call is at most one entry, however often it is subscribed. So to repeat a
   * proposal that may be lost, call this method again, as {@code Mono.defer} does. The cancellation
   * of its last subscriber withdraws a proposal that still waits.
   *
   * @param data not empty, and at least 256 bytes below the transport's {@code maxMessageBytes}
   * @return completes when this member has accepted the proposal, which <b>may still be lost</b>.
   *     It has succeeded only when it appears in {@link Committed#commands}. Fails with an {@link
   *     IllegalArgumentException} if its size is invalid, and with an {@link IllegalStateException}
   *     if this driver has {@code Commands}.
   */
  @CheckReturnValue
  public Mono<Void> propose(ByteString data) {
    requireNonNull(data, "data");
    if (hasCommands.get()) {
      return Mono.error(
          new IllegalStateException("this driver has Commands (expected: Commands.propose)"));
    }
    return enqueue(results, data.size(), proposal -> loop.proposals.add(proposal, data));
  }

  /** Creates the queue of this driver's {@link Commands}. */
  <R> CommandQueue<R> useCommands(Duration timeout) {
    if (started.get() || hasCommands.getAndSet(true)) {
      throw new IllegalStateException(
          "the driver runs or has Commands already (expected: one call, before the stages start)");
    }
    long ticks = timeout.dividedBy(tickInterval) + 1;
    CommandQueue<R> queue = new CommandQueue<>(config.maxAppendBytes(), ticks, results);
    tasks.execute(
        () -> {
          loop.use(queue);
          if (stopped != null) {
            queue.fail(stopped);
          }
        });
    return queue;
  }

  /**
   * Proposes a configuration change (thesis, chapter 4); see {@link ClusterChanges}. It waits until
   * the leader has applied the previous one, and until a quorum of the present voters responds.
   * Each subscription proposes it again, so a {@code retry} repeats a change that was lost.
   *
   * @return as {@link #propose}. The change has succeeded when {@link #members} shows it. Fails
   *     with an {@link IllegalArgumentException} if the members that this one knows do not allow
   *     it, as with the removal of the last voter or the return of a removed id.
   */
  @CheckReturnValue
  public Mono<Void> proposeConfChange(ConfChange change) {
    return proposeChange(ClusterChanges.entry(change));
  }

  /** Like {@link #proposeConfChange(ConfChange)}, for a change that may be joint. */
  @CheckReturnValue
  public Mono<Void> proposeConfChange(ConfChangeV2 change) {
    return proposeChange(ClusterChanges.entry(change));
  }

  private Mono<Void> proposeChange(Entry change) {
    Message message = Message.newBuilder().setType(MessageType.MsgProp).addEntries(change).build();
    return Mono.defer(
        () ->
            enqueue(
                results,
                message.getSerializedSize(),
                proposal -> loop.proposals.add(proposal, message)));
  }

  private Mono<Void> enqueue(Executor signals, long bytes, Consumer<SharedProposal<Void>> add) {
    SharedProposal<Void> proposal = new SharedProposal<>(signals);
    return Mono.create(
        sink -> {
          checkSize(bytes, 0);
          submit(
              () -> {
                boolean queued = proposal.join(sink);
                if (queued && stopped != null) {
                  proposal.refuse(stopped);
                } else if (queued) {
                  add.accept(proposal);
                }
              });
          sink.onCancel(() -> submit(() -> loop.proposals.cancel(proposal, sink)));
        });
  }

  /** Throws unless an entry can have this many bytes after a header. From any thread. */
  void checkSize(long bytes, int headerBytes) {
    RaftTransport bound = transport;
    long max =
        (bound == null ? Integer.MAX_VALUE : bound.maxMessageBytes())
            - APPEND_OVERHEAD_BYTES
            - headerBytes;
    // An entry that no append can carry would hold up all later ones. An empty one would pass for
    // that of a new leader.
    if (bytes + headerBytes == 0 || bytes > max) {
      throw new IllegalArgumentException(
          "size of the proposal: %s (expected: 1 to %s bytes, by maxMessageBytes of the transport)"
              .formatted(bytes, max));
    }
  }

  private void onCancel(Requester<?> requester, Runnable remove) {
    requester.sink().onCancel(() -> tasks.execute(remove));
  }

  /**
   * Reads the state linearizably. The function runs on the apply stage's thread between two calls,
   * so it sees only whole commands and needs no lock. Commands wait while it runs. As with {@link
   * #readIndex}, add a timeout.
   *
   * @param query returns a value that does not change afterwards, such as a copy
   * @return the function's value, or empty for null. The function's error affects only this
   *     request.
   */
  @CheckReturnValue
  public <T> Mono<T> query(Callable<? extends @Nullable T> query) {
    requireNonNull(query, "query");
    return request(
        results,
        requester -> {
          Runnable remove = loop.reads.add(requester, index -> loop.queries.add(requester, query));
          onCancel(
              requester,
              () -> {
                remove.run();
                loop.queries.remove(requester, query);
              });
        });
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
    return request(
        results, requester -> onCancel(requester, loop.reads.add(requester, requester::success)));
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

  /**
   * Returns the current status, without waiting for a stage. It succeeds after termination too, and
   * shows an empty log if the storage was never opened.
   */
  @CheckReturnValue
  public Mono<RaftStatus> status() {
    return Mono.create(
        sink -> tasks.execute(() -> new Requester<>(sink, results).success(loop.status())));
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
    return execute(() -> loop.forceVoting());
  }

  /** Starts an election at once. {@link #status} shows the result later. */
  @CheckReturnValue
  public Mono<Void> campaign() {
    return execute(() -> loop.node.campaign());
  }

  /** Requests a leadership transfer to a voter. {@link #status} shows the result later. */
  @CheckReturnValue
  public Mono<Void> transferLeadership(MemberId to) {
    requireNonNull(to, "to");
    return execute(() -> loop.node.transferLeadership(to.value()));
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
    return this.<Void>request(
            signals(workers), requester -> loop.leadership.transfer(requester, save.allowance()))
        .onErrorComplete(DriverStoppedException.class);
  }

  /**
   * Terminates the driver, without waiting for a stage. Idempotent.
   *
   * @return completes on a worker, like {@link #transferLeadership()}. So a shutdown hook may wait
   *     for both while another subscriber is in {@code System.exit}.
   */
  @CheckReturnValue
  public Mono<Void> stop() {
    return Mono.create(
        sink -> {
          resume(() -> terminate(null));
          tasks.execute(
              () -> {
                terminate(null);
                new Requester<>(sink, signals(workers)).success(null);
              });
        });
  }

  /**
   * Stops the member gracefully. It {@linkplain #transferLeadership() transfers the leadership},
   * terminates the driver, and waits for the calls of the save and the apply stage that are in
   * progress, unless they hang. After {@link #run}, it waits until all parts are closed.
   * Idempotent.
   */
  @CheckReturnValue
  public Mono<Void> close() {
    return Mono.defer(() -> awaitsStorage.get() ? Mono.empty() : transferLeadership())
        .then(stop())
        .then(Mono.defer(() -> closed));
  }

  private Mono<Void> execute(Runnable action) {
    return request(
        results,
        requester -> {
          action.run();
          requester.success(null);
        });
  }

  private <T> Mono<T> request(Executor signals, Consumer<Requester<T>> action) {
    return Mono.create(sink -> submit(() -> serve(new Requester<>(sink, signals), action)));
  }

  /** Runs the task of a request on the algorithm's thread. */
  void submit(Runnable task) {
    // The callers that get their results together often make their next requests at once. Those
    // share a batch if the last of the results, or else a tick, starts the burst.
    if (results.isInTask()) {
      tasks.executeLater(task);
    } else {
      tasks.execute(task);
    }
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
          Runnable::run, Math.max(1, bytes), proposal -> loop.proposals.add(proposal, message));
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
    MessageType type = message.getType();
    // The founding member needs the votes of members that know no URL yet.
    if (reason == SendOutcome.UNKNOWN_PEER
        && (type == MessageType.MsgHeartbeatResp || type == MessageType.MsgPreVoteResp)) {
      unknownPeers.warn(
          log,
          "{}: cannot respond to member {}, whose URL is unknown. Set advertisedUrls on that"
              + " member's transport, or call addPeer on this one",
          id,
          MemberId.of(message.getTo()));
    }
    report(() -> loop.reportDropped(message));
  }

  @Override
  public void reportUnreachable(MemberId member) {
    report(() -> loop.reportUnreachable(member.value()));
  }

  @Override
  public void reportSnapshot(MemberId member, SnapshotStatus status) {
    report(() -> loop.reportSnapshot(member.value(), status == SnapshotStatus.FINISH));
  }

  /** Terminates the driver, and fails the stages with the cause. */
  @Override
  public void reportError(Throwable cause) {
    requireNonNull(cause, "cause");
    if (!resume(() -> terminate(cause))) {
      tasks.execute(() -> terminate(cause));
    }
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
      resume(
          () -> {
            config = config(storage);
            load(storage);
          });
      tasks.execute(
          () -> {
            if (stopped == null && isBlank()) {
              log.info(
                  "{}: the storage is empty, so this member waits for a leader, or for a call of found",
                  id);
            }
            scheduleTick();
          });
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
      Throwable cause = stopped.getCause();
      save.close(cause);
      apply.close(cause);
      terminalSignals.execute(() -> snapshots.close(cause));
      signals(workers).execute(idle::tryEmitEmpty);
    }
  }

  // Without a scheduler, there is neither a tick nor a task that would complete the call.
  private boolean isWaitingForStage() {
    return (save.isWorking() || apply.isWorking())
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
    messages.close();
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
    public long foundingId() {
      return loop.foundingId.value();
    }

    // A result's subscriber may be in System.exit, whose shutdown hook waits for the snapshot.
    @Override
    public Mono<Long> compactable(long index, long maxSparedBytes) {
      return RaftDriver.this
          .<Long>request(
              signals(workers),
              requester ->
                  requester.success(
                      loop.followers.compactable(index, catchUpEntries, maxSparedBytes)))
          .onErrorComplete(DriverStoppedException.class);
    }
  }

  /** The function of {@link #applyBlocking}. */
  @FunctionalInterface
  public interface BlockingApply {
    /**
     * Restores a snapshot or applies commands, on the apply stage's thread. An exception terminates
     * the driver.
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
     * Creates the driver from the state in its storage, or from that at the start of its stages if
     * a {@link ManagedStorage} is not open yet.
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
  }
}
