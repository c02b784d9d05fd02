// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raftpb.Message;
import io.raftwire.simulation.internal.check.ConsensusChecker;
import io.raftwire.simulation.internal.check.History;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A Raft group, and the checks of what its members do. */
public final class Group {

  public final Cluster cluster;
  public final long id;
  public final Application<?, ?, ?> application;
  public final History history;
  public final ConsensusChecker consensus;
  public final Map<MemberId, PeerUrls> initialMembers = new TreeMap<>();

  /** Whether the operator has begun to delete the group. */
  public boolean deleted;

  /** The next deadline in the latest state of any member. */
  public Optional<Instant> nextDeadline = Optional.empty();

  /** Called when the transport has accepted a message of a member. */
  public BiConsumer<NodeInstance, Message> onSend = (sender, message) -> {};

  /** Called when a member publishes a status. */
  public BiConsumer<NodeInstance, NodeStatus> onStatus = (node, status) -> {};

  /** Called with the first replica on which a joint configuration takes effect. */
  public Consumer<NodeInstance> onJoint = node -> {};

  /** Whether a member may rightly report that states differ. */
  public boolean mayDiverge;

  /** Whether the digests hide a corrupt state, which tests the checks. */
  public boolean digestMissesCorruption;

  /** What is added to each digest from now on, as if a careless release changed all states. */
  public long digestChange;

  /** The operation at which every state machine throws, or a negative number. */
  public long poison = -1;

  /** Called with the index at which a member's state machine throws because of the poison. */
  public ObjLongConsumer<NodeInstance> onPoison = (node, index) -> {};

  /** The instance that this one has replaced, if it was forced or restored. */
  @Nullable Group ended;

  /** The members whose data was deleted or lost, and which must never run again. */
  final Set<MemberId> tombstones = new HashSet<>();

  /** The member id that each host has last used. */
  final Map<Machine, MemberId> lastIds = new HashMap<>();

  /** The time of the loop after which the clocks count, because the group's time was reset. */
  public long clocksSince = -1;

  /** The voters of each configuration in which a member has led. */
  final Set<List<MemberId>> ledVoters = new HashSet<>();

  public Group(Cluster cluster, long id, Application<?, ?, ?> application, List<Machine> hosts) {
    this.cluster = cluster;
    this.id = id;
    this.application = application;
    this.history = new History(cluster.loop, cluster.settings.retainedRequestIds);
    this.consensus = new ConsensusChecker(cluster.loop);
    hosts.forEach(host -> initialMembers.put(host.id, host.urls));
    consensus.requested(List.of(), initialMembers.keySet(), 1);
    consensus.automatic = cluster.hosted || cluster.settings.generatedIds;
    cluster.groups.put(id, this);
  }

  /**
   * Returns whether some hosts can do without the others to enter the cluster. That takes all
   * initial members, or one that has founded the cluster.
   */
  public boolean canAdmit(List<MemberId> hosts) {
    List<MemberId> admitted = hosts.stream().filter(cluster.network::isAdmitted).toList();
    return admitted.size() == hosts.size()
        || admitted.stream().anyMatch(initialMembers::containsKey)
        || hosts.containsAll(initialMembers.keySet());
  }

  /** Returns the instance that a host is about to found with this one's data up to a position. */
  public Group succeed(Machine founder, long position) {
    Group next = new Group(cluster, id, application, List.of());
    next.ended = this;
    next.history.inherit(history, position);
    lastIds.remove(founder);
    // A host may have failed before it has reported a removal. Its next replica is the successor's.
    lastIds
        .keySet()
        .removeIf(
            host ->
                host.current instanceof HostIncarnation program
                    && program.running
                    && !program.raft.catalog().storedGroups().contains(id));
    return next;
  }

  /** Notes that the data of a host's member is gone. */
  void bury(Machine host) {
    MemberId member = lastIds.remove(host);
    if (member != null) {
      tombstones.add(member);
    }
  }

  /** Returns whether the members are exactly the running nodes, as voters at their URLs. */
  public boolean isSettled() {
    Map<MemberId, PeerUrls> running = new TreeMap<>();
    up().forEach(node -> running.put(node.id, node.host.urls));
    for (NodeInstance node : up()) {
      Members members = node.raft().status().members();
      if (!members.all().keySet().equals(running.keySet())
          || !members.all().values().stream()
              .allMatch(one -> one.voter() && Objects.equals(one.urls(), running.get(one.id())))) {
        return false;
      }
    }
    return running.isEmpty() == deleted;
  }

  /** Returns a host's node, if it is starting, running or stopping. */
  public @Nullable NodeInstance node(Machine host) {
    NodeInstance node = host.current == null ? null : host.current.nodes.get(id);
    return node != null && equals(node.group) ? node : null;
  }

  /** Returns the nodes that are starting, running or stopping. */
  public List<NodeInstance> up() {
    List<NodeInstance> up = new ArrayList<>();
    for (Machine host : cluster.hosts) {
      NodeInstance node = node(host);
      if (node != null) {
        up.add(node);
      }
    }
    return up;
  }

  /** Returns the nodes that consider themselves the leader. */
  public List<NodeInstance> leaders() {
    return up().stream().filter(NodeInstance::leads).toList();
  }

  /** Returns the latest configuration's voters, or the initial members until they are applied. */
  public List<MemberId> voters() {
    return voters(consensus.latest());
  }

  public List<MemberId> voters(Members members) {
    return members.all().size() + members.removed().size() < initialMembers.size()
        ? List.copyOf(initialMembers.keySet())
        : members.voters();
  }

  /** Returns the milliseconds by which the clocks of any majority have been ahead at most. */
  long maxQuorumOffset() {
    // Without jumps, the ids may be generated. Inherited data has the time of other machines.
    if (cluster.loop.maxClockOffset == 0 || history.isInherited()) {
      return cluster.loop.maxClockOffset;
    }
    long max = Long.MIN_VALUE;
    for (List<MemberId> voters : ledVoters) {
      long[] offsets =
          voters.stream()
              .mapToLong(voter -> cluster.host(voter).maxClockOffset(clocksSince))
              .sorted()
              .toArray();
      max = Math.max(max, offsets[(offsets.length - 1) / 2]);
    }
    return max;
  }

  /** Returns the URLs through which a new member joins. */
  public String seeds() {
    return voters().stream()
        .map(id -> cluster.host(id).urls.toString())
        .collect(Collectors.joining(","));
  }

  @Override
  public String toString() {
    return "group " + id;
  }
}
