// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static io.raftwire.raftpb.MessageType.MsgApp;
import static io.raftwire.raftpb.MessageType.MsgHeartbeat;
import static io.raftwire.raftpb.MessageType.MsgPreVote;
import static io.raftwire.raftpb.MessageType.MsgPreVoteResp;
import static io.raftwire.raftpb.MessageType.MsgSnap;
import static io.raftwire.raftpb.MessageType.MsgVote;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member that has started empty out of every quorum, since it may have lost votes and
 * entries (Viewstamped Replication Revisited, section 4.3). Such a member is <i>unsure</i>. It
 * follows a leader, but does not campaign, confirms no read, and acknowledges nothing that the
 * leader could commit. {@link UnsureVotes} decides whether its vote counts.
 *
 * <p>It becomes sure in one of two ways. It takes part in the founding election, before which there
 * is nothing to lose. Or it catches up with a leader, and {@link Witnesses} report that they know
 * no later term. Every quorum to which it belonged before its start has one of them. So no such
 * quorum has elected a later leader, and this leader has all that they have committed.
 *
 * <p>This assumes that no election is still in progress from before the loss of the storage.
 */
final class EmptyStart {

  /** The term of the founding entries, which has no leader. */
  static final long FOUNDING_TERM = 1;

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  // Stored as the vote, so that a restart keeps the doubt. No member can have this id.
  private static final long UNKNOWN_VOTE = RawNode.LOCAL_APPEND_THREAD;
  private static final ByteString UNSURE = ByteString.copyFromUtf8("Unsure");
  // An ordinary election, with a split vote, takes less time.
  private static final int TIMEOUTS_BEFORE_WARNING = 4;

  private final RawNode node;
  private final RaftConfig config;
  private boolean unsure;
  // Whether the next write ends the doubt.
  private boolean recovered;
  private boolean founder;
  private boolean knowsOfLeader;
  private boolean hasLeadersEntry;
  private long blockedTicks;

  // The latest leader with its term, and the commit indexes of its first append and last heartbeat.
  private long leader;
  private long term;
  private long firstCommit;
  private long heartbeatCommit;

  private final Witnesses witnesses;
  private final Map<Long, Long> witnessCommits = new HashMap<>();
  private final Set<Long> askedInTick = new HashSet<>();

  EmptyStart(RawNode node, RaftConfig config, HardState stored) {
    this.node = node;
    this.config = config;
    witnesses = new Witnesses(node);
    unsure = stored.getVote() == UNKNOWN_VOTE || (stored.getTerm() == 0 && node.lastIndex() == 0);
    founder = stored.getTerm() <= FOUNDING_TERM || stored.getVote() == config.id();
  }

  /** Returns whether a heartbeat's response is that of an unsure member. */
  static boolean isFromUnsure(Message heartbeatResponse) {
    return heartbeatResponse.getReject();
  }

  boolean isUnsure() {
    return unsure;
  }

  /**
   * Returns whether this member may campaign. With only the founding entries, it would hold a
   * founding election. It must not if it has got those from a leader.
   */
  boolean mayLead() {
    // This runs for each message, and a storage may take a lock to look up a term.
    hasLeadersEntry = hasLeadersEntry || lastTerm() > FOUNDING_TERM;
    return hasLeadersEntry ? !unsure : founder && !knowsOfLeader;
  }

  private long lastTerm() {
    return node.termAt(node.lastIndex()).orElse(0);
  }

  /**
   * Returns what the algorithm may process in the place of a message. A heartbeat commits what its
   * leader takes this member to have acknowledged. If that was before this member's start, the log
   * may by now have a deposed leader's entries there.
   */
  Message distrust(Message message) {
    if (!unsure || message.getType() != MsgHeartbeat || message.getTerm() == lastTerm()) {
      return message;
    }
    if (message.getTerm() == term) {
      heartbeatCommit = Math.max(heartbeatCommit, message.getCommit());
    }
    // The LogCheck finds a commit index after the last entry.
    boolean inLog = message.getCommit() <= node.lastIndex();
    return inLog ? message.toBuilder().clearCommit().build() : message;
  }

  /** Returns whether an append proves that this member has lost what its leader counts on. */
  boolean contradicts(Message append) {
    return unsure
        && append.getType() == MsgApp
        && append.getTerm() == term
        && append.getIndex() <= heartbeatCommit
        && node.termAt(append.getIndex()).orElse(append.getLogTerm()) != append.getLogTerm();
  }

  /** Notes a message that the algorithm has processed. */
  void processed(Message message) {
    if (knowsOfLeader && !unsure) {
      return;
    }
    MessageType type = message.getType();
    long current = node.status().term();
    boolean fromLeader =
        (type == MsgApp || type == MsgHeartbeat || type == MsgSnap) && message.getTerm() == current;
    boolean voteRequest = type == MsgVote || type == MsgPreVote;
    knowsOfLeader |=
        (fromLeader && current > FOUNDING_TERM)
            || (voteRequest && message.getLogTerm() > FOUNDING_TERM);
    if (fromLeader && term != current) {
      leader = message.getFrom();
      term = current;
      firstCommit = 0;
      heartbeatCommit = 0;
    }
    if (type == MsgVote && !knowsOfLeader && node.status().vote() == message.getFrom()) {
      unsure = false;
    } else if (type == MsgApp && fromLeader && firstCommit == 0) {
      firstCommit = message.getCommit(); // Go's leader does not report it as a witness.
    } else if (isFromWitness(message) && message.getTerm() <= current) {
      witnesses.add(message.getFrom());
      witnessCommits.put(message.getFrom(), message.getCommit());
    }
  }

