// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PositionsTest {

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1000", "7, 7000", "9223372036854775, 9223372036854775000"})
  void thePositionsOfAnEntryEndAtThatOfItsIndex(long index, long position) {
    assertThat(Positions.of(index)).isEqualTo(position);
    assertThat(Positions.entryIndex(position)).isEqualTo(index);
    assertThat(Positions.entryIndex(position + 1)).isEqualTo(index + 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, Long.MAX_VALUE / 1000 + 1})
  void anIndexWithoutAPositionIsRefused(long index) {
    assertThatIllegalArgumentException().isThrownBy(() -> Positions.of(index));
  }
}
