// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.raft.client.RequestException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A state machine with its own store on disk. At a start, only the commands that the store lacks
 * are applied. The log is compacted after {@link #sync}; a snapshot is written only when a member
 * or the application needs one.
 *
 * <p>The store must record {@link StateMachine.Context#position} atomically with the changes of
 * each command and of each {@link #onDeadline} call, include it in snapshots, and replace itself
 * atomically in {@link #restore}. It may make whole commands durable at any time, and must do so in
 * {@link #sync}. A rejected command need not record its position.
 *
 * <p>A snapshot may hard-link the files that the store never changes. The node computes their
 * checksums when it takes the snapshot, so the writer should verify them with the store's own. If a
 * snapshot is a directory, the node keeps the last one until the volume is short of space, so that
 * its files need not be received again. A host keeps the files of a transfer only while half of its
 * volume is free.
 *
 * <p>A crash loses this member's results of the commands that the store made durable by itself. If
 * no other member has them, a repeated request id fails with {@link
 * RequestException.Reason#RESULT_UNAVAILABLE}, and is not applied again. This member then also
 * serves no feed up to the last of those commands, because it does not know which of them were
 * rejected.
 *
 * <p>If snapshots keep failing, the node still compacts its log after each {@link #sync}.
 *
 * <h2>On RocksDB</h2>
 *
 * <p>The sample {@code RocksStore} in {@code examples/snippets} follows these rules:
 *
 * <ul>
 *   <li>{@code apply} writes the position in the same {@code WriteBatch} as the change. It needs
 *       neither an fsync nor RocksDB's write-ahead log, because the node's log has the command.
 *   <li>{@code sync} flushes the memtable.
 *   <li>{@code snapshot} takes a checkpoint, which consists of hard links.
 *   <li>{@code restore} prepares the new database beside the old one, and switches with one rename.
 *       So a crash leaves one of the two.
 *   <li>{@code close} discards the memtable.
 * </ul>
 *
 * <p>With several column families, call {@code setAtomicFlush(true)}, and flush them together.
 * Otherwise a crash can keep the position and lose the change.
 *
 * <p>On a host, each replica has a database of its own. Give them one block cache and one {@code
 * WriteBufferManager}, because {@code memoryBytes} does not cover RocksDB's memory.
 *
 * <p>The tables that two replicas write themselves always differ. So a replica's first snapshot
 * transfer sends the whole database, and a later one skips only the tables of an earlier transfer.
 *
 * @param <C> the command type
 * @param <R> the result type
 */
public interface DurableStateMachine<C, R extends @Nullable Object> extends StateMachine<C, R> {

  /**
   * Opens or creates the store. Called once, before any other method, while the node holds the lock
   * on its directory.
   *
   * <p>What the store shows must be durable on return, or at the next {@link #sync}. A killed
   * process may have written a commit without completing its fsync.
   *
   * @param directory an existing directory inside the node's, reserved for the store
   * @return the position of the last command in the store, or 0 if there is none
   * @throws Exception fails {@link RaftNode#start}; {@link #close} is then not called
   */
  long open(Path directory) throws Exception;

  /**
   * Makes everything that was applied or restored durable. The node may then discard those entries.
   *
   * @throws Exception stops this node
   */
  void sync() throws Exception;

  /**
   * Closes the store, after all other calls and all snapshot writers have returned. It should
   * discard what is not durable yet, since the last command may have failed halfway. A clean
   * shutdown calls {@link #sync} first.
   *
   * <p>If a snapshot writer ignores its interrupt, the node terminates without waiting for it, and
   * calls this method when the writer returns. Until then the directory stays locked, and the
   * replica cannot be started again.
   */
  void close() throws Exception;
}
