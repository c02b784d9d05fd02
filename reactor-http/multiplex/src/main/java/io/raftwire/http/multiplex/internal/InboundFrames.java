// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.queue.StallReporter;
import io.raftwire.internal.Turns;
import io.raftwire.internal.flow.InboundQueue;
import io.raftwire.multiplex.MultiplexTransport.Frame;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Flux;

/**
 * Merges the frames of all streams into one flux, in which the streams take turns. A stream is not
 * read while its {@link Backlog} is full. Thread-safe.
 */
final class InboundFrames {

  // A stream is not read while its waiting frames occupy this much heap.
  private static final long BACKLOG_BYTES = 512 << 10;

  // The limit for all unknown hosts together, besides one message. Any client can invent hosts.
  private static final long UNKNOWN_HOSTS_BYTES = 16 << 20;

  private final InboundQueue<Waiting> queue;
  private final AtomicLong unknownBytes = new AtomicLong();
  private final long maxUnknownBytes;

  InboundFrames(RaftHttpConfig config) {
    this.queue = new InboundQueue<>(Turns.TIMED, new StallReporter(config), () -> {});
    this.maxUnknownBytes = UNKNOWN_HOSTS_BYTES + config.maxMessageBytes();
  }

  Flux<Frame> frames() {
    return queue.flux(this::take, waiting -> {});
  }

  private Frame take(Waiting waiting) {
    if (!waiting.known()) {
      unknownBytes.addAndGet(-waiting.bytes());
    }
    return waiting.frame();
  }

  /** Emits frames on the calling thread while there is demand, for one turn. */
  void drain() {
    queue.drain();
  }

  /** Completes the flux, and returns the number of messages that it will never emit. */
  long complete() {
    return queue.complete().stream().mapToLong(waiting -> waiting.frame().messages().size()).sum();
  }

  private record Waiting(Frame frame, int bytes, boolean known) implements InboundQueue.Item {}

  /** The frames of one channel of a link that have not been emitted. It outlives the streams. */
  final class Backlog {

    private final InboundQueue<Waiting>.Backlog frames = queue.new Backlog(BACKLOG_BYTES);

    boolean isFull() {
      return frames.isFull();
    }

    /** Sets what continues the stream. It runs on any thread. */
    void onCapacity(Runnable resume) {
      frames.onCapacity(resume);
    }

    /**
     * Queues a frame for the next {@link InboundFrames#drain}.
     *
     * @param heapBytes what the parsed frame occupies
     * @param known whether the sender has been added as a peer
     * @throws IllegalStateException if the sender is unknown, and too much waits from such hosts
     */
    void add(Frame frame, long heapBytes, boolean known) {
      if (!known && unknownBytes.get() > maxUnknownBytes) {
        throw new IllegalStateException("no memory for further messages from unknown hosts");
      }
      int charge = (int) Math.min(heapBytes, Integer.MAX_VALUE);
      if (!known) {
        unknownBytes.addAndGet(charge);
      }
      frames.add(new Waiting(frame, charge, known));
    }
  }
}
