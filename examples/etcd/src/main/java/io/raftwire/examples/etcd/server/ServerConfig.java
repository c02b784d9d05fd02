// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.api.ApiSettings;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.rpc.server.PortSettings;
import io.raftwire.examples.etcd.server.bootstrap.InitialCluster;
import io.raftwire.examples.etcd.server.tasks.AutoCompaction;
import io.raftwire.examples.etcd.server.tasks.CorruptionCheck;
import io.raftwire.examples.etcd.store.apply.Rules;
import io.raftwire.examples.etcd.store.auth.AuthSettings;
import io.raftwire.http.tls.PeerTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The configuration of a member. Names and defaults follow etcd's flags. */
public final class ServerConfig {

  final String name;
  final Path dataDir;
  final @Nullable Path walDir;
  final InitialCluster initialCluster;
  final boolean forceNewCluster;
  final PeerUrls listenPeerUrls;
  final PeerUrls advertisePeerUrls;
  final @Nullable PeerUrls listenClientUrls;
  final List<String> advertiseClientUrls;
  final Duration heartbeat;
  final Duration election;
  final long snapshotCount;
  final long snapshotCatchUpEntries;
  final long quotaBackendBytes;
  final AutoCompaction.Policy autoCompaction;
  final int maxLearners;
  final boolean strictReconfigCheck;
  final AuthSettings auth;
  final ApiSettings api;
  final boolean v2;
  final boolean grpcGateway;
  final boolean extensiveMetrics;
  final Duration slowApplyThreshold;
  final Duration leaseCheckpointInterval;
  final PortSettings clientPort;
  final CorruptionCheck.Settings corruptionCheck;
  final @Nullable PeerTls peerTls;
  final @Nullable PeerTls clientTls;
  final boolean allowFaults;
  final @Nullable PeerUrls listenMetricsUrls;
  final @Nullable MeterRegistry meters;

  private ServerConfig(Builder builder) {
    this.name = builder.name;
    this.dataDir = builder.dataDir;
    this.walDir = builder.walDir;
    this.listenPeerUrls = builder.listenPeerUrls;
    this.advertisePeerUrls =
        builder.advertisePeerUrls == null
            ? builder.initialCluster.getOrDefault(name, listenPeerUrls)
            : builder.advertisePeerUrls;
    Map<String, PeerUrls> members =
        builder.initialCluster.isEmpty()
            ? Map.of(name, advertisePeerUrls)
            : new LinkedHashMap<>(builder.initialCluster);
    this.initialCluster =
        new InitialCluster(name, members, builder.initialClusterToken, builder.existing);
    this.forceNewCluster = builder.forceNewCluster;
    this.listenClientUrls = tcpOnly("client", builder.listenClientUrls);
    this.advertiseClientUrls = List.copyOf(builder.advertiseClientUrls);
    this.heartbeat = builder.heartbeat;
    this.election = builder.election;
    this.snapshotCount = builder.snapshotCount;
    this.snapshotCatchUpEntries = builder.snapshotCatchUpEntries;
    this.quotaBackendBytes = builder.quotaBackendBytes;
    this.autoCompaction = builder.autoCompaction;
    this.maxLearners = builder.maxLearners;
    this.strictReconfigCheck = builder.strictReconfigCheck;
    this.auth = builder.auth;
    this.api =
        new ApiSettings(
            builder.maxRequestBytes,
            builder.maxTxnOps,
            builder.progressInterval,
            builder.clientCertAuth);
    this.v2 = builder.v2;
    this.grpcGateway = builder.grpcGateway;
    this.extensiveMetrics = builder.extensiveMetrics;
    this.slowApplyThreshold = builder.slowApplyThreshold;
    this.leaseCheckpointInterval = builder.leaseCheckpointInterval;
    this.clientPort =
        new PortSettings(
            builder.maxStreams,
            builder.pingInterval,
            builder.pingTimeout,
            builder.origins,
            builder.hosts);
    this.corruptionCheck = builder.corruptionCheck;
    this.peerTls = builder.peerTls;
    this.clientTls = builder.clientTls;
    this.allowFaults = builder.allowFaults;
    this.listenMetricsUrls = tcpOnly("metrics", builder.listenMetricsUrls);
    this.meters = builder.meters;
  }

