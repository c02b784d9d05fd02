// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.member;

import io.raftwire.examples.etcd.EtcdException;
import io.raftwire.examples.etcd.apply.ConfState;
import io.raftwire.examples.etcd.apply.EtcdStore;
import io.raftwire.examples.etcd.apply.Outcome;
import io.raftwire.examples.etcd.apply.Rules;
import io.raftwire.examples.etcd.backend.Backend;
import io.raftwire.examples.etcd.backend.LmdbBackend;
import io.raftwire.examples.etcd.bolt.BoltDump;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.node.Committed;
import io.raftwire.raft.node.LogPart;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * Keeps etcd's store as the log leads to it, in the directory {@code store}. One thread at a time
 * applies. What a crash takes is applied again, since the log keeps all that was not committed
 * here.
 */
public final class StoreKeeper implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(StoreKeeper.class);

  // Address space; the disk has only what is stored.
  private static final long MOST_BYTES = 1L << 38;
  private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration COMPACTION_PAUSE = Duration.ofMillis(1);

  private final StoreDirectory directory;
  private final Rules rules;
  private final AppliedIndex applied = new AppliedIndex();
  private final Sinks.Many<Long> revisions;
  private volatile Opened opened;
  private volatile Consumer<Duration> commitRecorder = took -> {};
  private long committedNanos = System.nanoTime();
  private boolean commitScheduled;
  private boolean compacting;
  private volatile boolean abandoned;
  private boolean closed;

  private record Opened(LmdbBackend backend, EtcdStore store) {

    static Opened of(LmdbBackend backend, Rules rules, @Nullable EtcdStore before) {
      LongSupplier clock = () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
      return new Opened(backend, new EtcdStore(backend, rules, clock, before));
    }
  }

  /**
   * Opens the store, or begins one.
   *
   * @param rules of the cluster
   */
  public StoreKeeper(Path dataDir, Rules rules) throws IOException {
    this.directory = new StoreDirectory(dataDir);
    this.rules = rules;
    this.opened = Opened.of(new LmdbBackend(directory.current(), MOST_BYTES), rules, null);
    this.revisions = Sinks.many().replay().latestOrDefault(store().keys().revision());
  }

  /** The store as it is now; a snapshot from the leader brings another one. */
  public EtcdStore store() {
    return opened.store();
  }

  /**
   * Reads the store as it is now. It stays open until that is done, even if a snapshot brings
   * another one. From any thread.
   */
  public <T extends @Nullable Object> T read(Function<EtcdStore, T> reader) {
    while (true) {
      Opened now = opened;
      try {
        return read(now, reader);
      } catch (IllegalStateException e) {
        if (now.store() == store()) {
          throw e;
        }
      }
    }
  }

  /** An open view keeps the backend open. */
  private static <T extends @Nullable Object> T read(Opened from, Function<EtcdStore, T> reader) {
    Backend.View view = from.backend().view();
    try {
      return reader.apply(from.store());
    } finally {
      view.close();
    }
  }

  /** The store's revision now, and whenever it has grown. */
  public Flux<Long> revisions() {
    return revisions.asFlux();
  }

  /** Who is told how long each commit to the disk took. */
  public void recordCommits(Consumer<Duration> recorder) {
    commitRecorder = recorder;
  }

  /** Waits until an entry is applied; fails with an {@link EtcdException} if that ends before. */
  public Mono<Void> applied(long index) {
    return applied.reached(index, () -> store().appliedIndex());
  }

  /** Does what the log asks for next. */
  public synchronized void apply(Committed<Outcome> next) {
    try {
      if (next instanceof Committed.Command<Outcome> command) {
        command.done(store().apply(command.index(), command.term(), command.data()));
        settle();
      } else if (next instanceof Committed.Own<Outcome> own) {
        apply(own.entry(), own.members());
        settle();
      } else if (next instanceof Committed.Save<Outcome> save) {
        save(save);
      } else if (next instanceof Committed.Restore<Outcome> restore) {
        restore(restore);
      }
      applied.changed(store().appliedIndex());
    } catch (IOException e) {
      abandon();
      throw new UncheckedIOException(e.getMessage(), e);
    } catch (RuntimeException | Error e) {
      // Also for want of memory: a part of a change must not be kept as if it were the whole.
      abandon();
      throw e;
    }
  }

  private void apply(Entry entry, io.raftwire.raftpb.ConfState members) {
    if (entry.getType() == EntryType.EntryNormal) {
      store().apply(entry.getIndex(), entry.getTerm(), entry.getData());
      return;
    }
    store()
        .apply(
            entry.getIndex(),
            entry.getTerm(),
            EtcdMemberFormat.memberChange(ConfChanges.decode(entry)),
            () ->
                new ConfState(
                    members.getVotersList(),
                    members.getLearnersList(),
                    members.getVotersOutgoingList(),
                    members.getLearnersNextList(),
                    members.getAutoLeave()));
  }

  private void settle() {
    revisions.tryEmitNext(store().keys().revision());
    if (store().keys().isCompacting() && !compacting) {
      compacting = true;
      Schedulers.boundedElastic().schedule(this::compactSome);
    }
    commitIfDue();
  }

  /** Does a part of what there is to compact. Between two of them, entries are applied. */
  private synchronized void compactSome() {
    compacting = false;
    if (closed || abandoned) {
      return;
    }
    try {
      boolean more = store().keys().compactSome();
      commitIfDue(); // There may be no entries for a while, and all that is dropped takes memory.
      compacting = more;
    } catch (RuntimeException e) {
      // The next entry has it go on.
      log.warn("not compacted: {}", e.toString());
    }
    if (compacting) {
      Schedulers.boundedElastic()
          .schedule(this::compactSome, COMPACTION_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void commitIfDue() {
    if (opened.backend().isFull()
        || System.nanoTime() - committedNanos > COMMIT_INTERVAL.toNanos()) {
      commit();
    } else if (!commitScheduled) {
      commitScheduled = true;
      Schedulers.boundedElastic()
          .schedule(this::commitRest, COMMIT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** If no entry follows: status, meters and the quota know only the size of what is committed. */
  private synchronized void commitRest() {
    commitScheduled = false;
    if (closed || abandoned) {
      return;
    }
    try {
      commitIfDue();
    } catch (RuntimeException e) {
      // Nothing is lost. The next entry tries again, and stops the member if that fails too.
      log.warn("not committed: {}", e.toString());
    }
  }

  /** For those who come between two entries, of which the first may be applied only in part. */
  private void commitForCopy() {
    if (abandoned) {
      throw new IllegalStateException("the store is closed: " + directory.current());
    }
    commit();
  }

  private void commit() {
    long begin = System.nanoTime();
    store().commit();
    committedNanos = System.nanoTime();
    commitRecorder.accept(Duration.ofNanos(committedNanos - begin));
  }

  /** The store is durable by itself: the log before it can go without a file. */
  private void save(Committed.Save<Outcome> save) {
    commit();
    if (save.needsFile()) {
      Backend.View view = opened.backend().view();
      Schedulers.boundedElastic().schedule(() -> write(view, save));
    } else {
      save.done();
    }
  }

  /** Meanwhile others apply: the view stays as it is. */
  private void write(Backend.View view, Committed.Save<Outcome> save) {
    try (view) {
      write(view, save.file());
    } catch (IOException | RuntimeException e) {
      save.failed(e);
      return;
    }
    save.done();
  }

  /**
   * Writes the store, as of all that is applied now, to a new file such as etcd's. Blocks, but not
   * those who apply.
   */
  public void write(Path file) throws IOException {
    Backend.View view;
    synchronized (this) {
      commitForCopy();
      view = opened.backend().view();
    }
    try (view) {
      write(view, file);
    }
  }

  private void write(Backend.View view, Path file) throws IOException {
    Path parent = Objects.requireNonNull(file.toAbsolutePath().getParent());
    NoRoomException.check(parent, store().size().inUse());
    BoltDump.write(view, file);
  }

  /**
   * Writes the store anew, so that free space in its file is the disk's again. Nothing is applied
   * meanwhile; reads go on.
   */
  public synchronized void defragment() throws IOException {
    commitForCopy();
    NoRoomException.check(directory.current(), store().size().inUse());
    LmdbBackend backend = opened.backend();
    LmdbBackend copy;
    try {
      copy = backend.copyTo(directory.next());
      takePlace(copy);
    } catch (IOException | RuntimeException e) {
      directory.deleteNext(); // If the disk is full, this has filled it.
      throw e;
    }
    closeLater(backend.goOnIn(copy));
  }

  /** Until the new store has the old one's place, a restart finds the snapshot and begins again. */
  private void restore(Committed.Restore<Outcome> restore) throws IOException {
    replace(read(restore.file()));
    log.info(
        "took a snapshot at {}: {} bytes in {}",
        Long.toUnsignedString(restore.index()),
        Files.size(restore.file()),
        restore.file());
    settle();
    restore.done();
  }

  private LmdbBackend read(Path file) throws IOException {
    LmdbBackend backend = new LmdbBackend(directory.next(), MOST_BYTES);
    try {
      BoltDump.read(file, backend);
    } catch (IOException | RuntimeException e) {
      backend.close();
      directory.deleteNext(); // Else it fills a disk that may be full already.
      throw e;
    }
    return backend;
  }

  private void replace(LmdbBackend backend) throws IOException {
    Opened before = opened;
    Opened next = Opened.of(backend, rules, before.store());
    takePlace(backend);
    opened = next;
    next.store().keys().takeWatches(); // Those who are told look for what is new in store().
    closeLater(before.backend());
  }

  /** Before anything is written to the new store: a restart must find what was. */
  private void takePlace(LmdbBackend next) throws IOException {
    try {
      directory.replace();
    } catch (IOException e) {
      next.close();
      throw e;
    }
  }

  /** Those who still read the files before have them until they are done. */
  private static void closeLater(LmdbBackend before) {
    Schedulers.boundedElastic().schedule(before::closeWhenUnused);
  }

  /**
   * Replaces the store by a member's database, which may be ahead of it or behind it. What is
   * missing then comes from the log.
   */
  public synchronized void replace(Path file, LongFunction<LogPart> log) throws IOException {
    long reached = store().appliedIndex();
    replace(read(file));
    while (Long.compareUnsigned(store().appliedIndex(), reached) < 0) {
      List<Entry> entries = log.apply(store().appliedIndex() + 1).entries();
      if (entries.isEmpty()) {
        throw new IOException("the log does not reach back to the snapshot");
      }
      for (Entry entry : entries) {
        // Who the members are, etcd never reads from its store.
        apply(entry, io.raftwire.raftpb.ConfState.getDefaultInstance());
      }
    }
    settle();
  }

  /** Has {@link #close} leave the files as they are, as after a crash. Any thread. */
  public void abandon() {
    abandoned = true;
  }

  /**
   * Commits, unless that makes no sense any more, and closes. After all calls of {@link #apply}.
   * Waits for a compaction's step or a defragmentation: they would go on with files that may be
   * another's by then.
   */
  @Override
  public void close() {
    applied.close();
    synchronized (this) {
      closed = true;
      try (LmdbBackend backend = opened.backend()) {
        if (!abandoned) {
          backend.commit();
        }
      }
    }
  }
}
