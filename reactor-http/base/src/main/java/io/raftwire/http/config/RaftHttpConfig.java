// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.config;

import io.raftwire.ClusterId;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportRecorder;
import io.raftwire.http.tls.PeerTls;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import reactor.netty.resources.LoopResources;

/**
 * The configuration of a transport. Immutable and thread-safe.
 *
 * <h2>Limits of the peer port</h2>
 *
 * <p>The body of a request has these limits. The port refuses a longer one as soon as its length is
 * announced, and an announced length allocates no memory.
 *
 * <ul>
 *   <li>A Raft message or a forwarded request: {@link #maxMessageBytes}.
 *   <li>A snapshot's message: {@link #maxMessageBytes}, but at most 64 MiB. The snapshot's body is
 *       streamed, and has no limit.
 *   <li>A control request, each element of its response, and a request to an application's route: 1
 *       MiB.
 *   <li>The request for a stream, a probe or a report: 4 KiB, which are not read.
 * </ul>
 *
 * <p>Messages, snapshots, forwarded requests and streams must carry the cluster id. The other
 * requests only have to pass the TLS checks. A message has at most 262,144 entries, and a request
 * at most 100 header fields. Malformed input gets status 400. So does any request with an {@code
 * Origin} header, so that a web page cannot post to the port, even after DNS rebinding. Error
 * responses contain no local paths.
 *
 * <p>Request bodies, incomplete frames and unread responses share a memory budget. It is an eighth
 * of the heap, but at least three times the sum of {@link #maxMessageBytes} and 2 MiB. Unknown
 * clients and responses together may use only a third of it, except for the responses to a known
 * host's forwarded requests. Beyond the budget, a request gets status 503. A stream, or a response
 * whose status has been sent, is closed instead. The first 8 KiB of a connection do not count, so
 * heartbeats, votes and requests to join always pass.
 *
 * <p>No transfer has a total timeout. A buffered request above 8 KiB gets status 408 if less than 1
 * KiB of it arrives per {@link #linkTimeout}. The port closes a connection on which more than 32
 * KiB of pipelined requests wait (8 KiB at a client port), or whose pipelined requests exceed the
 * budget. It also closes one whose client floods it with TLS key updates or renegotiations.
 *
 * <p>A transport receives four snapshots at once, and a host as many as its {@code
 * maxConcurrentSnapshots}. A further transfer aborts one that delivers less than 1 KiB per link
 * timeout, and takes its place. A member's transfer also takes the place of one from an unknown
 * sender.
 *
 * <p>A recurring warning is logged once per 30 s, with a count. At most 50 lines per 30 s report
 * that streams and peers come and go. Further lines have the level DEBUG.
 */
public final class RaftHttpConfig {

  /**
   * The lower bound of a {@link #stallTimeout} that derives from an election timeout.
   *
   * @hidden
   */
  @InternalApi public static final Duration MIN_STALL_TIMEOUT = Duration.ofMillis(500);

  private final MemberId id;
  private final ClusterId clusterId;
  private final @Nullable PeerUrls listenUrls;
  private final @Nullable PeerUrls advertisedUrls;
  private final @Nullable PeerTls tls;
  private final SnapshotStore snapshotStore;
  private final TransportRecorder recorder;
  private final @Nullable LoopResources loopResources;
  private final ProtocolVersion serverVersion;
  private final Duration linkTimeout;
  private final Duration stallTimeout;
  private final Duration drainTimeout;
  private final long maxMessageBytes;
  private final long laneBytes;
  private final OptionalLong snapshotBytesPerSecond;
  private final int maxConnections;
  private final boolean compression;
  private final boolean allowUnauthenticated;

