// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static java.lang.Long.compareUnsigned;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftwire.CheckReturnValue;
import io.raftwire.ClusterId;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.DirectorySnapshotStore.Writer;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.internal.SerialTasks.Step;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.Ready;
import io.raftwire.raft.driver.FileBackedStorage;
import io.raftwire.raft.driver.ManagedStorage;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.directory.DirectoryReader;
import io.raftwire.raft.storage.internal.directory.LogReplacement;
import io.raftwire.raft.storage.internal.identity.IdentityFile;
import io.raftwire.raft.storage.internal.identity.LockFile;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;

/**
 * A {@link LogStorage} that survives crashes and power losses: the node's write-ahead log and a
 * directory of snapshots, for a composed service (etcd: {@code wal}, {@code snap} and {@code
 * MemoryStorage}, as {@code contrib/raftexample} combines them).
 *
 * <p>The latest 10,000 entries are cached, up to 32 MiB. Earlier ones are read from the disk, on
 * the caller's thread, which a driver chooses by {@link #isEvicted}. Call {@link
 * #createSnapshot(Checkpoint, Writer)} regularly to bound the log's files.
 *
 * <p>All methods may be called from any thread, and none waits for a write. Each {@code Mono} is
 * cold. A write runs on a worker thread of Raftwire, and a cancellation never interrupts it. A
 * write fails with an {@link IOException} if the disk fails. If that was a write of the log, all
 * later ones fail too, and the member must stop.
 *
 * <p>Every record and snapshot has a checksum. To replace a member whose directory is damaged,
 * remove it from the cluster, and add a member with a new id.
 *
 * <p><b>The lock.</b> The directory is locked until this storage is closed or the process exits,
 * even if the application reads or copies the files. A killed process leaves nothing to clean up,
 * and a copy of the directory is not locked. On systems other than Linux, or if the JVM denies
 * native access, an application that has read {@code raft.lock} keeps out only the processes that
 * can see its process id.
 */
public final class DiskStorage implements FileBackedStorage, ManagedStorage {

  private static final Logger log = LoggerFactory.getLogger(DiskStorage.class);

  private static final String SNAPSHOTS = DataDirectory.SNAPSHOT_FILES;
  private static final int SEGMENT_BYTES = 16 << 20;
  private static final long CACHE_BYTES = 32 << 20;
  private static final int CACHE_ENTRIES = 10_000;
  private static final long MIN_SPARED_BYTES = 256 << 20;

  // No member has this id. A vote for it records that this member has started empty.
  private static final long STARTED_EMPTY = -1;

  // A new volume has the first of these. An interrupted first start leaves the others.
  private static final Set<String> FILES_WITHOUT_OWNER =
      Set.of("lost+found", "log", IdentityFile.NAME + ".tmp");

  private final Path path;
  private final Owner owner;
  private final DirectorySnapshotStore files;
  private final Scheduler workers;
  private final Object lock = new Object();

  // Guarded by the lock. The directory and its log are null until the storage opens.
  private @Nullable DataDirectory directory;
  private boolean closed;
  private volatile @Nullable GroupLog disk;
  private volatile boolean open;

  // The latest snapshot that is durable, with its data if it travels in its message.
  private volatile Snapshot snapshot = Snapshot.getDefaultInstance();
  // The size of the latest of this member's own snapshots.
  private volatile long snapshotBytes;

  private DiskStorage(Path path, MemberId member, ClusterId cluster, Scheduler workers) {
    this.path = requireNonNull(path, "directory");
    this.workers = workers;
    requireNonNull(member, "member");
    requireNonNull(cluster, "cluster");
    long directoryId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    owner = new Owner(Owner.Kind.APPLICATION, member, cluster, directoryId);
    files = DirectorySnapshotStore.of(path.resolve(SNAPSHOTS));
  }

  /**
   * Returns a storage that has not accessed its directory yet. {@code RaftDriver.run} opens it.
   * Until then, a read throws an {@link IllegalStateException}.
   */
  public static DiskStorage create(Path directory, MemberId member, ClusterId cluster) {
    return new DiskStorage(directory, member, cluster, TransportThreads.WORKERS);
  }

  /** Creates a storage and {@linkplain #open() opens} it, for each subscription. */
  @CheckReturnValue
  public static Mono<DiskStorage> open(Path directory, MemberId member, ClusterId cluster) {
    Mono<DiskStorage> opening =
        Mono.fromCallable(() -> recover(directory, member, cluster, TransportThreads.WORKERS))
            .subscribeOn(TransportThreads.WORKERS);
    // The result after a cancellation must be closed, or the directory would stay locked.
    return Mono.fromFuture(opening::toFuture, /* suppressCancel= */ true)
        .doOnDiscard(DiskStorage.class, storage -> storage.close().subscribe());
  }

