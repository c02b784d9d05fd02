// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MultiplexTransport;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.raft.node.GroupType;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.host.HostResources;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.startup.ClusterMode;
import io.raftwire.raft.node.internal.startup.GroupStore;
import io.raftwire.raft.node.internal.startup.Origin;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.internal.support.OwnId;
import io.raftwire.raft.node.internal.support.Permits;
import io.raftwire.raft.node.internal.support.Termination;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.storage.identity.Identity;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * The nodes of a shared host. A group has at most one node at a time, which stays registered until
 * it has released everything. Methods may be called from any thread; those that change a group must
 * run within {@link #serially}.
 */
final class GroupRegistry {

  // A start passes the Raft thread's queue several times. With more starts at a time, that queue
  // grows until hellos and heartbeats time out, which causes further work.
  private static final int MAX_STARTS_PER_THREAD = 16;

  // A start that takes longer is probably waiting for a peer or for its state machine.
  private static final long START_TURN_MILLIS = 200;

  private final HostResources host;
  private final Permits starts;
  private final GroupStore store;
  private final HostRecorder recorder;
  // The last type is the builder's, which includes all groups.
  private final List<GroupType<?, ?, ?>> types;
  private final Map<Long, DefaultRaftNode<?, ?, ?>> nodes = new ConcurrentSkipListMap<>();
  // The completion of each group's last operation, while that is pending.
  private final Map<Long, Sinks.Empty<Void>> operations = new ConcurrentHashMap<>();
  private volatile @Nullable MultiplexTransport transport;
  private volatile boolean closed;

  GroupRegistry(HostResources host, GroupStore store, List<GroupType<?, ?, ?>> types) {
    this.host = host;
    this.store = store;
    this.starts = new Permits(MAX_STARTS_PER_THREAD * host.config.threads());
    this.recorder = host.config.recorder();
    this.types = types;
  }

  boolean has(GroupType<?, ?, ?> type) {
    return types.contains(type);
  }

  GroupType<?, ?, ?> typeOf(long group) {
    try {
      return types.stream().filter(type -> type.groups().test(group)).findFirst().orElseThrow();
    } catch (Throwable e) {
      throw new RaftwireException("cannot determine the type of group " + group + ": " + e, e);
    }
  }

  /** Called before the first start. */
  void setTransport(MultiplexTransport transport) {
    this.transport = transport;
  }

  /** Refuses further nodes, and returns those that have not terminated. */
  synchronized List<Lifecycle<?, ?>> close() {
    closed = true;
    return nodes.values().stream().<Lifecycle<?, ?>>map(node -> node.lifecycle).toList();
  }

  /** Returns the end of the operations that have been subscribed to. */
  Mono<Void> idle() {
    return Mono.when(new TreeMap<>(operations).values().stream().map(Sinks.Empty::asMono).toList());
  }

  @Nullable RaftNode<?, ?, ?> running(long group) {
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

  /** Runs an operation after the group's earlier ones. It continues if the caller cancels. */
  <T> Mono<T> serially(long group, Supplier<Mono<T>> operation) {
    Scheduler worker = host.config.scheduler(Environment.Pool.RAFT, group);
    return Mono.create(
        sink -> {
          Sinks.Empty<Void> done = Sinks.empty();
          Sinks.Empty<Void> earlier = operations.put(group, done);
          (earlier == null ? Mono.<Void>empty() : earlier.asMono())
              .publishOn(worker)
              .then(Mono.defer(() -> closed ? Mono.error(host.notRunning()) : operation.get()))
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
   * Starts a group unless it is running.
   *
   * @param prepare stores the replica if necessary; called when the group has no node
   */
  Mono<RaftNode<?, ?, ?>> start(long group, Lifecycle.Mode mode, Supplier<Mono<Void>> prepare) {
    RaftNode<?, ?, ?> running = running(group);
    if (running != null) {
      return Mono.just(running);
    }
    Mono<RaftNode<?, ?, ?>> start =
        HostResources.call(host.applyPool, () -> create(group, typeOf(group)))
            .flatMap(node -> node.lifecycle.start(mode).thenReturn(node));
    // Storing needs no turn, so that any number of groups share an fsync.
    return stop(group).then(Mono.defer(prepare)).then(Mono.defer(() -> inTurn(group, start)));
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
                timer -> closed ? Mono.error(host.notRunning()) : start,
                timer -> {
                  timer.dispose();
                  permit.release();
                }));
  }

  /** Starts a replica that joins, in place of one that its group has removed. */
  Mono<RaftNode<?, ?, ?>> join(long group, PeerUrls seeds) {
    Identity stored = store.identity(group);
    // The replica cannot learn of its removal by itself if all the members that it knows have left.
    return (stored == null || !stored.isAdmitted()
            ? Mono.just(false)
            : hello(group, seeds.urls(), stored.cluster().value(), stored.member())
                .any(response -> response.getHello().getRemoved()))
        .flatMap(removed -> removed ? remove(group) : Mono.empty())
        .then(Mono.defer(() -> startJoining(group, seeds)));
  }

  private Mono<RaftNode<?, ?, ?>> startJoining(long group, PeerUrls seeds) {
    return start(group, Lifecycle.Mode.NORMAL, () -> store.join(group, seeds));
  }

  /**
   * Joins as a new member if the first of some hosts to respond says that the group has removed
   * this host's last member. Otherwise it is empty.
   */
  Mono<RaftNode<?, ?, ?>> rejoinIfRemoved(long group, List<PeerUrls> hosts) {
    Identity stored = store.identity(group);
    MemberId last = stored != null ? stored.member() : store.tombstone(group);
    RaftNode<?, ?, ?> node = running(group);
    List<PeerUrl> others =
        hosts.stream()
            .filter(urls -> Collections.disjoint(urls.urls(), host.config.urls().urls()))
            .flatMap(urls -> urls.urls().stream())
            .toList();
    if (last == null
        || (stored != null && !stored.isAdmitted())
        || (node != null && node.status().ready())) {
      return Mono.empty();
    }
    // A tombstone has no cluster id, and members respond about removals only within their cluster.
    Mono<Long> cluster =
        stored != null
            ? Mono.just(stored.cluster().value())
            : hello(group, others, 0, last)
                .map(ControlResponse::getClusterId)
                .filter(id -> id != 0)
                .next();
    return cluster
        .flatMap(
            id ->
                hello(group, others, id, last)
                    .filter(response -> response.getClusterId() == id)
                    .next())
        .filter(response -> response.getHello().getRemoved())
        .delayUntil(removed -> remove(group))
        .flatMap(removed -> startJoining(group, PeerUrls.of(others.toArray(PeerUrl[]::new))));
  }

  /** Sends a hello in a member's name, and emits the responses on the group's Raft thread. */
  private Flux<ControlResponse> hello(long group, List<PeerUrl> urls, long cluster, MemberId from) {
    ByteString hello =
        ControlRequest.newBuilder()
            .setClusterId(cluster)
            .setHello(MemberRecord.newBuilder().setId(from.value()))
            .build()
            .toByteString();
    Scheduler worker = host.config.scheduler(Environment.Pool.RAFT, group);
    TransportFactory view = Objects.requireNonNull(transport).group(group);
    return Flux.fromIterable(urls)
        .flatMap(
            url ->
                view.request(url, hello)
                    .flatMap(bytes -> Mono.fromCallable(() -> ControlResponse.parseFrom(bytes)))
                    .onErrorComplete())
        .take(host.config.controlTimeout(), worker)
        .publishOn(worker);
  }

  private <C, R extends @Nullable Object, S extends StateMachine<C, R>>
      DefaultRaftNode<?, ?, ?> create(long group, GroupType<C, R, S> type) throws IOException {
    Identity identity = store.identity(group);
    if (identity == null) {
      throw new IllegalArgumentException(
          "group: " + group + " (expected: one that is stored on host " + host.config.id() + ")");
    }
    MultiplexTransport shared = Objects.requireNonNull(transport);
    PeerUrls own = shared.advertisedUrls().orElse(host.config.urls());
    Origin origin = store.origin(identity, own);
    TransportFactory view = shared.group(group);
    NodeContext context =
        new NodeContext(
            host.config,
            group,
            OwnId.proposed(identity.member()),
            own,
            Member.DEFAULT_PRIORITY,
            recorder.group(group),
            host.config.mode().remedy(group));
    S machine;
    try {
      machine =
          Objects.requireNonNull(type.stateMachines().apply(group), "the factory returned null");
    } catch (Throwable e) {
      recordStop(group, true);
      throw new RaftwireException(
          "cannot create the state machine of group " + group + ": " + e, e);
    }
    DefaultRaftNode<C, R, S> node =
        new DefaultRaftNode<>(
            new NodeSpec<>(
                context,
                origin,
                ClusterMode.NATIVE,
                view,
                machine,
                type.commands(),
                type.results(),
                false),
            new Tenancy.Shared(host, why -> released(group, why)));
    synchronized (this) {
      if (!closed) {
        nodes.put(group, node);
        return node;
      }
    }
    recordStop(group, false);
    throw host.notRunning();
  }

  private Mono<Void> released(long group, Termination why) {
    return Flux.concatDelayError(
            Mono.fromRunnable(() -> recordStop(group, why.cause() != null && !why.isRemoval())),
            Mono.defer(() -> why.isRemoval() ? store.remove(group) : Mono.empty()))
        .then()
        .doOnTerminate(() -> nodes.remove(group));
  }

  private void recordStop(long group, boolean failed) {
    if (failed) {
      recorder.groupFailed(group);
    }
    recorder.groupStopped(group);
  }

  Mono<Void> remove(long group) {
    return stop(group).then(Mono.defer(() -> store.remove(group)));
  }

  Mono<Void> stop(long group) {
    DefaultRaftNode<?, ?, ?> node = nodes.get(group);
    return node == null ? Mono.empty() : node.stop();
  }
}
