// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FloodLimiterTest {

  @Test
  void theRestsOfAPrincipalAddUpAndSpareTheOthers() {
    FloodLimiter floods = new FloodLimiter();
    long hour = Duration.ofHours(1).toNanos();

    assertThat(floods.restAfter("eve", hour)).isEqualTo(9 * hour);
    assertThat(floods.restAfter("eve", hour)).isBetween(17 * hour, 18 * hour);
    assertThat(floods.restAfter("alice", 1)).isEqualTo(9);
  }
}
