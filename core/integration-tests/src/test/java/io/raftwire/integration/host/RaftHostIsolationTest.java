// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.ByteString;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.integration.testkit.TestEnvironment;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.runtime.Ticker;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.HostRecorder;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.test.publisher.TestPublisher;

/** What application code and errors can do to the threads and the log that groups share. */
class RaftHostIsolationTest extends HostFixture {

  @Test
  @Tag("long")
  void aBlockedSubscriberStopsNeitherOtherGroupsNorTheShutdown() {
    settings = builder -> builder.threads(1);
    start(1);
    create(2, 1);
    CompletableFuture<Long> never = new CompletableFuture<>();
    try {
      node(1, 0).statuses().subscribe(status -> assertThat(never.join()).isZero());

      assertThat(add(1, 1, 5)).isEqualTo(5);
      assertThat(add(1, 0, 7)).isEqualTo(7);
      get(host(1).stop());
    } finally {
      never.complete(0L);
    }
  }

  @Test
  void anInterruptInOneGroupsRecoveryDoesNotCloseTheLog() {
    // Without ticks, the last commit index is lost, and its record must start a new segment.
    settings =
        builder ->
            builder
                .maxLogBytes(16 << 10)
                .heartbeatInterval(Duration.ofHours(1))
                .electionTimeout(Duration.ofHours(10));
    padding = 1100;
    machines = group -> Sum.of(Sum.Kind.EAGER);
    start(1);
    create(1, 1);
    add(1, 0, 5);
    get(host(1).kill());

    machines =
        group -> {
          Sum.Durable sum = new Sum.Durable(true);
          sum.afterOpen = () -> Thread.currentThread().interrupt();
          return sum;
        };
    start(1);

    assertThat(add(1, 0, 1)).isEqualTo(6);
  }

  @Test
  void aRecorderThatIsSlowToReleaseAGroupDoesNotHoldUpTheLog() {
    CountDownLatch releasing = new CountDownLatch(1);
    HostRecorder recorder =
        new HostRecorder() {
          @Override
          public void groupStopped(long group) {
            releasing.countDown();
            await(() -> gate.getCount() == 0);
          }
        };
    settings = builder -> builder.recorder(recorder);
    start(1);
    create(2, 1);

    host(1).stopGroup(0).subscribe();
    await(() -> releasing.getCount() == 0);

    assertThat(add(1, 1, 5)).isEqualTo(5);
  }

  @Test
  void factoriesThatBlockDoNotHoldUpARunningGroup() {
    start(1);
    create(1, 1);
    AtomicInteger blocked = new AtomicInteger();
    machines =
        group -> {
          blocked.incrementAndGet();
          assertThatCode(gate::await).doesNotThrowAnyException();
          return new Sum();
        };
    Flux.range(1, 4).flatMap(host(1)::createGroup).onErrorComplete().subscribe();
    await(() -> blocked.get() >= 2);

    assertThat(add(1, 0, 5)).isEqualTo(5);
  }

  @Test
  void aRecorderThatThrowsDoesNotKeepARemovedReplica() {
    HostRecorder recorder =
        new HostRecorder() {
          @Override
          public void groupStopped(long group) {
            throw new IllegalStateException("injected");
          }

          @Override
          public void groupRemoved(long group) {
            throw new IllegalStateException("injected");
          }
        };
    machines = group -> Sum.of(Sum.Kind.DURABLE);
    start(1, 2);
    settings = builder -> builder.recorder(recorder);
    start(3);
    create(1, 1, 2, 3);

    get(host(1).admin().removeReplica(0, id(3)));

    await(() -> host(3).catalog().storedGroups().isEmpty());
    await(() -> DurableFiles.list(directory(3).resolve("state")).isEmpty());
  }

  @Test
  void aGroupThatHasFailedNoLongerCountsAsALeader() {
    start(1);
    create(2, 1);
    RaftNode<Long, Long, Sum> node = node(1, 0);

    sum(1, 0).beforeApply =
        () -> {
          throw new IllegalStateException("injected");
        };
    node.propose(1L).onErrorComplete().subscribe();

    assertFails(node.onTermination()).hasMessageContaining("injected");
    assertThat(host(1)).hasToString("host 1: 1 groups, 1 leaders");
    assertThat(get(node.statuses().last()).readyToLead()).isFalse();
  }