  private static @Nullable PeerUrls tcpOnly(String purpose, @Nullable PeerUrls urls) {
    if (urls != null && urls.urls().stream().anyMatch(url -> url.socketPath().isPresent())) {
      throw new IllegalArgumentException(
          "listen %s URLs: %s (expected: http or https)".formatted(purpose, urls));
    }
    return urls;
  }

  /** Returns a builder with etcd's defaults, which describe a single-member cluster. */
  public static Builder builder(String name, Path dataDir) {
    return new Builder(name, dataDir);
  }

  /** Returns the request timeout: 5 s plus two election timeouts. */
  Duration requestTimeout() {
    return Duration.ofSeconds(5).plus(election.multipliedBy(2));
  }

  /**
   * Returns the maximum size of an entry that this member proposes. It has headroom for the header,
   * and for the member's own requests, to which {@code --max-request-bytes} does not apply.
   */
  int maxEntryBytes() {
    return (int) Math.min(512 << 20, api.maxRequestBytes() + (4L << 20));
  }

  /**
   * Derives the rules. As in etcd, the minimum lease TTL is 1.5 election timeouts, rounded up to
   * seconds.
   */
  Rules rules() {
    long ticks = election.dividedBy(heartbeat) * 3 / 2;
    long millis = heartbeat.multipliedBy(ticks).toMillis();
    return new Rules((millis + 999) / 1000, maxLearners, auth, Set.of());
  }

  /** A builder for the optional settings. */
  public static final class Builder {

    private final String name;
    private final Path dataDir;
    private final Map<String, PeerUrls> initialCluster = new LinkedHashMap<>();
    private @Nullable Path walDir;
    private String initialClusterToken = "etcd-cluster";
    private boolean existing;
    private boolean forceNewCluster;
    private PeerUrls listenPeerUrls = PeerUrls.of("http://localhost:2380");
    private @Nullable PeerUrls advertisePeerUrls;
    private @Nullable PeerUrls listenClientUrls;
    private List<String> advertiseClientUrls = List.of();
    private Duration heartbeat = Duration.ofMillis(100);
    private Duration election = Duration.ofSeconds(1);
    private long snapshotCount = 10_000;
    private long snapshotCatchUpEntries = 5_000;
    private long quotaBackendBytes = LocalMember.DEFAULT_QUOTA_BYTES;
    private AutoCompaction.Policy autoCompaction = AutoCompaction.Policy.NONE;
    private int maxLearners = 1;
    private boolean strictReconfigCheck = true;
    private AuthSettings auth = AuthSettings.DEFAULT;
    private int maxRequestBytes = ApiSettings.DEFAULT.maxRequestBytes();
    private int maxTxnOps = ApiSettings.DEFAULT.maxTransactionOperations();
    private Duration progressInterval = ApiSettings.DEFAULT.progressInterval();
    private boolean clientCertAuth;
    private boolean v2;
    private boolean grpcGateway = true;
    private boolean extensiveMetrics;
    private Duration slowApplyThreshold = Duration.ofMillis(100);
    private Duration leaseCheckpointInterval = Duration.ZERO;
    private long maxStreams = PortSettings.DEFAULT.maxCalls();
    private Duration pingInterval = PortSettings.DEFAULT.pingInterval();
    private Duration pingTimeout = PortSettings.DEFAULT.pingTimeout();
    private Set<String> origins = PortSettings.DEFAULT.origins();
    private Set<String> hosts = PortSettings.DEFAULT.hosts();
    private CorruptionCheck.Settings corruptionCheck = CorruptionCheck.Settings.NONE;
    private @Nullable PeerTls peerTls;
    private @Nullable PeerTls clientTls;
    private boolean allowFaults;
    private @Nullable PeerUrls listenMetricsUrls;
    private @Nullable MeterRegistry meters;

    private Builder(String name, Path dataDir) {
      this.name = Objects.requireNonNull(name, "name");
      this.dataDir = Objects.requireNonNull(dataDir, "dataDir");
    }

    /**
     * Adds a member of the initial cluster, or of the cluster to join. The list includes this
     * member and must be the same on all members. Ignored once the data directory has a log.
     */
    public Builder initialMember(String member, PeerUrls urls) {
      initialCluster.put(member, urls);
      return this;
    }

    /**
     * Sets a dedicated directory for the write-ahead log, which is also where a migration finds
     * etcd's. An existing log is never moved. Default: null, for the data directory.
     */
    public Builder walDir(@Nullable Path directory) {
      this.walDir = directory;
      return this;
    }

