// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.Delivery;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.internal.Turns;
import io.raftwire.internal.flow.InboundQueue.Stall;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;
import reactor.test.subscriber.TestSubscriber;
import reactor.test.util.RaceTestUtils;

@Timeout(30)
class InboxTest {

  // The tasks that another thread would run.
  private final Queue<Runnable> later = new ArrayDeque<>();
  private final List<Stall> stalls = new CopyOnWriteArrayList<>();
  private final Inbox inbox = new Inbox(Turns.counted(later::add), 100, stalls::add);
  private final Inbox.Stream stream = inbox.new Stream(1 << 20);

  private static Message message(long index) {
    return Message.newBuilder().setType(MessageType.MsgAppResp).setIndex(index).build();
  }

  private void offer(long from, int messages) {
    add(stream, from, messages);
    inbox.drain();
  }

  private static void add(Inbox.Stream stream, long from, int messages) {
    for (long index = from; index < from + messages; index++) {
      assertThat(stream.add(message(index), 10)).isTrue();
    }
  }

  private void complete() {
    inbox.complete();
    while (!later.isEmpty()) {
      later.remove().run();
    }
  }

  @Test
  void aPostIsAcknowledgedWhenItIsEmittedOnDemand() {
    List<Long> acknowledged = new ArrayList<>();
    LongStream.range(0, 6)
        .forEach(
            i -> inbox.deliver(message(i)).doOnSuccess(any -> acknowledged.add(i)).subscribe());
    StepVerifier.create(inbox.inbound().map(Message::getIndex), 0)
        .thenRequest(3)
        .expectNext(0L, 1L, 2L)
        .then(() -> assertThat(acknowledged).containsExactly(0L, 1L, 2L))
        .thenRequest(3)
        .expectNext(3L, 4L, 5L)
        .then(this::complete)
        .verifyComplete();
  }

  // ---- streams ----------------------------------------------------------------------------------

  @Test
  void theStreamsTakeTurnsAndKeepTheirOrder() {
    add(stream, 0, 4);
    add(inbox.new Stream(100), 10, 2);
    add(inbox.new Stream(100), 20, 1);
    StepVerifier.create(inbox.inbound().map(Message::getIndex).take(7))
        .expectNext(0L, 10L, 20L, 1L, 11L, 2L, 3L)
        .verifyComplete();
  }

  @ParameterizedTest
  @CsvSource({"100, 10", "1000000, 4096"})
  void aStreamIsFullInBytesOrInMessagesAndIsResumedOnce(long maxBytes, int messages) {
    Inbox.Stream bounded = inbox.new Stream(maxBytes);
    AtomicInteger resumed = new AtomicInteger();
    bounded.onCapacity(resumed::incrementAndGet);
    add(bounded, 0, messages - 1);
    assertThat(bounded.isFull()).isFalse();
    add(bounded, 0, 1);
    assertThat(bounded.isFull()).isTrue();

    inbox.inbound().take(3).subscribe();

    assertThat(bounded.isFull()).isFalse();
    assertThat(resumed).hasValue(1);
  }

  // ---- turns ------------------------------------------------------------------------------------

  /** Each message arrives while the previous one is emitted, so the queue is never long. */
  @ParameterizedTest
  @ValueSource(strings = {"subscribe", "request", "drain"})
  void aTurnIsBoundedInTimeOnAnyThread(String entry) {
    Inbox timed = new Inbox(Turns.TIMED, 100, stall -> {});
    Inbox.Stream endless = timed.new Stream(100);
    Thread caller = Thread.currentThread();
    AtomicInteger onCaller = new AtomicInteger();
    CompletableFuture<Thread> next = new CompletableFuture<>();
    Consumer<Message> slow =
        message -> {
          if (!Thread.currentThread().equals(caller)) {
            next.complete(Thread.currentThread());
            return;
          }
          onCaller.incrementAndGet();
          for (long start = System.nanoTime(); System.nanoTime() - start < 5_000_000; ) {
            Thread.onSpinWait();
          }
          add(endless, 0, 1);
          timed.drain();
        };
    Flux<Message> messages = timed.inbound().doOnNext(slow);
    TestSubscriber<Message> paused = TestSubscriber.builder().initialRequest(0).build();
    switch (entry) {
      case "subscribe" -> {
        add(endless, 0, 1);
        messages.subscribe();
      }
      case "request" -> {
        add(endless, 0, 1);
        messages.subscribe(paused);
        paused.request(Long.MAX_VALUE);
      }
      default -> {
        messages.subscribe();
        add(endless, 0, 1);
        timed.drain();
      }
    }

    assertThat(next.join().getName()).isEqualTo("raftwire-worker");
    assertThat(onCaller).hasValueLessThan(2);
  }

