// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.dial.Connector;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.EventLoops;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The event loops and outgoing connections of a transport, which its {@code TransportLifecycle}
 * closes.
 */
public record TransportResources(
    RaftHttpConfig config,
    EventLoops loops,
    PeerHeaders headers,
    Connector connector,
    ReceiveBudget budget) {

  public static TransportResources create(RaftHttpConfig config, String clusterName) {
    return create(config, clusterName, new ReceiveBudget(config));
  }

  public static TransportResources create(
      RaftHttpConfig config, String clusterName, ReceiveBudget budget) {
    EventLoops loops = new EventLoops(config);
    PeerHeaders headers = new PeerHeaders(config, clusterName);
    return new TransportResources(
        config, loops, headers, new Connector(config, headers, loops.requests()), budget);
  }

  /** Applies what a node or host requires, then the customizer, which may only raise the limit. */
  public static RaftHttpConfig customize(
      RaftHttpConfig.Builder builder,
      Consumer<RaftHttpConfig.Builder> customizer,
      long maxMessageBytes,
      @Nullable Duration electionTimeout) {
    if (electionTimeout != null) {
      builder.electionTimeout(electionTimeout);
    }
    customizer.accept(builder.maxMessageBytes(maxMessageBytes));
    RaftHttpConfig config = builder.build();
    if (config.maxMessageBytes() < maxMessageBytes) {
      throw new IllegalArgumentException(
          "maxMessageBytes: %s (expected: at least %s, the size of the largest message)"
              .formatted(config.maxMessageBytes(), maxMessageBytes));
    }
    return config;
  }
}
