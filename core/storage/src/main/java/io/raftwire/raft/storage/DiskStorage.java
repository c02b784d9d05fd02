// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static java.lang.Long.compareUnsigned;
import static java.lang.Long.toUnsignedString;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.internal.SerialTasks.Step;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.Ready;
import io.raftwire.raft.SnapshotOutOfDateException;
import io.raftwire.raft.storage.directory.DataDirectory;
import io.raftwire.raft.storage.directory.DirectoryReader;
import io.raftwire.raft.storage.identity.IdentityFile;
import io.raftwire.raft.storage.identity.Owner;
import io.raftwire.raft.storage.wal.GroupLog;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * A {@link LogStorage} that survives crashes and power losses: the node's write-ahead log, for an
 * application with its own Raft loop (etcd: {@code wal}, {@code snap} and {@code MemoryStorage}, as
 * {@code contrib/raftexample} combines them).
 *
 * <p>As in etcd, the latest snapshot and the entries that are not compacted are also in the heap,
 * so the algorithm never waits for the disk. Call {@link #createSnapshot} and {@link #compact}
 * regularly to bound them.
 *
 * <p>All methods may be called from any thread, and none blocks. Each {@code Mono} is cold. A write
 * runs on a worker thread of Raftwire, and a cancellation never interrupts it. Writes run one at a
 * time, and concurrent ones in any order. So a snapshot may be created beside the loop that saves.
 * A write fails with an {@link IOException} if the disk fails. All later writes then fail too, and
 * the member must stop.
 */
public final class DiskStorage implements LogStorage {

  private static final Logger log = LoggerFactory.getLogger(DiskStorage.class);

  private static final int SEGMENT_BYTES = 16 << 20;

  // A new volume has the first of these. An interrupted first start leaves the others.
  private static final Set<String> FILES_WITHOUT_OWNER =
      Set.of("lost+found", "raft.lock", "log", IdentityFile.NAME + ".tmp");

  private final DataDirectory directory;
  private final GroupLog disk;
  private final MemoryStorage memory = new MemoryStorage();

  private DiskStorage(DataDirectory directory) {
    this.directory = directory;
    disk = directory.log().group(DataDirectory.DEFAULT_GROUP);
    memory.applySnapshot(disk.snapshot().orElseThrow());
    memory.setHardState(disk.hardState());
    while (memory.lastIndex() != disk.lastIndex()) {
      memory.append(disk.entries(memory.lastIndex() + 1, disk.lastIndex() + 1, SEGMENT_BYTES));
    }
  }

  /**
   * Locks a member's directory, and reads the latest snapshot and the entries after it. A missing
   * directory is created. A last write that a crash has left incomplete is erased.
   *
   * @return fails with an {@link IOException} that names the directory if it is damaged, in use, or
   *     belongs to another member, cluster or program. The directory is then unchanged.
   */
  public static Mono<DiskStorage> open(Path directory, MemberId member, ClusterId cluster) {
    requireNonNull(directory, "directory");
    requireNonNull(member, "member");
    requireNonNull(cluster, "cluster");
    Mono<DiskStorage> opening =
        Mono.fromCallable(() -> recover(directory, member, cluster))
            .subscribeOn(TransportThreads.WORKERS);
    // The result after a cancellation must be closed, or the directory would stay locked.
    return Mono.fromFuture(opening::toFuture, /* suppressCancel= */ true)
        .doOnDiscard(DiskStorage.class, storage -> storage.close().subscribe());
  }

  private static DiskStorage recover(Path path, MemberId member, ClusterId cluster)
      throws IOException {
    long directoryId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    Owner owner = new Owner(Owner.Kind.APPLICATION, member, cluster, directoryId);
    // Opening writes the lock file and repairs the log, so a refusal has to come first.
    if (Files.exists(path)) {
      verify(path, owner);
    }
    DataDirectory directory = DataDirectory.open(path, SEGMENT_BYTES, 0);
    try {
      directory.claim(owner);
      if (directory.log().hadTornTail()) {
        log.info("{}: erased an incomplete write at the end of the log in {}", member, path);
      }
      return new DiskStorage(directory);
    } catch (Throwable e) {
      DurableFiles.closeAfter(e, () -> directory.close(false));
      throw e;
    }
  }

  private static void verify(Path path, Owner expected) throws IOException {
    Owner found = new DirectoryReader(path).owner();
    if (found == null) {
      // A member that ignored another program's log would forget its votes and entries.
      for (Path file : DurableFiles.list(path)) {
        String name = DurableFiles.name(file);
        if (!FILES_WITHOUT_OWNER.contains(name) && !name.startsWith(".")) {
          throw new IOException(
              "%s contains %s (expected: an empty directory, or that of %s)"
                  .formatted(path, name, describe(expected)));
        }
      }
    } else if (found.kind() != expected.kind()
        || !found.id().equals(expected.id())
        || !found.cluster().equals(expected.cluster())) {
      throw new IOException(
          "%s belongs to %s (expected: %s)".formatted(path, describe(found), describe(expected)));
    }
  }

  private static String describe(Owner owner) {
    return switch (owner.kind()) {
      case NODE -> "a RaftNode";
      case HOST -> "a RaftHost";
      case APPLICATION -> "member " + owner.id() + " of cluster " + owner.cluster();
    };
  }

  /**
   * Saves the snapshot, the entries and the hard state of a {@link Ready}, with an fsync if Raft
   * requires one.
   *
   * @return completes when the messages of the {@code Ready} may be sent
   */
  public Mono<Void> save(Ready ready) {
    requireNonNull(ready, "ready");
    return write(
        () -> {
          if (ready.snapshot() != null) {
            disk.install(ready.snapshot(), ready.hardState());
          }
          disk.append(ready.entries(), ready.hardState());
          if (ready.mustSync() || ready.snapshot() != null) {
            directory.log().sync();
          } else {
            directory.log().flush();
          }
          if (ready.snapshot() != null) {
            memory.applySnapshot(ready.snapshot());
          }
          memory.append(ready.entries());
          memory.setHardState(disk.hardState());
        });
  }

  /**
   * Stores the application's state durably, and deletes the log files that it makes obsolete. The
   * entries that it covers stay in the heap for lagging members, until {@link #compact}.
   *
   * @param index unsigned; the last entry that was applied to the state
   * @param members the configuration as of that entry
   * @param data the state, of less than 1 GiB. A leader sends it in one message, so the transport
   *     must allow messages of that size.
   * @return fails with a {@link SnapshotOutOfDateException} unless the index is after the latest
   *     snapshot's. Fails with an {@link IllegalArgumentException} if the index is not committed,
   *     or if the configuration has no voter.
   */
  public Mono<Void> createSnapshot(long index, ConfState members, ByteString data) {
    requireNonNull(members, "members");
    requireNonNull(data, "data");
    return write(
        () -> {
          requireAtMost(index, hardState().getCommit(), "the commit index");
          // The snapshot replaces the entries that added the voters, so no restart would find any.
          if (members.getVotersCount() == 0) {
            throw new IllegalArgumentException(
                "members: no voters (expected: the result of the last applyConfChange)");
          }
          disk.compact(memory.createSnapshot(index, members, data), index + 1);
          directory.log().sync();
        });
  }

  /**
   * Discards the entries up to and including an index, unless they are discarded already. A member
   * that lacks one of them then gets the snapshot.
   *
   * @param index unsigned
   * @return fails with an {@link IllegalArgumentException} if no snapshot covers the index
   */
  public Mono<Void> compact(long index) {
    return write(
        () -> {
          long covered = memory.snapshot().orElseThrow().getMetadata().getIndex();
          requireAtMost(index, covered, "the index of the latest snapshot");
          if (compareUnsigned(index, firstIndex()) >= 0) {
            memory.compact(index);
          }
        });
  }

  /** Makes the log durable, and unlocks the directory. Later writes fail. Idempotent. */
  public Mono<Void> close() {
    return write(() -> directory.close(true));
  }

  @Override
  public HardState hardState() {
    return memory.hardState();
  }

  @Override
  public ConfState confState() {
    return memory.confState();
  }

  @Override
  public long firstIndex() {
    return memory.firstIndex();
  }

  @Override
  public long lastIndex() {
    return memory.lastIndex();
  }

  @Override
  public long term(long index) {
    return memory.term(index);
  }

  @Override
  public List<Entry> entries(long from, long to, long maxBytes) {
    return memory.entries(from, to, maxBytes);
  }

  /** Returns the latest snapshot with its data, or empty if there is none yet. */
  @Override
  public Optional<Snapshot> snapshot() {
    return memory.snapshot().filter(snapshot -> snapshot.getMetadata().getIndex() != 0);
  }

  private static void requireAtMost(long index, long max, String name) {
    if (compareUnsigned(index, max) > 0) {
      throw new IllegalArgumentException(
          "index: %s (expected: at most %s, %s)"
              .formatted(toUnsignedString(index), toUnsignedString(max), name));
    }
  }

  // Reactor's own schedulers interrupt a cancelled task, which would close the log's file.
  private Mono<Void> write(Step step) {
    return Mono.fromCallable(
            () -> {
              synchronized (directory) {
                step.run();
              }
              return this;
            })
        .subscribeOn(TransportThreads.WORKERS)
        .then();
  }
}
