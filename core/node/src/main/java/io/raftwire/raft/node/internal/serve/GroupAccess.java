// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import io.raftwire.PeerUrl;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Close;
import io.raftwire.group.GroupRequest.Encoded;
import io.raftwire.group.GroupRequest.Feed;
import io.raftwire.group.GroupRequest.Locate;
import io.raftwire.group.GroupRequest.Ping;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.internal.ClientSession;
import io.raftwire.raft.client.internal.DefaultRaftGroup;
import io.raftwire.raft.client.internal.RequestRouter;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.concurrent.CodecQueue;
import io.raftwire.raft.node.internal.concurrent.SupervisedEnvironment;
import io.raftwire.raft.node.internal.lifecycle.DefaultRaftNode;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.session.SessionCommand.Caller;
import io.raftwire.raft.node.spi.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Gets a request to a replica of its group, in this process or on another host. The handles of a
 * host and its client port use it alike. A forwarded request is never forwarded again. Methods may
 * be called from any thread.
 */
public final class GroupAccess {

  /** Where the groups are. The defaults are those of a single node. */
  public interface Directory {

    /** Returns the id of the cluster of nodes or of hosts, or 0 before this process is in one. */
    long cluster();

    /** Returns this process's running replica of a group, or null. */
    @Nullable DefaultRaftNode<?, ?, ?> replica(long group);

    /** Returns whether a group is known to exist, without a request. */
    boolean knows(long group);

    /** Returns whether a group is known to be deleted, without a request. */
    default boolean isDeleted(long group) {
      return false;
    }

    /** Returns the codecs of a group, which need not exist. It may run the application's code. */
    Codecs<?, ?, ?, ?> codecs(long group);

    /** Returns the codecs of all types of groups. */
    default List<Codecs<?, ?, ?, ?>> allCodecs() {
      return List.of(codecs(0));
    }

    /** Returns whether no replica of this process has a leader. */
    boolean isCutOff();

    /** Completes once {@link #knows} covers all groups that were created before. */
    default Mono<Void> refresh() {
      return Mono.empty();
    }

    /**
     * Returns the peer URLs of the other processes that may serve a request, the best one first.
     */
    default List<PeerUrl> remoteUrls(GroupRequest request, long leader) {
      return List.of();
    }

    /** Returns whether a group has a replica on a silent host, or one here that is not running. */
    default boolean hasDownReplica(long group) {
      return false;
    }

