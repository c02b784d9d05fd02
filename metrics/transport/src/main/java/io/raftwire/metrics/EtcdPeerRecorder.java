// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.raftwire.LinkFailure;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.metrics.internal.MeterSet;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Records one peer in the {@link MeterNames#ETCD} naming scheme, which has no channel or reason
 * labels. A peer's meters are registered in advance, those of unknown senders on first use.
 */
final class EtcdPeerRecorder implements PeerRecorder {

  private final MeterSet meters;

  EtcdPeerRecorder(MeterSet meters) {
    this.meters = meters;
  }

  @Override
  public void sent(
      PeerChannel channel, MessageClass messageClass, long messages, long messageBytes) {
    meters.counter(EtcdMeter.SENT_BYTES).increment((double) messageBytes);
  }

  @Override
  public void received(
      PeerChannel channel, MessageClass messageClass, long messages, long messageBytes) {
    meters.counter(EtcdMeter.RECEIVED_BYTES).increment((double) messageBytes);
  }

  @Override
  public void sendFailed(PeerChannel channel) {
    meters.counter(EtcdMeter.SENT_FAILURES).increment();
  }

  @Override
  public void receiveFailed(PeerChannel channel) {
    meters.counter(EtcdMeter.RECEIVED_FAILURES).increment();
  }

  /** Lanes are reported first. They distinguish a peer, which has streams, from a remote. */
  @Override
  public void lane(PeerChannel channel, Lane lane) {
    meters.declare(EtcdMeter.SENT_BYTES);
    meters.declare(EtcdMeter.RECEIVED_BYTES);
    meters.declare(EtcdMeter.SENT_FAILURES);
    meters.declare(EtcdMeter.RECEIVED_FAILURES);
    for (Snapshots snapshots : Snapshots.values()) {
      meters.gaugeValue(snapshots.inflight);
      meters.declare(snapshots.success);
      meters.declare(snapshots.failures);
      meters.declare(snapshots.duration);
    }
    if (channel == PeerChannel.MSGAPP || channel == PeerChannel.MESSAGE) {
      meters.gaugeValue(EtcdMeter.ACTIVE_PEERS);
      meters.declare(EtcdMeter.DISCONNECTED_PEERS);
      meters.declare(EtcdMeter.ROUND_TRIP);
    }
  }

  @Override
  public void active() {
    meters.gaugeValue(EtcdMeter.ACTIVE_PEERS).set(1);
  }

  @Override
  public void inactive(LinkFailure cause) {
    meters.gaugeValue(EtcdMeter.ACTIVE_PEERS).set(0);
    meters.counter(EtcdMeter.DISCONNECTED_PEERS).increment();
  }

  @Override
  public void snapshotStarted(Direction direction, long size) {
    meters.gaugeValue(Snapshots.of(direction).inflight).incrementAndGet();
  }

  @Override
  public void snapshotEnded(
      Direction direction, long bytes, Duration duration, LinkFailure.@Nullable Reason failure) {
    Snapshots snapshots = Snapshots.of(direction);
    meters.gaugeValue(snapshots.inflight).decrementAndGet();
    if (failure == null) {
      meters.count(snapshots.success).increment();
      meters.timer(snapshots.duration).record(duration);
    } else {
      meters.count(snapshots.failures).increment();
    }
  }

  @Override
  public void probed(PeerChannel channel, Duration roundTrip, Duration clockDifference) {
    meters.timer(EtcdMeter.ROUND_TRIP).record(roundTrip);
  }

  /** The snapshot meters of one direction. */
  private enum Snapshots {
    SENT(
        EtcdMeter.SNAPSHOT_SEND_INFLIGHTS,
        EtcdMeter.SNAPSHOT_SEND_SUCCESS,
        EtcdMeter.SNAPSHOT_SEND_FAILURES,
        EtcdMeter.SNAPSHOT_SEND_DURATION),
    RECEIVED(
        EtcdMeter.SNAPSHOT_RECEIVE_INFLIGHTS,
        EtcdMeter.SNAPSHOT_RECEIVE_SUCCESS,
        EtcdMeter.SNAPSHOT_RECEIVE_FAILURES,
        EtcdMeter.SNAPSHOT_RECEIVE_DURATION);

    private final EtcdMeter inflight;
    private final EtcdMeter success;
    private final EtcdMeter failures;
    private final EtcdMeter duration;

    Snapshots(EtcdMeter inflight, EtcdMeter success, EtcdMeter failures, EtcdMeter duration) {
      this.inflight = inflight;
      this.success = success;
      this.failures = failures;
      this.duration = duration;
    }

    static Snapshots of(Direction direction) {
      return direction == Direction.SEND ? SENT : RECEIVED;
    }
  }
}
