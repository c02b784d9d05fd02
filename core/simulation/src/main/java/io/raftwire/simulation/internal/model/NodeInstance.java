// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.node.spi.RequestTracer;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One start of a group's member, and the checks of what it records. */
public final class NodeInstance implements NodeRecorder {

  public final Group group;
  public final Incarnation incarnation;
  public final Machine host;
  public final SimulatedProcess process;
  public final CheckedStateMachine<?, ?, ?> replica;
  private final SimulationLoop loop;
  private final String name;
  private @Nullable RaftNode<ByteString, @Nullable ByteString, CheckedStateMachine<?, ?, ?>> raft;
  private long readyTerm;
  private final @Nullable MemberId formerId;
  private final long formerVote;
  private long firstTerm;
  private Members members = Members.NONE;

  /** The member id. Unless it was given, it is known once the node has started, ticked or led. */
  public MemberId id = MemberId.of(0);

  /** The time since which the node is quiescent, or the maximum if it is awake. */
  public long asleepSince = Long.MAX_VALUE;

  /** The time at which the node last reported other members. */
  public long membersChangedAt;

  /** The time at which the node last woke up, or 0. */
  public long wokeAt;

  /** Whether the state machine fails to take any snapshot. */
  public boolean failsSnapshots;

  /** Whether {@code start()} has completed. */
  public boolean running;

  /** The number of the workload's requests and subscriptions that have yet to terminate. */
  public int outstanding;

  /** The number of pending proposals that the node last recorded. */
  int pending;

  NodeInstance(Group group, Incarnation incarnation, String name) {
    this.group = group;
    this.incarnation = incarnation;
    this.host = incarnation.host;
    this.process = incarnation.process;
    this.loop = process.loop;
    this.name = name;
    this.formerId = group.lastIds.get(host);
    this.formerVote = formerId == null ? 0 : group.consensus.votedTerm(formerId);
    this.replica = CheckedStateMachine.create(group.application, this);
    incarnation.started.add(this);
  }

  /** Makes this the member that clients and checks see on its host. */
  void bind(RaftNode<ByteString, @Nullable ByteString, CheckedStateMachine<?, ?, ?>> raft) {
    this.raft = raft;
    incarnation.nodes.put(group.id, this);
  }

  public RaftNode<ByteString, @Nullable ByteString, CheckedStateMachine<?, ?, ?>> raft() {
    return Objects.requireNonNull(raft);
  }

  public boolean leads() {
    return raft().status().isLeader();
  }

  public boolean asleep() {
    return asleepSince != Long.MAX_VALUE;
  }

  String describe() {
    return raft() + (asleep() ? ", asleep" : "");
  }

  boolean busy() {
    return outstanding > 0 || (running && pending > 0);
  }

  void terminated() {
    // A node waits only a second for a snapshot writer, and a simulated one cannot be interrupted.
    boolean hung =
        process.hangs()
            || process.scheduler(Pool.SNAPSHOT).resumedAt() > loop.now() - 1_000_000_000L;
    boolean slowWriter =
        replica.openWriters() > 0
            && (hung || group.cluster.settings.maxSnapshotLatency >= 1_000_000_000L);
    if (!replica.released() && !slowWriter) {
      violation("terminated without closing the store or a snapshot writer");
    }
    running = false;
    replica.stopped();
  }

  /** Returns whether an error rightly stops a member that has missed a change of the rules. */
  boolean lacksRules(Throwable error) {
    boolean wasAsked =
        group.initialMembers.containsKey(id) && group.consensus.latest().all().containsKey(id);
    return !incarnation.upgraded
        && !wasAsked
        && String.valueOf(error.getMessage()).contains("has the rules version");
  }

  public void violation(String message) {
    violation(message, null);
  }

  public void violation(String message, @Nullable Throwable cause) {
    if (process.alive()) {
      loop.violation(name + ": " + message, cause);
    }
  }

