// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.network;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raftpb.Message;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.testing.internal.InProcessTransport;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A transport on the simulated {@link Network} that behaves like the HTTP one. */
final class SimulatedTransport extends InProcessTransport implements SimulatedEndpoint {

  private final SimulatedProcess process;
  private final MemberId host;
  private final Network network;
  private final Sinks.Many<TransportEvent> events = Sinks.many().multicast().directBestEffort();
  private boolean started;
  private boolean stopped;

  SimulatedTransport(Network network, SimulatedProcess process, TransportFactory.Context context) {
    super(context, Runnable::run);
    this.network = network;
    this.process = process;
    this.host = Network.host(context.urls().urls().get(0));
  }

  @Override
  public SimulatedProcess process() {
    return process;
  }

  @Override
  public MemberId address() {
    return host;
  }

  @Override
  public @Nullable Function<ByteString, Flux<ByteString>> controlHandler() {
    return context.controlHandler();
  }

  @Override
  public boolean running() {
    return started && !stopped && process.alive();
  }

  @Override
  public Mono<Void> start() {
    return Mono.fromRunnable(
        () -> {
          if (!started && process.alive()) {
            started = true;
            network.listen(this);

            network.admitted.put(host, clusterId().value() != 0);

            network.loop.repeat(network.settings.electionTimeout, this::running, this::redial);
          }
        });
  }

  @Override
  public Mono<Void> stop() {
    return Mono.fromRunnable(
        () -> {
          stopped = true;
          close();
          events.tryEmitComplete();
        });
  }

  /** Dials each peer's streams, through which even an idle member learns of its removal. */
  private void redial() {
    resumePublishers();
    for (PeerUrls urls : List.copyOf(peers.values())) {
      if (network.listener(urls.urls().get(0)) instanceof SimulatedTransport peer
          && !network.link(host, peer.host).blocked) {
        peer.process.run(() -> peer.admit(this));
      }
    }
  }

  @Override
  public boolean admit(SimulatedEndpoint sender, MemberId to) {
    return to.equals(id()) && sender instanceof SimulatedTransport member && admit(member);
  }

  private boolean admit(SimulatedTransport sender) {
    if (!running() || !sender.clusterId().equals(clusterId())) {
      return false;
    }
    if (isRemoved(sender.id())) {
      Network.Link back = network.link(host, sender.host);
      if (!back.blocked) {
        TransportEvent event =
            new TransportEvent.MemberRemoved(id(), failure(LinkFailure.Reason.REMOVED));
        network.loop.after(network.delay(back), () -> sender.emit(event));
      }
      return false;
    }
    // A member with an old volume may dial its own address, and addRemote would refuse its id.
    if (!sender.id().equals(id())) {
      addRemote(sender.id(), sender.context.urls());
    }
    return true;
  }

  @Override
  public void receive(SimulatedEndpoint sender, GroupMessage message) {
    deliver(sender.address(), message.message());
  }

  @Override
  public Mono<Void> save(SimulatedEndpoint sender, GroupMessage snapshot, Flux<ByteBuf> body) {
    return context.snapshotStore().save(snapshot.message(), body).then();
  }

  @Override
  public void saved(SimulatedEndpoint sender, MemberId to, GroupMessage snapshot) {
    network.receive(sender, this, to, snapshot);
  }

  @Override
  public void unreachable(MemberId peer) {
    emit(new TransportEvent.PeerUnreachable(peer, failure(LinkFailure.Reason.CONNECT)));
  }

  @Override
  public void refused(MemberId peer) {
    unreachable(peer);
  }

  @Override
  protected Optional<Instant> activeSince(MemberId peer, PeerUrls urls) {
    // Streams close when the peer stops, but a partition goes unnoticed for a while.
    // Another member may have taken the address, and would refuse them.
    return network.listener(urls.urls().get(0)) instanceof SimulatedTransport other
            && other.id().equals(peer)
        ? Optional.of(Instant.EPOCH)
        : Optional.empty();
  }

  @Override
  protected long receiveProgress(PeerUrls urls) {
    return network.receiveProgress(urls.urls().get(0), host);
  }

  private GroupMessage wrap(Message message) {
    return new GroupMessage(0, clusterId().value(), message);
  }

  private void emit(TransportEvent event) {
    process.run(() -> events.tryEmitNext(event));
  }

  static LinkFailure failure(LinkFailure.Reason reason) {
    return LinkFailure.of(PeerChannel.MESSAGE, "send", reason, "simulated");
  }

  /** Returns the URL to which messages for a member go, or null if it is unknown. */
  private @Nullable PeerUrl url(MemberId member) {
    List<PeerUrl> urls = urlsOf(member);
    return urls.isEmpty() ? null : urls.get(0);
  }

  @Override
  public SendOutcome offer(Message message) {
    if (!running()) {
      return SendOutcome.STOPPED;
    }
    MessageClass type = MessageClass.of(message);
    if (type == MessageClass.LOCAL || type == MessageClass.SNAPSHOT) {
      process.violation("the node sent a " + message.getType() + " as an ordinary message");
      return type == MessageClass.LOCAL ? SendOutcome.LOCAL_TYPE : SendOutcome.SNAPSHOT;
    }
    PeerUrl url = url(MemberId.of(message.getTo()));
    if (url == null) {
      return SendOutcome.UNKNOWN_PEER;
    }
    if (message.getSerializedSize() > context.maxMessageBytes()) {
      return SendOutcome.TOO_LARGE;
    }
    return network.send(this, url, MemberId.of(message.getTo()), wrap(withSender(message)));
  }

  @Override
  public Mono<Void> sendSnapshot(Message snapshot, Publisher<ByteBuf> body) {
    return Mono.create(
        sink -> {
          MemberId to = MemberId.of(snapshot.getTo());
          PeerUrl url = url(to);
          if (!running()) {
            sink.error(new TransportStoppedException("sendSnapshot"));
          } else if (url == null) {
            sink.error(new UnknownPeerException(to));
          } else {
            new SnapshotTransfer(network, this, url, to, wrap(snapshot), sink).start(body);
          }
        });
  }

  @Override
  public Flux<TransportEvent> events() {
    return events.asFlux();
  }
}
