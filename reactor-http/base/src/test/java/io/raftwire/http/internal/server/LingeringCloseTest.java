// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import reactor.netty.NettyPipeline;

class LingeringCloseTest {

  private final EmbeddedChannel channel = new EmbeddedChannel();

  /** A write to a closed socket causes a reset, which discards the response at the client. */
  @Test
  void aRefusedClientMayPauseAndContinueItsBodyForTenSeconds() {
    channel.freezeTime();
    channel.pipeline().addLast(NettyPipeline.HttpCodec, new ChannelDuplexHandler());
    LingeringClose.install(channel);
    // EmbeddedChannel.close() would cancel all scheduled tasks.
    ChannelFuture closed = channel.pipeline().close();

    advanceSeconds(9);
    assertThat(channel.isOpen()).isTrue();
    ByteBuf body = Unpooled.buffer().writeZero(1000);
    assertThat(channel.writeInbound(body)).as("passed on").isFalse();
    assertThat(body.refCnt()).isZero();

    advanceSeconds(1);
    assertThat(channel.isOpen()).isFalse();
    assertThat(closed.isSuccess()).isTrue();
  }

  private void advanceSeconds(long seconds) {
    channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
    channel.runPendingTasks();
  }
}
