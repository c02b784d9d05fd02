// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import static io.raftwire.http.testkit.Member.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.SnapshotStore;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.http.testkit.Sample;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class SnapshotLimitsTest {

  private final AtomicInteger started = new AtomicInteger();
  private final AtomicLong stored = new AtomicLong();
  private final SnapshotStore store =
      (snapshot, body) -> {
        started.incrementAndGet();
        return body.doOnNext(bytes -> stored.addAndGet(bytes.readableBytes()))
            .doOnNext(ByteBuf::release)
            .count();
      };

  @Test
  void aBodyOfTinyBuffersIsAccepted() {
    try (Member sender = Member.start(1);
        Member receiver = Member.start(2, config -> config.snapshotStore(store))) {
      sender.addPeers(receiver);
      Flux<ByteBuf> body = Flux.range(0, 3000).map(i -> Unpooled.wrappedBuffer(new byte[1]));
      sender.transport().sendSnapshot(Sample.snapshot(1, 2, 5), body).block(WAIT);
      assertThat(stored).hasValue(3000);
    }
  }

  @Test
  void aMemberDisplacesTheOldestTransferOfAnUnknownSender() throws Exception {
    List<RawClient> unknown = new ArrayList<>();
    try (Member sender = Member.start(1);
        Member receiver = Member.start(2, config -> config.snapshotStore(store))) {
      sender.addPeers(receiver);
      receiver.addPeers(sender);
      byte[] message = Sample.snapshot(9, 2, 5).toByteArray();
      byte[] head =
          ByteBuffer.allocate(8 + message.length).putLong(message.length).put(message).array();
      Map<String, String> headers = RawClient.peerHeaders(9);
      headers.put("Transfer-Encoding", "chunked");
      for (int i = 0; i < 4; i++) {
        unknown.add(
            RawClient.connect(receiver.port()).head("POST", "/raft/snapshot", headers).chunk(head));
        await().atMost(WAIT).until(() -> started.get() == unknown.size());
      }

      sender.transport().sendSnapshot(Sample.snapshot(1, 2, 5), Bodies.flux(1000)).block(WAIT);

      assertThat(unknown.get(0).response().status()).isEqualTo(503);
      assertThat(unknown.get(1).lastChunk().response().status()).isEqualTo(204);
    } finally {
      for (RawClient client : unknown) {
        client.close();
      }
    }
  }

  @Test
  void endlessBodiesStopWhenTheStoreIsFullAndAreLoggedOnce() {
    SnapshotStore small =
        (snapshot, body) ->
            body.doOnNext(ByteBuf::release)
                .take(3)
                .then(Mono.error(new IOException("not enough free space")));
    Logger logger = (Logger) LoggerFactory.getLogger(SnapshotHandler.class);
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    logger.addAppender(logged);
    try (Member sender = Member.start(1);
        Member receiver = Member.start(2, config -> config.snapshotStore(small))) {
      sender.addPeers(receiver);
      Flux<ByteBuf> endless =
          Flux.generate(sink -> sink.next(Unpooled.wrappedBuffer(new byte[65_536])));
      for (int i = 0; i < 3; i++) {
        StepVerifier.create(sender.transport().sendSnapshot(Sample.snapshot(1, 2, 5), endless))
            .expectError()
            .verify(WAIT);
      }
    } finally {
      logger.detachAppender(logged);
    }
    assertThat(logged.list).singleElement().asString().contains("WARN", "not enough free space");
  }

  @Test
  void aSlowTransferYieldsToAnyOther() {
    IncomingPermits permits = new IncomingPermits(2);
    Transfer fast = new Transfer(1, true, false);
    Transfer slow = new Transfer(2, true, true);
    assertThat(permits.tryAcquire(fast) && permits.tryAcquire(slow)).isTrue();

    assertThat(permits.tryAcquire(new Transfer(3, false, false))).isTrue();
    assertThat(slow.displaced().get()).isEqualTo(1);
    assertThat(fast.displaced().get()).isZero();
    permits.release(slow);
    assertThat(permits.tryAcquire(new Transfer(4, false, false))).isFalse();
  }

  @Test
  void unknownSendersOfOneGroupCannotHoldAllPermits() {
    IncomingPermits permits = new IncomingPermits(2);
    assertThat(permits.tryAcquire(new Transfer(1, false, false))).isTrue();
    assertThat(permits.tryAcquire(new Transfer(1, false, false))).isTrue();
    assertThat(permits.tryAcquire(new Transfer(2, false, false))).isTrue();
    assertThat(permits.tryAcquire(new Transfer(1, false, false))).isFalse();
  }

  private record Transfer(long group, boolean isFromMember, boolean isSlow, AtomicInteger displaced)
      implements IncomingPermits.Holder {

    Transfer(long group, boolean isFromMember, boolean isSlow) {
      this(group, isFromMember, isSlow, new AtomicInteger());
    }

    @Override
    public boolean isReceived() {
      return false;
    }

    @Override
    public void displace() {
      displaced.incrementAndGet();
    }
  }
}
