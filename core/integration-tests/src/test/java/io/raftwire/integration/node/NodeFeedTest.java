// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrl;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Positioned;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.Positions;
import io.raftwire.testing.MemoryNetwork;
import io.raftwire.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.subscriber.TestSubscriber;

class NodeFeedTest extends ClusterFixture {

  private List<Applied<Long, Void>> feed(int id, long position, int count) {
    return get(node(id).applied(position).take(count).collectList());
  }

  private List<Long> commands(int id, long position, int count) {
    return feed(id, position, count).stream().map(each -> each.command().orElseThrow()).toList();
  }

  private long position(int id) {
    return get(node(id).readWithPosition(Sum::value)).position();
  }

  private void assertGone(int id, long position) {
    assertFails(node(id).applied(position).next())
        .hasMessageStartingWith("position " + position + " is gone")
        .isInstanceOfSatisfying(
            CompactedException.class, gone -> assertThat(gone.position()).isEqualTo(position));
  }

  @ParameterizedTest(name = "{0}, killed: {1}")
  @CsvSource({"MEMORY, false", "MEMORY, true", "DURABLE, false", "DURABLE, true", "EAGER, false"})
  void aRestartShortensNoFeed(Sum.Kind given, boolean killed) {
    kind = given;
    cluster.start(1);
    for (long round = 1; round <= 3; round++) {
      get(node(1).propose("id " + round, round).then(node(1).propose("id " + round, round)));
      assertFails(node(1).propose(Sum.REJECTED));
      get(node(1).proposeAll(Flux.range(0, 300).map(each -> 7L)).then(node(1).snapshot()));
      add(1, -round * 10);
      int count = 302 * (int) round;
      List<Applied<Long, Void>> before = feed(1, 1, count);

      if (killed) {
        cluster.kill(1);
      }
      cluster.restart(1);

      assertThat(feed(1, 1, count)).isEqualTo(before);
      assertThat(before.stream().mapToLong(each -> each.command().orElseThrow()).sum())
          .isEqualTo(read(1));
      assertThat(feed(1, before.get(count - 3).position() + 1, 2))
          .isEqualTo(before.subList(count - 2, count));
    }
  }

  @Test
  void aCrashLosesTheFeedOfWhatAStoreHadBeyondItsCheckpoint() {
    kind = Sum.Kind.EAGER;
    cluster.start(1);
    assertFails(node(1).propose(Sum.REJECTED));
    add(1, 1);
    long stored = cluster.stateMachine(1).position;
    cluster.kill(1);
    cluster.restart(1);
    add(1, 2);

    assertGone(1, stored);
    assertThat(commands(1, stored + 1, 1)).containsExactly(2L);
  }

  @Test
  @Tag("long")
  void aFeedFailsOnAMemberThatHasLostItsCluster() {
    cluster.start(3);
    add(1, 1);
    get(cluster.create(3, builder -> builder.requestTimeout(Duration.ofSeconds(1))).start());
    get(node(3).readIndex().retryWhen(AFTER_PAUSE));
    var feed = node(3).applied(1).then().toFuture();

    cluster.kill(1);
    cluster.kill(2);

    assertFails(Mono.fromFuture(feed), Reason.NO_LEADER, Reason.TIMEOUT);
  }

  @Test
  void theRetentionDecidesWhatACompactionKeeps() {
    cluster.configure(
        (id, builder) -> builder.feedRetention(Duration.ofHours(1)).snapshotCatchUpEntries(0));
    cluster.freezeTime().start(1);
    add(1, 1);
    long first = position(1);
    get(node(1).snapshot());
    cluster.advanceTime(Duration.ofMinutes(40));
    add(1, 2);
    get(node(1).snapshot());
    assertThat(commands(1, 1, 2)).containsExactly(1L, 2L);

    cluster.advanceTime(Duration.ofMinutes(40));
    add(1, 3);
    get(node(1).snapshot());
    cluster.restart(1);

    assertGone(1, first);
    assertThat(commands(1, first + 1, 2)).containsExactly(2L, 3L);
  }

  @Test
  void theSizeOfTheLogTakesPrecedenceOverTheRetention() {
    cluster.configure(
        (id, builder) -> builder.feedRetention(Duration.ofDays(1)).maxLogBytes(256 << 10));
    padding = 8 << 10;
    cluster.start(1);

    addOneByOne(1, 200);

    await(() -> get(node(1).log().read(1, 1).thenReturn(false).onErrorReturn(true)));
    assertGone(1, 1);
  }

