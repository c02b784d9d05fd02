// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.ByteString;
import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raft.internal.event.RaftEvent.HigherTermReceived;
import io.raftwire.raft.internal.event.RaftEvent.LowerTermIgnored;
import io.raftwire.raft.internal.event.RaftEvent.MembersChanged;
import io.raftwire.raft.internal.event.RaftEvent.RoleTaken;
import io.raftwire.raft.internal.event.RaftEvent.Started;
import io.raftwire.raft.internal.quorum.Changer;
import io.raftwire.raft.internal.quorum.Changer.Change;
import io.raftwire.raft.internal.quorum.Configuration;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state (term, vote, log and configuration) and the rules that are common to all roles (Raft
 * paper, section 5.1; etcd: {@code raft}). Role-specific behaviour is in {@link Role}.
 */
final class RaftCore {

  private final RaftConfig config;
  private final RaftLog log;
  private final Outbox outbox = new Outbox();
  private final ElectionTimer timer;
  private final Elections elections;
  private final ArrayList<ReadState> readStates = new ArrayList<>();

  // Reads received before this leader committed an entry. As in etcd, they survive a term change.
  private final ArrayList<Message> postponedReads = new ArrayList<>();

  private Configuration members;
  private ConfState confState;
  private Role role;
  private long term;
  private long vote;
  private long leader;
  private boolean mayLead;
  private boolean defersAutoLeave;
  private BacklogPacer pacer = BacklogPacer.UNLIMITED;
  private @Nullable UnaryOperator<ByteString> stamp;
  private Entry firstLeadersEntry = Entry.getDefaultInstance();

  RaftCore(RaftConfig config) {
    this.config = config;
    mayLead = config.mayLead();
    log = new RaftLog(config);
    timer = new ElectionTimer(config);
    elections = new Elections(this);
    members = Configuration.of(config.storage().confState());
    confState = members.toConfState();
    emit(new MembersChanged(confState));
    HardState saved = config.storage().hardState();
    if (saved.getTerm() != 0 || saved.getVote() != 0 || saved.getCommit() != 0) {
      log.loadCommitted(saved.getCommit());
      term = saved.getTerm();
      vote = saved.getVote();
    }
    if (config.applied() != 0) {
      if (config.asyncStorageWrites()) {
        // An entry can be applied before its commit index is saved.
        log.commitTo(config.applied());
      }
      log.loadApplied(config.applied());
    }
    role = new Follower(this);
    becomeFollower(term, 0);
    emit(new Started(hardState(), log.applied(), log.last(), confState));
  }

  long id() {
    return config.id();
  }

  RaftConfig config() {
    return config;
  }

  RaftLog log() {
    return log;
  }

  Outbox outbox() {
    return outbox;
  }

  ElectionTimer timer() {
    return timer;
  }

  Elections elections() {
    return elections;
  }

  List<ReadState> readStates() {
    return readStates;
  }

  List<Message> postponedReads() {
    return postponedReads;
  }

  Configuration members() {
    return members;
  }

  ConfState confState() {
    return confState;
  }

  Role role() {
    return role;
  }

  long term() {
    return term;
  }

  long vote() {
    return vote;
  }

  void voteFor(long candidate) {
    vote = candidate;
  }

  long leader() {
    return leader;
  }

  void follow(long newLeader) {
    leader = newLeader;
  }

  HardState hardState() {
    return HardState.newBuilder().setTerm(term).setVote(vote).setCommit(log.committed()).build();
  }

  BacklogPacer pacer() {
    return pacer;
  }

  void setPacer(BacklogPacer value) {
    pacer = value;
  }

  void setStamp(UnaryOperator<ByteString> value) {
    stamp = value;
  }

  Entry stamped(Entry entry) {
    return stamp == null ? entry : entry.toBuilder().setData(stamp.apply(entry.getData())).build();
  }

  void setFirstLeadersEntry(Entry value) {
    firstLeadersEntry = value;
  }

  /** Returns the entry with which a leader starts its term. No election has term 1. */
  Entry firstEntry() {
    return Unsigned.less(1, log.last().term()) ? Entry.getDefaultInstance() : firstLeadersEntry;
  }

  void deferAutoLeave() {
    defersAutoLeave = true;
  }

  boolean defersAutoLeave() {
    return defersAutoLeave;
  }

  void setMayLead(boolean value) {
    mayLead = value;
  }

  /** Returns whether this member is a voter that may lead and has no pending snapshot. */
  boolean isPromotable() {
    return mayLead && members.voters().contains(id()) && log.unstable().snapshot() == null;
  }

  void emit(RaftEvent event) {
    config.listener().accept(event);
  }

  /** Queues a message, filling in this member's id and, where applicable, its term. */
  void send(Message.Builder message) {
    if (message.getFrom() == 0) {
      message.setFrom(id());
    }
    switch (message.getType()) {
      // These carry the term of the election, which may differ from the current term.
      case MsgVote, MsgVoteResp, MsgPreVote, MsgPreVoteResp -> {}
      // These are forwarded for an application and are valid in any term.
      case MsgProp, MsgReadIndex -> message.clearTerm();
      default -> message.setTerm(term);
    }
    outbox.add(message.build());
  }

