// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.raftwire.MemberId;
import io.raftwire.internal.Outlined;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;

/** Encodes what Raftwire members send each other beyond etcd's protocol. */
public final class PeerMessages {

  private PeerMessages() {}

  /** Returns the message for a notice. Some kinds travel with the entries, and all others ahead. */
  public static Message.Builder of(MemberId from, MemberId to, Notice.Builder notice) {
    boolean bulk =
        notice.hasProbe()
            || notice.hasProbeResponse()
            || notice.hasProposalCheck()
            || notice.hasInventory();
    return Message.newBuilder()
        .setType(bulk ? MessageType.MsgBulkPayload : MessageType.MsgUrgentPayload)
        .setFrom(from.value())
        .setTo(to.value())
        .setContext(notice.build().toByteString());
  }

  /** Returns whether a message has a notice, and so is not one of Raft's. */
  public static boolean isNotice(Message message) {
    MessageType type = message.getType();
    return type == MessageType.MsgUrgentPayload || type == MessageType.MsgBulkPayload;
  }

  /** Returns a message's notice, which has no kind if it is missing or malformed. */
  public static Notice notice(Message message) {
    try {
      return isNotice(message)
          ? Notice.parseFrom(message.getContext())
          : Notice.getDefaultInstance();
    } catch (InvalidProtocolBufferException e) {
      return Notice.getDefaultInstance();
    }
  }

  /** Adds an extension to the unknown fields of a heartbeat or its response. */
  public static Message extend(Message heartbeat, HeartbeatExtension extension) {
    try {
      return extension.getSerializedSize() == 0
          ? heartbeat
          : heartbeat.toBuilder().mergeFrom(extension.toByteArray()).build();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns a message's extension, which is empty if it is missing or malformed. */
  public static HeartbeatExtension extension(Message message) {
    return message.getUnknownFields().equals(UnknownFieldSet.getDefaultInstance())
        ? HeartbeatExtension.getDefaultInstance()
        : Outlined.apply(PeerMessages::parseExtension, message);
  }

  private static HeartbeatExtension parseExtension(Message message) {
    try {
      return HeartbeatExtension.parseFrom(message.getUnknownFields().toByteString());
    } catch (InvalidProtocolBufferException e) {
      return HeartbeatExtension.getDefaultInstance();
    }
  }
}
