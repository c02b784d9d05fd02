// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static io.raftwire.raftpb.MessageType.MsgApp;
import static io.raftwire.raftpb.MessageType.MsgAppResp;
import static io.raftwire.raftpb.MessageType.MsgHeartbeatResp;
import static io.raftwire.raftpb.MessageType.MsgSnap;
import static io.raftwire.raftpb.MessageType.MsgVote;

import io.raftwire.MemberId;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.EntryId;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.DriverStatus;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.driver.UpgradeRequiredException;
import io.raftwire.raft.internal.rules.BackgroundReader;
import io.raftwire.raft.internal.rules.DeferredMessages;
import io.raftwire.raft.internal.rules.LogCheck;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Distributes the work of a {@link RawNode} to the stages, in the order that Raft's safety needs.
 * Only the driver's tasks use this class.
 */
final class DriverLoop {

  /** What the loop needs of the driver's lifecycle. */
  interface Output {
    /** Returns the queue that the application has chosen. */
    EntryQueue entries();

    /** Returns what reads evicted entries on other threads. */
    BackgroundReader reader();

    /** Runs a function as a task, for another thread. It is empty after the termination. */
    Mono<Long> compute(LongSupplier function);

    /** Runs a task after some nanoseconds, unless the driver has terminated. */
    void schedule(Runnable task, long nanos);

    /** Deletes the file of a received snapshot, if it has one. */
    void discard(Snapshot snapshot);

    /** Announces the members, once a restart would arrive at them too. */
    void publish(ClusterMembers members);
  }

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  // The limit of the entries that are appended but not applied.
  private static final long MAX_BACKLOG_BYTES = 16 << 20;

  final RawNode node;
  final ProposalQueue proposals;
  final PendingReads reads = new PendingReads();
  final PendingQueries queries = new PendingQueries();
  final DriverLeadership leadership;

  private final RaftConfig config;
  private final long catchUpEntries;
  private final Stages stages;
  private final StorageReads storageReads;
  private final BoundTransport transport;
  private final Executor tasks;
  private final Output output;
  private final SaveQueue writes = new SaveQueue();
  private final ApplyQueue commits;
  private final Followers followers;
  private final FoundingId foundingId = new FoundingId();
  private final LogSize logSize = new LogSize();
  private final Restores restores;
  private final Readiness readiness;
  private final EmptyStart emptyStart;
  private final UnsureVotes unsureVotes;
  private final DeferredMessages deferred;
  private final long storedCommit;

  private ClusterMembers members = ClusterMembers.EMPTY;
  private HardState state;
  // The last committed entry that this class has seen.
  private long dispatched;
  private boolean halted;

  /** Creates the algorithm from a storage that is open. */
  DriverLoop(
      DriverSettings settings,
      RaftConfig config,
      Stages stages,
      BoundTransport transport,
      Executor tasks,
      Output output) {
    this.node = new RawNode(config);
    this.catchUpEntries = settings.catchUpEntries();
    this.transport = transport;
    this.config = config;
    this.stages = stages;
    this.tasks = tasks;
    this.output = output;
    state = config.storage().hardState();
    storageReads = new StorageReads(node, config, settings.storage(), output.reader());
    storedCommit = state.getCommit();
    node.deferAutoLeave();
    node.enterTermOfLog();
    node.setFirstLeadersEntry(FoundingId.newEntry());
    emptyStart = new EmptyStart(node, config, state);
    unsureVotes = new UnsureVotes(node, id());
    followers = new Followers(node, config, logSize);
    leadership = new DriverLeadership(node, config, followers, emptyStart);
    proposals =
        new ProposalQueue(
            node, config, transport, output::entries, to -> send(emptyStart.termRequest(to)));
    commits = new ApplyQueue(node, config.electionTicks(), settings, stages, this::checkpoint);
    restores = new Restores(commits::passed, output::discard);
    readiness = new Readiness(config, reads);
    deferred =
        new DeferredMessages(
            node, config.thrifty() ? leadership::isLeader : () -> false, output::schedule);
  }

  // A member that has voted has an empty log, but must not go back to the first term.
  boolean isBlank() {
    return node.status().term() == 0 && node.lastIndex() == 0;
  }

