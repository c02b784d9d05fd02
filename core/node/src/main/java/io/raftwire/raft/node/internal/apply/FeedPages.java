// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.group.FeedEvent;
import io.raftwire.group.PageMemory;
import io.raftwire.internal.SerialTasks;
import io.raftwire.internal.Wakeups;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raftpb.Entry;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/**
 * Serves the feeds of a replica, whether their subscribers are local or remote. A feed is only a
 * position. On demand, it gets the next page from the {@link RecentEvents}, or else from the log.
 * So a feed without demand holds no page, and the applier waits for none. Thread-safe.
 */
public final class FeedPages {

  /**
   * What has taken effect since the previous page.
   *
   * @param events encoded as {@link FeedEvent} describes; empty in a feed's first page
   * @param position the next page has the events after this one
   */
  public record Page(ByteString events, long position) {}

  /**
   * A replica's log, and the format of its entries.
   *
   * @param split returns the commands of an entry that is not a deadline's
   */
  public record Source(
      LogStorage log, boolean hasTime, Function<Entry, List<SessionCommand>> split) {}

  private record Opened(Source source, RecentEvents recent) {}

  private final NodeContext node;
  private final Effects effects;
  private final Consumer<Throwable> onFailure;
  // Other work on the IO thread, such as a snapshot's transfer, then waits for one read at a time.
  private final SerialTasks reads;
  private volatile @Nullable Opened opened;

  // Guarded by this, like the recent events. The order is fixed, so that a simulation can be
  // repeated.
  private final Set<Cursor> cursors = new LinkedHashSet<>();
  private Set<Cursor> waiting = new LinkedHashSet<>();
  // The state machine has flushed everything up to this position.
  private long end;
  private @Nullable RequestException closed;

  // Accessed on the apply thread. The events of the running batch; null unless there were feeds at
  // its start.
  private @Nullable List<FeedEvent> staged;

  FeedPages(NodeContext node, Effects effects, Consumer<Throwable> onFailure) {
    this.node = node;
    this.effects = effects;
    this.onFailure = onFailure;
    this.reads = new SerialTasks(node.scheduler(Environment.Pool.IO), this::failReplica);
  }

  /** Starts to serve a recovered log, given the memory for the recent events. */
  public synchronized void open(Source source, MemoryBudget.Share budget) {
    effects.forgetBefore(source.log.firstIndex());
    RecentEvents recent = new RecentEvents(budget);
    recent.startAfter(end);
    opened = new Opened(source, recent);
  }

  // ---- on the apply thread

  /** Notes a command that has taken effect, or a deadline without one. */
  void stage(StateMachine.Context call, @Nullable ByteString command) {
    effects.mark(call.position(), call.time(), command == null ? 0 : command.size());
    if (staged != null) {
      staged.add(
          new FeedEvent(
              call.position(),
              call.term(),
              call.time().toEpochMilli(),
              call.rulesVersion(),
              command));
    }
  }

  /** Continues after a snapshot, whose commands were not staged. */
  void skipTo(long position) {
    staged = null;
    publish(position);
  }

  /** Passes the staged events to the feeds, once the state machine has flushed up to a position. */
  void publish(long position) {
    List<RecentEvents.Chunk> chunks = staged == null ? null : RecentEvents.encode(staged);
    Set<Cursor> woken;
    synchronized (this) {
      end = position;
      Opened running = opened;
      if (running != null && (chunks == null || cursors.isEmpty())) {
        running.recent.startAfter(position);
      } else if (running != null) {
        Objects.requireNonNull(chunks).forEach(running.recent::add);
      }
      staged = cursors.isEmpty() ? null : new ArrayList<>();
      if (waiting.isEmpty()) {
        return;
      }
      woken = waiting;
      waiting = new LinkedHashSet<>();
    }
    node.scheduler(Environment.Pool.RESULTS)
        .schedule(() -> Wakeups.batch(() -> woken.forEach(Cursor::advance)));
  }

  // ---- from any thread

  /**
   * Returns the pages from a position on. The first one is empty, so a caller's timeout never
   * covers a transfer. They are signalled on any thread, so a subscriber must not run the
   * application's code. Each one waits for the subscriber's {@link PageMemory}.
   *
   * @param waits whether a later page waits for a command, or else may be empty too
   */
  public Flux<Page> from(long position, boolean waits) {
    return Flux.create(sink -> new Cursor(position, waits, sink).start());
  }

  /** Returns whether this replica lacks the commands from a position on. */
  public boolean lacks(long position) {
    return effects.isGone(position);
  }

  /** Returns the entry that each feed needs next. */
  synchronized LongStream nextEntries() {
    return LongStream.of(
        cursors.stream().mapToLong(cursor -> effects.entryOf(cursor.position)).toArray());
  }

  /** Fails the present feeds, and all later ones. */
  public void close(RequestException cause) {
    synchronized (this) {
      closed = cause;
    }
    fail(cause);
  }

