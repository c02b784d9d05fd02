// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import com.google.protobuf.ByteString;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;

/**
 * Carries the messages of an engine that does not use etcd's, as opaque bytes:
 *
 * <pre>{@code
 * transport.peer(id).send(requests.map(bytes -> Payloads.bulk(id, bytes))).subscribe();
 * transport.inbound().filter(Payloads::isPayload).map(Payloads::payloadOf).subscribe(engine::receive);
 * }</pre>
 *
 * A payload has the lanes, back-pressure, pipeline, TLS and meters of any other message. It may be
 * lost when a connection breaks, and an urgent one may overtake bulk ones. The transport never
 * inspects, merges or replaces it. {@link Message#getFrom} names its sender. Both members must run
 * Raftwire's transport: a payload for an etcd member is dropped and logged, and a snapshot with a
 * payload fails. All methods may be called from any thread.
 *
 * <p>Payloads are one-way messages. An engine that is built on requests and responses must match
 * those itself.
 */
public final class Payloads {

  private Payloads() {}

  /** Returns a message that travels like an append, for log entries and other large content. */
  public static Message bulk(MemberId to, ByteString payload) {
    return message(MessageType.MsgBulkPayload, to, payload);
  }

  /**
   * Returns a message that travels like a vote or a heartbeat. It never shares a lane with bulk
   * payloads, so it leaves without waiting for those that are queued. A full lane has a reserve for
   * it. Keep it small.
   */
  public static Message urgent(MemberId to, ByteString payload) {
    return message(MessageType.MsgUrgentPayload, to, payload);
  }

  /**
   * Returns a message for {@link RaftTransport#sendSnapshot}, whose payload describes the body. The
   * receiver's {@link SnapshotStore} gets it with the body, and the inbound flux afterwards.
   *
   * @param index the last index that the snapshot covers, unsigned. {@link DirectorySnapshotStore}
   *     names the file after it, so different snapshots need different values
   */
  public static Message snapshot(MemberId to, long index, ByteString payload) {
    return message(MessageType.MsgSnap, to, payload).toBuilder()
        .setSnapshot(
            Snapshot.newBuilder().setMetadata(SnapshotMetadata.newBuilder().setIndex(index)))
        .build();
  }

  /**
   * Returns whether a message carries a payload. A receiver checks this first, because a
   * misconfigured peer may send etcd's messages, for which {@link #payloadOf} would terminate its
   * flux.
   */
  public static boolean isPayload(Message message) {
    return switch (message.getType()) {
      case MsgBulkPayload, MsgUrgentPayload -> true;
      case MsgSnap -> message.hasContext();
      default -> false;
    };
  }

  /**
   * Returns the payload of a received message.
   *
   * @throws IllegalArgumentException unless it {@linkplain #isPayload carries one}
   */
  public static ByteString payloadOf(Message message) {
    if (!isPayload(message)) {
      throw new IllegalArgumentException(
          "message type: " + message.getType() + " (expected: a payload)");
    }
    return message.getContext();
  }

  private static Message message(MessageType type, MemberId to, ByteString payload) {
    return Message.newBuilder().setType(type).setTo(to.value()).setContext(payload).build();
  }
}
