// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.Delivery;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.TransportRecorder;
import io.raftwire.http.testkit.Recording;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.test.StepVerifier;
import reactor.test.subscriber.TestSubscriber;
import reactor.test.util.RaceTestUtils;

@Timeout(30)
class InboundQueueTest {

  private final MessageQueue queue =
      new MessageQueue(Integer.MAX_VALUE, Long.MAX_VALUE, TransportRecorder.noop());
  private final AtomicInteger handedOut = new AtomicInteger();
  private final List<Long> acknowledged = new ArrayList<>();

  // The tasks that an event loop would run after serving its connections.
  private final Queue<Runnable> nextTurn = new ArrayDeque<>();

  private static Message message(long index) {
    return Message.newBuilder().setType(MessageType.MsgAppResp).setIndex(index).build();
  }

  private InboundMessage arrival(long index) {
    return new InboundMessage(
        message(index),
        10,
        new InboundMessage.Source() {
          @Override
          public void emitted(int bytes) {
            assertThat(bytes).isEqualTo(10);
            handedOut.incrementAndGet();
          }

          @Override
          public void completed(@Nullable Throwable failure) {
            acknowledged.add(index);
          }
        });
  }

  private void offer(long from, int messages) {
    for (long index = from; index < from + messages; index++) {
      assertThat(queue.offer(arrival(index))).isTrue();
    }
    queue.drain(nextTurn::add);
  }

  @Test
  void messagesAreEmittedOnDemand() {
    offer(0, 6);
    StepVerifier.create(queue.messages().map(Message::getIndex), 0)
        .thenRequest(3)
        .expectNext(0L, 1L, 2L)
        .then(() -> assertThat(handedOut).hasValue(3))
        .then(() -> assertThat(acknowledged).containsExactly(0L, 1L, 2L))
        .thenRequest(2)
        .expectNext(3L, 4L)
        .then(() -> assertThat(handedOut).hasValue(5))
        .thenRequest(1)
        .expectNext(5L)
        .then(queue::complete)
        .verifyComplete();
  }

  // ---- turns ----------------------------------------------------------------------------------

  @Test
  void anEventLoopYieldsPeriodically() {
    TestSubscriber<Message> subscriber = TestSubscriber.create();
    queue.messages().subscribe(subscriber);
    offer(0, 1_500);
    assertThat(subscriber.getReceivedOnNext()).hasSize(512);
    assertThat(nextTurn).hasSize(1);
    offer(1_500, 1);
    assertThat(subscriber.getReceivedOnNext()).as("no other thread drains in between").hasSize(512);

    nextTurn.remove().run();
    assertThat(subscriber.getReceivedOnNext()).hasSize(1_024);
    nextTurn.remove().run();
    assertThat(nextTurn).isEmpty();
    assertThat(subscriber.getReceivedOnNext())
        .extracting(Message::getIndex)
        .containsExactlyElementsOf(LongStream.rangeClosed(0, 1_500).boxed().toList());
    offer(1_501, 1);
    assertThat(subscriber.getReceivedOnNext()).hasSize(1_502);
  }

  /** Each message is emitted before the next arrives. */
  @Test
  void aTurnDoesNotRestartWhenTheQueueIsBrieflyEmpty() {
    AtomicInteger received = new AtomicInteger();
    queue
        .messages()
        .subscribe(
            message -> {
              if (received.incrementAndGet() < 10_000) {
                offer(0, 1);
              }
            });
    offer(0, 1);
    assertThat(received).hasValue(512);
    assertThat(nextTurn).hasSize(1);
  }

  /** For any number of messages, and on the smallest stack that the JVM allows. */
  @Test
  void aThreadWithoutAnExecutorDrainsEverything() throws InterruptedException {
    InboundMessage arrival = new InboundMessage(message(1), 1, InboundMessage.Source.NOOP);
    for (int i = 0; i < 400_000; i++) {
      queue.offer(arrival);
    }
    AtomicInteger received = new AtomicInteger();
    Runnable take = () -> queue.messages().subscribe(message -> received.incrementAndGet());
    Thread subscriber = new Thread(null, take, "small-stack", 1);
    subscriber.start();
    subscriber.join();
    assertThat(received).hasValue(400_000);
  }

  @Test
  void drainingContinuesWhenTheEventLoopHasShutDown() {
    TestSubscriber<Message> subscriber = TestSubscriber.create();
    queue.messages().subscribe(subscriber);
    for (int i = 0; i < 1_500; i++) {
      queue.offer(arrival(i));
    }
    queue.drain(
        task -> {
          throw new RejectedExecutionException("thrown by the test");
        });
    assertThat(subscriber.getReceivedOnNext()).hasSize(1_500);
  }

