// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.control.BackupTask;
import io.raftwire.raft.node.internal.lifecycle.DefaultRaftNode;
import io.raftwire.raft.node.internal.lifecycle.Lifecycle;
import io.raftwire.raft.node.internal.lifecycle.NodeSpec;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.peers.MemberTransport;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.serve.AdminService;
import io.raftwire.raft.node.internal.serve.FeedRelay;
import io.raftwire.raft.node.internal.serve.GroupAccess;
import io.raftwire.raft.node.internal.serve.PrincipalService;
import io.raftwire.raft.node.internal.startup.Recovery;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.Owner;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The host of a single node. It starts its one replica, and terminates with it. */
final class SingleGroupHost<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    implements ReplicaRuntime.Groups {

  final NodeSpec<C, R, S> spec;
  final ReplicaRuntime host;
  final Lifecycle<C, R> replica;

  private final MemberTransport transport;
  private final boolean force;
  private final DefaultRaftNode<C, R, S> node;
  private final GroupAccess access;
  private final FeedRelay relay;

  /** Creates a host that is not started, given whether a foreign member forces its cluster. */
  SingleGroupHost(NodeSpec<C, R, S> spec, TransportFactory factory, boolean force) {
    this.spec = spec;
    this.force = force;
    HostConfig config = spec.node().settings();
    host = new ReplicaRuntime(config, this, 1, spec.node().remedy());

    Function<ByteString, Flux<ByteString>> control =
        spec.discovers() ? new AdminService(host, null, this::backup).around(this::control) : null;
    transport =
        new MemberTransport(config, factory, control, spec.discovers() ? host.monitor() : null);
    replica = host.newReplica(spec, transport, why -> Mono.empty());
    replica.released().subscribe(null, cause -> host.terminate(new Termination(cause, false)));
    access = new GroupAccess(host, new OneGroup());
    node =
        new DefaultRaftNode<>(
            spec, replica, host, () -> access.handle(DataDirectory.DEFAULT_GROUP, spec.codecs()));
    relay = new FeedRelay(node, transport, host.monitor());
  }

  private Publisher<ByteString> control(ByteString request) {
    Flux<ByteString> page = relay.respond(request);
    return page != null ? page : host.control(request);
  }

  /** Returns the node of a cluster of Raftwire nodes. */
  public RaftNode<C, R, S> node() {
    return node;
  }

  @Override
  public Mono<Void> open() {
    List<PeerUrls> peers = host.config.ownId().isGiven() ? List.of() : spec.origin().urls();
    return host.onIoThread(this::openDirectory)
        .filter(opened -> spec.discovers())
        .flatMap(opened -> host.checkDirectory(DataDirectory.DEFAULT_GROUP, transport, peers))
        .then();
  }

  private Flux<AdminEvent> backup(Set<Long> groups) {
    for (long group : groups) {
      Arguments.check(
          group == DataDirectory.DEFAULT_GROUP,
          "group",
          group,
          "one that has a replica on " + host.config);
    }
    return BackupTask.events(replica.managed());
  }

  private boolean openDirectory() throws IOException {
    host.openDirectory();
    DataDirectory directory = host.log.directory();
    directory.checkOwner(Owner.Kind.NODE, host.config.id());
    if (force) {
      Identity identity = directory.log().identity(DataDirectory.DEFAULT_GROUP);
      if (identity == null) {
        throw new RaftwireException(
            "cannot force a new cluster: %s belongs to no cluster (expected: the directory of a member)"
                .formatted(host.config.directory()));
      }
      Recovery.markForced(directory.log().group(DataDirectory.DEFAULT_GROUP), identity.cluster());
    }
    return true;
  }

  @Override
  public Mono<Void> startGroups() {
    host.monitor().start(transport);
    return replica
        .start()
        // The replica's termination fails the start, once the directory is closed.
        .onErrorResume(e -> Mono.never())
        // The port needs the id, which is unknown until the replica has read or generated it.
        .then(
            host.openClientPort(
                PrincipalService.all(host, access),
                spec.node().recorder().transport(),
                spec.node().recorder().clients(),
                transport::peerTrust));
  }

  // The replica has stopped its transport.
  @Override
  public Mono<Void> close() {
    access.close();
    return Mono.fromRunnable(host.monitor()::stop);
  }

  /** The only group. A follower passes commands to the leader by Raft's own means. */
  private final class OneGroup implements GroupAccess.Directory {

    @Override
    public long cluster() {
      return replica.cluster();
    }

    @Override
    public @Nullable DefaultRaftNode<?, ?, ?> replica(long group) {
      return replica.isRunning() ? node : null;
    }

    @Override
    public boolean knows(long group) {
      return group == DataDirectory.DEFAULT_GROUP;
    }

    @Override
    public Codecs<?, ?, ?, ?> codecs(long group) {
      return spec.codecs();
    }

    @Override
    public boolean isCutOff() {
      return node.status().leader().isEmpty();
    }

    @Override
    public List<PeerUrl> remoteUrls(GroupRequest request, long leader) {
      // No member lacks the next command.
      return request instanceof GroupRequest.Feed feed && feed.position() > 0
          ? relay.urls()
          : List.of();
    }

    @Override
    public boolean hasDownReplica(long group) {
      return spec.discovers() && relay.hasDownMember();
    }

    @Override
    public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
      return relay.forward(url, request);
    }
  }
}
