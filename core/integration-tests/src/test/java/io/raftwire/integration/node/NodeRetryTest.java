// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.raft.client.RequestException.Reason.NOT_RUNNING;
import static io.raftwire.raft.client.RequestException.Reason.TIMEOUT;
import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.faults.Faults;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.integration.testkit.TestEnvironment;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;
import reactor.util.retry.Retry;

/** {@code proposeAll}, and the resubscriptions that the simulation's ProposeContract omits. */
class NodeRetryTest extends ClusterFixture {

  private final AtomicLong clock = new AtomicLong();

  @Test
  void aCancellationThatCrossesTheResultKeepsIt() {
    cluster.start(1);
    Mono<Long> proposal = node(1).propose(1L);
    CompletableFuture<Subscription> subscription = new CompletableFuture<>();
    get(proposal.doOnSubscribe(subscription::complete));

    subscription.join().cancel();

    assertThat(get(proposal)).isEqualTo(1);
  }

  @Test
  void aSubscriptionAfterAnOutcomeGetsTheSameOutcome() {
    cluster.start(1);
    Mono<Long> proposal = node(1).propose(1L);

    assertThat(get(Flux.range(0, 4).flatMap(each -> proposal).collectList())).containsOnly(1L);
    assertThat(get(proposal.repeat(2).collectList())).containsExactly(1L, 1L, 1L);
    assertFails(node(1).propose(Sum.REJECTED).retry(3))
        .isInstanceOf(CommandRejectedException.class);
    assertThat(cluster.stateMachine(1).applyCalls).isEqualTo(2);
    assertThat(get(Mono.defer(() -> node(1).propose(1L)).repeat(2).last())).isEqualTo(4);

    cluster.stop(1);
    assertThat(get(proposal)).isEqualTo(1);
  }

  @Test
  void aSubscriptionAfterADefiniteFailureIsANewAttempt() {
    cluster.start(1);
    cluster.stop(1);
    RaftNode<Long, Long, Sum> node = cluster.create(1, builder -> {});
    Mono<Long> proposal = node.propose(1L);
    assertThat(assertFails(proposal, NOT_RUNNING).isIndeterminate()).isFalse();

    assertThat(get(node.start().then(proposal).repeat(1).last())).isEqualTo(1);
  }

  @Test
  void aRefusedRetryIsIndeterminateIfTheCommandWasSent() {
    startWithClockOnTwo();
    cluster.transport(2).faults(Faults.none().withDrop(1).withTypes(MessageType.MsgProp));
    Mono<Long> proposal = node(2).propose(1000L);
    timeOut(proposal);
    cluster.kill(2);

    assertThat(assertFails(proposal, NOT_RUNNING).isIndeterminate()).isTrue();
  }