  @Test
  void betweenTurnsItMayBeCancelledOrCompleted() {
    TestSubscriber<Message> first = TestSubscriber.create();
    queue.messages().subscribe(first);
    offer(0, 2_000);
    first.cancel();
    TestSubscriber<Message> second = TestSubscriber.create();
    queue.messages().subscribe(second);
    nextTurn.remove().run();
    assertThat(first.getReceivedOnNext()).hasSize(512);
    assertThat(second.getReceivedOnNext()).first().extracting(Message::getIndex).isEqualTo(512L);
    queue.complete();
    nextTurn.remove().run();
    assertThat(second.isTerminatedComplete()).isTrue();
    assertThat(second.getReceivedOnNext()).hasSize(512);
  }

  @Test
  void demandIsKeptBetweenTurns() {
    TestSubscriber<Message> subscriber = TestSubscriber.builder().initialRequest(1_000).build();
    queue.messages().subscribe(subscriber);
    offer(0, 2_000);
    nextTurn.remove().run();
    assertThat(subscriber.getReceivedOnNext()).hasSize(1_000);
    subscriber.request(1_000);
    assertThat(subscriber.getReceivedOnNext()).hasSize(2_000);
  }

  // ---- successive subscribers -------------------------------------------------------------------

  @Test
  void theNextSubscriberResumesWhereTheLastOneCancelled() {
    offer(0, 6);
    StepVerifier.create(queue.messages().map(Message::getIndex).take(2))
        .expectNext(0L, 1L)
        .verifyComplete();
    StepVerifier.create(queue.deliveries().map(d -> d.message().getIndex()), 2)
        .expectNext(2L, 3L)
        .thenCancel()
        .verify();
    StepVerifier.create(queue.messages().map(Message::getIndex), 2)
        .expectNext(4L, 5L)
        .thenCancel()
        .verify();
  }

  /** After a cancellation another subscriber may subscribe at once, even from within a signal. */
  @Test
  void aSubscriberMayBeReplacedFromWithinASignal() {
    offer(0, 6);
    StepVerifier.create(queue.messages().map(Message::getIndex).take(2).repeat(2))
        .expectNext(0L, 1L, 2L, 3L, 4L, 5L)
        .verifyComplete();
  }

  @RepeatedTest(300)
  void aSubscriberMayBeReplacedWhileASignalIsInFlight() {
    TestSubscriber<Message> first = TestSubscriber.create();
    queue.messages().subscribe(first);
    TestSubscriber<Message> second = TestSubscriber.create();
    RaceTestUtils.race(
        () -> offer(0, 50),
        () -> {
          first.cancel();
          queue.messages().subscribe(second);
        });
    assertThat(second.isTerminated()).isFalse();
    List<Long> got = new ArrayList<>();
    first.getReceivedOnNext().forEach(m -> got.add(m.getIndex()));
    second.getReceivedOnNext().forEach(m -> got.add(m.getIndex()));
    // The message in flight at the cancellation may have been lost.
    assertThat(got).isSorted().hasSizeBetween(49, 50);
  }

