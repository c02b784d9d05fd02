// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.ByteString;
import io.raftwire.raft.internal.event.RaftEvent.CampaignRefusal;
import io.raftwire.raft.internal.event.RaftEvent.CampaignRefused;
import io.raftwire.raft.internal.event.RaftEvent.CampaignStarted;
import io.raftwire.raft.internal.event.RaftEvent.VoteDecided;
import io.raftwire.raft.internal.event.RaftEvent.VoteIgnored;
import io.raftwire.raft.internal.event.RaftEvent.VoteRequest;
import io.raftwire.raft.internal.event.RaftEvent.VoteRequested;
import io.raftwire.raft.internal.quorum.IdSet;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Requests and grants votes (Raft paper, sections 5.2 and 5.4.1). */
final class Elections {

  // On the wire since etcd 3.1: marks a leadership transfer, which overrides the leader lease.
  private static final ByteString BY_TRANSFER = ByteString.copyFromUtf8("CampaignTransfer");

  // Votes and heartbeats may have to wait for a message with this many bytes of entries.
  private static final int MAX_SHARED_BYTES = 256 << 10;

  private final RaftCore core;

  Elections(RaftCore core) {
    this.core = core;
  }

  /** Advances the election timer, and campaigns when it expires. */
  void tick() {
    ElectionTimer timer = core.timer();
    timer.tick();
    if (timer.isExpired() && core.isPromotable()) {
      timer.restart();
      startElection();
    }
  }

  /** Starts an election, after an election timeout or at the application's request. */
  void startElection() {
    startElection(core.config().preVote() ? CampaignType.PRE_ELECTION : CampaignType.ELECTION);
  }

  void startElection(CampaignType type) {
    CampaignRefusal refusal = refusal();
    if (refusal != null) {
      core.emit(new CampaignRefused(refusal, core.term()));
      return;
    }
    core.emit(new CampaignStarted(core.term()));
    campaign(type);
  }

  private @Nullable CampaignRefusal refusal() {
    if (core.role().name() == RaftRole.LEADER) {
      return CampaignRefusal.ALREADY_LEADER;
    }
    if (!core.isPromotable()) {
      return CampaignRefusal.NOT_PROMOTABLE;
    }
    return hasUnappliedConfChange() ? CampaignRefusal.UNAPPLIED_CONF_CHANGE : null;
  }

  // With an outdated configuration, the candidate would request votes from the wrong members.
  private boolean hasUnappliedConfChange() {
    return core.log()
        .hasUnappliedConfChange(core.log().committed(), core.config().maxApplyingBytes());
  }

  void campaign(CampaignType type) {
    boolean preVote = type == CampaignType.PRE_ELECTION;
    if (preVote) {
      core.becomePreCandidate();
    } else {
      core.becomeCandidate();
    }
    MessageType request = preVote ? MessageType.MsgPreVote : MessageType.MsgVote;
    long term = preVote ? core.term() + 1 : core.term();
    EntryId last = core.log().last();
    IdSet voters = core.members().voters().voters();
    for (int i = 0; i < voters.size(); i++) {
      long to = voters.get(i);
      if (to == core.id()) {
        // The candidate's own vote counts like any other: only after it is persisted.
        core.send(Message.newBuilder().setType(responseTo(request)).setTo(to).setTerm(term));
        continue;
      }
      core.emit(new VoteRequested(request, to, last, core.term()));
      Message.Builder message =
          Message.newBuilder()
              .setType(request)
              .setTo(to)
              .setTerm(term)
              .setIndex(last.index())
              .setLogTerm(last.term());
      if (type == CampaignType.TRANSFER) {
        message.setContext(BY_TRANSFER);
      }
      core.send(preVote ? withCommit(message) : message);
    }
  }

  // The reject hint holds the term of the entry at the commit index.
  private Message.Builder withCommit(Message.Builder message) {
    RaftLog log = core.log();
    return core.config().catchUpByPreVote()
        ? message.setCommit(log.committed()).setRejectHint(log.term(log.committed()).orElse(0))
        : message;
  }

