// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A random chain of the operators that an application puts around a transport's fluxes. */
record RandomOperators<T>(List<Step<T>> steps) implements UnaryOperator<Flux<T>> {

  record Step<T>(String name, UnaryOperator<Flux<T>> operator) {}

  /**
   * Returns up to three operators.
   *
   * @param slow whether a step may compute
   * @param cleanUp what {@code doFinally} runs
   */
  static <T> RandomOperators<T> of(Random random, boolean slow, Runnable cleanUp) {
    return new RandomOperators<>(
        random
            .ints(random.nextInt(4), 0, slow ? 11 : 10)
            .mapToObj(kind -> RandomOperators.<T>step(kind, 1 + random.nextInt(40), cleanUp))
            .toList());
  }

  private static <T> Step<T> step(int kind, int n, Runnable cleanUp) {
    return switch (kind) {
      case 0 -> new Step<>("retry()", Flux::retry);
      case 1 -> new Step<>("repeat()", Flux::repeat);
      case 2 -> new Step<>("timeout(" + n + " ms)", flux -> flux.timeout(Duration.ofMillis(n)));
      case 3 -> new Step<>("take(" + n + ")", flux -> flux.take(n));
      case 4 ->
          new Step<>("publishOn(" + n + ")", f -> f.publishOn(Schedulers.boundedElastic(), n));
      case 5 ->
          new Step<>(
              "groupBy",
              flux -> flux.groupBy(item -> item.hashCode() & 1, n).flatMap(g -> g, 2, n));
      case 6 -> new Step<>("share()", Flux::share);
      case 7 -> new Step<>("concatMap(just)", flux -> flux.concatMap(i -> Mono.just(i).hide()));
      case 8 ->
          new Step<>(
              "concatMap(delay)",
              flux -> flux.concatMap(item -> Mono.delay(Duration.ofMillis(1)).thenReturn(item)));
      case 9 -> new Step<>("doFinally(lock)", flux -> flux.doFinally(signal -> cleanUp.run()));
      default ->
          new Step<>("compute(" + n * n + " us)", f -> f.doOnNext(item -> compute((long) n * n)));
    };
  }

  /** Keeps the processor busy. BlockHound would treat {@code onSpinWait} as blocking. */
  static void compute(long micros) {
    long start = System.nanoTime();
    while (System.nanoTime() - start < micros * 1000) {
      // The loop is the work.
    }
  }

  @Override
  public Flux<T> apply(Flux<T> source) {
    Flux<T> flux = source;
    for (Step<T> step : steps) {
      flux = step.operator().apply(flux);
    }
    return flux;
  }

  @Override
  public String toString() {
    return steps.stream().map(step -> "." + step.name()).collect(Collectors.joining());
  }
}
