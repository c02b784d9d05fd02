// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.TransportRecorder;
import io.raftwire.internal.TransportThreads;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.SharedMeters;
import io.raftwire.metrics.internal.report.Link;
import io.raftwire.metrics.internal.report.Reports;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Publishes the activity of one transport as Micrometer meters.
 *
 * <pre>{@code
 * MicrometerRecorder recorder = MicrometerRecorder.builder(registry).build();
 * RaftHttpConfig.builder(id, clusterId).recorder(recorder)...
 * }</pre>
 *
 * A peer's meters are registered when the peer is added and removed with it. Transports that share
 * a registry each need their own recorder, distinguished by {@link Builder#tags}.
 */
public final class MicrometerRecorder implements TransportRecorder, AutoCloseable {

  /** The tag value for all senders that are neither a peer nor a remote. */
  static final String UNKNOWN = "unknown";

  // Limits the work that remote clients can cause, since a host's gauges visit all its groups.
  private static final Duration REPORT_LIFETIME = Duration.ofMillis(250);

  private final SharedMeters registry;
  private final Set<MeterNames> names;
  private final Tags tags;
  private final ObservationRegistry observations;
  private final MeterSet transport;
  private final Clock clock;
  private final Reports reports;
  private final Mono<String> report;
  private volatile @Nullable MemberId member;
  private volatile BiPredicate<MemberId, Direction> partitioned = (peer, direction) -> false;
  private final ConcurrentMap<Object, MeterSet> peers = new ConcurrentHashMap<>();

  private MicrometerRecorder(Builder builder) {
    this.registry = new SharedMeters(builder.registry);
    this.clock = builder.registry.config().clock();
    this.reports = Reports.of(builder.registry);
    this.report =
        Mono.fromSupplier(() -> member)
            .map(reports::report)
            .subscribeOn(TransportThreads.WORKERS)
            .cache(REPORT_LIFETIME, TransportThreads.TIMER);
    this.names = builder.names;
    this.tags = builder.tags;
    this.observations = builder.observations;
    this.transport = new MeterSet(registry, tags, Map.of());
    if (!names.contains(MeterNames.RAFTWIRE)) {
      transport.close(); // etcd has no meters of this kind
    }
    transport.gaugeValue(RaftwireMeter.INBOUND_STALLED);
    transport.timer(RaftwireMeter.INBOUND_STALLS);
    transport.counter(RaftwireMeter.CERTIFICATE_RELOADS, "success");
    transport.counter(RaftwireMeter.CERTIFICATE_RELOADS, "failure");
  }

  /**
   * Returns a builder for a recorder that registers its meters only in the given registry.
   *
   * <p>A {@code MeterFilter} on that registry may drop the {@code peer} tag: counters then survive
   * the removal of a peer, and gauges report the sum over all peers. Do not put such a filter on a
   * child of a composite registry, where removing one peer would remove the meters of all.
   */
  public static Builder builder(MeterRegistry registry) {
    return new Builder(registry);
  }

  @Override
  public PeerRecorder peer(MemberId local, MemberId peer) {
    // rafthttp reserves ID 0 for "none". etcd exposes a series for it, which is a bug.
    return peer.value() == 0
        ? TransportRecorder.noop().peer(local, peer)
        : recorder(local, peer.toString(), peer);
  }

  @Override
  public PeerRecorder unknownPeers(MemberId local) {
    // A client has the ID 0, and must not displace a member that shares its registry.
    if (local.value() != 0) {
      member = local;
      reports.show(local);
    }
    // A host and its transport each have such a recorder, so one must not replace the other.
    return recorder(local, UNKNOWN, new Object());
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public void partitions(BiPredicate<MemberId, Direction> partitioned) {
    this.partitioned = partitioned;
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public Mono<String> report() {
    return report;
  }

  private PeerRecorder recorder(MemberId local, String peer, Object key) {
    Map<KeyName, String> members =
        Map.of(
            RaftwireTag.PEER, peer,
            EtcdTag.LOCAL, local.toString(),
            EtcdTag.REMOTE, peer,
            EtcdTag.TO, peer,
            EtcdTag.FROM, peer);
    MeterSet meters = new MeterSet(registry, tags, members);
    MeterSet unpublished =
        new MeterSet(new SharedMeters(new CompositeMeterRegistry()), tags, members);
    // A peer may be added again before its previous recorder is closed; its meters restart at 0.
    MeterSet before = peers.put(key, meters);
    if (before != null) {
      before.close();
    }
    Link link =
        new Link(
            peer,
            event -> reports.record(local, event),
            clock::monotonicTime,
            way -> key instanceof MemberId id && partitioned.test(id, way));
    Disposable snapshots = key instanceof MemberId ? reports.addSnapshots(local, link) : () -> {};
    return new RaftwirePeerRecorder(
        names.contains(MeterNames.RAFTWIRE) ? meters : unpublished,
        names.contains(MeterNames.ETCD) ? new EtcdPeerRecorder(meters) : new PeerRecorder() {},
        new RequestObserver(observations, peer),
        link,
        (urls, remote) -> reports.add(local, link, urls, remote),
        () -> {
          snapshots.dispose();
          peers.remove(key, meters);
          meters.close();
        });
  }

  @Override
  public void inboundStallBegan() {
    transport.gaugeValue(RaftwireMeter.INBOUND_STALLED).incrementAndGet();
  }

  @Override
  public void inboundStalled(Duration stall) {
    transport.gaugeValue(RaftwireMeter.INBOUND_STALLED).decrementAndGet();
    transport.timer(RaftwireMeter.INBOUND_STALLS).record(stall);
  }

  @Override
  public void certificatesReloaded() {
    transport.counter(RaftwireMeter.CERTIFICATE_RELOADS, "success").increment();
  }

  @Override
  public void certificateReloadFailed() {
    transport.counter(RaftwireMeter.CERTIFICATE_RELOADS, "failure").increment();
  }

  @Override
  public void certificateExpires(Instant notAfter, Duration validity) {
    // The conversion saturates, since some certificates are valid until the year 9999.
    transport.gaugeIfKnown(
        RaftwireMeter.CERTIFICATE_VALIDITY, () -> TimeUnit.NANOSECONDS.convert(validity), "peer");
    transport.gaugeIfKnown(
        RaftwireMeter.CERTIFICATE_EXPIRY,
        () -> TimeUnit.NANOSECONDS.convert(Duration.between(Instant.now(), notAfter)),
        "peer");
  }

  /** Removes all meters of this recorder. Call it after the transport has stopped. Idempotent. */
  @Override
  public void close() {
    transport.close();
    peers.values().forEach(MeterSet::close);
    peers.clear();
  }

  /** Builder for a {@link MicrometerRecorder}. */
  public static final class Builder {

    private final MeterRegistry registry;
    private Set<MeterNames> names = EnumSet.of(MeterNames.RAFTWIRE);
    private Tags tags = Tags.empty();
    private ObservationRegistry observations = ObservationRegistry.NOOP;

    private Builder(MeterRegistry registry) {
      this.registry = Objects.requireNonNull(registry, "registry");
    }

    /**
     * Sets the naming schemes; each event is recorded in all of them. Default: {@link
     * MeterNames#RAFTWIRE}, which the bundled dashboard and alert rules require.
     */
    public Builder names(MeterNames first, MeterNames... others) {
      this.names = EnumSet.of(Objects.requireNonNull(first, "first"), others);
      return this;
    }

    /**
     * Sets tags to add to every meter, such as the member name when several members share a
     * registry. Default: none.
     */
    public Builder tags(Iterable<Tag> tags) {
      this.tags = Tags.of(tags);
      return this;
    }

    /**
     * Sets the registry that observes every message and snapshot POST, for tracing. See {@link
     * RaftwireObservation}. Default: no observations.
     *
     * <p>The requests of a client are traced by {@code ClientTracer} in {@code
     * raftwire-metrics-node} instead.
     */
    public Builder observations(ObservationRegistry observations) {
      this.observations = Objects.requireNonNull(observations, "observations");
      return this;
    }

    /** Creates the recorder and registers the transport-level meters. */
    public MicrometerRecorder build() {
      return new MicrometerRecorder(this);
    }
  }
}
