// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftwire.CheckReturnValue;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Tests what {@link RawNode} and {@code RaftDriver} rely on in a {@link LogStorage}. Extend it in a
 * project that has JUnit Jupiter 5 or later. After each write, a test compares all that the storage
 * returns with what was written. It does so again after a {@link #reopen}.
 *
 * <p>The tests cannot detect a missing fsync, nor a write that a crash would leave incomplete.
 *
 * @param <S> the storage under test
 */
@SuppressWarnings("exports") // A transitive requirement would force JUnit on the module's users.
public abstract class LogStorageContract<S extends LogStorage> {

  @SuppressWarnings("NullAway.Init")
  private S storage;

  // What the storage must return. The log includes the compacted entries.
  private final NavigableMap<Long, Entry> log = new TreeMap<>();
  private HardState hardState = HardState.getDefaultInstance();
  private Snapshot snapshot = Snapshot.getDefaultInstance();
  private long minCompacted;
  private long maxCompacted;

  /** JUnit creates an instance for each test. */
  protected LogStorageContract() {}

  /** Returns a new, empty storage. Called once for each test. */
  protected abstract S open() throws Exception;

  /** Saves as the function of {@code RaftDriver.saveWith} does. */
  @CheckReturnValue
  protected abstract Mono<Void> save(S storage, LogWrite write);

  /**
   * Records a snapshot unless the present one is at least as late, and may compact the log as far
   * as the checkpoint allows. {@link LogStorage#snapshot} must return the data.
   */
  @CheckReturnValue
  protected abstract Mono<Void> createSnapshot(S storage, Checkpoint at, ByteString data);

  /** Closes the storage, and opens its data again. One in memory returns its argument. */
  protected abstract S reopen(S storage) throws Exception;

  /** Releases the storage after a test. The default does nothing. */
  protected void close(S storage) throws Exception {}

  /** Opens the test's storage. */
  @BeforeEach
  public final void openStorage() throws Exception {
    storage = open();
    log.put(0L, Entry.getDefaultInstance());
  }

  /** Closes the test's storage. */
  @AfterEach
  public final void closeStorage() throws Exception {
    close(storage);
  }

  /** A new storage has no entries, no hard state and no snapshot. */
  @Test
  public void startsEmpty() throws Exception {
    verifyAndReopen();
  }

  /** A null hard state keeps the last one. */
  @Test
  public void keepsEntriesAndTheLastHardState() throws Exception {
    write(null, List.of(), hardState(1, 0));
    verifyAndReopen();
    write(null, entries(1, 4, 1), null);
    write(null, entries(5, 9, 2), hardState(2, 3));
    write(null, entries(10, 10, 2), null);
    verifyAndReopen();
    HardState committed = hardState(2, 10);
    await(new LogWrite(null, List.of(), committed));
    write(null, entries(11, 11, 2), null); // This makes the earlier write durable too.
    verifyAndReopen();
  }

  /** Entries replace all those from their first index on. */
  @Test
  public void replacesASuffix() throws Exception {
    write(null, entries(1, 8, 1), hardState(1, 2));
    write(null, entries(7, 10, 2), hardState(2, 2));
    verifyAndReopen();
    write(null, entries(4, 5, 3), hardState(3, 2));
    verifyAndReopen();
    write(null, entries(6, 7, 3), null);
    verifyAndReopen();
  }

  /** A received snapshot replaces all entries, also those after its index. */
  @Test
  public void installsAReceivedSnapshot() throws Exception {
    write(null, entries(1, 10, 1), hardState(1, 2));
    write(snapshot(6, 2), List.of(), hardState(2, 6));
    verifyAndReopen();
    write(snapshot(20, 3), entries(21, 24, 4), hardState(4, 22));
    verifyAndReopen();
  }

  /** A snapshot of its own compacts no more than the checkpoint allows. */
  @Test
  public void sparesTheEntriesThatAMemberNeeds() throws Exception {
    write(null, entries(1, 4, 1), null);
    write(null, entries(5, 12, 2), hardState(2, 12));
    takeSnapshot(snapshot(3, 1), Mono.empty());
    takeSnapshot(snapshot(8, 2), Mono.just(4L));
    takeSnapshot(snapshot(9, 2), Mono.just(2L));
    verifyAndReopen();
    takeSnapshot(snapshot(12, 2), Mono.just(12L));
    verifyAndReopen();
    write(null, entries(13, 14, 2), null);
    verifyAndReopen();
  }

  /** The driver applies an entry without waiting for the write of its commit index. */
  @Test
  public void takesASnapshotAheadOfTheSavedCommitIndex() throws Exception {
    write(null, entries(1, 10, 1), hardState(1, 3));
    takeSnapshot(snapshot(8, 1), Mono.just(8L));
    verifyAndReopen();
    write(null, entries(11, 11, 1), hardState(1, 5)); // It was queued before the snapshot.
    verifyAndReopen();
  }

  /** A later snapshot, such as the leader's, can overtake one that is being taken. */
  @Test
  public void ignoresASnapshotThatIsOutOfDate() throws Exception {
    write(null, entries(1, 10, 1), hardState(1, 10));
    takeSnapshot(snapshot(6, 1), Mono.just(6L));
    takeSnapshot(snapshot(4, 1), Mono.just(4L));
    write(snapshot(20, 2), entries(21, 22, 2), hardState(2, 20));
    takeSnapshot(snapshot(9, 1), Mono.just(9L));
    verifyAndReopen();
  }

  /** The entries of a message are read on other threads, long after the call. */
  @Test
  public void neverChangesAReturnedList() {
    write(null, entries(1, 6, 1), hardState(1, 2));
    List<Entry> returned = storage.entries(1, 7, Long.MAX_VALUE);
    List<Entry> copy = List.copyOf(returned);
    write(null, entries(3, 8, 2), hardState(2, 8));
    takeSnapshot(snapshot(5, 2), Mono.just(5L));
    assertEquals(copy, returned);
  }

  /** The algorithm reads the saved entries while the save stage replaces later ones. */
  @Test
  public void isReadDuringASave() throws Exception {
    write(null, entries(1, 2, 1), hardState(1, 1));
    AtomicLong saved = new AtomicLong(1);
    CompletableFuture<Void> saves =
        Flux.range(2, 30)
            .concatMap(
                i ->
                    Mono.fromRunnable(() -> await(new LogWrite(null, entries(i, i + 1, i), null)))
                        .doOnSuccess(done -> saved.set(i))
                        .subscribeOn(Schedulers.boundedElastic()))
            .then()
            .toFuture();
    try {
      do {
        long index = saved.get();
        assertTrue(storage.lastIndex() >= index, "lastIndex includes a completed save");
        assertEquals(index, storage.term(index), "term");
        assertEquals(entries(index, index, index), storage.entries(index, index + 1, 0));
      } while (!saves.isDone());
    } finally {
      saves.join();
    }
    verifyAndReopen();
  }

  private void write(@Nullable Snapshot received, List<Entry> entries, @Nullable HardState state) {
    await(new LogWrite(received, entries, state));
    verify();
  }

  private void await(LogWrite write) {
    save(storage, write).block();
    Snapshot received = write.snapshot();
    if (received != null) {
      snapshot = received;
      minCompacted = snapshotIndex();
      maxCompacted = snapshotIndex();
      log.clear();
      log.put(snapshotIndex(), entry(snapshotIndex(), received.getMetadata().getTerm()));
    }
    for (Entry entry : write.entries()) {
      log.tailMap(entry.getIndex()).clear();
      log.put(entry.getIndex(), entry);
    }
    if (write.hardState() != null) {
      hardState = write.hardState();
    }
  }

  private void takeSnapshot(Snapshot own, Mono<Long> compactable) {
    if (own.getMetadata().getIndex() > snapshotIndex()) {
      snapshot = own;
    }
    // A member that the leader stops sparing entries for must get the new snapshot.
    Mono<Long> afterRecording = compactable.doFirst(this::verifySnapshot);
    createSnapshot(storage, new Checkpoint(own.getMetadata(), max -> afterRecording), own.getData())
        .block();
    maxCompacted = Math.max(maxCompacted, compactable.blockOptional().orElse(0L));
    verify();
  }

  private void verifyAndReopen() throws Exception {
    verify();
    storage = reopen(storage);
    maxCompacted = snapshotIndex(); // A restarted member does not lead, so it spares no entries.
    verify();
    // As the driver does. This throws if the commit index does not fit the log.
    RawNode restarted =
        new RawNode(
            RaftConfig.builder(1, storage, n -> 0)
                .asyncStorageWrites(true)
                .applied(snapshotIndex())
                .build());
    assertEquals(hardState.getTerm(), restarted.status().term(), "term after a restart");
  }

  private void verify() {
    verifySnapshot();
    // The storage may raise the commit index to that of the snapshot.
    HardState stored = storage.hardState();
    assertEquals(hardState.getTerm(), stored.getTerm(), "term of the hard state");
    assertEquals(hardState.getVote(), stored.getVote(), "vote");
    long commit = hardState.getCommit();
    assertBetween(commit, Math.max(commit, snapshotIndex()), stored.getCommit(), "commit index");

    long compacted = storage.firstIndex() - 1;
    assertBetween(minCompacted, maxCompacted, compacted, "firstIndex() - 1");
    assertEquals(log.lastKey(), storage.lastIndex(), "lastIndex");
    for (Entry entry : log.tailMap(compacted).values()) {
      assertEquals(entry.getTerm(), storage.term(entry.getIndex()), "term of " + entry.getIndex());
    }
    if (compacted > 0) {
      assertThrows(CompactedException.class, () -> storage.term(compacted - 1));
      assertThrows(CompactedException.class, () -> storage.entries(compacted, compacted + 1, 1));
    }
    for (long from = compacted + 1; from <= log.lastKey(); from++) {
      for (long to = from + 1; to <= log.lastKey() + 1; to++) {
        verifyRange(from, to);
      }
    }
  }

  private void verifySnapshot() {
    Snapshot stored = storage.snapshot().orElse(Snapshot.getDefaultInstance());
    assertEquals(snapshot.getMetadata(), stored.getMetadata(), "metadata of the snapshot");
    assertEquals(snapshot.getData(), stored.getData(), "data of the snapshot");
    assertEquals(snapshot.getMetadata().getConfState(), storage.confState(), "confState");
  }

  private void verifyRange(long from, long to) {
    List<Entry> expected = List.copyOf(log.subMap(from, to).values());
    String range = "[%s, %s)".formatted(from, to);
    for (long maxBytes : new long[] {0, bytes(expected) - 1, Long.MAX_VALUE}) {
      List<Entry> read = new ArrayList<>();
      while (read.size() < expected.size()) {
        List<Entry> page = storage.entries(from + read.size(), to, maxBytes);
        assertFalse(page.isEmpty(), "at least one entry of " + range);
        assertTrue(page.size() == 1 || bytes(page) <= maxBytes, "maxBytes limits " + range);
        read.addAll(page);
      }
      assertEquals(expected, read, "entries of " + range);
    }
    assertEquals(
        expected.stream().anyMatch(entry -> entry.getType() != EntryType.EntryNormal),
        storage.hasConfChange(from, to, 1),
        "hasConfChange in " + range);
  }

  private static void assertBetween(long min, long max, long actual, String name) {
    assertTrue(
        min <= actual && actual <= max,
        "%s: %s (expected: %s to %s)".formatted(name, actual, min, max));
  }

  private long snapshotIndex() {
    return snapshot.getMetadata().getIndex();
  }

  private static long bytes(List<Entry> entries) {
    return entries.stream().mapToLong(Entry::getSerializedSize).sum();
  }

  private static List<Entry> entries(long first, long last, long term) {
    return LongStream.rangeClosed(first, last).mapToObj(index -> entry(index, term)).toList();
  }

  // The type depends on the term too, so that a replacement adds and removes configuration changes.
  private static Entry entry(long index, long term) {
    EntryType type =
        switch ((int) (index + term) % 7) {
          case 0 -> EntryType.EntryConfChange;
          case 4 -> EntryType.EntryConfChangeV2;
          default -> EntryType.EntryNormal;
        };
    ByteString data = ByteString.copyFromUtf8((index + "/" + term).repeat((int) index % 5));
    return Entry.newBuilder().setIndex(index).setTerm(term).setType(type).setData(data).build();
  }

  private static HardState hardState(long term, long commit) {
    return HardState.newBuilder()
        .setTerm(term)
        .setVote(term % 2 == 0 ? -1 : term + 1)
        .setCommit(commit)
        .build();
  }

  private static Snapshot snapshot(long index, long term) {
    return Snapshot.newBuilder()
        .setData(ByteString.copyFromUtf8("state at " + index))
        .setMetadata(
            SnapshotMetadata.newBuilder()
                .setIndex(index)
                .setTerm(term)
                .setConfState(ConfState.newBuilder().addVoters(1).addLearners(index))
                .setMembers("members at " + index)
                .setFoundingId(-index))
        .build();
  }
}
