// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.RaftNodeBuilder;

/**
 * Changes settings that have no property. Beans of this type are called in their order, after the
 * properties have been applied.
 */
public interface RaftwireCustomizer {

  /** Changes the node's settings before it is built, which is once for each start. */
  default void node(RaftNodeBuilder<?, ?, ?> builder) {}

  /** Changes the host's settings before it is built, which is once for each start. */
  default void host(RaftHostBuilder<?, ?, ?> builder) {}

  /** Changes the transport's settings. May be called several times, on any thread. */
  default void transport(RaftHttpConfig.Builder builder) {}

  /** Changes the client port's settings, once for each start, if the port has a URL. */
  default void clientPort(RaftHttpClientPort.Builder builder) {}

  /** Changes the settings of each client's connector, such as its authorization header. */
  default void connector(RaftHttpConnector.Builder builder) {}
}
