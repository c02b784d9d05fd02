// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.metrics.RaftwireObservation;
import io.raftwire.metrics.RaftwireTag;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.spi.RequestTracer;
import java.util.Locale;
import java.util.Objects;
import reactor.util.context.ContextView;

/** Creates an observation for each proposal and read of a node. Thread-safe. */
final class ObservationTracer implements RequestTracer {

  private final ObservationRegistry registry;

  private ObservationTracer(ObservationRegistry registry) {
    this.registry = registry;
  }

  static RequestTracer of(ObservationRegistry registry) {
    // Not isNoop(), which also holds for a registry whose handlers are added later.
    return Objects.requireNonNull(registry, "observations").equals(ObservationRegistry.NOOP)
        ? RequestTracer.NONE
        : new ObservationTracer(registry);
  }

  @Override
  public Span propose(ContextView context) {
    return start(RaftwireObservation.PROPOSE.observation(registry), context);
  }

  @Override
  public Span read(ReadConsistency consistency, ContextView context) {
    return start(
        RaftwireObservation.READ
            .observation(registry)
            .lowCardinalityKeyValue(RaftwireTag.CONSISTENCY.withValue(label(consistency))),
        context);
  }

  private static Span start(Observation observation, ContextView context) {
    if (observation.isNoop()) {
      return Span.NONE;
    }
    if (context.<Object>getOrDefault(ClientTracer.PARENT_KEY, null) instanceof Observation parent) {
      observation.parentObservation(parent);
    }
    return new ObservationSpan(observation.start());
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private record ObservationSpan(Observation observation) implements Span {

    @Override
    public void committed() {
      observation.event(RaftwireObservation.COMMIT);
    }

    @Override
    public void applied() {
      observation.event(RaftwireObservation.APPLY);
    }

    @Override
    public void succeeded() {
      stop("success");
    }

    @Override
    public void failed(Throwable error) {
      try {
        observation.error(error);
      } finally {
        stop(
            error instanceof RequestException failure
                ? label(failure.reason())
                : error instanceof CommandRejectedException ? "rejected" : "error");
      }
    }

    @Override
    public void cancelled() {
      stop("cancelled");
    }

    private void stop(String outcome) {
      observation.lowCardinalityKeyValue(RaftwireTag.OUTCOME.withValue(outcome)).stop();
    }
  }
}
