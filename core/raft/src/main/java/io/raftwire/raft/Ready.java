// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.InternalApi;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A batch of work for the application, to be processed in this order: persist {@link #entries},
 * {@link #hardState} and {@link #snapshot}; send {@link #messages}; apply {@link
 * #committedEntries}; call {@link RawNode#advance}. The lists and their elements are immutable.
 *
 * <p>With {@link RaftConfig#asyncStorageWrites()}, the application does not wait for its storage.
 * It processes {@link #messages} and {@link #readStates} immediately, except for a {@code MsgVote}
 * (see {@link RawNode}). It queues {@link #append} for its log, and {@link #committedEntries} for
 * its state machine. It reports their completion with {@link RawNode#appended} and {@link
 * RawNode#applied}.
 *
 * @param softState the leader and the role, if either has changed
 * @param hardState the hard state to persist, if it has changed
 * @param readStates reads that have been confirmed
 * @param entries the entries to append to the storage, replacing existing ones from the first new
 *     index onwards
 * @param snapshot a received snapshot, if any, which replaces the storage's contents and the
 *     application's state; its metadata contains the configuration
 * @param committedEntries the entries to apply, in order; for a configuration change the
 *     application calls {@link RawNode#applyConfChange}
 * @param messages the messages to send, best effort; the result of a {@code MsgSnap} must be
 *     reported with {@link RawNode#reportSnapshot}
 * @param mustSync whether the entries and hard state must be fsynced before any message is sent;
 *     otherwise a non-durable write suffices
 * @param append the work for the log, if there is any; always null without {@link
 *     RaftConfig#asyncStorageWrites()}
 */
public record Ready(
    @Nullable SoftState softState,
    @Nullable HardState hardState,
    List<ReadState> readStates,
    List<Entry> entries,
    @Nullable Snapshot snapshot,
    List<Entry> committedEntries,
    List<Message> messages,
    boolean mustSync,
    @Nullable Append append) {

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public Ready {}

  /**
   * An asynchronous write to the log (etcd: {@code MsgStorageAppend}). It may have nothing to
   * write, and only hold responses that wait for earlier writes.
   *
   * @param hardState see {@link Ready#hardState}
   * @param entries see {@link Ready#entries}
   * @param snapshot see {@link Ready#snapshot}
   * @param responses the messages to deliver once this write and all earlier ones are durable;
   *     those to this member itself go to {@link RawNode#stepLocal}
   * @param term this member's unsigned term when the write was issued
   * @param last the log's last entry at that time, or null if all entries were durable already
   */
  public record Append(
      @Nullable HardState hardState,
      List<Entry> entries,
      @Nullable Snapshot snapshot,
      List<Message> responses,
      long term,
      @Nullable EntryId last) {

    /**
     * Only Raftwire creates instances.
     *
     * @hidden
     */
    @InternalApi
    public Append {}
  }
}
