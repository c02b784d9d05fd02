// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import io.raftwire.DropReason;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.http.codec.GroupFrames;
import io.raftwire.http.codec.GroupRecord;
import io.raftwire.http.codec.GroupRecord.Address;
import io.raftwire.http.codec.GroupRecord.Notice;
import io.raftwire.http.codec.GroupRecord.RaftMessage;
import io.raftwire.http.codec.GroupRecord.Status;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What waits for one stream to one host: a queue per sender, served by deficit round-robin, and
 * notices. It holds nothing while no stream is attached. Thread-safe; owners and the stream are
 * called without the lock.
 */
final class FairLane implements PeerRecorder.Lane {

  // What a queue may send per round.
  private static final int QUANTUM_BYTES = 4096;

  private static final int MAX_NOTICES = 1 << 16;

  /** The sender behind a queue. Its methods must be brief. */
  interface Owner {

    /** An owner that needs no callbacks. */
    Owner NONE = new Owner() {};

    /** Called when a queue has shrunk after it refused a record or was {@code watch}ed. */
    default void onCapacity() {}

    default void onDropped(PeerChannel channel, DropReason reason, long messages, long bytes) {}
  }

  /** The consumer of the lane. */
  interface Stream {

    /** Called once when there are records after {@link #poll} has returned none. */
    void onRecords();

    /** Closes the stream. */
    void close(Reason reason, String detail);
  }

  private final PeerChannel channel;
  private final Budget budget;
  private final PeerRecorder recorder;

  // Guarded by this, like the state of the queues.
  private final ArrayDeque<Queue> ring = new ArrayDeque<>();
  private final Map<Address, Status> notices = new LinkedHashMap<>();
  private @Nullable Stream stream;
  private boolean streamIdle;
  private boolean closed;
  private long messages;
  private long bytes;

