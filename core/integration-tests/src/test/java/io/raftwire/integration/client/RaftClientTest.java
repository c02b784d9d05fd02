// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.client;

import static io.raftwire.integration.client.RaftGroupTest.CODECS;
import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.change;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.client.UnknownGroupException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testkit.GroupRequests;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

@Tag("long")
class RaftClientTest extends HostFixture {

  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private final GroupConnector real = network.connector();
  private final List<RaftClient<?, ?, ?, ?>> clients = new CopyOnWriteArrayList<>();
  private final List<RaftNode<Long, Long, Sum>> nodes = new ArrayList<>();

  RaftClientTest() {
    clientPorts = true;
  }

  @AfterEach
  void closeClientsAndNodes() {
    clients.forEach(RaftClient::close);
    nodes.forEach(node -> get(node.kill()));
  }

  private void startFive() {
    start(1, 2, 3, 4, 5);
    create(1, 1, 2, 3);
  }

  /** Starts a cluster of single nodes, which use the addresses of the hosts with their ids. */
  private void startNodes(int... ids) {
    for (int id : ids) {
      nodes.add(
          RaftNode.builder(id(id), new Sum(), CODECS)
              .directory(directory(id))
              .initialMembers(members(ids))
              .transport(network)
              .clientPort(network.clientPort(clientUrl(id)))
              .heartbeatInterval(Duration.ofMillis(20))
              .electionTimeout(Duration.ofMillis(200))
              .requestTimeout(Duration.ofSeconds(30))
              .build());
    }
    nodes.forEach(node -> get(node.start()));
    get(nodes.get(0).found());
    await(() -> nodes.stream().allMatch(node -> node.status().ready()));
  }

  private RaftClient<Long, Long, Long, Long> client(
      int seed, GroupConnector connector, Duration timeout) {
    RaftClient<Long, Long, Long, Long> client =
        RaftClient.builder(CODECS)
            .urls(clientUrl(seed))
            .connector(connector)
            .requestTimeout(timeout)
            .build();
    clients.add(client);
    return client;
  }

  private RaftClient<Long, Long, Long, Long> client(int seed) {
    return client(seed, network.connector(), TIMEOUT);
  }

  private static PeerUrl port(int host) {
    return PeerUrl.parse(clientUrl(host));
  }

  /** Returns a connector that notes the processes of which its client has learned. */
  private GroupConnector learning(Set<MemberId> learned) {
    return (url, request) ->
        real.exchange(url, request)
            .doOnNext(
                response -> {
                  if (response.cluster() != null) {
                    learned.addAll(response.cluster().urls().keySet());
                  }
                });
  }

  @Test
  void aClientOfSingleNodesOutlivesItsSeed() {
    startNodes(1, 2, 3);
    Set<MemberId> learned = ConcurrentHashMap.newKeySet();
    RaftClient<Long, Long, Long, Long> client = client(1, learning(learned), Duration.ofSeconds(1));
    RaftGroup<Long, Long, Long, Long> group = client.group(0);
    assertThat(get(group.propose(1L).retryWhen(AFTER_PAUSE))).isEqualTo(1);
    assertFails(client(1).group(1).read(1L)).isInstanceOf(UnknownGroupException.class);
    await(() -> learned.size() == 3);

    get(nodes.get(0).kill());

    assertThat(get(group.propose(1L).retryWhen(AFTER_PAUSE))).isEqualTo(2);
    assertThat(get(group.watch(1L).next().retryWhen(AFTER_PAUSE))).isEqualTo(2);
  }

