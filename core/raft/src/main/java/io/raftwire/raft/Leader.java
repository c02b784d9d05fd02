// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.ByteString;
import io.raftwire.raft.internal.event.RaftEvent.InvalidMessage;
import io.raftwire.raft.internal.event.RaftEvent.LeaderTransfer;
import io.raftwire.raft.internal.event.RaftEvent.ProposalDropped;
import io.raftwire.raft.internal.event.RaftEvent.QuorumLost;
import io.raftwire.raft.internal.event.RaftEvent.TransferStep;
import io.raftwire.raft.internal.event.RaftEvent.UnknownPeerIgnored;
import io.raftwire.raft.internal.quorum.Changer.Change;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.List;
import java.util.SortedMap;

/** The leader role for one term: accepts proposals, replicates and commits entries. */
final class Leader implements Role {

  // The minimum heartbeat intervals per election timeout with which heartbeats are omitted. A
  // member that got an append at the start of one interval may receive nothing until the end of the
  // next.
  private static final int MIN_INTERVALS_TO_SKIP = 4;

  // A thrifty leader is busy if it commits this often between two calls of sendDeferredAppends.
  private static final int MIN_COMMITS_TO_DEFER = 2;

  private final RaftCore core;
  private final RaftLog log;
  private final ProgressMap progress;
  private final Replicator replicator;
  private final ProposalAdmission proposals;
  private final LeaderReads reads;
  private int heartbeatElapsed;
  // The heartbeat intervals of this term, and the last and the committed index at the end of the
  // previous one.
  private long intervals;
  private long indexAtHeartbeat;
  private long commitAtHeartbeat;
  // With thrifty. A period ends whenever the deferred appends are sent.
  private int commitsInPeriod;
  private boolean previousPeriodWasBusy;

  // The target of the leadership transfer in progress, or 0 (thesis, section 3.10).
  private long transferee;

  Leader(RaftCore core) {
    this.core = core;
    log = core.log();
    progress = new ProgressMap(core.config(), core.members(), log.lastIndex());
    replicator = new Replicator(core);
    proposals = new ProposalAdmission(core);
    reads = new LeaderReads(core, this::broadcastHeartbeat);
    Progress own = progress.get(core.id());
    if (own != null) {
      own.acknowledge(log.lastIndex());
      own.becomeReplicate();
      own.setRecentActive(true);
    }
  }

  @Override
  public RaftRole name() {
    return RaftRole.LEADER;
  }

  long transferee() {
    return transferee;
  }

  SortedMap<Long, PeerProgress> progress() {
    return progress.view();
  }

  long match(long member) {
    Progress peer = progress.get(member);
    return peer == null ? 0 : peer.match();
  }

  long minActiveMatch() {
    return progress.minActiveMatch();
  }

  /** Appends the no-op entry that establishes the commit index (Raft paper, section 5.4.2). */
  void appendFirstEntry() {
    proposals.append(List.of(core.firstEntry()));
    awaitCommitOnAll();
  }

  private void awaitCommitOnAll() {
    progress.forEachPeer((id, peer) -> peer.awaitCommit(log.lastIndex()));
  }

  @Override
  public void tick() {
    sendDeferredAppends();
    heartbeatElapsed++;
    core.timer().tick();
    if (core.timer().leaseTicksLeft() <= 0) {
      core.timer().restart();
      if (core.config().checkQuorum()) {
        checkQuorum();
      }
      // Abort a leadership transfer that did not complete within an election timeout.
      transferee = 0;
    }
    if (core.role() == this && heartbeatElapsed >= core.config().heartbeatTicks()) {
      heartbeatElapsed = 0;
      if (appendsCanReplaceHeartbeats()) {
        progress.forEachPeer(this::sendHeartbeatUnlessCurrent);
      } else {
        broadcastHeartbeat();
      }
      intervals++;
      indexAtHeartbeat = log.lastIndex();
      commitAtHeartbeat = log.committed();
    }
  }

  // Heartbeats are omitted only while replication makes progress, and no read waits for their
  // responses. Applications attach their own data to heartbeats, so none is omitted in the first
  // election timeout of a term.
  private boolean appendsCanReplaceHeartbeats() {
    boolean committed = commitAtHeartbeat != log.committed();
    boolean resumed = commitAtHeartbeat == indexAtHeartbeat && indexAtHeartbeat != log.lastIndex();
    return core.config().piggyback()
        && intervalsPerTimeout() >= MIN_INTERVALS_TO_SKIP
        && intervals > intervalsPerTimeout()
        && (committed || resumed)
        && reads.heartbeatContext().isEmpty();
  }

