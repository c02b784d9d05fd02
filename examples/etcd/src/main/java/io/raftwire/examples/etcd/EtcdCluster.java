// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.server.EtcdServer;
import io.raftwire.examples.etcd.server.ServerConfig;
import io.raftwire.examples.etcd.testing.Ports;
import io.raftwire.faults.FaultyTransport;
import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * An in-process etcd cluster for tests. Any etcd client can connect to it.
 *
 * <pre>{@code
 * try (EtcdCluster cluster = EtcdCluster.start(3)) {
 *   Client client = Client.builder().endpoints(cluster.endpoints().toArray(new String[0])).build();
 *   ...
 *   cluster.kill(cluster.leader());
 *   ...
 * }
 * }</pre>
 *
 * Members are indexed from 0. All methods block. This class is not thread-safe.
 *
 * @see EtcdExtension
 */
public final class EtcdCluster implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final Path directory;
  private final boolean temporary;
  private final List<PeerUrls> peerUrls;
  private final List<PeerUrls> clientUrls;
  private final Consumer<ServerConfig.Builder> settings;
  private final List<@Nullable EtcdServer> members;

  private EtcdCluster(
      Path directory,
      boolean temporary,
      List<Integer> ports,
      Consumer<ServerConfig.Builder> settings) {
    this.directory = directory;
    this.temporary = temporary;
    this.settings = settings;
    int count = ports.size() / 2;
    this.clientUrls = ports.subList(0, count).stream().map(EtcdCluster::url).toList();
    this.peerUrls = ports.subList(count, 2 * count).stream().map(EtcdCluster::url).toList();
    this.members = new ArrayList<@Nullable EtcdServer>(Collections.nCopies(count, null));
  }

  private static PeerUrls url(int port) {
    return PeerUrls.of("http://127.0.0.1:" + port);
  }

  /** Starts a cluster on free local ports. Its data is deleted when the cluster is closed. */
  public static EtcdCluster start(int members) {
    return start(members, config -> {});
  }

  /**
   * Starts a cluster like {@link #start(int)}, with custom settings instead of etcd's defaults.
   *
   * @param settings called for each member whenever it starts, such as {@code config ->
   *     config.quotaBackendBytes(1 << 20)}
   */
  public static EtcdCluster start(int members, Consumer<ServerConfig.Builder> settings) {
    try {
      Path directory = Files.createTempDirectory("etcd");
      List<Integer> ports = Stream.generate(Ports::free).limit(2L * members).toList();
      return start(new EtcdCluster(directory, true, ports, settings));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Starts a cluster that persists its data in the given directory, resuming from any data already
   * there.
   *
   * @param clientPorts the client port of each member; its peer port is the next higher one
   */
  public static EtcdCluster start(Path directory, List<Integer> clientPorts) {
    List<Integer> ports = new ArrayList<>(clientPorts);
    clientPorts.forEach(port -> ports.add(port + 1));
    return start(new EtcdCluster(directory, false, ports, config -> {}));
  }

  private static EtcdCluster start(EtcdCluster cluster) {
    try {
      cluster.restart(IntStream.range(0, cluster.size()).toArray());
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private EtcdServer create(int member) {
    ServerConfig.Builder config =
        ServerConfig.builder(name(member), directory.resolve(name(member)))
            .listenPeerUrls(peerUrls.get(member))
            .listenClientUrls(clientUrls.get(member))
            .allowFaults(true);
    for (int i = 0; i < peerUrls.size(); i++) {
      config.initialMember(name(i), peerUrls.get(i));
    }
    settings.accept(config);
    EtcdServer server = EtcdServer.create(config.build());
    members.set(member, server);
    return server;
  }

  private static String name(int member) {
    return "m" + (member + 1);
  }

  /** Returns the data directory, which has one subdirectory per member. */
  public Path directory() {
    return directory;
  }

  /** Returns the client URLs of the members, such as {@code http://127.0.0.1:2379}. */
  public List<String> endpoints() {
    return clientUrls.stream().map(PeerUrls::toString).toList();
  }

  /** Returns the number of members, including stopped ones. */
  public int size() {
    return members.size();
  }

  /**
   * Returns a running member; {@link EtcdServer#client} calls it in-process. A restart creates a
   * new instance, so fetch the member and its client again afterwards.
   */
  public EtcdServer member(int member) {
    EtcdServer server = members.get(member);
    if (server == null) {
      throw new IllegalStateException(name(member) + " is stopped");
    }
    return server;
  }

  /** Returns the index of the leader, waiting until one is connected to a quorum. */
  public int leader() {
    return Flux.interval(Duration.ZERO, POLL_INTERVAL)
        .concatMapIterable(tick -> newestLeader())
        .next()
        .blockOptional(TIMEOUT)
        .orElseThrow();
  }

  private List<Integer> newestLeader() {
    return running()
        .filter(member -> member(member).status().isLeader())
        .filter(this::isConnectedToQuorum)
        .max(Comparator.comparing(member -> member(member).status().term()))
        .stream()
        .toList();
  }

  /** A paused or partitioned leader still considers itself the leader for a while. */
  private boolean isConnectedToQuorum(int member) {
    FaultyTransport network = network(member);
    Set<Long> connected = new HashSet<>(Set.of(network.id().value()));
    network.peers().stream()
        .filter(peer -> peer.activeSince().isPresent())
        .forEach(peer -> connected.add(peer.id().value()));
    List<Long> voters = member(member).status().members().toConfState().getVotersList();
    return voters.stream().filter(connected::contains).count() > voters.size() / 2;
  }

  private Stream<Integer> running() {
    return IntStream.range(0, size()).boxed().filter(member -> members.get(member) != null);
  }

  // ---- faults ----------------------------------------------------------------------------------

  /** Stops a member gracefully. The cluster stays available as long as a quorum remains. */
  public void stop(int member) {
    member(member).stop().block();
    members.set(member, null);
  }

  /**
   * Kills a member as if its process had crashed: its connections are closed abruptly, the other
   * members have to detect the failure, and its files are left as they are.
   */
  public void kill(int member) {
    member(member).kill().block();
    members.set(member, null);
  }

  /**
   * Restarts stopped or killed members with their existing data. If no quorum is running, pass
   * enough members to form one, since they wait for each other.
   */
  public void restart(int... stopped) {
    for (int member : stopped) {
      if (members.get(member) != null) {
        throw new IllegalStateException(name(member) + " is running (expected: a stopped member)");
      }
      create(member);
    }
    Flux.fromStream(IntStream.of(stopped).mapToObj(this::member))
        .flatMap(member -> member.start().then(member.ready()))
        .blockLast(TIMEOUT);
  }

  /**
   * Pauses a member until {@link #resume}: its connections stay open, but it responds to neither
   * clients nor peers.
   */
  public void pause(int member) {
    member(member).faults().pause();
  }

  /** Resumes a member after {@link #pause}. */
  public void resume(int member) {
    member(member).faults().resume();
  }

  /**
   * Partitions a member from all its peers until {@link #healPartitions}. Clients can still reach
   * it.
   */
  public void partition(int member) {
    FaultyTransport network = network(member);
    network.peers().forEach(peer -> network.partition(peer.id()));
  }

  /** Partitions two members from each other until {@link #healPartitions}. */
  public void partition(int member, int other) {
    network(member).partition(network(other).id());
  }

  /** Heals all network partitions. */
  public void healPartitions() {
    running()
        .map(this::network)
        .forEach(network -> network.partitionedPeers().forEach(network::heal));
  }

  /**
   * Clears all faults: heals partitions, resumes paused members, and restarts stopped or killed
   * ones.
   */
  public void heal() {
    healPartitions();
    running().forEach(this::resume);
    restart(IntStream.range(0, size()).filter(member -> members.get(member) == null).toArray());
  }

  private FaultyTransport network(int member) {
    return member(member).faults().network();
  }

  // ---- cleanup ---------------------------------------------------------------------------------

  /**
   * {@linkplain #heal Heals} the cluster, then removes all keys, leases, users, roles and alarms.
   * Returns when all members have applied that. The revision is not reset.
   */
  public void clear() {
    heal();
    Set<MemberId> current = member(leader()).status().members().all().keySet();
    // On each member, since one that lags would otherwise still serve the old data and users.
    running()
        .filter(member -> current.contains(network(member).id()))
        // The leader may change meanwhile.
        .forEach(member -> member(member).clear().retry(2).block());
  }

  /** Stops all members. */
  @Override
  public void close() {
    // Keeps the leader from attempting a leadership transfer.
    running().forEach(member -> member(member).faults().pausePeers());
    Flux.fromStream(members.stream().filter(Objects::nonNull))
        .flatMap(EtcdServer::stop)
        .blockLast();
    if (temporary) {
      try {
        DurableFiles.deleteRecursively(directory);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
