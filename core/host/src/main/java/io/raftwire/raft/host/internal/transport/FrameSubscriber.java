// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.transport;

import io.raftwire.MemberId;
import io.raftwire.internal.ParsedSize;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.MultiplexTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongToIntFunction;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/**
 * Subscribes a host to its inbound frames, and passes each to the Raft workers of its groups, as
 * one task per worker. It requests no further frame while those that wait for a worker exceed a
 * number of bytes, so TCP slows the senders down and nothing is dropped.
 */
final class FrameSubscriber extends BaseSubscriber<MultiplexTransport.Frame> {

  // The heap of a parsed message besides its ParsedSize.
  private static final int OVERHEAD_BYTES = 128;

  private final List<? extends Executor> workers;
  private final LongToIntFunction workerOf;
  private final long maxBytes;
  private final BiConsumer<MemberId, GroupMessage> deliver;
  private final Consumer<Throwable> onFailure;

  // Guarded by this.
  private long waitingBytes;
  private boolean paused;

  /** Creates a subscriber that calls {@code deliver} on the worker of each message's group. */
  FrameSubscriber(
      List<? extends Executor> workers,
      LongToIntFunction workerOf,
      long maxBytes,
      BiConsumer<MemberId, GroupMessage> deliver,
      Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
    this.workerOf = workerOf;
    this.workers = workers;
    this.maxBytes = maxBytes;
    this.deliver = deliver;
  }

  @Override
  protected void hookOnSubscribe(Subscription subscription) {
    request(1);
  }

  @Override
  protected void hookOnNext(MultiplexTransport.Frame frame) {
    Part[] parts = new Part[workers.size()];
    for (GroupMessage each : frame.messages()) {
      int worker = workerOf.applyAsInt(each.group());
      if (parts[worker] == null) {
        parts[worker] = new Part(frame.host());
      }
      parts[worker].messages.add(each);
      parts[worker].bytes += ParsedSize.of(each.message()) + OVERHEAD_BYTES;
    }
    for (int worker = 0; worker < parts.length; worker++) {
      if (parts[worker] != null) {
        add(parts[worker].bytes);
        workers.get(worker).execute(parts[worker]);
      }
    }
    if (!pauseIfFull()) {
      request(1);
    }
  }

  /**
   * The messages of a frame for one worker. If it referred to the frame, a stalled worker would
   * retain the messages of the other workers, which no longer count towards the limit.
   */
  private final class Part implements Runnable {
    final MemberId host;
    final List<GroupMessage> messages = new ArrayList<>();
    long bytes;

    Part(MemberId host) {
      this.host = host;
    }

    @Override
    public void run() {
      for (GroupMessage each : messages) {
        deliver.accept(host, each);
      }
      if (remove(bytes)) {
        request(1);
      }
    }
  }

  private synchronized void add(long bytes) {
    waitingBytes += bytes;
  }

  private synchronized boolean pauseIfFull() {
    paused = waitingBytes > maxBytes;
    return paused;
  }

  /** Returns whether this ends a pause. */
  private synchronized boolean remove(long bytes) {
    waitingBytes -= bytes;
    boolean resumes = paused && waitingBytes <= maxBytes;
    paused &= !resumes;
    return resumes;
  }

  @Override
  protected void hookOnError(Throwable cause) {
    onFailure.accept(cause);
  }
}
