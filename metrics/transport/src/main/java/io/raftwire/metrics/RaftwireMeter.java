// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static io.micrometer.core.instrument.Meter.Type.COUNTER;
import static io.micrometer.core.instrument.Meter.Type.GAUGE;
import static io.micrometer.core.instrument.Meter.Type.TIMER;
import static io.raftwire.metrics.RaftwireTag.CERTIFICATE;
import static io.raftwire.metrics.RaftwireTag.CHANNEL;
import static io.raftwire.metrics.RaftwireTag.CLASS;
import static io.raftwire.metrics.RaftwireTag.DIRECTION;
import static io.raftwire.metrics.RaftwireTag.KIND;
import static io.raftwire.metrics.RaftwireTag.LOCAL_ID;
import static io.raftwire.metrics.RaftwireTag.MEMORY;
import static io.raftwire.metrics.RaftwireTag.OUTCOME;
import static io.raftwire.metrics.RaftwireTag.PEER;
import static io.raftwire.metrics.RaftwireTag.REASON;
import static io.raftwire.metrics.RaftwireTag.RESOURCE;
import static io.raftwire.metrics.RaftwireTag.STATUS;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
import io.raftwire.InternalApi;
import io.raftwire.metrics.docs.DocumentedMeter;
import io.raftwire.metrics.internal.Buckets;
import java.time.Duration;
import java.util.List;

/**
 * The meters of the {@link MeterNames#RAFTWIRE} naming scheme. Bytes are serialized protobuf sizes.
 * Wire bytes are counted at the sockets. A gauge whose value is unknown is absent.
 */
