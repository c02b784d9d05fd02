// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.network;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.SendOutcome;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raftpb.Message;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.testing.internal.InProcessHost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A host's transport on the simulated {@link Network}, with one connection to each peer. */
public final class SimulatedMultiplex extends InProcessHost implements SimulatedEndpoint {

  private record Connection(PeerUrl url, SimulatedMultiplex other, Network.Link link) {}

  private final Network network;
  private final SimulatedProcess process;
  private final MemberId address;
  private final Map<Remote, Connection> connections = new HashMap<>();
  private final Map<MemberId, List<GroupMessage>> frames = new HashMap<>();
  private final List<SnapshotTransfer> sending = new ArrayList<>();
  private final List<SnapshotTransfer> receiving = new ArrayList<>();
  private boolean started;
  private boolean stopped;
  private boolean dialing;

  public SimulatedMultiplex(Network network, SimulatedProcess process, Context context) {
    super(context, Runnable::run);
    this.network = network;
    this.process = process;
    this.address = Network.host(context.urls().urls().get(0));
  }

  @Override
  public SimulatedProcess process() {
    return process;
  }

  @Override
  public MemberId address() {
    return address;
  }

  @Override
  public boolean running() {
    return started && !stopped && process.alive();
  }

  @Override
  public Mono<Void> start() {
    return Mono.fromRunnable(
        () -> {
          if (!started && !stopped && process.alive()) {
            started = true;
            network.listen(this);

            network.multiplexers.put(address, this);
            network.multiplexers.values().forEach(SimulatedMultiplex::peersChanged);
            network.loop.repeat(
                network.settings.electionTimeout / 2, this::running, this::peersChanged);
          }
        });
  }

  @Override
  public Mono<Void> stop() {
    return Mono.fromRunnable(
        () -> {
          if (running()) {
            network.multiplexers.values().forEach(this::close);
          }
          stopped = true;
          complete();
        });
  }

  /** Closes the connection to a host, which notices that after the last message. */
  private void close(SimulatedMultiplex other) {
    Network.Link link = network.link(address, other.address);
    Remote self = other.peers.get(context.hostId());
    if (self != null && !link.blocked) {
      network.loop.after(
          network.delayInOrder(link), () -> other.process.run(() -> other.closed(self, this)));
    }
  }

  private void closed(Remote peer, SimulatedMultiplex other) {
    Connection current = connections.get(peer);
    if (current != null && current.other.equals(other) && peer.isConnected()) {
      disconnect(peer);
    }
  }

  @Override
  protected void peersChanged() {
    if (!dialing && running()) {
      dialing = true;
      network.loop.after(
          network.loop.skewed(network.settings.networkLatency), () -> process.run(this::dialAll));
    }
  }

  private void dialAll() {
    dialing = false;
    connections.keySet().retainAll(peers.values());
    if (running()) {
      List.copyOf(peers.values()).forEach(this::dial);
    }
  }

  /** Returns a connection to the first of a peer's URLs at which it can be reached. */
  private @Nullable Connection find(Remote peer) {
    for (PeerUrl url : peer.urls()) {
      Network.Link link = network.link(address, Network.host(url));
      if (!link.blocked
          && network.listener(url) instanceof SimulatedMultiplex other
          && other.accepts(this, peer.id())) {
        return new Connection(url, other, link);
      }
    }
    return null;
  }

  private void dial(Remote peer) {
    Connection current = connections.get(peer);
    Connection found = find(peer);
    if (current == null) {
      if (found != null) {
        found.link.broken = false;
        connections.put(peer, found);
        report(peer, true);
      }
    } else if (found == null) {
      // A partition or a power loss sends no reset, so only a timeout detects the lost connection.
      if (network.loop.chance(0.3)) {
        disconnect(peer);
      }
    } else if (!found.other.equals(current.other)) {
      disconnect(peer);
      peersChanged();
    } else if (current.link.broken || current.link.blocked) {
      disconnect(peer);
    }
    if (found != null && peer.added()) {
      found.other.process.run(() -> found.other.accept(this));
    }
  }

  private void disconnect(Remote peer) {
    network.loop.count(HostStatistic.CONNECTION_LOST);
    network.loop.note(process + " loses its connection to " + peer.id());
    connections.remove(peer);
    report(peer, false);
  }

  @Override
  protected boolean isConnected(Remote peer) {
    return connections.containsKey(peer);
  }

