// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyRangesTest {

  @Test
  void adjacentRangesAreMerged() {
    KeyRanges ranges = new KeyRanges();
    ranges.add(utf8("a"), utf8("c"));
    ranges.add(utf8("x"), utf8("\0"));
    ranges.add(utf8("c"), utf8("e"));
    ranges.add(utf8("k"), ByteString.EMPTY);

    assertThat(ranges.contain(utf8("a"), utf8("e"))).isTrue();
    assertThat(ranges.contain(utf8("a"), utf8("f"))).isFalse();
    assertThat(ranges.contain(utf8("k"), ByteString.EMPTY)).isTrue();
    assertThat(ranges.contain(utf8("k\0"), ByteString.EMPTY)).isFalse();
    assertThat(ranges.contain(utf8("z"), utf8("\0"))).isTrue();
    assertThat(ranges.contain(utf8("b"), utf8("\0"))).isFalse();
  }

  @Test
  void anyRangesPermitTheirKeysAndNoOther() {
    long seed = 20261220;
    Random random = new Random(seed);
    for (int round = 0; round < 2000; round++) {
      KeyRanges ranges = new KeyRanges();
      BitSet open = new BitSet();
      for (int i = 0; i < 6; i++) {
        int from = 1 + random.nextInt(20);
        int to = from + 1 + random.nextInt(6);
        ranges.add(key(from), key(to));
        open.set(from, to);
      }
      for (int from = 1; from < 28; from++) {
        for (int to = from + 1; to < 28; to++) {
          assertThat(ranges.contain(key(from), key(to)))
              .as("seed %d, round %d: %d to %d in %s", seed, round, from, to, open)
              .isEqualTo(open.nextClearBit(from) >= to);
        }
      }
    }
  }

  @Test
  void verifiesPasswordsHashedByGo() {
    ByteString hash = utf8("$2a$10$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcga");

    assertThat(Passwords.match(utf8("allmine"), hash)).isTrue();
    assertThat(Passwords.match(utf8("allmin"), hash)).isFalse();
    assertThat(Passwords.match(utf8("ours"), Passwords.hash(utf8("ours"), 4))).isTrue();
  }

  private static ByteString key(int number) {
    return ByteString.copyFrom(new byte[] {(byte) (number * 8)});
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
