// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.ClusterId;
import io.raftwire.Delivery;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.Peer;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SendOutcome;
import io.raftwire.TransportFactory;
import io.raftwire.internal.Turns;
import io.raftwire.internal.flow.Admission;
import io.raftwire.internal.flow.Inbox;
import io.raftwire.internal.flow.PeerSink;
import io.raftwire.raftpb.Message;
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
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The members and inbound fluxes of a transport without sockets. Subclasses carry the messages. */
public abstract class InProcessTransport implements RaftTransport {

  // A publisher is paused while this many bytes of one stream wait, like an HTTP transport's lane.
  private static final long STREAM_BYTES = 16L << 20;

  private record StreamId(MemberId sender, boolean bulk) {}

  public final TransportFactory.Context context;

  // The maps are sorted, because a simulation must iterate over them in a reproducible order.
  protected final Map<MemberId, PeerUrls> peers = new ConcurrentSkipListMap<>();
  protected final Map<MemberId, PeerUrls> remotes = new ConcurrentSkipListMap<>();
  private final Map<MemberId, PeerSink<Message>> sinks = new ConcurrentSkipListMap<>();
  private final Map<StreamId, Inbox.Stream> streams = new ConcurrentHashMap<>();
  private final Turns turns;
  private final Inbox inbox;
  private volatile Predicate<MemberId> removed = member -> false;
  private volatile boolean closed;

  /**
   * Creates a transport without peers.
   *
   * @param executor signals a removal or the stop, and continues an endless flux
   */
  protected InProcessTransport(TransportFactory.Context context, Executor executor) {
    this.context = context;
    this.turns = Turns.counted(executor);
    this.inbox = new Inbox(turns, Long.MAX_VALUE, stall -> {});
  }

  /** Implements {@link Peer#activeSince}. */
  protected abstract Optional<Instant> activeSince(MemberId peer, PeerUrls urls);

  /** Implements {@link Peer#receiveProgress}. */
  protected long receiveProgress(PeerUrls urls) {
    return 0;
  }

  /** Like {@link #offer}, but returns {@code FULL} if the message's publisher must wait. */
  protected SendOutcome enqueue(Message message) {
    return offer(message);
  }

  /** Emits a received message, and returns false if it is a proposal that does not fit. */
  protected final boolean deliver(MemberId sender, Message message) {
    boolean added = stream(sender, message).add(message, message.getSerializedSize());
    inbox.drain();
    return added;
  }

  /**
   * Returns whether too many messages like this one wait for the subscriber.
   *
   * @param onCapacity runs when that has changed
   */
  protected final boolean isFull(MemberId sender, Message message, Runnable onCapacity) {
    Inbox.Stream stream = stream(sender, message);
    stream.onCapacity(onCapacity);
    return stream.isFull();
  }

  private Inbox.Stream stream(MemberId sender, Message message) {
    StreamId id = new StreamId(sender, Admission.isBulk(message.getType()));
    return streams.computeIfAbsent(id, any -> inbox.new Stream(STREAM_BYTES));
  }

  /** Makes the waiting publishers try again. */
  protected final void resumePublishers() {
    sinks.values().forEach(PeerSink::signal);
  }

  /** Removes the peers, fails their publishers, and completes the inbound fluxes. */
  protected final void close() {
    List<PeerSink<Message>> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(sinks.values());
      peers.clear();
      remotes.clear();
      sinks.clear();
    }
    open.forEach(PeerSink::close);
    inbox.complete();
  }

  /** Returns why a message that has its sender can never be sent, or null if it is valid. */
  protected final @Nullable SendOutcome validate(Message message) {
    return Admission.validate(message, MessageClass.of(message), id(), maxMessageBytes());
  }

  /** Returns a message with this member in its {@code from}, unless that is set. */
  protected final Message withSender(Message message) {
    return message.getFrom() == 0 ? message.toBuilder().setFrom(id().value()).build() : message;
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
    return inbox.inbound();
  }

  @Override
  public Flux<Delivery> deliveries(Selection selection) {
    return inbox.deliveries(selection);
  }

  @Override
  public boolean addPeer(MemberId member, PeerUrls urls) {
    synchronized (this) {
      if (!mayAdd(member, urls)) {
        return false;
      }
      sinks.put(member, new PeerSink<>(member, turns, Message::getType));
      peers.put(member, urls);
      remotes.remove(member);
      return true;
    }
  }

  @Override
  public synchronized boolean addRemote(MemberId member, PeerUrls urls) {
    return mayAdd(member, urls) && remotes.putIfAbsent(member, urls) == null;
  }

  private boolean mayAdd(MemberId member, PeerUrls urls) {
    Objects.requireNonNull(member, "member");
    Objects.requireNonNull(urls, "urls");
    Admission.checkPeerId(member, id());
    return !closed && !peers.containsKey(member);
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
    PeerSink<Message> sink = sinks.get(member);
    PeerUrls urls = peers.get(member);
    return sink == null || urls == null
        ? Optional.empty()
        : Optional.of(new InProcessPeer(this, member, urls, sink));
  }

  @Override
  public boolean removePeer(MemberId member) {
    Objects.requireNonNull(member, "member");
    PeerSink<Message> sink;
    synchronized (this) {
      peers.remove(member);
      sink = sinks.remove(member);
    }
    if (sink == null) {
      return remotes.remove(member) != null;
    }
    sink.markRemoved();
    sink.close();
    return true;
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
      InProcessTransport transport, MemberId id, PeerUrls addedUrls, PeerSink<Message> sink)
      implements Peer {

    @Override
    public PeerUrls urls() {
      return transport.peers.getOrDefault(id, addedUrls);
    }

    @Override
    public Optional<Instant> activeSince() {
      return transport.activeSince(id, urls());
    }

    @Override
    public long receiveProgress() {
      return transport.receiveProgress(urls());
    }

    @Override
    public Mono<Void> send(Publisher<Message> messages) {
      return sink.send(messages, this::enqueue, message -> Admission.isBulk(message.getType()));
    }

    private SendOutcome enqueue(Message message) {
      Message addressed = Admission.addressed(message, id);
      return activeSince().isEmpty() ? SendOutcome.FULL : transport.enqueue(addressed);
    }
  }
}
