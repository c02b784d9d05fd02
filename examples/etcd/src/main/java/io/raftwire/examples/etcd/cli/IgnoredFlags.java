// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The etcd flags that have no effect here. They are accepted so that existing scripts still work.
 */
final class IgnoredFlags {

  private static final List<String> STRINGS =
      List.of(
          "backend-bbolt-freelist-type",
          "client-cert-file",
          "client-key-file",
          "discovery-cacert",
          "discovery-cert",
          "discovery-fallback",
          "discovery-key",
          "discovery-password",
          "discovery-srv-name",
          "discovery-user",
          "distributed-tracing-address",
          "distributed-tracing-instance-id",
          "distributed-tracing-service-name",
          "log-rotation-config-json",
          "logger",
          "v2-deprecation");

  private static final List<String> INTEGERS =
      List.of(
          "backend-batch-limit",
          "bootstrap-defrag-threshold-megabytes",
          "compaction-batch-limit",
          "distributed-tracing-sampling-rate",
          "max-snapshots",
          "max-wals");

  private static final List<String> DURATIONS =
      List.of(
          "backend-batch-interval",
          "compaction-sleep-interval",
          "discovery-dial-timeout",
          "discovery-keepalive-time",
          "discovery-keepalive-timeout",
          "discovery-request-timeout",
          "downgrade-check-time",
          "grpc-keepalive-min-time",
          "raft-read-timeout",
          "raft-write-timeout",
          "warning-unary-request-duration");

  /** Flags that etcd itself ignores. They take any value, or none. */
  private static final List<String> OBSOLETE =
      List.of(
          "cluster-active-size",
          "cluster-remove-delay",
          "cluster-sync-interval",
          "config",
          "force",
          "max-result-buffer",
          "max-retry-attempts",
          "peer-election-timeout",
          "peer-heartbeat-interval",
          "retry-interval",
          "snapshot",
          "test.coverprofile",
          "test.outputdir",
          "v",
          "vv");

  private static final List<String> SWITCHES =
      List.of(
          "discovery-insecure-skip-tls-verify",
          "discovery-insecure-transport",
          "enable-distributed-tracing",
          "enable-log-rotation",
          "enable-pprof",
          "initial-election-tick-advance",
          "memory-mlock",
          "pre-vote",
          "socket-reuse-address",
          "socket-reuse-port",
          "unsafe-no-fsync");

  /** Discovery is not supported, and ignoring it would bootstrap a cluster of one member. */
  private static final List<String> DISCOVERY =
      List.of("discovery-endpoints", "discovery-srv", "discovery-token");

  private IgnoredFlags() {}

  static void addTo(FlagSet flags) {
    STRINGS.forEach(name -> flags.accept(name, String.class, true));
    DISCOVERY.forEach(name -> flags.accept(name, String.class, true));
    INTEGERS.forEach(name -> flags.accept(name, long.class, true));
    DURATIONS.forEach(name -> flags.accept(name, Duration.class, true));
    SWITCHES.forEach(name -> flags.accept(name, boolean.class, false));
    OBSOLETE.forEach(name -> flags.accept(name, String.class, false));
  }

  /** Returns the ignored flags that are set; fails if an unsupported flag is set. */
  static List<String> in(FlagSet flags) {
    for (String name : DISCOVERY) {
      if (flags.isSet(name)) {
        throw new StartupException(
            "--" + name + " is not supported (expected: --initial-cluster with all members)");
      }
    }
    return Stream.of(STRINGS, INTEGERS, DURATIONS, SWITCHES, OBSOLETE)
        .flatMap(List::stream)
        .filter(flags::isSet)
        .map(name -> "--" + name)
        .toList();
  }
}
