// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the changes to a key or range, in order and without gaps. The consumer {@linkplain #poll
 * polls}, from one thread at a time: while there is demand, and again when notified of new events.
 * A watch buffers nothing; it holds only its position in the history.
 */
public final class Watch implements AutoCloseable {

  static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  private final Watches watches;
  private final long id;
  private final Runnable ready;
  private final ByteString key;
  private final ByteString end;
  private final Options options;

  /** The next revision to read. */
  private long next;

  /** The latest revision with events for this watch; less than {@code next} once it is read. */
  private long last;

  private boolean waiting;

  Watch(
      Watches watches,
      long id,
      ByteString key,
      ByteString end,
      Options options,
      Runnable ready,
      long now) {
    this.watches = watches;
    this.id = id;
    this.key = key;
    this.end = end;
    this.options = options;
    this.ready = ready;
    this.next = options.from() > 0 ? options.from() : now + 1;
    this.last = now;
  }

  /**
   * The options of a watch.
   *
   * @param from the start revision; 0 or less for future changes only
   * @param previous whether events include the previous key-value pair, unless it is compacted
   * @param filter selects the events to deliver
   */
  public record Options(long from, boolean previous, Predicate<Event> filter) {

    /** Watches all future changes. */
    public static final Options NEWEST = new Options(0, false, event -> true);
  }

  /**
   * A batch of events.
   *
   * @param events the events of one or more complete transactions
   * @param revision the revision up to which the watch has delivered all events
   */
  public record Batch(List<Event> events, long revision) {}

  /**
   * Returns the next events, from memory or from the backend. Returns null if there are none; the
   * {@code ready} callback then runs as soon as more may be available.
   *
   * @throws CompactedException if unread events were compacted, which terminates the watch
   * @throws EtcdException if the events of one transaction exceed an eighth of the heap
   */
  public @Nullable Batch poll() {
    long[] held = {0};
    return poll(
        bytes -> {
          held[0] += bytes;
          if (held[0] > Footprint.MAX_RESPONSE_BYTES) {
            throw new EtcdException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
          }
        });
  }

  /**
   * Like {@link #poll()}, with memory accounting.
   *
   * @param memory receives the bytes that a batch holds beyond its usual size, since one
   *     transaction may change every key; if it throws, the events remain unread
   */
  public @Nullable Batch poll(LongConsumer memory) {
    return poll(memory, bytes -> {});
  }

  /**
   * Like {@link #poll(LongConsumer)}, for a caller that may be unable to send the batch yet.
   *
   * @param admit receives the batch's encoded size in bytes; if it throws, the events remain unread
   */
  public @Nullable Batch poll(LongConsumer memory, LongConsumer admit) {
    while (true) {
      long from;
      long to;
      synchronized (this) {
        waiting = last < next;
        if (waiting) {
          return null;
        }
        from = next;
        to = last;
      }
      Batch batch = watches.read(this, from, to, memory);
      admit.accept(batch.events().stream().mapToLong(Event::getSerializedSize).sum());
      synchronized (this) {
        next = batch.revision() + 1;
      }
      if (!batch.events().isEmpty()) {
        return batch;
      }
    }
  }

  /**
   * Returns the revision up to which all events have been delivered, for a progress notification.
   * Returns -1 if {@link #poll} has more events, or if the start revision is in the future.
   */
  public long progress() {
    long now = watches.revision();
    synchronized (this) {
      return last < next && now >= options.from() ? Math.max(now, next - 1) : -1;
    }
  }

  /** Cancels the watch. Callable from any thread. */
  @Override
  public void close() {
    watches.remove(this);
  }

  /**
   * Records that a revision range has events for this watch, with none since the previous offer.
   *
   * @return the callback to run, or null if the consumer is not waiting
   */
  synchronized @Nullable Runnable offer(long from, long to) {
    if (to < next) {
      return null;
    }
    if (last < next) {
      next = Math.max(next, from);
    }
    last = to;
    boolean waited = waiting;
    waiting = false;
    return waited ? ready : null;
  }

  boolean wants(Event change) {
    ByteString changed = change.getKv().getKey();
    return (end.isEmpty()
            ? changed.equals(key)
            : ORDER.compare(changed, key) >= 0 && (isOpen(end) || ORDER.compare(changed, end) < 0))
        && options.filter().test(change);
  }

  /** Returns whether a range end means that the range has no upper bound. */
  static boolean isOpen(ByteString end) {
    return end.size() == 1 && end.byteAt(0) == 0;
  }

  long id() {
    return id;
  }

  ByteString key() {
    return key;
  }

  ByteString end() {
    return end;
  }

  Options options() {
    return options;
  }
}
