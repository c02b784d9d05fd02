// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.PooledBufferMetrics;
import io.raftwire.metrics.RaftwireObservation;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.function.LongPredicate;

/**
 * The meters of a Raft node or host and its transport in one call.
 *
 * <pre>{@code
 * RaftNode.builder(...).recorder(RaftwireMetrics.of(registry))
 * RaftHost.builder(...).recorder(RaftwireMetrics.ofHost(registry))
 * }</pre>
 */
public final class RaftwireMetrics {

  private RaftwireMetrics() {}

  /**
   * Registers the meters of {@link RaftNodeMetrics}, {@link MicrometerRecorder} and {@link
   * PooledBufferMetrics}: all that the bundled dashboard queries. Call it once per registry, and
   * pass the same recorder to a node that replaces a stopped one.
   */
  public static NodeRecorder of(MeterRegistry registry) {
    return of(registry, ObservationRegistry.NOOP);
  }

  /**
   * Registers the meters of {@link #of(MeterRegistry)}, and makes each proposal and read a {@link
   * RaftwireObservation}, as a child of the observation in the subscriber's Reactor context. The
   * trace continues that of a client, or of a host that has forwarded the request.
   *
   * @param observations receives the observations; {@code NOOP} turns them off
   */
  public static NodeRecorder of(MeterRegistry registry, ObservationRegistry observations) {
    PooledBufferMetrics.ofDefaultAllocator().bindTo(registry);
    // The POSTs are not observed, since each heartbeat to an unreachable peer would start a trace.
    return new RaftNodeMetrics(
        registry, MicrometerRecorder.builder(registry).build(), observations);
  }

  /**
   * Registers the meters of {@link RaftHostMetrics}, {@link MicrometerRecorder} and {@link
   * PooledBufferMetrics}. The number of time series does not depend on the number of groups. Call
   * it once per registry, and pass the same recorder to a host that replaces a stopped one.
   */
  public static HostRecorder ofHost(MeterRegistry registry) {
    return ofHost(registry, ObservationRegistry.NOOP);
  }

  /**
   * Registers the meters of {@link #ofHost(MeterRegistry)}, and observes the proposals and reads of
   * all groups as {@link #of(MeterRegistry, ObservationRegistry)} does.
   */
  public static HostRecorder ofHost(MeterRegistry registry, ObservationRegistry observations) {
    PooledBufferMetrics.ofDefaultAllocator().bindTo(registry);
    return new RaftHostMetrics(
        registry, MicrometerRecorder.builder(registry).build(), group -> false, observations);
  }

  /**
   * Registers the meters of {@link #ofHost(MeterRegistry)}, and ten series for each selected group
   * while it runs.
   *
   * @param selected whether the group with an id gets meters of its own; tested at each start of a
   *     group, on any thread
   */
  public static HostRecorder ofHost(MeterRegistry registry, LongPredicate selected) {
    PooledBufferMetrics.ofDefaultAllocator().bindTo(registry);
    return new RaftHostMetrics(registry, MicrometerRecorder.builder(registry).build(), selected);
  }
}
