// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static io.raftwire.metrics.EtcdTag.FROM;
import static io.raftwire.metrics.EtcdTag.LOCAL;
import static io.raftwire.metrics.EtcdTag.REMOTE;
import static io.raftwire.metrics.EtcdTag.TO;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
import io.raftwire.InternalApi;
import io.raftwire.metrics.docs.DocumentedMeter;
import io.raftwire.metrics.internal.Buckets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The meters of the {@link MeterNames#ETCD} naming scheme, with the names, labels, buckets and help
 * texts of etcd's {@code rafthttp/metrics.go}.
 *
 * <p>The Prometheus Java client appends {@code _total} to every counter and strips it from every
 * gauge, whereas etcd does not follow that convention. A counter without the suffix is therefore
 * registered as a gauge, and a gauge with it as a counter, so that every sample has etcd's name and
 * labels in any registry. {@link EtcdText} corrects the type in the exposition text.
 */
@SuppressWarnings("ImmutableEnumChecker") // the lists are from List.of or Stream.toList
public enum EtcdMeter implements DocumentedMeter {
  /** Active peers. */
  ACTIVE_PEERS(
      "active_peers", Type.GAUGE, "The current number of active peer connections.", LOCAL, REMOTE),
  /** Peer disconnects. */
  DISCONNECTED_PEERS(
      "disconnected_peers_total",
      Type.COUNTER,
      "The total number of disconnected peers.",
      LOCAL,
      REMOTE),
  /** Bytes sent. */
  SENT_BYTES("peer_sent_bytes_total", Type.COUNTER, "The total number of bytes sent to peers.", TO),
  /** Bytes received. */
  RECEIVED_BYTES(
      "peer_received_bytes_total",
      Type.COUNTER,
      "The total number of bytes received from peers.",
      FROM),
  /** Send failures. */
  SENT_FAILURES(
      "peer_sent_failures_total",
      Type.COUNTER,
      "The total number of send failures from peers.",
      TO),
  /** Receive failures. */
  RECEIVED_FAILURES(
      "peer_received_failures_total",
      Type.COUNTER,
      "The total number of receive failures from peers.",
      FROM),
  /** Snapshots sent. */
  SNAPSHOT_SEND_SUCCESS(
      "snapshot_send_success", Type.COUNTER, "Total number of successful snapshot sends", TO),
  /** Snapshots that are being sent. */
  SNAPSHOT_SEND_INFLIGHTS(
      "snapshot_send_inflights_total", Type.GAUGE, "Total number of inflight snapshot sends", TO),
  /** Snapshots that could not be sent. */
  SNAPSHOT_SEND_FAILURES(
      "snapshot_send_failures", Type.COUNTER, "Total number of snapshot send failures", TO),
  /** Time to send snapshots. */
  SNAPSHOT_SEND_DURATION(
      "snapshot_send_total_duration_seconds",
      Duration.ofMillis(100),
      10,
      "Total latency distributions of v3 snapshot sends",
      TO),
  /** Snapshots received. */
  SNAPSHOT_RECEIVE_SUCCESS(
      "snapshot_receive_success",
      Type.COUNTER,
      "Total number of successful snapshot receives",
      FROM),
  /** Snapshots that are being received. */
  SNAPSHOT_RECEIVE_INFLIGHTS(
      "snapshot_receive_inflights_total",
      Type.GAUGE,
      "Total number of inflight snapshot receives",
      FROM),
  /** Snapshots that could not be received. */
  SNAPSHOT_RECEIVE_FAILURES(
      "snapshot_receive_failures", Type.COUNTER, "Total number of snapshot receive failures", FROM),
  /** Time to receive snapshots. */
  SNAPSHOT_RECEIVE_DURATION(
      "snapshot_receive_total_duration_seconds",
      Duration.ofMillis(100),
      10,
      "Total latency distributions of v3 snapshot receives",
      FROM),
  /** Round-trip time. */
  ROUND_TRIP(
      "peer_round_trip_time_seconds",
      Duration.ofNanos(100_000),
      16,
      "Round-Trip-Time histogram between peers",
      TO);

  /** The prefix of all names. */
  static final String PREFIX = "etcd_network_";

  private static final String TOTAL = "_total";

  private final Type type;
  private final Definition definition;

  EtcdMeter(String name, Type type, String description, KeyName... tags) {
    Meter.Type registered = name.endsWith(TOTAL) ? Meter.Type.COUNTER : Meter.Type.GAUGE;
    this.type = type;
    this.definition =
        new Definition(PREFIX + name, registered, "", description, List.of(), List.of(tags));
  }

  EtcdMeter(String name, Duration firstBucket, int buckets, String description, KeyName tag) {
    List<Duration> bounds = Buckets.exponential(firstBucket, 2, buckets);
    this.type = Type.HISTOGRAM;
    this.definition =
        new Definition(PREFIX + name, Meter.Type.TIMER, "", description, bounds, List.of(tag));
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public Definition definition() {
    return definition;
  }

  /** Returns the type that etcd exposes, which may differ from the registered one. */
  public Type prometheusType() {
    return type;
  }

  /** The Prometheus metric types that etcd uses. */
  public enum Type {
    /** A monotonically increasing value. */
    COUNTER,
    /** A value that can increase and decrease. */
    GAUGE,
    /** Observations in buckets. */
    HISTOGRAM;

    /** Returns the name used in a {@code TYPE} line. */
    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
