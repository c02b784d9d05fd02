// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;

/** Message utilities shared by the codecs. */
final class Messages {

  private Messages() {}

  /** Returns whether the message is a keepalive between transports rather than a Raft message. */
  static boolean isLinkHeartbeat(Message message) {
    return message.getType() == MessageType.MsgHeartbeat
        && message.getFrom() == 0
        && message.getTo() == 0;
  }

  /**
   * Clears an empty snapshot, except in a MsgSnap. Members older than raft 3.6 set a snapshot,
   * usually empty, on every message; Raft must not see a difference from members that omit it.
   */
  static Message withoutEmptySnapshot(Message message) {
    if (message.getType() == MessageType.MsgSnap
        || !message.hasSnapshot()
        || !isEmpty(message.getSnapshot())) {
      return message;
    }
    return message.toBuilder().clearSnapshot().build();
  }

  /** Returns whether every field has its zero value. */
  static boolean isEmpty(Snapshot snapshot) {
    SnapshotMetadata metadata = snapshot.getMetadata();
    return snapshot.getData().isEmpty()
        && metadata.getIndex() == 0
        && metadata.getTerm() == 0
        && isEmpty(metadata.getConfState())
        && metadata.getUnknownFields().getSerializedSize() == 0
        && snapshot.getUnknownFields().getSerializedSize() == 0;
  }

  private static boolean isEmpty(ConfState state) {
    return state.getVotersCount() == 0
        && state.getLearnersCount() == 0
        && state.getVotersOutgoingCount() == 0
        && state.getLearnersNextCount() == 0
        && !state.getAutoLeave()
        && state.getUnknownFields().getSerializedSize() == 0;
  }
}
