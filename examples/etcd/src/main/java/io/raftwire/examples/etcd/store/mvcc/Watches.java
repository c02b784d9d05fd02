// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@linkplain Watch watches} of a store. The writer thread only marks the watches that have new
 * events; each watch then reads them itself, from the recent changes in memory or from the backend.
 */
public final class Watches {

  private static final Logger log = LoggerFactory.getLogger(Watches.class);

  /** Estimated memory per watch; an idle watch uses half of this. */
  private static final int BYTES_PER_WATCH = 1024;

  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 2;

  private final Map<ByteString, WatchTree> onKeys = new HashMap<>();
  private @Nullable WatchTree onRanges;
  private final Set<Watch> all = new HashSet<>();
  private long created;
  private long bytes;

  private volatile KvStore store;
  private volatile long revision;

  Watches(KvStore store) {
    this.store = store;
    revision = store.revision();
  }

  /**
   * Creates a watch. Callable from any thread.
   *
   * @param end as for {@link KvRead#range}
   * @param ready called when events may be available, once after each {@link Watch#poll} that
   *     returned none; runs on the writer thread and must not block
   * @throws IllegalArgumentException if the range is empty
   * @throws CompactedException if the start revision was compacted
   * @throws EtcdException if the maximum number of watches for this heap size is reached
   */
  public synchronized Watch watch(
      ByteString key, ByteString end, Watch.Options options, Runnable ready) {
    if (!end.isEmpty() && !Watch.isOpen(end) && Watch.ORDER.compare(key, end) >= 0) {
      throw new IllegalArgumentException("mvcc: watcher range is empty");
    }
    if (options.from() > 0) {
      store.records().checkKept(options.from());
    }
    if (bytes + footprint(key, end) > MAX_BYTES) {
      throw new EtcdException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
    Watch watch = new Watch(this, created++, key, end, options, ready, store.revision());
    all.add(watch);
    bytes += footprint(key, end);
    if (end.isEmpty()) {
      onKeys.compute(key, (same, tree) -> WatchTree.add(tree, watch));
    } else {
      onRanges = WatchTree.add(onRanges, watch);
    }
    return watch;
  }

  synchronized void remove(Watch watch) {
    if (!all.remove(watch)) {
      return;
    }
    bytes -= footprint(watch.key(), watch.end());
    if (watch.end().isEmpty()) {
      onKeys.computeIfPresent(watch.key(), (same, tree) -> WatchTree.remove(tree, watch));
    } else {
      onRanges = WatchTree.remove(onRanges, watch);
    }
  }

  /** A range may be megabytes long, and is held twice: ranges get an eighth of the heap. */
  private static long footprint(ByteString key, ByteString end) {
    return BYTES_PER_WATCH + 8L * (key.size() + end.size());
  }

  /** Returns whether a watch of this range would leave less than an eighth of the limit free. */
  public synchronized boolean isNearLimit(ByteString key, ByteString end) {
    return bytes + footprint(key, end) > MAX_BYTES - MAX_BYTES / 8;
  }

  /** Returns the number of watches. */
  public synchronized int count() {
    return all.size();
  }

  /** Returns the start keys of all watches, unordered. */
  public synchronized List<ByteString> keys() {
    return all.stream().map(Watch::key).toList();
  }

  /** Returns the latest revision published to all watches. */
  long revision() {
    return revision;
  }

  /** Notifies the watches that a transaction affects. */
  void publish(long main, List<ByteString> keys) {
    List<Runnable> ready = new ArrayList<>();
    synchronized (this) {
      Consumer<Watch> offer = offer(main, main, ready);
      for (ByteString key : keys) {
        WatchTree.forEach(onKeys.get(key), offer);
        if (onRanges != null) {
          WatchTree.find(onRanges, key.toByteArray(), offer);
        }
      }
      revision = main;
    }
    ready.forEach(Watches::run);
  }

  /** Switches to another store of the same history, which may be newer and further compacted. */
  void moveTo(KvStore other) {
    List<Runnable> ready = new ArrayList<>();
    synchronized (this) {
      store = other;
      Consumer<Watch> offer = offer(revision + 1, other.revision(), ready);
      onKeys.values().forEach(tree -> WatchTree.forEach(tree, offer));
      WatchTree.forEach(onRanges, offer);
      revision = other.revision();
    }
    ready.forEach(Watches::run);
  }

  /** Isolates the writer thread and other watches from a failing callback. */
  private static void run(Runnable ready) {
    try {
      ready.run();
    } catch (RuntimeException e) {
      log.warn("a watch callback failed", e);
    }
  }

  private static Consumer<Watch> offer(long from, long to, List<Runnable> ready) {
    return watch -> {
      Runnable waiting = watch.offer(from, to);
      if (waiting != null) {
        ready.add(waiting);
      }
    };
  }

  /** Reads a watch's events from a revision range, or from as much of it as fits in a batch. */
  Watch.Batch read(Watch watch, long from, long to, LongConsumer memory) {
    while (true) {
      KvStore now = store;
      try {
        return read(now.records(), watch, from, to, memory);
      } catch (IllegalStateException e) {
        if (now == store) {
          throw e;
        }
        // The store was replaced and closed: retry on the new one.
      }
    }
  }

  private Watch.Batch read(Records records, Watch watch, long from, long to, LongConsumer memory) {
    boolean shared = records.recent().get(from) != null;
    BatchBuilder batch = new BatchBuilder(watch, from - 1, records, shared, memory);
    boolean whole =
        shared
            ? addRecent(records.recent(), batch, from, to)
            : records.visit(watch.key(), watch.end(), from, to, batch::add);
    return new Watch.Batch(batch.events(), whole ? to : batch.revision());
  }

  private static boolean addRecent(RecentChanges recent, BatchBuilder batch, long from, long to) {
    for (long main = from; main <= to; main++) {
      List<Event> changes = recent.get(main);
      if (changes == null || !changes.stream().allMatch(batch::add)) {
        return false;
      }
    }
    return true;
  }
}
