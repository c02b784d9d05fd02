// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raftpb.MessageType.MsgApp;
import static io.raftwire.raftpb.MessageType.MsgAppResp;
import static io.raftwire.raftpb.MessageType.MsgHeartbeatResp;
import static io.raftwire.raftpb.MessageType.MsgSnap;
import static io.raftwire.raftpb.MessageType.MsgVote;

import io.raftwire.MemberId;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raft.internal.rules.LogCheck;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distributes the work of a {@link RawNode} to the stages, in the order that Raft's safety needs.
 * Only the driver's tasks use this class.
 */
final class DriverLoop {

  /** Where the loop's results go. */
  interface Output extends Committed.Source {
    /** Returns {@code Peer.receiveProgress} of a member, or 0 without a transport. */
    long receiveProgress(long from);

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
  final Followers followers;
  final DriverLeadership leadership;
  final FoundingId foundingId = new FoundingId();

  private final RaftConfig config;
  private final Stages stages;
  private final Executor tasks;
  private final Output output;
  private final SaveQueue writes = new SaveQueue();
  private final ApplyQueue commits;
  private final LogSize logSize = new LogSize();
  private final Restores restores;
  private final Readiness readiness;
  private final EmptyStart emptyStart;
  private final UnsureVotes unsureVotes;
  private final long storedCommit;

  private ClusterMembers members = ClusterMembers.EMPTY;
  private HardState state;
  // The last committed entry that this class has seen.
  private long dispatched;
  private @Nullable CommandQueue<?> commands;

  DriverLoop(RawNode node, RaftConfig config, Stages stages, Executor tasks, Output output) {
    this.node = node;
    this.config = config;
    this.stages = stages;
    this.tasks = tasks;
    this.output = output;
    state = config.storage().hardState();
    proposals = new ProposalQueue(node, config.maxAppendBytes(), this::mayChangeMembers);
    storedCommit = state.getCommit();
    node.deferAutoLeave();
    node.enterTermOfLog();
    node.setFirstLeadersEntry(FoundingId.newEntry());
    emptyStart = new EmptyStart(node, config, state);
    unsureVotes = new UnsureVotes(node, id());
    followers = new Followers(node, config, logSize);
    leadership = new DriverLeadership(node, config, followers, emptyStart);
    commits = new ApplyQueue(node, config.electionTicks(), output);
    restores = new Restores(commits::applied, output::discard);
    readiness = new Readiness(config, node.status().commit());
  }

  void use(CommandQueue<?> queue) {
    commands = queue;
    commits.use(queue);
    proposals.useCommands();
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
    // After a restart, the replay has to reach the founding id first.
    if (foundingId.isOpen()
        ? dispatched < storedCommit
        : !foundingId.admits(message, node.leader())) {
      return true;
    }
    readiness.received(message);
    MessageType type = message.getType();
    if (type == MsgSnap && !isRestorable(message.getSnapshot())) {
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
    if (message.getType() == MsgAppResp || message.getType() == MsgHeartbeatResp) {
      followers.responded(message);
    } else if (UnsureVotes.isVoteResponse(message)) {
      unsureVotes.count(message);
    }
  }

  // The algorithm does not read the URLs, and a fault in them would terminate the driver later.
  private boolean isRestorable(Snapshot snapshot) {
    try {
      return !members.restore(snapshot.getMetadata()).voters().isEmpty();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  // With idle stages, the backlog is not committed yet, and only a further append can change that.
  private boolean isOverloaded() {
    return stages.save().hangs()
        || (isFull() && (stages.save().isBusy() || !commits.isEmpty() || stages.apply().isBusy()));
  }

  private boolean isFull() {
    return logSize.bytesAfter(commits.applied()) >= MAX_BACKLOG_BYTES;
  }

  void tick() {
    followers.tick(members);
    commits.tick();
    reads.retry();
    queries.tick();
    if (commands != null) {
      commands.tick();
      if (!leadership.isLeader()) {
        commands.resend(node, state.getTerm());
      }
    }
    logSize.trim(config.storage().firstIndex() - 1, commits.applied());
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
    return stages.findHang() == null && !restores.isRestoring();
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
    // Applications take a completed read for the sign that a new member can stand in for another.
    if (emptyStart.isUnsure()) {
      recover();
    } else {
      reads.complete(commits.applied());
    }
    if (stages.save().isReady() && !writes.isEmpty()) {
      if (writes.mustSync()) {
        stages.save().start(writes.take());
      } else {
        tasks.execute(writes.takeActions());
      }
    }
    if (stages.apply().isReady() && queries.takeTurn(!commits.isEmpty())) {
      stages.apply().runBetweenCalls(queries::run);
    } else if (stages.apply().isReady() && !commits.isEmpty()) {
      stages.apply().start(commits.take());
    }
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
        && (leaveJoint() || (!isFull() && (proposals.admit(members) || admitCommands())));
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

  // Callers that time out would otherwise add slow commands to the log faster than they are
  // applied.
  private boolean admitCommands() {
    return commands != null
        && !commits.hasLastingBacklog()
        && commands.admit(node, state, commits.maxCommandsInEntry());
  }

  void reportUnreachable(long member) {
    followers.unreachable(member);
    node.reportUnreachable(member);
    if (commands != null && (member == leadership.leader() || !leadership.hasLeader())) {
      commands.connectionLost();
    }
  }

  void reportDropped(Message message) {
    node.reportUnreachable(message.getTo());
    if (commands != null && message.getType() == MessageType.MsgProp) {
      message.getEntriesList().stream()
          .filter(entry -> entry.getType() == EntryType.EntryNormal)
          .forEach(commands::dropped);
    }
  }

  private void dispatchAll() {
    while (node.hasReady()) {
      dispatch(node.ready());
    }
    stages.reads().flushed();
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
      stages.messages().send(Followers.withReceiveProgress(message, output.receiveProgress(to)));
    } else if (message.getType() != MsgSnap) {
      stages.messages().send(message);
    } else if (!followers.trySnapshot(message)) {
      node.reportSnapshot(to, false);
    } else if (!stages.messages().send(message)) {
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

  /** Returns the algorithm's status, with the application's applied index. */
  RaftStatus status() {
    RaftStatus status = node.status();
    return new RaftStatus(
        status.id(),
        status.term(),
        status.vote(),
        status.softState(),
        status.commit(),
        commits.applied(),
        status.leadTransferee(),
        status.members(),
        status.progress());
  }

  /** Returns the status for a recorder, and starts the next period of its senders. */
  DriverStatus report(boolean stopped, Duration tick) {
    Set<MemberId> senders = readiness.tick(leadership.leader());
    RaftStatus status = status();
    return new DriverStatus(
        status,
        stopped ? Condition.STOPPED : condition(),
        tick.multipliedBy(2L * config.electionTicks()),
        logSize.bytesAfter(commits.applied()),
        stopped ? Map.of() : followers.lags(status),
        senders);
  }

  private Condition condition() {
    Condition hang = stages.findHang();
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
    if (commands != null) {
      commands.fail(cause);
    }
    leadership.fail(cause);
  }
}
