// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.FileRegion;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;

/**
 * Counts the bytes of a connection below TLS and HTTP. They belong to the peer and the channel of
 * the current request. The bytes of a TLS handshake count for the first request. Confined to the
 * connection's event loop.
 */
public final class SocketMeter extends ChannelDuplexHandler {

  private PeerRecorder recorder;
  private PeerChannel channel = PeerChannel.CONTROL;
  private boolean assigned;
  private boolean paused;
  private long sent;
  private long received;

  private SocketMeter(PeerRecorder recorder) {
    this.recorder = recorder;
  }

  /**
   * Starts counting, unless the connection is counted already.
   *
   * @param recorder gets the bytes if the connection closes without a request
   */
  public static SocketMeter of(Channel connection, PeerRecorder recorder) {
    SocketMeter meter = connection.pipeline().get(SocketMeter.class);
    if (meter == null) {
      meter = new SocketMeter(recorder);
      connection.pipeline().addFirst(meter);
    }
    return meter;
  }

  /** Sets the channel for the bytes of a connection that closes without a request. */
  public void initially(PeerChannel initial) {
    channel = initial;
  }

  /** Counts the connection's bytes for a peer and a channel, until the next call. */
  public static void assign(Channel connection, PeerRecorder recorder, PeerChannel channel) {
    SocketMeter meter = of(connection, recorder);
    meter.recorder = recorder;
    meter.channel = channel;
    meter.assigned = true;
    meter.paused = false;
  }

  /** Counts the rest of the current request for another peer. */
  public static void reassign(Channel connection, PeerRecorder recorder) {
    of(connection, recorder).recorder = recorder;
  }

  /**
   * Counts nothing until the next {@link #assign}. The handler stays, because it would otherwise
   * miss the read that brings the head of that request.
   */
  public static void pause(Channel connection) {
    SocketMeter meter = connection.pipeline().get(SocketMeter.class);
    if (meter != null) {
      meter.record();
      meter.paused = true;
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    received += size(message);
    // Recorded afterwards, because these bytes may be the head of a request for another channel.
    ctx.fireChannelRead(message);
    if (paused) {
      received = 0;
    }
    record();
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (paused) {
      ctx.write(message, promise);
      return;
    }
    long bytes = size(message);
    ChannelPromise written = promise.unvoid();
    written.addListener(
        result -> {
          sent += result.isSuccess() ? bytes : 0;
          record();
        });
    ctx.write(message, written);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    assigned = true;
    record();
    ctx.fireChannelInactive();
  }

  private static long size(Object message) {
    if (message instanceof ByteBuf bytes) {
      return bytes.readableBytes();
    }
    return message instanceof FileRegion file ? file.count() : 0;
  }

  private void record() {
    if (assigned && sent > 0) {
      recorder.transferred(channel, Direction.SEND, sent);
      sent = 0;
    }
    if (assigned && !paused && received > 0) {
      recorder.transferred(channel, Direction.RECEIVE, received);
      received = 0;
    }
  }
}