  @Test
  void aStreamIsAppliedInOrderAlthoughItsRequestsAreReorderedAndItsLeaderFails() {
    startFive();
    AtomicInteger commands = new AtomicInteger();
    GroupConnector hostile =
        (url, request) -> {
          Flux<GroupResponse> responses = real.exchange(url, request);
          return switch (request.kind() == Kind.COMMAND ? commands.incrementAndGet() % 97 : 0) {
            case 30 -> responses.delaySubscription(Duration.ofMillis(10));
            case 60 -> responses.thenMany(Flux.error(new IOException("connection reset")));
            default -> responses;
          };
        };
    CompletableFuture<List<Long>> sums =
        client(5, hostile, TIMEOUT)
            .group(0)
            .proposeAll(Flux.range(1, 1000).map(Long::valueOf))
            .collectList()
            .toFuture();
    await(() -> sum(1, 0).value > 0 && node(1, 0).status().leader().isPresent());

    MemberId leader = node(1, 0).status().leader().orElse(id(1));
    get(host((int) RaftHost.hostOf(leader).value()).kill());

    assertThat(sums.join())
        .isEqualTo(LongStream.rangeClosed(1, 1000).map(n -> n * (n + 1) / 2).boxed().toList());
  }

  @Test
  void aStreamStopsAtACommandThatTheHostRefuses() {
    settings = builder -> builder.maxCommandBytes(1000);
    startFive();
    Flux<Long> commands =
        Flux.range(0, 100).doOnNext(n -> padding = n == 50 ? 2000 : 0).map(n -> 1L);

    for (int host : new int[] {1, 5}) {
      long before = read(1, 0);
      StepVerifier.create(host(host).group(0).proposeAll(commands))
          .expectNextCount(50)
          .expectError(CommandTooLargeException.class)
          .verify(TIMEOUT);

      padding = 0;
      assertThat(add(1, 0, 0)).isEqualTo(before + 50);
    }
  }

  @Test
  void aStaleReadSeesTheClientsOwnCommandOnAReplicaThatLags() {
    startFive();
    AtomicInteger target = new AtomicInteger(1);
    GroupConnector balancer = (url, request) -> real.exchange(port(target.get()), request);
    RaftGroup<Long, Long, Long, Long> group = client(1, balancer, TIMEOUT).group(0);
    assertThat(get(group.propose(5L))).isEqualTo(5);

    // A follower learns of a commit only with the next append or heartbeat.
    for (long sum = 6; sum < 60; sum++) {
      target.set(1);
      get(group.propose(1L));
      target.set(2 + (int) sum % 2);

      assertThat(get(group.read(ReadConsistency.STALE, 1L))).isEqualTo(sum);
    }
  }

  @Test
  void inTheSteadyStateCommandsGoToTheLeader() {
    startFive();
    AtomicReference<PeerUrl> last = new AtomicReference<>();
    GroupConnector noting =
        (url, request) -> {
          if (request.kind() == Kind.COMMAND) {
            last.set(url);
          }
          return real.exchange(url, request);
        };
    RaftGroup<Long, Long, Long, Long> group = client(5, noting, TIMEOUT).group(0);

    for (int leader : new int[] {2, 3}) {
      // A pause may cause an election, so the leader is moved again for each try.
      await(
          () -> {
            moveLeaders(leader);
            get(group.propose(1L).then(group.propose(1L)));
            return port(leader).equals(last.get());
          });
    }
  }

  @Test
  void aClientSurvivesTheReplacementOfAllHosts() {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    Set<MemberId> learned = ConcurrentHashMap.newKeySet();
    RaftGroup<Long, Long, Long, Long> group =
        client(1, learning(learned), Duration.ofSeconds(1)).group(0);

    for (int old = 1; old <= 3; old++) {
      int successor = old + 3;
      start(successor);
      awaitReady(successor);
      get(change(host(successor).admin().moveReplica(0, id(old), id(successor))));
      await(() -> learned.contains(id(successor)));
      get(change(host(successor).admin().removeHost(id(old))));
      get(host(old).kill());

      assertThat(get(group.propose(1L).retryWhen(AFTER_PAUSE))).isEqualTo(old);
    }
  }

