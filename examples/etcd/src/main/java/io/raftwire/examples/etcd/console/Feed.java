// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.console;

import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.PlainResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.BufferOverflowStrategy;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * Streams one sample per second as server-sent events. All browsers share the samples, and each
 * first receives those of the last two minutes for its charts.
 */
final class Feed implements Disposable {

  private static final Logger log = LoggerFactory.getLogger(Feed.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int HISTORY_SIZE = 121;
  private static final Map<String, String> HEADERS =
      Map.of(
          "content-type", "text/event-stream",
          "cache-control", "no-store",
          "x-content-type-options", "nosniff");

  private final Sinks.Empty<Void> disposed = Sinks.empty();

  /** Each event is encoded once, when the first browser reads it. */
  private final Flux<Mono<byte[]>> events;

  private final Flux<byte[]> links;

  /**
   * Starts sampling.
   *
   * @param links polled while at least one browser is subscribed
   */
  Feed(Callable<Sample> sampler, PeerLinks links) {
    this.links = links.<byte[]>poll().share();
    this.events =
        Flux.interval(Duration.ZERO, INTERVAL)
            .onBackpressureDrop()
            .concatMap(tick -> event(sampler), 1)
            .takeUntilOther(disposed.asMono())
            .replay(HISTORY_SIZE)
            .autoConnect(0);
  }

  /** Skips a failed sample: the store may be closed or being replaced by a snapshot. */
  private static Mono<Mono<byte[]>> event(Callable<Sample> sampler) {
    return Mono.fromCallable(sampler)
        .map(sample -> Mono.fromSupplier(() -> bytes(sample)).cache())
        .subscribeOn(Schedulers.boundedElastic())
        .doOnError(e -> log.debug("no sample for the page: {}", e.toString()))
        .onErrorComplete();
  }

  private static byte[] bytes(Sample sample) {
    return ("data: " + PageJson.write(sample) + "\n\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the event stream for one browser. A slow browser loses the oldest events. */
  Mono<PlainResponse> page(Call call) {
    return Mono.just(
        new PlainResponse(
            200,
            HEADERS,
            events
                .onBackpressureBuffer(HISTORY_SIZE, BufferOverflowStrategy.DROP_OLDEST)
                .concatMap(event -> event.subscribeOn(Schedulers.boundedElastic()), 0)
                .mergeWith(links)));
  }

  @Override
  public void dispose() {
    disposed.tryEmitEmpty();
  }
}