  // From any thread.
  private Checkpoint checkpoint(EntryId last, ClusterMembers at) {
    SnapshotMetadata metadata = at.toSnapshot(last.index(), last.term());
    return new Checkpoint(
        metadata.toBuilder().setFoundingId(foundingId.value()).build(),
        bytes -> output.compute(() -> followers.compactable(last.index(), catchUpEntries, bytes)));
  }

  /** Starts the replay with the storage's snapshot. */
  void replay(Snapshot stored) {
    restores.start(stored);
    foundingId.restored(stored.getMetadata());
    dispatched = stored.getMetadata().getIndex();
    members = members.restore(stored.getMetadata());
    commits.add(stored, members);
    output.publish(members);
  }

  /**
   * Processes a message from another member, other than a proposal.
   *
   * @return false if the message is invalid
   * @throws IllegalStateException if the message proves that this member's log is wrong
   */
  boolean step(Message message) {
    if (!foundingId.admits(message, node.leader(), members, dispatched < storedCommit)) {
      return true;
    }
    readiness.received(message);
    proposals.received(message);
    MessageType type = message.getType();
    if (type == MsgSnap && !Restores.isValid(message.getSnapshot(), members)) {
      return false;
    }
    // Heartbeats share the inbound flux, so an append cannot wait there. The leader sends it again.
    if (restores.holdBack(message, state) || (type == MsgApp && isOverloaded())) {
      return true;
    }
    if (UnsureVotes.isVoteResponse(message)) {
      leadership.elections.voteReceived(message);
    }
    StepResult result = node.step(emptyStart.distrust(message));
    String fault =
        emptyStart.contradicts(message)
            ? "the log has lost acknowledged entries (it contradicts the leader at index %s)"
                .formatted(message.getIndex())
            : LogCheck.findFault(node, state.getTerm(), state.getCommit(), message, result);
    if (fault != null) {
      throw new IllegalStateException(
          fault
              + ". This member's storage was emptied, is an old copy, or belongs to another cluster. Remove the member, and add one with a new id and an empty storage");
    }
    if (result == StepResult.OK) {
      processed(message);
    }
    return result != StepResult.INVALID_MESSAGE;
  }

  private void processed(Message message) {
    emptyStart.processed(message);
    if (!emptyStart.mayLead()) {
      node.setMayLead(false); // The next message of this burst may be a transfer.
    }
    if (message.getType() == MsgAppResp) {
      deferred.progressed();
    }
    if (message.getType() == MsgAppResp || message.getType() == MsgHeartbeatResp) {
      followers.responded(message);
    } else if (UnsureVotes.isVoteResponse(message)) {
      unsureVotes.count(message);
    }
  }

  // With idle stages, the backlog is not committed yet, and only a further append can change that.
  private boolean isOverloaded() {
    return stages.save.hangs()
        || (isFull() && (stages.save.isBusy() || !commits.isEmpty() || stages.apply.isBusy()));
  }

  private boolean isFull() {
    return backlogBytes() >= MAX_BACKLOG_BYTES;
  }

  long backlogBytes() {
    return logSize.bytesAfter(commits.passed());
  }

  void tick() {
    followers.tick(members);
    commits.tick();
    reads.retry();
    queries.tick();
    storageReads.tick();
    proposals.tick();
    output.entries().tick(condition() == Condition.READY);
    if (!leadership.isLeader()) {
      output.entries().resend(node, state.getTerm());
    }
    logSize.trim(config.storage().firstIndex() - 1, commits.passed());
    leadership.tick(canServe(), state.getCommit());
    emptyStart.tick(state, dispatched, leadership.hasLeader());
  }

  void forceVoting() {
    log.info("{}: completes quorums from now on, by force", id());
    saveRecovery(emptyStart.force());
  }

  private void saveRecovery(Runnable onSaved) {
    writes.set(emptyStart.saving(state));
    writes.sync(onSaved);
  }

  private boolean canServe() {
    return stages.findHang(storageReads) == null && !restores.isRestoring();
  }

