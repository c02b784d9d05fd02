// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.google.protobuf.ByteString;
import io.raftwire.examples.bench.node.RaftwireCluster.Counter;
import io.raftwire.raft.node.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** Terminates the leader repeatedly, and prints how long writes were delayed. */
@Command(
    name = "failover",
    description = {
      "Measures the pause in writes when the leader is killed or stopped.",
      "",
      "Three members run in this JVM, with an election timeout of 1 s. One writer proposes at a"
          + " follower, one command at a time; the pause is its highest latency in a trial. The"
          + " former leader is restarted after each trial. A failed proposal aborts the run.",
      ""
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class FailoverCommand implements Callable<Integer> {

  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  @Option(
      names = "--trials",
      paramLabel = "N",
      description = "Number of kills, and of stops. Default: ${DEFAULT-VALUE}")
  private int trials = 11;

  @Option(
      names = "--warmup",
      paramLabel = "N",
      description = "Warm-up in seconds. Default: ${DEFAULT-VALUE}")
  private int warmup = 10;

  @Option(
      names = "--directory",
      paramLabel = "PATH",
      description = "Parent of the temporary data directory. Default: this jar's directory")
  private Path directory = Workspace.target();

  @Override
  public Integer call() throws IOException, InterruptedException {
    DoubleStream.Builder killed = DoubleStream.builder();
    DoubleStream.Builder stopped = DoubleStream.builder();
    try (Workspace workspace = new Workspace(directory);
        RaftwireCluster cluster =
            new RaftwireCluster(
                workspace.directory(),
                workspace.ports(3),
                builder -> builder.electionTimeout(ELECTION_TIMEOUT))) {
      Load load = Load.start(cluster.awaitLeader(Cluster.Operation.COMMANDS), 1, Load.BYTES);
      Thread.sleep(warmup * 1000L);
      load.stop();
      for (int trial = 1; trial <= trials; trial++) {
        double kill = pauseMillis(cluster, RaftNode::kill);
        double stop = pauseMillis(cluster, RaftNode::stop);
        System.err.printf(
            Locale.ROOT, "trial %d  killed %,.0f ms, stopped %,.0f ms%n", trial, kill, stop);
        killed.add(kill);
        stopped.add(stop);
      }
    }
    System.out.printf("%n| Leader | Median pause | In election timeouts | Each trial, in ms |%n");
    System.out.println("|---|---|---|---|");
    print("killed", new Samples(killed.build()));
    print("stopped", new Samples(stopped.build()));
    return 0;
  }

  private static double pauseMillis(
      RaftwireCluster cluster, Function<RaftNode<?, ?, ?>, Mono<Void>> terminate)
      throws IOException, InterruptedException {
    cluster.awaitLeader(Cluster.Operation.COMMANDS);
    List<RaftNode<ByteString, Long, Counter>> nodes = new ArrayList<>(cluster.nodes());
    nodes.forEach(node -> node.readIndex().block()); // the restarted member has caught up
    RaftNode<ByteString, Long, Counter> leader =
        cluster.leaderNode().orElseThrow(() -> new IOException("the leader stepped down"));
    nodes.remove(leader);
    ThreadLocalRandom random = ThreadLocalRandom.current();
    RaftNode<ByteString, Long, Counter> follower = nodes.get(random.nextInt(nodes.size()));

    Load load = Load.start(RaftwireCluster.proposer(follower), 1, Load.BYTES);
    Thread.sleep(random.nextLong(500, 600)); // anywhere between two ticks
    terminate.apply(leader).block();
    cluster.awaitLeader(Cluster.Operation.COMMANDS);
    Thread.sleep(200);
    Load.Result result = load.stop();
    cluster.restart(leader);
    return result.max() / 1e6;
  }

  private static void print(String fault, Samples pauses) {
    System.out.printf(
        Locale.ROOT,
        "| %s | %,.0f ms | %.2f | %s |%n",
        fault,
        pauses.median(),
        pauses.median() / (double) ELECTION_TIMEOUT.toMillis(),
        pauses.format("%.0f"));
  }
}
