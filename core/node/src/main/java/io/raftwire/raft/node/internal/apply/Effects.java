// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.group.FeedEvent;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.proto.EffectsRecord;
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
import org.jspecify.annotations.Nullable;

/**
 * What a reader of the log needs besides the entries. The log does not show which commands were
 * duplicates or were rejected, which deadlines were still due, or the time and the rules of most
 * entries. Thread-safe.
 *
 * <p>Each command and each other entry has a <em>count</em>: its entry's index, plus the commands
 * since this member's start that have preceded another one in their entry. One bit per count is set
 * if it has taken effect. A reader starts at an anchor, and derives the counts and times from
 * there.
 */
final class Effects {

  // An anchor for each entry would take a good part of the heap on a host with many groups.
  private static final int ANCHOR_DISTANCE = 256;
  // A reader starts at an anchor, so with large commands it would otherwise read a lot in vain.
  private static final int ANCHOR_BYTES = 1 << 20;
  // While snapshots fail, the bits and the anchors would otherwise fill the heap.
  private static final int MAX_COUNTS = 1 << 25;

  /** What holds at the start of an entry, and the last effect before that entry. */
  private record Anchor(long count, long millis, int rulesVersion, long lastEffect) {}

  // Guarded by this. There is an anchor at or before each entry that has taken effect.
  private final NavigableMap<Long, Anchor> anchors = new TreeMap<>();
  private BitSet effective = new BitSet(0);
  private long firstCount;
  private long lastAnchorCount;
  private long bytesSinceAnchor;
  // No reader needs an earlier entry, and the log may not have one.
  private long firstIndex = 1;
  // The positions of the last effect, and of the last one that is forgotten. Where those are not
  // known, they are upper bounds. A reader can start at any position after the second.
  private long lastEffect;
  private long gone;
  // The position after which this cluster's log begins, or 0 if it has taken over another's state.
  private long origin;

  // Accessed on the apply thread: what the next count and that of its entry add to the index.
  private long shared;
  private long sharedBeforeEntry;
  private int rulesVersion;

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

  /** Notes the rules that are in force from now on. */
  void setRulesVersion(int version) {
    rulesVersion = version;
  }

  /** Lets the counts equal the indexes again, as at a start. No anchor may have an older count. */
  void resetCounts() {
    shared = 0;
    sharedBeforeEntry = 0;
  }

  /** Notes that the position that the applier is about to pass has taken effect. */
  synchronized void mark(long position, Instant time, long bytes) {
    long index = Positions.entryIndex(position);
    if (index < firstIndex) {
      gone = position;
    } else {
      if (anchors.isEmpty()
          || index + sharedBeforeEntry - lastAnchorCount >= ANCHOR_DISTANCE
          || (bytesSinceAnchor >= ANCHOR_BYTES && index > Positions.entryIndex(lastEffect))) {
        anchor(index, time);
      }
      if (index + shared - firstCount > MAX_COUNTS) {
        forgetBefore((anchors.firstKey() + index) / 2);
      }
      effective.set(Math.toIntExact(index + shared - firstCount));
      bytesSinceAnchor += bytes;
    }
    lastEffect = position;
  }

  /** Lets readers start at the entry that is applied now or next, given the time there. */
  synchronized void anchor(long index, Instant time) {
    if (index >= firstIndex) {
      lastAnchorCount = index + sharedBeforeEntry;
      firstCount = anchors.isEmpty() ? lastAnchorCount : firstCount;
      bytesSinceAnchor = 0;
      anchors.put(
          index, new Anchor(lastAnchorCount, time.toEpochMilli(), rulesVersion, lastEffect));
    }
  }

  /** Returns what a snapshot of the last applied entry stores, so that a restart loses nothing. */
  synchronized EffectsRecord capture(long index, Instant time) {
    anchor(index + 1, time);
    EffectsRecord.Builder stored =
        EffectsRecord.newBuilder()
            .setIndex(index)
            .setFirstIndex(firstIndex)
            .setGone(gone)
            .setOrigin(origin)
            .setLastEffect(lastEffect)
            .setEffective(ByteString.copyFrom(effective.toByteArray()));
    anchors.forEach(
        (at, anchor) ->
            stored
                .addAnchorsBuilder()
                .setIndex(at)
                .setCount(anchor.count - shared)
                .setMillis(anchor.millis)
                .setRulesVersion(anchor.rulesVersion)
                .setLastEffect(anchor.lastEffect));
    return stored.build();
  }

  /** Replaces everything with what the snapshot at an index has stored, from an entry on. */
  synchronized void load(long index, EffectsRecord stored, long fromIndex) {
    startAfter(Positions.of(index));
    origin = 0;
    // An earlier release has stored nothing. After a restore or a force, it is another cluster's.
    if (stored.getIndex() != index) {
      return;
    }
    firstIndex = stored.getFirstIndex();
    gone = stored.getGone();
    origin = stored.getOrigin();
    lastEffect = stored.getLastEffect();
    effective = BitSet.valueOf(stored.getEffective().asReadOnlyByteBuffer());
    for (EffectsRecord.Anchor each : stored.getAnchorsList()) {
      lastAnchorCount = each.getCount() + shared;
      firstCount = anchors.isEmpty() ? lastAnchorCount : firstCount;
      anchors.put(
          each.getIndex(),
          new Anchor(
              lastAnchorCount, each.getMillis(), each.getRulesVersion(), each.getLastEffect()));
    }
    forgetBefore(fromIndex);
  }

