// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.counter;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.metrics.RaftwireMetrics;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.raft.node.Codec;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Scanner;

/**
 * A replicated sum. Start it with 1, 2 and 3 in three terminals, and type numbers. The arguments
 * are {@code NAME [URL [INITIAL_MEMBERS]]}, and the data is in the directory {@code counter-NAME}.
 */
public class Counter implements StateMachine<Long, Long> {
  private long sum;

  @Override
  public Long apply(Long number, Context context) {
    return sum += number;
  }

  @Override
  public SnapshotWriter snapshot() {
    String captured = Long.toString(sum);
    return file -> Files.writeString(file, captured);
  }

  @Override
  public void restore(Path file) throws IOException {
    sum = Long.parseLong(Files.readString(file));
  }

  public static void main(String[] args) {
    MeterRegistry registry = new SimpleMeterRegistry();
    System.err.println("The dashboard is at " + RaftwireDashboard.of(registry).serve(0));
    String local = "http://127.0.0.1:238";
    RaftNode<Long, Long, Counter> node =
        RaftNode.builder(new Counter(), Codec.LONG, Codec.LONG)
            .directory(Path.of("counter-" + args[0]))
            .url(args.length > 1 ? args[1] : local + args[0])
            .initialMembers(args.length > 2 ? args[2] : local + "1," + local + "2," + local + "3")
            .transport(RaftHttpTransport.factory())
            .recorder(RaftwireMetrics.of(registry))
            .build();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> node.stop().block()));
    node.start().then(node.statuses().any(NodeStatus::ready)).block();
    System.out.println("The sum is " + node.read(counter -> counter.sum).block());
    Scanner in = new Scanner(System.in, "UTF-8");
    in.forEachRemaining(number -> System.out.println(node.propose(Long.valueOf(number)).block()));
  }
}
