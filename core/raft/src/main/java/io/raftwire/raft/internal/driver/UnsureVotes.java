// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static io.raftwire.raftpb.MessageType.MsgPreVoteResp;
import static io.raftwire.raftpb.MessageType.MsgVoteResp;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.Message;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a candidate count the votes of {@linkplain EmptyStart unsure} members only if its other
 * voters meet every quorum. One of those then has each committed entry, and has compared its log
 * with the candidate's.
 */
final class UnsureVotes {

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  private static final ByteString MARK = ByteString.copyFromUtf8("UnsureVote");
  private static final int ELECTIONS_BEFORE_WARNING = 2;

  private final RawNode node;
  private final MemberId id;
  private final Set<Long> unsure = new TreeSet<>();
  private Witnesses voters;
  private long term;
  private int failedElections;

  UnsureVotes(RawNode node, MemberId id) {
    this.node = node;
    this.id = id;
    voters = new Witnesses(node);
  }

  /**
   * Turns a vote into that of an unsure member. It has the form of a rejected pre-vote, which Go's
   * candidates ignore. That also reports the commit index, which a candidate may need in order to
   * know the members.
   */
  static void mark(Message.Builder vote, long commit, long termAtCommit) {
    vote.setType(MsgPreVoteResp)
        .setReject(true)
        .setCommit(commit)
        .setRejectHint(termAtCommit)
        .setContext(MARK);
  }

  /** Returns whether a message is the response to a request for a vote, marked or not. */
  static boolean isVoteResponse(Message message) {
    return message.getType() == MsgVoteResp
        || (message.getType() == MsgPreVoteResp && message.getContext().equals(MARK));
  }

  /** Notes such a response after the algorithm, and passes on the marked votes once they count. */
  void count(Message response) {
    boolean sure = response.getType() == MsgVoteResp;
    if (response.getTerm() != node.status().term() || (sure && response.getReject())) {
      return;
    }
    if (term != response.getTerm()) {
      startElection(response.getTerm());
    }
    if (sure) {
      voters.add(response.getFrom());
    } else {
      unsure.add(response.getFrom());
    }
    if (voters.meetEveryQuorum()) {
      Message.Builder vote = Message.newBuilder().setType(MsgVoteResp).setTo(id.value());
      unsure.forEach(from -> node.step(vote.setTerm(term).setFrom(from).build()));
    }
  }

  private void startElection(long next) {
    boolean leaderless = node.termAt(node.lastIndex()).orElse(0) < term;
    failedElections = leaderless && !unsure.isEmpty() ? failedElections + 1 : 0;
    if (failedElections == ELECTIONS_BEFORE_WARNING) {
      log.warn(
          "{}: the votes of the members {} do not count, since those have started with an empty"
              + " storage. Start the voters that are down. If they are lost for good, forceVoting on"
              + " the emptied members continues without the writes that only the lost ones had",
          id,
          unsure.stream().map(MemberId::of).toList());
    }
    term = next;
    voters = new Witnesses(node);
    voters.add(id.value());
    unsure.clear();
  }
}
