// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * What a reader of the log needs besides the entries. The log does not show which commands were
 * duplicates or were rejected, which deadlines were still due, or the time of most entries.
 * Thread-safe.
 *
 * <p>Each command and each other entry has a <em>count</em>: its entry's index, plus the commands
 * since this member's start that have preceded another one in their entry. One bit per count is set
 * if it has taken effect. A reader starts at an anchor, and derives the counts and times from
 * there.
 */
final class Effects {

  // An anchor for each entry would take a good part of the heap on a host with many groups.
  private static final int ANCHOR_DISTANCE = 256;
  // While snapshots fail, the bits and the anchors would otherwise fill the heap.
  private static final int MAX_COUNTS = 1 << 25;

  /** A command that has taken effect, or a deadline without one. */
  record Call(long position, long term, Instant time, Optional<ByteString> command) {}

  /**
   * The count and the time at the start of an entry. Nothing has taken effect from {@code
   * quietFrom} until that entry.
   */
  private record Anchor(long count, long millis, long quietFrom) {}

  // Guarded by this. There is an anchor at or before each entry that has taken effect.
  private final NavigableMap<Long, Anchor> anchors = new TreeMap<>();
  private BitSet effective = new BitSet(0);
  private long firstCount;
  private long lastAnchorCount;
  private long firstIndex = 1;
  private long lastEffectiveIndex;
  // The state had everything up to this position when this member started.
  private long startPosition;

  // Accessed on the apply thread: what the next count and that of its entry add to the index.
  private long shared;
  private long sharedBeforeEntry;

  /**
   * Notes that the applier has passed a position, and returns by how much counts exceed indexes.
   */
  long passed(long position) {
    if (position % Positions.PER_ENTRY == 0) {
      sharedBeforeEntry = shared;
    } else {
      shared++;
    }
    return shared;
  }

  /** Notes that the position that the applier is about to pass has taken effect. */
  synchronized void mark(long position, Instant time) {
    long index = Positions.entryIndex(position);
    if (index >= firstIndex) {
      if (anchors.isEmpty() || index + sharedBeforeEntry - lastAnchorCount >= ANCHOR_DISTANCE) {
        anchor(index, time);
      }
      if (index + shared - firstCount > MAX_COUNTS) {
        forgetBefore((anchors.firstKey() + index) / 2);
      }
      effective.set(Math.toIntExact(index + shared - firstCount));
      lastEffectiveIndex = index;
    }
  }

  /** Lets readers start at the entry that is applied now or next, given the time there. */
  synchronized void anchor(long index, Instant time) {
    if (index >= firstIndex) {
      lastAnchorCount = index + sharedBeforeEntry;
      firstCount = anchors.isEmpty() ? lastAnchorCount : firstCount;
      anchors.put(index, new Anchor(lastAnchorCount, time.toEpochMilli(), lastEffectiveIndex + 1));
    }
  }

  /** Notes the position of the recovered state. A store may have only a part of an entry. */
  synchronized void startAfter(long position) {
    startPosition = position;
    forgetBefore(Positions.entryIndex(position + 1));
  }

  /** Forgets what precedes the first anchor from an index on. No reader can start there. */
  synchronized void forgetBefore(long index) {
    if (index <= firstIndex) {
      return;
    }
    anchors.headMap(index).clear();
    if (anchors.isEmpty()) {
      firstIndex = Math.max(index, lastEffectiveIndex + 1);
      effective = new BitSet(0);
      return;
    }
    Anchor first = anchors.firstEntry().getValue();
    int length = effective.length();
    firstIndex = Math.max(index, first.quietFrom);
    effective = effective.get((int) Math.min(length, first.count - firstCount), length);
    firstCount = first.count;
  }

  /** Returns the entry at which a reader of an index has to start. */
  synchronized long anchorOf(long index) {
    return Objects.requireNonNullElse(anchors.floorKey(index), index);
  }

  /** Returns about how many commands and other entries lie between two indexes. */
  synchronized long distance(long from, long to) {
    return to - from + sharedAt(to) - sharedAt(from);
  }

  private long sharedAt(long index) {
    Map.Entry<Long, Anchor> near = anchors.floorEntry(index);
    near = near == null ? anchors.firstEntry() : near;
    return near == null ? 0 : near.getValue().count - near.getKey();
  }

  /** Reads consecutive entries that are applied. Accessed by one thread at a time. */
  final class Reader {
    private final boolean hasTime;
    private final Function<Entry, List<SessionCommand>> split;
    // It is negative until the first anchor.
    private long count = Long.MIN_VALUE;
    private long millis;

    Reader(boolean hasTime, Function<Entry, List<SessionCommand>> split) {
      this.hasTime = hasTime;
      this.split = split;
    }

    /** Returns the index at which to start for a position whose entry is applied. */
    long start(long position) {
      synchronized (Effects.this) {
        if (position <= startPosition) {
          throw new CompactedException(Positions.entryIndex(position));
        }
        return anchorOf(Positions.entryIndex(position));
      }
    }

    /** Returns what has taken effect of the next entries. */
    List<Call> read(List<Entry> entries) {
      // The applier must not wait for the decoding.
      List<List<Optional<ByteString>>> contents = entries.stream().map(this::contents).toList();
      List<Call> calls = new ArrayList<>();
      synchronized (Effects.this) {
        if (entries.get(0).getIndex() < firstIndex) {
          throw new CompactedException(entries.get(0).getIndex());
        }
        for (int i = 0; i < entries.size(); i++) {
          read(entries.get(i), contents.get(i), calls);
        }
      }
      return calls;
    }

    private List<Optional<ByteString>> contents(Entry entry) {
      return entry.getType() != EntryType.EntryNormal
              || entry.getData().isEmpty()
              || (hasTime && Timestamps.isAlone(entry.getData()))
          ? List.of(Optional.empty())
          : split.apply(entry).stream().map(each -> Optional.of(each.ownCommand())).toList();
    }

    private void read(Entry entry, List<Optional<ByteString>> commands, List<Call> calls) {
      Anchor anchor = anchors.get(entry.getIndex());
      if (anchor != null) {
        count = anchor.count;
        millis = anchor.millis;
      }
      if (hasTime && entry.getType() == EntryType.EntryNormal) {
        long own = Timestamps.read(entry.getData());
        millis = Timestamps.isReset(entry.getData()) ? own : Math.max(millis, own);
      }
      long position = Positions.of(entry.getIndex()) - commands.size();
      for (Optional<ByteString> command : commands) {
        position++;
        if (count >= firstCount && effective.get(Math.toIntExact(count - firstCount))) {
          calls.add(new Call(position, entry.getTerm(), Instant.ofEpochMilli(millis), command));
        }
        count++;
      }
    }
  }
}
