// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.SlowSubscriberException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.subscriber.TestSubscriber;

/** A subscriber that is slow or blocked harms only itself. */
class SubscriberIsolationTest extends ClusterFixture {

  private final AtomicInteger blocked = new AtomicInteger();

  @Test
  void aSubscriberThatStopsReadingFailsAndResumesWithoutGapOrRepeat() {
    cluster.configure((id, builder) -> builder.memoryBytes(4 << 20).snapshotCatchUpEntries(0));
    cluster.start(1);
    padding = 100_000;
    TestSubscriber<Applied<Long, Long>> slow = TestSubscriber.builder().initialRequest(2).build();
    node(1).applied().subscribe(slow);
    CompletableFuture<List<Long>> healthy =
        node(1)
            .applied()
            .map(each -> each.command().orElseThrow())
            .take(21)
            .collectList()
            .toFuture();

    LongStream.rangeClosed(1, 6).forEach(number -> add(1, number));
    // The compaction keeps what the subscriber has not received.
    get(node(1).snapshot());
    LongStream.rangeClosed(7, 20).forEach(number -> add(1, number));

    slow.block(WAIT);
    assertThat(slow.getReceivedOnNext())
        .map(each -> each.command().orElseThrow())
        .containsExactly(1L, 2L);
    long position = ((SlowSubscriberException) slow.expectTerminalError()).resumePosition();
    CompletableFuture<List<Long>> resumed =
        node(1)
            .applied(position)
            .map(each -> each.command().orElseThrow())
            .take(19)
            .collectList()
            .toFuture();
    add(1, 21);
    assertThat(resumed.join()).isEqualTo(LongStream.rangeClosed(3, 21).boxed().toList());
    assertThat(healthy.join()).isEqualTo(LongStream.rangeClosed(1, 21).boxed().toList());
  }

  @Test
  void aCommandStartsAlthoughTheSubscriberThatProposedItBlocks() {
    // Otherwise a tick would wake the Raft thread.
    cluster.configure(
        (id, builder) ->
            builder.heartbeatInterval(Duration.ofMinutes(10)).electionTimeout(Duration.ofHours(1)));
    cluster.start(1);
    add(1, 1);
    CompletableFuture<Long> second = new CompletableFuture<>();
    node(1)
        .read(Sum::value)
        // The timer for the commit notice of the first command would wake it too.
        .delaySubscription(Duration.ofMillis(200))
        .subscribe(sum -> second.complete(node(1).propose(2L).toFuture().join()));

    assertThat(second).succeedsWithin(WAIT).isEqualTo(3L);
  }

  @Test
  void aResumedSubscriberGetsOnlyTheCommandsThatTookEffect() {
    cluster.start(1);
    add(1, 1);
    long first = cluster.stateMachine(1).position;
    assertFails(node(1).propose(Sum.REJECTED));
    get(node(1).propose("a", 10L).then(node(1).propose("a", 10L)));
    add(1, 100);
    long last = cluster.stateMachine(1).position;
    RaftNode<Long, Long, Sum> restarted = cluster.create(1, builder -> {});
    get(restarted.start());

    var commands = get(restarted.applied(first).take(3).collectList());

    assertThat(commands).map(each -> each.command().orElseThrow()).containsExactly(1L, 10L, 100L);
    assertThat(commands).extracting(Applied::position).startsWith(first).endsWith(last);
    assertFails(Mono.when(restarted.applied(last + 1), restarted.stop()), Reason.NOT_RUNNING);
    assertThatIllegalArgumentException().isThrownBy(() -> restarted.applied(0));
  }

  @Test
  @Tag("long")
  void blockedSubscribersAreLoggedAndStopNoOtherSignal() {
    cluster.configure((id, builder) -> builder.requestTimeout(Duration.ofSeconds(5)));
    cluster.start(1);
    RaftNode<Long, Long, Sum> node = node(1);
    awaitWarning(
        "blockUntilGateOpens", () -> node.statuses().subscribe(status -> blockUntilGateOpens()));
    node.onTermination().subscribe(null, null, this::blockUntilGateOpens);
    node.applied().subscribe(applied -> blockUntilGateOpens());
    CompletableFuture<NodeStatus> lastStatus = node.statuses().last().toFuture();
    CompletableFuture<Long> applied = node.applied().count().toFuture();
    Mono<Long> shared = node.propose(1L).retryWhen(AFTER_PAUSE);
    shared.subscribe(sum -> blockUntilGateOpens());

    assertThat(get(shared)).isEqualTo(1);
    assertThat(get(node.watch(Sum::value).retryWhen(AFTER_PAUSE).next())).isEqualTo(1);
    assertFails(node.awaitApplied(Long.MAX_VALUE), Reason.TIMEOUT, Reason.NO_LEADER);
    get(node.stop());
    assertThat(lastStatus.join().ready()).isFalse();
    assertThat(applied.join()).isEqualTo(1);
    await(() -> blocked.get() == 4);
  }