  @Test
  void completionNeedsNoDemandAndReachesLateSubscribers() {
    offer(1, 1);
    TestSubscriber<Message> first = TestSubscriber.builder().initialRequest(0).build();
    queue.messages().subscribe(first);
    queue.complete();
    assertThat(first.isTerminatedComplete()).isTrue();
    StepVerifier.create(queue.messages()).verifyComplete();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSubscriberThatThrowsIsCancelled(boolean error) {
    List<Long> seen = new ArrayList<>();
    queue
        .messages()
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
    StepVerifier.create(queue.messages().map(Message::getIndex), 2)
        .expectNext(1L, 2L)
        .thenCancel()
        .verify();
  }

  @Test
  void onlyTheFirstAcknowledgementCounts() {
    List<@Nullable Throwable> results = new ArrayList<>();
    queue.offer(
        new InboundMessage(
            message(1),
            10,
            new InboundMessage.Source() {
              @Override
              public void completed(@Nullable Throwable failure) {
                results.add(failure);
              }
            }));
    TestSubscriber<Delivery> subscriber = TestSubscriber.create();
    queue.deliveries().subscribe(subscriber);
    assertThat(results).isEmpty();
    Delivery delivery = subscriber.getReceivedOnNext().get(0);
    delivery.fail(new ArithmeticException());
    delivery.acknowledge();
    delivery.fail(new IllegalStateException());
    assertThat(results).hasSize(1).first().isInstanceOf(ArithmeticException.class);
  }

  @Test
  void manyProducersOneConsumer() throws Exception {
    long seed = new Random().nextLong();
    int sources = 4;
    int each = 10_000;
    ExecutorService threads = Executors.newFixedThreadPool(sources + 1);
    List<Long> all = new ArrayList<>();
    BaseSubscriber<Message> subscriber =
        new BaseSubscriber<>() {
          @Override
          protected void hookOnSubscribe(Subscription subscription) {
            // Requests nothing by itself.
          }

          @Override
          protected void hookOnNext(Message message) {
            all.add(message.getIndex());
          }
        };
    queue.messages().subscribe(subscriber);
    List<Future<?>> work = new ArrayList<>();
    for (int s = 0; s < sources; s++) {
      long base = s * 1_000_000L;
      Random random = new Random(seed + s);
      work.add(
          threads.submit(
              () -> {
                for (int done = 0; done < each; ) {
                  int size = Math.min(each - done, 1 + random.nextInt(20));
                  for (int i = 0; i < size; i++) {
                    queue.offer(
                        new InboundMessage(
                            message(base + done + i), 1, InboundMessage.Source.NOOP));
                  }
                  queue.drain(threads);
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
    assertThat(threads.awaitTermination(20, TimeUnit.SECONDS)).isTrue();
    assertThat(all).as("seed %d", seed).hasSize(sources * each);
    for (int s = 0; s < sources; s++) {
      long base = s * 1_000_000L;
      assertThat(all.stream().filter(n -> n >= base && n < base + 1_000_000).toList())
          .as("seed %d", seed)
          .isEqualTo(LongStream.range(base, base + each).boxed().toList());
    }
  }

  // ---- inbox ------------------------------------------------------------------------------------

  @Test
  void pendingProposalsDoNotCountAsAnInboundStall() {
    Recording recording = new Recording();
    Inbox inbox = new Inbox(1 << 20, recording);
    inbox.proposals().messages().subscribe(TestSubscriber.builder().initialRequest(0).build());
    inbox.deliver(message(1).toBuilder().setType(MessageType.MsgProp).build()).subscribe();
    assertThat(recording.stalls()).isZero();
    inbox.messages().messages().subscribe(TestSubscriber.builder().initialRequest(0).build());
    inbox.deliver(message(1)).subscribe();
    assertThat(recording.stalls()).isEqualTo(1);
  }

  private static Message proposal(long index) {
    return message(index).toBuilder().setType(MessageType.MsgProp).build();
  }

  @Test
  void proposalsAreDivertedOnlyWhileTheyHaveTheirOwnSubscriber() {
    Inbox inbox = new Inbox(1 << 20, TransportRecorder.noop());
    List.of(proposal(1), message(2), proposal(3), proposal(4), message(5))
        .forEach(message -> inbox.deliver(message).subscribe());
    TestSubscriber<Long> all = TestSubscriber.builder().initialRequest(2).build();
    inbox.messages().messages().map(Message::getIndex).subscribe(all);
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
    Inbox inbox = new Inbox(1 << 20, TransportRecorder.noop());
    List<Disposable> posts = new ArrayList<>();
    for (int i = 0; i < Inbox.MAX_POSTS; i++) {
      posts.add(inbox.deliver(message(i)).subscribe());
    }
    assertThat(inbox.deliver(message(0)).toFuture()).isCompletedExceptionally();
    posts.forEach(Disposable::dispose);
    inbox.deliver(message(7)).subscribe();
    List<Message> received = new ArrayList<>();
    inbox.messages().messages().subscribe(received::add);
    assertThat(received).containsExactly(message(7));
  }

  @Test
  void aQueueMayBeBoundedInMessagesAndBytes() {
    MessageQueue bounded = new MessageQueue(3, 100, TransportRecorder.noop());
    assertThat(offer(bounded, 1, 500)).as("an empty queue accepts a message of any size").isTrue();
    assertThat(offer(bounded, 2, 1)).isFalse();
    StepVerifier.create(bounded.messages().map(Message::getIndex), 1)
        .expectNext(1L)
        .thenCancel()
        .verify();
    for (int i = 0; i < 3; i++) {
      assertThat(offer(bounded, i, 10)).isTrue();
    }
    assertThat(offer(bounded, 9, 10)).isFalse();
    StepVerifier.create(bounded.deliveries(), 3).expectNextCount(3).thenCancel().verify();
    assertThat(offer(bounded, 9, 10)).isTrue();
  }

  private static boolean offer(MessageQueue queue, long index, int bytes) {
    return queue.offer(new InboundMessage(message(index), bytes, InboundMessage.Source.NOOP));
  }
}
