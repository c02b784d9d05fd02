// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import org.jspecify.annotations.Nullable;

/**
 * The id of one raft member (raft's node id, rafthttp's {@code types.ID}).
 *
 * @param value an <em>unsigned</em> 64-bit number: negative values of the Java type are large ids
 */
public record MemberId(long value) implements Comparable<MemberId> {

  /** Returns the id with the given unsigned 64-bit value. */
  public static MemberId of(long value) {
    return new MemberId(value);
  }

  /**
   * Parses an id of 1 to 16 hex digits without a prefix, such as {@code 8e9e05c52164694d}.
   *
   * @throws IllegalArgumentException if the text is not a valid id
   */
  public static MemberId parse(String text) {
    return new MemberId(UnsignedHex.parse("member id", text));
  }

  /** Orders ids as unsigned numbers. */
  @Override
  public int compareTo(MemberId other) {
    return Long.compareUnsigned(value, other.value);
  }

  /** Returns the wire format: lower-case hex without prefix or leading zeros. */
  // The generated methods use method handles, which are slow until the JIT has compiled them.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof MemberId id && id.value == value;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(value);
  }

  @Override
  public String toString() {
    return UnsignedHex.format(value);
  }
}