  @Test
  void betweenTwoTurnsTheSubscriberMayBeReplaced() {
    AtomicInteger first = new AtomicInteger();
    Disposable subscription = inbox.inbound().subscribe(message -> first.incrementAndGet());
    offer(0, 600_000);
    assertThat(later).hasSize(1);
    subscription.dispose();
    TestSubscriber<Long> second = TestSubscriber.builder().initialRequest(1).build();
    inbox.inbound().map(Message::getIndex).subscribe(second);
    assertThat(second.getReceivedOnNext()).as("no other thread drains in between").isEmpty();

    later.remove().run();

    assertThat(second.getReceivedOnNext()).containsExactly((long) first.get());
  }

  // ---- stalls -----------------------------------------------------------------------------------

  @Test
  void messagesThatWaitAreAStallWithOrWithoutASubscriber() {
    offer(0, 3);
    TestSubscriber<Message> subscriber = TestSubscriber.builder().initialRequest(0).build();
    inbox.inbound().subscribe(subscriber);
    subscriber.cancel();
    inbox.inbound().take(3).subscribe();
    assertThat(stalls)
        .containsExactly(Stall.NO_SUBSCRIBER, Stall.NO_DEMAND, Stall.NO_SUBSCRIBER, Stall.NONE);

    offer(3, 1);
    complete();
    assertThat(stalls).endsWith(Stall.NONE, Stall.NO_SUBSCRIBER, Stall.NONE);
  }

  // ---- successive subscribers -------------------------------------------------------------------

  @Test
  void theNextSubscriberResumesWhereTheLastOneCancelled() {
    offer(0, 6);
    StepVerifier.create(inbox.inbound().map(Message::getIndex).take(2))
        .expectNext(0L, 1L)
        .verifyComplete();
    StepVerifier.create(inbox.deliveries(Selection.ALL).map(d -> d.message().getIndex()), 2)
        .expectNext(2L, 3L)
        .thenCancel()
        .verify();
    StepVerifier.create(inbox.inbound().map(Message::getIndex), 2)
        .expectNext(4L, 5L)
        .thenCancel()
        .verify();
  }

  /** After a cancellation another subscriber may subscribe at once, even from within a signal. */
  @Test
  void aSubscriberMayBeReplacedFromWithinASignal() {
    offer(0, 6);
    StepVerifier.create(inbox.inbound().map(Message::getIndex).take(2).repeat(2))
        .expectNext(0L, 1L, 2L, 3L, 4L, 5L)
        .verifyComplete();
  }

  @RepeatedTest(300)
  void aSubscriberMayBeReplacedWhileASignalIsInFlight() {
    TestSubscriber<Message> first = TestSubscriber.create();
    inbox.inbound().subscribe(first);
    TestSubscriber<Message> second = TestSubscriber.create();
    RaceTestUtils.race(
        () -> offer(0, 50),
        () -> {
          first.cancel();
          inbox.inbound().subscribe(second);
        });
    assertThat(second.isTerminated()).isFalse();
    List<Long> got = new ArrayList<>();
    first.getReceivedOnNext().forEach(m -> got.add(m.getIndex()));
    second.getReceivedOnNext().forEach(m -> got.add(m.getIndex()));
    // The message in flight at the cancellation may have been lost.
    assertThat(got).isSorted().hasSizeBetween(49, 50);
  }

