// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.internal.Outlined;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.concurrent.Broadcast;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.ReplicaEndpoint;
import io.raftwire.raft.node.internal.proposal.Proposal;
import io.raftwire.raft.node.internal.proposal.Proposer;
import io.raftwire.raft.node.internal.proto.ClusterView;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.read.ReadBatcher;
import io.raftwire.raft.node.internal.runtime.HostedGroup;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.RaftWorker;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.internal.runtime.Ticker;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.LogAccess;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The entrance to a {@link Replica}: passes ticks, received messages and requests to it on the Raft
 * thread, and publishes its status. Methods may be called from any thread.
 */
public final class Mailbox
    implements ReplicaEndpoint.Receiver, Proposer, LogAccess, HostedGroup, Ticker.Target {

  /** What a request does on the Raft thread. */
  private interface Action<T> {
    void run(Replica replica, Request<T> request);
  }

  /** What runs for some requests once the replica has started. */
  private record Held(List<Request<?>> requests, Consumer<Replica> action) {
    boolean isDone() {
      return requests.stream().allMatch(Request::isDone);
    }
  }

  // A subscriber misses a status only if more than these are waiting for the results thread.
  private static final int QUEUED_STATUSES = 32;

  private final NodeContext node;
  private final RaftWorker worker;
  private final RunningGroups groups;
  private final Consumer<Throwable> onFailure;
  private final LongSupplier appliedPosition;
  private final RaftWorker.GroupExecutor executor;
  private final Requests requests;
  private final ReadBatcher reads;

  private final Broadcast<NodeStatus> statuses = new Broadcast<>();
  private volatile NodeStatus status;
  // Whether the status has expired. Written under the lock, which also orders the emissions.
  private volatile boolean stalled;
  private volatile @Nullable Replica replica;
  private volatile @Nullable Termination termination;
  // The requests that wait for the replica; null unless it is waiting for its admission.
  private volatile @Nullable List<Held> held;
  // Releases the replica's part of the host. It is a separate field because a failure clears the
  // replica.
  private Runnable leaveHost = () -> {};

  public Mailbox(
      NodeContext node,
      RaftWorker worker,
      RunningGroups groups,
      MemoryBudget requestBytes,
      Executor results,
      LongSupplier appliedPosition,
      Consumer<Throwable> onFailure) {
    this.worker = worker;
    this.groups = groups;
    this.node = node;
    this.appliedPosition = appliedPosition;
    this.onFailure = onFailure;
    this.executor = worker.new GroupExecutor(this::afterBurst, this::failed);

    this.requests = new Requests(node, requestBytes, results);
    this.reads = new ReadBatcher(executor, worker::schedule, this::startReads);
    this.status =
        new NodeStatus(
            RaftRole.FOLLOWER,
            Optional.empty(),
            0,
            0,
            0,
            NodeStatus.Condition.NO_LEADER,
            false,
            Members.NONE,
            StateComparison.NONE);
    statuses.emit(status);
  }

  /**
   * Lets requests wait for the replica, as they would for a leader. Called before {@link #start}.
   */
  public void holdRequests() {
    held = new ArrayList<>();
    // The memory budget is divided by the number of groups.
    groups.add(node.group(), this);
  }

  /** Creates the replica and starts its timer. */
  public Mono<Void> start(ReplicaParts parts) {
    return Mono.<Void>fromRunnable(
            () -> {
              Replica created =
                  new Replica(
                      node,
                      worker.ticker,
                      groups,
                      parts,
                      task -> execute(running -> task.run()),
                      this::publish,
                      requests,
                      this);
              replica = created;
              leaveHost = created::leaveHost;
              worker.ticker.add(this);
              groups.add(node.group(), this);
              execute(this::releaseRequests);
            })
        .subscribeOn(node.scheduler(Environment.Pool.RAFT));
  }

  private void releaseRequests(Replica running) {
    List<Held> waiting = held;
    held = null;
    if (waiting != null) {
      waiting.stream().filter(one -> !one.isDone()).forEach(one -> one.action().accept(running));
    }
  }

  @Override
  public void tick() {
    executor.attempt(
        () -> {
          Replica running = replica;
          if (running == null || !running.skipTick()) {
            executor.runNow(this::runTick);
          }
        });
  }

  private void runTick() {
    Replica running = replica;
    if (running != null) {
      running.tick();
    } else if (held != null) {
      requests.expire(false, 0);
      held.removeIf(Held::isDone);
      if (held.isEmpty()) {
        worker.ticker.remove(this);
      }
    }
  }

  @Override
  public void check(boolean sweep) {
    executor.runNow(() -> ifRunning(running -> running.checkSleep(sweep)));
  }

  /** Wakes the group and runs a task, unless the replica is not running. */
  private void execute(Consumer<Replica> task) {
    executor.execute(
        () -> {
          ifRunning(Replica::wake);
          ifRunning(task);
        });
  }

  /** Like {@link #execute}, for a task that leaves nothing pending and so lets the group sleep. */
  private void inspect(Consumer<Replica> task) {
    executor.execute(() -> ifRunning(task));
  }

  private void ifRunning(Consumer<Replica> task) {
    Replica running = replica;
    if (running != null) {
      task.accept(running);
    }
  }

  /** Returns a caller's request, with the request timeout and subject to the memory budget. */
  private <T> Mono<T> request(int commandBytes, Action<T> action) {
    return Mono.create(
        sink -> submit(admit(Request.Receiver.of(sink), commandBytes), true, action));
  }

  /** Like {@link #request}, for one without effects, which is forgotten when it is cancelled. */
  private <T> Mono<T> query(Action<T> action) {
    return query(false, () -> null, request -> submit(request, true, action));
  }

  private <T> Mono<T> query(
      boolean direct, Supplier<? extends @Nullable T> query, Consumer<Request<T>> submit) {
    return Mono.create(
        sink -> {
          Request<T> request = admit(new Request.SinkReceiver<>(sink, direct), 0);
          if (request != null) {
            sink.onCancel(request.withQuery(query)::abandon);
            submit.accept(request);
          }
        });
  }

  /** Returns a caller's request that has no timeout, and is forgotten when it is cancelled. */
  private <T> Mono<T> untimedRequest(Action<T> action) {
    return cancellable(true, action);
  }

  /** Returns a request of the node itself, which signals on the Raft thread. */
  private <T> Mono<T> internalRequest(Action<T> action) {
    return cancellable(false, action);
  }

  private <T> Mono<T> cancellable(boolean forCaller, Action<T> action) {
    return Mono.create(
        sink -> {
          Request<T> request =
              forCaller ? requests.unbounded(Request.Receiver.of(sink)) : requests.internal(sink);
          sink.onCancel(request::abandon);
          submit(request, !forCaller, action);
        });
  }

  /** Returns a request, or null after failing the receiver. */
  private <T> @Nullable Request<T> admit(Request.Receiver<T> receiver, int commandBytes) {
    // The request would not even time out, because that happens on the Raft thread.
    if (worker.isStalled() && termination == null) {
      requests.refuse(receiver, stallError());
      return null;
    }
    return requests.admit(receiver, commandBytes);
  }

  private RequestException stallError() {
    String message = "the Raft thread of " + node + " is stalled; use another member";
    return new RequestException(RequestException.Reason.NO_LEADER, false, message, null);
  }

  private <T> void submit(@Nullable Request<T> request, boolean withTimeout, Action<T> action) {
    if (request != null) {
      executor.execute(
          () -> start(List.of(request), withTimeout, running -> action.run(running, request)));
    }
  }

  private void start(List<Request<?>> batch, boolean withTimeout, Consumer<Replica> action) {
    Replica running = replica;
    List<Held> waiting = held;
    if (waiting != null) {
      requests.track(batch, withTimeout);
      waiting.add(new Held(batch, action));
      worker.ticker.add(this);
    } else if (running == null) {
      batch.forEach(request -> request.fail(notRunning()));
    } else {
      requests.track(batch, withTimeout);
      running.wake();
      action.accept(running);
    }
  }

  /** Returns the error of a request to a replica that is not running. */
  public RequestException notRunning() {
    Termination why = termination;
    return why != null
        ? why.toException(false)
        : new RequestException(
            RequestException.Reason.NOT_RUNNING,
            false,
            "the node is not started (expected: that start() has completed)",
            null);
  }

  /** Returns whether requests are accepted, although they may have to wait for the replica. */
  public boolean isOpen() {
    return held != null || replica != null;
  }

  public boolean isRunning() {
    return replica != null;
  }

  // ---- operations

  /**
   * Starts an attempt of a proposal, whose previous attempt must have ended. The receiver passes a
   * failure through {@link Proposal#explain}.
   */
  @Override
  public void propose(Proposal proposal, ByteString command, Request.Receiver<Object> receiver) {
    if (proposal.isResolved()) {
      proposal.attach(requests.unbounded(receiver));
    } else {
      submit(
          admit(receiver, command.size()),
          true,
          (running, request) -> running.gate.propose(request, proposal, command));
    }
  }

  public Mono<Long> propose(ConfChange change) {
    return this.<Object>request(
            change.getSerializedSize(), (running, request) -> running.gate.propose(request, change))
        .cast(Long.class);
  }

  /** Runs a query, given whether its result is {@linkplain Request.Receiver#isDirect direct}. */
  public <T> Mono<T> read(
      ReadConsistency consistency, boolean direct, Supplier<? extends @Nullable T> query) {
    return query(direct, query, request -> reads.add(request, consistency));
  }

  private void startReads(List<Request<?>> batch, ReadConsistency consistency) {
    start(batch, true, running -> running.barrier.read(batch, consistency));
  }

  public Mono<Long> readIndex() {
    return query((running, request) -> running.barrier.readIndex(request));
  }

  public Mono<Void> awaitApplied(long index) {
    return query((running, request) -> running.barrier.awaitApplied(request, index));
  }

  /** Waits for a configuration change to be applied, and signals on the Raft thread. */
  public Mono<Void> awaitChange(long index) {
    return internalRequest((running, request) -> running.barrier.awaitApplied(request, index));
  }

  /** Takes the leader's next step of a membership operation, and signals on the Raft thread. */
  public Mono<ControlResponse> operate(Operation operation) {
    return internalRequest((running, request) -> running.barrier.operate(request, operation));
  }

  /** Returns this member's view on the Raft thread, without waking the group. */
  public Mono<ClusterView> view() {
    return Mono.create(
        sink ->
            executor.execute(
                () -> {
                  Replica running = replica;
                  if (running != null) {
                    sink.success(running.view.view());
                  } else if (held != null) {
                    sink.success(ClusterView.getDefaultInstance());
                  } else {
                    sink.error(notRunning());
                  }
                }));
  }

  public Mono<OutcomeRecord> findResult(OutcomeRecord wanted) {
    return query(
        (running, request) ->
            running.applier.findResult(request, wanted.getRequestId(), wanted.getCommandDigest()));
  }

  /**
   * Charges a command to the memory budget while some work retains it. Empty if it does not fit.
   */
  public <T> Mono<T> retaining(ByteString command, Mono<T> work) {
    return Mono.defer(
        () -> {
          Request<T> charge = admit((result, refusal) -> {}, command.size());
          return charge == null ? Mono.empty() : work.doFinally(signal -> charge.abandon());
        });
  }

  public Mono<Void> transferLeadership(MemberId to) {
    return request(0, (running, request) -> running.barrier.transferLeadership(request, to));
  }

  @Override
  public Mono<List<Entry>> read(long from, long maxBytes) {
    return this.<List<Entry>>untimedRequest(
            (running, request) ->
                running.logReads.add(
                    request, from > 1 ? from : running.applier.firstIndex(), maxBytes))
        .onErrorComplete(RequestException.class);
  }

  @Override
  public Mono<SnapshotInfo> snapshotCovering(long index) {
    // Writing may take any time, but the wait for the admission must time out.
    return Mono.defer(() -> held != null ? awaitApplied(0) : Mono.<Void>empty())
        .then(untimedRequest((running, request) -> running.snapshots.request(request, index)));
  }

  /** Lets the replica delete a result of {@link #snapshotCovering} if that only copies a store. */
  public void releaseSnapshot(long index) {
    execute(running -> running.snapshots.unused(index));
  }

  @Override
  public Mono<Map<MemberId, PeerProgress>> progress() {
    return query((running, request) -> running.view.progress(request));
  }

  @Override
  public void offerLeadership(MemberId to) {
    execute(running -> running.leadership.offer(to));
  }

  @Override
  public void shrinkLog() {
    execute(running -> running.snapshots.shrink());
  }

  @Override
  public void measureStore() {
    ifDurable(running -> running.snapshots.measureStore());
  }

  @Override
  public void deleteReusable() {
    ifDurable(running -> running.snapshots.deleteReusable(true));
  }

  private void ifDurable(Consumer<Replica> task) {
    if (get(running -> running.applier.isDurable(), false)) {
      inspect(task);
    }
  }

  /** Calls back once another member leads, or none can. */
  public void resign(Runnable onDone) {
    execute(running -> running.leadership.resign(onDone));
  }

  /** Prepares a clean shutdown, and calls back at least once. */
  public void drain(Runnable onDone) {
    execute(running -> running.commits.drain(onDone));
  }

  /**
   * Returns whether the state machine is held up, so that a received snapshot would only take
   * space.
   */
  public boolean refusesSnapshots() {
    return get(Replica::refusesSnapshots, false);
  }

  @Override
  public long timeMillis() {
    return get(running -> running.applier.time().extrapolatedMillis(), 0L);
  }

  /** Returns the last index of the log, or null unless the replica is running. */
  public @Nullable Long lastIndex() {
    Replica running = replica;
    return running == null ? null : running.storage.lastIndex();
  }

  /** Returns the leader's URLs, or null if they are unknown. Only on the Raft thread. */
  public @Nullable PeerUrls leaderUrls() {
    Replica running = replica;
    return running == null ? null : running.links.leaderUrls();
  }

  /** Returns the members that should send messages but do not. Only on the Raft thread. */
  public List<Member> silentMembers() {
    return get(running -> running.links.silentMembers(), List.of());
  }

  /** Returns the peers, unless the replica is not running. Use them only on the Raft thread. */
  public Optional<Peers> peers() {
    return Optional.ofNullable(replica).map(running -> running.peers);
  }

  private <T> T get(Function<Replica, T> value, T otherwise) {
    Replica running = replica;
    return running == null ? otherwise : value.apply(running);
  }

  /** Reports where a member of this cluster is; see {@code Peers.found}. */
  public void peerFound(MemberId id, PeerUrls urls, boolean mayAdd) {
    inspect(running -> running.links.peerFound(id, urls, mayAdd));
  }

  // The replica's state is undefined after an exception.
  private void failed(Throwable cause) {
    replica = null;
    held = null;
    termination = new Termination(cause, false);
    onFailure.accept(cause);
  }

  /** Stops the replica and fails the pending requests. */
  public Mono<Void> close(Termination why) {
    return Mono.<Void>fromRunnable(
            () -> {
              Replica running = replica;
              termination = why;
              replica = null;
              held = null;
              worker.ticker.remove(this);
              groups.remove(node.group(), this);
              leaveHost.run();
              leaveHost = () -> {};
              if (running != null && why.clean()) {
                running.close();
              }
              requests.failAll(why);
              publish(withoutLeader(status(), NodeStatus.Condition.NO_LEADER));
              publishStall();
              node.recorder().stopped();
            })
        .doOnTerminate(this::closeStatuses)
        .subscribeOn(node.scheduler(Environment.Pool.RAFT));
  }

  // ---- status

  private void afterBurst() {
    Replica running = replica;
    if (running != null) {
      running.afterBurst();

      Outlined.call(Mailbox::publish, this, running.view.status());
    }
  }

  private void publish(NodeStatus now) {
    NodeStatus before = status;
    status = now;
    if (now.isLeader() != before.isLeader()) {
      groups.setLeading(node.group(), this, now.isLeader());
      // A follower's measurement may be old, and the repair after a leader's death would use it.
      if (now.isLeader()) {
        measureStore();
      }
    }
    if (now.role() != before.role()
        || now.term() != before.term()
        || now.condition() != before.condition()
        || now.readyToLead() != before.readyToLead()
        || now.comparison().needsOperator() != before.comparison().needsOperator()
        || !now.leader().equals(before.leader())
        || !Objects.equals(now.members(), before.members())) {
      emitStatus();
    }
    node.recorder().status(unlessExpired(now));
  }

  private synchronized void emitStatus() {
    statuses.emit(unlessExpired(status));
  }

  private synchronized void closeStatuses() {
    statuses.close();
  }

  @Override
  public synchronized void publishStall() {
    if (stalled == (worker.isStalled() && termination == null)) {
      return;
    }
    stalled = !stalled;
    emitStatus();
    if (stalled) {
      node.scheduler(Environment.Pool.RESULTS)
          .schedule(() -> ifRunning(running -> running.applier.watches().fail(stallError())));
    }
  }

  @Override
  public void recordStall() {
    if (stalled) {
      node.recorder().status(unlessExpired(status));
    }
    // A quiescent group would otherwise record its next status much later.
    inspect(running -> {});
  }

  @Override
  public void wake() {
    if (!worker.isStalled()) {
      execute(running -> {});
    }
  }

  private NodeStatus unlessExpired(NodeStatus last) {
    return stalled ? withoutLeader(last, NodeStatus.Condition.STALLED) : last;
  }

  private static NodeStatus withoutLeader(NodeStatus last, NodeStatus.Condition why) {
    return new NodeStatus(
        RaftRole.FOLLOWER,
        Optional.empty(),
        last.term(),
        last.commitIndex(),
        last.appliedIndex(),
        why,
        false,
        last.members(),
        last.comparison());
  }

  @Override
  public NodeStatus status() {
    // A result reaches its caller before the Raft thread learns that it was applied.
    long position = appliedPosition.getAsLong();
    NodeStatus last = unlessExpired(status);
    long applied = Math.max(position / Positions.PER_ENTRY, last.appliedIndex());
    long committed = Math.max(Positions.entryIndex(position), last.commitIndex());
    return applied == last.appliedIndex() && committed == last.commitIndex()
        ? last
        : new NodeStatus(
            last.role(),
            last.leader(),
            last.term(),
            committed,
            applied,
            last.condition(),
            last.readyToLead(),
            last.members(),
            last.comparison());
  }

  public Flux<NodeStatus> statuses() {
    return statuses
        .flux()
        .onBackpressureLatest()
        .publishOn(node.scheduler(Environment.Pool.RESULTS), QUEUED_STATUSES)
        .onBackpressureLatest();
  }

  // ---- the transport's callbacks

  @Override
  public void receive(Message message) {
    executor.runNow(() -> step(message));
  }

  @Override
  public Mono<Void> process(Message message) {
    return Mono.create(
        sink ->
            executor.execute(
                () -> {
                  MemberId from = MemberId.of(message.getFrom());
                  if (!isIdRemoved(from)) {
                    sink.success();
                    step(message);
                  } else if (ReplicaEndpoint.mayBeForwarded(message)) {
                    // An error would stop the sender, which may only have forwarded the message.
                    sink.success();
                  } else {
                    sink.error(new MemberRemovedException(from));
                  }
                }));
  }

  // A proposal check that overtook the proposals would have them sent again.
  @Override
  public boolean holdsProposals() {
    return false;
  }

  private void step(Message message) {
    Replica running = replica;
    if (running != null) {
      running.inbound.step(message);
    }
  }

  @Override
  public boolean isIdRemoved(MemberId id) {
    Replica running = replica;
    return running != null && running.peers.isBanned(id);
  }

  @Override
  public void reportUnreachable(MemberId host) {
    inspect(running -> running.links.reportUnreachable(host));
  }

  // This runs on the Raft thread, which emitted the message.
  @Override
  public void reportDropped(Message message, SendOutcome reason) {
    ifRunning(running -> running.links.dropped(message));
  }

  @Override
  public void reportSnapshot(MemberId id, SnapshotStatus result) {
    execute(running -> running.snapshots.sent(id.value(), result == SnapshotStatus.FINISH));
  }

  @Override
  public void reportError(Throwable cause) {
    onFailure.accept(cause);
  }
}
