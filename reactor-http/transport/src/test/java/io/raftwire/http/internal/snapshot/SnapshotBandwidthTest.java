// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.MemberId;
import io.raftwire.SnapshotStore;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The bandwidth limit for snapshots. Durations are checked against lower bounds only. */
@Timeout(60)
class SnapshotBandwidthTest {

  private static final int MIB = 1 << 20;

  @TempDir Path directory;

  private DirectorySnapshotStore store;

  @BeforeEach
  void openStore() throws IOException {
    store = DirectorySnapshotStore.open(directory.resolve("received"));
  }

  @Test
  void fileAndPublisherTransfersToDifferentPeersShareTheLimit() throws IOException {
    Path file = Bodies.write(directory.resolve("body"), MIB);
    try (Member sender = Member.start(1, config -> config.snapshotBytesPerSecond(2 * MIB));
        Member two = Member.start(2, config -> config.snapshotStore(store));
        Member three = Member.start(3, config -> config.snapshotStore(store))) {
      sender.addPeers(two, three);
      // Loads the classes, which could otherwise take as long as the limited transfers.
      sender.transport().sendSnapshot(Sample.snapshot(1, 2, 6), Bodies.flux(1)).block();

      Duration elapsed =
          time(
              Mono.when(
                  sender.transport().sendSnapshot(Sample.snapshot(1, 2, 7), file),
                  sender.transport().sendSnapshot(Sample.snapshot(1, 3, 8), Bodies.flux(MIB))));

      // One second, less the last slice of each transfer (31 ms) and the credit (20 ms).
      assertThat(elapsed).isGreaterThan(Duration.ofMillis(900));
      assertThat(Bodies.digest(store.file(7))).isEqualTo(Bodies.digest(MIB));
      assertThat(Bodies.digest(store.file(8))).isEqualTo(Bodies.digest(MIB));
    }
  }

  @Test
  void consecutiveTransfersOfOneSliceAreLimited() {
    try (Member sender = Member.start(1, config -> config.snapshotBytesPerSecond(8000));
        Member receiver = Member.start(2, config -> config.snapshotStore(store))) {
      sender.addPeers(receiver);
      Flux<Void> transfers =
          Flux.range(1, 8)
              .concatMap(
                  i ->
                      sender.transport().sendSnapshot(Sample.snapshot(1, 2, i), Bodies.flux(1000)));

      // Seven pauses of 125 ms, less the credit.
      assertThat(time(transfers.then())).isGreaterThan(Duration.ofMillis(850));
    }
  }

  /** The body is one buffer, and takes twice as long as both sides wait for progress. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void theMinimumRateTriggersNoProgressTimeout(boolean fromFile) throws IOException {
    // Both sides wait for progress for two link timeouts.
    Duration linkTimeout = Member.MAX_DELAY.dividedBy(2);
    int bytesPerLinkTimeout = 5 * 1024;
    int rate = (int) Math.ceil(bytesPerLinkTimeout * 1e9 / linkTimeout.toNanos());
    int bytes = 4 * bytesPerLinkTimeout;
    Path file = Bodies.write(directory.resolve("body"), bytes);
    try (Member sender =
            Member.start(
                1, config -> config.linkTimeout(linkTimeout).snapshotBytesPerSecond(rate));
        Member receiver =
            Member.start(2, config -> config.linkTimeout(linkTimeout).snapshotStore(store))) {
      // A remote is not probed, so only the body's progress keeps the sender from timing out.
      sender.transport().addRemote(receiver.id(), receiver.urls());
      Mono<Void> transfer =
          fromFile
              ? sender.transport().sendSnapshot(Sample.snapshot(1, 2, 7), file)
              : sender.transport().sendSnapshot(Sample.snapshot(1, 2, 7), Bodies.flux(bytes));

      assertThat(time(transfer)).isGreaterThan(linkTimeout.multipliedBy(39).dividedBy(10));
      assertThat(Bodies.digest(store.file(7))).isEqualTo(Bodies.digest(bytes));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"cancel", "removePeer", "stop"})
  void anAbortedTransferReleasesItsBuffers(String abort) {
    AtomicLong received = new AtomicLong();
    SnapshotStore counting =
        (snapshot, body) ->
            store.save(
                snapshot, Flux.from(body).doOnNext(b -> received.addAndGet(b.readableBytes())));
    ByteBuf large = PooledByteBufAllocator.DEFAULT.directBuffer(MIB).writeZero(MIB).retain();
    try (Member sender = Member.start(1, config -> config.snapshotBytesPerSecond(8000));
        Member receiver = Member.start(2, config -> config.snapshotStore(counting))) {
      sender.addPeers(receiver);
      Disposable transfer =
          sender
              .transport()
              .sendSnapshot(Sample.snapshot(1, 2, 7), Flux.just(large).concatWith(Bodies.flux(MIB)))
              .onErrorComplete()
              .subscribe();
      await().atMost(Member.WAIT).until(() -> received.get() > 0);
      assertThat(large.refCnt()).isGreaterThan(1);

      switch (abort) {
        case "cancel" -> transfer.dispose();
        case "removePeer" -> sender.transport().removePeer(receiver.id());
        default -> sender.transport().stop().block();
      }

      await().atMost(Member.WAIT).until(() -> large.refCnt() == 1);
      large.release();
    }
  }

  @Test
  void aRateBelowTheMinimumIsRejected() {
    RaftHttpConfig.Builder builder = RaftHttpConfig.builder(MemberId.of(1), Member.CLUSTER);
    assertThat(builder.build().snapshotBytesPerSecond()).isEmpty();
    assertThat(builder.snapshotBytesPerSecond(1024).build().snapshotBytesPerSecond())
        .hasValue(1024);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.snapshotBytesPerSecond(1023).build())
        .withMessage(
            "snapshotBytesPerSecond: 1023 (expected: at least 1024 with linkTimeout PT5S)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.snapshotBytesPerSecond(0))
        .withMessage("snapshotBytesPerSecond: 0 (expected: > 0)");
  }

  private static Duration time(Mono<Void> work) {
    long start = System.nanoTime();
    work.block();
    return Duration.ofNanos(System.nanoTime() - start);
  }
}
