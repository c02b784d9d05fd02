// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.RaftwireException;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupSpan;
import io.raftwire.metrics.RaftwireObservation;
import io.raftwire.metrics.RaftwireTag;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Makes each request to a group that crosses the network a {@link RaftwireObservation}, as a child
 * of the observation in the subscriber's Reactor context. Thread-safe.
 *
 * <pre>{@code
 * RaftHttpConnector.builder().tracer(ClientTracer.of(observationRegistry))
 * }</pre>
 *
 * The recorders of {@link RaftwireMetrics} continue the trace on the node or host.
 */
public final class ClientTracer implements ClientRecorder {

  // ObservationThreadLocalAccessor.KEY, whose class needs the optional context-propagation library.
  static final String PARENT_KEY = "micrometer.observation";

  private final ObservationRegistry registry;

  private ClientTracer(ObservationRegistry registry) {
    this.registry = registry;
  }

  /** Returns a tracer that reports to a registry; {@code ObservationRegistry.NOOP} turns it off. */
  public static ClientTracer of(ObservationRegistry registry) {
    return new ClientTracer(Objects.requireNonNull(registry, "registry"));
  }

  @Override
  public GroupSpan span(
      PeerChannel channel, Direction direction, GroupRequest request, ContextView context) {
    if (registry.isNoop()) {
      return GroupSpan.NONE;
    }
    boolean sends = direction == Direction.SEND;
    // A propagator may spell a header differently than HTTP has delivered it.
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(request.head().trace());
    String kind = request.kind().name().toLowerCase(Locale.ROOT);
    Observation observation =
        sends
            ? RaftwireObservation.CALL.observation(registry, () -> sender(headers))
            : RaftwireObservation.SERVE.observation(registry, () -> receiver(headers));
    if (sends && context.<Object>getOrDefault(PARENT_KEY, null) instanceof Observation parent) {
      observation.parentObservation(parent);
    }
    observation
        .contextualName((sends ? "call " : "serve ") + kind)
        .lowCardinalityKeyValue(RaftwireTag.CHANNEL.withValue(channel.label()))
        .lowCardinalityKeyValue(RaftwireTag.KIND.withValue(kind))
        .start();
    return observation.isNoop()
        ? GroupSpan.NONE
        : new ObservedSpan(headers, Context.of(PARENT_KEY, observation), observation);
  }

  private static Observation.Context sender(Map<String, String> headers) {
    SenderContext<Map<String, String>> context =
        new SenderContext<>((carrier, key, value) -> headers.put(key, value), Kind.CLIENT);
    context.setCarrier(headers);
    return context;
  }

  private static Observation.Context receiver(Map<String, String> headers) {
    ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get, Kind.SERVER);
    context.setCarrier(headers);
    return context;
  }

  private record ObservedSpan(
      Map<String, String> headers, ContextView context, Observation observation)
      implements GroupSpan {
    @Override
    public void end(String outcome) {
      // A tracer marks a span as failed only if it has an exception.
      if (!outcome.equals("success") && !outcome.equals("cancelled")) {
        observation.error(new RaftwireException("the request has failed: " + outcome));
      }
      observation.lowCardinalityKeyValue(RaftwireTag.OUTCOME.withValue(outcome)).stop();
    }
  }
}
