// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.counter;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.AbstractRaftBuilder;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * A process of {@link ThinLinksInteropTest}: a node, or a host with one group. It responds to each
 * line of its input with a number, and exits at the end of its input or at any error.
 */
final class IsolatedMember {

  /** Precedes a response, which distinguishes it from the log. */
  static final String RESPONSE = "> ";

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Counts the commands, so the state is a few bytes however large the log becomes. */
  private static final class Count implements StateMachine<ByteString, Long> {
    private long count;

    @Override
    public Long apply(ByteString command, Context context) {
      return ++count;
    }

    @Override
    public SnapshotWriter snapshot() {
      String text = Long.toString(count);
      return file -> Files.writeString(file, text);
    }

    @Override
    public void restore(Path file) throws IOException {
      count = Long.parseLong(Files.readString(file));
    }
  }

  private IsolatedMember() {}

  /** Takes the member's number from 1 to 3, its directory, and "node" or "host". */
  public static void main(String[] args) {
    try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      int number = Integer.parseInt(args[0]);
      Path directory = Path.of(args[1]);
      RaftNode<ByteString, Long, Count> node =
          args[2].equals("host") ? startHost(number, directory) : startNode(number, directory);
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        System.out.println(RESPONSE + execute(node, line.split(" ", -1)).block());
      }
    } catch (IOException | RuntimeException e) {
      e.printStackTrace(System.out);
      System.exit(1);
    }
    System.exit(0);
  }

  // Member 1 is the leader. The others wait longer, so that a busy machine does not depose it.
  private static <B extends AbstractRaftBuilder<B>> B configure(
      B builder, int number, Path directory) {
    return builder
        .directory(directory)
        .url("http://10.0.0." + number + ":2380")
        .initialMembers("http://10.0.0.1:2380,http://10.0.0.2:2380,http://10.0.0.3:2380")
        .electionTimeout(Duration.ofSeconds(number == 1 ? 1 : 2))
        .requestTimeout(Duration.ofMinutes(2));
  }

  private static RaftNode<ByteString, Long, Count> startNode(int number, Path directory) {
    RaftNode<ByteString, Long, Count> node =
        configure(RaftNode.builder(new Count(), Codec.BYTES, Codec.LONG), number, directory)
            .transport(RaftHttpTransport.factory(http -> http.allowUnauthenticated(true)))
            .build();
    node.start().then(number == 1 ? node.found() : Mono.empty()).block();
    return node;
  }

  private static RaftNode<ByteString, Long, Count> startHost(int number, Path directory) {
    RaftHost<ByteString, Long, Count> host =
        configure(
                RaftHost.builder(group -> new Count(), Codec.BYTES, Codec.LONG), number, directory)
            .transport(HttpMultiplexTransport.factory(http -> http.allowUnauthenticated(true)))
            .balanceLeaders(false)
            .build();
    host.start().then(number == 1 ? host.found().then(host.createGroup(0)) : Mono.empty()).block();
    return Mono.defer(() -> Mono.justOrEmpty(host.replica(0)))
        .repeatWhenEmpty(attempts -> attempts.delayElements(PAUSE))
        .blockOptional()
        .orElseThrow();
  }

  private static Mono<Long> execute(RaftNode<ByteString, Long, Count> node, String[] words) {
    return switch (words[0]) {
      case "ready" ->
          node.statuses()
              .any(status -> status.ready() && status.members().voters().size() == 3)
              .thenReturn(0L);
      case "lead" ->
          node.membership()
              .transferLeadership(node.id())
              .retryWhen(Retry.fixedDelay(100, PAUSE).filter(IsolatedMember::isTimeout))
              .thenReturn(0L);
      case "term" -> Mono.just(node.status()).map(status -> status.isLeader() ? status.term() : 0);
      case "read" -> node.read(state -> state.count);
      case "write" -> write(node, Integer.parseInt(words[1]), Integer.parseInt(words[2]));
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  /** A transfer times out after two election timeouts, which a busy machine may exceed. */
  private static boolean isTimeout(Throwable error) {
    return error instanceof RequestException e && e.reason() == RequestException.Reason.TIMEOUT;
  }

  /** Proposes commands, 64 at a time. Only a definite refusal is retried. */
  private static Mono<Long> write(RaftNode<ByteString, Long, Count> node, int count, int bytes) {
    ByteString command = ByteString.copyFrom(new byte[bytes]);
    Retry refused =
        Retry.fixedDelay(Long.MAX_VALUE, PAUSE)
            .filter(
                error ->
                    error instanceof RequestException e
                        && e.reason() == RequestException.Reason.OVERLOADED
                        && !e.isIndeterminate());
    return Flux.range(0, count)
        .flatMap(each -> node.propose(command).retryWhen(refused), 64)
        .count();
  }
}