  Message.Builder newResponse(Message message, MessageType type) {
    return Message.newBuilder().setType(type).setTo(message.getFrom());
  }

  StepResult step(Message message) {
    if (message.getType() == MessageType.MsgPreVoteResp && message.getEntriesCount() > 0) {
      elections.learnEntries(message);
      return StepResult.OK;
    }
    elections.learnCommit(message);
    long messageTerm = message.getTerm();
    if (messageTerm != 0 && messageTerm != term) {
      if (Unsigned.less(messageTerm, term)) {
        receiveLowerTerm(message);
        return StepResult.OK;
      }
      if (!receiveHigherTerm(message)) {
        return StepResult.OK;
      }
    }
    switch (message.getType()) {
      case MsgVote, MsgPreVote -> elections.handleVoteRequest(message);
      default -> {
        return role.step(message);
      }
    }
    return StepResult.OK;
  }

  // A higher term makes this member a follower in that term (section 5.1), except in a pre-vote.
  private boolean receiveHigherTerm(Message message) {
    if (elections.isIgnoredByLease(message)) {
      return false;
    }
    boolean preVote =
        message.getType() == MessageType.MsgPreVote
            || (message.getType() == MessageType.MsgPreVoteResp && !message.getReject());
    if (!preVote) {
      emit(new HigherTermReceived(message.getType(), message.getFrom(), message.getTerm(), term));
      boolean fromLeader =
          switch (message.getType()) {
            case MsgApp, MsgHeartbeat, MsgSnap -> true;
            default -> false;
          };
      becomeFollower(message.getTerm(), fromLeader ? message.getFrom() : 0);
    }
    return true;
  }

  private void receiveLowerTerm(Message message) {
    switch (message.getType()) {
      case MsgApp, MsgHeartbeat -> {
        if (config.checkQuorum() || config.preVote()) {
          // The others ignore this member's campaigns while they have a leader. Respond so that the
          // leader learns the higher term; otherwise this member could never rejoin.
          send(newResponse(message, MessageType.MsgAppResp));
        } else {
          ignoreLowerTerm(message);
        }
      }
      case MsgPreVote -> elections.rejectLowerTerm(message);
      default -> ignoreLowerTerm(message);
    }
  }

  private void ignoreLowerTerm(Message message) {
    emit(new LowerTermIgnored(message.getType(), message.getFrom(), message.getTerm(), term));
  }

  /** Records that a write to the log, and all earlier ones, are durable. */
  void appended(Ready.Append append) {
    if (append.last() != null && append.term() == term) {
      log.unstable().stableTo(append.last());
    } else if (append.last() != null) {
      // The entries may since have been replaced by others that are still being written.
      emit(
          new LowerTermIgnored(
              MessageType.MsgStorageAppendResp, RawNode.LOCAL_APPEND_THREAD, append.term(), term));
    }
    // A snapshot covers only committed entries, so it is valid in any term.
    if (append.snapshot() != null) {
      long index = append.snapshot().getMetadata().getIndex();
      log.unstable().stableSnapshotTo(index);
      log.appliedTo(index, 0);
    }
  }

  /** Records that the application has applied these entries. */
  void applied(List<Entry> entries) {
    if (!entries.isEmpty()) {
      log.appliedTo(entries.get(entries.size() - 1).getIndex(), Entries.encodedSize(entries));
      role.applied(Entries.payloadSize(entries));
    }
  }

  void becomeFollower(long newTerm, long newLeader) {
    enterTerm(newTerm);
    leader = newLeader;
    role = new Follower(this);
    emit(new RoleTaken(RaftRole.FOLLOWER, term));
  }

  /** Starts a pre-vote, which changes neither the term nor the vote (thesis, section 9.6). */
  void becomePreCandidate() {
    leader = 0;
    role = new Candidate(this, RaftRole.PRE_CANDIDATE);
    emit(new RoleTaken(RaftRole.PRE_CANDIDATE, term));
  }

  void becomeCandidate() {
    enterTerm(term + 1);
    vote = id();
    role = new Candidate(this, RaftRole.CANDIDATE);
    emit(new RoleTaken(RaftRole.CANDIDATE, term));
  }

  void becomeLeader() {
    enterTerm(term);
    leader = id();
    Leader leading = new Leader(this);
    role = leading;
    leading.appendFirstEntry();
    emit(new RoleTaken(RaftRole.LEADER, term));
    leading.broadcastAppend();
  }

  private void enterTerm(long newTerm) {
    if (term != newTerm) {
      term = newTerm;
      vote = 0;
    }
    leader = 0;
    timer.reset();
  }

  /** Applies a configuration change (section 6). */
  ConfState change(ConfChangeV2 requested) {
    Change change = Changer.apply(members, requested);
    members = change.next();
    confState = members.toConfState();
    emit(new MembersChanged(confState));
    role.membersChanged(change);
    return confState;
  }

  /** Restores the log and configuration from a snapshot (section 7). */
  void restore(Snapshot snapshot, Configuration newMembers) {
    log.restore(snapshot);
    members = newMembers;
    confState = members.toConfState();
    emit(new MembersChanged(confState));
  }
}
