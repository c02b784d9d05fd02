// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.http.config.RaftHttpConfig;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.netty.NettyPipeline;

/** Tests the timeouts of an inbound connection, using a channel with a manual clock. */
class AcceptedConnectionTest {

  private static final Duration LIMIT = Duration.ofSeconds(4);
  // The interval at which timeouts are checked.
  private static final Duration TICK = LIMIT.dividedBy(4);

  private static final String COMPLETE_REQUEST = "GET /raft/probing HTTP/1.1\r\nHost: x\r\n\r\n";
  private static final String POST =
      "POST /raft HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n";

  private final List<Throwable> errors = new ArrayList<>();
  private final EmbeddedChannel channel = connect();

  private EmbeddedChannel connect() {
    EmbeddedChannel embedded = new EmbeddedChannel();
    embedded.freezeTime();
    embedded.pipeline().addLast(NettyPipeline.HttpCodec, new HttpServerCodec());
    AcceptedConnection.accept(
        embedded,
        LIMIT,
        new ReceiveBudget(RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1)).build()));
    embedded
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext ctx, Object message) {
                ReferenceCountUtil.release(message);
              }

              @Override
              public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                errors.add(cause);
              }
            });
    return embedded;
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private void receive(String text) {
    channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
  }

  private void respond() {
    DefaultFullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    response.headers().set(HttpHeaderNames.CONTENT_LENGTH, 0);
    channel.writeOutbound(response);
  }

  private void advanceTime(Duration time) {
    for (Duration left = time; left.compareTo(Duration.ZERO) > 0; left = left.minus(TICK)) {
      channel.advanceTimeBy(TICK.toNanos(), TimeUnit.NANOSECONDS);
      channel.runPendingTasks();
    }
  }

  /** Asserts that the channel stays open for the given time and closes at the next tick. */
  private void lastsFor(Duration time) {
    advanceTime(time);
    assertThat(channel.isOpen()).isTrue();
    advanceTime(TICK);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aPipelinedBodyDoesNotKeepTheBufferThatItWasReadInto() {
    List<Object> queued = new ArrayList<>();
    channel.pipeline().removeLast();
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext ctx, Object message) {
                queued.add(message);
              }
            });
    receive(COMPLETE_REQUEST + POST);
    ByteBuf read = Unpooled.buffer(1 << 16).writeByte('x');

    channel.writeInbound(read);

    assertThat(read.refCnt()).isZero();
    HttpContent part = (HttpContent) queued.get(queued.size() - 1);
    assertThat(part.content().toString(StandardCharsets.US_ASCII)).isEqualTo("x");
    queued.forEach(ReferenceCountUtil::release);
  }

  @Test
  void connectionWithPendingResponseIsNotIdle() {
    receive(COMPLETE_REQUEST);
    advanceTime(LIMIT.multipliedBy(100));
    respond();
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void unreadResponseTimesOutAfterTwelveLinkTimeouts() {
    receive(COMPLETE_REQUEST);
    // Even a single unwritten byte counts.
    channel
        .unsafe()
        .outboundBuffer()
        .addMessage(Unpooled.copiedBuffer(new byte[1]), 1, channel.newPromise());
    lastsFor(LIMIT.multipliedBy(12));
  }

  @Test
  void aChunkedResponseLastsAsLongAsTheClientReadsIt() {
    // Like a slow client, this handler always leaves the latest part unread.
    List<ChannelPromise> unread = new ArrayList<>();
    channel
        .pipeline()
        .addFirst(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void write(ChannelHandlerContext ctx, Object part, ChannelPromise promise) {
                unread.add(promise);
                ctx.write(part);
              }

              @Override
              public void flush(ChannelHandlerContext ctx) {}
            });
    receive(COMPLETE_REQUEST);
    advanceTime(LIMIT.multipliedBy(100));
    DefaultHttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, "chunked");
    channel.pipeline().write(head);

    for (int i = 0; i < 10; i++) {
      advanceTime(LIMIT.multipliedBy(11));
      assertThat(channel.isOpen()).isTrue();
      unread.forEach(ChannelPromise::trySuccess);
      channel.pipeline().write(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[1])));
    }

    lastsFor(LIMIT.multipliedBy(12));
  }

  // Reactor Netty before 1.2.18 starts a pipelined request while that chunk is unwritten.
  @Test
  void anExemptionDoesNotLastUntilTheClientHasReadTheLastChunk() {
    receive(COMPLETE_REQUEST);
    AcceptedConnection.of(channel).exempt();
    DefaultHttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, "chunked");
    channel.writeOutbound(head);

    channel.pipeline().write(LastHttpContent.EMPTY_LAST_CONTENT);

    lastsFor(LIMIT.multipliedBy(12));
  }

  @Test
  void stalledBodySignalsErrorToSubscriber() {
    receive(POST);
    for (int i = 0; i < 10; i++) {
      advanceTime(LIMIT.multipliedBy(2));
      receive("x");
    }
    assertThat(errors).as("errors while the body makes progress").isEmpty();
    advanceTime(LIMIT.multipliedBy(2).plus(TICK));
    assertThat(errors)
        .singleElement()
        .isInstanceOf(TimeoutException.class)
        .asString()
        .contains("request body stalled for 9000 ms");
    receive("x".repeat(990));
    assertThat(errors).hasSize(1);
  }

  @Test
  void bodyDoesNotTimeOutUnderBackpressure() {
    receive(POST);
    channel.config().setAutoRead(false);
    advanceTime(LIMIT.multipliedBy(100));
    channel.config().setAutoRead(true);
    advanceTime(LIMIT.multipliedBy(2));
    assertThat(errors).isEmpty();
    advanceTime(TICK);
    assertThat(errors).hasSize(1);
  }
}
