// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.counter;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.TransportFactory;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Scanner;
import reactor.core.publisher.Mono;

/**
 * A replicated sum. Start it with 1, 2 and 3 in three terminals, type {@code init} once in one of
 * them, and then type numbers. The arguments are {@code NAME [URL [INITIAL_MEMBERS]]}, and the data
 * is in the directory {@code counter-NAME}. Between machines, the URLs are {@code https}, and the
 * environment variable {@code RAFTWIRE_SECRET_FILE} names the file with the cluster's secret.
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
    String url = args.length > 1 ? args[1] : local + args[0];
    RaftNode<Long, Long, Counter> node =
        RaftNode.builder(new Counter(), Codec.LONG, Codec.LONG)
            .directory(Path.of("counter-" + args[0]))
            .url(url)
            .initialMembers(args.length > 2 ? args[2] : local + "1," + local + "2," + local + "3")
            .transport(url.startsWith("https:") ? withSecret() : RaftHttpTransport.factory())
            .recorder(RaftwireMetrics.of(registry))
            .build();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> node.stop().block()));
    node.start().block();
    Mono<NodeStatus> ready = node.statuses().filter(NodeStatus::ready).next();
    ready.flatMap(now -> node.read(c -> "The sum is " + c.sum)).subscribe(System.out::println);
    for (Scanner in = new Scanner(System.in, "UTF-8"); in.hasNext(); ) {
      String word = in.next();
      Mono<?> call = word.equals("init") ? node.found() : node.propose(Long.valueOf(word));
      call.doOnNext(System.out::println).doOnError(System.err::println).onErrorComplete().block();
    }
  }

  private static TransportFactory withSecret() {
    String file = System.getenv("RAFTWIRE_SECRET_FILE");
    Objects.requireNonNull(file, "an https URL needs RAFTWIRE_SECRET_FILE");
    return RaftHttpTransport.factory(http -> http.tls(PeerTls.fromSecret(Path.of(file))));
  }
}
