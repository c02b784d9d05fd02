// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.ClusterId;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrls;
import io.raftwire.http.config.RaftHttpConfig;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class ProgressTimeoutTest {

  private static final Duration LINK_TIMEOUT = Duration.ofMillis(30);
  private static final Duration LIMIT = LINK_TIMEOUT.multipliedBy(2);

  private final RemoteMember member =
      new RemoteMember(
          RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1)).linkTimeout(LINK_TIMEOUT).build(),
          MemberId.of(2),
          PeerUrls.of("http://127.0.0.1:1"),
          new EventBus());

  /** Returns the time until a request that gets no response times out. */
  private Duration waitsFor(LongSupplier progress) {
    return StepVerifier.create(
            ProgressTimeout.limit(Mono.never(), member, PeerChannel.PIPELINE, progress))
        .expectErrorSatisfies(
            cause ->
                assertThat(((LinkException) cause).failure().reason())
                    .isEqualTo(Reason.WRITE_STALLED))
        .verify(Duration.ofSeconds(30));
  }

  @Test
  void timesOutWhenPeerIsSilent() {
    assertThat(waitsFor(() -> 0)).isGreaterThanOrEqualTo(LIMIT);
  }

  @Test
  void livePeerGetsLongerButBoundedTimeout() {
    Duration waited =
        waitsFor(
            () -> {
              member.seen();
              return 0;
            });
    assertThat(waited).isGreaterThanOrEqualTo(LIMIT.multipliedBy(12));
  }

  @Test
  void progressResetsTimeout() {
    AtomicLong polls = new AtomicLong();
    // Progress is polled eight times per timeout period.
    assertThat(waitsFor(() -> Math.min(polls.incrementAndGet(), 40)))
        .isGreaterThanOrEqualTo(LIMIT.multipliedBy(5));
  }
}