  private RaftHttpConfig(Builder builder) {
    this.id = builder.id;
    this.clusterId = builder.clusterId;
    this.listenUrls = builder.listenUrls;
    this.advertisedUrls = builder.advertisedUrls;
    this.tls = builder.tls;
    this.snapshotStore = builder.snapshotStore;
    this.recorder = builder.recorder;
    this.loopResources = builder.loopResources;
    this.serverVersion = builder.serverVersion;
    this.linkTimeout = builder.linkTimeout;
    this.stallTimeout = builder.stallTimeout();
    this.drainTimeout = builder.drainTimeout;
    this.maxMessageBytes = builder.maxMessageBytes;
    this.laneBytes = builder.laneBytes;
    this.snapshotBytesPerSecond = builder.snapshotBytesPerSecond;
    this.maxConnections = builder.maxConnections;
    this.compression = builder.compression;
    this.allowUnauthenticated = builder.allowUnauthenticated;
  }

  /**
   * Returns a builder with the two required settings.
   *
   * @throws IllegalArgumentException if the member id is 0, which is reserved to mean "none"
   */
  public static Builder builder(MemberId id, ClusterId clusterId) {
    if (id.value() == 0) {
      throw new IllegalArgumentException("member id: 0 (expected: any other)");
    }
    NettyVersions.check();
    return new Builder(id, clusterId);
  }

  /** Returns the local member's id, never 0. */
  public MemberId id() {
    return id;
  }

  /** Returns whether this member compresses the appends and snapshot bodies that it sends. */
  public boolean compression() {
    return compression;
  }

  /** Returns the cluster id. */
  public ClusterId clusterId() {
    return clusterId;
  }

  /**
   * Returns the listen URLs; null if the transport has no listener, as when mounted on another
   * server.
   */
  public @Nullable PeerUrls listenUrls() {
    return listenUrls;
  }

  /**
   * Returns the URLs advertised to peers ({@code X-PeerURLs}); null to advertise the listen URLs.
   */
  public @Nullable PeerUrls advertisedUrls() {
    return advertisedUrls;
  }

  /** Returns the TLS settings for {@code https} URLs, or null. */
  public @Nullable PeerTls tls() {
    return tls;
  }

  /** Returns whether the network is trusted; see {@link Builder#allowUnauthenticated}. */
  public boolean allowsUnauthenticated() {
    return allowUnauthenticated;
  }

  /**
   * Returns whether the TLS settings require client certificates.
   *
   * @hidden
   */
  @InternalApi
  public boolean hasMutualTls() {
    return tls != null && tls.isMutual();
  }

  /** Returns the store for received snapshot bodies. */
  public SnapshotStore snapshotStore() {
    return snapshotStore;
  }

  /** Returns the metrics recorder, wrapped so that its exceptions are logged and not propagated. */
  public TransportRecorder recorder() {
    return recorder;
  }

  /** Returns the event loops; null if the transport creates its own and disposes them on stop. */
  public @Nullable LoopResources loopResources() {
    return loopResources;
  }

  /** Returns the version that this member advertises ({@code X-Server-Version}). */
  public ProtocolVersion serverVersion() {
    return serverVersion;
  }

  /** Returns how long a connection may be silent before it is considered dead. */
  public Duration linkTimeout() {
    return linkTimeout;
  }

  /**
   * Returns after how long a silent stream from a Raftwire peer is replaced, and a dial without a
   * response is repeated. It is at most the link timeout; see {@link Builder#electionTimeout}.
   */
  public Duration stallTimeout() {
    return stallTimeout;
  }

  /** Returns how long shutdown waits for queued messages to be sent. */
  public Duration drainTimeout() {
    return drainTimeout;
  }

  /** Returns the maximum serialized size of a sent or received message, in bytes. */
  public long maxMessageBytes() {
    return maxMessageBytes;
  }

  /** Returns the capacity of the send queue of each channel of a peer, in bytes. */
  public long laneBytes() {
    return laneBytes;
  }

  /** Returns the bandwidth limit for outgoing snapshots in bytes per second; empty if unlimited. */
  public OptionalLong snapshotBytesPerSecond() {
    return snapshotBytesPerSecond;
  }

