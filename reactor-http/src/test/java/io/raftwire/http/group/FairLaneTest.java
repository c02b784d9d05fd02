// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.http.codec.GroupFrames;
import io.raftwire.http.codec.GroupRecord.Address;
import io.raftwire.http.codec.GroupRecord.RaftMessage;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order and the bounds of a lane, which timing would hide on a connection. */
class FairLaneTest {

  private static final long BUDGET = 8 << 20;

  private final FairLane lane = new FairLane(PeerChannel.MESSAGE, BUDGET, new PeerRecorder() {});
  private final AtomicInteger signals = new AtomicInteger();
  private final FairLane.Stream stream =
      new FairLane.Stream() {
        @Override
        public void onRecords() {
          signals.incrementAndGet();
        }

        @Override
        public void close(Reason reason, String detail) {}
      };

  @BeforeEach
  void attach() {
    lane.attach(stream);
    assertThat(lane.poll(stream)).isEmpty();
  }

  private FairLane.Queue queue() {
    return lane.new Queue(FairLane.Owner.NONE);
  }

  private static RaftMessage record(long group, MessageType type, long commit, int bytes) {
    Message.Builder message =
        Message.newBuilder().setType(type).setFrom(1).setTo(2).setTerm(1).setCommit(commit);
    if (bytes > 0) {
      message.setContext(ByteString.copyFrom(new byte[bytes]));
    }
    return new RaftMessage(new Address(group, 1, 1, 2), message.build());
  }

  private static RaftMessage heartbeat(long group, long commit) {
    return record(group, MessageType.MsgHeartbeat, commit, 0);
  }

  private FairLane.Queue flooded(long group, int bytes) {
    FairLane.Queue queue = queue();
    RaftMessage append = record(group, MessageType.MsgApp, 0, bytes);
    boolean accepted = true;
    while (accepted) {
      accepted = queue.offer(append);
    }
    return queue;
  }

  @Test
  void theHeartbeatsOfThousandsOfGroupsShareOneWakeUpAndOneFrame() {
    LongStream.range(0, 3000).forEach(group -> queue().offer(heartbeat(group, 1)));

    assertThat(signals).hasValue(1);
    assertThat(lane.poll(stream)).hasSize(3000);
  }

  @Test
  void aHeartbeatReplacesOnlyItsOwnGroupsAndKeepsAReadsContext() {
    FairLane.Queue first = queue();
    FairLane.Queue second = queue();
    RaftMessage read = record(2, MessageType.MsgHeartbeat, 1, 8);
    first.offer(heartbeat(1, 1));
    second.offer(read);
    first.offer(heartbeat(1, 2));
    second.offer(heartbeat(2, 2));

    assertThat(lane.poll(stream)).containsExactly(heartbeat(1, 2), read, heartbeat(2, 2));
  }

  @Test
  void floodedGroupsLeaveCapacityAndTheNextFrameToAnother() {
    FairLane.Queue full = flooded(1, 2000);
    flooded(2, 2000);
    flooded(3, 2000);
    assertThat(lane.bytes()).isBetween(BUDGET / 2, BUDGET);
    assertThat(full.offer(heartbeat(1, 1))).isTrue();

    FairLane.Queue modest = queue();
    RaftMessage append = record(4, MessageType.MsgApp, 0, 1000);
    IntStream.range(0, 100).forEach(i -> assertThat(modest.offer(append)).isTrue());

    assertThat(lane.poll(stream)).contains(append);
  }

  @Test
  void groupsGetEqualBytesWhateverTheSizeOfTheirMessages() {
    flooded(1, 100_000);
    flooded(2, 1000);
    long[] bytes = new long[3];
    while (bytes[1] < 1_000_000) {
      lane.poll(stream)
          .forEach(
              record ->
                  bytes[(int) ((RaftMessage) record).address().group()] +=
                      GroupFrames.size(record));
    }

    assertThat(bytes[2]).isBetween(bytes[1] - 110_000, bytes[1] + 110_000);
  }

  @Test
  void nothingIsKeptWithoutAStream() {
    FairLane.Queue queue = flooded(1, 2000);
    long full = lane.bytes();

    lane.detach(stream);

    assertThat(lane.bytes()).isZero();
    assertThat(queue.offer(heartbeat(1, 1))).isFalse();
    lane.attach(stream);
    flooded(2, 2000);
    assertThat(lane.bytes()).isEqualTo(full);
  }
}