  @Test
  @Tag("long")
  void theSignalsOfABlockedSubscriberStaySerialAndInOrder() {
    cluster.start(1);
    List<Long> applied = new CopyOnWriteArrayList<>();
    List<Long> results = new CopyOnWriteArrayList<>();
    node(1)
        .applied()
        .mapNotNull(Applied::result)
        .doOnNext(sum -> blockUntilGateOpens())
        .subscribe(applied::add);
    node(1)
        .proposeAll(Flux.just(1L, 1L, 1L))
        .doOnNext(sum -> blockUntilGateOpens())
        .subscribe(results::add);

    await(() -> read(1) == 3 && blocked.get() >= 2);
    assertThat(add(1, 1)).isEqualTo(4);
    assertThat(blocked).hasValue(2);
    gate.countDown();

    await(() -> applied.size() == 4 && results.size() == 3);
    assertThat(applied).containsExactly(1L, 2L, 3L, 4L);
    assertThat(results).containsExactly(1L, 2L, 3L);
  }

  @Test
  @Tag("long")
  void subscribersBeyondTheCapWaitAndTerminateNothing() {
    cluster.start(1);

    awaitWarning(
        "256 threads of the pool RESULTS are blocked",
        () -> {
          for (int i = 0; i < 260; i++) {
            node(1).statuses().take(1).subscribe(status -> blockUntilGateOpens());
          }
        });

    assertThat(blocked.get()).isLessThanOrEqualTo(256);
    gate.countDown();
    await(() -> blocked.get() == 260);
    assertThat(add(1, 1)).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void aBlockedStateMachineIsLoggedAndKeepsItsThread() {
    cluster.start(1);
    String thread = get(node(1).read(sum -> Thread.currentThread().getName()));
    cluster.stateMachine(1).beforeApply = this::blockUntilGateOpens;

    awaitWarning("Sum.apply", () -> node(1).propose(1L).onErrorComplete().subscribe());

    gate.countDown();
    assertThat(get(node(1).read(sum -> Thread.currentThread().getName()).retryWhen(AFTER_PAUSE)))
        .isEqualTo(thread);
  }

  @Test
  void anInterruptFlagOfAQueryDoesNotReachACommand() {
    cluster.start(1);
    cluster.stateMachine(1).beforeApply = () -> Thread.sleep(1);
    long position = get(node(1).readIndex());
    CompletableFuture<Long> query =
        node(1)
            .read(
                sum -> {
                  blockUntilGateOpens();
                  Thread.currentThread().interrupt();
                  return sum.value();
                })
            .toFuture();
    await(() -> blocked.get() == 1);
    CompletableFuture<Long> write = node(1).propose(5L).toFuture();
    await(() -> node(1).status().commitIndex() > position);

    gate.countDown();

    assertThat(query.join()).isZero();
    assertThat(write.join()).isEqualTo(5);
  }

  /** Runs an action, and waits for a warning whose message or stack contains a text. */
  private void awaitWarning(String text, Runnable action) {
    AtomicBoolean found = new AtomicBoolean();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            String line =
                event.getFormattedMessage()
                    + ThrowableProxyUtil.asString(event.getThrowableProxy());
            if (event.getLevel().equals(Level.WARN) && line.contains(text)) {
              found.set(true);
            }
          }
        };
    Logger logger = (Logger) LoggerFactory.getLogger(RaftNode.class);
    Level level = logger.getLevel();
    appender.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(appender);
    try {
      action.run();
      await(found::get);
    } finally {
      logger.detachAppender(appender);
      logger.setLevel(level);
    }
  }

  private void blockUntilGateOpens() {
    blocked.incrementAndGet();
    try {
      gate.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
