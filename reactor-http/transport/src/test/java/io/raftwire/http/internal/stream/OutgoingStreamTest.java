// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftwire.ClusterId;
import io.raftwire.DropReason;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrls;
import io.raftwire.TransportRecorder;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.remote.EventBus;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.netty.NettyPipeline;

/** Tests streams on embedded channels with a controlled clock and allocator. */
class OutgoingStreamTest {

  private static final MemberId PEER = MemberId.of(2);
  private static final Duration HEARTBEAT = Duration.ofSeconds(2);

  // A frame of type 0 in a chunk of one byte.
  private static final String LINK_HEARTBEAT = "0*1\r\n\0\r\n";
  private static final String LAST_CHUNK = "0\r\n\r\n";

  private long dropped;
  private final Map<MessageClass, Long> droppedByClass = new EnumMap<>(MessageClass.class);

  private final RaftHttpConfig config =
      RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1))
          .linkTimeout(HEARTBEAT.multipliedBy(3))
          .recorder(new Drops())
          .build();
  private final RemoteMember member =
      new RemoteMember(config, PEER, PeerUrls.of("http://127.0.0.1:9999"), new EventBus());
  private final StreamWriter writer = new StreamWriter(StreamType.MSGAPP, member, () -> {});
  private final FailingAllocator allocator = new FailingAllocator();
  private final EmbeddedChannel connection = connect();

  @BeforeEach
  void attach() {
    writer.attach(connection, true);
    connection.runPendingTasks();
  }

  @AfterEach
  void close() {
    connection.finishAndReleaseAll();
  }

  @Test
  void anIdleStreamWritesALinkHeartbeatAtEachInterval() {
    advanceTime(HEARTBEAT.minusMillis(1));
    assertThat(written(connection)).isEmpty();
    advanceTime(Duration.ofMillis(1));
    assertThat(written(connection)).matches(LINK_HEARTBEAT);
    advanceTime(HEARTBEAT);
    assertThat(written(connection)).matches(LINK_HEARTBEAT);
  }

  @Test
  void outOfMemoryOnAHeartbeatClosesTheStreamAndTheNextOneWorks() {
    allocator.exhausted = true;
    advanceTime(HEARTBEAT);
    assertThat(connection.isActive()).isFalse();
    assertThat(writer.attached()).isFalse();
    assertThat(written(connection)).isEqualTo(LAST_CHUNK);

    allocator.exhausted = false;
    EmbeddedChannel next = connect();
    writer.attach(next, true);
    Message message = Message.newBuilder().setType(MessageType.MsgApp).setTo(2).build();
    assertThat(writer.lane().offer(message, MessageClass.APPEND)).isTrue();
    next.runPendingTasks();
    assertThat(written(next))
        .contains(new String(message.toByteArray(), StandardCharsets.ISO_8859_1));
    next.finishAndReleaseAll();
  }

  @Test
  void outOfMemoryOnMessagesClosesTheStreamAndCountsThemAsDropped() {
    allocator.exhausted = true;
    Message message =
        Message.newBuilder()
            .setType(MessageType.MsgApp)
            .setTo(2)
            .setContext(ByteString.copyFrom(new byte[100]))
            .build();
    assertThat(writer.lane().offer(message, MessageClass.APPEND)).isTrue();
    connection.runPendingTasks();
    assertThat(connection.isActive()).isFalse();
    assertThat(writer.attached()).isFalse();
    assertThat(dropped).isEqualTo(1);
  }

  @Test
  void demandFollowsTheWritabilityOfTheChannel() {
    offerAppend(1);
    assertThat(written(connection)).isNotEmpty();

    setWritable(false);
    offerAppend(2); // requested while the channel was still writable
    offerAppend(3);
    offerAppend(4);
    assertThat(written(connection)).isEmpty();
    assertThat(writer.lane().messages()).isEqualTo(2);

    setWritable(true);
    assertThat(writer.lane().messages()).isZero();
    assertThat(connection.outboundMessages()).as("chunks: 2, then 3 with 4").hasSize(2);
  }

  @Test
  void aBatchThatWasRequestedButNotWrittenCountsAsDroppedOnClose() {
    setWritable(false);
    offerAppend(1);
    offerAppend(2);
    connection.close();
    connection.runPendingTasks();
    assertThat(dropped).isEqualTo(1);
    assertThat(writer.lane().messages()).as("kept for the next stream").isEqualTo(1);
  }

  @Test
  void theMessagesOfALostBatchKeepTheirClasses() {
    allocator.exhausted = true;
    for (MessageType type : List.of(MessageType.MsgApp, MessageType.MsgProp, MessageType.MsgApp)) {
      Message message = Message.newBuilder().setType(type).build();
      assertThat(writer.lane().offer(message, MessageClass.of(type))).isTrue();
    }
    connection.runPendingTasks();
    assertThat(droppedByClass)
        .isEqualTo(Map.of(MessageClass.APPEND, 2L, MessageClass.PROPOSAL, 1L));
  }

  private void offerAppend(long index) {
    Message message = Message.newBuilder().setType(MessageType.MsgApp).setIndex(index).build();
    assertThat(writer.lane().offer(message, MessageClass.APPEND)).isTrue();
    connection.runPendingTasks();
  }

  private void setWritable(boolean writable) {
    connection.unsafe().outboundBuffer().setUserDefinedWritability(1, writable);
    connection.runPendingTasks();
  }

  private EmbeddedChannel connect() {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    channel.config().setAllocator(allocator);
    channel.pipeline().addLast(NettyPipeline.HttpCodec, new ChannelDuplexHandler());
    return channel;
  }

  private void advanceTime(Duration time) {
    connection.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
    connection.runPendingTasks();
  }

  private static String written(EmbeddedChannel channel) {
    StringBuilder written = new StringBuilder();
    for (ByteBuf bytes; (bytes = channel.readOutbound()) != null; bytes.release()) {
      written.append(bytes.toString(StandardCharsets.ISO_8859_1));
    }
    return written.toString();
  }

  /** Counts the messages that were dropped. */
  private final class Drops implements TransportRecorder, PeerRecorder {

    @Override
    public PeerRecorder peer(MemberId local, MemberId peer) {
      return this;
    }

    @Override
    public PeerRecorder unknownPeers(MemberId local) {
      return this;
    }

    @Override
    public void dropped(
        PeerChannel channel,
        MessageClass messageClass,
        DropReason reason,
        long messages,
        long bytes) {
      dropped += messages;
      droppedByClass.merge(messageClass, messages, Long::sum);
    }
  }

  /** Fails direct allocations on demand. */
  private static final class FailingAllocator extends AbstractByteBufAllocator {

    private boolean exhausted;

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      return UnpooledByteBufAllocator.DEFAULT.heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      if (exhausted) {
        throw new OutOfMemoryError("simulated");
      }
      return UnpooledByteBufAllocator.DEFAULT.directBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }
}