  private static boolean isFromWitness(Message message) {
    return message.getType() == MsgPreVoteResp
        && message.getReject()
        && message.getContext().isEmpty();
  }

  /** Notes the algorithm's hard state, and returns what to save in its place. */
  HardState saving(HardState state) {
    unsure &= state.getVote() != config.id(); // It is a candidate of the founding election.
    if (unsure && !recovered) {
      return state.toBuilder().setVote(UNKNOWN_VOTE).build();
    }
    // It may have voted in this term before its start, so it must not vote again.
    return state.getVote() == UNKNOWN_VOTE ? state.toBuilder().setVote(config.id()).build() : state;
  }

  /** Returns what to send in the place of a message, so that it completes no quorum. */
  Message restrict(Message message, HardState state) {
    if (!unsure) {
      return message;
    }
    long commit = state.getCommit();
    Message.Builder sent = message.toBuilder();
    switch (message.getType()) {
      case MsgVoteResp -> {
        if (!message.getReject()) {
          UnsureVotes.mark(sent, commit, node.termAt(commit).orElse(0));
        }
      }
      case MsgPreVoteResp -> sent.setContext(UNSURE);
      // The context would confirm a read. No leader gives the reject flag another meaning.
      case MsgHeartbeatResp -> sent.clearContext().setReject(true);
      case MsgAppResp -> {
        // A leader counts only the replicas of its own term's entries (Raft paper, section 5.4.2).
        long entryTerm = node.termAt(message.getIndex()).orElse(message.getTerm());
        if (message.getTerm() < node.status().term()) {
          sent.setIndex(
              0); // During the write, the log and the commit index became another leader's.
        } else if (!message.getReject() && entryTerm >= message.getTerm()) {
          sent.setIndex(Math.min(message.getIndex(), commit));
        }
      }
      default -> {}
    }
    return sent.build();
  }

  /**
   * Returns whether this member can now become sure.
   *
   * @param known the last committed entry that is saved, and whose change of members has taken
   *     effect
   * @param hasRead whether it has applied a read index, which a quorum of sure members has
   *     confirmed
   */
  boolean hasCaughtUp(HardState state, long known, boolean hasRead) {
    return isCurrent(state, known)
        && (hasRead || (witnesses.includes(leader) && witnesses.meetEveryQuorum()));
  }

  // Only then does this member know the voters that the leader had after this member's start.
  private boolean isCurrent(HardState state, long known) {
    return unsure
        && !recovered
        && term == state.getTerm()
        && term == lastTerm()
        && term > FOUNDING_TERM
        && known >= Math.max(firstCommit, witnessCommits.getOrDefault(leader, 0L));
  }

  /** Ends the doubt with the next write. Returns what to run once that is durable. */
  Runnable finish() {
    recovered = true;
    return () -> unsure = false;
  }

  /** Like {@link #finish}, by an operator's decision, which may also continue a founding. */
  Runnable force() {
    founder = true;
    knowsOfLeader = false;
    return finish();
  }

  /**
   * Returns the requests for the terms of the missing witnesses. A later term deposes this member's
   * leader.
   */
  List<Message> askWitnesses(ClusterMembers members) {
    if (node.leader() == 0) {
      return List.of();
    }
    return members.voters().stream()
        .map(MemberId::value)
        .filter(id -> id != config.id() && !witnesses.includes(id) && askedInTick.add(id))
        .map(this::termRequest)
        .toList();
  }

  /** Returns an outdated pre-vote, which Go's members also reject with their term. */
  Message termRequest(long to) {
    return Message.newBuilder()
        .setType(MsgPreVote)
        .setFrom(config.id())
        .setTo(to)
        .setTerm(FOUNDING_TERM)
        .setIndex(node.lastIndex())
        .setLogTerm(lastTerm())
        .build();
  }

  /** Warns once if this member waits for others, and not merely for entries. */
  void tick(HardState state, long known, boolean hasLeader) {
    askedInTick.clear();
    boolean blocked = hasLeader ? isCurrent(state, known) : knowsOfLeader && !mayLead();
    blockedTicks = blocked ? blockedTicks + 1 : 0;
    if (blockedTicks == (long) TIMEOUTS_BEFORE_WARNING * config.electionTicks()) {
      log.warn(
          "{}: this member has started with an empty storage, so it may have lost entries. It"
              + " completes no quorum until it has caught up while enough other voters run. Start the"
              + " voters that are down. If they are lost for good, forceVoting on this member"
              + " continues without the writes that only they had",
          MemberId.of(config.id()));
    }
  }
}
