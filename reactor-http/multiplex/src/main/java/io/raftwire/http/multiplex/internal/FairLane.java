// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import io.netty.util.collection.LongObjectHashMap;
import io.raftwire.DropReason;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.http.internal.queue.AbstractLane;
import io.raftwire.internal.Wakeups;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.Flux;

/**
 * The outgoing messages for one stream to one host, in a queue per group that exists only while it
 * has messages. The stream subscribes to {@link #batches}. Queues are served by deficit
 * round-robin, but as in FQ-CoDel, a new one gets its first quantum ahead of the backlogged ones.
 * So a small message waits for one frame, however many groups send large ones.
 *
 * <p>The lane holds nothing while it has no subscriber. Thread-safe; the subscriber is called
 * without the lock.
 */
final class FairLane extends AbstractLane<GroupMessage> {

  // What a queue may send per round.
  private static final int QUANTUM_BYTES = GroupFrames.BATCH_BYTES / 4;

  // The limit of a single group's lane.
  private static final int MAX_QUEUE_MESSAGES = 4096;

  // A queue accepts this many small messages beyond the limits, so that a flood stops no election.
  private static final int MAX_QUEUE_OVERDRAFT = 16;
  private static final int SMALL_BYTES = 1024;

  // A host can provoke responses for groups that do not exist, and any client can invent hosts.
  private static final int MAX_OVERDRAFT = 1 << 16;
  private static final int MAX_OVERDRAFT_OF_UNKNOWN_HOST = 64;

  private final PeerChannel channel;
  private final QueueBudget budget;
  private final PeerRecorder recorder;
  private final Runnable resume = this::resume;

  // Guarded by this, like the state of the queues. Each queue is in the map and in one round.
  private final LongObjectHashMap<Queue> queues = new LongObjectHashMap<>();
  private final ArrayDeque<Queue> fresh = new ArrayDeque<>();
  private final ArrayDeque<Queue> backlogged = new ArrayDeque<>();
  private boolean wanted;
  private int overdraft;
  private long messages;
  private long bytes;
  private long charged;

  // When the oldest message of the current batch was queued.
  private long oldestNanos;

  FairLane(PeerChannel channel, QueueBudget budget, PeerRecorder recorder) {
    this.channel = channel;
    this.budget = budget;
    this.recorder = recorder;
    recorder.lane(channel, this);
  }

  PeerChannel channel() {
    return channel;
  }

  @Override
  public synchronized long messages() {
    return messages;
  }

  @Override
  public synchronized long bytes() {
    return bytes;
  }

  /** Notes that the receiving host has been added as a peer, and may exceed the budget by more. */
  synchronized void setWanted() {
    wanted = true;
  }

  // ---- senders ----------------------------------------------------------------------------------

  /** Returns false if the group's queue is full, or no stream is attached. */
  boolean offer(GroupMessage record) {
    long size = GroupFrames.size(record);
    long key = key(record.group());
    boolean hasFullFrame;
    synchronized (this) {
      if (!hasSubscriber()) {
        return false;
      }
      Queue queue = queues.get(key);
      if (queue != null && queue.supersede(record, size)) {
        return true;
      }
      long charge = charge(size);
      boolean overdrawn = !fits(queue, charge);
      if (overdrawn && !mayOverdraw(queue, size, MessageClass.of(record.message()).urgent())) {
        return false;
      }
      Node node = new Node(record, size, charge, overdrawn);
      if (queue == null) {
        queue = new Queue(key, node);
        queues.put(key, queue);
        fresh.add(queue);
      } else {
        queue.tail.next = node;
        queue.tail = node;
      }

      queue.count(node, 1);
      budget.add(charge);
      hasFullFrame = bytes >= GroupFrames.BATCH_BYTES;
    }
    // A long burst would overflow the lane if its stream did not start until the end.
    if (hasFullFrame) {
      resume();
    } else {
      Wakeups.wake(resume);
    }
    return true;
  }

  // The subscriber stays idle until now. Otherwise a Raft thread that stalls with a postponed
  // wake-up would hold back the messages of all other threads.
  private void resume() {
    Subscription idle;
    synchronized (this) {
      idle = takeIdle();
    }
    signal(idle);
  }

  /** Returns whether a message that is not urgent would be accepted. */
  synchronized boolean hasCapacity(long group, long size) {
    Queue queue = queues.get(key(group));
    return fits(queue, charge(size)) || mayOverdraw(queue, size, false);
  }

  /** Runs a brief callback once, when a message that was refused may fit. */
  void awaitCapacity(Runnable callback) {
    budget.await(callback);
  }

  // The first message is free. Otherwise slow hosts could keep all large appends from healthy ones.
  private long charge(long size) {
    return wanted && messages == 0 ? 0 : budget.charge(size);
  }

  private boolean fits(@Nullable Queue queue, long charge) {
    return queue == null
        ? charge == 0 || budget.fits(charge, 0, charged)
        : queue.length < MAX_QUEUE_MESSAGES && budget.fits(charge, queue.charges, charged);
  }