  private int intervalsPerTimeout() {
    return core.config().electionTicks() / core.config().heartbeatTicks();
  }

  // An entry that the member has acknowledged in this interval has restarted its election timer, so
  // it needs only one heartbeat per election timeout, for the application's data. Appends that are
  // still in flight may be lost, so the heartbeat must then arrive well before the timeout.
  private void sendHeartbeatUnlessCurrent(long to, Progress peer) {
    boolean acknowledged = Unsigned.less(indexAtHeartbeat, peer.match());
    int maxIntervals = acknowledged ? intervalsPerTimeout() : intervalsPerTimeout() * 3 / 5;
    if (peer.state() != PeerProgress.State.REPLICATE
        || Unsigned.less(peer.match(), commitAtHeartbeat)
        || peer.omitHeartbeat() >= maxIntervals) {
      replicator.sendHeartbeat(to, peer, ByteString.EMPTY);
    } else {
      replicator.sendCommitNotice(to, peer);
    }
  }

  void sendCommitNotices() {
    progress.forEachPeer(replicator::sendCommitNotice);
  }

  void sendDeferredAppends() {
    previousPeriodWasBusy = commitsInPeriod >= MIN_COMMITS_TO_DEFER;
    commitsInPeriod = 0;
    progress.forEachPeer(replicator::sendDeferred);
  }

  // Thesis, section 6.2.
  private void checkQuorum() {
    if (progress.isQuorumActive()) {
      progress.forgetActivity();
    } else {
      core.emit(new QuorumLost());
      core.becomeFollower(core.term(), 0);
    }
  }

  @Override
  public StepResult step(Message message) {
    switch (message.getType()) {
      case MsgProp -> {
        return propose(message);
      }
      case MsgReadIndex -> {
        sendAwaitedCommit(message.getFrom());
        reads.request(message);
      }
      case MsgForgetLeader -> {}
      default -> {
        Progress peer = progress.get(message.getFrom());
        if (peer != null) {
          return step(message, message.getFrom(), peer);
        }
        core.emit(new UnknownPeerIgnored(message.getFrom()));
      }
    }
    return StepResult.OK;
  }

  private StepResult step(Message message, long from, Progress peer) {
    switch (message.getType()) {
      case MsgAppResp -> {
        peer.setRecentActive(true);
        if (message.getReject()) {
          replicator.rejected(from, peer, message);
        } else if (Unsigned.less(log.lastIndex(), message.getIndex())) {
          core.emit(new InvalidMessage(message.getType(), from, "index exceeds the leader's log"));
          return StepResult.INVALID_MESSAGE;
        } else if (replicator.accepted(from, peer, message.getIndex())) {
          onProgress(from, peer);
        }
      }
      case MsgHeartbeatResp -> {
        peer.setRecentActive(true);
        peer.resume();
        // Resume replication if all in-flight appends were lost or the member is being probed.
        // With piggyback, appends are not suspected of being lost while others are acknowledged.
        boolean flowing = peer.takeAdvanced() && core.config().piggyback();
        if (peer.state() == PeerProgress.State.PROBE) {
          replicator.send(from, peer);
        } else if (Unsigned.less(peer.match(), log.lastIndex())) {
          replicator.send(from, peer, !flowing);
        }
        reads.acknowledge(from, message.getContext());
      }
      case MsgSnapStatus -> replicator.snapshotReported(from, peer, message);
      case MsgUnreachable -> replicator.unreachable(from, peer);
      case MsgTransferLeader -> transfer(from, peer);
      default -> {}
    }
    return StepResult.OK;
  }

  private StepResult propose(Message message) {
    if (!core.members().contains(core.id())) {
      return StepResult.REMOVED;
    }
    if (transferee != 0) {
      core.emit(new ProposalDropped(StepResult.LEADER_TRANSFER, transferee, core.term()));
      return StepResult.LEADER_TRANSFER;
    }
    StepResult result = proposals.propose(message);
    if (result == StepResult.OK) {
      // For piggyback: the proposer waits for the commit, and so does every member for that of a
      // configuration change, which decides who may vote.
      Progress proposer = progress.get(message.getFrom());
      if (proposals.isConfChangePending()) {
        awaitCommitOnAll();
      } else if (proposer != null) {
        proposer.awaitCommit(log.lastIndex());
      }
      broadcastAppend();
    }
    return result;
  }

