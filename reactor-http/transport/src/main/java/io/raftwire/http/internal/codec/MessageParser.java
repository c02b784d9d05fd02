// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.internal.ParsedSize;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import java.util.function.LongConsumer;

/** Parses received protobuf. The byte strings of the result alias the input array. */
public final class MessageParser {

  private MessageParser() {}

  /**
   * Parses a message, which must have a type. An empty snapshot is cleared except in a MsgSnap.
   *
   * @param bytes the serialized message; the caller transfers ownership
   * @throws CorruptStreamException if {@link WireValidator} rejects it, or it has no known type
   */
  public static Message message(byte[] bytes) {
    return message(bytes, parsedBytes -> {});
  }

  /**
   * Passes the {@link ParsedSize} to a callback before parsing, which may refuse it by throwing.
   */
  public static Message message(byte[] bytes, LongConsumer reserve) {
    return message(bytes, reserve, Message.newBuilder());
  }

  /** Parses with an empty builder and leaves it empty, so that a stream needs only one. */
  public static Message message(byte[] bytes, LongConsumer reserve, Message.Builder builder) {
    reserve.accept(WireValidator.message(bytes));
    Message message = (Message) parse(builder, bytes);
    // The parser moves an unknown type to the unknown fields, so the getter would be misleading.
    if (!message.hasType()
        || !message
            .getUnknownFields()
            .getField(Message.TYPE_FIELD_NUMBER)
            .getVarintList()
            .isEmpty()) {
      throw new CorruptStreamException(
          "message of " + bytes.length + " bytes: type missing or unknown (expected: 0 to 23)");
    }
    return Messages.withoutEmptySnapshot(message);
  }

  /**
   * Parses an entry.
   *
   * @param bytes an entry validated by {@link WireValidator}; the caller transfers ownership
   */
  static Entry entry(byte[] bytes) {
    return (Entry) parse(Entry.newBuilder(), bytes);
  }

  private static MessageLite parse(MessageLite.Builder builder, byte[] bytes) {
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    in.enableAliasing(true);
    try {
      return builder.mergeFrom(in).build();
    } catch (IOException e) {
      throw new CorruptStreamException("protobuf of " + bytes.length + " bytes: " + e.getMessage());
    } finally {
      builder.clear();
    }
  }
}
