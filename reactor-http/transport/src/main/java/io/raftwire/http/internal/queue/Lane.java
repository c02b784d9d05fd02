// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import io.raftwire.DropReason;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.Flux;

/**
 * The outgoing messages for one channel of a peer: a FIFO queue, bounded in messages and in bytes,
 * that the channel consumes as a flux. A stream subscribes to {@link #batches}, the pipeline to
 * {@link #flux}.
 *
 * <p>Urgent messages may exceed the bounds by a fixed reserve, and a MsgHeartbeat replaces an older
 * one that is still queued. All methods may be called from any thread.
 */
public final class Lane extends AbstractLane<Message> {

  // The reserve for votes, heartbeats and their responses.
  private static final int URGENT_MESSAGES = 256;
  private static final long URGENT_BYTES = 1L << 20;

  private final PeerChannel channel;
  private final int maxMessages;
  private final long maxBytes;
  private final PeerRecorder recorder;
  private final Runnable onCapacity;

  // Guarded by this.
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();
  private long bytes;
  private @Nullable Queued heartbeat;
  private boolean closed;

  /** A queued message. Mutable, because a newer heartbeat takes over the slot. */
  private static final class Queued {
    private final long sinceNanos = System.nanoTime();
    private Message message;
    private int size;

    Queued(Message message, int size) {
      this.message = message;
      this.size = size;
    }
  }

  /**
   * Creates an empty lane.
   *
   * @param maxBytes the bound in protobuf bytes; an empty lane accepts a message of any size
   * @param onCapacity called after messages have been removed, on the thread that removed them
   */
  public Lane(
      PeerChannel channel,
      int maxMessages,
      long maxBytes,
      PeerRecorder recorder,
      Runnable onCapacity) {
    this.channel = channel;
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
    this.recorder = recorder;
    this.onCapacity = onCapacity;
  }

  /** Returns the channel that consumes this lane. */
  public PeerChannel channel() {
    return channel;
  }

  @Override
  public synchronized long messages() {
    return queue.size();
  }

  @Override
  public synchronized long bytes() {
    return bytes;
  }

  // ---- producers --------------------------------------------------------------------------------

  /** Queues a message. Returns false if the lane is full or closed. */
  public boolean offer(Message message, MessageClass messageClass) {
    int size = message.getSerializedSize();
    // It reads the clock, for which the channel should not have to wait at the lock.
    Queued queued = new Queued(message, size);
    Subscription idle;
    synchronized (this) {
      if (message.getType() == MessageType.MsgHeartbeat && supersede(message, size)) {
        return true;
      }
      if (closed || !hasCapacity(size, messageClass.urgent())) {
        return false;
      }
      queue.add(queued);
      bytes += size;
      if (message.getType() == MessageType.MsgHeartbeat) {
        heartbeat = queued;
      }
      idle = takeIdle();
    }
    signal(idle);
    return true;
  }

  private boolean hasCapacity(int size, boolean urgent) {
    return queue.isEmpty()
        || (queue.size() < maxMessages + (urgent ? URGENT_MESSAGES : 0)
            && bytes + size - (urgent ? URGENT_BYTES : 0) <= maxBytes);
  }

  /**
   * Replaces the queued heartbeat, unless only that one has a context: the response to the newest
   * ReadIndex context confirms all earlier reads, but a heartbeat without one confirms none.
   */
  private boolean supersede(Message newer, int size) {
    Queued queued = heartbeat;
    if (queued == null
        || Long.compareUnsigned(newer.getTerm(), queued.message.getTerm()) < 0
        || (newer.getContext().isEmpty() && !queued.message.getContext().isEmpty())) {
      return false;
    }
    recorder.dropped(channel, MessageClass.HEARTBEAT, DropReason.SUPERSEDED, 1, queued.size);
    bytes += size - queued.size;
    queued.message = newer;
    queued.size = size;
    return true;
  }

  // ---- the flux ---------------------------------------------------------------------------------

  /**
   * Returns the queued messages in batches. A batch holds the messages that are queued when there
   * is demand for it, and never waits for more.
   *
   * <p>The flux has one subscriber at a time. A new subscriber continues with the next message, and
   * the previous one receives a {@link CancellationException}. Without a subscriber, messages stay
   * queued.
   *
   * @param maxMessages the maximum number of messages in a batch, at least 1
   * @param maxBytes the maximum protobuf size of a batch; a larger message is a batch of its own
   * @param executor emits the signals that are not caused by the subscriber's own call of {@code
   *     subscribe} or {@code request}
   */
  public Flux<List<Message>> batches(int maxMessages, long maxBytes, Executor executor) {
    return flux(caller -> poll(caller, maxMessages, maxBytes), executor);
  }

  /**
   * Returns the queued messages one by one, emitted on the thread that offers or requests.
   *
   * @see #batches
   */
  public Flux<Message> flux() {
    return batches(1, Long.MAX_VALUE, Runnable::run).map(batch -> batch.get(0));
  }

  /** Removes a batch. If the lane is empty, the next {@link #offer} signals the caller. */
  private List<Message> poll(Subscription caller, int maxBatchMessages, long maxBatchBytes) {
    List<Message> batch;
    long waitedNanos;
    synchronized (this) {
      if (!isAttached(caller)) {
        return List.of();
      }
      if (queue.isEmpty()) {
        markIdle();
        return List.of();
      }
      waitedNanos = System.nanoTime() - queue.element().sinceNanos;
      batch = new ArrayList<>(Math.min(maxBatchMessages, queue.size()));
      long batchBytes = 0;
      for (Queued next = queue.peek();
          next != null
              && batch.size() < maxBatchMessages
              && (batch.isEmpty() || batchBytes + next.size <= maxBatchBytes);
          next = queue.peek()) {
        batchBytes += next.size;
        batch.add(remove().message);
      }
    }
    recorder.queued(channel, waitedNanos);
    onCapacity.run();
    return batch;
  }

  private Queued remove() {
    Queued next = queue.remove();
    bytes -= next.size;
    if (next == heartbeat) {
      heartbeat = null;
    }
    return next;
  }

  // ---- dropping ---------------------------------------------------------------------------------

  /** Drops and records all queued messages. */
  public Dropped clear(DropReason reason) {
    List<Queued> all = new ArrayList<>();
    synchronized (this) {
      while (!queue.isEmpty()) {
        all.add(remove());
      }
    }
    long droppedBytes = 0;
    for (Queued queued : all) {
      droppedBytes += queued.size;
      recorder.dropped(channel, MessageClass.of(queued.message), reason, 1, queued.size);
    }
    onCapacity.run();
    return new Dropped(all.size(), droppedBytes);
  }

  /** Drops all queued messages and rejects further ones. */
  public Dropped close(DropReason reason) {
    synchronized (this) {
      closed = true;
    }
    return clear(reason);
  }

  /** The number and the protobuf size of dropped messages. */
  public record Dropped(long messages, long bytes) {}
}
