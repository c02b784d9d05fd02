// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing.simulation;

import com.google.protobuf.ByteString;
import io.raftwire.MemberRemovedException;
import io.raftwire.raft.node.Codec;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One start of a host's node, and the checks of how it starts and terminates. */
final class Incarnation implements NodeRecorder {

  static final String DIRECTORY = "data";

  final Host host;
  final SimulatedProcess process;
  final SimulatedFileSystem fileSystem;
  final Replica<?, ?, ?> replica;
  final RaftNode<ByteString, @Nullable ByteString, Replica<?, ?, ?>> node;
  private final Cluster cluster;
  private final EventLoop loop;

  /** Whether {@code start()} has completed. */
  boolean running;

  /** The number of the workload's requests and subscriptions that have yet to terminate. */
  int outstanding;

  /** The number of pending proposals that the node last recorded. */
  int pending;

  private boolean stopping;
  private boolean terminated;
  private long readyTerm;

  Incarnation(Host host, String name) {
    this.host = host;
    this.cluster = host.cluster;
    this.loop = cluster.loop;
    this.process = new SimulatedProcess(loop, name, cluster.settings);
    this.fileSystem = new SimulatedFileSystem(host.disk, process);
    this.replica = Replica.create(cluster.application, host, process);
    RaftNodeBuilder<ByteString, @Nullable ByteString, Replica<?, ?, ?>> builder =
        RaftNode.builder(host.id, replica, Codec.BYTES, Codec.BYTES);
    cluster.settings.configure(builder);
    if (host.initial()) {
      builder.initialMembers(cluster.initialMembers);
    } else if (host.learner) {
      builder.urls(host.urls).joinAsLearner(seeds());
    } else {
      builder.urls(host.urls).join(seeds());
    }
    this.node =
        builder
            .directory(fileSystem.getPath("/", DIRECTORY))
            .transport(cluster.network.factory(host.id, process))
            .environment(process)
            .priority(host.priority)
            .recorder(this)
            .build();
  }

  private String seeds() {
    return cluster.voters().stream()
        .map(id -> cluster.host(id).urls.toString())
        .collect(Collectors.joining(","));
  }

  void start() {
    loop.note(process + " starts");
    cluster.incarnations.add(this);
    if (!host.initial()) {
      cluster.consensus.requested(List.of(), List.of(host.id), 1);
    }
    cluster.onStart.accept(this);
    node.onTermination().subscribe(null, this::terminated, () -> terminated(null));
    node.start().subscribe(null, this::terminated, this::started);
  }

  private void started() {
    if (!process.alive()) {
      return;
    }
    loop.note(process + " has started");
    if (host.swappedWith != null) {
      process.violation("started on the directory of another member");
    }
    if (host.evidentDamage != null) {
      process.violation("started with " + host.evidentDamage);
    }
    if (!host.started && !host.initial()) {
      loop.count(Counter.MEMBER_JOINED);
    }
    running = true;
    host.started = true;
  }

  /** Shuts the node down cleanly, and then runs an action. */
  void stop(Runnable action) {
    loop.note(process + " stops");
    stopping = true;
    outstanding++;
    node.stop()
        .doFinally(signal -> outstanding--)
        .subscribe(
            null,
            error -> {
              if (!(error instanceof RequestException)) {
                process.violation("stop() failed", error);
              }
            },
            () -> {
              if (process.alive()) {
                loop.count(Counter.CLEAN_STOP);
                replica.stopped();
                action.run();
              }
            });
  }

  private void terminated(@Nullable Throwable error) {
    if (terminated || !process.alive()) {
      return;
    }
    terminated = true;
    loop.note(process + " has terminated");
    if (error != null) {
      loop.print("  " + error);
      judge(error);
    } else if (!stopping) {
      process.violation("terminated without a cause");
    }
    if (!replica.released()) {
      process.violation("terminated without closing the store or a snapshot writer");
    }
    running = false;
    replica.stopped();
    fileSystem.cancelCrash();
    host.down();
  }

  private void judge(Throwable error) {
    if (InjectedFault.explains(error)) {
      loop.count(Counter.FAIL_STOP);
    } else if (error instanceof MemberRemovedException && cluster.consensus.mayBeRemoved(host.id)) {
      loop.count(Counter.MEMBER_REMOVED);
      host.retired = loop.chance(0.7);
    } else if (host.damaged || host.swappedWith != null) {
      loop.count(Counter.DIRECTORY_REFUSED);
      host.retired = host.damaged && loop.chance(0.7);
    } else if (!running && (stopping || joinFailed(error))) {
      host.retired = cluster.consensus.latest().removed().contains(host.id);
    } else {
      process.violation(
          (running ? "stopped" : "did not start") + " without an injected cause", error);
    }
  }

  private boolean joinFailed(Throwable error) {
    return !host.initial() && !host.started && error instanceof RequestException;
  }

  void heal() {
    fileSystem.cancelCrash();
    replica.throwAt(0);
    for (Pool pool : Pool.values()) {
      process.scheduler(pool).heal();
    }
  }

  /** Releases what a crashed node holds in this JVM. */
  void release() {
    cluster.incarnations.remove(this);
    process.kill();
    loop.draining = true;
    node.kill().onErrorComplete().subscribe();
    process.drain();
    loop.draining = false;
    try {
      replica.release();
    } catch (Exception e) {
      loop.violation(process + ": closing the state machine failed", e);
    }
  }

  @Override
  public void status(NodeStatus status) {
    // The term is 0 until the log has been read.
    long voted = cluster.consensus.votedTerm(host.id);
    if (status.term() > 0 && status.term() < voted && !host.damaged) {
      process.violation("has forgotten its vote in term " + voted);
    }
    if (!process.alive() || !status.isLeader()) {
      return;
    }
    cluster.consensus.leads(host.id.value(), status.term());
    if (host.priority == 0
        && status.readyToLead()
        && status.members().all().values().stream()
            .anyMatch(
                other -> other.voter() && other.priority() > 0 && !other.id().equals(host.id))) {
      process.violation("is ready to lead with priority 0");
    }
    if (status.readyToLead() && readyTerm != status.term()) {
      readyTerm = status.term();
      loop.note(process + " leads term " + readyTerm);
      cluster.history.readyToLead(process, replica.position(), readyTerm);
    }
  }

  @Override
  public void pending(int proposals) {
    pending = proposals;
  }

  @Override
  public void event(Event event) {
    if (process.alive()) {
      loop.count(event);
      loop.note(process + " " + event);
      cluster.onEvent.accept(this);
    }
  }
}
