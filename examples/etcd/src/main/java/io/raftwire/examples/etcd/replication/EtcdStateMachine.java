// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.apply.Rules;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.BackendException;
import io.raftwire.examples.etcd.store.bolt.BoltDump;
import io.raftwire.examples.etcd.store.bolt.SnapshotDigest;
import io.raftwire.examples.etcd.store.membership.ConfState;
import io.raftwire.examples.etcd.store.membership.MemberChange;
import io.raftwire.internal.Writeback;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.spi.RaftEntryListener;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * The state machine: applies the Raft log to etcd's store, which is kept in the directory {@code
 * store}. Changes lost in a crash are applied again, because the log retains every entry that the
 * backend has not committed. {@link StoreWriter} commits, {@link Compactor} compacts, and {@link
 * CurrentStore} replaces the files.
 *
 * <p>The store is opened before the node starts, so the owner must call {@link #close} in case the
 * node never does.
 */
public final class EtcdStateMachine
    implements DurableStateMachine<ByteString, Outcome>, RaftEntryListener, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(EtcdStateMachine.class);

  /** Results are encoded only for client sessions, which etcd's log does not have. */
  private static final Codec<Outcome> NO_RESULTS =
      Codec.of(outcome -> ByteString.EMPTY, bytes -> new Outcome(null, null));

  private final CurrentStore current;
  private final StoreWriter writer;
  private final Compactor compactor;
  private final Sinks.Many<Long> revisions;
  private final Sinks.Empty<Void> damage = Sinks.empty();
  private volatile Consumer<ByteString> commandListener = command -> {};
  private volatile boolean digests;

  /**
   * Opens the store, creating it if necessary.
   *
   * @param rules the cluster-wide settings for applying entries
   * @throws BackendException if the store is damaged
   */
  public EtcdStateMachine(Path dataDir, Rules rules) throws IOException {
    this.current = new CurrentStore(new StoreDirectory(dataDir), rules, this::damaged);
    this.writer = new StoreWriter(current);
    this.compactor = new Compactor(current, writer);
    this.revisions = Sinks.many().replay().latestOrDefault(store().keys().revision());
  }

  /**
   * Fails with a {@link BackendException} when any thread finds the store damaged, and never
   * completes. The owner must then stop the member.
   */
  public Mono<Void> onDamage() {
    return damage.asMono().publishOn(Schedulers.boundedElastic());
  }

  private void damaged(BackendException cause) {
    log.error("{}", cause.getMessage()); // Before the failures that follow from it.
    damage.tryEmitError(cause);
  }

  /** Returns a builder of the node that runs this state machine. */
  public RaftNodeBuilder<ByteString, Outcome, EtcdStateMachine> node(MemberId id) {
    return RaftNode.builder(id, this, Codec.BYTES, NO_RESULTS);
  }

  /** Returns the current store. Installing a snapshot from the leader replaces it. */
  public EtcdStore store() {
    return current.store();
  }

  /**
   * Runs a reader against the current store, which stays open until the reader returns, even if a
   * snapshot replaces it. May be called from any thread.
   */
  public <T extends @Nullable Object> T read(Function<EtcdStore, T> reader) {
    return current.read(reader);
  }

  /** Emits the store's current revision, and then each increase. */
  public Flux<Long> revisions() {
    return revisions.asFlux();
  }

  /** Sets the callback that receives the duration of each backend commit. */
  public void recordCommits(Consumer<Duration> recorder) {
    writer.recordCommits(recorder);
  }

  /** Sets the callback that receives each command on the apply thread, once it is applied. */
  public void afterCommand(Consumer<ByteString> listener) {
    commandListener = listener;
  }

  /** Makes snapshots end with a {@link SnapshotDigest}. Not for a member that may send them. */
  public void appendDigests() {
    digests = true;
  }

  /**
   * Returns the position of the applied index. The store has its own directory, which a snapshot
   * replaces.
   */
  @Override
  public long open(Path unused) {
    return Positions.of(store().appliedIndex());
  }

  @Override
  public Outcome apply(ByteString command, Context context) {
    Outcome outcome =
        change(
            () ->
                store()
                    .apply(
                        Positions.entryIndex(context.position()),
                        context.term(),
                        command,
                        context.awaited()));
    commandListener.accept(command);
    return outcome;
  }

  @Override
  public void onRaftEntry(Entry entry, Members members) {
    change(() -> applyEntry(entry, members));
  }

  private Outcome applyEntry(Entry entry, Members members) {
    if (entry.getType() == EntryType.EntryNormal) {
      return store().apply(entry.getIndex(), entry.getTerm(), entry.getData(), false);
    }
    MemberChange change = EtcdMemberFormat.memberChange(ConfChanges.decode(entry));
    if (change.type() == MemberChange.Type.REMOVE
        && members.all().containsKey(MemberId.of(change.id()))) {
      // The node has refused to remove the last voter, on which etcd panics.
      return store().apply(entry.getIndex(), entry.getTerm(), ByteString.EMPTY, false);
    }
    io.raftwire.raftpb.ConfState state = members.toConfState();
    return store()
        .apply(
            entry.getIndex(),
            entry.getTerm(),
            change,
            () -> new ConfState(state.getVotersList(), state.getLearnersList()));
  }

  private <T, X extends Exception> T change(StoreWriter.Task<T, X> change) throws X {
    return writer.write(
        () -> {
          T result = change.run();
          afterChange();
          return result;
        });
  }

  private void afterChange() {
    revisions.tryEmitNext(store().keys().revision());
    compactor.resume();
  }

  /** Commits; fails if the last entry may have been applied only partially. */
  @Override
  public void sync() {
    writer.commit();
  }

  @Override
  public SnapshotWriter snapshot() {
    Backend.View view = view();
    return new SnapshotWriter() {
      @Override
      public void write(Path target) throws IOException {
        dump(view, target);
        if (digests) {
          SnapshotDigest.append(target);
        }
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }

  private Backend.View view() {
    return writer.afterCommit(() -> current.backend().view());
  }

  /**
   * Writes everything applied so far to a new file in etcd's database format. Blocks the caller,
   * but not the apply thread.
   */
  public void write(Path file) throws IOException {
    try (Backend.View view = view()) {
      Writeback.during(file, () -> dump(view, file));
    }
  }

  private void dump(Backend.View view, Path file) throws IOException {
    Path parent = Objects.requireNonNull(file.toAbsolutePath().getParent());
    InsufficientSpaceException.check(parent, store().size().inUse());
    BoltDump.write(view, file);
  }

  /**
   * Rewrites the store to return the free space in its file to the file system. Blocks applies, but
   * not reads.
   */
  public void defragment() throws IOException {
    writer.afterCommit(current::defragment);
  }

  /** Installs a snapshot. After a crash before the swap, the restart installs it again. */
  @Override
  public void restore(Path snapshot) throws IOException {
    change(() -> current.restore(snapshot, staged -> {}));
    log.info(
        "restored snapshot at index {}: {} bytes in {}",
        Long.toUnsignedString(store().appliedIndex()),
        Files.size(snapshot),
        snapshot);
  }

  /**
   * Replaces the store with a member's database, whose applied index may be higher or lower.
   * Missing entries are then replayed from the log.
   *
   * @param log returns committed entries from an index on; none if they have been compacted
   */
  public void replace(Path file, LongFunction<List<Entry>> log) throws IOException {
    writer.afterCommit(() -> restoreAndReplay(file, log));
  }

  private EtcdStore restoreAndReplay(Path file, LongFunction<List<Entry>> log) throws IOException {
    long reached = store().appliedIndex();
    EtcdStore store = current.restore(file, staged -> missing(staged, reached, log));
    // A failure from here on stops the writer: the next entry would leave a gap.
    return change(
        () -> {
          while (Long.compareUnsigned(store.appliedIndex(), reached) < 0) {
            for (Entry entry : missing(store, reached, log)) {
              // etcd never reads the ConfState from its store.
              writer.write(() -> applyEntry(entry, Members.NONE));
            }
          }
          return store;
        });
  }

  /** Returns the next entries that a store needs to reach an index; none if it has reached it. */
  private static List<Entry> missing(EtcdStore store, long index, LongFunction<List<Entry>> log)
      throws IOException {
    if (Long.compareUnsigned(store.appliedIndex(), index) >= 0) {
      return List.of();
    }
    List<Entry> entries = log.apply(store.appliedIndex() + 1);
    if (entries.isEmpty()) {
      throw new IOException("the log does not reach back to the snapshot");
    }
    return entries;
  }

  /**
   * Closes the store without committing. Idempotent. Waits for a running compaction batch or
   * defragmentation, which could otherwise touch files that another member owns by then.
   */
  @Override
  public void close() {
    writer.close();
  }
}