  @Test
  void aReadOnAnOverloadedHostDoesNotWaitForATickAfterItsCommandIsApplied() {
    // Each burst seems to take milliseconds, and no tick is due during the test.
    AtomicLong nanos = new AtomicLong();
    TestEnvironment environment = new TestEnvironment(id(1), () -> nanos.addAndGet(1_100_000));
    settings =
        builder ->
            builder
                .environment(environment)
                .heartbeatInterval(Duration.ofHours(1))
                .electionTimeout(Duration.ofHours(10));
    start(1);
    create(1, 1);
    RaftNode<Long, Long, Sum> node = node(1, 0);
    sum(1, 0).beforeApply = gate::await;
    CompletableFuture<Long> command = node.propose(5L).toFuture();
    await(() -> sum(1, 0).applyCalls == 1);

    CompletableFuture<Long> read = node.read(Sum::value).toFuture();
    // These requests pass the Raft thread after the read, and do not need the state machine.
    get(node.membership().transferLeadership(node.id()).repeat(2).then());
    gate.countDown();

    assertThat(get(Mono.fromFuture(command))).isEqualTo(5);
    assertThat(get(Mono.fromFuture(read))).isEqualTo(5);
  }

  @Test
  void aBacklogIsReadFromTheDiskOnAnIoThread() {
    TestEnvironment environment = new TestEnvironment(id(1), System::nanoTime);
    Consumer<RaftHostBuilder<Long, Long, Sum>> small =
        builder -> builder.memoryBytes(4 << 20).electionTimeout(Duration.ofSeconds(10));
    settings = small.andThen(builder -> builder.environment(environment));
    start(1);
    settings = small;
    start(2, 3);
    create(8, 1, 2, 3);
    moveLeaders(1);
    // Otherwise this group's backlog may start at the new leader's empty entry, which gets evicted.
    read(3, 7);
    get(host(3).kill());
    // Twice the cache, of which group 0 has the oldest entries.
    padding = 32 << 10;
    for (int i = 0; i < 64; i++) {
      add(1, i / 8, 1);
    }
    padding = 0;

    get(environment.hang(Environment.Pool.IO, gate));
    start(3);
    await(() -> node(3, 0).status().leader().isPresent());
    for (int i = 1; i <= 20; i++) {
      assertThat(add(3, 7, 1)).isEqualTo(8 + i);
    }
    assertThat(get(node(3, 0).read(ReadConsistency.STALE, Sum::value))).isZero();

    gate.countDown();
    for (int group = 0; group < 7; group++) {
      assertThat(read(3, group)).isEqualTo(8);
    }
  }

  @Test
  void aControlRequestThatFailsAsItTimesOutIsNoDroppedError() {
    RuntimeException late = new IllegalStateException("injected");
    List<Throwable> dropped = new CopyOnWriteArrayList<>();
    TestPublisher<ByteString> response =
        TestPublisher.createNoncompliant(TestPublisher.Violation.DEFER_CANCELLATION);
    responses = real -> response.mono();
    settings = builder -> builder.initialMembers(members(1, 2));
    launch(1);
    await(response::wasCancelled);

    Hooks.onErrorDropped(dropped::add);
    try {
      response.error(late);
    } finally {
      Hooks.resetOnErrorDropped();
    }

    assertThat(dropped).doesNotContain(late);
  }

  @ParameterizedTest(name = "after {0} ticks")
  @ValueSource(ints = {0, 1})
  void anErrorInTheTickerStopsTheHostInsteadOfItsTimers(int ticks) {
    // The ticker reads the clock twice when it starts, and once after each tick.
    AtomicInteger reads = new AtomicInteger();
    TestEnvironment environment =
        new TestEnvironment(
            id(1),
            () -> {
              if (isCalledByTicker() && reads.getAndIncrement() == ticks + 1) {
                throw new IllegalStateException("injected");
              }
              return System.nanoTime();
            });
    RaftHost<Long, Long, Sum> host = builder(1).environment(environment).build();

    // The error may come before the start has completed.
    assertFails(host.start().then(host.onTermination())).hasMessageContaining("injected");
    assertFails(host.onTermination()).hasMessageContaining("injected");
  }

  private static boolean isCalledByTicker() {
    return Arrays.stream(new Throwable().getStackTrace())
        .map(StackTraceElement::getClassName)
        .filter(name -> !name.contains("Environment") && !name.contains("Test"))
        .filter(name -> !name.endsWith(".RunningClock"))
        .findFirst()
        .orElseThrow()
        .equals(Ticker.class.getName());
  }
}
