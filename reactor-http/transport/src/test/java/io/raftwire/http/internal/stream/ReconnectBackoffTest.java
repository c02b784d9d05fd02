// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(10)
class ReconnectBackoffTest {

  private static void assertWithin(ReconnectBackoff backoff, long fromMillis, long toMillis) {
    for (int i = 0; i < 50; i++) {
      assertThat(backoff.next())
          .isBetween(Duration.ofMillis(fromMillis), Duration.ofMillis(toMillis));
    }
  }

  @Test
  void theDelayGrowsWithFailuresAndResetsOnSuccess() {
    ReconnectBackoff backoff = new ReconnectBackoff(Duration.ofSeconds(5));
    assertWithin(backoff, 0, 0);
    backoff.failed();
    assertWithin(backoff, 100, 150);
    backoff.failed();
    assertWithin(backoff, 300, 450);
    backoff.failed();
    assertWithin(backoff, 700, 1_050);
    for (int i = 0; i < 100; i++) {
      backoff.failed();
    }
    assertWithin(backoff, 1_500, 2_250);
    backoff.succeeded();
    assertWithin(backoff, 0, 0);
  }

  @Test
  void theDelayIsAtMostHalfOfTheStallTimeout() {
    ReconnectBackoff backoff = new ReconnectBackoff(Duration.ofMillis(1_500));
    for (int i = 0; i < 100; i++) {
      backoff.failed();
    }
    assertWithin(backoff, 500, 750);
  }

  @Test
  void theDelayHasJitter() {
    ReconnectBackoff backoff = new ReconnectBackoff(Duration.ofSeconds(5));
    backoff.failed();
    assertThat(Stream.generate(backoff::next).limit(20).distinct().count()).isGreaterThan(10);
  }
}