  @Test
  @Tag("long")
  void randomChainsOfOperatorsApplyEachCommandOnceWhileTheLeaderChanges() {
    long seed = Long.getLong("seed", System.nanoTime());
    System.out.println("random chains of operators: -Dseed=" + seed);
    Random random = new Random(seed);
    startWithPriorities(1, 1, 0);
    RaftNode<Long, Long, Sum> node = node(3);
    List<Mono<Long>> proposals = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      List<Mono<?>> chains = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        Mono<Long> proposal =
            random.nextBoolean() ? node.propose(1L) : node.propose("id" + proposals.size(), 1L);
        proposals.add(proposal);
        for (int subscribers = random.nextInt(1, 4); subscribers > 0; subscribers--) {
          Mono<Long> chain = proposal;
          for (int length = random.nextInt(1, 6); length > 0; length--) {
            chain = randomOperator(chain, random);
          }
          chains.add(chain.onErrorComplete());
        }
      }
      CompletableFuture<Void> done = Mono.when(chains).toFuture();
      int leader = cluster.leader();
      cluster.kill(leader);
      cluster.restart(leader);
      get(Mono.fromFuture(done));
    }

    // Each command adds 1, so a command that was applied twice would leave a gap in the sums.
    assertThat(
            get(
                Flux.fromIterable(proposals)
                    .flatMap(each -> each.retryWhen(AFTER_PAUSE))
                    .collectSortedList()))
        .isEqualTo(numbers(300).collectList().block());
    assertThat(get(node.read(Sum::value).retryWhen(AFTER_PAUSE))).isEqualTo(300);
  }

  private static Mono<Long> randomOperator(Mono<Long> chain, Random random) {
    Duration time = Duration.ofNanos(random.nextInt(1, 3_000_000));
    return switch (random.nextInt(9)) {
      case 0 -> chain.timeout(time).retry(2);
      case 1 -> chain.repeat(2).last();
      case 2 -> chain.publishOn(Schedulers.parallel()).flux().next();
      case 3 -> chain.subscribeOn(Schedulers.parallel());
      case 4 -> chain.delayElement(time);
      case 5 -> chain.zipWith(chain, Math::max);
      case 6 -> Mono.firstWithSignal(chain, Mono.delay(time));
      case 7 -> chain.then(Mono.<Long>error(new IllegalStateException())).retry(1);
      default -> chain.flatMapMany(sum -> Flux.just(sum, sum).hide()).next();
    };
  }

  @Test
  void aLostProposalIsAppliedByARetryAfterTheFloorHasPassedIt() {
    startWithClockOnTwo();
    cluster.transport(2).faults(Faults.none().withDrop(1).withTypes(MessageType.MsgProp));
    Mono<Long> proposal = node(2).propose(1000L);
    timeOut(proposal);
    cluster.transport(2).faults(Faults.none());
    increment(2, 200);

    assertThat(get(proposal)).isEqualTo(1200);
    // The retry took a new sequence number, instead of sending the first one again.
    assertThat(count(2, Event.PROPOSAL_RETRIED)).isZero();
  }

  @Test
  @Tag("long")
  void aRetryFindsItsResultInTheLeadersSnapshot() {
    startWithClockOnTwo();
    cluster.transport(1).faults(id(2), Faults.none().withDrop(1).withTypes(MessageType.MsgApp));
    Mono<Long> proposal = node(2).propose(1000L);
    timeOut(proposal);
    node(2).propose(1L).onErrorComplete().subscribe();
    await(() -> read(1) == 1001);
    get(node(1).snapshot());
    cluster.transport(1).faults(id(2), Faults.none());
    await(() -> count(2, Event.SNAPSHOT_INSTALLED) > 0);
    increment(2, 200);

    assertThat(get(proposal)).isEqualTo(1000);
    assertThat(read(1)).isEqualTo(1201);
  }

  private void startWithClockOnTwo() {
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0));
    startWithoutElections(1, 0, 0);
    get(node(3).statuses().any(status -> status.members().voters().size() == 3));
    cluster.stop(2);
    TestEnvironment environment = new TestEnvironment(id(2), clock::get);
    get(cluster.create(2, builder -> builder.environment(environment)).start());
    read(2);
  }

  private void timeOut(Mono<Long> proposal) {
    Mono<Long> attempt = Mono.fromFuture(proposal.toFuture());
    // The second call runs after the burst in which the proposal was sent.
    get(node(2).log().progress().repeat(1).then());
    clock.addAndGet(Duration.ofMinutes(10).toNanos());
    assertThat(assertFails(attempt, TIMEOUT).isIndeterminate()).isTrue();
    // The proposal becomes dormant in the tick after its timeout. A retry before that tick would
    // continue its backoff, which never elapses on this clock.
    awaitTick();
  }

  /** Waits for another tick of member 2, by letting a request time out in it. */
  private void awaitTick() {
    Mono<Void> request = Mono.fromFuture(node(2).awaitApplied(Long.MAX_VALUE).toFuture());
    get(node(2).log().progress());
    clock.addAndGet(Duration.ofMinutes(1).toNanos());
    assertFails(request, TIMEOUT);
  }

  @Test
  void aCancelledReadFreesItsMemoryAndDoesNotRun() {
    cluster.configure((id, builder) -> builder.memoryBytes(64 << 10)).start(1);
    cluster.stateMachine(1).beforeApply = gate::await;
    node(1).propose(1L).subscribe();
    await(() -> cluster.stateMachine(1).applyCalls == 1);
    AtomicInteger signals = new AtomicInteger();

    for (int i = 0; i < 200; i++) {
      Mono<Integer> read = node(1).read(sum -> signals.incrementAndGet());
      for (Mono<?> each :
          List.of(read, node(1).readIndex(), node(1).awaitApplied(Long.MAX_VALUE))) {
        Disposable request = each.subscribe(null, e -> signals.incrementAndGet());
        request.dispose();
      }
    }
    gate.countDown();

    assertThat(read(1)).isEqualTo(1);
    assertThat(signals).hasValue(0);
  }

  @Test
  @Tag("long")
  void aStreamIsAppliedInOrderWhileItsLeaderCrashes() {
    startWithPriorities(1, 1, 0);
    cluster
        .transport(3)
        .faults(Faults.none().withDrop(0.05).withDuplicate(0.2).withTypes(MessageType.MsgProp));
    CompletableFuture<List<Long>> sums = node(3).proposeAll(numbers(2000)).collectList().toFuture();
    await(() -> cluster.stateMachine(3).value > 0);

    int leader = cluster.leader();
    cluster.kill(leader);
    cluster.restart(leader);
    cluster.transport(3).faults(Faults.none());

    assertThat(sums.join())
        .isEqualTo(LongStream.rangeClosed(1, 2000).map(n -> n * (n + 1) / 2).boxed().toList());
  }

  @Test
  @Tag("long")
  void streamsThatExceedTheMemoryBudgetAreSlowed() {
    cluster.configure((id, builder) -> builder.memoryBytes(64 << 10)).start(1);
    padding = 3000;

    get(Flux.range(0, 8).flatMap(each -> node(1).proposeAll(numbers(20))).then());

    assertThat(read(1)).isEqualTo(8 * 210);
  }

  @Test
  void aSubscriberWithoutDemandStopsTheProducer() {
    cluster.start(1);
    AtomicInteger produced = new AtomicInteger();
    BaseSubscriber<Long> idle =
        new BaseSubscriber<>() {
          @Override
          protected void hookOnSubscribe(Subscription subscription) {}
        };

    node(1).proposeAll(numbers(10_000).doOnNext(n -> produced.incrementAndGet())).subscribe(idle);

    await(() -> cluster.stateMachine(1).applyCalls >= 256);
    read(1);
    assertThat(produced.get()).isBetween(256, 258);
    idle.dispose();
  }

  @Test
  void largeCommandsAfterASmallOneStayWithinTheWindowsBytes() {
    cluster.start(1);
    cluster.stateMachine(1).beforeApply = gate::await;
    AtomicInteger produced = new AtomicInteger();
    Flux<Long> commands =
        numbers(40).doOnNext(n -> padding = produced.incrementAndGet() == 1 ? 0 : 600_000);
    CompletableFuture<Long> sum = node(1).proposeAll(commands).last().toFuture();
    // The seventh large command exceeds 4 MiB.
    assertThat(produced).hasValue(8);
    gate.countDown();
    assertThat(sum.join()).isEqualTo(820);
  }

  @Test
  void aStreamFailsAfterTheResultsBeforeTheFailure() {
    cluster.start(1);

    StepVerifier.create(node(1).proposeAll(Flux.just(1L, 2L, UNENCODABLE, 4L)))
        .expectNext(1L, 3L)
        .expectError(IllegalArgumentException.class)
        .verify(WAIT);
    StepVerifier.create(node(1).proposeAll(Flux.just(1L, Sum.REJECTED)))
        .expectNext(4L)
        .expectError(CommandRejectedException.class)
        .verify(WAIT);
    RaftNode<Long, Long, Sum> stopped = node(1);
    cluster.stop(1);
    assertFails(stopped.proposeAll(numbers(1000)).then(), RequestException.Reason.NOT_RUNNING);
  }

  // The results thread reports the termination while the caller is still subscribing.
  @Test
  @Tag("long")
  void everyStreamOfAStoppedNodeFails() {
    cluster.start(1);
    RaftNode<Long, Long, Sum> stopped = node(1);
    cluster.stop(1);

    for (int i = 0; i < 10_000; i++) {
      assertFails(stopped.proposeAll(numbers(1000)).then(), RequestException.Reason.NOT_RUNNING);
    }
  }

  @Test
  void aStreamEmitsAllResultsBeforeItFailsWithARejection() {
    cluster.start(1);
    List<Long> results = new CopyOnWriteArrayList<>();
    Flux<Long> commands =
        Flux.just(1L, Sum.REJECTED, 1L, Sum.REJECTED).concatWith(Mono.just(1L).repeat());

    assertFails(node(1).proposeAll(commands).doOnNext(results::add).then())
        .isInstanceOf(CommandRejectedException.class);

    assertThat(results).hasSizeGreaterThan(1).hasSize((int) read(1));
  }

  @Test
  void aRetryOnTheResultsThreadLetsOtherResultsFreeTheirMemory() {
    cluster.configure((id, builder) -> builder.memoryBytes(64 << 10)).start(1);
    cluster.stateMachine(1).beforeApply = gate::await;
    padding = 70_000;
    // Only one command fits. The limit turns a livelock into a failure.
    AtomicInteger spins = new AtomicInteger();
    Retry retry =
        Retry.indefinitely()
            .filter(e -> cluster.stateMachine(1).value < 2 || spins.incrementAndGet() < 20_000);
    Flux<Long> two = Flux.range(0, 2).flatMap(each -> node(1).propose(1L).retryWhen(retry));
    CompletableFuture<Long> count = node(1).propose(1L).thenMany(two).count().toFuture();

    gate.countDown();

    assertThat(count.join()).isEqualTo(2);
    assertThat(read(1)).isEqualTo(3);
  }

  @Test
  void aStreamWithAnIdleProducerFailsWhenItsNodeStops() {
    cluster.start(1);
    TestPublisher<Long> producer = TestPublisher.create();

    StepVerifier.create(node(1).proposeAll(producer))
        .then(() -> producer.next(1L))
        .expectNext(1L)
        .then(() -> cluster.stop(1))
        .expectErrorMatches(e -> e instanceof RequestException r && r.reason() == NOT_RUNNING)
        .verify(WAIT);

    producer.assertCancelled();
  }

  @Test
  void aStreamFailsWithTheCauseOfItsNodesFailure() {
    cluster.start(1);
    cluster.stateMachine(1).beforeApply =
        () -> {
          throw new IllegalStateException("injected");
        };

    RequestException failure = assertFails(node(1).proposeAll(numbers(10)).then(), NOT_RUNNING);

    assertThat(failure).hasRootCauseMessage("injected");
    assertThat(failure.isIndeterminate()).isTrue();
  }

  @Test
  void aHotProducerHasDemandWhileAResultIsEmitted() {
    cluster.start(1);
    Sinks.Many<Long> producer = Sinks.many().multicast().directBestEffort();
    List<Sinks.EmitResult> emissions = new CopyOnWriteArrayList<>();
    cluster.stateMachine(1).beforeApply = gate::await;
    CompletableFuture<Long> first =
        node(1)
            .proposeAll(producer.asFlux())
            .doOnNext(sum -> numbers(10).map(producer::tryEmitNext).subscribe(emissions::add))
            .next()
            .toFuture();

    producer.tryEmitNext(1L).orThrow();
    gate.countDown();

    assertThat(first.join()).isEqualTo(1);
    assertThat(emissions).hasSize(10).containsOnly(Sinks.EmitResult.OK);
  }

  @Test
  void aProducerThatBlocksOnItsOwnThreadDoesNotHoldBackResults() {
    cluster.start(1);
    Flux<Long> producer =
        numbers(2).doOnNext(number -> await(() -> number == 1 || gate.getCount() == 0));

    assertThat(get(node(1).proposeAll(producer).doOnNext(sum -> gate.countDown()).last()))
        .isEqualTo(3);
  }

  @Test
  void aSubscriberThatThrowsAFatalErrorReceivesIt() {
    cluster.start(1);
    Error error = new NoClassDefFoundError("injected");
    List<Publisher<Long>> requests =
        List.of(node(1).proposeAll(numbers(1)), node(1).propose(1L), node(1).read(Sum::value));

    for (Publisher<Long> request : requests) {
      CompletableFuture<Long> result =
          Flux.from(request)
              .doOnNext(
                  sum -> {
                    throw error;
                  })
              .last()
              .toFuture();
      assertThat(result).failsWithin(WAIT).withThrowableThat().withCause(error);
    }
    assertThat(read(1)).isEqualTo(2);
  }

  private static Flux<Long> numbers(int count) {
    return Flux.range(1, count).map(Long::valueOf);
  }
}
