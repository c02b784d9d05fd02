// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Collects a watch's next batch of events from whole transactions, up to a size limit. */
final class BatchBuilder {

  private static final int EVENTS = 1000;
  private static final long BYTES = 1 << 20;

  /** Only a large transaction exceeds this size, so ordinary batches never compete for memory. */
  private static final long UNCOUNTED_BYTES = 4 << 20;

  private final Watch watch;
  private final Records records;
  private final boolean shared;
  private final LongConsumer memory;
  private final List<Event> events = new ArrayList<>();

  private long bytes;
  private long revision;

  /**
   * Creates an empty batch.
   *
   * @param revision the revision up to which the watch has received all events
   * @param shared whether the offered events are in memory anyway
   * @param memory see {@link Watch#poll(LongConsumer)}
   */
  BatchBuilder(Watch watch, long revision, Records records, boolean shared, LongConsumer memory) {
    this.records = records;
    this.shared = shared;
    this.memory = memory;
    this.watch = watch;
    this.revision = revision;
  }

  /** Offers the next change; returns false if the batch is full and the change was not consumed. */
  boolean add(Event change) {
    long main = change.getKv().getModRevision();
    if (main > revision && (events.size() >= EVENTS || bytes >= BYTES)) {
      return false;
    }
    revision = main;
    if (watch.wants(change)) {
      Event event = watch.options().previous() ? withPrevious(change) : change;
      long size = Footprint.of(event);
      bytes += size;
      if (bytes > UNCOUNTED_BYTES) {
        memory.accept(shared ? size - Footprint.of(change) : size);
      }
      events.add(event);
    }
    return true;
  }

  private Event withPrevious(Event event) {
    KeyValue now = event.getKv();
    try {
      KeyValue previous = records.get(now.getKey(), now.getModRevision() - 1);
      return previous == null ? event : event.toBuilder().setPrevKv(previous).build();
    } catch (CompactedException e) {
      return event;
    }
  }

  List<Event> events() {
    return events;
  }

  /** Returns the revision up to which the watch has received all events after this batch. */
  long revision() {
    return revision;
  }
}
