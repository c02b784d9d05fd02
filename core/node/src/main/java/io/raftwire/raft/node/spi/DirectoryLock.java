// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.spi;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.IdentityFile;
import io.raftwire.raft.storage.internal.identity.LockFile;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.io.Closeable;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node's data directory, locked against other processes and other users in this process. A node
 * locks its directory by itself. An application that uses the directory before the node starts or
 * after it has stopped takes the lock instead, and passes it to the node's builder. Thread-safe;
 * methods block on the disk.
 */
public final class DirectoryLock implements Closeable {

  private static final int IMPORT_SEGMENT_BYTES = 1 << 20;

  /**
   * The member that a directory belongs to, which never changes.
   *
   * @param id the node's member id, or a host's id
   * @param cluster the cluster id that the node was configured with; 0 if it had none
   * @param directoryId random and positive; distinguishes this directory from others of the member
   */
  public record Ownership(MemberId id, ClusterId cluster, long directoryId) {}

  private final Path directory;
  private final LockFile lock;

  private DirectoryLock(Path directory, LockFile lock) {
    this.directory = directory;
    this.lock = lock;
  }

  /**
   * Creates a directory if it is missing, and locks it.
   *
   * @return null if this or another process holds the lock
   */
  public static @Nullable DirectoryLock tryAcquire(Path directory) throws IOException {
    LockFile lock = LockFile.tryAcquire(directory);
    return lock == null ? null : new DirectoryLock(directory, lock);
  }

  /** Returns the locked directory. Does not block. */
  public Path directory() {
    return directory;
  }

  /**
   * Reads the directory's owner, without opening its log.
   *
   * @return empty for a new directory
   * @throws StreamCorruptedException if the identity file is damaged
   */
  public Optional<Ownership> owner() throws IOException {
    return Optional.ofNullable(new IdentityFile(directory).owner())
        .map(owner -> new Ownership(owner.id(), owner.cluster(), owner.directoryId()));
  }

  /**
   * Writes the Raft state that another implementation has kept for a member, so that a node can
   * continue from it. The state is durable on return. The import is not atomic: the caller must
   * record that it has begun, and repeat it after a crash before it starts a node.
   *
   * @param owner the member; a directory that it already owns keeps its directory id
   * @param snapshot the state that precedes the entries; null if they start at index 1
   * @param data the state machine's file for the snapshot, which is copied; unused without one
   * @param entries consecutive, from the index after the snapshot's
   * @throws IOException also if the directory has another owner, or a node is using it
   */
  public void importLog(
      Ownership owner, @Nullable Snapshot snapshot, Path data, List<Entry> entries, HardState state)
      throws IOException {
    DataDirectory target = DataDirectory.open(directory, borrow(), IMPORT_SEGMENT_BYTES, 0);
    boolean complete = false;
    try {
      Owner stored = target.owner();
      if (stored == null) {
        stored =
            target.claim(
                new Owner(Owner.Kind.NODE, owner.id(), owner.cluster(), owner.directoryId()));
      } else if (stored.kind() != Owner.Kind.NODE
          || !stored.id().equals(owner.id())
          || !stored.cluster().equals(owner.cluster())) {
        throw new IOException("the data directory also has the log of member " + stored.id());
      }
      GroupLog log = target.log().group(DataDirectory.DEFAULT_GROUP);
      log.writeIdentity(
          new Identity(owner.id(), owner.cluster(), stored.directoryId(), ByteString.EMPTY));
      target.log().sync();
      if (snapshot != null) {
        try {
          target
              .snapshots(DataDirectory.DEFAULT_GROUP)
              .save(
                  snapshot.getMetadata().getIndex(), ByteString.EMPTY, to -> Files.copy(data, to));
        } catch (Exception e) {
          throw new IOException("copying " + data + " failed: " + e, e);
        }
        log.install(snapshot, null);
      }
      log.append(entries, state);
      target.log().sync();
      complete = true;
    } finally {
      target.close(complete);
    }
  }

  /**
   * Reserves the directory for one user, until the result is closed. A node calls this as it
   * starts.
   *
   * @throws IOException if the directory is reserved already, or the lock is closed
   * @hidden
   */
  @InternalApi
  public Closeable borrow() throws IOException {
    return lock.borrow();
  }

  /** Releases the lock. Idempotent. A node that uses it must have terminated. */
  @Override
  public void close() throws IOException {
    lock.close();
  }
}
