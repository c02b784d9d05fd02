// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.raftwire.examples.etcd.server.ServerConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags for feature gates and corruption checks. */
final class CheckOptions {

  private static final String INITIALLY = "InitialCorruptCheck";
  private static final String COMPACTIONS = "CompactHashCheck";
  private static final String CHECKPOINTS = "LeaseCheckpoint";
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofMinutes(5); // As in etcd.

  /** The other feature gates of etcd, which do not apply here or are always enabled. */
  private static final Set<String> IGNORED_GATES =
      Set.of(
          "AllAlpha",
          "AllBeta",
          "FastLeaseKeepAlive",
          "LeaseCheckpointPersist",
          "PriorityRequest",
          "SetMemberLocalAddr",
          "StopGRPCServiceOnDefrag",
          "TxnModeWriteWithSharedBuffer");

  @Option(
      names = "--feature-gates",
      paramLabel = "NAME=true|false,...",
      description =
          INITIALLY
              + ": compare hashes before serving. "
              + COMPACTIONS
              + ": and after compactions. "
              + CHECKPOINTS
              + ": log the remaining TTL of long leases; set it on all members or none.")
  private @Nullable String gates;

  @Option(
      names = "--corrupt-check-time",
      paramLabel = "TIME",
      defaultValue = "0s",
      description = "Interval between hash checks of all keys; 0s for never.")
  private Duration interval = Duration.ZERO;

  @Option(
      names = "--compact-hash-check-time",
      paramLabel = "TIME",
      defaultValue = "1m",
      description = "Interval between checks of compaction hashes, with " + COMPACTIONS + ".")
  private Duration compactionInterval = Duration.ZERO;

  /** Applies the flags. */
  void addTo(ServerConfig.Builder config) {
    Map<String, Boolean> features = features();
    if (compactionInterval.toNanos() <= 0) {
      throw new StartupException(
          "--compact-hash-check-time " + compactionInterval.toNanos() + "ns (expected: > 0)");
    }
    config.corruptionCheck(
        isEnabled(features, INITIALLY),
        GoDuration.positiveOr(interval, Duration.ZERO),
        isEnabled(features, COMPACTIONS) ? compactionInterval : Duration.ZERO);
    config.leaseCheckpointInterval(
        isEnabled(features, CHECKPOINTS) ? CHECKPOINT_INTERVAL : Duration.ZERO);
  }

  private static boolean isEnabled(Map<String, Boolean> features, String alphaFeature) {
    return features.getOrDefault(alphaFeature, features.getOrDefault("AllAlpha", false));
  }

  private Map<String, Boolean> features() {
    Map<String, Boolean> features = new HashMap<>();
    for (String gate : ClusterOptions.split(gates == null ? "" : gates)) {
      String[] parts = gate.split("\\s*=\\s*", 2);
      boolean known =
          parts[0].equals(INITIALLY)
              || parts[0].equals(COMPACTIONS)
              || parts[0].equals(CHECKPOINTS)
              || IGNORED_GATES.contains(parts[0]);
      if (!known || parts.length < 2) {
        throw new StartupException(
            "--feature-gates %s (expected: %s=true, or another of etcd's)"
                .formatted(gate, INITIALLY));
      }
      features.put(parts[0], FlagSet.bool("--feature-gates " + parts[0], parts[1]));
    }
    return features;
  }
}