  @Test
  void completionNeedsNoDemandDiscardsWhatWaitsAndReachesLateSubscribers() {
    offer(1, 1);
    List<Message> discarded = new ArrayList<>();
    TestSubscriber<Message> first = TestSubscriber.builder().initialRequest(0).build();
    inbox.inbound().doOnDiscard(Message.class, discarded::add).subscribe(first);
    assertThat(inbox.complete()).isOne();
    assertThat(first.isTerminated()).as("on the calling thread").isFalse();
    complete();
    assertThat(first.isTerminatedComplete()).isTrue();
    assertThat(discarded).containsExactly(message(1));
    StepVerifier.create(inbox.inbound()).verifyComplete();
  }

  @Test
  void aCompletionThatRacesWithTheEmissionArrives() {
    for (int round = 0; round < 2_000; round++) {
      Inbox timed = new Inbox(Turns.TIMED, 100, stall -> {});
      CompletableFuture<Void> completed = timed.inbound().then().toFuture();
      add(timed.new Stream(100), 0, round % 8);
      RaceTestUtils.race(timed::drain, timed::complete);
      completed.join();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSubscriberThatThrowsIsCancelled(boolean error) {
    List<Long> seen = new ArrayList<>();
    inbox
        .inbound()
        .subscribe(
            new BaseSubscriber<Message>() {
              @Override
              public void hookOnNext(Message value) {
                seen.add(value.getIndex());
                if (error) {
                  throw new NoClassDefFoundError("thrown by the test");
                }
                throw new IllegalStateException("thrown by the test");
              }

              @Override
              protected void hookOnError(Throwable cause) {
                // The subscriber already knows: it threw the exception.
              }
            });
    offer(0, 3);
    assertThat(seen).containsExactly(0L);
    StepVerifier.create(inbox.inbound().map(Message::getIndex), 2)
        .expectNext(1L, 2L)
        .thenCancel()
        .verify();
  }

  @Test
  void onlyTheFirstAcknowledgementCounts() {
    CompletableFuture<Void> result = inbox.deliver(message(1)).toFuture();
    TestSubscriber<Delivery> subscriber = TestSubscriber.create();
    inbox.deliveries(Selection.ALL).subscribe(subscriber);
    assertThat(result).isNotDone();
    Delivery delivery = subscriber.getReceivedOnNext().get(0);
    delivery.fail(new ArithmeticException());
    delivery.acknowledge();
    delivery.fail(new IllegalStateException());
    assertThatThrownBy(result::join).hasRootCauseInstanceOf(ArithmeticException.class);
  }

  @Test
  void manyProducersOneConsumer() throws Exception {
    long seed = new Random().nextLong();
    int sources = 4;
    int each = 10_000;
    ExecutorService threads = Executors.newFixedThreadPool(sources + 1);
    Inbox timed = new Inbox(Turns.TIMED, 100, stall -> {});
    List<Long> all = new ArrayList<>();
    CompletableFuture<Void> received = new CompletableFuture<>();
    BaseSubscriber<Message> subscriber =
        new BaseSubscriber<>() {
          @Override
          protected void hookOnSubscribe(Subscription subscription) {
            // Requests nothing by itself.
          }

          @Override
          protected void hookOnNext(Message message) {
            all.add(message.getIndex());
            if (all.size() == sources * each) {
              received.complete(null);
            }
          }
        };
    timed.inbound().subscribe(subscriber);
    List<Future<?>> work = new ArrayList<>();
    for (int s = 0; s < sources; s++) {
      long base = s * 1_000_000L;
      Random random = new Random(seed + s);
      Inbox.Stream source = timed.new Stream(100);
      work.add(
          threads.submit(
              () -> {
                for (int done = 0; done < each; ) {
                  int size = Math.min(each - done, 1 + random.nextInt(20));
                  add(source, base + done, size);
                  timed.drain();
                  done += size;
                }
              }));
    }
    Random random = new Random(seed - 1);
    work.add(
        threads.submit(
            () -> {
              for (long requested = 0; requested < (long) sources * each; ) {
                int n = 1 + random.nextInt(50);
                subscriber.request(n);
                requested += n;
              }
            }));
    for (Future<?> future : work) {
      future.get();
    }
    threads.shutdown();
    received.get();
    assertThat(all).as("seed %d", seed).hasSize(sources * each);
    for (int s = 0; s < sources; s++) {
      long base = s * 1_000_000L;
      assertThat(all.stream().filter(n -> n >= base && n < base + 1_000_000).toList())
          .as("seed %d", seed)
          .isEqualTo(LongStream.range(base, base + each).boxed().toList());
    }
  }

  // ---- proposals and POSTs
  // --------------------------------------------------------------------------------

  @Test
  void pendingProposalsDoNotCountAsAnInboundStall() {
    inbox
        .deliveries(Selection.PROPOSALS)
        .subscribe(TestSubscriber.builder().initialRequest(0).build());
    inbox.deliver(proposal(1)).subscribe();
    assertThat(stalls).isEmpty();
  }

  private static Message proposal(long index) {
    return message(index).toBuilder().setType(MessageType.MsgProp).build();
  }

  @Test
  void proposalsAreDivertedOnlyWhileTheyHaveTheirOwnSubscriber() {
    List.of(proposal(1), message(2), proposal(3), proposal(4), message(5))
        .forEach(message -> inbox.deliver(message).subscribe());
    TestSubscriber<Long> all = TestSubscriber.builder().initialRequest(2).build();
    inbox.inbound().map(Message::getIndex).subscribe(all);
    TestSubscriber<Long> held = TestSubscriber.builder().initialRequest(1).build();
    inbox.deliveries(Selection.PROPOSALS).map(d -> d.message().getIndex()).subscribe(held);
    all.request(10);
    assertThat(held.getReceivedOnNext()).containsExactly(3L);
    assertThat(all.getReceivedOnNext()).containsExactly(1L, 2L, 5L);
    held.cancel();
    inbox.deliver(proposal(6)).subscribe();
    assertThat(all.getReceivedOnNext()).containsExactly(1L, 2L, 5L, 4L, 6L);
  }

  @Test
  void waitingPostsAreBoundedAndCancellationFreesTheirPlace() {
    List<Disposable> posts = new ArrayList<>();
    for (int i = 0; i < InboundQueue.BACKLOG_ITEMS; i++) {
      posts.add(inbox.deliver(message(i)).subscribe());
    }
    assertThat(inbox.deliver(message(0)).toFuture()).isCompletedExceptionally();
    posts.forEach(Disposable::dispose);
    inbox.deliver(message(7)).subscribe();
    List<Message> received = new ArrayList<>();
    inbox.inbound().subscribe(received::add);
    assertThat(received).containsExactly(message(7));
  }

  @Test
  void divertedProposalsAreBoundedAndFreeTheirStream() {
    Inbox.Stream small = inbox.new Stream(500);
    AtomicInteger resumed = new AtomicInteger();
    small.onCapacity(resumed::incrementAndGet);
    small.add(proposal(1), 500);
    TestSubscriber<Delivery> held = TestSubscriber.builder().initialRequest(0).build();
    inbox.deliveries(Selection.PROPOSALS).subscribe(held);
    later.remove().run();
    assertThat(resumed).hasValue(1);
    assertThat(small.add(proposal(2), 1)).isFalse();

    held.request(1);
    assertThat(small.add(proposal(3), 60)).isTrue();
    assertThat(small.add(proposal(4), 60)).isFalse();
    assertThat(small.add(proposal(5), 40)).isTrue();
    assertThat(small.isFull()).isFalse();
  }
}
