// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import static java.lang.Long.compareUnsigned;

import io.raftwire.MemberId;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.ReplicaRecord;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One group's part of the {@link WriteAheadLog}. Each write is atomic, and a crash loses only a
 * suffix of the writes since the last fsync. No write is durable before {@link WriteAheadLog#sync}.
 *
 * <p>The methods of {@link LogStorage} may be called from any thread, reflect a write once it has
 * returned, and never wait for a write or an fsync. Only {@link #entries} may read from the disk;
 * it throws an {@link UncheckedIOException} if that fails.
 */
public final class GroupLog implements LogStorage {

  private static final int MAX_WRITE_BYTES = Segment.MAX_BODY_BYTES - 1024;
  private static final long MAX_VARINT_BYTES = 5;

  // What a read may spend on finding its entries, in bytes of other groups' records.
  private static final long MIN_SEARCH_BYTES = 2 << 20;
  private static final int LOOKUP_BYTES = 8 << 10;

  private final WriteAheadLog log;
  private final long id;
  private final GroupIndex index = new GroupIndex();
  private final LiveData.Share share = new LiveData.Share(this);

  GroupLog(WriteAheadLog log, long id) {
    this.log = log;
    this.id = id;
  }

  /** Returns the identity, or null for a new or removed group. It may not be durable yet. */
  public @Nullable Identity identity() {
    return index.replica().identity();
  }

  /** Returns the member of the group that was last removed here, or null if none was. */
  public @Nullable MemberId tombstone() {
    return index.replica().removed();
  }

  /**
   * Creates the group's replica, or updates its identity.
   *
   * @throws IllegalArgumentException if the replica exists as another member, or if the member's id
   *     is not greater (unsigned) than the {@link #tombstone}'s
   */
  public void writeIdentity(Identity identity) throws IOException {
    synchronized (log) {
      ReplicaRecord now = index.replica();
      MemberId member = identity.member();
      if (now.identity() != null && !now.identity().member().equals(member)) {
        throw new IllegalArgumentException(
            "member of group %s: %s (expected: %s)".formatted(id, member, now.identity().member()));
      }
      if (now.removed() != null && compareUnsigned(member.value(), now.removed().value()) <= 0) {
        throw new IllegalArgumentException(
            "member of group %s: %s (expected: greater than %s, which was removed)"
                .formatted(id, member, now.removed()));
      }
      reset(index.state().with(new ReplicaRecord(now.removals(), now.removed(), identity)));
    }
  }

  /**
   * Replaces the identity and the log with a tombstone, which stays for ever. Does nothing without
   * an identity. Other writes then throw an {@link IllegalStateException} until {@link
   * #writeIdentity} creates a new replica. {@code DataDirectory#deleteRemoved} deletes the files.
   */
  public void remove() throws IOException {
    synchronized (log) {
      ReplicaRecord now = index.replica();
      if (now.identity() != null) {
        ReplicaRecord removed =
            new ReplicaRecord(now.removals() + 1, now.identity().member(), null);
        reset(LogRecord.State.EMPTY.with(removed));
      }
    }
  }

  /**
   * Replaces the identity, with any member id, and discards the entries, snapshot and hard state.
   */
  public void clear(Identity identity) throws IOException {
    synchronized (log) {
      checkNotRemoved();
      ReplicaRecord now = index.replica();
      ReplicaRecord next = new ReplicaRecord(now.removals(), now.removed(), identity);
      reset(LogRecord.State.EMPTY.with(next));
    }
  }

  /**
   * Buffers entries and a hard state until {@link WriteAheadLog#flush} or {@link
   * WriteAheadLog#sync}.
   *
   * @param entries consecutive, possibly none; they replace all entries from their first index on
   * @param hardState null if it is unchanged
   */
  public void append(List<Entry> entries, @Nullable HardState hardState) throws IOException {
    if (entries.isEmpty() && hardState == null) {
      return;
    }
    // Reading an entry costs its whole record, so a large write becomes several.
    List<LogRecord.Append> parts = new ArrayList<>(1);
    int start = 0;
    long total = 0;
    long partStart = 0;
    for (int i = 0; i < entries.size(); i++) {
      if (total - partStart >= EntryIndex.SPAN_BYTES) {
        parts.add(new LogRecord.Append(entries.subList(start, i), null, false));
        start = i;
        partStart = total;
      }
      total += entries.get(i).getSerializedSize() + MAX_VARINT_BYTES;
    }
    checkSize(total);
    List<Entry> rest = start == 0 ? entries : entries.subList(start, entries.size());
    parts.add(new LogRecord.Append(rest, hardState, true));
    synchronized (log) {
      checkNotRemoved();
      index.checkAppend(entries);
      log.append(this, parts);
    }
  }

  /**
   * Records a snapshot of this member's state, which is durable elsewhere, and discards entries. A
   * snapshot older than the recorded one changes nothing.
   *
   * @param keepFrom the first index to keep, at most the snapshot's index + 1; it may be before
   *     {@link #firstIndex}, which then stays
   */
  public void compact(Snapshot snapshot, long keepFrom) throws IOException {
    synchronized (log) {
      checkNotRemoved();
      LogRecord.State now = index.state();
      long covered = snapshot.getMetadata().getIndex();
      long recorded = now.snapshot().getMetadata().getIndex();
      if (compareUnsigned(covered, recorded) < 0) {
        return;
      }
      if (compareUnsigned(covered, now.lastIndex()) > 0) {
        throw GroupIndex.outOfRange("snapshot index", covered, recorded, now.lastIndex());
      }
      boolean discards = compareUnsigned(keepFrom, now.compactedIndex()) > 0;
      long compacted = discards ? keepFrom - 1 : now.compactedIndex();
      if (compareUnsigned(compacted, covered) > 0) {
        throw GroupIndex.outOfRange("keepFrom", keepFrom, 0, covered + 1);
      }
      reset(
          new LogRecord.State(
              compacted,
              term(compacted),
              now.lastIndex(),
              now.hardState(),
              snapshot,
              now.replica()));
    }
  }

  /**
   * Replaces all entries with the leader's snapshot, which is durable elsewhere.
   *
   * @param hardState null if it is unchanged
   */
  public void install(Snapshot snapshot, @Nullable HardState hardState) throws IOException {
    synchronized (log) {
      checkNotRemoved();
      LogRecord.State now = index.state();
      long covered = snapshot.getMetadata().getIndex();
      long recorded = now.snapshot().getMetadata().getIndex();
      if (compareUnsigned(covered, recorded) < 0) {
        throw GroupIndex.outOfRange("snapshot index", covered, recorded, -1);
      }
      long term = snapshot.getMetadata().getTerm();
      HardState next = hardState == null ? now.hardState() : hardState;
      reset(new LogRecord.State(covered, term, covered, next, snapshot, now.replica()));
    }
  }

  /** Returns the last hard state, with a commit index from the snapshot's to the last index. */
  @Override
  public HardState hardState() {
    return index.state().hardState();
  }

  @Override
  public ConfState confState() {
    return index.state().snapshot().getMetadata().getConfState();
  }

  @Override
  public long firstIndex() {
    return index.firstIndex();
  }

  @Override
  public long lastIndex() {
    return index.lastIndex();
  }

  @Override
  public long term(long index) {
    return this.index.term(index);
  }

  /** Returns whether {@link #entries} from an index on would read from the disk at present. */
  @Override
  public boolean isEvicted(long from) {
    return compareUnsigned(from, index.firstCached()) < 0;
  }

  /**
   * Drops the entries up to an index from the cache, so that the garbage collector does not have to
   * copy them. They must be durable, because {@link #entries} then reads them from the disk. From
   * any thread.
   */
  public void evict(long upTo) {
    index.evict(upTo);
  }

  @Override
  public List<Entry> cachedEntries(long from, long to, long maxBytes) {
    return index.locate(from, to, maxBytes).cached();
  }

  @Override
  public boolean hasConfChange(long from, long to, long pageBytes) {
    return index.hasConfChange(from, to);
  }

  /**
   * {@inheritDoc}
   *
   * <p>Entries that are scattered among those of other groups take a lookup each, so the result is
   * then shorter: the caller's thread also serves other groups.
   */
  @Override
  public List<Entry> entries(long from, long to, long maxBytes) {
    return entries(from, to, maxBytes, Math.max(maxBytes, MIN_SEARCH_BYTES));
  }

  List<Entry> entries(long from, long to, long maxBytes, long maxSearchBytes) {
    Batch batch = new Batch(from, maxBytes);
    long generation = 0;
    do {
      GroupIndex.Source source = index.locate(batch.next, to, batch.bytesLeft);
      if (batch.next != from && source.generation() != generation) {
        // Entries were replaced; the result must not mix old and new ones.
        batch = new Batch(from, maxBytes);
        continue;
      }
      generation = source.generation();
      if (!source.cached().isEmpty()) {
        source.cached().forEach(batch::offer);
      } else if (batch.next != to) {
        read(source, batch);
        batch.full |= batch.searchedBytes >= maxSearchBytes && batch.next != from;
      }
    } while (batch.next != to && !batch.full);
    return Collections.unmodifiableList(batch.entries);
  }

  /** Returns the recorded snapshot, or the default instance if there is none. Never empty. */
  @Override
  public Optional<Snapshot> snapshot() {
    return Optional.of(index.state().snapshot());
  }

  long id() {
    return id;
  }

  LiveData.Share share() {
    return share;
  }

  public GroupIndex index() {
    return index;
  }

  private void reset(LogRecord.State state) throws IOException {
    checkSize(state.bodyBytes());
    log.reset(this, state);
  }

  private void checkNotRemoved() {
    if (index.replica().isRemoved()) {
      throw new IllegalStateException("group " + id + " was removed");
    }
  }

  private void read(GroupIndex.Source source, Batch batch) {
    Segment segment = log.segment(Segment.numberAt(source.position()));
    batch.searchedBytes += LOOKUP_BYTES;
    try (SegmentReader reader = new SegmentReader(segment)) {
      int offset = Segment.offsetAt(source.position());
      while (batch.next != source.end() && !batch.full) {
        SegmentReader.Header header = reader.header(offset);
        if (header == null) {
          throw segment.damage(offset, "zeros in place of a record");
        }
        if (header.group() != id) {
          batch.searchedBytes += header.end() - offset;
        } else if (header.type() != LogRecord.STATE) {
          LogRecord record = reader.body(header);
          if (record == null) {
            throw segment.damage(offset, "zeros in the record");
          }
          for (Entry entry : record.entries()) {
            if (entry.getIndex() == batch.next && batch.next != source.end()) {
              batch.offer(entry);
            }
          }
        }
        offset = header.end();
      }
    } catch (IOException e) {
      // The entries of a deleted segment were compacted, replaced or copied; look them up again.
      if (!log.isObsolete(segment.number())) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static void checkSize(long bytes) {
    if (bytes < 0 || bytes > MAX_WRITE_BYTES) {
      throw GroupIndex.outOfRange("bytes in one write", bytes, 0, MAX_WRITE_BYTES);
    }
  }

  /** Collects consecutive entries up to a total size, but at least one. */
  private static final class Batch {

    final List<Entry> entries = new ArrayList<>();
    long next;
    long bytesLeft;
    long searchedBytes;
    boolean full;

    Batch(long from, long maxBytes) {
      next = from;
      bytesLeft = maxBytes;
    }

    void offer(Entry entry) {
      full = full || (!entries.isEmpty() && entry.getSerializedSize() > bytesLeft);
      if (!full) {
        entries.add(entry);
        next++;
        bytesLeft -= entry.getSerializedSize();
        full = bytesLeft <= 0;
      }
    }
  }
}
