// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing.internal;

import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.group.GroupService;
import io.raftwire.internal.Turns;
import io.raftwire.internal.flow.InboundQueue;
import io.raftwire.internal.flow.PeerSink;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raftpb.Message;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The peers and fluxes of a host's transport without sockets. Subclasses carry the messages. */
public abstract class InProcessHost implements MultiplexTransport {

  private volatile @Nullable GroupService service;
  private volatile boolean completed;

  public final Context context;

  // The map is sorted, because a simulation must iterate over it in a reproducible order.
  protected final Map<MemberId, Remote> peers = new ConcurrentSkipListMap<>();

  private final Turns turns;
  private final InboundQueue<Waiting> inbound;
  private final InboundQueue<Waiting>.Backlog frames;
  private final Sinks.Many<TransportEvent> events = Sinks.many().replay().limit(64);

  private record Waiting(Frame frame) implements InboundQueue.Item {
    @Override
    public int bytes() {
      return 0;
    }
  }

  /**
   * Creates a transport without peers.
   *
   * @param executor signals a removal or the stop, and continues an endless flux
   */
  protected InProcessHost(Context context, Executor executor) {
    this.context = context;
    this.turns = Turns.counted(executor);
    this.inbound = new InboundQueue<>(turns, stall -> {}, () -> {});
    this.frames = inbound.new Backlog(Long.MAX_VALUE);
  }

  protected abstract boolean running();

  protected abstract boolean isConnected(Remote peer);

  /** Called when a peer is new, has other URLs, or was removed. */
  protected abstract void peersChanged();

  /** Sends a valid message, or returns {@link SendOutcome#FULL}. */
  protected abstract SendOutcome transmit(Remote peer, GroupMessage message);

  protected boolean hasCapacity(Remote peer) {
    return isConnected(peer);
  }

  /** Implements {@link HostPeer#receiveProgress}. */
  protected long receiveProgress(Remote peer) {
    return 0;
  }

  /** Returns whether this transport accepts a connection that a host has opened to a host id. */
  public final boolean accepts(InProcessHost sender, MemberId to) {
    String own = context.clusterName();
    String other = sender.context.clusterName();
    return running()
        && context.hostId().equals(to)
        && (own.isEmpty() || other.isEmpty() || own.equals(other));
  }

  /** Makes a host that has connected a peer, and returns that peer. */
  public final Remote accept(InProcessHost sender) {
    Remote fresh = new Remote(sender.context.hostId(), sender.context.urls());
    Remote peer = Objects.requireNonNullElse(peers.putIfAbsent(fresh.id, fresh), fresh);
    if (peer.equals(fresh)) {
      peersChanged();
    } else {
      peer.announce(fresh.urls);
    }
    return peer;
  }

  /** Emits a frame when there is demand. May be called concurrently. */
  public final void deliver(Frame frame) {
    frames.add(new Waiting(frame));
    inbound.drain();
  }

  /**
   * Makes the waiting publishers of a link try again, and reports its state if that has changed.
   * Calls must not overlap.
   */
  protected final void report(Remote peer, boolean active) {
    peer.sink.signal();
    if (peer.active == active) {
      return;
    }
    peer.active = active;
    if (active) {
      events.tryEmitNext(new TransportEvent.PeerActive(peer.id, PeerChannel.MESSAGE));
    } else {
      events.tryEmitNext(new TransportEvent.PeerInactive(peer.id, failure()));
      reportLoss(peer.id);
    }
  }

  protected final void reportLoss(MemberId host) {
    events.tryEmitNext(new TransportEvent.PeerUnreachable(host, failure()));
  }

  protected static LinkFailure failure() {
    return LinkFailure.of(PeerChannel.MESSAGE, "send", LinkFailure.Reason.CONNECT, "not reachable");
  }

  protected final void complete() {
    completed = true;
    peers.values().forEach(peer -> peer.sink.close());
    inbound.complete();
    turns.runLater(events::tryEmitComplete);
  }

  @Override
  public Optional<PeerUrls> advertisedUrls() {
    return Optional.of(context.urls());
  }

  @Override
  public HostPeer addPeer(MemberId host, PeerUrls urls) {
    if (host.value() == 0 || host.equals(context.hostId())) {
      throw new IllegalArgumentException("host: " + host + " (expected: another host's id)");
    }
    Remote peer = peers.computeIfAbsent(host, id -> new Remote(id, urls));
    peer.add(urls);
    if (completed) {
      peer.sink.close();
    }
    peersChanged();
    return peer;
  }

  @Override
  public void removePeer(MemberId host) {
    Remote peer = peers.get(host);
    if (peer != null && peer.added && peers.remove(host, peer)) {
      peer.sink.markRemoved();
      peer.sink.close();
    }
    if (peer == null || peer.added) {
      peersChanged();
    }
  }

  @Override
  public Optional<HostPeer> findPeer(MemberId host) {
    return Optional.ofNullable(peers.get(host));
  }

  @Override
  public Flux<Frame> inbound() {
    return inbound.flux(Waiting::frame, waiting -> {});
  }

  @Override
  public Flux<TransportEvent> events() {
    return events.asFlux();
  }

  /** A host that was added, or that has connected by itself. */
  public final class Remote implements HostPeer {
    private final MemberId id;
    private final PeerSink<GroupMessage> sink;
    private volatile PeerUrls urls;
    private volatile boolean added;
    private boolean active;

    private Remote(MemberId id, PeerUrls urls) {
      this.id = id;
      this.sink = new PeerSink<>(id, turns, message -> message.message().getType());
      this.urls = urls;
    }

    private synchronized void add(PeerUrls given) {
      added = true;
      urls = given;
    }

    private synchronized void announce(PeerUrls announced) {
      if (!added) {
        urls = announced;
      }
    }

    public List<PeerUrl> urls() {
      return urls.urls();
    }

    public boolean added() {
      return added;
    }

    private boolean isOpen() {
      return running() && equals(peers.get(id));
    }

    @Override
    public MemberId id() {
      return id;
    }

    @Override
    public boolean isConnected() {
      return isOpen() && InProcessHost.this.isConnected(this);
    }

    @Override
    public boolean hasCapacity(long group, long bytes) {
      return isOpen() && InProcessHost.this.hasCapacity(this);
    }

    @Override
    public long receiveProgress() {
      return InProcessHost.this.receiveProgress(this);
    }

    @Override
    public SendOutcome offer(GroupMessage message) {
      if (!isOpen()) {
        return running() ? SendOutcome.UNKNOWN_PEER : SendOutcome.STOPPED;
      }
      MessageClass type = MessageClass.of(message.message());
      if (type == MessageClass.LOCAL || type == MessageClass.SNAPSHOT) {
        misused(message.message());
        return type == MessageClass.LOCAL ? SendOutcome.LOCAL_TYPE : SendOutcome.SNAPSHOT;
      }
      return message.message().getSerializedSize() > context.maxMessageBytes()
          ? SendOutcome.TOO_LARGE
          : transmit(this, message);
    }

    @Override
    public Mono<Void> send(Publisher<GroupMessage> messages) {
      return sink.send(messages, this::offer, GroupMessage::group);
    }
  }

  @Override
  public void serve(GroupService forwarded) {
    service = forwarded;
  }

  /** Returns the service for the requests that other hosts forward, if there is one. */
  public @Nullable GroupService service() {
    return service;
  }

  /** Called with a message whose type must not be sent to a peer. */
  protected void misused(Message message) {}
}
