// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.raftwire.examples.etcd.rpc.server.PortSettings;
import io.raftwire.examples.etcd.server.ServerConfig;
import java.time.Duration;
import java.util.Set;
import picocli.CommandLine.Option;

/** The flags for access rules and limits on the client ports. */
final class PortOptions {

  @Option(
      names = "--max-concurrent-streams",
      paramLabel = "N",
      description = "Maximum number of concurrent streams per client connection.")
  private long maxCalls = PortSettings.DEFAULT.maxCalls();

  @Option(
      names = "--grpc-keepalive-interval",
      paramLabel = "TIME",
      defaultValue = "2h",
      description = "Idle time after which a client is sent a keepalive ping.")
  private Duration pingInterval = Duration.ZERO;

  @Option(
      names = "--grpc-keepalive-timeout",
      paramLabel = "TIME",
      defaultValue = "20s",
      description = "Time to wait for the response to a keepalive ping.")
  private Duration pingTimeout = Duration.ZERO;

  @Option(
      names = "--cors",
      paramLabel = "ORIGIN,...",
      description = "Origins allowed by CORS; * for all.")
  private String origins = "*";

  @Option(
      names = "--host-whitelist",
      paramLabel = "HOST,...",
      description = "Host names accepted from clients without TLS; * for any.")
  private String hosts = "*";

  /** Applies the flags. */
  void addTo(ServerConfig.Builder config) {
    // As in etcd, gRPC's defaults apply unless both are positive, and its minimum interval is 1 s.
    if (Math.min(pingInterval.toNanos(), pingTimeout.toNanos()) > 0) {
      config.grpcKeepalive(
          Duration.ofMillis(Math.max(1_000, pingInterval.toMillis())), pingTimeout);
    }
    config.maxConcurrentStreams(maxCalls).allowedClients(allowed(origins), allowed(hosts));
  }

  private static Set<String> allowed(String list) {
    return list.isEmpty() ? Set.of("*") : Set.copyOf(ClusterOptions.split(list));
  }
}
