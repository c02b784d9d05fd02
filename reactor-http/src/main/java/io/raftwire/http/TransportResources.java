// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http;

import io.raftwire.http.client.Connector;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.exchange.PeerHeaders;
import io.raftwire.http.exchange.ReceiveBudget;
import io.raftwire.http.stream.StreamLoops;

/**
 * The event loops and outgoing connections of a transport, which its {@code TransportLifecycle}
 * closes.
 */
record TransportResources(
    RaftHttpConfig config,
    EventLoops loops,
    PeerHeaders headers,
    Connector connector,
    ReceiveBudget budget) {

  static TransportResources create(RaftHttpConfig config, String clusterName) {
    return create(config, clusterName, new ReceiveBudget(config));
  }

  static TransportResources create(
      RaftHttpConfig config, String clusterName, ReceiveBudget budget) {
    EventLoops loops = new EventLoops(config);
    PeerHeaders headers = new PeerHeaders(config, clusterName);
    return new TransportResources(
        config, loops, headers, new Connector(config, headers, loops.requests()), budget);
  }

  StreamLoops streamLoops() {
    return new StreamLoops(loops::nextForStream, loops.linkScheduler(), budget);
  }
}
