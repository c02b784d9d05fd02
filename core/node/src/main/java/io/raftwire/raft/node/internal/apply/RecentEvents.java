// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.group.FeedEvent;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The latest events of a replica, encoded once for all of its feeds. The log drops an entry from
 * its cache once it is applied, so each feed would otherwise read each new entry from the disk. Not
 * thread-safe.
 */
final class RecentEvents {

  /** Consecutive events, and the position of the last one. */
  record Chunk(ByteString events, long position) {}

  private static final int CHUNK_BYTES = 64 << 10;
  // The heap of a chunk besides its events.
  private static final int OVERHEAD_BYTES = 160;

  private final MemoryBudget.Share budget;
  // By their last positions. They have all events after the start.
  private final NavigableMap<Long, Chunk> chunks = new TreeMap<>();
  private long start;

  RecentEvents(MemoryBudget.Share budget) {
    this.budget = budget;
  }

  /** Encodes events as chunks, each of which fits into a page unless it has only one. */
  static List<Chunk> encode(List<FeedEvent> events) {
    List<Chunk> encoded = new ArrayList<>(1);
    for (int from = 0, to = 0; from < events.size(); from = to) {
      long bytes = events.get(to++).bytes();
      while (to < events.size() && bytes + events.get(to).bytes() <= CHUNK_BYTES) {
        bytes += events.get(to++).bytes();
      }
      encoded.add(
          new Chunk(FeedEvent.encode(events.subList(from, to)), events.get(to - 1).position()));
    }
    return encoded;
  }

  /** Adds the next chunk, and drops the oldest ones until it fits. */
  void add(Chunk chunk) {
    while (!budget.tryAdd(bytes(chunk))) {
      Map.Entry<Long, Chunk> oldest = chunks.pollFirstEntry();
      if (oldest == null) {
        start = chunk.position;
        return;
      }
      start = oldest.getKey();
      budget.release(bytes(oldest.getValue()));
    }
    chunks.put(chunk.position, chunk);
  }

  private static long bytes(Chunk chunk) {
    return (long) OVERHEAD_BYTES + chunk.events.size();
  }

  /** Drops all events. The next chunk is the first one after a position. */
  void startAfter(long position) {
    chunks.clear();
    budget.set(0);
    start = position;
  }

  /** Returns whether all events from a position on are here. */
  boolean covers(long position) {
    return position > start;
  }

  /** Returns the chunks from the one that has a position on, up to a size, but at least one. */
  List<Chunk> from(long position, int maxBytes) {
    List<Chunk> found = new ArrayList<>(1);
    long bytes = 0;
    for (Chunk chunk : chunks.tailMap(position).values()) {
      bytes += chunk.events.size();
      if (bytes > maxBytes && !found.isEmpty()) {
        break;
      }
      found.add(chunk);
    }
    return found;
  }
}
