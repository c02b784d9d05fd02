// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import reactor.netty.NettyPipeline;

/**
 * Reports the progress of one call to its account, in any protocol: the end of the request, and the
 * responses that the client has not yet read.
 */
public final class CallProgress extends ChannelDuplexHandler {

  /** The timeout for writing a large response. */
  private static final long WRITE_TIMEOUT_MINUTES = 5;

  private final Channel call;
  private final ClientMemory.Account account;

  // Written only on the event loop.
  private volatile boolean responding;
  private volatile boolean writing;

  private CallProgress(Channel call, ClientMemory.Account account) {
    this.call = call;
    this.account = account;
  }

  /** Adds a handler to a call's HTTP/2 stream channel or HTTP/1.1 connection. */
  public static CallProgress install(Channel call, ClientMemory.Account account) {
    CallProgress progress = new CallProgress(call, account);
    call.pipeline().addBefore(NettyPipeline.ReactiveBridge, null, progress);
    return progress;
  }

  /** Ends an HTTP/1.1 call, whose connection may outlive it. Callable from any thread. */
  public void release() {
    call.eventLoop()
        .execute(
            () -> {
              if (call.pipeline().context(this) != null) {
                call.pipeline().remove(this);
              }
              account.release();
            });
  }

  /** Returns whether a response has begun and nothing waits to be written, as in an idle watch. */
  public boolean isBetweenResponses() {
    return responding && !writing;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof LastHttpContent) {
      account.requestComplete();
    }
    // Http2Streams does this for HTTP/2, before the stream channel's own queue.
    if (message instanceof ByteBufHolder part
        && part.content().isReadable()
        && !(call instanceof Http2StreamChannel)) {
      ByteBuf chunk = QueuedChunk.of(part.content(), account);
      if (chunk != null) {
        context.fireChannelRead(part.replace(chunk));
      }
    } else {
      context.fireChannelRead(message);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    int bytes =
        message instanceof ByteBufHolder holder
            ? holder.content().readableBytes()
            : message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
    account.responding();
    context.write(
        message, bytes < ClientMemory.MIN_DATA_BYTES ? promise : track(context, bytes, promise));
    responding = true;
  }

  private ChannelPromise track(ChannelHandlerContext context, int bytes, ChannelPromise promise) {
    writing = true;
    account.addBuffered(bytes);
    ChannelPromise tracked = promise.unvoid();
    tracked.addListener(
        written -> {
          writing = false;
          account.addBuffered(-bytes);
        });
    if (bytes >= ClientMemory.SMALL_BYTES) {
      Future<?> timeout =
          context
              .executor()
              .schedule(() -> context.close(), WRITE_TIMEOUT_MINUTES, TimeUnit.MINUTES);
      tracked.addListener(written -> timeout.cancel(false));
    }
    return tracked;
  }
}
