// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.faults;

import io.netty.buffer.ByteBuf;
import io.raftwire.CheckReturnValue;
import io.raftwire.ClusterId;
import io.raftwire.Delivery;
import io.raftwire.InternalApi;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.TransportRecorder;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.Turns;
import io.raftwire.internal.flow.Admission;
import io.raftwire.raftpb.Message;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/**
 * A transport decorator that injects network partitions and faults, for tests.
 *
 * <pre>{@code
 * FaultyTransport network = FaultyTransport.over(transport);
 * RaftBinding binding = RaftBinding.bind(node, network);
 *
 * network.partition(leader);
 * network.faults(follower, Faults.none().withDrop(0.1).withDelay(Duration.ofMillis(20)));
 * network.heal(leader);
 * }</pre>
 *
 * Messages are lost silently: {@link #offer} returns {@link SendOutcome#QUEUED} and no event is
 * emitted. A snapshot that is dropped, or interrupted by a partition, fails with a {@link
 * LinkException}. A POST from a partitioned peer receives an error response. Partitions are
 * provided to the transport's {@linkplain #recorder recorder}, so every member's dashboard shows
 * them.
 *
 * <p>{@link Faults} apply to outbound messages; for the opposite direction, wrap the other member's
 * transport. All methods may be called from any thread, and with ids that are not peers yet.
 */
public final class FaultyTransport implements RaftTransport {

  private final RaftTransport transport;
  private final Scheduler scheduler;
  private final Random random;

  private volatile boolean paused;
  private final Set<MemberId> partitionTo = ConcurrentHashMap.newKeySet();
  private final Set<MemberId> partitionFrom = ConcurrentHashMap.newKeySet();
  private volatile Faults faults = Faults.none();
  private final Map<MemberId, Faults> faultsByPeer = new ConcurrentHashMap<>();

  // Emits on each new partition, so that in-flight snapshots check whether they are affected.
  private final Sinks.Many<Boolean> partitionSignals = Sinks.many().replay().latestOrDefault(true);

  private FaultyTransport(RaftTransport transport, Scheduler scheduler, Random random) {
    this.transport = transport;
    this.scheduler = scheduler;
    this.random = random;
  }

  /** Wraps a transport, initially without faults, using real time and a fixed random seed. */
  public static FaultyTransport over(RaftTransport transport) {
    return over(transport, TransportThreads.TIMER, new Random(1));
  }

  /**
   * Wraps a transport, initially without faults.
   *
   * @param scheduler sends delayed messages; a single-threaded one preserves their order
   * @param random selects the affected messages; log its seed to make failures reproducible
   */
  public static FaultyTransport over(RaftTransport transport, Scheduler scheduler, Random random) {
    FaultyTransport faulty = new FaultyTransport(transport, scheduler, random);
    transport.recorder().partitions(faulty::isPartitioned);
    return faulty;
  }

  // ---- faults ----------------------------------------------------------------------------------

  /** Partitions this member from a peer in both directions, until {@link #heal}. */
  public void partition(MemberId peer) {
    partitionFrom(peer);
    partitionTo(peer);
  }

  /** Blocks messages to the peer. Messages from the peer still arrive. */
  public void partitionTo(MemberId peer) {
    partitionTo.add(peer);
    failPartitionedSnapshots();
  }

  /** Blocks messages from the peer. Messages to the peer still arrive. */
  public void partitionFrom(MemberId peer) {
    partitionFrom.add(peer);
    failPartitionedSnapshots();
  }

  /** Heals the partition from a peer. The link's {@link #faults} remain in effect. */
  public void heal(MemberId peer) {
    partitionTo.remove(peer);
    partitionFrom.remove(peer);
  }

  /** Returns the peers that are partitioned in one or both directions. */
  public Set<MemberId> partitionedPeers() {
    Set<MemberId> partition = new TreeSet<>(partitionTo);
    partition.addAll(partitionFrom);
    return partition;
  }

  /** Isolates this member from all peers, until {@link #resume}. */
  public void pause() {
    paused = true;
    failPartitionedSnapshots();
  }

  /** Reverts {@link #pause}. Partitions from individual peers remain in effect. */
  public void resume() {
    paused = false;
  }

  /** Sets the faults for messages to one peer, overriding the default. */
  public void faults(MemberId peer, Faults faults) {
    faultsByPeer.put(peer, faults);
  }

  /** Sets the default faults, for peers that have none of their own. */
  public void faults(Faults faults) {
    this.faults = faults;
  }

  // ---- outbound ---------------------------------------------------------------------------------

