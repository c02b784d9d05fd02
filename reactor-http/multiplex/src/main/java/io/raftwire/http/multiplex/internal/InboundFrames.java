// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.queue.InboundQueue;
import io.raftwire.multiplex.MultiplexTransport.Frame;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Flux;

/**
 * Merges the frames of all streams into one flux. A stream is not read while its {@link Backlog} is
 * full, so a frame waits for no more than one backlog of each other stream. Thread-safe.
 */
final class InboundFrames {

  // A stream is not read while its waiting frames occupy this much heap.
  private static final long BACKLOG_BYTES = 512 << 10;

  // The limit for all unknown hosts together, besides one message. Any client can invent hosts.
  private static final long UNKNOWN_HOSTS_BYTES = 16 << 20;

  // The backlogs bound the queue.
  private final InboundQueue<Waiting> queue;
  private final AtomicLong unknownBytes = new AtomicLong();
  private final long maxUnknownBytes;

  InboundFrames(RaftHttpConfig config) {
    this.queue = new InboundQueue<>(Integer.MAX_VALUE, Long.MAX_VALUE, config.recorder());
    this.maxUnknownBytes = UNKNOWN_HOSTS_BYTES + config.maxMessageBytes();
  }

  Flux<Frame> frames() {
    return queue.flux((subscriber, waiting) -> subscriber.onNext(waiting.frame()));
  }

  /** Emits frames while there is demand, and continues a long run on the executor. */
  void drain(Executor afterIo) {
    queue.drain(afterIo);
  }

  void complete() {
    queue.complete();
  }

  private record Waiting(Frame frame, int bytes, boolean known, Backlog backlog)
      implements InboundQueue.Item {
    @Override
    public void emitted() {
      backlog.count(-bytes, known);
      backlog.resume.run();
    }
  }

  /** The frames of one channel of a link that have not been emitted. It outlives the streams. */
  final class Backlog {

    private final AtomicLong bytes = new AtomicLong();
    private volatile Runnable resume = () -> {};

    boolean isFull() {
      return bytes.get() >= BACKLOG_BYTES;
    }

    /**
     * Queues a frame for the next {@link InboundFrames#drain}.
     *
     * @param heapBytes what the parsed frame occupies
     * @param known whether the sender has been added as a peer
     * @param resume continues the stream; called whenever a frame has been emitted
     * @throws IllegalStateException if the sender is unknown, and too much waits from such hosts
     */
    void add(Frame frame, long heapBytes, boolean known, Runnable resume) {
      if (!known && unknownBytes.get() > maxUnknownBytes) {
        throw new IllegalStateException("no memory for further messages from unknown hosts");
      }
      int charge = (int) Math.min(heapBytes, Integer.MAX_VALUE);
      this.resume = resume;
      count(charge, known);
      queue.offer(new Waiting(frame, charge, known, this));
    }

    private void count(int charge, boolean known) {
      bytes.addAndGet(charge);
      if (!known) {
        unknownBytes.addAndGet(charge);
      }
    }
  }
}