    /** Sets the token that distinguishes clusters with the same initial URLs. */
    public Builder initialClusterToken(String token) {
      this.initialClusterToken = token;
      return this;
    }

    /** Sets whether to join an existing cluster to which this member has been added. */
    public Builder existing(boolean joins) {
      this.existing = joins;
      return this;
    }

    /** Sets whether to remove all other members, to recover from a permanent loss of quorum. */
    public Builder forceNewCluster(boolean force) {
      this.forceNewCluster = force;
      return this;
    }

    /**
     * Sets the URLs to listen on for peer traffic. Default: {@code http://localhost:2380}. Without
     * mutual TLS, any client that reaches one has full control of the cluster. With it, an http URL
     * serves only TLS too.
     */
    public Builder listenPeerUrls(PeerUrls urls) {
      this.listenPeerUrls = urls;
      return this;
    }

    /**
     * Sets the peer URLs that other members dial. Default: this member's URLs in the initial
     * cluster, otherwise the listen peer URLs.
     */
    public Builder advertisePeerUrls(PeerUrls urls) {
      this.advertisePeerUrls = urls;
      return this;
    }

    /** Sets the URLs to listen on for client traffic; port 0 picks a free port. Default: none. */
    public Builder listenClientUrls(PeerUrls urls) {
      this.listenClientUrls = urls;
      return this;
    }

    /** Sets the client URLs to advertise in the member list. Default: the listen client URLs. */
    public Builder advertiseClientUrls(List<String> urls) {
      this.advertiseClientUrls = urls;
      return this;
    }

    /**
     * Sets the heartbeat interval and the election timeout. As in etcd, the timeout must be at
     * least 5 intervals and is rounded down to whole intervals.
     */
    public Builder timing(Duration heartbeatInterval, Duration electionTimeout) {
      boolean positive = heartbeatInterval.compareTo(Duration.ZERO) > 0;
      long intervals = positive ? electionTimeout.dividedBy(heartbeatInterval) : 0;
      if (intervals < 5) {
        throw new IllegalArgumentException(
            "heartbeat interval %d ms, election timeout %d ms (expected: at least 5 intervals)"
                .formatted(heartbeatInterval.toMillis(), electionTimeout.toMillis()));
      }
      this.heartbeat = heartbeatInterval;
      this.election = heartbeatInterval.multipliedBy(intervals);
      return this;
    }

    /**
     * Sets the number of entries between log compactions, at least 1, and the number retained for
     * slow followers.
     */
    public Builder snapshots(long count, long catchUpEntries) {
      this.snapshotCount = count;
      this.snapshotCatchUpEntries = catchUpEntries;
      return this;
    }

    /** Sets the maximum size of the store's file; 0 for 2 GiB, negative for no limit. */
    public Builder quotaBackendBytes(long bytes) {
      this.quotaBackendBytes = bytes == 0 ? LocalMember.DEFAULT_QUOTA_BYTES : bytes;
      return this;
    }

    /** Compacts the revisions that are older than a period. Default: zero, for never. */
    public Builder autoCompactionPeriod(Duration period) {
      this.autoCompaction = new AutoCompaction.Policy(period, 0);
      return this;
    }

    /** Compacts all but the latest revisions, instead of by age. Default: 0, for never. */
    public Builder autoCompactionRevisions(long revisions) {
      this.autoCompaction = new AutoCompaction.Policy(Duration.ZERO, revisions);
      return this;
    }

    /** Sets the maximum number of learners; must be the same on all members. */
    public Builder maxLearners(int learners) {
      this.maxLearners = learners;
      return this;
    }

    /** Sets whether to reject membership changes that could cause a loss of quorum. */
    public Builder strictReconfigCheck(boolean strict) {
      this.strictReconfigCheck = strict;
      return this;
    }

    /**
     * Sets the type of auth tokens, which must be the same on all members, and the cost factor of
     * password hashes, 4 to 31. Default: simple tokens and 10.
     */
    public Builder auth(AuthTokens tokens, int bcryptCost) {
      this.auth = tokens.settings(bcryptCost);
      return this;
    }

