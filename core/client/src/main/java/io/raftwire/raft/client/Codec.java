// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;

/**
 * Converts commands, queries or their results to bytes and back. Called concurrently, on the
 * caller's thread, on apply threads, and in a {@link RaftClient} on its event loops. All members
 * must be able to decode what any member encodes; a member that cannot decode a committed command
 * stops.
 *
 * @param <T> the value type; a codec never sees null
 */
public interface Codec<T> {

  /** Bytes, unchanged. */
  Codec<ByteString> BYTES = of(bytes -> bytes, bytes -> bytes);

  /** Text in UTF-8. */
  Codec<String> STRING = of(ByteString::copyFromUtf8, ByteString::toStringUtf8);

  /** A number in eight bytes, big-endian. */
  Codec<Long> LONG =
      of(
          value -> ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(value).array()),
          bytes -> bytes.asReadOnlyByteBuffer().getLong());

  /** Encodes a value. */
  ByteString encode(T value) throws IOException;

  /** Decodes what {@link #encode} has returned. */
  T decode(ByteString bytes) throws IOException;

  /**
   * Returns the lowest application version that understands a command or a query; by default 0. The
   * command waits until the proposing member has caught up, and all members have published that
   * version. If a member's version is still lower after half of the request timeout, it fails with
   * {@code REJECTED}. A handle sends this version with the command, and a host that has a lower one
   * refuses it at once. So does a replica whose codec names a higher version than the one that was
   * sent. Those two rules also apply to a query. Not called for results.
   */
  default int applicationVersion(T command) {
    return 0;
  }

  /**
   * Returns the max size in bytes of a command or a query from a remote client; by default there is
   * no such limit. The client port refuses a larger one with {@link CommandTooLargeException},
   * before it is decoded. The limit applies neither to a member's own commands nor to a committed
   * entry, so members may differ in it. It must be constant. Not called for results.
   */
  default int maxRequestBytes() {
    return Integer.MAX_VALUE;
  }

  /**
   * Returns what the log stores for a command that a handle or a remote client has encoded; by
   * default the received bytes. A codec that accepts several forms of a command returns one that
   * every release with the command's {@linkplain #applicationVersion version} can decode. An
   * exception refuses the command. Called on an apply thread.
   *
   * @param command what {@link #decode} has returned for the received bytes
   */
  default ByteString normalize(T command, ByteString received) throws IOException {
    return received;
  }

  /**
   * Returns the digest of the state of a {@code SimpleStateMachine}; by default none, because equal
   * states may have different bytes. If yours cannot, return {@code StateDigest.of(encode(state))}.
   * Called on an apply thread, and only for a state.
   */
  default Optional<StateDigest> digest(T state) throws IOException {
    return Optional.empty();
  }

  /** Returns a codec of two functions. */
  static <T> Codec<T> of(Conversion<T, ByteString> encoder, Conversion<ByteString, T> decoder) {
    Objects.requireNonNull(encoder, "encoder");
    Objects.requireNonNull(decoder, "decoder");
    return new Codec<>() {
      @Override
      public ByteString encode(T value) throws IOException {
        return encoder.apply(value);
      }

      @Override
      public T decode(ByteString bytes) throws IOException {
        return decoder.apply(bytes);
      }
    };
  }

  /**
   * Returns a codec of two functions on arrays, such as those of Jackson's {@code ObjectMapper}.
   */
  static <T> Codec<T> ofArrays(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
    Objects.requireNonNull(encoder, "encoder");
    Objects.requireNonNull(decoder, "decoder");
    return of(
        value -> ByteString.copyFrom(encoder.apply(value)),
        bytes -> decoder.apply(bytes.toByteArray()));
  }

  /** Returns the codec of a protobuf message type. */
  static <T extends MessageLite> Codec<T> protobuf(Parser<T> parser) {
    Objects.requireNonNull(parser, "parser");
    return of(MessageLite::toByteString, parser::parseFrom);
  }

  /** One direction of a codec. */
  @FunctionalInterface
  interface Conversion<A, B> {

    /** Converts a value. */
    B apply(A value) throws IOException;
  }
}
