// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.codec;

import com.google.protobuf.ByteString;
import io.raftwire.raftpb.Message;

/** One unit of a multiplexed stream; see {@link GroupFrames} for the layout. */
public sealed interface GroupRecord {

  /**
   * The two members that a record passes between. All numbers are unsigned.
   *
   * @param cluster the group's cluster id
   * @param from the sending member, which is not the {@code from} of a forwarded message
   */
  record Address(long group, long cluster, long from, long to) {

    /** Returns the address of a response. */
    public Address reversed() {
      return new Address(group, cluster, to, from);
    }
  }

  /** A Raft message. */
  record RaftMessage(Address address, Message message) implements GroupRecord {}

  /** How the sending member relates to the receiving one. */
  record Notice(Address address, Status status) implements GroupRecord {}

  /**
   * A part of a control request's exchange.
   *
   * @param call chosen by the requesting host, and repeated in the response
   */
  record Control(Step step, long group, long call, ByteString body) implements GroupRecord {}

  /** The content of a notice. The order is that of the wire format. */
  enum Status {
    /** The sender is running, and requests a notice in return. */
    HELLO,
    /** The sender is running. */
    PRESENT,
    /** The sender is not running on this host. */
    ABSENT,
    /** The receiver was removed from the group. */
    REMOVED,
    /** The sender belongs to another cluster, whose id is in the address. */
    OTHER_CLUSTER,
    /** The sender has dropped a message from the receiver. */
    DROPPED
  }

  /** The parts of a control request's exchange. The order is that of the wire format. */
  enum Step {
    /** The body is the request. */
    REQUEST,
    /** The body is the response. */
    RESPONSE,
    /** The body is an error text in UTF-8. */
    FAILURE,
    /** Asks whether the host would accept a snapshot now. An empty response means that it would. */
    SNAPSHOT_REQUEST
  }
}