  FairLane(PeerChannel channel, long budgetBytes, PeerRecorder recorder) {
    this.channel = channel;
    this.budget = new Budget(budgetBytes);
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

  /** Queues a notice, which replaces an earlier one with the same address. */
  void offer(Address address, Status status) {
    synchronized (this) {
      if (stream != null && notices.size() < MAX_NOTICES) {
        notices.put(address, status);
      }
    }
    signal();
  }

  private void signal() {
    Stream idle;
    synchronized (this) {
      idle = streamIdle ? stream : null;
      streamIdle = false;
    }
    if (idle != null) {
      idle.onRecords();
    }
  }

  // ---- the stream -------------------------------------------------------------------------------

  /** Replaces the stream, and returns false if the lane is closed. */
  boolean attach(Stream next) {
    Stream previous;
    synchronized (this) {
      if (closed) {
        return false;
      }
      previous = stream;
      stream = next;
    }
    if (previous != null) {
      previous.close(Reason.REPLACED, "the peer opened a new stream");
    }
    return true;
  }

  /** Drops everything, unless the stream has been replaced. */
  void detach(Stream ended) {
    List<Queue> waiting;
    synchronized (this) {
      if (!ended.equals(stream)) {
        return;
      }
      stream = null;
      notices.clear();
      waiting = List.copyOf(ring);
    }
    waiting.forEach(queue -> queue.clear(DropReason.STREAM_LOST));
  }

  /** Closes the current stream, and refuses further ones. */
  void close() {
    Stream last;
    synchronized (this) {
      closed = true;
      last = stream;
    }
    if (last != null) {
      last.close(Reason.LOCAL, "the stream was closed locally");
    }
  }

  /** Removes the records of the next frame: those that are there, without waiting for more. */
  List<GroupRecord> poll(Stream caller) {
    List<GroupRecord> batch = new ArrayList<>();
    List<Owner> watching = new ArrayList<>();
    synchronized (this) {
      if (!caller.equals(stream)) {
        return batch;
      }
      long batchBytes = pollNotices(batch);
      while (batchBytes < GroupFrames.BATCH_BYTES && !ring.isEmpty()) {
        Queue queue = ring.element();
        Node head = queue.head;
        if (head == null) {
          ring.remove().inRing = false;
        } else if (head.size > queue.deficit) {
          queue.deficit += QUANTUM_BYTES;
          ring.add(ring.remove());
        } else {
          queue.deficit -= head.size;
          batchBytes += head.size;
          batch.add(queue.remove(head));
          if (queue.watched) {
            queue.watched = false;
            watching.add(queue.owner);
          }
        }
      }
      streamIdle = batch.isEmpty();
    }
    watching.forEach(Owner::onCapacity);
    return batch;
  }

  // At most half a frame, so that the notices after a reconnect do not hold up heartbeats.
  private long pollNotices(List<GroupRecord> batch) {
    long batchBytes = 0;
    Iterator<Map.Entry<Address, Status>> oldest = notices.entrySet().iterator();
    while (oldest.hasNext() && batchBytes < GroupFrames.BATCH_BYTES / 2) {
      Map.Entry<Address, Status> entry = oldest.next();
      Notice notice = new Notice(entry.getKey(), entry.getValue());
      oldest.remove();
      batch.add(notice);
      batchBytes += GroupFrames.size(notice);
    }
    return batchBytes;
  }

  // ---- the queues -------------------------------------------------------------------------------

  /** A link of a queue, so that an idle queue holds no array. A newer heartbeat takes it over. */
  private static final class Node {
    private GroupRecord record;
    private final long size;
    private @Nullable Node next;

    Node(GroupRecord record, long size) {
      this.record = record;
      this.size = size;
    }
  }

  /** The records of one sender, in order. */
  final class Queue {

    private final Owner owner;
    private final Budget.Share share = budget.new Share();
    private @Nullable Node head;
    private @Nullable Node tail;
    private @Nullable Node heartbeat;
    private long deficit;
    private boolean inRing;
    private boolean watched;

    Queue(Owner owner) {
      this.owner = owner;
    }

    /** Returns false if the queue is full or closed, or no stream is attached. */
    boolean offer(GroupRecord record) {
      long size = GroupFrames.size(record);
      Message message = record instanceof RaftMessage raft ? raft.message() : null;
      boolean isHeartbeat = message != null && message.getType() == MessageType.MsgHeartbeat;
      synchronized (FairLane.this) {
        if (stream == null) {
          return false;
        }
        if (isHeartbeat && supersede((RaftMessage) record, size)) {
          return true;
        }
        if (!share.tryAdd(size, message != null && MessageClass.of(message).urgent())) {
          watched = true;
          return false;
        }
        Node node = new Node(record, size);
        append(node);
        heartbeat = isHeartbeat ? node : heartbeat;
      }
      signal();
      return true;
    }

    // As in a single group's lane, a heartbeat without a ReadIndex context replaces none with one.
    // It must not be larger either, which keeps the accounts and the frame's limit valid.
    private boolean supersede(RaftMessage newer, long size) {
      Node queued = heartbeat;
      if (queued == null || size > queued.size) {
        return false;
      }
      Message older = ((RaftMessage) queued.record).message();
      if (Long.compareUnsigned(newer.message().getTerm(), older.getTerm()) < 0
          || (newer.message().getContext().isEmpty() && !older.getContext().isEmpty())) {
        return false;
      }
      queued.record = newer;
      recorder.dropped(
          channel, MessageClass.HEARTBEAT, DropReason.SUPERSEDED, 1, older.getSerializedSize());
      return true;
    }

    private void append(Node node) {
      if (tail == null) {
        head = node;
      } else {
        tail.next = node;
      }
      tail = node;
      messages++;
      bytes += node.size;
      if (!inRing) {
        inRing = true;
        deficit = QUANTUM_BYTES;
        ring.add(this);
      }
    }

    private GroupRecord remove(Node first) {
      head = first.next;
      tail = head == null ? null : tail;
      heartbeat = first == heartbeat ? null : heartbeat;
      messages--;
      bytes -= first.size;
      share.remove(first.size);
      return first.record;
    }

    /** Returns whether records are queued; if so, the owner is called when one is removed. */
    boolean watch() {
      synchronized (FairLane.this) {
        watched = head != null;
        return watched;
      }
    }

    /** Drops the queued records and refuses further ones. */
    void close() {
      share.close();
      clear(DropReason.REMOVED);
    }

    private void clear(DropReason reason) {
      long count = 0;
      long total = 0;
      synchronized (FairLane.this) {
        for (Node first = head; first != null; first = head) {
          if (remove(first) instanceof RaftMessage raft) {
            int size = raft.message().getSerializedSize();
            recorder.dropped(channel, MessageClass.of(raft.message()), reason, 1, size);
            count++;
            total += size;
          }
        }
      }
      if (count > 0) {
        owner.onDropped(channel, reason, count, total);
        owner.onCapacity();
      }
    }
  }
}
