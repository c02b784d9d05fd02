// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.faults;

import io.raftwire.MemberId;
import io.raftwire.TransportFactory;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import reactor.core.publisher.Mono;

/** The service as a {@link RaftNode}, on a simulated disk. */
final class NodeService implements Service {

  private static final String DIRECTORY = "data";

  private final FaultCluster cluster;
  private final MemberId id;
  private Disk disk;
  private SimulatedProcess process;
  private RaftNode<String, Long, Counter> node;
  private Mono<Void> started;

  NodeService(FaultCluster cluster, MemberId id) {
    this.cluster = cluster;
    this.id = id;
    this.disk = new Disk(cluster.loop);
  }

  @Override
  public Mono<Void> run(SimulatedProcess process, TransportFactory transport) {
    this.process = process;
    node =
        RaftNode.builder(id, new Counter(), Codec.STRING, Codec.LONG)
            .directory(new SimulatedFileSystem(disk, process).getPath("/", DIRECTORY))
            .initialMembers(cluster.founders)
            .heartbeatInterval(FaultCluster.TICK)
            .electionTimeout(FaultCluster.ELECTION_TIMEOUT)
            .requestTimeout(FaultCluster.REQUEST_TIMEOUT)
            .snapshotCatchUpEntries(CATCH_UP_ENTRIES)
            .maxLogBytes(256 << 10)
            .transport(transport)
            .environment(process)
            .build();
    started = node.start().cache();
    return started.then(node.onTermination());
  }

  @Override
  public Mono<Void> found() {
    return node.found();
  }

  @Override
  public Mono<Void> write(String command) {
    return started.then(node.propose(command)).then();
  }

  @Override
  public Mono<Long> read() {
    return started.then(node.read(counter -> counter.count));
  }

  @Override
  public Mono<Void> snapshot() {
    return node.snapshot().then();
  }

  @Override
  public boolean leads() {
    return node.status().isLeader();
  }

  @Override
  public long term() {
    return node.status().term();
  }

  @Override
  public Mono<Void> stop() {
    return node.stop();
  }

  @Override
  public void release() {
    node.kill().onErrorComplete().subscribe();
    process.drain();
  }

  @Override
  public Runnable copyStorage() {
    Disk copy = new Disk(cluster.loop);
    copy.copy(disk, DIRECTORY, DIRECTORY);
    return () -> disk = copy;
  }

  @Override
  public void emptyStorage() {
    disk = new Disk(cluster.loop);
  }

  private final class Counter implements StateMachine<String, Long> {
    private long count;

    @Override
    public Long apply(String command, Context context) {
      process.spend(cluster.commandNanos);
      return ++count;
    }

    @Override
    public SnapshotWriter snapshot() {
      String captured = cluster.snapshotOf(count);
      return file -> Files.writeString(file, captured);
    }

    @Override
    public void restore(Path file) throws IOException {
      count = Long.parseLong(Files.readString(file).strip());
    }
  }
}
