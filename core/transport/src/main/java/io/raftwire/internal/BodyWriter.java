// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/**
 * Writes the body of one received snapshot with back-pressure, and releases every buffer. Signals
 * only queue buffers and steps. The steps call the abstract methods one at a time on a scheduler,
 * so those may block.
 */
public abstract class BodyWriter extends BaseSubscriber<ByteBuf> {
  // With buffers of up to 64 KiB, a transfer queues at most 2 MiB.
  private static final int PREFETCH = 32;
  // TLS delivers at most 16 KiB at a time, and a system call for each would cost more than a copy.
  private static final int MAX_WRITE_BYTES = 256 << 10;

  private final MonoSink<Long> result;
  private final SerialTasks tasks;
  private final Queue<ByteBuf> buffers = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean writeScheduled = new AtomicBoolean();
  private volatile boolean aborted;
  private volatile @Nullable Throwable bodyFailure;

  // Accessed by steps only.
  private long bytes;

  /** Creates a writer that passes the body's length to a sink once the body is durable. */
  protected BodyWriter(Scheduler scheduler, MonoSink<Long> result) {
    this.result = result;
    this.tasks =
        new SerialTasks(
            scheduler, cause -> fail(bodyFailure != null ? bodyFailure : explain(cause)));
  }

  /** Creates the temporary files. */
  protected abstract void open() throws IOException;

  /** Appends all remaining bytes of a buffer. */
  protected abstract void write(ByteBuffer part) throws IOException;

  /** Makes the body durable under its final name. */
  protected abstract void finish() throws IOException;

  /** Deletes the temporary files, if there are any. May be called repeatedly, at any stage. */
  protected abstract void discard() throws IOException;

  /** Returns whether the transfer was cancelled or has failed, so that a long step can give up. */
  protected final boolean isAborted() {
    return aborted || bodyFailure != null;
  }

  /** Returns the error to signal for a failed step. */
  protected Throwable explain(Throwable cause) {
    return cause;
  }

  /** Subscribes to the body as soon as the files are open. Does not block. */
  public final void start(Flux<ByteBuf> body) {
    tasks.add(
        () -> {
          open();
          body.doOnDiscard(ByteBuf.class, ByteBuf::release).subscribe(this);
        });
    result.onCancel(
        () -> {
          abort();
          tasks.add(this::discard);
        });
  }

  @Override
  public final Context currentContext() {
    return Context.of(result.contextView());
  }

  @Override
  protected final void hookOnSubscribe(Subscription subscription) {
    request(PREFETCH);
  }

  @Override
  protected final void hookOnNext(ByteBuf buffer) {
    buffers.add(buffer);
    if (aborted) {
      releaseBuffers();
    } else if (!writeScheduled.getAndSet(true)) {
      tasks.add(this::writeQueued);
    }
  }

  @Override
  protected final void hookOnComplete() {
    tasks.add(this::succeed);
  }

  @Override
  protected final void hookOnError(Throwable cause) {
    bodyFailure = cause;
    tasks.add(() -> fail(cause));
  }

  // A step for each buffer would spend more time on waking threads than on writing.
  private void writeQueued() throws IOException {
    writeScheduled.set(false);
    int count = buffers.size();
    if (count == 0) {
      return;
    }
    ByteBuf gathered = ByteBufAllocator.DEFAULT.directBuffer(MAX_WRITE_BYTES);
    try {
      for (int i = 0; i < count; i++) {
        gatherNext(gathered);
      }
      request(count);
      flush(gathered);
    } finally {
      gathered.release();
    }
  }

  private void gatherNext(ByteBuf gathered) throws IOException {
    ByteBuf buffer = buffers.poll();
    if (buffer == null) {
      return;
    }
    try {
      // A cancellation may have released an earlier buffer. The gap would spoil a resumed file.
      while (buffer.isReadable() && !aborted) {
        gathered.writeBytes(buffer, Math.min(buffer.readableBytes(), gathered.writableBytes()));
        if (!gathered.isWritable()) {
          flush(gathered);
        }
      }
    } finally {
      buffer.release();
    }
  }

  private void flush(ByteBuf gathered) throws IOException {
    if (gathered.isReadable()) {
      bytes += gathered.readableBytes();
      write(gathered.nioBuffer());
      gathered.clear();
    }
  }

  private void succeed() throws IOException {
    if (!aborted) {
      finish();
      result.success(bytes);
    }
  }

  private void fail(Throwable cause) {
    boolean cancelled = aborted;
    abort();
    DurableFiles.closeAfter(cause, this::discard);
    if (!cancelled) {
      result.error(cause);
    }
  }

  private void abort() {
    aborted = true;
    cancel();
    releaseBuffers();
  }

  private void releaseBuffers() {
    for (ByteBuf buffer = buffers.poll(); buffer != null; buffer = buffers.poll()) {
      buffer.release();
    }
  }
}
