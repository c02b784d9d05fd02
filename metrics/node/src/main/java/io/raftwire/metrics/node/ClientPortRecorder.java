// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.observation.ObservationRegistry;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.group.ClientPort;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupSpan;
import io.raftwire.metrics.internal.SharedMeters;
import java.util.function.LongSupplier;
import reactor.util.context.ContextView;

/**
 * Records the requests that a node or host serves or forwards, across its restarts. Thread-safe.
 */
final class ClientPortRecorder implements ClientRecorder {

  private final ClientTracer tracer;
  private final ClientMeters meters;

  ClientPortRecorder(SharedMeters registry, ObservationRegistry observations) {
    this.tracer = ClientTracer.of(observations);
    this.meters = new ClientMeters(registry);
  }

  @Override
  public GroupSpan span(
      PeerChannel channel, Direction direction, GroupRequest request, ContextView context) {
    return tracer.span(channel, direction, request, context);
  }

  @Override
  public void request(GroupRequest.Kind kind, GroupResponse.Status status) {
    meters.requests(kind, status).increment();
  }

  @Override
  public void limit(ClientPort.Resource resource, LongSupplier used, long limit) {
    meters.limit(resource, used, limit);
  }

  /** Removes the gauges of the client port, until the port of another node or host is bound. */
  void stop() {
    meters.stop();
  }
}
