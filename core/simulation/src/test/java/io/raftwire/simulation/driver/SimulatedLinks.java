// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftwire.Delivery;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.driver.DriverSimulation.Probe;
import io.raftwire.testing.internal.InProcessTransport;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/** The transport of one start of a member. It loses, delays, reorders and duplicates messages. */
final class SimulatedLinks extends InProcessTransport {

  private static final LinkFailure FAILURE =
      LinkFailure.of(PeerChannel.MESSAGE, "send", LinkFailure.Reason.CONNECT, "simulated");

  private final SimulatedMember member;
  private final DriverSimulation cluster;
  private final Scheduler threads;
  private final Map<Long, Long> lastArrivals = new HashMap<>();
  private final Sinks.Many<TransportEvent> events = Sinks.many().multicast().directBestEffort();

  SimulatedLinks(SimulatedMember member, DriverSimulation cluster, Scheduler threads) {
    super(
        new TransportFactory.Context(
            member.id,
            SimulatedDisk.CLUSTER_ID,
            DriverSimulation.urls(member.id),
            member.disk.storage.snapshotStore(),
            TransportRecorder.noop(),
            64 << 20,
            null,
            null),
        threads::schedule);
    this.member = member;
    this.cluster = cluster;
    this.threads = threads;
  }

  @Override
  public SendOutcome offer(Message message) {
    member.sent(message);
    SimulatedMember to = cluster.processes.get(MemberId.of(message.getTo()));
    if (urlsOf(to.id).isEmpty()) {
      return SendOutcome.UNKNOWN_PEER;
    }
    if (message.getType() == MessageType.MsgReadIndex) {
      repeatResponse(message);
    } else if (message.getType() == MessageType.MsgReadIndexResp) {
      to.readResponses.put(message.getEntries(0).getData(), message);
    }
    travel(
        message,
        connected -> {
          if (connected) {
            to.transport.receive(message);
          } else if (cluster.oneIn(3)) {
            emit(new TransportEvent.PeerUnreachable(to.id, FAILURE));
          }
        });
    return SendOutcome.QUEUED;
  }

  // The leader recognizes only the copy of an entry of Commands.
  private boolean mayDuplicate(Message message) {
    return message.getType() != MessageType.MsgProp
        || (cluster.writers.useCommands
            && message.getEntries(0).getType() == EntryType.EntryNormal);
  }

  // A duplicate may arrive at any time, even after a restart. This is the worst time for it.
  private void repeatResponse(Message request) {
    Message earlier = member.readResponses.get(request.getEntries(0).getData());
    if (earlier != null && !cluster.healed) {
      threads.schedule(() -> receive(earlier));
    }
  }

  @Override
  public Mono<Void> sendSnapshot(Message snapshot, Publisher<ByteBuf> body) {
    return Mono.defer(
        () -> {
          member.sent(snapshot);
          // The sender has the file open, so its deletion no longer affects the transfer.
          return Flux.from(body)
              .map(ByteBufUtil::getBytes)
              .collectList()
              .flatMap(parts -> Mono.create(result -> transfer(snapshot, parts, result)));
        });
  }

  private void transfer(Message snapshot, List<byte[]> body, MonoSink<Void> result) {
    SimulatedMember to = cluster.processes.get(MemberId.of(snapshot.getTo()));
    boolean known = !urlsOf(to.id).isEmpty();
    AtomicBoolean reported = new AtomicBoolean();
    travel(
        snapshot,
        connected -> {
          boolean delivered = known && connected && to.transport.receive(snapshot, body);
          if (!reported.getAndSet(true)) {
            threads.schedule(
                delivered ? result::success : () -> result.error(new IOException("simulated")));
          }
        });
  }

