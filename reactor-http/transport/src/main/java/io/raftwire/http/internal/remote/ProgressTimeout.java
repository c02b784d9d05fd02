// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.PeerChannel;
import io.raftwire.internal.TransportThreads;
import java.time.Duration;
import java.util.function.LongSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The timeout of a POST. There is no overall deadline: a request times out only when it makes no
 * progress. A peer that is otherwise known to be alive gets a longer, but still bounded, timeout.
 */
public final class ProgressTimeout {

  // The multiple of the timeout after which a stalled request fails even if the peer is alive.
  private static final int MAX_TIMEOUT_FACTOR = 12;

  private final RemoteMember member;
  private final LongSupplier progress;
  private final Duration limit;
  private long lastProgress;
  private long lastProgressNanos = System.nanoTime();

  private ProgressTimeout(RemoteMember member, LongSupplier progress) {
    this.member = member;
    this.progress = progress;
    this.limit = member.config().linkTimeout().multipliedBy(2);
  }

  /**
   * Returns the request, failing with a {@link LinkException} when the timeout expires.
   *
   * @param progress a counter that changes whenever the request makes progress
   */
  public static Mono<Void> limit(
      Mono<Void> request, RemoteMember member, PeerChannel channel, LongSupplier progress) {
    return Mono.defer(
        () -> {
          ProgressTimeout timeout = new ProgressTimeout(member, progress);
          return request.timeout(
              Flux.interval(timeout.limit.dividedBy(8), TransportThreads.TIMER)
                  .filter(tick -> timeout.isExpired())
                  .next(),
              Mono.error(() -> timeout.failure(channel)));
        });
  }

  private Duration stalledFor() {
    return Duration.ofNanos(System.nanoTime() - lastProgressNanos);
  }

  private boolean isExpired() {
    long now = progress.getAsLong();
    if (now != lastProgress) {
      lastProgress = now;
      lastProgressNanos = System.nanoTime();
      return false;
    }
    return stalledFor().compareTo(limit) > 0
        && (member.isSilentFor(limit)
            || stalledFor().compareTo(limit.multipliedBy(MAX_TIMEOUT_FACTOR)) > 0);
  }

  private LinkException failure(PeerChannel channel) {
    return new LinkException(
        member.id(),
        LinkFailure.of(
            channel,
            "post",
            Reason.WRITE_STALLED,
            "no progress for " + stalledFor().toMillis() + " ms"));
  }
}
