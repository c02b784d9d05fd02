// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing.simulation.model;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.node.spi.RequestTracer;
import io.raftwire.testing.simulation.kernel.SimulatedProcess;
import io.raftwire.testing.simulation.kernel.SimulationLoop;
import java.util.Objects;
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
  private boolean writerStalled;
  private Members members = Members.NONE;

  /** The member id, which on a host is known once the node has created its transport. */
  public MemberId id = MemberId.of(0);

  /** The time since which the node is quiescent, or the maximum if it is awake. */
  public long asleepSince = Long.MAX_VALUE;

  /** The time at which the node last reported other members. */
  public long membersChangedAt;

  /** The time at which the node last woke up, or 0. */
  public long wokeAt;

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
            && (hung || group.cluster.settings.snapshotLatency >= 1_000_000_000L);
    if (!replica.released() && !slowWriter) {
      violation("terminated without closing the store or a snapshot writer");
    }
    running = false;
    replica.stopped();
  }

  public void violation(String message) {
    violation(message, null);
  }

  public void violation(String message, @Nullable Throwable cause) {
    if (process.alive()) {
      loop.violation(name + ": " + message, cause);
    }
  }

  @Override
  public void status(NodeStatus status) {
    if (!status.members().equals(members)) {
      members = status.members();
      membersChangedAt = loop.now();
      group.consensus.tookEffect(members);
    }
    // The term is 0 until the log has been read.
    long voted = group.consensus.votedTerm(id);
    if (status.term() > 0 && status.term() < voted && !host.damaged) {
      violation("has forgotten its vote in term " + voted);
    }
    if (!process.alive() || !status.isLeader()) {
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
  }

  /** Returns the number of open snapshot writers, except one that has lost its permit. */
  int permittedWriters() {
    return writerStalled ? 0 : replica.openWriters();
  }

  @Override
  public void event(Event event) {
    if (process.alive()) {
      loop.count(event);
      switch (event) {
        case SNAPSHOT_STALLED -> writerStalled = true;
        case SNAPSHOT_TAKEN, SNAPSHOT_FAILED -> writerStalled = false;
        case LEASE_READ ->
            group.consensus.leaseRead(this, id, raft().status().term(), members.voters());
        default -> {}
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
