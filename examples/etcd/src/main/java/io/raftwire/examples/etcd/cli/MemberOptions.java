// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.raftwire.examples.etcd.server.ServerConfig;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags for a member's name, storage, timing and limits. */
final class MemberOptions {

  private static final long SNAPSHOT_COUNT = 10_000;
  private static final long CATCH_UP_ENTRIES = 5_000;
  private static final int MAX_ELECTION_MILLIS = 50_000;

  @Option(names = "--name", paramLabel = "NAME", description = "This member's name.")
  private String name = "default";

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Path to the data directory. Default: NAME.etcd")
  private @Nullable Path dataDir;

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description = "Path to a dedicated directory for the write-ahead log.")
  private @Nullable Path walDir;

  @Option(
      names = "--snapshot-count",
      paramLabel = "N",
      description = "Number of entries between snapshots, which compact the log.")
  private long snapshotCount = SNAPSHOT_COUNT;

  @Option(
      names = "--snapshot-catchup-entries",
      paramLabel = "N",
      description = "Number of entries retained after log compaction, for slow followers.")
  private long catchUpEntries = CATCH_UP_ENTRIES;

  @Option(
      names = "--heartbeat-interval",
      paramLabel = "MS",
      description = "Interval between the leader's heartbeats.")
  private int heartbeatMillis = 100;

  @Option(
      names = "--election-timeout",
      paramLabel = "MS",
      description = "Time without a leader after which a member starts an election.")
  private int electionMillis = 1_000;

  @Option(
      names = "--quota-backend-bytes",
      paramLabel = "N",
      description = "Store size above which writes are rejected; 0 for 2 GiB.")
  private long quotaBytes;

  @Option(
      names = "--max-request-bytes",
      paramLabel = "N",
      description = "Maximum size of a client request.")
  private int maxRequestBytes = 1_572_864;

  @Option(
      names = "--max-txn-ops",
      paramLabel = "N",
      description = "Maximum number of operations in a transaction.")
  private int maxTxnOperations = 128;

  @Option(
      names = "--auto-compaction-mode",
      paramLabel = "periodic|revision",
      description = "Interpretation of --auto-compaction-retention.")
  private String compactionMode = "periodic";

  @Option(
      names = "--auto-compaction-retention",
      paramLabel = "N|TIME",
      description = "History to retain: hours, a duration such as 5m, or revisions; 0 retains all.")
  private String compactionRetention = "0";

  @Option(
      names = "--watch-progress-notify-interval",
      paramLabel = "TIME",
      defaultValue = "10m",
      description = "Interval between progress notifications, for watches that request them.")
  private Duration progressInterval = Duration.ZERO;

  @Option(names = "--enable-v2", description = "Also serve the v2 API at /v2, on the same keys.")
  private boolean enableV2;

  @Option(
      names = "--enable-grpc-gateway",
      description = "Also serve the API as JSON at /v3. Default: true")
  private boolean enableGateway = true;

  @Option(
      names = "--metrics",
      paramLabel = "basic|extensive",
      description = "With extensive, also record the duration of calls.")
  private String metrics = "basic";

  @Option(
      names = "--warning-apply-duration",
      paramLabel = "TIME",
      defaultValue = "100ms",
      description = "Time above which applying a request is logged and counted as slow.")
  private Duration slowApply = Duration.ZERO;

  Path dataDir() {
    return dataDir == null ? Path.of(name + ".etcd") : dataDir;
  }

  /** Returns a configuration builder with these flags applied. */
  ServerConfig.Builder config(boolean namesInCertificates) {
    if (electionMillis > MAX_ELECTION_MILLIS) {
      throw new StartupException(
          "--election-timeout %d (expected: at most %d)"
              .formatted(electionMillis, MAX_ELECTION_MILLIS));
    }
    ServerConfig.Builder config =
        ServerConfig.builder(name, dataDir())
            .walDir(walDir)
            .snapshots(
                snapshotCount == 0 ? SNAPSHOT_COUNT : snapshotCount,
                catchUpEntries == 0 ? CATCH_UP_ENTRIES : catchUpEntries)
            .timing(Duration.ofMillis(heartbeatMillis), Duration.ofMillis(electionMillis))
            .quotaBackendBytes(quotaBytes)
            .v2(enableV2)
            .grpcGateway(enableGateway)
            .extensiveMetrics(metrics.equals("extensive"))
            .slowApplyThreshold(slowApply)
            .requestLimits(maxRequestBytes, maxTxnOperations)
            .watchProgressNotifyInterval(GoDuration.positiveOr(progressInterval, Duration.ZERO))
            .clientCertAuth(namesInCertificates);
    return withCompaction(config);
  }

  /** Parses the retention like etcd, for which a duration in revision mode is its nanoseconds. */
  private ServerConfig.Builder withCompaction(ServerConfig.Builder config) {
    String text = compactionRetention.isEmpty() ? "0" : compactionRetention;
    boolean isNumber = text.matches("\\+?[0-9]{1,19}") && new BigInteger(text).bitLength() < 64;
    long amount =
        isNumber
            ? Long.parseLong(text)
            : Math.max(0, GoDuration.parse("--auto-compaction-retention", text).toNanos());
    return switch (compactionMode) {
      case "periodic" ->
          config.autoCompactionPeriod(
              isNumber
                  ? Duration.ofHours(Math.min(amount, GoDuration.MAX.toHours()))
                  : Duration.ofNanos(amount));
      case "revision" -> config.autoCompactionRevisions(amount);
      default ->
          throw new StartupException(
              "--auto-compaction-mode " + compactionMode + " (expected: periodic or revision)");
    };
  }
}
