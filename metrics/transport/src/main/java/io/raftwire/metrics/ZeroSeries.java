// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static io.raftwire.MessageClass.APPEND;
import static io.raftwire.MessageClass.BULK;
import static io.raftwire.MessageClass.HEARTBEAT;
import static io.raftwire.MessageClass.LOCAL;
import static io.raftwire.MessageClass.PROPOSAL;
import static io.raftwire.MessageClass.SNAPSHOT;
import static io.raftwire.MessageClass.URGENT;

import io.raftwire.DropReason;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.metrics.internal.MeterSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Declares the combinations of tags that the transports can count for a peer, so that each has a
 * zero before its first increment. Any other combination is registered on first use.
 */
final class ZeroSeries {

  private static final Set<MessageClass> QUEUED = EnumSet.complementOf(EnumSet.of(SNAPSHOT, LOCAL));

  private static final Set<Reason> STREAM_ENDS =
      EnumSet.of(
          Reason.CLOSED_BY_PEER,
          Reason.BROKEN,
          Reason.READ_IDLE,
          Reason.WRITE_STALLED,
          Reason.PROTOCOL,
          Reason.REPLACED,
          Reason.LOCAL);

  private static final Set<Reason> RECEIVE_FAILURES =
      EnumSet.of(Reason.CONNECT, Reason.BROKEN, Reason.READ_IDLE, Reason.PROTOCOL);

  private ZeroSeries() {}

  /** Declares what may be counted for a peer that has a lane for this channel. */
  static void ofLane(MeterSet meters, PeerChannel channel) {
    meters.declare(RaftwireMeter.QUEUE_TIME, channel.label());
    drops(meters, DropReason.FULL, QUEUED);
    drops(meters, DropReason.SUPERSEDED, Set.of(HEARTBEAT));
    for (Reason reason : Reason.values()) {
      meters.declare(RaftwireMeter.PEER_DISCONNECTS, reason.label());
    }
    wire(meters, PeerChannel.PROBE, PeerChannel.REPORT, PeerChannel.CONTROL);
    snapshots(meters);
    if (channel == PeerChannel.PIPELINE) {
      pipeline(meters);
    } else {
      stream(meters, channel);
    }
  }

  /** Declares what only hosts exchange. */
  static void ofHost(MeterSet meters) {
    wire(meters, PeerChannel.FORWARD);
  }

  /** Declares what a client counts for its hosts, or a member for callers that it has not added. */
  static void ofUnknownPeers(MeterSet meters, boolean isClient) {
    wire(meters, PeerChannel.CLIENT);
    if (isClient) {
      return;
    }
    List.of(PeerChannel.PIPELINE, PeerChannel.MSGAPP, PeerChannel.MESSAGE)
        .forEach(channel -> ofLane(meters, channel));
    ofHost(meters);
    // A host counts what it refuses here, for all its peers.
    for (DropReason reason : List.of(DropReason.UNKNOWN_GROUP, DropReason.REMOVED)) {
      drops(meters, reason, EnumSet.complementOf(EnumSet.of(LOCAL)));
    }
  }

  private static void pipeline(MeterSet meters) {
    messages(meters, PeerChannel.PIPELINE, QUEUED);
    drops(meters, DropReason.POST_FAILED, QUEUED);
    // The hosts have no pipeline, and none of these reasons for their streams.
    drops(meters, DropReason.REMOVED, QUEUED);
    drops(meters, DropReason.WRONG_ADDRESS, EnumSet.complementOf(EnumSet.of(LOCAL)));
    drops(meters, DropReason.LOCAL_TYPE, Set.of(LOCAL));
    drops(meters, DropReason.PAYLOAD_FOR_ETCD, Set.of(BULK, URGENT));
  }

  private static void stream(MeterSet meters, PeerChannel channel) {
    if (channel == PeerChannel.MSGAPP) {
      messages(meters, channel, Set.of(APPEND, PROPOSAL, BULK));
      meters.declare(RaftwireMeter.COMPRESSION_SAVED_BYTES, channel.label());
    } else {
      messages(meters, channel, EnumSet.complementOf(EnumSet.of(BULK, SNAPSHOT, LOCAL)));
    }
    drops(meters, DropReason.STREAM_LOST, QUEUED);
    for (Direction direction : Direction.values()) {
      meters.declare(RaftwireMeter.OPENED_STREAMS, channel.label(), direction.label());
    }
    STREAM_ENDS.forEach(reason -> meters.declare(RaftwireMeter.CLOSED_STREAMS, reason.label()));
    meters.declare(RaftwireMeter.STREAM_LIFETIME);
    meters.declare(RaftwireMeter.PROBE_ROUND_TRIP, PeerChannel.PIPELINE.label());
    meters.declare(RaftwireMeter.PROBE_FAILURES, PeerChannel.PIPELINE.label());
  }

  private static void snapshots(MeterSet meters) {
    messages(meters, PeerChannel.SNAPSHOT, Set.of(SNAPSHOT));
    meters.declare(RaftwireMeter.COMPRESSION_SAVED_BYTES, PeerChannel.SNAPSHOT.label());
    for (Direction direction : Direction.values()) {
      meters.gaugeValue(RaftwireMeter.SNAPSHOT_INFLIGHT, direction.label());
      meters.gaugeValue(RaftwireMeter.SNAPSHOT_PROGRESS, direction.label());
      meters.declare(RaftwireMeter.SNAPSHOT_BYTES, direction.label());
      meters.declare(RaftwireMeter.SNAPSHOT_DURATION, direction.label());
      for (Reason reason : Reason.values()) {
        if (direction == Direction.SEND
            ? reason != Reason.REPLACED
            : RECEIVE_FAILURES.contains(reason)) {
          meters.declare(RaftwireMeter.SNAPSHOT_FAILURES, direction.label(), reason.label());
        }
      }
    }
  }

  private static void messages(MeterSet meters, PeerChannel channel, Set<MessageClass> classes) {
    wire(meters, channel);
    meters.declare(RaftwireMeter.SEND_FAILURES, channel.label());
    meters.declare(RaftwireMeter.RECEIVE_FAILURES, channel.label());
    for (MessageClass one : classes) {
      meters.declare(RaftwireMeter.SENT_MESSAGES, channel.label(), one.label());
      meters.declare(RaftwireMeter.SENT_BYTES, channel.label(), one.label());
      meters.declare(RaftwireMeter.RECEIVED_MESSAGES, channel.label(), one.label());
      meters.declare(RaftwireMeter.RECEIVED_BYTES, channel.label(), one.label());
    }
  }

  private static void wire(MeterSet meters, PeerChannel... channels) {
    for (PeerChannel channel : channels) {
      meters.declare(RaftwireMeter.SENT_WIRE_BYTES, channel.label());
      meters.declare(RaftwireMeter.RECEIVED_WIRE_BYTES, channel.label());
    }
  }

  private static void drops(MeterSet meters, DropReason reason, Set<MessageClass> classes) {
    meters.declare(RaftwireMeter.DROPPED_BYTES, reason.label());
    classes.forEach(
        one -> meters.declare(RaftwireMeter.DROPPED_MESSAGES, one.label(), reason.label()));
  }
}