  @Override
  public SendOutcome offer(Message message) {
    Objects.requireNonNull(message, "message");
    return shouldSendNow(message) ? transport.offer(message) : SendOutcome.QUEUED;
  }

  /** Applies the faults. Returns true to send the message now, false if dropped or delayed. */
  private boolean shouldSendNow(Message message) {
    Faults faults = faultsOf(message);
    if (isPartitionedTo(receiver(message)) || happens(faults.drop())) {
      return false;
    }
    if (happens(faults.duplicate())) {
      sendLater(message, delayNanos(faults));
    }
    long delayNanos = delayNanos(faults);
    if (delayNanos > 0) {
      sendLater(message, delayNanos);
    }
    return delayNanos == 0;
  }

  private void sendLater(Message message, long delayNanos) {
    scheduler.schedule(
        () -> {
          if (!isPartitionedTo(receiver(message))) {
            transport.offer(message);
          }
        },
        delayNanos,
        TimeUnit.NANOSECONDS);
  }

  private Faults faultsOf(Message message) {
    Faults faults = faultsByPeer.getOrDefault(receiver(message), this.faults);
    boolean affected = faults.types().isEmpty() || faults.types().contains(message.getType());
    return affected && message.getSerializedSize() > faults.sizeAbove() ? faults : Faults.none();
  }

  private boolean isPartitioned(MemberId peer, Direction direction) {
    return direction == Direction.SEND ? isPartitionedTo(peer) : isPartitionedFrom(peer);
  }

  private boolean isPartitionedTo(MemberId peer) {
    return paused || partitionTo.contains(peer);
  }

  private boolean isPartitionedFrom(MemberId peer) {
    return paused || partitionFrom.contains(peer);
  }

  private boolean happens(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }

  private long delayNanos(Faults faults) {
    long jitter =
        faults.reorder().isZero() ? 0 : (long) (random.nextDouble() * faults.reorder().toNanos());
    return faults.delay().toNanos() + jitter;
  }

  private static MemberId receiver(Message message) {
    return MemberId.of(message.getTo());
  }

  @CheckReturnValue
  @Override
  public Mono<Void> sendSnapshot(Message snapshot) {
    Objects.requireNonNull(snapshot, "snapshot");
    return unlessPartitioned(snapshot, transport.sendSnapshot(snapshot));
  }

  @CheckReturnValue
  @Override
  public Mono<Void> sendSnapshot(Message snapshot, Publisher<ByteBuf> body) {
    Objects.requireNonNull(snapshot, "snapshot");
    Objects.requireNonNull(body, "body");
    return unlessPartitioned(snapshot, transport.sendSnapshot(snapshot, body));
  }

  @CheckReturnValue
  @Override
  public Mono<Void> sendSnapshot(Message snapshot, Path body) {
    Objects.requireNonNull(snapshot, "snapshot");
    Objects.requireNonNull(body, "body");
    return unlessPartitioned(snapshot, transport.sendSnapshot(snapshot, body));
  }

  // The transfer needs a response, so a partition in either direction fails it.
  private Mono<Void> unlessPartitioned(Message snapshot, Mono<Void> transfer) {
    MemberId peer = receiver(snapshot);
    Mono<Void> lost = Mono.error(() -> lost(peer, PeerChannel.SNAPSHOT));
    Mono<Void> partition =
        partitionSignals
            .asFlux()
            .filter(signal -> isPartitionedTo(peer) || isPartitionedFrom(peer))
            .next()
            .flatMap(signal -> lost);
    return Mono.defer(
        () ->
            happens(faultsOf(snapshot).drop()) ? lost : Mono.firstWithSignal(partition, transfer));
  }

  private void failPartitionedSnapshots() {
    partitionSignals.emitNext(true, Sinks.EmitFailureHandler.busyLooping(Duration.ofSeconds(1)));
  }

  private static LinkException lost(MemberId peer, PeerChannel channel) {
    return new LinkException(
        peer, LinkFailure.of(channel, "post", Reason.BROKEN, "lost by a FaultyTransport"));
  }

  // ---- inbound ----------------------------------------------------------------------------------

  @CheckReturnValue
  @Override
  public Flux<Message> inbound() {
    return Flux.deferContextual(
        context ->
            deliveries(Selection.ALL)
                .doOnDiscard(
                    Delivery.class,
                    delivery -> Operators.onDiscard(delivery.message(), Context.of(context)))
                .map(FaultyTransport::take));
  }

  @CheckReturnValue
  @Override
  public Flux<Delivery> deliveries(Selection selection) {
    return transport.deliveries(selection).filter(this::arrives);
  }

