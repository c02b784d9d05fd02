// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.transport;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.ClusterId;
import io.raftwire.DropReason;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.Raft;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.TransportRecorder;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.group.GroupSpan;
import io.raftwire.internal.LogLimiter;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.peers.ReplicaEndpoint;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raft.node.internal.runtime.RaftWorker;
import io.raftwire.raftpb.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The transport of a host with many groups. It addresses each message to the recipient's host, and
 * routes received ones by group.
 *
 * <p>A message reaches a replica only if it has that replica's cluster id and member id, and comes
 * from the host of a member that was not removed. A removed member gets a notice, which stops it.
 */
public final class HostRouter implements HostTransport {

  private static final Logger log = LoggerFactory.getLogger(HostRouter.class);
  private static final String DROPPED = "{}: dropped a message for group {} from host {} ({})";
  private static final String SNAPSHOT_FAILED = "{}: the snapshot of group {} for {} failed: {}";

  private record Route(ReplicaEndpoint replica, PeerRecorder traffic, Sinks.Empty<Void> detached) {}

  private final HostConfig config;
  private final List<RaftWorker> workers;
  private final HostMonitor monitor;
  private final LongSupplier firstCluster;
  private final long memoryBytes;
  private final LogLimiter remoteLines;
  private final Map<Long, Route> routes = new ConcurrentHashMap<>();
  // The references to each host by URLs, which differ while it moves. Guarded by this.
  private final Map<MemberId, Map<PeerUrls, Integer>> references = new HashMap<>();
  private final Disposable.Composite subscriptions = Disposables.composite();
  private volatile PeerRecorder drops;
  private volatile @Nullable MultiplexTransport transport;

  /**
   * Creates a router.
   *
   * @param firstCluster returns the cluster id that the reports of this deployment carry
   * @param memoryBytes for the queued messages of both directions together
   */
  public HostRouter(
      HostConfig config,
      List<RaftWorker> workers,
      HostMonitor monitor,
      LongSupplier firstCluster,
      long memoryBytes,
      LogLimiter remoteLines) {
    this.config = config;
    this.workers = workers;
    this.monitor = monitor;
    this.firstCluster = firstCluster;
    this.memoryBytes = memoryBytes;
    this.remoteLines = remoteLines;
    this.drops = TransportRecorder.noop().unknownPeers(config.id());
  }

  // ---- the host

  /** Creates the transport, once the host's id is known; blocks. */
  public void open(
      MultiplexTransport.Factory factory, Function<ByteString, Flux<ByteString>> controlHandler) {
    TransportRecorder recorder = config.recorder().transport();
    drops.close();
    drops = recorder.unknownPeers(config.id());
    transport =
        factory.create(
            new MultiplexTransport.Context(
                config.id(),
                config.urls(),
                recorder,
                config.maxMessageBytes(),
                memoryBytes / 2,
                config.maxConcurrentSnapshots(),
                config.electionTimeout(),
                controlHandler,
                this::receiveSnapshot,
                config.clusterName()));
  }

  /** Starts the transport and the host's reports, given the service for forwarded requests. */
  public Mono<Void> start(GroupService service) {
    transport().serve(traced(Direction.RECEIVE, service));
    FrameSubscriber frames =
        new FrameSubscriber(
            workers,
            config::worker,
            memoryBytes / 2,
            this::deliver,
            config.environment()::escalate);
    subscriptions.add(transport().inbound().subscribeWith(frames));
    subscriptions.add(transport().events().subscribe(this::onEvent));
    return transport().start().doOnSuccess(started -> monitor.start(this));
  }

  /** See {@link MultiplexTransport#peerTrust}. */
  public Optional<Object> peerTrust() {
    return transport().peerTrust();
  }

  /** Stops the transport, if it is open. */
  public Mono<Void> stop(boolean crashed) {
    if (crashed && transport != null) {
      transport().markFailed();
    }
    monitor.stop();
    subscriptions.dispose();
    drops.close();
    return transport == null ? Mono.empty() : transport().stop();
  }

  /** Releases a transport that was never started, so that {@link #open} can be called again. */
  public Mono<Void> discard() {
    return transport().stop();
  }