  // A member that reads must apply all that is committed, and may be waiting for a later entry.
  private void sendAwaitedCommit(long to) {
    Progress peer = progress.get(to);
    if (core.config().piggyback() && peer != null && to != core.id()) {
      replicator.sendDeferred(to, peer);
      peer.awaitCommit(log.lastIndex());
      if (peer.canBumpCommit(log.committed())) {
        replicator.send(to, peer);
      }
    }
  }

  // Called when a member has acknowledged new entries.
  private void onProgress(long from, Progress peer) {
    boolean other = from != core.id();
    if (commit()) {
      reads.requestPostponed();
      if (core.config().thrifty()) {
        deferLateMembers();
      }
      progress.forEachPeer(replicator::sendCommit);
    } else if (other && peer.canBumpCommit(log.committed())) {
      replicator.sendCommit(from, peer);
    }
    if (other) {
      replicator.sendAll(from, peer);
    }
    if (from == transferee && peer.match() == log.lastIndex()) {
      core.emit(new LeaderTransfer(TransferStep.TIMEOUT_SENT_LATER, from, core.term()));
      sendTimeoutNow(from);
    }
  }

  // If commits are rare, a member would save nothing by waiting. It would also lose each later
  // round because of its delay, even if it is the faster one.
  private void deferLateMembers() {
    if (++commitsInPeriod >= MIN_COMMITS_TO_DEFER || previousPeriodWasBusy) {
      progress.forEachPeer(
          (id, peer) ->
              peer.setDeferred(id != transferee && Unsigned.less(peer.match(), log.committed())));
    }
  }

  // Commits the quorum's index if its entry is of this term (Raft paper, sections 5.3 and 5.4.2).
  private boolean commit() {
    long index = progress.committed();
    if (!Unsigned.less(log.committed(), index) || !log.contains(new EntryId(core.term(), index))) {
      return false;
    }
    log.commitTo(index);
    return true;
  }

  void broadcastAppend() {
    progress.forEachPeer(replicator::send);
  }

  void sendBacklog(long to, List<Entry> entries) {
    Progress peer = progress.get(to);
    if (peer != null) {
      replicator.sendBacklog(to, peer, entries);
    }
  }

  private void broadcastHeartbeat() {
    ByteString context = reads.heartbeatContext();
    progress.forEachPeer((id, peer) -> replicator.sendHeartbeat(id, peer, context));
  }

  private void transfer(long to, Progress peer) {
    if (peer.isLearner()) {
      emitTransfer(TransferStep.TO_LEARNER, to);
      return;
    }
    if (transferee == to) {
      emitTransfer(TransferStep.ALREADY_STARTED, to);
      return;
    }
    if (transferee != 0) {
      emitTransfer(TransferStep.ABORTED, transferee);
      transferee = 0;
    }
    if (to == core.id()) {
      emitTransfer(TransferStep.TO_ITSELF, to);
      return;
    }
    emitTransfer(TransferStep.STARTED, to);
    core.timer().restart();
    transferee = to;
    if (peer.match() == log.lastIndex()) {
      sendTimeoutNow(to);
      emitTransfer(TransferStep.TIMEOUT_SENT, to);
    } else {
      peer.setDeferred(false);
      replicator.send(to, peer);
    }
  }

  private void emitTransfer(TransferStep step, long to) {
    core.emit(new LeaderTransfer(step, to, core.term()));
  }

  private void sendTimeoutNow(long to) {
    core.send(Message.newBuilder().setType(MessageType.MsgTimeoutNow).setTo(to));
  }

  @Override
  public void applied(long payloadBytes) {
    proposals.applied(payloadBytes);
  }

  @Override
  public void membersChanged(Change change) {
    progress.follow(change, log.lastIndex());
    if (!core.members().voters().contains(core.id())) {
      // The leader has committed its own removal as a voter (Raft paper, section 6).
      if (core.config().stepDownOnRemoval()) {
        core.becomeFollower(core.term(), 0);
      }
      return;
    }
    if (commit()) {
      broadcastAppend();
    } else {
      progress.forEachPeer((id, peer) -> replicator.send(id, peer, false));
    }
    if (transferee != 0 && !core.members().voters().contains(transferee)) {
      transferee = 0;
    }
  }

  boolean isConfChangePending() {
    return proposals.isConfChangePending();
  }
}
