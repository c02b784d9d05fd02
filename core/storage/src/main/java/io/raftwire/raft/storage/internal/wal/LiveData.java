// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Which group needs the oldest segment, and how much all groups need, without visiting them all.
 * Used by the writing thread only.
 */
final class LiveData {

  /** What a group needed after its last write. */
  static final class Share {

    final GroupLog group;
    private int oldestSegment;
    private long bytes;
    private long indexBytes;

    Share(GroupLog group) {
      this.group = group;
    }
  }

  private final NavigableSet<Share> byAge =
      new TreeSet<>(
          Comparator.<Share>comparingInt(share -> share.oldestSegment)
              .thenComparingLong(share -> share.group.id()));
  private long bytes;
  private long indexBytes;

  /** Takes note of a group's write. */
  void update(GroupLog group) {
    Share share = group.share();
    long needed = group.index().liveBytes();
    bytes += needed - share.bytes;
    share.bytes = needed;
    long index = group.index().indexBytes();
    indexBytes += index - share.indexBytes;
    share.indexBytes = index;
    int oldest = group.index().oldestSegment();
    if (oldest != share.oldestSegment) {
      byAge.remove(share);
      share.oldestSegment = oldest;
      byAge.add(share);
    }
  }

  /** Returns about the size that the log would have if it were rewritten. */
  long bytes() {
    return bytes;
  }

  /** Returns the part of {@link #bytes()} of the groups that need a segment up to a number. */
  long bytes(int segment) {
    return byAge.stream()
        .takeWhile(share -> share.oldestSegment <= segment)
        .mapToLong(share -> share.bytes)
        .sum();
  }

  /** Returns the heap that the indexes of all groups take. */
  long indexBytes() {
    return indexBytes;
  }

  /** Returns the oldest segment that any group needs, or {@link Integer#MAX_VALUE}. */
  int oldestSegment() {
    return byAge.isEmpty() ? Integer.MAX_VALUE : byAge.first().oldestSegment;
  }

  /** Returns a group that needs the {@link #oldestSegment}. */
  GroupLog oldestGroup() {
    return byAge.first().group;
  }

  /**
   * Returns the groups, oldest first, that need a segment up to a number and whose entries exceed
   * an equal share of a size. The list ends once it has {@code minGroups} groups, and their entries
   * take {@code minBytes}.
   */
  List<Long> largeGroups(int segment, long totalBytes, int minGroups, long minBytes) {
    List<Long> groups = new ArrayList<>();
    long listedBytes = 0;
    for (Share share : byAge) {
      if (share.oldestSegment > segment
          || (groups.size() >= minGroups && listedBytes >= minBytes)) {
        break;
      }
      long entryBytes = share.group.index().entryBytes();
      if (entryBytes > totalBytes / byAge.size()) {
        groups.add(share.group.id());
        listedBytes += entryBytes;
      }
    }
    return groups;
  }

  /** Returns the groups, oldest first, whose indexes exceed an equal share of a size. */
  List<Long> largeIndexes(long totalBytes) {
    return byAge.stream()
        .filter(share -> share.indexBytes > totalBytes / byAge.size())
        .map(share -> share.group.id())
        .toList();
  }
}