    /**
     * Sets the maximum size of a request in bytes, and the maximum number of operations in a
     * transaction. Default: 1.5 MiB and 128.
     */
    public Builder requestLimits(int bytes, int txnOperations) {
      this.maxRequestBytes = bytes;
      this.maxTxnOps = txnOperations;
      return this;
    }

    /**
     * Sets how often idle watches get a progress notification, at least 100 ms. Default, and for
     * zero: 10 minutes.
     */
    public Builder watchProgressNotifyInterval(Duration interval) {
      this.progressInterval = interval;
      return this;
    }

    /** Sets whether a caller without a token is identified by the name in its certificate. */
    public Builder clientCertAuth(boolean enabled) {
      this.clientCertAuth = enabled;
      return this;
    }

    /** Sets whether to serve etcd's v2 API as well. */
    public Builder v2(boolean enabled) {
      this.v2 = enabled;
      return this;
    }

    /**
     * Sets whether to serve the API as JSON as well, which the status page needs to show keys.
     * Default: true.
     */
    public Builder grpcGateway(boolean enabled) {
      this.grpcGateway = enabled;
      return this;
    }

    /** Sets whether to record {@code grpc_server_handling_seconds}. Default: false. */
    public Builder extensiveMetrics(boolean enabled) {
      this.extensiveMetrics = enabled;
      return this;
    }

    /** Sets the time above which applying an entry counts as slow. Default: 100 ms. */
    public Builder slowApplyThreshold(Duration threshold) {
      this.slowApplyThreshold = threshold;
      return this;
    }

    /**
     * Sets how often the leader logs the remaining TTL of longer leases, so that a leader change
     * does not extend them. Default: zero, for never. Enable it on all members or on none: a Go
     * member without the feature gate {@code LeaseCheckpoint} applies checkpoints but never clears
     * them, and then renews a lease only for the checkpointed TTL.
     */
    public Builder leaseCheckpointInterval(Duration interval) {
      this.leaseCheckpointInterval = interval;
      return this;
    }

    /**
     * Sets the maximum number of concurrent calls per connection; 0 for as many as the heap allows.
     * Default: 10,000.
     */
    public Builder maxConcurrentStreams(long streams) {
      this.maxStreams = streams;
      return this;
    }

    /**
     * Sets the idle time before a client is pinged, and the time it has to respond. Default: 2
     * hours and 20 s.
     */
    public Builder grpcKeepalive(Duration interval, Duration timeout) {
      this.pingInterval = interval;
      this.pingTimeout = timeout;
      return this;
    }

    /**
     * Sets the allowed CORS origins, and the {@code Host} values that are allowed without TLS.
     * Default: {@code *}, for all.
     */
    public Builder allowedClients(Set<String> corsOrigins, Set<String> hostWhitelist) {
      this.origins = corsOrigins;
      this.hosts = hostWhitelist;
      return this;
    }

    /**
     * Sets when members compare their key-value hashes. Default: never.
     *
     * @param initially whether a member compares before it serves clients
     * @param interval how often the leader compares the hashes of all keys; zero for never
     * @param compactionInterval how often it compares those of recent compactions; zero for never
     */
    public Builder corruptionCheck(
        boolean initially, Duration interval, Duration compactionInterval) {
      this.corruptionCheck = new CorruptionCheck.Settings(initially, interval, compactionInterval);
      return this;
    }

    /** Sets the TLS configuration for https peer URLs. */
    public Builder peerTls(PeerTls tls) {
      this.peerTls = tls;
      return this;
    }

    /** Sets the TLS configuration for https client URLs; it must offer h2 and http/1.1 in ALPN. */
    public Builder clientTls(PeerTls tls) {
      this.clientTls = tls;
      return this;
    }

    /** Sets whether fault injection is allowed, see {@link EtcdServer#faults}. */
    public Builder allowFaults(boolean allow) {
      this.allowFaults = allow;
      return this;
    }

    /** Sets additional URLs that serve only the metrics and health endpoints. Default: none. */
    public Builder listenMetricsUrls(PeerUrls urls) {
      this.listenMetricsUrls = urls;
      return this;
    }

    /**
     * Sets an additional registry for the member's meters, which are always served at {@code
     * /metrics}. Members in the same process each need their own registry, with distinct common
     * tags.
     */
    public Builder meters(MeterRegistry registry) {
      this.meters = registry;
      return this;
    }

    /** Builds the configuration. */
    public ServerConfig build() {
      return new ServerConfig(this);
    }
  }
}
