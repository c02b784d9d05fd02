// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import io.raftwire.group.ClientPort;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupSpan;
import io.raftwire.internal.LogLimiter;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * A decorator that catches the exceptions of a recorder, so that a faulty recorder can make metrics
 * inaccurate but cannot drop a message or terminate a stream. The first exception is logged at WARN
 * and later ones at DEBUG, since there may be one per message.
 */
final class SafeRecorder implements TransportRecorder {

  private static final Logger log = LoggerFactory.getLogger(SafeRecorder.class);

  private final TransportRecorder recorder;
  private final LogLimiter failures = LogLimiter.once();

  private SafeRecorder(TransportRecorder recorder) {
    this.recorder = recorder;
  }

  /** Returns a recorder that does not throw. */
  static TransportRecorder of(TransportRecorder recorder) {
    boolean safe = recorder == TransportRecorder.noop() || recorder instanceof SafeRecorder;
    return safe ? recorder : new SafeRecorder(recorder);
  }

  @Override
  public PeerRecorder peer(MemberId local, MemberId peer) {
    return new SafePeerRecorder(
        getSafely(() -> recorder.peer(local, peer), TransportRecorder.noop().peer(local, peer)));
  }

  @Override
  public PeerRecorder unknownPeers(MemberId local) {
    return new SafePeerRecorder(
        getSafely(
            () -> recorder.unknownPeers(local), TransportRecorder.noop().unknownPeers(local)));
  }

  @Override
  public void inboundStallBegan() {
    runSafely(recorder::inboundStallBegan);
  }

  @Override
  public void inboundStalled(Duration stall) {
    runSafely(() -> recorder.inboundStalled(stall));
  }

  @Override
  public void certificatesReloaded() {
    runSafely(recorder::certificatesReloaded);
  }

  @Override
  public void certificateReloadFailed() {
    runSafely(recorder::certificateReloadFailed);
  }

  @Override
  public void certificateExpires(Instant notAfter, Duration validity) {
    runSafely(() -> recorder.certificateExpires(notAfter, validity));
  }

  @Override
  public void partitions(BiPredicate<MemberId, PeerRecorder.Direction> partitioned) {
    runSafely(() -> recorder.partitions(partitioned));
  }

  @Override
  public GroupSpan span(
      PeerChannel channel,
      PeerRecorder.Direction direction,
      GroupRequest request,
      ContextView context) {
    GroupSpan span =
        getSafely(() -> recorder.span(channel, direction, request, context), GroupSpan.NONE);
    return span.equals(GroupSpan.NONE)
        ? span
        : new GroupSpan(
            span.headers(), span.context(), outcome -> runSafely(() -> span.end().accept(outcome)));
  }

  @Override
  public void clientRequest(GroupRequest.Kind kind, GroupResponse.Status status) {
    runSafely(() -> recorder.clientRequest(kind, status));
  }

  @Override
  public void clientLimit(ClientPort.Resource resource, LongSupplier used, long limit) {
    runSafely(() -> recorder.clientLimit(resource, used, limit));
  }

  @Override
  public Mono<String> report() {
    return getSafely(recorder::report, Mono.<String>empty())
        .doOnError(this::logFailure)
        .onErrorComplete();
  }

  private void runSafely(Runnable action) {
    try {
      action.run();
    } catch (Throwable e) {
      logFailure(e);
    }
  }

  private <T> T getSafely(Supplier<T> supplier, T fallback) {
    try {
      return Objects.requireNonNull(supplier.get(), "recorder returned null");
    } catch (Throwable e) {
      logFailure(e);
      return fallback;
    }
  }

  private void logFailure(Throwable cause) {
    failures.warn(
        log,
        "recorder {} threw an exception; its metrics may be incomplete. Further exceptions"
            + " are logged at DEBUG",
        recorder,
        cause);
  }

  /** The same decorator for a {@link PeerRecorder}. */
  private final class SafePeerRecorder implements PeerRecorder {

    private final PeerRecorder peer;

    SafePeerRecorder(PeerRecorder peer) {
      this.peer = peer;
    }

    @Override
    public void sent(PeerChannel channel, long messages, long messageBytes) {
      runSafely(() -> peer.sent(channel, messages, messageBytes));
    }

    @Override
    public void received(PeerChannel channel, long messages, long messageBytes) {
      runSafely(() -> peer.received(channel, messages, messageBytes));
    }

    @Override
    public void transferred(PeerChannel channel, Direction direction, long bytes) {
      runSafely(() -> peer.transferred(channel, direction, bytes));
    }

    @Override
    public void compressed(PeerChannel channel, long rawBytes, long bytes) {
      runSafely(() -> peer.compressed(channel, rawBytes, bytes));
    }

    @Override
    public void reachableAt(Supplier<PeerUrls> urls, Mono<String> report) {
      runSafely(() -> peer.reachableAt(urls, report));
    }

    @Override
    public void sendFailed(PeerChannel channel) {
      runSafely(() -> peer.sendFailed(channel));
    }

    @Override
    public void receiveFailed(PeerChannel channel) {
      runSafely(() -> peer.receiveFailed(channel));
    }

    @Override
    public void dropped(
        PeerChannel channel,
        MessageClass messageClass,
        DropReason reason,
        long messages,
        long bytes) {
      runSafely(() -> peer.dropped(channel, messageClass, reason, messages, bytes));
    }

    @Override
    public void queued(PeerChannel channel, long nanos) {
      runSafely(() -> peer.queued(channel, nanos));
    }

    @Override
    public void lane(PeerChannel channel, Lane lane) {
      runSafely(() -> peer.lane(channel, lane));
    }

    @Override
    public void active() {
      runSafely(peer::active);
    }

    @Override
    public void inactive(LinkFailure cause) {
      runSafely(() -> peer.inactive(cause));
    }

    @Override
    public void streamOpened(PeerChannel channel, Direction direction) {
      runSafely(() -> peer.streamOpened(channel, direction));
    }

    @Override
    public void streamClosed(
        PeerChannel channel, Direction direction, LinkFailure.Reason reason, Duration age) {
      runSafely(() -> peer.streamClosed(channel, direction, reason, age));
    }

    @Override
    public void snapshotStarted(Direction direction) {
      runSafely(() -> peer.snapshotStarted(direction));
    }

    @Override
    public void snapshotProgress(Direction direction, long bytes) {
      runSafely(() -> peer.snapshotProgress(direction, bytes));
    }

    @Override
    public void snapshotEnded(
        Direction direction, long bytes, Duration took, LinkFailure.@Nullable Reason failure) {
      runSafely(() -> peer.snapshotEnded(direction, bytes, took, failure));
    }

    @Override
    public void probed(PeerChannel over, Duration roundTrip, Duration clockDifference) {
      runSafely(() -> peer.probed(over, roundTrip, clockDifference));
    }

    @Override
    public void probeFailed(PeerChannel over) {
      runSafely(() -> peer.probeFailed(over));
    }

    @Override
    public Request request(PeerChannel channel, BiConsumer<String, String> header) {
      Request request = getSafely(() -> peer.request(channel, header), Request.UNOBSERVED);
      return failure -> runSafely(() -> request.ended(failure));
    }

    @Override
    public void close() {
      runSafely(peer::close);
    }
  }
}