  /** Calls back at each arrival of a message, with whether it has reached its receiver. */
  private void travel(Message message, Consumer<Boolean> onArrival) {
    boolean faulty = !cluster.healed;
    boolean lost = faulty && cluster.random.nextInt(100) < cluster.lossPercent;
    boolean late = faulty && cluster.oneIn(message.getType() == MessageType.MsgSnap ? 2 : 100);
    SimulatedMember to = cluster.processes.get(MemberId.of(message.getTo()));
    // A member that is emptied while a founding election's request is in flight would take part in
    // that election. Replacing a volume takes longer than a message does.
    boolean founds = message.getType() == MessageType.MsgVote && message.getLogTerm() <= 1;
    ReplicatedCount state = to.state;
    Runnable arrival =
        () -> onArrival.accept(!lost && (!founds || state.equals(to.state)) && connect(to.id));
    long delay = cluster.random.nextInt(late ? 3_000 : cluster.maxDelayMillis);
    // Most messages stay in order, as on a stream. Otherwise nearly each small append would be
    // rejected, and each rejection would make the leader repeat all later ones.
    if (!late && !(faulty && cluster.oneIn(cluster.reorderRarity))) {
      delay = lastArrivals.merge(message.getTo(), cluster.now + delay, Math::max) - cluster.now;
    }
    cluster.after(delay, arrival);
    if (faulty && mayDuplicate(message) && cluster.oneIn(50)) {
      cluster.after(cluster.random.nextInt(cluster.oneOf(cluster.maxDelayMillis, 3_000)), arrival);
    }
  }

  /** Connects to each peer, as a transport does even if it has nothing to send. */
  void dial() {
    peers.keySet().forEach(this::connect);
  }

  private boolean connect(MemberId peer) {
    SimulatedMember to = cluster.processes.get(peer);
    if (!to.isUp() || cluster.isBroken(id(), peer)) {
      return false;
    }
    if (!to.transport.isRemoved(id())) {
      to.transport.addRemote(id(), context.urls());
      return true;
    }
    if (member.isUp() && equals(member.transport)) {
      cluster.count(Probe.STOPPED_AS_REMOVED, true);
      member.removed = true;
      emit(new TransportEvent.MemberRemoved(peer, FAILURE));
    }
    return false;
  }

  private boolean receive(Message snapshot, List<byte[]> body) {
    cluster.count(body.isEmpty() ? Probe.SNAPSHOT_IN_MESSAGE : Probe.SNAPSHOT_IN_FILE, true);
    if (!body.isEmpty()) {
      // The store writes on real threads, while the simulation stands still.
      context
          .snapshotStore()
          .save(snapshot, Flux.fromIterable(body).map(Unpooled::wrappedBuffer))
          .onErrorComplete(crash -> !member.isUp())
          .block();
    }
    if (member.isUp()) {
      receive(snapshot);
    }
    return member.isUp();
  }

  private void receive(Message message) {
    member.received(message);
    deliver(MemberId.of(message.getFrom()), message);
  }

  private void emit(TransportEvent event) {
    threads.schedule(() -> events.tryEmitNext(event));
  }

  @Override
  public Flux<Delivery> deliveries(Selection selection) {
    return super.deliveries(selection).map(CheckedDelivery::new);
  }

  @Override
  public Flux<TransportEvent> events() {
    return events.asFlux();
  }

  @Override
  public Mono<Void> start() {
    return Mono.empty();
  }

  @Override
  public Mono<Void> stop() {
    return Mono.fromRunnable(this::close);
  }

  @Override
  protected Optional<Instant> activeSince(MemberId peer, PeerUrls urls) {
    return cluster.processes.get(peer).isUp() ? Optional.of(Instant.EPOCH) : Optional.empty();
  }

  /** Fails the run if a driver rejects a valid message, which the binding would only log. */
  private final class CheckedDelivery implements Delivery {
    private final Delivery delivery;

    CheckedDelivery(Delivery delivery) {
      this.delivery = delivery;
    }

    @Override
    public Message message() {
      return delivery.message();
    }

    @Override
    public void acknowledge() {
      delivery.acknowledge();
    }

    @Override
    public void fail(Throwable cause) {
      boolean proposal = message().getType() == MessageType.MsgProp;
      // A former leader's heartbeat may refer to an emptied member's former log.
      boolean stale = member.emptied && message().getType() == MessageType.MsgHeartbeat;
      // A driver that terminates cancels its deliveries, and its stages report the cause.
      if (member.isUp()
          && !stale
          && !(cause instanceof CancellationException)
          && !(proposal && cluster.isInvalidChange(cause))) {
        cluster.refused(cause);
      }
      delivery.fail(cause);
    }
  }
}
