// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportEvent;
import io.raftwire.UnknownPeerException;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.http.testkit.Recording;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.Ports;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
class MembershipTest {

  private static final Duration WAIT = Duration.ofSeconds(15);
  private static final MemberId TWO = MemberId.of(2);
  private static final PeerUrls NOWHERE = PeerUrls.of("http://127.0.0.1:1");

  @Test
  void membershipCallsMayBeRepeated() {
    try (Member one = Member.start(1)) {
      assertThat(one.transport().addPeer(TWO, NOWHERE)).isTrue();
      assertThat(one.transport().addPeer(TWO, NOWHERE)).isFalse();
      assertThat(one.transport().addPeer(TWO, PeerUrls.of("http://other:1"))).isFalse();
      assertThat(one.transport().peer(TWO).urls()).isEqualTo(NOWHERE);
      assertThat(one.transport().addRemote(TWO, NOWHERE)).isFalse();
      assertThat(one.transport().updatePeer(TWO, PeerUrls.of("http://127.0.0.1:2"))).isTrue();
      assertThat(one.transport().updatePeer(TWO, PeerUrls.of("http://127.0.0.1:2"))).isTrue();
      assertThat(one.transport().peer(TWO).urls()).hasToString("http://127.0.0.1:2");
      assertThat(one.transport().peers()).extracting(Peer::id).containsExactly(TWO);
      assertThat(one.transport().removePeer(TWO)).isTrue();
      assertThat(one.transport().removePeer(TWO)).isFalse();
      assertThat(one.transport().updatePeer(TWO, NOWHERE)).isFalse();
      assertThat(one.transport().peers()).isEmpty();
    }
  }

