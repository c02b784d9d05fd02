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
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.SoftState;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distributes the work of a {@link RawNode} to the stages, in the order that Raft's safety needs.
 * Only the driver's tasks use this class.
 */
final class DriverLoop {

  /** Where the loop's results go. */
  interface Output extends Committed.Source {
    /** Emits a message, and returns whether a subscriber took it. */
    boolean send(Message message);

    /** Announces the members, once a restart would arrive at them too. */
    void publish(ClusterMembers members);
  }

  private record Transfer(Requester<Void> requester, long deadline) {}

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  // The limit of the entries that are appended but not applied.
  private static final long MAX_BACKLOG_BYTES = 16 << 20;

  final RawNode node;
  final ProposalQueue proposals;
  final PendingReads reads = new PendingReads();
  final Followers followers;

  private final MemberId id;
  private final RaftConfig config;
  private final Stage<Ready> save;
  private final Stage<Committed> apply;
  private final Executor tasks;
  private final Output output;
  private final SaveQueue writes = new SaveQueue();
  private final ApplyQueue commits;
  private final LogSize logSize = new LogSize();
  private final List<Transfer> transfers = new ArrayList<>();
  private final Set<MemberId> senders = new HashSet<>();

  private ClusterMembers members = ClusterMembers.EMPTY;
  private long leader;
  private long snapshotIndex;
  private long ticks;
  private long pausedTicks;
  private long leaderContactTick;
  // The index that this member must have applied to be ready, and whether the next append sets it.
  private long readyIndex;
  private boolean awaitsAppend = true;

  DriverLoop(
      RaftConfig config, Stage<Ready> save, Stage<Committed> apply, Executor tasks, Output output) {
    this.id = MemberId.of(config.id());
    this.config = config;
    this.save = save;
    this.apply = apply;
    this.tasks = tasks;
    this.output = output;
    node = new RawNode(config);
    proposals = new ProposalQueue(node, config.maxAppendBytes());
    followers = new Followers(node, config, logSize);
    commits = new ApplyQueue(node, output);
    readyIndex = node.status().commit();
  }

  /** Starts the replay with the storage's snapshot. */
  void replay(Snapshot stored) {
    snapshotIndex = stored.getMetadata().getIndex();
    members = members.restore(stored.getMetadata());
    commits.add(stored, members);
    output.publish(members);
  }

  /**
   * Processes a message from another member, other than a proposal.
   *
   * @return false if the message is invalid
   */
  boolean step(Message message) {
    senders.add(MemberId.of(message.getFrom()));
    // Heartbeats share the inbound flux, so nothing can wait there. The leader sends these again.
    MessageType type = message.getType();
    if ((type == MsgApp && isOverloaded()) || (type == MsgSnap && isRestoring())) {
      return true;
    }
    if (type == MsgSnap && !isRestorable(message.getSnapshot())) {
      return false;
    }
    if (type == MsgApp) {
      checkSameHistory(message);
      readyIndex = awaitsAppend ? message.getCommit() : readyIndex;
      awaitsAppend = false;
    }
    StepResult result = node.step(message);
    if ((type == MsgAppResp || type == MsgHeartbeatResp) && result == StepResult.OK) {
      followers.responded(message);
    }
    return result != StepResult.INVALID_MESSAGE;
  }

