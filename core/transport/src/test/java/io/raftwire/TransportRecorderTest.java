// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.internal.TransportThreads;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

@Timeout(value = 10, unit = TimeUnit.SECONDS)
class TransportRecorderTest {

  private static final MemberId ONE = MemberId.of(1);

  @Test
  void safeRecorderDoesNotPropagateExceptions() {
    TransportRecorder peersThrow =
        new TransportRecorder() {
          @Override
          public PeerRecorder peer(MemberId local, MemberId peer) {
            return throwing(PeerRecorder.class);
          }

          @Override
          public PeerRecorder unknownPeers(MemberId local) {
            return throwing(PeerRecorder.class);
          }
        };
    for (TransportRecorder recorder : List.of(peersThrow, throwing(TransportRecorder.class))) {
      assertThatNoException().isThrownBy(() -> recordEverything(TransportRecorder.safe(recorder)));
    }
  }

  @Test
  void safeRecorderClearsOnlyTheInterruptThatTheRecorderHasLeft() {
    Scheduler eventLoop = Schedulers.newSingle("application-loop");
    try {
      for (Scheduler scheduler : List.of(TransportThreads.WORKERS, eventLoop)) {
        Mono<List<Boolean>> interrupted =
            Mono.fromCallable(
                () -> {
                  boolean byRecorder = isInterruptedAfterRecording();
                  Thread.currentThread().interrupt();
                  return List.of(byRecorder, isInterruptedAfterRecording());
                });

        assertThat(interrupted.subscribeOn(scheduler).block()).containsExactly(false, true);
      }
    } finally {
      eventLoop.dispose();
    }
  }

  // The guard cannot distinguish this interrupt from that of shutdownNow() on another thread.
  @Test
  void safeRecorderKeepsAnInterruptOfAnApplicationThread() {
    assertThat(isInterruptedAfterRecording()).isTrue();
  }

  private static boolean isInterruptedAfterRecording() {
    safeRecorder(() -> Thread.currentThread().interrupt()).certificatesReloaded();
    return Thread.interrupted();
  }

  @Test
  void safeRecorderSurvivesAnExceptionThatCannotBeLogged() {
    Logger logger = (Logger) LoggerFactory.getLogger("io.raftwire");
    Level level = logger.getLevel();
    logger.setLevel(Level.WARN);
    try {
      TransportRecorder recorder =
          safeRecorder(
              () -> {
                throw new UnloggableException();
              });

      assertThatNoException().isThrownBy(recorder::certificatesReloaded);
    } finally {
      logger.setLevel(level);
    }
  }

  private static final class UnloggableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new IllegalStateException("no message");
    }
  }

  private static TransportRecorder safeRecorder(Runnable onCall) {
    return TransportRecorder.safe(running(TransportRecorder.class, onCall));
  }

  private static void recordEverything(TransportRecorder recorder) {
    recorder.inboundStallBegan();
    recorder.inboundStalled(Duration.ZERO);
    recorder.certificatesReloaded();
    recorder.partitions((peer, direction) -> false);
    recorder.report().block();
    recorder.certificateReloadFailed();
    for (PeerRecorder peer :
        List.of(recorder.peer(ONE, MemberId.of(2)), recorder.unknownPeers(ONE))) {
      peer.sent(PeerChannel.MSGAPP, MessageClass.APPEND, 1, 2);
      peer.received(PeerChannel.MSGAPP, MessageClass.APPEND, 1, 2);
      peer.transferred(PeerChannel.MSGAPP, PeerRecorder.Direction.SEND, 1);
      peer.compressed(PeerChannel.MSGAPP, 2, 1);
      peer.reachableAt(null, null);
      peer.sendFailed(PeerChannel.MSGAPP);
      peer.receiveFailed(PeerChannel.MSGAPP);
      peer.dropped(PeerChannel.MSGAPP, MessageClass.VOTE, DropReason.FULL, 1, 2);
      peer.queued(PeerChannel.MSGAPP, 1);
      peer.lane(PeerChannel.MSGAPP, null);
      peer.active();
      peer.inactive(null);
      peer.streamOpened(PeerChannel.MSGAPP, PeerRecorder.Direction.SEND);
      peer.streamClosed(
          PeerChannel.MSGAPP, PeerRecorder.Direction.SEND, Reason.LOCAL, Duration.ZERO);
      peer.snapshotStarted(PeerRecorder.Direction.RECEIVE, -1);
      peer.snapshotProgress(PeerRecorder.Direction.RECEIVE, 1);
      peer.snapshotEnded(PeerRecorder.Direction.RECEIVE, 1, Duration.ZERO, null);
      peer.probed(PeerChannel.PIPELINE, Duration.ZERO, Duration.ZERO);
      peer.probeFailed(PeerChannel.PIPELINE);
      peer.request(PeerChannel.PIPELINE, (name, value) -> {}).ended(null);
      peer.close();
    }
  }

  private static <T> T throwing(Class<T> type) {
    return running(
        type,
        () -> {
          throw new IllegalStateException("a faulty recorder");
        });
  }

  private static <T> T running(Class<T> type, Runnable onCall) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              onCall.run();
              return null;
            }));
  }
}
