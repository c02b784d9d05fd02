// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;

/**
 * Classifies messages for the transport: which have priority in a full lane, which a newer message
 * may supersede, and which must never be sent over the network.
 */
public enum MessageClass {
  /** MsgVote, MsgPreVote, their responses and MsgTimeoutNow: required to elect a leader. */
  VOTE("vote", true),
  /** MsgHeartbeat and its response: required to maintain leadership. */
  HEARTBEAT("heartbeat", true),
  /** MsgApp and its response. */
  APPEND("append", false),
  /** MsgProp: a proposal forwarded to the leader. */
  PROPOSAL("proposal", false),
  /** MsgReadIndex and its response. */
  READ_INDEX("read-index", false),
  /** MsgSnap. */
  SNAPSHOT("snapshot", false),
  /** Another engine's {@linkplain Payloads#bulk bulk payload}, or a node's own. */
  BULK("bulk", false),
  /** Another engine's {@linkplain Payloads#urgent urgent payload}, or a node's own. */
  URGENT("urgent", true),
  /** The remaining network messages: MsgTransferLeader and MsgForgetLeader. */
  OTHER("other", false),
  /** Messages within a node, or between it and its storage; rejected from the network. */
  LOCAL("local", false);

  private final String label;
  private final boolean urgent;

  MessageClass(String label, boolean urgent) {
    this.label = label;
    this.urgent = urgent;
  }

  /** Returns the lower-case name used in logs and meters. */
  public String label() {
    return label;
  }

  /** Returns whether a lane that is full of other messages still accepts this class. */
  public boolean urgent() {
    return urgent;
  }

  /** Returns the class of a message. */
  public static MessageClass of(Message message) {
    return of(message.getType());
  }

  /** Returns the class of a message type. */
  public static MessageClass of(MessageType type) {
    return switch (type) {
      case MsgVote, MsgVoteResp, MsgPreVote, MsgPreVoteResp, MsgTimeoutNow -> VOTE;
      case MsgHeartbeat, MsgHeartbeatResp -> HEARTBEAT;
      case MsgApp, MsgAppResp -> APPEND;
      case MsgProp -> PROPOSAL;
      case MsgReadIndex, MsgReadIndexResp -> READ_INDEX;
      case MsgSnap -> SNAPSHOT;
      case MsgBulkPayload -> BULK;
      case MsgUrgentPayload -> URGENT;
      case MsgTransferLeader, MsgForgetLeader -> OTHER;
      case MsgHup,
          MsgBeat,
          MsgUnreachable,
          MsgSnapStatus,
          MsgCheckQuorum,
          MsgStorageAppend,
          MsgStorageAppendResp,
          MsgStorageApply,
          MsgStorageApplyResp ->
          LOCAL;
    };
  }
}