  /** Notes the member id, which a host's transport does not see. */
  void identify(MemberId member) {
    if (member.equals(id) || !process.alive()) {
      return;
    }
    id = member;
    group.lastIds.put(host, member);
    if (group.tombstones.contains(member)) {
      violation("member " + member + " is back after its data was deleted or lost");
    }
    // The node may have reported its first term before its id was known.
    if (member.equals(formerId)) {
      checkVote(firstTerm, formerVote);
    }
  }

  private void checkVote(long term, long voted) {
    // The term is 0 until the log has been read.
    if (term > 0 && term < voted && !host.damaged) {
      violation("has forgotten its vote in term " + voted);
    }
  }

  @Override
  public void cluster(MemberId local, Supplier<ClusterStatus> view) {
    if (incarnation instanceof HostIncarnation) {
      identify(local);
    }
  }

  @Override
  public void status(NodeStatus status) {
    // The status of a member that recovers from a stall conceals that it leads.
    boolean stalled = status.condition() == NodeStatus.Condition.STALLED;
    if (status.isLeader() || (stalled && !status.members().voters().isEmpty())) {
      group.ledVoters.add(status.members().voters());
    }
    if (status.term() > 0 && !group.cluster.founded) {
      violation("is in a cluster that no command has founded");
    }
    if (group.consensus.automatic && status.term() > 0) {
      firstTerm = firstTerm == 0 ? status.term() : firstTerm;
      if (raft != null) {
        identify(raft.id());
      } else if (status.isLeader()) {
        status.leader().ifPresent(this::identify);
      }
    }
    if (!status.members().equals(members)) {
      members = status.members();
      membersChangedAt = loop.now();
      if (group.consensus.tookEffect(members) && members.isJoint()) {
        loop.count(Statistic.JOINT_CONFIGURATION);
        group.onJoint.accept(this);
        group.cluster.onJoint.accept(incarnation);
      }
    }
    checkVote(status.term(), group.consensus.votedTerm(id));
    if (status.comparison().needsOperator() && !group.mayDiverge) {
      violation(
          "the digests of the states differ: "
              + status.comparison()
              + " (expected: a stateDigest that depends only on the state)");
    }
    if (process.alive()) {
      group.onStatus.accept(this, status);
    }
    if (!process.alive() || !status.isLeader() || id.value() == 0) {
      return;
    }
    group.consensus.leads(id.value(), status.term());
    if (host.priority == 0
        && status.readyToLead()
        && status.members().all().values().stream()
            .anyMatch(other -> other.voter() && other.priority() > 0 && !other.id().equals(id))) {
      violation("is ready to lead with priority 0");
    }
    if (status.readyToLead() && readyTerm != status.term()) {
      readyTerm = status.term();
      if (members.isJoint()) {
        loop.count(Statistic.ELECTED_IN_JOINT_CONFIGURATION);
      }
      loop.note(this + " leads term " + readyTerm);
      group.history.readyToLead(this, replica.position(), readyTerm);
    }
  }

  /** Traces on about half of the members, because requests take another path without a tracer. */
  @Override
  public RequestTracer tracer() {
    return name.hashCode() % 2 == 0 ? RequestTracer.NONE : new CheckedTracer(this);
  }

  @Override
  public void pending(int proposals) {
    pending = proposals;
    // Each one takes 400 bytes of a quarter of the memory. Cancelled ones stay until the next tick.
    if (proposals > 16 + incarnation.settings.memoryBytes / 400) {
      violation("memory is not bounded: " + proposals + " proposals are pending");
    }
  }

  @Override
  public void event(Event event) {
    if (process.alive()) {
      loop.count(event);
      if (event == Event.LEASE_READ) {
        group.consensus.leaseRead(this, id, raft().status().term(), members.voters());
        if (members.isJoint()) {
          group.consensus.leaseRead(this, id, raft().status().term(), members.outgoing());
        }
      }
      loop.note(this + " " + event);
      group.cluster.onEvent.accept(incarnation);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
