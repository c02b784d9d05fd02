// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.DropReason;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.TransportRecorder;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.test.subscriber.TestSubscriber;
import reactor.test.util.RaceTestUtils;

@Timeout(30)
class LaneTest {

  private final PeerRecorder recorder =
      TransportRecorder.noop().peer(MemberId.of(1), MemberId.of(2));

  private Lane lane(int messages, long bytes) {
    return lane(messages, bytes, recorder);
  }

  private static Lane lane(int messages, long bytes, PeerRecorder recorder) {
    return new Lane(PeerChannel.MESSAGE, messages, bytes, recorder, () -> {});
  }

  private static Message message(MessageType type, long index) {
    return Message.newBuilder().setType(type).setIndex(index).build();
  }

  private static Message bulk(long index, int bytes) {
    return Message.newBuilder()
        .setType(MessageType.MsgAppResp)
        .setIndex(index)
        .setContext(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private static Message heartbeat(long term, long commit, String context) {
    return Message.newBuilder()
        .setType(MessageType.MsgHeartbeat)
        .setTerm(term)
        .setCommit(commit)
        .setContext(ByteString.copyFromUtf8(context))
        .build();
  }

  private static boolean offer(Lane lane, Message message) {
    return lane.offer(message, MessageClass.of(message));
  }

  private static List<Message> takeAll(Lane lane) {
    return take(lane, Integer.MAX_VALUE, Long.MAX_VALUE);
  }

  /** Requests one batch, which is empty if no message is queued. */
  private static List<Message> take(Lane lane, int maxMessages, long maxBytes) {
    TestSubscriber<List<Message>> subscriber = TestSubscriber.builder().initialRequest(1).build();
    lane.batches(maxMessages, maxBytes, Runnable::run).subscribe(subscriber);
    subscriber.cancel();
    return subscriber.getReceivedOnNext().stream().flatMap(List::stream).toList();
  }

  @Test
  void theQueueTimeOfEachBatchIsThatOfItsOldestMessage() {
    List<Long> recorded = new ArrayList<>();
    Lane lane =
        lane(
            1000,
            1 << 20,
            new PeerRecorder() {
              @Override
              public void queued(PeerChannel channel, long nanos) {
                recorded.add(nanos);
              }
            });
    long beforeOffers = System.nanoTime();
    for (int i = 0; i < 100; i++) {
      offer(lane, bulk(i, 10));
    }
    long afterOffers = System.nanoTime();

    for (int i = 0; i < 100; i++) {
      long beforeTake = System.nanoTime();
      take(lane, 1, Long.MAX_VALUE);
      assertThat(recorded.get(i))
          .isBetween(beforeTake - afterOffers, System.nanoTime() - beforeOffers);
    }
  }

  // ---- closing --------------------------------------------------------------------------------

  @Test
  void aClosedLaneDropsQueuedMessagesAndRejectsNewOnes() {
    Lane lane = lane(1000, 1 << 20);
    offer(lane, bulk(1, 10));
    offer(lane, heartbeat(1, 1, ""));
    long bytes = lane.bytes();
    assertThat(lane.close(DropReason.REMOVED)).isEqualTo(new Lane.Dropped(2, bytes));
    assertThat(offer(lane, bulk(3, 10))).isFalse();
    assertThat(offer(lane, heartbeat(2, 1, ""))).isFalse();
    assertThat(lane.messages()).isZero();
    assertThat(lane.bytes()).isZero();
    assertThat(takeAll(lane)).isEmpty();
  }

  @RepeatedTest(200)
  void messagesAcceptedDuringCloseAreDropped() {
    Lane lane = lane(1000, 1 << 20);
    AtomicLong taken = new AtomicLong();
    AtomicLong dropped = new AtomicLong();
    RaceTestUtils.race(
        () -> dropped.set(lane.close(DropReason.REMOVED).messages()),
        () -> taken.addAndGet(offer(lane, bulk(1, 10)) ? 1 : 0),
        () -> taken.addAndGet(offer(lane, bulk(2, 10)) ? 1 : 0));
    assertThat(dropped.get()).isEqualTo(taken.get());
    assertThat(lane.messages()).isZero();
  }

  // ---- bounds ---------------------------------------------------------------------------------

  @Test
  void messagesAreEmittedInFifoOrder() {
    Lane lane = lane(1000, 1 << 20);
    List<Message> sent = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      sent.add(message(i % 3 == 0 ? MessageType.MsgVote : MessageType.MsgAppResp, i));
      assertThat(offer(lane, sent.get(i))).isTrue();
    }
    assertThat(lane.messages()).isEqualTo(500);
    assertThat(lane.bytes()).isEqualTo(sent.stream().mapToLong(Message::getSerializedSize).sum());
    assertThat(takeAll(lane)).isEqualTo(sent);
    assertThat(lane.messages()).isZero();
    assertThat(lane.bytes()).isZero();
  }

  @Test
  void theMessageCountIsBounded() {
    Lane lane = lane(3, 1 << 20);
    for (int i = 0; i < 3; i++) {
      assertThat(offer(lane, bulk(i, 10))).isTrue();
    }
    assertThat(offer(lane, bulk(3, 10))).isFalse();
    assertThat(take(lane, 1, Long.MAX_VALUE)).containsExactly(bulk(0, 10));
    assertThat(offer(lane, bulk(3, 10))).isTrue();
    assertThat(offer(lane, bulk(4, 10))).isFalse();
  }

  @Test
  void theByteCountIsBounded() {
    int size = bulk(1, 100).getSerializedSize();
    Lane lane = lane(1000, 2L * size + 1);
    assertThat(offer(lane, bulk(1, 100))).isTrue();
    assertThat(offer(lane, bulk(2, 100))).isTrue();
    assertThat(offer(lane, bulk(3, 100))).isFalse();
    assertThat(lane.bytes()).isEqualTo(2L * size);
  }

  @Test
  void anEmptyLaneAcceptsOneMessageOfAnySize() {
    Lane lane = lane(1000, 50);
    assertThat(offer(lane, bulk(1, 5_000))).isTrue();
    assertThat(offer(lane, bulk(2, 1))).isFalse();
    assertThat(takeAll(lane)).hasSize(1);
    assertThat(offer(lane, bulk(2, 1))).isTrue();
    assertThat(offer(lane, bulk(3, 5_000))).isFalse();
  }

  @ParameterizedTest
  @EnumSource(
      value = MessageType.class,
      names = {
        "MsgVote",
        "MsgVoteResp",
        "MsgPreVote",
        "MsgPreVoteResp",
        "MsgTimeoutNow",
        "MsgHeartbeatResp"
      })
  void urgentMessagesHaveAReserve(MessageType type) {
    Lane lane = lane(5, 1 << 20);
    for (int i = 0; i < 5; i++) {
      assertThat(offer(lane, bulk(i, 10))).isTrue();
    }
    for (int i = 0; i < 256; i++) {
      assertThat(offer(lane, bulk(9, 10))).isFalse();
      assertThat(offer(lane, message(type, i))).isTrue();
    }
    assertThat(offer(lane, message(type, 256))).isFalse();
    assertThat(lane.messages()).isEqualTo(261);
  }

  @Test
  void theReserveIsAlsoBoundedInBytes() {
    Lane lane = lane(1000, 1000);
    assertThat(offer(lane, bulk(1, 2_000))).isTrue();
    assertThat(offer(lane, bulk(2, 1))).isFalse();
    assertThat(offer(lane, message(MessageType.MsgVote, 1))).isTrue();
    Message large =
        message(MessageType.MsgVote, 2).toBuilder()
            .setContext(ByteString.copyFrom(new byte[1 << 20]))
            .build();
    assertThat(offer(lane, large)).isFalse();
  }

  // ---- heartbeats -----------------------------------------------------------------------------

  @Test
  void aNewerHeartbeatReplacesTheQueuedOne() {
    Lane lane = lane(10, 1 << 20);
    offer(lane, bulk(1, 1));
    offer(lane, heartbeat(1, 1, ""));
    offer(lane, bulk(2, 1));
    offer(lane, heartbeat(1, 2, ""));
    offer(lane, heartbeat(2, 300, "context"));
    assertThat(lane.messages()).isEqualTo(3);
    assertThat(lane.bytes())
        .isEqualTo(
            2L * bulk(1, 1).getSerializedSize() + heartbeat(2, 300, "context").getSerializedSize());
    assertThat(takeAll(lane)).containsExactly(bulk(1, 1), heartbeat(2, 300, "context"), bulk(2, 1));
    assertThat(lane.bytes()).isZero();
    offer(lane, heartbeat(3, 1, ""));
    assertThat(takeAll(lane)).containsExactly(heartbeat(3, 1, ""));
  }

  @Test
  void aReadIndexContextAndAHigherTermAreNotLost() {
    Lane lane = lane(10, 1 << 20);
    offer(lane, heartbeat(2, 1, "read"));
    offer(lane, heartbeat(2, 2, ""));
    offer(lane, heartbeat(1, 3, ""));
    offer(lane, heartbeat(-1, 4, ""));
    assertThat(takeAll(lane))
        .containsExactly(heartbeat(2, 1, "read"), heartbeat(2, 2, ""), heartbeat(-1, 4, ""));
  }

  @RepeatedTest(300)
  void replacingRacesWithTaking() {
    Lane lane = lane(10, 1 << 20);
    offer(lane, heartbeat(1, 1, ""));
    List<Message> taken = new ArrayList<>();
    RaceTestUtils.race(
        () -> offer(lane, heartbeat(1, 2, "larger")), () -> taken.addAll(takeAll(lane)));
    taken.addAll(takeAll(lane));
    assertThat(taken).endsWith(heartbeat(1, 2, "larger"));
    assertThat(lane.messages()).isZero();
    assertThat(lane.bytes()).isZero();
  }

  // ---- one consumer ---------------------------------------------------------------------------

  @Test
  void aBatchIsBoundedInMessagesAndBytes() {
    Lane lane = lane(100, 1 << 20);
    int size = bulk(1, 100).getSerializedSize();
    for (int i = 1; i <= 10; i++) {
      offer(lane, bulk(i, 100));
    }
    assertThat(take(lane, 3, Long.MAX_VALUE)).hasSize(3);
    assertThat(take(lane, 100, 2L * size)).hasSize(2);
    assertThat(take(lane, 100, 2L * size - 1)).hasSize(1);
    assertThat(take(lane, 100, 1)).as("the first, however large").hasSize(1);
    assertThat(lane.messages()).isEqualTo(3);
    assertThat(lane.bytes()).isEqualTo(3L * size);
  }

  @Test
  void clearingDropsAndRecordsAllMessages() {
    List<DropReason> reasons = new ArrayList<>();
    PeerRecorder drops =
        new PeerRecorder() {
          @Override
          public void dropped(
              PeerChannel channel,
              MessageClass messageClass,
              DropReason reason,
              long messages,
              long bytes) {
            reasons.add(reason);
          }
        };
    Lane lane = lane(10, 1 << 20, drops);
    offer(lane, bulk(1, 1));
    offer(lane, heartbeat(1, 1, ""));
    long bytes = lane.bytes();
    assertThat(lane.clear(DropReason.STREAM_LOST)).isEqualTo(new Lane.Dropped(2, bytes));
    assertThat(reasons).containsExactly(DropReason.STREAM_LOST, DropReason.STREAM_LOST);
    assertThat(lane.messages()).isZero();
    assertThat(lane.clear(DropReason.STREAM_LOST)).isEqualTo(new Lane.Dropped(0, 0));
    assertThat(offer(lane, heartbeat(1, 1, ""))).isTrue();
    assertThat(takeAll(lane)).containsExactly(heartbeat(1, 1, ""));
  }

  @Test
  void removingMessagesInvokesTheCapacityCallback() {
    AtomicInteger callbacks = new AtomicInteger();
    Lane lane = new Lane(PeerChannel.MESSAGE, 10, 1 << 20, recorder, callbacks::incrementAndGet);
    offer(lane, bulk(1, 1));
    takeAll(lane);
    assertThat(callbacks).hasValue(1);
    offer(lane, bulk(1, 1));
    lane.clear(DropReason.REMOVED);
    assertThat(callbacks).hasValue(2);
  }

  // ---- how long messages wait -----------------------------------------------------------------

  /** Returns a lane that adds its queueing times to the list. */
  private static Lane timedLane(List<Long> waits) {
    PeerRecorder times =
        new PeerRecorder() {
          @Override
          public void queued(PeerChannel channel, long nanos) {
            waits.add(nanos);
          }
        };
    return lane(1000, 1 << 20, times);
  }

  @Test
  void aBatchRecordsTheQueueTimeOfItsOldestMessageOnce() {
    List<Long> waits = new ArrayList<>();
    Lane lane = timedLane(waits);
    for (int batch = 1; batch <= 3; batch++) {
      long before = System.nanoTime();
      offer(lane, bulk(1, 1));
      long after = System.nanoTime();
      for (int i = 0; i < 500; i++) {
        offer(lane, i % 100 == 0 ? heartbeat(1, i, "") : bulk(i, 1));
      }
      long takenNanos = System.nanoTime();
      takeAll(lane);
      assertThat(waits).hasSize(batch);
      assertThat(waits.get(batch - 1)).isBetween(takenNanos - after, System.nanoTime() - before);
    }
  }

  @Test
  void clearedMessagesRecordNoQueueTime() {
    List<Long> waits = new ArrayList<>();
    Lane lane = timedLane(waits);
    offer(lane, bulk(1, 1));
    lane.clear(DropReason.REMOVED);
    assertThat(waits).isEmpty();
    offer(lane, bulk(1, 1));
    takeAll(lane);
    assertThat(waits).hasSize(1);
  }

  // ---- races ----------------------------------------------------------------------------------

  /**
   * With several producers and one consumer, no message is lost, each producer's order is kept and
   * the bounds hold.
   */
  @RepeatedTest(5)
  @Tag("long")
  void manyProducersAndOneConsumer() throws Exception {
    long seed = new Random().nextLong();
    int producers = 3;
    int each = 5_000;
    int maxMessages = 200;
    long maxBytes = 20_000;
    Lane lane = lane(maxMessages, maxBytes);
    CountDownLatch done = new CountDownLatch(1);
    ExecutorService threads = Executors.newFixedThreadPool(producers);
    ExecutorService consumer = Executors.newSingleThreadExecutor();
    List<Long> taken = new ArrayList<>();
    AtomicLong peakMessages = new AtomicLong();
    AtomicLong peakBytes = new AtomicLong();
    lane.batches(50, 5_000, consumer)
        .subscribe(
            batch -> {
              peakMessages.accumulateAndGet(lane.messages(), Math::max);
              peakBytes.accumulateAndGet(lane.bytes(), Math::max);
              batch.forEach(message -> taken.add(message.getIndex()));
              if (taken.size() == producers * each) {
                done.countDown();
              }
            });
    List<Future<?>> offering = new ArrayList<>();
    for (int p = 0; p < producers; p++) {
      long base = p * 1_000_000L;
      Random random = new Random(seed + p);
      offering.add(
          threads.submit(
              () -> {
                for (int i = 0; i < each; i++) {
                  Message next = bulk(base + i, random.nextInt(300));
                  while (!offer(lane, next)) {
                    Thread.onSpinWait();
                  }
                }
              }));
    }
    for (Future<?> future : offering) {
      future.get();
    }
    done.await();
    consumer.shutdown();
    threads.shutdown();
    assertThat(peakMessages).hasValueLessThanOrEqualTo(maxMessages);
    assertThat(peakBytes).hasValueLessThanOrEqualTo(maxBytes);
    for (int p = 0; p < producers; p++) {
      long base = p * 1_000_000L;
      List<Long> indexes = taken.stream().filter(n -> n >= base && n < base + 1_000_000).toList();
      assertThat(indexes).as("seed %d", seed).hasSize(each).isSorted().doesNotHaveDuplicates();
    }
    assertThat(lane.messages()).isZero();
    assertThat(lane.bytes()).isZero();
  }

  @RepeatedTest(300)
  void onlyOneProducerGetsTheLastSlot() {
    Lane lane = lane(1, 1 << 20);
    boolean[] taken = new boolean[2];
    RaceTestUtils.race(
        () -> taken[0] = offer(lane, bulk(1, 1)), () -> taken[1] = offer(lane, bulk(2, 1)));
    assertThat(taken[0] ^ taken[1]).isTrue();
    assertThat(lane.messages()).isEqualTo(1);
  }
}
