// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import io.raftwire.PeerUrl;
import io.raftwire.group.GroupResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Measures the round trips to a client's URLs, and orders them by that. Thread-safe. */
public final class RoundTrips {

  // The first ping may have to connect, and a pause may delay any other.
  private static final int PINGS = 3;
  // The zones of a region differ by less. Without this, noise would move the readers between them.
  private static final long EQUAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final List<PeerUrl> configured;
  private final Function<PeerUrl, Flux<GroupResponse>> ping;
  private final Scheduler clock;
  private final Duration timeout;
  // The nanoseconds of the latest measurement, and the min of that and the one before it.
  private volatile Map<PeerUrl, Long> latest = Map.of();
  private volatile Map<PeerUrl, Long> nanos = Map.of();

  /** Creates an instance without measurements, given the time for all pings of one URL. */
  public RoundTrips(
      List<PeerUrl> configured,
      Function<PeerUrl, Flux<GroupResponse>> ping,
      Scheduler clock,
      Duration timeout) {
    this.configured = configured;
    this.ping = ping;
    this.clock = clock;
    this.timeout = timeout;
  }

  /** Measures all URLs at the same time. Never fails. One measurement may run at a time. */
  public Mono<Void> measure(List<PeerUrl> urls) {
    return Flux.fromIterable(urls)
        .flatMap(url -> minOfPings(url).map(min -> Map.entry(url, min)))
        .collectMap(Map.Entry::getKey, Map.Entry::getValue)
        .doOnNext(this::update)
        .then();
  }

  private Mono<Long> minOfPings(PeerUrl url) {
    return Flux.defer(
            () -> {
              long start = clock.now(TimeUnit.NANOSECONDS);
              return ping.apply(url)
                  .filter(GroupResponse::isOk)
                  .map(response -> clock.now(TimeUnit.NANOSECONDS) - start);
            })
        // A process that is down costs one connection attempt.
        .switchIfEmpty(Mono.error(NoSuchElementException::new))
        .repeat(PINGS - 1)
        .onErrorComplete()
        .take(timeout, clock)
        .reduce(Math::min);
  }

  private void update(Map<PeerUrl, Long> measured) {
    Map<PeerUrl, Long> min = new HashMap<>(measured);
    min.replaceAll((url, now) -> Math.min(now, latest.getOrDefault(url, now)));
    latest = measured;
    nanos = min;
  }

  /**
   * Returns URLs with the nearest first, and those that have not responded last. Among those that
   * are about as near, the configured ones come first, and otherwise the order stays.
   */
  public List<PeerUrl> nearestFirst(List<PeerUrl> urls) {
    Map<PeerUrl, Long> known = nanos;
    long min = known.values().stream().min(Long::compare).orElse(0L);
    long near = min + Math.max(EQUAL_NANOS, min / 4);
    return urls.stream()
        .sorted(
            Comparator.comparingLong(
                    (PeerUrl url) -> Math.max(near, known.getOrDefault(url, Long.MAX_VALUE)))
                .thenComparing(url -> !configured.contains(url)))
        .toList();
  }
}
