// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.examples.etcd.protocol.Quirk;
import org.junit.jupiter.api.Test;

class QuirkTest {

  @Test
  void olderReleasesHaveMoreQuirks() {
    assertThat(Quirk.of(4, 23)).containsExactly(Quirk.values());
    assertThat(Quirk.of(5, 30))
        .containsExactly(
            Quirk.NO_CHECKS_DURING_ALARMS,
            Quirk.NO_RANGES_IN_TRANSACTIONS_OF_OTHERS,
            Quirk.NO_QUOTA_FOR_NESTED_TRANSACTIONS);
    assertThat(Quirk.of(6, 10))
        .containsExactly(
            Quirk.NO_RANGES_IN_TRANSACTIONS_OF_OTHERS,
            Quirk.HALF_CHECKS_OF_PUTS_IN_TRANSACTIONS,
            Quirk.NO_QUOTA_FOR_NESTED_TRANSACTIONS);
    assertThat(Quirk.of(7, 1)).isEmpty();
    assertThat(Quirk.of(8, 0)).isEmpty();
  }
}