  /** Passes on the work of one burst of tasks. */
  void flush() {
    restores.release(node);
    dispatchAll();
    leadership.update(canServe());
    // The algorithm would discard the response of a leader that it does not know as a member yet.
    if (members.contains(leadership.leader())) {
      reads.send(node);
    }
    do {
      dispatchAll();
    } while (admitProposals());
    UpgradeRequiredException cause = stages.halted();
    if (cause != null) {
      refuseRequests(cause);
    }
    // Applications take a completed read for the sign that a new member can stand in for another.
    if (emptyStart.isUnsure()) {
      recover();
    } else {
      reads.complete(commits.applied());
    }
    if (stages.save.isReady() && !writes.isEmpty()) {
      if (writes.mustSync()) {
        stages.save.start(writes.take());
      } else {
        tasks.execute(writes.takeActions());
      }
    }
    if (stages.apply.isReady() && queries.takeTurn(!commits.isEmpty())) {
      stages.apply.runBetweenCalls(queries::run);
    } else if (stages.apply.isReady() && !commits.isEmpty()) {
      stages.apply.start(commits.take(output.entries()));
    }
  }

  // The log, the votes and even the leadership go on, so the members that can apply still serve.
  private void refuseRequests(UpgradeRequiredException cause) {
    String reason =
        "this member has stopped applying after index %s, until it is restarted with a release that reads what follows: %s"
            .formatted(commits.applied(), cause.getMessage());
    if (!halted) {
      halted = true;
      log.error("{}: {}", id(), reason, cause);
      output.entries().halt(cause);
    }
    // Reactor adds to each error that it signals, so no instance may serve for long.
    UpgradeRequiredException refusal = new UpgradeRequiredException(reason, cause);
    reads.fail(refusal);
    queries.fail(refusal);
  }

  private void recover() {
    emptyStart.askWitnesses(members).forEach(this::send);
    if (emptyStart.hasCaughtUp(state, dispatched, reads.isAnyApplied(commits.applied()))) {
      log.info("{}: has caught up, and completes quorums from now on", id());
      saveRecovery(emptyStart.finish());
    }
  }

  private boolean admitProposals() {
    // A member that has yet to learn the members would check a change against the wrong ones. An
    // entry after a pending change could be committed by voters that the Witnesses do not meet.
    return members.contains(leadership.leader())
        && !node.isConfChangePending()
        && !foundingId.isOpen()
        && (leaveJoint() || (!isFull() && admitEntries()));
  }

  private boolean admitEntries() {
    // Each kind gets its turn, so that none starves.
    boolean forwarded = proposals.admitForwarded();
    boolean own = output.entries().admit(node, state, commits.maxCommandsInEntry());
    return proposals.admitChange(members, this::mayChangeMembers) || forwarded || own;
  }

  private boolean leaveJoint() {
    return members.isLeavingJoint()
        && leadership.isLeader()
        && mayChangeMembers()
        && !node.proposeConfChange(ConfChangeV2.getDefaultInstance()).isDropped();
  }

  // While a change is pending, unsure votes do not count, so no election may need them.
  private boolean mayChangeMembers() {
    return !leadership.isLeader() || followers.haveSureQuorum();
  }

  void reportUnreachable(long member) {
    followers.unreachable(member);
    node.reportUnreachable(member);
    if (member == leadership.leader() || !leadership.hasLeader()) {
      output.entries().connectionLost();
    }
  }

  void reportDropped(Message message) {
    node.reportUnreachable(message.getTo());
    if (message.getType() == MessageType.MsgProp) {
      message.getEntriesList().stream()
          .filter(entry -> entry.getType() == EntryType.EntryNormal)
          .forEach(output.entries()::dropped);
    }
  }

  private void dispatchAll() {
    while (node.hasReady()) {
      dispatch(node.ready());
    }
    storageReads.flushed();
  }

