// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Owns channels from their registration until they are closed. Thread-safe.
 *
 * <p>Nothing else closes a channel reliably. Reactor Netty's HTTP client does not cancel a
 * connection attempt when its request is cancelled, and an event loop that shuts down without a
 * quiet period can terminate with channels still open. Netty's {@code ChannelGroup} is not used
 * because its close waits for handlers that linger.
 */
public final class ChannelOwner {

  private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /** Creates an owner without channels. */
  public ChannelOwner() {}

  /**
   * Takes ownership of a channel, and closes it at once if this owner is already closed.
   *
   * @param channel a registered channel; the call is made on its event loop
   */
  public void add(Channel channel) {
    channels.add(channel);
    channel.closeFuture().addListener(done -> channels.remove(channel));
    if (closed) {
      closeNow(channel);
    }
  }

  public boolean isClosed() {
    return closed;
  }

  /** Closes all channels, and those added later. Completes when the current ones are closed. */
  public Mono<Void> close() {
    return Mono.defer(
        () -> {
          closed = true;
          return Flux.fromStream(channels.stream())
              .flatMap(
                  channel -> Mono.<Void>create(sink -> closeOnEventLoop(channel, sink)),
                  Integer.MAX_VALUE)
              .then();
        });
  }

  // Checks the thread again in the task, because a stream moves to another event loop.
  private static void closeOnEventLoop(Channel channel, MonoSink<Void> sink) {
    EventLoop loop = channel.eventLoop();
    if (loop.inEventLoop()) {
      closeNow(channel);
      sink.success();
      return;
    }
    try {
      loop.execute(() -> closeOnEventLoop(channel, sink));
    } catch (RejectedExecutionException e) {
      sink.success(); // The application has shut its event loops down first.
    }
  }

  /** Lets TLS send its close_notify, then closes below any handler that delays the close. */
  private static void closeNow(Channel channel) {
    channel.close();
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (first != null) {
      first.close();
    }
  }
}
