// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.internal.Wakeups;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/** The order and the bounds of a lane, which timing would hide on a connection. */
class FairLaneTest {

  private static final long BUDGET = 8 << 20;

  private final QueueBudget budget = new QueueBudget(BUDGET);
  private final FairLane lane = new FairLane(PeerChannel.MESSAGE, budget, new PeerRecorder() {});

  private final ArrayDeque<Runnable> signals = new ArrayDeque<>();
  private final List<GroupMessage> emitted = new ArrayList<>();
  private BaseSubscriber<List<GroupMessage>> stream = subscribe(lane);

  private BaseSubscriber<List<GroupMessage>> subscribe(FairLane source) {
    return source
        .batches(signals::add)
        .subscribeWith(
            new BaseSubscriber<List<GroupMessage>>() {
              @Override
              protected void hookOnSubscribe(Subscription subscription) {
                // Only poll() requests.
              }

              @Override
              protected void hookOnNext(List<GroupMessage> batch) {
                emitted.addAll(batch);
              }
            });
  }

  /** Requests one batch, and returns it if there is one. */
  private List<GroupMessage> poll() {
    emitted.clear();
    stream.request(1);
    return List.copyOf(emitted);
  }

  @Test
  void aSenderIsNotifiedWhenAnotherLaneFreesTheBudget() {
    flooded(1, 100_000);
    FairLane other = new FairLane(PeerChannel.MSGAPP, budget, new PeerRecorder() {});
    subscribe(other);
    GroupMessage large = record(2, MessageType.MsgApp, 0, 500_000);
    IntStream.range(0, 100)
        .forEach(i -> other.offer(new GroupMessage(100 + i, 1, large.message())));
    AtomicInteger notified = new AtomicInteger();
    assertThat(other.offer(large)).isFalse();
    other.awaitCapacity(notified::incrementAndGet);
    assertThat(notified).hasValue(0);

    stream.request(Long.MAX_VALUE);
    assertThat(notified).hasValue(1);
    assertThat(other.offer(large)).isTrue();
  }

  private static GroupMessage record(long group, MessageType type, long commit, int bytes) {
    Message.Builder message =
        Message.newBuilder().setType(type).setFrom(1).setTo(2).setTerm(1).setCommit(commit);
    if (bytes > 0) {
      message.setContext(ByteString.copyFrom(new byte[bytes]));
    }
    return new GroupMessage(group, 1, message.build());
  }

  private static GroupMessage heartbeat(long group, long commit) {
    return record(group, MessageType.MsgHeartbeat, commit, 0);
  }

  private void flooded(long group, int bytes) {
    GroupMessage append = record(group, MessageType.MsgApp, 0, bytes);
    boolean accepted = true;
    while (accepted) {
      accepted = lane.offer(append);
    }
  }

  @Test
  void aQueueReportsWhetherAnAppendWouldFit() {
    flooded(1, 100_000);

    assertThat(lane.hasCapacity(1, 100_000)).isFalse();
    assertThat(lane.hasCapacity(2, 100_000)).isTrue();
    poll();
    poll();
    assertThat(lane.hasCapacity(1, 100_000)).isTrue();
  }

  @Test
  void theStreamIsWokenAtTheEndOfASendersBatch() {
    poll();

    Wakeups.batch(
        () -> {
          lane.offer(heartbeat(1, 1));
          assertThat(signals).isEmpty();
        });

    assertThat(signals).hasSize(1);
  }

  @Test
  void aFullFrameDoesNotWaitForTheEndOfTheBatch() {
    poll();

    Wakeups.batch(
        () -> {
          lane.offer(record(1, MessageType.MsgApp, 0, GroupFrames.BATCH_BYTES));
          assertThat(signals).hasSize(1);
        });
  }

  @Test
  void aSenderThatStallsInItsBatchDoesNotHoldBackAnother() {
    poll();

    Wakeups.batch(
        () -> {
          lane.offer(heartbeat(1, 1));
          CompletableFuture.runAsync(() -> lane.offer(heartbeat(2, 1))).join();
          assertThat(signals).hasSize(1);
        });
  }

  @Test
  void theHeartbeatsOfThousandsOfGroupsShareOneWakeUpAndOneFrame() {
    assertThat(poll()).isEmpty();
    LongStream.range(0, 2000).forEach(group -> lane.offer(heartbeat(group, 1)));

    assertThat(signals).hasSize(1);
    signals.remove().run();
    assertThat(emitted).hasSize(2000);
  }

  @Test
  void aHeartbeatReplacesOnlyAPlainOneThatItDirectlyFollows() {

    List<GroupMessage> kept =
        List.of(
            heartbeat(1, 2),
            record(1, MessageType.MsgTimeoutNow, 0, 0),
            heartbeat(1, 3),
            record(1, MessageType.MsgHeartbeat, 3, 9),
            record(1, MessageType.MsgHeartbeat, 3, 8),
            heartbeat(1, 4));
    lane.offer(heartbeat(1, 1));
    kept.forEach(lane::offer);
    lane.offer(heartbeat(2, 1));

    assertThat(poll()).hasSize(7).startsWith(kept.toArray(GroupMessage[]::new));
  }

