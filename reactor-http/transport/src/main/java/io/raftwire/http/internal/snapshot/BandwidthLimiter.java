// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.raftwire.http.config.RaftHttpConfig;
import java.util.OptionalLong;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Limits the combined rate of a transport's outgoing snapshots. Thread-safe.
 *
 * <p>Each slice reserves its transmission time on a shared schedule, and its transfer requests the
 * next slice when that time has elapsed, so concurrent transfers alternate. Only demand is delayed:
 * the limiter never holds a buffer.
 */
public final class BandwidthLimiter {

  // Reactor Netty prefetches 128 items of a body, so their size bounds the memory of a transfer.
  static final int MAX_SLICE_BYTES = 64 * 1024;

  // This many concurrent transfers each make progress within one link timeout. With the minimum
  // rate in RaftHttpConfig a slice has 128 bytes; AcceptedConnection rejects much smaller chunks.
  private static final int SLICES_PER_LINK_TIMEOUT = 40;

  // Unused time that is credited, so that late timers do not reduce the rate.
  private static final long MAX_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final OptionalLong bytesPerSecond;
  private final int sliceBytes;
  private final AtomicLong reservedUntilNanos = new AtomicLong(System.nanoTime());

  /** Creates the limiter of a transport, which delays nothing unless a limit is configured. */
  public BandwidthLimiter(RaftHttpConfig config) {
    this.bytesPerSecond = config.snapshotBytesPerSecond();
    double bytesPerLinkTimeout =
        config.linkTimeout().toNanos() / 1e9 * bytesPerSecond.orElse(Long.MAX_VALUE);
    this.sliceBytes =
        (int) Math.min(MAX_SLICE_BYTES, bytesPerLinkTimeout / SLICES_PER_LINK_TIMEOUT);
  }

  /** Returns the maximum size of a slice, small enough not to trigger a progress timeout. */
  int sliceBytes() {
    return sliceBytes;
  }

  /**
   * Limits the rate of a body's slices. Even without a limit, each request is a new task of the
   * writing event loop, so that the loop handles its I/O in between. Otherwise the writer would
   * starve the loop while the connection stays writable, and an early error response would be read
   * too late.
   */
  Flux<ByteBuf> limit(Flux<ByteBuf> slices, EventLoop loop) {
    return slices.transform(
        Operators.<ByteBuf, ByteBuf>lift((source, actual) -> new PacingSubscriber(actual, loop)));
  }

  /** Returns the {@link System#nanoTime} at which the reservation ends. */
  private long reserve(int bytes) {
    long nanos = TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond.orElse(Long.MAX_VALUE);
    long earliest = System.nanoTime() - MAX_CREDIT_NANOS;
    return reservedUntilNanos.updateAndGet(
        until -> (until - earliest > 0 ? until : earliest) + nanos);
  }

  private final class PacingSubscriber implements CoreSubscriber<ByteBuf>, Subscription {

    private final CoreSubscriber<? super ByteBuf> actual;
    private final EventLoop loop;
    private final AtomicLong demand = new AtomicLong();
    private Subscription upstream = Operators.emptySubscription();

    // A new transfer waits for earlier reservations, or a series of short ones would be unlimited.
    private volatile long nextRequestNanos = reserve(0);

    PacingSubscriber(CoreSubscriber<? super ByteBuf> actual, EventLoop loop) {
      this.actual = actual;
      this.loop = loop;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
      upstream = subscription;
      actual.onSubscribe(this);
    }

    @Override
    public void request(long count) {
      if (bytesPerSecond.isEmpty()) {
        scheduleRequest(count);
      } else if (demand.getAndAccumulate(count, Operators::addCap) == 0) {
        scheduleRequest(1);
      }
    }

    @Override
    public void onNext(ByteBuf slice) {
      nextRequestNanos = reserve(slice.readableBytes());
      actual.onNext(slice);
      if (bytesPerSecond.isPresent() && demand.decrementAndGet() > 0) {
        scheduleRequest(1);
      }
    }

    private void scheduleRequest(long count) {
      try {
        long delay = nextRequestNanos - System.nanoTime();
        loop.schedule(() -> upstream.request(count), delay, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        upstream.cancel(); // The transport has stopped, which fails the transfer.
      }
    }

    @Override
    public void cancel() {
      upstream.cancel();
    }

    @Override
    public void onError(Throwable cause) {
      actual.onError(cause);
    }

    @Override
    public void onComplete() {
      actual.onComplete();
    }

    @Override
    public Context currentContext() {
      return actual.currentContext();
    }
  }
}
