// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

import io.raftwire.MemberId;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.StepResult;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * Detects a log that has lost acknowledged entries, such as an old copy, or that contradicts the
 * leader's, such as one of another cluster. Raft itself trusts the committed part of a log. So such
 * a member must stop, or it could elect a leader that lacks acknowledged writes. Each check is a
 * proof that holds however long a message was delayed.
 *
 * <p>Two logs that have the same terms at the same indexes cannot be distinguished here. Only the
 * cluster id keeps those apart.
 */
public final class LogCheck {

  private LogCheck() {}

  /**
   * Returns what a message proves to be wrong with the log, or null. The algorithm has processed
   * the message, but has not responded yet.
   *
   * @param term this member's, as of the last {@code Ready}
   * @param commit this member's commit index, as of the last {@code Ready}
   */
  public static @Nullable String findFault(
      RawNode raft, long term, long commit, Message message, StepResult result) {
    if (message.getTerm() < term) {
      return null;
    }
    if (message.getType() == MessageType.MsgHeartbeat && result == StepResult.INVALID_MESSAGE) {
      // A heartbeat's commit index never exceeds what this member has acknowledged.
      return "the log has lost acknowledged entries (last index %d, expected by the leader: at least %s)"
          .formatted(raft.lastIndex(), Long.toUnsignedString(message.getCommit()));
    }
    return message.getType() == MessageType.MsgApp && result == StepResult.OK
        ? compareTerms(raft, Math.min(commit, message.getCommit()), message)
        : null;
  }

  // An entry that both members have committed is the same on both (State Machine Safety). The last
  // such entry stands for all earlier ones (Log Matching).
  private static @Nullable String compareTerms(RawNode raft, long committed, Message append) {
    long previous = append.getIndex();
    if (previous < 0 || previous > committed) {
      return null;
    }
    int count = (int) Math.min(committed - previous, append.getEntriesCount());
    long term = count == 0 ? append.getLogTerm() : append.getEntries(count - 1).getTerm();
    long own = raft.termAt(previous + count).orElse(term);
    if (own == term) {
      return null;
    }
    return "the log contradicts that of leader %s (the committed entry at index %d has term %d, expected by the leader: term %d)"
        .formatted(MemberId.of(append.getFrom()), previous + count, own, term);
  }
}
