// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;

/** Raftwire's nodes over HTTP. */
final class RaftwireCluster implements Cluster, AutoCloseable {

  static final Codecs<ByteString, Long, Long, Long> CODECS =
      new Codecs<>(Codec.BYTES, Codec.LONG, Codec.LONG, Codec.LONG);

  private final Path directory;
  private final Supplier<Counter> counters;
  private final Consumer<RaftNodeBuilder<?, ?, ?>> settings;
  private final Map<MemberId, PeerUrls> members = new HashMap<>();
  private final List<RaftNode<ByteString, Long, Counter>> nodes = new ArrayList<>();

  /** Starts one member per port, and founds their cluster unless it exists. */
  RaftwireCluster(
      Path directory, List<Integer> ports, Consumer<RaftNodeBuilder<?, ?, ?>> settings) {
    this(directory, ports, Counter::new, settings);
  }

  RaftwireCluster(
      Path directory,
      List<Integer> ports,
      Supplier<Counter> counters,
      Consumer<RaftNodeBuilder<?, ?, ?>> settings) {
    this.counters = counters;
    this.directory = directory;
    this.settings = settings;
    for (int port : ports) {
      members.put(MemberId.of(members.size() + 1L), PeerUrls.of(Deployment.url(port)));
    }
    members.keySet().forEach(id -> nodes.add(build(id)));
    Flux.fromIterable(nodes).flatMap(RaftNode::start).blockLast();
    nodes.get(0).found().retry(10).block();
  }

  /**
   * Runs the contender's process, with the default settings; see {@link Cluster#serve}. Any ports
   * after the third are the members' client ports.
   */
  public static void main(String[] args) {
    Cluster.serve(
        args,
        (directory, ports) -> {
          Iterator<Integer> clientPorts = ports.listIterator(3);
          return new RaftwireCluster(
              directory,
              ports.subList(0, 3),
              node -> {
                if (clientPorts.hasNext()) {
                  node.clientPort(clientPort(clientPorts.next()).build());
                }
              });
        });
  }

  static RaftHttpClientPort.Builder clientPort(int port) {
    RaftHttpClientPort.Builder builder = RaftHttpClientPort.builder(Deployment.url(port));
    Deployment.clientTls().ifPresent(builder::tls);
    return builder;
  }

  private RaftNode<ByteString, Long, Counter> build(MemberId id) {
    RaftNodeBuilder<ByteString, Long, Counter> builder =
        RaftNode.builder(id, counters.get(), CODECS)
            .directory(directory.resolve("member-" + id))
            .initialMembers(members)
            .transport(RaftHttpTransport.factory(Deployment::secure))
            .recorder(RaftwireMetrics.of(Deployment.registry()));
    settings.accept(builder);
    return builder.build();
  }

  List<RaftNode<ByteString, Long, Counter>> nodes() {
    return List.copyOf(nodes);
  }

  /** Replaces a node that has terminated with a new one on the same directory. */
  void restart(RaftNode<ByteString, Long, Counter> terminated) {
    RaftNode<ByteString, Long, Counter> node = build(terminated.id());
    nodes.set(nodes.indexOf(terminated), node);
    node.start().block();
  }

  Optional<RaftNode<ByteString, Long, Counter>> leaderNode() {
    return nodes.stream().filter(node -> node.status().readyToLead()).findFirst();
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    return leaderNode().map(node -> operation == Operation.READS ? reader(node) : proposer(node));
  }

  @Override
  public List<Long> applied() {
    return Flux.fromIterable(nodes)
        .concatMap(node -> node.read(Counter::count))
        .toStream()
        .toList();
  }

  static Proposer proposer(RaftNode<ByteString, Long, Counter> node) {
    return (command, onSuccess, onFailure) ->
        node.propose(UnsafeByteOperations.unsafeWrap(command))
            .subscribe(count -> onSuccess.run(), onFailure);
  }

  private static Proposer reader(RaftNode<ByteString, Long, Counter> node) {
    return (unused, onSuccess, onFailure) ->
        node.read(Counter::count).subscribe(count -> onSuccess.run(), onFailure);
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.stop().block());
  }

  /** Counts the commands. Every query returns the count. */
  static class Counter implements StateMachine<ByteString, Long>, Queryable<Long, Long> {

    private long count;

    long count() {
      return count;
    }

    @Override
    public Long apply(ByteString command, Context context) {
      return ++count;
    }

    @Override
    public Long query(Long unused) {
      return count;
    }

    @Override
    public SnapshotWriter snapshot() {
      String text = Long.toString(count);
      return target -> Files.writeString(target, text);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      count = Long.parseLong(Files.readString(snapshot));
    }
  }
}
