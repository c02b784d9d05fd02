// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberId;
import io.raftwire.raft.internal.rules.ElectionPacer;
import io.raftwire.raft.node.internal.leadership.LeaderContact;
import io.raftwire.raft.node.internal.leadership.Leadership;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.read.Reads;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the parts of a replica of a new leader or term. The status is published before a request
 * can complete that implies the new leader.
 */
final class LeaderChange {

  private static final Logger log = LoggerFactory.getLogger(LeaderChange.class);

  private final NodeContext node;
  private final RaftState state;
  private final ElectionPacer elections;
  private final LeaderContact contact;
  private final Leadership leadership;
  private final Runnable publishStatus;
  private final ProposalGate proposals;
  private final Reads reads;
  private long knownTerm;

  LeaderChange(
      NodeContext node,
      RaftState state,
      ElectionPacer elections,
      LeaderContact contact,
      Leadership leadership,
      Runnable publishStatus,
      ProposalGate proposals,
      Reads reads) {
    this.node = node;
    this.state = state;
    this.elections = elections;
    this.contact = contact;
    this.leadership = leadership;
    this.publishStatus = publishStatus;
    this.proposals = proposals;
    this.reads = reads;
    // A new log may be marked with term 1, whose leader is yet to come.
    this.knownTerm = state.commitIndex > state.startIndex ? state.term : 0;
  }

  void announce() {
    if (state.leader != 0) {
      log.atLevel(node.routine())
          .log("{}: the leader is {} in term {}", node, MemberId.of(state.leader), state.term);
      // A member that reconnects or restarts finds the leader of a term that it knows already.
      if (state.term > knownTerm) {
        knownTerm = state.term;
        node.recorder().leaderChanged();
      }
      elections.leaderElected();
    }
    contact.leaderChanged();
    leadership.leaderChanged();
    publishStatus.run();
    proposals.leaderChanged();
    reads.retry();
    leadership.leaderPublished();
  }
}
