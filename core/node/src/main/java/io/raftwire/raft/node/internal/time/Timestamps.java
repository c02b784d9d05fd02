// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.time;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.raft.node.internal.session.SessionCommand;
import java.nio.ByteBuffer;

/**
 * The leader's time in the log: a version byte and the milliseconds since 1970 in eight bytes,
 * before the first {@link SessionCommand} of each batch. The later commands share that time. An
 * entry that has nothing but a timestamp makes the members handle the deadlines that are due. With
 * the next version, such an entry is a reset: the only one that can set the time back.
 */
public final class Timestamps {

  // These differ from the versions of SessionCommand, which are in the same place.
  private static final byte VERSION = 3;
  private static final byte RESET_VERSION = 4;
  private static final int BYTES = 1 + Long.BYTES;

  private Timestamps() {}

  public static ByteString add(long millis, ByteString data) {
    return encode(VERSION, millis).concat(data);
  }

  /** Returns the data of an entry that sets the time, even to an earlier one. */
  public static ByteString reset(long millis) {
    return encode(RESET_VERSION, millis);
  }

  private static ByteString encode(byte version, long millis) {
    return UnsafeByteOperations.unsafeWrap(
        ByteBuffer.allocate(BYTES).put(version).putLong(millis).array());
  }

  public static boolean isReset(ByteString data) {
    return data.size() == BYTES && data.byteAt(0) == RESET_VERSION;
  }

  /** Returns the timestamp of an entry's data, or 0 if it has none. */
  public static long read(ByteString data) {
    return has(data) ? data.substring(1, BYTES).asReadOnlyByteBuffer().getLong() : 0;
  }

  public static ByteString remove(ByteString data) {
    return has(data) ? data.substring(BYTES) : data;
  }

  /** Returns whether an entry's data is a timestamp without a command. */
  public static boolean isAlone(ByteString data) {
    return data.size() == BYTES && has(data);
  }

  private static boolean has(ByteString data) {
    return (data.size() >= BYTES && data.byteAt(0) == VERSION) || isReset(data);
  }
}
