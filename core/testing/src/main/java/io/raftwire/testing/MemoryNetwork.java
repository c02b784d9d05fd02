// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.raftwire.CheckReturnValue;
import io.raftwire.ClusterId;
import io.raftwire.DropReason;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.SendOutcome;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.faults.FaultyTransport;
import io.raftwire.group.ClientPort;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testing.internal.InProcessHost;
import io.raftwire.testing.internal.InProcessTransport;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * An in-process network of transports without sockets, for running a whole cluster in a test.
 * Messages are serialized, parsed and delivered in order on the sender's thread; those to a member
 * that is not started at its URL, or belongs to another cluster, are lost. A snapshot in its
 * message takes the same way, and needs no store. Any URL will do. To inject faults, wrap each
 * transport in a {@link FaultyTransport}, as {@link TestCluster} does.
 *
 * <p>A member's transport passes the {@link RaftTransportContract}, but reads no clock, so a test
 * in virtual time is deterministic. Only the error for a second subscriber, the terminal signals
 * after {@code removePeer} or {@code stop}, and a flux that has emitted more than 100,000 messages
 * without a pause, move to {@link Schedulers#boundedElastic}. Its events arrive on the thread that
 * causes them, even within another member's {@code removePeer}. They report removals, but not the
 * state of the links.
 *
 * <p><b>Only {@link io.raftwire.Peer#send} has back-pressure.</b> The messages of {@code offer},
 * and those between hosts, wait without a limit until the receiver's subscriber requests them.
 *
 * <pre>{@code
 * MemoryNetwork network = new MemoryNetwork();
 * RaftTransport transport = network.transport(MemberId.of(1), PeerUrls.of("http://a:1"));
 * RaftNode.builder(...).initialMembers("1=http://a:1,2=http://b:1").transport(network)
 * RaftHost.builder(...).transport(network::multiplex).clientPort(network.clientPort("http://a:2"))
 * RaftClient.builder(...).urls("http://a:2").connector(network.connector())
 * }</pre>
 */
public final class MemoryNetwork implements TransportFactory {

  // The default of RaftHttpConfig, on which this module must not depend.
  private static final long MAX_MESSAGE_BYTES =
      Math.max(16L << 20, Math.min(512L << 20, Runtime.getRuntime().maxMemory() / 16));

  // The scheduler is looked up for each task, because virtual time replaces it.
  private static final Executor LATER = task -> Schedulers.boundedElastic().schedule(task);

  private final Map<PeerUrl, MemoryTransport> listening = new ConcurrentHashMap<>();
  private final Map<PeerUrl, MemoryHost> hosts = new ConcurrentHashMap<>();
  private final Set<Set<MemberId>> partitions = ConcurrentHashMap.newKeySet();
  private final Map<PeerUrl, GroupService> clientPorts = new ConcurrentHashMap<>();
  // Each one fails its pending request if the connection is gone.
  private final Set<Runnable> connectionChecks = ConcurrentHashMap.newKeySet();

  private final AtomicInteger refreshes = new AtomicInteger();

  /** Creates a network without members. */
  public MemoryNetwork() {}

  /**
   * Returns a transport that is not started, for a test without a node. It belongs to cluster 1,
   * records nothing, and has the default {@code maxMessageBytes} of the HTTP transport. It accepts
   * a snapshot in its message, and refuses one with a body.
   *
   * @param urls the URLs at which its peers reach it
   */
  public RaftTransport transport(MemberId id, PeerUrls urls) {
    return transport(id, urls, SnapshotStore.refusing());
  }

  /** Like {@link #transport(MemberId, PeerUrls)}, with a store for the bodies of snapshots. */
  public RaftTransport transport(MemberId id, PeerUrls urls, SnapshotStore store) {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(urls, "urls");
    Objects.requireNonNull(store, "store");
    TransportRecorder recorder = TransportRecorder.noop();
    return create(
        new Context(id, ClusterId.of(1), urls, store, recorder, MAX_MESSAGE_BYTES, null, null));
  }

  @Override
  public RaftTransport create(Context context) {
    return new MemoryTransport(context);
  }

  @CheckReturnValue
  @Override
  public Flux<ByteString> request(PeerUrl url, ByteString request) {
    return request(
        url,
        request,
        target -> {
          MemoryHost host = hosts.get(target);
          return host != null ? host.context.controlHandler() : handlerOf(listening.get(target));
        });
  }

  private static @Nullable Function<ByteString, Flux<ByteString>> handlerOf(
      @Nullable MemoryTransport target) {
    return target == null ? null : target.context.controlHandler();
  }

  private static Flux<ByteString> request(
      PeerUrl url,
      ByteString request,
      Function<PeerUrl, @Nullable Function<ByteString, Flux<ByteString>>> lookup) {
    return Flux.defer(
        () -> {
          Function<ByteString, Flux<ByteString>> handler = lookup.apply(url);
          if (handler == null) {
            return Mono.error(new RaftwireException("no control handler listens at " + url));
          }
          // As on a real network, only the message of an error reaches the sender.
          return Flux.defer(() -> handler.apply(request))
              .defaultIfEmpty(ByteString.EMPTY)
              .onErrorMap(
                  cause ->
                      new RaftwireException(
                          "control request to " + url + " failed: " + cause.getMessage()));
        });
  }

  /**
   * Creates the transport of a host of many groups; as a method reference, a {@link
   * MultiplexTransport.Factory}. It reports peers as active and inactive, but it enforces no limit
   * except the size of a message, and records nothing.
   */
  public MultiplexTransport multiplex(MultiplexTransport.Context context) {
    return new MemoryHost(context);
  }

  /**
   * Returns a client port for a node or a host, which a {@link #connector} reaches in spite of any
   * partition. It allows feeds, enforces no limit, and records nothing.
   *
   * @throws IllegalArgumentException if the URL is malformed
   */
  public ClientPort clientPort(String url) {
    PeerUrl parsed = PeerUrl.parse(Objects.requireNonNull(url, "url"));
    return new ClientPort() {
      @Override
      public boolean allowsFeeds() {
        return true;
      }

      @Override
      public Mono<Listener> bind(ClientPort.Context context) {
        return Mono.fromSupplier(
            () -> {
              GroupService anonymous = context.services().of("", null);
              listen(clientPorts, PeerUrls.of(parsed), anonymous);
              Runnable close =
                  () -> {
                    clientPorts.remove(parsed, anonymous);
                    refreshAll();
                  };
              return new ClientPort.Listener(parsed, Mono.fromRunnable(close));
            });
      }
    };
  }

  /** Returns a connector for one client, which reaches the {@linkplain #clientPort ports}. */
  public GroupConnector connector() {
    AtomicBoolean closed = new AtomicBoolean();
    return new GroupConnector() {
      @Override
      public Flux<GroupResponse> exchange(PeerUrl url, GroupRequest request) {
        return send(url, request, () -> closed.get() ? null : clientPorts.get(url));
      }

      @Override
      public Mono<Void> close() {
        return Mono.fromRunnable(
            () -> {
              closed.set(true);
              refreshAll();
            });
      }
    };
  }

  /** Sends a request on a connection that breaks once its service can no longer be reached. */
  private Flux<GroupResponse> send(
      PeerUrl url, GroupRequest request, Supplier<@Nullable GroupService> reach) {
    return Flux.defer(
        () -> {
          GroupService service = reach.get();
          if (service == null) {
            return Flux.just(
                GroupResponse.failure(
                    GroupResponse.Status.NOT_RUNNING, false, "nothing listens at " + url));
          }
          Sinks.Empty<Void> broken = Sinks.empty();
          Runnable check =
              () -> {
                if (!service.equals(reach.get())) {
                  broken.tryEmitError(new RaftwireException("the connection was closed"));
                }
              };
          connectionChecks.add(check);
          // The connection may have broken before its check was added.
          check.run();
          return service
              .exchange(request)
              .takeUntilOther(broken.asMono())
              .doFinally(signal -> connectionChecks.remove(check));
        });
  }

  /** Disconnects a {@linkplain #multiplex host} from all others, until {@link #heal}. */
  public void partition(MemberId host) {
    partitions.add(Set.of(host));
    refreshAll();
  }

  /** Disconnects two different {@linkplain #multiplex hosts} from each other. */
  public void partition(MemberId host, MemberId other) {
    partitions.add(Set.of(host, other));
    refreshAll();
  }

  /** Reconnects all hosts. */
  public void heal() {
    partitions.clear();
    refreshAll();
  }

  /** Reports the links that have changed. One thread does so at a time, and no thread waits. */
  private void refreshAll() {
    if (refreshes.getAndIncrement() == 0) {
      do {
        hosts.values().forEach(MemoryHost::refresh);
        connectionChecks.forEach(Runnable::run);
      } while (refreshes.decrementAndGet() != 0);
    }
  }

  private static Message copy(Message message) {
    try {
      return Message.parseFrom(message.toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("malformed message", e);
    }
  }

  private static <T> void listen(Map<PeerUrl, T> listeners, PeerUrls urls, T listener) {
    for (PeerUrl url : urls.urls()) {
      if (!listeners.computeIfAbsent(url, free -> listener).equals(listener)) {
        throw new RaftwireException("cannot listen on " + url + ": Address already in use");
      }
    }
  }

  private final class MemoryHost extends InProcessHost {

    private volatile boolean running;

    MemoryHost(MultiplexTransport.Context context) {
      super(context, LATER);
    }

    /** Returns the host at a URL, unless a partition is in between. */
    private @Nullable MemoryHost reach(PeerUrl url) {
      MemoryHost other = hosts.get(url);
      if (other == null || partitions.isEmpty()) {
        return other;
      }
      List<MemberId> pair = List.of(context.hostId(), other.context.hostId());
      return !other.equals(this) && partitions.stream().anyMatch(pair::containsAll) ? null : other;
    }

    private @Nullable MemoryHost find(Remote peer) {
      for (PeerUrl url : peer.urls()) {
        MemoryHost other = reach(url);
        if (other != null && other.accepts(this, peer.id())) {
          return other;
        }
      }
      return null;
    }

    private void refresh() {
      if (!running) {
        return;
      }
      for (Remote peer : peers.values()) {
        MemoryHost other = find(peer);
        if (other != null && peer.added()) {
          other.accept(this);
        }
        report(peer, other != null);
      }
    }

    @Override
    protected boolean running() {
      return running;
    }

    @Override
    protected boolean isConnected(Remote peer) {
      return find(peer) != null;
    }

    @Override
    protected void peersChanged() {
      refreshAll();
    }

    @Override
    protected SendOutcome transmit(Remote peer, GroupMessage message) {
      MemoryHost other = find(peer);
      if (other == null) {
        return SendOutcome.FULL;
      }
      GroupMessage copy =
          new GroupMessage(message.group(), message.cluster(), copy(message.message()));
      other.accept(this);
      other.deliver(new Frame(context.hostId(), List.of(copy)));
      return SendOutcome.QUEUED;
    }

    @Override
    public Mono<Void> sendSnapshot(MemberId host, GroupMessage snapshot, Publisher<ByteBuf> body) {
      return Mono.defer(
          () -> {
            Remote peer = peers.get(host);
            if (!running) {
              return Mono.error(new TransportStoppedException("sendSnapshot"));
            }
            if (peer == null) {
              return Mono.error(new UnknownPeerException(host));
            }
            MemoryHost other = find(peer);
            if (other == null) {
              return Mono.error(new LinkException(host, failure()));
            }
            other.accept(this);
            return other
                .context
                .snapshotReceiver()
                .receive(context.hostId(), snapshot, Flux.from(body))
                .onErrorStop()
                .onErrorMap(
                    cause ->
                        new LinkException(
                            host,
                            LinkFailure.of(
                                PeerChannel.SNAPSHOT,
                                "post",
                                Reason.REFUSED,
                                String.valueOf(cause.getMessage()))));
          });
    }

    @Override
    public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
      return send(
          url,
          request,
          () -> {
            MemoryHost other = running ? reach(url) : null;
            return other == null ? null : other.service();
          });
    }

    @Override
    public Flux<ByteString> request(PeerUrl url, ByteString request) {
      return MemoryNetwork.request(
          url,
          request,
          target -> {
            MemoryHost other = reach(target);
            return other == null ? null : other.context.controlHandler();
          });
    }

    @Override
    public Mono<Void> start() {
      return Mono.fromRunnable(
          () -> {
            listen(hosts, context.urls(), this);
            running = true;
            refreshAll();
          });
    }

    @Override
    public Mono<Void> stop() {
      return Mono.fromRunnable(
          () -> {
            running = false;
            hosts.values().removeIf(this::equals);
            complete();
            refreshAll();
          });
    }
  }

  /** The transport of a single member. */
  private final class MemoryTransport extends InProcessTransport {

    // The remotes whose URLs are those of their latest message.
    private final Set<MemberId> learned = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean used = new AtomicBoolean();
    private volatile boolean running;
    // Its queue serializes the events. A lock would be held while a subscriber runs.
    private final Sinks.Many<TransportEvent> emitted =
        Sinks.unsafe()
            .many()
            .unicast()
            .onBackpressureBuffer(new ConcurrentLinkedQueue<TransportEvent>());
    private final Flux<TransportEvent> events = emitted.asFlux().replay(64).autoConnect(0);
    private final Mono<Void> start = Mono.<Void>fromRunnable(this::open).cache();
    private final Instant since = Instant.now();

    MemoryTransport(Context context) {
      super(context, LATER);
    }

    /** Returns the transport of a peer or remote, if it is started at one of its known URLs. */
    private @Nullable MemoryTransport find(MemberId member) {
      for (PeerUrl url : urlsOf(member)) {
        MemoryTransport found = listening.get(url);
        if (found != null && found.id().equals(member) && found.clusterId().equals(clusterId())) {
          return found;
        }
      }
      return null;
    }

    @Override
    protected Optional<Instant> activeSince(MemberId peer, PeerUrls urls) {
      return Optional.ofNullable(running ? find(peer) : null).map(transport -> transport.since);
    }

    @Override
    protected Mono<ByteBuf> read(Path body) {
      return super.read(body).subscribeOn(Schedulers.boundedElastic());
    }

    @Override
    public SendOutcome offer(Message message) {
      return send(message, false);
    }

    @Override
    protected SendOutcome enqueue(Message message) {
      return send(message, true);
    }

    private SendOutcome send(Message message, boolean canWait) {
      MemberId to = MemberId.of(message.getTo());
      if (!running) {
        return SendOutcome.STOPPED;
      }
      if (urlsOf(to).isEmpty()) {
        return SendOutcome.UNKNOWN_PEER;
      }
      Message sent = withSender(message);
      SendOutcome invalid = validate(sent);
      if (invalid != null) {
        return invalid;
      }
      MemoryTransport peer = find(to);
      if (peer == null || !dial(peer)) {
        return canWait ? SendOutcome.FULL : SendOutcome.QUEUED;
      }
      if (canWait && peer.isFull(id(), sent, this::resumePublishers)) {
        return SendOutcome.FULL;
      }
      peer.receive(copy(sent), this);
      return SendOutcome.QUEUED;
    }

    private void receive(Message message, MemoryTransport sender) {
      // A joining member has no peers yet, but must be able to respond. The from of a forwarded
      // proposal would give another member the sender's URLs.
      if (addRemote(sender.id(), sender.context.urls())) {
        learned.add(sender.id());
      } else if (learned.contains(sender.id())) {
        remotes.replace(sender.id(), sender.context.urls());
      }
      if (!deliver(sender.id(), message)) {
        emitted.tryEmitNext(
            new TransportEvent.MessagesDropped(
                sender.id(), PeerChannel.MSGAPP, DropReason.FULL, 1, message.getSerializedSize()));
      }
    }

    @Override
    public Mono<Void> sendSnapshot(Message snapshot) {
      Message sent = withSender(Objects.requireNonNull(snapshot, "snapshot"));
      return Mono.fromRunnable(
          () -> {
            MemoryTransport peer = receiverOf(sent);
            long size = Integer.toUnsignedLong(sent.getSerializedSize());
            long limit = Math.min(context.maxMessageBytes(), peer.context.maxMessageBytes());
            if (size > limit) {
              String detail =
                  "a snapshot message of %s bytes is too large (maxMessageBytes is %s); raise"
                      + " maxMessageBytes on all members, or send the snapshot as a file";
              throw snapshotFailure(peer.id(), Reason.LOCAL, detail.formatted(size, limit));
            }
            peer.receive(copy(sent), this);
          });
    }

    @Override
    public Mono<Void> sendSnapshot(Message snapshot, Publisher<ByteBuf> body) {
      Message sent = withSender(snapshot);
      return Mono.defer(
          () -> {
            MemoryTransport peer = receiverOf(sent);
            return peer.context
                .snapshotStore()
                .save(sent, Flux.from(body))
                .doOnNext(bytes -> peer.receive(copy(sent), this))
                .onErrorStop()
                .then();
          });
    }

    /** Returns the transport that accepts a snapshot, or throws what the transfer fails with. */
    private MemoryTransport receiverOf(Message snapshot) {
      MemberId to = MemberId.of(snapshot.getTo());
      if (snapshot.getType() != MessageType.MsgSnap) {
        throw new IllegalArgumentException(
            "message type: " + snapshot.getType() + " (expected: MsgSnap)");
      }
      if (!running) {
        throw new TransportStoppedException("send a snapshot");
      }
      if (urlsOf(to).isEmpty()) {
        throw new UnknownPeerException(to);
      }
      MemoryTransport peer = find(to);
      if (peer == null) {
        throw snapshotFailure(to, Reason.CONNECT, "is not started");
      }
      if (!dial(peer)) {
        throw snapshotFailure(to, Reason.REMOVED, "this member was removed from the cluster");
      }
      return peer;
    }

    private static LinkException snapshotFailure(MemberId to, Reason reason, String detail) {
      return new LinkException(to, LinkFailure.of(PeerChannel.SNAPSHOT, "post", reason, detail));
    }

    @Override
    public Flux<TransportEvent> events() {
      return events;
    }

    @Override
    public Mono<Void> start() {
      return start;
    }

    private void open() {
      if (used.getAndSet(true)) {
        throw new TransportStoppedException("start");
      }
      listen(listening, context.urls(), this);
      running = true;
      // A removed member would otherwise miss its removal if it added a peer before that started.
      for (MemoryTransport other : Set.copyOf(listening.values())) {
        other.dialIfPeer(id());
        dialIfPeer(other.id());
      }
    }

    @Override
    public Mono<Void> stop() {
      return Mono.fromRunnable(
          () -> {
            used.set(true);
            running = false;
            listening.values().removeIf(this::equals);
            close();
            LATER.execute(emitted::tryEmitComplete);
          });
    }

    @Override
    public boolean addPeer(MemberId peer, PeerUrls urls) {
      boolean added = super.addPeer(peer, urls);
      dialIfPeer(peer);
      return added;
    }

    @Override
    public boolean updatePeer(MemberId peer, PeerUrls urls) {
      boolean exists = super.updatePeer(peer, urls);
      dialIfPeer(peer);
      return exists;
    }

    // As with a stream, even a member that sends nothing learns of its removal.
    private void dialIfPeer(MemberId member) {
      MemoryTransport peer = running && peers.containsKey(member) ? find(member) : null;
      if (peer != null && dial(peer)) {
        resumePublishers();
      }
    }

    /** Returns whether the peer accepts this member, and otherwise reports the removal. */
    private boolean dial(MemoryTransport peer) {
      boolean removed = peer.isRemoved(id());
      if (removed) {
        LinkFailure cause =
            LinkFailure.of(PeerChannel.MESSAGE, "send", Reason.REMOVED, "was removed");
        emitted.tryEmitNext(new TransportEvent.MemberRemoved(peer.id(), cause));
      }
      return !removed;
    }

    @Override
    public boolean removePeer(MemberId peer) {
      MemoryTransport other = find(peer);
      if (other != null) {
        other.dial(this);
      }
      learned.remove(peer);
      return super.removePeer(peer);
    }
  }
}