  /**
   * Locks the member's directory, verifies the latest snapshot, and reads the entries after it. A
   * missing directory is created. A last write that a crash has left incomplete is erased. A
   * directory of format 4 is migrated, after which a build that writes that format refuses it.
   *
   * <p>A directory without an entry, a snapshot or a vote counts as empty, so it is accepted for a
   * corrected id of the member or the cluster.
   *
   * @return fails with an {@link IOException} that names the directory if it is damaged, in use, or
   *     belongs to another member, cluster or program. The directory is then unchanged.
   */
  @CheckReturnValue
  @Override
  public Mono<Void> open() {
    return onWorker(
        () -> {
          synchronized (lock) {
            if (closed) {
              throw new IOException("the storage in " + path + " is closed (expected: a new one)");
            }
            if (!open) {
              recover();
            }
          }
        });
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  /**
   * Like {@link #open(Path, MemberId, ClusterId)}, but blocks, and runs the later writes on the
   * given scheduler.
   *
   * @hidden
   */
  @InternalApi
  public static DiskStorage recover(
      Path path, MemberId member, ClusterId cluster, Scheduler workers) throws IOException {
    DiskStorage storage = new DiskStorage(path, member, cluster, workers);
    storage.recover();
    return storage;
  }

  private void recover() throws IOException {
    // Opening writes the lock file and repairs the log, so a refusal has to come first.
    boolean changesOwner = Files.exists(path) && verify();
    DataDirectory opened =
        DataDirectory.open(path, lockAndPrepare(changesOwner), SEGMENT_BYTES, CACHE_BYTES);
    try {
      opened.claim(owner);
      if (opened.log().hadTornTail()) {
        log.info("{}: erased an incomplete write at the end of the log in {}", owner.id(), path);
      }
      DirectorySnapshotStore.open(path.resolve(SNAPSHOTS));
      directory = opened;
      disk = opened.log().group(DataDirectory.DEFAULT_GROUP);
      snapshot = load(disk().snapshot().orElseThrow());
      // A RawNode would otherwise replay the entries that were spared for other members.
      compact(snapshotIndex());
      open = true;
    } catch (Throwable e) {
      directory = null;
      disk = null;
      DurableFiles.closeAfter(e, () -> opened.close(false));
      throw e;
    }
  }

  private LockFile lockAndPrepare(boolean changesOwner) throws IOException {
    DurableFiles.createDataDirectory(path);
    LockFile held = LockFile.acquire(path);
    try {
      LogReplacement replacement = new LogReplacement(path);
      replacement.finish();
      // The former owner may have written since the check without the lock.
      if (changesOwner && verify()) {
        // The other cluster's term would depose this one's leader, so the log is replaced too.
        replacement.replace(owner, empty -> {});
        log.info(
            "{}: took over {}, which had other ids but no entry and no vote", owner.id(), path);
      }
      new IdentityFile(path).migrate();
      return held;
    } catch (Throwable e) {
      DurableFiles.closeAfter(e, held);
      throw e;
    }
  }

  private GroupLog disk() {
    GroupLog opened = disk;
    if (opened == null) {
      throw new IllegalStateException(
          "the storage in " + path + " is not open (expected: open(), or RaftDriver.run)");
    }
    return opened;
  }

  /** Refuses a damaged or foreign directory, and returns whether its owner has to change. */
  private boolean verify() throws IOException {
    DirectoryReader reader = new DirectoryReader(path);
    Owner found = reader.owner();
    if (found == null) {
      // A member that ignored another program's log would forget its votes and entries.
      for (Path file : DurableFiles.list(path)) {
        String name = DurableFiles.name(file);
        if (!FILES_WITHOUT_OWNER.contains(name)
            && !LockFile.isLockFile(name)
            && !name.startsWith(".")) {
          throw new IOException(
              "%s contains %s (expected: an empty directory, or that of %s)"
                  .formatted(path, name, describe(owner)));
        }
      }
    } else if (!reader.isComposed()
        || !found.id().equals(owner.id())
        || !found.cluster().equals(owner.cluster())) {
      if (reader.isComposed() && isBlank(reader.log().group(DataDirectory.DEFAULT_GROUP))) {
        return true;
      }
      // Changing the founders from http to https is a likely cause.
      String advice =
          reader.isComposed() && found.id().equals(owner.id())
              ? "; ClusterId.of depends on the name and the founders' URLs, including their scheme. Start with those with which the cluster was founded"
              : "";
      throw new IOException(
          "%s belongs to %s (expected: %s)%s"
              .formatted(path, describe(found), describe(owner), advice));
    }
    reader.verifySnapshotFile();
    return false;
  }

  // Without a vote in its present term, a member may still have voted in an earlier one.
  private static boolean isBlank(GroupLog stored) {
    HardState state = stored.hardState();
    return stored.lastIndex() == 0 && (state.getTerm() == 0 || state.getVote() == STARTED_EMPTY);
  }

  private static String describe(Owner owner) {
    return switch (owner.kind()) {
      case NODE -> "a RaftNode";
      case HOST -> "a RaftHost";
      case APPLICATION -> "member " + owner.id() + " of cluster " + owner.cluster();
    };
  }

  /**
   * Makes a write durable. Subscribe to one at a time. A driver's save stage writes on its own
   * thread.
   */
  @CheckReturnValue
  public Mono<Void> save(LogWrite write) {
    return save(requireNonNull(write, "write"), true);
  }

  /**
   * Like {@link #save(LogWrite)}, for a loop around a {@code RawNode}. It omits the fsync unless
   * Raft requires one.
   *
   * @return completes when the messages of the {@code Ready} may be sent
   */
  @CheckReturnValue
  public Mono<Void> save(Ready ready) {
    return save(LogWrite.of(ready), ready.mustSync());
  }

  private Mono<Void> save(LogWrite write, boolean mustSync) {
    Step step =
        () -> {
          Snapshot received = write.snapshot();
          write(write, received == null ? null : store(received), mustSync);
          if (received != null) {
            files.deleteBefore(received.getMetadata().getIndex());
          }
        };
    // A second change of the thread would cost a driver an eighth of its rate.
    return Mono.defer(
        () -> TransportThreads.isWriter() ? Mono.create(sink -> run(step, sink)) : onWorker(step));
  }

  private void write(LogWrite write, @Nullable Snapshot record, boolean mustSync)
      throws IOException {
    synchronized (lock) {
      if (record != null) {
        disk().install(record, write.hardState());
      }
      disk().append(write.entries(), write.hardState());
      if (mustSync || record != null) {
        requireNonNull(directory).log().sync();
      } else {
        requireNonNull(directory).log().flush();
      }
      // The garbage collector would spend more time on small entries than the cache saves.
      disk().evict(Math.max(0, lastIndex() - CACHE_ENTRIES));
      if (write.snapshot() != null) {
        snapshot = write.snapshot();
      }
    }
  }

  /**
   * Takes a snapshot in a file, which may be larger than the heap. Then it compacts the log as far
   * as the checkpoint allows, and deletes the obsolete files. Writing the file delays no {@link
   * #save}. Entries that a lagging member needs may take as many bytes as the file, and at least
   * 256 MiB.
   *
   * @param writer writes the state as of the checkpoint, on a worker thread. It may write a later
   *     state if that includes its applied index, by which the application skips commands. With
   *     SQLite in WAL mode, it can run {@code VACUUM INTO} on a connection of its own.
   * @return completes when the snapshot is durable. It keeps the present snapshot unless the
   *     checkpoint is later. Fails with an {@link IOException} if the writer fails, which leaves
   *     the storage as it was. After a cancellation, a writer that has begun runs on.
   */
  @CheckReturnValue
  public Mono<Void> createSnapshot(Checkpoint at, Writer writer) {
    requireNonNull(writer, "writer");
    return createSnapshot(
        at,
        () -> {
          Snapshot created =
              Snapshot.newBuilder().setMetadata(files.create(at.metadata(), writer)).build();
          record(created, created);
        });
  }

  /**
   * Like {@link #createSnapshot(Checkpoint, Writer)}, for a snapshot that stays in the heap and
   * travels in its message, as with etcd's {@code contrib/raftexample}.
   *
   * @param data the state as of the checkpoint. It must fit into one message of every member's
   *     transport.
   */
  @CheckReturnValue
  public Mono<Void> createSnapshot(Checkpoint at, ByteString data) {
    Snapshot created = Snapshot.newBuilder().setMetadata(at.metadata()).setData(data).build();
    return createSnapshot(at, () -> record(created, store(created)));
  }

  private Mono<Void> createSnapshot(Checkpoint at, Step create) {
    requireNonNull(at, "at");
    return onWorker(
            () -> {
              if (isLater(at.index())) {
                create.run();
                files.deleteBefore(snapshotIndex());
              }
            })
        .then(Mono.defer(() -> at.compactable(Math.max(MIN_SPARED_BYTES, snapshotBytes))))
        .flatMap(index -> onWorker(() -> compact(index)));
  }

  private void compact(long index) throws IOException {
    synchronized (lock) {
      long covered = compareUnsigned(index, snapshotIndex()) < 0 ? index : snapshotIndex();
      if (compareUnsigned(covered, firstIndex()) >= 0) {
        disk().compact(disk().snapshot().orElseThrow(), covered + 1);
        requireNonNull(directory).log().sync();
      }
    }
  }

  private void record(Snapshot created, Snapshot record) throws IOException {
    long index = created.getMetadata().getIndex();
    synchronized (lock) {
      // The leader's snapshot may have overtaken this one while its file was written.
      if (isLater(index)) {
        snapshotBytes = Files.size(files.file(record.getMetadata()));
        disk().compact(record, firstIndex());
        requireNonNull(directory).log().sync();
        snapshot = created;
      }
    }
  }

  /**
   * Returns what the log records of a snapshot, once its state is in a file. If the snapshot
   * travels in its message, the record's data is present but empty.
   */
  private Snapshot store(Snapshot stored) throws IOException {
    SnapshotMetadata metadata = stored.getMetadata();
    if (!metadata.hasFileChecksum()) {
      Writer writer = file -> DurableFiles.writeNew(file, stored.getData().asReadOnlyByteBuffer());
      return Snapshot.newBuilder()
          .setMetadata(files.create(metadata, writer))
          .setData(ByteString.EMPTY)
          .build();
    }
    // Without its file, the snapshot would replace the log by nothing.
    if (!Files.exists(files.file(metadata))) {
      throw new IOException(
          "the snapshot %s is missing (expected: a transport with this storage's snapshotStore())"
              .formatted(files.file(metadata)));
    }
    return Snapshot.newBuilder().setMetadata(metadata).build();
  }

  /**
   * Reverses {@link #store}. A record without a checksum has the state itself, as in the first
   * directories of format 4. It stays in the log until the next snapshot.
   */
  private Snapshot load(Snapshot record) throws IOException {
    SnapshotMetadata metadata = record.getMetadata();
    if (!metadata.hasFileChecksum()) {
      return record;
    }
    files.deleteBefore(metadata.getIndex());
    if (!record.hasData()) {
      return record;
    }
    try (InputStream in = Files.newInputStream(files.file(metadata))) {
      return Snapshot.newBuilder()
          .setMetadata(metadata.toBuilder().clearFileChecksum())
          .setData(ByteString.readFrom(in))
          .build();
    }
  }

  private boolean isLater(long index) {
    return compareUnsigned(index, snapshotIndex()) > 0;
  }

  private long snapshotIndex() {
    return snapshot.getMetadata().getIndex();
  }

  /** Makes the log durable, and unlocks the directory. Later writes fail. Idempotent. */
  @CheckReturnValue
  @Override
  public Mono<Void> close() {
    return onWorker(
        () -> {
          synchronized (lock) {
            closed = true;
            if (directory != null) {
              directory.close(true);
            }
          }
        });
  }

  @Override
  public DirectorySnapshotStore snapshotStore() {
    return files;
  }

  @Override
  public HardState hardState() {
    return disk().hardState();
  }

  @Override
  public ConfState confState() {
    return disk().confState();
  }

  @Override
  public long firstIndex() {
    return disk().firstIndex();
  }

  @Override
  public long lastIndex() {
    return disk().lastIndex();
  }

  @Override
  public long term(long index) {
    return disk().term(index);
  }

  @Override
  public List<Entry> entries(long from, long to, long maxBytes) {
    return disk().entries(from, to, maxBytes);
  }

  @Override
  public boolean isEvicted(long index) {
    return disk().isEvicted(index);
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public boolean hasConfChange(long from, long to, long pageBytes) {
    return disk().hasConfChange(from, to, pageBytes);
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public boolean suitsEventLoop() {
    return true;
  }

  /** Returns the latest snapshot, or empty if there is none yet. One in a file has no data. */
  @Override
  public Optional<Snapshot> snapshot() {
    return Optional.of(snapshot).filter(latest -> latest.getMetadata().getIndex() != 0);
  }

  // Reactor's own schedulers interrupt a cancelled task, which would close the log's file.
  private Mono<Void> onWorker(Step step) {
    return Mono.create(sink -> workers.schedule(() -> run(step, sink)));
  }

  // Mono.fromCallable would not signal an OutOfMemoryError or a LinkageError.
  private static void run(Step step, MonoSink<Void> sink) {
    try {
      step.run();
    } catch (Throwable e) {
      sink.error(e);
      return;
    }
    sink.success();
  }
}
