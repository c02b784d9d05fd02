// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.client;

import static io.raftwire.integration.client.RaftGroupTest.CODECS;
import static io.raftwire.integration.testkit.ClusterFixture.WAIT;
import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.change;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerUrl;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.Positioned;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.UnknownGroupException;
import io.raftwire.testkit.Retries;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Tag("long")
class GroupFeedTest extends HostFixture {

  GroupFeedTest() {
    clientPorts = true;
  }

  private RaftGroup<Long, Long, Long, Long> handle(int host) {
    return host(host).group(0);
  }

  private RaftClient<Long, Long, Long, Long> client(int host) {
    return RaftClient.builder(CODECS)
        .urls(clientUrl(host))
        .connector(network.connector())
        .requestTimeout(WAIT)
        .build();
  }

  private static Mono<List<Long>> commands(RaftGroup<Long, ?, ?, ?> group, long from, int count) {
    return group.applied(from).map(each -> each.command().orElseThrow()).take(count).collectList();
  }

  private void propose(int first, int count) {
    get(handle(5).proposeAll(Flux.range(first, count).map(Long::valueOf)).then());
  }

  @Test
  void aFeedContinuesThroughAMoveAndAKilledHost() {
    start(1, 2, 3, 4, 5);
    create(1, 1, 2, 3);
    try (var client = client(2)) {
      var feeds =
          Flux.just(handle(1), handle(5), client.group(0))
              .flatMap(group -> commands(group, 1, 900))
              .collectList()
              .toFuture();

      propose(1, 300);
      get(change(host(5).admin().moveReplica(0, id(1), id(4))));
      propose(301, 300);
      get(host(2).kill());
      propose(601, 300);

      List<Long> all = LongStream.rangeClosed(1, 900).boxed().toList();
      assertThat(get(Mono.fromFuture(feeds))).containsExactly(all, all, all);
    }
  }

  @Test
  void aForwardedFeedReturnsToTheReplicaOfItsOwnHost() {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    get(host(1).stop());
    AtomicInteger forwarded = new AtomicInteger();
    forwards =
        (request, responses) ->
            request.kind() != GroupRequest.Kind.FEED
                ? responses
                : Flux.using(
                    forwarded::incrementAndGet,
                    count -> responses,
                    count -> forwarded.decrementAndGet());
    settings = builder -> builder.requestTimeout(Duration.ofSeconds(1));
    start(1);
    awaitReady(1);
    get(host(1).stopGroup(0));
    var feed = commands(handle(1), 1, 1).retryWhen(Retries.AFTER_PAUSE).toFuture();
    await(() -> forwarded.get() == 1);

    get(host(1).startGroup(0));

    await(() -> forwarded.get() == 0);
    get(handle(2).propose(5L));
    assertThat(get(Mono.fromFuture(feed))).containsExactly(5L);
  }

  @Test
  void aFeedWaitsForTheOnlyReplicaThatHasItsPosition() {
    settings = builder -> builder.snapshotCatchUpEntries(0);
    start(1, 2, 3);
    create(1, 1, 2, 3);
    get(handle(1).proposeAll(Flux.just(1L, 2L, 3L)).then());
    get(Flux.range(1, 3).concatMap(host -> node(host, 0).readIndex()).then());
    get(node(1, 0).snapshot().then(node(2, 0).snapshot()).then(host(3).stop()));
    awaitHealth(1, 0, GroupHealth.AT_RISK);

    var feed = commands(handle(1), 1, 3).toFuture();
    get(handle(1).propose(4L));
    start(3);

    assertThat(get(Mono.fromFuture(feed))).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aClientLearnsThatItsPositionIsGoneAlthoughAReplicaHangs() {
    settings = builder -> builder.snapshotCatchUpEntries(0);
    start(1, 2, 3);
    create(1, 1, 2, 3);
    get(handle(1).propose(1L));
    get(
        Flux.range(1, 3)
            .concatMap(host -> node(host, 0).readIndex().then(node(host, 0).snapshot()))
            .then());
    sum(3, 0).beforeApply = gate::await;
    get(handle(1).propose(2L));
    await(() -> !node(3, 0).status().ready());

    try (var client =
        RaftClient.builder(CODECS)
            .urls(clientUrl(1))
            .connector(network.connector())
            .requestTimeout(Duration.ofSeconds(1))
            .build()) {
      assertFails(commands(client.group(0), 1, 1).retryWhen(Retries.AFTER_PAUSE))
          .isInstanceOf(CompactedException.class);
    }
  }

  @Test
  void aPositionOfWipedHostsIsRefused() throws IOException {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    long stored = get(handle(1).propose(1L).then(handle(1).readWithPosition(1L))).position();
    for (int host = 1; host <= 3; host++) {
      wipe(host);
    }
    launch(1, 2, 3);
    get(host(1).found());
    create(1, 1, 2, 3);
    get(Flux.range(1, 30).concatMap(_ -> handle(1).propose(2L)).then());

    assertFails(commands(handle(2), stored + 1, 1)).isInstanceOf(CompactedException.class);
    assertThat(get(commands(handle(2), 1, 30))).containsOnly(2L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"watch", "rejection", "feed"})
  void aStaleReadDoesNotGoBackBefore(String seen) {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    get(handle(1).propose(1L).then(node(3, 0).readIndex()));
    network.partition(id(3));
    get(handle(1).propose(1L));
    await(() -> node(3, 0).status().leader().isEmpty());
    AtomicInteger reached = new AtomicInteger(1);
    GroupConnector real = network.connector();

    try (var client =
        RaftClient.builder(CODECS)
            .urls(clientUrl(1))
            .connector(
                (_, request) -> real.exchange(PeerUrl.parse(clientUrl(reached.get())), request))
            .requestTimeout(Duration.ofSeconds(1))
            .build()) {
      var group = client.group(0);
      Mono<?> request =
          switch (seen) {
            case "watch" -> group.watch(1L).next();
            case "feed" -> commands(group, 1, 2);
            default -> group.propose(Sum.REJECTED).onErrorComplete(CommandRejectedException.class);
          };
      get(request.retryWhen(Retries.AFTER_PAUSE));
      reached.set(3);

      assertFails(group.read(ReadConsistency.STALE, 1L)).isInstanceOf(RequestException.class);
    }
  }

  @Test
  void aPositionIsGoneOnlyIfNoReplicaHasIt() {
    settings = builder -> builder.snapshotCatchUpEntries(0);
    start(1, 2, 3, 4, 5);
    create(1, 1, 2, 3);
    propose(1, 3);
    Positioned<Long> state = get(handle(4).readWithPosition(1L));
    try (var client = client(1)) {
      List<RaftGroup<Long, Long, Long, Long>> groups =
          List.of(handle(1), handle(4), client.group(0));

      for (int host = 1; host <= 3; host++) {
        groups.forEach(group -> assertThat(get(commands(group, 1, 3))).containsExactly(1L, 2L, 3L));
        get(node(host, 0).readIndex().then(node(host, 0).snapshot()));
      }

      propose(4, 1);
      assertThat(state.value()).isEqualTo(6);
      for (var group : groups) {
        assertFails(commands(group, 2, 1))
            .hasMessageContainingAll("position 2 is gone", "readWithPosition")
            .isInstanceOfSatisfying(
                CompactedException.class, gone -> assertThat(gone.position()).isEqualTo(2));
        assertThat(get(commands(group, state.position() + 1, 1))).containsExactly(4L);
      }
      assertFails(commands(client.group(9), 1, 1)).isInstanceOf(UnknownGroupException.class);
    }
  }
}