  /** Notes that the cluster's log begins after a position. Lower ones are another cluster's. */
  synchronized void beginAfter(long position) {
    startAfter(position);
    origin = position;
  }

  /** Forgets everything up to a position. A store may have only a part of an entry. */
  synchronized void startAfter(long position) {
    anchors.clear();
    effective = new BitSet(0);
    firstIndex = Positions.entryIndex(position + 1);
    lastEffect = position;
    gone = position;
  }

  /** Forgets what precedes the first anchor from an index on. */
  synchronized void forgetBefore(long index) {
    if (index <= firstIndex) {
      return;
    }
    anchors.headMap(index).clear();
    if (anchors.isEmpty()) {
      startAfter(lastEffect);
      firstIndex = Math.max(index, Positions.entryIndex(lastEffect) + 1);
      return;
    }
    Anchor first = anchors.firstEntry().getValue();
    int length = effective.length();
    firstIndex = index;
    gone = first.lastEffect;
    effective = effective.get((int) Math.min(length, first.count - firstCount), length);
    firstCount = first.count;
  }

  /** Returns whether a reader from a position would miss an effect. */
  synchronized boolean isGone(long position) {
    return resolve(position) <= gone;
  }

  /** Returns the entry that a reader from a position needs first. */
  synchronized long entryOf(long position) {
    return Positions.entryIndex(resolve(position));
  }

  // Position 1 stands for the start in every cluster.
  private long resolve(long position) {
    return position == 1 ? origin + 1 : position;
  }

  /** Returns the first entry that a reader of all effects since a time needs, if there is one. */
  synchronized long firstEntrySince(long millis) {
    long first = anchors.isEmpty() ? Long.MAX_VALUE : anchors.firstKey();
    for (Map.Entry<Long, Anchor> each : anchors.entrySet()) {
      if (each.getValue().millis >= millis) {
        break;
      }
      first = each.getKey();
    }
    return first;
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
    private int rules;
    private long next;

    Reader(boolean hasTime, Function<Entry, List<SessionCommand>> split) {
      this.hasTime = hasTime;
      this.split = split;
    }

    /** Returns the index of the next entry to read for a position that is applied. */
    long next(long position) {
      synchronized (Effects.this) {
        // The caller may have dropped the last page.
        if (next < firstIndex || next > entryOf(position)) {
          next = Math.max(firstIndex, anchorOf(Positions.entryIndex(position)));
          count = Long.MIN_VALUE;
        }
        return next;
      }
    }

    /**
     * Returns what has taken effect of as many of the next entries as fit into a page, or null if
     * the position is gone.
     */
    @Nullable List<FeedEvent> read(List<Entry> entries, long position) {
      // The applier must not wait for the decoding.
      List<List<Optional<SessionCommand>>> contents = firstPage(entries);
      List<FeedEvent> events = new ArrayList<>();
      synchronized (Effects.this) {
        if (isGone(position)) {
          return null;
        }
        for (int i = 0; i < contents.size(); i++) {
          read(entries.get(i), contents.get(i), events);
        }
      }
      next += contents.size();
      events.removeIf(event -> event.position() < position);
      return events;
    }

    /** Returns the position up to which this reader has passed all entries. */
    long lastPosition() {
      return Positions.of(next - 1);
    }

    // The event of a small command is several times its size in the log.
    private List<List<Optional<SessionCommand>>> firstPage(List<Entry> entries) {
      List<List<Optional<SessionCommand>>> page = new ArrayList<>();
      long bytes = 0;
      for (Entry entry : entries) {
        List<Optional<SessionCommand>> commands = contents(entry);
        for (Optional<SessionCommand> command : commands) {
          bytes += FeedEvent.HEAD_BYTES + (command.isEmpty() ? 0 : command.get().command().size());
        }
        if (bytes > FeedEvent.PAGE_BYTES && !page.isEmpty()) {
          break;
        }
        page.add(commands);
      }
      return page;
    }

    private List<Optional<SessionCommand>> contents(Entry entry) {
      return entry.getType() != EntryType.EntryNormal
              || entry.getData().isEmpty()
              || (hasTime && Timestamps.isAlone(entry.getData()))
          ? List.of(Optional.empty())
          : split.apply(entry).stream().map(Optional::of).toList();
    }

    private void read(
        Entry entry, List<Optional<SessionCommand>> commands, List<FeedEvent> events) {
      Anchor anchor = anchors.get(entry.getIndex());
      if (anchor != null) {
        count = anchor.count;
        millis = anchor.millis;
        rules = anchor.rulesVersion;
      }
      if (hasTime && entry.getType() == EntryType.EntryNormal) {
        long own = Timestamps.read(entry.getData());
        millis = Timestamps.isReset(entry.getData()) ? own : Math.max(millis, own);
      }
      long position = Positions.of(entry.getIndex()) - commands.size();
      for (Optional<SessionCommand> command : commands) {
        position++;
        if (command.isPresent() && command.get().isOfLeader()) {
          rules = Math.max(rules, command.get().leaderEntry().getRulesVersion());
        } else if (count >= firstCount && effective.get(Math.toIntExact(count - firstCount))) {
          ByteString data = command.map(SessionCommand::command).orElse(null);
          events.add(new FeedEvent(position, entry.getTerm(), millis, rules, data));
        }
        count++;
      }
    }
  }
}