  /** Returns the maximum number of concurrent inbound connections. */
  public int maxConnections() {
    return maxConnections;
  }

  /** A builder for the optional settings. */
  public static final class Builder {

    // At a lower rate, the chunks that keep a transfer from timing out would be so small that the
    // receiver rejects them.
    private static final long MIN_SNAPSHOT_BYTES_PER_LINK_TIMEOUT = 5 * 1024;

    private final MemberId id;
    private final ClusterId clusterId;
    private @Nullable PeerUrls listenUrls = null;
    private @Nullable PeerUrls advertisedUrls = null;
    private @Nullable PeerTls tls = null;
    private SnapshotStore snapshotStore = SnapshotStore.refusing();
    private TransportRecorder recorder = TransportRecorder.noop();
    private @Nullable LoopResources loopResources = null;
    private ProtocolVersion serverVersion = ProtocolVersion.CURRENT;
    private Duration linkTimeout = Duration.ofSeconds(5);
    private @Nullable Duration electionTimeout = null;
    private Duration drainTimeout = Duration.ofSeconds(1);
    private long maxMessageBytes =
        Math.max(16L << 20, Math.min(512L << 20, Runtime.getRuntime().maxMemory() / 16));
    private long laneBytes = 64L << 20;
    private OptionalLong snapshotBytesPerSecond = OptionalLong.empty();
    private int maxConnections = 1024;
    private boolean compression;
    private boolean allowUnauthenticated;

    private Builder(MemberId id, ClusterId clusterId) {
      this.id = Objects.requireNonNull(id, "id");
      this.clusterId = Objects.requireNonNull(clusterId, "clusterId");
    }

    /**
     * Sets the URLs to listen on; port 0 selects an ephemeral port. Without listen URLs, the
     * transport is reachable only through its routes. The transport does not start if other
     * machines could reach a URL's address without mutual {@link #tls}.
     */
    public Builder listenUrls(PeerUrls urls) {
      this.listenUrls = Objects.requireNonNull(urls, "urls");
      return this;
    }

    /** Sets the URLs advertised to peers. Default: the listen URLs. */
    public Builder advertisedUrls(PeerUrls urls) {
      this.advertisedUrls = Objects.requireNonNull(urls, "urls");
      return this;
    }

    /**
     * Sets the TLS settings for {@code https} URLs, such as {@link PeerTls#fromSecret}. If they
     * require client certificates, the transport neither serves nor dials a URL without TLS.
     */
    public Builder tls(PeerTls tls) {
      this.tls = Objects.requireNonNull(tls, "tls");
      return this;
    }

    /**
     * States that the network admits only members and operators, as a firewall or a service mesh
     * can. Every client that reaches a port without mutual TLS then has full control of the
     * cluster. Default: false, so that only loopback addresses and socket files are served without
     * mutual TLS.
     *
     * <p>Together with mutual {@link #tls}, it allows {@code http} URLs beside {@code https} ones,
     * so that a running cluster can move to TLS member by member. An {@code https} port still
     * requires certificates.
     *
     * <p>Without mutual TLS, nothing authenticates a member, and every response reveals the cluster
     * id. A client can post messages in any member's name, and take the place of a member or host
     * that is not connected. It can reuse a stream's token that it has read on the network, and
     * delay unknown hosts by using up the limits for unknown callers.
     */
    public Builder allowUnauthenticated(boolean allow) {
      this.allowUnauthenticated = allow;
      return this;
    }

    /** Sets the store for received snapshot bodies. Default: snapshots are rejected. */
    public Builder snapshotStore(SnapshotStore store) {
      this.snapshotStore = Objects.requireNonNull(store, "store");
      return this;
    }

    /** Sets the metrics recorder. Default: no metrics. */
    public Builder recorder(TransportRecorder recorder) {
      this.recorder = TransportRecorder.safe(Objects.requireNonNull(recorder, "recorder"));
      return this;
    }

