// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.internal.Outlined;
import io.raftwire.internal.Wakeups;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.internal.rules.DeferredMessages;
import io.raftwire.raft.internal.rules.ElectionPacer;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.read.Reads;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import java.util.List;

/**
 * Takes each {@link Ready} of the Raft algorithm: persists its entries, sends its messages and
 * applies what it has committed, like the loop of etcd's {@code raft.go}.
 *
 * <p>The loop waits for none of these steps, as with etcd's {@code AsyncStorageWrites}. Their
 * results return as tasks of the Raft thread, and a response that acknowledges a write is sent only
 * after its fsync.
 */
final class ReadyLoop {

  private final RaftState state;
  private final ReplicaLog log;
  private final Outbound outbound;
  private final Commits commits;
  private final ProposalGate proposals;
  private final Reads reads;
  private final LeaderChange leaderChange;
  private final ElectionPacer elections;
  private final DeferredMessages deferred;

  ReadyLoop(
      RaftState state,
      ReplicaLog log,
      Outbound outbound,
      Commits commits,
      ProposalGate proposals,
      Reads reads,
      LeaderChange leaderChange,
      ElectionPacer elections,
      DeferredMessages deferred) {
    this.state = state;
    this.log = log;
    this.outbound = outbound;
    this.commits = commits;
    this.proposals = proposals;
    this.reads = reads;
    this.leaderChange = leaderChange;
    this.elections = elections;
    this.deferred = deferred;
  }

  /** Advances Raft's clock by one heartbeat interval. */
  void tick() {
    if (!elections.isPaused()) {
      state.raft.tick();
    }
    process();
    log.evict();
  }

  /** Does what cannot wait for a tick that a replica leaves out; see {@link TickRate}. */
  void skipTick() {
    if (state.isLeader()) {
      state.raft.sendCommitNotices();
      process();
    } else if (state.leader != 0) {
      state.raft.tick();
    }
  }

  /** Passes the waiting proposals and reads to Raft, and processes what they cause. */
  void sendRequests() {
    do {
      Outlined.call(ProposalGate::send, proposals);
      if (!proposals.awaitsComparison()) {
        reads.send();
      }
    } while (process());
  }

  /** Processes all that Raft has to do, and returns whether there was anything. */
  boolean process() {
    boolean any = false;
    while (hasReady()) {
      Outlined.call(ReadyLoop::distribute, this, Outlined.apply(RawNode::ready, state.raft));
      any = true;
    }
    log.flushed();
    return any;
  }

  private boolean hasReady() {
    state.raft.limitApplying(commits.allowance());
    return state.raft.hasReady();
  }

  private void distribute(Ready ready) {
    long term = state.term;
    long leader = state.leader;
    state.update(ready);
    if (state.leader != leader || state.term != term) {
      leaderChange.announce();
    }
    if (!ready.readStates().isEmpty()) {
      Wakeups.batch(() -> ready.readStates().forEach(reads::confirmed));
    }
    // The write takes longest, so it starts while the messages are encoded.
    if (ready.append() != null) {
      Outlined.call(ReadyLoop::persist, this, ready.append());
    }
    for (Message message : ready.messages()) {
      if (message.getType() != MessageType.MsgVote) {
        outbound.send(message);
      }
    }
    if (!ready.committedEntries().isEmpty()) {
      Outlined.call(Commits::dispatch, commits, ready.committedEntries());
      deferred.progressed();
    }
    requestVotes(ready.messages());
  }

  /** Queues the hard state, the entries and the snapshot for the write-ahead log. */
  private void persist(Ready.Append append) {
    Runnable onVoteWritten = elections.writing(append.hardState());
    log.appender()
        .append(
            append,
            () -> {
              onVoteWritten.run();
              Outlined.call(ReadyLoop::persisted, this, append);
            });
  }

  /** Continues after the fsync. */
  private void persisted(Ready.Append append) {
    Snapshot snapshot = append.snapshot();
    if (snapshot != null) {
      commits.install(snapshot);
    }
    for (Message response : append.responses()) {
      if (outbound.isLocal(response)) {
        state.raft.stepLocal(response);
      } else {
        outbound.send(response);
      }
    }
    state.raft.appended(append);
  }

  // The vote requests wait for their Ready's own write, because the others' votes alone can elect a
  // candidate. If it then forgot its term in a crash, they would elect it again, and it would write
  // other entries with the same index and term.
  private void requestVotes(List<Message> messages) {
    for (Message message : messages) {
      if (message.getType() == MessageType.MsgVote) {
        log.appender().afterWrites(() -> outbound.send(message));
      }
    }
  }
}
