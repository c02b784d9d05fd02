// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static io.raftwire.metrics.RaftwireMeter.CLOSED_STREAMS;
import static io.raftwire.metrics.RaftwireMeter.COMPRESSION_SAVED_BYTES;
import static io.raftwire.metrics.RaftwireMeter.DROPPED_BYTES;
import static io.raftwire.metrics.RaftwireMeter.DROPPED_MESSAGES;
import static io.raftwire.metrics.RaftwireMeter.OPENED_STREAMS;
import static io.raftwire.metrics.RaftwireMeter.PEER_DISCONNECTS;
import static io.raftwire.metrics.RaftwireMeter.PROBE_FAILURES;
import static io.raftwire.metrics.RaftwireMeter.PROBE_ROUND_TRIP;
import static io.raftwire.metrics.RaftwireMeter.QUEUE_TIME;
import static io.raftwire.metrics.RaftwireMeter.RECEIVED_BYTES;
import static io.raftwire.metrics.RaftwireMeter.RECEIVED_MESSAGES;
import static io.raftwire.metrics.RaftwireMeter.RECEIVED_WIRE_BYTES;
import static io.raftwire.metrics.RaftwireMeter.RECEIVE_FAILURES;
import static io.raftwire.metrics.RaftwireMeter.SEND_FAILURES;
import static io.raftwire.metrics.RaftwireMeter.SENT_BYTES;
import static io.raftwire.metrics.RaftwireMeter.SENT_MESSAGES;
import static io.raftwire.metrics.RaftwireMeter.SENT_WIRE_BYTES;
import static io.raftwire.metrics.RaftwireMeter.SNAPSHOT_BYTES;
import static io.raftwire.metrics.RaftwireMeter.SNAPSHOT_DURATION;
import static io.raftwire.metrics.RaftwireMeter.SNAPSHOT_FAILURES;
import static io.raftwire.metrics.RaftwireMeter.SNAPSHOT_INFLIGHT;
import static io.raftwire.metrics.RaftwireMeter.SNAPSHOT_PROGRESS;
import static io.raftwire.metrics.RaftwireMeter.STREAM_LIFETIME;

import io.raftwire.DropReason;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.metrics.internal.MeterSet;
import java.util.EnumSet;

/**
 * Declares a peer's counters for all values of their tags, so that each has a zero before its first
 * increment, whatever a transport counts.
 */
final class ZeroSeries {

  private ZeroSeries() {}

  /** Declares the series that do not depend on the peer's lanes. */
  static void ofPeer(MeterSet meters) {
    for (MessageClass one : MessageClass.values()) {
      declare(meters, label(one), SENT_MESSAGES, SENT_BYTES, RECEIVED_MESSAGES, RECEIVED_BYTES);
    }
    for (PeerChannel channel : EnumSet.complementOf(EnumSet.of(PeerChannel.CLIENT))) {
      ofWire(meters, channel);
    }
    for (DropReason reason : DropReason.values()) {
      declare(meters, reason.label(), DROPPED_MESSAGES, DROPPED_BYTES);
    }
    for (Reason reason : Reason.values()) {
      declare(meters, reason.label(), PEER_DISCONNECTS, CLOSED_STREAMS, SNAPSHOT_FAILURES);
    }
    for (Direction direction : Direction.values()) {
      declare(meters, direction.label(), SNAPSHOT_BYTES, SNAPSHOT_DURATION);
      meters.gaugeValue(SNAPSHOT_INFLIGHT, direction.label());
      meters.gaugeValue(SNAPSHOT_PROGRESS, direction.label());
    }
    String snapshot = PeerChannel.SNAPSHOT.label();
    declare(meters, snapshot, SEND_FAILURES, RECEIVE_FAILURES, COMPRESSION_SAVED_BYTES);
    meters.declare(COMPRESSION_SAVED_BYTES, PeerChannel.MSGAPP.label());
  }

  /** Declares the series of a lane. Only a peer with streams is probed. */
  static void ofLane(MeterSet meters, PeerChannel channel) {
    declare(meters, channel.label(), QUEUE_TIME, SEND_FAILURES, RECEIVE_FAILURES);
    if (channel != PeerChannel.PIPELINE) {
      for (Direction direction : Direction.values()) {
        meters.declare(OPENED_STREAMS, channel.label(), direction.label());
      }
      meters.declare(STREAM_LIFETIME);
      declare(meters, PeerChannel.PIPELINE.label(), PROBE_ROUND_TRIP, PROBE_FAILURES);
    }
  }

  /** Declares what a client counts for its hosts, or a member for callers that it has not added. */
  static void ofUnknownPeers(MeterSet meters, boolean isClient) {
    ofWire(meters, PeerChannel.CLIENT);
    if (!isClient) {
      ofPeer(meters);
      EnumSet.range(PeerChannel.MSGAPP, PeerChannel.PIPELINE).forEach(lane -> ofLane(meters, lane));
    }
  }

  /** Returns the tag of a class. No peer may send a local message, so that class has no series. */
  static String label(MessageClass one) {
    return (one == MessageClass.LOCAL ? MessageClass.OTHER : one).label();
  }

  private static void ofWire(MeterSet meters, PeerChannel channel) {
    declare(meters, channel.label(), SENT_WIRE_BYTES, RECEIVED_WIRE_BYTES);
  }

  private static void declare(MeterSet meters, String tag, RaftwireMeter... all) {
    for (RaftwireMeter meter : all) {
      meters.declare(meter, tag);
    }
  }
}
