// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FloodLimiterTest {

  @Test
  void theRestsOfAPrincipalAddUpAndSpareTheOthers() {
    FloodLimiter floods = new FloodLimiter(() -> 0);
    long tenth = Duration.ofMillis(100).toNanos();

    assertThat(floods.restAfter("eve", tenth)).isEqualTo(9 * tenth);
    assertThat(floods.restAfter("eve", tenth)).isEqualTo(18 * tenth);
    assertThat(floods.restAfter("alice", 1)).isEqualTo(9);
  }

  @Test
  void aFloodDelaysOthersOfItsNameOnlyForALimitedTime() {
    FloodLimiter floods = new FloodLimiter(() -> 0);

    floods.restAfter("anonymous", Duration.ofHours(1).toNanos());

    assertThat(floods.restAfter("anonymous", 1)).isLessThanOrEqualTo(10_000_000_000L);
  }
}
