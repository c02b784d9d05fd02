// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.WireFormat;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.internal.ParsedSize;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * Strictly validates a serialized message before the generated parser reads it. It rejects input
 * that Go's parser rejects but Java's misinterprets: Java reads a length of 2^32 + 1 as 1, and
 * drops the bits of a varint beyond 64.
 *
 * <p>It also limits the elements that take many times more memory once parsed: entries, repeated
 * varints and unknown fields.
 *
 * <p>A tag is the field number times 8, plus 0 for a varint or 2 for a length-delimited field.
 */
final class WireValidator {

  /** The maximum nesting depth of messages and groups, as in the generated parser. */
  private static final int MAX_DEPTH = 100;

  private final byte[] bytes;
  private int position;
  private int entries;
  private int fields;

  private WireValidator(byte[] bytes, int fields) {
    this.bytes = bytes;
    this.fields = fields;
  }

  /**
   * Validates a complete message.
   *
   * @return its {@link ParsedSize}
   * @throws CorruptStreamException if it is malformed or exceeds a limit
   */
  static long message(byte[] bytes) {
    WireValidator validator = new WireValidator(bytes, 0);
    validator.message(bytes.length, 0);
    return ParsedSize.of(bytes.length, validator.entries, validator.fields);
  }

  /**
   * Validates one entry of a message.
   *
   * @param fields the result for the previous entry, or 0
   * @return the cumulative number of unknown fields
   * @throws CorruptStreamException if it is malformed or exceeds a limit
   */
  static int entry(byte[] bytes, int fields) {
    WireValidator validator = new WireValidator(bytes, fields);
    validator.entry(bytes.length);
    return validator.fields;
  }

  private void message(int end, int depth) {
    checkDepth(depth);
    while (position < end) {
      int tag = tag(end);
      switch (tag) {
        case 0x08 -> countIfUnrecognized(MessageType.forNumber((int) varint(end))); // type
        case 0x10, 0x18, 0x20, 0x28, 0x30, 0x40 -> varint(end); // to to index, commit
        case 0x50, 0x58, 0x68 -> varint(end); // reject, rejectHint, vote
        case 0x62 -> position = contentEnd(end); // context
        case 0x3a -> { // entries
          countEntry();
          entry(contentEnd(end));
        }
        case 0x4a -> snapshot(contentEnd(end));
        case 0x72 -> { // responses
          countField();
          message(contentEnd(end), depth + 1);
        }
        default -> unknown(tag, end, 0);
      }
    }
  }

  private void entry(int end) {
    while (position < end) {
      int tag = tag(end);
      switch (tag) {
        case 0x08 -> countIfUnrecognized(EntryType.forNumber((int) varint(end))); // Type
        case 0x10, 0x18 -> varint(end); // Term, Index
        case 0x22 -> position = contentEnd(end); // Data
        default -> unknown(tag, end, 0);
      }
    }
  }

  private void snapshot(int end) {
    while (position < end) {
      int tag = tag(end);
      switch (tag) {
        case 0x0a -> position = contentEnd(end); // data
        case 0x12 -> metadata(contentEnd(end));
        default -> unknown(tag, end, 0);
      }
    }
  }

  private void metadata(int end) {
    while (position < end) {
      int tag = tag(end);
      switch (tag) {
        case 0x0a -> confState(contentEnd(end));
        case 0x10, 0x18 -> varint(end); // index, term
        default -> unknown(tag, end, 0);
      }
    }
  }

  private void confState(int end) {
    while (position < end) {
      int tag = tag(end);
      switch (tag) {
        case 0x0a, 0x12, 0x1a, 0x22 -> packedVarints(contentEnd(end)); // the packed id lists
        case 0x28 -> varint(end); // auto_leave
        default -> unknown(tag, end, 0); // includes unpacked ids, which count the same
      }
    }
  }

  private void packedVarints(int end) {
    while (position < end) {
      varint(end);
      countField();
    }
  }

  /** Skips and counts an unknown field, which the parser retains. */
  private void unknown(int tag, int end, int depth) {
    checkDepth(depth);
    countField();
    switch (WireFormat.getTagWireType(tag)) {
      case WIRETYPE_VARINT -> varint(end);
      case WIRETYPE_FIXED64 -> position = positionAfter(Long.BYTES, end);
      case WIRETYPE_FIXED32 -> position = positionAfter(Integer.BYTES, end);
      case WIRETYPE_LENGTH_DELIMITED -> position = contentEnd(end);
      case WIRETYPE_START_GROUP -> {
        int groupEnd = tag - WIRETYPE_START_GROUP + WIRETYPE_END_GROUP;
        for (int inner = tag(end); inner != groupEnd; inner = tag(end)) {
          unknown(inner, end, depth + 1);
        }
      }
      default -> throw malformed("tag " + Integer.toUnsignedString(tag) + " is unexpected");
    }
  }

  private void checkDepth(int depth) {
    if (depth > MAX_DEPTH) {
      throw malformed("more than " + MAX_DEPTH + " levels of nesting");
    }
  }

  /** Counts an unrecognized enum value, which the parser retains as an unknown field. */
  private void countIfUnrecognized(@Nullable Object value) {
    if (value == null) {
      countField();
    }
  }

  private void countField() {
    if (++fields > ParsedSize.MAX_FIELDS) {
      throw CorruptStreamException.overLimit(
          "number of unknown fields", fields, ParsedSize.MAX_FIELDS);
    }
  }

  private void countEntry() {
    if (++entries > ParsedSize.MAX_ENTRIES) {
      throw CorruptStreamException.overLimit("entry count", entries, ParsedSize.MAX_ENTRIES);
    }
  }

  private int tag(int end) {
    long tag = varint(end);
    if (tag >>> Integer.SIZE != 0 || tag >>> 3 == 0) {
      throw malformed("field number " + (tag >>> 3) + " (expected: 1 to " + (-1 >>> 3) + ")");
    }
    return (int) tag;
  }

  /** Reads a length prefix and returns the position at which the content ends. */
  private int contentEnd(int end) {
    return positionAfter(varint(end), end);
  }

  private int positionAfter(long length, int end) {
    int left = end - position;
    if (Long.compareUnsigned(length, left) > 0) {
      throw malformed(
          "length " + Long.toUnsignedString(length) + " (expected: at most " + left + ")");
    }
    return position + (int) length;
  }

  /** Reads a varint: seven bits per byte, least significant first, plus a continuation bit. */
  private long varint(int end) {
    long varint = 0;
    int shift = 0;
    while (position < end) {
      byte b = bytes[position++];
      if (b >= 0 && shift == 0) {
        return b;
      }
      varint |= (long) (b & 0x7f) << shift;
      if (shift == 63 && b >>> 1 != 0) {
        throw malformed("varint longer than 64 bits");
      }
      if (b >= 0) {
        return varint;
      }
      shift += 7;
    }
    throw malformed("truncated field");
  }

  private CorruptStreamException malformed(String problem) {
    return new CorruptStreamException(
        "protobuf of " + bytes.length + " bytes, before byte " + position + ": " + problem);
  }
}
