// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import io.raftwire.DropReason;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * Decides which inbound messages are accepted: those of a non-local Raft type whose sender and
 * recipient match the two ends of the connection.
 */
public final class Admission {

  private Admission() {}

  /**
   * Returns the reason to drop an inbound message, or null if it is accepted.
   *
   * @param from the remote member; null if it did not identify itself
   */
  public static @Nullable DropReason refuse(
      Message message, MemberId local, @Nullable MemberId from) {
    if (MessageClass.of(message) == MessageClass.LOCAL) {
      return DropReason.LOCAL_TYPE;
    }
    boolean fromAnother = from != null && message.getFrom() != from.value();
    return message.getTo() != local.value() || (fromAnother && !isForwarded(message.getType()))
        ? DropReason.WRONG_ADDRESS
        : null;
  }

  /**
   * Returns whether followers forward this type to the leader with its original {@code from} (etcd
   * raft's {@code stepFollower}). In a MsgTransferLeader, that field names the transferee.
   */
  public static boolean isForwarded(MessageType type) {
    return type == MessageType.MsgProp
        || type == MessageType.MsgReadIndex
        || type == MessageType.MsgTransferLeader;
  }
}
