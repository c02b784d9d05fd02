// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** One start of a single {@link RaftNode}. */
public final class NodeIncarnation extends Incarnation {

  private final Group group;
  private final NodeInstance node;

  NodeIncarnation(Machine host, String name) {
    super(host, name);
    this.group = Objects.requireNonNull(cluster.groups.get(0L));
    this.node = new NodeInstance(group, this, name);
    RaftNodeBuilder<ByteString, @Nullable ByteString, CheckedStateMachine<?, ?, ?>> builder;
    if (cluster.settings.generatedIds) {
      builder = RaftNode.builder(node.replica, cluster.codecs);
      builder.urls(host.urls).initialMembers(cluster.initialMembers());
    } else {
      node.id = host.id;
      builder = RaftNode.builder(host.id, node.replica, cluster.codecs);
      if (!joinsWithId() && !isStranded()) {
        builder.initialMembers(group.initialMembers);
      } else {
        builder.urls(host.urls).join(group.seeds()).learner(host.learner);
      }
    }
    settings.configure(builder);
    node.bind(
        configure(builder)
            .transport(cluster.network.factory(host.id, process))
            .priority(host.priority)
            .recorder(node)
            .build());
  }

  @Override
  public Mono<Void> found() {
    return node.raft().found();
  }

  @Override
  public Mono<Void> backup(Path file) {
    return node.raft().backup(file);
  }

  @Override
  public boolean isReady() {
    return node.raft().status().ready();
  }

  @Override
  Mono<Void> doStart() {
    group.consensus.starts(node.id);
    if (joinsWithId()) {
      group.consensus.requested(List.of(), List.of(host.id), 1);
      // A joiner waits for its seeds for good, so the operator replaces them once all are removed.
      List<MemberId> seeds = group.voters();
      loop.repeat(
          cluster.timeouts(5),
          () -> equals(host.current) && joining(),
          () -> {
            if (group.consensus.latest().removed().containsAll(seeds)) {
              host.crash(false);
            }
          });
    } else if (!cluster.settings.generatedIds && !isStranded()) {
      loop.repeat(
          cluster.timeouts(5),
          () -> equals(host.current) && !cluster.network.isAdmitted(host.id),
          () -> {
            if (isStranded()) {
              host.crash(false);
            }
          });
    }
    return node.raft().start();
  }

  @Override
  Mono<Void> doStop() {
    return node.raft().stop();
  }

  @Override
  Mono<Void> doKill() {
    return node.raft().kill();
  }

  @Override
  Mono<Void> onTermination() {
    return node.raft().onTermination();
  }

  @Override
  void onStarted() {
    if (host.swappedWith != null) {
      process.violation("started on the directory of another member");
    }
    if (host.evidentDamage != null) {
      process.violation("started with " + host.evidentDamage);
    }
    if (joinsWithId() && !host.started) {
      loop.count(Statistic.MEMBER_JOINED);
    }
    node.running = true;
    cluster.onRunning.accept(node);
  }

  @Override
  boolean excuses(Throwable error) {
    if (error instanceof MemberRemovedException && group.consensus.mayBeRemoved(host.id)) {
      loop.count(Statistic.MEMBER_REMOVED);
      host.retired = !cluster.settings.generatedIds && loop.chance(0.7);
    } else if (host.damaged || host.swappedWith != null) {
      loop.count(Statistic.DIRECTORY_REFUSED);
      host.retired = host.damaged && loop.chance(0.7);
    } else if ((!running && stopping) || (joining() && error instanceof RequestException)) {
      host.retired = group.consensus.latest().removed().contains(host.id);
    } else {
      return false;
    }
    return true;
  }

  private boolean joinsWithId() {
    return !cluster.settings.generatedIds && !group.initialMembers.containsKey(host.id);
  }

  /**
   * Returns whether the other founders were removed before this one had learned of the cluster. Its
   * log then names the remedy, which is to configure it to join.
   */
  private boolean isStranded() {
    Set<MemberId> others = new HashSet<>(group.initialMembers.keySet());
    return others.remove(host.id)
        && !others.isEmpty()
        && !cluster.network.isAdmitted(host.id)
        && group.consensus.latest().removed().containsAll(others);
  }

  private boolean joining() {
    return joinsWithId() && !cluster.network.isAdmitted(host.id);
  }
}
