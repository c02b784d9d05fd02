// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raft.internal.quorum.ConfChangeException;
import io.raftwire.raft.internal.quorum.Configuration;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * Validates messages from other members. etcd's raft panics on some invalid messages (etcd issue
 * 21518); here they are rejected before they change any state.
 */
final class MessageValidator {

  private MessageValidator() {}

  /** Returns whether no peer sends this type: it is used within a node, or by another engine. */
  static boolean isLocal(MessageType type) {
    return switch (type) {
      case MsgHup,
          MsgBeat,
          MsgUnreachable,
          MsgSnapStatus,
          MsgCheckQuorum,
          MsgForgetLeader,
          MsgStorageAppend,
          MsgStorageAppendResp,
          MsgStorageApply,
          MsgStorageApplyResp,
          MsgBulkPayload,
          MsgUrgentPayload ->
          true;
      default -> false;
    };
  }

  /** Returns whether the type is a response to a request that is only sent to members. */
  static boolean isResponse(MessageType type) {
    return switch (type) {
      case MsgAppResp, MsgVoteResp, MsgPreVoteResp, MsgHeartbeatResp, MsgReadIndexResp -> true;
      default -> false;
    };
  }

  /** Returns the reason why a message is invalid, or null if it is valid. */
  static @Nullable String findFault(Message message, RaftLog log) {
    return switch (message.getType()) {
      case MsgApp, MsgPreVoteResp ->
          isLogSlice(message) ? null : "entries are not a valid log slice";
      case MsgHeartbeat ->
          Unsigned.less(log.lastIndex(), message.getCommit())
              ? "commit index exceeds the last index of the local log; has the"
                  + " log lost entries?"
              : null;
      // Without a term, it would pass for a message from the current leader.
      case MsgSnap ->
          message.getTerm() == 0
              ? "snapshot has no term; is it another engine's?"
              : findFault(message.getSnapshot().getMetadata().getConfState());
      case MsgProp -> message.getEntriesCount() == 0 ? "proposal has no entries" : null;
      case MsgReadIndex, MsgReadIndexResp ->
          message.getEntriesCount() != 1
              ? "expected exactly one entry with the read context"
              : null;
      case MsgHeartbeatResp ->
          message.getContext().isEmpty() || message.getContext().size() == LeaderReads.CONTEXT_BYTES
              ? null
              : "heartbeat context has an unexpected length";
      default -> null;
    };
  }

  private static @Nullable String findFault(ConfState members) {
    try {
      Configuration.of(members);
      return null;
    } catch (ConfChangeException e) {
      return e.getMessage();
    }
  }

  // Indexes must be consecutive; terms must not decrease or exceed the leader's term.
  private static boolean isLogSlice(Message message) {
    long index = message.getIndex();
    long term = message.getLogTerm();
    for (Entry entry : message.getEntriesList()) {
      if (entry.getIndex() != ++index || Unsigned.less(entry.getTerm(), term)) {
        return false;
      }
      term = entry.getTerm();
    }
    return !Unsigned.less(message.getTerm(), term);
  }
}
