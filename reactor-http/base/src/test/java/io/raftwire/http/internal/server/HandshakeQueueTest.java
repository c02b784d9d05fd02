// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs an event loop in virtual time, in which each handshake's first step takes 10 ms. */
class HandshakeQueueTest {

  private final MockTicker time = Ticker.newMockTicker();
  private final ManualIoEventLoop loop =
      new ManualIoEventLoop(null, Thread.currentThread(), LocalIoHandler.newFactory(), time);
  private final HandshakeQueue queue = new HandshakeQueue(loop, Duration.ofSeconds(5));
  private final List<Caller> admitted = new ArrayList<>();

  private final class Caller extends SimpleChannelInboundHandler<ByteBuf> {
    final Channel channel = new LocalChannel();
    final Promise<Void> handshake = loop.newPromise();
    int received;
    boolean timedOut;

    Caller() {
      EventLoop group = loop;
      assertThat(group.register(channel).isSuccess()).isTrue();
      channel.pipeline().addLast(this);
      queue.add(channel, handshake, () -> admitted.add(this), () -> timedOut = true);
    }

    Caller send(int bytes) {
      channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[bytes]));
      return this;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf hello) {
      received += hello.readableBytes();
      time.advance(10, MILLISECONDS);
    }
  }

  private List<Caller> crowd(int size) {
    return IntStream.range(0, size).mapToObj(_ -> new Caller().send(300)).toList();
  }

  private void turn() {
    // Without a limit for its tasks, the loop would not read its sockets between them.
    int _ = loop.runNow(1);
  }

  private void advance(long millis) {
    time.advance(millis, MILLISECONDS);
    int _ = loop.runNow();
  }

  @Test
  void aTurnAdmitsFewCallersInTheirOrder() {
    List<Caller> crowd = crowd(100);

    turn();
    assertThat(admitted).isEqualTo(crowd.subList(0, 2));
    turn();
    assertThat(admitted).isEqualTo(crowd.subList(0, 4));
  }

  @Test
  void theTimeoutBeginsAtTheAdmission() {
    Caller caller = new Caller().send(1).send(299);
    advance(60_000);
    assertThat(caller.received).isEqualTo(300);

    advance(4_900);
    assertThat(caller.timedOut).isFalse();
    advance(100);
    assertThat(caller.timedOut).isTrue();
  }

  @Test
  void aCompletedHandshakeHasNoTimeout() {
    Caller caller = new Caller().send(300);
    turn();
    caller.handshake.setSuccess(null);
    advance(60_000);

    assertThat(caller.timedOut).isFalse();
  }

  @Test
  void callersThatAreSilentOrStallHoldUpNoOther() {
    List<Caller> silent = IntStream.range(0, 1000).mapToObj(_ -> new Caller()).toList();
    List<Caller> stalled = crowd(100);
    stalled.forEach(_ -> turn());

    Caller next = new Caller().send(300);
    turn();

    assertThat(admitted).endsWith(next).hasSize(101);
    advance(5_000);
    assertThat(silent).allMatch(caller -> caller.timedOut);
  }

  @Test
  void aCallerThatHasLeftIsNotAdmitted() {
    List<Caller> crowd = crowd(2);
    crowd.getFirst().handshake.setFailure(new IllegalStateException("closed"));
    turn();

    assertThat(admitted).containsExactly(crowd.getLast());
  }

  @Test
  void callersThatMayBeAboutToGiveUpGetAQuarterOfTheAdmissions() {
    List<Caller> late = crowd(100);
    time.advance(3_000, MILLISECONDS);
    List<Caller> recent = crowd(30);
    IntStream.range(0, 20).forEach(_ -> turn());

    assertThat(admitted).hasSize(40).containsAll(recent).containsAll(late.subList(0, 10));
    late.forEach(_ -> turn());
    assertThat(admitted).hasSize(130);
  }

  @Test
  void aWaitingCallerCannotFillTheMemory() {
    Caller caller = new Caller().send(64 * 1024);
    advance(0);

    assertThat(caller.channel.isOpen()).isFalse();
    assertThat(admitted).isEmpty();
  }
}