  @Test
  void aForeignClusterAtALearnedUrlGetsNoCommand() {
    startFive();
    startNodes(9);
    List<GroupResponse> foreign = new CopyOnWriteArrayList<>();
    GroupConnector misdirected =
        (url, request) -> {
          if (request.kind() != Kind.COMMAND || !foreign.isEmpty()) {
            return real.exchange(url, request);
          }
          return url.equals(port(5))
              ? Flux.just(GroupResponse.failure(Status.NOT_RUNNING, false, "refused"))
              : real.exchange(port(9), request).doOnNext(foreign::add);
        };

    assertThat(get(client(5, misdirected, TIMEOUT).group(0).propose(5L))).isEqualTo(5);
    assertThat(foreign.get(0).message()).startsWith("cluster id");
    assertThat(get(nodes.get(0).read(Sum::value))).isZero();
  }

  @Test
  void theErrorNamesANewClusterInsteadOfALostHost() {
    startNodes(9);
    start(1);
    create(1, 1);
    AtomicBoolean lost = new AtomicBoolean();
    GroupConnector restored =
        (url, request) -> {
          if (request.kind() != Kind.COMMAND) {
            return real.exchange(url, request);
          }
          return lost.compareAndSet(false, true)
              ? Flux.just(GroupResponse.failure(Status.NOT_RUNNING, false, "refused"))
              : real.exchange(port(9), request);
        };
    RaftGroup<Long, Long, Long, Long> group = client(1, restored, Duration.ofSeconds(1)).group(0);

    // On a slow machine, a request may end before the new cluster has responded.
    await(
        () -> {
          lost.set(false);
          return get(group
                  .propose(5L)
                  .map(String::valueOf)
                  .onErrorResume(e -> Mono.just(e.toString())))
              .contains("needs a new client");
        });
  }

  @Test
  void aForeignClusterAtTheConfiguredUrlGetsNoCommand() {
    startFive();
    startNodes(9);
    AtomicBoolean reassigned = new AtomicBoolean();
    Set<MemberId> learned = ConcurrentHashMap.newKeySet();
    GroupConnector learning = learning(learned);
    GroupConnector moving =
        (url, request) ->
            learning.exchange(reassigned.get() && url.equals(port(5)) ? port(9) : url, request);
    RaftGroup<Long, Long, Long, Long> group = client(5, moving, Duration.ofSeconds(1)).group(0);
    await(() -> learned.size() == 5);
    reassigned.set(true);

    assertThat(get(group.propose(5L).retryWhen(AFTER_PAUSE))).isEqualTo(5);
    assertThat(get(nodes.get(0).read(Sum::value))).isZero();
    assertThat(read(1, 0)).isEqualTo(5);
  }

  @Test
  void aCommandOfAForgottenSessionIsNotAppliedAgain() {
    // This leaves the minimum of 16 sessions.
    settings = builder -> builder.memoryBytes(100_000);
    startFive();
    Mono<Void> evict =
        Flux.range(0, 16).concatMap(each -> client(4).group(0).propose(0L)).then().cache();
    AtomicBoolean applied = new AtomicBoolean();
    GroupConnector losing =
        (url, request) -> {
          Flux<GroupResponse> responses = real.exchange(url, request);
          if (request.kind() != Kind.COMMAND) {
            return responses;
          }
          return applied.get()
              ? evict.thenMany(responses)
              : responses.concatMap(
                  response ->
                      response.isOk() && !applied.getAndSet(true)
                          ? Mono.error(new IOException("connection reset"))
                          : Mono.just(response));
        };
    RaftGroup<Long, Long, Long, Long> group = client(5, losing, TIMEOUT).group(0);

    Mono<Long> lost = group.propose(5L);
    assertThat(assertFails(lost, Reason.RESULT_UNAVAILABLE).isIndeterminate()).isTrue();
    assertFails(lost, Reason.RESULT_UNAVAILABLE);
    assertThat(get(group.propose(1L))).isEqualTo(6);
  }