  @Test
  void theLocalIdAndZeroAreRejected() {
    try (Member one = Member.start(1)) {
      for (MemberId id : List.of(one.id(), MemberId.of(0))) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> one.transport().addPeer(id, NOWHERE))
            .withMessage("peer id: " + id + " (expected: another member's, neither 0 nor 1)");
        assertThatIllegalArgumentException()
            .isThrownBy(() -> one.transport().addRemote(id, NOWHERE));
      }
      assertThatThrownBy(() -> one.transport().peer(TWO))
          .isInstanceOf(UnknownPeerException.class)
          .hasMessageContaining("unknown peer 2");
    }
  }

  @Test
  void inFlightMessagesToARemoteSurviveWhenItBecomesAPeer() {
    Sinks.Many<ByteBuf> body = Sinks.many().unicast().onBackpressureBuffer();
    AtomicLong saved = new AtomicLong();
    try (Member one = Member.start(1);
        Member two =
            Member.create(2, config -> config.snapshotStore(counting(saved)))
                .takingAll()
                .started()) {
      one.transport().addRemote(two.id(), two.urls());
      StepVerifier.create(one.transport().sendSnapshot(Sample.snapshot(1, 2, 7), body.asFlux()))
          .then(() -> body.tryEmitNext(Unpooled.wrappedBuffer(new byte[200_000])))
          .then(() -> await().atMost(WAIT).until(() -> saved.get() == 200_000))
          .then(() -> assertThat(one.transport().addPeer(two.id(), two.urls())).isTrue())
          .then(body::tryEmitComplete)
          .expectComplete()
          .verify(WAIT);
    }
  }

  private static SnapshotStore counting(AtomicLong saved) {
    return (snapshot, body) ->
        body.map(
                bytes -> {
                  long more = bytes.readableBytes();
                  bytes.release();
                  return saved.addAndGet(more);
                })
            .last(0L);
  }

  @Test
  void nothingIsSentBeforeTheStart() {
    try (Member one = Member.create(1, config -> config)) {
      one.transport().addPeer(TWO, NOWHERE);
      Message message = Sample.message(MessageType.MsgAppResp, 1, 2, 1);
      assertThat(one.transport().offer(message)).isEqualTo(SendOutcome.STOPPED);
    }
  }

  @Test
  void pendingMessagesForARemovedPeerAreReported() throws Exception {
    try (Member one = Member.start(1)) {
      AtomicLong queued = new AtomicLong();
      for (int round = 0; round < 20; round++) {
        MemberId id = MemberId.of(100 + round);
        one.transport().addPeer(id, NOWHERE);
        Message message = Sample.message(MessageType.MsgAppResp, 1, id.value(), 1);
        Thread sender =
            new Thread(
                () -> {
                  SendOutcome outcome;
                  while ((outcome = one.transport().offer(message)) != SendOutcome.UNKNOWN_PEER) {
                    queued.addAndGet(outcome.queued() ? 1 : 0);
                  }
                });
        sender.start();
        one.transport().removePeer(id);
        sender.join();
      }
      await()
          .atMost(WAIT)
          .untilAsserted(() -> assertThat(one.droppedMessages()).isEqualTo(queued.get()));
    }
  }

  // ---- back-pressured senders

  @Test
  void aPublisherIsRequestedOnceThePeerOpensItsFirstStream() {
    try (Member one = Member.start(1);
        Member two = Member.start(2)) {
      // It accepts connections, but cannot reach any peer itself.
      two.transport().addPeer(one.id(), NOWHERE);
      one.addPeers(two);
      StepVerifier.create(
              one.transport()
                  .peer(two.id())
                  .send(Flux.just(Sample.message(MessageType.MsgAppResp, 1, 2, 1))))
          .expectComplete()
          .verify(WAIT);
      await().atMost(WAIT).until(() -> two.inbound().size() == 1);
    }
  }

  @Test
  void aPublisherIsRequestedOnceAPostSucceeds() {
    Member one = Member.start(1);
    try (Member two = Member.start(2)) {
      one.addPeers(two); // two does not know one, so it rejects its streams with 404
      Flux<Message> messages =
          Flux.range(1, 50).map(index -> Sample.message(MessageType.MsgAppResp, 1, 2, index));
      StepVerifier.create(one.transport().peer(two.id()).send(messages))
          .then(() -> one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 0)))
          .expectComplete()
          .verify(WAIT);
      await().atMost(WAIT).until(() -> two.inbound().size() >= 51);
      one.close();
      assertThat(indexes(two, MessageType.MsgAppResp))
          .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(0, 50).boxed().toList());
    } finally {
      one.close();
    }
  }

  @Test
  void aRemoteIsNoPeerAndMayBecomeOne() {
    Recording recording = new Recording();
    try (Member one = Member.start(1, config -> config.recorder(recording));
        Member two = Member.start(2)) {
      assertThat(one.transport().addRemote(two.id(), two.urls())).isTrue();
      assertThat(one.transport().addRemote(two.id(), two.urls())).isFalse();
      assertThat(one.transport().peers()).isEmpty();
      assertThatThrownBy(() -> one.transport().peer(TWO)).isInstanceOf(UnknownPeerException.class);
      assertThat(one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 1)).queued())
          .isTrue();
      await().atMost(WAIT).until(() -> two.inbound().size() == 1);
      assertThat(one.transport().addPeer(two.id(), two.urls())).isTrue();
      assertThat(one.transport().peers()).hasSize(1);
      two.addPeers(one);
      await().atMost(WAIT).until(() -> one.active(two));
      one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 2));
      await().atMost(WAIT).until(() -> two.inbound().size() == 2);
      assertThat(recording.log().stream().filter("open 2"::equals)).hasSize(1);
      assertThat(recording.log()).doesNotContain("close 2");
    }
  }

  @Test
  void remotesAreLearnedFromPostsAndStreamsAndBounded() throws Exception {
    try (Member one = Member.start(1);
        Member two = Member.start(2)) {
      // From a POST of a member that has not been added here.
      two.addPeers(one);
      two.transport().offer(Sample.message(MessageType.MsgAppResp, 2, 1, 1));
      await().atMost(WAIT).until(() -> one.inbound().size() == 1);
      assertThat(one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 2)))
          .isEqualTo(SendOutcome.QUEUED);
      await().atMost(WAIT).until(() -> two.inbound().size() == 1);
      assertThat(one.transport().peers()).isEmpty();

      // From the request for a stream, up to 128 in all.
      for (long id = 3; id <= 131; id++) {
        Map<String, String> headers = RawClient.peerHeaders(id);
        headers.put("X-Raft-To", "1");
        headers.put("X-PeerURLs", "http://127.0.0.1:1");
        try (RawClient client = RawClient.connect(one.port())) {
          client.head("GET", "/raft/stream/message/" + Long.toHexString(id), headers);
          assertThat(client.response().status()).isEqualTo(404);
        }
      }
      assertThat(one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 129, 2)))
          .isEqualTo(SendOutcome.QUEUED);
      for (long id = 130; id <= 131; id++) {
        assertThat(one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, id, 2)))
            .isEqualTo(SendOutcome.UNKNOWN_PEER);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aUrlThatFailsIsReplacedOnlyIfItWasLearned(boolean configured) throws Exception {
    Message response = Sample.message(MessageType.MsgAppResp, 1, 2, 1);
    try (Member one = Member.start(1);
        Member moved = Member.start(2)) {
      try (Member two = Member.start(2)) {
        if (configured) {
          one.transport().addRemote(TWO, two.urls());
        }
        // Another client cannot redirect the responses, before the first one or after it.
        postFromTwo(one, two.urls());
        for (int i = 1; i <= 2; i++) {
          int sent = i;
          postFromTwo(one, moved.urls());
          one.transport().offer(response);
          await().atMost(WAIT).until(() -> two.inbound().size() == sent);
        }
      }
      one.transport().offer(response);
      await().atMost(WAIT).until(() -> !one.events(TransportEvent.PeerUnreachable.class).isEmpty());
      long dropped = one.droppedMessages();

      postFromTwo(one, moved.urls());
      one.transport().offer(response);

      await().atMost(WAIT).until(() -> moved.inbound().size() + one.droppedMessages() > dropped);
      assertThat(moved.inbound()).hasSize(configured ? 0 : 1);
    }
  }

  private static void postFromTwo(Member to, PeerUrls advertised) throws Exception {
    Map<String, String> headers = RawClient.peerHeaders(2);
    headers.put("X-PeerURLs", advertised.toString());
    byte[] message = Sample.message(MessageType.MsgAppResp, 2, 1, 1).toByteArray();
    try (RawClient client = RawClient.connect(to.port())) {
      assertThat(client.request("POST", "/raft", headers, message).response().status())
          .isEqualTo(204);
    }
  }

  @Test
  void anInvalidUrlIsNotLearned() throws Exception {
    try (Member one = Member.start(1)) {
      for (String urls : List.of("", "nonsense", "http://a:1,x", "ftp://a:1")) {
        Map<String, String> headers = RawClient.peerHeaders(3);
        headers.put("X-PeerURLs", urls);
        try (RawClient client = RawClient.connect(one.port())) {
          byte[] message = Sample.message(MessageType.MsgAppResp, 3, 1, 1).toByteArray();
          client.request("POST", "/raft", headers, message);
          assertThat(client.response().status()).isEqualTo(204);
        }
      }
      assertThat(one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 3, 1)))
          .isEqualTo(SendOutcome.UNKNOWN_PEER);
    }
  }

  @Test
  void statusReportsActiveSinceAndEventsReportTheCause() {
    Recording recording = new Recording();
    Instant before = Instant.now();
    try (Member one = Member.start(1, config -> config.recorder(recording))) {
      assertThat(one.activePeers()).isEmpty();
      try (Member two = Member.start(2)) {
        one.addPeers(two);
        two.addPeers(one);
        await().atMost(WAIT).until(() -> one.active(two));
        assertThat(one.transport().peer(TWO).activeSince())
            .hasValueSatisfying(since -> assertThat(since).isBetween(before, Instant.now()));
        await().atMost(WAIT).until(() -> !one.events(TransportEvent.PeerActive.class).isEmpty());
      }
      await().atMost(WAIT).until(() -> one.activePeers().isEmpty());
      await().atMost(WAIT).until(() -> recording.log().contains("inactive 2"));
      await()
          .atMost(WAIT)
          .untilAsserted(
              () ->
                  assertThat(one.events(TransportEvent.PeerInactive.class))
                      .last()
                      .satisfies(
                          event -> {
                            assertThat(event.peer()).isEqualTo(TWO);
                            assertThat(event.cause().reason())
                                .isIn(Reason.CLOSED_BY_PEER, Reason.BROKEN, Reason.CONNECT);
                          }));
      assertThat(recording.log()).containsSubsequence("open 2", "active 2", "inactive 2");
    }
    assertThat(recording.log()).endsWith("close 2");
  }

  @Test
  void anUnreachablePeerIsReportedInactiveOnceWithItsCause() {
    try (Member one = Member.start(1)) {
      one.transport().addPeer(TWO, PeerUrls.of(Ports.freeUrl()));
      await().atMost(WAIT).until(() -> !one.events(TransportEvent.PeerInactive.class).isEmpty());
      assertThat(one.events(TransportEvent.PeerInactive.class).get(0).cause().reason())
          .isEqualTo(Reason.CONNECT);
      await()
          .during(Duration.ofMillis(300))
          .atMost(WAIT)
          .until(() -> one.events(TransportEvent.PeerInactive.class).size() == 1);
    }
  }

  @Test
  void aPeerWithADeadFirstUrlIsFoundAndTheGoodOneIsKept() {
    try (Member one = Member.start(1);
        Member two = Member.start(2)) {
      String dead = Ports.freeUrl();
      // First, because a refused stream would also count against the good URL.
      two.addPeers(one);
      one.transport().addPeer(TWO, PeerUrls.of(dead, two.url(), Ports.freeUrl()));
      await().atMost(WAIT).until(() -> one.active(two) && two.active(one));
      // Four at once, so that no more than these can find the first URL dead.
      AtomicInteger failed = new AtomicInteger();
      Flux.range(0, 20)
          .flatMap(
              index ->
                  one.transport()
                      .sendSnapshot(Sample.snapshot(1, 2, index))
                      .doOnError(cause -> failed.incrementAndGet())
                      .onErrorComplete(),
              4)
          .blockLast(WAIT);
      assertThat(failed).hasValueLessThanOrEqualTo(4);
      assertThat(two.inbound()).hasSize(20 - failed.get());
    }
  }

  @Test
  @Tag("long")
  void peersAreAddedAndRemovedWhileMessagesFlow() {
    Recording recording = new Recording();
    try (Member one = Member.start(1, config -> config.recorder(recording));
        Member two = Member.start(2);
        Member three = Member.start(3)) {
      one.addPeers(two, three);
      two.addPeers(one);
      three.addPeers(one);
      // A peer is active before that, but POSTs keep no order.
      await().atMost(WAIT).until(() -> recording.outgoingStreams(three.id()) == 2);
      AtomicBoolean stop = new AtomicBoolean();
      AtomicLong sent = new AtomicLong();
      Disposable traffic =
          Flux.<Integer>generate(
                  sink -> {
                    if (stop.get()) {
                      sink.complete();
                    } else {
                      sink.next(1);
                    }
                  })
              .delayElements(Duration.ofMillis(1), Schedulers.parallel())
              .subscribe(
                  tick -> {
                    long index = sent.incrementAndGet();
                    for (long to = 2; to <= 3; to++) {
                      one.transport().offer(Sample.append(1, to, index, 10));
                      one.transport().offer(Sample.message(MessageType.MsgReadIndex, 1, to, index));
                    }
                  });
      for (int round = 0; round < 20; round++) {
        switch (round % 4) {
          case 0 -> assertThat(one.transport().removePeer(TWO)).isTrue();
          case 1 -> assertThat(one.transport().addPeer(TWO, NOWHERE)).isTrue();
          case 2 -> assertThat(one.transport().updatePeer(TWO, two.urls())).isTrue();
          default -> {
            int had = two.inbound().size();
            await().atMost(WAIT).until(() -> two.inbound().size() > had + 10);
          }
        }
        int had = three.inbound().size();
        await().atMost(WAIT).until(() -> three.inbound().size() > had);
      }
      stop.set(true);
      await().atMost(WAIT).until(traffic::isDisposed);
      long last = sent.get();
      await().atMost(WAIT).until(() -> indexes(three, MessageType.MsgApp).contains(last));
      // The other peer is unaffected: all messages, in order, without duplicates.
      assertThat(indexes(three, MessageType.MsgApp)).isSorted().doesNotHaveDuplicates();
      assertThat(indexes(three, MessageType.MsgApp)).hasSize((int) last);
      assertThat(indexes(two, MessageType.MsgReadIndex)).doesNotHaveDuplicates();
      assertThat(one.transport().peers()).hasSize(2);
    }
  }

  private static List<Long> indexes(Member member, MessageType type) {
    return member.inbound().stream()
        .filter(message -> message.getType() == type)
        .map(Message::getIndex)
        .toList();
  }
}
