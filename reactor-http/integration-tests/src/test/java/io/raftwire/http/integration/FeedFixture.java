// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.awaitility.Awaitility.await;

import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Nodes on loopback whose client ports serve feeds. Member 0 founds, and the others join. */
@Timeout(240)
abstract class FeedFixture {

  static final Duration WAIT = Duration.ofMinutes(2);
  static final Codecs<String, Long, Void, Void> CODECS =
      Codecs.withoutQueries(Codec.STRING, Codec.LONG);

  /** Counts its commands. */
  static final class Count implements StateMachine<String, Long> {
    long count;

    @Override
    public Long apply(String command, Context context) {
      return ++count;
    }

    @Override
    public SnapshotWriter snapshot() {
      String state = Long.toString(count);
      return target -> Files.writeString(target, state);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      count = Long.parseLong(Files.readString(snapshot));
    }
  }

  @TempDir Path root;

  final List<Integer> ports = List.of(Ports.free(), Ports.free());
  final List<String> peers = List.of(Ports.freeUrl(), Ports.freeUrl());
  final List<AutoCloseable> running = new ArrayList<>();
  long portBytes = 24 << 20;

  @AfterEach
  final void stopAll() throws Exception {
    for (AutoCloseable each : running.reversed()) {
      each.close();
    }
  }

  final String url(int member) {
    return "http://127.0.0.1:" + ports.get(member);
  }

  final RaftHttpClientPort port(int member) {
    return RaftHttpClientPort.builder(url(member)).allowFeeds(true).memoryBytes(portBytes).build();
  }

  final RaftNode<String, Long, Count> node(int member) {
    return node(member, builder -> builder.feedRetention(Duration.ofHours(1)));
  }

  final RaftNode<String, Long, Count> node(
      int member, Consumer<RaftNodeBuilder<String, Long, Count>> settings) {
    RaftNodeBuilder<String, Long, Count> builder =
        RaftNode.builder(new Count(), Codec.STRING, Codec.LONG)
            .directory(root.resolve("member-" + member))
            .url(peers.get(member))
            .transport(RaftHttpTransport.factory())
            .requestTimeout(WAIT.dividedBy(2))
            .clientPort(port(member));
    settings.accept(
        member == 0
            ? builder.initialMembers(peers.getFirst())
            : builder.join(peers.getFirst()).learner(true));
    RaftNode<String, Long, Count> node = builder.build();
    running.add(() -> node.kill().block(WAIT));
    node.start().then(node.found().retryWhen(AFTER_PAUSE)).block(WAIT);
    await().atMost(WAIT).until(() -> node.status().ready());
    return node;
  }

  static void fill(Function<String, Mono<Long>> propose, int commands, int bytes) {
    Flux.range(0, commands).flatMap(_ -> propose.apply("x".repeat(bytes)), 8).blockLast(WAIT);
  }
}