    /**
     * Sets the event loops, which the caller disposes after the transport has stopped. Default: the
     * transport creates its own, with separate loops for streams and for requests, so that no
     * request delays a heartbeat. A single node then runs Raft on the one event loop of its
     * streams.
     */
    public Builder loopResources(LoopResources loopResources) {
      this.loopResources = Objects.requireNonNull(loopResources, "loopResources");
      return this;
    }

    /** Sets the version to advertise. Default: {@link ProtocolVersion#CURRENT}. */
    public Builder serverVersion(ProtocolVersion version) {
      this.serverVersion = Objects.requireNonNull(version, "version");
      return this;
    }

    /**
     * Sets how long a connection may be silent before it is considered dead, from 30 ms to one day.
     * Default: 5 s, as in etcd ({@code --raft-read-timeout}). Other durations derive from it: the
     * link heartbeat interval is 1/3 of it, the probe interval 4/5, the dial timeout 2/5, and the
     * timeout for a request head twice this value. By default, a POST to a silent peer fails after
     * 10 s without progress. A POST to any other peer fails after two minutes without progress.
     * Both times scale with this value. From 500 ms up, Raftwire members may use different values.
     * Beside etcd members, keep the default.
     */
    public Builder linkTimeout(Duration timeout) {
      this.linkTimeout = within("linkTimeout", timeout, Duration.ofMillis(30), Duration.ofDays(1));
      return this;
    }

    /**
     * Sets Raft's election timeout, so that a stalled connection is replaced within three of them.
     * The {@link RaftHttpConfig#stallTimeout} is 1.5 times this value, but at least 500 ms and at
     * most the link timeout. Members may use different values. Default: none, and the link timeout
     * applies.
     *
     * <p>A stream from etcd keeps the link timeout. Neither a pause of the reading process nor its
     * back-pressure counts as silence. Behind a proxy, the response to a stream's request must
     * arrive within the stall timeout, or a second dial keeps replacing the stream.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public Builder electionTimeout(Duration timeout) {
      if (timeout.isNegative() || timeout.isZero()) {
        throw new IllegalArgumentException("electionTimeout: " + timeout + " (expected: > 0)");
      }
      this.electionTimeout = timeout;
      return this;
    }

    private Duration stallTimeout() {
      if (electionTimeout == null) {
        return linkTimeout;
      }
      Duration derived = electionTimeout.multipliedBy(3).dividedBy(2);
      Duration bounded = derived.compareTo(MIN_STALL_TIMEOUT) < 0 ? MIN_STALL_TIMEOUT : derived;
      return bounded.compareTo(linkTimeout) < 0 ? bounded : linkTimeout;
    }

    /**
     * Sets how long shutdown waits for queued messages and pending responses, up to one day.
     * Default: 1 s; zero drops queued messages.
     */
    public Builder drainTimeout(Duration timeout) {
      this.drainTimeout = within("drainTimeout", timeout, Duration.ZERO, Duration.ofDays(1));
      return this;
    }

    /**
     * Sets the maximum serialized size of a sent or received message, in bytes, up to 2 GiB.
     * Default: a sixteenth of the max heap, but at least 16 MiB, which is far more than etcd sends
     * by default, and at most etcd's own limit of 512 MiB. The factories for a node or a host use
     * the size of its largest message instead.
     *
     * <p>A Raftwire member announces its limit when it opens a stream. The sender then refuses a
     * larger message with {@code TOO_LARGE} and logs both limits, and the stream stays open.
     *
     * <p>Messages that are still arriving may occupy an eighth of the heap, or about three times
     * this size if that is more.
     */
    public Builder maxMessageBytes(long bytes) {
      this.maxMessageBytes = within("maxMessageBytes", bytes, Integer.MAX_VALUE);
      return this;
    }

