// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.http.internal.server.ReceiveBudget;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.netty.http.server.HttpServerResponse;

/**
 * What all streams of a transport share: event loops, the link thread, the handshake and the
 * receive budget. The loops are dedicated to streams, so that an expensive request cannot delay a
 * heartbeat. A connection moves to one of them when it becomes a stream.
 */
public final class StreamLoops {

  private final ReceiveBudget budget;
  private final Supplier<EventLoop> next;
  private final Scheduler scheduler;
  private final StreamHandshake handshake = new StreamHandshake();

  /**
   * Creates an instance that obtains each loop from a supplier.
   *
   * @param next supplies the loop for the next connection
   * @param scheduler has one thread, for reconnect timers and link state
   */
  public StreamLoops(Supplier<EventLoop> next, Scheduler scheduler, ReceiveBudget budget) {
    this.budget = budget;
    this.next = next;
    this.scheduler = scheduler;
  }

  /** Returns the transport's link thread, which rejects tasks once the transport has stopped. */
  public Scheduler scheduler() {
    return scheduler;
  }

  /** Returns the handshake of the transport's streams. */
  public StreamHandshake handshake() {
    return handshake;
  }

  /**
   * Sends the response head of a stream, and moves its connection to one of the stream loops.
   *
   * @param then takes over the connection, which may have closed in the meantime
   * @return a mono that never completes, because the stream lasts as long as its connection
   */
  public Mono<Void> accept(HttpServerResponse response, Consumer<Channel> then) {
    Mono<Void> body =
        Mono.create(
            sink ->
                response.withConnection(
                    connection -> {
                      Channel channel = connection.channel();
                      // The server releases a queued body both on this loop and on the one that
                      // closes the connection. After the move, two threads might release it twice.
                      connection.inbound().receive().onErrorComplete().subscribe().dispose();
                      channel.config().setAutoRead(false);
                      // The move is deferred, because the server is still processing the request.
                      channel.eventLoop().execute(() -> move(channel, () -> then.accept(channel)));
                    }));
    // The body bypasses the server's compressor, which would still declare gzip to a Go peer.
    return response.compression(false).status(HttpResponseStatus.OK).then().then(body);
  }

  /**
   * Re-registers a channel with one of the stream loops, then runs a callback. Must be called on
   * the channel's current event loop.
   *
   * @param channel a channel with auto-read disabled
   * @param then runs even if the channel has closed in the meantime
   */
  void move(Channel channel, Runnable then) {
    // A channel that closes while it is deregistered would not pass on what its handlers hold.
    afterReads(channel, () -> deregister(channel, then));
  }

  private void deregister(Channel channel, Runnable then) {
    // A closed channel stays where it is: a stopping transport may have shut the stream loops down.
    EventLoop loop = channel.isOpen() ? next.get() : channel.eventLoop();
    if (loop == channel.eventLoop()) {
      then.run();
      return;
    }
    channel
        .deregister()
        .addListener(any -> afterReads(channel, () -> register(channel, loop, then)));
  }

  private static void register(Channel channel, EventLoop loop, Runnable then) {
    if (!channel.isOpen()) {
      // Netty omits these events for a deregistered channel, whose handlers would leak their
      // buffers.
      channel.pipeline().fireChannelInactive().fireChannelUnregistered();
      then.run();
      return;
    }
    loop.register(channel)
        .addListener(
            registered -> {
              if (registered.isSuccess()) {
                then.run();
              } else if (channel.isOpen() && loop != channel.eventLoop()) {
                // An application's server may use NIO, whose channels an epoll loop refuses.
                register(channel, channel.eventLoop(), then);
              } else {
                channel.close();
                then.run();
              }
            });
  }

  /**
   * Runs a task once no read of a channel is queued. After the peer has closed its side, the epoll
   * transport reads the rest in a chain of tasks, also without auto-read. If the channel moved
   * meanwhile, two threads would read from its socket.
   */
  private static void afterReads(Channel channel, Runnable task) {
    AtomicBoolean read = new AtomicBoolean();
    ChannelHandler observer =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelReadComplete(ChannelHandlerContext context) {
            read.set(true);
            context.fireChannelReadComplete();
          }
        };
    channel.pipeline().addFirst(observer);
    channel
        .eventLoop()
        .execute(
            () -> {
              if (!channel.isOpen()) {
                task.run();
                return;
              }
              channel.pipeline().remove(observer);
              if (read.get()) {
                afterReads(channel, task);
              } else {
                task.run();
              }
            });
  }

  /**
   * Runs a task after the loop has processed pending I/O. With a plain {@code execute}, the task
   * and the tasks that it submits could delay I/O for up to a second.
   *
   * @throws RejectedExecutionException if the loop has shut down
   */
  public static void runAfterIo(EventLoop loop, Runnable task) {
    loop.schedule(task, 0, TimeUnit.NANOSECONDS);
  }

  /** Returns the budget to which incoming streams charge their incomplete frames. */
  ReceiveBudget budget() {
    return budget;
  }
}
