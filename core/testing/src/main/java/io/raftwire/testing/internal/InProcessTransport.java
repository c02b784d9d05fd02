// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.ClusterId;
import io.raftwire.Delivery;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.UnknownPeerException;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The members and inbound fluxes of a transport without sockets. Subclasses carry the messages. */
public abstract class InProcessTransport implements RaftTransport {

  public final TransportFactory.Context context;

  // The maps are sorted, because a simulation must iterate over them in a reproducible order.
  protected final Map<MemberId, PeerUrls> peers = new ConcurrentSkipListMap<>();
  protected final Map<MemberId, PeerUrls> remotes = new ConcurrentSkipListMap<>();
  public final Sinks.Many<Delivery> inbound = Sinks.many().unicast().onBackpressureBuffer();
  public final Sinks.Many<Delivery> proposals = Sinks.many().unicast().onBackpressureBuffer();
  // Each one fails the publishers of a peer that was looked up, when that peer is removed.
  private final Map<MemberId, Sinks.Empty<Void>> removals = new ConcurrentHashMap<>();
  private volatile Predicate<MemberId> removed = member -> false;

  protected InProcessTransport(TransportFactory.Context context) {
    this.context = context;
  }

  /** Implements {@link Peer#activeSince}. */
  protected abstract Optional<Instant> activeSince(MemberId peer, PeerUrls urls);

  /** Implements {@link Peer#receiveProgress}. */
  protected long receiveProgress(PeerUrls urls) {
    return 0;
  }

  /** Emits a received message. Calls must not overlap. */
  protected final void deliver(Message message) {
    Delivery delivery = new NoAckDelivery(message);
    if (!divert(delivery)) {
      inbound.tryEmitNext(delivery);
    }
  }

  /** Emits a proposal to the subscriber of proposals, and returns whether there is one. */
  private boolean divert(Delivery delivery) {
    if (delivery.message().getType() != MessageType.MsgProp
        || proposals.currentSubscriberCount() == 0) {
      return false;
    }
    synchronized (this) {
      return proposals.tryEmitNext(delivery).isSuccess();
    }
  }

  /** Returns the URLs of a peer or remote; none for an unknown member. */
  protected final List<PeerUrl> urlsOf(MemberId member) {
    PeerUrls urls = peers.getOrDefault(member, remotes.get(member));
    return urls == null ? List.of() : urls.urls();
  }

  protected final boolean isRemoved(MemberId member) {
    return removed.test(member);
  }

  /** Reads a snapshot's body on the subscriber's thread. */
  protected Mono<ByteBuf> read(Path body) {
    return Mono.fromCallable(() -> Unpooled.wrappedBuffer(Files.readAllBytes(body)));
  }

  @Override
  public Mono<Void> sendSnapshot(Message snapshot) {
    Objects.requireNonNull(snapshot, "snapshot");
    return sendSnapshot(snapshot, Flux.empty());
  }

  @Override
  public Mono<Void> sendSnapshot(Message snapshot, Path body) {
    Objects.requireNonNull(snapshot, "snapshot");
    Objects.requireNonNull(body, "body");
    return sendSnapshot(snapshot, read(body));
  }

  @Override
  public MemberId id() {
    return context.id();
  }

  @Override
  public ClusterId clusterId() {
    return context.clusterId();
  }

  @Override
  public Flux<Message> inbound() {
    return deliveries(Selection.ALL).map(Delivery::message);
  }

  @Override
  public Flux<Delivery> deliveries(Selection selection) {
    Objects.requireNonNull(selection, "selection");
    return selection == Selection.PROPOSALS
        ? proposals.asFlux()
        : inbound.asFlux().filter(waiting -> !divert(waiting));
  }

  @Override
  public boolean addRemote(MemberId member, PeerUrls urls) {
    Objects.requireNonNull(member, "member");
    Objects.requireNonNull(urls, "urls");
    return !peers.containsKey(member) && remotes.putIfAbsent(member, urls) == null;
  }

  @Override
  public boolean updatePeer(MemberId member, PeerUrls urls) {
    Objects.requireNonNull(member, "member");
    Objects.requireNonNull(urls, "urls");
    return peers.replace(member, urls) != null;
  }

  @Override
  public Optional<Peer> findPeer(MemberId member) {
    Objects.requireNonNull(member, "member");
    Sinks.Empty<Void> removal =
        removals.computeIfAbsent(member, id -> peers.containsKey(id) ? Sinks.empty() : null);
    PeerUrls urls = peers.get(member);
    return removal == null || urls == null
        ? Optional.empty()
        : Optional.of(new InProcessPeer(this, member, urls, removal.asMono()));
  }

  /** Removes a peer and fails its publishers. Returns whether it existed. */
  protected final boolean dropPeer(MemberId member) {
    boolean existed = peers.remove(member) != null;
    Sinks.Empty<Void> removal = removals.remove(member);
    if (removal != null) {
      removal.tryEmitError(new UnknownPeerException(member));
    }
    return existed;
  }

  @Override
  public Collection<Peer> peers() {
    return peers.keySet().stream().map(this::findPeer).flatMap(Optional::stream).toList();
  }

  @Override
  public synchronized void removedMembers(Predicate<MemberId> members) {
    Objects.requireNonNull(members, "members");
    removed = removed.or(members);
  }

  @Override
  public long maxMessageBytes() {
    return context.maxMessageBytes();
  }

  private record InProcessPeer(
      InProcessTransport transport, MemberId id, PeerUrls urls, Mono<Void> removal)
      implements Peer {

    @Override
    public Optional<Instant> activeSince() {
      return transport.activeSince(id, urls);
    }

    @Override
    public long receiveProgress() {
      return transport.receiveProgress(urls);
    }

    @Override
    public Mono<Void> send(Publisher<Message> messages) {
      Objects.requireNonNull(messages, "messages");
      return Mono.firstWithSignal(removal, Flux.from(messages).doOnNext(this::offer).then());
    }

    private void offer(Message message) {
      if (message.getTo() != 0 && message.getTo() != id.value()) {
        throw new IllegalArgumentException(
            "to: " + MemberId.of(message.getTo()) + " (expected: " + id + ")");
      }
      transport.offer(message.toBuilder().setTo(id.value()).build());
    }
  }

  /** A delivery whose sender does not wait for an acknowledgement. */
  private record NoAckDelivery(Message message) implements Delivery {

    @Override
    public void acknowledge() {}

    @Override
    public void fail(Throwable cause) {}
  }
}