@SuppressWarnings("ImmutableEnumChecker") // the lists are from List.of or Stream.toList
public enum RaftwireMeter implements DocumentedMeter {
  /** Messages sent. */
  SENT_MESSAGES(
      "raftwire.sent.messages",
      COUNTER,
      "messages",
      "Messages written to the socket, or posted successfully",
      LOCAL_ID,
      PEER,
      CLASS),
  /** Bytes of messages sent. */
  SENT_BYTES(
      "raftwire.sent.bytes", COUNTER, "bytes", "Size of the messages sent", LOCAL_ID, PEER, CLASS),
  /** Wire bytes sent. */
  SENT_WIRE_BYTES(
      "raftwire.sent.wire.bytes",
      COUNTER,
      "bytes",
      "Bytes written to the sockets of peers and clients, including HTTP framing and TLS",
      LOCAL_ID,
      PEER,
      CHANNEL),
  /** Messages received. */
  RECEIVED_MESSAGES(
      "raftwire.received.messages",
      COUNTER,
      "messages",
      "Messages received, excluding link heartbeats",
      LOCAL_ID,
      PEER,
      CLASS),
  /** Bytes of messages received. */
  RECEIVED_BYTES(
      "raftwire.received.bytes",
      COUNTER,
      "bytes",
      "Size of the messages received",
      LOCAL_ID,
      PEER,
      CLASS),
  /** Wire bytes received. */
  RECEIVED_WIRE_BYTES(
      "raftwire.received.wire.bytes",
      COUNTER,
      "bytes",
      "Bytes read from the sockets of peers and clients, including HTTP framing and TLS",
      LOCAL_ID,
      PEER,
      CHANNEL),
  /** Bytes that compression has saved. */
  COMPRESSION_SAVED_BYTES(
      "raftwire.compression.saved.bytes",
      COUNTER,
      "bytes",
      "Bytes by which compression has shortened the data sent",
      LOCAL_ID,
      PEER,
      CHANNEL),
  /** Send failures. */
  SEND_FAILURES(
      "raftwire.send.failures",
      COUNTER,
      "failures",
      "Messages not sent because the lane was full or the channel failed",
      LOCAL_ID,
      PEER,
      CHANNEL),
  /** Receive failures. */
  RECEIVE_FAILURES(
      "raftwire.receive.failures",
      COUNTER,
      "failures",
      "Inbound data rejected because of a protocol violation or a full queue",
      LOCAL_ID,
      PEER,
      CHANNEL),
  /** Messages dropped. */
  DROPPED_MESSAGES(
      "raftwire.dropped.messages",
      COUNTER,
      "messages",
      "Outbound and inbound messages dropped by the transport",
      LOCAL_ID,
      PEER,
      REASON),
  /** Bytes of messages dropped. */
  DROPPED_BYTES(
      "raftwire.dropped.bytes",
      COUNTER,
      "bytes",
      "Size of the messages dropped",
      LOCAL_ID,
      PEER,
      REASON),
  /** Depth of a lane in messages. */
  QUEUE_MESSAGES(
      "raftwire.queue.messages",
      GAUGE,
      "messages",
      "Messages queued in the lane of a channel",
      LOCAL_ID,
      PEER,
      CHANNEL),
  /** Depth of a lane in bytes. */
  QUEUE_BYTES(
      "raftwire.queue.bytes",
      GAUGE,
      "bytes",
      "Size of the messages queued in the lane of a channel",
      LOCAL_ID,
      PEER,
      CHANNEL),
  /** Time in a lane. */
  QUEUE_TIME(
      "raftwire.queue.time",
      TIMER,
      "seconds",
      "Time for which the oldest message of each batch was queued",
      Buckets.millis(1, 10, 100, 500, 2500),
      LOCAL_ID,
      PEER,
      CHANNEL),
  /** Whether the peer is active. */
  PEER_ACTIVE(
      "raftwire.peer.active",
      GAUGE,
      "",
      "1 if the peer is active, otherwise 0; the sum is the number of active peers",
      LOCAL_ID,
      PEER),
  /** Whether this member injects a partition from the peer. */
  PEER_PARTITIONED(
      "raftwire.peer.partitioned",
      GAUGE,
      "",
      "1 while this member's FaultyTransport cuts either direction of the link, otherwise 0",
      LOCAL_ID,
      PEER),
  /** Peer disconnects. */
  PEER_DISCONNECTS(
      "raftwire.peer.disconnects",
      COUNTER,
      "disconnects",
      "Transitions of a peer from active to inactive, by reason",
      LOCAL_ID,
      PEER,
      REASON),
  /** Streams opened. */
  OPENED_STREAMS(
      "raftwire.opened.streams",
      COUNTER,
      "streams",
      "Streams opened; each after the first on a channel is a reconnect",
      LOCAL_ID,
      PEER,
      CHANNEL,
      DIRECTION),
  /** Streams closed. */
  CLOSED_STREAMS(
      "raftwire.closed.streams",
      COUNTER,
      "streams",
      "Streams closed, by reason",
      LOCAL_ID,
      PEER,
      REASON),
  /** Age of a stream. */
  STREAM_AGE(
      "raftwire.stream.age",
      GAUGE,
      "seconds",
      "Age of the open stream; absent if none is open",
      LOCAL_ID,
      PEER,
      CHANNEL,
      DIRECTION),
  /** Lifetime of streams. */
  STREAM_LIFETIME(
      "raftwire.stream.lifetime", TIMER, "seconds", "Lifetime of closed streams", LOCAL_ID, PEER),
  /** Snapshots in flight. */
  SNAPSHOT_INFLIGHT(
      "raftwire.snapshot.inflight",
      GAUGE,
      "transfers",
      "Snapshot transfers in flight",
      LOCAL_ID,
      PEER,
      DIRECTION),
  /** Progress of snapshots. */
  SNAPSHOT_PROGRESS(
      "raftwire.snapshot.progress",
      GAUGE,
      "bytes",
      "Bytes transferred so far by the snapshots in flight, or 0 if there are none",
      LOCAL_ID,
      PEER,
      DIRECTION),
  /** Bytes of snapshots. */
  SNAPSHOT_BYTES(
      "raftwire.snapshot.bytes",
      COUNTER,
      "bytes",
      "Bytes transferred by all snapshots; its rate is the transfer throughput",
      LOCAL_ID,
      PEER,
      DIRECTION),
  /** Duration of snapshots. */
  SNAPSHOT_DURATION(
      "raftwire.snapshot.duration",
      TIMER,
      "seconds",
      "Duration of successful snapshot transfers",
      LOCAL_ID,
      PEER,
      DIRECTION),
  /** Snapshots that failed. */
  SNAPSHOT_FAILURES(
      "raftwire.snapshot.failures",
      COUNTER,
      "failures",
      "Failed snapshot transfers, by reason",
      LOCAL_ID,
      PEER,
      REASON),
  /** Round-trip time. */
  PROBE_ROUND_TRIP(
      "raftwire.probe.rtt",
      TIMER,
      "seconds",
      "Round-trip time of probes on the connections of a channel",
      Buckets.millis(0.5, 2, 10, 50, 150, 500, 2000),
      LOCAL_ID,
      PEER,
      CHANNEL),
  /** The current round-trip time. */
  PEER_ROUND_TRIP(
      "raftwire.peer.rtt",
      GAUGE,
      "seconds",
      "Round-trip time of the last probe; absent if it has failed, or the peer is inactive",
      LOCAL_ID,
      PEER),
  /** Probes that failed. */
  PROBE_FAILURES(
      "raftwire.probe.failures",
      COUNTER,
      "failures",
      "Probes that failed",
      LOCAL_ID,
      PEER,
      CHANNEL),
  /** Clock difference. */
  CLOCK_DIFFERENCE(
      "raftwire.clock.difference",
      GAUGE,
      "seconds",
      "The peer's clock minus this member's; absent without a round-trip time",
      LOCAL_ID,
      PEER),
  /** Requests at the client port, except those that a client cancels before the first response. */
  CLIENT_REQUESTS(
      "raftwire.client.requests",
      COUNTER,
      "requests",
      "Commands, queries, watches and feeds to which the client port has responded, by status",
      KIND,
      STATUS),
  /**
   * What the client port uses: the {@code connections} that have carried an authorized request, the
   * running {@code watches}, and the {@code bytes} of pending requests and unwritten responses.
   */
  CLIENT_USED(
      "raftwire.client.used",
      GAUGE,
      "",
      "Connections, watches or bytes that the client port currently holds",
      RESOURCE),
  /**
   * What the client port may use, before it sends clients to another host. The query {@code
   * raftwire_client_used / raftwire_client_limit} returns the used share.
   */
  CLIENT_LIMIT(
      "raftwire.client.limit",
      GAUGE,
      "",
      "Connections, watches or bytes at which the client port refuses more",
      RESOURCE),
  /** Stalls of the inbound flux. */
  INBOUND_STALLS(
      "raftwire.inbound.stalls",
      TIMER,
      "seconds",
      "Periods in which inbound messages waited for demand or for a subscriber"),
  /** Current stalls of the inbound flux. */
  INBOUND_STALLED(
      "raftwire.inbound.stalled", GAUGE, "", "Inbound fluxes that are currently stalled"),
  /** Memory of Netty's buffers. */
  BUFFER_MEMORY(
      "raftwire.buffer.memory",
      GAUGE,
      "bytes",
      "Memory held by the buffer allocator, in use or pooled",
      MEMORY),
  /** Remaining validity of a certificate. */
  CERTIFICATE_EXPIRY(
      "raftwire.certificate.expiry",
      GAUGE,
      "seconds",
      "Time until the certificate expires; negative once it has expired",
      CERTIFICATE),
  /** Whole validity period of a transport's certificate. */
  CERTIFICATE_VALIDITY(
      "raftwire.certificate.validity",
      GAUGE,
      "seconds",
      "Length of the whole validity period of the transport's certificate",
      CERTIFICATE),
  /** Certificate reloads. */
  CERTIFICATE_RELOADS(
      "raftwire.certificate.reloads",
      COUNTER,
      "reloads",
      "Attempts to reload changed certificates, by outcome",
      OUTCOME);

  private final Definition definition;

  RaftwireMeter(
      String name, Meter.Type type, String baseUnit, String description, KeyName... tags) {
    this(name, type, baseUnit, description, List.of(), tags);
  }

  RaftwireMeter(
      String name,
      Meter.Type type,
      String baseUnit,
      String description,
      List<Duration> buckets,
      KeyName... tags) {
    this.definition = new Definition(name, type, baseUnit, description, buckets, List.of(tags));
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public Definition definition() {
    return definition;
  }
}
