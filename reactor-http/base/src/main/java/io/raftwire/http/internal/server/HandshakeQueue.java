// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Admits the TLS handshakes of one event loop one after the other. Confined to that loop.
 *
 * <p>A turn of the loop begins handshakes for a bounded time. So the handshakes in progress and the
 * open connections are served before further callers, however many wait. The bound is not a number
 * of handshakes, because callers that are distant or silent would then hold up the others.
 */
final class HandshakeQueue {

  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  // A ClientHello has a few KiB, and a client sends nothing else before the response.
  private static final int MAX_HELD_BYTES = 32 * 1024;

  // A caller that has waited long may be about to give up, which would waste its handshake. Such
  // callers get one admission in this many, unless no other caller waits.
  private static final int ADMISSIONS_PER_LATE_ONE = 4;

  private final EventLoop loop;
  private final long timeoutNanos;
  private final SequencedSet<Ticket> recent = new LinkedHashSet<>();
  private final SequencedSet<Ticket> late = new LinkedHashSet<>();
  private long admissions;
  private boolean scheduled;

  /**
   * Creates an empty queue.
   *
   * @param timeout for a caller's first byte, and for its handshake from the admission on
   */
  HandshakeQueue(EventLoop loop, Duration timeout) {
    this.loop = loop;
    this.timeoutNanos = timeout.toNanos();
  }

  /**
   * Takes a new connection, whose TLS handler must have no timeout of its own.
   *
   * @param handshake completes when the handshake has succeeded or failed
   * @param onTimeout closes the connection
   */
  void add(Channel channel, Future<?> handshake, Runnable onAdmission, Runnable onTimeout) {
    Ticket ticket = new Ticket(channel, onAdmission, onTimeout);
    channel.pipeline().addFirst(ticket);
    handshake.addListener(_ -> ticket.leave());
  }

  private void schedule() {
    if (!scheduled && !(recent.isEmpty() && late.isEmpty())) {
      scheduled = true;
      // With execute, the next turn would begin before the loop has read its sockets.
      Future<?> _ = loop.schedule(this::turn, 0, TimeUnit.NANOSECONDS);
    }
  }

  private void turn() {
    long start = now();
    while (!recent.isEmpty() && recent.getFirst().isLate()) {
      late.add(recent.removeFirst());
    }
    while (!(recent.isEmpty() && late.isEmpty()) && now() - start < TURN_NANOS) {
      boolean lateIsDue = ++admissions % ADMISSIONS_PER_LATE_ONE == 0 && !late.isEmpty();
      (lateIsDue || recent.isEmpty() ? late : recent).removeFirst().admit();
    }
    scheduled = false;
    schedule();
  }

  private long now() {
    return loop.ticker().nanoTime();
  }

  /**
   * Holds a caller's first bytes below its TLS handler. The connection is still read, so a caller
   * that gives up leaves the queue.
   */
  private final class Ticket extends ByteToMessageDecoder {
    private final Channel channel;
    private final Runnable onAdmission;
    private final Runnable onTimeout;
    private Future<?> timer;
    private @Nullable Long queuedNanos;

    Ticket(Channel channel, Runnable onAdmission, Runnable onTimeout) {
      this.channel = channel;
      this.onAdmission = onAdmission;
      this.onTimeout = onTimeout;
      this.timer = startTimer();
    }

    private Future<?> startTimer() {
      return loop.schedule(onTimeout, timeoutNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf held, List<Object> out) {
      if (held.readableBytes() > MAX_HELD_BYTES) {
        held.skipBytes(held.readableBytes());
        LingeringClose.closeAtOnce(channel);
      } else if (queuedNanos == null) {
        timer.cancel(false);
        queuedNanos = now();
        recent.add(this);
        schedule();
      }
    }

    boolean isLate() {
      return queuedNanos != null && now() - queuedNanos > timeoutNanos / 2;
    }

    void admit() {
      timer = startTimer();
      onAdmission.run();
      // The decoder passes on what it holds.
      channel.pipeline().remove(this);
    }

    void leave() {
      timer.cancel(false);
      recent.remove(this);
      late.remove(this);
    }
  }
}
