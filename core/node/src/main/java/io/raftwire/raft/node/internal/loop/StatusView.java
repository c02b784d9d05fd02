// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberId;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.leadership.LeaderContact;
import io.raftwire.raft.node.internal.leadership.Leadership;
import io.raftwire.raft.node.internal.leadership.Quiescence;
import io.raftwire.raft.node.internal.membership.ClusterViews;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.ClusterView;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Describes this member and its view of the cluster, for callers and for the recorder. */
final class StatusView {

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final Leadership leadership;
  private final LeaderContact contact;
  private final Quiescence quiescence;
  private final ClusterMode clusterMode;
  private final Applier<?, ?> applier;
  private @Nullable NodeStatus lastStatus;

  StatusView(
      NodeContext node,
      ReplicaParts parts,
      RaftState state,
      Peers peers,
      Leadership leadership,
      LeaderContact contact,
      Quiescence quiescence) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.leadership = leadership;
    this.contact = contact;
    this.quiescence = quiescence;
    this.clusterMode = parts.clusterMode();
    this.applier = parts.applier();
  }

  /** Returns the current status. Most bursts change nothing, and then get the previous object. */
  NodeStatus status() {
    long applied = applier.appliedIndex();
    Condition condition = leadership.condition();
    // A member of a foreign cluster names the leader that Raft remembers, as etcd does.
    boolean hasLeader =
        condition == Condition.STATE_DIFFERS
            ? contact.hasLeader()
            : condition != Condition.NO_LEADER;
    boolean named = state.leader != 0 && (hasLeader || !clusterMode.isNative());
    boolean readyToLead =
        state.isReadyToLead()
            && !leadership.leadsAsLastResort()
            && applier.check().condition() == Condition.READY;
    StateComparison comparison = applier.check().status();
    NodeStatus last = lastStatus;
    if (last == null
        || last.role() != state.role
        || (last.leader().isPresent() ? last.leader().get().value() : 0)
            != (named ? state.leader : 0)
        || last.term() != state.term
        || last.commitIndex() != state.commitIndex
        || last.appliedIndex() != applied
        || last.condition() != condition
        || last.readyToLead() != readyToLead
        || !last.comparison().equals(comparison)
        || !Objects.equals(last.members(), peers.members())) {
      Optional<MemberId> leader = named ? Optional.of(MemberId.of(state.leader)) : Optional.empty();
      last =
          new NodeStatus(
              state.role,
              leader,
              state.term,
              state.commitIndex,
              applied,
              condition,
              readyToLead,
              peers.members(),
              comparison);
      lastStatus = last;
    }
    return last;
  }

  /** Returns what this member knows about all members. Only a quorum's leader knows their lag. */
  ClusterView view() {
    boolean leads = contact.leadsQuorum();
    ClusterView.Builder view =
        ClusterView.newBuilder()
            .setLeader(leads ? node.id().value() : 0)
            .setTerm(state.term)
            .setCommitIndex(state.commitIndex);
    for (Member member : peers.members().all().values()) {
      long id = member.id().value();
      ClusterView.Row.Builder row =
          view.addMembersBuilder()
              .setId(id)
              .setVoter(member.voter() || peers.members().outgoing().contains(member.id()))
              .setUrls(member.urls().toString());
      long lag = leads ? lag(member.id()) : -1;
      if (lag >= 0) {
        row.setLag(lag);
      }
      Long silent = peers.silentNanos(member.id());
      if (id == node.id().value()
          || quiescence.reliesOn(id)
          || contact.vouching().covers(member.id())) {
        row.setSilentNanos(0);
      } else if (silent != null) {
        row.setSilentNanos(silent);
      }
    }
    return view.build();
  }

  void progress(Request<Map<MemberId, PeerProgress>> request) {
    Map<MemberId, PeerProgress> progress = new TreeMap<>();
    state.raft.status().progress().forEach((id, peer) -> progress.put(MemberId.of(id), peer));
    request.complete(progress);
  }

  /** Reports the lag and the view to the recorder. */
  void record() {
    if (!NodeRecorder.NONE.equals(node.recorder())) {
      node.recorder().followerLag(state.isLeader() ? maxLag() : 0);
      node.recorder().cluster(node.id(), () -> ClusterViews.toStatus(view()));
    }
  }

  private long maxLag() {
    Set<MemberId> members = peers.members().all().keySet();
    long max = members.size() > 1 ? -1 : 0;
    for (MemberId member : members) {
      max = member.value() == state.leader ? max : Math.max(max, lag(member));
    }
    return max;
  }

  /** Returns the number of committed entries that a member lacks, or -1 if that is unknown. */
  private long lag(MemberId member) {
    long match = state.raft.match(member.value());
    // A new leader starts at match index 0, although a member that is dead or is receiving a
    // snapshot may have nearly all entries.
    return match > 0 ? Math.max(0, state.commitIndex - match) : -1;
  }
}
