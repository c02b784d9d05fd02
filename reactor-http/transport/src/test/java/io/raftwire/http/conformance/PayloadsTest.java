// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.Payloads;
import io.raftwire.PeerChannel;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Digests;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** The messages of an engine that does not use etcd's. */
class PayloadsTest {

  private static final Duration BOUND = Duration.ofSeconds(30);

  @Test
  void eachKindHasItsOwnStreamAndKeepsItsOrder() {
    try (RaftwirePeer a = RaftwirePeer.create(1);
        RaftwirePeer b = RaftwirePeer.create(2)) {
      RaftwirePeer.join(a, b);
      List<ByteString> payloads = IntStream.range(0, 500).mapToObj(n -> text("" + n)).toList();
      Flux<Message> both =
          Flux.fromIterable(payloads)
              .flatMapIterable(p -> List.of(Payloads.bulk(b.id(), p), Payloads.urgent(b.id(), p)));
      a.transport().peer(b.id()).send(both).block(BOUND);

      Await.until("all have arrived", () -> b.receivedCount() == 1000);
      for (MessageType type : List.of(MessageType.MsgBulkPayload, MessageType.MsgUrgentPayload)) {
        assertThat(b.received().stream().filter(m -> m.getType() == type).map(Payloads::payloadOf))
            .containsExactlyElementsOf(payloads);
      }
      assertThat(b.received()).allMatch(message -> message.getFrom() == 1);
      Await.until(
          "the meters follow", () -> b.records(1).received.get(PeerChannel.MSGAPP).get() == 500);
      Await.until(
          "the meters follow", () -> b.records(1).received.get(PeerChannel.MESSAGE).get() == 500);
    }
  }

  @Test
  void theyTakeThePipelineWhileThereIsNoStream() {
    try (RaftwirePeer a = RaftwirePeer.create(1);
        RaftwirePeer b = RaftwirePeer.create(2)) {
      a.start();
      b.start();
      a.addRemote(b.id(), b.url());
      a.send(Payloads.bulk(b.id(), text("bulk")));
      a.send(Payloads.urgent(b.id(), ByteString.EMPTY));

      Await.until("both have arrived", () -> b.receivedCount() == 2);
      assertThat(b.received().stream().map(Payloads::payloadOf))
          .containsOnly(text("bulk"), text(""));
      Await.until("they were posted", () -> a.records(2).sent.get(PeerChannel.PIPELINE).get() == 2);
    }
  }

  @Test
  void aReceiverWithoutDemandStopsTheProducerAndLosesNothing() {
    try (RaftwirePeer a = new RaftwirePeer(1, c -> c.laneBytes(1 << 20).linkTimeout(BOUND));
        RaftwirePeer b = new RaftwirePeer(2, c -> c.linkTimeout(BOUND))) {
      RaftwirePeer.join(a, b);
      b.pauseReading();
      Message large = Payloads.bulk(b.id(), ByteString.copyFrom(new byte[64 << 10]));
      AtomicInteger produced = new AtomicInteger();
      Disposable sending =
          a.transport()
              .peer(b.id())
              .send(Flux.range(1, 2000).doOnNext(produced::set).map(n -> large))
              .subscribe();
      Await.during("the producer waits", Duration.ofMillis(500), () -> produced.get() < 1500);

      b.resumeReading();
      Await.until("all have arrived", BOUND, () -> b.receivedCount() == 2000);
      assertThat(a.records(2).dropped).hasValue(0);
      sending.dispose();
    }
  }

  @Test
  void aSnapshotHasAPayloadAndABody() {
    AtomicInteger stored = new AtomicInteger();
    try (RaftwirePeer a = RaftwirePeer.create(1);
        RaftwirePeer b =
            new RaftwirePeer(
                2,
                config ->
                    config.snapshotStore(
                        (snapshot, body) ->
                            body.doOnNext(piece -> stored.addAndGet(piece.readableBytes()))
                                .doOnNext(ByteBuf::release)
                                .count()))) {
      RaftwirePeer.join(a, b);
      a.transport()
          .sendSnapshot(
              Payloads.snapshot(b.id(), 7, text("v7")), Digests.body(300_000, new CRC32()))
          .block(BOUND);

      Await.until("the message has arrived", () -> b.receivedCount() == 1);
      assertThat(b.received().stream().map(Payloads::payloadOf)).containsExactly(text("v7"));
      assertThat(b.received()).allMatch(m -> m.getSnapshot().getMetadata().getIndex() == 7);
      assertThat(stored).hasValue(300_000);
    }
  }

  @Test
  void theDocumentedReceiverSkipsTheMessagesOfEtcd() {
    MemberId to = MemberId.of(2);
    Flux<Message> inbound =
        Flux.just(
            TestMessages.numbered(MemberId.of(1), to, 1),
            Message.newBuilder().setType(MessageType.MsgSnap).build(),
            Payloads.bulk(to, text("bulk")),
            Payloads.urgent(to, text("urgent")),
            Payloads.snapshot(to, 7, ByteString.EMPTY));

    assertThat(inbound.filter(Payloads::isPayload).map(Payloads::payloadOf).toIterable())
        .containsExactly(text("bulk"), text("urgent"), ByteString.EMPTY);
  }

  @Test
  void anotherMessageHasNoPayload() {
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> Payloads.payloadOf(TestMessages.numbered(MemberId.of(1), MemberId.of(2), 1)))
        .withMessage("message type: MsgAppResp (expected: a payload)");
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