  private boolean mayOverdraw(@Nullable Queue queue, long size, boolean urgent) {
    return size <= SMALL_BYTES
        && overdraft < (wanted ? MAX_OVERDRAFT : MAX_OVERDRAFT_OF_UNKNOWN_HOST)
        && (queue == null || (urgent && queue.overdrawn < MAX_QUEUE_OVERDRAFT));
  }

  // The map probes linearly, so consecutive ids would make each removal visit all of them. The
  // factor is odd, which keeps different ids apart.
  private static long key(long group) {
    return group * 0x9e3779b97f4a7c15L;
  }

  // ---- the flux ---------------------------------------------------------------------------------

  /**
   * Returns the messages in batches of one frame each. A batch holds the messages that are queued
   * when there is demand for it, and never waits for more. A new subscriber replaces the previous
   * one. If the subscriber cancels, the lane drops everything.
   *
   * @param executor emits the signals that the subscriber's own calls do not cause
   */
  Flux<List<GroupMessage>> batches(Executor executor) {
    return flux(this::poll, executor);
  }

  @Override
  protected void detach(Subscription cancelled) {
    List<GroupMessage> dropped = new ArrayList<>();
    long released;
    synchronized (this) {
      if (!isAttached(cancelled)) {
        return;
      }
      super.detach(cancelled);
      released = charged;
      take(fresh, Long.MAX_VALUE, dropped);
      take(backlogged, Long.MAX_VALUE, dropped);
    }
    budget.release(released);
    dropped.forEach(record -> recordDrop(record.message(), DropReason.STREAM_LOST));
  }

  private List<GroupMessage> poll(Subscription caller) {
    List<GroupMessage> batch;
    long waitedNanos;
    long released;
    synchronized (this) {
      if (!isAttached(caller)) {
        return List.of();
      }
      if (messages == 0) {
        markIdle();
        return List.of();
      }
      long now = System.nanoTime();
      oldestNanos = now;
      batch = new ArrayList<>();
      released = charged;
      // The new queues leave space for the backlogged ones, so that they cannot starve them.
      long size = take(fresh, GroupFrames.BATCH_BYTES - QUANTUM_BYTES, batch);
      take(backlogged, GroupFrames.BATCH_BYTES - size, batch);
      released -= charged;
      waitedNanos = now - oldestNanos;
    }
    recorder.queued(channel, waitedNanos);
    budget.release(released);
    return batch;
  }

  /** Moves messages from a round to a batch until they reach a size, and returns their size. */
  private long take(ArrayDeque<Queue> round, long limit, List<GroupMessage> batch) {
    long size = 0;
    while (size < limit && !round.isEmpty()) {
      Queue queue = round.element();
      Node first = queue.head;
      if (first.size > queue.deficit) {
        queue.deficit += QUANTUM_BYTES;
        backlogged.add(round.remove());
        continue;
      }
      queue.deficit -= first.size;
      queue.count(first, -1);
      size += first.size;
      batch.add(first.record);
      oldestNanos += Math.min(0, first.sinceNanos - oldestNanos);
      if (first.next == null) {
        queues.remove(round.remove().key);
      } else {
        queue.head = first.next;
      }
    }
    return size;
  }

  private void recordDrop(Message message, DropReason reason) {
    recorder.dropped(channel, MessageClass.of(message), reason, 1, message.getSerializedSize());
  }

  // ---- the queues -------------------------------------------------------------------------------

  /** A link of a queue. A newer heartbeat takes it over. */
  private static final class Node {
    private final long sinceNanos = System.nanoTime();
    private GroupMessage record;
    private final long size;
    private final long charge;
    private final boolean overdrawn;
    private @Nullable Node next;

    Node(GroupMessage record, long size, long charge, boolean overdrawn) {
      this.record = record;
      this.size = size;
      this.charge = charge;
      this.overdrawn = overdrawn;
    }
  }

  /** The messages of one group, in order. There is at least one. */
  private final class Queue {
    private final long key;
    private Node head;
    private Node tail;
    private long deficit = QUANTUM_BYTES;
    private int length;
    private int overdrawn;
    private long charges;

    Queue(long key, Node first) {
      this.key = key;
      this.head = first;
      this.tail = first;
    }

    /** Updates the totals of the queue and the lane, with 1 for an added node or else -1. */
    void count(Node node, int sign) {
      long charge = sign * node.charge;
      length += sign;
      charges += charge;
      messages += sign;
      bytes += sign * node.size;
      charged += charge;
      if (node.overdrawn) {
        overdrawn += sign;
        overdraft += sign;
      }
    }

    // A heartbeat replaces only the last message, so that the order is kept. It must not be larger
    // than that message, because the budget is not charged again.
    boolean supersede(GroupMessage record, long size) {
      Message older = tail.record.message();
      Message newer = record.message();
      if (size > tail.size
          || !isPlainHeartbeat(newer)
          || !isPlainHeartbeat(older)
          || older.getTerm() != newer.getTerm()
          || older.getTo() != newer.getTo()
          || tail.record.cluster() != record.cluster()) {
        return false;
      }
      tail.record = record;
      recordDrop(older, DropReason.SUPERSEDED);
      return true;
    }
  }

  private static boolean isPlainHeartbeat(Message message) {
    return message.getType() == MessageType.MsgHeartbeat && message.getContext().isEmpty();
  }
}