  /**
   * Takes the commit index from a pre-vote or its rejection. A configuration change takes effect
   * when it is applied, so members can disagree on who may campaign: the only member whose log can
   * win may not know of its promotion, or may wait for the vote of a demoted member with a longer
   * log. Then no leader arises that could send the commit index.
   */
  void learnCommit(Message message) {
    boolean request = message.getType() == MessageType.MsgPreVote;
    boolean rejection = message.getType() == MessageType.MsgPreVoteResp && message.getReject();
    if (!(request || rejection)
        || !core.config().catchUpByPreVote()
        || core.role().name() == RaftRole.LEADER
        || hasLiveLeader()
        || !Unsigned.less(core.log().committed(), message.getCommit())
        || !core.log().contains(new EntryId(message.getRejectHint(), message.getCommit()))) {
      return;
    }
    // A leader of a term before the sender's may lack the entry, and must not be followed again.
    // This also aborts a campaign, which may be based on an outdated configuration.
    long term = request ? message.getTerm() - 1 : message.getTerm();
    core.becomeFollower(Unsigned.less(core.term(), term) ? term : core.term(), 0);
    core.log().commitTo(message.getCommit());
  }

  // A member that may not campaign remembers its leader for ever.
  private boolean hasLiveLeader() {
    return core.leader() != 0 && core.timer().leaseTicksLeft() > 0;
  }

  /**
   * Returns whether to ignore a vote request with a higher term. If the leader was in contact
   * within the election timeout, the candidate is partitioned or removed and must not disrupt the
   * cluster (section 6).
   */
  boolean isIgnoredByLease(Message message) {
    if (message.getType() != MessageType.MsgVote && message.getType() != MessageType.MsgPreVote) {
      return false;
    }
    int ticksLeft = core.timer().leaseTicksLeft();
    boolean ignored =
        core.config().checkQuorum()
            && core.leader() != 0
            && ticksLeft > 0
            && !message.getContext().equals(BY_TRANSFER);
    if (ignored) {
      core.emit(
          new VoteIgnored(
              request(message), core.log().last(), core.vote(), core.term(), ticksLeft));
    }
    return ignored;
  }

  /** Handles a vote request for the current term, or a pre-vote request for a higher one. */
  void handleVoteRequest(Message message) {
    boolean preVote = message.getType() == MessageType.MsgPreVote;
    boolean canVote =
        core.vote() == message.getFrom()
            || (core.vote() == 0 && core.leader() == 0)
            || (preVote && Unsigned.less(core.term(), message.getTerm()));
    VoteRequest request = request(message);
    // Learners vote too: a learner may not know yet that it has been promoted.
    boolean granted = canVote && request.last().isUpToDateWith(core.log().last());
    emitVoteDecided(request, granted);
    Message.Builder response = core.newResponse(message, responseTo(message.getType()));
    if (granted) {
      // Respond with the term of the request: a pre-candidate ignores any other.
      core.send(response.setTerm(message.getTerm()));
      if (!preVote) {
        core.timer().restart();
        core.voteFor(message.getFrom());
      }
    } else {
      response.setTerm(core.term()).setReject(true);
      core.send(preVote ? withCommit(response) : response);
      shareEntries(message);
    }
  }

