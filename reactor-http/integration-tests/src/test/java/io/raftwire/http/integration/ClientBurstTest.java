// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrl;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/** A client's bursts of commands at real nodes. */
@Timeout(240)
class ClientBurstTest {

  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final long REJECTED = -1;
  private static final long DENIED = -2;
  private static final long UNDECODABLE = -3;
  private static final long WITHOUT_RESULT = -4;
  // The frame of a single command has this many bytes besides its body.
  private static final int FRAME_BYTES = 74;

  private static final Codec<Long> COMMANDS =
      new Codec<>() {
        @Override
        public ByteString encode(Long command) throws IOException {
          return command == UNDECODABLE ? ByteString.EMPTY : Codec.LONG.encode(command);
        }

        @Override
        public Long decode(ByteString bytes) throws IOException {
          return Codec.LONG.decode(bytes);
        }
      };

  /** Counts its commands. */
  private static final class Tally implements StateMachine<Long, Long> {
    final AtomicLong count = new AtomicLong();

    @Override
    public Long apply(Long command, Context context) {
      if (command == REJECTED) {
        throw new CommandRejectedException("no");
      }
      return command == WITHOUT_RESULT ? null : (Long) count.incrementAndGet();
    }

    @Override
    public SnapshotWriter snapshot() {
      String state = count.toString();
      return target -> Files.writeString(target, state);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      count.set(Long.parseLong(Files.readString(snapshot)));
    }
  }

  @TempDir Path root;
  private final LoopResources loop = LoopResources.create("burst", 1, true);
  private final List<RaftNode<Long, Long, Tally>> nodes = new ArrayList<>();
  private final List<Tally> states = new ArrayList<>();
  private final List<TcpProxy> proxies = new ArrayList<>();
  private RaftClient<Long, Long, Void, Void> client;
  private RaftGroup<Long, Long, Void, Void> group;

  @AfterEach
  void stop() {
    client.closeGracefully().block(WAIT);
    Flux.fromIterable(nodes).flatMap(RaftNode::kill).blockLast(WAIT);
    proxies.forEach(TcpProxy::close);
    loop.disposeLater(Duration.ZERO, WAIT).block(WAIT);
  }

  /** Starts the members and a client, whose first command has the result 1. */
  private void start(int members) {
    List<String> peers = Stream.generate(Ports::freeUrl).limit(members).toList();
    for (String peer : peers) {
      String url = Ports.freeUrl();
      proxies.add(new TcpProxy(PeerUrl.parse(url).port()));
      states.add(new Tally());
      nodes.add(
          RaftNode.builder(states.getLast(), COMMANDS, Codec.LONG)
              .directory(root.resolve("member-" + nodes.size()))
              .url(peer)
              .initialMembers(String.join(",", peers))
              .transport(RaftHttpTransport.factory())
              .requestTimeout(WAIT.dividedBy(2))
              .clientPort(
                  RaftHttpClientPort.builder(url)
                      .authorizer((_, _, _, command) -> !command.equals(DENIED))
                      .build())
              .build());
    }
    Flux.fromIterable(nodes)
        .flatMap(node -> node.start().then(node.found().retryWhen(AFTER_PAUSE)))
        .blockLast(WAIT);
    client =
        RaftClient.builder(Codecs.withoutQueries(COMMANDS, Codec.LONG))
            .urls(String.join(",", proxies.stream().map(TcpProxy::url).toList()))
            .discovery(false)
            .requestTimeout(WAIT)
            .connector(RaftHttpConnector.builder().loopResources(loop).build())
            .build();
    group = client.group(0);
    assertThat(group.propose(0L).block(WAIT)).isOne();
  }

  /** Proposes on the connection's event loop, which can write nothing in the meantime. */
  private CompletableFuture<List<Object>> proposeTogether(List<Long> commands) {
    Mono<List<Object>> outcomes =
        Flux.fromIterable(commands)
            .flatMapSequential(
                command ->
                    group
                        .propose(command)
                        .cast(Object.class)
                        .defaultIfEmpty("null")
                        .onErrorResume(e -> Mono.just(e.getClass().getSimpleName())))
            .collectList();
    return CompletableFuture.supplyAsync(
            outcomes::toFuture, loop.onClient(LoopResources.DEFAULT_NATIVE))
        .join();
  }

  private static List<Long> range(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }

  @Test
  void eachCommandHasItsOwnAuthorizationAndResult() {
    start(1);
    List<Long> commands = new ArrayList<>(range(2, 100));
    commands.addAll(50, List.of(REJECTED, DENIED, UNDECODABLE, WITHOUT_RESULT));
    long sent = proxies.getFirst().toServer();

    List<Object> expected = new ArrayList<>(range(2, 100));
    expected.addAll(
        50,
        List.of(
            "CommandRejectedException",
            "AccessDeniedException",
            "IllegalArgumentException",
            "null"));
    assertThat(proposeTogether(commands).join()).isEqualTo(expected);
    assertThat(proxies.getFirst().toServer() - sent).isLessThan(100 * FRAME_BYTES);
  }

  @Test
  void aBurstWhoseResponsesAreLostIsAppliedOnce() {
    start(1);
    TcpProxy proxy = proxies.getFirst();
    proxy.hold((_, direction) -> direction == TcpProxy.Direction.TO_CLIENT);
    CompletableFuture<List<Object>> outcomes = proposeTogether(range(2, 200));
    await().atMost(WAIT).until(() -> states.getFirst().count.get() == 200);

    proxy.closeConnections();
    proxy.flow();

    assertThat(outcomes.join()).isEqualTo(range(2, 200));
    assertThat(group.propose(0L).block(WAIT)).isEqualTo(201);
  }

  @Test
  @Tag("long")
  void eachCommandIsAppliedOnceAlthoughTheLeaderIsKilled() {
    start(3);
    Mono<Void> kill =
        Flux.fromIterable(nodes)
            .filter(node -> node.status().isLeader())
            .next()
            .flatMap(RaftNode::kill);

    Flux<Long> results =
        Flux.range(0, 10_000)
            .flatMap(i -> group.propose(0L).delayUntil(_ -> i == 3000 ? kill : Mono.empty()), 512);

    assertThat(results.sort().collectList().block(WAIT)).isEqualTo(range(2, 10_001));
    assertThat(group.propose(0L).block(WAIT)).isEqualTo(10_002);
  }
}
