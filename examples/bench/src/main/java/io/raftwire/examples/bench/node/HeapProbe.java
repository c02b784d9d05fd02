// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.google.protobuf.ByteString;
import io.raftwire.examples.bench.node.RaftwireCluster.Counter;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** The process of {@link HeapCommand}: a single member that keeps its whole log. */
final class HeapProbe {

  /** Unreachable as a number of bytes or entries, yet far from overflowing. */
  private static final long UNLIMITED = 1L << 50;

  private HeapProbe() {}

  /**
   * Responds with the live heap and the directory's size in bytes, the number of applied commands,
   * and the elapsed nanoseconds.
   *
   * @param args the directory, the port, the log's size in bytes or 0 to only replay it, and the
   *     size of a command
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path directory = Path.of(args[0]);
    long logBytes = Long.parseLong(args[2]);
    int commandBytes = Integer.parseInt(args[3]);
    long start = System.nanoTime();
    try (RaftwireCluster cluster =
        new RaftwireCluster(
            directory,
            List.of(Integer.valueOf(args[1])),
            builder -> builder.maxLogBytes(UNLIMITED).snapshotCount(UNLIMITED))) {
      RaftNode<ByteString, Long, Counter> node = cluster.nodes().get(0);
      node.statuses().filter(NodeStatus::readyToLead).blockFirst(); // replay has no time limit
      long heap;
      if (logBytes == 0) {
        heap = GroupHost.liveHeap();
      } else {
        int inFlight = Math.min(2048, (2 << 20) / commandBytes);
        Load load = Load.start(RaftwireCluster.proposer(node), inFlight, commandBytes);
        do {
          Thread.sleep(500);
        } while (size(directory.toFile()) < logBytes && !load.hasFailed());
        heap = GroupHost.liveHeap();
        load.stop();
      }
      long nanos = System.nanoTime() - start;
      Long commands = node.read(Counter::count).block();
      System.out.println(
          Cluster.RESPONSE + heap + " " + size(directory.toFile()) + " " + commands + " " + nanos);
    }
  }

  /** Unlike {@code Files.walk}, this tolerates files that are renamed meanwhile. */
  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(HeapProbe::size).sum();
  }
}
