// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import static java.util.Objects.requireNonNull;

import io.raftwire.MemberId;
import io.raftwire.internal.Outlined;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.IdentityFile;
import io.raftwire.raft.storage.internal.identity.LogExtent;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The log of all groups of a host, in shared segment files. One thread at a time writes. After a
 * failed write or fsync, all later ones fail.
 *
 * <p>Segments are deleted oldest first, once no group has its latest state or one of its entries
 * there. {@link #reclaim} rewrites those of idle groups.
 */
public final class WriteAheadLog {

  private static final int MAX_SEGMENT_BYTES = 1 << 29;
  private static final int FLUSH_BYTES = 1 << 20;

  // The work of one call of reclaim, in bytes; reading or writing a record costs a fixed amount
  // more.
  private static final int MIN_TURN_COST = 512 << 10;
  private static final int MAX_TURN_COST = 16 << 20;
  private static final int RECORD_COST = 4 << 10;

  // Enough to use the host's concurrent snapshots, even if some of the groups cannot compact.
  private static final int MIN_ASKED_GROUPS = 16;

  private final Path directory;
  private final IdentityFile identityFile;
  private final TailCache cache = new TailCache();
  // For the cached entries and the indexes together.
  private final long heapBytes;
  private final Map<Long, GroupLog> groups = new ConcurrentSkipListMap<>();

  // Guarded by this, which readers never lock.
  private final NavigableMap<Integer, Long> sealedSizes = new TreeMap<>();
  private final LiveData live = new LiveData();
  private int segmentBytes;
  private long sealedBytes;
  private @Nullable SegmentWriter writer;
  private long appendCost;
  private @Nullable Throwable failure;
  private boolean closed;
  private boolean hadTornTail;
  private Executor freeing = Runnable::run;

  private volatile long bytes;
  private volatile long indexBytes;

  public WriteAheadLog(
      Path directory, IdentityFile identityFile, int segmentBytes, long heapBytes) {
    this.directory = directory;
    this.identityFile = identityFile;
    this.segmentBytes = Math.min(segmentBytes, MAX_SEGMENT_BYTES);
    this.heapBytes = heapBytes;
  }

  /** Returns a group's identity, or null if it has none. Keeps no memory for an unknown group. */
  public @Nullable Identity identity(long id) {
    GroupLog group = groups.get(id);
    return group == null ? null : group.identity();
  }

  /** Returns a group's log, which is empty if the group is new, and stays in memory for ever. */
  public GroupLog group(long id) {
    return groups.computeIfAbsent(id, key -> new GroupLog(this, key));
  }

  /** Returns the groups that have an identity, in ascending order. From any thread. */
  public List<Long> groups() {
    return groups.values().stream()
        .filter(log -> log.identity() != null)
        .map(GroupLog::id)
        .toList();
  }

  /**
   * Returns the last removed member of each group that has had one, in ascending order of the
   * groups. A group may have a later replica. From any thread.
   */
  public Map<Long, MemberId> tombstones() {
    Map<Long, MemberId> tombstones = new TreeMap<>();
    for (GroupLog group : groups.values()) {
      MemberId removed = group.tombstone();
      if (removed != null) {
        tombstones.put(group.id(), removed);
      }
    }
    return tombstones;
  }

  /**
   * Changes the size of the segments. A last segment that has that size is sealed at once, so that
   * it can be deleted even if nothing more is appended.
   */
  public synchronized void resizeSegments(int bytes) throws IOException {
    segmentBytes = Math.min(bytes, MAX_SEGMENT_BYTES);
    rollIfFull();
  }

  /** Has an executor free the space of the segments that are deleted, instead of the caller. */
  public synchronized void freeSegmentsOn(Executor executor) {
    freeing = executor;
  }

  /** Passes the buffered records to the operating system, without an fsync. */
  public synchronized void flush() throws IOException {
    if (writer != null || closed || failure != null) {
      write(SegmentWriter::flush);
    }
  }

  /** Returns whether a record is not durable yet. */
  public synchronized boolean needsSync() {
    return writer != null && !writer.isSynced();
  }

  /** Makes all records of all groups durable, and deletes the segments that none needs. */
  public synchronized void sync() throws IOException {
    if (writer != null || closed || failure != null) {
      write(
          out -> {
            out.sync();
            if (!sealedSizes.isEmpty() && sealedSizes.firstKey() < live.oldestSegment()) {
              recordExtent(out);
            }
          });
    }
  }

  /**
   * Extends the last segment if the next writes are likely to need that. Otherwise one of them
   * waits for the extension and its fsync.
   *
   * @return whether the segment was extended
   */
  public synchronized boolean preallocate() throws IOException {
    long before = bytes;
    if (writer != null) {
      write(SegmentWriter::preallocate);
    }
    return bytes > before;
  }

  /**
   * Rewrites a part of what remains in the oldest segment, if the log exceeds a size and more than
   * half of it is obsolete. So the log stays near that size or twice its live data, and on average
   * about one byte is rewritten per appended one at most. The work of one call is bounded: half a
   * MiB and as much as was appended since the last call.
   *
   * @param freeBytes the free space on the volume; nothing is rewritten unless the copies fit
   * @return whether the caller must {@link #sync}, and call this again
   */
  public synchronized boolean reclaim(long thresholdBytes, long freeBytes) throws IOException {
    long budget = Math.min(MIN_TURN_COST + appendCost, MAX_TURN_COST);
    appendCost = 0;
    if (bytes <= thresholdBytes || sealedBytes <= 2 * live.bytes()) {
      return false;
    }
    int oldest = sealedSizes.firstKey();
    if (sealedSizes.firstEntry().getValue() > freeBytes / 2 && live.bytes(oldest) > freeBytes / 2) {
      return false;
    }
    while (budget > 0 && live.oldestSegment() <= oldest) {
      budget -= rewrite(live.oldestGroup(), oldest);
    }
    return true;
  }

  /**
   * Returns the groups that should compact their logs, oldest first; none unless the log exceeds a
   * size. They need its older half, and all others with entries there have a quarter of that size
   * at most. If the index has far outgrown its heap, those with the largest indexes follow. Takes
   * time in proportion to the number of groups.
   *
   * <p>Until the log exceeds that size by three quarters, a long list ends after a segment's worth
   * of entries. A caller that asks after each half segment thus has the groups compact in turn, and
   * faster than the log grows.
   */
  public synchronized List<Long> groupsToCompact(long thresholdBytes) {
    Set<Long> asked = new LinkedHashSet<>();
    if (bytes > thresholdBytes && !sealedSizes.isEmpty()) {
      // If a thousand groups took their snapshots together, the host's rate would halve for
      // seconds, and it would refuse commands. If the log keeps growing, all groups are asked,
      // because the oldest ones may be unable to compact.
      boolean inTurn = bytes - thresholdBytes < thresholdBytes / 4 * 3;
      long askedBytes = inTurn ? segmentBytes : Long.MAX_VALUE;
      int olderHalf = sealedSizes.firstKey() + sealedSizes.size() / 2;
      asked.addAll(live.largeGroups(olderHalf, thresholdBytes / 4, MIN_ASKED_GROUPS, askedBytes));
    }
    // The groups with the largest indexes need not be old or large, and the host would refuse
    // commands for ever.
    if (indexBytes > 3 * heapBytes / 2) {
      asked.addAll(live.largeIndexes(heapBytes / 2));
    }
    return List.copyOf(asked);
  }

  /**
   * Returns the size of all segments in bytes, with preallocated space. From any thread, without
   * blocking.
   */
  public long bytes() {
    return bytes;
  }

  /**
   * Returns the size at which the log's index would take all the heap that it shares with the
   * cache. The small writes of many groups take the most, about a tenth of their size. From any
   * thread, without blocking.
   */
  public long indexableBytes() {
    long index = indexBytes;
    return index == 0 ? Long.MAX_VALUE : (long) ((double) bytes * heapBytes / index);
  }

  /** Returns the heap that the log's index takes, in bytes. From any thread, without blocking. */
  public long indexBytes() {
    return indexBytes;
  }

  /** Reads a log that another process may be writing. Changes no file, and refuses writes. */
  public static WriteAheadLog readOnly(Path directory, IdentityFile identityFile)
      throws IOException {
    WriteAheadLog log = new WriteAheadLog(directory, identityFile, 0, 0);
    log.close(false);
    LogExtent extent = identityFile.extent();
    if (extent == null) {
      LogRecovery.requireEmpty(directory, identityFile.path());
    } else {
      log.replay(new LogRecovery(directory, extent, id -> log.group(id).index(), true));
    }
    return log;
  }

  private synchronized LogRecovery.Tail replay(LogRecovery recovery) throws IOException {
    LogRecovery.Tail tail = recovery.replay();
    for (GroupLog group : groups.values()) {
      if (!group.index().isComplete()) {
        throw new CorruptedDataException(
            directory, "records of group " + group.id() + " are missing");
      }
      live.update(group);
    }
    return tail;
  }

  /** Returns whether the recovery has erased an incomplete write. */
  public synchronized boolean hadTornTail() {
    return hadTornTail;
  }

  /** Reads the log and makes it durable. Changes nothing unless it is intact. */
  public synchronized void recover() throws IOException {
    LogExtent extent = identityFile.extent();
    if (extent == null) {
      LogRecovery.requireEmpty(directory, identityFile.path());
      return;
    }
    LogRecovery recovery = new LogRecovery(directory, extent, id -> group(id).index(), false);
    LogRecovery.Tail tail = replay(recovery);
    hadTornTail = recovery.torn;
    sealedSizes.putAll(recovery.sizes().headMap(tail.segment().number()));
    sealedBytes = sealedSizes.values().stream().mapToLong(Long::longValue).sum();
    // A killed process may have left renames that are not durable yet.
    DurableFiles.syncDirectory(directory);
    DurableFiles.syncDirectory(requireNonNull(identityFile.path().toAbsolutePath().getParent()));
    writer = SegmentWriter.resume(tail, segmentBytes);
    for (int number : LogRecovery.segments(directory)) {
      if (number < extent.firstSegment()) {
        Files.delete(segment(number).file());
      }
    }
    write(this::recordExtent);
  }

  /** Creates the first segment and then the identity file, which therefore implies a log. */
  public synchronized void create(Owner owner) throws IOException {
    checkUsable();
    try {
      DurableFiles.createDirectories(directory);
      Segment first = Segment.of(directory, owner.directoryId(), 1);
      Files.deleteIfExists(first.file());
      SegmentWriter created = SegmentWriter.create(first, segmentBytes, 0);
      writer = created;
      identityFile.write(owner, extent(created, 1));
      bytes = created.size();
    } catch (Throwable e) {
      failure = e;
      throw e;
    }
  }

  synchronized void append(GroupLog group, List<LogRecord.Append> parts) throws IOException {
    GroupIndex index = group.index();
    if (index.stateSegment() == 0) {
      reset(group, index.state());
    }
    rollIfFull();
    write(
        out -> {
          int start = out.offset();
          long[] positions = new long[parts.size()];
          for (int i = 0; i < positions.length; i++) {
            positions[i] = out.append(group.id(), parts.get(i));
            if (out.bufferedBytes() >= FLUSH_BYTES) {
              out.flush();
            }
          }
          index.append(parts, positions);
          parts.forEach(part -> cache.add(index, part.entries()));
          live.update(group);
          appendCost += out.offset() - start + RECORD_COST;
        });
  }

  synchronized void reset(GroupLog group, LogRecord.State state) throws IOException {
    rollIfFull();
    write(out -> writeState(out, group, state));
  }

  private void writeState(SegmentWriter out, GroupLog group, LogRecord.State state)
      throws IOException {
    group.index().reset(state, out.append(group.id(), state));
    live.update(group);
    if (out.bufferedBytes() >= FLUSH_BYTES) {
      out.flush();
    }
  }

  /** Rewrites a group's state and some of its entries in an old segment, and returns the cost. */
  private long rewrite(GroupLog group, int segment) throws IOException {
    GroupIndex index = group.index();
    EntryIndex.Range range = index.entriesUpTo(segment);
    List<Entry> entries;
    try {
      entries =
          range == null
              ? List.of()
              : group.entries(range.from(), range.to(), EntryIndex.SPAN_BYTES, Long.MAX_VALUE);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    rollIfFull();
    int start = requireNonNull(writer).offset();
    write(
        out -> {
          if (index.stateSegment() != out.segment().number()) {
            writeState(out, group, index.state());
          }
          if (!entries.isEmpty()) {
            long position = out.append(group.id(), new LogRecord.Copy(entries));
            // Readers go to the file as soon as the index refers to the copy.
            out.flush();
            index.move(entries, position);
            live.update(group);
          }
        });
    return requireNonNull(writer).offset()
        - start
        + RECORD_COST * (range == null ? 1L : range.lookups());
  }

  Segment segment(int number) {
    return Segment.of(directory, requireNonNull(identityFile.extent()).logId(), number);
  }

  /** Returns whether a segment's file may have been deleted. */
  boolean isObsolete(int number) {
    return number < requireNonNull(identityFile.extent()).firstSegment();
  }

  public synchronized void close(boolean clean) throws IOException {
    try (SegmentWriter last = writer) {
      if (clean && last != null && failure == null) {
        last.finish();
        recordExtent(last);
      }
    } finally {
      closed = true;
      writer = null;
    }
  }

  private void rollIfFull() throws IOException {
    if (writer != null && writer.offset() >= segmentBytes) {
      write(this::roll);
    }
  }

  // The full segment is durable before the next one exists, so only the last can be torn.
  private void roll(SegmentWriter full) throws IOException {
    full.finish();
    full.close();
    int number = full.segment().number();
    SegmentWriter next =
        SegmentWriter.create(segment(Math.addExact(number, 1)), segmentBytes, full.checksum());
    writer = next;
    sealedSizes.put(number, full.size());
    sealedBytes += full.size();
    recordExtent(next);
  }

  /** Records the extent of the log, all of which is durable, and deletes older segments. */
  private void recordExtent(SegmentWriter out) throws IOException {
    int first = Math.min(out.segment().number(), live.oldestSegment());
    identityFile.write(extent(out, first));
    while (!sealedSizes.isEmpty() && sealedSizes.firstKey() < first) {
      Map.Entry<Integer, Long> oldest = sealedSizes.pollFirstEntry();
      delete(segment(oldest.getKey()).file());
      sealedBytes -= oldest.getValue();
    }
  }

  // A file system frees a file's pages and blocks when it is last closed. For the segments before
  // a snapshot, that would hold up the writes of all groups for hundreds of milliseconds.
  private void delete(Path file) throws IOException {
    FileChannel open;
    try {
      open = FileChannel.open(file);
    } catch (IOException e) {
      Files.deleteIfExists(file);
      return;
    }
    try {
      Files.deleteIfExists(file);
    } finally {
      freeing.execute(() -> closeDeleted(open));
    }
  }

  private static void closeDeleted(FileChannel file) {
    try {
      file.close();
    } catch (IOException e) {
      // Nothing was written through this channel, and the descriptor is released all the same.
    }
  }

  private static LogExtent extent(SegmentWriter out, int first) {
    Segment last = out.segment();
    return new LogExtent(last.logId(), first, last.number(), out.offset(), out.checksum());
  }

  private void write(Write write) throws IOException {
    checkUsable();
    if (writer == null) {
      throw new IllegalStateException(directory + " has no owner yet");
    }
    try {
      Outlined.call(Write::to, write, writer);
    } catch (IOException e) {
      failure = e;
      throw new IOException("cannot write the log in " + directory + ": " + e, e);
    } catch (RuntimeException | Error e) {
      failure = e;
      throw e;
    }
    bytes = sealedBytes + writer.size();
    indexBytes = live.indexBytes();
    if (writer.bufferedBytes() == 0) {
      cache.trim(heapBytes - indexBytes);
    }
  }

  private void checkUsable() throws IOException {
    if (failure != null) {
      throw new IOException("the log in " + directory + " failed earlier: " + failure, failure);
    }
    if (closed) {
      throw new IOException("the log in " + directory + " is closed");
    }
  }

  /** An operation that leaves the log in an unknown state if it fails. */
  private interface Write {
    void to(SegmentWriter out) throws IOException;
  }
}
