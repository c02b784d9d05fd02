// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.Raft;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.driver.InputQueue.Input;
import io.raftwire.raft.driver.RequestDroppedException.Reason;
import io.raftwire.raft.quorum.Changer;
import io.raftwire.raft.quorum.ConfChangeException;
import io.raftwire.raft.quorum.Configuration;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Runs a {@link RawNode} and its ticks on a {@link Scheduler}, and emits its work as a {@code
 * Flux<Ready>} (etcd: {@code raft.Node} in {@code node.go}). The application supplies the loop:
 *
 * <pre>{@code
 * RaftDriver raft = RaftDriver.builder(config).bootstrap(members).build();
 * RaftBinding binding = raft.bind(transport);
 * raft.readies()
 *     .concatMap(ready -> storage.save(ready)
 *         .then(binding.send(Flux.fromIterable(ready.messages())))
 *         .then(apply(ready.snapshot(), ready.committedEntries()))
 *         .then(raft.advance()))
 *     .subscribe();
 * }</pre>
 *
 * <p><b>Threads.</b> All methods may be called from any thread, and none blocks. Each {@code Mono}
 * is cold, so each subscription is one request. Signals arrive on the scheduler, where a subscriber
 * must not block.
 *
 * <p><b>Back-pressure.</b> Between two {@code Ready}s, the driver accepts about 1 MiB of proposals
 * and reads, and as much of other inbound messages. The results of further ones stay pending until
 * the loop has advanced. The loop itself must therefore not wait for a proposal or a read.
 *
 * <p><b>Termination.</b> {@link #stop}, a cancellation of {@link #readies} or a fatal error
 * terminates the driver for good. Each pending or later request then fails with a {@link
 * DriverStoppedException}.
 *
 * <p>The driver has no client sessions, retries or timeouts. {@code RaftNode} adds those.
 */
public final class RaftDriver implements Raft {

  private static final int MAX_INPUT_BYTES = 1 << 20;
  private static final int INBOUND_CONCURRENCY = 16;

  private final RaftConfig config;
  private final Scheduler scheduler;
  private final long tickNanos;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger taskCount = new AtomicInteger();
  private final AtomicBoolean subscribed = new AtomicBoolean();
  private final Disposable.Composite resources = Disposables.composite();

  // Only the tasks, which run one at a time, access the following fields.
  private final RawNode node;
  // In one queue, a backlog of proposals would delay the responses that keep a leader in office.
  private final InputQueue messages;
  private final InputQueue requests;
  private final PendingReads reads = new PendingReads();
  private final Set<MonoSink<?>> callers = new LinkedHashSet<>();
  private @Nullable FluxSink<Ready> subscriber;
  private @Nullable Ready outstanding;
  private long ticksSinceReady;
  private boolean terminated;
  private @Nullable Throwable failure;

  private RaftDriver(Builder builder) {
    config = builder.config;
    scheduler = builder.scheduler == null ? Schedulers.parallel() : builder.scheduler;
    tickNanos = builder.tickInterval.toNanos();
    // If a Ready appended more than it applies, the unapplied entries would grow without a bound.
    long inputBytes = Math.min(MAX_INPUT_BYTES, config.maxApplyingBytes());
    messages = new InputQueue(inputBytes);
    requests = new InputQueue(inputBytes);
    node = new RawNode(config);
    if (!builder.initialMembers.isEmpty()) {
      node.bootstrap(builder.initialMembers);
    }
  }

  /**
   * Returns a builder.
   *
   * @param config its storage is read on the driver's scheduler, and must return entries at once
   * @throws IllegalArgumentException if {@link RaftConfig#asyncStorageWrites()} is on
   */
  public static Builder builder(RaftConfig config) {
    if (requireNonNull(config, "config").asyncStorageWrites()) {
      throw new IllegalArgumentException(
          "asyncStorageWrites: true (expected: false; only a RawNode supports it)");
    }
    return new Builder(config);
  }

  /**
   * Subscribes this driver to a transport's messages and events, until the driver terminates. The
   * application starts the transport afterwards, maintains its peers, and stops it.
   *
   * @return the binding through which the loop sends {@link Ready#messages}
   * @throws IllegalArgumentException if the transport belongs to another member
   */
  public RaftBinding bind(RaftTransport transport) {
    if (requireNonNull(transport, "transport").id().value() != config.id()) {
      throw new IllegalArgumentException(
          "id of the transport: %s (expected: %s)"
              .formatted(transport.id(), MemberId.of(config.id())));
    }
    RaftBinding binding = RaftBinding.bind(this, transport, INBOUND_CONCURRENCY);
    resources.add(binding);
    return binding;
  }

  /**
   * Returns the work for the application. The subscription starts the ticks. The next {@link Ready}
   * is emitted on demand, and only after {@link #advance}.
   *
   * @return a flux that completes after {@link #stop}. It fails with an error of the storage or the
   *     listener, or with one from {@link #reportError}. Any subscriber after the first receives an
   *     {@link IllegalStateException}.
   */
  public Flux<Ready> readies() {
    return Flux.create(
        sink -> {
          if (subscribed.getAndSet(true)) {
            sink.error(new IllegalStateException("readies() allows only one subscriber"));
            return;
          }
          sink.onCancel(() -> execute(() -> terminate(null)));
          sink.onRequest(count -> wakeUp());
          execute(() -> start(sink));
        });
  }

  /**
   * Reports that the last {@link Ready} is saved, sent and applied.
   *
   * @return fails with an {@link IllegalStateException} if no {@code Ready} is outstanding
   */
  public Mono<Void> advance() {
    return withinReady(
        "advance",
        caller -> {
          Ready done = requireNonNull(outstanding);
          outstanding = null;
          if (!terminated) {
            node.advance();
            reads.update(done.readStates(), node.status());
          }
          caller.success();
        });
  }

  /**
   * Applies a committed configuration change of the outstanding {@link Ready}; see {@link
   * ConfChanges#decode}.
   *
   * @return the new configuration, for snapshots. Fails with an {@link IllegalArgumentException} if
   *     the configuration does not allow the change. That happens on all members, and the loop
   *     should then skip the entry. Fails with an {@link IllegalStateException} if no {@code Ready}
   *     is outstanding.
   */
  public Mono<ConfState> applyConfChange(ConfChangeV2 change) {
    requireNonNull(change, "change");
    return withinReady(
        "applyConfChange",
        caller -> {
          try {
            caller.success(node.applyConfChange(change));
          } catch (ConfChangeException e) {
            caller.error(e);
          }
        });
  }

  /**
   * Proposes an entry. A follower forwards it to the leader.
   *
   * @param data must fit into one message of the transport
   * @return completes when this member has accepted the proposal, which <b>may still be lost</b>.
   *     It has succeeded only when it appears in {@link Ready#committedEntries}. Fails with a
   *     {@link RequestDroppedException} if this member has dropped it.
   */
  public Mono<Void> propose(ByteString data) {
    requireNonNull(data, "data");
    return submit(requests, data.size(), false, caller -> signal(caller, node.propose(data)));
  }

  /** Like {@link #proposeConfChange(ConfChangeV2)}, in the encoding that etcd's programs apply. */
  public Mono<Void> proposeConfChange(ConfChange change) {
    requireNonNull(change, "change");
    return proposeChange(ConfChanges.toV2(change), () -> node.proposeConfChange(change));
  }

  /**
   * Proposes a configuration change (thesis, chapter 4). The leader accepts one at a time.
   *
   * @return as {@link #propose}. Fails with an {@link IllegalArgumentException} if this member's
   *     configuration does not allow the change, as with the removal of the last voter.
   */
  public Mono<Void> proposeConfChange(ConfChangeV2 change) {
    requireNonNull(change, "change");
    return proposeChange(change, () -> node.proposeConfChange(change));
  }

  private Mono<Void> proposeChange(ConfChangeV2 change, Supplier<StepResult> proposal) {
    return submit(
        requests,
        change.getSerializedSize(),
        false,
        caller -> {
          // The leader would report success, and append an empty entry instead.
          if (node.isConfChangePending()) {
            caller.error(new RequestDroppedException(Reason.CONF_CHANGE_PENDING));
            return;
          }
          try {
            Changer.apply(Configuration.of(node.status().members()), change);
            signal(caller, proposal.get());
          } catch (ConfChangeException e) {
            caller.error(e);
          }
        });
  }

  /**
   * Waits until a read of the local state is linearizable (thesis, section 6.4). The network may
   * lose the request, so add a timeout.
   *
   * @return the unsigned read index, once the loop has applied it and advanced. Fails with a {@link
   *     RequestDroppedException} if there is no leader, or if the leader changes first.
   */
  public Mono<Long> readIndex() {
    return Mono.using(
        PendingReads::newContext,
        context -> this.<Long>submit(requests, 0, false, caller -> read(context, caller)),
        context -> execute(() -> reads.remove(context)),
        /* eager= */ false);
  }

  private void read(ByteString context, MonoSink<Long> caller) {
    RaftStatus status = node.status();
    if (status.softState().leader() == 0) {
      caller.error(new RequestDroppedException(Reason.NO_LEADER));
    } else {
      reads.add(context, caller, status.term());
      node.readIndex(context);
    }
  }

  /**
   * Returns the current status, without waiting for the loop. It also succeeds after the
   * termination.
   */
  public Mono<RaftStatus> status() {
    return request(caller -> caller.success(node.status()));
  }

  /** Starts an election at once. {@link Ready#softState} shows the result later. */
  public Mono<Void> campaign() {
    return run(node::campaign);
  }

  /** Requests a leadership transfer to a voter. {@link Ready#softState} shows the result later. */
  public Mono<Void> transferLeadership(MemberId to) {
    requireNonNull(to, "to");
    return run(() -> node.transferLeadership(to.value()));
  }

  /**
   * Terminates the driver, and completes {@link #readies}. The loop can still finish an outstanding
   * {@link Ready}, so close the storage only after the loop has completed. Idempotent.
   */
  public Mono<Void> stop() {
    return Mono.create(
        caller ->
            execute(
                () -> {
                  terminate(null);
                  caller.success();
                }));
  }

  /**
   * Steps a message from another member. Only an application without a {@linkplain #bind binding}
   * calls this.
   *
   * @return completes when the algorithm has processed the message. Fails with an {@link
   *     IllegalArgumentException} if the message is invalid, which does not affect the driver.
   */
  @Override
  public Mono<Void> process(Message message) {
    MessageType type = requireNonNull(message, "message").getType();
    // A snapshot replaces the configuration at once. An older change in the outstanding Ready would
    // then be applied to the newer configuration.
    boolean exclusive = type == MessageType.MsgSnap;
    return submit(
        type == MessageType.MsgProp ? requests : messages,
        message.getSerializedSize(),
        exclusive,
        caller -> {
          if (node.step(message) == StepResult.INVALID_MESSAGE) {
            caller.error(
                new IllegalArgumentException(
                    "the " + type + " is malformed, or this member has lost a part of its log"));
          } else {
            caller.success();
          }
        });
  }

  @Override
  public void reportUnreachable(MemberId id) {
    run(() -> node.reportUnreachable(id.value())).onErrorComplete().subscribe();
  }

  @Override
  public void reportSnapshot(MemberId id, SnapshotStatus status) {
    boolean received = status == SnapshotStatus.FINISH;
    run(() -> node.reportSnapshot(id.value(), received)).onErrorComplete().subscribe();
  }

  /** Terminates the driver, and fails {@link #readies} with the cause. */
  @Override
  public void reportError(Throwable cause) {
    requireNonNull(cause, "cause");
    execute(() -> terminate(cause));
  }

  // ---- requests ---------------------------------------------------------------------------------

  private static void signal(MonoSink<Void> caller, StepResult result) {
    if (result.isDropped()) {
      caller.error(new RequestDroppedException(Reason.valueOf(result.name())));
    } else {
      caller.success();
    }
  }

  private Mono<Void> run(Runnable action) {
    return call(
        caller -> {
          action.run();
          caller.success();
        });
  }

  /** Runs an action once its queue has the capacity, unless the caller cancels first. */
  private <T> Mono<T> submit(
      InputQueue queue, long bytes, boolean exclusive, Consumer<MonoSink<T>> action) {
    return call(
        caller -> queue.add(caller, new Input(bytes, exclusive, () -> action.accept(caller))));
  }

  private <T> Mono<T> call(Consumer<MonoSink<T>> action) {
    return request(
        caller -> {
          if (terminated) {
            caller.error(new DriverStoppedException(failure));
          } else {
            action.accept(caller);
          }
        });
  }

  // These calls also succeed after stop(), which would otherwise fail a loop that is in progress.
  private <T> Mono<T> withinReady(String method, Consumer<MonoSink<T>> action) {
    return request(
        caller -> {
          if (outstanding != null) {
            action.accept(caller);
          } else if (terminated) {
            caller.error(new DriverStoppedException(failure));
          } else {
            caller.error(
                new IllegalStateException(
                    method + "() without a Ready (expected: an outstanding one from readies())"));
          }
        });
  }

  /** Runs an action as a task, and remembers its caller until that is signalled or cancels. */
  private <T> Mono<T> request(Consumer<MonoSink<T>> action) {
    return Mono.create(
        caller -> {
          execute(
              () -> {
                callers.add(caller);
                action.accept(caller);
              });
          caller.onDispose(() -> execute(() -> forget(caller)));
        });
  }

  private void forget(MonoSink<?> caller) {
    callers.remove(caller);
    messages.remove(caller);
    requests.remove(caller);
  }

  // ---- the drain loop ---------------------------------------------------------------------------

  private void wakeUp() {
    execute(() -> {});
  }

  private void execute(Runnable task) {
    tasks.add(task);
    if (taskCount.getAndIncrement() == 0) {
      schedule();
    }
  }

  private void schedule() {
    try {
      scheduler.schedule(
          () -> {
            // A new task for each burst keeps a busy driver from starving its ticks.
            if (runBurst()) {
              schedule();
            }
          });
    } catch (RejectedExecutionException e) {
      terminate(e);
      while (runBurst()) {}
    }
  }

  /** Runs the queued tasks, emits their work as one Ready, and returns whether more tasks wait. */
  private boolean runBurst() {
    int count = taskCount.get();
    for (int i = 0; i < count; i++) {
      runOrTerminate(tasks.remove());
    }
    if (!terminated) {
      runOrTerminate(this::emit);
    }
    return taskCount.addAndGet(-count) > 0;
  }

  private void runOrTerminate(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      terminate(e);
    }
  }

  private void emit() {
    messages.admit(outstanding != null);
    requests.admit(outstanding != null);
    if (outstanding != null) {
      return;
    }
    if (node.hasReady()) {
      if (subscriber == null || subscriber.requestedFromDownstream() == 0) {
        return;
      }
      Ready ready = node.ready();
      outstanding = ready;
      subscriber.next(ready);
    }
    ticksSinceReady = 0;
    messages.reset();
    requests.reset();
    if (!messages.isEmpty() || !requests.isEmpty()) {
      wakeUp();
    }
  }

  private void start(FluxSink<Ready> sink) {
    subscriber = sink;
    if (terminated) {
      signalTermination();
    } else {
      resources.add(
          scheduler.schedulePeriodically(
              () -> execute(this::tick), tickNanos, tickNanos, NANOSECONDS));
    }
  }

  // The messages of unlimited ticks would pile up while the loop stands still. Within this limit, a
  // leader has noticed that it has lost its quorum.
  private void tick() {
    if (!terminated && ticksSinceReady++ < 3L * config.electionTicks()) {
      node.tick();
    }
  }

  private void terminate(@Nullable Throwable cause) {
    if (cause != null) {
      outstanding = null;
    }
    if (!terminated) {
      terminated = true;
      failure = cause;
      resources.dispose();
      signalTermination();
    }
    callers.forEach(caller -> caller.error(new DriverStoppedException(failure)));
    callers.clear();
  }

  private void signalTermination() {
    if (subscriber != null && failure != null) {
      subscriber.error(failure);
    } else if (subscriber != null) {
      subscriber.complete();
    }
    subscriber = null;
  }

  /** A builder of {@link RaftDriver}. */
  public static final class Builder {

    private final RaftConfig config;
    private Duration tickInterval = Duration.ofMillis(100);
    private @Nullable Scheduler scheduler;
    private List<ConfChange> initialMembers = List.of();

    private Builder(RaftConfig config) {
      this.config = config;
    }

    /**
     * Sets the duration of a tick, the unit of the timeouts in {@link RaftConfig}. Default: 100 ms.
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
     * Sets the scheduler of the algorithm and its ticks. It must support periodic tasks, and may
     * have any number of threads. Dispose of it only after the driver has terminated. Default:
     * {@link Schedulers#parallel()}.
     */
    public Builder scheduler(Scheduler scheduler) {
      this.scheduler = requireNonNull(scheduler, "scheduler");
      return this;
    }

    /**
     * Founds a cluster with these voters (etcd: {@code StartNode}). Each of them must pass the same
     * ids at its first start. A member that restarts or joins later must not call this.
     *
     * @throws IllegalArgumentException if this member is not among them, or if an id is 0
     */
    public Builder bootstrap(Collection<MemberId> voters) {
      MemberId own = MemberId.of(config.id());
      if (!requireNonNull(voters, "voters").contains(own) || voters.contains(MemberId.of(0))) {
        throw new IllegalArgumentException(
            "voters: %s (expected: ids other than 0, including %s)".formatted(voters, own));
      }
      ConfChange.Builder add = ConfChange.newBuilder().setType(ConfChangeType.ConfChangeAddNode);
      // The order of a set differs between JVMs, but the first entries must be the same everywhere.
      initialMembers =
          voters.stream().sorted().distinct().map(id -> add.setNodeId(id.value()).build()).toList();
      return this;
    }

    /**
     * Creates the driver from the state in its storage.
     *
     * @throws IllegalStateException if the storage is inconsistent, or if it is not empty although
     *     {@link #bootstrap} was called
     */
    public RaftDriver build() {
      return new RaftDriver(this);
    }
  }
}
