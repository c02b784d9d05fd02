// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.identity.LogExtent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Replays the log in one scan, and distinguishes a torn tail from damage. Changes no file. */
final class LogRecovery {

  /**
   * The end of the log.
   *
   * @param synced the segment is known to be durable up to here
   * @param end the end of the last complete write
   * @param checksum of the last header before the end
   */
  record Tail(Segment segment, int synced, int end, int checksum) {}

  private record Part(long position, LogRecord record) {}

  private final Path directory;
  private final LogExtent extent;
  private final LongFunction<GroupIndex> groups;
  // Whether a running member may append during the scan.
  private final boolean unlocked;
  private final NavigableMap<Integer, Long> sizes = new TreeMap<>();

  /** Whether the segment that was replayed last ends within a write. */
  boolean torn;

  LogRecovery(Path directory, LogExtent extent, LongFunction<GroupIndex> groups, boolean unlocked) {
    this.unlocked = unlocked;
    this.directory = directory;
    this.extent = extent;
    this.groups = groups;
  }

  /** Returns the numbers of the segment files, in ascending order. */
  static List<Integer> segments(Path directory) throws IOException {
    if (DurableFiles.attributes(directory) == null) {
      return List.of();
    }
    return DurableFiles.list(directory).stream()
        .map(file -> Segment.numberOf(DurableFiles.name(file)))
        .filter(number -> number > 0)
        .toList();
  }

  /** Accepts only the empty first segment, which is created before the identity file. */
  static void requireEmpty(Path directory, Path identityFile) throws IOException {
    for (int number : segments(directory)) {
      Segment segment = Segment.of(directory, 0, number);
      try (SegmentReader reader = new SegmentReader(segment)) {
        if (number == 1 && reader.isEmpty()) {
          continue;
        }
      }
      throw new CorruptedDataException(
          identityFile, "the file is missing, but " + segment.file() + " has records");
    }
  }

  Tail replay() throws IOException {
    List<Integer> found = segments(directory);
    if (found.isEmpty()) {
      throw new CorruptedDataException(directory, "the log is missing, but the member has used it");
    }
    int last = Math.max(extent.lastSegment(), found.get(found.size() - 1));
    Tail tail = replay(extent.firstSegment(), null, last);
    while (tail.segment().number() < last) {
      tail = replay(tail.segment().number() + 1, tail, last);
    }
    return tail;
  }

  private Tail replay(int number, @Nullable Tail previous, int last) throws IOException {
    Segment segment = Segment.of(directory, extent.logId(), number);
    try (SegmentReader reader = new SegmentReader(segment)) {
      Segment.Header header = reader.segmentHeader();
      if (header.logId() != extent.logId()) {
        throw new CorruptedDataException(segment.file(), "it belongs to another data directory");
      }
      if (previous != null && header.previous() != previous.checksum()) {
        throw previous.segment().damage(previous.end(), "records are missing or differ");
      }
      sizes.put(number, reader.size());
      return replayRecords(segment, reader, header.checksum(), number == last);
    }
  }

  /** Returns the sizes of the replayed files, by segment number. */
  NavigableMap<Integer, Long> sizes() {
    return sizes;
  }

  private Tail replayRecords(Segment segment, SegmentReader reader, int first, boolean isLast)
      throws IOException {
    int recorded = segment.number() == extent.lastSegment() ? extent.offset() : 0;
    int offset = Segment.HEADER_BYTES;
    int checksum = first;
    Tail tail = new Tail(segment, offset, offset, checksum);
    List<Part> parts = new ArrayList<>();
    SegmentReader.Header header;
    while ((header = reader.header(offset)) != null) {
      if (header.previous() != checksum) {
        throw segment.damage(offset, "broken checksum chain");
      }
      LogRecord record = reader.body(header);
      if (record == null) {
        break;
      }
      parts.add(new Part(Segment.position(segment.number(), offset), record));
      checksum = header.checksum();
      if (offset < recorded
          && header.end() >= recorded
          && (header.end() != recorded || checksum != extent.checksum())) {
        throw segment.damage(offset, "the log differs from the one that the member wrote");
      }
      offset = header.end();
      if (record.type() != LogRecord.APPEND_PART) {
        apply(segment, groups.apply(header.group()), parts);
        parts.clear();
        int synced = Math.max(header.synced(), Math.min(recorded, offset));
        tail = new Tail(segment, synced, offset, checksum);
      }
    }
    if (tail.end() < recorded) {
      throw segment.damage(offset, "the log had " + recorded + " bytes in this file, but ends");
    }
    torn = header != null || !parts.isEmpty();
    if (isLast ? reader.wasSynced(offset) && !hasArrived(segment, offset) : torn) {
      throw segment.damage(offset, "zeros in place of a durable record");
    }
    return tail;
  }

  /** Returns whether a running member has written the record that the scan found missing. */
  private boolean hasArrived(Segment segment, int offset) throws IOException {
    if (!unlocked) {
      return false;
    }
    try (SegmentReader reader = new SegmentReader(segment)) {
      SegmentReader.Header header = reader.header(offset);
      return header != null && reader.body(header) != null;
    }
  }

  private static void apply(Segment segment, GroupIndex group, List<Part> parts)
      throws CorruptedDataException {
    for (Part part : parts) {
      try {
        group.replay(part.record(), part.position());
      } catch (IllegalArgumentException e) {
        throw segment.damage(Segment.offsetAt(part.position()), e.getMessage() + " in the record");
      }
    }
  }
}
