// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import io.netty.buffer.ByteBuf;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * A transport without a network: sent messages are recorded in a list, and the test injects inbound
 * ones. Snapshots stay in flight until the test completes them.
 */
public final class MemoryTransport implements RaftTransport {

  /** All accepted messages, excluding snapshots. */
  public final List<Message> sent = new ArrayList<>();

  /** The outcome of subsequent sends. */
  public SendOutcome outcome = SendOutcome.QUEUED;

  /** The snapshots, in order of their subscription. */
  public final List<Transfer> transfers = new ArrayList<>();

  /** The subscriber's total demand for messages so far, excluding proposals. */
  public long requested;

  private final Map<MemberId, PeerUrls> peers = new TreeMap<>();
  private final Sinks.Many<Delivery> messages = newSink();
  private final Sinks.Many<Delivery> proposals = newSink();
  private final Sinks.Many<TransportEvent> events = Sinks.many().multicast().directBestEffort();
  private Predicate<MemberId> removed = id -> false;

  private static Sinks.Many<Delivery> newSink() {
    return Sinks.many().multicast().onBackpressureBuffer(256, false);
  }

  // ---- for the test ----------------------------------------------------------------------------

  /** Delivers a message as a POST. */
  public Post receive(Message message) {
    Post post = new Post(message);
    boolean proposal =
        message.getType() == MessageType.MsgProp && proposals.currentSubscriberCount() > 0;
    (proposal ? proposals : messages).tryEmitNext(post).orThrow();
    return post;
  }

  /** Emits a transport event. */
  public void happen(TransportEvent event) {
    events.tryEmitNext(event).orThrow();
  }

  /** Returns the total number of subscriptions to messages, proposals and events. */
  public int subscribers() {
    return messages.currentSubscriberCount()
        + proposals.currentSubscriberCount()
        + events.currentSubscriberCount();
  }

  /** Returns whether the transport considers a member removed. */
  public boolean takesForRemoved(MemberId id) {
    return removed.test(id);
  }

  /** A received message and its response. */
  public static final class Post implements Delivery {

    private final Message message;

    /** The first response: {@code taken} or the failure; null until there is one. */
    public String response;

    Post(Message message) {
      this.message = message;
    }

    @Override
    public Message message() {
      return message;
    }

    @Override
    public void acknowledge() {
      response("taken");
    }

    @Override
    public void fail(Throwable cause) {
      response(cause.toString());
    }

    private void response(String response) {
      if (this.response == null) {
        this.response = response;
      }
    }
  }

  /** An in-flight snapshot. */
  public static final class Transfer {

    /** Completes or fails the transfer. */
    public final Sinks.Empty<Void> end = Sinks.empty();

    /** Whether the sender cancelled the transfer. */
    public boolean cancelled;
  }

  // ---- the transport ---------------------------------------------------------------------------

  @Override
  public SendOutcome offer(Message message) {
    if (outcome.queued()) {
      sent.add(message);
    }
    return outcome;
  }

  @Override
  public Mono<Void> sendSnapshot(Message snapshot) {
    return Mono.defer(
        () -> {
          Transfer transfer = new Transfer();
          transfers.add(transfer);
          return transfer.end.asMono().doOnCancel(() -> transfer.cancelled = true);
        });
  }

  @Override
  public Mono<Void> sendSnapshot(Message snapshot, Publisher<ByteBuf> body) {
    return Flux.from(body).doOnNext(ByteBuf::release).then(sendSnapshot(snapshot));
  }

  @Override
  public Mono<Void> sendSnapshot(Message snapshot, Path body) {
    return sendSnapshot(snapshot);
  }

  @Override
  public Flux<Message> inbound() {
    return deliveries(Selection.ALL).map(MemoryTransport::take);
  }

  @Override
  public Flux<Delivery> deliveries(Selection selection) {
    return selection == Selection.PROPOSALS
        ? proposals.asFlux()
        : messages.asFlux().doOnRequest(more -> requested += more);
  }

  private static Message take(Delivery delivery) {
    delivery.acknowledge();
    return delivery.message();
  }

  @Override
  public Flux<TransportEvent> events() {
    return events.asFlux();
  }

  @Override
  public boolean addPeer(MemberId id, PeerUrls urls) {
    return peers.putIfAbsent(id, urls) == null;
  }

  @Override
  public boolean addRemote(MemberId id, PeerUrls urls) {
    return false;
  }

  @Override
  public boolean updatePeer(MemberId id, PeerUrls urls) {
    return peers.replace(id, urls) != null;
  }

  @Override
  public boolean removePeer(MemberId id) {
    return peers.remove(id) != null;
  }

  @Override
  public Optional<Peer> findPeer(MemberId id) {
    return Optional.of(id).filter(peers::containsKey).map(MemoryPeer::new);
  }

  @Override
  public Collection<Peer> peers() {
    return peers.keySet().stream().map(this::peer).toList();
  }

  @Override
  public void removedMembers(Predicate<MemberId> removed) {
    this.removed = this.removed.or(removed);
  }

  @Override
  public long maxMessageBytes() {
    return 16 << 20;
  }

  @Override
  public MemberId id() {
    return MemberId.of(1);
  }

  @Override
  public ClusterId clusterId() {
    return ClusterId.of(0x1000);
  }

  @Override
  public Mono<Void> start() {
    return Mono.empty();
  }

  @Override
  public Mono<Void> stop() {
    return Mono.empty();
  }

  private final class MemoryPeer implements Peer {

    private final MemberId id;

    MemoryPeer(MemberId id) {
      this.id = id;
    }

    @Override
    public MemberId id() {
      return id;
    }

    @Override
    public PeerUrls urls() {
      return peers.get(id);
    }

    @Override
    public Optional<Instant> activeSince() {
      return Optional.of(Instant.EPOCH);
    }

    @Override
    public Mono<Void> send(Publisher<Message> messages) {
      return Flux.from(messages).doOnNext(MemoryTransport.this::offer).then();
    }
  }
}
