// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.report.AuthenticationFailures;
import io.raftwire.metrics.internal.report.Link;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Records one peer in the {@link MeterNames#RAFTWIRE} naming scheme, and passes the events that
 * etcd also has meters for to the recorder of that scheme. {@link ZeroSeries} declares the counters
 * at zero.
 */
final class RaftwirePeerRecorder implements PeerRecorder {

  /** The events that decide whether the peer has series of its own. */
  record Lifecycle(Runnable added, Runnable sendsSnapshot, Runnable removed, Runnable closed) {}

  private final MeterSet meters;
  private final PeerRecorder etcd;
  private final RequestObserver requests;
  private final Link link;
  private final AuthenticationFailures failures;
  private final BiFunction<Supplier<PeerUrls>, Mono<String>, Disposable> show;
  private final Lifecycle lifecycle;
  private final Disposable.Swap shown = Disposables.swap();
  // The number of open streams by channel and direction. Guarded by this.
  private final Map<List<?>, Integer> streams = new HashMap<>();
  // Written under this lock.
  private volatile boolean active;
  private volatile @Nullable Supplier<PeerUrls> urls;

  RaftwirePeerRecorder(
      MeterSet meters,
      PeerRecorder etcd,
      RequestObserver requests,
      Link link,
      AuthenticationFailures failures,
      BiFunction<Supplier<PeerUrls>, Mono<String>, Disposable> show,
      Lifecycle lifecycle) {
    this.link = link;
    this.failures = failures;
    this.show = show;
    this.meters = meters;
    this.etcd = etcd;
    this.requests = requests;
    this.lifecycle = lifecycle;
  }

  @Override
  public Request request(PeerChannel channel, BiConsumer<String, String> header) {
    return requests.begin(channel, header);
  }

  @Override
  public void reachableAt(Supplier<PeerUrls> urls, Mono<String> report) {
    this.urls = urls;
    shown.update(show.apply(urls, report));
  }

  @Override
  public void added() {
    requests.added();
    lifecycle.added.run();
  }

  @Override
  public void removed() {
    link.removed();
    lifecycle.removed.run();
  }

  @Override
  public synchronized void close() {
    // The gauges stay, so they must not show a peer that only its last POST has made active.
    if (active) {
      inactive(LinkFailure.of(PeerChannel.PIPELINE, "stop", LinkFailure.Reason.LOCAL, "closed"));
    }
    shown.dispose();
    lifecycle.closed.run();
  }

  // ---- messages --------------------------------------------------------------------------------

  @Override
  public void sent(
      PeerChannel channel, MessageClass messageClass, long messages, long messageBytes) {
    etcd.sent(channel, messageClass, messages, messageBytes);
    link.traffic(Direction.SEND).messages(messageClass, messageBytes);
    count(RaftwireMeter.SENT_MESSAGES, messages, ZeroSeries.label(messageClass));
    count(RaftwireMeter.SENT_BYTES, messageBytes, ZeroSeries.label(messageClass));
  }

  @Override
  public void received(
      PeerChannel channel, MessageClass messageClass, long messages, long messageBytes) {
    etcd.received(channel, messageClass, messages, messageBytes);
    link.traffic(Direction.RECEIVE).messages(messageClass, messageBytes);
    count(RaftwireMeter.RECEIVED_MESSAGES, messages, ZeroSeries.label(messageClass));
    count(RaftwireMeter.RECEIVED_BYTES, messageBytes, ZeroSeries.label(messageClass));
  }

  @Override
  public void transferred(PeerChannel channel, Direction direction, long bytes) {
    link.transferred(channel, direction, bytes);
    count(
        direction == Direction.SEND
            ? RaftwireMeter.SENT_WIRE_BYTES
            : RaftwireMeter.RECEIVED_WIRE_BYTES,
        bytes,
        channel.label());
  }

  // Random data grows by a few bytes, but a counter must not decrease.
  @Override
  public void compressed(PeerChannel channel, long rawBytes, long bytes) {
    long saved = Math.max(0, rawBytes - bytes);
    link.saved(saved);
    count(RaftwireMeter.COMPRESSION_SAVED_BYTES, saved, channel.label());
  }

  @Override
  public void sendFailed(PeerChannel channel) {
    etcd.sendFailed(channel);
    count(RaftwireMeter.SEND_FAILURES, 1, channel.label());
  }

  @Override
  public void receiveFailed(PeerChannel channel) {
    etcd.receiveFailed(channel);
    count(RaftwireMeter.RECEIVE_FAILURES, 1, channel.label());
  }

  @Override
  public void dropped(
      PeerChannel channel,
      MessageClass messageClass,
      DropReason reason,
      long messages,
      long bytes) {
    link.dropped(reason, messages);
    count(RaftwireMeter.DROPPED_MESSAGES, messages, reason.label());
    count(RaftwireMeter.DROPPED_BYTES, bytes, reason.label());
  }

  @Override
  public void queued(PeerChannel channel, long nanos) {
    link.queued(channel, nanos);
    meters.timer(RaftwireMeter.QUEUE_TIME, channel.label()).record(nanos, TimeUnit.NANOSECONDS);
  }

  // ---- links -----------------------------------------------------------------------------------

  /** Lanes are reported first. A remote has only a pipeline, and a host only streams. */
  @Override
  public void lane(PeerChannel channel, Lane lane) {
    etcd.lane(channel, lane);
    link.lane(channel, lane);
    meters.gauge(RaftwireMeter.QUEUE_MESSAGES, lane::messages, channel.label());
    meters.gauge(RaftwireMeter.QUEUE_BYTES, lane::bytes, channel.label());
    ZeroSeries.ofPeer(meters);
    ZeroSeries.ofLane(meters, channel);
    if (channel != PeerChannel.PIPELINE) {
      meters.gauge(RaftwireMeter.PEER_ACTIVE, () -> active ? 1 : 0);
      meters.gauge(RaftwireMeter.PEER_PARTITIONED, () -> link.isPartitioned() ? 1 : 0);
    }
  }

  @Override
  public synchronized void active() {
    active = true;
    etcd.active();
  }

  @Override
  public synchronized void inactive(LinkFailure cause) {
    active = false;
    etcd.inactive(cause);
    forgetProbe();
    count(RaftwireMeter.PEER_DISCONNECTS, 1, cause.reason().label());
  }

  @Override
  public void authenticationFailed(PeerUrl url) {
    failures.add(url);
  }

  @Override
  public void streamOpened(PeerChannel channel, Direction direction) {
    Supplier<PeerUrls> known = urls;
    // The receiver of a stream has dialled it.
    if (direction == Direction.RECEIVE && known != null) {
      failures.remove(known.get());
    }
    link.streamOpened(direction);
    countStream(channel, direction, 1);
    count(RaftwireMeter.OPENED_STREAMS, 1, channel.label(), direction.label());
  }

  @Override
  public void streamClosed(
      PeerChannel channel, Direction direction, LinkFailure.Reason reason, Duration age) {
    link.streamClosed(direction, reason);
    countStream(channel, direction, -1);
    count(RaftwireMeter.CLOSED_STREAMS, 1, reason.label());
    meters.timer(RaftwireMeter.STREAM_LIFETIME).record(age);
  }

  // A stream may open before its predecessor closes.
  private synchronized void countStream(PeerChannel channel, Direction direction, int change) {
    int open = streams.merge(List.of(channel, direction), change, Integer::sum);
    long since = System.nanoTime();
    if (change > 0 || open == 0) {
      meters.gaugeIfKnown(
          RaftwireMeter.STREAM_AGE,
          open == 0 ? null : () -> System.nanoTime() - since,
          channel.label(),
          direction.label());
    }
  }

  // ---- snapshots -------------------------------------------------------------------------------

  @Override
  public void snapshotStarted(Direction direction, long size) {
    if (direction == Direction.RECEIVE) {
      lifecycle.sendsSnapshot.run();
    }
    etcd.snapshotStarted(direction, size);
    link.traffic(direction).snapshotStarted(size);
    meters.gaugeValue(RaftwireMeter.SNAPSHOT_INFLIGHT, direction.label()).incrementAndGet();
  }

  @Override
  public void snapshotProgress(Direction direction, long bytes) {
    link.traffic(direction).snapshotProgress(bytes);
    meters.gaugeValue(RaftwireMeter.SNAPSHOT_PROGRESS, direction.label()).addAndGet(bytes);
    count(RaftwireMeter.SNAPSHOT_BYTES, bytes, direction.label());
  }

  @Override
  public void snapshotEnded(
      Direction direction, long bytes, Duration duration, LinkFailure.@Nullable Reason failure) {
    etcd.snapshotEnded(direction, bytes, duration, failure);
    link.snapshotEnded(direction, bytes, failure != null);
    meters.gaugeValue(RaftwireMeter.SNAPSHOT_PROGRESS, direction.label()).addAndGet(-bytes);
    meters.gaugeValue(RaftwireMeter.SNAPSHOT_INFLIGHT, direction.label()).decrementAndGet();
    if (failure == null) {
      meters.timer(RaftwireMeter.SNAPSHOT_DURATION, direction.label()).record(duration);
    } else {
      count(RaftwireMeter.SNAPSHOT_FAILURES, 1, failure.label());
    }
  }

  // ---- probes ----------------------------------------------------------------------------------

  @Override
  public synchronized void probed(PeerChannel over, Duration roundTrip, Duration clockDifference) {
    etcd.probed(over, roundTrip, clockDifference);
    meters.timer(RaftwireMeter.PROBE_ROUND_TRIP, over.label()).record(roundTrip);
    // Any process at the peer's address responds to a probe, such as a member of another cluster.
    if (!active) {
      return;
    }
    link.probed(roundTrip);
    long differenceNanos = TimeUnit.NANOSECONDS.convert(clockDifference);
    meters.gaugeIfKnown(RaftwireMeter.PEER_ROUND_TRIP, roundTrip::toNanos);
    meters.gaugeIfKnown(RaftwireMeter.CLOCK_DIFFERENCE, () -> differenceNanos);
  }

  @Override
  public void probeFailed(PeerChannel over) {
    count(RaftwireMeter.PROBE_FAILURES, 1, over.label());
    forgetProbe();
  }

  private void forgetProbe() {
    link.probed(null);
    meters.gaugeIfKnown(RaftwireMeter.PEER_ROUND_TRIP, null);
    meters.gaugeIfKnown(RaftwireMeter.CLOCK_DIFFERENCE, null);
  }

  private void count(RaftwireMeter meter, long amount, String... tags) {
    meters.counter(meter, tags).increment((double) amount);
  }
}
