// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.report;

import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What one direction of a link carries: bytes by class and channel, and snapshots. Thread-safe. */
public final class LinkTraffic {

  private static final MessageClass[] CLASSES = MessageClass.values();
  private static final PeerChannel[] CHANNELS = PeerChannel.values();
  // Framing and TLS multiply the size of a stream's smallest messages, but by less than this.
  private static final int MAX_FRAMING_FACTOR = 20;
  private static final int RECENT_CHECKS = 0b11111;

  private final AtomicLongArray totals = new AtomicLongArray(CLASSES.length);
  private final AtomicLongArray wire = new AtomicLongArray(CHANNELS.length);

  // Guarded by this. The transfers that overlap, as those of hosts do, are shown as one.
  private int transfers;
  private long progress;
  private long size; // It is negative if one of the sizes is unknown.

  // Guarded by this. The bytes of the streams and of their whole messages, as of the last check.
  private long streamed;
  private long completed;
  private int unfinished; // A bit for each check at which the former had grown far more.

  LinkTraffic() {}

  /** Adds the bytes of messages. */
  public void messages(MessageClass messageClass, long bytes) {
    // A snapshot's bytes were added by its progress.
    if (messageClass != MessageClass.SNAPSHOT) {
      add(messageClass, bytes);
    }
  }

  @SuppressWarnings("EnumOrdinal") // The array is private, and has the same order.
  private void add(MessageClass messageClass, long bytes) {
    totals.addAndGet(messageClass.ordinal(), bytes);
  }

  /** Adds bytes on the wire. Unlike those of the classes, they include unfinished messages. */
  @SuppressWarnings("EnumOrdinal") // The array is private, and has the same order.
  void transferred(PeerChannel channel, long bytes) {
    wire.addAndGet(channel.ordinal(), bytes);
  }

  @SuppressWarnings("EnumOrdinal") // The array is private, and has the same order.
  synchronized void checkUnfinished() {
    long bytes = wire.get(PeerChannel.MSGAPP.ordinal()) + wire.get(PeerChannel.MESSAGE.ordinal());
    long whole = IntStream.range(0, CLASSES.length).mapToLong(totals::get).sum();
    whole -= totals.get(MessageClass.SNAPSHOT.ordinal());
    long explained = Math.max(Link.MIN_LOAD_BYTES, MAX_FRAMING_FACTOR * (whole - completed));
    unfinished = (unfinished << 1) | (bytes - streamed > explained ? 1 : 0);
    streamed = bytes;
    completed = whole;
  }

  /** Returns whether a message needs seconds to pass. */
  synchronized boolean isThin() {
    return Integer.bitCount(unfinished & RECENT_CHECKS) > 1;
  }

  synchronized boolean hasSnapshot() {
    return transfers > 0;
  }

  /** Notes the start of a transfer, whose size in bytes is negative if it is unknown. */
  public synchronized void snapshotStarted(long bytes) {
    if (transfers++ == 0) {
      size = 0;
    }
    size = size < 0 || bytes < 0 ? -1 : size + bytes;
  }

  /** Adds bytes of a transfer. */
  public synchronized void snapshotProgress(long bytes) {
    progress += bytes;
    add(MessageClass.SNAPSHOT, bytes);
  }

  /** Notes the completion or failure of a transfer. */
  synchronized void snapshotEnded(long bytes, boolean failed) {
    transfers--;
    progress -= bytes;
    size = failed || size < 0 ? -1 : size - bytes;
  }

  void describe(String prefix, Map<String, Object> json) {
    for (int i = 0; i < CLASSES.length; i++) {
      if (totals.get(i) > 0) {
        json.put(prefix + CLASSES[i].label(), totals.get(i));
      }
    }
    for (int i = 0; i < CHANNELS.length; i++) {
      if (wire.get(i) > 0) {
        json.put(prefix + "wire." + CHANNELS[i].label(), wire.get(i));
      }
    }
  }

  synchronized Stream<Map<String, Object>> snapshot(String peer, String direction) {
    return transfers == 0
        ? Stream.empty()
        : Stream.of(
            Map.of("peer", peer, "direction", direction, "progress", progress, "size", size));
  }
}
