// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Cluster.Operation;
import io.raftwire.examples.bench.node.RaftwireCluster.Counter;
import io.raftwire.raft.node.RaftNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import reactor.core.publisher.Flux;

/** The process of {@link SnapshotCommand}: three members whose snapshots are large. */
final class SnapshotProbe implements Cluster {

  private final RaftwireCluster cluster;
  private volatile int snapshotMib;

  private SnapshotProbe(Path directory, List<Integer> ports) {
    cluster = new RaftwireCluster(directory, ports, LargeCounter::new, defaults -> {});
  }

  /** Runs the process; see {@link Cluster#serve}. */
  public static void main(String[] args) {
    Cluster.serve(args, SnapshotProbe::new);
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    return cluster.leader(operation);
  }

  @Override
  public List<Long> applied() {
    return cluster.applied();
  }

  /**
   * Also responds to {@code snapshot MIB}, with the nanoseconds of the slowest command and of the
   * snapshots.
   */
  @Override
  public String respond(String... request) throws IOException, InterruptedException {
    if (!request[0].equals("snapshot")) {
      return Cluster.super.respond(request);
    }
    snapshotMib = Integer.parseInt(request[1]);
    Load load = Load.start(awaitLeader(Operation.COMMANDS), 1, Load.BYTES);
    Flux.fromIterable(cluster.nodes()).flatMap(RaftNode::snapshot).blockLast();
    Load.Result result = load.stop();
    return result.max() + " " + result.nanos();
  }

  /** Writes its snapshots as fast as the file system takes them. Nothing restores them. */
  private final class LargeCounter extends Counter {
    @Override
    public SnapshotWriter snapshot() {
      return target -> {
        byte[] mib = new byte[1 << 20];
        ThreadLocalRandom.current().nextBytes(mib);
        try (OutputStream out = Files.newOutputStream(target)) {
          for (int i = 0; i < snapshotMib; i++) {
            out.write(mib);
          }
        }
      };
    }
  }
}
