// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class PermittedKeysTest {

  /** The expected values are from IntervalTree.Contains of etcd 3.7.1, for the same input. */
  @Test
  void permitsTheSameInvertedRangesAsEtcd() {
    List<Integer> results = new ArrayList<>();
    int random = 1;
    for (int size = 1; size <= 60; size++) {
      PermittedKeys keys = new PermittedKeys();
      for (int i = 0; i < size; i++) {
        random = random * 75 % 65_537;
        int start = 1 + random % 40;
        random = random * 75 % 65_537;
        keys.add(key(start), key(start + 1 + random % 9));
      }
      for (int start = 1; start < 50; start++) {
        for (int end = 1; end <= start; end++) {
          results.add(keys.contain(key(start), key(end)) ? 1 : 0);
        }
      }
    }
    assertThat(Collections.frequency(results, 1)).isEqualTo(21792);
    assertThat(results.hashCode()).isEqualTo(1010678657);
  }

  private static ByteString key(int number) {
    return ByteString.copyFrom(new byte[] {(byte) number});
  }
}