    default Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
      return Flux.empty();
    }
  }

  // Groups share a few queues, so that a slow codec delays only some of the others.
  private static final int CODEC_QUEUES = 16;
  private static final int MAX_REFRESHES = 1024;
  private static final int MAX_CLOSES = 1024;
  private static final int MAX_WAITING = 4096;

  private final ReplicaRuntime host;
  private final HostConfig config;
  private final Directory directory;
  private final PeerUrl own;
  private final RequestRouter router;
  private final ClientSession session;
  private final List<CodecQueue> codecQueues;
  private final List<CodecQueue> authorizerQueues;
  private final Semaphore refreshes = new Semaphore(MAX_REFRESHES);
  private final Semaphore closes = new Semaphore(MAX_CLOSES);
  private final Semaphore waiting = new Semaphore(MAX_WAITING);

  public GroupAccess(ReplicaRuntime host, Directory directory) {
    this.host = host;
    this.config = host.config;
    this.directory = directory;
    this.own = config.urls().urls().get(0);
    Scheduler timers = config.environment().scheduler(Environment.Pool.TIMER, 1);
    SupervisedEnvironment environment = config.environment();
    RandomGenerator random = () -> environment.random().nextLong();
    router = new RequestRouter(new Replicas(), timers, random, config.requestTimeout());
    session =
        new ClientSession(
            Caller.sessionOf(0, random.nextLong()),
            request -> ifValid(request, this::route),
            timers,
            config.requestTimeout(),
            new HandleBudget(config.memoryBytes()));
    Supplier<CodecQueue> newQueue =
        () -> new CodecQueue(host.applyPool, environment::nanoTime, environment::subscriberFailed);
    codecQueues = Stream.generate(newQueue).limit(CODEC_QUEUES).toList();
    authorizerQueues = Stream.generate(newQueue).limit(CODEC_QUEUES).toList();
  }

  private CodecQueue codecQueue(long group) {
    return codecQueues.get(Math.floorMod(group, CODEC_QUEUES));
  }

  // A client without any rights could otherwise fill the queues of all groups.
  CodecQueue authorizerQueue(String principal) {
    return authorizerQueues.get(Math.floorMod(principal.hashCode(), CODEC_QUEUES));
  }

  Codecs<?, ?, ?, ?> codecs(long group) {
    return directory.codecs(group);
  }

  /** Returns the size up to which every codec accepts a remote client's request. */
  int minRequestLimit() {
    return directory.allCodecs().stream()
        .flatMap(codecs -> Stream.of(codecs.commands(), codecs.queries()))
        .mapToInt(Codec::maxRequestBytes)
        .min()
        .orElseThrow();
  }

  /** Returns this process's handle of a group. */
  public <C, R extends @Nullable Object, Q, V extends @Nullable Object>
      RaftGroup<C, R, Q, V> handle(long group, Codecs<C, R, Q, V> codecs) {
    // A single request is validated before it waits for an index. A stream's are validated in
    // order.
    return new DefaultRaftGroup<>(
        group,
        codecs,
        request -> ifValid(request, session),
        session::exchangeAll,
        config.scheduler(Environment.Pool.RESULTS, group),
        config.subscriptions(group));
  }

  private Flux<GroupResponse> ifValid(GroupRequest request, GroupService next) {
    GroupResponse invalid = ReplicaService.validate(request, config.maxCommandBytes());
    return invalid != null ? Flux.just(invalid) : next.exchange(request);
  }

  /** Fails the requests that wait for a replica. */
  public void close() {
    router.close();
    session.stop();
  }

  /** Serves a request that has passed a {@link PrincipalService}. */
  Flux<GroupResponse> serveClient(GroupRequest request) {
    if (isMisdirected(request)) {
      return misdirected(request);
    } else if (request.head().retried()) {
      return dispatch(request);
    }
    return Flux.defer(
        () -> {
          // The router repeats each waiting request on one thread, which a flood would stall.
          if (!waiting.tryAcquire()) {
            return dispatch(request.asAttempt(request.head().cluster()));
          }
          // A watch stops waiting at its first value.
          Disposable release = waiting::release;
          Disposable permit = Disposables.composite(release);
          return dispatch(request)
              .doOnNext(any -> permit.dispose())
              .doFinally(any -> permit.dispose());
        });
  }

  private Flux<GroupResponse> dispatch(GroupRequest request) {
    return switch (request) {
      // A client then gives up its pending requests, and sends them to another process.
      case Ping _ ->
          unlessStalled(
              host.running.isDraining() || directory.isCutOff()
                  ? refuse(
                      Status.NO_LEADER, config + " is stopping, or has no contact with a leader")
                  : unlessSlow(Flux.just(describe(GroupResponse.ok(null)))));
      case Locate _ -> route(request).map(one -> one.isOk() ? describe(one) : one);
      case Close _ -> closeSession(request);
      case Encoded _, Feed _ -> session.exchangeOnce(request);
    };
  }

  // No authorizer sees this request, so a client without rights could fill any group's memory.
  private Flux<GroupResponse> closeSession(GroupRequest request) {
    return Flux.defer(
        () ->
            closes.tryAcquire()
                ? Flux.using(
                    () -> closes, held -> session.exchangeOnce(request), Semaphore::release)
                : refuse(Status.HOST_OVERLOADED, "too many requests to close a session"));
  }

  /** Serves a request that another host has forwarded. */
  public Flux<GroupResponse> serveHost(GroupRequest request) {
    GroupService local = one -> isMisdirected(one) ? misdirected(one) : serveLocally(one);
    Flux<GroupResponse> responses = ifValid(request, local);
    return request instanceof Ping ? unlessSlow(responses) : responses;
  }

  // The commands that a slow host has accepted as a leader would time out in its queues. One that
  // still leads a group must stay in use, since it may have the only replica.
  private Flux<GroupResponse> unlessSlow(Flux<GroupResponse> ping) {
    return isSlowHost() && host.monitor().hasJustResigned()
        ? refuse(Status.NO_LEADER, config + " applies commands slowly")
        : ping;
  }

  private Flux<GroupResponse> unlessStalled(Flux<GroupResponse> ping) {
    return host.isStalled()
        ? refuse(Status.NO_LEADER, "a Raft thread of " + config + " is stalled")
        : ping;
  }

  private boolean isSlowHost() {
    return config.addressing() == Addressing.BY_HOST && host.monitor().own().getSlow();
  }

  private boolean isMisdirected(GroupRequest request) {
    return request.head().cluster() != 0 && request.head().cluster() != directory.cluster();
  }

  private Flux<GroupResponse> misdirected(GroupRequest request) {
    if (directory.cluster() == 0) {
      return refuse(Status.NOT_RUNNING, config + " waits for a cluster");
    }
    // With NOT_RUNNING, the client would report the URL of a lost host instead of this remedy.
    return refuse(
        Status.NO_LEADER,
        "cluster id: %x (expected: %x, that of %s; a restored or forced cluster needs a new client)"
            .formatted(request.head().cluster(), directory.cluster(), config));
  }

  private GroupResponse describe(GroupResponse response) {
    GroupResponse.Cluster cluster =
        new GroupResponse.Cluster(directory.cluster(), host.monitor().clientUrls());
    return new GroupResponse(Status.OK, false, null, response.index(), response.leader(), cluster);
  }

  private Flux<GroupResponse> route(GroupRequest request) {
    return Flux.defer(
        () -> {
          if (host.running.isDraining()) {
            return Flux.just(ReplicaService.failure(host.notRunning()));
          } else if (directory.knows(request.group())) {
            // A sender that retries has a router of its own. But behind a load balancer, it cannot
            // choose the replica that has a feed's position.
            boolean direct =
                request.head().retried() && !(request instanceof Feed) && isServedLocally(request);
            // The group may be deleted while the request waits.
            return (direct ? serveLocally(request) : router.exchange(request))
                .map(one -> one.isOk() || one.indeterminate() ? one : unlessDeleted(request, one));
          }
          // Requests to unknown groups must not use up the memory of the catalog's own requests.
          if (!refreshes.tryAcquire()) {
            return refuse(Status.HOST_OVERLOADED, "too many requests to unknown groups");
          }
          // Another host may have created the group just now.
          return Mono.using(() -> refreshes, held -> directory.refresh(), Semaphore::release)
              .thenMany(
                  Flux.defer(
                      () ->
                          directory.knows(request.group())
                              ? router.exchange(request)
                              : Flux.just(unknown(request))))
              .onErrorResume(e -> Mono.just(ReplicaService.failure(e)));
        });
  }

  private GroupResponse unlessDeleted(GroupRequest request, GroupResponse failure) {
    // A host whose catalog lags also ceases to know a group when its replica stops.
    return failure.status() == Status.NO_LEADER && directory.isDeleted(request.group())
        ? unknown(request)
        : failure;
  }

  private static GroupResponse unknown(GroupRequest request) {
    String problem = "group: %d (expected: one that was created, and not deleted)";
    return GroupResponse.failure(Status.UNKNOWN_GROUP, false, problem.formatted(request.group()));
  }

  private Flux<GroupResponse> serveLocally(GroupRequest request) {
    if (request instanceof Ping) {
      return unlessStalled(Flux.just(GroupResponse.ok(null)));
    }
    DefaultRaftNode<?, ?, ?> replica = directory.replica(request.group());
    if (replica != null) {
      return new ReplicaService<>(replica, codecQueue(request.group())).exchange(request);
    }
    return host.running.stopped().contains(request.group())
        ? refuse(
            Status.NO_LEADER,
            "the replica of group %d on %s has failed or was stopped"
                .formatted(request.group(), config))
        : refuse(Status.NOT_RUNNING, config + " runs no replica of group " + request.group());
  }

  private boolean isServedLocally(GroupRequest request) {
    DefaultRaftNode<?, ?, ?> replica = directory.replica(request.group());
    if (replica == null) {
      return false;
    }
    NodeStatus status = replica.status();
    // Another replica may have the disk space or the speed that this one lacks.
    return status.condition() != NodeStatus.Condition.NO_DISK_SPACE
        && (status.isLeader() || !isSlowHost())
        && ReplicaService.accepts(status, replica.freshness, request);
  }

  private static Flux<GroupResponse> refuse(Status status, String problem) {
    return Flux.just(GroupResponse.failure(status, false, problem));
  }

  /** The replicas of a group as the router sees them. */
  private final class Replicas implements RequestRouter.Destinations {

    @Override
    public List<PeerUrl> urls(GroupRequest request, long leader) {
      boolean local = isServedLocally(request);
      boolean feed = request instanceof Feed;
      if (local && !feed) {
        return List.of(own);
      }
      List<PeerUrl> urls = new ArrayList<>(directory.remoteUrls(request, leader));
      // A feed's position is gone once all of these lack it, which takes a replica to find out.
      if (!feed || urls.isEmpty() || directory.replica(request.group()) != null) {
        // A node relays only what it lacks, so it must always try itself first.
        boolean first = local || config.addressing() != Addressing.BY_HOST;
        urls.add(first ? 0 : urls.size(), own);
      }
      return urls;
    }

    @Override
    public Flux<GroupResponse> send(PeerUrl url, GroupRequest request) {
      return url.equals(own)
          ? serveLocally(request)
          : directory.forward(url, request.asAttempt(directory.cluster()));
    }

    @Override
    public boolean omitsReplica(long group) {
      return directory.hasDownReplica(group);
    }

    // The other host may be in a far region.
    @Override
    public boolean moves(GroupRequest stream, PeerUrl from) {
      DefaultRaftNode<?, ?, ?> replica = directory.replica(stream.group());
      return !from.equals(own)
          && replica != null
          && isServedLocally(stream)
          && !(stream instanceof Feed feed
              && replica.lifecycle.applier.pages().lacks(feed.position()));
    }

    @Override
    public boolean areLive() {
      return true;
    }
  }
}
