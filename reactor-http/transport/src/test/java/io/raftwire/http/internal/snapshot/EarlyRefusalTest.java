// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.ClusterId;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportEvent;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** An error response that arrives while the body is still being sent must not be lost. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class EarlyRefusalTest {

  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final long MIB = 1L << 20;

  @TempDir Path directory;

  private DirectorySnapshotStore store;

  @BeforeEach
  void open() throws IOException {
    store = DirectorySnapshotStore.open(directory.resolve("received"));
  }

  @Test
  void reportsAnEarlyRejectionWhileTheBodyIsBeingSent() throws Exception {
    Path file = Bodies.write(directory.resolve("body"), 24 * MIB);
    RaftHttpConfig other =
        RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(0xbeef))
            .listenUrls(PeerUrls.of(Ports.freeUrl()))
            .build();
    RaftHttpTransport otherCluster = RaftHttpTransport.create(other);
    List<TransportEvent> events = new CopyOnWriteArrayList<>();
    otherCluster.events().subscribe(events::add);
    try (Member receiver = receiver(store)) {
      otherCluster.start().block(WAIT);
      otherCluster.addRemote(receiver.id(), receiver.urls());
      for (int i = 0; i < 5; i++) {
        Message snapshot = Sample.snapshot(1, 2, 7);
        for (Mono<Void> transfer :
            List.of(
                otherCluster.sendSnapshot(snapshot, Bodies.flux(24 * MIB)),
                otherCluster.sendSnapshot(snapshot, file))) {
          StepVerifier.create(transfer)
              .expectErrorSatisfies(
                  cause -> {
                    assertThat(cause).isInstanceOf(LinkException.class);
                    assertThat(((LinkException) cause).failure().reason())
                        .as("%s", cause)
                        .isEqualTo(Reason.CLUSTER_ID);
                  })
              .verify(WAIT);
        }
      }
      assertThat(Bodies.files(directory.resolve("received"))).isZero();
      await()
          .atMost(WAIT)
          .until(
              () -> events.stream().anyMatch(TransportEvent.ClusterIdMismatch.class::isInstance));
    } finally {
      otherCluster.stop().block(WAIT);
    }
  }

  @Test
  void anImmediateStoreFailureReturns500() throws Exception {
    SnapshotStore failing = (snapshot, body) -> Mono.error(new IOException("no disk"));
    try (Member sender = Member.start(1);
        Member receiver = receiver(failing)) {
      sender.addPeers(receiver);
      for (long size : new long[] {10, 24 * MIB}) {
        StepVerifier.create(
                sender.transport().sendSnapshot(Sample.snapshot(1, 2, 7), Bodies.flux(size)))
            .expectErrorSatisfies(
                cause ->
                    assertThat(cause)
                        .hasMessageContaining("status 500")
                        .hasMessageContaining("no disk"))
            .verify(WAIT);
      }
    }
  }

  @Test
  void limitsConcurrentTransfersToFour() throws Exception {
    SlowStore slow = new SlowStore();
    try (Member sender = Member.start(1);
        Member receiver = receiver(slow)) {
      sender.addPeers(receiver);
      List<Throwable> failures = new CopyOnWriteArrayList<>();
      List<Disposable> transfers = new ArrayList<>();
      for (int i = 1; i <= 4; i++) {
        transfers.add(transfer(sender, failures));
      }
      await().atMost(WAIT).until(() -> slow.subscribed.size() == 4);
      StepVerifier.create(
              sender.transport().sendSnapshot(Sample.snapshot(1, 2, 5), Bodies.flux(32 * MIB)))
          .expectErrorSatisfies(
              cause ->
                  assertThat(cause)
                      .hasMessageContaining("status 503: already receiving 4 snapshots at once"))
          .verify(WAIT);
      slow.subscribed.get(0).request(Long.MAX_VALUE);
      await().atMost(WAIT).until(() -> transfers.stream().anyMatch(Disposable::isDisposed));

      transfers.add(transfer(sender, failures));
      await().atMost(WAIT).until(() -> slow.subscribed.size() == 5);
      slow.subscribed.forEach(subscription -> subscription.request(Long.MAX_VALUE));
      await().atMost(WAIT).until(() -> transfers.stream().allMatch(Disposable::isDisposed));
      assertThat(failures).isEmpty();
    }
  }

  private static Disposable transfer(Member sender, List<Throwable> failures) {
    return sender
        .transport()
        .sendSnapshot(Sample.snapshot(1, 2, 7), Bodies.flux(MIB))
        .subscribe(ignored -> {}, failures::add);
  }

  @Test
  void aStoreFailureReturns500AndTheSenderFailsOnce() throws Exception {
    SnapshotStore failing =
        (snapshot, body) ->
            body.doOnNext(ByteBuf::release).take(3).then(Mono.error(new IOException("disk full")));
    try (Member sender = Member.start(1);
        Member receiver = receiver(failing)) {
      sender.addPeers(receiver);
      AtomicInteger errors = new AtomicInteger();
      StepVerifier.create(
              sender
                  .transport()
                  .sendSnapshot(Sample.snapshot(1, 2, 7), Bodies.flux(24 * MIB))
                  .doOnError(cause -> errors.incrementAndGet()))
          .expectErrorSatisfies(
              cause -> {
                assertThat(cause).isInstanceOf(LinkException.class);
                LinkException link = (LinkException) cause;
                assertThat(link.failure().reason()).isEqualTo(Reason.REFUSED);
                assertThat(link.failure().detail())
                    .isEqualTo("status 500: failed to save KV snapshot (disk full)");
              })
          .verify(WAIT);
      assertThat(errors).hasValue(1);
      assertThat(receiver.inbound()).isEmpty();
    }
  }

  @Test
  void aRefusedBodyReleasesEachBufferOnce() throws Exception {
    // The test keeps two references, so that a second release is visible instead of failing.
    List<ByteBuf> buffers = new ArrayList<>();
    byte[] bytes = new byte[64 << 10];
    for (int i = 0; i < 4096; i++) {
      buffers.add(Unpooled.wrappedBuffer(bytes).retain(2));
    }
    Flux<ByteBuf> queue = Flux.create(sink -> buffers.forEach(sink::next));
    // A refusal before the body is subscribed would leave all buffers with their owner.
    SnapshotStore failing =
        (snapshot, body) ->
            body.map(
                    part -> {
                      boolean fromBody = part.isReadable();
                      part.release();
                      return fromBody;
                    })
                .any(fromBody -> fromBody)
                .then(Mono.error(new IOException("no space")));
    try (Member sender = Member.start(1);
        Member receiver = receiver(failing)) {
      sender.addPeers(receiver);
      StepVerifier.create(sender.transport().sendSnapshot(Sample.snapshot(1, 2, 7), queue))
          .expectError(LinkException.class)
          .verify(WAIT);
      await().atMost(WAIT).until(() -> buffers.stream().allMatch(one -> one.refCnt() < 3));
    }
    assertThat(buffers.stream().map(ByteBuf::refCnt).distinct()).containsOnly(2);
  }

  private static Member receiver(SnapshotStore store) {
    return Member.start(2, config -> config.snapshotStore(store));
  }
}