  @Test
  void theMessagesBeyondTheBudgetAreLimitedForAllGroupsTogether() {
    FairLane exhausted =
        new FairLane(PeerChannel.MESSAGE, new QueueBudget(1), new PeerRecorder() {});
    BaseSubscriber<List<GroupMessage>> reader = subscribe(exhausted);

    LongStream.range(0, 70_000).forEach(group -> exhausted.offer(heartbeat(group, 1)));
    assertThat(exhausted.messages()).isEqualTo(64);
    exhausted.setWanted();
    LongStream.range(64, 70_000).forEach(group -> exhausted.offer(heartbeat(group, 1)));
    assertThat(exhausted.messages()).isEqualTo(65_536);

    reader.request(Long.MAX_VALUE);
    assertThat(emitted).hasSize(65_536);
    assertThat(exhausted.offer(heartbeat(1, 1))).isTrue();
  }

  @Test
  void aHeartbeatDoesNotReplaceOneForAnotherMember() {
    GroupMessage other =
        new GroupMessage(1, 1, heartbeat(1, 1).message().toBuilder().setTo(3).build());
    lane.offer(heartbeat(1, 1));
    lane.offer(other);

    assertThat(poll()).containsExactly(heartbeat(1, 1), other);
  }

  @Test
  void aSmallAppendWaitsForOneFrameHoweverManyGroupsSendLargeOnes() {
    LongStream.range(0, 30)
        .forEach(group -> lane.offer(record(group, MessageType.MsgApp, 0, 100_000)));

    GroupMessage small = record(99, MessageType.MsgApp, 0, 5000);

    for (int frame = 0; frame < 30; frame++) {
      assertThat(lane.offer(small)).isTrue();
      assertThat(poll()).hasSize(2).startsWith(small);
    }
  }

  @Test
  void allQueuesToAHostThatDoesNotReadTakeAtMostHalfOfTheBudget() {
    GroupMessage large = record(1, MessageType.MsgApp, 0, 200_000);
    IntStream.range(0, 10_000)
        .forEach(group -> lane.offer(new GroupMessage(10 + group, 1, large.message())));
    FairLane other = new FairLane(PeerChannel.MSGAPP, budget, new PeerRecorder() {});
    subscribe(other);

    assertThat(lane.bytes()).isBetween(BUDGET / 4, BUDGET / 2 + GroupFrames.size(large));
    assertThat(other.offer(large)).isTrue();
    assertThat(lane.offer(record(2, MessageType.MsgApp, 0, 100))).isTrue();
  }

  @Test
  void groupsThatKeepTheirQueuesFullDoNotStarveALargeAppend() {
    for (int round = 0; round < 500; round++) {
      poll();
      for (long group = 1; group <= 16; group++) {
        lane.offer(record(group, MessageType.MsgApp, 0, 10_000));
        lane.offer(record(group, MessageType.MsgApp, 0, 10_000));
      }
    }

    assertThat(lane.hasCapacity(1, 10_000) && lane.hasCapacity(16, 10_000)).isFalse();
    assertThat(lane.offer(record(99, MessageType.MsgApp, 0, 1_000_000))).isTrue();
  }

  @Test
  void largeAppendsToHostsThatDoNotReadLeaveSpaceForTheOthers() {
    lane.setWanted();
    for (int host = 0; host < 8; host++) {
      FairLane stalled = new FairLane(PeerChannel.MSGAPP, budget, new PeerRecorder() {});
      stalled.setWanted();
      subscribe(stalled);
      LongStream.range(0, 8)
          .forEach(group -> stalled.offer(record(group, MessageType.MsgApp, 0, 1 << 20)));
    }

    assertThat(lane.hasCapacity(2, 4 << 20)).isTrue();
    assertThat(lane.offer(record(2, MessageType.MsgApp, 0, 4 << 20))).isTrue();
    assertThat(lane.offer(record(1, MessageType.MsgApp, 0, 100_000))).isTrue();
  }

  @Test
  void aMessageThatIsLargerThanTheBudgetPasses() {
    assertThat(lane.offer(record(1, MessageType.MsgApp, 0, (int) BUDGET + 1))).isTrue();
    assertThat(lane.offer(record(2, MessageType.MsgApp, 0, 100_000))).isTrue();
  }

  @Test
  void floodedGroupsLeaveCapacityAndTheNextFrameToAnother() {
    flooded(1, 2000);
    flooded(2, 2000);
    flooded(3, 2000);
    assertThat(lane.bytes()).isBetween(BUDGET / 4, BUDGET / 2);
    assertThat(lane.offer(heartbeat(1, 1))).isTrue();

    GroupMessage append = record(4, MessageType.MsgApp, 0, 1000);
    IntStream.range(0, 50).forEach(i -> assertThat(lane.offer(append)).isTrue());

    assertThat(poll()).contains(append);
  }

  @Test
  void groupsGetEqualBytesWhateverTheSizeOfTheirMessages() {
    flooded(1, 100_000);
    flooded(2, 1000);
    long[] bytes = new long[3];
    while (bytes[1] < 700_000) {
      poll().forEach(record -> bytes[(int) record.group()] += GroupFrames.size(record));
    }

    // One large message and two quanta.
    assertThat(bytes[2]).isBetween(bytes[1] - 135_000, bytes[1] + 135_000);
  }

  @Test
  void nothingIsKeptWithoutAStream() {
    flooded(1, 2000);
    long full = lane.bytes();

    stream.cancel();

    assertThat(lane.bytes()).isZero();
    assertThat(lane.offer(heartbeat(1, 1))).isFalse();
    stream = subscribe(lane);
    flooded(2, 2000);
    assertThat(lane.bytes()).isEqualTo(full);
  }
}