  /**
   * Sends a pre-candidate the entries that it lacks. It may be the only member that reaches a
   * quorum, and then no leader would arise that could send them ("constrained election" in the
   * Omni-Paxos paper, section 2).
   */
  private void shareEntries(Message request) {
    RaftLog log = core.log();
    EntryId last = request(request).last();
    if (request.getType() != MessageType.MsgPreVote
        || !core.config().catchUpByPreVote()
        || hasLiveLeader()
        || last.isUpToDateWith(log.last())) {
      return;
    }
    // The pre-candidate has every entry of its last term up to its last one. A batch of those would
    // not bring it any further, however often it is sent.
    EntryId common = log.findConflict(Unsigned.min(last.index(), log.lastIndex()), last.term());
    long next = (common.term() == last.term() ? common.index() : request.getCommit()) + 1;
    if (Unsigned.less(next, log.firstIndex()) || Unsigned.less(log.lastIndex(), next)) {
      return;
    }
    long bytes = core.pacer().acquire(request.getFrom(), next, MAX_SHARED_BYTES / 2);
    try {
      if (bytes > 0) {
        sendEntries(request.getFrom(), log.entries(next, Math.min(bytes, MAX_SHARED_BYTES)));
      }
    } catch (CompactedException e) {
      // Another thread has compacted the log since the check above.
    }
  }

  /** Sends entries in a rejection of a pre-vote, if they are still in the log. */
  void sendEntries(long to, List<Entry> entries) {
    if (entries.isEmpty() || !core.config().catchUpByPreVote()) {
      return;
    }
    long previous = entries.get(0).getIndex() - 1;
    OptionalLong previousTerm = core.log().term(previous);
    if (previousTerm.isPresent()
        && core.log().contains(EntryId.of(entries.get(entries.size() - 1)))) {
      core.send(
          Message.newBuilder()
              .setType(MessageType.MsgPreVoteResp)
              .setTo(to)
              .setTerm(core.term())
              .setReject(true)
              .setIndex(previous)
              .setLogTerm(previousTerm.getAsLong())
              .setCommit(core.log().committed())
              .addAllEntries(entries));
    }
  }

  /**
   * Appends a voter's entries, and campaigns again. This member acknowledges nothing, and its log
   * stays a prefix of some leader's log, so the argument of section 5.4 holds as before.
   *
   * <p>The commit index must come with the entries, as it does in an append. Otherwise this member
   * could have two configuration changes that it takes for uncommitted, and win with a quorum of
   * the voters before them, beside a leader of the present ones.
   */
  void learnEntries(Message message) {
    if (!core.config().catchUpByPreVote()
        || core.leader() != 0
        || core.role().name() == RaftRole.CANDIDATE) {
      return;
    }
    if (Unsigned.less(core.term(), message.getTerm())) {
      core.becomeFollower(message.getTerm(), 0);
    }
    RaftLog log = core.log();
    EntryId previous = new EntryId(message.getLogTerm(), message.getIndex());
    EntryId last = EntryId.of(message.getEntries(message.getEntriesCount() - 1));
    // Only this term's leader may replace entries, since it counts on those that it has sent.
    // Entries that end in this term are the same as a late append from that leader.
    boolean allowed = previous.equals(log.last()) || last.term() == core.term();
    if (allowed
        && !log.contains(last)
        && !Unsigned.less(previous.index(), log.committed())
        && log.append(previous, message.getEntriesList(), message.getCommit())) {
      // This ends a pre-vote that may have asked the voters of an outdated configuration.
      core.becomeFollower(core.term(), 0);
      core.timer().expire();
    }
  }

  /** Rejects a stale pre-vote. Ignoring it could deadlock a cluster migrating to pre-vote. */
  void rejectLowerTerm(Message message) {
    emitVoteDecided(request(message), false);
    Message.Builder response = core.newResponse(message, MessageType.MsgPreVoteResp);
    core.send(withCommit(response.setTerm(core.term()).setReject(true)));
    shareEntries(message);
  }

  private void emitVoteDecided(VoteRequest request, boolean granted) {
    core.emit(new VoteDecided(request, core.log().last(), core.vote(), core.term(), granted));
  }

  private static VoteRequest request(Message message) {
    return new VoteRequest(
        message.getType(),
        message.getFrom(),
        new EntryId(message.getLogTerm(), message.getIndex()));
  }

  private static MessageType responseTo(MessageType request) {
    return request == MessageType.MsgPreVote ? MessageType.MsgPreVoteResp : MessageType.MsgVoteResp;
  }
}
