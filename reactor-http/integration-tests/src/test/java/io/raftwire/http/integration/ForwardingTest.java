// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.http.testkit.TestHost.BOUND;
import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.TransportRecorder;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.TestHost;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.GroupRequests;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Requests that one host passes to another. */
@Timeout(180)
class ForwardingTest {

  private static final GroupResponse VALUE = GroupResponse.ok(ByteString.copyFromUtf8("v"));
  private static final GroupRequest COMMAND = GroupRequests.of(Kind.COMMAND, 7, ByteString.EMPTY);
  private static final GroupRequest WATCH = GroupRequests.of(Kind.WATCH, 7, ByteString.EMPTY);

  @Test
  void aHostOfAnotherClusterIsRefusedDefinitely() {
    try (TestHost a = new TestHost(1, 64 << 20, "red", config -> {});
        TestHost b = new TestHost(2, 64 << 20, "red", config -> {});
        TestHost other = new TestHost(3, 64 << 20, "blue", config -> {})) {
      a.transport.serve(request -> Flux.just(VALUE));

      assertThat(b.transport.forward(a.url(), COMMAND).blockLast(BOUND)).isEqualTo(VALUE);
      GroupResponse refused = other.transport.forward(a.url(), COMMAND).blockLast(BOUND);
      assertThat(refused.status()).isEqualTo(Status.NOT_RUNNING);
      assertThat(refused.indeterminate()).isFalse();
      assertThat(refused.message()).contains("clusterName");
    }
  }

  @Test
  void aDenialOfTheForwardingHostIsNoDenialOfItsClient() throws IOException {
    try (TestHost a = new TestHost(1, 64 << 20, "red", config -> {});
        RawServer proxy =
            new RawServer(
                any -> (connection, head) -> connection.send(RawServer.refusal(403, "no")))) {
      for (GroupRequest request :
          List.of(COMMAND, GroupRequests.of(Kind.PING, 0, ByteString.EMPTY))) {
        assertThat(a.transport.forward(PeerUrl.parse(proxy.url()), request).blockLast(BOUND))
            .extracting(GroupResponse::status, GroupResponse::indeterminate)
            .containsExactly(Status.NOT_RUNNING, false);
      }
    }
  }

  @Test
  void thePeerPortIsNoClientPort() {
    RaftHttpConnector connector = RaftHttpConnector.create();
    try (TestHost a = new TestHost(1)) {
      a.transport.serve(request -> Flux.just(VALUE));
      StepVerifier.create(connector.exchange(a.url(), COMMAND))
          .expectNextMatches(refusal -> refusal.message().startsWith("status 404"))
          .expectComplete()
          .verify(BOUND);
    } finally {
      connector.close().block(BOUND);
    }
  }

  @Test
  void bothHostsCountAForwardForEachOther() {
    Map<String, Long> bytes = new ConcurrentHashMap<>();
    TransportRecorder recorder =
        new TransportRecorder() {
          @Override
          public PeerRecorder peer(MemberId local, MemberId peer) {
            return new PeerRecorder() {
              @Override
              public void transferred(PeerChannel channel, Direction direction, long count) {
                if (channel == PeerChannel.FORWARD) {
                  bytes.merge(local + " " + direction, count, Long::sum);
                }
              }
            };
          }

          @Override
          public PeerRecorder unknownPeers(MemberId local) {
            return new PeerRecorder() {};
          }
        };
    try (TestHost a = new TestHost(1, config -> config.recorder(recorder));
        TestHost b = new TestHost(2, config -> config.recorder(recorder))) {
      a.transport.serve(request -> Flux.just(VALUE));
      b.join(a);
      b.transport.forward(a.url(), COMMAND).blockLast(BOUND);
    }
    assertThat(bytes)
        .hasSize(4)
        .containsEntry("a1 RECEIVE", bytes.get("a2 SEND"))
        .containsEntry("a1 SEND", bytes.get("a2 RECEIVE"));
  }

