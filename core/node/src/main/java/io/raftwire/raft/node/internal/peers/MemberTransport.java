// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.peers;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.raft.node.internal.concurrent.Blocking;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raftpb.Message;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The transport of a host with one group, which speaks etcd's protocol. That protocol names the
 * member and its cluster in each request, so each endpoint gets a new {@link RaftTransport}.
 */
public final class MemberTransport implements HostTransport {

  // The maximum number of received messages that are queued for the Raft thread.
  private static final int INBOUND_MESSAGES = 256;

  private record Connection(RaftTransport transport, RaftBinding binding) {}

  private final HostConfig config;
  private final TransportFactory factory;
  private final @Nullable Function<ByteString, Flux<ByteString>> controlHandler;
  private final @Nullable HostMonitor monitor;
  private volatile @Nullable Connection connection;

  /**
   * Creates a transport that listens from the first {@link #attach} on.
   *
   * @param monitor null in a foreign cluster, whose members exchange no reports
   */
  public MemberTransport(
      HostConfig config,
      TransportFactory factory,
      @Nullable Function<ByteString, Flux<ByteString>> controlHandler,
      @Nullable HostMonitor monitor) {
    this.monitor = monitor;
    this.config = config;
    this.factory = factory;
    this.controlHandler = controlHandler;
  }

  @Override
  public Mono<Void> attach(ReplicaEndpoint replica) {
    Scheduler io = config.scheduler(Environment.Pool.IO, replica.group());
    return detach(replica.group())
        .then(Blocking.call(io::schedule, () -> create(replica)))
        .flatMap(RaftTransport::start);
  }

  private RaftTransport create(ReplicaEndpoint replica) {
    RaftTransport created =
        factory.create(
            new TransportFactory.Context(
                replica.id(),
                replica.cluster(),
                config.urls(),
                replica.snapshots(),
                replica.recorder(),
                config.maxMessageBytes(),
                controlHandler,
                config.electionTimeout()));
    connection =
        new Connection(created, RaftBinding.bind(replica.raft(), created, INBOUND_MESSAGES));
    // The transport of a member that waits for a cluster has no streams, and is soon replaced.
    if (replica.cluster().value() != 0) {
      created.shareEventLoop().ifPresent(config.environment()::offerEventLoop);
    }
    return created;
  }

  @Override
  public Mono<Void> detach(long group) {
    return Mono.defer(
        () -> {
          Connection last = connection;
          if (last == null) {
            return Mono.empty();
          }
          last.binding().dispose();
          return last.transport().stop();
        });
  }

  @Override
  public void replicaCrashed() {
    Optional.ofNullable(connection).ifPresent(last -> last.transport().markFailed());
  }

  /** See {@link RaftTransport#peerTrust}. The replica must have been attached. */
  public Optional<Object> peerTrust() {
    return connection().transport().peerTrust();
  }

  private Connection connection() {
    return Objects.requireNonNull(connection);
  }

  @Override
  public void retain(ReplicaEndpoint from, MemberId member, PeerUrls urls) {
    if (!connection().transport().addPeer(member, urls)) {
      connection().transport().updatePeer(member, urls);
    }
    if (monitor != null) {
      monitor.add(member);
    }
  }

  // The peer stays until the transport stops, so that the last messages of a replica are sent.
  @Override
  public void release(ReplicaEndpoint from, MemberId member, PeerUrls urls) {}

  // The transport refuses the member's next request with status 410.
  @Override
  public void ban(ReplicaEndpoint from, MemberId member) {
    connection().transport().removePeer(member);
    if (monitor != null) {
      monitor.remove(member);
    }
  }

  @Override
  public void send(ReplicaEndpoint from, Message message) {
    connection().binding().offer(message);
  }

  @Override
  public void sendNotice(Message notice) {
    connection().transport().offer(notice);
  }

  @Override
  public void sendSnapshot(ReplicaEndpoint from, Message snapshot, Flux<ByteBuf> body) {
    connection().binding().offerSnapshot(snapshot, body);
  }

  @Override
  public boolean hasCapacity(ReplicaEndpoint from, MemberId to, long bytes) {
    return true; // etcd reads the entries for a peer regardless of its queue.
  }

  @Override
  public long receiveProgress(MemberId from) {
    // A member that is still replaying its log has a leader that is not its peer yet.
    return connection().transport().findPeer(from).map(Peer::receiveProgress).orElse(0L);
  }

  @Override
  public boolean isConnected(MemberId member) {
    return connection().transport().findPeer(member).flatMap(Peer::activeSince).isPresent();
  }

  @Override
  public Flux<ByteString> request(PeerUrl url, ByteString request) {
    return factory
        .request(url, request)
        .contextWrite(context -> context.put(TransportFactory.SENDER, config.urls()));
  }
}
