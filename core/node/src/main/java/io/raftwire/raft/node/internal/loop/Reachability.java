// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.leadership.Quiescence;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proposal.Proposals;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Handles what the transport and the discovery report about the links to the other members. */
final class Reachability {

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final HostMonitor monitor;
  private final Quiescence quiescence;
  private final Proposals proposals;

  Reachability(
      NodeContext node,
      RaftState state,
      Peers peers,
      HostMonitor monitor,
      Quiescence quiescence,
      Proposals proposals) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.monitor = monitor;
    this.quiescence = quiescence;
    this.proposals = proposals;
  }

  /** Handles an outgoing message that the transport did not accept. */
  void dropped(Message message) {
    if (message.getType() == MessageType.MsgProp) {
      proposals.dropped(message);
    } else if (!PeerMessages.isNotice(message)) {
      state.raft.reportUnreachable(message.getTo());
    }
  }

  void reportUnreachable(MemberId host) {
    for (MemberId id : peers.ids()) {
      if (node.settings().addressing().hostOf(id).equals(host)) {
        state.raft.reportUnreachable(id.value());
      }
    }
    // On a host, the router reports the loss once for all groups.
    if (node.settings().addressing() == Addressing.BY_MEMBER) {
      monitor.lost(host, 0);
    }
  }

  void peerFound(MemberId id, PeerUrls urls, boolean mayAdd) {
    if (!peers.members().removed().contains(id)) {
      monitor.called(id);
    }
    if (peers.found(id, urls, mayAdd)) {
      quiescence.wake();
    }
  }

  @Nullable PeerUrls leaderUrls() {
    if (state.leader == 0) {
      return null;
    }
    return state.isLeader() ? node.urls() : peers.urls(MemberId.of(state.leader));
  }

  List<Member> silentMembers() {
    // A follower receives messages only from its leader. The leader must be active, because a
    // learner never campaigns and so remembers one that is gone.
    if (state.leader != 0 && !state.isLeader() && !isSilent(MemberId.of(state.leader))) {
      return List.of();
    }
    return peers.members().all().values().stream().filter(member -> isSilent(member.id())).toList();
  }

  private boolean isSilent(MemberId id) {
    return !peers.isActive(id) && !quiescence.reliesOn(id.value());
  }
}