  private boolean arrives(Delivery delivery) {
    MemberId peer = MemberId.of(delivery.message().getFrom());
    if (!isPartitionedFrom(peer)) {
      return true;
    }
    delivery.fail(lost(peer, PeerChannel.PIPELINE));
    return false;
  }

  private static Message take(Delivery delivery) {
    delivery.acknowledge();
    return delivery.message();
  }

  // ---- peers -----------------------------------------------------------------------------------

  @Override
  public Optional<Peer> findPeer(MemberId id) {
    Objects.requireNonNull(id, "id");
    return transport.findPeer(id).map(FaultyPeer::new);
  }

  @Override
  public Collection<Peer> peers() {
    return transport.peers().stream().<Peer>map(FaultyPeer::new).toList();
  }

  /** A peer at the other end of a faulty link. */
  private final class FaultyPeer implements Peer {

    private final Peer peer;

    FaultyPeer(Peer peer) {
      this.peer = peer;
    }

    // Delayed messages bypass backpressure: they are dropped if the peer's lane is full.
    @Override
    public Mono<Void> send(Publisher<Message> messages) {
      Objects.requireNonNull(messages, "messages");
      return peer.send(
          sink -> messages.subscribe(new FaultyLink(id(), Operators.toCoreSubscriber(sink))));
    }

    @Override
    public MemberId id() {
      return peer.id();
    }

    @Override
    public long receiveProgress() {
      return peer.receiveProgress();
    }

    @Override
    public long maxMessageBytes() {
      return peer.maxMessageBytes();
    }

    @Override
    public PeerUrls urls() {
      return peer.urls();
    }

    @Override
    public Optional<Instant> activeSince() {
      return isPartitionedTo(id()) || isPartitionedFrom(id())
          ? Optional.empty()
          : peer.activeSince();
    }
  }

  /**
   * Passes on the messages that no fault affects. With {@code filter}, an endless publisher would
   * keep the requesting thread for as long as a partition lasts.
   */
  private final class FaultyLink extends BaseSubscriber<Message> {

    private final MemberId peer;
    private final CoreSubscriber<? super Message> sink;

    FaultyLink(MemberId peer, CoreSubscriber<? super Message> sink) {
      this.peer = peer;
      this.sink = sink;
    }

    @Override
    public Context currentContext() {
      return sink.currentContext();
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      sink.onSubscribe(this);
    }

    @Override
    protected void hookOnNext(Message message) {
      // The faults depend on the recipient.
      if (shouldSendNow(Admission.addressed(message, peer))) {
        sink.onNext(message);
        return;
      }
      Operators.onDiscard(message, currentContext());
      if (Turns.isOver()) {
        Turns.TIMED.runLater(() -> request(1));
      } else {
        request(1);
      }
    }

    @Override
    protected void hookOnError(Throwable cause) {
      sink.onError(cause);
    }

    @Override
    protected void hookOnComplete() {
      sink.onComplete();
    }
  }

  // ---- plain delegation -------------------------------------------------------------------------

  @Override
  public MemberId id() {
    return transport.id();
  }

  @Override
  public ClusterId clusterId() {
    return transport.clusterId();
  }

  @Override
  public TransportRecorder recorder() {
    return transport.recorder();
  }

  @CheckReturnValue
  @Override
  public Mono<Void> start() {
    return transport.start();
  }

  @CheckReturnValue
  @Override
  public Mono<Void> stop() {
    return transport.stop();
  }

  @CheckReturnValue
  @Override
  public Flux<TransportEvent> events() {
    return transport.events();
  }

  @Override
  public boolean addPeer(MemberId id, PeerUrls urls) {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(urls, "urls");
    return transport.addPeer(id, urls);
  }

  @Override
  public boolean addRemote(MemberId id, PeerUrls urls) {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(urls, "urls");
    return transport.addRemote(id, urls);
  }

  @Override
  public boolean updatePeer(MemberId id, PeerUrls urls) {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(urls, "urls");
    return transport.updatePeer(id, urls);
  }

  @Override
  public boolean removePeer(MemberId id) {
    Objects.requireNonNull(id, "id");
    return transport.removePeer(id);
  }

  @Override
  public long maxMessageBytes() {
    return transport.maxMessageBytes();
  }

  @Override
  public void removedMembers(Predicate<MemberId> removed) {
    Objects.requireNonNull(removed, "removed");
    transport.removedMembers(removed);
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public Optional<Executor> shareEventLoop() {
    return transport.shareEventLoop();
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public void markFailed() {
    transport.markFailed();
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public Optional<Object> peerTrust() {
    return transport.peerTrust();
  }
}