  @Test
  void malformedRequestsAreRefusedBeforeTheLog() {
    startFive();
    ByteString number = ByteString.copyFrom(new byte[Long.BYTES]);
    GroupRequest.Command command = GroupRequests.command(0, number);

    for (GroupRequest invalid :
        List.of(
            GroupRequests.of(Kind.COMMAND, 0, ByteString.EMPTY),
            GroupRequests.of(Kind.QUERY, 0, ByteString.EMPTY),
            GroupRequests.of(Kind.WATCH, 0, ByteString.EMPTY),
            command.withSession(new GroupRequest.Session(1, 1, 2, 1)),
            command.withSession(new GroupRequest.Session(1, Long.MAX_VALUE, 1, 1)))) {
      assertThat(get(real.exchange(port(5), invalid).single()).status()).isEqualTo(Status.INVALID);
    }
    // The hosts' catalog is a group too.
    GroupRequest catalog = GroupRequests.of(Kind.COMMAND, -2, ByteString.EMPTY);
    assertThat(get(real.exchange(port(1), catalog).single()).status())
        .isEqualTo(Status.UNKNOWN_GROUP);
    assertThat(read(1, 0)).isZero();
    assertThat(sum(1, 0).applyCalls).isZero();
  }

  @Test
  void aReplicaDoesNotRetainTheValuesOfRemoteWatches() {
    startNodes(1);
    List<WeakReference<ByteString>> values = new CopyOnWriteArrayList<>();
    Disposable watch =
        real.exchange(
                port(1), GroupRequests.of(Kind.WATCH, 0, ByteString.fromHex("0000000000000001")))
            .subscribe(response -> values.add(new WeakReference<>(response.body())));
    await(() -> values.size() == 1);
    get(nodes.get(0).propose(5L));

    await(
        () -> {
          System.gc();
          return values.size() == 2 && values.stream().allMatch(value -> value.refersTo(null));
        });
    assertThat(watch.isDisposed()).isFalse();
  }

  @Test
  void anErrorOfTheCallersCodecFailsItsRequest() {
    startNodes(1);
    Codec<Long> broken =
        Codec.of(
            value -> {
              throw new NoClassDefFoundError("encoder");
            },
            bytes -> {
              throw new NoClassDefFoundError("decoder");
            });
    RaftGroup<Long, Long, Long, Long> group =
        client(1).group(0, new Codecs<>(Codec.LONG, broken, Codec.LONG, broken));

    assertThat(assertFails(group.propose(1L), Reason.RESULT_UNAVAILABLE).isIndeterminate())
        .isTrue();
    assertFails(group.watch(1L).next()).isExactlyInstanceOf(RaftwireException.class);
    assertFails(client(1).group(0, new Codecs<>(broken, broken, broken, broken)).propose(1L))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aSubscriberThatBlocksAfterTheTimeoutOfAnAdminDelaysNoClient() {
    TransportFactory silent =
        new TransportFactory() {
          @Override
          public RaftTransport create(Context context) {
            throw new UnsupportedOperationException();
          }

          @Override
          public Flux<ByteString> request(PeerUrl url, ByteString request) {
            return Flux.never();
          }
        };
    Mono<Long> read =
        client(1, (url, any) -> Flux.never(), Duration.ofMillis(50)).group(0).read(1L);

    assertFails(
            RaftAdmin.connect(silent, PeerUrls.of("http://a:1"), Duration.ofSeconds(1))
                .doOnError(timeout -> read.onErrorComplete().block(TIMEOUT)))
        .isInstanceOf(RaftwireException.class);
  }

  @Test
  void closingFailsThePendingAndTheLaterRequests() {
    startNodes(1);
    RaftClient<Long, Long, Long, Long> client = client(1);

    assertFails(
        client.group(0).watch(1L).doOnNext(value -> client.close()).last(), Reason.NOT_RUNNING);
    assertThat(assertFails(client.group(0).propose(1L), Reason.NOT_RUNNING).isIndeterminate())
        .isFalse();
  }
}
