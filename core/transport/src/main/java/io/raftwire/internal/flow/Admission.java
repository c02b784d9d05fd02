// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import io.raftwire.DropReason;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.SendOutcome;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * Decides which messages may travel: those of a non-local Raft type whose sender and recipient
 * match the two ends of the connection.
 */
public final class Admission {

  private Admission() {}

  /** Throws an {@link IllegalArgumentException} for an id that no peer can have. */
  public static void checkPeerId(MemberId id, MemberId local) {
    if (id.value() == 0 || id.equals(local)) {
      throw new IllegalArgumentException(
          "peer id: " + id + " (expected: another member's, neither 0 nor " + local + ")");
    }
  }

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
   * Returns why an outgoing message that has its sender is never queued, or null if it is valid.
   */
  public static @Nullable SendOutcome validate(
      Message message, MessageClass messageClass, MemberId local, long maxBytes) {
    if (messageClass == MessageClass.LOCAL) {
      return SendOutcome.LOCAL_TYPE;
    }
    if (messageClass == MessageClass.SNAPSHOT) {
      return SendOutcome.SNAPSHOT;
    }
    if (message.getFrom() != local.value() && !isForwarded(message.getType())) {
      return SendOutcome.WRONG_SENDER;
    }
    // protobuf returns the size as an int, so 2 to 4 GiB overflow to a negative value.
    int size = message.getSerializedSize();
    return size < 0 || size > maxBytes ? SendOutcome.TOO_LARGE : null;
  }

  /**
   * Returns a message for a peer's sink with that peer in its {@code to}.
   *
   * @throws IllegalArgumentException if it names another recipient
   */
  public static Message addressed(Message message, MemberId peer) {
    if (message.getTo() == 0) {
      return message.toBuilder().setTo(peer.value()).build();
    }
    if (message.getTo() != peer.value()) {
      throw new IllegalArgumentException(
          "message to " + MemberId.of(message.getTo()) + " (expected: to " + peer + ")");
    }
    return message;
  }

  /**
   * Returns whether a type takes the stream of appends between two Raftwire transports. On the
   * other stream, a follower's proposals would hold up its responses to the leader.
   */
  public static boolean isBulk(MessageType type) {
    return type == MessageType.MsgApp
        || type == MessageType.MsgProp
        || type == MessageType.MsgBulkPayload;
  }

  /**
   * Returns whether followers forward this type to the leader with its original {@code from} (etcd
   * raft's {@code stepFollower}). In a MsgTransferLeader, that field names the transferee.
   */
  private static boolean isForwarded(MessageType type) {
    return type == MessageType.MsgProp
        || type == MessageType.MsgReadIndex
        || type == MessageType.MsgTransferLeader;
  }
}