  /** Passes an application's request to the host at a peer URL. */
  public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
    return traced(Direction.SEND, one -> transport().forward(url, one)).exchange(request);
  }

  private GroupService traced(Direction direction, GroupService service) {
    return GroupSpan.around(config.recorder().clients(), PeerChannel.FORWARD, direction, service);
  }

  /** Returns the URLs at which other hosts reach this one. */
  public PeerUrls urls() {
    return transport().advertisedUrls().orElse(config.urls());
  }

  private MultiplexTransport transport() {
    return Objects.requireNonNull(transport);
  }

  // ---- receiving

  // On the Raft worker of the message's group.
  private void deliver(MemberId host, GroupMessage received) {
    Message message = received.message();
    if (received.group() == HostMonitor.GROUP) {
      // A namesake in another deployment would keep a lost host's replicas from being repaired.
      long own = firstCluster.getAsLong();
      if (received.cluster() == own) {
        monitor.receive(host, PeerMessages.notice(message));
      } else if (own != 0) {
        dropped(host, received, DropReason.WRONG_ADDRESS);
      }
      return;
    }
    Route route = routes.get(received.group());
    DropReason refusal = check(route, host, received);
    if (route == null || refusal != null) {
      dropped(host, received, Objects.requireNonNull(refusal));
    } else if (PeerMessages.notice(message).getRemoved()) {
      route.replica().raft().reportError(new MemberRemovedException(route.replica().id()));
    } else {
      int size = message.getSerializedSize();
      route.traffic().received(channel(message), MessageClass.of(message), 1, size);
      route.replica().raft().receive(message);
    }
  }

  /** Returns why a message must not reach its group, or null. */
  private @Nullable DropReason check(@Nullable Route route, MemberId host, GroupMessage received) {
    if (route == null) {
      return DropReason.UNKNOWN_GROUP;
    }
    ReplicaEndpoint replica = route.replica();
    Message message = received.message();
    MemberId from = MemberId.of(message.getFrom());
    boolean forwarded = ReplicaEndpoint.mayBeForwarded(message);
    if (MessageClass.of(message) == MessageClass.LOCAL) {
      return DropReason.LOCAL_TYPE;
    } else if (message.getTo() != replica.id().value()) {
      return DropReason.UNKNOWN_GROUP;
    } else if (received.cluster() != replica.cluster().value()
        || !(forwarded || RaftHost.hostOf(from).equals(host))) {
      return DropReason.WRONG_ADDRESS;
    }
    // Two removed members would otherwise respond to each other's notices for ever.
    if (!replica.raft().isIdRemoved(from) || PeerMessages.notice(message).getRemoved()) {
      return null;
    }
    ban(replica, from);
    return DropReason.REMOVED;
  }

  private void dropped(MemberId host, GroupMessage received, DropReason reason) {
    Message message = received.message();
    drops.dropped(
        channel(message), MessageClass.of(message), reason, 1, message.getSerializedSize());
    // The hosts start, stop and remove a group at different times, which is no fault.
    if (reason == DropReason.UNKNOWN_GROUP || reason == DropReason.REMOVED) {
      log.debug(DROPPED, config, received.group(), host, reason.label());
    } else {
      String detail =
          "%s: %s from member %s of cluster %s"
              .formatted(
                  reason.label(),
                  message.getType(),
                  MemberId.of(message.getFrom()),
                  ClusterId.of(received.cluster()));
      remoteLines.warn(log, DROPPED, config, received.group(), host, detail);
    }
  }

  private Mono<Void> receiveSnapshot(MemberId host, GroupMessage snapshot, Flux<ByteBuf> body) {
    Route route = routes.get(snapshot.group());
    DropReason refusal = check(route, host, snapshot);
    if (route == null || refusal != null) {
      return refuseSnapshot(Objects.requireNonNull(refusal));
    }
    ReplicaEndpoint replica = route.replica();
    // A replica that stops cancels the save while its directory is still open. Otherwise the part
    // that was written would stay there, and the sender would take the failure for one of the link.
    return Mono.firstWithSignal(
            route.detached().asMono().then(refuseSnapshot(DropReason.UNKNOWN_GROUP)),
            Mono.defer(() -> replica.snapshots().save(snapshot.message(), body)))
        .flatMap(saved -> replica.raft().process(snapshot.message()));
  }

  private <T> Mono<T> refuseSnapshot(DropReason reason) {
    return Mono.error(
        () ->
            new IllegalArgumentException(
                "snapshot: %s (expected: one from a member of a group that runs on %s)"
                    .formatted(reason.label(), config)));
  }

  private void onEvent(TransportEvent event) {
    boolean lost = event instanceof TransportEvent.PeerUnreachable;
    if (lost || event instanceof TransportEvent.PeerActive) {
      monitor.interrupted(event.peer());
    }
    if (lost) {
      monitor.lost(event.peer(), 0);
      // The order is fixed, so that a simulation can be repeated.
      new TreeMap<>(routes)
          .values()
          .forEach(to -> to.replica().raft().reportUnreachable(event.peer()));
    }
  }

  private static PeerChannel channel(Message message) {
    return switch (message.getType()) {
      case MsgApp, MsgProp, MsgBulkPayload -> PeerChannel.MSGAPP;
      default -> PeerChannel.MESSAGE;
    };
  }

  // ---- the replicas

  @Override
  public Mono<Void> attach(ReplicaEndpoint replica) {
    return Mono.fromRunnable(
        () -> {
          if (replica.cluster().value() != 0) {
            routes.put(
                replica.group(),
                new Route(replica, replica.recorder().unknownPeers(replica.id()), Sinks.empty()));
          }
        });
  }

  @Override
  public Mono<Void> detach(long group) {
    return Mono.fromRunnable(
        () -> {
          Route route = routes.remove(group);
          if (route != null) {
            route.detached().tryEmitEmpty();
            route.traffic().close();
          }
        });
  }

  @Override
  public void retain(ReplicaEndpoint from, MemberId member, PeerUrls urls) {
    // Addresses belong to hosts, and the members of the reserved catalog are all hosts.
    if (from.group() < 0) {
      count(RaftHost.hostOf(member), urls, 1);
    }
  }

  @Override
  public void release(ReplicaEndpoint from, MemberId member, PeerUrls urls) {
    if (from.group() < 0) {
      count(RaftHost.hostOf(member), urls, -1);
    }
  }

  /** Dials and monitors a host for as long as it has references. */
  private synchronized void count(MemberId host, PeerUrls urls, int change) {
    if (host.value() == 0 || host.equals(config.id())) {
      return;
    }
    Map<PeerUrls, Integer> counts = references.computeIfAbsent(host, key -> new LinkedHashMap<>());
    counts.merge(urls, change, Integer::sum);
    counts.values().removeIf(count -> count <= 0);
    List<PeerUrl> all = dialledUrls(host);
    if (all.isEmpty()) {
      references.remove(host);
      monitor.remove(host);
      transport().removePeer(host);
    } else {
      transport().addPeer(host, PeerUrls.of(all.toArray(PeerUrl[]::new)));
      monitor.add(host);
    }
  }

  /** Returns the URLs at which a host is dialled. They may be newer than those in the catalog. */
  public synchronized List<PeerUrl> dialledUrls(MemberId host) {
    List<PeerUrl> all = new ArrayList<>();
    // The latest URLs come first, because a host that has moved is no longer at the earlier ones.
    references.getOrDefault(host, Map.of()).keySet().forEach(each -> all.addAll(0, each.urls()));
    return all;
  }

  // A removed learner sends nothing by itself, so it would not be notified otherwise.
  @Override
  public void ban(ReplicaEndpoint from, MemberId member) {
    offer(from, PeerMessages.of(from.id(), member, Notice.newBuilder().setRemoved(true)).build());
  }

  @Override
  public void sendNotice(Message notice) {
    HostPeer host = hostOf(MemberId.of(notice.getTo()));
    if (host != null) {
      host.offer(new GroupMessage(HostMonitor.GROUP, firstCluster.getAsLong(), notice));
    }
  }

  @Override
  public void send(ReplicaEndpoint from, Message message) {
    SendOutcome outcome = offer(from, message);
    Route route = routes.get(from.group());
    if (!outcome.queued()) {
      from.raft().reportDropped(message, outcome);
    } else if (route != null) {
      int size = message.getSerializedSize();
      route.traffic().sent(channel(message), MessageClass.of(message), 1, size);
    }
  }

  private SendOutcome offer(ReplicaEndpoint from, Message message) {
    HostPeer host = hostOf(MemberId.of(message.getTo()));
    return host == null ? SendOutcome.UNKNOWN_PEER : host.offer(address(from, message));
  }

  private @Nullable HostPeer hostOf(MemberId member) {
    return transport().findPeer(RaftHost.hostOf(member)).orElse(null);
  }

  private static GroupMessage address(ReplicaEndpoint from, Message message) {
    return new GroupMessage(from.group(), from.cluster().value(), message);
  }

  @Override
  public void sendSnapshot(ReplicaEndpoint from, Message snapshot, Flux<ByteBuf> body) {
    MemberId to = MemberId.of(snapshot.getTo());
    transport()
        .sendSnapshot(RaftHost.hostOf(to), address(from, snapshot), body)
        .subscribe(
            null,
            cause -> {
              // Thousands of groups may retry while they wait for their turn.
              if (cause instanceof LinkException link
                  && link.failure().reason() == LinkFailure.Reason.BUSY) {
                log.debug(SNAPSHOT_FAILED, config, from.group(), to, cause.getMessage());
              } else {
                remoteLines.warn(
                    log, SNAPSHOT_FAILED, config, from.group(), to, cause.getMessage());
              }
              from.raft().reportSnapshot(to, Raft.SnapshotStatus.FAILURE);
            },
            () -> from.raft().reportSnapshot(to, Raft.SnapshotStatus.FINISH));
  }

  @Override
  public boolean hasCapacity(ReplicaEndpoint from, MemberId to, long bytes) {
    HostPeer host = hostOf(to);
    return host != null && host.hasCapacity(from.group(), bytes);
  }

  @Override
  public long receiveProgress(MemberId from) {
    HostPeer host = hostOf(from);
    return host == null ? 0 : host.receiveProgress();
  }

  @Override
  public boolean isConnected(MemberId member) {
    HostPeer host = hostOf(member);
    return host != null && host.isConnected();
  }

  @Override
  public Flux<ByteString> request(PeerUrl url, ByteString request) {
    return transport().request(url, request);
  }
}
