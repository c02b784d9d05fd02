// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.DropReason;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.Payloads;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.Recording;
import io.raftwire.http.testkit.Sample;
import io.raftwire.http.testkit.SilentPeer;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.test.StepVerifier;

/** Tests the requests of the pipeline against a raw socket server. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class PipelineSendTest {

  private static final Duration WAIT = Duration.ofSeconds(20);

  @Test
  void aPostMatchesTheRafthttpFormat() throws Exception {
    Message message = Sample.message(MessageType.MsgAppResp, 0x8e9e05c52164694dL, 2, 77);
    try (RawServer peer =
            RawServer.start(RawServer.posts((request, reply) -> reply.send(204, "", "")));
        Member member = Member.start(0x8e9e05c52164694dL)) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));

      assertThat(member.transport().offer(message)).isEqualTo(SendOutcome.QUEUED);

      await().atMost(WAIT).until(() -> peer.requests("/raft").size() == 1);
      RawServer.Request request = peer.requests("/raft").get(0);
      assertThat(request.line()).isEqualTo("POST /raft HTTP/1.1");
      assertThat(request.headers())
          .containsEntry("x-server-from", "8e9e05c52164694d")
          .containsEntry("x-server-version", "3.7.1")
          .containsEntry("x-min-cluster-version", "3.0.0")
          .containsEntry("x-etcd-cluster-id", "1000")
          .containsEntry("x-peerurls", member.url())
          .containsEntry("content-type", "application/protobuf")
          .containsEntry("content-length", Integer.toString(message.getSerializedSize()))
          .containsEntry("host", peer.url().substring("http://".length()))
          .doesNotContainKeys("x-raft-to", "transfer-encoding", "accept-encoding");
      assertThat(Message.parseFrom(request.body())).isEqualTo(message);
      await().atMost(WAIT).until(() -> member.activePeers().size() == 1);
    }
  }

  @Test
  void aLargeMessageIsOneBodyOfKnownLength() throws Exception {
    Message message = Sample.append(1, 2, 5, 3 << 20);
    try (RawServer peer =
            RawServer.start(RawServer.posts((request, reply) -> reply.send(204, "", "")));
        Member member = Member.start(1)) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      member.transport().offer(message);
      await().atMost(WAIT).until(() -> peer.requests("/raft").size() == 1);
      RawServer.Request request = peer.requests("/raft").get(0);
      assertThat(request.headers())
          .containsEntry("content-length", Integer.toString(message.getSerializedSize()));
      assertThat(Message.parseFrom(request.body())).isEqualTo(message);
    }
  }

  @Test
  void everyMessageTypeUsesThePipelineWhileStreamsAreDown() throws Exception {
    List<MessageType> types =
        List.of(
            MessageType.MsgProp,
            MessageType.MsgApp,
            MessageType.MsgAppResp,
            MessageType.MsgVote,
            MessageType.MsgVoteResp,
            MessageType.MsgHeartbeat,
            MessageType.MsgHeartbeatResp,
            MessageType.MsgTransferLeader,
            MessageType.MsgTimeoutNow,
            MessageType.MsgReadIndex,
            MessageType.MsgReadIndexResp,
            MessageType.MsgPreVote,
            MessageType.MsgPreVoteResp);
    try (RawServer peer =
            RawServer.start(RawServer.posts((request, reply) -> reply.send(204, "", "")));
        Member member = Member.start(1)) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      for (MessageType type : types) {
        assertThat(member.transport().offer(Sample.message(type, 1, 2, 1)).queued()).isTrue();
      }
      await().atMost(WAIT).until(() -> peer.requests("/raft").size() == types.size());
      List<MessageType> posted = new ArrayList<>();
      for (RawServer.Request request : peer.requests("/raft")) {
        posted.add(Message.parseFrom(request.body()).getType());
      }
      assertThat(posted).containsExactlyInAnyOrderElementsOf(types);
    }
  }

  @Test
  void fourPostsAreInFlightSixtyFourAreQueuedAndTheNextIsRejected() throws Exception {
    AtomicInteger inFlight = new AtomicInteger();
    AtomicInteger maxInFlight = new AtomicInteger();
    CountDownLatch release = new CountDownLatch(1);
    try (RawServer peer =
            RawServer.start(
                RawServer.posts(
                    (request, reply) -> {
                      maxInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
                      release.await();
                      inFlight.decrementAndGet();
                      reply.send(204, "", "");
                    }));
        Member member = Member.start(1)) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      for (int i = 1; i <= 4; i++) {
        member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i));
      }
      await().atMost(WAIT).until(() -> inFlight.get() == 4);
      for (int i = 5; i <= 68; i++) {
        assertThat(member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i)))
            .as("message %d", i)
            .isEqualTo(SendOutcome.QUEUED);
      }
      assertThat(member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 69)))
          .isEqualTo(SendOutcome.FULL);
      assertThat(member.transport().offer(Sample.message(MessageType.MsgVote, 1, 2, 70)))
          .as("a vote gets in")
          .isEqualTo(SendOutcome.QUEUED);

      release.countDown();
      await().atMost(WAIT).until(() -> peer.requests("/raft").size() == 69);
      assertThat(maxInFlight).hasValue(4);
      List<Long> indexes = new ArrayList<>();
      for (RawServer.Request request : peer.requests("/raft")) {
        indexes.add(Message.parseFrom(request.body()).getIndex());
      }
      assertThat(indexes).doesNotHaveDuplicates().hasSize(69);
      assertThat(member.events(TransportEvent.MessagesDropped.class)).isEmpty();
    }
  }

  @Test
  @Timeout(120)
  void anUrgentPayloadPassesBulkPayloadsThatAreQueuedOrInFlight() throws Exception {
    MemberId to = MemberId.of(2);
    CountDownLatch urgent = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    try (RawServer peer =
            RawServer.start(
                (request, reply) -> {
                  if (Message.parseFrom(request.body()).getType() == MessageType.MsgUrgentPayload) {
                    urgent.countDown();
                  }
                  release.await();
                  reply.send(204, "", "");
                });
        Member member = Member.start(1, config -> config.linkTimeout(Duration.ofHours(1)))) {
      member.transport().addRemote(to, PeerUrls.of(peer.url()));
      for (int i = 0; i < 20; i++) {
        assertThat(member.transport().offer(Payloads.bulk(to, ByteString.EMPTY)).queued()).isTrue();
      }
      member.transport().offer(Payloads.urgent(to, ByteString.EMPTY));

      assertThat(urgent.await(30, TimeUnit.SECONDS)).as("the urgent payload has arrived").isTrue();
      release.countDown();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> peer.requests("/raft/extended").size() == 21);
    }
  }

  @Test
  void aSnapshotWithoutABodyIsPostedAndCompletesWhenAccepted() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    try (RawServer peer =
            RawServer.start(
                RawServer.posts(
                    (request, reply) -> {
                      release.await();
                      reply.send(204, "", "");
                    }));
        Member member = Member.start(1)) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      Message snapshot = Sample.snapshot(1, 2, -2L);
      assertThat(member.transport().offer(snapshot)).isEqualTo(SendOutcome.SNAPSHOT);
      StepVerifier.create(member.transport().sendSnapshot(snapshot))
          .then(() -> await().atMost(WAIT).until(() -> peer.requests("/raft").size() == 1))
          .then(release::countDown)
          .expectComplete()
          .verify(WAIT);
      assertThat(peer.requests("/raft")).hasSize(1);
      assertThat(Message.parseFrom(peer.requests("/raft").get(0).body())).isEqualTo(snapshot);
    }
  }

  @Test
  void aPostedSnapshotThatFailsReportsTheCause() throws Exception {
    try (RawServer peer =
            RawServer.start(
                RawServer.posts(
                    (request, reply) -> reply.send(500, "", "error processing raft message\n")));
        Member member = Member.start(1)) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      StepVerifier.create(member.transport().sendSnapshot(Sample.snapshot(1, 2, 9)))
          .expectErrorSatisfies(
              cause -> {
                LinkFailure failure = ((LinkException) cause).failure();
                assertThat(failure.reason()).isEqualTo(Reason.REFUSED);
                assertThat(failure.detail()).isEqualTo("status 500: error processing raft message");
              })
          .verify(WAIT);
      assertThat(peer.requests("/raft")).hasSize(1);
    }
  }

  @Test
  void anErrorResponseCannotAddLinesToTheLog() throws Exception {
    try (RawServer peer =
            RawServer.start(RawServer.posts((request, reply) -> reply.send(500, "", "a\nb\n")));
        Member member = Member.start(1)) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      StepVerifier.create(member.transport().sendSnapshot(Sample.snapshot(1, 2, 9)))
          .expectErrorSatisfies(cause -> assertThat(cause).hasMessageEndingWith("status 500: a b"))
          .verify(WAIT);
    }
  }

  @Test
  void removingThePeerFailsAPostedSnapshot() throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    try (RawServer peer = RawServer.start(RawServer.posts((request, reply) -> never.await()));
        Member member = Member.start(1)) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      StepVerifier.create(member.transport().sendSnapshot(Sample.snapshot(1, 2, 9)))
          .then(() -> await().atMost(WAIT).until(() -> peer.requests("/raft").size() == 1))
          .then(() -> member.transport().removePeer(MemberId.of(2)))
          .expectErrorSatisfies(
              cause ->
                  assertThat(((LinkException) cause).failure().reason()).isEqualTo(Reason.LOCAL))
          .verify(WAIT);
      never.countDown();
    }
  }

  @Test
  void refusalsForAnotherClusterOrVersionAreEvents() throws Exception {
    AtomicBoolean version = new AtomicBoolean();
    try (RawServer peer =
            RawServer.start(
                RawServer.posts(
                    (request, reply) -> {
                      if (version.get()) {
                        reply.send(412, "X-Server-Version: 9.0.0\r\n", "incompatible version\n");
                      } else {
                        reply.send(412, "X-Etcd-Cluster-ID: beef\r\n", "cluster ID mismatch\n");
                      }
                    }));
        Member member = Member.start(1)) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 1));
      await()
          .atMost(WAIT)
          .until(() -> !member.events(TransportEvent.ClusterIdMismatch.class).isEmpty());
      assertThat(member.events(TransportEvent.ClusterIdMismatch.class))
          .containsExactly(
              new TransportEvent.ClusterIdMismatch(MemberId.of(2), Member.CLUSTER, "beef"));
      version.set(true);
      member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 2));
      await()
          .atMost(WAIT)
          .until(() -> !member.events(TransportEvent.IncompatibleVersion.class).isEmpty());
      assertThat(member.events(TransportEvent.IncompatibleVersion.class).get(0).detail())
          .contains("9.0.0");
    }
  }

  @Test
  void aDeadUrlCostsOneMessageAndTheNextGoesToTheGoodOne() throws Exception {
    try (RawServer peer =
            RawServer.start(RawServer.posts((request, reply) -> reply.send(204, "", "")));
        Member member = Member.create(1, config -> config).takingAll().started()) {
      String dead = Ports.freeUrl();
      // A remote, so that no stream or probe rotates the URL.
      member.transport().addRemote(MemberId.of(2), PeerUrls.of(dead, peer.url()));

      member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 1));
      await()
          .atMost(WAIT)
          .until(() -> !member.events(TransportEvent.MessagesDropped.class).isEmpty());
      TransportEvent.MessagesDropped dropped =
          member.events(TransportEvent.MessagesDropped.class).get(0);
      assertThat(dropped.reason()).isEqualTo(DropReason.POST_FAILED);
      assertThat(dropped.channel()).isEqualTo(PeerChannel.PIPELINE);
      assertThat(dropped.messages()).isEqualTo(1);
      await()
          .atMost(WAIT)
          .until(() -> !member.events(TransportEvent.PeerUnreachable.class).isEmpty());
      assertThat(member.events(TransportEvent.PeerUnreachable.class).get(0).cause().reason())
          .isEqualTo(Reason.CONNECT);

      for (int i = 2; i <= 5; i++) {
        member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i));
      }
      await().atMost(WAIT).until(() -> peer.requests("/raft").size() == 4);
      assertThat(member.droppedMessages()).isEqualTo(1);
    }
  }

  @Test
  void aPostWhoseResponseIsLostIsNotRetried() throws Exception {
    AtomicInteger posts = new AtomicInteger();
    try (RawServer peer =
            RawServer.start(
                RawServer.posts(
                    (request, reply) -> {
                      int post = posts.incrementAndGet();
                      if (post == 1) {
                        reply.send(204, "", "");
                      } else if (post == 2) {
                        reply.reset();
                      } else {
                        reply.close();
                      }
                    }));
        Member member = Member.start(1)) {
      member.transport().addRemote(MemberId.of(2), PeerUrls.of(peer.url()));
      for (int i = 1; i <= 3; i++) {
        member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i));
        int sent = i;
        await()
            .atMost(WAIT)
            .until(
                () ->
                    peer.requests("/raft").size() >= sent && member.droppedMessages() >= sent - 1);
      }
      await()
          .during(Duration.ofMillis(200))
          .atMost(WAIT)
          .until(() -> peer.requests("/raft").size() == 3);
      assertThat(member.droppedMessages()).isEqualTo(2);
    }
  }

  @Test
  void aConnectionIsReusedAndAClosedOneLosesNoMessage() throws Exception {
    Recording recording = new Recording();
    Set<Integer> ports = ConcurrentHashMap.newKeySet();
    CompletableFuture<Integer> reusedPort = new CompletableFuture<>();
    CountDownLatch closed = new CountDownLatch(1);
    try (RawServer peer =
            RawServer.start(
                RawServer.posts(
                    (request, reply) -> {
                      boolean reused =
                          !ports.add(request.port()) && reusedPort.complete(request.port());
                      reply.send(204, "", "");
                      if (reused) {
                        reply.close();
                        closed.countDown();
                      }
                    }));
        Member member = Member.start(1, config -> config.recorder(recording))) {
      member.transport().addRemote(MemberId.of(2), PeerUrls.of(peer.url()));
      // A message is counted before its connection is back in the pool, so the next may miss that.
      boolean last = false;
      for (int i = 1; !last; i++) {
        assertThat(i).as("messages until a connection is reused").isLessThan(20);
        last = reusedPort.isDone();
        if (last) {
          assertThat(closed.await(10, TimeUnit.SECONDS)).isTrue();
          await().during(Duration.ofMillis(100)).until(() -> true);
        }
        member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i));
        int sent = i;
        await().atMost(WAIT).until(() -> recording.sent(PeerChannel.PIPELINE) == sent);
      }
      List<RawServer.Request> posts = peer.requests("/raft");
      assertThat(posts.get(posts.size() - 1).port()).isNotEqualTo(reusedPort.get());
      assertThat(member.events(TransportEvent.MessagesDropped.class)).isEmpty();
    }
  }

  @Test
  void aMalformedOrEndlessResponseFailsOnlyItsPost() throws Exception {
    Recording recording = new Recording();
    AtomicInteger posts = new AtomicInteger();
    try (RawServer peer =
            RawServer.start(
                RawServer.posts(
                    (request, reply) -> {
                      switch (posts.incrementAndGet()) {
                        case 1 -> reply.raw("SSH-2.0-nothing\r\n\r\n");
                        case 2 -> {
                          reply.raw("HTTP/1.1 500 Oh\r\nTransfer-Encoding: chunked\r\n\r\n");
                          for (int i = 0; i < 100; i++) {
                            reply.raw("1000\r\n" + "x".repeat(0x1000) + "\r\n");
                          }
                        }
                        case 3 -> {
                          reply.raw("HTTP/1.1 100 Continue\r\n\r\n");
                          reply.send(204, "", "");
                        }
                        default -> reply.send(204, "", "");
                      }
                    }));
        Member member = Member.start(1, config -> config.recorder(recording))) {
      member.transport().addRemote(MemberId.of(2), PeerUrls.of(peer.url()));
      for (int i = 1; i <= 4; i++) {
        member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i));
        int sent = i;
        await()
            .atMost(WAIT)
            .until(() -> recording.sent(PeerChannel.PIPELINE) + member.droppedMessages() == sent);
      }
      assertThat(recording.sent(PeerChannel.PIPELINE)).isEqualTo(2);
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a Windows path is not valid in a unix: URL")
  void aPostToAnUnresponsivePeerTimesOut(@TempDir Path directory) throws Exception {
    Duration timeout = Duration.ofMillis(150);
    try (SilentPeer peer = new SilentPeer(directory);
        Member member = Member.start(1, config -> config.linkTimeout(timeout))) {
      member.transport().addPeer(MemberId.of(2), peer.urls());
      long began = System.nanoTime();
      member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 1));
      await().atMost(WAIT).until(() -> member.droppedMessages() == 1);
      assertThat(Duration.ofNanos(System.nanoTime() - began))
          .isGreaterThanOrEqualTo(timeout.multipliedBy(2));
      await()
          .atMost(WAIT)
          .until(() -> !member.events(TransportEvent.PeerUnreachable.class).isEmpty());
      assertThat(member.events(TransportEvent.PeerUnreachable.class))
          .extracting(event -> event.cause().reason())
          .contains(Reason.WRITE_STALLED);
    }
  }

  @Test
  void removingThePeerDropsInFlightAndQueuedMessages() throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    try (RawServer peer = RawServer.start(RawServer.posts((request, reply) -> never.await()));
        Member member = Member.start(1)) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      for (int i = 1; i <= 10; i++) {
        member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i));
      }
      await().atMost(WAIT).until(() -> peer.requests("/raft").size() == 4);
      assertThat(member.transport().removePeer(MemberId.of(2))).isTrue();
      await().atMost(WAIT).until(() -> member.droppedMessages() == 10);
      assertThat(member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, 11)))
          .isEqualTo(SendOutcome.UNKNOWN_PEER);
      never.countDown();
    }
  }

  @Test
  void stoppingWaitsForInFlightAndQueuedMessages() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    try (RawServer peer =
            RawServer.start(
                RawServer.posts(
                    (request, reply) -> {
                      release.await();
                      reply.send(204, "", "");
                    }));
        Member member = Member.start(1, config -> config.drainTimeout(Duration.ofHours(1)))) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      for (int i = 1; i <= 10; i++) {
        member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i));
      }
      await().atMost(WAIT).until(() -> peer.requests("/raft").size() == 4);
      CountDownLatch stopped = new CountDownLatch(1);
      member.transport().stop().doFinally(signal -> stopped.countDown()).subscribe();
      assertThat(stopped.await(200, TimeUnit.MILLISECONDS)).as("stopped early").isFalse();
      release.countDown();
      assertThat(stopped.await(20, TimeUnit.SECONDS)).as("stopped").isTrue();
      assertThat(peer.requests("/raft")).hasSize(10);
      assertThat(member.events(TransportEvent.MessagesDropped.class)).isEmpty();
    }
  }

  @Test
  void stoppingDropsRemainingMessagesAfterTheDrainTimeout() throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    try (RawServer peer = RawServer.start(RawServer.posts((request, reply) -> never.await()));
        Member member = Member.start(1, config -> config.drainTimeout(Duration.ofMillis(300)))) {
      member.transport().addPeer(MemberId.of(2), PeerUrls.of(peer.url()));
      for (int i = 1; i <= 10; i++) {
        member.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i));
      }
      await().atMost(WAIT).until(() -> peer.requests("/raft").size() == 4);
      long began = System.nanoTime();
      member.transport().stop().block(WAIT);
      assertThat(Duration.ofNanos(System.nanoTime() - began))
          .isGreaterThanOrEqualTo(Duration.ofMillis(300));
      await().atMost(WAIT).until(() -> member.droppedMessages() == 10);
      never.countDown();
    }
  }
}