  // The hint is wrong for a lane that is exactly full, so that the sender sees refusals too.
  @Override
  protected boolean hasCapacity(Remote peer) {
    Connection connection = connections.get(peer);
    return connection != null
        && !(network.faulty && connection.link.inFlight > network.settings.laneCapacity);
  }

  @Override
  protected long receiveProgress(Remote peer) {
    return network.receiveProgress(peer.urls().get(0), address);
  }

  @Override
  protected SendOutcome transmit(Remote peer, GroupMessage message) {
    Connection connection = connections.get(peer);
    return connection == null
        ? SendOutcome.FULL
        : network.send(this, connection.url, peer.id(), message);
  }

  @Override
  protected void misused(Message message) {
    process.violation("the node sent a " + message.getType() + " as an ordinary message");
  }

  @Override
  public boolean admit(SimulatedEndpoint sender, MemberId to) {
    if (!(sender instanceof SimulatedMultiplex other)) {
      return false;
    }
    if (!accepts(other, to)) {
      other.unreachable(to);
      return false;
    }
    // A late message of a transport that has stopped belongs to no connection.
    if (other.running()) {
      Remote peer = accept(other);
      if (!connections.containsKey(peer)) {
        dial(peer);
      }
    }
    return true;
  }

  /** Emits a message at once, or in one frame with those that arrive at the same time. */
  @Override
  public void receive(SimulatedEndpoint sender, GroupMessage message) {
    MemberId host = hostId(sender);
    List<GroupMessage> frame = frames.computeIfAbsent(host, any -> new ArrayList<>());
    frame.add(message);
    if (frame.size() > 1) {
      return;
    }
    Runnable flush =
        () -> {
          frames.remove(host);
          deliver(new Frame(host, List.copyOf(frame)));
        };
    if (network.loop.chance(0.5)) {
      flush.run();
    } else {
      network.loop.after(0, () -> process.run(flush));
    }
  }

  private static MemberId hostId(SimulatedEndpoint host) {
    return ((SimulatedMultiplex) host).context.hostId();
  }

  @Override
  public void unreachable(MemberId peer) {
    process.run(() -> reportLoss(peer));
  }

  @Override
  public Mono<Void> save(SimulatedEndpoint sender, GroupMessage snapshot, Flux<ByteBuf> body) {
    return context
        .snapshotReceiver()
        .receive(hostId(sender), snapshot, body)
        .doOnSuccess(done -> network.delivered(sender, this, snapshot));
  }

  @Override
  public Mono<Void> sendSnapshot(MemberId host, GroupMessage snapshot, Publisher<ByteBuf> body) {
    return Mono.create(
        sink -> {
          Remote peer = peers.get(host);
          Connection connection = peer == null ? null : connections.get(peer);
          if (!running()) {
            sink.error(new TransportStoppedException("sendSnapshot"));
          } else if (peer == null) {
            sink.error(new UnknownPeerException(host));
          } else if (connection == null) {
            sink.error(new LinkException(host, failure()));
          } else if (isAtLimit(connection.other)) {
            network.loop.count(HostStatistic.TRANSFER_OVER_LIMIT);
            sink.error(
                new LinkException(host, SimulatedTransport.failure(LinkFailure.Reason.BUSY)));
          } else {
            SnapshotTransfer transfer =
                new SnapshotTransfer(network, this, connection.url, host, snapshot, sink);
            sending.add(transfer);
            connection.other.receiving.add(transfer);
            transfer.start(body);
          }
        });
  }

  private boolean isAtLimit(SimulatedMultiplex other) {
    sending.removeIf(SnapshotTransfer::finished);
    other.receiving.removeIf(SnapshotTransfer::finished);
    // All hosts of a run have the same limit.
    return Math.max(sending.size(), other.receiving.size())
        >= other.context.maxConcurrentSnapshots();
  }

  @Override
  public @Nullable Function<ByteString, Flux<ByteString>> controlHandler() {
    return context.controlHandler();
  }

  @Override
  public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
    return Exchange.send(network, address, process, url, request, () -> server(url));
  }

  private Exchange.@Nullable Server server(PeerUrl url) {
    if (!(network.listener(url) instanceof SimulatedMultiplex other)) {
      return null;
    }
    GroupService service = other.service();
    return service == null ? null : new Exchange.Server(other.process, service, other::running);
  }

  @Override
  public Flux<ByteString> request(PeerUrl url, ByteString request) {
    return network.request(address, process, url, request);
  }
}
