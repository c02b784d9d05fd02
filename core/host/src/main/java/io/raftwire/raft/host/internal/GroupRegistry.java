// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.GroupType;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.internal.transport.HostRouter;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.concurrent.Blocking;
import io.raftwire.raft.node.internal.concurrent.Permits;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.lifecycle.DefaultRaftNode;
import io.raftwire.raft.node.internal.lifecycle.Lifecycle;
import io.raftwire.raft.node.internal.lifecycle.NodeSpec;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.membership.InitialMembers;
import io.raftwire.raft.node.internal.membership.Origin;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.OwnId;
import io.raftwire.raft.node.internal.serve.GroupAccess;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.storage.internal.identity.Identity;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * The nodes of a host's groups. A group has at most one node at a time, which stays registered
 * until it has released everything. Methods may be called from any thread; those that change a
 * group must run within {@link #serially}.
 */
final class GroupRegistry {

  // A start passes the Raft thread's queue several times. With more starts at a time, that queue
  // grows until heartbeats time out, which causes further work.
  private static final int MAX_STARTS_PER_THREAD = 16;

  // A start that takes longer is probably waiting for its state machine.
  private static final long START_TURN_MILLIS = 200;

  private static final Logger log = LoggerFactory.getLogger(RaftHost.class);

  private static final String REMEDY =
      "call admin().removeReplica and then addReplica for this group and host";

  private final ReplicaRuntime host;
  private final HostRouter router;
  private final Permits starts;
  private final GroupStore store;
  private final GroupAccess access;
  private final HostRecorder recorder;
  // The last type is the builder's, which includes all groups.
  private final List<GroupType<?, ?, ?>> types;
  private final Map<Long, DefaultRaftNode<?, ?, ?>> nodes = new ConcurrentSkipListMap<>();
  private final Set<Consumer<DefaultRaftNode<?, ?, ?>>> observers = new CopyOnWriteArraySet<>();
  // The completion of each group's last operation, while that is pending.
  private final Map<Long, Sinks.Empty<Void>> operations = new ConcurrentHashMap<>();

  GroupRegistry(
      ReplicaRuntime host,
      HostRouter router,
      GroupStore store,
      List<GroupType<?, ?, ?>> types,
      GroupAccess access) {
    this.access = access;
    this.host = host;
    this.router = router;
    this.store = store;
    this.starts = new Permits(MAX_STARTS_PER_THREAD * host.config.threads());
    this.recorder = host.config.recorder();
    this.types = types;
  }

  GroupType<?, ?, ?> typeOf(long group) {
    try {
      return types.stream().filter(type -> type.groups().test(group)).findFirst().orElseThrow();
    } catch (Throwable e) {
      throw new RaftwireException("cannot determine the type of group " + group + ": " + e, e);
    }
  }

  List<GroupType<?, ?, ?>> types() {
    return types;
  }

  /** Returns the end of the operations that have been subscribed to. */
  Mono<Void> idle() {
    return Mono.when(new TreeMap<>(operations).values().stream().map(Sinks.Empty::asMono).toList());
  }

  /** Returns whether an operation on a group is pending. */
  boolean isBusy(long group) {
    return operations.containsKey(group);
  }

  @Nullable DefaultRaftNode<?, ?, ?> running(long group) {
    DefaultRaftNode<?, ?, ?> node = nodes.get(group);
    return node != null && node.lifecycle.isRunning() ? node : null;
  }

  Map<Long, RaftNode<?, ?, ?>> running() {
    Map<Long, RaftNode<?, ?, ?>> running = new TreeMap<>();
    nodes.forEach(
        (group, node) -> {
          if (node.lifecycle.isRunning()) {
            running.put(group, node);
          }
        });
    return running;
  }

  /** Emits each present node, and each later one before its start. It never completes. */
  Flux<DefaultRaftNode<?, ?, ?>> nodes() {
    return Flux.create(
        sink -> {
          Consumer<DefaultRaftNode<?, ?, ?>> observer = sink::next;
          // A node that is created meanwhile must be emitted exactly once.
          synchronized (observers) {
            observers.add(observer);
            nodes.values().forEach(observer);
          }
          sink.onDispose(() -> observers.remove(observer));
        });
  }

  boolean isReady(long group) {
    DefaultRaftNode<?, ?, ?> node = running(group);
    return node != null && node.status().ready();
  }

  boolean isAnyReady() {
    return nodes.keySet().stream().anyMatch(this::isReady);
  }

  /** Runs an operation after the group's earlier ones. It continues if the caller cancels. */
  <T> Mono<T> serially(long group, Supplier<Mono<T>> operation) {
    Scheduler worker = host.config.scheduler(Environment.Pool.RAFT, group);
    return Mono.create(
        sink -> {
          Sinks.Empty<Void> done = Sinks.empty();
          Sinks.Empty<Void> earlier = operations.put(group, done);
          (earlier == null ? Mono.<Void>empty() : earlier.asMono())
              .publishOn(worker)
              .then(
                  Mono.defer(
                      () ->
                          host.running.isStopping()
                              ? Mono.error(host.notRunning())
                              : operation.get()))
              .materialize()
              .subscribe(
                  signal -> {
                    operations.remove(group, done);
                    done.tryEmitEmpty();
                    Throwable error = signal.getThrowable();
                    if (error == null) {
                      sink.success(signal.get());
                    } else {
                      sink.error(error);
                    }
                  });
        });
  }

  /**
   * Starts a stored group unless it is running.
   *
   * @param created whether the replica was stored just now, and so has never run
   */
  Mono<RaftNode<?, ?, ?>> start(long group, boolean created) {
    RaftNode<?, ?, ?> running = running(group);
    if (running != null) {
      return Mono.just(running);
    }
    Mono<RaftNode<?, ?, ?>> start =
        Blocking.call(host.applyPool, () -> create(group, typeOf(group)))
            .flatMap(node -> node.lifecycle.start(created).thenReturn(node));
    return stop(group).then(Mono.defer(() -> inTurn(group, start)));
  }

  /** Logs the failure of a start for which no caller waits. */
  void notStarted(long group, Throwable cause) {
    if (!host.running.isStopping()) {
      log.error(
          "{}: group {} stays stopped: {}",
          host.config,
          group,
          cause.getMessage(),
          cause.getCause());
    }
  }

  /** Runs a start when a permit is free, which it keeps until it is done or its turn is over. */
  private <T> Mono<T> inTurn(long group, Mono<T> start) {
    Scheduler worker = host.config.scheduler(Environment.Pool.RAFT, group);
    Sinks.Empty<Void> granted = Sinks.empty();
    Permits.Permit permit = starts.request(() -> worker.schedule(granted::tryEmitEmpty));
    return (permit.isGranted() ? Mono.<Void>empty() : granted.asMono())
        .then(
            Mono.using(
                () -> worker.schedule(permit::release, START_TURN_MILLIS, TimeUnit.MILLISECONDS),
                timer -> host.running.isStopping() ? Mono.error(host.notRunning()) : start,
                timer -> {
                  timer.dispose();
                  permit.release();
                }));
  }

  private <C, R extends @Nullable Object, S extends StateMachine<C, R>>
      DefaultRaftNode<?, ?, ?> create(long group, GroupType<C, R, S> type) throws IOException {
    Identity identity = store.identity(group);
    Arguments.check(
        identity != null && store.isRegistered(group),
        "group",
        group,
        "one that has a replica on " + host.config);
    PeerUrls own = router.urls();
    Origin origin =
        new Origin(InitialMembers.NONE, List.of(), true, KnownUrls.NONE, store.backup(group));
    NodeContext context =
        new NodeContext(
            host.config,
            group,
            OwnId.proposed(Objects.requireNonNull(identity).member()),
            own,
            Member.DEFAULT_PRIORITY,
            recorder.group(group),
            member -> store.stateDirectory(group, member),
            REMEDY);
    S machine;
    try {
      machine =
          Objects.requireNonNull(type.stateMachines().apply(group), "the factory returned null");
    } catch (Throwable e) {
      recordStop(group, true);
      throw new RaftwireException(
          "cannot create the state machine of group " + group + ": " + e, e);
    }
    NodeSpec<C, R, S> spec =
        new NodeSpec<>(
            context, origin, ClusterMode.NATIVE, machine, type.codecs(), /* discovers= */ false);
    Lifecycle<C, R> replica;
    try {
      replica = host.newReplica(spec, router, why -> released(group, why));
    } catch (RequestException stopping) {
      recordStop(group, false);
      throw stopping;
    }
    DefaultRaftNode<C, R, S> node =
        new DefaultRaftNode<>(spec, replica, replica, () -> access.handle(group, type.codecs()));
    synchronized (observers) {
      nodes.put(group, node);
      observers.forEach(observer -> observer.accept(node));
    }
    return node;
  }

  private Mono<Void> released(long group, Termination why) {
    return Mono.fromRunnable(
        () -> {
          recordStop(group, why.cause() != null && !why.isRemoval());
          nodes.remove(group);
        });
  }

  private void recordStop(long group, boolean failed) {
    if (failed) {
      recorder.groupFailed(group);
    }
    recorder.groupStopped(group);
    host.running.setStopped(group, true);
  }

  Mono<Void> remove(long group) {
    return stop(group)
        .then(Mono.defer(() -> store.remove(group)))
        .doOnSuccess(done -> host.running.setStopped(group, false));
  }

  Mono<Void> stop(long group) {
    DefaultRaftNode<?, ?, ?> node = nodes.get(group);
    return node == null ? Mono.empty() : node.stop();
  }
}