    /**
     * Sets the capacity of the send queue (lane) of each channel of a peer, in bytes. Default: 64
     * MiB. A small queue drops bursts; a large one retains messages that Raft has already
     * retransmitted. An empty lane accepts a message of any size. The lane of a stream also holds
     * at most 4,096 messages, and a lane of the pipeline at most 64.
     */
    public Builder laneBytes(long bytes) {
      this.laneBytes = within("laneBytes", bytes, Long.MAX_VALUE);
      return this;
    }

    /**
     * Limits the bandwidth of outgoing snapshots, in bytes per second. All transfers of the
     * transport share the limit. It applies to a snapshot's body, or to its {@code MsgSnap} if it
     * has none. Default: unlimited, as in etcd.
     *
     * <p>The minimum is 5 KiB per {@link #linkTimeout}, which is 1,024 with the default timeout;
     * {@link #build} rejects a lower rate. At any valid rate, up to 40 concurrent transfers each
     * make progress within the link timeout.
     *
     * @throws IllegalArgumentException if the rate is not positive
     */
    public Builder snapshotBytesPerSecond(long bytesPerSecond) {
      this.snapshotBytesPerSecond =
          OptionalLong.of(within("snapshotBytesPerSecond", bytesPerSecond, Long.MAX_VALUE));
      return this;
    }

    /**
     * Sets whether this member compresses the appends, forwarded proposals, bulk payloads and
     * snapshot bodies that it sends, with DEFLATE (RFC 1951). Every Raftwire member can read them,
     * so the setting may differ between members. An etcd member never receives compressed data. It
     * pays where the link is slower than about 500 Mbit/s and the commands are text. It costs CPU
     * time, so leave it off for commands that are compressed or encrypted. Default: false.
     *
     * <p>Under TLS, the size of compressed data reveals how similar the commands are. Leave it off
     * if an attacker can both submit commands and observe the link. Every member reads compressed
     * data, so a flood of it can exhaust the processors with a thousandth of the bytes.
     */
    public Builder compression(boolean compression) {
      this.compression = compression;
      return this;
    }

    /**
     * Sets the maximum number of concurrent inbound connections across all listen URLs. Default:
     * 1024. Above the limit, the transport closes the longest-idle connection that is not known to
     * be a peer's; peer streams are never evicted.
     */
    public Builder maxConnections(int connections) {
      this.maxConnections = (int) within("maxConnections", connections, Integer.MAX_VALUE);
      return this;
    }

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if a listen URL requires TLS and no server certificate is
     *     configured, or the snapshot bandwidth limit is too low
     */
    public RaftHttpConfig build() {
      if (listenUrls != null && (tls == null || !tls.hasServer())) {
        for (PeerUrl url : listenUrls.urls()) {
          if (url.secure()) {
            throw new IllegalArgumentException(
                "listen URL: "
                    + url
                    + " needs a secret, as in tls(PeerTls.fromSecret(file)) (expected: http, or TLS with a server certificate)");
          }
        }
      }
      snapshotBytesPerSecond.ifPresent(this::checkSnapshotRate);
      return new RaftHttpConfig(this);
    }

    private void checkSnapshotRate(long bytesPerSecond) {
      long min =
          (long) Math.ceil(MIN_SNAPSHOT_BYTES_PER_LINK_TIMEOUT * 1e9 / linkTimeout.toNanos());
      if (bytesPerSecond < min) {
        throw new IllegalArgumentException(
            "snapshotBytesPerSecond: %s (expected: at least %s with linkTimeout %s)"
                .formatted(bytesPerSecond, min, linkTimeout));
      }
    }

    private static long within(String name, long value, long max) {
      if (value < 1 || value > max) {
        throw new IllegalArgumentException(
            name
                + ": "
                + value
                + " (expected: "
                + (max == Long.MAX_VALUE ? "> 0" : "1 to " + max)
                + ")");
      }
      return value;
    }

    private static Duration within(String name, Duration value, Duration min, Duration max) {
      if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
        throw new IllegalArgumentException(
            name + ": " + value + " (expected: " + min + " to " + max + ")");
      }
      return value;
    }
  }
}
