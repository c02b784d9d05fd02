// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;

/** A write, in the format that Go's {@code encoding/gob} has for {@code kv{Key, Val string}}. */
record Put(String key, String value) {

  // A gob stream first defines the struct as a type. Its value then refers to the type's id.
  private static final ByteString TYPE_DEFINITION =
      ByteString.fromHex("20ff81030101026b7601ff8200010201034b6579010c00010356616c010c000000");
  private static final ByteString TYPE_ID = ByteString.fromHex("ff82");
  private static final int NEXT_FIELD = 1;
  private static final int END_OF_STRUCT = 0;

  /**
   * Returns the data of an entry. It ends with a random number, by which the proposer distinguishes
   * its entry from equal writes. Go's decoder ignores that number.
   */
  ByteString encode() {
    ByteString struct = TYPE_ID.concat(field(key)).concat(field(value)).concat(uint(END_OF_STRUCT));
    ByteString requestId = uint(ThreadLocalRandom.current().nextLong());
    return TYPE_DEFINITION.concat(withLength(struct)).concat(requestId);
  }

  static Put decode(ByteString data) {
    ByteBuffer in = data.asReadOnlyByteBuffer();
    readString(in); // the type's definition
    readUint(in); // the struct's length
    readUint(in); // the type's id
    // Go omits an empty field, so each field starts with its distance from the previous one.
    String[] fields = {"", ""};
    int field = -1;
    for (int delta = readUint(in); delta != END_OF_STRUCT; delta = readUint(in)) {
      field += delta;
      fields[field] = readString(in);
    }
    return new Put(fields[0], fields[1]);
  }

  private static ByteString field(String text) {
    return uint(NEXT_FIELD).concat(withLength(ByteString.copyFromUtf8(text)));
  }

  private static ByteString withLength(ByteString bytes) {
    return uint(bytes.size()).concat(bytes);
  }

  /** A number below 128 is one byte. Any other is its negated length, and its big-endian bytes. */
  private static ByteString uint(long number) {
    if (number >= 0 && number < 128) {
      return ByteString.copyFrom(new byte[] {(byte) number});
    }
    int length = Long.BYTES - Long.numberOfLeadingZeros(number) / Byte.SIZE;
    int start = Long.BYTES - length;
    ByteBuffer out = ByteBuffer.allocate(1 + Long.BYTES).putLong(1, number);
    return ByteString.copyFrom(out.put(start, (byte) -length).position(start));
  }

  private static int readUint(ByteBuffer in) {
    int first = in.get();
    int number = Math.max(first, 0);
    for (int left = -first; left > 0; left--) {
      number = (number << Byte.SIZE) | Byte.toUnsignedInt(in.get());
    }
    return number;
  }

  private static String readString(ByteBuffer in) {
    return ByteString.copyFrom(in, readUint(in)).toStringUtf8();
  }
}