  @Test
  void forwardedWatchesAndRaftDoNotDisplaceEachOther() {
    try (TestHost a = new TestHost(1, config -> config.maxConnections(6));
        TestHost b = new TestHost(2)) {
      a.transport.serve(request -> Flux.just(VALUE).concatWith(Mono.never()));
      CompletableFuture<Throwable> failed = new CompletableFuture<>();
      for (int i = 0; i < 20; i++) {
        CompletableFuture<GroupResponse> first = new CompletableFuture<>();
        b.transport.forward(a.url(), WATCH).subscribe(first::complete, failed::complete);
        assertThat(first.join()).isEqualTo(VALUE);
      }

      b.join(a);
      assertThat(failed).isNotDone();
    }
  }

  private static final class Sum implements StateMachine<Long, Long>, Queryable<String, Long> {
    private long sum;

    @Override
    public Long apply(Long command, StateMachine.Context context) {
      sum += command;
      return sum;
    }

    @Override
    public Long query(String query) {
      return sum;
    }

    @Override
    public SnapshotWriter snapshot() {
      String state = Long.toString(sum);
      return target -> Files.writeString(target, state);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      sum = Long.parseLong(Files.readString(snapshot));
    }
  }

  @Test
  @Tag("long")
  void aClientWritesAndWatchesThroughFiveHostsWhileOneIsKilled(@TempDir Path directory) {
    Duration wait = Duration.ofSeconds(60);
    Codecs<Long, Long, String, Long> codecs =
        new Codecs<>(Codec.LONG, Codec.LONG, Codec.STRING, Codec.LONG);
    List<String> urls = Stream.generate(Ports::freeUrl).limit(10).toList();
    StringJoiner members = new StringJoiner(",");
    for (int i = 0; i < 5; i++) {
      members.add((i + 1) + "=" + urls.get(i));
    }
    List<RaftHost<Long, Long, Sum>> hosts = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      hosts.add(
          RaftHost.builder(MemberId.of(i + 1), group -> new Sum(), codecs)
              .directory(directory.resolve("h" + i))
              .url(urls.get(i))
              .initialMembers(members.toString())
              .requestTimeout(wait.dividedBy(2))
              .transport(HttpMultiplexTransport::create)
              .clientPort(RaftHttpClientPort.at(urls.get(5 + i)))
              .build());
    }
    // The client knows only a host without a replica.
    try (RaftClient<Long, Long, String, Long> client =
        RaftClient.builder(codecs)
            .urls(urls.get(9))
            .requestTimeout(wait)
            .connector(RaftHttpConnector.create())
            .build()) {
      Flux.fromIterable(hosts)
          .flatMap(host -> host.start().then(host.found().retryWhen(AFTER_PAUSE)))
          .blockLast(wait);
      Set<MemberId> replicas = Set.of(MemberId.of(1), MemberId.of(2), MemberId.of(3));
      hosts.get(0).createGroup(7, replicas).retryWhen(AFTER_PAUSE).block(wait);
      RaftGroup<Long, Long, String, Long> group = client.group(7);
      CompletableFuture<List<Long>> watched =
          group.watch("sum").takeUntil(sum -> sum >= 602).collectList().toFuture();

      assertThat(hosts.get(3).group(7).propose("a", 1L).block(wait)).isEqualTo(1);
      assertThat(group.propose("a", 1L).block(wait)).isEqualTo(1);
      // A pause of the machine may have started an election.
      MemberId leader =
          await()
              .atMost(wait)
              .until(
                  () -> hosts.get(0).replica(7).flatMap(node -> node.status().leader()),
                  Optional::isPresent)
              .orElseThrow();
      Mono<Void> kill = hosts.get((int) RaftHost.hostOf(leader).value() - 1).kill();
      List<Long> results =
          Flux.range(0, 600)
              .flatMap(i -> group.propose(1L).delayUntil(sum -> i == 200 ? kill : Mono.empty()), 64)
              .collectList()
              .block(wait);

      assertThat(results).hasSize(600).doesNotHaveDuplicates();
      assertThat(hosts.get(4).group(7).propose(1L).block(wait)).isEqualTo(602);
      assertThat(group.read("sum").block(wait)).isEqualTo(602);
      assertThat(watched.join()).isSorted().endsWith(602L);
    } finally {
      Flux.fromIterable(hosts).flatMap(RaftHost::kill).blockLast(wait);
    }
  }
}
