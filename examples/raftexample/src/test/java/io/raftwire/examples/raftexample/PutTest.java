// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;

class PutTest {

  private static final String TYPE =
      "20ff81030101026b7601ff8200010201034b6579010c00010356616c010c000000";

  @Test
  void hasTheBytesOfGob() {
    ByteString golden = ByteString.fromHex(TYPE + "0aff8201022f6101016200");
    assertThat(new Put("/a", "b").encode().substring(0, golden.size())).isEqualTo(golden);
    assertThat(Put.decode(golden)).isEqualTo(new Put("/a", "b"));
    assertThat(Put.decode(ByteString.fromHex(TYPE + "07ff8201022f6100")))
        .isEqualTo(new Put("/a", ""));
  }

  @Test
  void equalWritesOfAnyLengthAreDifferentEntries() {
    for (int length : List.of(0, 127, 128, 255, 256, 70_000)) {
      Put put = new Put("/größe", "v".repeat(length));
      assertThat(Put.decode(put.encode())).isEqualTo(put);
      assertThat(put.encode()).isNotEqualTo(put.encode());
    }
  }
}