  @Test
  void aNewMemberServesASubscriberThatHasMissedNothing() {
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0)).start(1);
    add(1, 1);
    long last = cluster.stateMachine(1).position;
    assertFails(node(1).propose(Sum.REJECTED));
    get(node(1).snapshot());

    int joined = cluster.join();
    add(joined, 2);

    assertGone(joined, last);
    assertThat(commands(joined, last + 1, 1)).containsExactly(2L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aPositionOfAWipedClusterIsRefusedAlthoughItsSuccessorHasMoreCommands(int size) {
    long stored;
    try (var wiped = new TestCluster<>(Sum::new, Codec.LONG, Codec.LONG).start(size)) {
      stored =
          get(wiped.node(1).propose(1L).then(wiped.node(1).readWithPosition(Sum::value)))
              .position();
    }
    cluster.start(size);
    addOneByOne(1, 30);
    int joined = cluster.join();
    get(node(1).snapshot());
    cluster.restart(1);

    for (int id : List.of(1, size, joined)) {
      assertGone(id, stored + 1);
      assertThat(commands(id, 1, 30)).hasSize(30);
    }
    assertThat(position(1)).isLessThan(1L << 48);
  }

  @Test
  void positionOneIsTheStartWhileACompactionHasTakenNoCommand() {
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0)).start(1);
    assertFails(node(1).propose(Sum.REJECTED));
    get(node(1).snapshot());
    cluster.restart(1);
    add(1, 5);

    assertThat(commands(1, 1, 1)).containsExactly(5L);
    assertGone(1, 2);
  }

  @ParameterizedTest(name = "lost request: {0}")
  @ValueSource(ints = {0, 1, 2, 3})
  void aNewMemberGetsWhatItLacksFromTheOthersAndThenServesTheFeedItself(int lost) {
    AtomicBoolean retains = new AtomicBoolean();
    AtomicInteger untilLoss = new AtomicInteger();
    MemoryNetwork network = new MemoryNetwork();
    TransportFactory lossy =
        new TransportFactory() {
          @Override
          public RaftTransport create(Context context) {
            return network.create(context);
          }

          @Override
          public Flux<ByteString> request(PeerUrl url, ByteString request) {
            return untilLoss.decrementAndGet() == 0 ? Flux.never() : network.request(url, request);
          }
        };
    cluster.configure(
        (id, builder) ->
            builder
                .transport(lossy)
                .snapshotCatchUpEntries(retains.get() ? 1000 : 0)
                .priority(id == 1 ? 1 : 0));
    cluster.start(1);
    add(1, 1);
    get(node(1).snapshot());
    retains.set(true);
    cluster.restart(1);
    long before = position(1);
    padding = 100 << 10;
    addOneByOne(1, 10);
    get(node(1).snapshot());
    int joined = cluster.join();
    add(joined, 2);
    untilLoss.set(lost);

    assertThat(feed(joined, before + 1, 11)).isEqualTo(feed(1, before + 1, 11));
    assertGone(joined, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"feed", "live", "watch"})
  void noResultWaitsForTheThreadOfASubscriber(String kind) {
    cluster.start(1);
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    Flux<?> stream =
        switch (kind) {
          case "feed" -> node(1).applied(1);
          case "live" -> node(1).applied();
          default -> node(1).watch(Sum::value);
        };
    stream.onErrorComplete().subscribe(_ -> threads.add(Thread.currentThread()));

    List<Thread> results =
        get(
            Flux.range(0, 20)
                .concatMap(_ -> node(1).propose(1L).map(_ -> Thread.currentThread()))
                .collectList());

    await(() -> !threads.isEmpty());
    assertThat(results).doesNotContainAnyElementsOf(threads);
  }

  @Test
  void aSlowSubscriberTakesTurnsWithOtherFeeds() {
    cluster.start(1);
    increment(1, 3000);
    AtomicInteger slowEvents = new AtomicInteger();
    TestSubscriber<Object> fast = TestSubscriber.builder().initialRequest(1).build();
    AtomicInteger lead = new AtomicInteger();
    node(1).applied(1).take(3000).doOnNext(_ -> lead.set(slowEvents.get())).subscribe(fast);
    await(() -> !fast.getReceivedOnNext().isEmpty());

    Disposable slow =
        node(1)
            .applied(1)
            .subscribe(
                _ -> {
                  if (slowEvents.getAndIncrement() == 0) {
                    fast.request(3000);
                  }
                  LockSupport.parkNanos(10_000_000);
                });

    fast.block(WAIT);
    slow.dispose();
    assertThat(lead).hasValueLessThan(50);
  }

  @Test
  @Tag("long")
  void aStalledSubscriberOfSmallCommandsHoldsTwoPages() {
    cluster.start(1);
    get(Flux.range(0, 60_000).flatMap(_ -> node(1).propose(1L), 2000).then());
    long before = heap();

    List<TestSubscriber<Object>> stalled =
        Stream.generate(() -> TestSubscriber.builder().initialRequest(1).build())
            .limit(100)
            .toList();
    stalled.forEach(node(1).applied(1)::subscribe);
    await(() -> stalled.stream().noneMatch(one -> one.getReceivedOnNext().isEmpty()));
    // This reads after the second pages of the others.
    feed(1, 1, 60_000);

    assertThat((heap() - before) / stalled.size()).isLessThan(600 << 10);
  }

  private static long heap() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  @Test
  void aPositionThatTheClusterHasNotReachedIsRefused() {
    cluster.start(1);
    add(1, 1);

    assertGone(1, position(1) + Positions.of(50));
    assertGone(1, Long.MAX_VALUE - 1);
  }

  @Test
  void aReadWithItsPositionAndTheFeedAfterItHaveEachCommandOnce() {
    cluster.start(1);
    var writer = node(1).proposeAll(Flux.range(1, 5000).map(Long::valueOf)).then().toFuture();
    long total = 5000L * 5001 / 2;

    for (int i = 0; i < 20; i++) {
      Positioned<Long> start = get(node(1).readWithPosition(Sum::value));
      Flux<Long> sums =
          node(1)
              .applied(start.position() + 1)
              .scan(start.value(), (sum, each) -> sum + each.command().orElseThrow());
      assertThat(get(sums.filter(sum -> sum >= total).next())).isEqualTo(total);
    }
    writer.join();
  }

  @Test
  void aFailureFollowsTheCommandsThatWereReadBeforeIt() {
    cluster.start(1);
    addOneByOne(1, 3);
    TestSubscriber<Applied<Long, Void>> slow = TestSubscriber.builder().initialRequest(1).build();
    node(1).applied(1).subscribe(slow);
    await(() -> !slow.getReceivedOnNext().isEmpty());

    cluster.stop(1);
    slow.request(9);

    slow.block(WAIT);
    assertThat(slow.getReceivedOnNext()).hasSize(3);
    assertThat(slow.expectTerminalError()).hasMessageContaining("stopped");
  }

  @Test
  void aSubscriberThatPausesContinuesFromTheLogAndDelaysNoCommand() {
    cluster.configure((id, builder) -> builder.memoryBytes(8 << 20)).start(1);
    padding = 20 << 10;
    TestSubscriber<Long> slow = TestSubscriber.builder().initialRequest(3).build();
    node(1).applied(1).map(each -> each.command().orElseThrow()).take(200).subscribe(slow);

    get(node(1).proposeAll(Flux.range(1, 200).map(Long::valueOf)).then());
    slow.request(197);

    slow.block(WAIT);
    assertThat(slow.getReceivedOnNext()).isEqualTo(LongStream.rangeClosed(1, 200).boxed().toList());
  }

  @Test
  @Tag("long")
  void aMemberThatIsCutOffServesOnlyTheMaxAgeThatItCanProve() {
    cluster.start(3);
    add(1, 1);
    get(cluster.create(3, builder -> builder.requestTimeout(Duration.ofSeconds(1))).start());
    Duration hour = Duration.ofHours(1);
    assertThat(get(node(3).readStale(hour, Sum::value).retryWhen(AFTER_PAUSE))).isEqualTo(1);

    cluster.partition(3);
    add(1, 1);

    assertThat(get(node(3).readStale(hour, Sum::value))).isEqualTo(1);
    assertFails(
        node(3).readStale(Duration.ofMillis(1), Sum::value), Reason.NO_LEADER, Reason.TIMEOUT);
  }
}