  // Such a member would reject the leader's appends for ever, in a tight loop.
  private void checkSameHistory(Message append) {
    long index = append.getIndex();
    if (Long.compareUnsigned(index, commits.applied()) <= 0
        && node.termAt(index).orElse(append.getLogTerm()) != append.getLogTerm()
        && Long.compareUnsigned(append.getTerm(), node.status().term()) >= 0) {
      throw new IllegalStateException(
          "the applied entry %s differs from the leader's, so this member was bootstrapped with other founders. Remove it, and add a new one without bootstrap"
              .formatted(index));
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
    return save.hangs() || (isFull() && (save.isBusy() || !commits.isEmpty() || apply.isBusy()));
  }

  private boolean isFull() {
    return logSize.bytesAfter(commits.applied()) >= MAX_BACKLOG_BYTES;
  }

  // The storage would delete the file of this snapshot when it saves the next one.
  private boolean isRestoring() {
    return commits.applied() < snapshotIndex;
  }

  void tick() {
    ticks++;
    followers.tick();
    logSize.trim(config.storage().firstIndex() - 1, commits.applied());
    // Its heartbeats would keep a leader in office that serves no request.
    if (save.hangs() || apply.hangs()) {
      node.stepDown();
    }
    // The algorithm repeats this proposal only after an apply, which an idle cluster never has.
    if (members.isLeavingJoint() && isLeader() && !node.isConfChangePending()) {
      node.proposeConfChange(ConfChangeV2.getDefaultInstance());
    }
    updateMayLead();
    // On slow disks, each election would time out before its votes are saved. So the timer pauses
    // during this member's write, and as long again for those of the others.
    if (leader == 0 && save.isBusy()) {
      pausedTicks = save.hangs() ? 0 : pausedTicks + 1;
    } else if (leader == 0 && pausedTicks > 0) {
      pausedTicks--;
    } else {
      pausedTicks = 0;
      node.tick();
    }
  }

  private boolean isLeader() {
    return leader == config.id();
  }

  private void updateMayLead() {
    node.setMayLead(config.mayLead() && !save.hangs() && !apply.hangs() && !isRestoring());
  }

  /** Passes on the work of one burst of tasks. */
  void flush() {
    updateMayLead();
    dispatchAll();
    // The algorithm would discard the response of a leader that it does not know as a member yet.
    reads.send(node, members.contains(leader));
    do {
      dispatchAll();
    } while (!isFull() && proposals.admit(members, leader != 0));
    reads.complete(commits.applied());
    transfers.removeIf(this::complete);
    if (save.isReady() && !writes.isEmpty()) {
      if (writes.mustSync()) {
        save.start(writes.take());
      } else {
        tasks.execute(writes.takeActions());
      }
    }
    if (apply.isReady() && !commits.isEmpty()) {
      apply.start(commits.take());
    }
  }

  private void dispatchAll() {
    while (node.hasReady()) {
      dispatch(node.ready());
    }
  }

  private void dispatch(Ready ready) {
    ClusterMembers before = members;
    List<Message> afterSave = new ArrayList<>(0);
    for (Message message : ready.messages()) {
      // A candidate that forgot its term in a crash could win that term twice.
      if (message.getType() == MsgVote) {
        afterSave.add(message);
      } else {
        send(message);
      }
    }
    Ready.Append append = ready.append();
    if (append != null) {
      afterSave.addAll(append.responses());
      writes.add(
          ready,
          () -> {
            afterSave.forEach(this::send);
            node.appended(append);
          });
    }
    if (ready.snapshot() != null) {
      install(ready.snapshot());
    }
    if (!ready.entries().isEmpty()) {
      logSize.append(ready.entries());
    }
    for (Entry entry : ready.committedEntries()) {
      if (entry.getType() != EntryType.EntryNormal) {
        changeMembers(entry);
      }
      commits.add(entry, members);
    }
    ClusterMembers after = members;
    if (!after.equals(before)) {
      // A removed member stops when this one refuses it. If a crash then lost the commit index,
      // this one could wait for that member's vote for ever.
      writes.sync(() -> output.publish(after));
    }
    ready.readStates().forEach(reads::confirm);
    if (ready.softState() != null) {
      changeRole(ready.softState());
    }
  }

  private void send(Message message) {
    if (message.getTo() == config.id()) {
      node.stepLocal(message);
    } else if (message.getType() != MsgSnap) {
      output.send(message);
    } else if (!followers.trySnapshot(message) || !output.send(message)) {
      node.reportSnapshot(message.getTo(), false);
    }
  }

  private void install(Snapshot snapshot) {
    snapshotIndex = snapshot.getMetadata().getIndex();
    logSize.truncate(snapshotIndex);
    ClusterMembers restored = members.restore(snapshot.getMetadata());
    members = restored;
    writes.sync(
        () -> {
          log.info("{}: received the leader's snapshot at index {}", id, snapshotIndex);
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
      log.warn("{}: skipped the invalid entry {}: {}", id, entry.getIndex(), e.getMessage());
    }
  }

  private void changeRole(SoftState state) {
    leader = state.leader();
    reads.dropUnconfirmed();
    followers.leaderChanged();
    long term = node.status().term();
    if (state.role() == RaftRole.FOLLOWER && leader != 0) {
      log.info("{}: follows the leader {} in term {}", id, MemberId.of(leader), term);
    } else {
      log.info("{}: became {} in term {}", id, state.role(), term);
    }
  }

  /** Starts to transfer the leadership to the best voter, if this member leads and there is one. */
  void transferLeadership(Requester<Void> requester) {
    Optional<Long> successor = isLeader() ? followers.successor() : Optional.empty();
    if (successor.isPresent()) {
      node.transferLeadership(successor.get());
      transfers.add(new Transfer(requester, ticks + 2L * config.electionTicks()));
    } else {
      requester.success(null);
    }
  }

  private boolean complete(Transfer transfer) {
    if (leader == 0 || isLeader()) {
      if (ticks < transfer.deadline()) {
        return false;
      }
      log.warn("{}: no other member has taken the leadership within two election timeouts", id);
    }
    transfer.requester().success(null);
    return true;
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
    if (isLeader() || senders.contains(MemberId.of(leader))) {
      leaderContactTick = ticks;
    }
    RaftStatus status = status();
    DriverStatus report =
        new DriverStatus(
            status,
            stopped ? Condition.STOPPED : condition(status.term()),
            tick.multipliedBy(2L * config.electionTicks()),
            logSize.bytesAfter(commits.applied()),
            stopped ? Map.of() : followers.lags(status),
            senders);
    senders.clear();
    return report;
  }

  private Condition condition(long term) {
    if (save.hangs() || apply.hangs()) {
      return save.hangs() ? Condition.SAVE_STAGE_HANGS : Condition.APPLY_STAGE_HANGS;
    }
    // A learner never campaigns, so it would remember a dead leader for ever.
    if (leader == 0 || ticks - leaderContactTick > 2L * config.electionTicks()) {
      awaitsAppend = true;
      return Condition.NO_LEADER;
    }
    return isRestoring() || commits.appliedTerm() != term || commits.applied() < readyIndex
        ? Condition.CATCHING_UP
        : Condition.READY;
  }

  /** Fails the requests that wait. */
  void fail(Throwable cause) {
    proposals.fail(cause);
    reads.fail(cause);
    transfers.forEach(transfer -> transfer.requester().error(cause));
  }
}
