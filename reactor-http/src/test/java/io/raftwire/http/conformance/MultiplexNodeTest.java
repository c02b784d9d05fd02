// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static io.raftwire.http.conformance.TestHost.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Raft nodes of several groups on three hosts with one port each. */
@Timeout(120)
class MultiplexNodeTest {

  private static final int GROUPS = 3;

  private final List<TestHost> hosts = List.of(new TestHost(1), new TestHost(2), new TestHost(3));
  private final List<RaftNode<Long, Long, Sum>> nodes = new CopyOnWriteArrayList<>();

  @TempDir Path directory;

  private static final class Sum implements StateMachine<Long, Long> {
    private long value;
    private boolean restored;

    @Override
    public Long apply(Long command, StateMachine.Context context) {
      value += command;
      return value;
    }

    @Override
    public SnapshotWriter snapshot() {
      String text = Long.toString(value);
      return target -> Files.writeString(target, text);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      value = Long.parseLong(Files.readString(snapshot));
      restored = true;
    }
  }

  @AfterEach
  void stop() {
    Flux.fromIterable(nodes).flatMap(node -> node.kill().onErrorComplete()).blockLast(BOUND);
    hosts.forEach(TestHost::close);
  }

  private RaftNode<Long, Long, Sum> node(
      int group, int host, long id, UnaryOperator<RaftNodeBuilder<Long, Long, Sum>> members) {
    RaftNode<Long, Long, Sum> node =
        members
            .apply(RaftNode.builder(MemberId.of(id), new Sum(), Codec.LONG, Codec.LONG))
            .directory(directory.resolve(group + "-" + id))
            .transport(hosts.get(host).transport.group(group))
            .heartbeatInterval(Duration.ofMillis(50))
            .electionTimeout(Duration.ofMillis(500))
            .snapshotCatchUpEntries(1)
            .build();
    nodes.add(node);
    return node;
  }

  /** Member ids 1 to 3 are on different hosts in each group. */
  private RaftNode<Long, Long, Sum> founder(int group, int id) {
    Map<MemberId, PeerUrls> members = new HashMap<>();
    IntStream.rangeClosed(1, 3)
        .forEach(each -> members.put(MemberId.of(each), hosts.get((group + each) % 3).urls()));
    return node(group, (group + id) % 3, id, builder -> builder.initialMembers(members));
  }

  @Test
  void groupsReplicateCatchUpAndChangeTheirMembers() {
    Flux.range(0, GROUPS)
        .flatMap(
            group -> Mono.fromRunnable(() -> run(group)).subscribeOn(Schedulers.boundedElastic()))
        .blockLast();

    for (TestHost host : hosts) {
      Await.until("two streams per other host", () -> Sockets.established(host.url().port()) == 4);
    }
  }

  private void run(int group) {
    long step = group + 1L;
    RaftNode<Long, Long, Sum> first = founder(group, 1);
    RaftNode<Long, Long, Sum> second = founder(group, 2);
    RaftNode<Long, Long, Sum> third = founder(group, 3);
    Mono.when(first.start(), second.start(), third.start()).block(BOUND);
    add(third, "first", step);

    third.stop().block(BOUND);
    IntStream.range(0, 9).forEach(i -> add(first, "while stopped " + i, step));
    Mono.when(second.readIndex().retry(5).then(second.snapshot()), first.snapshot()).block(BOUND);
    RaftNode<Long, Long, Sum> lagging = founder(group, 3);
    lagging.start().block(BOUND);
    assertThat(lagging.read(sum -> sum.value).retry(5).block(BOUND)).isEqualTo(10 * step);
    assertThat(lagging.read(sum -> sum.restored).retry(5).block(BOUND)).isTrue();

    first.membership().remove(lagging.id()).retry(5).block(BOUND);
    lagging.onTermination().onErrorComplete(MemberRemovedException.class).block(BOUND);

    PeerUrls vacated = hosts.get(group % 3).urls();
    String contact = hosts.get((group + 1) % 3).urls().toString();
    RaftNode<Long, Long, Sum> joiner =
        node(group, group % 3, 4, builder -> builder.urls(vacated).join(contact));
    joiner.start().block(BOUND);
    Await.until("it is a voter", () -> joiner.status().members().voters().contains(joiner.id()));
    assertThat(add(joiner, "last", step)).isEqualTo(11 * step);
  }

  private static Long add(RaftNode<Long, Long, Sum> node, String requestId, long value) {
    return node.propose(requestId, value).retry(5).block(BOUND);
  }
}