  /** Fails the present feeds. */
  void fail(RequestException cause) {
    List<Cursor> all;
    synchronized (this) {
      all = List.copyOf(cursors);
    }
    all.forEach(cursor -> cursor.sink.error(cause));
  }

  // The log of a replica that has stopped may be closed or removed.
  private void failReplica(Throwable cause) {
    synchronized (this) {
      if (closed != null) {
        return;
      }
    }
    onFailure.accept(cause);
  }

  /** Returns the failure of a feed whose position precedes a member's history. */
  public static CompactedException gone(long position) {
    return gone(
        position, "it was compacted, or is from another cluster, as after a restore or a force");
  }

  /** Returns the failure of a feed that cannot continue at a position. */
  public static CompactedException gone(long position, String cause) {
    String remedy = "get the state from readWithPosition, and continue after its position";
    return new CompactedException(
        Positions.entryIndex(position),
        position,
        "position %d is gone: %s; %s".formatted(position, cause, remedy));
  }

  /** One feed. While it is busy, one thread at a time works on its next page, or it waits. */
  private final class Cursor {
    private final FluxSink<Page> sink;
    private final boolean waits;
    private final PageMemory memory;
    private final Source source = Objects.requireNonNull(opened).source;
    private final RecentEvents recent = Objects.requireNonNull(opened).recent;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile long position;
    // Null unless the last page was from the log.
    private Effects.@Nullable Reader reader;

    Cursor(long position, boolean waits, FluxSink<Page> sink) {
      this.waits = waits;
      this.memory = PageMemory.of(sink.contextView());
      this.position = position;
      this.sink = sink;
    }

    void start() {
      RequestException refusal;
      synchronized (FeedPages.this) {
        refusal = closed;
        cursors.add(this);
      }
      sink.onDispose(this::remove);
      if (refusal != null) {
        sink.error(refusal);
      } else if (effects.isGone(position)) {
        sink.error(gone(position));
      } else {
        sink.next(new Page(ByteString.EMPTY, position - 1));
        sink.onRequest(count -> resume());
      }
    }

    private void remove() {
      synchronized (FeedPages.this) {
        cursors.remove(this);
        waiting.remove(this);
        if (cursors.isEmpty()) {
          recent.startAfter(end);
        }
      }
    }

    private void resume() {
      if (sink.requestedFromDownstream() > 0 && busy.compareAndSet(false, true)) {
        advance();
      }
    }

    /** Emits the next page, starts to read it, or waits for it. */
    void advance() {
      List<RecentEvents.Chunk> chunks = List.of();
      boolean inLog;
      long lastIndex;
      synchronized (FeedPages.this) {
        if (!cursors.contains(this)) {
          return;
        }
        // The reader takes whole entries.
        lastIndex = end / Positions.PER_ENTRY;
        inLog = !recent.covers(position) && Positions.entryIndex(position) <= lastIndex;
        if (recent.covers(position)) {
          reader = null;
          chunks = recent.from(position, FeedEvent.PAGE_BYTES);
          position = chunks.isEmpty() ? Math.max(position, end + 1) : position;
        }
        if (waits && !inLog && chunks.isEmpty()) {
          memory.release();
          waiting.add(this);
          return;
        }
      }
      if (!inLog) {
        emit(join(chunks));
      } else if (memory.reserve(FeedEvent.PAGE_BYTES, this::advance)) {
        reads.add(() -> read(lastIndex));
      }
    }

    private Page join(List<RecentEvents.Chunk> chunks) {
      ByteString events = ByteString.EMPTY;
      for (RecentEvents.Chunk chunk : chunks) {
        events =
            events.isEmpty()
                ? FeedEvent.from(position, chunk.events())
                : events.concat(chunk.events());
      }
      return new Page(events, chunks.isEmpty() ? position - 1 : chunks.getLast().position());
    }

    // On the IO thread.
    private void read(long lastIndex) {
      if (sink.isCancelled()) {
        return;
      }
      Effects.Reader own =
          reader != null ? reader : effects.new Reader(source.hasTime, source.split);
      reader = own;
      long first = own.next(position);
      List<FeedEvent> events;
      try {
        List<Entry> entries =
            first > lastIndex
                ? List.of()
                : source.log.entries(first, lastIndex + 1, FeedEvent.PAGE_BYTES);
        events = own.read(entries, position);
      } catch (CompactedException e) {
        // A compaction since the last check may have taken only entries without effect.
        events = own.next(position) > first ? own.read(List.of(), position) : null;
      }
      if (events == null) {
        sink.error(gone(position));
      } else if (events.isEmpty()) {
        position = Math.max(position, own.lastPosition() + 1);
        advance();
      } else {
        emit(new Page(FeedEvent.encode(events), own.lastPosition()));
      }
    }

    private void emit(Page page) {
      // A page that has to wait is dropped, since no budget would cover it meanwhile.
      if (!memory.reserve(page.events.size(), this::advance)) {
        return;
      }
      position = page.position + 1;
      sink.next(page);
      busy.set(false);
      resume();
    }
  }
}
