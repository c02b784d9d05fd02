// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.protocol;

import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Validates an encoded message as Go does, and removes its unknown fields in place, so that
 * protobuf-java sees only input on which the two agree. One pass, without recursion.
 */
final class WireScanner {

  /** The decoder whose verdict is reproduced. */
  enum Dialect {
    /** google.golang.org/protobuf, which etcd uses since 3.7. */
    STRICT,

    /**
     * Accepts what either that or gogo/protobuf (etcd 3.6 and older) accepts. The latter ignores
     * excess bits in varints, the numbers of groups, the depth and the encoding of strings.
     */
    LENIENT
  }

  private static final int GO_MAX_DEPTH = 10_000;
  private static final long MAX_FIELD_NUMBER = (1 << 29) - 1;

  /**
   * A message that is being scanned.
   *
   * @param end its end in the input
   * @param lengthAt the position of its length prefix in the output
   * @param start its start in the output
   */
  private record Level(
      Descriptor type, int end, int lengthAt, int start, int depth, @Nullable Level parent) {}

  private final byte[] bytes;
  private final boolean strict;
  private int[] groups = {};
  private int in;
  private int out;
  private int depth = 1;
  private int objects;
  private int unknownField;

  WireScanner(byte[] bytes, Dialect dialect) {
    this.bytes = bytes;
    this.strict = dialect == Dialect.STRICT;
  }

  /** Returns the length of the result, which starts at the beginning of the array. */
  int length() {
    return out;
  }

  /** Returns the maximum nesting of messages in the input; 1 if there is only the outermost. */
  int depth() {
    return depth;
  }

  /** Returns the number of messages and strings, each of which is decoded to an object. */
  int objects() {
    return objects;
  }

  /** Returns the number of the outermost message's last unknown field, or 0. */
  int unknownField() {
    return unknownField;
  }

  /** Scans the array. Messages nested deeper than {@code keptDepth} are validated, and emptied. */
  void scan(Descriptor type, int keptDepth) throws InvalidProtocolBufferException {
    Level level = new Level(type, bytes.length, 0, 0, 1, null);
    while (level != null) {
      if (in < level.end()) {
        level = field(level);
      } else {
        out = level.depth() > keptDepth ? level.start() : out;
        writeVarint(out - level.start(), level.lengthAt(), level.start());
        level = level.parent();
      }
    }
  }

  /** Scans one field, or enters it if it is a message. Returns the level at which to continue. */
  private Level field(Level level) throws InvalidProtocolBufferException {
    int end = level.end();
    int from = in;
    long tag = varint(end);
    int number = (int) (tag >>> 3);
    int wireType = (int) tag & 7;
    if (number <= 0 || (strict && tag >>> 3 > MAX_FIELD_NUMBER)) {
      throw malformed();
    }
    FieldDescriptor field = level.type().findFieldByNumber(number);
    boolean packed = field != null && field.isPackable() && wireType == WIRETYPE_LENGTH_DELIMITED;
    if (field == null || (!packed && wireType != field.getLiteType().getWireType())) {
      unknownField = level.depth() == 1 ? number : unknownField;
      skip(number, wireType, end);
      return level;
    }
    writeVarint(number << 3 | wireType, out, out + in - from);
    out += in - from;
    from = in;
    if (wireType != WIRETYPE_LENGTH_DELIMITED) {
      skipScalar(wireType, end);
    } else {
      int length = length(end);
      objects++;
      if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        return enter(level, field.getMessageType(), in - from, length);
      }
      checkAndSkip(field, packed, length);
    }
    if (from != out) {
      System.arraycopy(bytes, from, bytes, out, in - from);
    }
    out += in - from;
    return level;
  }

  private Level enter(Level parent, Descriptor type, int prefixBytes, int length)
      throws InvalidProtocolBufferException {
    Level level = new Level(type, in + length, out, out + prefixBytes, parent.depth() + 1, parent);
    out = level.start();
    depth = Math.max(depth, level.depth());
    if (strict && depth > GO_MAX_DEPTH) {
      throw new InvalidProtocolBufferException("proto: exceeded maximum recursion depth");
    }
    return level;
  }

  private void checkAndSkip(FieldDescriptor field, boolean packed, int length)
      throws InvalidProtocolBufferException {
    int end = in + length;
    if (strict
        && field.getType() == FieldDescriptor.Type.STRING
        && !UnsafeByteOperations.unsafeWrap(bytes, in, length).isValidUtf8()) {
      throw new InvalidProtocolBufferException("string field contains invalid UTF-8");
    }
    while (packed && in < end) {
      skipScalar(field.getLiteType().getWireType(), end);
    }
    in = end;
  }

  /** Skips the value of an unknown field, which may be a group that contains further groups. */
  private void skip(int number, int wireType, int end) throws InvalidProtocolBufferException {
    int open = 0;
    while (true) {
      if (wireType == WIRETYPE_START_GROUP) {
        openGroup(open++, number);
      } else if (wireType != WIRETYPE_END_GROUP) {
        skipScalar(wireType, end);
      } else if (--open < 0 || (strict && groups[open] != number)) {
        throw malformed();
      }
      if (open == 0) {
        return;
      }
      long tag = varint(end);
      number = (int) (tag >>> 3);
      wireType = (int) tag & 7;
      if (strict && (number <= 0 || number != tag >>> 3)) {
        throw malformed();
      }
    }
  }

  private void openGroup(int position, int number) throws InvalidProtocolBufferException {
    if (!strict) {
      return;
    }
    if (position > GO_MAX_DEPTH) {
      throw malformed();
    }
    if (position == groups.length) {
      groups = Arrays.copyOf(groups, 2 * position + 8);
    }
    groups[position] = number;
  }

  private void skipScalar(int wireType, int end) throws InvalidProtocolBufferException {
    int length =
        switch (wireType) {
          case WIRETYPE_VARINT -> {
            varint(end);
            yield 0;
          }
          case WIRETYPE_FIXED32 -> Integer.BYTES;
          case WIRETYPE_FIXED64 -> Long.BYTES;
          case WIRETYPE_LENGTH_DELIMITED -> length(end);
          default -> throw malformed();
        };
    if (length > end - in) {
      throw malformed();
    }
    in += length;
  }

  private int length(int end) throws InvalidProtocolBufferException {
    long length = varint(end);
    if (length < 0 || length > end - in) {
      throw malformed();
    }
    return (int) length;
  }

  private long varint(int end) throws InvalidProtocolBufferException {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE && in < end; shift += 7) {
      byte next = bytes[in++];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        if (strict && shift == Long.SIZE - 1 && next > 1) {
          break;
        }
        return value;
      }
    }
    throw malformed();
  }

  /** Pads the varint to the width it had in the input, so that nothing after it has to move. */
  private void writeVarint(int value, int from, int to) {
    for (int at = from; at < to; at++, value >>>= 7) {
      bytes[at] = (byte) ((value & 0x7f) | (at < to - 1 ? 0x80 : 0));
    }
  }

  private static InvalidProtocolBufferException malformed() {
    return new InvalidProtocolBufferException("proto: cannot parse invalid wire-format data");
  }
}
