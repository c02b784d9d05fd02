// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** The paths of a node that depend on its transport, over real HTTP. */
@Timeout(120)
class NodeOverHttpTest {

  private final List<RaftNode<Long, Long, Counter>> nodes = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void killNodes() {
    Mono.when(nodes.stream().map(RaftNode::kill).toList()).block();
  }

  @Test
  void aMemberJoinsFromASnapshotAndReplacesTheFounder() throws IOException {
    PeerUrls url = freeUrl();
    RaftNode<Long, Long, Counter> founder =
        build(builder(1, "a").initialMembers(Map.of(MemberId.of(1), url)));
    founder.start().then(founder.found()).block();
    founder.propose("first", 5L).then(founder.snapshot()).block();

    RaftNode<Long, Long, Counter> joiner =
        build(builder(2, "b").urls(freeUrl()).join(url.toString()));
    joiner.start().then(joiner.statuses().any(now -> now.members().voters().size() == 2)).block();
    assertThat(joiner.propose("first", 5L).block()).isEqualTo(5);
    joiner.membership().remove(founder.id()).block();

    assertThatThrownBy(founder.onTermination()::block).isInstanceOf(MemberRemovedException.class);
    assertThat(joiner.propose(1L).block()).isEqualTo(6);
  }

  @Test
  void aMemberThatHasLostItsDirectoryIsRefusedUntilItHasANewId() throws IOException {
    PeerUrls url = freeUrl();
    Map<MemberId, PeerUrls> members =
        Map.of(MemberId.of(1), freeUrl(), MemberId.of(2), freeUrl(), MemberId.of(3), url);
    for (int id = 1; id <= 3; id++) {
      build(builder(id, "member-" + id).initialMembers(members)).start().block();
    }
    nodes.get(0).found().block();
    nodes.get(2).propose(1L).then(nodes.get(2).stop()).block();

    RaftNode<Long, Long, Counter> wiped = build(builder(3, "empty").initialMembers(members));
    assertThatThrownBy(wiped.start().then(wiped.onTermination())::block)
        .hasMessageContaining("with a new id");

    RaftNode<Long, Long, Counter> next = build(builder(4, "new").urls(url).initialMembers(members));
    assertThat(next.start().then(next.propose(1L)).block()).isEqualTo(2);
    assertThat(next.status().members().removed()).containsExactly(MemberId.of(3));
  }

  @Test
  void raftRunsOnTheEventLoopOfTheStreamsAndTheStateMachineDoesNot() throws IOException {
    CompletableFuture<Thread> raft = new CompletableFuture<>();
    NodeRecorder recorder =
        new NodeRecorder() {
          @Override
          public void leaderChanged() {
            raft.complete(Thread.currentThread());
          }
        };
    RaftNode<Long, Long, Counter> node =
        build(builder(1, "a").initialMembers("1=" + freeUrl()).recorder(recorder));

    Thread apply =
        node.start().then(node.found()).then(node.read(any -> Thread.currentThread())).block();

    assertThat(raft.join().getName()).startsWith("raftwire-1-stream-");
    assertThat(apply.getName()).startsWith("raftwire-apply-");
  }

  @Test
  void theStartFailsIfTheTransportCannotCarryTheLargestCommand() throws IOException {
    RaftNode<Long, Long, Counter> node =
        build(
            builder(1, "a")
                .initialMembers("1=" + freeUrl())
                .transport(RaftHttpTransport.factory(http -> http.maxMessageBytes(1 << 20))));

    assertThatThrownBy(node.start()::block).hasMessageContaining("maxMessageBytes: 1048576");
  }

  @Test
  void aStartThatFindsItsPortInUseLeavesNothingOpen() throws IOException {
    String members;
    try (ServerSocket taken = new ServerSocket(Ports.free())) {
      members = "1=http://127.0.0.1:" + taken.getLocalPort();
      assertThatThrownBy(build(builder(1, "a").initialMembers(members)).start()::block)
          .hasMessageContaining("cannot listen");
    }

    RaftNode<Long, Long, Counter> node = build(builder(1, "a").initialMembers(members));
    assertThat(node.start().then(node.found()).then(node.propose(1L)).block()).isEqualTo(1);
  }

  private RaftNodeBuilder<Long, Long, Counter> builder(int id, String name) {
    return RaftNode.builder(MemberId.of(id), new Counter(), Codec.LONG, Codec.LONG)
        .directory(directory.resolve(name))
        .transport(RaftHttpTransport.factory())
        .heartbeatInterval(Duration.ofMillis(30))
        .electionTimeout(Duration.ofMillis(300))
        .requestTimeout(Duration.ofSeconds(30))
        .snapshotCatchUpEntries(0);
  }

  private RaftNode<Long, Long, Counter> build(RaftNodeBuilder<Long, Long, Counter> builder) {
    RaftNode<Long, Long, Counter> node = builder.build();
    nodes.add(node);
    return node;
  }

  private static PeerUrls freeUrl() {
    return PeerUrls.of(Ports.freeUrl());
  }
}