  private void dispatch(Ready ready) {
    ClusterMembers before = members;
    state = ready.hardState() == null ? state : ready.hardState();
    if (ready.hardState() != null) {
      writes.set(emptyStart.saving(state));
    }
    List<Message> afterSave = new ArrayList<>(0);
    for (Message message : ready.messages()) {
      // A candidate that forgot its term in a crash could win that term twice. The first leader
      // would hold a second founding election if it forgot its first entry.
      if (message.getType() == MsgVote || (message.getType() == MsgApp && foundingId.isOpen())) {
        afterSave.add(message);
      } else {
        send(message);
      }
    }
    Ready.Append append = ready.append();
    if (append != null) {
      afterSave.addAll(append.responses());
      Runnable onVoteSaved = leadership.elections.writing(append.hardState());
      writes.add(
          ready,
          () -> {
            onVoteSaved.run();
            afterSave.forEach(this::send);
            node.appended(append);
          });
    } else if (!afterSave.isEmpty()) {
      writes.add(ready, () -> afterSave.forEach(this::send));
    }
    if (ready.snapshot() != null) {
      install(ready.snapshot());
    }
    if (!ready.entries().isEmpty()) {
      logSize.append(ready.entries());
    }
    for (Entry entry : ready.committedEntries()) {
      foundingId.committed(entry);
      dispatched = entry.getIndex();
      if (entry.getType() != EntryType.EntryNormal) {
        changeMembers(entry);
      }
      commits.add(entry, members);
    }
    if (!ready.committedEntries().isEmpty()) {
      deferred.progressed();
    }
    ClusterMembers after = members;
    if (!after.equals(before)) {
      followers.membersChanged();
      // A removed member stops when this one refuses it. If a crash then lost the commit index,
      // this one could wait for that member's vote for ever.
      writes.sync(() -> output.publish(after));
    }
    ready.readStates().forEach(reads::confirm);
    if (ready.softState() != null) {
      leadership.changeRole(ready.softState(), state.getTerm());
      reads.retry();
    }
  }

  private void send(Message original) {
    Message message = foundingId.stamp(emptyStart.restrict(original, state));
    long to = message.getTo();
    if (to == config.id()) {
      node.stepLocal(message);
    } else if (message.getType() == MsgHeartbeatResp) {
      stages.messages.send(Followers.withReceiveProgress(message, transport.receiveProgress(to)));
    } else if (message.getType() != MsgSnap) {
      stages.messages.send(message);
    } else if (!followers.trySnapshot(message)) {
      node.reportSnapshot(to, false);
    } else if (!stages.messages.send(message)) {
      reportSnapshot(to, false);
    }
  }

  void reportSnapshot(long to, boolean received) {
    followers.snapshotEnded(to);
    node.reportSnapshot(to, received);
  }

  private void install(Snapshot snapshot) {
    long index = snapshot.getMetadata().getIndex();
    restores.start(snapshot);
    foundingId.restored(snapshot.getMetadata());
    dispatched = index;
    logSize.truncate(index);
    ClusterMembers restored = members.restore(snapshot.getMetadata());
    members = restored;
    writes.sync(
        () -> {
          log.info("{}: received the leader's snapshot at index {}", id(), index);
          commits.add(snapshot, restored);
        });
  }

  private void changeMembers(Entry entry) {
    try {
      ConfChangeV2 change = ConfChanges.decode(entry);
      members = members.apply(change);
      node.applyConfChange(change);
    } catch (IllegalArgumentException e) {
      // A failure would stop every member at this entry, and again after each restart.
      log.warn("{}: skipped the invalid entry {}: {}", id(), entry.getIndex(), e.getMessage());
    }
  }

  private MemberId id() {
    return MemberId.of(config.id());
  }

  RaftStatus status() {
    return commits.status();
  }

  /** Returns the status for a recorder, and starts the next period of its senders. */
  DriverStatus report(Duration lifetime) {
    Set<MemberId> senders = readiness.tick(leadership.leader(), state.getCommit());
    RaftStatus status = status();
    return new DriverStatus(
        status, condition(), lifetime, backlogBytes(), followers.lags(status), senders);
  }

  private Condition condition() {
    if (halted) {
      return Condition.UPGRADE_REQUIRED;
    }
    Condition hang = stages.findHang(storageReads);
    boolean current =
        !restores.isRestoring()
            && !emptyStart.isUnsure()
            && commits.appliedTerm() == state.getTerm();
    return hang != null
        ? hang
        : readiness.condition(leadership.leader(), current, commits.applied());
  }

  /** Fails the requests that wait. */
  void fail(Throwable cause) {
    proposals.fail(cause);
    reads.fail(cause);
    queries.fail(cause);
    leadership.fail(cause);
  }
}
